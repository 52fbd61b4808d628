//! Model checking of the store's own nodes, compared with stateright on a model of those nodes.

use std::hash::Hasher;
use std::hint::black_box;

use ringside_lab::model_checking::{
    Inquiry, Limits, ModelSetup, OutcomeSearch, Question, SearchProgress,
};
use ringside_store::Key;
use ringside_tests::throughput;
use stateright::{Checker, Model};
use twox_hash::XxHash64;

use crate::comparison::Comparison;
use crate::quorum_model::Quorums;

/// The name of this group in the table.
pub(crate) const GROUP: &str = "orders";

const PEER: &str = "stateright 0.31.0, a model";
const ROUNDS: u32 = 9;

/// Creates the comparisons. With R = 3 and W = 1 no read goes back, so both sides try all states.
pub(crate) fn comparisons() -> Vec<Comparison> {
    for (r, w) in [(1, 1), (2, 2), (3, 1), (1, 3)] {
        let found = Quorums(r.into(), w.into()).checker().spawn_bfs().join().discoveries().len();
        assert_eq!(ask(r, w, Question::BackwardRead), Some(found > 0), "R {r}, W {w}");
    }
    let once = |work: fn()| {
        move || {
            work();
            1
        }
    };
    let ask_all = || Question::ALL.into_iter().for_each(|question| _ = ask(2, 2, question));
    let mut cluster = throughput::cluster(100.0);
    throughput::run(&mut cluster, 1);
    let node = cluster.nodes().find_map(|status| status.node.cloned()).expect("a node is up");
    let key = node.disk().iter().next().map_or_else(|| Key::new("k0"), |(key, _)| key.clone());
    let copied = node.clone();
    let fingerprint = move || {
        let mut hasher = XxHash64::default();
        node.fingerprint(&key, &mut hasher);
        black_box(hasher.finish());
        1
    };
    vec![
        Comparison::new(GROUP, "a move", ROUNDS, our_steps).against(PEER, peer_steps),
        Comparison::new(
            GROUP,
            "backward_read, R = 3, W = 1",
            ROUNDS,
            once(|| _ = ask(3, 1, Question::BackwardRead)),
        )
        .against(PEER, once(|| _ = peer_steps())),
        Comparison::new(GROUP, "all five questions, R = W = 2", ROUNDS, once(ask_all))
            .against("stale_read alone", once(|| _ = ask(2, 2, Question::StaleRead))),
        Comparison::new(GROUP, "the fingerprint of a node", ROUNDS, fingerprint).against(
            "a copy of the node",
            move || {
                black_box(copied.clone());
                1
            },
        ),
    ]
}

fn setup(r: u16, w: u16) -> ModelSetup {
    ModelSetup::with_defaults(3, r, w).expect("the sizes are possible")
}

fn ask(r: u16, w: u16, question: Question) -> Option<bool> {
    Inquiry::new(&setup(r, w), question, Limits::default()).finish().is_possible()
}

/// Explores all interleavings, replays each outcome, and returns the number of steps.
fn our_steps() -> u64 {
    let mut search =
        OutcomeSearch::new(&setup(3, 1), Question::BackwardRead.script(), Limits::default());
    while !matches!(search.advance(u32::MAX).expect("each run repeats"), SearchProgress::Exhausted)
    {
    }
    search.steps_tried()
}

fn peer_steps() -> u64 {
    Quorums(3, 1).checker().spawn_bfs().join().state_count() as u64
}
