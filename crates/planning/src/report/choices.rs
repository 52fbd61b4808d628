//! The measured table of R and W as a document.

use ringside_lab::Lab;
use ringside_language::in_english;

use super::document::{Block, Document, ReportTable};
use super::{markdown, settings};
use crate::compare::{Survival, Table};

/// Writes the table as Markdown, with its answer, its settings, and a link that begins with `app_url`.
pub fn choices_report(table: &Table, survival: Survival, app_url: &str) -> String {
    in_english(|| {
        let answer = table.answer(survival).map(|answer| answer.caption);
        let mut blocks = Vec::from_iter(
            answer.map(|answer| Block::Text(format!("{} {}", answer.headline, answer.detail))),
        );
        let mut rows = table
            .text_rows()
            .into_iter()
            .map(|row| row.iter().map(|lines| lines.join(", ")).collect());
        blocks.extend([
            Block::Table(ReportTable {
                headers: rows.next().unwrap_or_default(),
                rows: rows.collect(),
            }),
            Block::Text(
                format!("{} {}", table.describe_traffic(), table.describe_conditions(survival))
                    .trim_end()
                    .to_owned(),
            ),
            Block::List(table.describe_method()),
            Block::Heading("Settings"),
            Block::Table(ReportTable {
                headers: vec!["setting".to_owned(), "value".to_owned()],
                rows: list_settings(table),
            }),
        ]);
        blocks.extend(table.link(survival).map(|link| Block::Link {
            text: "Open this table in Ringside".to_owned(),
            url: format!("{app_url}{link}"),
        }));
        markdown::write(&Document { title: "Which R and W?".to_owned(), blocks })
    })
}

/// Lists the name and the value of each setting and SLO of a table.
pub(crate) fn list_settings(table: &Table) -> Vec<Vec<String>> {
    let scenario = table.scenario();
    let Ok(lab) = Lab::open_valid(scenario.clone()) else {
        unreachable!("the table has checked its scenario")
    };
    let own = [("Cluster", scenario.shape().describe()), ("Seed", scenario.seed.to_string())];
    let shared = settings::rows(&[&lab]).into_iter().map(|(name, values)| (name, values.concat()));
    let slos = table
        .describe_slos()
        .into_iter()
        .map(|slo| vec![format!("SLO for {}", slo[0]), format!("at most {}", slo[1])]);
    own.into_iter()
        .chain(shared)
        .map(|(name, value)| vec![name.to_owned(), value])
        .chain(slos)
        .collect()
}
