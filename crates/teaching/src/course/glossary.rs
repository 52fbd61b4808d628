//! The terms that the lessons introduce, and the search for them in a text. docs/glossary.md has the same meanings.

use ringside_language::{Label, label};

/// A term of the field.
#[derive(Debug)]
pub struct Term {
    /// The name of the lesson that introduces the term.
    pub lesson: &'static str,
    /// The ways to write the term, with `|` between them. A final `*` stands for any ending of the word.
    forms: Label,
    /// The meaning, in one or two sentences.
    pub meaning: Label,
}

/// All terms, in the order of the course.
pub static TERMS: [Term; 35] = [
    Term {
        lesson: "replicas",
        forms: label!("node*"),
        meaning: label!("One of the computers that make up the store."),
    },
    Term {
        lesson: "replicas",
        forms: label!("key*"),
        meaning: label!("The name under which a value is stored."),
    },
    Term {
        lesson: "replicas",
        forms: label!("replica|replicas"),
        meaning: label!("A node that stores a copy of a key."),
    },
    Term {
        lesson: "keys",
        forms: label!("hash*"),
        meaning: label!(
            "A number that is computed from some data. The same data always gives the same hash, and other data almost never does."
        ),
    },
    Term {
        lesson: "keys",
        forms: label!("token*|virtual node*"),
        meaning: label!(
            "A position on the ring that belongs to a node. A node with several tokens has several virtual nodes."
        ),
    },
    Term {
        lesson: "keys",
        forms: label!("consistent hashing*"),
        meaning: label!(
            "Placing keys and nodes on one ring of hashes, so that a join or a leave moves only a few keys."
        ),
    },
    Term {
        lesson: "keys",
        forms: label!("preference list*"),
        meaning: label!(
            "The different nodes clockwise from a key\u{2019}s position. The first N are its replicas, and the next ones can take their place."
        ),
    },
    Term {
        lesson: "stale",
        forms: label!("coordinator*"),
        meaning: label!(
            "The node that receives a client\u{2019}s request, asks the replicas, and counts their answers."
        ),
    },
    Term {
        lesson: "stale",
        forms: label!("stale*"),
        meaning: label!(
            "A read that misses a write that was confirmed before the read began. A replica that lacks such a write is stale too."
        ),
    },
    Term {
        lesson: "stale",
        forms: label!("eventual consistency*"),
        meaning: label!(
            "The guarantee that all replicas agree in the end, if writes stop and each of them reaches every replica."
        ),
    },
    Term {
        lesson: "quorums",
        forms: label!("quorum*"),
        meaning: label!("The replicas whose answers complete a read or a write."),
    },
    Term {
        lesson: "repair",
        forms: label!("read repair*"),
        meaning: label!("Sending the newest version to the stale replicas that a read has found."),
    },
    Term {
        lesson: "siblings",
        forms: label!("vector clock*"),
        meaning: label!(
            "A counter for each node, which records the writes that a value includes. Many texts call it a version vector."
        ),
    },
    Term {
        lesson: "siblings",
        forms: label!("concurrent*"),
        meaning: label!(
            "Said of two writes if neither writer had seen the other\u{2019}s write, however much time lay between them."
        ),
    },
    Term {
        lesson: "siblings",
        forms: label!("sibling*"),
        meaning: label!(
            "The values of concurrent writes. The store keeps all of them until a client writes their merge."
        ),
    },
    Term {
        lesson: "partition",
        forms: label!("partition*"),
        meaning: label!(
            "A network failure that splits the nodes into groups that cannot reach each other."
        ),
    },
    Term {
        lesson: "partition",
        forms: label!("CAP theorem*"),
        meaning: label!(
            "During a partition, a store cannot both answer every request (availability) and act like a single server (consistency)."
        ),
    },
    Term {
        lesson: "partition",
        forms: label!("leader*"),
        meaning: label!(
            "In other stores, the one node that orders all writes of a key. Dynamo and Ringside have none."
        ),
    },
    Term {
        lesson: "handoff",
        forms: label!("sloppy quorum*"),
        meaning: label!(
            "A quorum in which other nodes can vote for unreachable replicas. In a strict quorum, only replicas vote."
        ),
    },
    Term {
        lesson: "handoff",
        forms: label!("fallback*"),
        meaning: label!(
            "A node that takes a write for an unreachable replica, and votes in its place."
        ),
    },
    Term {
        lesson: "handoff",
        forms: label!("hinted handoff*|hint*"),
        meaning: label!(
            "Keeping a write, as a hint, for an unreachable replica, and delivering it when the replica is back."
        ),
    },
    Term {
        lesson: "gossip",
        forms: label!("heartbeat*"),
        meaning: label!("A number that a node keeps raising, to show that it is running."),
    },
    Term {
        lesson: "gossip",
        forms: label!("gossip*"),
        meaning: label!("Spreading heartbeats and membership by regularly telling a random peer."),
    },
    Term {
        lesson: "clocks",
        forms: label!("last write wins*"),
        meaning: label!(
            "Resolving a conflict by keeping the version with the latest timestamp, and dropping the others."
        ),
    },
    Term {
        lesson: "crdts",
        forms: label!("CRDT*"),
        meaning: label!(
            "A conflict-free replicated data type: a value, such as a counter or a set, whose concurrent versions merge by themselves."
        ),
    },
    Term {
        lesson: "merkle",
        forms: label!("Merkle tree*"),
        meaning: label!(
            "A tree of hashes over a range of keys. Two replicas with the same root hold the same versions."
        ),
    },
    Term {
        lesson: "merkle",
        forms: label!("anti-entropy*"),
        meaning: label!(
            "A background repair in which two replicas compare their Merkle trees, and exchange the keys that differ."
        ),
    },
    Term {
        lesson: "deletes",
        forms: label!("tombstone*"),
        meaning: label!(
            "The version that a delete writes. Without it, a replica that missed the delete would bring the value back."
        ),
    },
    Term {
        lesson: "durability",
        forms: label!("durability*"),
        meaning: label!(
            "The guarantee that a confirmed write stays until another write replaces it."
        ),
    },
    Term {
        lesson: "linearizable",
        forms: label!("linearizab*"),
        meaning: label!(
            "Acting like a single server: each request seems to take effect at one instant between its start and its end."
        ),
    },
    Term {
        lesson: "linearizable",
        forms: label!("register*|rank*"),
        meaning: label!(
            "A key that holds one value. In a linearizable register, each write gets a rank above that of every write before it."
        ),
    },
    Term {
        lesson: "slo",
        forms: label!("staleness age*"),
        meaning: label!(
            "The time for which a read\u{2019}s answer has been out of date. It is zero for a fresh read."
        ),
    },
    Term {
        lesson: "slo",
        forms: label!("p95*|p99*"),
        meaning: label!("The value that 95, or 99, of 100 measurements stay within."),
    },
    Term {
        lesson: "slo",
        forms: label!("SLO|SLOs"),
        meaning: label!(
            "A service level objective: a measurement with a target, such as \u{201c}99% of reads are fresh\u{201d}."
        ),
    },
    Term {
        lesson: "slo",
        forms: label!("convergence time*"),
        meaning: label!("The time until a confirmed write is on all its replicas."),
    },
];

impl Term {
    /// Returns the length in bytes of the term at the beginning of a text, if it stands there.
    fn length_at_start(&self, text: &str) -> Option<usize> {
        self.forms.text().split('|').find_map(|form| {
            let stem = form.trim_end_matches('*');
            let (start, rest) = text.split_at_checked(stem.len())?;
            let ending = word_length(rest);
            (start.eq_ignore_ascii_case(stem) && (ending == 0 || stem != form))
                .then_some(stem.len() + ending)
        })
    }
}

fn word_length(text: &str) -> usize {
    text.find(|letter: char| !letter.is_alphanumeric()).unwrap_or(text.len())
}

/// Splits a text in the reader's language into pieces. The first use of each term is a piece, which comes with its term.
pub fn split_at_terms(text: &str) -> Vec<(&str, Option<&'static Term>)> {
    let mut pieces = Vec::new();
    let mut is_used = [false; TERMS.len()];
    let mut piece_start = 0;
    let mut position = 0;
    while let Some(letter) = text[position..].chars().next() {
        let rest = &text[position..];
        let matches = TERMS
            .iter()
            .enumerate()
            .filter_map(|(index, term)| Some((term.length_at_start(rest)?, index)));
        let Some((length, index)) = matches.max() else {
            position += word_length(rest).max(letter.len_utf8());
            continue;
        };
        if !std::mem::replace(&mut is_used[index], true) {
            pieces.push((&text[piece_start..position], None));
            pieces.push((&rest[..length], Some(&TERMS[index])));
            piece_start = position + length;
        }
        position += length;
    }
    pieces.push((&text[piece_start..], None));
    pieces
}
