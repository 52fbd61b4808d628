//! The card of a holder: its role, its values with their clocks, and whether it is stale, concurrent or down.

use ringside_lab::format::list;
use ringside_lab::story::RingDetail;
use ringside_lab::views::ring::{Divergence, HeldVersion, HolderFrame, Role, Votes};
use ringside_lab::{NodeId, Status};
use ringside_language::text;

use super::RingPicture;
use crate::drawing::Point;
use crate::drawing::scene::{Align, GroupRole, Paint, Rect, Text, TextStyle};
use crate::format;

pub(super) const ROW_HEIGHT: f64 = 22.0;
/// The distance of the contents from the left and the right edge.
pub(super) const PADDING: f64 = 9.0;
/// The least distance between two texts in a row.
const SPACING: f64 = 6.0;
/// The width that a flag leaves to the names of the nodes.
const MIN_NAMES_WIDTH: f64 = 36.0;
/// The width to which a value may shrink beside its stamp, which is enough for a short word.
const MIN_VALUE_WIDTH: f64 = 60.0;
const MARK_SIZE: f64 = 16.0;
/// The share of a wide card that its name and its role take.
const WIDE_HEADING_SHARE: f64 = 0.45;
/// With more holders than this, cards do not name zones and data centres.
const MAX_HOLDERS_WITH_GROUPS: usize = 6;

/// How tightly the cards are set.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Density {
    /// A card's name has a row of its own, and a value wraps if it does not fit.
    Roomy,
    /// The name and the first value share a row where that is possible. Only values of several words wrap.
    Compact,
    /// The same, but no value wraps.
    Cut,
}

/// The form that all cards of a picture have.
#[derive(Clone, Copy)]
pub(super) struct CardStyle {
    pub(super) width: f64,
    pub(super) density: Density,
    /// The number of siblings that get a row. With 1, all siblings share a row.
    pub(super) max_versions: usize,
    pub(super) shows_stamps: bool,
    pub(super) shows_times: bool,
}

impl CardStyle {
    pub(super) const fn is_compact(self) -> bool {
        !matches!(self.density, Density::Roomy)
    }

    /// Whether one row has room for a role, a value and a clock.
    pub(super) fn is_wide(self) -> bool {
        self.width > 400.0
    }

    pub(super) fn votes_height(self) -> f64 {
        if self.is_wide() {
            33.0
        } else if self.has_row_of_times() {
            82.0
        } else {
            58.0
        }
    }

    /// Whether the times of votes stand below their slots, and not beside them.
    pub(super) fn has_row_of_times(self) -> bool {
        self.shows_times && !self.is_compact() && !self.is_wide()
    }

    /// Whether a version takes two rows, because its value does not fit beside its stamp.
    fn wraps(self, version: &HeldVersion) -> bool {
        let stamp_width =
            if self.shows_stamps { TextStyle::Note.width(&version.stamp) + SPACING } else { 0.0 };
        let name = value_name(version.value.as_deref());
        let heading_width = match self.is_compact() {
            _ if self.is_wide() => WIDE_HEADING_SHARE * self.width,
            true => TextStyle::Bold.width("W") + SPACING,
            false => 0.0,
        };
        let room = self.width - heading_width - 2.0 * PADDING - MARK_SIZE - 4.0;
        (!self.is_compact() || (self.density == Density::Compact && name.contains([' ', ','])))
            && TextStyle::StrongNote.width(&name) + stamp_width > room
    }

    /// Returns the space above the first row and below the last row.
    const fn margin(self) -> f64 {
        if self.is_compact() { 2.0 } else { 5.0 }
    }
}

/// What one card says.
#[derive(Clone)]
pub(super) struct Card<'view> {
    /// The node, or the equal holders that share the card.
    pub(super) nodes: Vec<NodeId>,
    /// The side of the partition that the nodes are on.
    pub(super) side: Option<usize>,
    /// What the node holds, or `None` for a coordinator that is no holder.
    pub(super) holder: Option<&'view HolderFrame>,
    /// The ways to name the node's role, longest first.
    roles: [String; 2],
    flag: Option<&'static str>,
    /// The coordinator and its votes, if it is one of the nodes.
    pub(super) votes: Option<(NodeId, &'view Votes)>,
}

/// The part of a row that is still empty.
pub(super) struct Row {
    pub(super) left: f64,
    pub(super) right: f64,
    pub(super) y: f64,
}

impl Row {
    pub(super) fn width(&self) -> f64 {
        self.right - self.left
    }

    /// Returns a text at the start or the end of the row, and takes its room.
    pub(super) fn put(&mut self, align: Align, style: TextStyle, content: &str) -> Text {
        let taken = style.width(content) + SPACING;
        let x = if align == Align::End { self.right } else { self.left };
        if align == Align::End {
            self.right -= taken;
        } else {
            self.left += taken;
        }
        Text::new(style, Point::new(x, self.y), content).aligned(align)
    }
}

impl Card<'_> {
    /// Merges the cards that say the same.
    pub(super) fn shared(cards: Vec<Self>) -> Vec<Self> {
        let mut shared: Vec<Self> = Vec::new();
        for card in cards {
            let is_equal = |other: &&mut Self| {
                other.side == card.side
                    && other.roles == card.roles
                    && other.flag == card.flag
                    && other.versions() == card.versions()
            };
            if let Some(other) = shared.iter_mut().find(is_equal) {
                other.nodes.extend(card.nodes);
                other.votes = other.votes.or(card.votes);
            } else {
                shared.push(card);
            }
        }
        shared
    }

    /// Ranks the card for when some must be left out: the votes matter most, and then what is wrong.
    pub(super) const fn importance(&self) -> (bool, bool) {
        (self.votes.is_some(), self.flag.is_some())
    }

    fn versions(&self) -> &[HeldVersion] {
        self.holder.map_or(&[], |holder| &holder.versions)
    }

    /// Whether the name and the role have a row of their own.
    fn has_heading_row(&self, style: CardStyle) -> bool {
        let is_plain = self.nodes.len() == 1
            && self.flag.is_none()
            && self
                .holder
                .is_some_and(|holder| holder.role == Role::Replica && holder.hints_for.is_empty());
        !(style.is_wide() || (style.is_compact() && is_plain))
    }

    /// Returns the height without the votes.
    pub(super) fn holding_height(&self, style: CardStyle) -> f64 {
        if self.holder.is_none() {
            return 0.0;
        }
        let max_rows = if style.max_versions == 1 { 1 } else { style.max_versions + 1 };
        let rows =
            self.versions().len().clamp(1, max_rows) + usize::from(self.has_heading_row(style));
        (rows + self.wrapped_count(style)) as f64 * ROW_HEIGHT + 2.0 * style.margin()
    }

    /// Counts the versions that take a second row.
    pub(super) fn wrapped_count(&self, style: CardStyle) -> usize {
        self.versions()
            .iter()
            .take(style.max_versions)
            .filter(|version| style.wraps(version))
            .count()
    }

    /// Counts the versions that the card lists.
    pub(super) fn version_count(&self, style: CardStyle) -> usize {
        self.holder.map_or(0, |holder| holder.versions.len().min(style.max_versions))
    }

    pub(super) fn height(&self, style: CardStyle) -> f64 {
        self.holding_height(style) + self.votes.map_or(0.0, |_| style.votes_height())
    }
}

/// Names a value. `None` is a tombstone.
pub(super) fn value_name(value: Option<&str>) -> String {
    value.map_or_else(|| text!("deleted").to_owned(), format::client_text)
}

/// Lists values for a screen reader.
pub(super) fn describe_values(values: &[Option<&str>]) -> String {
    if values.is_empty() {
        return text!("nothing").to_owned();
    }
    let name = |value: Option<&str>| value.map_or_else(|| value_name(None), format::describe_value);
    format::first_few(&values.iter().copied().map(name).collect::<Vec<_>>(), 5)
}

impl<'view> RingPicture<'view> {
    /// Returns a card for each holder in the order of the preference list, and one for a coordinator that is no holder.
    pub(super) fn cards(&self, hidden: &[RingDetail]) -> Vec<Card<'view>> {
        let answer = self.ring.answer.as_ref().filter(|_| !hidden.contains(&RingDetail::Votes));
        let mut votes = answer.and_then(|answer| {
            let coordinator = answer.coordinator.or(answer.person.map(ringside_lab::Person::node));
            coordinator.zip(answer.votes.as_ref())
        });
        let mut cards = Vec::new();
        for holder in self.holders {
            cards.push(Card {
                nodes: vec![holder.node],
                side: self.ring.topology.side_of(holder.node),
                holder: Some(holder),
                roles: self.roles(holder),
                flag: self.flag(holder, hidden),
                votes: votes.take_if(|(coordinator, _)| *coordinator == holder.node),
            });
        }
        let replicas =
            self.frame.key.iter().flat_map(|key| &key.replicas).map(|replica| replica.node);
        let preferred = replicas.chain(self.ring.walk.iter().map(|step| step.token.node));
        ringside_sorted::sort_few_by_key(&mut cards, |card| {
            preferred.clone().take_while(|node| *node != card.nodes[0]).count()
        });
        if let Some((coordinator, _)) = votes {
            cards.push(Card {
                nodes: vec![coordinator],
                side: self.ring.topology.side_of(coordinator),
                holder: None,
                roles: Default::default(),
                flag: None,
                votes,
            });
        }
        cards
    }

    fn roles(&self, holder: &HolderFrame) -> [String; 2] {
        let role = match holder.role {
            Role::Replica | Role::HandsOverTo(_) => text!("replica" in "role"),
            Role::NextReplica
                if self.frame.nodes[holder.node.index()].status == Status::Joining =>
            {
                text!("joining")
            }
            Role::NextReplica => text!("next replica"),
            Role::Fallback => text!("fallback" in "role"),
            Role::FormerReplica => text!("former replica"),
        };
        if !holder.hints_for.is_empty() {
            let hint =
                text!("hint for {replica}", replica = format::first_few(&holder.hints_for, 3));
            return [format!("{role}: {hint}"), hint];
        }
        match holder.role {
            Role::HandsOverTo(node) => [text!("hands over to {node}"), role.to_owned()],
            _ => [role.to_owned(), role.to_owned()],
        }
    }

    /// Names the role of a single replica with its zone or data centre, unless the cards are too many for more words.
    fn role_in_group(&self, card: &Card<'_>) -> Option<String> {
        let holder = card
            .holder
            .filter(|holder| holder.role == Role::Replica && holder.hints_for.is_empty())?;
        let group = self.frame.nodes[holder.node.index()].groups.last()?;
        let number = group.number();
        (card.nodes.len() == 1 && self.holders.len() <= MAX_HOLDERS_WITH_GROUPS).then(
            || match group.zone {
                Some(_) => text!("replica in zone {number}"),
                None => text!("replica in centre {number}"),
            },
        )
    }

    fn flag(&self, holder: &HolderFrame, hidden: &[RingDetail]) -> Option<&'static str> {
        let state = &self.frame.nodes[holder.node.index()];
        if !state.up || state.paused {
            return format::node_state(state);
        }
        if state.wipe_count > 0 && state.key_count + state.tombstone_key_count == 0 {
            return Some(text!("wiped"));
        }
        let Some(divergence) = holder.divergence.filter(|_| !hidden.contains(&RingDetail::Flags))
        else {
            return state.is_slow().then_some(text!("slow"));
        };
        Some(match divergence {
            Divergence::Stale if state.is_slow() => text!("slow, stale"),
            Divergence::Stale => text!("stale"),
            Divergence::LacksFailedWrite => text!("lacks a failed write"),
            Divergence::Concurrent => text!("concurrent"),
        })
    }

    /// Tells a screen reader what the cards say, including those that do not fit.
    pub(super) fn describe_holders(&mut self, hidden: &[RingDetail]) {
        let shows_stamps = !hidden.contains(&RingDetail::Clocks);
        for card in Card::shared(self.cards(hidden)) {
            let describe =
                |version: &HeldVersion| match describe_values(&[version.value.as_deref()]) {
                    name if shows_stamps => format!("{name} {}", version.stamp),
                    name => name,
                };
            let versions: Vec<String> = card.versions().iter().map(describe).collect();
            let held = if versions.is_empty() {
                describe_values(&[])
            } else {
                format::first_few(&versions, 5)
            };
            let state: Vec<&str> = [card.roles[0].as_str()].into_iter().chain(card.flag).collect();
            if card.holder.is_some() {
                self.scene.describe(&format!(
                    "{} ({}): {held}.",
                    list(&card.nodes),
                    state.join(", ")
                ));
            }
            if let Some((coordinator, votes)) = card.votes {
                self.describe_votes(coordinator, votes);
            }
        }
    }

    /// Draws a card whose top left corner is at `corner`.
    pub(super) fn draw_card(&mut self, card: &Card<'_>, style: CardStyle, corner: Point) {
        self.begin_group(&format!("card {}", format::joined(&card.nodes)), corner);
        self.scene.set_role(if let [node] = card.nodes[..] {
            GroupRole::Card(node)
        } else {
            GroupRole::OfReplicas
        });
        card.nodes.iter().for_each(|node| self.scene.name_group(node.to_string()));
        let height = card.height(style);
        let paint = if card.votes.is_some() { Paint::Sign } else { Paint::Sheet };
        self.scene.rect(
            paint,
            Rect::from_left(Point::new(0.0, height / 2.0), style.width, height),
            9.0,
        );
        let votes_top = card.holding_height(style);
        if card.holder.is_some() {
            self.draw_holding(card, style);
        }
        if card.votes.is_some() && card.holder.is_some() {
            self.scene.line(
                Paint::Line,
                Point::new(0.0, votes_top),
                Point::new(style.width, votes_top),
            );
        }
    }

    fn draw_holding(&mut self, card: &Card<'_>, style: CardStyle) {
        let right = style.width - PADDING;
        let mut heading = Row { left: PADDING, right, y: style.margin() + ROW_HEIGHT / 2.0 };
        let mut values = Row { y: heading.y + ROW_HEIGHT, ..heading };
        if !card.has_heading_row(style) {
            heading.right = style.width * if style.is_wide() { WIDE_HEADING_SHARE } else { 0.33 };
            values = Row { left: heading.right + SPACING, right, y: heading.y };
        }
        if let Some(flag) = card.flag {
            let flag = TextStyle::StrongNote.fit(flag, heading.width() - MIN_NAMES_WIDTH);
            self.scene.text(heading.put(Align::End, TextStyle::StrongNote, &flag).bad_if(true));
        }
        let names = shared_names(&card.nodes, heading.width());
        self.scene.text(heading.put(Align::Start, TextStyle::Bold, &names));
        if !style.is_wide() && !card.has_heading_row(style) {
            values.left = heading.left;
        } else if let Some(role) = self
            .role_in_group(card)
            .iter()
            .chain(&card.roles)
            .find(|role| TextStyle::Note.width(role) <= heading.width())
        {
            self.scene.text(heading.put(Align::Start, TextStyle::Note, role));
        }
        let versions = card.versions();
        if versions.is_empty() {
            return self.scene.text(values.put(Align::Start, TextStyle::Note, text!("nothing")));
        }
        if style.max_versions == 1 && versions.len() > 1 {
            versions.iter().take(3).for_each(|version| self.put_mark(&mut values, version));
            let count = TextStyle::Note
                .fit(&text!("{number} values", number = versions.len()), values.width());
            return self.scene.text(values.put(Align::Start, TextStyle::Note, &count));
        }
        for version in versions.iter().take(style.max_versions) {
            values.y = self.draw_version(Row { ..values }, version, style) + ROW_HEIGHT;
        }
        if versions.len() > style.max_versions {
            let more = text!("+{more} more", more = versions.len() - style.max_versions);
            self.scene.text(values.put(Align::Start, TextStyle::Note, &more));
        }
    }

    fn put_mark(&mut self, row: &mut Row, version: &HeldVersion) {
        let centre = Point::new(row.left + MARK_SIZE / 2.0, row.y);
        self.scene.value(self.marks, version.value.as_deref(), centre, MARK_SIZE);
        row.left += MARK_SIZE + 4.0;
    }

    /// Draws a value with its stamp, and returns the height of its last row. A long value wraps, and is then shortened.
    fn draw_version(&mut self, mut row: Row, version: &HeldVersion, style: CardStyle) -> f64 {
        self.put_mark(&mut row, version);
        let mut name = version.value.as_deref().unwrap_or(text!("deleted"));
        if style.wraps(version) {
            let (start, rest) = TextStyle::StrongNote.split_to_fit(name, row.width());
            let start = TextStyle::StrongNote.fit(start, row.width());
            self.scene.text(Row { ..row }.put(Align::Start, TextStyle::StrongNote, &start));
            name = rest;
            row.y += ROW_HEIGHT;
        }
        if style.shows_stamps {
            let name_width = TextStyle::StrongNote.width(name);
            let room = row.width() - SPACING - name_width.min(MIN_VALUE_WIDTH);
            let has_room = TextStyle::Note.width(&version.stamp) <= room;
            let stamp = if has_room { &version.stamp } else { &version.short_stamp };
            self.scene.text(row.put(Align::End, TextStyle::Note, &fit_stamp(stamp, room)));
        }
        if !name.is_empty() || !style.wraps(version) {
            let name = TextStyle::StrongNote.fit(name, row.width() + 0.1);
            self.scene.text(row.put(Align::Start, TextStyle::StrongNote, &name));
        }
        row.y
    }
}

/// Shortens a stamp to a width, by whole entries if possible: `[A:12, …]`.
fn fit_stamp(stamp: &str, width: f64) -> String {
    if TextStyle::Note.width(stamp) <= width {
        return stamp.to_owned();
    }
    let bracket = if stamp.ends_with(']') { "]" } else { "" };
    let beginnings =
        stamp.match_indices(',').map(|(end, _)| format!("{}, …{bracket}", &stamp[..end]));
    let fitting = beginnings.take_while(|text| TextStyle::Note.width(text) <= width);
    fitting.last().unwrap_or_else(|| TextStyle::Note.fit(stamp, width))
}

/// Names the nodes of a card within a width: `A, B, C`, or `A, B +7`.
fn shared_names(nodes: &[NodeId], width: f64) -> String {
    let names = |count: usize| match nodes.len() - count {
        0 => format::joined(nodes),
        rest => format!("{} +{rest}", format::joined(&nodes[..count])),
    };
    let fitting = (1..=nodes.len().min(4))
        .rev()
        .map(names)
        .find(|names| TextStyle::Bold.width(names) <= width);
    fitting.unwrap_or_else(|| TextStyle::Bold.fit(&names(1), width))
}
