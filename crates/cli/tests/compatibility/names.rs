//! The names in rules for other monitoring systems: metrics, records and alerts.

/// What a name of ours begins with, where it stands in an expression.
const OURS: [&str; 2] = ["ringside:", "ringside_"];

/// What stands before a name.
const LABELS: [&str; 2] = ["alert: ", " name: "];

/// Returns the names in the text of a rule file.
pub(crate) fn names(rules: &str) -> Vec<&str> {
    let mut names = Vec::new();
    let mut at = 0;
    while let Some(letter) = rules[at..].chars().next() {
        let length = length_at(rules, at);
        names.extend(length.map(|length| &rules[at..at + length]));
        at += length.unwrap_or(letter.len_utf8());
    }
    names
}

/// Returns the length of the name that begins at a place, if one does.
fn length_at(rules: &str, at: usize) -> Option<usize> {
    let (before, after) = rules.split_at(at);
    let is_in_word =
        before.ends_with(|character: char| character.is_alphanumeric() || character == '_');
    let own = OURS.iter().find_map(|start| after.strip_prefix(start)).filter(|_| !is_in_word);
    let is_of_name = |character: char| {
        character.is_ascii_lowercase()
            || character.is_ascii_digit()
            || matches!(character, '_' | ':')
    };
    let rest = own.map(|rest| rest.trim_start_matches(is_of_name));
    if let Some(rest) = rest.filter(|rest| Some(*rest) != own) {
        return Some(after.len() - rest.len());
    }
    let is_labelled = LABELS.iter().any(|label| before.ends_with(label));
    let length = after.find(char::is_whitespace).unwrap_or(after.len());
    (is_labelled && length > 0).then_some(length)
}

#[test]
fn names_are_found_in_expressions_and_after_their_labels() {
    let rules = "- alert: StaleReads\n  expr: sum(ringside:reads) / my_ringside:x\n  name: a.b\n";
    assert_eq!(names(rules), ["StaleReads", "ringside:reads", "a.b"]);
}
