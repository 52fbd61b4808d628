//! Converts YCSB workloads and cassandra-stress profiles into the workload of a scenario.
//!
//! ```
//! use ringside_planning::workload;
//!
//! let text = "workload=site.ycsb.workloads.CoreWorkload\nrecordcount=500\nreadproportion=0.25\n\
//!             updateproportion=0\nreadmodifywriteproportion=0.75\nthreadcount=8\n";
//! let workload = workload::read("workloadx", text).unwrap();
//! let settings = workload.apply_to(&Default::default());
//! assert_eq!((settings.read_share, settings.modify_share), (0.25, 1.0));
//! assert_eq!((settings.keys, settings.clients, settings.rate), (500, 8, 20.0));
//!
//! let error = workload::read("workloadx", "readproportion=most").unwrap_err();
//! assert_eq!(error.to_string(), "line 1: readproportion must be a number of 0 or more, not most");
//! ```

mod error;
mod stress;
mod ycsb;

use ringside_language::{Label, label, text};

pub use error::WorkloadError;
use error::WorkloadProblem;
use ringside_lab::scenario::Workload;
pub use stress::required_profile_path;

/// A benchmark's workload, converted into the workload settings of a scenario.
#[derive(Clone, Debug, PartialEq)]
pub struct ImportedWorkload {
    /// The preset's short title, such as `YCSB A`, or the name of the file.
    pub name: String,
    /// The settings. Anything that the benchmark does not specify has its default value; see
    /// [`ImportedWorkload::apply_to`].
    pub settings: Workload,
    /// Sentences for the user about benchmark properties that Ringside ignores or treats differently.
    pub notes: Vec<String>,
    /// Which optional settings the benchmark specifies.
    specified: SpecifiedFields,
}

/// Whether a benchmark specifies each of the optional settings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct SpecifiedFields {
    has_rate: bool,
    has_clients: bool,
    has_keys: bool,
}

/// A workload that is built in.
#[derive(Clone, Copy, Debug)]
pub struct Preset {
    /// The name on the command line.
    pub name: &'static str,
    /// The display name, with a summary of the operations.
    pub title: Label,
    /// The YCSB properties that define the workload, as in the workload file that comes with YCSB.
    properties: &'static str,
}

/// The core workloads of YCSB (Cooper et al., `SoCC` 2010). Workload E is missing, because it needs range scans, which
/// this store does not have.
pub const PRESETS: [Preset; 5] = [
    Preset {
        name: "ycsb-a",
        title: label!("YCSB A: half reads, half updates"),
        properties: "readproportion=0.5\nupdateproportion=0.5\nrequestdistribution=zipfian",
    },
    Preset {
        name: "ycsb-b",
        title: label!("YCSB B: 95% reads, 5% updates"),
        properties: "readproportion=0.95\nupdateproportion=0.05\nrequestdistribution=zipfian",
    },
    Preset {
        name: "ycsb-c",
        title: label!("YCSB C: reads only"),
        properties: "readproportion=1\nupdateproportion=0\nrequestdistribution=zipfian",
    },
    Preset {
        name: "ycsb-d",
        title: label!("YCSB D: 95% reads of recent keys, 5% new keys"),
        properties: "readproportion=0.95\nupdateproportion=0\ninsertproportion=0.05\nrequestdistribution=latest",
    },
    Preset {
        name: "ycsb-f",
        title: label!("YCSB F: half reads, half read-modify-writes"),
        properties: "readproportion=0.5\nupdateproportion=0\nreadmodifywriteproportion=0.5\n\
                     requestdistribution=zipfian",
    },
];

impl Preset {
    /// Returns the workload. It has a thousand keys, as in the workload files that come with YCSB.
    ///
    /// # Errors
    ///
    /// Fails if the preset's properties are invalid. A test checks that all presets are valid.
    pub fn workload(&self) -> Result<ImportedWorkload, WorkloadError> {
        let text = format!("{}\nrecordcount=1000", self.properties);
        let title = self.title.english();
        let name = title.split_once(':').map_or(title, |(name, _)| name);
        read(name, &text)
    }
}

/// Finds a built-in workload by its name, such as `ycsb-f` or `YCSB F`. Returns `None` for an unknown name.
///
/// # Errors
///
/// Fails for YCSB E, which scans ranges of keys. This store has no scans.
pub fn preset(name: &str) -> Option<Result<ImportedWorkload, WorkloadError>> {
    let name = name.trim().to_lowercase().replace(' ', "-");
    if name == "ycsb-e" {
        return Some(Err(WorkloadProblem::Scans.into()));
    }
    PRESETS.iter().find(|preset| preset.name == name).map(Preset::workload)
}

/// Reads a workload from the text of a file: the properties of YCSB's core workload, or the profile and command of
/// cassandra-stress. The format is detected from the content.
///
/// # Errors
///
/// The error names the line that cannot be parsed, or the line that needs a feature that this store lacks.
pub fn read(name: &str, text: &str) -> Result<ImportedWorkload, WorkloadError> {
    read_with_profile(name, text, None)
}

/// Reads a workload as [`read`] does, for a cassandra-stress command whose profile may be in a separate file.
///
/// [`required_profile_path`] returns the path of that file, and `profile` is its text.
///
/// # Errors
///
/// The errors of [`read`].
pub fn read_with_profile(
    name: &str,
    text: &str,
    profile: Option<&str>,
) -> Result<ImportedWorkload, WorkloadError> {
    let workload = if stress::is_cassandra_stress(text) && !ycsb::has_supported_property(text) {
        stress::read(name, text, profile)
    } else {
        ycsb::read(name, text)
    }?;
    workload.settings.check().map_err(WorkloadProblem::InvalidSettings)?;
    Ok(workload)
}

impl ImportedWorkload {
    /// Returns the settings to use for a run whose current workload is `current`. The run keeps its rate, its number of
    /// clients and its number of keys, unless the benchmark specifies them.
    pub fn apply_to(&self, current: &Workload) -> Workload {
        let SpecifiedFields { has_rate, has_clients, has_keys } = self.specified;
        let mut settings = self.settings.clone();
        settings.rate = if has_rate { settings.rate } else { current.rate };
        settings.clients = if has_clients { settings.clients } else { current.clients };
        settings.keys = if has_keys { settings.keys } else { current.keys };
        settings
    }
}

/// Limits the value of the property `name` to `max`, and adds a note for the user if it was larger.
fn clamp_with_note(name: &str, value: f64, max: f64, notes: &mut Vec<String>) -> f64 {
    if value > max {
        notes.push(text!("{name} is {value}, but the maximum here is {most}.", most = max));
    }
    value.min(max)
}
