//! Each control proves its point: the picture shows the effect that a textbook describes, and the caption names it.
//!
//! A claim starts on the first screen with traffic, at N = 3, R = 1 and W = 2. To add one, add a row to [`CLAIMS`].

use ringside_lab::scenario::{Distribution, Workload};
use ringside_lab::settings::{Ask, Order, Truncation};
use ringside_lab::story::{Percentile as Rank, Picture};
use ringside_lab::twins::TwinSetting;
use ringside_lab::{Command, CoordinatorChoice, Duration, Settings};
use ringside_viewer::Mechanism::{AntiEntropy, HintedHandoff, ReadRepair, SloppyQuorum};
use ringside_viewer::drawing::scene::Size;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::cases::CaseMessage;
use ringside_viewer::views::ring::ranges::Bar;
use ringside_viewer::views::staleness::NodeColumn;
use ringside_viewer::views::staleness::picture::Chart;
use ringside_viewer::views::twins::{CompareWith, TwinsMessage};
use ringside_viewer::{LayoutMessage, Mechanism, Message, ViewFrame};

use self::Step::{
    AddNode, Bars, Coordinator, Crash, Draws, Falls, HasRow, Heal, IsAtMost, LargestShare, Leave,
    Nodes, Partition, Percentile, Popularity, Quorum, Restart, Rises, Says, Set, SharedKeys, Slow,
    Stays, Switch, Take, Tokens, Traffic, Wait, Watch, Weight,
};
use crate::harness::{A, B, C, Tab, assert_says};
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
    /// Changes a field in Settings.
    Set(fn(&mut Settings)),
    SharedKeys,
    Popularity(Distribution),
    Coordinator(CoordinatorChoice),
    Heal,
    /// Lets this many seconds pass, in which the caption must not flicker.
    Watch(u32),
    /// Lets this many seconds pass, in which the caption may change as rare events add up.
    Wait(u32),
    Rises(&'static str),
    Falls(&'static str),
    /// The figure changes by less than half.
    Stays(&'static str),
    IsAtMost(&'static str, f64),
    LargestShare(&'static str),
    Says(&'static str),
    /// The picture has this text.
    Draws(&'static str),
    Traffic(bool),
    /// Lets C leave.
    Leave,
    /// Gives B this multiple of the tokens.
    Weight(u16),
    Nodes(u16),
    /// Checks the bars of Ranges, which have the order of the nodes.
    Bars(fn(&[Bar]) -> bool),
    Percentile(Rank),
    /// The chart has a row with this title, and a figure above zero in it.
    HasRow(&'static str),
    /// Takes an offer of the caption.
    Take(Offer),
}

const STALE: &str = "stale reads";
const FAILED: &str = "failed requests";
const READ: &str = "the median read";
const WRITE: &str = "the median write";
const BACKLOG: &str = "stale replicas";

const LAST_WRITE_WINS: fn(&mut Settings) =
    |settings| settings.versions.order = Order::LastWriteWins;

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
        Traffic(false), Tokens(TokenChoice::Even), LargestShare("20%"), Says("cannot stay evenly spaced"),
        Take(Offer::UseRandomTokens(1)), Says("B owns 37% of the ring, and A 3%"), Draws("37%"),
        Tokens(TokenChoice::Random(8)), LargestShare("32%"), Draws("was 37%"),
        Tokens(TokenChoice::Random(64)), LargestShare("24%"), Draws("was 37%"),
    ]),
    ("a new node takes ownership from one neighbour or from all, and copies from N nodes", &[
        Traffic(false), Tokens(TokenChoice::Even), AddNode, Says("F joins, and takes ownership only from C."),
        Says("10% of the ring changes its owner. 50% is copied to F. C, D and E give up copies."), Draws("C, D and E give up copies."),
        Tokens(TokenChoice::Random(64)), AddNode, Says("takes ownership from every other node"),
    ]),
    ("one neighbour inherits a node's range, but with virtual nodes all do", &[
        Traffic(false), Tokens(TokenChoice::Random(1)), Leave, Says("its ownership passes only to"), Draws("C → "),
        Bars(|bars| gains(bars).len() == 1 && (gains(bars)[0] - bars[2].former.unwrap_or(0.0)).abs() < 1e-9),
        Tokens(TokenChoice::Random(64)), Leave, Says("its ownership passes to every other node"),
        Bars(|bars| gains(bars).len() == bars.len() - 1 && gains(bars).iter().all(|gain| *gain < 0.09)),
    ]),
    ("twice the tokens own twice as much", &[
        Traffic(false), Tokens(TokenChoice::Random(64)), Weight(2), Draws("2×"), Says("A larger machine"),
        Bars(|bars| (1.6..2.5).contains(&(4.0 * bars[1].length / (1.0 - bars[1].length)))),
    ]),
    ("more nodes do not spread a hot key", &[
        Tokens(TokenChoice::Even), Wait(3), Take(Offer::MakeKeyHot), Wait(5), Says("One hot key loads its 3 replicas"),
        Bars(has_hot_replicas), Nodes(10), Wait(5), Says("One hot key loads its 3 replicas"), Bars(has_hot_replicas),
    ]),
    ("twice the nodes halve the load", &[
        Tokens(TokenChoice::Even), Popularity(Distribution::Uniform), Wait(12),
        Bars(|bars| bars.iter().all(|bar| (100.0..140.0).contains(&bar.length))), Draws("A request goes to 3 replicas."),
        Nodes(10), Wait(12), Says("With 10 nodes, the mean load went from 1"),
        Bars(|bars| bars.iter().all(|bar| (45.0..75.0).contains(&bar.length))),
    ]),
    ("a higher rate costs nothing until nodes have a limit", &[
        Watch(5), Take(Offer::RaiseRate), Wait(4), Stays("the p99 of reads"), Says("infinitely fast"),
        Take(Offer::LimitNodes), Wait(4), Rises(FAILED), Says("overloaded"),
    ]),
    ("a slow node is in the tail", &[
        Percentile(Rank::P999), Wait(3), Says("has too few so far"), Wait(22), Slow, Wait(25), Rises("the p99.9 of writes"),
        Percentile(Rank::Median), Says("B slow: the median write did not clearly change"),
    ]),
    ("hints stop at their limit", &[
        Switch(HintedHandoff, true), Set(|settings| settings.hints.most_per_target = 2), Watch(5), Crash, Watch(10),
        Says("hints were refused"), Says("keeps at most 2 hints for each replica"), HasRow("Refused hints"),
    ]),
    ("vector clocks keep both sides' writes", &[
        SharedKeys, Quorum(3, 1, 1), Watch(5), Partition, Watch(20), Heal, Wait(10), HasRow("Conflicts"),
        Set(LAST_WRITE_WINS), Watch(5), Says("Last write wins: "), Says("keys have siblings, of which only the latest will survive"),
        HasRow("Lost writes"),
    ]),
    ("last write wins loses writes instead", &[
        Set(LAST_WRITE_WINS), SharedKeys, Quorum(3, 1, 1), Watch(5), Partition, Watch(20), Says("writes were lost"),
        Heal, Wait(10), HasRow("Lost writes"),
    ]),
    ("busy clients conflict without a fault", &[
        Watch(10), SharedKeys, Watch(30), Rises("conflicts"), Says("two clients can write one key at once"),
    ]),
    ("a change of popularity is named as such", &[
        SharedKeys, Watch(20), Popularity(Distribution::Zipf { exponent: 1.5 }), Wait(10), Says("Hot keys (Zipf 1.5)"),
    ]),
    ("a fixed node helps a client to read its own write", &[
        Quorum(3, 1, 1), Watch(60), Coordinator(CoordinatorChoice::Any), Wait(55), Rises("reads that miss their own write"),
    ]),
    ("frequent anti-entropy converges soon", &[
        Partition, Watch(20), Switch(AntiEntropy, true), Heal, Watch(15), Says("Converged within"), Says("every 5 s"),
    ]),
];

/// Lists the shares that nodes have gained.
fn gains(bars: &[Bar]) -> Vec<f64> {
    bars.iter()
        .filter_map(|bar| Some(bar.length - bar.former?))
        .filter(|gain| *gain > 0.0)
        .collect()
}

/// Whether three nodes serve the hot key, and do most of the work.
fn has_hot_replicas(bars: &[Bar]) -> bool {
    let hot: Vec<f64> =
        bars.iter().filter(|bar| bar.hot_part > 0.0).map(|bar| bar.length).collect();
    hot.len() == 3 && hot.iter().sum::<f64>() > bars.iter().map(|bar| bar.length).sum::<f64>() / 2.0
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn every_control_proves_its_point() {
    let mut failed = Vec::new();
    for (name, steps) in CLAIMS {
        for seed in 1..=ringside_test_size::large_size(1, 1, 3) {
            println!("{name}, seed {seed}");
            if std::panic::catch_unwind(|| try_claim(steps, seed)).is_err() {
                failed.push((name, seed));
            }
        }
    }
    assert!(failed.is_empty(), "{failed:?}");
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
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

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn the_replicas_agree_later_if_anti_entropy_is_rare() {
    for seed in 1..=3 {
        let rare = Set(|settings| settings.anti_entropy.period = Duration::from_secs(30));
        let [soon, late] = [Watch(0), rare].map(|period| {
            let steps = [
                period,
                Switch(AntiEntropy, true),
                Partition,
                Watch(20),
                Heal,
                Watch(45),
                Says("Converged within"),
            ];
            chart(&try_claim(&steps, seed)).phases.last().and_then(|phase| phase.convergence_ms)
        });
        assert!(soon < late, "{soon:?} and {late:?}");
    }
}

#[test]
fn nodes_shows_who_takes_the_requests_of_a_crashed_node() {
    for seed in 1..=3 {
        let mut tab = try_claim(&[Watch(15), Crash, Watch(15)], seed);
        tab.send(LayoutMessage::ShowPicture(Picture::Nodes));
        assert_says(tab.caption(), "Requests for A now go to B");
        assert_says(tab.caption(), "that is the clients’ failover, and no property of the ring");
        let ViewFrame::Nodes(table) = &tab.model().snapshot.view_frame else {
            panic!("Nodes is open")
        };
        let load = |row: usize| {
            let cell = &table.rows[row].cells[NodeColumn::Coordinated as usize];
            let former = cell
                .note
                .as_deref()
                .and_then(|note| note.strip_prefix("was "))
                .expect("a former load");
            assert_eq!(cell.former.map(|height| height > 0), Some(former != "0"), "{cell:?}");
            [former, &cell.figure].map(|figure| figure.parse::<f64>().expect("a number"))
        };
        let [[crashed, none], [before, after]] = [0, 1].map(load);
        let sum_before: f64 = (0..5).map(|row| load(row)[0]).sum();
        assert!((180.0..220.0).contains(&sum_before), "{sum_before} of 200 requests a second");
        assert!(
            none < 1.0 && after > before + crashed / 5.0,
            "B has {after} after {before}, and A had {crashed}"
        );
    }
}

#[test]
fn preloaded_keys_are_no_writes_in_twins() {
    let mut tab = crate::ring::free_play();
    tab.write_at(A, "red");
    tab.look(ViewKind::Twins);
    tab.send(TwinsMessage::Compare(CompareWith::Setting(TwinSetting::W(3))));
    tab.wait_ms(2_000);
    let texts = scene_texts(&tab.scene());
    assert!(texts.iter().any(|text| text.starts_with("median write")), "{texts:?}");
    assert!(!texts.iter().any(|text| text.starts_with("median write 0")), "{texts:?}");
}

#[test]
fn twins_says_how_far_it_has_counted_in_a_rewound_run() {
    let mut tab = crate::ring::free_play();
    tab.look(ViewKind::Twins);
    tab.write_at(A, "red");
    let after_first_write = tab.now();
    tab.write_at(A, "blue");
    tab.play_for_ms(100);
    // The scenario has a write of its own.
    assert_says(tab.caption(), "So far, 0 of 3 answers have differed.");
    tab.scrub_to(after_first_write);
    assert_says(tab.caption(), "Up to ");
    assert_says(tab.caption(), ", 0 of 3 answers differ.");
}

#[test]
fn twins_shows_conflicts_beside_lost_writes() {
    let mut tab = try_claim(&[SharedKeys, Quorum(3, 1, 1), Partition, Watch(20), Heal, Wait(5)], 1);
    tab.pause();
    tab.look(ViewKind::Twins);
    tab.send(TwinsMessage::Compare(CompareWith::Setting(TwinSetting::Versions(
        Order::LastWriteWins,
    ))));
    tab.wait_until(|model| matches!(&model.snapshot.view_frame, ViewFrame::Twins(frame) if frame.runs.is_some() && frame.catch_up_progress.is_none()));
    let texts = scene_texts(&tab.scene());
    let are_zero = |name: &str| -> Vec<bool> {
        texts
            .iter()
            .filter(|text| text.ends_with(name))
            .map(|text| text.starts_with("0 "))
            .collect()
    };
    assert_eq!(are_zero("reads with siblings"), [false, true], "{texts:?}");
    assert_eq!(are_zero("lost writes"), [true, false], "{texts:?}");
}

#[test]
fn every_field_of_the_settings_gets_its_answer_in_over_time_and_in_all_keys() {
    type Field = (fn(&mut Settings), &'static str, &'static str);
    let fields: [Field; 14] = [
        (|settings| settings.versions.order = Order::Plain, "Plain version vectors: ", "conflicts"),
        (LAST_WRITE_WINS, "Last write wins: ", "lost"),
        (
            |settings| {
                settings.versions.truncation =
                    Some(Truncation { entries: 2, age: Duration::from_secs(1) });
            },
            "Clocks cut to 2 writers after 1 s: ",
            "truncated clocks since then",
        ),
        (|settings| settings.quorum.ask = Ask::Quorum, "Reads ask only R: ", "the p99 of reads"),
        (|settings| settings.quorum.digests = true, "Digest reads on: ", "digests since then"),
        (
            |settings| settings.quorum.speculation = Some(0.95),
            "Speculative reads after p95: ",
            "speculative reads since then",
        ),
        (
            |settings| settings.quorum.register = true,
            "Linearizable register on: ",
            "the median write",
        ),
        (
            |settings| settings.quorum.most_in_progress = Some(1),
            "At most 1 request in progress: ",
            "refused requests since then",
        ),
        (
            |settings| settings.hints.most_per_target = 5,
            "A limit of 5 hints per replica: ",
            "no hint was refused",
        ),
        (
            |settings| settings.hints.window = Duration::from_secs(5),
            "Hint window 5 s: ",
            "expired hints since then: 0",
        ),
        (
            |settings| settings.anti_entropy.depth = 8,
            "Merkle trees of depth 8: ",
            "hashes compared since then",
        ),
        (
            |settings| settings.gossip.period = Duration::from_secs(1),
            "Gossip every 1 s: ",
            "suspicions since then: 0",
        ),
        (
            |settings| settings.streaming.keys_per_message = 5,
            "Streaming in batches of 5 keys: ",
            "streamed keys since then: 0",
        ),
        (
            |settings| settings.deletes.default_ttl = Some(Duration::from_secs(1)),
            "Values kept for 1 s: ",
            "expired values since then",
        ),
    ];
    for (change, label, answer) in fields {
        assert_answered(change, label, answer);
    }
}

fn assert_answered(change: fn(&mut Settings), label: &str, answer: &str) {
    let mut tab = try_claim(&[Crash, Watch(5), Set(change), Wait(8)], 1);
    for view in
        [LayoutMessage::ShowView(ViewKind::Staleness), LayoutMessage::ShowPicture(Picture::AllKeys)]
    {
        tab.send(view);
        assert_says(tab.caption(), label);
        assert_says(tab.caption().to_lowercase(), answer);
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
        Set(change) => tab.change_settings(change),
        Popularity(distribution) => {
            tab.send(Command::Workload(Workload { distribution, ..tab.cluster().workload }));
        }
        SharedKeys => tab.send(CaseMessage::ShareKeys),
        Coordinator(choice) => tab.send(Command::Coordinator(choice)),
        Heal => tab.send(Command::Heal),
        HasRow(title) => {
            let data = chart(tab);
            let strip = data.strips.iter().find(|strip| strip.title == title).expect(title);
            assert!(strip.lines[0].figures.iter().any(|figure| figure.value > 0.0), "{strip:?}");
        }
        AddNode => tab.send(Message::AddNode),
        Watch(seconds) => assert_no_flicker(watch(tab, seconds)),
        Wait(seconds) => _ = watch(tab, seconds),
        Rises(name) => check_figures(tab, name, " rose", &|old, new| new > old),
        Falls(name) => check_figures(tab, name, " fell", &|old, new| new < old),
        Stays(name) => check_figures(tab, name, "", &|old, new| (new - old).abs() < old / 2.0),
        IsAtMost(name, limit) => check_figures(tab, name, "", &|_, new| new <= limit),
        LargestShare(share) => {
            assert_says(tab.caption(), &format!("the largest share is {share}"));
            assert_says(scene_texts(&tab.scene()).join(" "), share);
        }
        Says(words) => assert_says(tab.caption(), words),
        // Only Ranges has this offer.
        Take(Offer::RaiseRate) => tab.send(Offer::RaiseRate),
        Take(offer) => tab.take(offer),
        Draws(words) => assert_says(scene_texts(&tab.scene()).join(" "), words),
        Traffic(on) => tab.send(Message::SwitchTraffic(on)),
        Leave => tab.act_on(C, "Leave"),
        Weight(weight) => tab.send(RunMessage::SetWeight(B, weight)),
        Nodes(count) => tab.send(RunMessage::SetNodeCount(count)),
        Percentile(rank) => tab.send(LayoutMessage::SetPercentile(rank)),
        Bars(holds) => {
            let ViewFrame::Ranges(frame) = &tab.model().snapshot.view_frame else {
                panic!("Ranges is open")
            };
            assert!(holds(&frame.bars.rows), "{:?}", frame.bars);
        }
    }
}

/// Checks the chart and its caption for some seconds, and returns the headline of each second without its figures.
fn watch(tab: &mut Tab, seconds: u32) -> Vec<String> {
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
    check_chart(tab);
    wordings
}

fn assert_no_flicker(mut wordings: Vec<String>) {
    wordings.retain(|wording| wording != "Measuring");
    wordings.dedup();
    // A share that has fallen to zero may add one last wording.
    wordings.pop_if(|last| last.ends_with("toafters"));
    assert!(wordings.len() <= 2, "{wordings:?}");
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
