//! Reads a YCSB workload file, which sets the properties of YCSB's `CoreWorkload` in the Java properties format.

use std::collections::BTreeMap;

use ringside_language::text;
use ringside_random::Popularity;

use super::{ImportedWorkload, SpecifiedFields, WorkloadError, WorkloadProblem, clamp_with_note};
use ringside_lab::format::percent;
use ringside_lab::scenario::{Distribution, MAX_CLIENTS, MAX_RATE, Workload};

/// The exponent of YCSB's Zipf distributions.
const ZIPF_EXPONENT: f64 = 0.99;

/// The share of operations that go to YCSB's most popular item. YCSB draws from a Zipf distribution over ten billion
/// items, and then hashes each item to a key (`ScrambledZipfianGenerator`). The divisor below is that
/// distribution's normalising constant.
const TOP_ITEM_SHARE: f64 = 1.0 / 26.469_028;

/// The properties that Ringside understands. YCSB and its database bindings have many others.
const SUPPORTED_PROPERTIES: [&str; 11] = [
    "hotspotdatafraction",
    "hotspotopnfraction",
    "insertproportion",
    "readmodifywriteproportion",
    "readproportion",
    "recordcount",
    "requestdistribution",
    "scanproportion",
    "target",
    "threadcount",
    "updateproportion",
];

/// A file's properties by name, each with its line number and value. As in YCSB, the last definition wins.
struct Properties<'text>(BTreeMap<&'text str, (u32, &'text str)>);

impl<'text> Properties<'text> {
    fn read(text: &'text str) -> Result<Self, WorkloadError> {
        let mut properties = BTreeMap::new();
        for (line_number, line_text) in (1..).zip(text.lines()) {
            let line_text = line_text.trim();
            if line_text.is_empty() || line_text.starts_with(['#', '!']) {
                continue;
            }
            if line_text.ends_with('\\') {
                return Err(WorkloadProblem::ContinuedProperty.at_line(line_number));
            }
            let Some((name, value)) = line_text.split_once(ends_name) else {
                return Err(WorkloadProblem::NotAProperty { text: line_text.to_owned() }
                    .at_line(line_number));
            };
            let value = value.trim_start();
            let value = value.trim_prefix(['=', ':']).trim();
            properties.insert(name, (line_number, value));
        }
        Ok(Self(properties))
    }

    /// Returns the value of a property, or `default` if the file does not set it. Fails unless the value is a number of
    /// zero or more.
    fn number(&self, name: &str, default: f64) -> Result<f64, WorkloadError> {
        let Some(&(line, value)) = self.0.get(name) else { return Ok(default) };
        let number = value.parse().ok().filter(|number: &f64| number.is_finite() && *number >= 0.0);
        number.ok_or_else(|| {
            WorkloadProblem::NotANumber { name: name.to_owned(), value: value.to_owned() }
                .at_line(line)
        })
    }

    /// Like [`Self::number`], but also fails if the value is above 1.
    fn share(&self, name: &str, default: f64) -> Result<f64, WorkloadError> {
        let share = self.number(name, default)?;
        match self.0.get(name) {
            Some((line, _)) if share > 1.0 => {
                Err(WorkloadProblem::ShareAboveOne { name: name.to_owned(), share }.at_line(*line))
            }
            _ => Ok(share),
        }
    }

    /// Checks that Ringside can run the workload, and returns the names of the properties that Ringside ignores.
    ///
    /// Fails in any of these cases:
    ///
    /// - The workload's class is not `CoreWorkload`.
    /// - The workload has scans or unknown operations.
    /// - A name looks like a misspelling of a supported property.
    /// - Every property would be ignored.
    fn check_and_list_ignored(&self) -> Result<Vec<&'text str>, WorkloadError> {
        if let Some(&(line, class)) = self
            .0
            .get("workload")
            .filter(|(_, class)| !class.ends_with("CoreWorkload") && *class != "core")
        {
            return Err(WorkloadProblem::OtherClass { class: class.to_owned() }.at_line(line));
        }
        if let Some(&(line, _)) = self.0.get("scanproportion")
            && self.number("scanproportion", 0.0)? > 0.0
        {
            return Err(WorkloadProblem::Scans.at_line(line));
        }
        let mut ignored_names = Vec::new();
        for (&name, &(line, _)) in self.0.iter().filter(|property| {
            !SUPPORTED_PROPERTIES.contains(property.0) && *property.0 != "workload"
        }) {
            let lowercase_name = name.to_lowercase();
            // Allow one typo for every six letters. Comparing the lengths first saves time.
            let is_similar = |known: &&str| {
                known.len().abs_diff(lowercase_name.len()) < 3
                    && strsim::osa_distance(known, &lowercase_name) <= known.len() / 6
            };
            let intended_name = SUPPORTED_PROPERTIES.into_iter().find(is_similar);
            // Forks of YCSB add other operations, with properties whose names end in `proportion`. Ringside cannot run
            // these operations, so it accepts such a property only if its value is zero.
            let is_proportion_property =
                lowercase_name.ends_with("proportion") && !lowercase_name.contains('.');
            let is_zero = || self.number(name, 0.0).is_ok_and(|share| share == 0.0);
            if intended_name.is_some() || (is_proportion_property && !is_zero()) {
                let problem =
                    WorkloadProblem::UnknownProperty { name: name.to_owned(), intended_name };
                return Err(problem.at_line(line));
            }
            ignored_names.push(name);
        }
        if ignored_names.len() == self.0.len() {
            return Err(WorkloadProblem::NoProperties.into());
        }
        Ok(ignored_names)
    }

    fn distribution(&self) -> Result<Distribution, WorkloadError> {
        let Some(&(line, name)) = self.0.get("requestdistribution") else {
            return Ok(Distribution::Uniform);
        };
        Ok(match name {
            "uniform" => Distribution::Uniform,
            "zipfian" => Distribution::Zipf { exponent: ZIPF_EXPONENT },
            "latest" => Distribution::Latest { exponent: ZIPF_EXPONENT },
            "hotspot" => Distribution::Hotspot {
                key_share: self.share("hotspotdatafraction", 0.2)?,
                operation_share: self.share("hotspotopnfraction", 0.8)?,
            },
            _ => {
                let problem = WorkloadProblem::UnsupportedDistribution { name: name.to_owned() };
                return Err(problem.at_line(line));
            }
        })
    }
}

/// Whether a character ends the name of a property in a Java properties file.
fn ends_name(character: char) -> bool {
    character == '=' || character == ':' || character.is_whitespace()
}

/// Whether `text` sets a supported YCSB property. Comment lines do not count.
pub(super) fn has_supported_property(text: &str) -> bool {
    let mut names = text.lines().filter_map(|line| line.trim_start().split(ends_name).next());
    names.any(|name| SUPPORTED_PROPERTIES.contains(&name))
}

/// Reads a YCSB workload. Missing properties get YCSB's defaults.
pub(super) fn read(workload_name: &str, text: &str) -> Result<ImportedWorkload, WorkloadError> {
    let properties = Properties::read(text)?;
    let ignored = properties.check_and_list_ignored()?;
    let reads = properties.number("readproportion", 0.95)?;
    let updates = properties.number("updateproportion", 0.05)?;
    let inserts = properties.number("insertproportion", 0.0)?;
    let read_modify_writes = properties.number("readmodifywriteproportion", 0.0)?;
    let writes = updates + inserts + read_modify_writes;
    if reads + writes == 0.0 {
        return Err(WorkloadProblem::NoOperations.into());
    }
    let share_of_writes = |proportion: f64| if writes > 0.0 { proportion / writes } else { 0.0 };
    // Zero means that the file does not specify the setting. YCSB's `target` is the rate in operations per second.
    let [key_count, rate, client_count] = [
        properties.number("recordcount", 0.0)?,
        properties.number("target", 0.0)?,
        properties.number("threadcount", 0.0)?,
    ];
    let mut notes = Vec::new();
    let specified = SpecifiedFields {
        has_rate: rate > 0.0,
        has_clients: client_count >= 1.0,
        has_keys: key_count >= 1.0,
    };
    let mut workload = Workload {
        on: true,
        read_share: reads / (reads + writes),
        modify_share: share_of_writes(read_modify_writes),
        // `min` keeps rounding errors from pushing `modify_share + insert_share` above 1.
        insert_share: share_of_writes(inserts).min(1.0 - share_of_writes(read_modify_writes)),
        distribution: properties.distribution()?,
        // In YCSB, all clients share all keys.
        shared_keys: true,
        ..Workload::default()
    };
    if specified.has_keys {
        workload.keys =
            clamp_with_note("recordcount", key_count, Popularity::MAX_KEYS.into(), &mut notes)
                as u32;
    }
    if specified.has_rate {
        workload.rate = clamp_with_note("target", rate, MAX_RATE, &mut notes);
    }
    if specified.has_clients {
        workload.clients =
            clamp_with_note("threadcount", client_count, MAX_CLIENTS.into(), &mut notes) as u16;
    }
    notes.extend(describe_differences(&workload, specified));
    if !ignored.is_empty() {
        notes.push(text!("Ignored here: {names}.", names = ignored.join(", ")));
    }
    Ok(ImportedWorkload { name: workload_name.to_owned(), settings: workload, notes, specified })
}

/// Returns notes for the user on how the workload behaves differently in Ringside than in YCSB.
fn describe_differences(workload: &Workload, specified: SpecifiedFields) -> Vec<String> {
    let empty_keys_note = if workload.read_share < 1.0 {
        text!("All keys are empty at first: a read finds nothing until its key is written.")
    } else {
        text!("The traffic has no writes, so all keys stay empty and every read finds nothing.")
    };
    let mut notes = vec![empty_keys_note.to_owned()];
    if let (true, Distribution::Zipf { exponent }) = (specified.has_keys, workload.distribution)
        && let Ok(popularity) = Popularity::zipf(workload.keys, exponent)
    {
        // In YCSB, the most popular key gets the top item's share, plus an average share of all other items.
        let ycsb_share = TOP_ITEM_SHARE + (1.0 - TOP_ITEM_SHARE) / f64::from(workload.keys);
        notes.push(text!(
            "The most popular key gets {here} of the operations here, but {there} in YCSB, which \
             draws from ten billion items and scatters them over the keys.",
            here = percent(popularity.share(0)),
            there = percent(ycsb_share)
        ));
    }
    notes
}
