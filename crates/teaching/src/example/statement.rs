//! Parses the statements of a typed example, which is a short script that a user types. Each line has one statement.
//!
//! An example begins with setup statements, such as `nodes A B C`. The statements after the setup are the example's
//! actions, such as `Ann reads x`.
//!
//! A `Token` is a word or a punctuation mark. While a statement is parsed, `cursor.sample_line` holds a valid line of
//! the same kind. Error messages show this sample to the user. A set of alternative keywords is written as one
//! space-separated string, such as `"counter set"`.

use ringside_lab::format::capitalised;
use ringside_lab::scenario::Skew;
use ringside_language::text;
use ringside_store::Duration;
use ringside_store::crdt::DataType;

use super::FORMAT;
use super::cursor::{Number, RingNumber, TokenCursor};
use super::error::{ExampleError, Suggestion, closest_match};
use super::expected::Expected;
use super::forms::{keyword_and_sample, unknown_statement_error};
use super::line::{Line, Token, TokenKind};
use super::request::{self, Request};

/// The names that a `with` line accepts. Some mechanisms have several names. `Duration::ZERO` is a placeholder, which
/// `parse_mechanisms` replaces with the time that follows the name.
const MECHANISMS: [(&str, Mechanism); 13] = [
    ("read repair", Mechanism::ReadRepair),
    ("blocking read repair", Mechanism::BlockingReadRepair),
    ("sloppy quorum", Mechanism::SloppyQuorum),
    ("hinted handoff", Mechanism::HintedHandoff),
    ("hints at the coordinator", Mechanism::CoordinatorHints),
    ("tombstones kept for", Mechanism::TombstoneGrace(Duration::ZERO)),
    ("tombstone grace", Mechanism::TombstoneGrace(Duration::ZERO)),
    ("gc grace", Mechanism::TombstoneGrace(Duration::ZERO)),
    ("last write wins", Mechanism::LastWriteWins),
    ("last writer wins", Mechanism::LastWriteWins),
    ("lww", Mechanism::LastWriteWins),
    ("linearizable registers", Mechanism::Registers),
    ("vector clocks", Mechanism::VectorClocks),
];

/// The word that stands for all unlisted nodes and people on the first side of a partition.
pub(super) const OTHERS: &str = "others";

/// A line with its statement.
#[derive(Debug)]
pub(super) struct ParsedLine {
    pub(super) line: Line,
    pub(super) statement: Statement,
    /// Whether the line begins with "meanwhile", and so starts together with the previous line.
    pub(super) is_meanwhile: bool,
    /// Whether the line ends with a question mark, which hides the line's answer until the audience has guessed it.
    pub(super) is_question: bool,
    /// The answer that the line states after an arrow.
    pub(super) expected: Option<Expected>,
    /// Whether the user typed an everyday wording. `line` then has the form of the manual.
    pub(super) is_rewritten: bool,
}

/// The meaning of a line. Each variant's comment shows such a line.
#[derive(Debug)]
pub(super) enum Statement {
    /// `format 1`, the version of the example's syntax.
    Format,
    /// `title A quorum read`
    Title(String),
    /// `nodes A B C` or `nodes 5`
    Nodes(Vec<NewNode>),
    /// `ring 64`, the number of positions on the ring.
    Ring(Number),
    /// `with read repair, sloppy quorum`
    With(Vec<Mechanism>),
    /// `x = v0`
    StartingValue { key: Token, value: Token },
    /// `x on B C D`, which chooses the key's replicas.
    KeyOnNodes { key: Token, nodes: Vec<Token> },
    /// `x at 14`, which chooses the key's position on the ring.
    KeyAtPosition { key: Token, position: RingNumber },
    /// `likes is a counter` or `cart is a set with milk, eggs`
    KeyType {
        key: Token,
        data_type: DataType,
        /// The initial members of a set, or the initial value of a counter.
        values: Vec<Token>,
    },
    /// `N=3 R=2 W=2`, stored as `[N, R, W]`. A size is `None` if the line leaves it out.
    QuorumSizes([Option<Number>; 3]),
    /// `Ann writes x = v1`
    Request(Box<Request>),
    /// `Ann retries`
    Retry(Token),
    /// `partition A B | C` or `isolate C`
    Partition {
        /// The names on each side. `isolate` has an empty first side.
        sides: Vec<Vec<Token>>,
        /// Whether the present partition stays, as it does with `isolate`.
        is_added: bool,
    },
    /// `heal`
    Heal,
    /// `crash C`, `restart C` or `wipe C`
    Fault(Fault, Vec<Token>),
    /// `join F`
    Join(NewNode),
    /// `leave C`
    Leave(Token),
    /// `clock B -1min`
    Clock(Token, Skew),
    /// `deliver A B`, which releases the delayed messages to these nodes. An empty list means all nodes.
    Deliver(Vec<Token>),
    /// `deliver hints`
    DeliverHints,
    /// `sync A B`, which starts a Merkle exchange.
    Sync(Token, Token),
    /// `wait 10s`
    Wait(Duration),
    /// `show x`
    Show(Token),
    /// `show x with clocks`
    ShowClocks(Token),
}

/// A node in a `nodes` or `join` line, with the positions of its ring tokens if the line gives them, as in `M1 at 8 and 30`.
#[derive(Clone, Debug)]
pub(super) struct NewNode {
    pub(super) name: Token,
    pub(super) positions: Vec<RingNumber>,
}

/// A mechanism of the store that a `with` line turns on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mechanism {
    ReadRepair,
    BlockingReadRepair,
    SloppyQuorum,
    HintedHandoff,
    /// Hinted handoff in which the coordinator keeps the hints, and not a fallback node.
    CoordinatorHints,
    /// The time for which tombstones are kept.
    TombstoneGrace(Duration),
    LastWriteWins,
    /// Linearizable registers.
    Registers,
    VectorClocks,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fault {
    Crash,
    Restart,
    Wipe,
}

impl Statement {
    /// Returns the key that the statement names, if any.
    pub(super) fn key(&self) -> Option<&Token> {
        match self {
            Self::Request(request) => Some(&request.key),
            Self::StartingValue { key, .. }
            | Self::KeyOnNodes { key, .. }
            | Self::KeyAtPosition { key, .. }
            | Self::KeyType { key, .. }
            | Self::Show(key)
            | Self::ShowClocks(key) => Some(key),
            _ => None,
        }
    }

    /// Lists the names of existing nodes or people that the statement uses.
    pub(super) fn node_names(&self) -> Vec<&Token> {
        match self {
            Self::Request(request) => {
                let listed = [&request.from, &request.only_to, &request.lost_to, &request.late_to];
                listed.into_iter().flatten().chain(&request.via).collect()
            }
            Self::Partition { sides, .. } => {
                sides.iter().flatten().filter(|name| !name.is_any_keyword(OTHERS)).collect()
            }
            Self::KeyOnNodes { nodes, .. } | Self::Fault(_, nodes) | Self::Deliver(nodes) => {
                nodes.iter().collect()
            }
            Self::Sync(node, peer) => vec![node, peer],
            _ => Vec::new(),
        }
    }

    /// Lists the starting values that the statement sets, as pairs of key and value.
    pub(super) fn starting_values(&self) -> Vec<(&Token, &Token)> {
        match self {
            Self::StartingValue { key, value } => vec![(key, value)],
            Self::KeyType { key, values, .. } => values.iter().map(|value| (key, value)).collect(),
            _ => Vec::new(),
        }
    }

    /// Whether the statement is allowed only in the setup, before the first action.
    pub(super) const fn is_setup(&self) -> bool {
        matches!(
            self,
            Self::Format
                | Self::Title(_)
                | Self::Nodes(_)
                | Self::Ring(_)
                | Self::With(_)
                | Self::StartingValue { .. }
                | Self::KeyOnNodes { .. }
                | Self::KeyAtPosition { .. }
                | Self::KeyType { .. }
        )
    }
}

impl ParsedLine {
    /// Builds an error at the line's first word.
    pub(super) fn error(
        &self,
        reason: impl Into<String>,
        sample: impl Into<String>,
    ) -> ExampleError {
        self.line.error(&self.line.tokens[0], reason, sample)
    }

    /// Builds the error for a line that the cluster cannot run. `reason` is given in lower case and without a full
    /// stop, and is turned into a sentence.
    pub(super) fn run_error(&self, reason: &str) -> ExampleError {
        let reason = format!("{}.", capitalised(reason));
        ExampleError { suggestion: Suggestion::Nothing, ..self.error(reason, "") }
    }
}

/// Parses a line that has the form of the manual, and no expected answer.
pub(super) fn parse(line: Line) -> Result<ParsedLine, ExampleError> {
    let mut tokens = line.tokens.as_slice();
    let question_mark_and_rest =
        tokens.split_last().filter(|(last, _)| last.kind == TokenKind::Question);
    if let Some((_, before)) = question_mark_and_rest {
        tokens = before;
    }
    if line.tokens.is_empty() {
        let reason = text!("This line has no statement.").to_owned();
        return Err(ExampleError {
            line: line.number,
            word: String::new(),
            reason,
            suggestion: Suggestion::Nothing,
        });
    }
    let mut cursor = TokenCursor::new(&line, tokens);
    // In `meanwhile = v1`, the word is a key and not a keyword.
    let meanwhile =
        if cursor.is_assignment() { None } else { cursor.take_any_keyword("meanwhile") };
    if meanwhile.is_some() {
        cursor.skip_separators();
    }
    let statement = parse_statement(&mut cursor)?;
    cursor.expect_end()?;
    if let Some((question_mark, _)) = question_mark_and_rest
        && !matches!(
            statement,
            Statement::Request(_)
                | Statement::Retry(_)
                | Statement::Show(_)
                | Statement::ShowClocks(_)
        )
    {
        return Err(line.error_with_correction(
            question_mark,
            text!("Only a request or “show” has an answer to guess."),
            "",
        ));
    }
    if let Some(word) = meanwhile
        && statement.is_setup()
    {
        return Err(line.error(
            word,
            text!("Only an action can happen meanwhile."),
            "meanwhile Ann writes x = v1",
        ));
    }
    let is_meanwhile = meanwhile.is_some();
    let is_question = question_mark_and_rest.is_some();
    Ok(ParsedLine {
        line,
        statement,
        is_meanwhile,
        is_question,
        expected: None,
        is_rewritten: false,
    })
}

fn parse_statement(cursor: &mut TokenCursor<'_>) -> Result<Statement, ExampleError> {
    let Some(first_word) = cursor.peek(0).filter(|token| token.is_text()) else {
        return Err(cursor.error(text!("A line begins with a person, a key or a keyword.")));
    };
    if cursor.is_assignment() {
        return if first_word.is_any_keyword("n r w") {
            parse_quorum_sizes(cursor)
        } else {
            parse_starting_value(cursor)
        };
    }
    if let Some((keyword, sample)) = keyword_and_sample(first_word) {
        cursor.sample_line = sample;
        cursor.skip();
        return parse_keyword_statement(cursor, keyword);
    }
    let second_word = cursor.peek(1);
    if let Some(verb) = second_word
        && let Some(operation) = request::operation_for_verb(verb)
    {
        // Skip the person and the verb.
        cursor.skip();
        cursor.skip();
        let request = request::parse(cursor, first_word.clone(), verb, operation)?;
        return Ok(Statement::Request(Box::new(request)));
    }
    if second_word.is_some_and(|token| token.is_any_keyword("is"))
        && (cursor.peek(2).is_some_and(|token| token.is_any_keyword("a"))
            || cursor.line.tokens.iter().skip(2).any(|token| token.is_any_keyword("counter set")))
    {
        return parse_key_type(cursor);
    }
    // The remaining statements are `x on A B C`, `x at 14` and `Ann retries`.
    if second_word.is_some_and(|token| token.is_any_keyword("retries retry on at")) {
        cursor.sample_line = "x on A B C";
        let subject = if second_word.is_some_and(|token| token.is_any_keyword("on at")) {
            cursor.take_key()?
        } else {
            // The subject is a person, whose name is read like the name of a node.
            cursor.take_node_name()?
        };
        return Ok(if cursor.take_any_keyword("on").is_some() {
            Statement::KeyOnNodes { key: subject, nodes: cursor.take_node_names()? }
        } else if cursor.take_any_keyword("at").is_some() {
            cursor.sample_line = "x at 14";
            Statement::KeyAtPosition { key: subject, position: cursor.take_ring_number()? }
        } else {
            // Skip the word "retries".
            cursor.skip();
            Statement::Retry(subject)
        });
    }
    Err(unknown_statement_error(cursor, first_word))
}

fn parse_keyword_statement(
    cursor: &mut TokenCursor<'_>,
    keyword: &str,
) -> Result<Statement, ExampleError> {
    Ok(match keyword {
        "title" => Statement::Title(cursor.take_text(text!("The title is missing."))?.text),
        "format" => {
            let format = cursor.take_number()?;
            if format.value != FORMAT {
                let reason = text!("This version of Ringside reads examples of format {FORMAT}.");
                return Err(cursor.line.error(&format.token, reason, cursor.sample_line));
            }
            Statement::Format
        }
        "nodes" => {
            let mut nodes = Vec::new();
            while nodes.is_empty() || cursor.peek(0).is_some_and(Token::is_text) {
                nodes.push(parse_new_node(cursor, "nodes A at 10, B at 40")?);
                cursor.skip_separators();
            }
            Statement::Nodes(nodes)
        }
        "ring" => Statement::Ring(cursor.take_number()?),
        "with" => Statement::With(parse_mechanisms(cursor)?),
        "partition" => {
            let mut sides = vec![cursor.take_node_names()?];
            while cursor.take_punctuation(TokenKind::Bar) {
                sides.push(cursor.take_node_names()?);
            }
            if sides.len() == 1 {
                return Err(cursor.error(text!("A partition needs a “|” between its sides.")));
            }
            Statement::Partition { sides, is_added: false }
        }
        "isolate" => Statement::Partition {
            sides: vec![Vec::new(), cursor.take_node_names()?],
            is_added: true,
        },
        "heal" => Statement::Heal,
        "crash" => Statement::Fault(Fault::Crash, cursor.take_node_names()?),
        "restart" => Statement::Fault(Fault::Restart, cursor.take_node_names()?),
        "wipe" => Statement::Fault(Fault::Wipe, cursor.take_node_names()?),
        "join" => Statement::Join(parse_new_node(cursor, "join F at 25")?),
        "leave" => Statement::Leave(cursor.take_node_name()?),
        "clock" => Statement::Clock(cursor.take_node_name()?, cursor.take_time()?),
        "deliver" if cursor.take_any_keyword("hints hint").is_some() => Statement::DeliverHints,
        "deliver" if cursor.take_any_keyword("to").is_some() || cursor.peek(0).is_some() => {
            Statement::Deliver(cursor.take_node_names()?)
        }
        "deliver" => Statement::Deliver(Vec::new()),
        "sync" => {
            let first_node = cursor.take_node_name()?;
            cursor.skip_separators();
            cursor.take_any_keyword("with");
            Statement::Sync(first_node, cursor.take_node_name()?)
        }
        "wait" => Statement::Wait(cursor.take_duration()?),
        "show" => parse_show(cursor)?,
        other => unreachable!("{other} is a keyword, but has no parser"),
    })
}

/// Parses `likes is a counter` or `cart is a set with milk, eggs`.
fn parse_key_type(cursor: &mut TokenCursor<'_>) -> Result<Statement, ExampleError> {
    cursor.sample_line = "cart is a set with milk, eggs";
    let key = cursor.take_key()?;
    // Skip the word "is". The "a" after it is optional.
    cursor.skip();
    cursor.take_any_keyword("a");
    let Some(type_word) = cursor.take_any_keyword("counter set") else {
        return Err(cursor
            .unsupported_feature_error()
            .unwrap_or_else(|| cursor.error(text!("A key can be a counter or a set."))));
    };
    let data_type = if type_word.is_any_keyword("set") { DataType::Set } else { DataType::Counter };
    let mut values = Vec::new();
    if cursor.take_any_keyword("with").is_some() {
        // A counter has exactly one starting value, and a set has one or more.
        while values.is_empty() || (data_type == DataType::Set && cursor.peek(0).is_some()) {
            values.push(
                cursor.take_text(text!("The value is missing. A value with a # needs quotes."))?,
            );
            cursor.skip_separators();
        }
    }
    Ok(Statement::KeyType { key, data_type, values })
}

/// Parses the text after "show": `x`, `x with clocks` or `clocks of x`.
fn parse_show(cursor: &mut TokenCursor<'_>) -> Result<Statement, ExampleError> {
    const CLOCK_KEYWORDS: &str = "clocks clock timestamps";
    if cursor.peek(1).is_some() && cursor.take_any_keyword(CLOCK_KEYWORDS).is_some() {
        cursor.take_any_keyword("of");
        return Ok(Statement::ShowClocks(cursor.take_key()?));
    }
    let key = cursor.take_key()?;
    if cursor.take_any_keyword("with").is_none() {
        return Ok(Statement::Show(key));
    }
    cursor.sample_line = "show x with clocks";
    cursor
        .take_any_keyword(CLOCK_KEYWORDS)
        .ok_or_else(|| cursor.unexpected_word_error(CLOCK_KEYWORDS))?;
    Ok(Statement::ShowClocks(key))
}

fn parse_new_node(
    cursor: &mut TokenCursor<'_>,
    sample_with_position: &'static str,
) -> Result<NewNode, ExampleError> {
    let name = cursor.take_node_name()?;
    let mut positions = Vec::new();
    if cursor.take_any_keyword("at").is_some() {
        cursor.sample_line = sample_with_position;
        positions.push(cursor.take_ring_number()?);
        cursor.skip_separators();
        // In `1 at 8 and 2 at 20`, the 2 is the name of the next node.
        while cursor.peek(0).is_some_and(Token::is_number)
            && !cursor.peek(1).is_some_and(|next| next.is_any_keyword("at"))
        {
            positions.push(cursor.take_ring_number()?);
            cursor.skip_separators();
        }
    }
    Ok(NewNode { name, positions })
}

fn parse_quorum_sizes(cursor: &mut TokenCursor<'_>) -> Result<Statement, ExampleError> {
    cursor.sample_line = "N=3 R=2 W=2";
    let mut sizes = [None, None, None];
    while cursor.is_assignment()
        && let Some(letter) = cursor.take_any_keyword("n r w")
    {
        cursor.take_punctuation(TokenKind::Equals);
        // The index is 0 for N, 1 for R and 2 for W.
        let index =
            usize::from(letter.is_any_keyword("r")) + 2 * usize::from(letter.is_any_keyword("w"));
        if sizes[index].replace(cursor.take_number()?).is_some() {
            return Err(cursor.line.error(
                letter,
                text!("This clause appears twice in the line."),
                cursor.sample_line,
            ));
        }
        cursor.skip_separators();
    }
    Ok(Statement::QuorumSizes(sizes))
}

fn parse_starting_value(cursor: &mut TokenCursor<'_>) -> Result<Statement, ExampleError> {
    cursor.sample_line = "x = v0";
    let key = cursor.take_key()?;
    let value = cursor.take_value()?;
    if let Some(word) = cursor.peek(0).filter(|word| word.is_any_keyword("on"))
        && cursor.peek(1).is_some()
    {
        let reason = text!(
            "A starting value is on all replicas. To store a value on some of them, let a write reach only those."
        );
        return Err(cursor.line.error(word, reason, "Ann writes x = v1, only to A, W=1"));
    }
    // Words after the value usually mean that quotes are missing, as in `x = hello world`. The exception is a line with
    // two statements, such as `x = 1, y = 2`. `parse` reports that mistake when it checks for the end of the line.
    let has_another_key =
        cursor.line.tokens.iter().filter(|token| token.kind == TokenKind::Equals).count() > 1;
    if cursor.peek(0).is_some() && !has_another_key {
        return Err(cursor.missing_quotes_error(&value));
    }
    Ok(Statement::StartingValue { key, value })
}

/// Parses the mechanisms after "with". A mechanism's name may be hyphenated or plural.
fn parse_mechanisms(cursor: &mut TokenCursor<'_>) -> Result<Vec<Mechanism>, ExampleError> {
    let normalize =
        |text: &str| text.to_lowercase().replace([' ', '-'], "").trim_end_matches('s').to_owned();
    let mut mechanisms = Vec::new();
    while mechanisms.is_empty() || cursor.peek(0).is_some() {
        // Look for an unsupported feature now, before its name is consumed. The error is used only if no mechanism
        // matches.
        let unsupported_error = cursor.unsupported_feature_error();
        let mut phrase = cursor.take_text(text!("The name of a mechanism is missing."))?;
        let find_mechanism = |phrase: &Token| {
            MECHANISMS.into_iter().find(|(name, _)| normalize(name) == normalize(&phrase.text))
        };
        // A name can have several words, so extend the phrase one word at a time until it matches.
        while find_mechanism(&phrase).is_none()
            && let Some(next) =
                cursor.take_if(|token| token.is_text() && !token.is_any_keyword("and"))
        {
            phrase.text = format!("{} {}", phrase.text, next.text);
            phrase.end = next.end;
        }
        let Some((_, mechanism)) = find_mechanism(&phrase) else {
            if normalize(&phrase.text).starts_with("antientropy")
                || normalize(&phrase.text).starts_with("merkle")
            {
                let reason = text!(
                    "In an example, a Merkle exchange happens only where a “sync” \
                         line asks for it."
                );
                return Err(cursor.line.error(&phrase, reason, "sync A B"));
            }
            let reason = text!(
                "The mechanisms are read repair, blocking read repair, sloppy quorum, hinted handoff, hints at the coordinator, tombstones kept for a time, last write wins and linearizable registers."
            );
            return Err(unsupported_error.unwrap_or_else(|| {
                match closest_match(&phrase.text, &MECHANISMS.map(|(name, _)| name)) {
                    Some(name) => cursor.line.error_with_correction(&phrase, reason, name),
                    None => cursor.line.error(&phrase, reason, cursor.sample_line),
                }
            }));
        };
        mechanisms.push(match mechanism {
            Mechanism::TombstoneGrace(_) => {
                cursor.sample_line = "with tombstones kept for 10 days";
                cursor.take_any_keyword("of");
                Mechanism::TombstoneGrace(cursor.take_duration()?)
            }
            other => other,
        });
        cursor.skip_separators();
    }
    Ok(mechanisms)
}
