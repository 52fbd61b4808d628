//! The values that the app chooses for the user: the next value to write, and the merge of siblings.

use ringside_lab::story::opening::PROPOSED_VALUES;

/// What stands between the items of a list. Without the space, `1,000` would be a list.
const LIST_SEPARATOR: &str = ", ";
/// What stands between merged values that are no lists.
const MERGE_SEPARATOR: &str = "+";
/// The length in bytes up to which a proposal extends a list, so that the store still accepts it.
const MAX_EXTENDED_LENGTH: usize = 100;

/// What the shop of the lessons sells.
const GOODS: [&str; 7] = ["book", "pen", "milk", "eggs", "tea", "bread", "jam"];

/// Returns the value that the request form proposes after `value`: the next number, article of the shop, or colour.
pub(crate) fn proposed_after(value: &str) -> String {
    if let Ok(number) = value.parse::<u64>() {
        return number.wrapping_add(1).to_string();
    }
    let values = if GOODS.contains(&value) { &GOODS } else { &PROPOSED_VALUES };
    let next = values.iter().position(|other| *other == value).map_or(0, |index| index + 1);
    values[next % values.len()].to_owned()
}

/// Returns `proposal`, or else the first value after it that is not used. If all colours are, it returns one with a number.
/// A list gets another item.
pub(crate) fn unused_proposal(mut proposal: String, is_used: &dyn Fn(&str) -> bool) -> String {
    if let Some((_, last)) = proposal.rsplit_once(LIST_SEPARATOR)
        && proposal.len() <= MAX_EXTENDED_LENGTH
        && last.chars().all(|letter| letter.is_alphanumeric() || letter == ' ')
        && is_used(&proposal)
    {
        let with = |item: &str| format!("{proposal}{LIST_SEPARATOR}{item}");
        let is_taken = |item: &str| {
            proposal.split(LIST_SEPARATOR).any(|old| old == item) || is_used(&with(item))
        };
        return with(&unused_proposal(last.to_owned(), &is_taken));
    }
    let colours = PROPOSED_VALUES.len();
    let mut tries = 0;
    while is_used(&proposal) {
        proposal = match tries / colours {
            0 => proposed_after(&proposal),
            round => format!("{} {}", PROPOSED_VALUES[tries % colours], round + 1),
        };
        tries += 1;
    }
    proposal
}

/// Returns the value that the request form proposes first.
pub(crate) fn first_proposed() -> String {
    PROPOSED_VALUES[0].to_owned()
}

/// Merges the values of siblings. If any is a list, the result is their union. Otherwise `a+b` and `b+c` give `a+b+c`.
pub(crate) fn merge_values(values: &[&str]) -> String {
    for (open, close) in [('[', ']'), ('{', '}')] {
        let insides = values.iter().map(|value| value.strip_circumfix(open, close));
        if let Some(insides) = insides.collect::<Option<Vec<&str>>>() {
            return format!("{open}{}{close}", union(&insides, LIST_SEPARATOR));
        }
    }
    let has_list = values.iter().any(|value| value.contains(LIST_SEPARATOR));
    union(values, if has_list { LIST_SEPARATOR } else { MERGE_SEPARATOR })
}

fn union(values: &[&str], separator: &str) -> String {
    let mut items: Vec<&str> = Vec::new();
    for value in values {
        // The signs in `C++` and `+1` separate nothing.
        let is_whole = separator == MERGE_SEPARATOR && value.split(separator).any(str::is_empty);
        for item in value.splitn(if is_whole { 1 } else { usize::MAX }, separator) {
            if !item.is_empty() && !items.contains(&item) {
                items.push(item);
            }
        }
    }
    items.join(separator)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_colours_are_proposed_in_turn_and_never_run_out() {
        assert_eq!(
            PROPOSED_VALUES.map(proposed_after),
            ["yellow", "green", "violet", "orange", "pink", "teal", "blue"]
        );
        assert_eq!(unused_proposal("teal".to_owned(), &|value| value != "green"), "green");
        assert_eq!(
            unused_proposal(first_proposed(), &|value| PROPOSED_VALUES.contains(&value)),
            "blue 2"
        );
        assert_eq!(["milk", "12", "Austen"].map(proposed_after), ["eggs", "13", "blue"]);
    }

    #[test]
    fn only_lists_merge_into_a_union() {
        for (siblings, merged) in [
            (["milk", "milk, eggs, tea"], "milk, eggs, tea"),
            (["milk, eggs", "tea, milk"], "milk, eggs, tea"),
            (["[milk, eggs]", "[tea]"], "[milk, eggs, tea]"),
            (["", "milk, "], "milk"),
            (["1,000", "1,500"], "1,000+1,500"),
            (["a+b", "b+c"], "a+b+c"),
            (["Go", "C++"], "Go+C++"),
        ] {
            assert_eq!(merge_values(&siblings), merged);
        }
    }
}
