//! Reports: one self-contained document about one or two runs.
//!
//! A report has the phases, the settings, PBS's predictions next to the measurements, the charts, the SLO status, the verdicts, the
//! first operation that differs between two runs, and the links that reproduce them. It is always in English, and the
//! same runs give the same text.
//!
//! ```
//! use ringside_planning::report::{ReportFormat, Subject, report};
//! use ringside_lab::{BuiltIn, Instant, Lab};
//!
//! let scenario = BuiltIn::find("latency-alone").unwrap().scenario().unwrap();
//! let mut run = Lab::open(scenario).unwrap();
//! run.advance_to(Instant::from_us(5_000_000));
//! let subject = Subject { run: &run, other: None, base_url: None };
//! assert!(report(&subject, ReportFormat::Markdown).starts_with("# Stale reads without any failure\n"));
//! assert!(report(&subject, ReportFormat::Html).starts_with("<!DOCTYPE html>\n"));
//! ```

mod chart;
mod choices;
mod difference;
mod document;
mod escape;
mod forecast;
mod html;
mod markdown;
mod measured;
mod over_time;
mod phases;
mod reproduce;
mod run;
mod settings;
mod slos;
mod staleness;
mod verdicts;

pub use escape::markdown as markdown_text;

pub use chart::plot_as_svg;
pub use choices::choices_report;
pub(crate) use choices::list_settings;

use ringside_language::in_english;

use document::{Block, Document};
use ringside_lab::Lab;
use ringside_lab::twins::ComparisonSummary;
use run::ReportedRun;

/// The format of a report.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReportFormat {
    /// Markdown as GitHub writes it. The charts are SVG images in data URIs, which Visual Studio Code and pandoc show.
    /// GitHub and GitLab remove SVG from a text, whether it is an element or a data URI, and leave the description of a
    /// chart in its place; the tables have the same numbers.
    Markdown,
    /// One HTML file with its styles and charts, without scripts and without references to other files or hosts.
    Html,
}

/// The subject of a report: one run, or two that are compared.
#[derive(Clone, Copy, Debug)]
pub struct Subject<'a> {
    /// The run, at the moment that the report is about. It must have all observers
    /// ([`Interest::Everything`](ringside_lab::Interest)).
    pub run: &'a Lab,
    /// The run that it is compared with, and the comparison of their answers, or `None` for one run.
    pub other: Option<(&'a Lab, &'a ComparisonSummary)>,
    /// The URL of the app, for links that open the runs. If `None`, the report describes how to open them instead.
    pub base_url: Option<&'a str>,
}

/// Writes a report.
///
/// For each run, this makes a prediction and checks the history of every key, which takes a fraction of a second. The
/// runs do not advance.
pub fn report(subject: &Subject<'_>, format: ReportFormat) -> String {
    in_english(|| {
        let document = document(subject);
        match format {
            ReportFormat::Markdown => markdown::write(&document),
            ReportFormat::Html => html::write(&document),
        }
    })
}

fn document(subject: &Subject<'_>) -> Document {
    let first_title = &subject.run.scenario().title;
    let (title, runs) = match subject.other {
        None => (first_title.clone(), vec![ReportedRun::new("The run", subject.run)]),
        Some((other, _)) => {
            let second_title = &other.scenario().title;
            let title = if first_title == second_title {
                format!("{first_title}: two runs compared")
            } else {
                format!("{first_title}, compared with {second_title}")
            };
            (title, vec![ReportedRun::new("Run 1", subject.run), ReportedRun::new("Run 2", other)])
        }
    };
    let mut blocks = vec![Block::Text(
        "A report by Ringside, which runs a Dynamo-style replicated store in a simulator. Times are \
         virtual. Ranges in brackets are 95% confidence intervals, which assume that reads are \
         independent."
            .to_owned(),
    )];
    blocks.extend(phases::blocks(&runs));
    blocks.extend(settings::blocks(&runs));
    blocks.extend(staleness::blocks(&runs));
    blocks.extend(measured::blocks(&runs));
    blocks.extend(over_time::blocks(&runs));
    blocks.extend(slos::blocks(&runs));
    blocks.extend(verdicts::blocks(&runs));
    if let Some((_, answers)) = subject.other {
        blocks.extend(difference::blocks(&runs, answers));
    }
    blocks.extend(reproduce::blocks(&runs, subject.base_url));
    Document { title, blocks }
}
