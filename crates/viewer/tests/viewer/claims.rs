//! Each control proves its point: the picture shows the effect that a textbook describes, and the caption names it.
//!
//! A claim starts on the first screen with traffic, at N = 3, R = 1 and W = 2. To add one, add a row to [`CLAIMS`].

use ringside_lab::Command;
use ringside_viewer::Mechanism::{AntiEntropy, HintedHandoff, ReadRepair, SloppyQuorum};
use ringside_viewer::drawing::scene::Size;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::staleness::picture::Chart;
use ringside_viewer::{Mechanism, Message};

use self::Step::{
    AddNode, Crash, Falls, IsAtMost, LargestShare, Partition, Quorum, Restart, Rises, Says, Slow,
    Stays, Switch, Take, Tokens, Watch,
};
use crate::harness::{A, B, Tab, assert_says};
use crate::pictures::scene_texts;
use crate::random_user::{
    check_chart, compared_figures, every_view_caption_agrees_with_its_picture,
};
use crate::staleness::chart;

/// What the teacher does, or what the class must see.
#[derive(Clone, Copy, Debug)]
enum Step {
    Quorum(u16, u16, u16),
    Switch(Mechanism, bool),
    Partition,
    Crash,
    Restart,
    Slow,
    Tokens(TokenChoice),
    AddNode,
    /// Lets this many seconds pass, in which the caption must not flicker.
    Watch(u32),
    Rises(&'static str),
    Falls(&'static str),
    /// The figure changes by less than half.
    Stays(&'static str),
    IsAtMost(&'static str, f64),
    LargestShare(&'static str),
    Says(&'static str),
    /// Takes an offer of the caption.
    Take(Offer),
}

const STALE: &str = "stale reads";
const FAILED: &str = "failed requests";
const READ: &str = "the median read";
const WRITE: &str = "the median write";
const BACKLOG: &str = "stale replicas";

/// The stale replicas of the writes that are on their way.
const USUAL_BACKLOG: f64 = 6.0;

#[rustfmt::skip]
const CLAIMS: &[(&str, &[Step])] = &[
    ("a smaller W is quicker and staler", &[
        Watch(10), Quorum(3, 1, 1), Watch(10), Falls(WRITE), Rises(STALE),
    ]),
    ("a larger R is fresh and slower", &[
        Watch(10), Quorum(3, 2, 2), Watch(10), Falls(STALE), IsAtMost(STALE, 0.0), Rises(READ),
    ]),
    ("a larger W is fresh and slower", &[
        Watch(10), Quorum(3, 1, 3), Watch(10), Falls(STALE), IsAtMost(STALE, 0.0), Rises(WRITE),
    ]),
    ("more replicas are staler", &[
        Quorum(3, 1, 1), Watch(10), Quorum(5, 1, 1), Watch(10), Rises(STALE),
    ]),
    ("three replicas survive a crash", &[
        Watch(5), Crash, Watch(10), IsAtMost(FAILED, 0.005), Rises(BACKLOG),
    ]),
    ("one replica does not", &[
        Quorum(1, 1, 1), Watch(5), Crash, Watch(10), Rises(FAILED), Says("have no other replica"),
    ]),
    ("W = N stops writes in a crash", &[
        Quorum(3, 1, 3), Watch(5), Crash, Watch(10), Rises(FAILED),
        Says("some writes fail, but new reads do not"),
    ]),
    ("a partition trades stale reads against failures", &[
        Quorum(3, 1, 1), Watch(10), Partition, Watch(10), Rises(STALE), IsAtMost(FAILED, 0.12),
        Quorum(3, 2, 2), Watch(10), Rises(FAILED), Says("for which W = 1 was enough"),
        Take(Offer::PartitionAgain), Watch(10), Falls(STALE), IsAtMost(STALE, 0.02),
        Says("Healed, new partition: "),
        Switch(SloppyQuorum, true), Watch(15), Falls(FAILED), Rises(STALE), Says("although R + W > N"),
    ]),
    ("read repair needs a fault", &[
        Quorum(3, 1, 1), Watch(10), Switch(ReadRepair, false), Watch(10), Stays(STALE), Says("off: stale reads"),
        Says("every write reaches all replicas anyway"), Take(Offer::Partition),
    ]),
    ("stale replicas stay without repair", &[
        Switch(ReadRepair, false), Crash, Watch(20), Restart, Watch(10), Stays(BACKLOG),
        Says("until it is written again"),
    ]),
    ("read repair fixes what is read", &[
        Crash, Watch(20), Restart, Watch(10), Falls(BACKLOG), Says("only the keys that are read"),
    ]),
    ("hints repair everything", &[
        Switch(HintedHandoff, true), Crash, Watch(20), Restart, Watch(15), Falls(BACKLOG),
        IsAtMost(BACKLOG, USUAL_BACKLOG), Says("hints"),
    ]),
    ("anti-entropy repairs everything", &[
        Switch(AntiEntropy, true), Crash, Watch(20), Restart, Watch(15), Falls(BACKLOG),
        IsAtMost(BACKLOG, USUAL_BACKLOG), Says("with anti-entropy"),
    ]),
    ("a majority hides a slow replica", &[
        Watch(10), Slow, Watch(10), Says("The median write did not clearly change"), Says("tail belongs to the clients of B"),
        Quorum(3, 1, 3), Watch(10), Rises(WRITE), Says("W = N waits for the slow replica"),
    ]),
    ("many tokens even out the shares", &[
        Tokens(TokenChoice::Even), LargestShare("20%"), Says("cannot stay evenly spaced"),
        Tokens(TokenChoice::Random(1)), LargestShare("37%"),
        Tokens(TokenChoice::Random(8)), LargestShare("32%"), Says("with one, 37%"),
        Tokens(TokenChoice::Random(64)), LargestShare("24%"), Says("with one, 37%"),
    ]),
    ("with virtual nodes, a new node relieves everybody", &[
        Tokens(TokenChoice::Even), AddNode, Says("F relieves only"),
        Tokens(TokenChoice::Random(64)), AddNode, Says("relieves every other node"),
    ]),
];

#[test]
fn every_control_proves_its_point() {
    let mut failed = Vec::new();
    for (name, steps) in CLAIMS {
        for seed in 1..=3 {
            println!("{name}, seed {seed}");
            if std::panic::catch_unwind(|| try_claim(steps, seed)).is_err() {
                failed.push((name, seed));
            }
        }
    }
    assert!(failed.is_empty(), "{failed:?}");
}

#[test]
fn stale_copies_fall_further_with_read_repair_than_by_new_writes_alone() {
    for seed in 1..=3 {
        let [without, with] = [false, true].map(|on| {
            let tab =
                try_claim(&[Switch(ReadRepair, on), Crash, Watch(20), Restart, Watch(30)], seed);
            let data = chart(&tab);
            let [left, at_restart] =
                compared_figures(&data, BACKLOG).map(|figure| figure.expect("two phases").value);
            left / at_restart
        });
        assert!(
            without > 0.4 && with < 0.6 * without,
            "{without} and {with} of the stale replicas are left"
        );
    }
}

fn try_claim(steps: &[Step], seed: u64) -> Tab {
    let mut tab = Tab::first_visit();
    tab.send(RunMessage::SetSeed(seed));
    tab.look(ViewKind::Staleness);
    tab.send(Message::SwitchTraffic(true));
    for step in steps {
        take(&mut tab, *step);
    }
    tab
}

fn take(tab: &mut Tab, step: Step) {
    match step {
        Quorum(n, r, w) => tab.set_quorum(n, r, w),
        Switch(mechanism, on) => tab.send(Message::SwitchMechanism(mechanism, on)),
        Partition => tab.click_partition(),
        Crash => tab.send(Command::Crash(A)),
        Restart => tab.send(Command::Restart(A)),
        Slow => tab.act_on(B, "Slow"),
        Tokens(choice) => {
            tab.look(ViewKind::Ring);
            tab.show_ranges();
            tab.send(RunMessage::SetVirtualNodes(choice));
        }
        AddNode => tab.send(Message::AddNode),
        Watch(seconds) => watch(tab, seconds),
        Rises(name) => check_figures(tab, name, " rose", &|old, new| new > old),
        Falls(name) => check_figures(tab, name, " fell", &|old, new| new < old),
        Stays(name) => check_figures(tab, name, "", &|old, new| (new - old).abs() < old / 2.0),
        IsAtMost(name, limit) => check_figures(tab, name, "", &|_, new| new <= limit),
        LargestShare(share) => {
            assert_says(tab.caption(), &format!("the largest share is {share}"));
            assert_says(scene_texts(&tab.scene()).join(" "), share);
        }
        Says(words) => assert_says(tab.caption(), words),
        Take(offer) => tab.take(offer),
    }
}

fn watch(tab: &mut Tab, seconds: u32) {
    tab.play();
    let mut wordings = Vec::new();
    for _ in 0..seconds {
        tab.wait_ms(1_000);
        let model = tab.model();
        every_view_caption_agrees_with_its_picture(&model);
        wordings.push(
            model.snapshot.caption.headline.replace(|letter: char| !letter.is_alphabetic(), ""),
        );
    }
    println!("  {:?}", tab.model().snapshot.caption);
    wordings.retain(|wording| wording != "Measuring");
    wordings.dedup();
    // A share that has fallen to zero may add one last wording.
    wordings.pop_if(|last| last.ends_with("toafters"));
    assert!(wordings.len() <= 2, "{wordings:?}");
    check_chart(tab);
}

/// Checks the last two figures of a line, that both are drawn, and that the caption names them.
#[track_caller]
fn check_figures(tab: &Tab, name: &str, verb: &str, holds: &dyn Fn(f64, f64) -> bool) {
    let data = chart(tab);
    let caption = tab.caption().to_lowercase();
    assert_says(&caption, &format!("{name}{verb}"));
    let [Some(new), Some(old)] = compared_figures(&data, name) else {
        panic!("{name} has only one phase")
    };
    assert!(holds(old.value, new.value), "{name} went from {old:?} to {new:?}");
    let drawn = scene_texts(&Chart::of_strips(&data, Size { width: 740.0, height: 400.0 }).scene);
    for figure in [old, new] {
        assert!(drawn.contains(&figure.text), "{figure:?} is not among {drawn:?}");
        assert_says(&caption, figure.text.rsplit("→ ").next().unwrap_or_default());
    }
}
