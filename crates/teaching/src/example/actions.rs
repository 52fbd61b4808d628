//! Runs the actions of a typed example: turns each action into commands for the cluster, and waits for it to finish.
//!
//! A *typed example* is a short script that a user types. Its actions are the lines that follow its setup, for example
//! `Ann reads x` or `crash C`. They run in groups: a group is one line together with the `meanwhile` lines after it,
//! which start at the same time. A `Token` is a word of a line. Each person has a *hidden node*, which stores no keys
//! and coordinates that person's requests by default.

use ringside_lab::format::{configured_duration, first_few, list};
use ringside_lab::scenario::{Clock, DetailedRequest, Skew};
use ringside_lab::{Command, Lab, Person};
use ringside_language::text;
use ringside_store::{Duration, NodeId};

use super::cast::Cast;
use super::error::ExampleError;
use super::line::{Line, Token};
use super::request::{Request, RequestQuorum};
use super::schedule::Scheduler;
use super::setup::QuorumSizes;
use super::statement::{Fault, OTHERS, ParsedLine, Statement};

/// Runs the actions of an example, and holds the state that they need besides the cluster.
pub(super) struct ActionRunner<'script> {
    /// The names of the example's nodes, people and keys.
    cast: &'script Cast,
    quorum_sizes: QuorumSizes,
    /// The coordinator of each person's last request, or `None` if the person has made no request yet.
    last_coordinators: [Option<NodeId>; NodeId::MAX_PEOPLE],
}

impl<'script> ActionRunner<'script> {
    pub(super) const fn new(cast: &'script Cast, quorum_sizes: QuorumSizes) -> Self {
        Self { cast, quorum_sizes, last_coordinators: [None; NodeId::MAX_PEOPLE] }
    }

    /// Waits until each node that `group` will use has an up-to-date failure detector. These nodes are the
    /// coordinators of the group's requests, or all nodes if the group delivers hints.
    pub(super) fn wait_for_detectors(
        &self,
        scheduler: &mut Scheduler<'_>,
        group: &[&ParsedLine],
    ) -> Result<(), ExampleError> {
        let mut nodes = Vec::new();
        for ParsedLine { line, statement, .. } in group {
            match statement {
                Statement::Request(request) => {
                    nodes.push(self.resolve_coordinator(&scheduler.lab, line, request)?);
                }
                Statement::Retry(name) => {
                    nodes.extend(
                        self.last_coordinators[person_index(self.cast.person(line, name)?)],
                    );
                }
                Statement::DeliverHints => nodes.extend(nodes_and_people(&scheduler.lab)),
                _ => {}
            }
        }
        scheduler.wait_for_detectors(nodes)
    }

    /// Issues the commands of a line, and returns a sentence that describes what the line does. The sentence is empty
    /// for a request or a `show` line, because the user sees the answer instead.
    pub(super) fn start(
        &mut self,
        scheduler: &mut Scheduler<'_>,
        parsed: &ParsedLine,
    ) -> Result<String, ExampleError> {
        let line = &parsed.line;
        let cast = self.cast;
        let (command, sentence) = match &parsed.statement {
            Statement::Request(request) => {
                (self.request_command(&scheduler.lab, line, request)?, String::new())
            }
            Statement::Retry(name) => {
                let person = cast.person(line, name)?;
                if self.last_coordinators[person_index(person)].is_none() {
                    return Err(line.error(
                        name,
                        text!("This person has made no request yet."),
                        format!("{} reads x", name.text),
                    ));
                }
                (Command::Retry(person), String::new())
            }
            Statement::Show(key) => (Command::Show(cast.key_spelling(key)), String::new()),
            Statement::ShowClocks(key) => {
                (Command::ShowClocks(cast.key_spelling(key)), String::new())
            }
            Statement::QuorumSizes(new_sizes) => {
                self.quorum_sizes.set(line, new_sizes, scheduler.lab.members().len() as u16)?;
                self.quorum_sizes.check(parsed)?;
                let [n, r, w] = self.quorum_sizes.n_r_w();
                (
                    Command::Quorum { n, r, w },
                    text!("A write waits for {w} of {n} replicas, and a read for {r}."),
                )
            }
            Statement::Wait(time) => {
                // This line needs no command. Its time passes in `wait_for_group`.
                return Ok(text!("Time passes: {time}.", time = configured_duration(*time)));
            }
            _ => return self.start_cluster_change(scheduler, parsed),
        };
        scheduler.command(command)?;
        Ok(sentence)
    }

    /// Does the work of [`Self::start`] for a line that changes the network, a node or the ring.
    fn start_cluster_change(
        &self,
        scheduler: &mut Scheduler<'_>,
        parsed: &ParsedLine,
    ) -> Result<String, ExampleError> {
        let line = &parsed.line;
        let cast = self.cast;
        let node_count = scheduler.lab.cluster().nodes().count();
        let resolve_node = |name: &Token| cast.node(line, name, node_count);
        let (command, sentence) = match &parsed.statement {
            Statement::Partition { sides, is_added } => {
                if !is_added && !scheduler.lab.cluster().cuts().is_empty() {
                    scheduler.command(Command::Heal)?;
                }
                return self.start_partition(scheduler, line, sides);
            }
            Statement::Heal => (Command::Heal, text!("The network is healed.").to_owned()),
            Statement::Fault(fault, names) => {
                let sentences = names
                    .iter()
                    .map(|name| start_fault(scheduler, line, *fault, name, resolve_node(name)?));
                return Ok(sentences.collect::<Result<Vec<_>, _>>()?.join(" "));
            }
            // `cuts()` holds the network links that a partition has cut.
            Statement::Join(_) | Statement::Leave(_)
                if !scheduler.lab.cluster().cuts().is_empty() =>
            {
                return Err(parsed.error(text!("Ranges cannot move during a partition."), "heal"));
            }
            Statement::Join(_) => {
                let node = NodeId(node_count as u16);
                (Command::Join(node), text!("{node} joins, and fetches the keys of its ranges."))
            }
            Statement::Leave(name) => leave_or_remove(&scheduler.lab, resolve_node(name)?),
            Statement::Clock(name, skew) => {
                let node = cast.node_or_person(line, name, node_count)?;
                (
                    Command::Clock(Clock { node, skew: *skew, drift_ppm: 0 }),
                    describe_skew(node, *skew),
                )
            }
            _ => repair(&scheduler.lab, parsed, resolve_node)?,
        };
        scheduler.command(command)?;
        Ok(sentence)
    }

    /// Returns the coordinator of a request: the node in its `via` clause, or else the hidden node of its person.
    fn resolve_coordinator(
        &self,
        lab: &Lab,
        line: &Line,
        request: &Request,
    ) -> Result<NodeId, ExampleError> {
        match &request.via {
            Some(name) => self.cast.node(line, name, lab.cluster().nodes().count()),
            None => Ok(self.cast.person(line, &request.person)?.node()),
        }
    }

    /// Builds the command for a request line, after checking the replicas that the line names.
    fn request_command(
        &mut self,
        lab: &Lab,
        line: &Line,
        request: &Request,
    ) -> Result<Command, ExampleError> {
        let person = self.cast.person(line, &request.person)?;
        let coordinator = self.resolve_coordinator(lab, line, request)?;
        self.last_coordinators[person_index(person)] = Some(coordinator);
        let key = self.cast.key_spelling(&request.key);
        let recipients = request_recipients(lab, &key, coordinator);
        let mut listed_nodes = Vec::new();
        // Resolves the names in one clause, such as `lost to A B`. Each node must be a recipient of the request, and
        // may be listed only once in the line. `affects_message` is set for a clause that loses or delays the message
        // to the node. Such a clause cannot name the coordinator, which sends no message to itself.
        let mut resolve_replicas = |names: &[Token],
                                    affects_message: bool|
         -> Result<Vec<NodeId>, ExampleError> {
            let clause_start = listed_nodes.len();
            for name in names {
                let node = self.cast.node(line, name, lab.cluster().nodes().count())?;
                let reason = if !recipients.contains(&node) {
                    text!(
                        "The request does not go to this node, but to {nodes}.",
                        nodes = first_few(&recipients, 10)
                    )
                } else if listed_nodes.contains(&node) {
                    text!("This node appears twice in the line.").to_owned()
                } else if affects_message && node == coordinator {
                    text!("This node coordinates the request, so it needs no message.").to_owned()
                } else {
                    listed_nodes.push(node);
                    continue;
                };
                return Err(line.error_with_sample(name, reason));
            }
            Ok(listed_nodes[clause_start..].to_vec())
        };
        let first_to_answer = resolve_replicas(&request.from, false)?;
        let mut lost_to = resolve_replicas(&request.lost_to, true)?;
        let late_to = resolve_replicas(&request.late_to, true)?;
        let only_to = resolve_replicas(&request.only_to, false)?;
        // `only from A B` and `only to A B` mean that the messages to all unlisted replicas are lost.
        if request.is_only_from || !only_to.is_empty() {
            lost_to.extend(
                recipients
                    .iter()
                    .filter(|node| **node != coordinator && !listed_nodes.contains(node)),
            );
        }
        if recipients.contains(&coordinator) {
            check_coordinator_is_listed(line, request, coordinator, [&first_to_answer, &only_to])?;
        }
        Ok(Command::Request(Box::new(DetailedRequest {
            person,
            operation: request.operation,
            key,
            value: request.value.as_ref().map(|value| value.text.clone()),
            through: request.via.as_ref().map(|_| coordinator),
            quorum: request
                .quorum_size
                .as_ref()
                .map(|quorum| check_request_quorum(lab, line, quorum))
                .transpose()?,
            from: first_to_answer,
            lost_to,
            late_to,
            reply_lost: request.is_reply_lost,
        })))
    }

    /// Cuts the links between `sides`. Unlisted nodes and people join the first side.
    fn start_partition(
        &self,
        scheduler: &mut Scheduler<'_>,
        line: &Line,
        sides: &[Vec<Token>],
    ) -> Result<String, ExampleError> {
        let node_count = scheduler.lab.cluster().nodes().count();
        // Each node that the line lists, with the index of its side.
        let mut node_sides: Vec<(NodeId, usize)> = Vec::new();
        for (side, names) in sides.iter().enumerate() {
            for name in names {
                if side == 0 && name.is_any_keyword(OTHERS) && !self.cast.has_node_or_person(name) {
                    continue;
                }
                let node = self.cast.node_or_person(line, name, node_count)?;
                if node_sides.iter().any(|(other, _)| *other == node) {
                    return Err(line.error(
                        name,
                        text!("This name appears twice in the line."),
                        "partition A B | C",
                    ));
                }
                node_sides.push((node, side));
            }
        }
        let mut side_members = vec![Vec::new(); sides.len()];
        for node in nodes_and_people(&scheduler.lab) {
            side_members
                [node_sides.iter().find(|(other, _)| *other == node).map_or(0, |(_, side)| *side)]
            .push(node);
        }
        // Each `Partition` command cuts one side off from all other nodes, so one side needs no command of its own.
        // Skip the side with the most cluster nodes (hidden nodes do not count). That side may have all cluster nodes,
        // and a command that names all of them would be refused.
        let count_cluster_nodes =
            |members: &[NodeId]| members.iter().filter(|node| node.person().is_none()).count();
        let largest_side = (0..side_members.len())
            .rev()
            .max_by_key(|side| count_cluster_nodes(&side_members[*side]));
        for (_, members) in
            side_members.iter().enumerate().filter(|(side, _)| Some(*side) != largest_side)
        {
            scheduler.command(Command::Partition(members.clone()))?;
        }
        // An earlier partition may divide these sides further.
        let cuts = scheduler.lab.cluster().cuts();
        let mut groups: Vec<Vec<NodeId>> = Vec::new();
        for node in side_members.concat() {
            match groups.iter_mut().find(|group| !cuts.contains(&(group[0], node))) {
                Some(group) => group.push(node),
                None => groups.push(vec![node]),
            }
        }
        let lists: Vec<String> = groups.iter().map(|members| first_few(members, 8)).collect();
        Ok(text!("The network is partitioned: {sides}.", sides = lists.join(" | ")))
    }
}

/// Runs the simulation until all lines in `group` have finished. `next` is the line after them.
pub(super) fn wait_for_group(
    scheduler: &mut Scheduler<'_>,
    group: &[&ParsedLine],
    next: Option<&ParsedLine>,
) -> Result<(), ExampleError> {
    for parsed in group {
        match &parsed.statement {
            Statement::Wait(time) => scheduler.pass_time(*time)?,
            Statement::Partition { .. } | Statement::Heal | Statement::Fault(..) => {
                scheduler.wait_for_detectors(nodes_and_people(&scheduler.lab))?;
            }
            Statement::Join(_) | Statement::Leave(_) => {
                // The ranges wait for a node that is down, until a line removes that node too.
                let is_leave_next =
                    next.is_some_and(|next| matches!(next.statement, Statement::Leave(_)));
                if scheduler.wait_until(&mut is_ring_settled)? {
                    scheduler.wait_until(&mut has_no_misplaced_keys)?;
                } else if !is_leave_next {
                    return Err(stuck_ranges_error(scheduler, parsed));
                }
            }
            _ => {}
        }
    }
    scheduler.wait_for_messages()
}

/// Builds the error for a join or a leave that cannot end.
fn stuck_ranges_error(scheduler: &Scheduler<'_>, parsed: &ParsedLine) -> ExampleError {
    let cluster = scheduler.lab.cluster();
    let is_member = |node: &NodeId| cluster.ring().nodes().contains(node);
    match cluster.nodes().find(|node| !node.up && is_member(&node.id)) {
        Some(node) => parsed.error(
            text!(
                "The ranges cannot move, because {node} is down. Restart it first, or remove it in the next line with “leave {node}”.",
                node = node.id
            ),
            format!("restart {}", node.id),
        ),
        None => parsed.run_error(text!("the ranges cannot move")),
    }
}

/// Checks that a coordinator which is a replica is named in any `from` or `only to` clause, because it needs no message.
/// The two lists have the nodes of these clauses.
fn check_coordinator_is_listed(
    line: &Line,
    request: &Request,
    coordinator: NodeId,
    [from, only_to]: [&[NodeId]; 2],
) -> Result<(), ExampleError> {
    let (name, reason) = if !from.is_empty() && !from.contains(&coordinator) {
        let reason = text!(
            "{coordinator} coordinates the read and is a replica, so its own answer comes first."
        );
        (&request.from[0], reason)
    } else if !only_to.is_empty() && !only_to.contains(&coordinator) {
        let reason = text!(
            "{coordinator} coordinates the request and is a replica, so the request reaches it too."
        );
        (&request.only_to[0], reason)
    } else {
        return Ok(());
    };
    Err(line.error_with_correction(name, reason, &format!("{coordinator} {}", name.text)))
}

/// Checks the R or W that a single request sets for itself, and returns its value.
fn check_request_quorum(
    lab: &Lab,
    line: &Line,
    quorum: &RequestQuorum,
) -> Result<u16, ExampleError> {
    let n = lab.cluster().quorum().n();
    let quorum = match quorum {
        RequestQuorum::Size(number) => number,
        RequestQuorum::Majority => return Ok(n / 2 + 1),
        RequestQuorum::All => return Ok(n),
    };
    let nearest_valid = quorum.value.clamp(1, n.into());
    if nearest_valid == quorum.value {
        return Ok(nearest_valid as u16);
    }
    let reason = text!("R and W must be between 1 and N, which is {n}.");
    Err(line.error_with_correction(&quorum.token, reason, &nearest_valid.to_string()))
}

/// Crashes, restarts or wipes a node, and returns a sentence that describes the fault.
fn start_fault(
    scheduler: &mut Scheduler<'_>,
    line: &Line,
    fault: Fault,
    name: &Token,
    node: NodeId,
) -> Result<String, ExampleError> {
    let is_up = scheduler.lab.cluster().node(node).is_some_and(|view| view.up);
    match fault {
        Fault::Crash if !is_up => {
            Err(line.error(name, text!("This node is already down."), format!("restart {node}")))
        }
        Fault::Restart if is_up => {
            Err(line.error(name, text!("This node is not down."), format!("crash {node}")))
        }
        Fault::Crash => scheduler
            .command(Command::Crash(node))
            .map(|()| text!("{node} is down. Its disk stays.")),
        Fault::Restart => {
            scheduler.command(Command::Restart(node)).map(|()| text!("{node} is back."))
        }
        Fault::Wipe => {
            scheduler.command(Command::Wipe(node))?;
            scheduler.command(Command::Restart(node))?;
            Ok(text!("{node} loses its disk, and restarts at once, empty."))
        }
    }
}

fn describe_skew(node: NodeId, skew: Skew) -> String {
    let time = configured_duration(Duration::from_us(skew.0.unsigned_abs()));
    match skew.0.signum() {
        0 => text!("The clock of {node} is correct."),
        1 => text!("The clock of {node} is {time} ahead."),
        _ => text!("The clock of {node} is {time} behind."),
    }
}

/// Returns a person's number, starting at zero. `NodeId::person` gives that number for the person's hidden node, so the
/// default is never used.
fn person_index(person: Person) -> usize {
    person.node().person().unwrap_or_default()
}

/// Lists the nodes of the cluster, and the hidden node of each person.
fn nodes_and_people(lab: &Lab) -> Vec<NodeId> {
    lab.cluster().nodes_and_people().map(|view| view.id).collect()
}

/// Lists the replicas of a key, and the fallbacks that a coordinator would use now.
fn request_recipients(lab: &Lab, key: &str, coordinator: NodeId) -> Vec<NodeId> {
    let cluster = lab.cluster();
    let key = lab.key(key);
    let mut recipients = cluster.preference_list(&key).to_vec();
    if cluster.settings().quorum.sloppy
        && let Some(node) = cluster.node(coordinator).and_then(|view| view.node)
    {
        for fallback in
            node.ring().walk(key.position(), |peer| node.believes_up(peer), recipients.len())
        {
            if !recipients.contains(&fallback) {
                recipients.push(fallback);
            }
        }
    }
    recipients
}

/// Whether no join or leave is in progress any more: all running nodes agree on the ring, and none is fetching a range.
/// The people's hidden nodes are included, but nodes that have left are not.
fn is_ring_settled(lab: &Lab) -> bool {
    let cluster = lab.cluster();
    let staying = cluster
        .nodes_and_people()
        .filter(|view| view.id.person().is_some() || !view.disk.status().is_gone());
    let mut running = staying.filter_map(|view| view.node);
    running.all(|node| {
        node.ring().nodes() == cluster.ring().nodes()
            && !node.has_past_rings()
            && node.fetching() == 0
            && node.members().all(|member| !member.status.is_moving())
    })
}

/// Whether every running member of the ring stores only keys for which it is a replica.
fn has_no_misplaced_keys(lab: &Lab) -> bool {
    let cluster = lab.cluster();
    let mut members = cluster.nodes().filter(|view| view.up && !view.disk.status().is_gone());
    members.all(|view| {
        view.disk.iter().all(|(key, _)| cluster.preference_list(key).contains(&view.id))
    })
}

/// Returns the command and the sentence of a `deliver` or `sync` line, which brings replicas up to date.
fn repair(
    lab: &Lab,
    parsed: &ParsedLine,
    resolve_node: impl Fn(&Token) -> Result<NodeId, ExampleError>,
) -> Result<(Command, String), ExampleError> {
    Ok(match &parsed.statement {
        Statement::Deliver(names) => {
            let nodes: Vec<NodeId> = names.iter().map(resolve_node).collect::<Result<_, _>>()?;
            let sentence = if nodes.is_empty() {
                text!("All late messages are delivered.").to_owned()
            } else {
                text!("The late messages to {nodes} are delivered.", nodes = list(&nodes))
            };
            (Command::Deliver(nodes), sentence)
        }
        Statement::DeliverHints if !lab.cluster().settings().hints.on => {
            return Err(parsed.error(
                text!("No node keeps hints without hinted handoff."),
                "with hinted handoff",
            ));
        }
        Statement::DeliverHints => (
            Command::DeliverHints,
            text!("Each node delivers its hints to the replicas that it can reach.").to_owned(),
        ),
        Statement::Sync(node_name, peer_name) => {
            let [node, peer] = [resolve_node(node_name)?, resolve_node(peer_name)?];
            if node == peer {
                return Err(parsed.line.error(
                    peer_name,
                    text!("This node appears twice in the line."),
                    "sync A B",
                ));
            }
            (Command::Sync(node, peer), text!("{node} begins a Merkle exchange with {peer}."))
        }
        _ => unreachable!("setup statements are never run as actions"),
    })
}

/// Returns the command for a `leave` line, with its sentence. Only a running node can hand over its keys.
fn leave_or_remove(lab: &Lab, node: NodeId) -> (Command, String) {
    if lab.members_down().contains(&node) {
        let sentence = text!("{node} is removed, because a node that is down cannot leave.");
        (Command::Remove { node, notified_node: None }, sentence)
    } else {
        (Command::Leave(node), text!("{node} leaves, after the others have fetched its ranges."))
    }
}
