//! The ring with "Ranges" switched on: the owner of each range, the shares of the nodes, and what a join or a leave moves.

use ringside_lab::story::RingDetail;
use ringside_lab::views::ring::ranges::Handover;
use ringside_language::{count, text};

use super::RingPicture;
use super::cards::Rooms;
use super::layout::BAND_REACH;
use crate::drawing::Point;
use crate::drawing::scene::{GroupRole, Paint, Scene, Size, Text, TextStyle};
use crate::format;
use crate::model::ViewModel;
use crate::views::ring::ranges::{Range, RangesFrame};

/// With more ranges than this, the band has no gaps between them.
const MAX_SEPARATED_RANGES: usize = 700;
/// The maximum number of moved ranges that are labelled with their previous owner.
const MAX_MOVE_LABELS: usize = 12;
/// The maximum number of tokens that are labelled with their numbers.
const MAX_NUMBERS: usize = 40;

pub(crate) fn draw(frame: &RangesFrame, model: &ViewModel, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let rooms = Rooms::new(size, model.has_stage_bar());
    let handover = frame.handover.as_deref();
    let subject = handover.map(|handover| handover.change.node);
    let shows_shares = frame.has_shares() && !model.selection.hidden.contains(&RingDetail::Shares);
    let mut picture = RingPicture::of_model(&mut scene, model, rooms.ring, subject);
    picture.scene.describe(&count!(
        frame.ranges.len() as u64,
        "It has # range.",
        "It has # ranges."
    ));
    picture.draw_ranges(frame);
    let key = model.snapshot.frame.key.as_ref();
    picture.draw_cluster(model, key.and_then(|key| frame.number_at(key.position)));
    picture.begin_layer("ranges");
    picture.label_tokens(frame);
    if shows_shares {
        picture.label_shares(frame);
    }
    if let Some(handover) = handover {
        picture.label_moves(handover);
        if shows_shares {
            picture.draw_figures(frame, handover, &rooms);
        }
    }
    picture.draw_cards(&rooms, model);
    picture.draw_notes(model);
    picture.finish();
    scene
}

impl RingPicture<'_> {
    /// Draws the ring as a band of ranges. The ranges that move are in ink.
    fn draw_ranges(&mut self, frame: &RangesFrame) {
        self.draw_track();
        let ring = self.layout.ring;
        self.scene.path(Paint::Band, ring.arc(0.0, 1.0));
        self.layout.space.take_track(ring, BAND_REACH + 1.0);
        let transfers = frame.handover.iter().flat_map(|handover| &handover.transfers);
        let moved: Vec<Range> = transfers
            .map(|range| Range { start: range.start, end: range.end, owner: range.to })
            .collect();
        if frame.ranges.len() <= MAX_SEPARATED_RANGES {
            let gaps =
                frame.ranges.iter().map(|range| ring.tick(range.end, BAND_REACH, BAND_REACH));
            self.scene.path(Paint::Line, gaps.collect());
        }
        // A range that is too short to see is still drawn 2 units long.
        let arcs = moved
            .iter()
            .map(|range| ring.arc(range.end.max(range.start + ring.turns(2.0)), range.start));
        self.begin_role("moved ranges", GroupRole::MovedRanges);
        self.scene.path(Paint::MarkedBand, arcs.collect());
        self.draw_walk();
        if !self.layout.has_band {
            return self.draw_moved_tokens();
        }
        for range in
            moved.iter().chain(&frame.ranges).filter(|range| range.length() >= ring.turns(14.0))
        {
            let is_on_ink = moved.iter().any(|moved| moved.contains(range.middle()));
            let name = TextStyle::Note.fit(&range.owner.to_string(), 2.0 * BAND_REACH);
            self.label_on_band(Text::note(ring.at(range.middle()), name).inverse_if(is_on_ink));
        }
    }

    /// Writes each token's number beside it, if the scenario places the tokens.
    fn label_tokens(&mut self, frame: &RangesFrame) {
        if self.layout.has_band {
            for range in frame.ranges.iter().take(MAX_NUMBERS) {
                let Some(number) = frame.number_at(range.end) else { continue };
                // The arc of a join or a leave runs outside the band.
                let offsets = if frame.handover.is_some() { [-32.0, 44.0] } else { [32.0, -32.0] };
                _ = offsets.into_iter().any(|offset| {
                    let at = self.layout.ring.grown(offset).at(range.end);
                    self.label_near(Text::note(at, number.to_string()), 20.0)
                });
            }
            return;
        }
        for node in self.layout.nodes.clone().iter().filter(|node| node.has_disc()) {
            if let Some(number) = frame.number_at(node.ideal_turn) {
                self.label_node(node, Text::note(Point::default(), number.to_string()));
            }
        }
    }

    /// Writes each node's share of the ring: at its range if it has only one, and otherwise at the node.
    fn label_shares(&mut self, frame: &RangesFrame) {
        for node in self.layout.nodes.clone().iter().filter(|node| node.has_disc()) {
            let mut owned = frame.ranges.iter().filter(|range| range.owner == node.node);
            let share = format::whole_percent(owned.clone().map(|range| range.length()).sum());
            let Some(range) = owned.next() else { continue };
            let label = format!("{}: {share}", node.node);
            self.scene.describe(&format!("{label}."));
            let at_range =
                Text::note(self.layout.ring.grown(-30.0).at(range.middle()), label).strong();
            let is_placed = (!self.layout.has_band && self.label_near(at_range.clone(), 45.0))
                || self.label_node(node, Text::note(Point::default(), share).strong());
            if !is_placed {
                // The label names its node, so it can stand further away.
                self.label_near(at_range, 150.0);
            }
        }
    }

    /// Names the previous owner of each range that a new node takes over.
    fn label_moves(&mut self, handover: &Handover) {
        for range in
            handover.transfers.iter().filter(|_| handover.change.joins).take(MAX_MOVE_LABELS)
        {
            let at = self.layout.ring.grown(34.0).at(f64::midpoint(range.start, range.end));
            self.label_near(Text::note(at, text!("from {node}", node = range.from)), 30.0);
        }
    }

    /// Draws how much moves, in the place of the cards. A key has one owner but N replicas, so more keys are copied than get
    /// a new owner.
    fn draw_figures(&mut self, frame: &RangesFrame, handover: &Handover, rooms: &Rooms) {
        let mut figures = vec![
            [
                format::whole_percent(handover.share()),
                text!("get a new owner").to_owned(),
                text!("(first replica)").to_owned(),
            ],
            [
                format::whole_percent(handover.modulo_share),
                text!("would get one").to_owned(),
                text!("with hash mod N").to_owned(),
            ],
        ];
        if let Some(join) = frame.join.filter(|join| join.keys_to_fetch > 0) {
            figures.push([
                text!("{part} of {cases}", part = join.keys_to_fetch, cases = join.keys),
                text!("keys get a new replica").to_owned(),
                text!("({arrived} copied so far)", arrived = join.arrived),
            ]);
        }
        let room = rooms.cards[0];
        let count = figures.len() as f64;
        let width = if rooms.is_stacked { room.width / count } else { room.width } - 2.0;
        for (lines, index) in figures.iter().zip(0..) {
            let offset = f64::from(index) - (count - 1.0) / 2.0;
            let at = if rooms.is_stacked {
                room.centre.moved(offset * room.width / count, 0.0)
            } else {
                room.centre.moved(0.0, offset * 105.0)
            };
            self.scene.describe(&format!("{}.", lines.join(" ")));
            let large = if TextStyle::Huge.width(&lines[0]) <= width {
                TextStyle::Huge
            } else {
                TextStyle::Large
            };
            for (line, (style, y)) in
                lines.iter().zip([(large, -22.0), (TextStyle::Note, 8.0), (TextStyle::Note, 27.0)])
            {
                self.scene.text(Text::new(style, at.moved(0.0, y), style.fit(line, width)));
            }
        }
    }
}
