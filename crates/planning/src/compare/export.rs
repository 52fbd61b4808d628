//! The table for other programs: its links, CSV and JSON. [`crate::report`] writes it as Markdown.

use ringside_lab::escape::spreadsheet_text;
use ringside_lab::{Lab, Scenario};
use ringside_language::in_english;
use ringside_store::{Instant, Level};
use serde_json::{Value, json};

use super::{Cell, Column, PhaseFigures, Place, QuorumChoice, Situation, Survival, Table};
use crate::report::list_settings;

/// The columns of the CSV file, which has a line for each cell.
const CSV_COLUMNS: [&str; 23] = [
    "n",
    "r",
    "w",
    "read_level",
    "write_level",
    "present",
    "recommended",
    "situation",
    "required",
    "verdict",
    "text",
    "read_median_ms",
    "write_median_ms",
    "mean_wait_ms",
    "stale_share",
    "failed_share",
    "stale_share_in_recovery",
    "failed_share_in_recovery",
    "runs",
    "settings",
    "link",
    "read_p99_ms",
    "nodes",
];

impl Table {
    /// Returns the link that opens this table in the app, from its `#` on, unless the settings are too long for one.
    pub fn link(&self, survival: Survival) -> Option<String> {
        let run = pack(self.scenario().clone(), Instant::ZERO)?;
        Some(format!("#{run}?lens=compare&survive={}", survival.encode()))
    }

    /// Returns such a link to the end of a cell's first run.
    pub fn link_of(&self, place: Place) -> Option<String> {
        let scenario = self.scenario_of(place);
        let end = Instant::ZERO + scenario.duration;
        Some(format!("#{}?lens=over-time", pack(scenario, end)?))
    }

    /// Returns the table as English text: the headings, and then the rows. A cell can have several lines.
    pub fn text_rows(&self) -> Vec<Vec<Vec<String>>> {
        let mut headings = vec![vec![format!("N {}", self.present().quorum.n())]];
        headings.extend(
            [["read", "median"], ["read", "p99"], ["write", "median"]]
                .map(|lines| lines.map(str::to_owned).into()),
        );
        for column in self.columns() {
            let subject = (column.situation != Situation::Healthy).then(|| self.subject(column));
            headings.push([column.title().to_owned()].into_iter().chain(subject).collect());
        }
        let row = |choice: QuorumChoice| {
            let mark = if choice == self.present() { " (now)" } else { "" };
            let waits = self.cell(choice, Situation::Healthy).map_or_default(Cell::waits);
            let cells = self
                .columns()
                .iter()
                .map(|column| self.cell(choice, column.situation).map_or_default(Cell::lines));
            [vec![choice.label() + mark]]
                .into_iter()
                .chain(waits.map(|wait| vec![wait]))
                .chain(cells)
                .collect()
        };
        [headings].into_iter().chain(self.choices().into_iter().map(row)).collect()
    }

    /// Returns the table as JSON.
    pub fn json(&self, survival: Survival) -> Value {
        let column = |column: &Column| {
            json!({
                "situation": column.situation.name(),
                "title": column.title(),
                "nodes": column.nodes,
                "required": survival.includes(column.situation),
            })
        };
        let row = |choice: QuorumChoice| {
            let mut row = choice_json(choice);
            for Column { situation, .. } in self.columns() {
                row["cells"][situation.name()] =
                    self.cell_json(Place { choice, situation: *situation }, "");
            }
            row
        };
        let answer = self.answer(survival);
        json!({
            "recommended": answer.as_ref().and_then(|answer| answer.recommended).map(choice_json),
            "answer": answer.map(|answer| format!("{} {}", answer.caption.headline, answer.caption.detail)),
            "conditions": self.describe_conditions(survival),
            "present": choice_json(self.present()),
            "traffic": self.describe_traffic(),
            "seed": self.scenario().seed,
            "warm_up_ms": self.warm_up().as_ms(),
            "phase_ms": self.phase_length().as_ms(),
            "link": self.link(survival),
            "columns": self.columns().iter().map(column).collect::<Value>(),
            "rows": self.choices().into_iter().map(row).collect::<Value>(),
        })
    }

    fn cell_json(&self, place: Place, app_url: &str) -> Value {
        let Some(cell) = self.cell(place.choice, place.situation) else { return Value::Null };
        let mut fields = json!(cell);
        if let Some(fields) = fields.as_object_mut() {
            // These are in `nodes` and `text`.
            let worded = ["column", "hidden_failures", "lost_when_healthy"];
            fields.retain(|name, _| !worded.contains(&name.as_str()));
        }
        fields["nodes"] = json!(self.column_of(place).map(|column| &column.nodes));
        fields["text"] = cell.lines().join(", ").into();
        fields["link"] = self.link_of(place).map(|link| format!("{app_url}{link}")).into();
        for (index, ending) in ["", "_in_recovery"].into_iter().enumerate() {
            let phase = cell.phases.get(index);
            let answered = phase.filter(|phase| phase.reads > phase.failed_reads);
            fields[format!("stale_share{ending}")] = answered.map(PhaseFigures::stale_share).into();
            fields[format!("failed_share{ending}")] = phase.map(PhaseFigures::failed_share).into();
        }
        fields
    }

    /// Returns the table as CSV, in English. Each link begins with `app_url`.
    pub fn csv(&self, survival: Survival, app_url: &str) -> String {
        in_english(|| {
            let recommended = self.answer(survival).and_then(|answer| answer.recommended);
            let settings: Vec<String> =
                list_settings(self).iter().map(|row| row.join(": ")).collect();
            let mut lines = vec![CSV_COLUMNS.join(",")];
            for choice in self.choices() {
                let row = choice_json(choice);
                for Column { situation, .. } in self.columns() {
                    let mut cell = self.cell_json(Place { choice, situation: *situation }, app_url);
                    cell["present"] = (choice == self.present()).into();
                    cell["recommended"] = (Some(choice) == recommended).into();
                    cell["situation"] = situation.name().into();
                    cell["required"] = survival.includes(*situation).into();
                    cell["settings"] = settings.join("; ").into();
                    if cell["verdict"] == "meets" {
                        // Spreadsheets garble a tick unless they are told the encoding.
                        cell["text"] =
                            json!(cell["text"].as_str().and_then(|text| text.strip_prefix("✓, ")));
                    }
                    lines.push(
                        CSV_COLUMNS
                            .map(|name| csv_field(row.get(name).unwrap_or(&cell[name])))
                            .join(","),
                    );
                }
            }
            lines.join("\n") + "\n"
        })
    }
}

fn pack(scenario: Scenario, until: Instant) -> Option<String> {
    Lab::open_valid(scenario).ok()?.whole_link(until).ok()
}

fn choice_json(QuorumChoice { quorum, levels }: QuorumChoice) -> Value {
    json!({
        "n": quorum.n(),
        "r": quorum.r(),
        "w": quorum.w(),
        "read_level": levels.read.map(Level::name),
        "write_level": levels.write.map(Level::name),
    })
}

fn csv_field(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => format!("\"{}\"", spreadsheet_text(text).replace('"', "\"\"")),
        Value::Array(names) => {
            csv_field(&names.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(" ").into())
        }
        other => other.to_string(),
    }
}
