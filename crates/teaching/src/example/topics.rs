//! The advice for a line that is not understood, chosen by the topic that its words suggest.

use ringside_language::{Label, label};

use super::error::ExampleError;
use super::line::{Line, Token, TokenKind};

/// Something that a line may be about.
pub(super) struct Topic {
    /// The words that suggest the topic, separated by spaces.
    words: &'static str,
    /// How the format expresses it, or that it cannot.
    advice: Label,
    pub(super) sample: &'static str,
}

const fn topic(words: &'static str, advice: Label, sample: &'static str) -> Topic {
    Topic { words, advice, sample }
}

/// The topic of a line that has both words of "read repair".
const READ_REPAIR: Topic = topic(
    "repair repairs",
    label!("Read repair is off, unless the setup says “with read repair”."),
    "with read repair",
);

/// The topics, from the most specific words to the most general.
const TOPICS: &[Topic] = &[
    topic(
        "rack racks zone zones centre centres center centers datacenter datacentre dc",
        label!(
            "Racks, zones and data centres need a scenario in JSON. In an example, a line can choose the replicas of a key."
        ),
        "x on A B C",
    ),
    topic(
        "tombstone tombstones",
        label!("Tombstones are kept forever, unless the setup gives them a time."),
        "with tombstones kept for 10 days",
    ),
    topic(
        "context blind blindly",
        label!(
            "A person’s write replaces what she has read or written. For a write without context, use another person."
        ),
        "Ben writes x = v2",
    ),
    topic(
        "disable off no without strict",
        label!(
            "A mechanism is off, and quorums are strict, unless a line of the setup says otherwise."
        ),
        "with sloppy quorum",
    ),
    topic(
        "hint hints hinted handoff",
        label!(
            "One line delivers all hints. Nodes keep hints if the setup says “with hinted handoff”."
        ),
        "deliver hints",
    ),
    topic(
        "should expect expects expected assert",
        label!("The answer that you expect goes after an arrow."),
        "Ann reads x -> v1",
    ),
    topic(
        "could possible stale",
        label!(
            "An example shows one run. To ask whether something can happen, start from a puzzle. To see one answer, make a request."
        ),
        "Ann reads x",
    ),
    topic(
        "empty disk wiped wipes erased",
        label!("A wiped node loses its disk, and is back at once."),
        "wipe C",
    ),
    topic(
        "conflict conflicts resolve lww wins",
        label!(
            "Concurrent writes stay as siblings, unless the setup lets the later timestamp win."
        ),
        "with last write wins",
    ),
    topic(
        "same concurrently concurrent simultaneously parallel",
        label!(
            "Each request needs a line of its own. “meanwhile” starts it together with the line before."
        ),
        "meanwhile Ben writes x = v2",
    ),
    topic(
        "clock clocks skew skewed drift ahead behind timestamp timestamps ts t",
        label!(
            "A write gets its timestamp from a clock, which a line can set ahead or behind. You cannot type the timestamp."
        ),
        "clock B -1min",
    ),
    topic(
        "ack acknowledgement response reply",
        label!(
            "The reply to the person can be lost, and so can a request to a replica, but not the answer of one replica."
        ),
        "Ann writes x = v1, lost to B, reply lost",
    ),
    topic(
        "heal heals healed reconnect reconnects reconnected",
        label!("One line ends the whole partition."),
        "heal",
    ),
    topic(
        "partition partitioned talk reach link split cut isolated network disconnected",
        label!("A partition divides all nodes into sides. A single link cannot be cut."),
        "partition A B | C",
    ),
    topic(
        "delay delayed late slow",
        label!("A request says which of its messages are late. They wait for a line “deliver”."),
        "Ann writes x = v1, late to B",
    ),
    topic(
        "lost lose drop drops dropped miss misses missed message messages",
        label!("A request says in its own line which of its messages are lost."),
        "Ann writes x = v1, lost to B",
    ),
    topic(
        "sync syncs synchronize gossip gossips anti-entropy merkle exchange push pushes pull pulls catch catches",
        label!("Two nodes can exchange their keys. The exchange always goes both ways."),
        "sync A B",
    ),
    topic(
        "repair repairs",
        label!("To repair a node, let it exchange its keys with another replica."),
        "sync A C",
    ),
    topic(
        "back recover recovers revive restarts",
        label!("A line can restart a node that is down."),
        "restart C",
    ),
    topic(
        "crashes crashed down fails dies kill offline",
        label!("A line can crash a node. Its disk stays."),
        "crash C",
    ),
    topic("joins new", label!("A line can add a node."), "join F"),
    topic(
        "leaves decommission decommissioned permanently",
        label!("A line can remove a node."),
        "leave C",
    ),
    topic(
        "quorum quorums majority consistency acks replication replicated",
        label!(
            "One line sets N, R and W for all later requests. A request can also end in its own R=1 or W=3."
        ),
        "N=3 R=2 W=2",
    ),
    topic(
        "hour hours minute minutes second seconds day days later passes wait",
        label!("Time passes only where a line says so."),
        "wait 10s",
    ),
    topic(
        "succeed succeeds succeeded successful",
        label!(
            "The answer of each request appears beside its line, with the reason if it is surprising."
        ),
        "Ann reads x",
    ),
    topic("read see sees return", label!("A read names its person and its key."), "Ann reads x"),
    topic(
        "what what's which who where has have hold holds print inspect all each every state",
        label!("A line can list what each node holds of one key."),
        "show x",
    ),
    topic(
        "sends receives",
        label!(
            "A diagram of events needs a line for each process, such as “P1: a b”, and an arrow for each message. A message with a name needs none: type “P1: send(m1)” and “P2: receive(m1)”."
        ),
        "b -> c",
    ),
];

/// Returns the first topic that one of the tokens suggests, with that token.
pub(super) fn topic_of(tokens: &[Token]) -> Option<(&'static Topic, &Token)> {
    // The value in `x = new` says nothing about the topic.
    let is_value = |index: usize| index > 0 && tokens[index - 1].kind == TokenKind::Equals;
    let words = (0..tokens.len()).filter(|index| !is_value(*index)).map(|index| &tokens[index]);
    let by_word = TOPICS.iter().find_map(|topic| {
        let word = words.clone().find(|token| token.is_any_keyword(topic.words))?;
        let is_read_repair = topic.words == READ_REPAIR.words
            && tokens.iter().any(|token| token.is_any_keyword("read reads"));
        Some((if is_read_repair { &READ_REPAIR } else { topic }, word))
    });
    // A line such as `P1: a b` is a process of a diagram, which is the last topic.
    by_word.or_else(|| TOPICS.last().zip(tokens.first().filter(|first| first.text.ends_with(':'))))
}

/// Builds an error with the advice for the topic of `tokens`, which are a part of `line`.
pub(super) fn topic_error(line: &Line, tokens: &[Token]) -> Option<ExampleError> {
    let (topic, word) = topic_of(tokens)?;
    Some(line.error(word, topic.advice.text(), topic.sample))
}
