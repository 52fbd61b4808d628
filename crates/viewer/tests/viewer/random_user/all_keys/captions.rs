//! The claim of each sentence in the caption of "All keys". An unknown sentence fails.

use std::collections::BTreeMap;

use ringside_lab::format::percent;
use ringside_lab::settings::Order;
use ringside_lab::views::staleness::Phase;
use ringside_lab::{Command, Instant, Lab, Levels, NodeId, Operation, Person, RequestId};
use ringside_planning::compare::QuorumChoice;
use ringside_viewer::Snapshot;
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
    let sentences = caption.detail.split_inclusive(". ").map(str::trim_end);
    for sentence in [caption.headline.as_str()].into_iter().chain(sentences) {
        let holds = (claims.of_partition(sentence))
            .or_else(|| claims.of_crash(sentence))
            .or_else(|| claims.of_members(sentence))
            .or_else(|| claims.of_shared_keys(sentence))
            .or_else(|| claims.of_repairs(sentence))
            .or_else(|| claims.of_clients(sentence));
        assert_eq!(holds, Some(true), "{sentence:?} in {caption:?} is unknown or untrue");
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

    /// Whether a coordinator has too few replicas of a range, or too few nodes under a sloppy quorum.
    fn lacks_quorum(&self, coordinator: NodeId, replicas: &[NodeId], operation: Operation) -> bool {
        let cluster = self.lab.cluster();
        let mut voters =
            if cluster.settings().quorum.sloppy { self.lab.members() } else { replicas.to_vec() };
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

    fn is_divided(&self) -> bool {
        let [one, other] = &self.lab.sides()[..] else { return false };
        let works =
            |side: &[NodeId], replicas, operation| !self.lacks_quorum(side[0], replicas, operation);
        self.ranges.iter().all(|(_, replicas)| {
            let [reads, writes] = [Operation::Get, Operation::Put]
                .map(|operation| [one, other].map(|side| works(side, replicas, operation)));
            reads == writes && reads[0] != reads[1]
        })
    }

    fn of_partition(&self, text: &str) -> Option<bool> {
        let sides = self.lab.sides();
        let quorum = self.lab.cluster().quorum();
        Some(match text {
            "No read is stale, but each key works on only one side." => {
                self.is_divided() && self.phase.stale == 0
            }
            "Each key works on only one side of the partition." => self.is_divided(),
            "Writes cannot cross the partition, so the replicas drift apart." => {
                !sides.is_empty() && self.lab.backlog() > 0
            }
            "No message crosses the partition." => !sides.is_empty(),
            "Each side reaches enough replicas of every key." => {
                let mut running = sides.iter().flatten().filter(|node| self.is_up(**node));
                running.all(|node| {
                    [Operation::Get, Operation::Put]
                        .iter()
                        .all(|kind| self.lost_share(*node, &[*kind]) == 0.0)
                })
            }
            _ if let Some([need, n]) =
                parts(text, "A request needs * of the key’s * replicas on its own side.") =>
            {
                let needs = [quorum.r().to_string(), format!("R {}, W {}", quorum.r(), quorum.w())];
                number(n) == u64::from(quorum.n())
                    && (self.lab.cluster().levels() != Levels::default()
                        || need == needs[usize::from(quorum.r() != quorum.w())])
            }
            _ => {
                let [clients, verb, share] =
                    parts(text, "* cannot * * of the ring: too few replicas are in reach.")?;
                let operations = operations_of(verb);
                let side = (0..sides.len()).find(|side| {
                    let person = self.snapshot.ring.topology.sides[*side].person;
                    clients.starts_with(&person.map_or(format!("Side {}", side + 1), Person::name))
                });
                let nodes = side.map_or(self.lab.members(), |side| sides[side].clone());
                nodes.iter().any(|node| is_fraction(share, self.lost_share(*node, operations)))
            }
        })
    }

    fn of_crash(&self, text: &str) -> Option<bool> {
        if let Some([up, n]) = parts(text, "Every key still has * of * replicas.") {
            let up_counts = self
                .ranges
                .iter()
                .map(|(_, nodes)| nodes.iter().filter(|node| self.is_up(**node)).count());
            return Some(
                up_counts.min() == up.parse().ok()
                    && number(n) == u64::from(self.lab.cluster().quorum().n()),
            );
        }
        if let Some([inside, all, share]) =
            parts(text, "* of the * hot keys are among them, so * fail.")
        {
            return Some(self.are_hot_keys_lost(number(inside), number(all), share));
        }
        let [nodes, rest] = parts(text, "* is down*")
            .or(parts(text, "* are down*"))
            .filter(|_| !text.contains(':'))?;
        let coordinator =
            self.lab.members().into_iter().find(|node| self.is_up(*node)).unwrap_or(NodeId(0));
        let has_new_failure =
            of_present_phase(self.lab, self.requests).any(|(_, request)| request.has_failed());
        let holds = match rest {
            "." => true,
            ", and no new request fails." => !has_new_failure && self.lab.workload().on,
            ", so some requests fail." => {
                self.keys.reach.ranges.iter().any(|range| !range.outages.is_empty())
            }
            _ if let Some([share]) = parts(rest, ", and * of requests fail.") => {
                is_share(share, self.phase.failed, self.phase.requests)
            }
            _ => {
                let [kind, share] = parts(rest, ", so * fail on * of the ring.")?;
                is_fraction(share, self.lost_share(coordinator, operations_of(kind)))
            }
        };
        Some(
            holds && names(nodes, self.lab.members().into_iter().filter(|node| !self.is_up(*node))),
        )
    }

    /// Checks how many of the most requested keys lack a quorum, and the share of requests that fail.
    fn are_hot_keys_lost(&self, inside: u64, all: u64, share: &str) -> bool {
        let hot = &self.keys.census.hot.as_ref().expect("the picture has hot keys").keys;
        let is_hot = |request: &&Request| hot.iter().any(|(key, _)| key.name() == request.key);
        let coordinator =
            self.lab.members().into_iter().find(|node| self.is_up(*node)).unwrap_or(NodeId(0));
        let lost_counts = [Operation::Get, Operation::Put].map(|operation| {
            let replicas = hot.iter().map(|(key, _)| self.lab.cluster().preference_list(key));
            replicas.filter(|replicas| self.lacks_quorum(coordinator, replicas, operation)).count()
                as u64
        });
        let card = self.keys.cards[0].outcomes;
        let shares = [
            [self.phase.failed, self.phase.requests],
            [card.failed_reads, card.failed_reads + card.reads],
            [card.failed_writes, card.failed_writes + card.writes],
        ];
        // The count of requests leaves out those that are still open.
        100 * self.requests.values().filter(is_hot).count() > 45 * self.requests.len()
            && all == hot.len() as u64
            && lost_counts.contains(&inside)
            && shares.into_iter().any(|[part, whole]| is_share(share, part, whole))
    }

    fn of_members(&self, text: &str) -> Option<bool> {
        let cluster = self.lab.cluster();
        let is_replica = |name| cluster.ring().nodes().contains(&self.node(name));
        let is_member = |name| self.lab.members().contains(&self.node(name));
        Some(match text {
            "Streaming copies the keys into each dashed segment." => !self.keys.fetches.is_empty(),
            "Streaming is off, so a new replica starts empty." => !cluster.settings().streaming.on,
            "Fallbacks take the place of the replicas that a coordinator suspects." => {
                cluster.settings().quorum.sloppy
            }
            "Ranges are moving, so a request can also fail where no red arc is." => {
                let mut nodes = cluster.nodes().filter_map(|view| view.node);
                self.snapshot.frame.read_guarantee.are_ranges_moving
                    || nodes.any(|node| node.ring().nodes() != cluster.ring().nodes())
            }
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
                number(parts::<2>(text, "Streaming has copied * key*")?[0])
                    <= self.total_repairs(&|counts| counts.streaming)
            }
        })
    }

    fn total_repairs(
        &self,
        kind: &dyn Fn(ringside_lab::views::staleness::RepairCounts) -> u64,
    ) -> u64 {
        kind(ringside_lab::views::staleness::repairs_since(self.lab, &self.lab.phases()[0]))
    }

    fn held_hints(&self) -> u64 {
        let members = self.lab.members();
        let nodes = self.lab.cluster().nodes().filter(|view| members.contains(&view.id));
        nodes.map(|view| u64::from(view.disk.hints().len())).sum()
    }

    /// Checks `Healed 8 s ago` or `B came back just now` against the commands.
    fn has_recovered(&self, event: &str) -> Option<bool> {
        let (what, seconds) = if let Some([what]) = parts(event, "* just now") {
            (what, Some(0))
        } else {
            let time_from = event.find(|letter: char| letter.is_ascii_digit())?;
            let seconds =
                event[time_from..].strip_suffix(" s ago").and_then(|number| number.parse().ok());
            (event[..time_from].trim_end(), seconds)
        };
        let is_it = |command: &Command| match (command, parts(what, "* came back")) {
            (Command::Plan(_) | Command::Chaos(_), _)
            | (Command::Heal | Command::HealLinks(_), None) => true,
            (Command::Restart(node) | Command::Resume(node), Some([name])) => {
                self.node(name) == *node
            }
            (Command::Unclog(_), None) => what == "The fault ended",
            _ => false,
        };
        let scheduled = self
            .lab
            .scenario()
            .events
            .iter()
            .map(|event| (Instant::ZERO + event.at, &event.command));
        let mut commands =
            scheduled.chain(self.lab.commands().iter().map(|(at, command)| (*at, command)));
        Some(commands.any(|(at, command)| {
            let is_delayed = matches!(command, Command::Plan(_) | Command::Chaos(_));
            is_it(command)
                && (is_delayed
                    || seconds.is_none_or(|seconds| {
                        // Without events, the run's time can be ahead of the snapshot although their digests agree.
                        let age_us = self.snapshot.frame.now.as_us().checked_sub(at.as_us());
                        age_us.is_some_and(|age_us| age_us / 1_000_000 == seconds)
                    }))
        }))
    }

    fn of_shared_keys(&self, text: &str) -> Option<bool> {
        let quorum = self.lab.cluster().quorum();
        let settings = self.lab.cluster().settings();
        let [reads_meet, writes_meet] =
            [quorum.r(), quorum.w()].map(|size| 2 * size > quorum.n() && !settings.quorum.sloppy);
        let holds = match text {
            "A client that cannot read does not write, so only one side writes each key." => {
                reads_meet
            }
            "Both sides can read, and a write that fails still leaves its version." => {
                !reads_meet && writes_meet
            }
            "In a partition, both sides write a key without seeing the other’s version." => {
                !reads_meet && !writes_meet
            }
            "A client that cannot read does not write." => self.lab.workload().modify_share >= 1.0,
            "The diamonds come from earlier writes, or from races on one side." => {
                reads_meet && self.keys.census.conflicts > 0
            }
            _ if let Some([r]) = parts(text, "With R = *, the sides do not conflict.") => {
                reads_meet && number(r) == u64::from(quorum.r())
            }
            "With shared keys, writes will be lost."
            | "Last write wins makes no siblings: it drops one side’s write." => {
                settings.order() == Order::LastWriteWins
            }
            _ if let Some([count, _]) = parts(text, "With shared keys, * key* in conflict.") => {
                number(count)
                    == self
                        .keys
                        .census
                        .spots
                        .iter()
                        .map(|spot| u64::from(spot.conflicts))
                        .sum::<u64>()
            }
            _ => {
                let [event, share] = parts(text, "*: * of the reads return siblings.")?;
                self.has_recovered(event)?
                    && is_share(share, self.phase.conflicts, self.phase.reads)
            }
        };
        Some(holds && self.lab.workload().shared_keys)
    }

    fn of_repairs(&self, text: &str) -> Option<bool> {
        let settings = self.lab.cluster().settings();
        let has_read_repair = ringside_viewer::Mechanism::ReadRepair.is_on(settings);
        Some(match text {
            "Other nodes hold the missed writes as hints, and deliver them." => {
                settings.hints.on && self.held_hints() > 0
            }
            "Anti-entropy compares Merkle trees, so it also fixes keys that nobody reads." => {
                settings.anti_entropy.on
            }
            "No repair is on, so a key stays stale until it is written again." => {
                let has_hints = settings.hints.on && self.held_hints() > 0;
                !(has_read_repair || settings.anti_entropy.on || has_hints)
            }
            "Read repair fixes only the keys that are read." => has_read_repair,
            "Read repair fixes only the keys that are read: hot keys at once, others slowly." => {
                has_read_repair && self.keys.census.hot.is_some()
            }
            _ if let Some([hints, _]) = parts(text, "Other nodes hold * hint*") => {
                number(hints) == self.held_hints()
            }
            _ if let Some([counts]) = parts(text, "Repaired since then: *.") => {
                counts.split(", ").all(|count| {
                    let (count, by) = count.split_once(" by ").expect("a count");
                    number(count)
                        <= self.total_repairs(&|counts| match by {
                            "hints" => counts.hints,
                            "reads" => counts.reads,
                            "anti-entropy" => counts.anti_entropy,
                            _ => counts.streaming,
                        })
                })
            }
            _ if let Some([event]) = parts(text, "*: the replicas have caught up.") => {
                let lagging = ringside_lab::views::ring::ranges::lagging_copy_counts(self.lab);
                self.has_recovered(event)? && lagging.iter().all(|count| *count == 0)
            }
            _ => {
                let [event, stale, _] = parts(text, "*: * replica* still stale.")?;
                self.has_recovered(event)? && number(stale) == self.lab.backlog()
            }
        })
    }

    fn of_clients(&self, text: &str) -> Option<bool> {
        let guarantee = &self.snapshot.frame.read_guarantee;
        let phase = &self.phase;
        Some(match text {
            "Counting the keys …" => self.keys.census.spots.is_empty(),
            "Start traffic to see what clients get." => !self.lab.workload().on,
            "Those keys have too few replicas up for a quorum." => {
                !self.lab.members_down().is_empty()
            }
            "With such faults, a request can also fail where no red arc is." => {
                !self.lab.faults().is_empty()
            }
            "Every write goes to all replicas, but a read can overtake it."
            | "A read can still overtake a new write." => guarantee.overlap <= 0 && phase.stale > 0,
            _ if text == guarantee.describe()
                || Some(text) == self.lab.describe_overload().as_deref() =>
            {
                true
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
            _ => {
                let (subject, harm) = text.split_once(": ").unwrap_or((text, ""));
                let is_subject = subject == QuorumChoice::in_force(self.lab).label()
                    || !self.lab.faults().is_empty();
                is_subject && self.of_harm(harm)?
            }
        })
    }

    fn of_harm(&self, text: &str) -> Option<bool> {
        let phase = &self.phase;
        let is_stale = |share| share != percent(0.0) && is_share(share, phase.stale, phase.reads);
        let fails = |share| share != percent(0.0) && is_share(share, phase.failed, phase.requests);
        Some(match text {
            "" => !self.lab.workload().on,
            "no read has been answered yet." => phase.reads == 0,
            "no read is stale, and no request fails." => phase.stale + phase.failed == 0,
            _ if let Some([stale, failed]) =
                parts(text, "* of the reads are stale, and * of requests fail.") =>
            {
                is_stale(stale) && fails(failed)
            }
            _ if let Some([stale]) = parts(text, "* of the reads are stale.") => is_stale(stale),
            _ => fails(parts::<1>(text, "* of requests fail.")?[0]),
        })
    }
}

fn operations_of(word: &str) -> &'static [Operation] {
    match word {
        "read" | "reads" => &[Operation::Get],
        "write" | "writes" => &[Operation::Put],
        _ => &[Operation::Get, Operation::Put],
    }
}
