//! The monitor: the oracle and the meters together.

use proptest::prelude::*;
use ringside_staleness::oracle::{Oracle, OracleLimits};
use ringside_staleness::slo::{Slo, Timescale};
use ringside_staleness::{Finding, Monitor};

use crate::toy::Toy;
use crate::toy::world::{first_ring, runs};

fn monitor() -> Monitor<Toy> {
    Monitor::new(first_ring(), OracleLimits::default(), Slo::default(), 60.0)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn results_do_not_depend_on_when_they_are_read(
        run in runs(300), stretch in 1..20_000_u64, looks in prop::collection::vec(any::<u16>(), 300),
    ) {
        let mut quiet = monitor();
        let mut watched = monitor();
        let mut before = 0;
        for ((at, call), look) in run.calls().iter().zip(&looks) {
            let at = at * stretch;
            // Expiry times are stretched as well: then the passing of time alone changes something.
            let call = call.stretched(stretch);
            call.observe_by(at, &mut quiet);
            watched.advance_to(before + (at - before) * u64::from(*look) / u64::from(u16::MAX), |_, _| ());
            call.observe_by(at, &mut watched);
            before = at;
        }
        let end = before + 3_000_000;
        quiet.advance_to(end, |_, _| ());
        watched.advance_to(end, |_, _| ());
        prop_assert_eq!(quiet.measured(end), watched.measured(end));
        prop_assert_eq!(quiet.series(end), watched.series(end));
        prop_assert_eq!(quiet.slo_status(Timescale::Compressed), watched.slo_status(Timescale::Compressed));
        prop_assert_eq!(quiet.curve(), watched.curve());
    }

    #[test]
    fn results_agree_with_the_oracles_findings(run in runs(300)) {
        let mut monitor = monitor();
        let mut oracle = Oracle::<Toy>::new(first_ring(), OracleLimits::default());
        for (at, call) in run.calls() {
            call.observe_by(at, &mut monitor);
            call.make(at, &mut oracle);
        }
        let found: Vec<Finding> = oracle.drain().collect();
        let count = |kind: fn(&Finding) -> bool| found.iter().filter(|finding| kind(finding)).count() as u64;
        let now = run.calls().last().map_or(0, |timed_call| timed_call.0);
        let measured = monitor.measured(now);
        prop_assert_eq!(measured.staleness.reads, count(|finding| matches!(finding, Finding::Read(_))));
        prop_assert_eq!(measured.staleness.stale, count(|finding| matches!(finding, Finding::Read(read) if read.is_stale())));
        prop_assert_eq!(measured.convergence_ms.writes, count(|finding| matches!(finding, Finding::Converged { .. })));
        prop_assert_eq!(measured.convergence_ms.lost, count(|finding| matches!(finding, Finding::Lost { .. })));
        prop_assert_eq!(measured.convergence_ms.pending, oracle.gauges().pending);
        prop_assert_eq!(measured.debt.pairs, oracle.gauges().debt);
        prop_assert_eq!(measured.debt.pairs, measured.debt.accrued - measured.debt.paid - measured.debt.written_off);
        prop_assert_eq!(measured.sessions, oracle.sessions());
        prop_assert_eq!(monitor.gauges(), oracle.gauges());
    }

    /// A maximum covers every moment, not only the ends of seconds: it is never below the present value.
    #[test]
    fn maxima_are_those_of_all_moments(run in runs(200)) {
        let mut monitor = monitor();
        let mut hints = 0;
        let mut backlog = 0;
        for (at, call) in run.calls() {
            call.observe_by(at, &mut monitor);
            let gauges = monitor.gauges();
            (hints, backlog) = (gauges.hints.max(hints), gauges.debt.max(backlog));
            let measured = monitor.measured(at);
            prop_assert_eq!(measured.hint_queue.most, hints);
            prop_assert!(measured.debt.most >= backlog);
        }
    }
}
