//! The Merkle lens: exchanges of anti-entropy.

use std::rc::Rc;

use ringside_lab::merkle::{ExchangeFrame, ExchangeLine};
use ringside_lab::{Command, Focus, Lab, NodeId};

use super::lens_run::{LensRun, RunView};
use crate::state::lens::LensFrame;
use crate::state::merkle::{MerkleFrame, Watched};

/// The Merkle lens keeps nothing: the lab records the latest exchanges.
#[derive(Debug, Default)]
pub(super) struct MerkleRun;

impl LensRun for MerkleRun {
    fn frame(&mut self, run: &RunView<'_>, _now_ms: f64, _moving: bool) -> LensFrame {
        let lab = run.timeline.lab();
        let merkle = run.request.merkle;
        let lines = lab.exchanges();
        let range = merkle.range;
        let show =
            |line: &ExchangeLine| -> Option<ExchangeFrame> { lab.exchange(line.exchange, range) };
        let running: Vec<NodeId> =
            lab.cluster().nodes().filter(|it| it.up).map(|it| it.id).collect();
        let shown = match merkle.watched {
            Watched::Newest => lines
                .first()
                .map_or_else(|| first_trees(lab, run.request.focus.key.as_deref(), range), show),
            Watched::NewestTelling => lines.iter().find(|line| line.differing > 0).and_then(show),
            Watched::Exchange(exchange) => lab.exchange(exchange, range),
            Watched::Standing(ends) => lab.standing_trees(ends, range),
        };
        LensFrame::Merkle(Rc::new(MerkleFrame {
            settings: lab.cluster().settings().anti_entropy,
            lines,
            shown,
            running,
            now: lab.now(),
        }))
    }
}

/// Returns the trees of two replicas of a key as they stand before any exchange: of two that differ, if there are such.
fn first_trees(lab: &Lab, key: Option<&str>, range: Option<usize>) -> Option<ExchangeFrame> {
    let key = lab.frame(&Focus { key: key.map(str::to_owned), operation: None }).key?;
    let (first, others) = key.replicas.split_first()?;
    let other = others.iter().find(|it| it.versions != first.versions).or(others.first())?;
    let trees = |lab: &Lab| lab.standing_trees([first.node, other.node], range);
    let mut settings = lab.cluster().settings().clone();
    if settings.anti_entropy.on {
        return trees(lab);
    }
    // Nodes keep trees only for anti-entropy, so a copy of the run switches it on.
    settings.anti_entropy.on = true;
    let mut copy = lab.clone();
    copy.command(Command::Settings(Box::new(settings))).ok()?;
    trees(&copy)
}
