//! The app's traffic goes on during an outage.

use ringside_lab::{Command, Duration};
use ringside_test_size::one_in;

use crate::harness::{A, B};
use crate::staleness::with_traffic;

#[test]
fn nearly_all_writes_are_sent_at_every_w_and_under_every_fault() {
    let faults = [
        None,
        Some(Command::Crash(A)),
        Some(Command::Wipe(A)),
        Some(Command::Pause(A)),
        Some(Command::Isolate(A)),
        Some(Command::Partition(vec![A, B])),
        Some(Command::Slow { node: B, by: Duration::from_secs(1) }),
        Some(Command::Loss(1.0)),
        Some(Command::Chaos(1.0)),
    ];
    let tab = with_traffic();
    let cases = [3, 2, 1].into_iter().flat_map(|w| faults.iter().map(move |fault| (w, fault)));
    for (w, fault) in one_in(5, cases) {
        let mut lab = tab.viewer.lab().clone();
        for command in [Command::Quorum { n: 3, r: 1, w }].iter().chain(fault) {
            lab.command(command.clone()).expect("it is possible");
        }
        lab.advance_to(lab.now() + Duration::from_secs(20));
        let report = lab.summary().report();
        let sent = report.writes.ok + report.writes.failed;
        let skipped = report.skipped_writes;
        assert!(sent > 850 && skipped * 97 <= sent * 3, "W {w}, {fault:?}: {sent}, {skipped}");
        assert!(fault.is_some() || lab.measured().conflicts.reads == 0, "siblings at W {w}");
    }
}
