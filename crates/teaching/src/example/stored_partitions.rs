//! Keeps the run of a link in which `isolate` replaced the earlier partition, as it did in an earlier release.

use ringside_lab::{Command, Scenario};

use super::line::tokenize_lines;
use super::narration::without_narration;
use super::statement::Statement;
use super::wording;

/// Returns the text of a stored example, with `partition others |` for each `isolate` at which its run heals the network.
pub fn with_stored_partitions(stored: &Scenario) -> String {
    let Some(example) = &stored.example else { return String::new() };
    let lines = tokenize_lines(&without_narration(&example.text)).and_then(|lines| {
        let mut lines = wording::parse_all(&lines)?;
        wording::resolve_unknown_nodes(&mut lines).map(|()| lines)
    });
    let mut texts: Vec<String> = example.text.split('\n').map(str::to_owned).collect();
    for parsed in lines.unwrap_or_default() {
        let line = parsed.line;
        let mut events = stored.events.iter().zip(&example.lines);
        if let Statement::Partition { sides, is_added: true } = parsed.statement
            && events.any(|(event, at)| *at == line.number && event.command == Command::Heal)
            && let Some(keyword) = line.tokens.iter().rfind(|word| word.end <= sides[1][0].start)
        {
            let text = &mut texts[line.number as usize - 1];
            text.clone_from(&line.text);
            text.replace_range(keyword.start..keyword.end, "partition others |");
        }
    }
    texts.join("\n")
}
