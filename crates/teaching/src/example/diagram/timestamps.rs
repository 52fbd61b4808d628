//! Computes the Lamport and vector timestamps of a diagram, or finds the cycle that prevents them.

use ringside_language::text;
use ringside_store::NodeId;
use ringside_store::version::{Actor, VersionVector};

use super::{EventDiagram, MAX_LISTED_EVENTS};
use crate::example::error::ExampleError;
use crate::example::puzzle_lines::refusal;

/// Gives each event its timestamps. `message_lines` has the line of each message.
pub(super) fn assign(
    diagram: &mut EventDiagram,
    message_lines: &[u32],
) -> Result<(), ExampleError> {
    let events = &mut diagram.events;
    let mut successors = vec![Vec::new(); events.len()];
    let mut waiting_counts = vec![0; events.len()];
    for (index, event) in events.iter().enumerate() {
        for predecessor in event.predecessors() {
            successors[predecessor].push(index);
            waiting_counts[index] += 1;
        }
    }
    // The vectors are the store's own version vectors, with a node for each process.
    let actor = |process: usize| Actor { node: NodeId(process as u16), generation: 0 };
    let mut clocks = vec![VersionVector::new(); events.len()];
    let mut ready: Vec<usize> =
        (0..events.len()).filter(|index| waiting_counts[*index] == 0).collect();
    while let Some(index) = ready.pop() {
        let mut clock = VersionVector::new();
        let mut lamport = 0;
        for predecessor in events[index].predecessors() {
            clock.merge(&clocks[predecessor]);
            lamport = lamport.max(events[predecessor].lamport);
        }
        clock.increment(actor(events[index].process));
        events[index].lamport = lamport + 1;
        events[index].vector =
            (0..diagram.processes.len()).map(|process| clock.get(actor(process)) as u32).collect();
        clocks[index] = clock;
        for &successor in &successors[index] {
            waiting_counts[successor] -= 1;
            if waiting_counts[successor] == 0 {
                ready.push(successor);
            }
        }
    }
    match waiting_counts.iter().position(|count| *count > 0) {
        Some(stuck) => Err(cycle_error(diagram, stuck, message_lines)),
        None => Ok(()),
    }
}

/// Builds the error for a cycle at or before `stuck`, an event that got no timestamps. The error is placed at the
/// cycle's last arrow line.
fn cycle_error(diagram: &EventDiagram, stuck: usize, message_lines: &[u32]) -> ExampleError {
    let events = &diagram.events;
    // Walk backwards through events without timestamps, until an event repeats.
    let mut next_in_cycle = vec![None; events.len()];
    let mut current = stuck;
    loop {
        let Some(earlier) =
            events[current].predecessors().find(|other| events[*other].lamport == 0)
        else {
            unreachable!("an event lacks its timestamps only if a predecessor does");
        };
        let is_repeated = next_in_cycle[earlier].replace(current).is_some();
        current = earlier;
        if is_repeated {
            break;
        }
    }
    let mut cycle = vec![current];
    let mut is_in_cycle = vec![false; events.len()];
    is_in_cycle[current] = true;
    while let Some(next) = next_in_cycle[cycle[cycle.len() - 1]].filter(|next| *next != current) {
        is_in_cycle[next] = true;
        cycle.push(next);
    }
    let is_step = |[from, to]: [usize; 2]| is_in_cycle[from] && next_in_cycle[from] == Some(to);
    let lines =
        diagram.messages.iter().zip(message_lines).filter(|(message, _)| is_step(**message));
    let line = lines.map(|(_, line)| *line).max().unwrap_or(events[current].line);
    let first = (0..cycle.len()).min_by_key(|index| cycle[*index]).unwrap_or_default();
    cycle.rotate_left(first);
    let mut names: Vec<String> =
        cycle.iter().take(MAX_LISTED_EVENTS).map(|event| diagram.name(*event)).collect();
    if cycle.len() > MAX_LISTED_EVENTS {
        names.push("…".to_owned());
    }
    names.push(diagram.name(cycle[0]));
    let cycle = names.join(" → ");
    refusal(line, "", text!("An event cannot happen before itself, but there is a cycle: {cycle}."))
}
