//! The glossary: an explanation of each term, badge and abbreviation on the page.
//!
//! Elements name their term in the attribute [`ATTRIBUTE`]; one component explains them all on hover, focus and tap.
//! Explanations are true of the run that is shown: what depends on its settings is said about those in force.

use ringside_lab::frame::Frame;
use ringside_lab::promises::Strength;
use ringside_lab::words::span;
use ringside_language::{Label, count, label, number, text};

/// The attribute of an element that names the term to explain.
pub(crate) const ATTRIBUTE: &str = "data-term";

/// The attribute of an element with a sentence about itself, which comes after the explanation of its term.
pub(crate) const NOTE: &str = "data-note";

/// A term of the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Term {
    SelectedKey,
    Through,
    Expiry,
    N,
    R,
    W,
    Overlap,
    Sloppy,
    Load,
    WorkingSet,
    Popularity,
    Latency,
    Loss,
    Lamp,
    Answers,
    DigestRead,
    HintsAndRepairs,
    Version,
    Siblings,
    Tombstone,
    Agreement,
    Rank,
    Clock,
    LastWriteWins,
    Digest,
    Lost,
    Objective,
    Budget,
    Verdict,
    Phi,
    Prediction,
}

/// The sign for an empty context in the texts below. The page writes it with braces, which have another meaning there.
const NO_WRITES: char = '\u{2205}';

/// The entries of all terms, in the order of the terms: the name and the meaning.
const ENTRIES: [(Term, Label, Label); 31] = [
    (
        Term::SelectedKey,
        label!("Selected key"),
        label!(
            "The key that the whole page is about: its place on the ring, its replicas and its \
             versions. Put and Get ask for it."
        ),
    ),
    (
        Term::Through,
        label!("Through"),
        label!(
            "The node that your request is sent to: it coordinates, and asks the replicas. You \
             have a client at each node, and a put replaces what you have read there, or elsewhere \
             if no cut was between."
        ),
    ),
    (
        Term::Expiry,
        label!("Expires after"),
        label!(
            "The time to live of the value that you put. After it, reads do not find the value any \
             more."
        ),
    ),
    (
        Term::N,
        label!("N"),
        label!("The number of replicas: the nodes that hold a copy of each key."),
    ),
    (
        Term::R,
        label!("R"),
        label!("The number of replicas that must answer before a read returns."),
    ),
    (
        Term::W,
        label!("W"),
        label!("The number of replicas that must acknowledge before a write succeeds."),
    ),
    (
        Term::Overlap,
        label!("R + W \u{2212} N"),
        label!(
            "The least number of replicas that a read set and a write set share. Above zero, a \
             read meets the last write."
        ),
    ),
    (
        Term::Sloppy,
        label!("Sloppy quorum"),
        label!(
            "Where replicas are believed to be down, the next nodes on the ring stand in for them, \
             so that writes go on. The price is that a read can miss the last write."
        ),
    ),
    (Term::Load, label!("Load"), label!("Other clients that read and write while you watch.")),
    (
        Term::WorkingSet,
        label!("Working set"),
        label!("The number of different keys that the load asks for."),
    ),
    (
        Term::Popularity,
        label!("Popularity"),
        label!(
            "How often each key is asked for. Under a Zipf distribution few keys take most \
             requests, as on real sites; the exponent says how few."
        ),
    ),
    (
        Term::Latency,
        label!("Latency"),
        label!(
            "How long a message between two nodes takes. A write has the legs W (to the replica) \
             and A (its acknowledgement), a read R (to the replica) and S (its answer); a model \
             can give each its own delay."
        ),
    ),
    (Term::Loss, label!("Loss"), label!("The share of messages between nodes that never arrive.")),
    (
        Term::Lamp,
        label!("Quorum lamps"),
        label!(
            "One lamp for each answer that the operation needs. With the last one lit, the client \
             gets its reply."
        ),
    ),
    (
        Term::Answers,
        label!("Answers"),
        label!(
            "The coordinator asks the replicas and counts. Late answers come after the decision; \
             from some none can come any more."
        ),
    ),
    (
        Term::DigestRead,
        label!("Digest of a replica"),
        label!(
            "A hash of a replica\u{2019}s versions. It is smaller than they are, and equal if they \
             are. Where it differs, the versions themselves are asked for."
        ),
    ),
    (
        Term::HintsAndRepairs,
        label!("Hints and repairs"),
        label!(
            "A hint is a write that another node keeps for a replica out of reach. A repair brings \
             a replica a version that a read found missing there."
        ),
    ),
    (
        Term::Version,
        label!("Version"),
        label!(
            "A value with the name of its write, such as A2: the second write to this key that A \
             numbered. In braces is its context: the writes that its writer had read, which it \
             replaces; \u{2205} is none."
        ),
    ),
    (
        Term::Siblings,
        label!("Siblings"),
        label!(
            "Versions whose writers did not know of each other. The store can\u{2019}t tell which \
             one is right, and keeps all, until a write that has read them replaces them."
        ),
    ),
    (
        Term::Tombstone,
        label!("Deleted"),
        label!(
            "A tombstone: the version that a delete writes. Without it, a replica that missed the \
             delete would bring the value back."
        ),
    ),
    (
        Term::Agreement,
        label!("Agreement"),
        label!(
            "Whether all replicas of the key hold the same versions. If they differ, a read can \
             return an old one."
        ),
    ),
    (
        Term::Rank,
        label!("Preference list"),
        label!(
            "The replicas of a key: the first N different nodes clockwise from its place on the \
             ring. The first one has no special rights."
        ),
    ),
    (
        Term::Clock,
        label!("Clock"),
        label!(
            "For each node that numbers writes, how many of them a version knows. One version \
             replaces another if it knows all that the other knows; otherwise they are siblings."
        ),
    ),
    (
        Term::LastWriteWins,
        label!("Last write wins"),
        label!(
            "A simpler rule for conflicts: the latest clock time is kept and the other versions \
             are dropped, even if they were acknowledged."
        ),
    ),
    (
        Term::Digest,
        label!("Digest"),
        label!(
            "A fingerprint of everything that has happened. Two runs with the same digest are \
             equal, event for event."
        ),
    ),
    (
        Term::Lost,
        label!("Lost"),
        label!(
            "Messages that never arrived: a link was cut, the channel lost them, or their receiver \
             was down or full."
        ),
    ),
    (
        Term::Objective,
        label!("Objective"),
        label!(
            "A measured indicator with its target. p95 is the value that 95 of 100 reads stay \
             within. It is judged at the end of each second of virtual time."
        ),
    ),
    (
        Term::Budget,
        label!("Error budget"),
        label!(
            "What the objective allows to go wrong. At 100% nothing of it is spent, at 0% all of \
             it."
        ),
    ),
    (
        Term::Verdict,
        label!("Verdict"),
        label!(
            "Whether the answers to all clients of this key could have come from a single copy \
             that does one operation after the other."
        ),
    ),
    (
        Term::Phi,
        label!("Phi"),
        label!(
            "How improbable the silence of a node is, given the intervals of its heartbeats: at 3, \
             one suspicion in a thousand would be wrong."
        ),
    ),
    (
        Term::Prediction,
        label!("PBS"),
        label!(
            "Probabilistically bounded staleness: from the delays of messages alone, how likely a \
             read is to find a write that was acknowledged a given time before."
        ),
    ),
];

/// The explanation of a term.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Explanation {
    /// The name of the term.
    pub(crate) name: &'static str,
    /// Its meaning in one or two sentences.
    pub(crate) meaning: String,
    /// A sentence about the present settings, or `None` if the meaning depends on none.
    pub(crate) now: Option<String>,
}

impl Term {
    /// Returns the term with this name.
    pub(crate) fn find(name: &str) -> Option<Self> {
        ENTRIES.iter().find(|entry| entry.1.english() == name).map(|entry| entry.0)
    }

    /// Returns the name of the term that [`ATTRIBUTE`] has as its value.
    pub(crate) const fn name(self) -> &'static str {
        ENTRIES[self as usize].1.english()
    }

    /// Returns the explanation that is true of a run at the moment of a frame.
    pub(crate) fn explain(self, frame: &Frame) -> Explanation {
        let (_, name, meaning) = ENTRIES[self as usize];
        let meaning = meaning.text().replace(NO_WRITES, "{}");
        Explanation { name: name.text(), meaning, now: self.now(frame) }
    }

    /// Describes what holds under the settings in force.
    fn now(self, frame: &Frame) -> Option<String> {
        let (n, r, w) = (frame.quorum.n(), frame.quorum.r(), frame.quorum.w());
        let settings = &frame.settings;
        let quorum =
            |least: u16| text!("Now {least} of {n}. {promise}", promise = frame.promise.words());
        Some(match self {
            Self::N => {
                count!(frame.nodes.len() as u64, "Now {n}, on # node.", "Now {n}, on # nodes.")
            }
            Self::R => quorum(r),
            Self::W => quorum(w),
            Self::Overlap => {
                let reason =
                    frame.promise.reason().filter(|_| frame.promise.strength() == Strength::Broken);
                [Some(frame.promise.words()), reason]
                    .into_iter()
                    .flatten()
                    .collect::<Vec<_>>()
                    .join(" ")
            }
            Self::Sloppy => match (settings.quorum.sloppy, settings.gossip.on) {
                (false, _) => {
                    text!("Now the quorum is strict: only the key\u{2019}s own replicas count.")
                }
                (true, true) => text!("Now it is in force."),
                (true, false) => text!("It is chosen, but has no effect while gossip is off."),
            }
            .to_owned(),
            Self::Expiry => settings.deletes.default_ttl.map_or_else(
                || text!("By default values never expire.").to_owned(),
                |ttl| text!("By default it is {span}.", span = span(ttl)),
            ),
            Self::Load if frame.load.on => {
                let rate = number(&frame.load.rate.to_string());
                text!("Now {rate} operations a second.")
            }
            Self::Load => text!("Now it is off.").to_owned(),
            Self::Lamp => text!("Now a read needs {r} and a write {w}."),
            Self::DigestRead if !settings.quorum.digests => {
                text!("Digest reads are off now.").to_owned()
            }
            Self::Rank => text!("Now N is {n}."),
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
        for (place, (term, ..)) in ENTRIES.into_iter().enumerate() {
            assert_eq!(term as usize, place);
            let Explanation { meaning, now, .. } = term.explain(&frame);
            assert!(meaning.ends_with('.') && meanings.insert(meaning), "{term:?}");
            assert!(now.is_none_or(|now| now.ends_with('.')), "{term:?}");
        }
        let named = |term: &Term| Term::find(term.name()) == Some(*term);
        assert!(ENTRIES.iter().all(|entry| named(&entry.0)), "no two terms share a name");
    }

    #[test]
    fn quorum_terms_follow_the_run() {
        let mut lab = lab("healthy");
        let now = |lab: &Lab, term: Term| {
            term.explain(&lab.frame(&Focus::default())).now.unwrap_or_default()
        };
        assert!(now(&lab, Term::R).starts_with("Now 2 of 3. Every read set meets"));
        lab.command(Command::Quorum { n: 3, r: 1, w: 1 }).expect("possible");
        assert!(now(&lab, Term::W).starts_with("Now 1 of 3. A read set can miss"));
        assert!(now(&lab, Term::Lamp).contains("a read needs 1 and a write 1"));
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
    fn every_term_is_on_the_page() {
        let mut components = String::new();
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/components");
        sources(&folder, &mut components).expect("the sources are there");
        for (term, ..) in ENTRIES {
            let used = format!("Term::{term:?}");
            let ends = |rest: &str| !rest.starts_with(|it: char| it.is_alphanumeric());
            let is_used = components.split(&used).skip(1).any(ends);
            assert!(is_used, "{used} explains nothing");
        }
    }
}
