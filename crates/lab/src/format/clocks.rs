//! What orders a version, in the short form of the pictures.

use std::fmt::Display;

use ringside_language::{number, text};
use ringside_store::crdt::State;
use ringside_store::settings::Order;
use ringside_store::version::{Actor, Context, Dot, MAX_WRITTEN_RANGES, Version};
use ringside_store::{Instant, Settings};

use super::{counter_totals, moment};

/// Formats what orders a version: a counter's totals, a register's rank, a timestamp under last write wins, or else a
/// vector clock. An ellipsis stands for the entries whose actors `is_shown` rejects.
pub fn stamp(version: &Version, settings: &Settings, is_shown: &dyn Fn(Actor) -> bool) -> String {
    match version.state.as_deref() {
        Some(State::Counter(counter)) => {
            let totals =
                counter.entries().iter().map(|(actor, count)| (*actor, counter_totals(*count)));
            format!("[{}]", entries(totals, is_shown))
        }
        Some(State::Set(set)) => format!("[{}]", entries(set.clock().iter(), is_shown)),
        None if settings.quorum.register => text!("rank {rank}", rank = version.rank),
        None if settings.order() == Order::LastWriteWins => timestamp(version.written),
        None => vector_clock(version.dot, &version.past, settings.order(), is_shown),
    }
}

/// Formats one of the store's vectors or contexts as the app writes clocks: `[A:2, C:1]`.
pub fn bracketed(clock: &dyn Display) -> String {
    clock.to_string().replace('{', "[").replace('}', "]")
}

/// Formats the reading of a wall clock: `4.742 s` within its first hour, and then `11:59:04.742`.
pub fn timestamp(wall: Instant) -> String {
    let ms = (wall.as_us() + 500) / 1_000;
    match ms / 3_600_000 {
        0 => moment(wall),
        hours => number(&format!(
            "{hours}:{:02}:{:02}.{:03}",
            ms / 60_000 % 60,
            ms / 1_000 % 60,
            ms % 1_000
        )),
    }
}

/// Formats the clock of the write `dot`, whose writer had seen `past`: `[A:2, C:1]`.
///
/// A vector cannot have a gap. If the write A3 has seen only A1, `[A:3]` would claim that it has seen A2 too, so this
/// clock is written as `A:3, saw A:1`. Only a plain version vector makes that claim.
pub(crate) fn vector_clock(
    dot: Dot,
    past: &Context,
    order: Order,
    is_shown: &dyn Fn(Actor) -> bool,
) -> String {
    let mut clock = past.clone();
    clock.insert(dot);
    if !clock.has_gaps() || order == Order::Plain {
        return format!("[{}]", entries(clock.to_vector().iter(), is_shown));
    }
    format!("{}:{}, {}", dot.actor, dot.counter, describe_context(past, is_shown))
}

/// Says which writes a context has: `saw A:2, C:1`.
pub(crate) fn describe_context(past: &Context, is_shown: &dyn Fn(Actor) -> bool) -> String {
    let mut beyond = past.beyond().map(|(actor, counters)| match counters.into_inner() {
        (first, last) if first == last => (actor, first.to_string()),
        (first, last) => (actor, format!("{first}–{last}")),
    });
    let vector = past.vector().iter().map(|(actor, counter)| (actor, counter.to_string()));
    let mut seen = entries(vector.chain(beyond.by_ref().take(MAX_WRITTEN_RANGES)), is_shown);
    if beyond.next().is_some() && !seen.ends_with('…') {
        seen.push_str(", …");
    }
    if seen.is_empty() {
        text!("saw none").to_owned()
    } else if past.has_gaps() {
        // The numbers do not stand for all earlier writes.
        text!("saw only {seen}")
    } else {
        text!("saw {seen}")
    }
}

fn entries(
    all: impl Iterator<Item = (Actor, impl Display)>,
    is_shown: &dyn Fn(Actor) -> bool,
) -> String {
    let mut shown = Vec::new();
    let mut has_hidden_entry = false;
    for (actor, counter) in all {
        if is_shown(actor) {
            shown.push(format!("{actor}:{counter}"));
        } else {
            has_hidden_entry = true;
        }
    }
    if has_hidden_entry {
        shown.push("…".to_owned());
    }
    shown.join(", ")
}

#[cfg(test)]
mod tests {
    use ringside_store::NodeId;

    use super::*;

    fn dot(node: u16, counter: u64) -> Dot {
        Dot { actor: Actor { node: NodeId(node), generation: 0 }, counter }
    }

    fn context(seen: &[Dot]) -> Context {
        let mut context = Context::new();
        seen.iter().for_each(|dot| context.insert(*dot));
        context
    }

    #[test]
    fn a_clock_with_a_gap_says_what_its_writer_saw() {
        let clock =
            |write, seen: &[Dot]| vector_clock(write, &context(seen), Order::Dotted, &|_| true);
        assert_eq!(clock(dot(2, 1), &[dot(0, 1), dot(0, 2)]), "[A:2, C:1]");
        assert_eq!(clock(dot(0, 3), &[dot(0, 1)]), "A:3, saw A:1");
        assert_eq!(clock(dot(0, 2), &[]), "A:2, saw none");
        assert_eq!(clock(dot(0, 3), &[dot(0, 2)]), "A:3, saw only A:2");
    }

    #[test]
    fn consecutive_writes_are_a_range_and_only_the_first_ranges_are_written() {
        let seen: Vec<Dot> = (3..30_000)
            .filter(|counter| counter % 100 != 0)
            .map(|counter| dot(0, counter))
            .collect();
        let text = describe_context(&context(&seen), &|_| true);
        assert!(
            text.starts_with("saw only A:3–99, A:101–199, ") && text.ends_with("A:701–799, …"),
            "{text}"
        );
        assert!(context(&seen).to_string().ends_with(" + A701–799 + …"));
    }

    #[test]
    fn a_shortened_clock_shows_that_entries_are_missing() {
        let past = context(&[dot(0, 1), dot(1, 1)]);
        let clock = vector_clock(dot(2, 1), &past, Order::Dotted, &|actor| actor.node == NodeId(2));
        assert_eq!(clock, "[C:1, …]");
    }

    #[test]
    fn a_timestamp_is_rounded_like_a_moment() {
        assert_eq!(timestamp(Instant::from_us(55_526_700)), "55.527 s");
        assert_eq!(timestamp(Instant::from_us(3_655_526_700)), "1:00:55.527");
    }
}
