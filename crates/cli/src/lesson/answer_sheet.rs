//! The leader's answer sheet for an incident, as Markdown. Its figures come from running the incident.

use anyhow::Result;
use ringside_lab::format::{count, thousands};
use ringside_lab::scenario::Event;
use ringside_lab::{Command, Instant, Lab};
use ringside_teaching::lesson::{Challenge, Diagnosis, Harm, HarmReplay, Lesson};

use super::guide::{describe_command, escape_markdown, how_to_open};

pub(super) fn answer_sheet(
    lesson: &Lesson,
    challenge: &Challenge,
    diagnosis: &Diagnosis,
) -> Result<String> {
    let text = |key: &str| escape_markdown(lesson.text.get(key));
    let part = |(key, heading): (&str, &str)| {
        lesson.text.find(key).map(|_| format!("**{heading}.** {}", text(key)))
    };
    let mut lab = Lab::open(challenge.scenario()?)?;
    lab.advance_to(Instant::ZERO + challenge.begins_at);
    let before = Harm::of(&lab).total();
    let row = |name: &str, fix: &[Event]| -> Result<String> {
        let mut replay = HarmReplay::of_fix(challenge, fix)?;
        while !replay.advance(u64::MAX) {}
        let total = replay.seconds.last().map_or(0, |harm| harm.total());
        let actions = fix.iter().map(|event| describe_tool(&event.command, &lab));
        Ok(format!(
            "\n| {name} | {} | {} | {} |",
            escape_markdown(&actions.collect::<Vec<_>>().join(", then ")),
            thousands(total.saturating_sub(before)),
            thousands(total)
        ))
    };
    let mut blocks = vec![
        format!("# {}", text("title")),
        format!(
            "An incident of {}. {}",
            count(lesson.minutes, "minute"),
            how_to_open(&lesson.name)
        ),
        format!("> {}", text("challenge")),
        bullets("Recent changes", lesson.text.list("change")),
        bullets("Goals", challenge.goals.iter().map(|goal| lesson.text.get(&goal.description_key))),
        "<details><summary>Answers</summary>".to_owned(),
        format!(
            "**Cause.** {}. A right diagnosis is “{}”.",
            text("cause"),
            diagnosis.right_guess().describe()
        ),
    ];
    let parts = [
        ("review", "What happened"),
        ("evidence", "Evidence"),
        ("decoy", "What misleads"),
        ("hint.1", "First hint"),
        ("hint.2", "Second hint"),
        ("rollback", "Why not roll back"),
        ("tempting", "The tempting fix"),
        ("prevention", "Prevention"),
        ("cassandra", "In a real store"),
    ];
    blocks.extend(parts.into_iter().filter_map(part));
    blocks.push(format!(
        "**Harm** counts failed requests, stale or slow reads, and lost writes. It is {} when the engineer takes over.",
        thousands(before)
    ));
    blocks.push(
        "| Run | Actions | Further harm | In all |\n|---|---|---|---|".to_owned()
            + &row("A sound fix", &challenge.solution)?
            + &row("The tempting fix", &diagnosis.tempting)?
            + &row("Doing nothing", &[])?,
    );
    blocks.extend(diagnosis.report.iter().map(|address| {
        format!("It has happened: [a public report](<{}>).", address.replace(['<', '>', '\n'], ""))
    }));
    blocks.push("</details>\n".to_owned());
    Ok(blocks.join("\n\n"))
}

/// Describes a command by the tool of the incident's screen that gives it.
fn describe_tool(command: &Command, lab: &Lab) -> String {
    match command {
        Command::Crash(node) => format!("stop {node}"),
        Command::Quorum { n, r, w } if *n == lab.cluster().quorum().n() => {
            format!("set R = {r} and W = {w}")
        }
        _ => describe_command(command, lab.cluster().settings(), "Repairs"),
    }
}

fn bullets<'a>(heading: &str, items: impl Iterator<Item = &'a str>) -> String {
    let items: Vec<String> = items.map(escape_markdown).collect();
    format!("{heading}:\n\n- {}", items.join("\n- "))
}
