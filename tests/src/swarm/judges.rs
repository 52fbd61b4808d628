//! The laws of the judges: whoever judges a guarantee says the same or does not know, and what a run breaks was not
//! promised.

use ringside_lab::checker::sessions::{self, Guarantee, Judgement};
use ringside_lab::checker::{Datum, read};
use ringside_lab::export::Transcript;
use ringside_lab::promises::{Finding, Invariant, InvariantStatus};
use ringside_lab::{Entry, Instant, Lab};

/// The exported history of a run, which a judge of its own reads.
#[derive(Debug)]
pub struct Judges {
    transcript: Transcript,
    history: Vec<u8>,
}

impl Judges {
    /// Begins with a run that was just opened.
    pub fn new(lab: &Lab) -> Self {
        Self { transcript: Transcript::new(lab), history: Vec::new() }
    }

    /// Takes note of a journal entry.
    pub fn observe(&mut self, entry: &Entry) {
        self.transcript.take(entry, &mut self.history).expect("memory takes everything");
    }

    /// Checks the laws at the present moment of the run.
    ///
    /// # Errors
    ///
    /// If one is broken; the text names the guarantee and the judges.
    pub fn check(&self, lab: &mut Lab) -> Result<(), String> {
        let invariants = lab.invariants_of_all_keys();
        self.check_agreement(lab, &invariants)?;
        check_promises(lab, &invariants)
    }

    fn check_agreement(&self, lab: &Lab, invariants: &[InvariantStatus]) -> Result<(), String> {
        // Without a successful operation there is nothing to judge.
        let Ok(record) = read(&self.history) else { return Ok(()) };
        let checked = sessions::check_with_siblings(&record.history, &Datum::Nil, Datum::as_list);
        let counted = lab.measured().sessions;
        let guarantees = [
            (Guarantee::ReadYourWrites, Invariant::ReadYourWrites, Some(counted.read_your_writes)),
            (Guarantee::MonotonicReads, Invariant::MonotonicReads, Some(counted.monotonic_reads)),
            (Guarantee::MonotonicWrites, Invariant::MonotonicWrites, None),
            (Guarantee::WritesFollowReads, Invariant::WritesFollowReads, None),
        ];
        for (guarantee, invariant, violations) in guarantees {
            let status = invariants.iter().find(|it| it.invariant == invariant);
            let verdicts = [
                ("the counters", violations.map(|count| count == 0)),
                ("the invariants", status.and_then(|it| is_kept(&it.finding))),
                ("the check of the history", checked.is_kept(guarantee)),
            ];
            let who = |says: bool| verdicts.iter().find(|it| it.1 == Some(says)).map(|it| it.0);
            if let (Some(kept), Some(broken)) = (who(true), who(false)) {
                let why = match (checked.of(guarantee), status.map(|it| &it.finding)) {
                    (Judgement::Broken(witness), _) => format!(": {}", witness.why),
                    (_, Some(Finding::Broken(it))) => format!(" at {}: {}", it.at, it.why),
                    _ => String::new(),
                };
                let name = guarantee.name();
                return Err(format!(
                    "{name}: {kept} say that it holds, {broken} that it does not{why}"
                ));
            }
        }
        Ok(())
    }
}

const fn is_kept(finding: &Finding) -> Option<bool> {
    match finding {
        Finding::Holds => Some(true),
        Finding::Broken(_) => Some(false),
        Finding::Differs { .. } | Finding::Unknown(_) => None,
    }
}

/// Checks that no invariant was promised all the time from the beginning of the operation that broke it.
fn check_promises(lab: &mut Lab, invariants: &[InvariantStatus]) -> Result<(), String> {
    let link = lab.link();
    let longest = lab.scenario().network.client_timeout.as_us();
    for status in invariants {
        let Finding::Broken(evidence) = &status.finding else { continue };
        let at = evidence.at.as_us();
        let moments = [longest, longest / 2, longest / 4, 1, 0]
            .map(|before| at.saturating_sub(before).max(1));
        let (mut again, _) = Lab::open_link(&link).map_err(|error| error.to_string())?;
        let is_promised = moments.into_iter().all(|moment| {
            again.advance_to(Instant::from_us(moment));
            let then = again.invariants_of_all_keys();
            let then = then.iter().find(|it| it.invariant == status.invariant);
            then.is_none_or(|it| it.exception.is_none())
        });
        if is_promised {
            let (name, why) = (status.invariant.name(), &evidence.why);
            return Err(format!(
                "{name}: it was promised until it broke at {}: {why}",
                evidence.at
            ));
        }
    }
    Ok(())
}
