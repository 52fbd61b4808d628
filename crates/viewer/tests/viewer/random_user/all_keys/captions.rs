//! The claim of each sentence in the caption of "All keys". An unknown sentence fails.
//!
//! The band has its own property, so a sentence about a quorum counts the replicas that a coordinator reaches.

mod repairs;

use std::collections::BTreeMap;

use ringside_lab::settings::Order;
use ringside_lab::views::staleness::Phase;
use ringside_lab::{ClientId, Lab, NodeId, Operation, Person, RequestId};
use ringside_viewer::Snapshot;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::views::ring::all_keys::AllKeysFrame;

use super::{Request, of_present_phase};
use crate::random_user::captions::parts;
use crate::random_user::view_captions::names;

struct Claims<'run> {
    lab: &'run Lab,
    snapshot: &'run Snapshot,
    keys: &'run AllKeysFrame,
    requests: &'run BTreeMap<RequestId, Request>,
    phase: Phase,
    /// The ranges of the cluster's ring, each with its share and its replicas.
    ranges: Vec<(f64, Vec<NodeId>)>,
}

pub(super) fn check(
    lab: &Lab,
    snapshot: &Snapshot,
    keys: &AllKeysFrame,
    requests: &BTreeMap<RequestId, Request>,
) {
    let arcs = lab.cluster().ring().arcs(lab.cluster().quorum().n());
    let ranges =
        arcs.into_iter().map(|(arc, nodes)| (arc.width() as f64 / u64::MAX as f64, nodes.to_vec()));
    let phase = *lab.phases().last().expect("a run has a phase");
    let claims = Claims { lab, snapshot, keys, requests, phase, ranges: ranges.collect() };
    let caption = &snapshot.caption;
    let of_picture = |sentence: &str| {
        (claims.of_partition(sentence))
            .or_else(|| claims.of_excluded(sentence))
            .or_else(|| claims.of_crash(sentence))
            .or_else(|| claims.of_members(sentence))
            .or_else(|| claims.of_shared_keys(sentence))
            .or_else(|| claims.of_repairs(sentence))
            .or_else(|| claims.of_clients(sentence))
    };
    if let Some(holds) = claims.of_over_time(&caption.headline) {
        let has_offers =
            snapshot.offers.iter().any(|offer| matches!(offer, Offer::Show(_) | Offer::Partition));
        // A full row keeps the way back to the tour, because a tab opens Over time too.
        let is_displaced = matches!(snapshot.offers[..], [_, _, Offer::BackTo(_)]);
        assert!(
            snapshot.offers.contains(&Offer::ShowOverTime) || is_displaced || !has_offers,
            "{caption:?} has {:?}",
            snapshot.offers
        );
        return assert!(holds && !caption.detail.contains("point"), "{caption:?} is untrue");
    }
    let sentences = caption.detail.split_inclusive(". ").map(str::trim_end);
    for sentence in [caption.headline.as_str()].into_iter().chain(sentences) {
        assert_eq!(
            of_picture(sentence),
            Some(true),
            "{sentence:?} in {caption:?} is unknown or untrue"
        );
    }
}

/// Whether a text such as `15%` or `3 of 41` gives a share.
fn is_share(text: &str, part: u64, whole: u64) -> bool {
    text == format!("{part} of {whole}") || is_fraction(text, part as f64 / whole as f64)
}

fn is_fraction(text: &str, fraction: f64) -> bool {
    let number = text.strip_suffix('%').and_then(|number| number.parse::<f64>().ok());
    number.is_some_and(|number| (number - 100.0 * fraction).abs() <= 0.501)
}

fn number(text: &str) -> u64 {
    text.replace(|letter: char| !letter.is_ascii_digit(), "").parse().expect("a number")
}

impl Claims<'_> {
    fn is_up(&self, node: NodeId) -> bool {
        self.lab.cluster().node(node).is_some_and(|view| view.up)
    }

    fn node(&self, name: &str) -> NodeId {
        let mut nodes = self.lab.cluster().nodes().map(|view| view.id);
        nodes.find(|node| node.to_string() == name).expect("the caption names a node")
    }

    /// Whether a coordinator has too few replicas of a range.
    fn lacks_quorum(&self, coordinator: NodeId, replicas: &[NodeId], operation: Operation) -> bool {
        let cluster = self.lab.cluster();
        let mut voters = replicas.to_vec();
        voters.retain(|node| self.is_up(*node) && !cluster.cuts().contains(&(coordinator, *node)));
        let centre = cluster.placement().map_or(0, |placement| placement.centre(coordinator));
        !cluster
            .levels()
            .needed(operation, cluster.quorum(), cluster.placement(), centre)
            .is_met_by(&voters)
    }

    /// Returns the share of the ring on which a coordinator has no quorum for any of the operations.
    fn lost_share(&self, coordinator: NodeId, operations: &[Operation]) -> f64 {
        let is_lost = |replicas| {
            operations.iter().all(|operation| self.lacks_quorum(coordinator, replicas, *operation))
        };
        self.ranges.iter().filter(|(_, replicas)| is_lost(replicas)).map(|(share, _)| share).sum()
    }

    /// Lists a running node of each side, and of each data centre there.
    fn coordinators(&self) -> Vec<NodeId> {
        super::band::coordinators(self.lab).into_iter().map(|(_, node)| node).collect()
    }

    /// Whether exactly one side has a quorum for each range, and the same side for all these operations.
    fn is_divided(&self, operations: &[Operation]) -> bool {
        let sides = self.lab.sides();
        self.ranges.iter().all(|(_, replicas)| {
            let serves = |node: &NodeId| {
                operations.iter().any(|operation| !self.lacks_quorum(*node, replicas, *operation))
            };
            let serves_all = |node: &NodeId| {
                operations.iter().all(|operation| !self.lacks_quorum(*node, replicas, *operation))
            };
            let serving = sides
                .iter()
                .filter(|side| side.iter().any(|node| self.is_up(*node) && serves(node)));
            serving.count() == 1 && self.coordinators().iter().any(serves_all)
        })
    }

    /// Returns the share of the ring on which no coordinator has a quorum for any of the operations.
    fn share_of_nobody(&self, operations: &[Operation]) -> f64 {
        let coordinators = self.coordinators();
        let is_lost = |replicas: &[NodeId]| {
            let lacks = |node: &NodeId| {
                operations.iter().all(|kind| self.lacks_quorum(*node, replicas, *kind))
            };
            coordinators.iter().all(lacks)
        };
        self.ranges.iter().filter(|(_, replicas)| is_lost(replicas)).map(|(share, _)| share).sum()
    }

    fn of_partition(&self, text: &str) -> Option<bool> {
        let sides = self.lab.sides();
        let quorum = self.lab.cluster().quorum();
        let is_rule = |n: &str, need: &str| {
            number(n) == u64::from(quorum.n())
                && number(need) == u64::from(quorum.r().max(quorum.w()))
        };
        let holds = match text {
            "Each key works on only one side, so no read is stale." => {
                self.is_divided(operations_of("use")) && self.phase.stale == 0
            }
            "Each key works on only one side of the partition."
            | "A range works on the side that has a quorum of its replicas." => {
                self.is_divided(operations_of("use"))
            }
            "Each key can be written on only one side." => self.is_divided(operations_of("write")),
            "Where the other side can still read it, it may get a stale value." => {
                !self.is_divided(operations_of("read"))
            }
            "Writes cannot cross the partition, so the replicas drift apart." => {
                self.lab.backlog() > 0
            }
            "No message crosses the partition." => true,
            "Each side reaches enough replicas of every key." => {
                self.coordinators().iter().all(|node| {
                    [Operation::Get, Operation::Put]
                        .iter()
                        .all(|kind| self.lost_share(*node, &[*kind]) == 0.0)
                })
            }
            _ if let Some([need, n]) =
                parts(text, "A range works on the side that has * of its * replicas.") =>
            {
                is_rule(n, need)
            }
            _ if let Some([n]) =
                parts(text, "A range’s replicas are the next * nodes clockwise.") =>
            {
                let owners: Vec<NodeId> =
                    self.lab.tokens().iter().map(|token| token.node).collect();
                self.ranges.iter().all(|(_, replicas)| {
                    let next = owners.iter().cycle().skip_while(|node| **node != replicas[0]);
                    next.take(number(n) as usize).eq(replicas)
                })
            }
            _ if let Some([need]) = parts(text, "It works on the side that has * of them.") => {
                is_rule(&quorum.n().to_string(), need)
            }
            _ if text.starts_with("No side reaches enough replicas") => {
                self.share_of_nobody(&[Operation::Get]) + self.share_of_nobody(&[Operation::Put])
                    > 0.0
            }
            _ => {
                let [nobody, rest] = parts(text, "* side can *.")?;
                let (verb, share) = match rest.strip_suffix(" any key") {
                    Some(verb) => (verb, "100%"),
                    None => parts(rest, "* the keys on * of the ring")?.into(),
                };
                (nobody == "Neither") == (sides.len() == 2)
                    && is_fraction(share, self.share_of_nobody(operations_of(verb)))
            }
        };
        Some(holds && !sides.is_empty())
    }

    /// Checks a sentence that names the clients without a quorum.
    fn of_excluded(&self, text: &str) -> Option<bool> {
        let [clients, verb, keys] = parts(text, "* cannot * *: too few replicas are in reach.")?;
        let share = if keys == "any key" { "100%" } else { keys.strip_suffix(" of the ring")? };
        let sides = self.lab.sides();
        let side = (0..sides.len()).find(|side| {
            let person = self.snapshot.ring.topology.sides[*side].person;
            clients.starts_with(&person.map_or(format!("Side {}", side + 1), Person::name))
        });
        let nodes = side.map_or(self.lab.members(), |side| sides[side].clone());
        Some(
            nodes
                .iter()
                .any(|node| is_fraction(share, self.lost_share(*node, operations_of(verb)))),
        )
    }

    fn of_crash(&self, text: &str) -> Option<bool> {
        if let Some([up, n]) = parts(text, "Every key still has at least * of * replicas.") {
            let up_counts = self
                .ranges
                .iter()
                .map(|(_, nodes)| nodes.iter().filter(|node| self.is_up(**node)).count());
            return Some(
                up_counts.min() == up.parse().ok()
                    && number(n) == u64::from(self.lab.cluster().quorum().n()),
            );
        }
        let has_new_failure =
            of_present_phase(self.requests).any(|(_, request)| request.has_failed());
        if let Some([failed, _]) = parts(text, "Only * request* already under way.") {
            return Some(!has_new_failure && number(failed) == self.phase.failed);
        }
        if let Some([inside, all, _, share]) =
            parts(text, "* of the * hot keys * among them, so * fail.")
        {
            return Some(self.are_hot_keys_lost(number(inside), number(all), share));
        }
        let [nodes, rest] = parts(text, "* is down*")
            .or(parts(text, "* are down*"))
            .filter(|_| !text.contains(':'))?;
        let holds = match rest {
            "." => true,
            ", and no new request fails." => !has_new_failure && self.lab.workload().on,
            ", so some requests fail." => {
                let mut coordinators = self.coordinators().into_iter();
                coordinators.any(|node| {
                    self.lost_share(node, &[Operation::Get])
                        + self.lost_share(node, &[Operation::Put])
                        > 0.0
                })
            }
            _ => {
                let [kind, share] = parts(rest, ", so * fail on * of the ring.")?;
                is_fraction(share, self.share_of_nobody(operations_of(kind)))
            }
        };
        Some(
            holds && names(nodes, self.lab.members().into_iter().filter(|node| !self.is_up(*node))),
        )
    }

    /// Checks how many of the most requested keys lack a quorum, and the share of requests that fail.
    fn are_hot_keys_lost(&self, inside: u64, all: u64, share: &str) -> bool {
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for request in self.requests.values() {
            *counts.entry(&request.key).or_default() += 1;
        }
        let mut hot: Vec<(&str, usize)> = counts.into_iter().collect();
        hot.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
        hot.truncate(all as usize);
        let coordinator = self.coordinators().first().copied().unwrap_or(NodeId(0));
        let lost_counts = [Operation::Get, Operation::Put].map(|operation| {
            let replicas =
                hot.iter().map(|(key, _)| self.lab.cluster().preference_list(&self.lab.key(key)));
            replicas.filter(|replicas| self.lacks_quorum(coordinator, replicas, operation)).count()
                as u64
        });
        let card = self.keys.cards[0].outcomes.unwrap_or_default();
        let shares = if self.keys.are_quorums_equal {
            vec![[
                card.failed_reads + card.failed_writes,
                card.reads + card.writes - card.untried_writes,
            ]]
        } else {
            vec![[card.failed_reads, card.reads], [card.failed_writes, card.writes]]
        };
        2 * hot.iter().map(|(_, count)| count).sum::<usize>() > self.requests.len()
            && lost_counts.contains(&inside)
            && shares.into_iter().any(|[part, whole]| is_share(share, part, whole))
    }

    fn of_members(&self, text: &str) -> Option<bool> {
        let cluster = self.lab.cluster();
        let is_replica = |name| cluster.ring().nodes().contains(&self.node(name));
        let is_member = |name| self.lab.members().contains(&self.node(name));
        Some(match text {
            "Streaming is off, so a new replica starts empty." => !cluster.settings().streaming.on,
            _ if let Some([node, share]) =
                parts(text, "* has joined, and is a replica for * of the ring.") =>
            {
                let own =
                    self.ranges.iter().filter(|(_, replicas)| replicas.contains(&self.node(node)));
                is_replica(node) && is_fraction(share, own.map(|(share, _)| share).sum())
            }
            _ if let Some([node]) = parts(text, "* joins, and is no replica yet.") => {
                is_member(node) && !is_replica(node)
            }
            _ if let Some([node]) = parts(text, "* leaves, and is still a replica.") => {
                is_replica(node)
            }
            _ if let Some([node]) = parts(text, "* is gone, and other nodes have its ranges.") => {
                !is_replica(node)
            }
            _ if let Some([n, count, _]) =
                parts(text, "N is now *, so each key has * replica*") =>
            {
                number(n) == u64::from(cluster.quorum().n())
                    && self.ranges.iter().all(|(_, nodes)| nodes.len() as u64 == number(count))
            }
            _ => {
                let [count, _] =
                    parts(text, "Streaming has copied * key*").or(parts(text, "So far, * key*"))?;
                number(count) <= self.total_repairs("streaming")
            }
        })
    }

    /// Whether no way to divide a key's replicas in two gives both parts a quorum, and no fallback can help out.
    fn do_quorums_meet(&self, operation: Operation) -> bool {
        let cluster = self.lab.cluster();
        let needed = cluster.levels().needed(operation, cluster.quorum(), None, 0);
        let replicas: Vec<NodeId> = (0..cluster.quorum().n()).map(NodeId).collect();
        let mut divisions = (0..=replicas.len()).map(|size| replicas.split_at(size));
        !cluster.settings().uses_fallbacks()
            && !divisions.any(|(one, other)| needed.is_met_by(one) && needed.is_met_by(other))
    }

    /// Whether the traffic's writes of each key have gone to one side, if they followed a read of the present phase.
    fn has_each_key_one_writing_side(&self) -> bool {
        let sides = self.lab.sides();
        let mut side_of_key = BTreeMap::new();
        let mut reads = of_present_phase(self.requests)
            .filter(|(id, read)| read.operation == Operation::Get && !ClientId::of(**id).is_user());
        reads.all(|(id, read)| {
            let coordinator = self
                .requests
                .get(&ClientId::modification_of(*id))
                .and_then(|write| write.coordinator);
            let side =
                sides.iter().position(|side| coordinator.is_some_and(|node| side.contains(&node)));
            side.is_none() || *side_of_key.entry(&read.key).or_insert(side) == side
        })
    }

    fn of_shared_keys(&self, text: &str) -> Option<bool> {
        let quorum = self.lab.cluster().quorum();
        let settings = self.lab.cluster().settings();
        let [reads_meet, writes_meet] =
            [Operation::Get, Operation::Put].map(|operation| self.do_quorums_meet(operation));
        let conflicts = self.keys.census.as_ref().map(|census| census.conflicts);
        let holds = match text {
            "A client that cannot read does not write, so only one side writes each key." => {
                reads_meet && self.has_each_key_one_writing_side()
            }
            "Both sides can read, and a write that fails still leaves its version." => {
                !reads_meet && writes_meet
            }
            "In a partition, both sides write a key without seeing the other’s version." => {
                !reads_meet && !writes_meet
            }
            "A client that cannot read does not write." => self.lab.workload().modify_share >= 1.0,
            "The diamonds come from earlier writes, or from races on one side." => {
                reads_meet && conflicts > Some(0)
            }
            _ if let Some([r]) = parts(text, "With R = *, the sides do not conflict.") => {
                reads_meet
                    && self.has_each_key_one_writing_side()
                    && number(r) == u64::from(quorum.r())
            }
            "With shared keys, writes will be lost."
            | "Last write wins makes no siblings: it drops one side’s write." => {
                settings.order() == Order::LastWriteWins
            }
            _ if let Some([count, _]) = parts(text, "With shared keys, * key* in conflict.") => {
                Some(number(count)) == conflicts
            }
            _ if let Some([event, lost, _]) = parts(text, "*: * write* been lost so far.") => {
                self.has_recovered(event)?
                    && number(lost) == self.lab.measured().convergence_ms.lost
            }
            _ => {
                let [event, share] = parts(text, "*: * of the reads return siblings.")?;
                self.has_recovered(event)?
                    && is_share(share, self.phase.conflicts, self.phase.reads)
            }
        };
        Some(holds && self.lab.workload().shared_keys)
    }

    fn of_clients(&self, text: &str) -> Option<bool> {
        let phase = &self.phase;
        Some(match text {
            "Counting the keys …" => self.keys.census.is_none(),
            "Start traffic to see what clients get." => !self.lab.workload().on,
            "Those keys have too few replicas up for a quorum." => {
                !self.lab.members_down().is_empty()
            }
            _ if let Some([w]) = parts(
                text,
                "The stale reads missed earlier writes, for which W = * was enough.",
            ) =>
            {
                let quorum = self.lab.cluster().quorum();
                phase.stale > 0 && number(w) + u64::from(quorum.r()) <= u64::from(quorum.n())
            }
            _ if let Some([count, _]) = parts(text, "* key* stored.") => {
                let is_stored = |name: &&String| {
                    let key = self.lab.key(name);
                    let holds = |node: &NodeId| {
                        self.lab
                            .cluster()
                            .node(*node)
                            .is_some_and(|view| view.disk.get(&key).is_some())
                    };
                    self.lab.cluster().preference_list(&key).iter().any(holds)
                };
                let names: std::collections::BTreeSet<_> =
                    self.requests.values().map(|request| &request.key).collect();
                names.into_iter().filter(is_stored).count() as u64 == number(count)
            }
            _ => return None,
        })
    }

    /// Checks the present figure in a headline of "Over time". The chart's own property checks the rest of that caption.
    fn of_over_time(&self, headline: &str) -> Option<bool> {
        let phase = &self.phase;
        if headline == "Measuring …" {
            return Some(phase.reads < 100);
        }
        let (_, claim) = headline.rsplit_once(": ")?;
        if let Some([share]) = parts(claim, "* of the reads are stale.") {
            return Some(is_share(share, phase.stale, phase.reads));
        }
        if let Some([name, _, _, new]) =
            parts(claim, "* * from * to *.").filter(|_| !claim.contains(" after "))
        {
            return Some(match name {
                "failed" => is_share(new, phase.failed, phase.requests),
                "stale" if claim.starts_with("stale reads") => {
                    is_share(new, phase.stale, phase.reads)
                }
                _ => true,
            });
        }
        let others = [
            " to 0% after ",
            " stayed at ",
            " did not clearly change",
            "no read gets an answer",
            " was lost.",
            " were lost.",
            " refused.",
        ];
        others.iter().any(|words| claim.contains(words)).then_some(self.lab.workload().on)
    }
}

fn operations_of(word: &str) -> &'static [Operation] {
    match word {
        "read" | "reads" => &[Operation::Get],
        "write" | "writes" => &[Operation::Put],
        _ => &[Operation::Get, Operation::Put],
    }
}
