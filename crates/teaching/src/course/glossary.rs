//! The terms that the lessons introduce, and the search for them in a text. docs/glossary.md has the same meanings.

use ringside_language::{Label, label};

/// A term of the field.
#[derive(Debug)]
pub struct Term {
    /// The name of the lesson that introduces the term.
    /// A term without a lesson explains a control of the app.
    pub lesson: Option<&'static str>,
    /// The ways to write the term, with `|` between them. A final `*` stands for any ending of the word.
    forms: Label,
    /// The meaning, in one or two sentences.
    pub meaning: Label,
}

/// All terms, in the order of the course.
pub static TERMS: [Term; 57] = [
    Term {
        lesson: Some("replicas"),
        forms: label!("node*"),
        meaning: label!("One of the computers that make up the store."),
    },
    Term {
        lesson: Some("replicas"),
        forms: label!("key*"),
        meaning: label!("The name under which a value is stored."),
    },
    Term {
        lesson: Some("replicas"),
        forms: label!("replica|replicas"),
        meaning: label!("A node that stores a copy of a key."),
    },
    Term {
        lesson: Some("keys"),
        forms: label!("hash*"),
        meaning: label!(
            "A number that is computed from some data. The same data always gives the same hash, and other data almost never does."
        ),
    },
    Term {
        lesson: Some("keys"),
        forms: label!("token*|virtual node*"),
        meaning: label!(
            "A position on the ring that belongs to a node. A node with several tokens has several virtual nodes."
        ),
    },
    Term {
        lesson: Some("keys"),
        forms: label!("consistent hashing*"),
        meaning: label!(
            "Placing keys and nodes on one ring of hashes, so that a join or a leave moves only a few keys."
        ),
    },
    Term {
        lesson: Some("keys"),
        forms: label!("preference list*"),
        meaning: label!(
            "The different nodes clockwise from a key’s position. The first N are its replicas, and the next ones can take their place."
        ),
    },
    Term {
        lesson: Some("stale"),
        forms: label!("coordinator*"),
        meaning: label!(
            "The node that receives a client’s request, asks the replicas, and counts their answers."
        ),
    },
    Term {
        lesson: Some("stale"),
        forms: label!("stale*"),
        meaning: label!(
            "A read that misses a newer write that was confirmed before the read began. A replica is stale if it lacks a confirmed write."
        ),
    },
    Term {
        lesson: Some("stale"),
        forms: label!("inconsistency window*"),
        meaning: label!(
            "The time from the confirmation of a write until all its replicas have it."
        ),
    },
    Term {
        lesson: Some("stale"),
        forms: label!("eventual consistency*"),
        meaning: label!(
            "The guarantee that each write reaches every replica in the end, so that all replicas agree once writes stop."
        ),
    },
    Term {
        lesson: Some("quorums"),
        forms: label!("quorum*"),
        meaning: label!("The replicas whose answers complete a read or a write."),
    },
    Term {
        lesson: Some("repair"),
        forms: label!("read repair*"),
        meaning: label!("Sending the newest version to the stale replicas that a read has found."),
    },
    Term {
        lesson: Some("siblings"),
        forms: label!("vector clock*"),
        meaning: label!(
            "A counter for each node, which records the writes that a value includes. Many texts call it a version vector."
        ),
    },
    Term {
        lesson: Some("siblings"),
        forms: label!("concurrent*"),
        meaning: label!(
            "Said of two writes if neither writer had seen the other’s write, however much time lay between them."
        ),
    },
    Term {
        lesson: Some("siblings"),
        forms: label!("sibling*"),
        meaning: label!(
            "The values of concurrent writes. The store keeps all of them until a client writes their merge."
        ),
    },
    Term {
        lesson: Some("partition"),
        forms: label!("partition*"),
        meaning: label!(
            "A network failure that splits the nodes into groups that cannot reach each other."
        ),
    },
    Term {
        lesson: Some("partition"),
        forms: label!("CAP theorem*"),
        meaning: label!(
            "During a partition, a store cannot both answer every request (availability) and act like a single server (consistency)."
        ),
    },
    Term {
        lesson: Some("partition"),
        forms: label!("leader*"),
        meaning: label!(
            "In other stores, the one node that orders all writes of a key. Dynamo and Ringside have none."
        ),
    },
    Term {
        lesson: Some("handoff"),
        forms: label!("sloppy quorum*"),
        meaning: label!(
            "A quorum in which other nodes can vote for unreachable replicas. In a strict quorum, only replicas vote."
        ),
    },
    Term {
        lesson: Some("handoff"),
        forms: label!("fallback*"),
        meaning: label!(
            "A node that takes a write for an unreachable replica, and votes in its place."
        ),
    },
    Term {
        lesson: Some("handoff"),
        forms: label!("hinted handoff*|hint*"),
        meaning: label!(
            "Keeping a write, as a hint, for an unreachable replica, and delivering it when the replica is back."
        ),
    },
    Term {
        lesson: Some("gossip"),
        forms: label!("heartbeat*"),
        meaning: label!("A number that a node keeps raising, to show that it is running."),
    },
    Term {
        lesson: Some("gossip"),
        forms: label!("gossip*"),
        meaning: label!("Spreading heartbeats and membership by regularly telling a random peer."),
    },
    Term {
        lesson: Some("clocks"),
        forms: label!("last write wins*"),
        meaning: label!(
            "Resolving a conflict by keeping the version with the latest timestamp, and dropping the others."
        ),
    },
    Term {
        lesson: Some("crdts"),
        forms: label!("CRDT*"),
        meaning: label!(
            "A conflict-free replicated data type: a value, such as a counter or a set, whose concurrent versions merge by themselves."
        ),
    },
    Term {
        lesson: Some("merkle"),
        forms: label!("Merkle tree*"),
        meaning: label!(
            "A tree of hashes over a range of keys. Two replicas with the same root hold the same versions."
        ),
    },
    Term {
        lesson: Some("merkle"),
        forms: label!("anti-entropy*"),
        meaning: label!(
            "A background repair in which two replicas compare their Merkle trees, and exchange the keys that differ."
        ),
    },
    Term {
        lesson: Some("deletes"),
        forms: label!("tombstone*"),
        meaning: label!(
            "The version that a delete writes. Without it, a replica that missed the delete would bring the value back."
        ),
    },
    Term {
        lesson: Some("durability"),
        forms: label!("durability*"),
        meaning: label!(
            "The guarantee that a confirmed write stays until another write replaces it."
        ),
    },
    Term {
        lesson: Some("linearizable"),
        forms: label!("linearizab*"),
        meaning: label!(
            "Acting like a single server: each request seems to take effect at one instant between its start and its end."
        ),
    },
    Term {
        lesson: Some("linearizable"),
        forms: label!("register*|rank*"),
        meaning: label!(
            "A key that holds one value. In a linearizable register, each write gets a rank above that of every write before it."
        ),
    },
    Term {
        lesson: Some("slo"),
        forms: label!("staleness age*"),
        meaning: label!(
            "The time for which a read’s answer has been out of date. It is zero for a fresh read."
        ),
    },
    Term {
        lesson: Some("slo"),
        forms: label!("p95*|p99*"),
        meaning: label!("The value that 95, or 99, of 100 measurements stay within."),
    },
    Term {
        lesson: Some("slo"),
        forms: label!("SLO|SLOs"),
        meaning: label!(
            "A service level objective: a measurement with a target, such as “99% of reads are fresh”."
        ),
    },
    Term {
        lesson: Some("slo"),
        forms: label!("convergence time*"),
        meaning: label!("The time until a confirmed write is on all its replicas."),
    },
    Term {
        lesson: None,
        forms: label!("Selected key"),
        meaning: label!(
            "The key that all views show: its position on the ring, its replicas and its \
             versions. Write and Read use it."
        ),
    },
    Term {
        lesson: None,
        forms: label!("Through"),
        meaning: label!(
            "The node that coordinates your request and asks the replicas. Your write replaces \
             the versions that you have read."
        ),
    },
    Term {
        lesson: None,
        forms: label!("Expires after"),
        meaning: label!(
            "The time to live of the value that you write. After this time, reads no longer find \
             the value."
        ),
    },
    Term {
        lesson: None,
        forms: label!("N"),
        meaning: label!(
            "The number of replicas. A replica is a node that stores a key, and each key has N of \
             them."
        ),
    },
    Term {
        lesson: None,
        forms: label!("R"),
        meaning: label!("The number of replicas that must answer before a read returns."),
    },
    Term {
        lesson: None,
        forms: label!("W"),
        meaning: label!("The number of replicas that must acknowledge before a write succeeds."),
    },
    Term {
        lesson: None,
        forms: label!("R + W \u{2212} N"),
        meaning: label!(
            "The smallest number of replicas that a read quorum and a write quorum share. If it \
             is above zero, a read sees the last write."
        ),
    },
    Term {
        lesson: None,
        forms: label!("Traffic"),
        meaning: label!("Other clients that read and write while you watch."),
    },
    Term {
        lesson: None,
        forms: label!("Working set"),
        meaning: label!("The number of different keys that the traffic uses."),
    },
    Term {
        lesson: None,
        forms: label!("Popularity"),
        meaning: label!(
            "How often each key is requested. Under a Zipf distribution, a few keys get most \
             requests, as on real sites. A larger exponent means fewer popular keys."
        ),
    },
    Term {
        lesson: None,
        forms: label!("Latency"),
        meaning: label!(
            "How long a message between two nodes takes. Each leg can have its own delay: W \
             carries a write, A its acknowledgement, R a read, and S its answer."
        ),
    },
    Term {
        lesson: None,
        forms: label!("Loss"),
        meaning: label!("The share of messages between nodes that never arrive."),
    },
    Term {
        lesson: None,
        forms: label!("Quorum votes"),
        meaning: label!(
            "A vote is a replica’s answer that counts towards the quorum. Once the \
             operation has enough votes, the client gets its reply."
        ),
    },
    Term {
        lesson: None,
        forms: label!("Answers"),
        meaning: label!(
            "The coordinator asks the replicas and counts their answers. Late answers arrive \
             after the decision, and some replicas can no longer reply."
        ),
    },
    Term {
        lesson: None,
        forms: label!("Digest of a replica"),
        meaning: label!(
            "A short hash of a replica’s versions. If two digests differ, the coordinator \
             asks for the full versions."
        ),
    },
    Term {
        lesson: None,
        forms: label!("Hints and repairs"),
        meaning: label!(
            "A hint is a write that another node keeps for an unreachable replica. A repair sends \
             a replica a version that a read found missing there."
        ),
    },
    Term {
        lesson: None,
        forms: label!("Version"),
        meaning: label!(
            "A value with the name of its write. A2 is the second write to this key that node A \
             numbered. The braces list the writes that it replaces; ∅ means none."
        ),
    },
    Term {
        lesson: None,
        forms: label!("Digest"),
        meaning: label!(
            "A fingerprint of everything that has happened. Two runs with the same digest are \
             equal, event for event."
        ),
    },
    Term {
        lesson: None,
        forms: label!("Error budget"),
        meaning: label!(
            "The violations that an SLO allows within its window. At 100% none of the budget is \
             spent, and at 0% all of it is."
        ),
    },
    Term {
        lesson: None,
        forms: label!("Phi"),
        meaning: label!(
            "How unlikely a node’s silence is, given its past heartbeats. At 3, one \
             suspicion in a thousand would be wrong."
        ),
    },
    Term {
        lesson: None,
        forms: label!("PBS"),
        meaning: label!(
            "Probabilistically bounded staleness. This model uses message delays to predict how \
             likely a read is to see a write after a given time."
        ),
    },
];

impl Term {
    /// Returns the length in bytes of the term at the beginning of a text, if it stands there.
    fn length_at_start(forms: &str, text: &str) -> Option<usize> {
        forms.split('|').find_map(|form| {
            let stem = form.trim_end_matches('*');
            let (start, rest) = text.split_at_checked(stem.len())?;
            let ending = word_length(rest);
            (start.eq_ignore_ascii_case(stem) && (ending == 0 || stem != form))
                .then_some(stem.len() + ending)
        })
    }
}

/// Returns the meaning of the term with this English name.
pub fn meaning_of(name: &str) -> Option<Label> {
    TERMS
        .iter()
        .find(|term| Term::length_at_start(term.forms.english(), name) == Some(name.len()))
        .map(|term| term.meaning)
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
        let matches =
            TERMS.iter().enumerate().filter(|(_, term)| term.lesson.is_some()).filter_map(
                |(index, term)| Some((Term::length_at_start(term.forms.text(), rest)?, index)),
            );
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
