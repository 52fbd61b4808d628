//! `ringside scenarios`.

use anyhow::{Context as _, Result};
use ringside_lab::{BUILT_IN, BuiltIn};
use ringside_teaching::gallery;
use serde::Serialize;

use crate::arguments::Scenarios;
use crate::output::print_json;
use crate::source::suggest_scenario;
use crate::terminal::print;

#[derive(Serialize)]
struct ScenarioRow {
    name: &'static str,
    group: String,
    title: String,
    description: String,
    /// A description of what the scenario shows, if the scenario is in the gallery.
    #[serde(skip_serializing_if = "Option::is_none")]
    shows: Option<String>,
}

impl ScenarioRow {
    fn new(built_in: BuiltIn, group: &str, shows: Option<String>) -> Result<Self> {
        let scenario = built_in.scenario().context(built_in.name)?;
        let title = scenario.title;
        let description = scenario.description;
        Ok(Self { name: built_in.name, group: group.to_owned(), title, description, shows })
    }
}

/// Lists the built-in scenarios by group, or those of the gallery by theme, or prints one.
pub(crate) fn list(arguments: &Scenarios) -> Result<()> {
    if let Some(name) = &arguments.name {
        let built_in = BuiltIn::find(name).with_context(|| {
            format!(
                "{name}: there is no built-in scenario with this name{}",
                suggest_scenario(name)
            )
        })?;
        return print(built_in.json().trim_end());
    }
    let rows: Result<Vec<ScenarioRow>> = if arguments.gallery {
        let themes = gallery::themes()?;
        let rows = themes.iter().flat_map(|theme| {
            let cards = theme.cards.iter().filter_map(|card| Some((card.built_in()?, &card.shows)));
            cards.map(|(built_in, shows)| {
                ScenarioRow::new(built_in, &theme.name, Some(shows.clone()))
            })
        });
        rows.collect()
    } else {
        BUILT_IN
            .into_iter()
            .map(|built_in| ScenarioRow::new(built_in, built_in.group, None))
            .collect()
    };
    let rows = rows?;
    if arguments.json {
        return print_json(&rows);
    }
    let mut lines = Vec::new();
    for group in rows.chunk_by(|one, next| one.group == next.group) {
        if !lines.is_empty() {
            lines.push(String::new());
        }
        lines.extend(group.first().map(|row| row.group.clone()));
        let line = |row: &ScenarioRow| {
            format!("  {:<20}{}", row.name, row.shows.as_ref().unwrap_or(&row.title))
        };
        lines.extend(group.iter().map(line));
    }
    print(&lines.join("\n"))
}
