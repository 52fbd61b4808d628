//! The parts of the help that clap cannot derive: groups of commands, examples and exit statuses.

use std::fmt::Write as _;

use clap::builder::styling::Style;
use clap::{Command, CommandFactory};
use ringside_teaching::find::condition_names;

use crate::arguments::Arguments;
use crate::terminal::MAX_LINE_WIDTH;

/// A *topic* holds the parts of one subcommand's help that clap cannot derive. `name` is the subcommand's name.
pub(crate) struct Topic {
    pub(crate) name: &'static str,
    /// Two example command lines. A test runs the examples of all commands in one folder, in the order of [`GROUPS`],
    /// so an example may use a file that an earlier example has written.
    pub(crate) examples: [&'static str; 2],
    /// A description of the exit statuses other than 0 and 2, or an empty string if there are none.
    extra_statuses: &'static str,
}

const fn topic(
    name: &'static str,
    examples: [&'static str; 2],
    extra_statuses: &'static str,
) -> Topic {
    Topic { name, examples, extra_statuses }
}

const INTERRUPTED_STATUS: &str = "130 if it was interrupted";

/// The commands, under the headings that `ringside --help` groups them by.
const GROUPS: [(&str, &[Topic]); 5] = [
    (
        "Simulate",
        &[
            topic(
                "scenarios",
                ["ringside scenarios --gallery", "ringside scenarios partition > mine.json"],
                "",
            ),
            topic(
                "run",
                [
                    "ringside run partition -r 1 -w 1",
                    "ringside run healthy --until 10s --history history.jsonl",
                ],
                INTERRUPTED_STATUS,
            ),
            topic(
                "tell",
                ["ringside tell partition", "ringside tell mine.json --json"],
                "1 if a step of the story did not happen",
            ),
            topic(
                "find",
                [
                    "ringside find latency-alone backward-read",
                    "ringside find last-write-wins lost-write --orders",
                ],
                "1 if there is no such run; 3 if model checking cannot decide; 130 if it was interrupted",
            ),
            topic(
                "sweep",
                [
                    "ringside sweep partition --vary cluster.r=1..3 --seeds 2",
                    "ringside sweep partition --seeds 4 --shard 1/2 --out part-1.jsonl",
                ],
                INTERRUPTED_STATUS,
            ),
            topic(
                "merge",
                [
                    "ringside merge part-*.jsonl --partial",
                    "ringside merge part-*.jsonl --partial --out table.csv",
                ],
                "",
            ),
            topic(
                "report",
                [
                    "ringside report partition --out report.md",
                    "ringside report partition --twin cluster.r=1 --out report.html",
                ],
                "",
            ),
        ],
    ),
    (
        "Choose quorums",
        &[
            topic(
                "quorum",
                [
                    "ringside quorum -n 3 -r 1 -w 2",
                    "ringside quorum --set store.read_repair=blocking --json",
                ],
                "",
            ),
            topic(
                "compare",
                [
                    "ringside compare zones --survive node,zone",
                    "ringside compare healthy --set load.rate=500 --csv",
                ],
                "1 if no choice is known to meet the SLOs",
            ),
            topic(
                "predict",
                [
                    "ringside predict --latency LNKD-DISK -r 2",
                    "ringside predict --latency WAN --t 10ms,100ms",
                ],
                "",
            ),
            topic(
                "advise",
                [
                    "ringside advise --latency LNKD-SSD -n 3",
                    "ringside advise --latency LNKD-DISK --slo '99% fresh after 10ms' --csv",
                ],
                "1 if no choice meets the SLO",
            ),
            topic(
                "export",
                [
                    "ringside export prometheus partition --out rules.yml",
                    "ringside export grafana partition --store scylla",
                ],
                "",
            ),
        ],
    ),
    (
        "Check",
        &[
            topic(
                "invariants",
                ["ringside invariants partition", "ringside invariants counter --key likes --json"],
                "",
            ),
            topic(
                "check",
                [
                    "ringside check history.jsonl --model session",
                    "echo 'P1: W(x)a R(x)a' | ringside check - --model causal",
                ],
                "1 if the history breaks the model; 3 if that is unknown",
            ),
            topic(
                "clock",
                [
                    "ringside clock A:2,B:7 A:1,B:8",
                    "ringside clock '[(A,2)]' '[(A,2),(B,1)]' --json",
                ],
                "",
            ),
        ],
    ),
    (
        "Teach",
        &[
            topic("lessons", ["ringside lessons", "ringside lessons --json"], ""),
            topic(
                "lesson",
                ["ringside lesson guide stale", "ringside lesson handout stale > handout.html"],
                "1 if a checked lesson has flaws",
            ),
            topic(
                "grade",
                [
                    "ringside grade quorums class.csv",
                    "ringside grade quorums class.csv --csv > grades.csv",
                ],
                "1 unless all links pass",
            ),
        ],
    ),
    (
        "Other",
        &[
            topic(
                "completions",
                [
                    "ringside completions bash > ringside.bash",
                    "ringside completions zsh > _ringside",
                ],
                "",
            ),
            topic("man", ["ringside man > ringside.1", "ringside man --out man1"], ""),
            topic("licences", ["ringside licences", "ringside licences > NOTICES.txt"], ""),
        ],
    ),
];

// In a format string, `{HEADING}` switches the terminal style on, and `{HEADING:#}` switches it off again.
const HEADING: Style = Style::new().bold().underline();
const LITERAL: Style = Style::new().bold();

impl Topic {
    /// Describes all exit statuses of the command.
    pub(crate) fn describe_statuses(&self) -> String {
        let extra_statuses = if self.extra_statuses.is_empty() {
            String::new()
        } else {
            format!("; {}", self.extra_statuses)
        };
        format!("0 on success; 2 for a bad option or file{extra_statuses}.")
    }
}

/// Iterates over the topics of all commands.
pub(crate) fn topics() -> impl Iterator<Item = &'static Topic> {
    GROUPS.iter().flat_map(|(_, topics)| *topics)
}

/// Builds the clap command with its complete help.
pub(crate) fn command() -> Command {
    let mut command = Arguments::command().max_term_width(MAX_LINE_WIDTH);
    let mut command_list = String::new();
    for (group, topics) in GROUPS {
        _ = writeln!(command_list, "{HEADING}{group}:{HEADING:#}");
        for Topic { name, .. } in topics {
            let summary = command.find_subcommand(name).and_then(Command::get_about);
            let summary = summary.expect("each topic is a command with a summary");
            _ = writeln!(command_list, "  {LITERAL}{name:12}{LITERAL:#} {summary}");
        }
        command_list.push('\n');
    }
    for topic in topics() {
        command = command
            .mut_subcommand(topic.name, |subcommand| subcommand.after_help(help_footer(topic)));
    }
    // clap cannot group subcommands, so this template uses `command_list` in place of clap's own list. The names in
    // double braces are placeholders that clap fills in.
    command
        .help_template(format!(
            "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{command_list}{HEADING}Options:{HEADING:#}\n{{options}}{{after-help}}"
        ))
        .after_help("Start with `ringside tell partition`. `ringside help COMMAND` explains a command.")
}

/// Returns the help text that follows a command's options: examples and exit statuses.
fn help_footer(topic: &Topic) -> String {
    let mut text = String::new();
    if topic.name == "find" {
        _ = writeln!(text, "{HEADING}Conditions:{HEADING:#}\n  {}\n", condition_names().join(", "));
    }
    let [first, second] = topic.examples;
    _ = write!(
        text,
        "{HEADING}Examples:{HEADING:#}\n  {first}\n  {second}\n\n{HEADING}Exit status:{HEADING:#}\n  {}",
        topic.describe_statuses()
    );
    text
}

/// Returns a hint for a common mistake, such as a misspelt subcommand, or `None` if no hint applies. `arguments` is the
/// command line without the program's name.
pub(crate) fn hint(arguments: &[String]) -> Option<String> {
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    match arguments[..] {
        ["serve", ..] => {
            Some("to serve the app, run `cargo xtask serve` in the repository".to_owned())
        }
        ["lesson", name, ..] if ringside_teaching::lesson::LESSONS.contains(&name) => {
            Some(format!("`ringside lesson guide {name}` prints the guide of this lesson"))
        }
        [word, ..] if topics().all(|topic| topic.name != word) => {
            // Suggest a command that is one typo away: a letter added, dropped or changed, or two adjacent letters
            // swapped.
            let similar = topics().find(|topic| strsim::osa_distance(word, topic.name) == 1)?;
            Some(format!("did you mean `ringside {}`?", similar.name))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_command_is_in_one_group_and_has_a_short_summary() {
        let command = command();
        assert_eq!(command.get_subcommands().count(), topics().count());
        for own in command.get_subcommands() {
            assert!(
                own.get_about().expect("a summary").to_string().len() < 60,
                "{}",
                own.get_name()
            );
        }
        command.debug_assert();
    }
}
