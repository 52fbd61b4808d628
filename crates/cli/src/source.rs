//! Opens the scenario, typed example or link that the command line names, and applies `--set` to it.
//!
//! A *typed example* is a short script with lines such as `Ann writes x = v1`. A *link* is a URL that encodes a run.

use std::path::Path;

use anyhow::{Context as _, Result, anyhow, bail};
use ringside_lab::scenario::{duplicate_field_warnings, is_json_object, read_json};
use ringside_lab::{
    BUILT_IN, BuiltIn, Duration, Instant, Lab, Scenario, ScenarioError, clean_link, has_link,
};
use ringside_teaching::example::{Script, TextKind, looks_like_example, resembles_example};
use serde_json::Value;

use crate::arguments::ChosenRun;
use crate::changes::{self, Changes, apply_settings};
use crate::input;
use crate::terminal::warn;
use crate::warnings;
use crate::workload::replace_workload;

/// The minimum similarity, from 0 to 1, at which a built-in scenario is suggested for an unknown name.
const MIN_SIMILARITY: f64 = 0.8;

/// The text of a scenario, a typed example or a link, together with the changes that the command line asks for.
pub(crate) struct Source<'a> {
    /// The name used in error messages and warnings.
    name: String,
    text: String,
    /// Whether `text` is a link given on the command line, and not the content of a file or a built-in scenario.
    is_link_argument: bool,
    /// The value of `--workload`. It replaces the scenario's workload before `--set` is applied.
    workload: Option<&'a str>,
    /// The fields that `--set`, `-n`, `-r` and `-w` override, each in the form `path=value`, such as `cluster.r=2`.
    overrides: Vec<String>,
}

impl Source<'_> {
    /// Reads the built-in scenario or the file called `name`, or stdin if `name` is `-`. If there is no such scenario
    /// or file, `name` itself must be a link.
    pub(crate) fn read(name: &str, changes: &Changes) -> Result<Self> {
        let name = name.trim();
        if name.is_empty() {
            bail!("the name of the scenario is empty");
        }
        let path = Path::new(name);
        let mut is_link_argument = false;
        let (name, text) = if let Some(built_in) = BuiltIn::find(name) {
            (name.to_owned(), built_in.json().to_owned())
        } else if input::is_standard_stream(path) || path.exists() {
            (input::name(path), input::read(path)?)
        } else if let Some(text) = expand_short_address(name) {
            is_link_argument = !is_json_object(&text);
            ("the link".to_owned(), text)
        } else if has_fragment(name) || Lab::open_link(name).is_ok() {
            is_link_argument = true;
            ("the link".to_owned(), name.to_owned())
        } else {
            bail!(
                "{name}: there is no file or built-in scenario with this name{}",
                suggest_scenario(name)
            );
        };
        Ok(Self { name, text, is_link_argument, workload: None, overrides: changes.settings() })
    }

    /// Returns the text if it is a link, whether it came from the command line or from a file.
    pub(crate) fn link(&self) -> Option<&str> {
        // `has_link` also accepts a damaged link, so that the user gets an error about the link. But `has_link` can
        // mistake a typed example for a link, because the `#` of a comment looks like the start of a link's fragment.
        let is_link = !is_json_object(&self.text)
            && (self.is_link_argument
                || Lab::open_link(&self.text).is_ok()
                || (has_link(&self.text) && !looks_like_example(&self.text)));
        is_link.then_some(&self.text)
    }

    /// Replaces a link with a scenario, which the options can change.
    pub(crate) fn replace_with(&mut self, scenario: &Scenario) {
        self.text = scenario.to_json();
    }

    /// Returns the name of the input, for messages.
    pub(crate) fn name(&self) -> &str {
        &self.name
    }

    /// Returns the text of the input with its kind. For a link, this is the typed text that the link carries.
    pub(crate) fn typed_text(&self) -> Option<(TextKind, String)> {
        let text = match self.link() {
            Some(link) => Lab::open_link(link).ok()?.0.scenario().example.clone()?.text,
            None if is_json_object(&self.text) => return None,
            None => self.text.clone(),
        };
        Some((TextKind::of(&text), text))
    }

    /// Returns the scenario as JSON, with `--workload` and `--set` applied. The scenario is not validated yet.
    pub(crate) fn scenario_json(&self) -> Result<Value> {
        // If the text looks like JSON or is empty, report its JSON error. Otherwise try the text as a typed example.
        // JSON may start with `/`, because scenarios can have comments.
        let looks_like_json =
            matches!(self.text.trim_start().chars().next(), Some('{' | '[' | '/') | None);
        let mut scenario = match read_json(&self.text) {
            Ok(scenario) => scenario,
            Err(error) if looks_like_json => return Err(self.locate_error(&error)),
            Err(_) => self.compile_typed_example()?,
        };
        for warning in duplicate_field_warnings(&self.text) {
            warn(&format!("{}: {warning}", self.name));
        }
        if let Some(workload) = self.workload {
            replace_workload(&mut scenario, workload)?;
        }
        apply_settings(&mut scenario, &self.overrides)?;
        Ok(scenario)
    }

    /// Compiles the text as a typed example, and returns the resulting scenario as JSON. Any changes of `--set` to the
    /// cluster, store, network or seed are applied before compiling, because they affect the virtual time at which each
    /// line of the example runs.
    fn compile_typed_example(&self) -> Result<Value> {
        let name = &self.name;
        match TextKind::of(&self.text) {
            TextKind::Puzzle => {
                bail!("{name}: this is a puzzle, not a run; use `ringside run` to solve it")
            }
            TextKind::Diagram => {
                bail!(
                    "{name}: this is a diagram of events, not a run; use `ringside run` to answer it"
                )
            }
            TextKind::History => {
                bail!("{name}: this is a history, not a run; use `ringside check`")
            }
            TextKind::Script => {}
        }
        let script = Script::parse(&self.text).with_context(|| {
            if resembles_example(&self.text) {
                name.clone()
            } else {
                format!(
                    "{name}: this is not a scenario (a JSON object), a link or a typed example. \
                     Read as an example"
                )
            }
        })?;
        let title = input::title_of(name);
        let to_json_value = |scenario: &Scenario| {
            read_json(&scenario.to_json()).map_err(|error| self.locate_error(&error))
        };
        // `setup` is the scenario with only the example's settings. `compile_on` adds the example's requests and
        // faults.
        let mut setup = script.setup(&title).with_context(|| name.clone())?;
        let affects_setup = |change: &&String| {
            ["cluster", "store", "network", "seed"]
                .iter()
                .any(|field| change.trim_start().starts_with(field))
        };
        let setup_overrides: Vec<String> =
            self.overrides.iter().filter(affects_setup).cloned().collect();
        if !setup_overrides.is_empty() {
            let mut json = to_json_value(&setup)?;
            apply_settings(&mut json, &setup_overrides)?;
            setup = Scenario::from_value(json).map_err(|error| self.locate_error(&error))?;
        }
        let example = script.compile_on(&setup).with_context(|| name.clone())?;
        for warning in script.warnings() {
            warn(&format!("{name}: {}", warning.message()));
        }
        to_json_value(&example.scenario)
    }

    /// Returns the validated scenario with all changes applied, and prints any warnings. As a side effect, all later
    /// output calls the nodes by the names that the scenario gives them.
    pub(crate) fn validated_scenario(&self) -> Result<Scenario> {
        let scenario = Scenario::from_value(self.scenario_json()?)
            .map_err(|error| self.locate_error(&error))?;
        for warning in warnings::about_ineffective_settings(&scenario, &self.overrides) {
            warn(&warning);
        }
        scenario.names.use_in_texts();
        Ok(scenario)
    }

    /// Opens a link, and returns the link's run and the virtual time that the link points to. Returns `None` if the
    /// text is not a link.
    pub(crate) fn open_link(&self) -> Result<Option<(Lab, Instant)>> {
        let Some(link) = self.link() else { return Ok(None) };
        if !self.overrides.is_empty() {
            bail!("--set cannot change a link, because a link describes a complete run");
        }
        if self.workload.is_some() {
            bail!("--workload cannot change a link, because a link describes a complete run");
        }
        let (lab, link_time) = Lab::open_link(link)?;
        // Install the scenario's node names for all later output.
        lab.scenario().names.use_in_texts();
        Ok(Some((lab, link_time)))
    }

    /// Returns a scenario error with its location: the file, the line and the field.
    pub(crate) fn locate_error(&self, error: &ScenarioError) -> anyhow::Error {
        let name = &self.name;
        // Convert the field's path to the form that `--set` uses: `events[0].at` becomes `events.0.at`.
        let field_path = error.field().unwrap_or_default().replace('[', ".").replace(']', "");
        // Find the last `--set` that changed the invalid field, or one of its parents or children. If there is such a
        // `--set`, the invalid value is not in the file, so the error gets no line number.
        let mut set_paths =
            self.overrides.iter().filter_map(|setting| Some(setting.split_once('=')?.0.trim()));
        let overridden_path = set_paths
            .rfind(|set_path| is_within(&field_path, set_path) || is_within(set_path, &field_path));
        if let Some(suggested_change) =
            overridden_path.and_then(|set_path| changes::suggest_setting(set_path, &self.overrides))
        {
            anyhow!("{name}: {error}. For example: {suggested_change}")
        } else if overridden_path.is_some() || BuiltIn::find(name).is_some() {
            anyhow!("{name}: {error}")
        } else {
            anyhow!("{name}: {}", error.with_line(&self.text))
        }
    }
}

impl ChosenRun {
    /// Reads the text of the scenario or link.
    pub(crate) fn source(&self) -> Result<Source<'_>> {
        let source = Source::read(&self.scenario, &self.changes)?;
        Ok(Source { workload: self.workload.as_deref(), ..source })
    }

    /// Opens the run, and returns it with the time at which it should stop.
    pub(crate) fn open(&self, until: Option<Duration>) -> Result<(Lab, Instant)> {
        self.open_source(&self.source()?, until)
    }

    /// Like [`ChosenRun::open`], for a text that has already been read.
    pub(crate) fn open_source(
        &self,
        source: &Source<'_>,
        until: Option<Duration>,
    ) -> Result<(Lab, Instant)> {
        let until = until.map(|until| Instant::ZERO + until);
        if let Some((lab, link_time)) = source.open_link()? {
            if self.seed.is_some() {
                bail!("--seed cannot change a link, because a link describes a complete run");
            }
            return Ok((lab, until.unwrap_or(link_time)));
        }
        let mut scenario = source.validated_scenario()?;
        scenario.seed = self.seed.unwrap_or(scenario.seed);
        let end = Instant::ZERO + scenario.duration;
        // Warn about scheduled events that come after both the scenario's duration and `--until`, and so never happen.
        if let Some(warning) =
            warnings::about_late_events(&scenario, until.map_or(end, |until| until.max(end)))
        {
            warn(&format!("{}: {warning}", source.name));
        }
        let lab = Lab::open(scenario).map_err(|error| source.locate_error(&error))?;
        Ok((lab, until.unwrap_or(end)))
    }
}

/// Whether `path` names the field `outer`, or a field inside it. `cluster.nodes` is not within `cluster.n`, and no field
/// is within the empty path.
fn is_within(path: &str, outer: &str) -> bool {
    path.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Whether a text contains a URL fragment, which is where a link stores its run. `%23` is a percent-encoded `#`.
fn has_fragment(text: &str) -> bool {
    text.contains('#') || text.contains("%23")
}

/// Reads the address that the app keeps for an unchanged built-in run. Returns the link to the moment that it names, or
/// else the scenario's file.
fn expand_short_address(address: &str) -> Option<String> {
    let fragment = clean_link(address);
    let value = |name: &str| {
        let mut parameters = fragment.strip_prefix('?')?.split('&');
        parameters.find_map(|parameter| parameter.strip_prefix(name)?.strip_prefix('='))
    };
    let built_in = BuiltIn::find(value("scenario")?)?;
    let Some(position) = value("at") else { return Some(built_in.json().to_owned()) };
    let at = Instant::from_us(position.split('~').next()?.parse().ok()?);
    Lab::open(built_in.scenario().ok()?).ok()?.whole_link(at).ok()
}

/// Returns the end of the error message for an unknown scenario name. The text suggests a built-in scenario if one has
/// a similar name, and says how to list all built-in scenarios.
pub(crate) fn suggest_scenario(name: &str) -> String {
    let lowercase_name = name.to_lowercase();
    let similarities = BUILT_IN
        .iter()
        .map(|built_in| (strsim::jaro_winkler(&lowercase_name, built_in.name), built_in.name));
    let suggestion = match similarities.max_by(|one, other| one.0.total_cmp(&other.0)) {
        Some((similarity, best)) if similarity > MIN_SIMILARITY => {
            format!("; did you mean {best}?")
        }
        _ => ".".to_owned(),
    };
    format!("{suggestion} `ringside scenarios` lists the built-in scenarios")
}
