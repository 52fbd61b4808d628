//! Causal memory: chooses the write that each read returns, and then finds an order for each process.

use ringside_sorted::{SortedSet, sort_by_key};

use super::problem::{Problem, Source};
use super::{Cause, Explanation, SearchResult, find_explanation};
use crate::register::limits::SearchBudget;

/// Decides a history whose reads have these sure sources. If a value was written several times, each choice is tried.
pub(super) fn decide(
    problem: &Problem,
    mut sources: Vec<Option<Source>>,
    budget: &mut SearchBudget,
) -> SearchResult<Vec<Explanation>> {
    let mut open = Vec::new();
    for (read, step) in problem.steps.iter().enumerate() {
        if step.reads.is_some() && sources[read].is_none() {
            let mut choices: Vec<Source> = problem.possible_sources(read).collect();
            budget.spend(choices.len())?;
            // The likeliest source is the latest one that began before the read ended.
            sort_by_key(&mut choices, |choice| match choice {
                Source::Write(write) => step.returned.wrapping_sub(problem.steps[*write].invoked),
                Source::Initial => step.returned,
            });
            open.push((read, choices));
        }
    }
    let unconstrained = explain_each(problem, &sources, budget)?;
    if open.is_empty() || unconstrained.is_err() {
        return Ok(unconstrained);
    }
    for (read, choices) in &open {
        sources[*read] = Some(choices[0]);
    }
    if let Ok(explanations) = explain_each(problem, &sources, budget)? {
        return Ok(Ok(explanations));
    }
    for (read, _) in &open {
        sources[*read] = None;
    }
    // The index of the choice for each of the first reads. A choice that fails rules out all that would follow it.
    let mut chosen = vec![0];
    while let Some(&choice) = chosen.last() {
        let (read, choices) = &open[chosen.len() - 1];
        sources[*read] = choices.get(choice).copied();
        if sources[*read].is_none() {
            chosen.pop();
        } else if let Ok(explanations) = explain_each(problem, &sources, budget)? {
            if chosen.len() == open.len() {
                return Ok(Ok(explanations));
            }
            chosen.push(0);
            continue;
        }
        if let Some(choice) = chosen.last_mut() {
            *choice += 1;
        }
    }
    Ok(Err(Cause::NoOrder))
}

fn explain_each(
    problem: &Problem,
    sources: &[Option<Source>],
    budget: &mut SearchBudget,
) -> SearchResult<Vec<Explanation>> {
    let readers = SortedSet::from_unsorted(
        problem.steps.iter().filter(|step| step.reads.is_some()).map(|step| step.process),
    );
    let mut explanations = Vec::new();
    for process in readers {
        match find_explanation(problem, sources, Some(process), budget)? {
            Ok(explanation) => explanations.push(explanation),
            Err(cause) => return Ok(Err(cause)),
        }
    }
    Ok(Ok(explanations))
}
