//! Finds the lines of a typed example that are accepted, but probably mean something else.

use std::collections::BTreeMap;

use ringside_language::text;
use ringside_store::Operation;

use super::cast::Cast;
use super::error::{Warning, closest_match, displayed_word};
use super::line::{Line, Token, TokenKind};
use super::number_warnings;
use super::request::{Request, Wording};
use super::ring::{has_typed_positions, placing_line};
use super::setup::first_action_index;
use super::statement::{NewNode, ParsedLine, Statement};

/// The maximum number of warnings for one text.
pub(super) const MAX_WARNINGS: usize = 10;

/// How the lines of an example use one key.
struct KeyUse<'script> {
    /// The line that first reads or writes the key, and the key as that line spells it.
    line: &'script Line,
    key: &'script Token,
    write_count: usize,
    is_read: bool,
}

/// The uses of all keys, indexed by the lowercase key.
type KeyUses<'script> = BTreeMap<String, KeyUse<'script>>;

/// Lists the warnings for an example.
pub(super) fn find(lines: &[ParsedLine], cast: &Cast) -> Vec<Warning> {
    let uses = key_uses(lines);
    let about_lines = lines.iter().flat_map(|parsed| {
        let about_statement = match &parsed.statement {
            Statement::Request(request) => about_person(&parsed.line, request)
                .or_else(|| about_write(&parsed.line, request, cast, &uses)),
            Statement::StartingValue { key, value } => {
                about_setting(&parsed.line, key, value, &uses)
                    .or_else(|| about_node_as_key(&parsed.line, [key, value], cast, &uses))
                    .or_else(|| about_braces(&parsed.line, value, lines))
            }
            Statement::Show(key) | Statement::ShowClocks(key) => {
                about_shown_key(&parsed.line, key, cast, &uses)
            }
            Statement::Nodes(nodes)
                if nodes[0].name.is_number() && !nodes.iter().all(|node| node.name.is_number()) =>
            {
                let reason = text!(
                    "This number is read as the name of a node. Give either the number of nodes or their names."
                );
                Some(parsed.line.warning(&nodes[0].name, reason))
            }
            Statement::Nodes(nodes) => about_verb_among_nodes(&parsed.line, nodes),
            _ => None,
        };
        let about_words = about_statement.or_else(|| about_names(parsed));
        [number_warnings::find(parsed, cast), about_words, about_comment(&parsed.line)]
            .into_iter()
            .flatten()
    });
    about_lines
        .chain(about_replaced_sizes(lines))
        .chain(about_numbers_as_names(lines, cast, &uses))
        .chain(about_mistyped_keys(&uses))
        .take(MAX_WARNINGS)
        .collect()
}

/// Warns about the first node, person, key or member of a set in a line that is no plain word.
fn about_names(ParsedLine { line, statement, .. }: &ParsedLine) -> Option<Warning> {
    // Quotes make any text a key or a member.
    let has_no_quotes = |token: &&Token| token.text.len() == token.end - token.start;
    let mut names = match statement {
        Statement::Nodes(nodes) => nodes.iter().map(|node| &node.name).collect(),
        Statement::Join(node) => vec![&node.name],
        Statement::Request(request) => vec![&request.person],
        Statement::KeyType { values, .. } => values.iter().filter(has_no_quotes).collect(),
        _ => Vec::new(),
    };
    names.extend(statement.key().filter(has_no_quotes));
    names.iter().find_map(|name| Warning::about_name(line.number, &line.text[name.start..name.end]))
}

/// Warns about an N, R or W that a later line of the setup replaces before it has had any effect.
fn about_replaced_sizes(lines: &[ParsedLine]) -> Vec<Warning> {
    let mut warnings = Vec::new();
    let mut earlier_sizes = [None; 3];
    for ParsedLine { line, statement, .. } in &lines[..first_action_index(lines)] {
        let Statement::QuorumSizes(sizes) = statement else { continue };
        for (index, letter) in ["N", "R", "W"].into_iter().enumerate() {
            let Some(size) = &sizes[index] else { continue };
            if let Some(earlier) = earlier_sizes[index].replace(size.value)
                && earlier != size.value
            {
                let reason = text!(
                    "This replaces {letter}={earlier} from the start. To change {letter} during the run, put a request such as “Ann writes x = v0” above this line."
                );
                warnings.push(line.warning(&size.token, reason));
            }
        }
    }
    warnings
}

/// Warns about each wrong clock that stamps no later write. This is not for a puzzle, whose player chooses the coordinators.
pub(super) fn about_idle_clocks(lines: &[ParsedLine]) -> Vec<Warning> {
    let reason = text!(
        "This clock stamps no write. A write gets its timestamp from the node after “via”, or else from its person. In Cassandra, the client usually stamps it."
    );
    let mut last_stamps = BTreeMap::new();
    let mut stampers_of_people = BTreeMap::new();
    for ParsedLine { line, statement, .. } in lines {
        let person = match statement {
            Statement::Request(request) if request.operation != Operation::Get => {
                stampers_of_people.insert(
                    request.person.lowercase(),
                    request.via.as_ref().unwrap_or(&request.person),
                );
                &request.person
            }
            Statement::Retry(person) => person,
            _ => continue,
        };
        last_stamps.extend(
            stampers_of_people
                .get(&person.lowercase())
                .map(|stamper| (stamper.lowercase(), line.number)),
        );
    }
    let warning = |ParsedLine { line, statement, .. }: &ParsedLine| {
        let Statement::Clock(name, skew) = statement else { return None };
        (skew.0 != 0 && last_stamps.get(&name.lowercase()) < Some(&line.number))
            .then(|| line.warning(name, reason))
    };
    lines.iter().filter_map(warning).take(MAX_WARNINGS).collect()
}

/// Warns about nodes and keys whose names are numbers, which an exercise means as their positions on the ring.
fn about_numbers_as_names(lines: &[ParsedLine], cast: &Cast, uses: &KeyUses<'_>) -> Vec<Warning> {
    let reason = |line: &str| {
        text!("This number is only a name. To make it a position on the ring, type “{line}”.")
    };
    if !has_typed_positions(lines) {
        let placing = placing_line(&cast.names.nodes[..cast.initial_node_count.into()]);
        let about_nodes = lines.iter().filter_map(|parsed| match &parsed.statement {
            Statement::Nodes(nodes) => {
                Some(parsed.line.warning(&nodes[0].name, reason(placing.as_ref()?)))
            }
            _ => None,
        });
        return about_nodes.collect();
    }
    let is_placed = |wanted: &Token| {
        lines.iter().any(|parsed| {
            matches!(&parsed.statement, Statement::KeyAtPosition { key, .. } | Statement::KeyOnNodes { key, .. }
                if key.text == wanted.text)
        })
    };
    uses.values()
        .filter_map(|KeyUse { line, key, .. }| {
            // The Chord paper calls the key at position 10 "K10".
            let after_k = key.text.strip_prefix('K').filter(|digits| digits.parse::<u64>().is_ok());
            let position = after_k.or(key.is_number().then_some(&key.text))?;
            (!is_placed(key))
                .then(|| line.warning(key, reason(&format!("{} at {position}", key.text))))
        })
        .collect()
}

/// Returns the reason for a warning about a `#` directly after a word.
pub(super) fn attached_comment_reason() -> &'static str {
    text!("The # after this word begins a comment, so the rest of the line is ignored.")
}

fn about_comment(line: &Line) -> Option<Warning> {
    let last = line.tokens.last()?;
    let advice = text!("A value with a # needs quotes.");
    (last.kind == TokenKind::Word && line.text[last.end..].starts_with('#'))
        .then(|| line.warning(last, format!("{} {advice}", attached_comment_reason())))
}

/// Warns about a line such as `nodes A and B crash`.
fn about_verb_among_nodes(line: &Line, nodes: &[NewNode]) -> Option<Warning> {
    let is_verb = |node: &&NewNode| node.name.is_any_keyword("are go fail crash sync recover come");
    let reason = text!(
        "This word is read as the name of a node, because a line that begins with “nodes” lists the nodes."
    );
    nodes.iter().find(is_verb).map(|node| line.warning(&node.name, reason))
}

/// Warns about a line such as `enable read repair`, which is a request of a person called "enable".
fn about_person(line: &Line, request: &Request) -> Option<Warning> {
    if request.key.has_arrow_inside() {
        return Some(line.warning(&request.key, text!("An arrow needs a space on each side.")));
    }
    if !request.person.is_any_keyword("enable disable use no without run trigger do set then now") {
        return None;
    }
    let mut reason = text!("This word is read as the name of a person.").to_owned();
    if request.key.is_any_keyword("repair") {
        let advice = text!("Read repair is off, unless the setup says “with read repair”.");
        reason = format!("{reason} {advice}");
    }
    Some(line.warning(&request.person, reason))
}

/// Warns about a line such as `RF = 3`, which gives a value to a key that nobody reads.
fn about_setting(line: &Line, key: &Token, value: &Token, uses: &KeyUses<'_>) -> Option<Warning> {
    const SETTINGS: &str = "rf nr nw replicas replication quorum nodes cl consistency";
    let setting = match key.lowercase().as_str() {
        _ if !value.is_number() => None,
        "rf" | "nodes" => Some(format!("{} {}", key.text, value.text)),
        "replicas" | "replication" | "replication_factor" | "n_val" => {
            Some(format!("N={}", value.text))
        }
        "gc_grace_seconds" => Some(format!("with tombstones kept for {} s", value.text)),
        _ => None,
    };
    let reason = match setting {
        Some(setting) => text!("This word is read as a key. For the setting, type “{setting}”."),
        None => text!(
            "This word is read as a key. A setting is a line such as “N=3 R=2 W=2”, “nodes 5” or “with read repair”."
        ).to_owned(),
    };
    let key_use = &uses[&key.lowercase()];
    // Other stores spell their settings like `gc_grace_seconds`, `writeQuorum` or `PW`.
    let is_spelt_like_setting =
        key.text.chars().skip(1).any(|letter| "_.".contains(letter) || letter.is_uppercase())
            && !key.text.contains(char::is_numeric);
    let is_setting =
        key.is_any_keyword(SETTINGS) || (is_spelt_like_setting && key_use.write_count == 1);
    (is_setting && !key_use.is_read).then(|| line.warning(key, reason))
}

/// Warns about a line such as `A = 10`, which is probably meant as the position of node A.
fn about_node_as_key(
    line: &Line,
    [key, value]: [&Token; 2],
    cast: &Cast,
    uses: &KeyUses<'_>,
) -> Option<Warning> {
    let reason = text!(
        "This word is read as a key, and not as the node. To place a node on the ring, type “nodes {node} at {position}”.",
        node = key.text,
        position = if value.is_number() { &value.text } else { "10" }
    );
    (cast.names.nodes.contains(&key.text) && !uses[&key.lowercase()].is_read)
        .then(|| line.warning(key, reason))
}

/// Warns about a line such as `cart = {milk, eggs}`, unless the example goes on to write whole values.
fn about_braces(line: &Line, value: &Token, lines: &[ParsedLine]) -> Option<Warning> {
    let writes_braces = |parsed: &ParsedLine| match &parsed.statement {
        Statement::Request(request) if let Some(written) = &request.value => {
            written.text.starts_with('{')
        }
        _ => false,
    };
    let reason = text!(
        "This is read as one ordinary value. A set whose members merge is declared with “cart is a set with milk, eggs”."
    );
    (line.text[value.start..].starts_with('{') && !lines.iter().any(writes_braces))
        .then(|| line.warning(value, reason))
}

/// Warns about a line such as `show all` or `show B`.
fn about_shown_key(line: &Line, key: &Token, cast: &Cast, uses: &KeyUses<'_>) -> Option<Warning> {
    const EVERYTHING: &str = "all everything state nodes replicas cluster values clocks hints ring";
    let is_doubtful = uses[&key.lowercase()].write_count == 0
        && (key.is_any_keyword(EVERYTHING) || cast.names.nodes.contains(&key.text));
    let reason = text!(
        "This word is read as a key. A line such as “show x” lists what each node holds of one key."
    );
    is_doubtful.then(|| line.warning(key, reason))
}

fn about_write(line: &Line, request: &Request, cast: &Cast, uses: &KeyUses<'_>) -> Option<Warning> {
    let value = request.value.as_ref().filter(|_| request.operation == Operation::Put)?;
    let key = &request.key;
    let word_after_to = if key.start > value.start { key } else { value };
    let names_node = request.wording != Wording::Explicit
        && word_after_to.kind == TokenKind::Word
        && cast.names.nodes.contains(&word_after_to.text)
        && !uses.get(&word_after_to.lowercase()).is_some_and(|key_use| key_use.is_read);
    if names_node {
        let reason =
            text!("This word is not read as a node here. Use “via” to choose the coordinator.");
        return Some(line.warning(word_after_to, reason));
    }
    let is_formula = value.kind == TokenKind::Word
        && value.text.split_once(['+', '-', '*']).is_some_and(|(left, right)| {
            left.to_lowercase() == key.lowercase() && right.parse::<u64>().is_ok()
        });
    let reason = text!("This value is stored as text. Only a counter can add or subtract.");
    is_formula.then(|| line.warning(value, reason))
}

fn key_uses(lines: &[ParsedLine]) -> KeyUses<'_> {
    let mut uses = KeyUses::new();
    for ParsedLine { line, statement, .. } in lines {
        let is_read = match statement {
            Statement::Request(request) => request.operation == Operation::Get,
            Statement::Show(_) | Statement::ShowClocks(_) => true,
            Statement::StartingValue { .. } | Statement::KeyType { .. } => false,
            _ => continue,
        };
        if let Some(key) = statement.key() {
            let unused = KeyUse { line, key, write_count: 0, is_read: false };
            let key_use = uses.entry(key.lowercase()).or_insert(unused);
            key_use.is_read |= is_read;
            key_use.write_count += usize::from(!is_read);
        }
    }
    uses
}

/// Warns about a key that nobody writes beside one that nobody reads, and about either beside a key of nearly its spelling.
fn about_mistyped_keys(uses: &KeyUses<'_>) -> impl Iterator<Item = Warning> {
    let is_unread = |key_use: &KeyUse<'_>| key_use.write_count == 1 && !key_use.is_read;
    let unread_keys: Vec<&str> = uses
        .values()
        .filter(|key_use| is_unread(key_use))
        .map(|key_use| key_use.key.text.as_str())
        .collect();
    let suspects =
        uses.iter().filter(move |(_, key_use)| key_use.write_count == 0 || is_unread(key_use));
    suspects.filter_map(move |(name, suspect)| {
        let reason = if suspect.write_count == 0 && let Some(first) = unread_keys.first() {
            misspelt_key_reason(closest_match(name, &unread_keys).unwrap_or(first))
        } else {
            let (_, meant) = uses.iter().find(|(other_name, other)| {
                let is_established = other.write_count > 0 && (!is_unread(other) || other.line.number < suspect.line.number);
                is_established && is_slip(name, other_name)
            })?;
            text!("This is another key than “{other}”. Check whether they are meant to be the same key.", other = displayed_word(&meant.key.text))
        };
        Some(suspect.line.warning(suspect.key, reason))
    })
}

/// Whether two keys differ by one slip of the finger. Keys that are meant to differ, such as `cart1` and `cart2`, or `book`
/// and `look`, are short, have digits, or differ at an end.
fn is_slip(key: &str, other: &str) -> bool {
    let has_same_letters =
        || key.len() == other.len() && key.chars().all(|letter| other.contains(letter));
    key.len() > 3
        && !key.contains(char::is_numeric)
        && strsim::osa_distance(key, other) == 1
        && (has_same_letters()
            || (key.chars().next() == other.chars().next()
                && key.chars().last() == other.chars().last()))
}

/// Returns the reason for a warning about a key that nobody writes. `unread_key` is a key that nobody reads.
pub(super) fn misspelt_key_reason(unread_key: &str) -> String {
    text!(
        "Nobody writes this key, and nobody reads “{other}”. Check whether they are meant to be the same key.",
        other = displayed_word(unread_key)
    )
}
