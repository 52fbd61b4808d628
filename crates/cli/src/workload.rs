//! The workload of `--workload`, which replaces a scenario's own.

use std::path::Path;

use anyhow::{Context as _, Result, bail};
use ringside_lab::format::shortened_message;
use ringside_lab::scenario::Workload;
use ringside_planning::workload;
use ringside_planning::workload::{ImportedWorkload, PRESETS};
use serde_json::Value;

use crate::input;
use crate::terminal::note;

/// Replaces the workload in a scenario's JSON by a built-in workload or one from a file. Prints notes on how the
/// simulated workload differs from the original.
pub(crate) fn replace_workload(scenario: &mut Value, name: &str) -> Result<()> {
    let workload = find(name)?;
    // JSON that is not an object is refused later, when the scenario is read.
    let Some(fields) = scenario.as_object_mut() else { return Ok(()) };
    let present = fields.get("load").cloned().map(serde_json::from_value).transpose();
    let present: Workload = present.context("load")?.unwrap_or_default();
    let workload_json = serde_json::to_value(workload.apply_to(&present))?;
    fields.insert("load".to_owned(), workload_json);
    for text in &workload.notes {
        note(&format!("{}: {}", workload.name, shortened_message(text)));
    }
    Ok(())
}

/// Finds a built-in workload, or reads a file or a command of cassandra-stress.
fn find(name: &str) -> Result<ImportedWorkload> {
    let path = Path::new(name);
    if let Some(preset) = workload::preset(name) {
        return preset.with_context(|| format!("--workload {name}"));
    }
    if !input::is_standard_stream(path) && !path.exists() {
        if name.contains("cassandra-stress ") {
            return read("--workload", name, Path::new(""));
        }
        let names: Vec<&str> = PRESETS.iter().map(|preset| preset.name).collect();
        bail!(
            "--workload {name}: there is no such file; the built-in workloads are {}",
            names.join(", ")
        );
    }
    read(&input::name(path), &input::read(path)?, path.parent().unwrap_or(path))
}

/// Reads a workload, with the profile that its command names if that is in a folder.
fn read(name: &str, text: &str, folder: &Path) -> Result<ImportedWorkload> {
    let profile = workload::required_profile_path(text)
        .map(|path| folder.join(path))
        .filter(|path| path.is_file());
    let profile = profile.map(|path| input::read(&path)).transpose()?;
    workload::read_with_profile(name, text, profile.as_deref()).with_context(|| name.to_owned())
}
