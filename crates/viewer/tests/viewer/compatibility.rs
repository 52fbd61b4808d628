//! URLs and preferences from a release must still open the same things.
//!
//! The tables have the texts as that release wrote them. If a row fails, compatibility is broken: make the program read
//! the old text too, and leave the row as it is.

use ringside_lab::pbs::Preset;
use ringside_lab::settings::{Ask, Order, ReadRepair};
use ringside_lab::story::Picture;
use ringside_lab::twins::TwinSetting;
use ringside_lab::{CoordinatorChoice, Instant, Lab, RequestId, clean_link};
use ringside_viewer::guide::StoryState;
use ringside_viewer::state::disclosures::{Disclosure, Disclosures, MechanismGroup};
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::history::{HistoryEntry, Origin};
use ringside_viewer::state::key_settings::KeySettings;
use ringside_viewer::state::language::Language;
use ringside_viewer::state::lesson::Section;
use ringside_viewer::state::speed::{Speed, SpeedChoice};
use ringside_viewer::state::theme::Theme;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::state::view_params::{Position, ViewParams};

use crate::harness::{Browser, Tab};

/// The links of the command line's test, each after a name and a tab.
const LINKS: &str = include_str!("../../../../tests/compatibility/links.txt");

/// The one link among them that has no run.
const SHORT_ADDRESS: &str = "?scenario=partition&step=3";

/// The views with their names in URLs and in storage.
const VIEWS: [(&str, &str, ViewKind); 12] = [
    ("ring", "Ring", ViewKind::Ring),
    ("diagram", "Diagram", ViewKind::Messages),
    ("versions", "Versions", ViewKind::Versions),
    ("merkle", "Merkle", ViewKind::Merkle),
    ("gossip", "Gossip", ViewKind::Gossip),
    ("twins", "Twins", ViewKind::Twins),
    ("staleness", "Staleness", ViewKind::Staleness),
    ("compare", "Compare", ViewKind::Compare),
    ("ranges", "Ranges", ViewKind::Ring),
    ("messages", "Diagram", ViewKind::Messages),
    ("merkle-trees", "Merkle", ViewKind::Merkle),
    ("hash-ring", "Ranges", ViewKind::Ring),
];

/// The settings of a twin. Their names and values are English in every language.
const TWINS: [(&str, TwinSetting); 38] = [
    ("N~5", TwinSetting::N(5)),
    ("R~2", TwinSetting::R(2)),
    ("W~1", TwinSetting::W(1)),
    ("Quorum~sloppy", TwinSetting::Sloppy(true)),
    ("Quorum~strict", TwinSetting::Sloppy(false)),
    ("Reads%20ask~all%20N", TwinSetting::Ask(Ask::All)),
    ("Reads%20ask~R%20only", TwinSetting::Ask(Ask::Quorum)),
    ("Read%20repair~off", TwinSetting::ReadRepair(ReadRepair::Off)),
    ("Read%20repair~after%20the%20reply", TwinSetting::ReadRepair(ReadRepair::Asynchronous)),
    ("Read%20repair~before%20the%20reply", TwinSetting::ReadRepair(ReadRepair::Blocking)),
    ("Hinted%20handoff~on", TwinSetting::Hints(true)),
    ("Hinted%20handoff~off", TwinSetting::Hints(false)),
    ("Anti-entropy~on", TwinSetting::AntiEntropy(true)),
    ("Anti-entropy~off", TwinSetting::AntiEntropy(false)),
    ("Gossip~on", TwinSetting::Gossip(true)),
    ("Gossip~off", TwinSetting::Gossip(false)),
    ("Streaming~on", TwinSetting::Streaming(true)),
    ("Streaming~off", TwinSetting::Streaming(false)),
    ("Versions~dotted%20vectors", TwinSetting::Versions(Order::Dotted)),
    ("Versions~plain%20vectors", TwinSetting::Versions(Order::Plain)),
    ("Versions~last%20write%20wins", TwinSetting::Versions(Order::LastWriteWins)),
    ("Linearizable%20register~on", TwinSetting::Register(true)),
    ("Linearizable%20register~off", TwinSetting::Register(false)),
    ("Latency~LNKD-SSD", TwinSetting::Latency(Some(Preset::LnkdSsd))),
    ("Latency~LNKD-DISK", TwinSetting::Latency(Some(Preset::LnkdDisk))),
    ("Latency~YMMR", TwinSetting::Latency(Some(Preset::Ymmr))),
    ("Latency~WAN", TwinSetting::Latency(Some(Preset::Wan))),
    ("Latency~the%20network%E2%80%99s%20own", TwinSetting::Latency(None)),
    ("Loss~0%25", TwinSetting::Loss(0.0)),
    ("Loss~1%25", TwinSetting::Loss(0.01)),
    ("Loss~5%25", TwinSetting::Loss(0.05)),
    ("Loss~10%25", TwinSetting::Loss(0.1)),
    ("Loss~20%25", TwinSetting::Loss(0.2)),
    ("Coordinator~a%20replica", TwinSetting::Coordinator(CoordinatorChoice::Replica)),
    ("Coordinator~any%20node", TwinSetting::Coordinator(CoordinatorChoice::Any)),
    ("Coordinator~always%20the%20same", TwinSetting::Coordinator(CoordinatorChoice::Fixed)),
    ("Coordinator~the%20fastest", TwinSetting::Coordinator(CoordinatorChoice::Fastest)),
    ("Coordinator~no%20replica", TwinSetting::Coordinator(CoordinatorChoice::Apart)),
];

/// The speeds with their fixed ratio to real time, or the factor of the automatic pace.
const SPEEDS: [(&str, bool, f64); 30] = [
    ("auto~1-4", true, 0.25),
    ("auto~1-2", true, 0.5),
    ("auto", true, 1.0),
    ("auto~2", true, 2.0),
    ("auto~4", true, 4.0),
    ("1-1000", false, 0.001),
    ("1-500", false, 0.002),
    ("1-300", false, 1.0 / 300.0),
    ("1-200", false, 0.005),
    ("1-100", false, 0.01),
    ("1-50", false, 0.02),
    ("1-30", false, 1.0 / 30.0),
    ("1-20", false, 0.05),
    ("1-10", false, 0.1),
    ("1-5", false, 0.2),
    ("1-3", false, 1.0 / 3.0),
    ("1-2", false, 0.5),
    ("1", false, 1.0),
    ("2", false, 2.0),
    ("3", false, 3.0),
    ("5", false, 5.0),
    ("10", false, 10.0),
    ("20", false, 20.0),
    ("30", false, 30.0),
    ("50", false, 50.0),
    ("100", false, 100.0),
    ("200", false, 200.0),
    ("300", false, 300.0),
    ("500", false, 500.0),
    ("1000", false, 1000.0),
];

/// The stored numbers of the parts of the app that can be opened. Their sum opens several.
const DISCLOSURES: [(&str, Disclosure); 13] = [
    ("1", Disclosure::Mechanisms),
    ("2", Disclosure::MoreFaults),
    ("4", Disclosure::Group(MechanismGroup::Versions)),
    ("8", Disclosure::Group(MechanismGroup::Quorums)),
    ("16", Disclosure::Group(MechanismGroup::Coordinator)),
    ("32", Disclosure::Group(MechanismGroup::ReadRepair)),
    ("64", Disclosure::Group(MechanismGroup::Hints)),
    ("128", Disclosure::Group(MechanismGroup::AntiEntropy)),
    ("256", Disclosure::Group(MechanismGroup::Gossip)),
    ("512", Disclosure::Group(MechanismGroup::Streaming)),
    ("1024", Disclosure::Group(MechanismGroup::Deletes)),
    ("2048", Disclosure::Group(MechanismGroup::Service)),
    ("4096", Disclosure::MoreFaults),
];

/// Returns the view of a URL.
fn view(fragment: &str) -> ViewParams {
    ViewParams::parse(&clean_link(fragment))
}

fn open(fragment: &str) -> Tab {
    let tab = Browser::default().open(fragment);
    assert!(!tab.notice().starts_with("Sorry"), "{fragment}: {}", tab.notice());
    tab
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_link_sets_the_run_before_its_question_mark_and_the_view_after_it() {
    let written =
        "lens=twins&key=colour&operation=281474976710656&twin=R~2&speed=1-30&at=1500000~4711";
    let expected = ViewParams {
        picture: Some(Picture::Twins),
        key: Some("colour".to_owned()),
        operation: Some(RequestId(281_474_976_710_656)),
        twin: Some(TwinSetting::R(2)),
        speed: SpeedChoice::parse("1-30"),
        position: Some(Position { at: Instant::from_us(1_500_000), entry_count: 4_711 }),
        ..ViewParams::default()
    };
    for row in LINKS.lines().filter(|row| !row.contains(SHORT_ADDRESS)) {
        let (name, link) = row.split_once('\t').expect("a name and a link");
        let run = link.split('?').next().expect("a run");
        assert_eq!(view(&format!("{run}?{written}")), expected, "{name}");
        let (mut lab, moment) = Lab::open_link(&clean_link(run)).expect("a link");
        lab.advance_to(moment);
        let tab = open(&format!("{run}?lens=versions&key=cart&speed=1-30"));
        assert_eq!((tab.now(), tab.viewer.lab().digest()), (moment, lab.digest()), "{name}");
        let shown = tab.model();
        assert_eq!(
            (shown.origin, shown.layout.view()),
            (Origin::Link, ViewKind::Versions),
            "{name}"
        );
        assert_eq!(
            (shown.form.key.as_str(), Some(shown.speed)),
            ("cart", expected.speed),
            "{name}"
        );
    }
}

#[test]
fn a_short_address_opens_its_story_at_its_step() {
    let mut tab = open(SHORT_ADDRESS);
    tab.wait_until(|model| !model.guide.is_preparing());
    assert_eq!(tab.model().guide.story().and_then(StoryState::step_index), Some(2));
}

#[test]
fn a_url_without_a_run_names_a_scenario_or_a_lesson() {
    for (fragment, scenario) in [
        ("?scenario=versions-d1-d5&speed=auto~4", "versions-d1-d5"),
        ("?scenario=partition", "partition"),
        ("?lens=ring", "healthy"),
    ] {
        assert_eq!(open(fragment).model().origin, Origin::BuiltIn(scenario), "{fragment}");
    }
    // The first run of a lesson waits behind its goal.
    assert_eq!(open("?lesson=stale").model().scenario.title, "A write takes time to travel");
    for (fragment, name, is_challenge) in [
        ("?lesson=stale", "stale", false),
        ("?lesson=quorums&lang=de", "quorums", false),
        ("?lesson=stale~01ab23cd", "stale", true),
    ] {
        let lesson = open(fragment)
            .model()
            .guide
            .lesson()
            .cloned()
            .unwrap_or_else(|| panic!("{fragment} gives no lesson"));
        assert_eq!(
            (&*lesson.name, matches!(lesson.section, Section::Challenge)),
            (name, is_challenge)
        );
    }
}

#[test]
fn every_value_in_a_url_keeps_its_meaning() {
    for (name, stored_name, view_kind) in VIEWS {
        let picture = view(&format!("?lens={name}")).picture;
        assert_eq!(picture == Some(Picture::Ranges), stored_name == "Ranges", "lens={name}");
        assert_eq!(picture.map(ViewKind::of), Some(view_kind), "lens={name}");
    }
    for (twin, setting) in TWINS {
        assert_eq!(view(&format!("?twin={twin}")).twin, Some(setting), "twin={twin}");
    }
    for (text, is_automatic, factor) in SPEEDS {
        let speed = view(&format!("?speed={text}")).speed;
        let speed = speed.unwrap_or_else(|| panic!("speed={text} is no speed"));
        let found = speed.fixed_speed().map_or_else(|| speed.tempo.factor(), Speed::ratio);
        assert_eq!((speed.is_automatic, found), (is_automatic, factor), "speed={text}");
    }
    for (key, plain) in
        [("k1", "k1"), ("a%20b%26c%3F%23", "a b&c?#"), ("schl%C3%BCssel", "schlüssel")]
    {
        assert_eq!(view(&format!("?key={key}")).key.as_deref(), Some(plain), "key={key}");
    }
    for (tag, language) in [("de", Language::German), ("en", Language::English)] {
        // The language is chosen before the run is opened.
        let fragment = format!("?scenario=chaos&lang={tag}");
        assert_eq!(open(&fragment).model().language, language, "lang={tag}");
    }
}

#[test]
fn every_name_that_an_address_can_have_is_pinned() {
    let pinned: Vec<&str> =
        include_str!("../../../../tests/compatibility/addresses.txt").lines().collect();
    for parameter in &pinned {
        let fragment = format!("?{parameter}");
        assert_eq!(view(&fragment).append_to(""), fragment);
    }
    let tab = open("?scenario=healthy");
    let mut twins = TwinSetting::alternatives(tab.viewer.lab()).concat();
    twins.extend(TwinSetting::all_current(tab.viewer.lab()));
    twins.retain(|twin| !matches!(twin, TwinSetting::N(_) | TwinSetting::R(_) | TwinSetting::W(_)));
    let twins =
        twins.into_iter().map(|twin| ViewParams { twin: Some(twin), ..ViewParams::default() });
    let views =
        Picture::ALL.map(|picture| ViewParams { picture: Some(picture), ..ViewParams::default() });
    for params in twins.chain(views) {
        let fragment = params.append_to("");
        assert!(pinned.contains(&&fragment[1..]), "addresses.txt lacks {fragment}");
    }
}

#[test]
fn the_parameters_before_the_fragment_embed_the_app() {
    for (parameters, embedding) in [
        ("?embed=1", Embedding::Interactive),
        ("?embed=1&readonly=1", Embedding::ReadOnly),
        ("?readonly=1&embed=1", Embedding::ReadOnly),
        ("?embed", Embedding::Interactive),
        ("?screen=1", Embedding::SecondWindow),
    ] {
        assert_eq!(Embedding::read(parameters), Some(embedding), "{parameters}");
    }
}

/// Returns the first view of a visit after a release has stored a text.
fn stored(name: &'static str, text: &str) -> std::rc::Rc<ringside_viewer::ViewModel> {
    let mut browser = Browser::default();
    browser.storage.insert(name, text.to_owned());
    browser.open("").model()
}

#[test]
fn stored_preferences_are_read() {
    for (_, name, view) in VIEWS {
        assert_eq!(stored("ringside.lens", name).layout.view(), ViewKind::Ring, "in the opening");
        let mut browser = Browser::default();
        browser.storage.insert("ringside.lens", name.to_owned());
        let layout = browser.open("?scenario=healthy").model().layout;
        assert_eq!((layout.view(), layout.shows_ranges()), (view, name == "Ranges"));
    }
    for (number, disclosure) in DISCLOSURES {
        assert_eq!(
            stored("ringside.open", number).layout.disclosures,
            Disclosures::default().toggled(disclosure)
        );
    }
    for (text, ..) in SPEEDS {
        assert_eq!(
            Some(stored("ringside.speed", text).speed),
            view(&format!("?speed={text}")).speed
        );
    }
    for (name, theme) in [("light", Theme::Light), ("dark", Theme::Dark)] {
        assert_eq!(stored("ringside.theme", name).layout.theme, theme);
    }
    for name in ["few", "all"] {
        assert_eq!(stored("ringside.controls", name).layout.panel, None, "both are the one view");
    }
    for (text, on, remote) in [
        ("on", true, false),
        ("on remote", true, true),
        ("off", false, false),
        ("off remote", false, true),
    ] {
        assert_eq!(stored("ringside.keys", text).layout.key_settings, KeySettings { on, remote });
    }
    for (tag, language) in [("en", Language::English), ("de", Language::German)] {
        assert_eq!(stored("ringside.language", tag).language, language);
    }
}

#[test]
fn the_marks_of_history_entries_are_read() {
    for text in ["1760000000000 link", "1760000000001 own", "1760000000002 partition"] {
        assert_eq!(HistoryEntry::read(text).map(HistoryEntry::written).as_deref(), Some(text));
    }
}

#[test]
fn a_link_to_the_opening_with_virtual_nodes_keeps_its_tokens_and_its_digest() {
    let link = include_str!("../../../../tests/compatibility/opening.txt");
    let mut tab = open(link.trim());
    assert_eq!(tab.cluster().digest, "c1de8506843c9d1ab06a3b7c2b0fc3b5");
    tab.send(ringside_viewer::runs::navigation::RunMessage::Reset);
    assert!(tab.caption().ends_with("C, E and A."), "{}", tab.caption());
}
