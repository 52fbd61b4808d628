//! The votes that the coordinator counts: a title, a slot for each node that was asked, and a line after the quorum. If
//! the wait matters, the times of the votes or a bar that runs towards the timeout stand below the slots.

use ringside_lab::views::ring::{AnswerFrame, CastVote, VoteContent, Votes};
use ringside_lab::{NodeId, Person};
use ringside_language::{count, text};

use super::RingPicture;
use super::line::{LINE_HEIGHT, Line, block_size, borrowed, describe_values, draw_block};
use super::nodes::fit_name;
use crate::drawing::scene::{Align, Beat, GroupRole, Move, Paint, Rect, Size, Text, TextStyle};
use crate::drawing::{Point, svg_point};
use crate::format;
use crate::state::motion::{Motion, Motions};

/// The height of the slots with their times, and of the votes in the rows below the ring.
pub(super) const VOTES_HEIGHT: f64 = 42.0;
const SLOT_HEIGHT: f64 = 24.0;
/// The greatest distance from one slot to the next.
const MAX_PITCH: f64 = 58.0;
/// With narrower slots than this, the votes are only counted.
const LEAST_PITCH: f64 = 17.0;
/// The room for the line after the quorum.
const LINE_ROOM: f64 = 6.0;
/// The width of what a vote says, beside the voter's name.
const CONTENT_WIDTH: f64 = 15.0;
/// The room for the time of a vote.
const TIME_WIDTH: f64 = 57.0;

/// The way of a vote from the coordinator to its slot.
pub(super) const FLIGHT: Beat = Beat::new(0.0, 390.0);
/// On a longer way, a vote would be too fast to follow.
const LONGEST_FLIGHT: f64 = 440.0;
/// The time in which the quorum is lit, from the arrival of the deciding vote at the coordinator.
const LIGHT: Beat = Beat::new(FLIGHT.end_ms(), 950.0);

/// The votes of the shown request.
#[derive(Clone, Copy)]
pub(super) struct Ballot<'view> {
    answer: &'view AnswerFrame,
    votes: &'view Votes,
    /// The coordinator, which can be a person's own node.
    coordinator: NodeId,
    motions: &'view Motions,
}

/// The places of the title and the slots.
#[derive(Clone, Copy)]
pub(super) struct BallotPlace {
    title: Rect,
    slots: Rect,
}

struct FilledSlot<'view> {
    vote: &'view CastVote,
    slot: Rect,
    time: Option<Text>,
}

impl<'view> Ballot<'view> {
    pub(super) fn of(answer: Option<&'view AnswerFrame>, motions: &'view Motions) -> Option<Self> {
        let answer = answer?;
        let coordinator = answer.coordinator.or(answer.person.map(Person::node))?;
        Some(Self { answer, votes: answer.votes.as_ref()?, coordinator, motions })
    }

    fn slot_count(&self) -> usize {
        self.votes.asked.max(self.votes.needed + self.votes.surplus.len()).max(1)
    }

    /// Returns the title for a number of counted votes, in one line if that has at most this width.
    fn title(&self, counted: usize, width: f64) -> Vec<Line> {
        let node = TextStyle::StrongNote.fit(&self.coordinator.to_string(), 70.0);
        let needed = self.votes.needed as u64;
        let tally = if self.votes.are_of_write {
            count!(needed, "{counted} of # vote", "{counted} of # votes")
        } else {
            count!(needed, "{counted} of # answer", "{counted} of # answers")
        };
        let parts = [text!("{node} coordinates:"), tally];
        let whole = Line::new(TextStyle::StrongNote, &parts.join(" "));
        if whole.width() <= width {
            return vec![whole];
        }
        parts.map(|part| Line::new(TextStyle::StrongNote, &part)).into()
    }

    /// Returns the places in a row: the title on the left, and the slots beside it.
    pub(super) fn place_in(&self, row: Rect) -> BallotPlace {
        let size = block_size(&self.title(self.votes.needed, 0.0));
        let left = row.centre.moved(-row.width / 2.0, 0.0);
        let indent = size.width + 8.0;
        BallotPlace {
            title: Rect::from_left(left, size.width, size.height),
            slots: Rect::from_left(left.moved(indent, 0.0), row.width - indent, VOTES_HEIGHT),
        }
    }
}

impl RingPicture<'_> {
    /// Finds and takes a place of at most this width on the coordinator's side of the ring.
    pub(super) fn place_ballot(
        &mut self,
        ballot: &Ballot<'_>,
        width: f64,
        spared: &[Rect],
    ) -> Option<BallotPlace> {
        let title = block_size(&ballot.title(ballot.votes.needed, width));
        let slots_width = (MAX_PITCH * ballot.slot_count() as f64 + LINE_ROOM).min(width);
        let slots_height = if ballot.answer.wait.is_some() { VOTES_HEIGHT } else { SLOT_HEIGHT };
        let size =
            Size { width: title.width.max(slots_width), height: title.height + 3.0 + slots_height };
        let area = self.layout.take_block(size, self.place_of_coordinator(ballot).0, spared)?;
        let row = |top: f64, height: f64| {
            Rect::from_left(area.corner().moved(0.0, top + height / 2.0), size.width, height)
        };
        Some(BallotPlace {
            title: row(0.0, title.height),
            slots: row(title.height + 3.0, slots_height),
        })
    }

    /// Returns the centre and the radius of the coordinator's disc, or of the person who coordinates.
    fn place_of_coordinator(&self, ballot: &Ballot<'_>) -> (Point, f64) {
        let node = self.layout.node(ballot.coordinator);
        let person = self.layout.people.iter().find(|person| person.request.is_some());
        let disc = node.map(|node| (node.disc.centre, node.outline().radius));
        disc.or(person.map(|person| (person.figure().centre, 0.0)))
            .unwrap_or((self.layout.ring.centre, 0.0))
    }

    pub(super) fn describe_votes(&mut self, ballot: &Ballot<'_>) {
        let Ballot { answer, votes, coordinator, .. } = *ballot;
        let describe = |vote: &CastVote| match &vote.content {
            VoteContent::Values(values) => {
                format!("{} ({})", vote.node, describe_values(&borrowed(values)))
            }
            _ => vote.node.to_string(),
        };
        let with_time = |vote: &CastVote| {
            if answer.wait.is_some() {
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

    /// Begins a group that belongs to the coordinator.
    fn begin_part_of_ballot(&mut self, name: &str, origin: Point, ballot: &Ballot<'_>) {
        self.begin_group(name, origin);
        self.scene.set_role(GroupRole::OfReplicas);
        self.scene.name_group(ballot.coordinator.to_string());
    }

    pub(super) fn draw_votes(
        &mut self,
        ballot: &Ballot<'_>,
        place: BallotPlace,
        allows_times: bool,
    ) {
        let Ballot { answer, votes, motions, .. } = *ballot;
        let origin = Point::default();
        let light = motions
            .start_of(&Motion::Quorum(answer.request))
            .map(|start_ms| LIGHT.delayed(start_ms));
        let is_split = place.title.height > LINE_HEIGHT;
        let title = |counted| ballot.title(counted, if is_split { 0.0 } else { f64::MAX });
        self.begin_part_of_ballot("votes heading", origin, ballot);
        draw_block(self.scene, self.marks, &title(votes.counted.len()), place.title, Align::Start);
        if let Some(light) = light {
            self.scene.add_move(Move::Appear, Beat::at(light.end_ms()));
        }
        self.begin_part_of_ballot("votes", origin, ballot);
        let timeout_share = answer.wait.as_ref().and_then(|wait| wait.timeout_share);
        if let Some(share) = timeout_share {
            self.draw_timeout_bar(place.slots, share);
        }
        let shows_times = allows_times
            && timeout_share.is_none()
            && answer.wait.as_ref().is_some_and(|wait| wait.is_notable);
        let line = self.draw_slots(ballot, place.slots, shows_times);
        let Some(light) = light else { return };
        self.scene.begin_passing_group(origin, vec![(Move::Vanish, Beat::at(light.start_ms))]);
        draw_block(self.scene, self.marks, &title(votes.needed - 1), place.title, Align::Start);
        let moves = vec![
            (Move::Appear, Beat::at(light.start_ms)),
            (Move::Vanish, Beat::at(light.end_ms())),
        ];
        self.scene.begin_passing_group(origin, moves);
        self.scene.rect(Paint::Ink, place.title, 6.0);
        let style = if is_split { TextStyle::Large } else { TextStyle::Bold };
        let banner = Text::new(style, place.title.centre, format!("{} ✓", votes.quorum_text));
        self.scene.text(banner.inverse_if(true));
        if let Some(line) = line {
            self.scene.rect(Paint::Ink, Rect::new(line, 7.0, 30.0), 3.0);
        }
    }

    /// Draws the share of the timeout that has passed, below the slots.
    fn draw_timeout_bar(&mut self, slots: Rect, share: f64) {
        let left = slots.corner().moved(0.0, VOTES_HEIGHT - 8.0);
        let label = Text::note(left.moved(slots.width.min(220.0), 0.0), text!("timeout"))
            .aligned(Align::End);
        let length = label.area().corner().x - left.x - 4.0;
        self.scene.rect(Paint::Shade, Rect::from_left(left, length, 6.0), 3.0);
        self.scene.rect(Paint::Ink, Rect::from_left(left, length * share, 6.0), 3.0);
        self.scene.text(label);
    }

    /// Draws the slots with their votes. Returns the middle of the line after the quorum, if there is room for slots.
    fn draw_slots(&mut self, ballot: &Ballot<'_>, room: Rect, shows_times: bool) -> Option<Point> {
        let votes = ballot.votes;
        let pitch = ((room.width - LINE_ROOM) / ballot.slot_count() as f64).min(MAX_PITCH);
        let start = room.corner().moved(0.0, SLOT_HEIGHT / 2.0);
        // The title has the count.
        if pitch < LEAST_PITCH {
            return None;
        }
        let gap = if pitch > 40.0 { 5.0 } else { 2.0 };
        let mut left = start;
        let mut quorum_line = None;
        let mut filled = Vec::new();
        for index in 0..ballot.slot_count() {
            let is_needed = index < votes.needed;
            let is_deciding = index + 1 == votes.needed;
            let slot = Rect::from_left(left, pitch - gap, SLOT_HEIGHT);
            let vote = if is_needed {
                votes.counted.get(index)
            } else {
                votes.surplus.get(index - votes.needed)
            };
            if vote.is_none() {
                self.scene.rect(empty_paint(is_needed), slot, 6.0);
            }
            // Without room for all times, only the deciding vote keeps its time.
            let has_time = shows_times && (pitch >= TIME_WIDTH || is_deciding);
            let time = vote.filter(|_| has_time).map(|vote| {
                let time = Text::note(slot.centre.moved(0.0, 22.0), format::wait(vote.after));
                let time = Text { at: time.area().pushed_into(room.grown(0.5)).centre, ..time };
                if is_deciding { time.strong() } else { time }
            });
            filled.extend(vote.map(|vote| FilledSlot { vote, slot, time }));
            left.x += pitch;
            if is_deciding {
                let line = left.moved((LINE_ROOM - gap) / 2.0, 0.0);
                self.scene.line(Paint::Strong, line.moved(0.0, -12.0), line.moved(0.0, 12.0));
                quorum_line = Some(line);
                left.x += LINE_ROOM;
            }
        }
        for slot in filled {
            self.land_vote(ballot, slot);
        }
        quorum_line
    }

    /// Draws a vote in its slot. A vote that has just arrived comes from the coordinator.
    fn land_vote(&mut self, ballot: &Ballot<'_>, filled: FilledSlot<'_>) {
        let FilledSlot { vote, slot, time } = filled;
        let centre = slot.centre;
        let slot = Rect { centre: Point::default(), ..slot };
        let is_counted = ballot.votes.counted.contains(vote);
        let flight = ballot
            .motions
            .start_of(&Motion::Vote(ballot.answer.request, vote.node))
            .map(|start_ms| FLIGHT.delayed(start_ms));
        if let Some(flight) = flight {
            self.scene.begin_passing_group(centre, vec![(Move::Vanish, Beat::at(flight.end_ms()))]);
            self.scene.rect(empty_paint(is_counted), slot, 6.0);
        }
        self.begin_part_of_ballot(&format!("vote of {}", vote.node), centre, ballot);
        self.draw_vote(vote, slot, is_counted);
        if let Some(flight) = flight {
            let (source, radius) = self.place_of_coordinator(ballot);
            let start =
                source.stepped(centre, (source.distance(centre) - LONGEST_FLIGHT).max(radius));
            self.scene.add_move(Move::slide(start, centre), flight);
            self.scene.add_move(Move::ScaleFrom(1.3), flight);
        }
        let Some(time) = time else { return };
        self.begin_part_of_ballot(&format!("vote time of {}", vote.node), Point::default(), ballot);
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
        if spare >= 3.0 && vote.content != VoteContent::Ignored {
            label.at.x -= CONTENT_WIDTH / 2.0 + spare / 6.0;
            let at = slot.centre.moved((slot.width - CONTENT_WIDTH) / 2.0 - spare / 3.0, 0.0);
            match &vote.content {
                VoteContent::Acknowledgement => {
                    let tick = format!("M{}m-5 0l3.5 4l6.5-8", svg_point(at));
                    self.scene.path(if is_on_ink { Paint::Gap } else { Paint::Line }, tick);
                }
                VoteContent::Ignored => {}
                VoteContent::Digest => self.scene.text(Text::note(at, "#")),
                VoteContent::Values(values) => {
                    self.scene.values(self.marks, &borrowed(values), at, CONTENT_WIDTH + 1.0);
                }
            }
        }
        self.scene.text(label);
    }
}

/// Returns the paint of an empty slot.
const fn empty_paint(is_needed: bool) -> Paint {
    if is_needed { Paint::Plain } else { Paint::Sheet }
}
