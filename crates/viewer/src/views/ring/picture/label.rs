//! What the label of a holder says: its values with their clocks, and its state.

use ringside_lab::format::list;
use ringside_lab::story::Detail;
use ringside_lab::views::ring::{Divergence, HeldVersion, HolderFrame, Role};
use ringside_lab::{Endpoint, MessageKind, NodeId, Status};
use ringside_language::text;

use super::RingPicture;
use super::line::{Line, borrowed, describe_values, phrases, value_name, wrapped};
use crate::drawing::scene::TextStyle;
use crate::format;
use crate::model::ViewModel;

/// The width to which a value may shrink beside its stamp, which is enough for a short word.
const MIN_VALUE_WIDTH: f64 = 60.0;
/// The room that a mark takes before a value, and the least distance between a value and its stamp.
const MARK_ROOM: f64 = 20.0;
const STAMP_GAP: f64 = 5.0;
/// With more holders than this, labels do not name zones and data centres.
const MAX_HOLDERS_WITH_GROUPS: usize = 4;

/// The form that all labels of a picture have.
#[derive(Clone, Copy)]
pub(super) struct LabelStyle {
    pub(super) width: f64,
    /// Whether a value that does not fit takes further lines. Otherwise it is cut.
    pub(super) wraps: bool,
    /// The number of siblings that get a line. With 1, all siblings share a line.
    pub(super) max_versions: usize,
    pub(super) shows_stamps: bool,
}

/// The label of one holder, or of equal holders that share it.
#[derive(Clone)]
pub(super) struct Label<'view> {
    pub(super) nodes: Vec<NodeId>,
    /// The side of the partition that the nodes are on.
    pub(super) side: Option<usize>,
    holder: &'view HolderFrame,
    role: String,
    flag: Option<Flag>,
    /// The lines after the values and the flag.
    remarks: Vec<Line>,
}

/// The state of a holder that is not simply up to date.
#[derive(Clone, Copy, PartialEq)]
struct Flag {
    words: &'static str,
    /// Whether it is harm, and so red.
    is_bad: bool,
}

impl Label<'_> {
    /// Merges the labels that say the same.
    pub(super) fn shared(labels: Vec<Self>) -> Vec<Self> {
        let mut shared: Vec<Self> = Vec::new();
        for label in labels {
            let is_equal = |other: &&mut Self| {
                (other.side, &other.role, other.flag) == (label.side, &label.role, label.flag)
                    && other.holder.versions == label.holder.versions
                    && other.remarks == label.remarks
            };
            match shared.iter_mut().find(is_equal) {
                Some(other) => other.nodes.extend(label.nodes),
                None => shared.push(label),
            }
        }
        shared
    }

    /// Ranks the label for when some must be left out: what is wrong matters most.
    pub(super) const fn importance(&self) -> (bool, bool) {
        (self.flag.is_some(), !self.remarks.is_empty())
    }

    /// Returns the lines. A label that does not stand at one node `is_apart`: it names its nodes, and marks its values.
    pub(super) fn lines(&self, style: LabelStyle, is_apart: bool) -> Vec<Line> {
        let names =
            is_apart.then(|| Line::new(TextStyle::Bold, &shared_names(&self.nodes, style.width)));
        let flag = self.flag.map_or_default(|Flag { words, is_bad }| {
            wrapped(
                if is_bad { TextStyle::Bold } else { TextStyle::Note },
                words,
                style.width,
                is_bad,
            )
        });
        [Vec::from_iter(names), self.value_lines(style, is_apart), flag, self.remarks.clone()]
            .concat()
    }

    fn value_lines(&self, style: LabelStyle, is_apart: bool) -> Vec<Line> {
        let versions = &self.holder.versions;
        if versions.is_empty() {
            let is_expected = self.holder.role != Role::Fallback;
            return Vec::from_iter(
                is_expected.then(|| Line::new(TextStyle::Note, text!("nothing"))),
            );
        }
        if style.max_versions == 1 && versions.len() > 1 {
            let count = text!("{number} values", number = versions.len());
            return vec![
                Line::default().marks(&self.holder.values()).words(TextStyle::Note, &count),
            ];
        }
        let has_marks = is_apart || versions.len() > 1;
        let shown = versions.iter().take(style.max_versions);
        let mut lines: Vec<Line> =
            shown.flat_map(|version| version_lines(version, style, has_marks)).collect();
        if versions.len() > style.max_versions {
            let more = text!("+{more} more", more = versions.len() - style.max_versions);
            lines.push(Line::new(TextStyle::Note, &more));
        }
        lines
    }
}

/// Returns a value with its stamp. A long value takes a second line if the style allows that, and is then shortened.
fn version_lines(version: &HeldVersion, style: LabelStyle, has_mark: bool) -> Vec<Line> {
    let value = [version.value.as_deref()];
    let mut line = Line::default().marks(if has_mark { &value } else { &[] });
    let mut room = style.width - if has_mark { MARK_ROOM } else { 0.0 };
    let whole = value_name(value[0]);
    let mut name = whole.as_str();
    let stamp_width =
        if style.shows_stamps { TextStyle::Note.width(&version.stamp) + STAMP_GAP } else { 0.0 };
    let mut lines = Vec::new();
    if style.wraps && TextStyle::Bold.width(name) + stamp_width > room {
        let (start, rest) = TextStyle::Bold.split_to_fit(name, room);
        let start = TextStyle::Bold.fit(start.trim_end(), room);
        lines.push(std::mem::take(&mut line).words(TextStyle::Bold, &start));
        (name, room) = (rest, style.width);
    }
    let mut stamp = String::new();
    if style.shows_stamps {
        let stamp_room = room - STAMP_GAP - TextStyle::Bold.width(name).min(MIN_VALUE_WIDTH);
        let has_room = TextStyle::Note.width(&version.stamp) <= stamp_room;
        stamp = fit_stamp(if has_room { &version.stamp } else { &version.short_stamp }, stamp_room);
        room -= TextStyle::Note.width(&stamp) + STAMP_GAP;
    }
    if !name.is_empty() {
        line = line.words(TextStyle::Bold, &TextStyle::Bold.fit(name, room + 0.1));
    }
    lines.extend(Some(line.words(TextStyle::Note, &stamp)).filter(|line| !line.is_empty()));
    lines
}

impl<'view> RingPicture<'view> {
    /// Returns a label for each holder in the order of the preference list, without its remarks.
    fn bare_labels(&self, hidden: &[Detail]) -> Vec<Label<'view>> {
        let label = |holder: &'view HolderFrame| Label {
            nodes: vec![holder.node],
            side: self.ring.topology.side_of(holder.node),
            holder,
            role: self.role(holder),
            flag: self.flag(holder, hidden),
            remarks: Vec::new(),
        };
        let mut labels: Vec<Label<'view>> = self.holders.iter().map(label).collect();
        let replicas =
            self.frame.key.iter().flat_map(|key| &key.replicas).map(|replica| replica.node);
        let preferred = replicas.chain(self.ring.walk.iter().map(|step| step.token.node));
        ringside_sorted::sort_few_by_key(&mut labels, |label| {
            preferred.clone().take_while(|node| *node != label.nodes[0]).count()
        });
        labels
    }

    /// Returns a label for each holder, whose remarks have at most this width.
    pub(super) fn labels(&self, model: &ViewModel, width: f64) -> Vec<Label<'view>> {
        let mut labels = self.bare_labels(&model.selection.hidden);
        for label in &mut labels {
            let holder = label.holder;
            let remarks = &mut label.remarks;
            if let Some(duty) = self.duty(holder, &label.role) {
                remarks.extend(wrapped(TextStyle::StrongNote, &duty, width, false));
            }
            remarks.extend(self.group_of(holder).map(|group| Line::new(TextStyle::Note, &group)));
            if let Some(values) = &holder.former_values {
                let words = if values.is_empty() { text!("had nothing") } else { text!("was") };
                let forms = phrases(TextStyle::Note, words, &borrowed(values));
                remarks.extend(forms.into_iter().find(|form| form.width() <= width));
            }
            for note in self.notes(model, holder.node, Some(holder)) {
                remarks.extend(wrapped(note.style, &note.content, width, false));
            }
            if self.shows_overlap(model) {
                let quorums = &self.ring.quorums;
                match quorums.lapses.iter().find(|(node, _)| *node == holder.node) {
                    Some((_, why)) => {
                        remarks.extend(wrapped(TextStyle::StrongNote, why, width, true));
                    }
                    None if quorums.in_both().contains(&holder.node) => {
                        remarks.push(Line::tag(text!("in both")));
                    }
                    None => {}
                }
            }
        }
        labels
    }

    fn role(&self, holder: &HolderFrame) -> String {
        let is_joining = self.frame.nodes[holder.node.index()].status == Status::Joining;
        match holder.role {
            Role::Replica => text!("replica" in "role").to_owned(),
            Role::HandsOverTo(node) => text!("hands over to {node}"),
            Role::NextReplica if is_joining => text!("joining").to_owned(),
            Role::NextReplica => text!("next replica").to_owned(),
            Role::Fallback => text!("fallback" in "role").to_owned(),
            Role::FormerReplica => text!("former replica").to_owned(),
        }
    }

    /// Names the zone or the data centre of a replica, unless the labels are too many for more words.
    fn group_of(&self, holder: &HolderFrame) -> Option<String> {
        let group = self.frame.nodes[holder.node.index()].groups.last()?;
        let number = group.number();
        let is_named =
            holder.role == Role::Replica && self.holders.len() <= MAX_HOLDERS_WITH_GROUPS;
        is_named.then(|| match group.zone {
            Some(_) => text!("in zone {number}"),
            None => text!("in centre {number}"),
        })
    }

    /// Says what a holder does for the key, unless it is simply a replica.
    fn duty(&self, holder: &HolderFrame, role: &str) -> Option<String> {
        let has_handed_over = self.ring.trail.iter().any(|arrow| {
            arrow.kind == MessageKind::HandOff && arrow.from == Endpoint::Node(holder.node)
        });
        if !holder.hints_for.is_empty() {
            Some(text!(
                "hint: keeps it for {replica}",
                replica = format::first_few(&holder.hints_for, 3)
            ))
        } else if has_handed_over {
            Some(text!("has deleted the hint").to_owned())
        } else {
            (holder.role != Role::Replica).then(|| role.to_owned())
        }
    }

    fn flag(&self, holder: &HolderFrame, hidden: &[Detail]) -> Option<Flag> {
        let state = &self.frame.nodes[holder.node.index()];
        let is_empty = state.key_count + state.tombstone_key_count == 0;
        let words = match holder.divergence.filter(|_| !hidden.contains(&Detail::Flags)) {
            _ if !state.up || state.paused => format::node_state(state)?,
            _ if state.wipe_count > 0 && is_empty => text!("wiped"),
            None => state.is_slow().then_some(text!("slow"))?,
            Some(Divergence::Stale) if state.is_slow() => text!("slow, stale"),
            Some(Divergence::Stale) => text!("stale"),
            Some(Divergence::Concurrent) => text!("concurrent"),
            // Nobody was promised that a failed write is stored.
            Some(Divergence::LacksFailedWrite) => {
                return Some(Flag { words: text!("lacks a failed write"), is_bad: false });
            }
        };
        Some(Flag { words, is_bad: true })
    }

    /// Tells a screen reader what the labels say, including those that do not fit.
    pub(super) fn describe_holders(&mut self, hidden: &[Detail]) {
        let shows_stamps = !hidden.contains(&Detail::Clocks);
        let mut labels = self.bare_labels(hidden);
        for label in &mut labels {
            let duty = self.duty(label.holder, &label.role).filter(|duty| *duty != label.role);
            let former = label.holder.former_values.as_ref().map(|values| match &values[..] {
                [] => text!("had nothing").to_owned(),
                values => format!("{} {}", text!("was"), describe_values(&borrowed(values))),
            });
            let flag = label.flag.map(|flag| flag.words.to_owned());
            let parts = [Some(label.role.clone()), duty, flag, former];
            label.role = parts.into_iter().flatten().collect::<Vec<_>>().join(", ");
        }
        for label in Label::shared(labels) {
            let describe =
                |version: &HeldVersion| match describe_values(&[version.value.as_deref()]) {
                    name if shows_stamps => format!("{name} {}", version.stamp),
                    name => name,
                };
            let versions: Vec<String> = label.holder.versions.iter().map(describe).collect();
            let held = if versions.is_empty() {
                describe_values(&[])
            } else {
                format::first_few(&versions, 5)
            };
            self.scene.describe(&format!("{} ({}): {held}.", list(&label.nodes), label.role));
        }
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

/// Names the nodes of a label within a width: `A, B, C`, or `A, B +7`.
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
