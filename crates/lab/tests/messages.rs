//! Sequences of messages, compared with what the simulator carries.

use ringside_lab::timeline::Timeline;
use ringside_lab::views::messages::{Page, PagePosition, related_operations};
use ringside_lab::{Anomaly, BuiltIn, Focus, Lab};
use ringside_sim::{Contents, EntryKind, MessageKind};
use ringside_store::{Instant, Operation, RequestId};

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
            while timeline.lab().is_under_way(request) {
                let flights = timeline.lab().cluster().in_flight_with_contents(None);
                for (flight, contents, _) in
                    flights.filter(|(flight, ..)| flight.request == request)
                {
                    let is_drawn = foreseen.arrows().any(|arrow| {
                        let is_unread = arrow.contents == Contents::Other;
                        let sent = arrow.sent.map(|(_, at)| at);
                        (arrow.from, arrow.to, sent) == (flight.from, flight.to, Some(flight.sent))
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
            assert!(foreseen.steps.starts_with(&afterwards.steps), "{name}");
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

#[test]
fn the_pages_of_a_run_have_each_message_once_even_where_the_journal_has_forgotten_it() {
    let is_wanted = |kind| kind == MessageKind::Repair || kind == MessageKind::HandOff;
    let end = Instant::from_us(100_000_000);
    let mut timeline = open("chaos");
    let mut expected = Vec::new();
    timeline.lab().clone().advance_with(end, u64::MAX, &mut |entry| {
        if let EntryKind::Delivered { message } | EntryKind::Lost { message, .. } = &entry.kind
            && is_wanted(message.kind)
        {
            expected.push(entry.number);
        }
    });
    timeline.advance_to(end);
    let oldest_entry = timeline.lab().journal(0..u64::MAX).next().expect("an entry").number;
    assert!(expected.len() > 30 && expected[0] < oldest_entry, "{expected:?}, {oldest_entry}");
    let messages = |page: &Page| -> Vec<u64> {
        let steps = page.data.steps.iter().filter(|step| step.arrow().is_some());
        steps.map(|step| step.entry_number).collect()
    };

    let mut page = timeline.message_page(PagePosition::Latest, &is_wanted);
    let mut found = messages(&page);
    while let Some(position) = page.earlier {
        page = timeline.message_page(position, &is_wanted);
        found.splice(..0, messages(&page));
    }
    assert_eq!(found, expected, "backwards");

    let mut found = messages(&page);
    while let Some(position) = page.later {
        page = timeline.message_page(position, &is_wanted);
        found.extend(messages(&page));
    }
    assert_eq!(found, expected, "forwards");
}
