//! Exports SLOs for monitoring a production store: rules, definitions and dashboards.
//!
//! Each format has every staleness SLO of a scenario in two forms. The first uses `ringside_*` metrics, as a template for
//! instrumenting a store, because no store measures staleness today. The second uses the closest metrics that a
//! [`Store`] has, if any, with a comment on what they miss. The texts are always in English.

mod grafana;
mod names;
mod openslo;
mod plan;
mod prometheus;
mod sli;
mod sloth;
mod store;
mod unit_test;
mod yaml;

pub use store::Store;
pub use unit_test::RulesTest;

use ringside_language::{Label, in_english, label, text};

use plan::RulesPlan;
use ringside_lab::Scenario;
use ringside_staleness::slo::Timescale;

/// The sentence that every file has, and that the app and the command show.
pub const LEFT_OUT_NOTE: Label =
    label!("The SLOs for failed requests and read latency are left out.");
const LEFT_OUT: &str = LEFT_OUT_NOTE.english();

/// A format in which SLOs can be exported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RulesFormat {
    /// Recording and alert rules for Prometheus, in YAML.
    Prometheus,
    /// SLOs, indicators and alert policies in `OpenSLO` v1, in YAML.
    OpenSlo,
    /// SLOs for Sloth, which generates rules for Prometheus from them, in YAML.
    Sloth,
    /// A dashboard for Grafana, in JSON.
    Grafana,
}

impl RulesFormat {
    /// All formats, in display order.
    pub const ALL: [Self; 4] = [Self::Prometheus, Self::OpenSlo, Self::Sloth, Self::Grafana];

    /// Returns the name of the format.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Prometheus => "Prometheus",
            Self::OpenSlo => "OpenSLO",
            Self::Sloth => "Sloth",
            Self::Grafana => "Grafana",
        }
    }

    /// Describes in a sentence what a file of the format does.
    pub fn describe(self) -> &'static str {
        match self {
            Self::Prometheus => text!("Rules that raise the alerts of this scenario."),
            Self::OpenSlo => text!("The SLOs in a format that many tools read."),
            Self::Sloth => {
                text!("The SLOs for Sloth, which turns them into Prometheus rules.")
            }
            Self::Grafana => text!("A dashboard with each SLO and its error budget."),
        }
    }

    /// Returns the file extension, without a dot.
    pub const fn extension(self) -> &'static str {
        match self {
            Self::Prometheus | Self::OpenSlo | Self::Sloth => "yml",
            Self::Grafana => "json",
        }
    }
}

/// Returns the text of a file with a scenario's SLOs. On the compressed timescale, all durations are 60 times shorter,
/// like the app's compressed SLO windows.
///
/// ```
/// use ringside_lab::BuiltIn;
/// use ringside_planning::rules::{RulesFormat, Store, rules};
/// use ringside_staleness::slo::Timescale;
///
/// let scenario = BuiltIn::find("partition").unwrap().scenario().unwrap();
/// let text = rules(&scenario, RulesFormat::Prometheus, Store::Cassandra, Timescale::Full);
/// assert!(text.contains("- alert: RingsideStaleReadRatePage"));
/// assert!(text.contains("- alert: CassandraStaleReadRatePage"));
/// ```
pub fn rules(
    scenario: &Scenario,
    format: RulesFormat,
    store: Store,
    timescale: Timescale,
) -> String {
    in_english(|| {
        let plan = RulesPlan::new(scenario, store, timescale);
        match format {
            RulesFormat::Prometheus => prometheus::rules_text(&plan),
            RulesFormat::OpenSlo => openslo::file_text(&plan),
            RulesFormat::Sloth => sloth::write(&plan),
            RulesFormat::Grafana => grafana::write(&plan),
        }
    })
}
