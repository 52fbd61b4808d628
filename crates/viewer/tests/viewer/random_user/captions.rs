//! The property about captions: it reads the words as a student would, and looks each claim up in the cluster.

use ringside_lab::format::{short_key, short_value};
use ringside_lab::frame::{Frame, KeyFrame, OperationFrame, VersionFrame};
use ringside_lab::scenario::LatencyModel;
use ringside_lab::settings::Order;
use ringside_lab::views::ring::{Caption, Topic};
use ringside_lab::views::versions::lineage;
use ringside_lab::{Anomaly, Lab, NodeId, Operation, Person, Status};
use ringside_viewer::Mechanism;

use super::reasons::named_nodes;
use crate::harness::Tab;

pub(super) fn every_caption_agrees_with_the_run(tab: &Tab) {
    let model = tab.model();
    let snapshot = &model.snapshot;
    let is_of_key = matches!(snapshot.ring.topic, Topic::Operation | Topic::Repair(_));
    let sentence = &without_key_name(&snapshot.ring.caption, &snapshot.frame, is_of_key);
    let lab =
        Some(tab.viewer.lab()).filter(|lab| lab.digest().to_string() == snapshot.frame.digest);
    let claims = Claims {
        frame: &snapshot.frame,
        sides: &snapshot.sides,
        lab,
        headline: &sentence.headline,
    };
    let check = |text: &str| {
        claims
            .of_group(text)
            .or_else(|| claims.of_request(text))
            .or_else(|| claims.of_cluster(text))
    };
    assert_eq!(check(&sentence.headline), Some(true), "{sentence:?} is unknown or untrue");
    let detail = claims.without_wait(claims.without_sloppy_obstacle(&sentence.detail));
    let detail = claims.without_other_stale_replicas(&detail);
    let reason = claims.of_reason(detail).or_else(|| check(detail));
    assert_eq!(reason, Some(true), "the reason in {sentence:?} is unknown or untrue");
}

/// Words by which a sentence is about the selected key, although the caption is about a change of the cluster.
const ABOUT_A_KEY: [&str; 13] = [
    "Every replica has",
    "The replicas hold",
    "this key",
    "Ann reaches",
    "one side has",
    "no side has",
    " is stale",
    " are stale",
    " lack",
    "a replica too",
    "replicas too",
    "no longer a replica",
    "only node that held",
];

/// Checks that a caption about one key names it while traffic runs, and returns the caption without that label.
#[track_caller]
pub(super) fn without_key_name(caption: &Caption, frame: &Frame, is_of_key: bool) -> Caption {
    let Some(key) = frame.key.as_ref().filter(|_| frame.workload.on) else {
        return caption.clone();
    };
    let name = format!("“{}”", short_key(&key.key));
    let [headline, detail] = [&caption.headline, &caption.detail].map(|line| {
        let is_about_key = ABOUT_A_KEY.iter().any(|words| line.contains(words))
            && *line != frame.read_guarantee.describe_simply();
        let is_named = caption.headline.contains(&name) || line.contains(&name);
        assert!(is_named || !(is_of_key || is_about_key), "{caption:?} does not name {name}");
        line.trim_prefix(&format!("Key {name}: "))
    });
    Caption::new(headline, detail)
}

/// Returns the parts of a text that stand where a pattern has `*`, or `None` if the text has another form.
pub(super) fn parts<'text, const COUNT: usize>(
    mut text: &'text str,
    pattern: &str,
) -> Option<[&'text str; COUNT]> {
    let mut fixed = pattern.split('*');
    text = text.strip_prefix(fixed.next()?)?;
    let mut found = Vec::new();
    for next in fixed {
        let is_last = found.len() + 1 == COUNT;
        let (part, rest) =
            if is_last { (text.strip_suffix(next)?, "") } else { text.split_once(next)? };
        found.push(part);
        text = rest;
    }
    found.try_into().ok()
}

/// Splits `A, B and C` into its items, in alphabetical order.
pub(super) fn items(list: &str) -> Vec<String> {
    let mut items: Vec<String> =
        list.replace(" and ", ", ").split(", ").map(str::to_owned).collect();
    items.sort();
    items
}

/// Whether a caption names exactly the values of these versions.
pub(super) fn names_values(named: &str, versions: &[VersionFrame]) -> bool {
    let mut values: Vec<String> =
        versions.iter().filter_map(|version| version.value.as_deref().map(short_value)).collect();
    if !values.is_empty() {
        values.resize(versions.len(), "the delete".to_owned());
    }
    values.sort();
    match values.len() {
        0 => matches!(named, "nothing" | "the delete"),
        1..=3 => items(named) == items(&values.join(", ")),
        many => named == format!("{many} values"),
    }
}

pub(super) struct Claims<'view> {
    pub(super) frame: &'view Frame,
    pub(super) sides: &'view [Vec<NodeId>],
    /// The run, unless it is some frames ahead of the view.
    pub(super) lab: Option<&'view Lab>,
    pub(super) headline: &'view str,
}

impl Claims<'_> {
    pub(super) fn node(&self, name: &str) -> &ringside_lab::frame::NodeFrame {
        self.frame
            .nodes
            .iter()
            .find(|node| node.id.to_string() == name)
            .expect("the caption names a node")
    }

    /// Returns the versions of the key at a node, or `None` if it is no replica.
    pub(super) fn held(&self, name: &str) -> Option<&[VersionFrame]> {
        let replicas = &self.frame.key.as_ref()?.replicas;
        Some(&replicas.iter().find(|replica| replica.node.to_string() == name)?.versions)
    }

    /// Lists the nodes whose hints have a current version that no replica has.
    fn fallbacks_ahead(&self) -> Option<Vec<NodeId>> {
        let lineage = lineage(self.lab?, &self.frame.key.as_ref()?.key);
        let replicas = lineage.holders.iter().filter(|holder| holder.rank.is_some());
        let is_missing = |version: &usize| {
            lineage.current.contains(version)
                && replicas.clone().all(|replica| !replica.versions.contains(version))
        };
        let ahead = lineage
            .holders
            .iter()
            .filter(|holder| holder.hints.iter().flat_map(|hint| &hint.versions).any(is_missing));
        Some(ahead.map(|holder| holder.node).collect())
    }

    /// Checks a sentence about the selected operation. Returns `None` for any other sentence.
    fn of_request(&self, text: &str) -> Option<bool> {
        let operation = self.frame.operation.as_ref()?;
        let who = Person::of(operation.client).map(Person::name);
        let is_read = operation.operation == Operation::Get;
        let Some(outcome) = &operation.outcome else {
            let does = match operation.value.as_deref().map(short_value) {
                _ if is_read => "reads".to_owned(),
                Some(value) if operation.operation == Operation::Add => {
                    format!("adds {value} to {}", operation.key)
                }
                Some(value) if operation.operation == Operation::Subtract => {
                    format!("subtracts {value} from {}", operation.key)
                }
                Some(value) if operation.operation == Operation::Remove => {
                    format!("removes {value} from {}", operation.key)
                }
                Some(value) => format!("writes {value}"),
                None => "deletes the value".to_owned(),
            };
            return (text == format!("{} {does}.", who.as_deref().unwrap_or("A client")))
                .then_some(true);
        };
        let whose = who.map_or("The".to_owned(), |who| format!("{who}’s"));
        let verb = if is_read { "read" } else { "write" };
        let has = |is_it: fn(&Anomaly) -> bool| operation.anomalies.iter().any(is_it);
        let is_stale = has(|anomaly| matches!(anomaly, Anomaly::Stale { .. }));
        let gets = |named: &str| is_read && outcome.ok && names_values(named, &outcome.versions);
        Some(if text.ends_with(" succeeds.") || text.ends_with(" fails.") {
            text == format!("{whose} {verb} {}.", if outcome.ok { "succeeds" } else { "fails" })
        } else if text.starts_with(&format!("{whose} write succeeds after ")) {
            // Another property checks the time.
            outcome.ok && !is_read
        } else if text.ends_with(" gets no answer.") {
            outcome.description.starts_with("no answer")
        } else if text.ends_with("delete succeeds, and leaves a tombstone.") {
            outcome.ok && operation.operation == Operation::Delete
        } else if let Some([node, _]) =
            parts(text, "* has applied the update, and its new state is *.")
        {
            outcome.ok && operation.operation.is_update() && self.held(node) != Some(&[])
        } else if text == "The write was confirmed, and is lost." {
            has(|anomaly| matches!(anomaly, Anomaly::Lost { .. }))
        } else if let Some([_, value]) = parts(text, "The read misses * own write, and gets *.") {
            gets(value.trim_suffix(", a stale value"))
                && (is_stale || !value.ends_with("stale value"))
        } else if let Some([value]) = parts(text, "The read gets *, a stale value.")
            .or(parts(text, "The read gets *, and misses a write."))
        {
            gets(value) && is_stale
        } else if let Some([value, _]) = parts(text, "The read gets *, and misses its sibling*.") {
            gets(value)
        } else if let Some([values]) = parts(text, "The read gets siblings: *.") {
            gets(values) && outcome.versions.len() > 1 && !is_stale
        } else if let Some([value]) = parts(text, "The read gets *, from the write that failed.")
            .or(parts(text, "The read gets *, from the write that got no answer."))
        {
            gets(value) && self.frame.totals.writes.failed > 0
        } else if let Some([value]) = parts(text, "The read gets *, and goes back in time.") {
            gets(value) && has(|anomaly| matches!(anomaly, Anomaly::BackwardRead))
        } else if let Some([value]) = parts(text, "The read gets *.") {
            gets(value) && !is_stale
        } else if let Some([nodes]) = parts(text, "The answer came from *.") {
            names_voters(nodes, operation)
        } else if let Some([node]) = parts(text, "Sloppy quorum: the fallback * counts as a vote.")
        {
            voters(operation).contains(&node.to_owned()) && !operation.hints.is_empty()
        } else {
            return None;
        })
    }

    /// Checks a sentence about where the key lives. Returns `None` for any other sentence.
    fn of_placement(&self, text: &str, key: &KeyFrame) -> Option<bool> {
        let replicas: Vec<NodeId> = key.replicas.iter().map(|replica| replica.node).collect();
        Some(if let Some([name]) = parts(text, "The key “*” hashes to a point on the ring.") {
            name == key.key
        } else if let Some([skipped, nodes]) =
            parts(text, "* is skipped: it already has a copy. The replicas are *.")
        {
            let is_replica = |name: &str| replicas.iter().any(|node| node.to_string() == name);
            is_replica(skipped)
                && items(nodes).iter().filter(|name| is_replica(name)).count()
                    >= replicas.len().min(2)
        } else if let Some([count, nodes]) =
            parts(text, "The next * nodes clockwise are its replicas: *.")
                .or(parts(text, "Nodes have several tokens. The next * distinct nodes are *."))
        {
            let named = items(nodes);
            let first = &replicas[..if replicas.len() > 3 { 2 } else { replicas.len() }];
            count == replicas.len().to_string()
                && first.iter().all(|node| named.contains(&node.to_string()))
        } else {
            let numbers = parts::<3>(
                text,
                "A partition into * sides: no side has more than * of * replicas.",
            )?;
            let counts = self
                .sides
                .iter()
                .map(|side| side.iter().filter(|node| replicas.contains(node)).count());
            numbers
                == [self.sides.len(), counts.max()?, replicas.len()]
                    .map(|number| number.to_string())
        })
    }

    /// Checks a sentence about the cluster. Returns `None` for any other sentence.
    fn of_cluster(&self, text: &str) -> Option<bool> {
        let frame = self.frame;
        if text == "This database runs on five computers, called nodes." {
            return Some(frame.nodes.len() == 5);
        }
        let Some(key) = &frame.key else { return (text == "No key is selected.").then_some(true) };
        let quorum = frame.quorum;
        let on_side = |side: usize| {
            // A replica that is down or paused is on its side, but nobody reaches it.
            let replicas = key.replicas.iter().map(|replica| &frame.nodes[replica.node.index()]);
            replicas
                .filter(|node| self.sides[side].contains(&node.id))
                .filter(|node| !text.contains("reaches") || (node.up && !node.paused))
                .count()
        };
        let number = |digits: &str| digits.parse::<usize>().expect("a number");
        Some(if let Some(is_true) = self.of_placement(text, key) {
            is_true
        } else if let Some([value]) = parts(text, "Every replica has *.") {
            key.replicas.iter().all(|replica| names_values(value, &replica.versions))
                && self.fallbacks_ahead().is_none_or(|nodes| nodes.is_empty())
        } else if let Some([nodes, _, _]) = parts(text, "Only * ha*, as *") {
            self.fallbacks_ahead().is_none_or(|ahead| names_nodes(nodes, ahead.into_iter()))
        } else if text.starts_with("No replica has a value for") {
            text.contains(&key.key)
                && key.replicas.iter().all(|replica| names_values("nothing", &replica.versions))
        } else if let Some([_, holder]) =
            parts(text, "* is stale, and its hint is on *, which is down.")
        {
            !key.agreed && !self.node(holder).up && !self.node(holder).hints.is_empty()
        } else if let Some([node]) = parts(text, "* is stale: it lacks the newest version.") {
            !key.agreed && self.held(node).is_some()
        } else if let Some(sizes) =
            parts::<3>(text, "A write waits for * of * replicas, and a read for *.")
        {
            sizes.map(number) == [quorum.w(), quorum.n(), quorum.r()].map(usize::from)
        } else if let Some([node]) = parts(text, "* is down. Its disk stays.") {
            !self.node(node).up
        } else if let Some([node]) = parts(text, "* is down, and its disk is empty.") {
            !self.node(node).up && self.node(node).key_count == 0
        } else if let Some([node]) = parts(text, "* is back.") {
            self.node(node).up
        } else if let Some(counts) =
            parts::<3>(text, "A partition: Ann reaches * of * replicas, and Ben *.")
                .or(parts(text, "A partition: one side has * of * replicas, and another *."))
        {
            counts.map(number) == [on_side(0), key.replicas.len(), on_side(1)]
        } else if text == "No heartbeat gets across, so the sides suspect each other." {
            // A typed example also cuts the links of people, who send no heartbeats.
            let is_member = |node: &NodeId| {
                node.person().is_none() && frame.nodes[node.index()].status == Status::Normal
            };
            let watched = frame.cuts.iter().filter(|(from, to)| {
                is_member(from) && is_member(to) && frame.nodes[to.index()].up
            });
            watched.clone().all(|(from, to)| frame.nodes[to.index()].suspects.contains(from))
        } else if matches!(text, "Some links are cut." | "The network is healed.") {
            frame.cuts.is_empty() == text.ends_with("healed.")
        } else if let Some([node, taken, all]) =
            parts(text.trim_end_matches(['s', '.']), "* joins, and becomes a replica of * of * key")
        {
            self.node(node).up && number(taken) <= number(all)
        } else {
            return self
                .of_fault(text)
                .or_else(|| self.of_network(text))
                .or_else(|| self.of_change(text))
                .or_else(|| self.of_mechanism(text));
        })
    }

    /// Checks a sentence about a change that no main button makes. Returns `None` for any other sentence.
    fn of_change(&self, text: &str) -> Option<bool> {
        let frame = self.frame;
        Some(if text.starts_with("Traffic is o") {
            frame.workload.on != (text == "Traffic is off.")
        } else if let Some(price) = text.strip_prefix("The last write wins.") {
            let has_siblings = frame
                .key
                .iter()
                .flat_map(|key| &key.replicas)
                .any(|replica| replica.versions.len() > 1);
            frame.settings.order() == Order::LastWriteWins
                && (price.ends_with("of which only the latest will survive.")
                    || (price.is_empty() && !has_siblings))
        } else if text == "Vector clocks order the versions." {
            frame.settings.order() == Order::Dotted
        } else if let Some([number, _]) = parts(text, "The trees now have * lea*") {
            number.parse() == Ok(1_u32 << self.frame.settings.anti_entropy.depth)
        } else if let Some([rate]) = parts(text, "Hints at * keys/s.") {
            rate.parse() == Ok(frame.settings.hints.keys_per_second)
        } else if let Some([node]) = parts(text, "* is slow: its messages take 200 ms longer.") {
            self.node(node).send_delay.as_us() == 200_000
        } else if let Some([n, nodes, _]) = parts(text, "With N = *, * become* too.") {
            let last = frame.key.as_ref()?.replicas.iter().rev().take(items(nodes).len());
            n.parse() == Ok(frame.quorum.n())
                && names_nodes(nodes, last.map(|replica| replica.node))
        } else if let Some([ms, mailbox]) =
            parts(text, "A node takes * ms per message on average, and can queue *.")
        {
            let mean_ms = frame.service.time.as_ref().and_then(LatencyModel::mean_ms);
            mean_ms.is_some_and(|mean_ms| format!("{mean_ms:.1}") == ms)
                && frame.service.mailbox.to_string() == mailbox
        } else if text == "Nodes handle messages instantly." {
            frame.service.time.is_none()
        } else if text.starts_with("Clients ask ") {
            text.contains("always the same")
                == (frame.coordinator_choice == ringside_lab::CoordinatorChoice::Fixed)
        } else if let Some([node, _]) =
            parts(text, "The join is not complete, and * hears nothing from *.")
        {
            self.node(node).status.is_moving() && !self.node(node).suspects.is_empty()
        } else if let Some([node]) =
            parts(text, "* is paused: it keeps its memory and handles nothing.")
        {
            self.node(node).paused
        } else if let Some([node]) = parts(text, "* is told to join the cluster.") {
            !self.node(node).status.is_gone()
        } else if let Some([node]) = parts(text, "* resumed.") {
            !self.node(node).paused
        } else if let Some([node]) = parts(text, "* is leaving, and hands over its keys.") {
            self.node(node).status == Status::Leaving
        } else if let Some([node]) = parts(text, "* has left the ring.") {
            self.node(node).status.is_gone()
        } else {
            let [node] =
                parts(text, "Hinted handoff: * has received a hint that it did not need.")?;
            self.held(node).is_none_or(|held| !held.is_empty())
        })
    }

    /// Checks a sentence about a change in the group Network of Settings. Returns `None` for any other sentence.
    fn of_network(&self, text: &str) -> Option<bool> {
        let frame = self.frame;
        Some(
            if let Some([mean]) = parts(text, "Messages between nodes now take * ms on average.") {
                mean == format!("{:.1}", frame.latency.mean_ms()?)
            } else if let Some([share]) = parts(text, "*% of messages between nodes are lost now.")
            {
                share == format!("{:.1}", frame.loss * 100.0)
            } else if text.starts_with("Between nodes: writes take") {
                frame.legs.is_some()
            } else if text.starts_with("Read and write messages take as long") {
                frame.legs.is_none()
            } else {
                let [count, apart] = parts(
                    text,
                    "The nodes are in * data centres, and a message between them takes * longer.",
                )?;
                frame.regions.is_some_and(|regions| {
                    count.parse() == Ok(regions.count) && apart.parse() == Ok(regions.apart)
                })
            },
        )
    }

    fn of_mechanism(&self, text: &str) -> Option<bool> {
        let frame = self.frame;
        let is_on = |title: &str| {
            let mechanism = Mechanism::MAIN
                .into_iter()
                .chain([Mechanism::Gossip])
                .find(|mechanism| mechanism.title() == title);
            mechanism.expect("the caption names a mechanism").is_on(&frame.settings)
        };
        let keeps_hint = |holder: &str, target: &str| {
            self.node(holder).hints.iter().any(|(node, _)| node.to_string() == target)
        };
        let differ = |one: &str, other: &str| {
            self.held(one).zip(self.held(other)).is_some_and(|(one, other)| one != other)
        };
        Some(if let Some([kind]) = parts(text, "The quorum is *.") {
            (kind == "sloppy") == frame.settings.quorum.sloppy
        } else if let Some([title]) = parts(text, "* is on.") {
            is_on(title)
        } else if let Some([title]) = parts(text, "* is off.") {
            !is_on(title)
        } else if let Some([_, node, value]) = parts(text, "* has updated *, which now has *.") {
            self.held(node).is_none_or(|held| names_values(value, held))
        } else if let Some([nodes]) = parts(text, "Read repair has updated *.") {
            named_nodes(nodes).all(|node| self.held(&node) != Some(&[]))
        } else if let Some([nodes]) = parts(text, "Hinted handoff: hints are kept for *.") {
            named_nodes(nodes).all(|target| {
                frame.nodes.iter().any(|holder| keeps_hint(&holder.id.to_string(), &target))
            })
        } else if let Some([from, nodes]) =
            parts(text, "Read repair: * sends * the versions that they lack.")
        {
            named_nodes(nodes).all(|node| node != from)
        } else if let Some([holder, target]) = parts(text, "Hinted handoff: * keeps a hint for *.")
        {
            keeps_hint(holder, target)
        } else if let Some([holder, target]) =
            parts(text, "Hinted handoff: * delivers its hint to *.")
        {
            keeps_hint(holder, target) && self.node(target).up
        } else if let Some([_, holder]) =
            parts(text, "Hinted handoff: * asks * to keep the write as a hint.")
        {
            self.node(holder).up
        } else if let Some([one, other]) =
            parts(text, "Anti-entropy: * and * compare their Merkle trees.")
        {
            differ(one, other)
        } else if let Some([_, from, to]) = parts(text, "*: * sends * the version that it lacks.") {
            self.node(to).up && from != to
        } else {
            return None;
        })
    }
}

pub(super) fn names_voters(named: &str, operation: &OperationFrame) -> bool {
    names_nodes(named, operation.counted_votes.iter().map(|vote| vote.node))
}

/// Whether a caption names all these nodes, or names some and counts the others: `A, B and 2 more`.
pub(super) fn names_nodes(named: &str, nodes: impl Iterator<Item = NodeId>) -> bool {
    let mut nodes: Vec<String> = nodes.map(|node| node.to_string()).collect();
    nodes.sort();
    let Some([first, more]) = parts(named, "* and * more") else { return items(named) == nodes };
    let first = items(first);
    let others = nodes.iter().filter(|node| !first.contains(node)).count();
    more.parse() == Ok(others) && first.len() + others == nodes.len()
}

pub(super) fn voters(operation: &OperationFrame) -> Vec<String> {
    let mut voters: Vec<String> =
        operation.counted_votes.iter().map(|vote| vote.node.to_string()).collect();
    voters.sort();
    voters
}
