//! Sequences of messages, compared with what the simulator carries.

use ringside_lab::messages::related_operations;
use ringside_lab::pace::is_under_way;
use ringside_lab::timeline::Timeline;
use ringside_lab::{
    Anomaly, BuiltIn, Contents, EntryKind, Focus, Instant, Lab, Operation, RequestId,
};

fn open(name: &str) -> Timeline {
    let scenario = BuiltIn::find(name).expect("it is built in").scenario().expect("it is right");
    Timeline::new(Lab::open(scenario).expect("it can be opened"))
}

/// Runs until the next operation begins.
fn next_operation(timeline: &mut Timeline) -> RequestId {
    loop {
        let written = timeline.lab().entries_written();
        let has_time_left =
            timeline.now().since(Instant::ZERO) <= timeline.lab().scenario().duration;
        assert!(has_time_left && timeline.step(), "the run has no further operation");
        let begun = timeline.lab().journal(written..u64::MAX).find_map(|entry| match entry.kind {
            EntryKind::Invoked { request, .. } => Some(request),
            _ => None,
        });
        if let Some(request) = begun {
            return request;
        }
    }
}

#[test]
fn a_sequence_foresees_each_message_with_its_contents() {
    for name in ["healthy", "latency-alone", "partition", "hints", "lecture-cart"] {
        let mut timeline = open(name);
        for round in 0..5 {
            if timeline.lab().workload().on {
                timeline.advance_to(timeline.now().max(Instant::from_us(round * 2_000_000)));
            }
            let request = next_operation(&mut timeline);
            let digest = timeline.lab().digest();
            let foreseen = timeline.messages(&[request]);
            assert_eq!(timeline.lab().digest(), digest, "the run does not move");
            while is_under_way(timeline.lab(), request) {
                let flights = timeline.lab().cluster().in_flight_with_contents(None);
                for (flight, contents, _) in
                    flights.filter(|(flight, ..)| flight.request == request)
                {
                    let is_drawn = foreseen.messages.iter().any(|arrow| {
                        let is_unread = arrow.contents == Contents::Other;
                        (arrow.from, arrow.to, arrow.sent) == (flight.from, flight.to, flight.sent)
                            && (arrow.contents == contents || is_unread)
                    });
                    assert!(
                        is_drawn,
                        "{name}: {flight:?} with {contents:?} is not in {foreseen:#?}"
                    );
                }
                timeline.step();
            }
            let afterwards = timeline.messages(&[request]);
            assert!(foreseen.messages.starts_with(&afterwards.messages), "{name}");
            assert_eq!(foreseen.operations[0].outcome, afterwards.operations[0].outcome, "{name}");
        }
    }
}

#[test]
fn a_stale_read_comes_with_the_write_that_it_missed() {
    let mut timeline = open("latency-alone");
    let read = loop {
        let request = next_operation(&mut timeline);
        while timeline.lab().cluster().deadline(request).is_some() {
            timeline.step();
        }
        let operation =
            timeline.lab().frame(&Focus { key: None, operation: Some(request) }).operation;
        let is_stale = |anomaly: &Anomaly| matches!(anomaly, Anomaly::Stale { .. });
        if let Some(read) = operation.filter(|operation| operation.anomalies.iter().any(is_stale)) {
            break read;
        }
    };
    let related = related_operations(timeline.lab(), &read);
    let sequence = timeline.messages(&related);
    // If the read also returned siblings, their writes are shown too, before the write that it missed.
    let write = sequence
        .operations
        .iter()
        .rfind(|operation| operation.operation == Operation::Put)
        .expect("a write");
    assert_eq!(write.key, read.key);
    assert!(write.outcome.as_ref().is_some_and(|outcome| outcome.ok && outcome.at <= read.invoked));
    let returned = read.outcome.expect("it has ended").versions;
    assert!(returned.iter().all(|version| version.value != write.value));
}
