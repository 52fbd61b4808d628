//! Puzzles as they are typed: examples whose requests state the answers that are wanted. docs/puzzles.md describes the
//! format.

use std::sync::Arc;

use ringside_lab::format::list;
use ringside_lab::model_checking::{
    MAX_NODES, MAX_OPERATIONS, MAX_REPLICAS, Puzzle, ScriptedOperation, Through, Wanted,
};
use ringside_lab::{Lab, Scenario};
use ringside_language::text;
use ringside_store::{NodeId, Operation};

use super::cast::Cast;
use super::error::{ExampleError, Suggestion, Warning, displayed_word};
use super::expected::{READ_SAMPLE, values_of_a_write_error};
use super::line::{Line, Token};
use super::narration::explain_misplaced;
use super::puzzle_lines::{PuzzleLines, PuzzleTexts, refusal, title_of};
use super::request::Request;
use super::statement::{ParsedLine, Statement};
use super::waits::Pace;
use super::{TextbookHistory, normalized, parse_lines, schedule, setup, suggestion, warnings};

/// A puzzle that has been read from its text.
#[derive(Clone, Debug)]
pub struct TypedPuzzle {
    /// The title.
    pub title: String,
    /// The starting state, the requests and the allowed faults.
    pub puzzle: Arc<Puzzle>,
    /// The author's sentences.
    pub texts: PuzzleTexts,
    /// The lines that are accepted, but probably mean something else.
    pub warnings: Vec<Warning>,
    /// One line that says how the text was read.
    pub summary: String,
}

impl TypedPuzzle {
    /// Whether a text is meant as a puzzle: its first statement is `puzzle TITLE`, and has no other meaning.
    pub fn is_puzzle(text: &str) -> bool {
        let beginning = normalized(&text.chars().take(20_000).collect::<String>());
        // In a history, `puzzle:` can be the name of a process.
        title_of(&beginning).is_some() && TextbookHistory::parse(&beginning).is_err()
    }

    /// Reads a puzzle.
    ///
    /// # Errors
    ///
    /// Returns an error at the first word that cannot be parsed, or that a puzzle does not support.
    pub fn parse(text: &str) -> Result<Self, ExampleError> {
        let own = PuzzleLines::read(&normalized(text))?;
        Self::build(&own).map_err(|error| {
            let mut error = suggestion::checked(error, &own.example);
            // The correction was made for the line without its wanted answer.
            if let Suggestion::Correction(corrected) = &mut error.suggestion
                && let Some(answer) =
                    own.answers.iter().find(|answer| answer.line.number == error.line)
            {
                *corrected = format!("{corrected} {}", &answer.line.text[answer.arrow.start..]);
            }
            explain_misplaced(error, &own.example)
        })
    }

    fn build(own: &PuzzleLines) -> Result<Self, ExampleError> {
        let lines = parse_lines(&own.example)?;
        let cast = Cast::from_lines(&lines)?;
        let first_request = lines.iter().position(|parsed| request_of(parsed).is_some());
        let (start_lines, request_lines) = lines.split_at(first_request.unwrap_or(lines.len()));
        check_statements(start_lines, request_lines)?;
        let key = only_key(&lines, &cast)?;
        let scenario = setup::scenario(&lines, &cast, &own.title)?;
        check_cluster(own, start_lines, &scenario)?;
        let requests = scripted_requests(own, start_lines, request_lines, &cast)?;
        let title = scenario.title.clone();
        let names = scenario.names.clone();
        let summary = cast.summary(&scenario.cluster);
        let start = names.in_texts(|| open_start(start_lines, &cast, scenario))?;
        let puzzle = Puzzle::new(start.lab, key, requests, own.faults, &start.wrong_clocks);
        let mut warnings = warnings::find(&lines, &cast);
        warnings.extend(about_values(own, &lines).take(warnings::MAX_WARNINGS));
        Ok(Self {
            title,
            puzzle: Arc::new(puzzle.with_start_description(start.description)),
            texts: own.texts.clone(),
            warnings,
            summary,
        })
    }
}

fn request_of(parsed: &ParsedLine) -> Option<&Request> {
    if let Statement::Request(request) = &parsed.statement { Some(request) } else { None }
}

fn refuse_line(parsed: &ParsedLine, reason: impl Into<String>) -> ExampleError {
    refusal(parsed.line.number, &parsed.line.tokens[0].text, reason)
}

/// Checks that a puzzle has only a setup, at most one partition, and a few requests.
fn check_statements(start: &[ParsedLine], requests: &[ParsedLine]) -> Result<(), ExampleError> {
    let setup_end = setup::first_action_index(start);
    for (index, parsed) in start.iter().chain(requests).enumerate() {
        let reason = match &parsed.statement {
            Statement::KeyType { .. } => {
                text!("A puzzle has an ordinary key, and no counter or set.").to_owned()
            }
            _ if index < setup_end => continue,
            Statement::Partition { .. } if index == setup_end && !parsed.is_meanwhile => continue,
            Statement::Clock(..) if index < start.len() => continue,
            Statement::Request(_) if index < start.len() + MAX_OPERATIONS => continue,
            Statement::Request(_) => text!("A puzzle can have up to {MAX_OPERATIONS} requests."),
            Statement::Partition { .. } => {
                text!("A puzzle can have one partition, between the setup and the requests.")
                    .to_owned()
            }
            Statement::Fault(..) => {
                let reason = text!("In a puzzle, the player causes the faults that a line allows.");
                return Err(parsed.error(reason, "allow 1 crash, 1 wipe"));
            }
            Statement::Clock(..) | Statement::QuorumSizes(_) => {
                text!("This line is part of the setup, so it must come before the first action.")
                    .to_owned()
            }
            // `setup::scenario` reports a misplaced line of the setup.
            statement if statement.is_setup() => continue,
            _ => text!("A puzzle has only requests after its setup. The player decides the rest.")
                .to_owned(),
        };
        return Err(refuse_line(parsed, reason));
    }
    Ok(())
}

/// Returns the key that all lines use.
fn only_key(lines: &[ParsedLine], cast: &Cast) -> Result<String, ExampleError> {
    let mut keys = lines.iter().filter_map(|parsed| Some((&parsed.line, parsed.statement.key()?)));
    let Some((_, first)) = keys.next() else { return Ok(String::new()) };
    match keys.find(|(_, key)| key.lowercase() != first.lowercase()) {
        None => Ok(cast.key_spelling(first)),
        Some((line, key)) if key.has_arrow_inside() => {
            Err(line.error(key, text!("An arrow needs a space on each side."), READ_SAMPLE))
        }
        Some((line, key)) => {
            let first = displayed_word(&first.text);
            let reason = text!("A puzzle has one key, which is “{first}” here.");
            Err(refusal(line.number, &key.text, reason))
        }
    }
}

/// Checks that the model checker supports the cluster and the faults.
fn check_cluster(
    own: &PuzzleLines,
    start: &[ParsedLine],
    scenario: &Scenario,
) -> Result<(), ExampleError> {
    let find = |is_wanted: fn(&Statement) -> bool| {
        start.iter().rfind(|parsed| is_wanted(&parsed.statement))
    };
    if scenario.cluster.n > MAX_REPLICAS
        && let Some(parsed) =
            find(|statement| matches!(statement, Statement::QuorumSizes([Some(_), ..])))
    {
        return Err(parsed.error(text!("A puzzle can have up to {MAX_REPLICAS} replicas."), "N=3"));
    }
    if scenario.cluster.nodes > MAX_NODES
        && let Some(parsed) = find(|statement| matches!(statement, Statement::Nodes(_)))
    {
        return Err(parsed.error(text!("A puzzle can have up to {MAX_NODES} nodes."), "nodes 5"));
    }
    let has_partition =
        find(|statement| matches!(statement, Statement::Partition { .. })).is_some();
    if let Some(line) = &own.allow_line
        && own.faults.timeouts > 0
        && has_partition
        && scenario.store.gossip.on
    {
        let reason = text!(
            "A puzzle with a partition and hints cannot allow a timeout, because the nodes would gossip meanwhile."
        );
        return Err(refusal(line.number, &line.tokens[0].text, reason));
    }
    Ok(())
}

fn scripted_requests(
    own: &PuzzleLines,
    start: &[ParsedLine],
    request_lines: &[ParsedLine],
    cast: &Cast,
) -> Result<Vec<ScriptedOperation>, ExampleError> {
    let is_request_line =
        |line: &Line| request_lines.iter().any(|parsed| parsed.line.number == line.number);
    if let Some(answer) = own.answers.iter().find(|answer| !is_request_line(&answer.line)) {
        return Err(answer.line.error(
            &answer.arrow,
            text!("Only a request has an answer."),
            READ_SAMPLE,
        ));
    }
    let mut requests: Vec<ScriptedOperation> = Vec::new();
    for parsed in request_lines {
        let Some(request) = request_of(parsed) else { continue };
        let line = &parsed.line;
        check_clauses(parsed, request)?;
        let answer = own.answers.iter().find(|answer| answer.line.number == line.number);
        if let Some(answer) = answer
            && matches!(answer.wanted, Wanted::Values(_))
            && request.operation != Operation::Get
        {
            return Err(values_of_a_write_error(line, &answer.arrow));
        }
        let waits_for = match requests.last() {
            Some(previous) if parsed.is_meanwhile => previous.waits_for,
            Some(_) => 1 << (requests.len() - 1),
            None if parsed.is_meanwhile => {
                let reason = text!("No action comes before this line.");
                return Err(line.error_with_correction(&line.tokens[0], reason, ""));
            }
            None => 0,
        };
        requests.push(ScriptedOperation {
            client: cast.person(line, &request.person)?.client(),
            operation: request.operation,
            value: request.value.as_ref().map(|value| value.text.clone()),
            through: coordinators(line, request, start, cast)?,
            waits_for,
            wanted: answer.map(|answer| answer.wanted.clone()),
        });
    }
    if own.answers.is_empty() {
        let reason = text!(
            "A puzzle needs a request with a wanted answer, after an arrow with a space on each side."
        );
        return Err(ExampleError {
            suggestion: Suggestion::Sample(READ_SAMPLE.to_owned()),
            ..refusal(own.title_line, "puzzle", reason)
        });
    }
    Ok(requests)
}

fn check_clauses(parsed: &ParsedLine, request: &Request) -> Result<(), ExampleError> {
    let line = &parsed.line;
    if parsed.is_question {
        let reason = text!("A puzzle states the answer that it wants, after an arrow.");
        return Err(line.error(&line.tokens[line.tokens.len() - 1], reason, READ_SAMPLE));
    }
    let names_replicas = [&request.from, &request.only_to, &request.lost_to, &request.late_to]
        .iter()
        .any(|nodes| !nodes.is_empty());
    if !names_replicas && !request.is_reply_lost && request.quorum_size.is_none() {
        return Ok(());
    }
    let key_and_value_end =
        request.value.as_ref().map_or(0, |value| value.end).max(request.key.end);
    let mut clause_words = line.tokens.iter().filter(|token| token.start >= key_and_value_end);
    let clause = clause_words.find(|token| token.is_any_keyword("from only lost late reply r w"));
    let reason = text!(
        "In a puzzle, “via” is the only clause. The player decides which messages arrive, and R and W hold for all requests."
    );
    Err(line.error(clause.unwrap_or(&request.key), reason, "Ben reads x via B -> blue"))
}

/// Returns the nodes that may coordinate a request. A person whom the partition names reaches only their own side.
fn coordinators(
    line: &Line,
    request: &Request,
    start: &[ParsedLine],
    cast: &Cast,
) -> Result<Through, ExampleError> {
    let node_count = usize::from(cast.initial_node_count);
    let sides = start.iter().find_map(|parsed| match &parsed.statement {
        Statement::Partition { sides, .. } => Some(sides.as_slice()),
        _ => None,
    });
    let side_of = |name: &str| {
        let has_name =
            |side: &Vec<Token>| side.iter().any(|other| other.lowercase() == name.to_lowercase());
        sides.unwrap_or_default().iter().position(has_name)
    };
    let own_side = side_of(&request.person.text);
    // A node that the partition does not name is on its first side.
    let is_reachable = |node: usize| {
        own_side.is_none_or(|own| own == side_of(&cast.names.nodes[node]).unwrap_or(0))
    };
    if let Some(name) = &request.via {
        let node = cast.node(line, name, node_count)?;
        if !is_reachable(node.index()) {
            let reason = text!("The partition separates this node from the person.");
            return Err(refusal(line.number, &name.text, reason));
        }
        return Ok(Through::Node(node));
    }
    let reachable = (0..node_count).filter(|node| is_reachable(*node)).map(|node| 1 << node).sum();
    match own_side {
        None => Ok(Through::Any),
        Some(_) if reachable == 0 => {
            let reason = text!("The partition separates this person from all nodes.");
            Err(refusal(line.number, &request.person.text, reason))
        }
        Some(_) => Ok(Through::Among(reachable)),
    }
}

/// The state in which the player begins.
struct Start {
    lab: Lab,
    wrong_clocks: Vec<NodeId>,
    description: Vec<String>,
}

/// Runs the lines before the first request.
fn open_start(
    lines: &[ParsedLine],
    cast: &Cast,
    mut scenario: Scenario,
) -> Result<Start, ExampleError> {
    let mut wrong_clocks = Vec::new();
    let mut skews_us = Vec::new();
    let mut clock_lines = Vec::new();
    for ParsedLine { line, statement, .. } in lines {
        if let Statement::Clock(name, skew) = statement {
            wrong_clocks.push(cast.node(line, name, cast.initial_node_count.into())?);
            skews_us.push(skew.0);
            clock_lines.push(line.number);
        }
    }
    let has_partition =
        lines.iter().any(|parsed| matches!(parsed.statement, Statement::Partition { .. }));
    Puzzle::stop_timers(&mut scenario, &skews_us, has_partition);
    let example = schedule::schedule(lines, cast, &scenario, "", Pace::Usual)?;
    let Ok(mut lab) = Lab::open(Scenario { example: None, ..example.scenario }) else {
        unreachable!("the scenario has just been run");
    };
    lab.advance_to(example.steps.last().map_or(example.actions_begin_at, |step| step.end));
    let clock_steps = example.steps.into_iter().filter(|step| clock_lines.contains(&step.line));
    let mut description: Vec<String> = clock_steps.map(|step| step.sentence).collect();
    let sides: Vec<String> = lab.sides().iter().map(|side| list(side)).collect();
    if !sides.is_empty() {
        description.push(text!("The network is partitioned: {sides}.", sides = sides.join(" | ")));
    }
    Ok(Start { lab, wrong_clocks, description })
}

/// Warns of wanted values that nobody writes, and of written values that look like a wanted answer.
fn about_values(own: &PuzzleLines, lines: &[ParsedLine]) -> impl Iterator<Item = Warning> {
    let mut warnings = Vec::new();
    let mut written = Vec::new();
    for parsed in lines {
        let starting = parsed.statement.starting_values().into_iter().map(|(_, value)| value);
        for value in starting.chain(request_of(parsed).and_then(|request| request.value.as_ref())) {
            written.push(value.text.as_str());
            if value.has_arrow_inside() {
                let reason =
                    text!("This arrow is part of the value, because it has no space on each side.");
                warnings.push(parsed.line.warning(value, reason));
            }
        }
    }
    for answer in &own.answers {
        let Wanted::Values(values) = &answer.wanted else { continue };
        for value in values.iter().filter(|value| !written.contains(&value.as_str())) {
            let reason = text!("No line writes this value, so no read can return it.");
            warnings.push(Warning::new(answer.line.number, value.as_str(), reason));
        }
    }
    warnings.into_iter()
}
