//! The reasons of random typed examples. The property reads each sentence as a student would, and looks its claims up in the
//! lines of the example, in the other answers, and in a `show` before and after each line.

use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use ringside_lab::answers::{
    Answer, AnswerSubject, KeyHoldings, NodeHolding, RequestResult, Status,
};
use ringside_store::Operation;
use ringside_test_size::size;

use crate::examples::{answers_in, compile};

const NODES: [&str; 4] = ["A", "B", "C", "D"];
const SHOW: &str = "show x with clocks";
const LAST_WRITE_WINS: &str = "with last write wins";
const SHORT_TOMBSTONES: &str = "with tombstones kept for 1s";

const MECHANISMS: [&str; 6] = [
    "with read repair",
    "with sloppy quorum",
    "with hints at the coordinator",
    "with linearizable registers",
    LAST_WRITE_WINS,
    SHORT_TOMBSTONES,
];

const FAULTS: [&str; 11] = [
    "wipe A",
    "wipe C",
    "crash B",
    "wait 3s",
    "wait 3s",
    "deliver",
    "sync A C",
    "partition A B | C D",
    "leave C",
    "clock B -5s",
    "Ann retries",
];

const WRITE_FAULTS: [&str; 8] = [
    "",
    "",
    "",
    ", lost to A",
    ", lost to B C",
    ", lost to A B C",
    ", reply lost",
    ", late to B C",
];

/// The declaration of the key, and its writes. `VALUE` stands for a value that no other line writes.
const KEY_TYPES: [(&str, &[&str]); 3] = [
    ("x = v0", &["writes x = VALUE", "writes x = VALUE", "deletes x"]),
    ("x is a counter", &["adds 1 to x", "adds 1 to x", "subtracts 2 from x"]),
    ("x is a set", &["adds m to x", "adds n to x", "removes m from x"]),
];

fn action(writes: &'static [&'static str]) -> impl Strategy<Value = String> {
    let request = |verbs: &'static [&'static str], options: &'static [&'static str]| {
        let people = select(&["Ann", "Ann", "Ben"][..]);
        let coordinators = select(&["", "", "", " via A", " via B", " via D"][..]);
        (people, select(verbs), coordinators, select(options))
            .prop_map(|(who, verb, via, option)| format!("{who} {verb}{via}{option}"))
    };
    prop_oneof![
        4 => request(writes, &WRITE_FAULTS),
        3 => request(&["reads x"], &["", " from A", " from C", " only from B", ", R=3"]),
        3 => select(&FAULTS[..]).prop_map(str::to_owned),
    ]
}

/// The lines of an example, with a `show` before and after each action.
fn example() -> impl Strategy<Value = Vec<String>> {
    let key_types = select(vec![KEY_TYPES[0], KEY_TYPES[0], KEY_TYPES[1], KEY_TYPES[2]]);
    key_types.prop_flat_map(|(declaration, writes)| {
        let quorums = select(&["R=1 W=1", "R=2 W=2"][..]);
        let actions = prop::collection::vec(action(writes), 1..9);
        (quorums, subsequence(&MECHANISMS[..], 0..3), actions).prop_map(
            move |(quorum, mechanisms, actions)| {
                let setup = ["nodes A B C D", quorum, "x on A B C", declaration];
                let mut lines: Vec<String> =
                    setup.into_iter().chain(mechanisms).chain([SHOW]).map(str::to_owned).collect();
                for action in actions.iter().map(String::as_str).chain(["Cy reads x"]) {
                    lines.push(action.replace("VALUE", &format!("v{}", lines.len())));
                    lines.push(SHOW.to_owned());
                }
                lines
            },
        )
    })
}

/// Returns the parts of a text that stand where a pattern has `*`, or `None` if the text has another form.
fn parts<'text, const COUNT: usize>(
    text: &'text str,
    pattern: &str,
) -> Option<[&'text str; COUNT]> {
    let mut fixed = pattern.split('*');
    let mut rest = text.strip_prefix(fixed.next()?)?;
    let mut found = Vec::new();
    for next in fixed {
        let is_last = found.len() + 1 == COUNT;
        let (part, after) =
            if is_last { (rest.strip_suffix(next)?, "") } else { rest.split_once(next)? };
        found.push(part);
        rest = after;
    }
    found.try_into().ok()
}

/// Splits `A, B and C` into its items.
fn items(list: &str) -> Vec<&str> {
    list.split(" and ").flat_map(|part| part.split(", ")).collect()
}

fn are_nodes(list: &str) -> bool {
    items(list).iter().all(|name| NODES.contains(name))
}

/// Returns the value in `Ann’s write of v1` or `the starting value v0`, or `None` for a delete or an update.
fn value_of(write: &str) -> Option<&str> {
    let found = write.split_once("write of ").or_else(|| write.split_once("starting value "));
    found.map(|(_, value)| value)
}

fn sentences(answer: &Answer) -> impl Iterator<Item = &str> {
    answer.reason.split(". ").map(|text| text.trim_end_matches('.')).filter(|text| !text.is_empty())
}

fn holding<'show>(show: &'show KeyHoldings, name: &str) -> Option<&'show NodeHolding> {
    show.nodes.iter().find(|holding| holding.node.to_string() == name)
}

fn holds(show: &KeyHoldings, name: &str, value: &str) -> bool {
    holding(show, name).is_some_and(|holding| holding.values.iter().any(|held| held == value))
}

fn is_replica(show: &KeyHoldings, name: &str) -> bool {
    show.replicas.iter().any(|replica| replica.to_string() == name)
}

/// A request of an example, with everything that its reason can be compared with.
struct Claims<'run> {
    lines: &'run [String],
    answers: &'run [Answer],
    answer: &'run Answer,
    result: &'run RequestResult,
}

impl Claims<'_> {
    fn line(&self) -> u32 {
        self.answer.line.expect("every answer has a line")
    }

    fn show_at(&self, line: u32) -> &KeyHoldings {
        match self.answers.iter().find(|answer| answer.line == Some(line)) {
            Some(Answer { subject: AnswerSubject::Show(holdings), .. }) => holdings,
            other => panic!("line {line} is no `show`: {other:?}"),
        }
    }

    fn before(&self) -> &KeyHoldings {
        self.show_at(self.line() - 1)
    }

    fn has_earlier_line(&self, wanted: &str) -> bool {
        self.lines[..self.line() as usize].iter().any(|line| line == wanted)
    }

    /// Lists the earlier requests, the latest first.
    fn earlier(&self) -> impl Iterator<Item = (&Answer, &RequestResult)> {
        let earlier = self.answers.iter().rev().filter(|answer| answer.line < self.answer.line);
        earlier.filter_map(|answer| Some((answer, answer.request_result()?)))
    }

    fn person(&self, answer: &Answer) -> &str {
        let line = &self.lines[answer.line.expect("every answer has a line") as usize - 1];
        line.split(' ').next().expect("a name")
    }

    /// Lists a person's earlier requests, the latest first.
    fn earlier_by(&self, who: &str) -> impl Iterator<Item = (&Answer, &RequestResult)> {
        self.earlier().filter(move |(answer, _)| self.person(answer) == who)
    }

    fn writes_of(&self, value: &str) -> Vec<(&Answer, &RequestResult)> {
        self.earlier().filter(|(_, write)| write.written_value.as_deref() == Some(value)).collect()
    }

    fn returns(&self, value: &str) -> bool {
        self.result.returned_values.iter().any(|returned| returned == value)
    }

    /// Checks a sentence about the end of the request. Returns `None` for any other sentence.
    fn of_outcome(&self, text: &str) -> Option<bool> {
        let status = self.result.status;
        Some(if let Some([needed, _, got]) = parts(text, "It needed * vote*, and got *") {
            status == Status::Failed && got < needed
        } else if let Some([nodes]) = parts(text, "* was down").or(parts(text, "* were down")) {
            items(nodes).iter().all(|node| self.has_earlier_line(&format!("crash {node}")))
        } else if let Some([nodes]) = parts(text, "A partition kept it from reaching *") {
            are_nodes(nodes) && self.lines.iter().any(|line| line.starts_with("partition"))
        } else if let Some([nodes]) = [
            "The request to * was lost",
            "The requests to * were lost",
            "The request was not handled by * in time",
            "The hint had not reached *",
            "The coordinator suspected *, and sent no request there",
        ]
        .into_iter()
        .find_map(|form| parts(text, form))
        {
            are_nodes(nodes)
                && (status == Status::Failed || self.answer.reason.contains("did not answer"))
        } else if let Some([node]) = parts(text, "* did not answer the read") {
            self.lines[self.line() as usize - 1].ends_with(&format!("from {node}"))
        } else if let Some([nodes]) = parts(text, "The answer came from *") {
            let is_silent = |node| self.answer.reason.contains(&format!("{node} did not answer"));
            are_nodes(nodes) && !items(nodes).into_iter().any(is_silent)
        } else if let Some([_, who, _]) = parts(text, "To reach *, name * on that side*") {
            who == self.person(self.answer) && self.has_earlier_line("partition A B | C D")
        } else if let Some([nodes, _]) = parts(text, "* replied, but *") {
            are_nodes(nodes) && status == Status::Failed
        } else if let Some([nodes, _]) = parts(text, "* ha* stored it anyway") {
            are_nodes(nodes) && status != Status::Ok
        } else if let Some([node, replica]) =
            parts(text, "* is not a replica, so it forwards the update to *")
        {
            are_nodes(node)
                && !is_replica(self.before(), node)
                && is_replica(self.before(), replica)
        } else if text.starts_with("The update reached no replica") {
            self.before().nodes == self.show_at(self.line() + 1).nodes
        } else if text.starts_with("An earlier attempt without a confirmation") {
            self.repeats_unconfirmed_update()
        } else if let Some([who]) =
            parts(text, "Sloppy quorum: the hint that * keeps counts as a vote")
        {
            who == self.person(self.answer)
                && self.has_earlier_line("with hints at the coordinator")
        } else if let Some([_, nodes, _]) = parts(text, "Sloppy quorum: the fallback* * count*") {
            are_nodes(nodes) && items(nodes).iter().all(|node| !is_replica(self.before(), node))
        } else if let Some([asked, needed]) =
            parts(text, "Failed: only * of the * nodes that are needed could be asked")
        {
            status == Status::Failed && asked < needed
        } else if text.starts_with("The reply was lost")
            || text.starts_with("No answer")
            || text == "It is still waiting for its quorum"
        {
            status == Status::Unknown
        } else if text == "Every node that the client tried was down or full" {
            status == Status::Failed
        } else {
            return None;
        })
    }

    /// Whether the person's previous update was the same as this one, and had no confirmation when this one began.
    fn repeats_unconfirmed_update(&self) -> bool {
        let mut own = self.earlier_by(self.person(self.answer));
        own.find(|(_, result)| result.operation.is_update()).is_some_and(|(_, previous)| {
            previous.status != Status::Ok
                && previous.operation == self.result.operation
                && previous.written_value == self.result.written_value
        })
    }

    /// Checks a list of anomalies, which is the reason of last resort. Returns `None` for any other sentence.
    fn of_anomalies(&self, text: &str) -> Option<bool> {
        let is_true = |anomaly: &str| {
            let mut own = self.earlier_by(self.person(self.answer)).map(|(_, result)| result);
            Some(match anomaly {
                "missed its client’s own write" => own.any(|write| {
                    write.operation != Operation::Get
                        && write.status == Status::Ok
                        && write.written_value.as_ref().is_none_or(|value| !self.returns(value))
                }),
                "older than its client’s earlier read" => own.any(|read| {
                    read.operation == Operation::Get
                        && read.returned_values != self.result.returned_values
                }),
                _ if anomaly.starts_with("conflict of") => self.result.returned_values.len() > 1,
                _ => return None,
            })
        };
        let checks: Option<Vec<bool>> = text.to_lowercase().split("; ").map(is_true).collect();
        Some(!checks?.contains(&false))
    }

    /// Checks a sentence about a write that a read lacks. Returns `None` for any other sentence.
    fn of_missing_write(&self, text: &str) -> Option<bool> {
        Some(
            if let Some([nodes, write]) =
                parts(text, "The read is stale: the answer came from *, which did not have *")
            {
                are_nodes(nodes)
                    && value_of(write).is_none_or(|value| self.has_missed(nodes, value))
            } else if let Some([who, write, nodes]) = parts(
                text,
                "An earlier read by * returned *, but this answer came from *, which did not have it",
            ) {
                are_nodes(nodes) && self.goes_back_behind(who, write)
            } else if let Some([nodes]) = parts(text, "The hint for * was still waiting") {
                are_nodes(nodes)
                    && self
                        .lines
                        .iter()
                        .any(|line| line.contains("hint") || line.contains("sloppy"))
            } else if let Some([nodes, holder]) =
                parts(text, "The hint for * was on *, which was down")
            {
                are_nodes(nodes) && self.has_earlier_line(&format!("crash {holder}"))
            } else if let Some([nodes, _]) =
                parts(text, "The hint for * was on *, on the other side of the partition")
            {
                are_nodes(nodes) && self.lines.iter().any(|line| line.starts_with("partition"))
            } else if let Some([nodes]) =
                parts(text, "The hint for * was lost with its holder’s disk")
            {
                are_nodes(nodes) && self.lines.iter().any(|line| line.starts_with("wipe"))
            } else if text.starts_with("In a typed example, the line") {
                self.lines.iter().any(|line| line.contains("hint") || line.contains("sloppy"))
            } else if let Some([nodes, _, _]) = parts(text, "* had stored *, but then lost *") {
                items(nodes).iter().all(|node| self.has_earlier_line(&format!("wipe {node}")))
            } else if let Some([nodes, _]) =
                parts(text, "* had stored the delete, but then dropped *")
            {
                are_nodes(nodes) && self.has_earlier_line(SHORT_TOMBSTONES)
            } else if let Some([nodes]) =
                parts(text, "That write had a sloppy quorum, with votes from *")
            {
                self.has_earlier_line("with sloppy quorum")
                    && items(nodes).iter().all(|node| !["A", "B", "C"].contains(node))
            } else if let Some([_, loser, fate]) =
                parts(text, "Last write wins: * has the later timestamp, so * is *")
            {
                self.has_earlier_line(LAST_WRITE_WINS) && self.lacks(loser) && is_fate(fate)
            } else if let Some([loser, _, fate]) = parts(
                text,
                "Last write wins: * came after *, but it got an earlier timestamp, so it is *",
            ) {
                self.has_earlier_line("clock B -5s") && self.lacks(loser) && is_fate(fate)
            } else {
                return None;
            },
        )
    }

    /// Whether the result lacks a write. A retry writes a value twice, and the result may then have the other version.
    fn lacks(&self, write: &str) -> bool {
        value_of(write).is_none_or(|value| !self.returns(value) || self.writes_of(value).len() > 1)
    }

    /// Whether the voters lacked a confirmed write. If a wipe is the cause, the reason must say so.
    fn has_missed(&self, voters: &str, value: &str) -> bool {
        let [(write, result)] = self.writes_of(value)[..] else { return true };
        let write_line = write.line.expect("every answer has a line");
        let lines_between = &self.lines[write_line as usize..self.line() as usize];
        let was_wiped = |node: &&str| {
            holds(self.show_at(write_line + 1), node, value)
                && lines_between.contains(&format!("wipe {node}"))
        };
        result.status == Status::Ok
            && items(voters).iter().all(|node| !holds(self.before(), node, value))
            && (!items(voters).iter().any(was_wiped) || self.answer.reason.contains("disk"))
    }

    /// Whether an earlier read by `who` had the effect of a write, and this read does not.
    fn goes_back_behind(&self, who: &str, write: &str) -> bool {
        let mut reads = self.earlier_by(who).filter(|(_, read)| read.operation == Operation::Get);
        reads.any(|(read, result)| {
            if let Some(value) = value_of(write) {
                let has_deleted_it = self.earlier_by(who).any(|(answer, delete)| {
                    delete.operation == Operation::Delete
                        && delete.status == Status::Ok
                        && answer.line > read.line
                });
                return result.returned_values.iter().any(|returned| returned == value)
                    && self.lacks(write)
                    && (!has_deleted_it || self.has_earlier_line("clock B -5s"));
            }
            // A delete is missed only if a value is back, and a value that was written later is not back.
            let is_back = |value: &String| {
                let first_write = self.writes_of(value).pop();
                first_write.is_none_or(|(write, _)| write.line < read.line)
                    || self.has_earlier_line("clock B -5s")
            };
            self.result.returned_values.iter().any(is_back)
        })
    }

    /// Checks a sentence about what a read has returned. Returns `None` for any other sentence.
    fn of_result(&self, text: &str) -> Option<bool> {
        let has = |write: &str| value_of(write).is_none_or(|value| self.returns(value));
        Some(
            if let Some([_, value, other]) =
                parts(text, "Siblings: * wrote * without having seen *")
            {
                self.returns(value) && has(other)
            } else if let Some([_, value]) = parts(
                text,
                "Siblings: * got no confirmation for * and wrote it again, so both writes stay",
            ) {
                self.writes_of(value).iter().any(|(_, write)| write.status != Status::Ok)
                    && self.result.returned_values.iter().filter(|other| *other == value).count()
                        > 1
            } else if let Some(writes) =
                parts::<2>(text, "Siblings: the clock of * does not cover the clock of *")
            {
                writes.into_iter().all(has)
            } else if let Some([_, write]) =
                parts(text, "The delete replaces only what * had seen, so * stays")
            {
                value_of(write).is_some_and(|value| self.returns(value))
            } else if let Some([write]) = parts(text, "* failed, but a failed write is not undone")
            {
                has(write) && self.earlier().any(|(_, write)| write.status == Status::Failed)
            } else if let Some([write]) = parts(text, "* got no reply, but it was stored") {
                has(write) && self.earlier().any(|(_, write)| write.status == Status::Unknown)
            } else if let Some([write]) =
                parts(text, "* has not ended yet, but a read can already see it")
            {
                has(write) && self.lines.iter().any(|line| line.contains("late to"))
            } else if let Some([behind, values, ahead, _]) =
                parts(text, "* answered *, but * has a newer *")
            {
                are_nodes(ahead) && self.has_answered(behind, values)
            } else if let Some([one, _, other, _]) =
                parts(text, "* answered * and * answered *, and the read merged their states")
            {
                are_nodes(one) && are_nodes(other) && one != other
            } else if let Some([member, _]) = parts(
                text,
                "An add wins: * stays, because * removed it without having seen all its adds",
            ) {
                self.returns(member)
                    && self
                        .writes_of(member)
                        .iter()
                        .any(|(_, write)| write.operation == Operation::Remove)
            } else if text.starts_with("The sum includes") {
                self.earlier().any(|(answer, update)| {
                    update.status != Status::Ok || answer.ended_at > Some(self.answer.at)
                })
            } else if let Some([nodes]) = parts(text, "Read repair updates *") {
                are_nodes(nodes.split(':').next().expect("a list"))
            } else if text == "Nobody has written x" {
                self.earlier().all(|(_, request)| request.operation == Operation::Get)
            } else {
                return self.of_anomalies(text);
            },
        )
    }

    /// Whether a node held these values before the read. A fallback answers from its hints, which are not compared.
    fn has_answered(&self, node: &str, values: &str) -> bool {
        let held = holding(self.before(), node).map(|holding| holding.values.clone());
        let named = if values == "nothing" { Vec::new() } else { items(values) };
        !is_replica(self.before(), node) || held.is_some_and(|held| held == named)
    }
}

/// Whether a word says what became of a version that last write wins dropped. The viewer's tests check which one it is.
fn is_fate(word: &str) -> bool {
    ["lost", "replaced"].contains(&word)
}

/// Asserts that each clock and each list of totals belongs to a member, and that no two sentences have one subject.
fn check_show(answer: &Answer, show: &KeyHoldings) {
    let mut subjects = Vec::new();
    for text in sentences(answer) {
        if let Some([nodes, totals]) = parts(text, "The totals on * are *") {
            let amounts = totals.replace('\u{2212}', "-");
            let amounts =
                amounts.split([',', ')', ' ']).filter_map(|word| word.parse::<i64>().ok());
            let sum = amounts.sum::<i64>().to_string();
            assert!(items(nodes).iter().all(|node| holds(show, node, &sum)), "{text}");
        } else if let Some([_, subject, _]) = parts(text, "The * of * is *")
            && !text.starts_with("The replica")
        {
            assert!(!subjects.contains(&subject), "two sentences about {subject}");
            subjects.push(subject);
            let (value, nodes) = subject.split_once(" on ").unwrap_or((subject, "A, B, C, D"));
            let value = value.split_once(" (").map_or(value, |(value, _dot)| value);
            let is_held = items(nodes).iter().any(|node| holds(show, node, value));
            assert!(is_held || !value.starts_with('v'), "no member holds {value}");
        }
    }
}

fn check(lines: &[String]) {
    // Some random lines are refused, such as a second crash of a node.
    let Ok(scenario) = compile(&lines.join("\n")) else { return };
    let answers = answers_in(scenario);
    for answer in &answers {
        let result = match &answer.subject {
            AnswerSubject::Request(result) => result,
            AnswerSubject::Show(show) => {
                check_show(answer, show);
                continue;
            }
        };
        let claims = Claims { lines, answers: &answers, answer, result };
        for text in sentences(answer) {
            let is_true = (claims.of_missing_write(text))
                .or_else(|| claims.of_outcome(text))
                .or_else(|| claims.of_result(text));
            assert_eq!(
                is_true,
                Some(true),
                "line {}: {text:?} is unknown or untrue",
                claims.line()
            );
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(size(200, 2_000)))]

    #[test]
    fn every_reason_agrees_with_its_example(lines in example()) {
        check(&lines);
    }
}
