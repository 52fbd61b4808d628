//! Selects some of a file's series by a tag.

use std::collections::BTreeSet;

use ringside_sorted::SortedSet;

use super::problem::LatencyProblem;

/// The series names that a tag selects. A tag selects the names that equal it, or whose metric equals it. If there are
/// none, it selects the names that contain it as a whole word, as `latency{dc="dc1"}` contains `dc1`. If the tag has
/// commas, a name must contain every part. Without a tag, all names are selected.
pub(super) struct Selection<'text> {
    names: Option<SortedSet<&'text str>>,
}

impl<'text> Selection<'text> {
    /// Selects some of the names.
    ///
    /// # Errors
    ///
    /// Lists the names if the tag selects none of them.
    pub(super) fn new(
        tag: Option<&str>,
        names: impl Iterator<Item = &'text str>,
    ) -> Result<Self, LatencyProblem> {
        let Some(tag) = tag else { return Ok(Self { names: None }) };
        let mut seen = BTreeSet::new();
        let all_names: Vec<&str> = names.filter(|name| seen.insert(*name)).collect();
        let exact_matches =
            all_names.iter().copied().filter(|name| *name == tag || metric(name) == tag);
        let mut names = SortedSet::from_unsorted(exact_matches);
        if names.is_empty() {
            let labelled = all_names.iter().filter(|name| name.contains('{'));
            let metrics = SortedSet::from_unsorted(labelled.map(|name| metric(name)));
            let matches_all_parts = |name: &&str| {
                let mut parts = tag.split(',').map(str::trim);
                parts.all(|part| {
                    if metrics.contains(part) { metric(name) == part } else { has_part(name, part) }
                })
            };
            names.extend(all_names.iter().copied().filter(matches_all_parts));
        }
        match (names.is_empty(), all_names.is_empty()) {
            (false, _) => Ok(Self { names: Some(names) }),
            (true, true) => Err(LatencyProblem::NoTags),
            (true, false) => Err(LatencyProblem::UnknownTag {
                tag: tag.to_owned(),
                known_tags: all_names.into_iter().map(str::to_owned).collect(),
            }),
        }
    }

    /// Whether a name is selected.
    pub(super) fn contains(&self, name: &str) -> bool {
        self.names.as_ref().is_none_or(|names| names.contains(name))
    }
}

/// Lists names without repetitions, in their order.
pub(super) fn distinct<'a>(names: impl Iterator<Item = &'a str>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    names.filter(|name| seen.insert(*name)).map(str::to_owned).collect()
}

/// Returns the problem that the series with these names cannot be summed.
pub(super) fn ambiguity<'a>(names: impl Iterator<Item = &'a str>) -> LatencyProblem {
    let names = distinct(names);
    match &names[..] {
        [name] => LatencyProblem::DuplicateSeries { name: name.clone() },
        _ => LatencyProblem::SeveralSeries(names),
    }
}

/// Returns a series name without its labels.
fn metric(name: &str) -> &str {
    name.split_once('{').map_or(name, |(metric, _)| metric)
}

/// Whether `part` occurs in `name` with no letter or digit directly before or after it.
fn has_part(name: &str, part: &str) -> bool {
    let is_boundary =
        |neighbour: Option<char>| neighbour.is_none_or(|character| !character.is_alphanumeric());
    name.match_indices(part).any(|(start, _)| {
        let before = &name[..start];
        let after = &name[start + part.len()..];
        !part.is_empty()
            && is_boundary(before.chars().next_back())
            && is_boundary(after.chars().next())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tag_selects_an_equal_name_or_those_that_have_it_as_a_part() {
        let names = ["read", "read-rt", "write-rt", "reads"];
        let selected = |tag: Option<&str>| {
            let selection = Selection::new(tag, names.into_iter());
            selection.map(|selection| {
                names.into_iter().filter(|name| selection.contains(name)).collect::<Vec<_>>()
            })
        };
        assert_eq!(selected(None), Ok(names.to_vec()));
        assert_eq!(selected(Some("read")), Ok(vec!["read"]));
        assert_eq!(selected(Some("rt")), Ok(vec!["read-rt", "write-rt"]));
        let error = selected(Some("scan")).expect_err("no such tag").to_string();
        assert_eq!(error, "there is no tag scan; the file has read, read-rt, write-rt, reads");
        assert!(selected(Some("")).is_err());
    }
}
