//! The captions of the Merkle trees. Their counts are of the range that is drawn.

use ringside_lab::settings::Order;
use ringside_lab::views::merkle::{
    self, DifferingKeyFrame, ExchangeEnding, ExchangeFrame, ExchangeMessage, ExchangeSummary,
    MessageFate, RangeDifference, ShownNode, ShownTrees, WriteProgress,
};
use ringside_lab::views::ring::Caption;
use ringside_lab::{
    ClientId, Endpoint, EntryKind, InFlight, Intervention, Lab, Loss, MessageKind, NodeId,
};
use ringside_language::{count, text};

use super::{MerkleFrame, can_compare, end_that_is_down};
use crate::format::{configured_duration, first_few, short_key, short_value};

/// What a caption describes.
struct Subject<'frame> {
    lab: &'frame Lab,
    frame: &'frame MerkleFrame,
    shown: &'frame ExchangeFrame,
    trees: &'frame ShownTrees,
}

pub(super) fn caption(frame: &MerkleFrame, lab: &Lab) -> Caption {
    let (Some(shown), Some(trees)) = (&frame.exchange_frame, &frame.trees) else {
        return Caption::new(
            text!("No two nodes hold the same keys."),
            text!("Merkle trees compare replicas, so they need an N of 2 or more."),
        );
    };
    let subject = Subject { lab, frame, shown, trees };
    let caption = match (&shown.summary, &frame.cause) {
        (Some(exchange), _) => subject.of_exchange(exchange),
        (None, Some(cause)) if frame.do_roots_differ() => {
            Caption::new(subject.of_trees().headline, cause.describe())
        }
        (None, Some(cause)) => Caption::new(cause.describe(), subject.describe_equal_roots()),
        (None, None) => subject.of_write().unwrap_or_else(|| subject.of_trees()),
    };
    // Under traffic, other ranges differ too.
    let is_of_all_ranges =
        shown.summary.as_ref().is_some_and(|exchange| subject.counts_all_ranges(exchange));
    if lab.workload().on && !is_of_all_ranges {
        return Caption {
            headline: text!("One range: {sentence}", sentence = caption.headline),
            ..caption
        };
    }
    caption
}

impl Subject<'_> {
    fn of_write(&self) -> Option<Caption> {
        let progress = self.frame.write.as_ref()?.progress;
        let side = progress.iter().position(|progress| *progress == WriteProgress::Stored)?;
        let node = self.trees.ends[side];
        let other = self.trees.ends[1 - side];
        let headline = text!("One leaf of {node}’s tree has changed, and each hash above it.");
        Some(match progress[1 - side] {
            WriteProgress::Coming => {
                Caption::new(headline, text!("The write has not reached {other} yet."))
            }
            WriteProgress::Missed => Caption::new(headline, text!("{other} missed the write.")),
            WriteProgress::Stored => Caption::new(
                text!("One leaf of each tree has changed, and each hash above it."),
                if self.frame.is_rippling() { String::new() } else { self.describe_equal_roots() },
            ),
        })
    }

    fn describe_equal_roots(&self) -> String {
        self.describe_other_replicas()
            .unwrap_or_else(|| text!("The roots are equal, so the keys are equal too.").to_owned())
    }

    /// Names the replicas that differ although the two trees are equal.
    fn describe_other_replicas(&self) -> Option<String> {
        let others = &self.trees.difference.others;
        (!others.is_empty()).then(|| {
            count!(
                others.len() as u64,
                "The roots are equal, but the tree of {nodes} differs.",
                "The roots are equal, but the trees of {nodes} differ.",
                nodes = first_few(others, 3)
            )
        })
    }

    fn of_trees(&self) -> Caption {
        let [a, b] = self.trees.ends;
        if self.frame.is_rippling() {
            return Caption::new(text!("The hashes change from the leaf up."), "");
        }
        if !self.frame.do_roots_differ() {
            return Caption::new(
                text!("{a} and {b} each hash the keys of a range into a Merkle tree."),
                self.describe_equal_roots(),
            );
        }
        let settings = self.lab.cluster().settings().anti_entropy;
        let is_coming_write = |flight: InFlight| {
            flight.kind == MessageKind::Write
                && ClientId::of(flight.request).is_user()
                && [a, b].map(Endpoint::Node).contains(&flight.to)
        };
        let detail = if let Some(node) = end_that_is_down(self.shown, self.lab) {
            text!("{node} is down, so the nodes cannot compare their trees.")
        } else if !settings.on
            && self.lab.sides().iter().any(|side| side.contains(&a) != side.contains(&b))
        {
            text!("The partition separates them, so no write gets across.").to_owned()
        } else if self.lab.in_flight().any(is_coming_write) {
            text!("A write is still on its way.").to_owned()
        } else if settings.on && !can_compare(self.lab, [a, b]) {
            text!("The nodes compare their trees once they can reach each other.").to_owned()
        } else if settings.on {
            text!(
                "Anti-entropy compares the trees every {period}.",
                period = configured_duration(settings.period)
            )
        } else {
            text!("Anti-entropy is off, so the nodes do not compare their trees.").to_owned()
        };
        let RangeDifference { key_count, lacks, .. } = self.trees.difference;
        let headline = match lacks {
            [true, false] | [false, true] => count!(
                key_count,
                "{a} and {b} differ in # key: {node} is behind.",
                "{a} and {b} differ in # keys: {node} is behind.",
                node = if lacks[0] { a } else { b }
            ),
            _ => count!(
                key_count,
                "{a} and {b} differ in # key: each lacks a write.",
                "{a} and {b} differ in # keys: each lacks a write."
            ),
        };
        Caption::new(headline, detail)
    }

    /// Whether an exchange has found more keys than are listed, so that the caption gives only their sum.
    fn counts_all_ranges(&self, exchange: &ExchangeSummary) -> bool {
        self.trees.root().differed == Some(true)
            && exchange.differing_key_count as usize > self.shown.differing_keys.len()
    }

    fn of_exchange(&self, exchange: &ExchangeSummary) -> Caption {
        let [a, b] = exchange.ends;
        if let Some(failure) = self.of_failure(self.shown) {
            return match self
                .describe_earlier_repair()
                .filter(|_| self.trees.difference.key_count == 0)
            {
                Some(repair) => {
                    Caption::new(repair, format!("{} {}", failure.headline, failure.detail))
                }
                None => failure,
            };
        }
        let range_index = self.shown.trees.as_ref().map(|trees| trees.index);
        let keys: Vec<&DifferingKeyFrame> = self
            .shown
            .differing_keys
            .iter()
            .filter(|key| Some(key.range_index) == range_index)
            .collect();
        let is_over = exchange.ended.is_some() && !self.lab.is_under_way(exchange.id);
        match self.trees.root().differed {
            None => Caption::new(
                text!("{a} sends {b} the root of its tree."),
                text!("One hash stands for all keys of the range."),
            ),
            Some(false) => Caption::new(
                text!("{a} and {b} found the roots equal."),
                if self.frame.do_roots_differ() {
                    self.describe_result()
                } else if let Some(news) =
                    self.describe_other_replicas().or_else(|| self.describe_earlier_repair())
                {
                    news
                } else {
                    text!("One comparison was enough, and no key of this range is sent.").to_owned()
                },
            ),
            Some(true) if self.counts_all_ranges(exchange) => Caption::new(
                text!(
                    "They found {number} keys that differ, in all their ranges.",
                    number = exchange.differing_key_count
                ),
                if is_over { self.describe_end(exchange) } else { self.describe_skips() },
            ),
            Some(true) if is_over && let Some(detour) = self.of_detour() => detour,
            Some(true) if !keys.is_empty() => self.of_keys(exchange, &keys, is_over),
            Some(true) if is_over => Caption::new(
                text!("The roots differed, but no key had to be sent."),
                text!("The missing versions arrived during the exchange."),
            ),
            Some(true) if !self.frame.do_roots_differ() => Caption::new(
                text!("{a} and {b} compare the roots: different."),
                text!("The trees have become equal since then."),
            ),
            Some(true) => self.of_descent(),
        }
    }

    /// Says that an exchange has failed, and why. Returns `None` if it has not.
    fn of_failure(&self, exchange: &ExchangeFrame) -> Option<Caption> {
        let summary = exchange.summary.as_ref()?;
        let reason = match exchange.lost_message() {
            _ if let Some(interruption) = self.describe_interruption(summary) => interruption,
            Some(ExchangeMessage { to, fate: MessageFate::Lost(_, Loss::Down), .. }) => {
                text!("{node} was down, so the exchange was abandoned.", node = to)
            }
            Some(ExchangeMessage { from, to, fate: MessageFate::Lost(_, Loss::Cut), .. }) => {
                if self.lab.sides().iter().any(|side| side.contains(from) != side.contains(to)) {
                    text!("Its message did not get across the partition.").to_owned()
                } else {
                    text!("Its message was lost on the cut link from {from} to {to}.")
                }
            }
            Some(_) => text!("One of its messages was lost.").to_owned(),
            None if summary.ended?.1 == ExchangeEnding::Complete => return None,
            None => text!("It was broken off before its end.").to_owned(),
        };
        let [one, other] = exchange.ends;
        let headline = text!(
            "The exchange between {a} and {b} has failed.",
            a = one.min(other),
            b = one.max(other)
        );
        Some(Caption::new(headline, reason))
    }

    /// Names the crash or the switch that has made the initiator forget an exchange.
    fn describe_interruption(&self, exchange: &ExchangeSummary) -> Option<String> {
        let (ended_at, ExchangeEnding::Interrupted) = exchange.ended? else { return None };
        let mut changes = self.lab.interventions().filter(|entry| entry.at == ended_at);
        changes.find_map(|entry| match &entry.kind {
            EntryKind::Intervention(Intervention::Crash(node) | Intervention::Wipe(node))
                if *node == exchange.ends[0] =>
            {
                Some(text!("{node} crashed, so the exchange was abandoned."))
            }
            EntryKind::Intervention(Intervention::Settings(settings))
                if !settings.anti_entropy.on =>
            {
                Some(
                    text!("Anti-entropy was switched off, so the exchange was abandoned.")
                        .to_owned(),
                )
            }
            _ => None,
        })
    }

    /// Returns the caption for an exchange that has repaired a node which cannot compare its tree with another replica.
    fn of_detour(&self) -> Option<Caption> {
        self.trees.ends.into_iter().find_map(|receiver| {
            let receipt = self.describe_receipt(self.shown, receiver)?;
            let mut pairs = self.frame.pairs.iter().filter(|pair| **pair != self.trees.ends);
            let blocked =
                pairs.find(|pair| pair.contains(&receiver) && !can_compare(self.lab, **pair))?;
            let last_attempt = self.frame.recent_exchanges.iter().find(|other| {
                other.ends.iter().all(|end| blocked.contains(end))
                    && !self.lab.is_under_way(other.id)
            });
            let failure = last_attempt
                .and_then(|other| self.of_failure(&merkle::exchange(self.lab, other.id, None)?));
            let detail = match failure {
                Some(failure) => format!("{} {}", self.describe_result(), failure.headline),
                None => self.describe_result(),
            };
            Some(Caption::new(receipt, detail))
        })
    }

    /// Says what an exchange has brought to `receiver`, or returns `None` if it has not changed the selected key there.
    fn describe_receipt(&self, exchange: &ExchangeFrame, receiver: NodeId) -> Option<String> {
        let key = exchange.differing_keys.iter().find(|key| key.key == self.frame.selected_key)?;
        key.deliveries.iter().find(|(node, _, is_new)| *is_new && *node == receiver)?;
        let side = usize::from(exchange.ends[1] == receiver);
        let sender = exchange.ends[1 - side];
        Some(match &key.held_when_compared[1 - side][..] {
            [only]
                if key.held_now[side].contains(only)
                    && let Some(value) = &only.value =>
            {
                text!("{receiver} got {value} from {sender}.", value = short_value(value))
            }
            _ => text!(
                "{receiver} got “{key}” in an exchange with {sender}.",
                key = short_key(&key.key)
            ),
        })
    }

    /// Names the third node whose exchange has brought the selected key to one of the pair since the user's last action.
    fn describe_earlier_repair(&self) -> Option<String> {
        let (last_action, _) = self.lab.commands().last().filter(|_| !self.lab.workload().on)?;
        let pair = self.trees.ends;
        let mut repairs = self
            .frame
            .recent_exchanges
            .iter()
            .filter(|other| other.has_repaired && other.began_at >= *last_action);
        repairs.find_map(|other| {
            let receiver = match other.ends.map(|end| pair.contains(&end)) {
                [true, false] => other.ends[0],
                [false, true] => other.ends[1],
                _ => return None,
            };
            self.describe_receipt(&merkle::exchange(self.lab, other.id, None)?, receiver)
        })
    }

    fn of_descent(&self) -> Caption {
        let [a, b] = self.trees.ends;
        let deepest = self.trees.nodes.iter().rfind(|node| node.differed.is_some());
        let headline = match deepest.map_or(0, ShownNode::level) {
            0 => {
                return Caption::new(
                    text!("{a} and {b} compare the roots: different."),
                    text!("So some key below them differs."),
                );
            }
            level if level == self.trees.depth => {
                text!("They have reached the leaves, and compare the keys there.").to_owned()
            }
            level => text!("They follow the difference down, to level {level}."),
        };
        Caption::new(headline, self.describe_skips())
    }

    fn describe_skips(&self) -> String {
        let equal = self.trees.nodes.iter().filter(|node| node.differed == Some(false));
        match equal.map(|node| node.key_counts[0]).sum::<u32>() {
            0 => text!("They skip every subtree whose hashes are equal.").to_owned(),
            skipped => count!(
                skipped,
                "Equal hashes let them skip # key of this range.",
                "Equal hashes let them skip # keys of this range."
            ),
        }
    }

    fn of_keys(
        &self,
        exchange: &ExchangeSummary,
        keys: &[&DifferingKeyFrame],
        is_over: bool,
    ) -> Caption {
        let key = keys.iter().find(|key| key.key == self.frame.selected_key).unwrap_or(&keys[0]);
        let number = keys.len() as u64;
        let detail = if is_over && keys.iter().all(|key| !key.deliveries.is_empty()) {
            let sent = count!(
                number,
                "Only # key of this range was sent.",
                "# keys of this range were sent."
            );
            format!("{sent} {}", self.describe_end(exchange))
        } else {
            count!(
                number,
                "Only # key of this range is different.",
                "# keys of this range are different."
            )
        };
        Caption::new(self.describe_decision(key), detail)
    }

    /// Says how two nodes decide between their versions of a key. The hashes only tell that the versions differ.
    fn describe_decision(&self, differing: &DifferingKeyFrame) -> String {
        let key = short_key(&differing.key);
        match differing.winner {
            Some(node) if differing.held_when_compared.iter().any(Vec::is_empty) => {
                text!("Only {node} had a version of “{key}”.")
            }
            _ if self.lab.key(&differing.key).data_type().is_some() => {
                text!("The two states of “{key}” are merged.")
            }
            Some(node) if self.lab.cluster().settings().order() == Order::LastWriteWins => {
                text!("The timestamps show that {node} had the later “{key}”.")
            }
            Some(node) => text!("The clocks show that {node} had the newer “{key}”."),
            None => text!("The clocks of “{key}” are concurrent: the versions stay as siblings."),
        }
    }

    fn describe_result(&self) -> String {
        let result = if self.frame.is_rippling() {
            text!("The hashes change from the leaf up.")
        } else if let Some(others) = self.describe_other_replicas() {
            return others;
        } else if !self.frame.do_roots_differ() {
            text!("Now both trees have the same root.")
        } else if self.shown.deferred_key_count > 0 {
            text!("The rate limit has delayed some keys.")
        } else {
            text!("The roots differ now, because the trees have changed meanwhile.")
        };
        result.to_owned()
    }

    /// Gives the result, and the reason if the trees cost more than they saved.
    fn describe_end(&self, exchange: &ExchangeSummary) -> String {
        let bytes = &self.shown.bytes;
        let moral = if self.frame.is_rippling() || bytes.sent <= bytes.all_versions_bytes {
            return self.describe_result();
        } else if exchange.differing_key_count > 1
            && 4 * u64::from(exchange.differing_key_count) > bytes.key_count
        {
            text!("Trees pay off only if few keys differ.")
        } else {
            text!("Trees pay off only with many keys.")
        };
        format!("{} {moral}", self.describe_result())
    }
}
