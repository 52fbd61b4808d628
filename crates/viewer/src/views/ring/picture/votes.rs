//! The votes on the coordinator's card: a slot for each node that was asked, a line after the quorum, the time of each
//! vote, and a bar that runs towards the timeout.

use ringside_lab::views::ring::{AnswerFrame, CastVote, VoteContent, Votes};
use ringside_lab::{NodeId, RequestId};
use ringside_language::text;

use super::RingPicture;
use super::card::{Card, CardStyle, PADDING, Row, describe_values};
use super::nodes::fit_name;
use crate::drawing::scene::{Align, Beat, GroupRole, Move, Paint, Rect, Text, TextStyle};
use crate::drawing::{Point, svg_point};
use crate::format;
use crate::state::motion::{Motion, Motions};

const SLOT_HEIGHT: f64 = 24.0;
/// The greatest distance from one slot to the next.
const MAX_PITCH: f64 = 64.0;
/// With narrower slots than this, the votes are only counted.
const LEAST_PITCH: f64 = 17.0;
/// The room for the line after the quorum.
const LINE_ROOM: f64 = 6.0;
/// The width of what a vote says, beside the voter's name.
const CONTENT_WIDTH: f64 = 15.0;
/// The room for the time of a vote.
const TIME_WIDTH: f64 = 57.0;

/// The way of a vote from the coordinator to its slot.
const FLIGHT: Beat = Beat::new(0.0, 390.0);
/// On a longer way, a vote would be too fast to follow.
const LONGEST_FLIGHT: f64 = 440.0;
/// The time in which the quorum is lit, from the arrival of the deciding vote at the coordinator.
const LIGHT: Beat = Beat::new(FLIGHT.end_ms(), 950.0);

/// The votes, with their place on a card.
pub(super) struct Ballot<'view> {
    votes: &'view Votes,
    coordinator: NodeId,
    /// Whether the card above the votes names the coordinator.
    is_named_above: bool,
    style: CardStyle,
    /// The top left corner.
    origin: Point,
    motions: &'view Motions,
}

struct FilledSlot<'view> {
    vote: &'view CastVote,
    slot: Rect,
    time: Option<Text>,
}

impl<'view> Ballot<'view> {
    pub(super) fn of(
        card: &Card<'view>,
        style: CardStyle,
        corner: Point,
        motions: &'view Motions,
    ) -> Option<Self> {
        let (coordinator, votes) = card.votes?;
        Some(Self {
            votes,
            coordinator,
            is_named_above: card.holder.is_some() && card.nodes.len() == 1,
            style,
            origin: corner.moved(0.0, card.holding_height(style)),
            motions,
        })
    }
}

impl RingPicture<'_> {
    pub(super) fn describe_votes(&mut self, coordinator: NodeId, votes: &Votes) {
        let describe = |vote: &CastVote| match &vote.content {
            VoteContent::Values(values) => {
                format!("{} ({})", vote.node, describe_values(&borrowed(values)))
            }
            VoteContent::Acknowledgement | VoteContent::Digest => vote.node.to_string(),
        };
        let has_times = self.ring.answer.as_ref().is_some_and(|answer| answer.wait.is_some());
        let with_time = |vote: &CastVote| {
            if has_times {
                format!("{} {}", describe(vote), format::wait(vote.after))
            } else {
                describe(vote)
            }
        };
        let counted: Vec<String> = votes.counted.iter().map(with_time).collect();
        self.scene.describe(&text!(
            "The coordinator {coordinator} needs {quorum}. Votes: {voters}.",
            quorum = votes.quorum_text,
            voters = if counted.is_empty() {
                text!("none").to_owned()
            } else {
                format::first_few(&counted, 9)
            }
        ));
    }

    /// Begins a group that lies on the coordinator's card.
    fn begin_part_of_ballot(&mut self, name: &str, origin: Point, ballot: &Ballot<'_>) {
        self.begin_group(name, origin);
        self.scene.set_role(GroupRole::OfReplicas);
        self.scene.name_group(ballot.coordinator.to_string());
    }

    pub(super) fn draw_votes(&mut self, ballot: &Ballot<'_>) {
        let Ballot { votes, style, origin, .. } = *ballot;
        let Some(request) = self.ring.answer.as_ref().map(|answer| answer.request) else { return };
        let light = ballot
            .motions
            .start_of(&Motion::Quorum(request))
            .map(|start_ms| LIGHT.delayed(start_ms));
        self.begin_part_of_ballot("votes heading", origin, ballot);
        let rest = self.draw_heading(ballot, votes.counted.len() >= votes.needed);
        if let Some(light) = light {
            self.scene.add_move(Move::Appear, Beat::at(light.end_ms()));
        }
        self.begin_part_of_ballot("votes", origin, ballot);
        self.draw_timeout_bar(style, style.votes_height());
        let second_row = Row { left: PADDING, right: style.width - PADDING, y: rest.y + 25.0 };
        let line = self.draw_slots(
            ballot,
            request,
            if style.is_wide() { Row { ..rest } } else { second_row },
        );
        let Some(light) = light else { return };
        self.scene.begin_passing_group(origin, vec![(Move::Vanish, Beat::at(light.start_ms))]);
        self.draw_heading(ballot, false);
        self.scene.begin_passing_group(
            origin,
            vec![
                (Move::Appear, Beat::at(light.start_ms)),
                (Move::Vanish, Beat::at(light.end_ms())),
            ],
        );
        let (width, letters) = if style.is_wide() {
            (rest.left - 2.0, TextStyle::Bold)
        } else {
            (style.width, TextStyle::Large)
        };
        let banner = Rect::from_left(Point::new(0.0, rest.y - 1.5), width, 26.0);
        self.scene.rect(Paint::Ink, banner, 6.0);
        self.scene.text(
            Text::new(letters, banner.centre, format!("{} ✓", votes.quorum_text)).inverse_if(true),
        );
        let height = style.votes_height();
        self.scene.rect(
            Paint::Written,
            Rect::from_left(Point::new(0.0, height / 2.0), style.width, height),
            6.0,
        );
        if let Some(line) = line {
            self.scene.rect(Paint::Ink, Rect::new(line, 7.0, 32.0), 3.0);
        }
    }

    /// Draws who coordinates and what it needs. Returns the rest of that row.
    fn draw_heading(&mut self, ballot: &Ballot<'_>, has_quorum: bool) -> Row {
        let Ballot { votes, style, coordinator, .. } = *ballot;
        let y = if style.is_wide() { 15.0 } else { 14.0 };
        let mut row = Row { left: PADDING, right: style.width - PADDING, y };
        let title = text!("coordinator" in "role");
        if !ballot.is_named_above {
            let others = TextStyle::StrongNote.width(title)
                + TextStyle::Note.width(&votes.quorum_text)
                + 12.0;
            let name =
                TextStyle::Bold.fit(&coordinator.to_string(), (row.width() - others).min(80.0));
            self.scene.text(row.put(Align::Start, TextStyle::Bold, &name));
        }
        self.scene.text(row.put(Align::Start, TextStyle::StrongNote, title));
        let quorum = &votes.quorum_text;
        let words = [text!("needs {quorum}"), text!("has {quorum}")];
        let room = row.width() - if style.is_wide() { 280.0 } else { 0.0 };
        let fitting =
            words.map(
                |words| if TextStyle::Note.width(&words) <= room { words } else { quorum.clone() },
            );
        let [needs, has] = fitting.each_ref().map(|words| TextStyle::Note.width(words));
        self.scene.text(row.put(Align::End, TextStyle::Note, &fitting[usize::from(has_quorum)]));
        // The slots keep their places when the words change.
        row.right -= needs.max(has) - if has_quorum { has } else { needs };
        row
    }

    /// Draws the share of the timeout that has passed, above the height `bottom` of a card.
    fn draw_timeout_bar(&mut self, style: CardStyle, bottom: f64) {
        let Some(answer @ AnswerFrame { wait: Some(wait), .. }) = &self.ring.answer else { return };
        let [height, rise] = if style.has_row_of_times() { [5.0, 7.5] } else { [2.5, 3.0] };
        let start = Point::new(PADDING, bottom - rise);
        let length = style.width - 2.0 * PADDING;
        let paint = if answer.has_failed() { Paint::BadInk } else { Paint::Ink };
        self.scene.rect(Paint::Shade, Rect::from_left(start, length, height), height / 2.0);
        self.scene.rect(
            paint,
            Rect::from_left(start, length * wait.timeout_share, height),
            height / 2.0,
        );
    }

    /// Draws the slots with their votes. Returns the middle of the line after the quorum, if there is room for slots.
    fn draw_slots(&mut self, ballot: &Ballot<'_>, request: RequestId, row: Row) -> Option<Point> {
        let Ballot { votes, style, .. } = *ballot;
        let slot_count = votes.asked.max(votes.needed + votes.surplus.len()).max(1);
        let room = row.width() - LINE_ROOM;
        // Without room for all times, only the deciding vote keeps its time.
        let is_beside = style.shows_times && !style.has_row_of_times();
        let times_all = room / slot_count as f64
            >= TIME_WIDTH + if is_beside { 2.0 * LEAST_PITCH } else { 0.0 };
        let has_time = |index: usize| style.shows_times && (times_all || index + 1 == votes.needed);
        let time_room = |index: usize| if is_beside && has_time(index) { TIME_WIDTH } else { 0.0 };
        let pitch = ((room - (0..slot_count).map(time_room).sum::<f64>()) / slot_count as f64)
            .min(MAX_PITCH);
        if pitch < LEAST_PITCH {
            self.draw_count(votes, row, style);
            return None;
        }
        let gap = if pitch > 40.0 { 5.0 } else { 2.0 };
        let mut left = row.left;
        let mut quorum_line = None;
        let mut filled = Vec::new();
        for index in 0..slot_count {
            let is_needed = index < votes.needed;
            let is_deciding = index + 1 == votes.needed;
            let slot = Rect::from_left(Point::new(left, row.y), pitch - gap, SLOT_HEIGHT);
            let vote = if is_needed {
                votes.counted.get(index)
            } else {
                votes.surplus.get(index - votes.needed)
            };
            if vote.is_none() {
                self.scene.rect(if is_needed { Paint::Dashed } else { Paint::Sheet }, slot, 6.0);
            }
            let time = vote.filter(|_| has_time(index)).map(|vote| {
                let time = format::wait(vote.after);
                let time = if is_beside {
                    Text::note(Point::new(left + slot.width + 2.0, row.y), time)
                        .aligned(Align::Start)
                } else {
                    let x = slot
                        .centre
                        .x
                        .max(row.left + TIME_WIDTH / 2.0)
                        .min(row.right - TIME_WIDTH / 2.0);
                    Text::note(Point::new(x, row.y + 22.5), time)
                };
                if is_deciding { time.strong() } else { time }
            });
            filled.extend(vote.map(|vote| FilledSlot { vote, slot, time }));
            left += pitch + time_room(index);
            if is_deciding {
                let line = Point::new(left + (LINE_ROOM - gap) / 2.0, row.y);
                self.scene.line(Paint::Strong, line.moved(0.0, -12.0), line.moved(0.0, 12.0));
                quorum_line = Some(line);
                left += LINE_ROOM;
            }
        }
        for slot in filled {
            self.land_vote(ballot, request, slot);
        }
        quorum_line
    }

    fn draw_count(&mut self, votes: &Votes, mut row: Row, style: CardStyle) {
        let count =
            text!("{counted} of {needed}", counted = votes.counted.len(), needed = votes.needed);
        self.scene.text(row.put(Align::Start, TextStyle::Bold, &count));
        if let Some(vote) = votes.counted.last().filter(|_| style.shows_times) {
            self.scene.text(row.put(
                Align::Start,
                TextStyle::StrongNote,
                &format::wait(vote.after),
            ));
        }
    }

    /// Draws a vote in its slot. A vote that has just arrived comes from the coordinator's disc.
    fn land_vote(&mut self, ballot: &Ballot<'_>, request: RequestId, filled: FilledSlot<'_>) {
        let FilledSlot { vote, slot, time } = filled;
        let centre = slot.moved(ballot.origin).centre;
        let slot = Rect { centre: Point::default(), ..slot };
        let is_counted = ballot.votes.counted.contains(vote);
        let flight = ballot
            .motions
            .start_of(&Motion::Vote(request, vote.node))
            .map(|start_ms| FLIGHT.delayed(start_ms));
        if let Some(flight) = flight {
            self.scene.begin_passing_group(centre, vec![(Move::Vanish, Beat::at(flight.end_ms()))]);
            self.scene.rect(if is_counted { Paint::Dashed } else { Paint::Sheet }, slot, 6.0);
        }
        self.begin_part_of_ballot(&format!("vote of {}", vote.node), centre, ballot);
        self.draw_vote(vote, slot, is_counted);
        if let Some((flight, node)) = flight.zip(self.layout.node(ballot.coordinator)) {
            let head_start =
                (node.disc.centre.distance(centre) - LONGEST_FLIGHT).max(node.outline().radius);
            let start = node.disc.centre.stepped(centre, head_start);
            self.scene.add_move(Move::slide(start, centre), flight);
            self.scene.add_move(Move::ScaleFrom(1.3), flight);
        }
        let Some(time) = time else { return };
        self.begin_part_of_ballot(&format!("vote time of {}", vote.node), ballot.origin, ballot);
        self.scene.text(time);
        if let Some(flight) = flight {
            self.scene.add_move(Move::Appear, Beat::at(flight.end_ms()));
        }
    }

    fn draw_vote(&mut self, vote: &CastVote, slot: Rect, is_counted: bool) {
        let is_on_ink = is_counted && vote.content == VoteContent::Acknowledgement;
        let paint = match (is_on_ink, is_counted) {
            (true, _) => Paint::Ink,
            (false, true) => Paint::Sign,
            (false, false) => Paint::Sheet,
        };
        self.scene.rect(paint, slot, 6.0);
        let style = if is_counted { TextStyle::StrongNote } else { TextStyle::Note };
        let name = vote.node.to_string();
        // A long name gives way to what the vote says.
        let is_long = name.chars().count() > 2 && slot.width > 40.0;
        let name =
            fit_name(&name, style, slot.width - if is_long { CONTENT_WIDTH + 4.0 } else { 0.0 });
        let spare = slot.width - style.width(&name) - CONTENT_WIDTH;
        let mut label = Text::new(style, slot.centre, name).inverse_if(is_on_ink);
        if spare >= 3.0 {
            label.at.x -= CONTENT_WIDTH / 2.0 + spare / 6.0;
            let at = slot.centre.moved((slot.width - CONTENT_WIDTH) / 2.0 - spare / 3.0, 0.0);
            match &vote.content {
                VoteContent::Acknowledgement => {
                    let tick = format!("M{}m-5 0l3.5 4l6.5-8", svg_point(at));
                    self.scene.path(if is_on_ink { Paint::Gap } else { Paint::Line }, tick);
                }
                VoteContent::Digest => self.scene.text(Text::note(at, "#")),
                VoteContent::Values(values) => {
                    self.scene.values(self.marks, &borrowed(values), at, CONTENT_WIDTH + 1.0);
                }
            }
        }
        self.scene.text(label);
    }
}

fn borrowed(values: &[Option<String>]) -> Vec<Option<&str>> {
    values.iter().map(Option::as_deref).collect()
}
