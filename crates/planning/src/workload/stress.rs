//! Reads a workload from a cassandra-stress command line and its YAML profile.
//!
//! A profile defines named queries. The command gives the *mix*: how often each operation runs, written as ratios such
//! as `ops(insert=1,by_id=3)`. A profile often quotes its command in a comment, as Cassandra's own example does, so one
//! text may hold both the profile and the command. The subcommands `read`, `write` and `mixed` need no profile. From
//! the YAML, this module reads only the names of the queries and the first word of their CQL.

use ringside_language::text;
use ringside_random::Popularity;
use ringside_sorted::SortedMap;

use super::{ImportedWorkload, SpecifiedFields, WorkloadError, WorkloadProblem, clamp_with_note};
use ringside_lab::scenario::{Distribution, MAX_CLIENTS, MAX_RATE, Workload};

/// The name of the program, by which a command line is recognised.
const PROGRAM_NAME: &str = "cassandra-stress";

/// The kind of statement that a query runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum StatementKind {
    Read,
    Write,
    Delete,
}

/// A query of the profile, with the first line of its CQL.
struct Query<'text> {
    /// The number of the line that names the query.
    line: u32,
    /// `None` until the CQL has been read.
    cql: Option<&'text str>,
}

/// A command that gives the mix of operations, with its continuation lines joined.
struct MixCommand {
    /// The number of the line on which the command begins.
    line: u32,
    command: String,
}

/// Whether a text is a profile or a command of cassandra-stress.
pub(super) fn is_cassandra_stress(text: &str) -> bool {
    let is_section = |line: &str| {
        ["keyspace:", "columnspec:", "queries:", "table:"]
            .iter()
            .any(|section| line.starts_with(section))
    };
    text.lines().any(|line| is_section(line) || line.contains(PROGRAM_NAME))
}

/// Returns the path in the `profile=` option of the cassandra-stress command in `text`. Returns `None` if there is no
/// such option, or if `text` itself defines the queries.
pub fn required_profile_path(text: &str) -> Option<String> {
    let command = find_mix_command(text)
        .filter(|_| !text.lines().any(|line| line.starts_with("queries:")))?
        .command;
    command.split_whitespace().find_map(|word| word.strip_prefix("profile=")).map(str::to_owned)
}

/// Reads a workload from the command in `text` that [`find_mix_command`] picks. The queries come from `profile`, or
/// from `text` if no separate profile is given. `name` becomes the name of the imported workload.
pub(super) fn read(
    name: &str,
    text: &str,
    profile: Option<&str>,
) -> Result<ImportedWorkload, WorkloadError> {
    let queries = match profile {
        Some(profile) => {
            parse_queries(profile).map_err(|error| WorkloadProblem::InProfile(Box::new(error)))?
        }
        None => parse_queries(text)?,
    };
    let MixCommand { line, command } = find_mix_command(text).ok_or(WorkloadProblem::NoMix)?;
    let (ops, other_options) =
        split_ratios(&command).ok_or(WorkloadProblem::UnclosedRatios.at_line(line))?;
    let [mut reads, mut writes, mut deletes] = [0.0; 3];
    for part in ops.split(',') {
        let (operation, weight_text) = part.split_once('=').unwrap_or((part, ""));
        let operation = operation.trim();
        let weight = weight_text
            .trim()
            .parse()
            .ok()
            .filter(|weight: &f64| weight.is_finite() && *weight >= 0.0);
        let weight = weight.ok_or_else(|| {
            WorkloadProblem::NotARatio { part: part.trim().to_owned() }.at_line(line)
        })?;
        match classify_operation(operation, &queries, line)? {
            StatementKind::Read => reads += weight,
            StatementKind::Write => writes += weight,
            StatementKind::Delete => deletes += weight,
        }
    }
    let total = reads + writes + deletes;
    if total == 0.0 {
        return Err(WorkloadProblem::NoOperations.at_line(line));
    }
    let mut notes = vec![text!("The mix comes from line {line}: {ops}.")];
    let mut workload = Workload {
        on: true,
        read_share: reads / total,
        // A `Workload` counts deletes as a share of all operations that are not reads.
        delete_share: if reads < total { deletes / (writes + deletes) } else { 0.0 },
        distribution: Distribution::Uniform,
        shared_keys: true,
        ..Workload::default()
    };
    let specified = apply_options(&other_options, &mut workload, &mut notes)
        .map_err(|problem| problem.at_line(line))?;
    Ok(ImportedWorkload { name: name.to_owned(), settings: workload, notes, specified })
}

/// Returns whether an operation in the mix reads, writes or deletes. The operation is either built into
/// cassandra-stress, or one of the profile's `queries`. `mix_line` is the number of the line that gives the mix.
fn classify_operation(
    operation: &str,
    queries: &SortedMap<&str, Query<'_>>,
    mix_line: u32,
) -> Result<StatementKind, WorkloadError> {
    match operation {
        "insert" | "write" | "counter_write" => return Ok(StatementKind::Write),
        "read" | "counter_read" => return Ok(StatementKind::Read),
        _ => {}
    }
    let Some(Query { line, cql }) = queries.get(operation) else {
        return Err(
            WorkloadProblem::UnknownQuery { operation: operation.to_owned() }.at_line(mix_line)
        );
    };
    let cql = cql.unwrap_or_default();
    match cql.split_whitespace().next().unwrap_or_default().to_lowercase().as_str() {
        "select" => Ok(StatementKind::Read),
        "insert" | "update" => Ok(StatementKind::Write),
        "delete" => Ok(StatementKind::Delete),
        _ => {
            let problem = WorkloadProblem::UnsupportedStatement {
                operation: operation.to_owned(),
                cql: cql.to_owned(),
            };
            Err(problem.at_line(*line))
        }
    }
}

/// Reads the section `queries` of a profile. Each query is a name on its own line, with a more deeply indented `cql:`
/// entry below it. YAML's inline form, `name: {cql: ...}`, is rejected.
fn parse_queries(text: &str) -> Result<SortedMap<&str, Query<'_>>, WorkloadError> {
    let mut queries: SortedMap<&str, Query<'_>> = SortedMap::new();
    let mut in_queries = false;
    // The indentation of the query names, and the name of the current query.
    let mut name_indent = None;
    let mut current_name = "";
    // Whether the CQL begins on the next line.
    let mut cql_on_next_line = false;
    for (line, line_text) in (1..).zip(text.lines()) {
        let content = line_text.trim_start();
        if content.is_empty() || content.starts_with('#') {
            continue;
        }
        let indent = line_text.len() - content.len();
        if indent == 0 {
            in_queries = line_text.starts_with("queries:");
            let rest = line_text.split_once(':').map_or("", |(_, rest)| rest).trim();
            if in_queries && !rest.is_empty() && !rest.starts_with('#') {
                return Err(WorkloadProblem::InlineQuery.at_line(line));
            }
            continue;
        }
        if !in_queries {
            continue;
        }
        let name_indent = *name_indent.get_or_insert(indent);
        let yaml_entry = content.split_once(':').map(|(name, value)| (name.trim(), value.trim()));
        match yaml_entry {
            Some((name, value))
                if indent == name_indent && (value.is_empty() || value.starts_with('#')) =>
            {
                (current_name, cql_on_next_line) = (name, false);
                queries.insert(name, Query { line, cql: None });
            }
            _ if indent == name_indent => {
                return Err(WorkloadProblem::InlineQuery.at_line(line));
            }
            _ => {
                let cql = match yaml_entry {
                    _ if cql_on_next_line => content,
                    Some(("cql", value)) => value,
                    _ => continue,
                };
                // In YAML, `|` and `>` begin a text that follows on the next lines.
                cql_on_next_line = cql.is_empty() || cql.starts_with(['|', '>']);
                if let (false, Some(query)) = (cql_on_next_line, queries.get_mut(current_name)) {
                    query.cql = Some(cql.trim_matches(['"', '\'']));
                }
            }
        }
    }
    Ok(queries)
}

/// Finds the command that gives the mix. This is the last command with explicit ratios, or else the last `read`,
/// `write` or `mixed` command. Explicit ratios are preferred, because a plain `write` often only fills the table before
/// the benchmark. A command in a comment is used only if there is none outside comments.
fn find_mix_command(text: &str) -> Option<MixCommand> {
    find_mix_command_among(text, |line| !line.trim_start().starts_with('#'))
        .or_else(|| find_mix_command_among(text, |_| true))
}

/// Like [`find_mix_command`], but considers a command only if `is_eligible` returns true for its first line.
fn find_mix_command_among(text: &str, is_eligible: fn(&str) -> bool) -> Option<MixCommand> {
    let mut lines = (1..).zip(text.lines());
    let mut last_with_ratios = None;
    let mut last_with_implied_ratios = None;
    while let Some((line, line_text)) = lines.next() {
        if !line_text.contains(PROGRAM_NAME) || !is_eligible(line_text) {
            continue;
        }
        let mut command = line_text.trim_end().to_owned();
        while command.ends_with('\\') {
            command.pop();
            let Some((_, next_line)) = lines.next() else { break };
            // As in a shell, the indentation of the next line separates words.
            let uncommented = next_line.trim_start().strip_prefix('#');
            command +=
                uncommented.map_or(next_line, |rest| rest.trim_start_matches('#')).trim_end();
        }
        // Remove the backslashes and quotes that protect parentheses from the shell.
        command.retain(|character| !matches!(character, '\\' | '"' | '\''));
        if command.contains("ops(") || command.contains("ratio(") {
            last_with_ratios = Some(MixCommand { line, command });
            continue;
        }
        // The subcommand implies the ratios. Append them, so that both forms are parsed in the same way.
        let subcommand = command
            .split(PROGRAM_NAME)
            .last()
            .and_then(|arguments| arguments.split_whitespace().next());
        command += match subcommand {
            Some("read" | "counter_read") => " ratio(read=1)",
            Some("write" | "counter_write") => " ratio(write=1)",
            Some("mixed") => " ratio(read=1,write=1)",
            _ => continue,
        };
        last_with_implied_ratios = Some(MixCommand { line, command });
    }
    last_with_ratios.or(last_with_implied_ratios)
}

/// Splits a command into the text inside `ops(...)` or `ratio(...)`, and the rest of the command. Returns `None` if the
/// parenthesis is not closed.
fn split_ratios(command: &str) -> Option<(&str, String)> {
    let (before, after) = command.split_once("ops(").or_else(|| command.split_once("ratio("))?;
    let (ratios, rest) = after.split_once(')')?;
    Some((ratios, format!("{before} {rest}")))
}

/// Applies a command's options to `workload`, and adds a note that lists the ignored options. The result says whether
/// the options specified the rate, the number of clients and the number of keys.
fn apply_options(
    command: &str,
    workload: &mut Workload,
    notes: &mut Vec<String>,
) -> Result<SpecifiedFields, WorkloadProblem> {
    let mut specified = SpecifiedFields::default();
    let mut ignored = Vec::new();
    let words =
        command.split_once(PROGRAM_NAME).map_or("", |(_, options)| options).split_whitespace();
    for word in words {
        let (name, value) = word.split_once('=').unwrap_or((word, ""));
        let parse_number = |value: &str| {
            parse_count(value)
                .ok_or_else(|| WorkloadProblem::OptionWithoutNumber { option: word.to_owned() })
        };
        match name {
            "threads" => {
                let clients = parse_number(value)?.max(1.0);
                workload.clients = clamp_with_note(name, clients, MAX_CLIENTS.into(), notes) as u16;
                specified.has_clients = true;
            }
            "throttle" | "fixed" => {
                let rate = parse_number(value.trim_end_matches("/s"))?;
                if rate > 0.0 {
                    workload.rate = clamp_with_note(name, rate, MAX_RATE, notes);
                    specified.has_rate = true;
                }
            }
            // These give the keys: a range, as in `seq=1..10M` and `dist=gaussian(1..10M,5)`, or a single key, as in
            // `dist=fixed(7)`.
            "seq" | "dist" => {
                let range = value.rsplit('(').next().unwrap_or_default();
                let range = range.split([',', ')']).next().unwrap_or_default();
                let default_first_key = if name == "seq" { "1" } else { range };
                let (first, last) = range.split_once("..").unwrap_or((default_first_key, range));
                let key_count = (parse_number(last)? - parse_number(first)? + 1.0).max(1.0);
                workload.keys =
                    clamp_with_note(name, key_count, Popularity::MAX_KEYS.into(), notes) as u32;
                specified.has_keys = true;
                if name == "dist" && key_count > 1.0 && !value.to_lowercase().starts_with("uniform")
                {
                    notes.push(text!("All keys are equally popular here, instead of {value}."));
                }
            }
            // These words are handled elsewhere, or only introduce other options. Do not list them as ignored.
            "user" | "mixed" | "read" | "write" | "profile" | "-rate" | "-pop" => {}
            _ => ignored.push(word),
        }
    }
    if !ignored.is_empty() {
        notes.push(text!("Ignored here: {names}.", names = ignored.join(", ")));
    }
    Ok(specified)
}

/// Reads a number that may end with K, M or B, for thousands, millions and billions.
fn parse_count(text: &str) -> Option<f64> {
    let text = text.trim().to_lowercase();
    let factor = match text.chars().last()? {
        'k' => 1e3,
        'm' => 1e6,
        'b' => 1e9,
        _ => 1.0,
    };
    let digits = text.trim_end_matches(['k', 'm', 'b']);
    Some(digits.parse::<u64>().ok()? as f64 * factor)
}
