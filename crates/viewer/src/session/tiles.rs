//! The tiles of a snapshot.

use std::rc::Rc;

use ringside_lab::NodeId;
use ringside_lab::frame::Frame;
use ringside_lab::views::ring::RingFrame;
use ringside_lab::views::tiles::{self, Tile};

use super::Session;

/// The real time between two updates of the slow tiles while time runs, in milliseconds.
const SLOW_TILE_INTERVAL_MS: f64 = 500.0;

/// The tiles of Merkle trees and Staleness, which traffic changes all the time.
pub(super) struct SlowTiles {
    tiles: [Rc<Tile>; 2],
    key: String,
    pair: Option<[NodeId; 2]>,
    entry_count: u64,
    is_on_stage: bool,
    built_at_ms: f64,
}

impl Session {
    /// Lists the tiles in the order of their tabs. A typed example gets none, and a lesson removes those that it has not introduced.
    pub(crate) fn tiles(&mut self, frame: &Frame, ring: &RingFrame) -> Vec<Rc<Tile>> {
        if self.guide.example().is_some() || self.embedding().is_some() {
            return Vec::new();
        }
        let lab = self.run.timeline.lab();
        let now_ms = self.now_ms();
        let is_playing = self.is_playing();
        let is_on_stage = self.stage().is_on();
        self.slow_tiles.take_if(|slow| {
            let is_due = !is_playing || now_ms - slow.built_at_ms >= SLOW_TILE_INTERVAL_MS;
            slow.key != self.selection.key
                || slow.is_on_stage != is_on_stage
                || slow.pair != self.selection.pair
                || (is_due && slow.entry_count != lab.entries_written())
        });
        let slow = self.slow_tiles.get_or_insert_with(|| SlowTiles {
            tiles: [
                tiles::merkle(lab, frame, self.selection.pair),
                tiles::staleness(lab, is_on_stage),
            ]
            .map(Rc::new),
            key: self.selection.key.clone(),
            pair: self.selection.pair,
            entry_count: lab.entries_written(),
            is_on_stage,
            built_at_ms: now_ms,
        });
        let quick =
            [tiles::ring(frame, ring), tiles::messages(lab, frame), tiles::versions(lab, frame)];
        quick.into_iter().map(Rc::new).chain(slow.tiles.clone()).collect()
    }
}
