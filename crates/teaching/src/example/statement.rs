//! The statements of a typed example, one for each line.

use ringside_lab::Duration;
use ringside_lab::crdt::DataType;
use ringside_lab::scenario::Skew;
use ringside_language::text;

use super::FORMAT;
use super::cursor::{Number, TokenCursor};
use super::error::{ExampleError, Suggestion, nearest};
use super::line::{Kind, Line, Token};
use super::request::{self, Request};

/// The keywords that begin a statement, each with a sample line for error messages.
const KEYWORDS: [(&str, &str); 17] = [
    ("title", "title A quorum read"),
    ("format", "format 1"),
    ("nodes", "nodes A B C"),
    ("ring", "ring 64"),
    ("with", "with read repair"),
    ("partition", "partition A B | C"),
    ("heal", "heal"),
    ("crash", "crash C"),
    ("restart", "restart C"),
    ("wipe", "wipe C"),
    ("join", "join F"),
    ("leave", "leave C"),
    ("clock", "clock B -1min"),
    ("deliver", "deliver"),
    ("sync", "sync A B"),
    ("wait", "wait 10s"),
    ("show", "show x"),
];

/// The accepted names of the mechanisms. Some mechanisms have several names.
const MECHANISMS: [(&str, Mechanism); 13] = [
    ("read repair", Mechanism::ReadRepair),
    ("blocking read repair", Mechanism::BlockingReadRepair),
    ("sloppy quorum", Mechanism::SloppyQuorum),
    ("hinted handoff", Mechanism::HintedHandoff),
    ("hints at the coordinator", Mechanism::CoordinatorHints),
    ("tombstones kept for", Mechanism::Grace(Duration::ZERO)),
    ("tombstone grace", Mechanism::Grace(Duration::ZERO)),
    ("gc grace", Mechanism::Grace(Duration::ZERO)),
    ("last write wins", Mechanism::LastWriteWins),
    ("last writer wins", Mechanism::LastWriteWins),
    ("lww", Mechanism::LastWriteWins),
    ("linearizable registers", Mechanism::Registers),
    ("vector clocks", Mechanism::VectorClocks),
];

/// A line with its statement.
#[derive(Debug)]
pub(super) struct Parsed {
    pub(super) line: Line,
    pub(super) statement: Statement,
    /// Whether the line begins with "meanwhile", and so starts together with the previous line.
    pub(super) is_meanwhile: bool,
    /// Whether the line ends with a question mark.
    pub(super) is_question: bool,
}

#[derive(Debug)]
pub(super) enum Statement {
    Format,
    Title(String),
    Nodes(Vec<NewNode>),
    Ring(Number),
    With(Vec<Mechanism>),
    Value {
        key: Token,
        value: Token,
    },
    On {
        key: Token,
        nodes: Vec<Token>,
    },
    At {
        key: Token,
        position: Number,
    },
    Type {
        key: Token,
        data_type: DataType,
        /// The initial members of a set, or the initial value of a counter.
        values: Vec<Token>,
    },
    /// N, R and W.
    Sizes([Option<Number>; 3]),
    Request(Box<Request>),
    Retry(Token),
    Partition(Vec<Vec<Token>>),
    Heal,
    Fault(Fault, Vec<Token>),
    Join(NewNode),
    Leave(Token),
    Clock(Token, Skew),
    Deliver(Vec<Token>),
    DeliverHints,
    Sync(Token, Token),
    Wait(Duration),
    Show(Token),
    ShowClocks(Token),
}

/// A node with the position of its token, if that is given.
#[derive(Clone, Debug)]
pub(super) struct NewNode {
    pub(super) name: Token,
    pub(super) at: Option<Number>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mechanism {
    ReadRepair,
    BlockingReadRepair,
    SloppyQuorum,
    HintedHandoff,
    CoordinatorHints,
    /// The time for which tombstones are kept.
    Grace(Duration),
    LastWriteWins,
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
    /// Lists the starting values that the statement sets, as pairs of key and value.
    pub(super) fn starting_values(&self) -> Vec<(&Token, &Token)> {
        match self {
            Self::Value { key, value } => vec![(key, value)],
            Self::Type { key, values, .. } => values.iter().map(|value| (key, value)).collect(),
            _ => Vec::new(),
        }
    }

    /// Whether the statement is part of the setup, and so must come before the first action.
    pub(super) const fn is_setup(&self) -> bool {
        matches!(
            self,
            Self::Format
                | Self::Title(_)
                | Self::Nodes(_)
                | Self::Ring(_)
                | Self::With(_)
                | Self::Value { .. }
                | Self::On { .. }
                | Self::At { .. }
                | Self::Type { .. }
        )
    }
}

impl Parsed {
    /// Builds an error at the line's first word.
    pub(super) fn error(
        &self,
        reason: impl Into<String>,
        sample: impl Into<String>,
    ) -> ExampleError {
        self.line.error(&self.line.tokens[0], reason, sample)
    }
}

/// Checks that the corrected line in an error parses. If it does not, suggests a sample line instead.
pub(super) fn with_valid_suggestion(mut error: ExampleError) -> ExampleError {
    if let Suggestion::Correction(corrected) = &error.suggestion {
        error.suggestion = match Line::read(error.line, corrected).and_then(parse) {
            Ok(_) => Suggestion::Correction(corrected.trim_end().to_owned()),
            Err(ExampleError { suggestion: sample @ Suggestion::Sample(_), .. }) => sample,
            Err(_) => Suggestion::Sample("Ann writes x = v1".to_owned()),
        };
    }
    error
}

/// Parses a line.
pub(super) fn parse(line: Line) -> Result<Parsed, ExampleError> {
    let mut tokens = line.tokens.as_slice();
    let question = tokens.split_last().filter(|(last, _)| last.kind == Kind::Question);
    if let Some((_, before)) = question {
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
    let meanwhile = if cursor.is_assignment() { None } else { cursor.keyword("meanwhile") };
    if meanwhile.is_some() {
        cursor.separators();
    }
    let statement = statement(&mut cursor)?;
    cursor.end()?;
    if let Some((mark, _)) = question
        && !matches!(
            statement,
            Statement::Request(_)
                | Statement::Retry(_)
                | Statement::Show(_)
                | Statement::ShowClocks(_)
        )
    {
        return Err(line.correct(
            mark,
            text!("Only a request or \u{201c}show\u{201d} has an answer to guess."),
            "",
        ));
    }
    if let Some(word) = meanwhile
        && statement.is_setup()
    {
        return Err(line.correct(word, text!("Only an action can happen meanwhile."), ""));
    }
    let is_meanwhile = meanwhile.is_some();
    let is_question = question.is_some();
    Ok(Parsed { line, statement, is_meanwhile, is_question })
}

fn statement(cursor: &mut TokenCursor<'_>) -> Result<Statement, ExampleError> {
    let Some(first) = cursor.peek(0).filter(|token| token.is_text()) else {
        return Err(cursor.error(text!("A line begins with a person, a key or a keyword.")));
    };
    if cursor.is_assignment() {
        return if first.is("n r w") { sizes(cursor) } else { starting_value(cursor) };
    }
    let spelling = first.text.strip_suffix(':').unwrap_or(&first.text);
    let keyword = KEYWORDS
        .into_iter()
        .find(|(keyword, _)| first.kind == Kind::Word && spelling.eq_ignore_ascii_case(keyword));
    if let Some((keyword, sample)) = keyword {
        cursor.sample = sample;
        cursor.skip();
        return after_keyword(cursor, keyword);
    }
    let second = cursor.peek(1);
    if let Some(operation) = second.and_then(request::operation) {
        cursor.skip();
        cursor.skip();
        return Ok(Statement::Request(Box::new(request::parse(cursor, first.clone(), operation)?)));
    }
    if second.is_some_and(|token| token.is("is"))
        && cursor.line.tokens.iter().skip(2).any(|token| token.is("a counter set"))
    {
        return declaration(cursor);
    }
    if second.is_some_and(|token| token.is("retries retry on at")) {
        cursor.sample = "x on A B C";
        let subject = if second.is_some_and(|token| token.is("on at")) {
            cursor.key()?
        } else {
            cursor.name()?
        };
        return Ok(if cursor.keyword("on").is_some() {
            Statement::On { key: subject, nodes: cursor.names()? }
        } else if cursor.keyword("at").is_some() {
            cursor.sample = "x at 14";
            Statement::At { key: subject, position: cursor.number()? }
        } else {
            cursor.skip();
            Statement::Retry(subject)
        });
    }
    Err(unknown_statement(cursor, first))
}

/// Builds the error for a line whose first two words match no statement.
fn unknown_statement(cursor: &mut TokenCursor<'_>, first: &Token) -> ExampleError {
    let line = cursor.line;
    let reason = text!("This word is not known here.");
    let mut keywords: Vec<&str> = KEYWORDS.iter().map(|(keyword, _)| *keyword).collect();
    if request::operation(first).is_some() {
        let verb = format!("Ann {}s", first.text.to_lowercase().trim_end_matches('s'));
        return line.correct(first, text!("A request begins with the person who makes it."), &verb);
    }
    if let Some(second) = cursor.peek(1) {
        if let Some(verb) = nearest(
            &second.text,
            &["writes", "reads", "deletes", "retries", "adds", "subtracts", "removes"],
        ) {
            return line.correct(second, reason, verb);
        }
        // The user may have written "C crashes" for "crash C".
        if let Some(keyword) = nearest(&second.text, &["crash", "restart", "join", "leave"]) {
            let both = Token { start: first.start, ..second.clone() };
            return line.correct(
                &both,
                text!("The keyword comes first."),
                &format!("{keyword} {}", first.text),
            );
        }
    }
    if let Some(error) = cursor.absent_feature() {
        return error;
    }
    if cursor.line.tokens.iter().any(|token| token.is("tombstone tombstones")) {
        let reason = text!("Tombstones are kept forever, unless the setup gives them a time.");
        return line.error(first, reason, "with tombstones kept for 10 days");
    }
    keywords.push("meanwhile");
    if let Some(keyword) = nearest(&first.text, &keywords) {
        return line.correct(first, reason, keyword);
    }
    if first.is("replicas servers node") {
        return line.correct(first, reason, "nodes");
    }
    if first.is("recover recovers revive") {
        return line.correct(first, reason, "restart");
    }
    if cursor.peek(1).is_some() {
        cursor.skip();
    }
    cursor.error(text!("A person writes, reads, deletes or retries. Any other line begins with a keyword, such as partition or show."))
}

fn after_keyword(cursor: &mut TokenCursor<'_>, keyword: &str) -> Result<Statement, ExampleError> {
    Ok(match keyword {
        "title" => Statement::Title(cursor.text(text!("The title is missing."))?.text),
        "format" => {
            let format = cursor.number()?;
            if format.value != FORMAT {
                let reason = text!("This version of Ringside reads examples of format {FORMAT}.");
                return Err(cursor.line.error(&format.token, reason, cursor.sample));
            }
            Statement::Format
        }
        "nodes" => {
            let mut nodes = Vec::new();
            while nodes.is_empty() || cursor.peek(0).is_some_and(Token::is_text) {
                nodes.push(new_node(cursor)?);
                cursor.separators();
            }
            Statement::Nodes(nodes)
        }
        "ring" => Statement::Ring(cursor.number()?),
        "with" => Statement::With(mechanisms(cursor)?),
        "partition" => {
            let mut sides = vec![cursor.names()?];
            while cursor.sign(Kind::Bar) {
                sides.push(cursor.names()?);
            }
            if sides.len() == 1 {
                return Err(
                    cursor.error(text!("A partition needs a \u{201c}|\u{201d} between its sides."))
                );
            }
            Statement::Partition(sides)
        }
        "heal" => Statement::Heal,
        "crash" => Statement::Fault(Fault::Crash, cursor.names()?),
        "restart" => Statement::Fault(Fault::Restart, cursor.names()?),
        "wipe" => Statement::Fault(Fault::Wipe, cursor.names()?),
        "join" => Statement::Join(new_node(cursor)?),
        "leave" => Statement::Leave(cursor.name()?),
        "clock" => Statement::Clock(cursor.name()?, cursor.time()?),
        "deliver" if cursor.keyword("hints hint").is_some() => Statement::DeliverHints,
        "deliver" if cursor.keyword("to").is_some() || cursor.peek(0).is_some() => {
            Statement::Deliver(cursor.names()?)
        }
        "deliver" => Statement::Deliver(Vec::new()),
        "sync" => {
            let first = cursor.name()?;
            cursor.separators();
            cursor.keyword("with");
            Statement::Sync(first, cursor.name()?)
        }
        "wait" => Statement::Wait(cursor.duration()?),
        "show" => show(cursor)?,
        other => unreachable!("{other} is among the keywords"),
    })
}

/// Parses `likes is a counter` or `cart is a set with milk, eggs`.
fn declaration(cursor: &mut TokenCursor<'_>) -> Result<Statement, ExampleError> {
    cursor.sample = "cart is a set with milk, eggs";
    let key = cursor.key()?;
    cursor.skip();
    cursor.keyword("a");
    let Some(kind) = cursor.keyword("counter set") else {
        return Err(cursor
            .absent_feature()
            .unwrap_or_else(|| cursor.error(text!("A key can be a counter or a set."))));
    };
    let data_type = if kind.is("set") { DataType::Set } else { DataType::Counter };
    let mut values = Vec::new();
    if cursor.keyword("with").is_some() {
        while values.is_empty() || (data_type == DataType::Set && cursor.peek(0).is_some()) {
            values
                .push(cursor.text(text!("The value is missing. A value with a # needs quotes."))?);
            cursor.separators();
        }
    }
    Ok(Statement::Type { key, data_type, values })
}

/// Parses the text after "show": `x`, `x with clocks` or `clocks of x`.
fn show(cursor: &mut TokenCursor<'_>) -> Result<Statement, ExampleError> {
    const CLOCKS: &str = "clocks clock timestamps";
    if cursor.peek(1).is_some() && cursor.keyword(CLOCKS).is_some() {
        cursor.keyword("of");
        return Ok(Statement::ShowClocks(cursor.key()?));
    }
    let key = cursor.key()?;
    if cursor.keyword("with").is_none() {
        return Ok(Statement::Show(key));
    }
    cursor.sample = "show x with clocks";
    cursor.keyword(CLOCKS).ok_or_else(|| cursor.unexpected(CLOCKS))?;
    Ok(Statement::ShowClocks(key))
}

fn new_node(cursor: &mut TokenCursor<'_>) -> Result<NewNode, ExampleError> {
    let name = cursor.name()?;
    let at = cursor.keyword("at").map(|_| cursor.number()).transpose()?;
    Ok(NewNode { name, at })
}

fn sizes(cursor: &mut TokenCursor<'_>) -> Result<Statement, ExampleError> {
    cursor.sample = "N=3 R=2 W=2";
    let mut sizes = [None, None, None];
    while cursor.is_assignment()
        && let Some(letter) = cursor.keyword("n r w")
    {
        cursor.sign(Kind::Equals);
        let index = usize::from(letter.is("r")) + 2 * usize::from(letter.is("w"));
        if sizes[index].replace(cursor.number()?).is_some() {
            return Err(cursor.line.error(
                letter,
                text!("This clause appears twice in the line."),
                cursor.sample,
            ));
        }
        cursor.separators();
    }
    Ok(Statement::Sizes(sizes))
}

fn starting_value(cursor: &mut TokenCursor<'_>) -> Result<Statement, ExampleError> {
    cursor.sample = "x = v0";
    let key = cursor.key()?;
    let value = cursor.value()?;
    let has_another_key =
        cursor.line.tokens.iter().filter(|token| token.kind == Kind::Equals).count() > 1;
    if cursor.peek(0).is_some() && !has_another_key {
        return Err(cursor.unquoted(&value));
    }
    Ok(Statement::Value { key, value })
}

/// Parses the mechanisms after "with". A mechanism's name may be hyphenated or plural.
fn mechanisms(cursor: &mut TokenCursor<'_>) -> Result<Vec<Mechanism>, ExampleError> {
    let letters =
        |text: &str| text.to_lowercase().replace([' ', '-'], "").trim_end_matches('s').to_owned();
    let mut found = Vec::new();
    while found.is_empty() || cursor.peek(0).is_some() {
        let absent = cursor.absent_feature();
        let mut phrase = cursor.text(text!("The name of a mechanism is missing."))?;
        let known = |phrase: &Token| {
            MECHANISMS.into_iter().find(|(name, _)| letters(name) == letters(&phrase.text))
        };
        while known(&phrase).is_none()
            && let Some(next) = cursor.take_if(|token| token.is_text() && !token.is("and"))
        {
            phrase.text = format!("{} {}", phrase.text, next.text);
            phrase.end = next.end;
        }
        let Some((_, mechanism)) = known(&phrase) else {
            if letters(&phrase.text).starts_with("antientropy")
                || letters(&phrase.text).starts_with("merkle")
            {
                let reason = text!(
                    "In an example, a Merkle exchange happens only where a \u{201c}sync\u{201d} \
                         line asks for it."
                );
                return Err(cursor.line.error(&phrase, reason, "sync A B"));
            }
            let reason = text!(
                "The mechanisms are read repair, blocking read repair, sloppy quorum, hinted handoff, hints at the coordinator, tombstones kept for a time, last write wins and linearizable registers."
            );
            return Err(absent.unwrap_or_else(|| {
                match nearest(&phrase.text, &MECHANISMS.map(|(name, _)| name)) {
                    Some(name) => cursor.line.correct(&phrase, reason, name),
                    None => cursor.line.error(&phrase, reason, cursor.sample),
                }
            }));
        };
        found.push(match mechanism {
            Mechanism::Grace(_) => {
                cursor.sample = "with tombstones kept for 10 days";
                cursor.keyword("of");
                Mechanism::Grace(cursor.duration()?)
            }
            other => other,
        });
        cursor.separators();
    }
    Ok(found)
}
