//! The captions of Versions.

use ringside_lab::format::list;
use ringside_lab::settings::Order;
use ringside_lab::views::ring::Caption;
use ringside_lab::views::versions::{Lineage, WriteOutcome};
use ringside_lab::{Duration, Person};
use ringside_language::text;

use super::{MergeStage, VersionsFrame};
use crate::format;

/// Says how the living versions came to be.
pub(super) fn of_versions(frame: &VersionsFrame, time_of_day: Duration) -> Caption {
    let lineage = &frame.lineage;
    let key = format::short_key(&lineage.key);
    match (lineage.current.as_slice(), frame.losers.last()) {
        ([], _) if lineage.key.is_empty() => Caption::new(text!("No key is selected."), ""),
        ([], _) => Caption::new(
            text!("No replica has a version of “{key}”."),
            text!("Each write makes a version."),
        ),
        ([winner], Some(loser)) if lineage.is_register => Caption::new(
            text!(
                "A register has one version: {winner} replaces {loser}.",
                winner = name(lineage, *winner),
                loser = name(lineage, *loser)
            ),
            rank_rule(),
        ),
        ([winner, ..], Some(loser)) if lineage.order != Order::Dotted => {
            let caption = of_loser(lineage, *winner, *loser);
            let blame = blame_clock(lineage, [*winner, *loser], time_of_day);
            Caption { detail: blame.unwrap_or(caption.detail), ..caption }
        }
        ([only], _) => one_version(lineage, *only),
        ([one, other], _) => two_siblings(lineage, *one, *other),
        (siblings, _) => Caption::new(
            text!("“{key}” has {number} siblings.", number = siblings.len()),
            match deciding_gap(lineage).map(|pair| pair.map(|version| name(lineage, version))) {
                Some([value, unseen]) => text!(
                    "The writer of {value} had not seen {unseen}, which a plain version vector would have lost here."
                ),
                None => text!("The store keeps them side by side until a write replaces them.")
                    .to_owned(),
            },
        ),
    }
}

fn rank_rule() -> &'static str {
    text!("The higher rank decides, and a tie-break if the ranks are equal.")
}

/// Names a version within a sentence.
fn name(lineage: &Lineage, version: usize) -> String {
    let value = lineage.versions[version].value.as_deref();
    value.map_or_else(|| text!("the delete").to_owned(), format::short_value)
}

fn one_version(lineage: &Lineage, version: usize) -> Caption {
    let value = name(lineage, version);
    let parents = lineage.edges.iter().filter(|(_, child)| *child == version);
    let parents: Vec<String> = parents.map(|(parent, _)| name(lineage, *parent)).collect();
    let point = match &parents[..] {
        _ if lineage.versions[version].outcome == WriteOutcome::Failed => {
            text!("The write of {value} failed, but its version stays.")
        }
        [] => text!("“{key}” has one version: {value}.", key = format::short_key(&lineage.key)),
        [_] | [_, _] => text!("The write of {value} replaces {parents}.", parents = list(&parents)),
        many => text!("The write of {value} replaces {number} siblings.", number = many.len()),
    };
    let detail = match parents.len() {
        _ if lineage.is_register => rank_rule(),
        _ if lineage.order == Order::LastWriteWins => {
            text!("Last write wins: the later timestamp decides.")
        }
        0 => text!("Its vector clock counts the writes that each node has coordinated."),
        1 => text!("Its writer had seen the older version, so its vector clock is ahead."),
        _ => text!("Its vector clock covers their clocks, so one version is left."),
    };
    Caption::new(point, detail)
}

fn two_siblings(lineage: &Lineage, one: usize, other: usize) -> Caption {
    let [first, second] = [one, other].map(|version| name(lineage, version));
    if lineage.is_false_conflict(one, other) {
        return Caption::new(
            text!("A false conflict: the store keeps both {first} and {second}."),
            text!(
                "One writer had seen the other version, but the stored clock no longer shows that."
            ),
        );
    }
    let deciding = deciding_gap(lineage);
    let with_gap = [[one, other], [other, one]]
        .into_iter()
        .find(|[version, _]| lineage.versions[*version].has_gap());
    let Some(pair) = deciding.or(with_gap) else {
        return Caption::new(
            text!("Each vector clock is ahead somewhere: the writes are concurrent."),
            text!("Neither is newer, so the store keeps both as siblings."),
        );
    };
    let [value, unseen] = pair.map(|version| name(lineage, version));
    // Even its own writer does not learn the clock of a write that failed.
    let detail = if lineage.versions[pair[1]].outcome == WriteOutcome::Failed {
        text!("The write of {unseen} failed, so no reply told its writer of that version.")
    } else if deciding.is_some() {
        text!("A plain version vector cannot record that gap, and would have lost {unseen} here.")
    } else {
        text!("A clock with a gap names its write, and then what the writer saw.").to_owned()
    };
    Caption::new(
        text!("The writer of {value} had not seen {unseen}: the writes are concurrent."),
        detail,
    )
}

/// Returns a sibling and another sibling that only the gap in its clock keeps it from replacing.
fn deciding_gap(lineage: &Lineage) -> Option<[usize; 2]> {
    let Lineage { versions, current, .. } = lineage;
    let with_gap = current.iter().rev().filter(|version| versions[**version].has_gap());
    let mut pairs = with_gap.flat_map(|one| current.iter().map(|other| [*one, *other]));
    pairs.find(|&[one, other]| {
        one != other
            && !lineage.descends(one, other)
            && versions[one].covers_as_plain_vector(&versions[other])
    })
}

fn of_loser(lineage: &Lineage, winner: usize, loser: usize) -> Caption {
    let is_held = lineage.holders.iter().any(|holder| holder.versions.contains(&loser));
    let is_lost = lineage.versions[loser].is_lost;
    let is_tie = lineage.versions[winner].wall_time == lineage.versions[loser].wall_time;
    let [winner, loser] = [winner, loser].map(|version| name(lineage, version));
    let point = match lineage.order {
        Order::LastWriteWins if is_tie => {
            text!("Last write wins: {winner} and {loser} have the same timestamp.")
        }
        Order::LastWriteWins => {
            text!("Last write wins: {winner} has a later timestamp than {loser}.")
        }
        _ => text!("A plain version vector treats {winner} as newer than {loser}."),
    };
    let detail = if is_tie && lineage.order == Order::LastWriteWins {
        text!("A tie-break chooses {winner}, although its writer had not seen {loser}.")
    } else if is_held {
        text!("So {loser} is dropped when the replicas exchange their versions.")
    } else if is_lost {
        text!("So {loser} is lost, although no later writer had seen it.")
    } else {
        text!("So {winner} replaces {loser}.")
    };
    Caption::new(point, detail)
}

/// Names the wrong clock, if the winner under last write wins was written first.
fn blame_clock(lineage: &Lineage, pair: [usize; 2], time_of_day: Duration) -> Option<String> {
    let [winner, loser] = pair.map(|version| {
        let version = &lineage.versions[version];
        let writer = version.writer?;
        let skew_us = version.wall_time?.as_us().cast_signed()
            - (writer.at + time_of_day).as_us().cast_signed();
        Some((writer, skew_us))
    });
    let (winner, loser) = (winner?, loser?);
    if lineage.order != Order::LastWriteWins || winner.0.at >= loser.0.at {
        return None;
    }
    let value = name(lineage, pair[1]);
    let time =
        |skew_us: i64| format::configured_duration(Duration::from_us(skew_us.unsigned_abs()));
    Some(if winner.1 >= -loser.1 {
        text!(
            "The write of {value} came later, but the clock of {node} was {time} ahead.",
            node = winner.0.node,
            time = time(winner.1)
        )
    } else {
        // A clock that is far behind gives the timestamp zero, which does not tell how far.
        text!(
            "The write of {value} came later, but the clock of {node} was behind.",
            node = loser.0.node
        )
    })
}

pub(super) fn of_merge(stage: &MergeStage, person: Person, lineage: &Lineage) -> Caption {
    let rule = text!("A write replaces only the versions that its writer has seen.");
    let who = person.name();
    match stage {
        MergeStage::Reading(_) => {
            Caption::new(text!("To merge the siblings, {who} first reads them."), rule)
        }
        MergeStage::Writing(_) => {
            Caption::new(text!("{who} has seen the siblings, and writes one value."), rule)
        }
        MergeStage::Unseen(_) if are_siblings_spread(lineage) => Caption::new(
            text!("Every replica has the siblings now, so merge again."),
            text!("{who}’s read missed one, and a repair has spread them since."),
        ),
        MergeStage::Unseen(dots) => {
            let unseen =
                dots.iter().filter_map(|dot| lineage.find(*dot)).map(|index| name(lineage, index));
            let unseen = format::first_few(&unseen.collect::<Vec<_>>(), 2);
            Caption::new(
                text!("{who}’s read did not return {unseen}, so no merge is possible yet."),
                rule,
            )
        }
        MergeStage::Failed => Caption::new(
            text!("A request of the merge has failed."),
            text!("It did not reach its quorum."),
        ),
    }
}

/// Whether every replica holds all current versions, so that any read returns them.
pub(super) fn are_siblings_spread(lineage: &Lineage) -> bool {
    let mut replicas = lineage.holders.iter().filter(|holder| holder.rank.is_some());
    replicas.all(|replica| lineage.current.iter().all(|version| replica.versions.contains(version)))
}
