//! The forms of a typed example's lines: a sample of each, and the form that an invalid line most resembles.

use ringside_language::text;
use ringside_store::Operation;

use super::cursor::TokenCursor;
use super::error::{ExampleError, closest_match};
use super::line::{Line, Token, TokenKind};
use super::request::operation_for_verb;
use super::topics::{topic_error, topic_of};

/// The sample to show if a line resembles no form.
pub(super) const DEFAULT_SAMPLE: &str = "Ann writes x = v1";

/// The keywords that begin a statement, each with a sample line for error messages.
const KEYWORDS: [(&str, &str); 18] = [
    ("title", "title A quorum read"),
    ("format", "format 1"),
    ("nodes", "nodes A B C"),
    ("ring", "ring 64"),
    ("with", "with read repair"),
    ("partition", "partition A B | C"),
    ("isolate", "isolate C"),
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

/// If `word` begins a statement, returns its keyword and a sample line. The word may end in a colon.
pub(super) fn keyword_and_sample(word: &Token) -> Option<(&'static str, &'static str)> {
    let spelling = word.text.trim_suffix(':');
    KEYWORDS
        .into_iter()
        .find(|(keyword, _)| word.kind == TokenKind::Word && spelling.eq_ignore_ascii_case(keyword))
}

/// Returns a sample of a request.
pub(super) const fn request_sample(operation: Operation) -> &'static str {
    match operation {
        Operation::Put => "Ann writes x = v1 via A, lost to B",
        Operation::Get => "Ann reads x from A B",
        Operation::Delete => "Ann deletes x, lost to B",
        Operation::Add => "Ann adds 2 to likes",
        Operation::Subtract => "Ann subtracts 1 from likes",
        Operation::Remove => "Ann removes milk from cart",
    }
}

/// Returns a sample of the form that a line resembles, or `None` if it resembles no form.
pub(super) fn nearest_sample(line: &Line) -> Option<&'static str> {
    let mut tokens = line.tokens.iter().skip_while(|token| token.is_any_keyword("meanwhile"));
    let first = tokens.next()?;
    let second = tokens.next();
    if second.is_some_and(|token| token.kind == TokenKind::Equals) {
        return Some(if first.is_any_keyword("n r w") { "N=3 R=2 W=2" } else { "x = v0" });
    }
    if let Some((_, sample)) = keyword_and_sample(first) {
        return Some(sample);
    }
    if let Some(operation) = second.and_then(operation_for_verb) {
        return Some(request_sample(operation));
    }
    let by_second_word =
        [("on", "x on A B C"), ("at", "x at 14"), ("retries retry", "Ann retries")]
            .into_iter()
            .find(|(words, _)| second.is_some_and(|token| token.is_any_keyword(words)));
    by_second_word.map(|(_, sample)| sample).or_else(|| Some(topic_of(&line.tokens)?.0.sample))
}

/// Builds the error for a line whose first two words match no statement.
pub(super) fn unknown_statement_error(
    cursor: &TokenCursor<'_>,
    first_word: &Token,
) -> ExampleError {
    let line = cursor.line;
    let reason = text!("This word is not known here.");
    let mut keywords: Vec<&str> = KEYWORDS.iter().map(|(keyword, _)| *keyword).collect();
    if operation_for_verb(first_word).is_some() {
        // Suggest a person and the verb's third-person form: "write" becomes "Ann writes".
        let correction = format!("Ann {}s", first_word.text.to_lowercase().trim_end_matches('s'));
        return line.error_with_correction(
            first_word,
            text!("A request begins with the person who makes it."),
            &correction,
        );
    }
    let verbs = ["writes", "reads", "deletes", "retries", "adds", "subtracts", "removes"];
    if let Some(second_word) = cursor.peek(1)
        && let Some(verb) = closest_match(&second_word.text, &verbs)
    {
        return line.error_with_correction(second_word, reason, verb);
    }
    if let Some(error) =
        cursor.unsupported_feature_error().or_else(|| topic_error(line, &line.tokens))
    {
        return error;
    }
    if let Some(verb) = cursor.peek(1)
        && cursor.peek(3).is_some_and(|token| token.kind == TokenKind::Equals)
    {
        return line.error_with_correction(verb, reason, "writes");
    }
    keywords.push("meanwhile");
    if let Some(keyword) = closest_match(&first_word.text, &keywords) {
        return line.error_with_correction(first_word, reason, keyword);
    }
    if first_word.is_any_keyword("replicas") {
        let reason = text!(
            "One line names the nodes, and a line such as “N=4” sets the number of replicas."
        );
        return line.error_with_correction(first_word, reason, "nodes");
    }
    if first_word.is_any_keyword("servers") {
        return line.error_with_correction(first_word, reason, "nodes");
    }
    let reason = text!(
        "This line is not understood. Type a request, or a line that begins with a keyword such as crash, partition or show."
    );
    line.error(first_word, reason, nearest_sample(line).unwrap_or(DEFAULT_SAMPLE))
}
