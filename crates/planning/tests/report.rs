//! Reports: complete, the same every time, and safe whatever a run contains.

use ringside_lab::twins::Twins;
use ringside_lab::{BuiltIn, Command, Lab, Scenario};
use ringside_planning::report::{ReportFormat, Subject, report};
use ringside_store::{Duration, Instant};

/// Texts that would be markup if they were not escaped.
const HOSTILE: [&str; 7] = [
    "</title></svg><script>alert(1)</script>",
    "<img src=https://a.example/x onerror=alert(1)>",
    "\" onload=\"alert(1)",
    "a | b |\n| c",
    "![x](https://a.example/x) `",
    "]]>--><!--",
    "\u{1b}[31m\u{0}&amp;",
];

const HEADINGS: [&str; 9] = [
    "Phases",
    "Settings",
    "Staleness, predicted and measured",
    "Measurements",
    "Over time",
    "Service level objectives",
    "Verdicts",
    "The first difference",
    "Reproduce it",
];

fn scenario(name: &str) -> Scenario {
    BuiltIn::find(name).expect("it is built in").scenario().expect("it can be read")
}

fn second(second: u64) -> Instant {
    Instant::ZERO + Duration::from_ms(1_000 * second)
}

/// Writes a report about two runs of five seconds each, with requests by hand for keys and values of these texts.
fn of_two(texts: &[&str], base_url: Option<&str>, format: ReportFormat) -> String {
    let mut one = scenario("latency-alone");
    one.title = texts.concat();
    let mut other = one.clone();
    other.cluster.r = 2;
    let open = |scenario| Lab::open(scenario).expect("possible");
    let mut twins = Twins::of(open(one), open(other));
    for (&key, &value) in texts.iter().zip(texts.iter().rev()) {
        let put = Command::Put { key: key.into(), value: value.into(), through: None, ttl: None };
        twins.command(&put).expect("possible");
        let get = Command::Get { key: key.into(), through: None };
        twins.command(&get).expect("possible");
    }
    twins.advance_to(second(5));
    let answers = twins.compared_in_english();
    let [run, other] = twins.sides();
    report(&Subject { run, other: Some((other, &answers)), base_url }, format)
}

/// Checks that a text is well-formed: every element ends, in the reverse order of the beginnings, and every ampersand
/// begins an entity. Returns the names of the elements.
fn elements(html: &str) -> Vec<String> {
    let mut open = Vec::new();
    let mut all = Vec::new();
    let html = html.strip_prefix("<!DOCTYPE html>").expect("a document type");
    for part in html.split('<').skip(1) {
        let (tag, text) = part.split_once('>').expect("a tag ends");
        for entity in text.split('&').skip(1).chain(tag.split('&').skip(1)) {
            assert!(entity.split_once(';').is_some_and(|(name, _)| name.len() < 6), "&{entity}");
        }
        assert_eq!(tag.matches('"').count() % 2, 0, "{tag}");
        if let Some(name) = tag.strip_prefix('/') {
            assert_eq!(open.pop().as_deref(), Some(name));
            continue;
        }
        let name = tag.split([' ', '/']).next().unwrap_or_default().to_owned();
        all.push(name.clone());
        if !tag.ends_with('/') {
            open.push(name);
        }
    }
    assert!(open.is_empty(), "{open:?}");
    all
}

#[test]
fn a_report_has_every_section_in_both_formats() {
    let [markdown, html] =
        [ReportFormat::Markdown, ReportFormat::Html].map(|format| of_two(&["k"], None, format));
    for heading in HEADINGS {
        assert!(markdown.contains(&format!("\n## {heading}\n")), "{heading}");
        assert!(html.contains(&format!("<h2>{heading}</h2>")), "{heading}");
    }
    let charts = elements(&html).iter().filter(|name| *name == "svg").count();
    assert_eq!(charts, 4, "staleness, stale reads, staleness age and repair debt");
    assert_eq!(markdown.matches("](data:image/svg+xml;base64,").count(), charts);
    assert_eq!(html, of_two(&["k"], None, ReportFormat::Html), "the same runs give the same text");
}

#[test]
fn what_people_write_is_text_and_never_markup() {
    const KNOWN: [&str; 30] = [
        "html",
        "head",
        "meta",
        "title",
        "style",
        "body",
        "main",
        "h1",
        "h2",
        "p",
        "ul",
        "li",
        "div",
        "table",
        "thead",
        "tbody",
        "tr",
        "th",
        "td",
        "figure",
        "figcaption",
        "svg",
        "desc",
        "rect",
        "path",
        "text",
        "circle",
        "pre",
        "code",
        "a",
    ];
    let html = of_two(&HOSTILE, None, ReportFormat::Html);
    for element in elements(&html) {
        assert!(KNOWN.contains(&element.as_str()), "{element}");
    }
    assert!(html.contains("&lt;img src=https://a.example/x onerror=alert(1)&gt;"));
    assert!(!html.contains(['\0', '\u{1b}']));
    let markdown = of_two(&HOSTILE, None, ReportFormat::Markdown);
    let plain = markdown.replace(r"\\", "").replace(r"\<", "").replace(r"\>", "");
    assert!(!plain.replace("<!-- -->", "").contains(['<', '>']));
    assert!(!markdown.contains("https://") && markdown.contains(r"\<img src=https\://a.example"));
    // The cells of each table are as many as its heads.
    let mut cells = None;
    for line in markdown.lines() {
        let own = line.replace(r"\\", "").replace(r"\|", "").matches('|').count();
        assert!(!line.starts_with('|') || cells.is_none_or(|cells| cells == own), "{line}");
        cells = line.starts_with('|').then_some(own);
    }
}

#[test]
fn a_page_refers_to_no_other_host() {
    let html = of_two(&["k"], None, ReportFormat::Html);
    for reference in ["http://", "https://", " src=", "url(", "@import", "<script", "<link"] {
        assert!(!html.contains(reference), "{reference}");
    }
    let base = "https://a.example/ringside/?few#old";
    for format in [ReportFormat::Markdown, ReportFormat::Html] {
        let text = of_two(&["k"], Some(base), format);
        assert_eq!(text.matches("https://a.example/ringside/?few#").count(), 2);
        assert_eq!(text.matches("https://").count(), 2, "the links to the runs, and nothing else");
    }
}

#[test]
fn a_run_without_requests_can_be_reported() {
    let mut quiet = scenario("healthy");
    quiet.workload.on = false;
    let run = Lab::open(quiet).expect("possible");
    let text = report(&Subject { run: &run, other: None, base_url: None }, ReportFormat::Markdown);
    assert!(text.contains("| reads | 0, and 0 failed |"), "{text}");
    assert!(text.contains("There was no alert."));
}

#[test]
fn a_report_begins_with_the_phases_before_and_after_a_change() {
    let mut run = Lab::open(scenario("latency-alone")).expect("possible");
    run.advance_to(second(3));
    run.command(Command::Quorum { n: 3, r: 2, w: 2 }).expect("possible");
    run.advance_to(second(6));
    let text = report(&Subject { run: &run, other: None, base_url: None }, ReportFormat::Markdown);
    let phases = text.split("## ").nth(1).expect("a section");
    assert!(phases.contains("| 0.000 s | 3.000 s | R 1, W 1 | "), "{phases}");
    assert!(!phases.contains("R 1, W 1 | 0 of"), "{phases}");
    assert!(phases.contains("| 3.000 s | 6.000 s | R 2, W 2 | 0 of "), "{phases}");
    assert!(text.contains("with several phases together"));
}
