//! The words by which a search finds a run, with their usual synonyms and spellings.

use ringside_lab::{Command, Scenario};

/// Each row lists phrases that a search treats as equal. A phrase also matches the beginning of a longer word.
const SYNONYMS: [&[&str]; 23] = [
    &["rack", "zone"],
    &["throttl", "rate limit"],
    &["speculat", "hedg", "backup request"],
    &["data centre", "data center", "datacentre", "datacenter", "multi dc", "dc ", "region", "geo"],
    &["one way", "oneway", "asymmetric", "unidirectional"],
    &["partition", "split brain", "network split", "netsplit", "cap theorem", "cap "],
    &["last write wins", "last writer wins", "lww"],
    &["vector clock", "version vector", "vclock"],
    &["sibling", "conflict"],
    &["merkle", "hash tree", "anti entropy", "antientropy"],
    &["handoff", "hand off", "handover"],
    &["tombstone", "deletion", "delete"],
    &["comes back", "zombie", "resurrect"],
    &["linearizab", "linearisab", "strong consistency", "atomic"],
    &["stale", "outdated", "out of date", "eventual"],
    &["crash", "outage", "dies", "kill"],
    &["slow", "straggler", "lag"],
    &["gossip", "heartbeat", "failure detect"],
    &["join", "churn", "rebalanc", "bootstrap", "scale out", "scaling", "add a node", "add node"],
    &["leave", "decommission", "remove a node", "remove node"],
    &["token", "virtual node", "vnode", "consistent hashing", "shard"],
    &["expir", "ttl", "time to live"],
    &["skew", "drift", "ntp", "clock behind", "clock ahead"],
];

/// The text that a search is matched against.
#[derive(Debug)]
pub struct Keywords(String);

impl Keywords {
    /// Collects the words of a text, and all their synonyms.
    pub fn new(text: &str) -> Self {
        let words = normalised(text);
        let is_used = |phrase: &&str| words.contains(&format!(" {phrase}"));
        let synonyms: Vec<&str> =
            SYNONYMS.into_iter().filter(|row| row.iter().any(is_used)).flatten().copied().collect();
        Self(format!("{words}{}", synonyms.join(" ")))
    }

    /// Like [`Keywords::new`], but adds a scenario's English texts, and words for what happens in it.
    pub fn of_scenario(scenario: &Scenario, text: &str) -> Self {
        let has_cut = scenario.events.iter().any(|event| matches!(event.command, Command::Cut(_)));
        let has_data_type = scenario.keys.iter().any(|key| key.data_type.is_some());
        let cut = if has_cut { "one-way partition of a link" } else { "" };
        let data_type = if has_data_type { "CRDT" } else { "" };
        Self::new(&[text, &scenario.title, &scenario.description, cut, data_type].join(" "))
    }

    /// Whether all words of a search occur, or their synonyms.
    pub fn has(&self, search: &str) -> bool {
        let mut search = normalised(search);
        // A known phrase must occur as a whole: "one way" is not any text with "one" and "always".
        for phrase in SYNONYMS.into_iter().flatten() {
            if let Some((before, after)) = search.split_once(&format!(" {phrase}")) {
                if !self.0.contains(&format!(" {phrase}")) {
                    return false;
                }
                let rest = if phrase.ends_with(' ') {
                    after
                } else {
                    after.trim_start_matches(char::is_alphanumeric)
                };
                search = format!("{before} {rest}");
            }
        }
        search.split_whitespace().all(|word| self.0.contains(word.trim_end_matches('s')))
    }
}

/// Returns the words of a text in lower case, with one space before and after each.
fn normalised(text: &str) -> String {
    let words: Vec<&str> = text
        .split(|letter: char| !letter.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .collect();
    format!(" {} ", words.join(" ").to_lowercase())
}

#[cfg(test)]
mod tests {
    use ringside_lab::BUILT_IN;

    use super::*;

    #[test]
    fn synonyms_and_spellings_find_the_same_runs() {
        let runs = BUILT_IN.map(|run| {
            (run.name, Keywords::of_scenario(&run.scenario().expect("built in"), run.name))
        });
        let find = |search: &str| -> Vec<&str> {
            runs.iter()
                .filter(|(_, keywords)| keywords.has(search))
                .map(|(name, _)| *name)
                .collect()
        };
        for row in SYNONYMS {
            let found = find(row[0]);
            assert!((1..BUILT_IN.len() / 2).contains(&found.len()), "{row:?}: {found:?}");
            row.iter().for_each(|phrase| assert_eq!(find(phrase), found, "{phrase}"));
        }
        assert!(find("Data Centers").contains(&"local-quorum"));
        assert_eq!(find("one-way partition"), ["faults"]);
        assert!(find("zebra").is_empty());
    }
}
