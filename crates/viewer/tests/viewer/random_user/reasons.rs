//! The claims in the second line of a caption, which gives the reason.

use ringside_lab::format::short_value;
use ringside_lab::frame::{OperationFrame, ReplicaRequest, VersionFrame, Vote};
use ringside_lab::{
    Anomaly, Command, Endpoint, EntryKind, Intervention, Lab, NodeId, Operation, Person, Status,
};

use super::captions::{Claims, items, names_nodes, names_values, names_voters, parts, voters};

/// Reasons that state a rule, each with a part of the headline under which the rule applies.
const RULES: [(&str, &str); 20] = [
    ("A read has reached replicas that differed.", "Read repair"),
    ("", "No key is selected"),
    ("A fallback node votes in place of a suspected replica.", "is sloppy"),
    ("Only the replicas of a key can vote.", "is strict"),
    ("If a replica misses a write, another node keeps it as a hint.", "handoff is on"),
    ("Only earlier hints are still delivered.", "handoff is off"),
    ("Replicas compare their Merkle trees in the background.", "entropy is on"),
    ("Replicas do not compare their keys.", "entropy is off"),
    ("A read updates the stale replicas that it finds.", "repair is on"),
    ("A read leaves stale replicas as they are.", "repair is off"),
    ("Nodes exchange heartbeats, and suspect a node that falls silent.", "Gossip is on"),
    ("No node notices a failure.", "Gossip is off"),
    ("The hint is delivered once its replica can be reached.", " hint"),
    ("They exchange only hashes, until they find the keys that differ.", "Merkle trees"),
    ("The store keeps them side by side until a write replaces them.", "gets siblings"),
    ("A write without an answer can still take effect.", "that got no answer"),
    ("A failed write is not undone.", "that failed"),
    ("Of two versions, the one with the later timestamp stays.", "last write wins"),
    ("The store keeps concurrent writes as siblings.", "Vector clocks order"),
    ("Of two versions, the one with the higher rank stays.", "linearizable register"),
];

/// Lists the nodes that a caption names, without its count of further nodes.
pub(super) fn named_nodes(list: &str) -> impl Iterator<Item = String> {
    items(list).into_iter().filter(|item| !item.ends_with(" more"))
}

/// Whether the settings have changed at the moment of the run's last change.
fn is_last_change_of_settings(lab: &Lab) -> bool {
    let last_at = lab.interventions().next_back().map(|entry| entry.at);
    let mut last = lab.interventions().filter(|entry| Some(entry.at) == last_at);
    last.any(|entry| matches!(entry.kind, EntryKind::Intervention(Intervention::Settings(_))))
}

impl Claims<'_> {
    /// Checks a reason. Returns `None` for any other sentence.
    pub(super) fn of_reason(&self, text: &str) -> Option<bool> {
        if let Some((_, subject)) = RULES.iter().find(|(rule, _)| *rule == text) {
            return Some(self.headline.contains(subject));
        }
        if text == "It applies from now on." {
            return Some(self.lab.is_none_or(is_last_change_of_settings));
        }
        let about_request = self.frame.operation.as_ref().and_then(|operation| {
            self.of_votes(text, operation)
                .or_else(|| self.of_failure(text, operation))
                .or_else(|| self.of_unconfirmed_sibling(text, operation))
                .or_else(|| self.of_answer(text, operation))
        });
        about_request
            .or_else(|| self.of_obstacle(text))
            .or_else(|| self.of_replicas(text))
            .or_else(|| self.of_conditions(text))
    }

    /// Checks and removes the sentence that says why a sloppy quorum or a hint has not saved a write.
    pub(super) fn without_sloppy_obstacle<'text>(&self, text: &'text str) -> &'text str {
        let starts = [
            " No fallback voted for",
            " Too few fallbacks",
            " Without gossip, nobody",
            " A hint is no vote",
        ];
        let Some(start) = starts.iter().find_map(|start| text.find(start)) else { return text };
        let write = self.frame.operation.as_ref().expect("the caption is about a write");
        assert!(write.counted_votes.len() < write.needed.into(), "{text}");
        if let Some([nodes, _]) = parts(&text[start..], " No fallback voted for *, which *") {
            assert!(named_nodes(nodes).all(|node| !voters(write).contains(&node)), "{text}");
        }
        &text[..start]
    }

    /// Checks the sentence that names whom a request has waited for, and returns the rest in the form that it has without times.
    pub(super) fn without_wait(&self, text: &str) -> String {
        let Some(operation) = &self.frame.operation else { return text.to_owned() };
        let check_decider = |named: &str| {
            let decider = operation.counted_votes.last().expect("a vote").node;
            let has_all = operation.counted_votes.len() == operation.replicas.len();
            assert!(
                named == decider.to_string()
                    || operation
                        .coordinator
                        .is_some_and(|node| named == format!("{node}, its slow coordinator"))
                    || (has_all && named == format!("{decider}, the slowest replica")),
                "{text}"
            );
        };
        if let Some([rest, nodes]) = parts(text, "* The request waited in vain for *.") {
            // A data centre that has its quorum can still send answers, which do not count.
            let asked = (operation.replicas.iter())
                .filter(|replica| !matches!(replica.vote, Vote::NotNeeded(_)))
                .map(|replica| replica.node);
            assert!(
                names_nodes(
                    nodes,
                    asked.filter(|node| !voters(operation).contains(&node.to_string()))
                ),
                "{text}"
            );
            rest.to_owned()
        } else if let Some([rest, node]) = parts(text, "* The read waited for *.") {
            check_decider(node);
            rest.to_owned()
        } else if let Some([node, rest]) = parts(text, "The write waited for *.*") {
            check_decider(node);
            let is_about_votes = rest.is_empty()
                || ["did not wait", "No vote came", "came late"]
                    .iter()
                    .any(|words| rest.contains(words));
            if is_about_votes {
                format!("{} confirmed it.{rest}", voters(operation).join(", "))
            } else {
                rest.trim_start().to_owned()
            }
        } else {
            text.to_owned()
        }
    }

    /// Checks and removes the sentence that names further stale replicas.
    pub(super) fn without_other_stale_replicas<'text>(&self, text: &'text str) -> &'text str {
        let Some([first, nodes]) =
            parts(text, "*. * is stale too.").or(parts(text, "*. * are stale too."))
        else {
            return text;
        };
        assert_eq!(
            self.of_replicas(&format!("{nodes} lack the newest version.")),
            Some(true),
            "{text}"
        );
        &text[..=first.len()]
    }

    fn of_obstacle(&self, text: &str) -> Option<bool> {
        let frame = self.frame;
        let (name, why) = text.split_once(" is stale")?;
        let node = self.node(name).id;
        let key = frame.key.as_ref()?;
        let has_no_hint = |lab: &Lab| {
            lab.cluster().nodes().all(|view| {
                view.disk.hints().of_key(&lab.key(&key.key)).all(|(target, ..)| target != node)
            })
        };
        let is_true = match why {
            ", and no node has a hint for it." | ": hinted handoff was off during the write." => {
                self.in_run(has_no_hint)
            }
            ", and anti-entropy reaches no newer replica from there." => {
                !frame.cuts.is_empty() || frame.nodes.iter().any(|node| !node.up || node.paused)
            }
            _ => {
                let [holder] = parts(why, ", and its hint on * cannot reach it.")?;
                frame.cuts.iter().any(|(from, to)| from.to_string() == holder && *to == node)
            }
        };
        Some(is_true && !key.agreed)
    }

    fn in_run(&self, holds: impl FnOnce(&Lab) -> bool) -> bool {
        self.lab.is_none_or(holds)
    }

    fn all_versions(&self) -> impl Iterator<Item = &VersionFrame> {
        self.frame.key.iter().flat_map(|key| &key.replicas).flat_map(|replica| &replica.versions)
    }

    /// Whether a node's disk or hints have each of the named values.
    fn are_held(&self, named: &str) -> bool {
        let key = self.frame.key.as_ref().map_or("", |key| &key.key);
        self.in_run(|lab| {
            let key = lab.key(key);
            let mut values = Vec::new();
            for node in lab.cluster().nodes() {
                let hinted = node.disk.hints().of_key(&key).map(|(_, versions, _)| versions);
                for versions in hinted.chain(node.disk.get(&key)) {
                    values.extend(versions.iter().flat_map(|version| {
                        items(
                            &version.value.as_ref().map_or("the delete".to_owned(), |value| {
                                short_value(value.as_str())
                            }),
                        )
                    }));
                }
            }
            match parts(named, "* values") {
                Some([count]) => count.parse().is_ok_and(|count: usize| count <= values.len()),
                None => items(named).iter().all(|name| values.contains(name)),
            }
        })
    }

    fn of_votes(&self, text: &str, operation: &OperationFrame) -> Option<bool> {
        let names_those = |named: &str, is_meant: fn(Vote) -> bool| {
            let replicas = operation.replicas.iter().filter(|replica| {
                replica.request_kind != ReplicaRequest::Hint && is_meant(replica.vote)
            });
            names_nodes(named, replicas.map(|replica| replica.node))
        };
        Some(if let Some([size, _, rest]) = parts(text, "The quorum is * *.*") {
            let needed = match operation.coordinator {
                Some(_) => operation.needed,
                None if operation.operation == Operation::Get => self.frame.quorum.r(),
                None => self.frame.quorum.w(),
            };
            size.parse() == Ok(needed)
                && rest
                    .split_once(" ha")
                    .map_or(operation.counted_votes.is_empty(), |(nodes, _)| {
                        names_voters(nodes.trim(), operation)
                    })
        } else if let Some((nodes, rest)) = text.split_once(" confirmed it.") {
            let others = if let Some([others]) = parts(rest, " It did not wait for *.") {
                names_those(others, |vote| vote == Vote::Waiting)
            } else if let Some([others]) = parts(rest, " No vote came from *.") {
                names_those(others, |vote| matches!(vote, Vote::NoAnswerComing | Vote::Lost { .. }))
            } else if let Some([others]) = parts(rest, " * came late, after the quorum.") {
                names_those(others, |vote| matches!(vote, Vote::Late(_)))
            } else {
                rest.is_empty()
            };
            others && names_voters(nodes, operation)
        } else if let Some([nodes]) = parts(text, "Sloppy quorum: the fallbacks * count as votes.")
        {
            named_nodes(nodes).all(|node| voters(operation).contains(&node))
                && operation.hints.len() > 1
        } else {
            let sizes = parts(
                text,
                "While the key moves to a new replica, a write needs * votes instead of W = *.",
            )?;
            sizes
                == [operation.needed, self.frame.quorum.w()].map(|size| size.to_string()).each_ref()
        })
    }

    fn of_failure(&self, text: &str, operation: &OperationFrame) -> Option<bool> {
        let votes = [operation.counted_votes.len(), operation.needed.into()];
        let is_short =
            |named: [&str; 2]| named.map(str::parse) == votes.map(Ok) && votes[0] < votes[1];
        Some(
            if let Some(named) = parts(text, "It got * of the * votes that it needs.")
                .or(parts(text, "It got * of the * vote that it needs."))
            {
                is_short(named)
            } else if let Some([got, needed, nodes]) = parts(
                text,
                "It got * of * votes. The write is not undone on *.",
            )
            .or(parts(text, "It got * of * votes, but * ha* kept the value.")
                .map(|[got, needed, nodes, _]| [got, needed, nodes]))
            {
                is_short([got, needed])
                    && named_nodes(nodes).all(|node| self.held(&node) != Some(&[]))
            } else if let Some([node, _]) =
                parts(text, "The coordinator * * before it had a quorum.")
            {
                operation.coordinator == Some(self.node(node).id)
            } else {
                match text {
                    "The answer did not reach the client in time." => votes[0] >= votes[1],
                    "Every node that the client tried was down or full."
                    | "No node began to coordinate it in time."
                    | "No replica has applied it." => votes[0] == 0,
                    "No replica has it any more." => self.all_versions().all(|version| {
                        version.value != operation.value
                            || !version.dot.starts_with(
                                &operation.coordinator.map_or_default(|node| node.to_string()),
                            )
                    }),
                    _ => return None,
                }
            },
        )
    }

    /// Checks the sentence that names the unconfirmed write among a read's siblings.
    fn of_unconfirmed_sibling(&self, text: &str, operation: &OperationFrame) -> Option<bool> {
        let [value] = parts(text, "The write of * failed, but it stayed on a replica.")
            .or(parts(text, "The write of * got no reply, but it stayed on a replica."))?;
        let is_named = |version| names_values(value, std::slice::from_ref(version));
        let is_returned = operation.outcome.as_ref()?.versions.iter().any(is_named);
        Some(self.frame.totals.writes.failed > 0 && (value == "the update" || is_returned))
    }

    fn of_answer(&self, text: &str, operation: &OperationFrame) -> Option<bool> {
        let returned = &operation.outcome.as_ref()?.versions;
        let is_stale =
            operation.anomalies.iter().any(|anomaly| matches!(anomaly, Anomaly::Stale { .. }));
        let anomalies: Vec<String> =
            operation.anomalies.iter().map(|anomaly| anomaly.describe()).collect();
        Some(
            if let Some([nodes]) = parts(text, "The last write was not on * when the read arrived.")
            {
                is_stale && names_voters(nodes, operation)
            } else if let Some([_, nodes]) =
                parts(text, "Nothing is lost: * is still on its way to *.")
            {
                let is_awaited = |lab: &Lab, node: NodeId| {
                    lab.in_flight().any(|flight| {
                        flight.to == Endpoint::Node(node) && flight.request != operation.request
                    })
                };
                is_stale
                    && names_voters(nodes, operation)
                    && self.in_run(|lab| {
                        operation.counted_votes.iter().all(|vote| is_awaited(lab, vote.node))
                    })
            } else if let Some([nodes, newer]) =
                parts(text, "* answered. The newer value, from *, wins.")
            {
                let with_result = operation.replicas.iter().filter(|replica| {
                    voters(operation).contains(&replica.node.to_string())
                        && replica.versions.iter().any(|version| returned.contains(version))
                });
                names_voters(nodes, operation)
                    && names_nodes(newer, with_result.map(|replica| replica.node))
            } else if text == "It missed no later write, so it counts as fresh."
                || text.starts_with("Only a missed later write makes a read stale")
            {
                !is_stale
            } else if let Some([_, later, _, earlier]) =
                parts(text, "By their timestamps, * (*) beats * (*).")
            {
                (later.len(), later) >= (earlier.len(), earlier)
            } else if let Some([winner, _]) =
                parts(text, "Last write wins: * and * have the same timestamp.")
            {
                self.are_held(winner)
            } else if let Some([node, _, timestamps]) = parts(text, "The clock of * is * behind. *")
            {
                self.node(node).skew_us < 0 && self.of_reason(timestamps)?
            } else if let Some([nodes]) = parts(text, "It merged the states of *.") {
                self.frame.has_data_types && names_voters(nodes, operation)
            } else if let Some([parent]) =
                parts(text, "Each writer replaced * without seeing the other write.")
            {
                returned.len() > 1
                    && returned
                        .iter()
                        .all(|version| version.has_past && version.value.as_deref() != Some(parent))
            } else if text == "Neither writer had seen the other write." {
                returned.len() > 1
            } else if let Some([values]) =
                parts(text, "Its writer had not seen *, so they are siblings.")
            {
                self.are_held(values)
            } else if parts::<1>(text, "One version replaces the siblings *.").is_some() {
                operation.operation != Operation::Get
                    && self.frame.mechanisms.siblings.conflicting_reads > 0
            } else {
                return text
                    .eq_ignore_ascii_case(&format!("{}.", anomalies.join("; ")))
                    .then_some(true);
            },
        )
    }

    fn of_replicas(&self, text: &str) -> Option<bool> {
        let key = self.frame.key.as_ref()?;
        let replicas = key.replicas.iter().map(|replica| replica.node);
        let lacks_a_version = |node: &str| {
            self.held(node)
                .is_some_and(|held| self.all_versions().any(|version| !held.contains(version)))
        };
        let is_in_headline =
            |node: &str| self.headline.split([' ', ',', '.']).any(|word| word == node);
        Some(if let Some([nodes]) = parts(text, "* are stale: they lack the newest version.") {
            named_nodes(nodes).all(|node| lacks_a_version(&node))
        } else if let Some([values]) = parts(text, "The replicas hold conflicting versions: *.") {
            !key.agreed && self.are_held(values)
        } else if text.starts_with("The replicas hold different states") {
            !key.agreed && self.frame.has_data_types
        } else if let Some([value]) = parts(text, "It was the only node that held *.") {
            key.replicas.iter().all(|replica| !names_values(value, &replica.versions))
        } else if let Some([nodes]) = parts(text, "The next node clockwise is its replica: *.")
            .or(parts(text, "Nodes have several tokens. The next token clockwise belongs to *."))
            .or(parts(text, "The replicas of * are * *.").map(|[_, _, nodes]| [nodes]))
        {
            names_nodes(nodes, replicas)
        } else if let Some([nodes, requests]) =
            parts(text, "Without *, no * of this key can reach its quorum.")
        {
            let (up, down): (Vec<_>, Vec<_>) =
                replicas.partition(|node| self.frame.nodes[node.index()].up);
            names_nodes(nodes, down.into_iter())
                && requests.contains("write") == (up.len() < self.frame.quorum.w().into())
                && requests.contains("read") == (up.len() < self.frame.quorum.r().into())
        } else if let Some([values]) = parts(text, "Both know *.") {
            let has_read = |lab: &Lab, person: Person| {
                !lab.cluster().client_context(&lab.key(&key.key), person.client()).is_empty()
            };
            self.are_held(values)
                && self.in_run(|lab| has_read(lab, Person::FIRST) && has_read(lab, Person::SECOND))
        } else if let Some([nodes, _]) = parts(text, "* lack* a failed write.") {
            named_nodes(nodes).all(|node| lacks_a_version(&node))
                && self.frame.totals.writes.failed > 0
        } else if let Some([nodes, _]) =
            parts(text, "* lack* the newest version.").filter(|_| !text.contains("stale"))
        {
            named_nodes(nodes).all(|node| lacks_a_version(&node))
        } else if let Some(nodes) = parts::<2>(text, "* has kept a write that * had not confirmed.")
        {
            self.headline.contains("delivers its hint") && is_in_headline(nodes[1])
        } else if let Some([holder]) = parts(text, "* has kept this write as a hint.") {
            self.headline.contains(&format!("{holder} delivers its hint"))
        } else if let Some([node, _]) = parts(text, "* has become a replica of the key, so *") {
            self.headline.contains(" hint") && is_in_headline(node)
        } else if let Some([gone, _]) = parts(text, "* is gone, so * the key’s present replicas.")
        {
            self.headline.contains(" hint")
                && self.in_run(|lab| lab.members().iter().all(|node| node.to_string() != gone))
        } else {
            let [_, node] = parts(text, "The trees of * and * showed that this key differed.")?;
            self.headline.starts_with("Anti-entropy") && is_in_headline(node)
        })
    }

    fn of_streaming(&self, text: &str) -> Option<bool> {
        let is_on = self.frame.settings.streaming.on;
        Some(match text {
            "Streaming is complete." => {
                self.in_run(|lab| ringside_lab::views::ring::ranges::fetches(lab).is_empty())
            }
            _ if text.starts_with("Streaming is off, so") => !is_on,
            _ => {
                let counts: [&str; 2] =
                    parts(text, "Each key is streamed to its new replicas: * of * have arrived.")?;
                is_on && counts[0].parse::<u32>().ok()? <= counts[1].parse().ok()?
            }
        })
    }

    /// Checks a reason about the settings, the network or a join.
    fn of_conditions(&self, text: &str) -> Option<bool> {
        let frame = self.frame;
        let overlaps = frame.quorum.r() + frame.quorum.w() > frame.quorum.n();
        let subject = || self.node(self.headline.split(' ').next().unwrap_or_default());
        let suspects = |node: NodeId, other: NodeId| {
            let node = &frame.nodes[node.index()];
            !node.up || node.suspects.contains(&other)
        };
        let is_suspected = |other: NodeId| frame.nodes.iter().all(|node| suspects(node.id, other));
        Some(match text {
            "Each value is stored on several nodes, so that it survives a crash." => {
                frame.quorum.n() > 1
            }
            "With fallbacks, any read can be stale." => frame.settings.quorum.sloppy,
            "A read can miss the last write." => !overlaps,
            "A read can miss the last write for now." => {
                overlaps && !frame.read_guarantee.exceptions.is_empty()
            }
            "Reads see every acknowledged write." => overlaps && !frame.read_guarantee.is_sloppy,
            "Its heartbeats have stopped, so the others suspect it." => is_suspected(subject().id),
            "Not all nodes have noticed that yet."
            | "Time skips ahead until the nodes suspect each other."
            | "Time skips ahead until the other nodes suspect the failed node." => {
                frame.nodes.iter().any(|node| !node.up && !is_suspected(node.id))
                    || frame
                        .cuts
                        .iter()
                        .any(|(from, to)| to.person().is_none() && !suspects(*to, *from))
            }
            "In this run, hints are delivered only on request." => {
                self.in_run(|lab| lab.cluster().holds_hints())
            }
            "Streaming is complete. All other keys stay where they were." => {
                subject().status == Status::Normal
            }
            "A quorum does not wait for a slow replica, but the clients of that node do." => {
                let replicas = frame
                    .key
                    .as_ref()?
                    .replicas
                    .iter()
                    .map(|replica| &frame.nodes[replica.node.index()]);
                replicas.filter(|node| node.up && !node.is_slow()).count()
                    >= frame.quorum.r().max(frame.quorum.w()).into()
            }
            _ if let Some(is_true) = self.of_streaming(text) => is_true,
            _ if let Some([arrived, _]) =
                parts(text, "Streaming from their old replicas: * of * have arrived.") =>
            {
                let held = subject().key_count + subject().tombstone_key_count;
                subject().status == Status::Joining
                    && arrived.parse().is_ok_and(|arrived: u32| arrived <= held)
            }
            _ if parts::<2>(text, "The message from * to * was dropped.").is_some() => {
                self.in_run(|lab| matches!(lab.commands(), [.., (_, Command::Drop(_))]))
            }
            _ => {
                let [_, _, state] = parts(text, "The message from * to * is *.")?;
                self.in_run(|lab| {
                    lab.in_flight().any(|flight| flight.held.is_some() == (state == "held"))
                })
            }
        })
    }
}
