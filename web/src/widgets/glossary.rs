//! The glossary: an explanation of each term, badge and abbreviation in the app.
//!
//! An element names its term in the attribute [`TERM_ATTRIBUTE`]. The `Explainer` component shows the term's
//! explanation on hover, focus and tap. If a term depends on settings, its explanation also describes the run's current
//! settings.

use ringside_lab::format::configured_duration;
use ringside_lab::frame::Frame;
use ringside_lab::guarantees::Strength;
use ringside_language::{Label, count, label, number, text};
use ringside_teaching::course::meaning_of;

/// The attribute of an element that names the term to explain.
pub(crate) const TERM_ATTRIBUTE: &str = "data-term";

/// The attribute that holds an extra sentence about one particular element. The tooltip shows this sentence after the
/// explanation of the element's term.
pub(crate) const NOTE_ATTRIBUTE: &str = "data-note";

/// A term that the app can explain. [`ENTRIES`] has the name and the meaning of each term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Term {
    SelectedKey,
    /// The request form's choice of a coordinator.
    Through,
    Expiry,
    N,
    R,
    W,
    Overlap,
    Sloppy,
    Workload,
    WorkingSet,
    Popularity,
    Latency,
    LossRate,
    QuorumVotes,
    Answers,
    ReplicaDigest,
    HintsAndRepairs,
    Version,
    Siblings,
    Tombstone,
    PreferenceList,
    Clock,
    LastWriteWins,
    RunDigest,
    Slo,
    ErrorBudget,
    Verdict,
    Phi,
    Pbs,
}

/// The app writes an empty list of replaced writes as `{}`. The texts below cannot contain `{}`, because braces mark
/// format arguments. The texts use this character instead, and `Term::explain` replaces it with `{}`.
const EMPTY_BRACES_PLACEHOLDER: char = '∅';

/// The name of each term, in the order of [`Term`]. The glossary of `teaching` has the meanings.
const ENTRIES: [(Term, Label); 29] = [
    (Term::SelectedKey, label!("Selected key")),
    (Term::Through, label!("Through")),
    (Term::Expiry, label!("Expires after")),
    (Term::N, label!("N")),
    (Term::R, label!("R")),
    (Term::W, label!("W")),
    (Term::Overlap, label!("R + W \u{2212} N")),
    (Term::Sloppy, label!("Sloppy quorum")),
    (Term::Workload, label!("Traffic")),
    (Term::WorkingSet, label!("Working set")),
    (Term::Popularity, label!("Popularity")),
    (Term::Latency, label!("Latency")),
    (Term::LossRate, label!("Loss")),
    (Term::QuorumVotes, label!("Quorum votes")),
    (Term::Answers, label!("Answers")),
    (Term::ReplicaDigest, label!("Digest of a replica")),
    (Term::HintsAndRepairs, label!("Hints and repairs")),
    (Term::Version, label!("Version")),
    (Term::Siblings, label!("Siblings")),
    (Term::Tombstone, label!("Tombstone")),
    (Term::PreferenceList, label!("Preference list")),
    (Term::Clock, label!("Vector clock")),
    (Term::LastWriteWins, label!("Last write wins")),
    (Term::RunDigest, label!("Digest")),
    (Term::Slo, label!("SLO")),
    (Term::ErrorBudget, label!("Error budget")),
    (Term::Verdict, label!("Linearizable")),
    (Term::Phi, label!("Phi")),
    (Term::Pbs, label!("PBS")),
];

/// The explanation of a term.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Explanation {
    /// The name of the term.
    pub(crate) name: &'static str,
    /// The meaning of the term, in one or two sentences.
    pub(crate) meaning: String,
    /// A sentence about the current settings, or `None` if no setting affects the term.
    pub(crate) current_settings: Option<String>,
}

impl Term {
    /// Returns the term with this English name.
    pub(crate) fn find(name: &str) -> Option<Self> {
        ENTRIES.iter().find(|entry| entry.1.english() == name).map(|entry| entry.0)
    }

    /// Returns the term's English name, which is used as the value of [`TERM_ATTRIBUTE`].
    pub(crate) const fn english_name(self) -> &'static str {
        ENTRIES[self as usize].1.english()
    }

    /// Explains the term, using the run's settings in `frame`.
    pub(crate) fn explain(self, frame: &Frame) -> Explanation {
        let (_, name) = ENTRIES[self as usize];
        let Some(meaning) = meaning_of(name.english()) else {
            unreachable!("a test finds each term in the glossary")
        };
        let meaning = meaning.text().replace(EMPTY_BRACES_PLACEHOLDER, "{}");
        Explanation { name: name.text(), meaning, current_settings: self.describe_settings(frame) }
    }

    /// Describes the current settings that affect the term, or returns `None` if there are none.
    fn describe_settings(self, frame: &Frame) -> Option<String> {
        let n = frame.quorum.n();
        let r = frame.quorum.r();
        let w = frame.quorum.w();
        let settings = &frame.settings;
        let describe_quorum = |needed: u16| {
            text!(
                "Now {least} of {n}. {promise}",
                promise = frame.read_guarantee.describe(),
                least = needed
            )
        };
        Some(match self {
            Self::N => {
                count!(frame.nodes.len() as u64, "Now {n}, on # node.", "Now {n}, on # nodes.")
            }
            Self::R => describe_quorum(r),
            Self::W => describe_quorum(w),
            Self::Overlap => {
                // `Strength::Broken` means that R + W > N, yet a read can miss the last write. Only that case needs a
                // reason.
                let reason = frame
                    .read_guarantee
                    .reason()
                    .filter(|_| frame.read_guarantee.strength() == Strength::Broken);
                [Some(frame.read_guarantee.describe()), reason]
                    .into_iter()
                    .flatten()
                    .collect::<Vec<_>>()
                    .join(" ")
            }
            Self::Sloppy => match (settings.quorum.sloppy, settings.gossip.on) {
                (false, _) => {
                    text!("Now the quorum is strict: only the key’s own replicas count.")
                }
                (true, true) => text!("It is on now."),
                (true, false) => text!("It is chosen, but has no effect while gossip is off."),
            }
            .to_owned(),
            Self::Expiry => settings.deletes.default_ttl.map_or_else(
                || text!("By default, values never expire.").to_owned(),
                |ttl| text!("By default it is {span}.", span = configured_duration(ttl)),
            ),
            Self::Workload if frame.workload.on => {
                let rate = number(&frame.workload.rate.to_string());
                text!("Now {rate} operations a second.")
            }
            Self::Workload => text!("Now it is off.").to_owned(),
            Self::QuorumVotes => text!("Now a read needs {r} and a write {w}."),
            Self::ReplicaDigest if !settings.quorum.digests => {
                text!("Digest reads are off now.").to_owned()
            }
            Self::PreferenceList => text!("Now N is {n}."),
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::path::Path;
    use std::{fs, io};

    use ringside_lab::{BuiltIn, Command, Focus, Lab};

    use super::*;

    fn lab(name: &str) -> Lab {
        Lab::open(BuiltIn::find(name).expect("built in").scenario().expect("valid"))
            .expect("possible")
    }

    #[test]
    fn every_term_is_found_by_its_name_and_has_a_sentence() {
        let frame = lab("healthy").frame(&Focus::default());
        let mut meanings = BTreeSet::new();
        for (index, (term, ..)) in ENTRIES.into_iter().enumerate() {
            assert_eq!(term as usize, index);
            let Explanation { meaning, current_settings, .. } = term.explain(&frame);
            assert!(meaning.ends_with('.') && meanings.insert(meaning), "{term:?}");
            assert!(current_settings.is_none_or(|now| now.ends_with('.')), "{term:?}");
        }
        let named = |term: &Term| Term::find(term.english_name()) == Some(*term);
        assert!(ENTRIES.iter().all(|entry| named(&entry.0)), "no two terms share a name");
    }

    #[test]
    fn quorum_terms_follow_the_run() {
        let mut lab = lab("healthy");
        let now = |lab: &Lab, term: Term| {
            term.explain(&lab.frame(&Focus::default())).current_settings.unwrap_or_default()
        };
        assert!(now(&lab, Term::R).starts_with("Now 2 of 3. Read and write quorums always share"));
        lab.command(Command::Quorum { n: 3, r: 1, w: 1 }).expect("possible");
        assert!(
            now(&lab, Term::W).starts_with("Now 1 of 3. Read and write quorums may not overlap")
        );
        assert!(now(&lab, Term::QuorumVotes).contains("a read needs 1 and a write 1"));
    }

    /// Reads all files below a folder, one after the other.
    fn sources(folder: &Path, all: &mut String) -> io::Result<()> {
        for entry in fs::read_dir(folder)? {
            let path = entry?.path();
            if path.is_dir() {
                sources(&path, all)?;
            } else {
                all.push_str(&fs::read_to_string(path)?);
            }
        }
        Ok(())
    }

    #[test]
    fn every_term_is_used_in_the_app() {
        let mut components = String::new();
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
        sources(&folder, &mut components).expect("the sources are there");
        for (term, ..) in ENTRIES {
            let used = format!("Term::{term:?}");
            let ends =
                |rest: &str| !rest.starts_with(|character: char| character.is_alphanumeric());
            let is_used = components.split(&used).skip(1).any(ends);
            assert!(is_used, "{used} explains nothing");
        }
    }
}
