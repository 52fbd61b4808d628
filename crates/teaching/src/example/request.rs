//! Parses the request lines of a typed example, such as `Ann writes x = v1 via C, lost to A`.
//!
//! After its key and value, a request can have clauses, such as `via C` and `lost to A`. A `Token` is a word of the
//! line. A set of alternative keywords is written as one space-separated string, such as `"via through"`. An *update*
//! is an operation on a counter or a set: add, subtract or remove.

use ringside_language::text;
use ringside_store::Operation;

use super::cursor::{Number, TokenCursor};
use super::error::{ExampleError, closest_match};
use super::forms::request_sample;
use super::line::{Token, TokenKind};

/// The verbs of a write whose key always comes first: `sets x to 5`.
const SET_VERBS: &str = "sets set";
const WRITE_VERBS: &str = "writes write puts put";
const READ_VERBS: &str = "reads read gets get";
const DELETE_VERBS: &str = "deletes delete";
/// The words that begin a clause.
const CLAUSE_KEYWORDS: &str = "via only from lost late reply";

/// How a request says which word is its key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Wording {
    /// The form of the line leaves no doubt, as in `writes x = 5`, `sets x to 5` and `reads x`.
    Explicit,
    /// `writes a to b`, in which either word can be the key. The module `write_order` decides.
    To,
}

/// A parsed request. Its person, key and nodes are still words, which have not been checked against the cluster.
#[derive(Debug)]
pub(super) struct Request {
    pub(super) person: Token,
    pub(super) operation: Operation,
    pub(super) key: Token,
    /// The value of a write, the amount for a counter, or the member for a set. It is `None` for a read or a delete.
    pub(super) value: Option<Token>,
    pub(super) wording: Wording,
    /// The coordinator, if the line names one with `via C`.
    pub(super) via: Option<Token>,
    /// The replicas that answer a read first: `from A B`.
    pub(super) from: Vec<Token>,
    /// Whether the line says `only from`, so that the messages to all other replicas are lost.
    pub(super) is_only_from: bool,
    /// The only replicas that the request reaches: `only to A B`.
    pub(super) only_to: Vec<Token>,
    /// The replicas whose messages are lost: `lost to A B`.
    pub(super) lost_to: Vec<Token>,
    /// The replicas whose messages are held back until a `deliver` line: `late to A B`.
    pub(super) late_to: Vec<Token>,
    /// Whether the request runs, but the person gets no answer: `reply lost`.
    pub(super) is_reply_lost: bool,
    /// The R or W for this request alone: `R=1`.
    pub(super) quorum_size: Option<RequestQuorum>,
}

/// The R or W of one request.
#[derive(Debug)]
pub(super) enum RequestQuorum {
    /// `R=1`
    Size(Number),
    /// `R=quorum`, a majority of N.
    Majority,
    /// `R=all`
    All,
}

/// Returns the operation that `verb` names, or `None` if it is not a known verb.
pub(super) fn operation_for_verb(verb: &Token) -> Option<Operation> {
    let verbs = [
        (WRITE_VERBS, Operation::Put),
        (SET_VERBS, Operation::Put),
        (READ_VERBS, Operation::Get),
        (DELETE_VERBS, Operation::Delete),
        ("adds add", Operation::Add),
        ("subtracts subtract", Operation::Subtract),
        ("removes remove", Operation::Remove),
    ];
    verbs
        .into_iter()
        .find(|(spellings, _)| verb.is_any_keyword(spellings))
        .map(|(_, operation)| operation)
}

/// Parses the part of a request that follows the verb.
pub(super) fn parse(
    cursor: &mut TokenCursor<'_>,
    person: Token,
    verb: &Token,
    operation: Operation,
) -> Result<Request, ExampleError> {
    // Error messages show `sample_line` to the user as an example of a valid line.
    cursor.sample_line = request_sample(operation);
    let has_to = verb.is_any_keyword(WRITE_VERBS)
        && cursor.peek(1).is_some_and(|token| token.is_any_keyword("to"));
    let (key, value) = if has_to {
        (cursor.take_text(text!("The key is missing."))?, Some(cursor.take_value()?))
    } else if operation.is_update() {
        parse_update(cursor, operation)?
    } else {
        parse_key_and_value(cursor, operation)?
    };
    let mut request = Request {
        person,
        operation,
        key,
        value,
        wording: if has_to { Wording::To } else { Wording::Explicit },
        via: None,
        from: Vec::new(),
        is_only_from: false,
        only_to: Vec::new(),
        lost_to: Vec::new(),
        late_to: Vec::new(),
        is_reply_lost: false,
        quorum_size: None,
    };
    let mut is_first_clause = true;
    loop {
        cursor.skip_separators();
        let Some(next_word) = cursor.peek(0) else { return Ok(request) };
        if !parse_clause(cursor, &mut request)? {
            // If an unknown word directly follows the value of a write, as in `x = hello world`, the user has probably
            // left out the quotes. But if the unknown word resembles a clause keyword, report a misspelt keyword.
            let is_misspelt =
                closest_match(&next_word.text, &CLAUSE_KEYWORDS.split(' ').collect::<Vec<_>>())
                    .is_some();
            // After "to", the word may be the key.
            let follows_value = is_first_clause && !has_to && !operation.is_update();
            return Err(match &request.value {
                Some(value) if follows_value && !is_misspelt => cursor
                    .unsupported_feature_error()
                    .unwrap_or_else(|| cursor.missing_quotes_error(value)),
                _ => cursor.unexpected_word_error(CLAUSE_KEYWORDS),
            });
        }
        is_first_clause = false;
    }
}

/// Parses `x`, or `x = v1` for a write.
fn parse_key_and_value(
    cursor: &mut TokenCursor<'_>,
    operation: Operation,
) -> Result<(Token, Option<Token>), ExampleError> {
    let key = cursor.take_key()?;
    if let Some(sign) = cursor
        .peek(0)
        .filter(|token| token.kind == TokenKind::Equals && operation != Operation::Put)
    {
        // The suggested fix deletes the equals sign and the value after it.
        let end = cursor.peek(1).map_or(sign.end, |value| value.end);
        let reason = text!("Only a write has a value. The store supplies the answer to a read.");
        return Err(cursor.line.error_with_correction(&Token { end, ..sign.clone() }, reason, ""));
    }
    // In `writes 5 x`, the number is probably the value, so an equals sign after it would not be a correction.
    let has_equals_or_to = cursor
        .peek(0)
        .is_some_and(|token| token.kind == TokenKind::Equals || token.is_any_keyword("to"));
    if operation == Operation::Put && key.is_number() && !has_equals_or_to {
        return Err(cursor.error(text!("A key needs “=” and a value.")));
    }
    Ok((key, (operation == Operation::Put).then(|| cursor.take_value()).transpose()?))
}

/// Parses the operands of an update of a counter or a set: `2 to likes` or `milk from cart`. Returns the key and the
/// amount or member.
fn parse_update(
    cursor: &mut TokenCursor<'_>,
    operation: Operation,
) -> Result<(Token, Option<Token>), ExampleError> {
    let reason = text!("An update names one amount or member, and then the key.");
    let value = cursor.take_text(reason)?;
    cursor
        .take_any_keyword(if operation == Operation::Add { "to" } else { "from" })
        .ok_or_else(|| cursor.error(reason))?;
    Ok((cursor.take_key()?, Some(value)))
}

/// Parses one clause into `request`. Returns `false` if the next word does not begin a clause.
fn parse_clause(cursor: &mut TokenCursor<'_>, request: &mut Request) -> Result<bool, ExampleError> {
    let line = cursor.line;
    let is_read = request.operation == Operation::Get;
    let duplicate_error = |word: &Token| {
        line.error(word, text!("This clause appears twice in the line."), "Ann reads x via A, R=2")
    };
    if let Some(word) = cursor.take_any_keyword("via through") {
        if request.via.replace(cursor.take_node_name()?).is_some() {
            return Err(duplicate_error(word));
        }
    } else if let Some(word) = cursor.take_any_keyword("from only") {
        parse_from_or_only(cursor, request, word)?;
    } else if let Some(word) = cursor.take_any_keyword("lost late") {
        if cursor.take_any_keyword("to").is_none() {
            return Err(line.error_with_correction(
                word,
                text!("This word needs “to” and the replicas."),
                &format!("{} to", word.text),
            ));
        }
        let listed_replicas =
            if word.is_any_keyword("lost") { &mut request.lost_to } else { &mut request.late_to };
        listed_replicas.extend(cursor.take_node_names()?);
    } else if cursor.take_any_keyword("reply").is_some() {
        cursor.sample_line = "Ann writes x = v1, reply lost";
        // The word "is" is optional: `reply is lost`.
        cursor.take_any_keyword("is");
        cursor.take_any_keyword("lost").ok_or_else(|| cursor.unexpected_word_error("lost"))?;
        request.is_reply_lost = true;
    } else if cursor.is_assignment()
        && let Some(letter) = cursor.take_any_keyword("n r w")
    {
        let allowed_letter = if is_read { "R" } else { "W" };
        if !letter.is_any_keyword(allowed_letter) {
            return Err(line.error(
                letter,
                text!("A read can set only its R, and a write only its W."),
                if is_read { "Ann reads x, R=1" } else { "Ann writes x = v1, W=1" },
            ));
        }
        cursor.take_punctuation(TokenKind::Equals);
        if request.quorum_size.replace(parse_quorum(cursor)?).is_some() {
            return Err(duplicate_error(letter));
        }
    } else {
        return Ok(false);
    }
    Ok(true)
}

fn parse_quorum(cursor: &mut TokenCursor<'_>) -> Result<RequestQuorum, ExampleError> {
    Ok(if cursor.take_any_keyword("quorum majority").is_some() {
        RequestQuorum::Majority
    } else if cursor.take_any_keyword("all n").is_some() {
        RequestQuorum::All
    } else if let Some((token, value)) = ["one", "two", "three"]
        .iter()
        .zip(1..)
        .find_map(|(level, value)| Some((cursor.take_any_keyword(level)?, value)))
    {
        RequestQuorum::Size(Number { value, token: token.clone() })
    } else {
        RequestQuorum::Size(cursor.take_number()?)
    })
}

/// Parses the rest of `from A`, `only to A`, or `only from A`, which can also be `from only A` or `from A only`. `word`
/// is the first word of the clause.
fn parse_from_or_only(
    cursor: &mut TokenCursor<'_>,
    request: &mut Request,
    word: &Token,
) -> Result<(), ExampleError> {
    let begins_with_only = word.is_any_keyword("only");
    if begins_with_only && cursor.take_any_keyword("to").is_some() {
        request.only_to.extend(cursor.take_node_names()?);
        return Ok(());
    }
    if request.operation != Operation::Get {
        let reason = text!("Only a read can choose which replicas answer first.");
        return Err(cursor.line.error(word, reason, "Ann writes x = v1, only to A"));
    }
    if begins_with_only {
        cursor.take_any_keyword("from").ok_or_else(|| cursor.unexpected_word_error("from"))?;
    }
    request.is_only_from |= begins_with_only || cursor.take_any_keyword("only").is_some();
    request.from.extend(cursor.take_node_names()?);
    request.is_only_from |= cursor.take_any_keyword("only").is_some();
    Ok(())
}
