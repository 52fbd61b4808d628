//! The votes on the coordinator's card: a slot for each node that was asked, a line after the quorum, the time of each
//! vote, and a bar that runs towards the timeout.

use ringside_lab::NodeId;
use ringside_lab::ring::{AnswerFrame, CastVote, VoteContent, Votes};
use ringside_language::text;

use super::RingPicture;
use super::card::{CardStyle, PADDING, Row, describe_values};
use super::nodes::fit_name;
use crate::drawing::scene::{Align, Paint, Rect, Text, TextStyle};
use crate::drawing::{Point, svg_point};
use crate::format;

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

    /// Draws the votes from the height `top` of a card. The `coordinator` is named if one is given.
    pub(super) fn draw_votes(
        &mut self,
        votes: &Votes,
        coordinator: Option<NodeId>,
        style: CardStyle,
        top: f64,
    ) {
        let y = top + if style.is_wide() { 15.0 } else { 14.0 };
        let mut row = Row { left: PADDING, right: style.width - PADDING, y };
        let second_row = Row { y: y + 25.0, ..row };
        let title = text!("coordinator" in "role");
        if let Some(coordinator) = coordinator {
            let others = TextStyle::StrongNote.width(title)
                + TextStyle::Note.width(&votes.quorum_text)
                + 12.0;
            let name =
                TextStyle::Word.fit(&coordinator.to_string(), (row.width() - others).min(80.0));
            self.scene.text(row.put(Align::Start, TextStyle::Word, &name));
        }
        self.scene.text(row.put(Align::Start, TextStyle::StrongNote, title));
        let quorum = &votes.quorum_text;
        let needs = if votes.counted.len() < votes.needed {
            text!("needs {quorum}")
        } else {
            text!("has {quorum}")
        };
        let room = row.width() - if style.is_wide() { 280.0 } else { 0.0 };
        let needs = if TextStyle::Note.width(&needs) <= room { &needs } else { &votes.quorum_text };
        self.scene.text(row.put(Align::End, TextStyle::Note, needs));
        self.draw_slots(votes, if style.is_wide() { row } else { second_row }, style);
        self.draw_timeout_bar(style, top + style.votes_height());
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

    fn draw_slots(&mut self, votes: &Votes, mut row: Row, style: CardStyle) {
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
            let count = text!(
                "{counted} of {needed}",
                counted = votes.counted.len(),
                needed = votes.needed
            );
            self.scene.text(row.put(Align::Start, TextStyle::Word, &count));
            if let Some(vote) = votes.counted.last().filter(|_| style.shows_times) {
                self.scene.text(row.put(
                    Align::Start,
                    TextStyle::StrongNote,
                    &format::wait(vote.after),
                ));
            }
            return;
        }
        let gap = if pitch > 40.0 { 5.0 } else { 2.0 };
        let mut left = row.left;
        for index in 0..slot_count {
            let is_needed = index < votes.needed;
            let is_deciding = index + 1 == votes.needed;
            let slot = Rect::from_left(Point::new(left, row.y), pitch - gap, SLOT_HEIGHT);
            let vote = if is_needed {
                votes.counted.get(index)
            } else {
                votes.surplus.get(index - votes.needed)
            };
            match vote {
                Some(vote) => self.draw_vote(vote, slot, is_needed),
                None if is_needed => self.scene.rect(Paint::Dashed, slot, 6.0),
                None => self.scene.rect(Paint::Sheet, slot, 6.0),
            }
            if let Some(vote) = vote.filter(|_| has_time(index)) {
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
                self.scene.text(if is_deciding { time.strong() } else { time });
            }
            left += pitch + time_room(index);
            if is_deciding {
                let line = Point::new(left + (LINE_ROOM - gap) / 2.0, row.y);
                self.scene.line(Paint::Strong, line.moved(0.0, -12.0), line.moved(0.0, 12.0));
                left += LINE_ROOM;
            }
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
