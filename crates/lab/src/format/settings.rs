//! A plain label for the value of each field of the store's settings.

use ringside_language::{count, text};
use ringside_store::settings::{AntiEntropy, Ask, Hints, Holder, Order, QuorumRules, ReadRepair};
use ringside_store::{Detection, Duration, Settings};

use super::{configured_duration, rounded};

/// The path of a field or of a small group of fields, with the words for its value.
type Labelled = (&'static str, String);

/// Words the value of the field with this path, such as `hint window 3 h` for `hints.window`.
pub(crate) fn setting_label(path: &str, settings: &Settings) -> String {
    let mut labels = setting_labels(settings).into_iter();
    let found = labels.find(|(own, _)| {
        path.strip_prefix(own).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    });
    let Some((_, label)) = found else { unreachable!("a test finds a label for every field") };
    label
}

/// Words the first value that differs from that in `old`.
pub(crate) fn first_changed_setting(old: &Settings, new: &Settings) -> Option<String> {
    let mut pairs = setting_labels(old).into_iter().zip(setting_labels(new));
    pairs.find(|(old, new)| old != new).map(|(_, (_, label))| label)
}

fn setting_labels(settings: &Settings) -> Vec<Labelled> {
    let Settings { versions, quorum, read_repair, hints, anti_entropy, gossip, streaming, deletes } =
        settings;
    let order = match versions.order {
        Order::Dotted => text!("vector clocks"),
        Order::Plain => text!("plain version vectors"),
        Order::LastWriteWins => text!("last write wins"),
    };
    let truncation = match versions.truncation {
        Some(rule) => count!(
            rule.entries,
            "clocks cut to # writer after {time}",
            "clocks cut to # writers after {time}",
            time = configured_duration(rule.age)
        ),
        None => switch(text!("Clock truncation"), false),
    };
    let repair = match read_repair {
        ReadRepair::Blocking => text!("blocking read repair").to_owned(),
        _ => switch(text!("Read repair"), *read_repair != ReadRepair::Off),
    };
    let detection = match gossip.detection {
        Detection::PhiAccrual { threshold } => {
            text!("suspicion at phi {phi}", phi = rounded(threshold, 1))
        }
        Detection::Timeout { after } => {
            text!("suspicion after {time}", time = configured_duration(after))
        }
    };
    let lifetime = |name: &str, limit: Option<Duration>| match limit {
        Some(limit) => text!("{name} kept for {time}", time = configured_duration(limit)),
        None => text!("{name} kept forever"),
    };
    let mut labels = vec![
        ("versions.order", order.to_owned()),
        ("versions.truncation", truncation),
        ("read_repair", repair),
        ("gossip.on", switch(text!("Gossip"), gossip.on)),
        ("gossip.period", every(text!("Gossip"), gossip.period)),
        ("gossip.detection", detection),
        ("streaming.on", switch(text!("Streaming"), streaming.on)),
        ("streaming.keys_per_second", limited(text!("Streaming"), streaming.keys_per_second)),
        (
            "streaming.keys_per_message",
            count!(
                streaming.keys_per_message,
                "Streaming in batches of # key",
                "Streaming in batches of # keys"
            ),
        ),
        ("deletes.grace", lifetime(text!("Tombstones"), deletes.grace)),
        ("deletes.default_ttl", lifetime(text!("Values"), deletes.default_ttl)),
    ];
    labels.extend(quorum_labels(quorum));
    labels.extend(hint_labels(hints));
    labels.extend(anti_entropy_labels(anti_entropy));
    labels
}

fn quorum_labels(rules: &QuorumRules) -> [Labelled; 6] {
    let asked = match rules.ask {
        Ask::All => text!("reads ask all N"),
        Ask::Quorum => text!("reads ask only R"),
    };
    let speculation = match rules.speculation {
        Some(quantile) => text!(
            "speculative reads after p{percentile}",
            percentile = rounded(100.0 * quantile, 1)
        ),
        None => switch(text!("Speculative reads"), false),
    };
    let limit = match rules.most_in_progress {
        Some(most) => {
            count!(most, "at most # request in progress", "at most # requests in progress")
        }
        None => text!("no limit on requests in progress").to_owned(),
    };
    [
        ("quorum.sloppy", switch(text!("Sloppy quorum"), rules.sloppy)),
        ("quorum.ask", asked.to_owned()),
        ("quorum.digests", switch(text!("Digest reads"), rules.digests)),
        ("quorum.speculation", speculation),
        ("quorum.register", switch(text!("Linearizable register"), rules.register)),
        ("quorum.most_in_progress", limit),
    ]
}

fn hint_labels(hints: &Hints) -> [Labelled; 7] {
    let holder = match hints.holder {
        Holder::StandIn => text!("hints on the next node"),
        Holder::Coordinator => text!("hints on the coordinator"),
    };
    let vote = if hints.count {
        text!("hints can count towards W")
    } else {
        text!("hints do not count towards W")
    };
    [
        ("hints.on", switch(text!("Hinted handoff"), hints.on)),
        ("hints.holder", holder.to_owned()),
        ("hints.count", vote.to_owned()),
        ("hints.window", text!("hint window {time}", time = configured_duration(hints.window))),
        (
            "hints.most_per_target",
            count!(
                hints.most_per_target,
                "a limit of # hint per replica",
                "a limit of # hints per replica"
            ),
        ),
        ("hints.period", every(text!("Hints"), hints.period)),
        ("hints.keys_per_second", limited(text!("Hints"), hints.keys_per_second)),
    ]
}

fn anti_entropy_labels(settings: &AntiEntropy) -> [Labelled; 5] {
    let name = text!("Anti-entropy");
    [
        ("anti_entropy.on", switch(name, settings.on)),
        ("anti_entropy.period", every(name, settings.period)),
        (
            "anti_entropy.concurrency",
            count!(
                settings.concurrency,
                "Anti-entropy with # peer at once",
                "Anti-entropy with # peers at once"
            ),
        ),
        ("anti_entropy.keys_per_second", limited(name, settings.keys_per_second)),
        ("anti_entropy.depth", text!("Merkle trees of depth {depth}", depth = settings.depth)),
    ]
}

fn switch(name: &str, is_on: bool) -> String {
    if is_on { text!("{name} on") } else { text!("{name} off") }
}

fn every(name: &str, period: Duration) -> String {
    text!("{name} every {time}", time = configured_duration(period))
}

fn limited(name: &str, rate: u32) -> String {
    text!("{name} at {rate} keys/s")
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    #[test]
    fn every_field_has_a_label() {
        let settings = Settings::default();
        let Ok(Value::Object(groups)) = serde_json::to_value(&settings) else {
            panic!("the settings are an object")
        };
        let mut paths = Vec::new();
        for (group, fields) in groups {
            match fields {
                Value::Object(fields) => {
                    paths.extend(fields.keys().map(|field| format!("{group}.{field}")));
                }
                _ => paths.push(group),
            }
        }
        let mut labelled: Vec<&str> =
            setting_labels(&settings).iter().map(|(path, _)| *path).collect();
        labelled.sort_unstable();
        paths.sort_unstable();
        assert_eq!(labelled, paths);
        assert_eq!(
            setting_label("gossip.detection.phi_accrual.threshold", &settings),
            "suspicion at phi 8"
        );
    }
}
