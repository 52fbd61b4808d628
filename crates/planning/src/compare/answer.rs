//! The answer of a table: the best choice with its price, or what stands in the way.

use ringside_lab::format::{configured_duration, list, thousands};
use ringside_lab::views::ring::Caption;
use ringside_language::text;
use ringside_store::Operation;
use ringside_store::settings::Ask;

use super::cell::{OneSidedFailures, share_text};
use super::{Cell, Column, Harm, QuorumChoice, Situation, Survival, Table, Verdict};

/// The factor by which a median wait must change to be named. A smaller change may be chance.
const NAMED_CHANGE: f64 = 1.15;

/// The answer to "which R and W?".
#[derive(Clone, Debug, PartialEq)]
pub struct Answer {
    /// The choice with the shortest mean wait among those that meet the SLOs. Those with W = 1 rank lower, and those
    /// whose writes or reads alone fail too often rank last.
    pub recommended: Option<QuorumChoice>,
    /// The answer in words.
    pub caption: Caption,
}

/// A choice with its cells in the columns that count. The first is the healthy cluster.
struct Candidate<'a> {
    choice: QuorumChoice,
    /// Whether the clients' writes can be on only one disk.
    has_one_ack: bool,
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
        format!("{} {}", list(&cell.describe_verdict()), column.phrase())
    }

    /// Returns the first column in which the tick hides failures, with these.
    fn hidden_failures(&self) -> Option<(&Column, OneSidedFailures)> {
        self.cells.iter().find_map(|(column, cell)| Some((*column, cell.hidden_failures?)))
    }

    fn describe_hidden_failures(&self) -> Option<String> {
        let (column, failures) = self.hidden_failures()?;
        let choice = self.choice.label();
        let share = share_text(failures.share);
        let situation = column.phrase();
        Some(if failures.are_writes {
            text!("{choice} meets the SLOs, but {share} of its writes fail {situation}.")
        } else {
            text!("{choice} meets the SLOs, but {share} of its reads fail {situation}.")
        })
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
            let has_one_ack = self.acks_of(choice) == 1;
            Some(Candidate { choice, has_one_ack, cells: cells.collect::<Option<_>>()? })
        };
        let candidates: Vec<Candidate<'_>> =
            self.choices().into_iter().map(candidate).collect::<Option<_>>()?;
        let n = usize::from(self.present().quorum.n());
        let has_every_pair = candidates.len() == n * n && self.scenario().shape().centres == 1;
        let meets = |row: &Candidate<'_>| row.verdict() == Verdict::Meets;
        let Some(best) = best_of(&candidates, meets) else {
            return Some(Answer {
                recommended: None,
                caption: self.describe_obstacle(&candidates, has_every_pair)?,
            });
        };
        let choice = best.choice.label();
        let faults: Vec<&str> = columns().skip(1).map(Column::phrase).collect();
        let is_only = candidates.iter().filter(|row| row.verdict() != Verdict::Misses).count() == 1;
        let claim = match (has_every_pair, is_only) {
            (true, true) => text!("Only {choice} meets your SLOs"),
            (true, false) => text!("{choice} is the best choice for your SLOs"),
            (false, _) => text!("Of these choices, {choice} is best for your SLOs"),
        };
        let headline = if faults.is_empty() {
            format!("{claim}.")
        } else {
            text!("{claim}, also {faults}.", faults = list(&faults))
        };
        let mut sentences = describe_change(&candidate(self.present())?, best);
        sentences.extend(describe_risks(&candidates, best, self.present()));
        if self.scenario().store.uses_fallbacks() && !faults.is_empty() {
            sentences.push(text!("A fallback can make a read stale.").to_owned());
        }
        Some(Answer {
            recommended: Some(best.choice),
            caption: Caption::new(headline, sentences.join(" ")),
        })
    }

    /// Returns the W of the clients' data centre, or else the smallest of all centres.
    fn acks_of(&self, choice: QuorumChoice) -> u16 {
        let scenario = self.scenario();
        let placement = scenario.cluster.placement.as_ref();
        scenario.clients.centre.map_or(choice.quorum.w(), |centre| {
            choice.levels.needed(Operation::Put, choice.quorum, placement, centre).total()
        })
    }
}

/// Returns the quickest of the rows that qualify and have the least risk.
fn best_of<'a>(
    rows: &'a [Candidate<'a>],
    qualifies: impl Fn(&Candidate<'_>) -> bool,
) -> Option<&'a Candidate<'a>> {
    let risk = |row: &Candidate<'_>| (row.hidden_failures().is_some(), row.has_one_ack);
    rows.iter().filter(|row| qualifies(row)).min_by(|one, other| {
        risk(one).cmp(&risk(other)).then(one.wait_ms().total_cmp(&other.wait_ms()))
    })
}

/// Names the risks of the best choice, and those for which a quicker or the present choice has lost.
fn describe_risks(
    rows: &[Candidate<'_>],
    best: &Candidate<'_>,
    present: QuorumChoice,
) -> Vec<String> {
    let qualified = || rows.iter().filter(|row| row.verdict() == Verdict::Meets);
    let quicker = || qualified().filter(|row| row.wait_ms() < best.wait_ms());
    let mut sentences = Vec::new();
    if best.has_one_ack {
        sentences.push(text!("With W = 1, one lost disk can lose a write.").to_owned());
    } else if quicker().any(|row| row.has_one_ack) {
        sentences
            .push(text!("W = 1 is quicker, but one lost disk can then lose a write.").to_owned());
    }
    let in_use = qualified().filter(|row| row.choice == present);
    sentences.extend(
        [best]
            .into_iter()
            .chain(in_use)
            .chain(quicker())
            .find_map(Candidate::describe_hidden_failures),
    );
    sentences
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
    let [old_read, _, old_write] = old.waits();
    let [new_read, _, new_write] = new.waits();
    if differ(old.read_median_ms, new.read_median_ms) && old_read != new_read {
        sentences.push(text!("Reads would wait {new_read} instead of {old_read} (median)."));
    }
    if differ(old.write_median_ms, new.write_median_ms) && old_write != new_write {
        sentences.push(text!("Writes would wait {new_write} instead of {old_write}."));
    }
    sentences
}

impl Table {
    /// Names the mechanism because of which a cell misses, if there is one.
    fn blame_mechanism(&self, situation: Situation, cell: &Cell) -> Option<&'static str> {
        let store = &self.scenario().store;
        let do_only_reads_fail = cell.misses(Harm::FailedRequests)
            && cell.phases.iter().all(|phase| 10 * phase.failed_writes <= phase.failed_reads);
        let has_loss = self.scenario().network.has_loss();
        if store.quorum.ask == Ask::Quorum
            && do_only_reads_fail
            && (has_loss || situation != Situation::Healthy)
        {
            Some(match store.quorum.speculation {
                None if store.gossip.on => {
                    text!(
                        "Reads ask only R replicas, and wait for a silent one. Try speculative reads."
                    )
                }
                None => text!(
                    "Reads ask only R replicas, and wait for a silent one. Try speculative reads and gossip."
                ),
                Some(_) => text!(
                    "Reads ask only R replicas, and one speculative retry is too little or too late."
                ),
            })
        } else {
            (cell.misses(Harm::Convergence) && has_loss && !store.hints.on)
                .then(|| text!("Hinted handoff is off, so no lost write is sent again."))
        }
    }

    /// Says why the choices that miss no SLO have no tick either.
    fn describe_doubt(&self, candidates: &[Candidate<'_>], closest: &Candidate<'_>) -> String {
        let lacks_only_victims =
            |cell: &Cell| cell.verdict == Verdict::Meets || cell.too_many_victims.is_some();
        let has_met = |cell: &Cell| {
            cell.verdict_of_runs() == Verdict::Meets && cell.too_many_victims.is_none()
        };
        let could_get_tick =
            |cell: &Cell| cell.verdict != Verdict::Misses && !cell.longer_outage_may_miss;
        let is_close = |cell: &Cell| cell.verdict == Verdict::TooClose;
        let may_miss_later = |cell: &Cell| cell.longer_outage_may_miss;
        // Finds the best row in which every cell passes `all`, with its first cell that passes `one`.
        let find = |all: &dyn Fn(&Cell) -> bool, one: &dyn Fn(&Cell) -> bool| {
            let row = best_of(candidates, |row| {
                row.cells.iter().all(|(_, cell)| all(cell))
                    && row.cells.iter().any(|(_, cell)| one(cell))
            })?;
            let (column, cell) = *row.cells.iter().find(|(_, cell)| one(cell))?;
            Some((row.choice.label(), column.phrase(), cell))
        };
        let time = configured_duration(self.phase_length());
        if let Some((choice, situation, Cell { too_many_victims: Some(number), .. })) =
            find(&lacks_only_victims, &|cell| cell.too_many_victims.is_some())
        {
            text!(
                "{choice} has too many cases to try {situation}: {number}. Try fewer nodes, or a lower rate."
            )
        } else if let Some((choice, situation, cell)) = find(&could_get_tick, &is_close) {
            match cell.writes_without_loss().filter(|writes| !writes.has_enough_events()) {
                Some(writes) => text!(
                    "{choice} lost no write, but a ✓ under last write wins needs {number} writes. Try a higher rate.",
                    number = thousands(writes.events_needed().round() as u64)
                ),
                None => text!("{choice} is too close to a limit {situation}."),
            }
        } else if let Some((choice, _, cell)) = find(&has_met, &may_miss_later) {
            if cell.has_only_wrong_clocks {
                text!(
                    "{choice} met them for {time}, but with a wrong clock, last write wins can lose writes."
                )
            } else {
                text!(
                    "{choice} met them for {time}, but its reads can be stale, so a longer outage may miss."
                )
            }
        } else {
            text!(
                "The runs of {choice} were too few or too short to test these limits.",
                choice = closest.choice.label()
            )
        }
    }

    /// Says why no choice can be recommended, from the one that comes closest.
    fn describe_obstacle(
        &self,
        candidates: &[Candidate<'_>],
        has_every_pair: bool,
    ) -> Option<Caption> {
        let none = if has_every_pair { text!("No choice") } else { text!("No choice here") };
        if self.cells_that_fit() == 0 {
            return Some(Caption::new(
                text!("This traffic is too heavy to be measured."),
                text!(
                    "A run would not fit into the memory. Lower the rate, the keys or the timeout."
                ),
            ));
        }
        let closest = candidates.iter().min_by_key(|row| {
            (row.verdict(), row.cells.len() - row.weak_point(), row.distance_from_majority())
        })?;
        let index = closest.weak_point();
        let (column, cell) = closest.cells[index];
        let choice = closest.choice.label();
        let majority = candidates.iter().min_by_key(|row| row.distance_from_majority())?;
        let mechanism = majority
            .cells
            .iter()
            .find_map(|(column, cell)| self.blame_mechanism(column.situation, cell));
        let with_mechanism = |detail: String| {
            format!("{detail} {}", mechanism.unwrap_or_default()).trim_end().to_owned()
        };
        if closest.verdict() != Verdict::Misses {
            let detail = self.describe_doubt(candidates, closest);
            return Some(Caption::new(
                text!("No choice is known to meet your SLOs."),
                with_mechanism(detail),
            ));
        }
        let mut detail = with_mechanism(format!("{choice}: {}.", list(&cell.describe_verdict())));
        if index == 0 {
            return Some(Caption::new(text!("{none} meets your SLOs, even when healthy."), detail));
        }
        let is_stale_or_failing = |row: &Candidate<'_>| {
            [Harm::StaleReads, Harm::StalenessAge, Harm::FailedRequests]
                .into_iter()
                .any(|harm| row.cells[index].1.misses(harm))
        };
        let available = candidates.iter().filter(|row| {
            row.cells[index]
                .1
                .phases
                .iter()
                .all(|phase| phase.failed_reads + phase.failed_writes == 0)
        });
        if column.situation == Situation::Partition && candidates.iter().all(is_stale_or_failing) {
            text!("Each choice fails requests or returns stale reads. That is the CAP theorem.")
                .clone_into(&mut detail);
        } else if cell.misses(Harm::FailedRequests)
            && mechanism.is_none()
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
        Some(Caption::new(text!("{none} keeps meeting your SLOs {situation}."), detail))
    }
}
