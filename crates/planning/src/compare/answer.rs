//! The answer of a table: the best choice with its price, or what stands in the way.

use ringside_lab::format::list;
use ringside_lab::ring::Caption;
use ringside_language::text;

use super::cell::share_text;
use super::{Cell, Column, Harm, QuorumChoice, Situation, Survival, Table, Verdict};

/// The factor by which a median wait must change to be named. A smaller change may be chance.
const NAMED_CHANGE: f64 = 1.15;

/// The answer to "which R and W?".
#[derive(Clone, Debug, PartialEq)]
pub struct Answer {
    /// The choice with the shortest mean wait among those that meet the SLOs. It has W = 1 only if no other qualifies.
    pub recommended: Option<QuorumChoice>,
    /// The answer in words.
    pub caption: Caption,
}

/// A choice with its cells in the columns that count. The first is the healthy cluster.
struct Candidate<'a> {
    choice: QuorumChoice,
    cells: Vec<(&'a Column, &'a Cell)>,
}

impl Candidate<'_> {
    fn healthy(&self) -> &Cell {
        self.cells[0].1
    }

    fn wait_ms(&self) -> f64 {
        self.healthy().mean_wait_ms.unwrap_or(f64::INFINITY)
    }

    fn verdict(&self) -> Verdict {
        self.cells.iter().map(|(_, cell)| cell.verdict).fold(Verdict::Meets, Verdict::max)
    }

    /// Returns the index of the first column with the worst verdict.
    fn weak_point(&self) -> usize {
        self.cells.iter().take_while(|(_, cell)| cell.verdict != self.verdict()).count()
    }

    /// Describes that column: `2% stale with a node down`.
    fn describe_weak_point(&self) -> String {
        let (column, cell) = self.cells[self.weak_point()];
        format!("{} {}", list(&cell.lines()), column.phrase())
    }

    /// Returns how many answers R and W lie from two majorities.
    fn distance_from_majority(&self) -> u16 {
        let quorum = self.choice.quorum;
        let majority = quorum.n() / 2 + 1;
        quorum.r().abs_diff(majority) + quorum.w().abs_diff(majority)
    }
}

impl Table {
    /// Returns the answer, or `None` until the columns that count are complete.
    pub fn answer(&self, survival: Survival) -> Option<Answer> {
        let columns = || self.columns().iter().filter(|column| survival.includes(column.situation));
        let candidate = |choice| {
            let cells =
                columns().map(|column| Some((column, self.cell(choice, column.situation)?)));
            Some(Candidate { choice, cells: cells.collect::<Option<_>>()? })
        };
        let candidates: Vec<Candidate<'_>> =
            self.choices().into_iter().map(candidate).collect::<Option<_>>()?;
        let quickest = |least_w: u16| {
            candidates
                .iter()
                .filter(|row| row.verdict() == Verdict::Meets && row.choice.quorum.w() >= least_w)
                .min_by(|one, other| one.wait_ms().total_cmp(&other.wait_ms()))
        };
        let Some(best) = quickest(2).or_else(|| quickest(1)) else {
            return Some(Answer { recommended: None, caption: describe_obstacle(&candidates)? });
        };
        let choice = best.choice.label();
        let faults: Vec<&str> = columns().skip(1).map(Column::phrase).collect();
        let is_only = candidates.iter().filter(|row| row.verdict() != Verdict::Misses).count() == 1;
        let headline = match (is_only, faults.is_empty()) {
            (true, true) => text!("Only {choice} meets your SLOs."),
            (true, false) => {
                text!("Only {choice} meets your SLOs, also {faults}.", faults = list(&faults))
            }
            (false, true) => text!("{choice} is the best choice for your SLOs."),
            (false, false) => text!(
                "{choice} is the best choice for your SLOs, also {faults}.",
                faults = list(&faults)
            ),
        };
        let mut sentences = describe_change(&candidate(self.present())?, best);
        if best.choice.quorum.w() == 1 {
            sentences.push(text!("With W = 1, one lost disk can lose a write.").to_owned());
        } else if quickest(1)?.choice != best.choice {
            sentences.push(
                text!("W = 1 is quicker, but one lost disk can then lose a write.").to_owned(),
            );
        }
        Some(Answer {
            recommended: Some(best.choice),
            caption: Caption::new(headline, sentences.join(" ")),
        })
    }
}

/// Lists what the best choice gains and costs, compared with the present one.
fn describe_change(present: &Candidate<'_>, best: &Candidate<'_>) -> Vec<String> {
    if present.choice == best.choice {
        return vec![text!("It is in use now.").to_owned()];
    }
    let [old, new] = [present, best].map(Candidate::healthy);
    let [from, to] = [old, new].map(|cell| share_text(cell.phases[0].stale_share()));
    let mut sentences = Vec::new();
    if old.misses(Harm::StaleReads) && new.never_stale {
        sentences.push(text!("Stale reads would fall from {from} to none."));
    } else if old.misses(Harm::StaleReads) {
        sentences.push(text!("Stale reads would fall from {from} to {to}."));
    } else if present.verdict() == Verdict::Misses {
        sentences.push(text!("It would avoid this: {miss}.", miss = present.describe_weak_point()));
    }
    if old.never_stale && !new.never_stale {
        sentences.push(text!("Reads could then be stale.").to_owned());
    }
    let differ = |one: Option<f64>, other: Option<f64>| {
        one.zip(other).is_some_and(|(one, other)| one.max(other) > NAMED_CHANGE * one.min(other))
    };
    let [old_read, old_write] = old.waits();
    let [new_read, new_write] = new.waits();
    if differ(old.read_median_ms, new.read_median_ms) && old_read != new_read {
        sentences.push(text!("Reads would wait {new_read} instead of {old_read}."));
    }
    if differ(old.write_median_ms, new.write_median_ms) && old_write != new_write {
        sentences.push(text!("Writes would wait {new_write} instead of {old_write}."));
    }
    sentences
}

/// Says why no choice can be recommended, from the one that comes closest.
fn describe_obstacle(candidates: &[Candidate<'_>]) -> Option<Caption> {
    let closest = candidates.iter().min_by_key(|row| {
        (row.verdict(), row.cells.len() - row.weak_point(), row.distance_from_majority())
    })?;
    let index = closest.weak_point();
    let (column, cell) = closest.cells[index];
    let choice = closest.choice.label();
    if closest.verdict() != Verdict::Misses {
        let detail = if closest.verdict() == Verdict::TooClose {
            text!("{choice} is too close to a limit {situation}.", situation = column.phrase())
        } else {
            text!("The runs of {choice} had too few requests to test such strict limits.")
        };
        return Some(Caption::new(text!("No choice is known to meet your SLOs."), detail));
    }
    let mut detail = format!("{choice}: {}.", list(&cell.lines()));
    if index == 0 {
        return Some(Caption::new(text!("No choice meets your SLOs, even when healthy."), detail));
    }
    let is_stale_or_failing = |row: &Candidate<'_>| {
        [Harm::StaleReads, Harm::StalenessAge, Harm::FailedRequests]
            .into_iter()
            .any(|harm| row.cells[index].1.misses(harm))
    };
    let available = candidates.iter().filter(|row| {
        row.cells[index].1.phases.iter().all(|phase| phase.failed_reads + phase.failed_writes == 0)
    });
    if column.situation == Situation::Partition && candidates.iter().all(is_stale_or_failing) {
        text!("Each choice fails requests or returns stale reads. That is the CAP theorem.")
            .clone_into(&mut detail);
    } else if cell.misses(Harm::FailedRequests)
        && let Some(other) = available.min_by_key(|row| row.distance_from_majority())
    {
        let trade = text!(
            "{choice}: none fail, but {miss}.",
            choice = other.choice.label(),
            miss = other.describe_weak_point()
        );
        detail = format!("{detail} {trade}");
    }
    let situation = column.phrase();
    Some(Caption::new(text!("No choice keeps meeting your SLOs {situation}."), detail))
}
