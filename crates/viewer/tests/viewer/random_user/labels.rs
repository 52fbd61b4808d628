//! The properties about the labels around the picture: the people, the counts and the times. They read the words on the screen,
//! and look them up in the journal.

use ringside_lab::format::share_beside_limit;
use ringside_lab::story::Picture;
use ringside_lab::views::staleness::Limits;
use ringside_lab::{
    Anomaly, ClientId, Entry, EntryKind, Event, Instant, Intervention, Lab, Operation, Outcome,
    Person, RequestId, Response,
};
use ringside_viewer::ViewModel;
use ringside_viewer::state::view::ViewKind;

use super::captions::{parts, without_key_name};
use crate::harness::Tab;

pub(super) fn check_labels(tab: &Tab) {
    let model = tab.model();
    let lab = tab.viewer.lab();
    each_label_is_a_request_or_knowledge(&model, lab);
    if model.layout.view() == ViewKind::Ring
        && model.layout.picture_of(ViewKind::Ring) == Picture::OneKey
        && model.has_picture()
    {
        each_time_is_that_of_the_journal(tab, &model, lab);
    }
}

fn is_journal_whole(lab: &Lab) -> bool {
    lab.journal(0..u64::MAX).next().is_none_or(|first| first.number == 0)
}

fn entries_of(lab: &Lab, request: RequestId) -> impl DoubleEndedIterator<Item = &Entry> {
    lab.journal(0..u64::MAX).filter(move |entry| entry.kind.request() == Some(request))
}

fn end_of(lab: &Lab, request: RequestId) -> Option<(Instant, &Outcome)> {
    entries_of(lab, request).find_map(|entry| match &entry.kind {
        EntryKind::Returned { outcome, .. } => Some((entry.at, outcome)),
        _ => None,
    })
}

fn each_label_is_a_request_or_knowledge(model: &ViewModel, lab: &Lab) {
    let shown_key = lab.key(&model.form.key);
    for label in model.snapshot.ring.people.iter().filter(|label| !label.verb.is_empty()) {
        let client = label.person.client();
        if label.verb == "knows" {
            assert!(!lab.cluster().client_context(&shown_key, client).is_empty(), "{label:?}");
            continue;
        }
        let last = lab.journal(0..u64::MAX).rev().find_map(|entry| match &entry.kind {
            EntryKind::Invoked { request, operation, key, value, .. }
                if ClientId::of(*request) == client && *key == shown_key =>
            {
                Some((*request, *operation, value))
            }
            _ => None,
        });
        let Some((request, operation, value)) = last else {
            assert!(!is_journal_whole(lab), "{label:?} is no request");
            continue;
        };
        let shown: Vec<&str> = label.values.iter().flatten().map(String::as_str).collect();
        let has_own_value = shown.iter().copied().eq(value.iter().map(ringside_lab::Value::as_str));
        let is_true = match end_of(lab, request).map(|(_, outcome)| outcome) {
            None => label.verb.ends_with('s') && has_own_value,
            Some(Outcome::Answered(Response::Found { siblings, .. })) => {
                matches!(&*label.verb, "read" | "read nothing")
                    && siblings.values().map(ringside_lab::Value::as_str).eq(shown)
            }
            Some(Outcome::Answered(Response::Stored { .. })) => {
                has_own_value
                    && if operation == Operation::Put {
                        label.verb == "wrote"
                    } else {
                        label.verb.ends_with("ed")
                    }
            }
            Some(Outcome::Silence) => label.verb == "got no answer",
            Some(_) => label.verb == "got an error",
        };
        assert!(is_true, "{label:?} is not her last request");
    }
}

/// Whether a text such as `84 ms` is the time between two moments, as exactly as it says.
fn is_time(text: &str, from: Instant, to: Instant) -> bool {
    let ms = to.since(from).as_ms();
    let (number, unit) = text.split_once(' ').expect("a time has a unit");
    let number: f64 = number.parse().expect("a number");
    match unit {
        "ms" => (number - ms).abs() <= 0.5,
        "s" => (number * 1e3 - ms).abs() <= 5.0,
        _ => (number / 1e3 - ms).abs() < 1e-6,
    }
}

fn each_time_is_that_of_the_journal(tab: &Tab, model: &ViewModel, lab: &Lab) {
    let Some(answer) = &model.snapshot.ring.answer else { return };
    let Some(Entry { at: sent, number, kind: EntryKind::Invoked { operation, .. } }) =
        entries_of(lab, answer.request).next()
    else {
        return;
    };
    let ended = end_of(lab, answer.request).map_or(model.snapshot.frame.now, |(at, _)| at);
    let is_vote = |voter: &str, time: &str| {
        entries_of(lab, answer.request).any(|entry| {
            let EntryKind::Node {
                event:
                    Event::Acknowledged { from, .. }
                    | Event::Answered { from, .. }
                    | Event::DigestAnswered { from, .. }
                    | Event::Ignored { from, .. },
                ..
            } = entry.kind
            else {
                return false;
            };
            from.to_string() == voter && is_time(time, *sent, entry.at)
        })
    };
    let previous = lab.journal(0..*number).rev().find_map(|entry| match entry.kind {
        EntryKind::Invoked { request, operation: other, .. }
            if ClientId::of(request) == ClientId::of(answer.request)
                && (other == Operation::Get) == (*operation == Operation::Get) =>
        {
            Some(entry.at).zip(end_of(lab, request).map(|(at, _)| at).filter(|at| at <= sent))
        }
        _ => None,
    });
    let scene = tab.scene();
    let texts: Vec<&str> =
        scene.texts().map(|(text, _)| &*text.content).filter(|text| *text != "#").collect();
    for pair in texts.windows(2) {
        let text = pair[1];
        let is_true = if let Some([time]) =
            ["waited *", "waiting: *", "after *"].iter().find_map(|form| parts(text, form))
        {
            is_time(time, *sent, ended)
        } else if let Some([time, _]) = parts(text, "last time *, with *")
            .or(parts(text, "* = *: *").map(|[_, size, time]| [time, size]))
        {
            previous.map_or(!is_journal_whole(lab), |(from, to)| is_time(time, from, to))
        } else if text.strip_suffix(" ms").is_some_and(|number| number.parse::<u32>().is_ok()) {
            // The time of a vote follows the voter's name.
            let follows_node = lab.cluster().nodes().any(|node| node.id.to_string() == pair[0]);
            if follows_node { is_vote(pair[0], text) } else { is_time(text, *sent, ended) }
        } else {
            true
        };
        assert!(is_true, "{text} is not in the journal: {texts:?}");
    }
    if let Some([who, time]) = parts(
        &without_key_name(&model.snapshot.ring.caption, &model.snapshot.frame, true).headline,
        "*’s write succeeds after *.",
    ) {
        assert!(
            answer.person.map(Person::name).as_deref() == Some(who) && is_time(time, *sent, ended),
            "{time}"
        );
    }
}

/// Checks the line of the Staleness tile against a count from the journal, over the scope that the line names.
pub(super) fn staleness_line(line: &str, lab: &Lab) -> Option<bool> {
    let (scope, figure) = line.split_once(": ")?;
    let is_own = scope.starts_with("your reads");
    let start = if is_own {
        let change = lab.interventions().rev().find_map(|entry| match entry.kind {
            EntryKind::Intervention(
                Intervention::Quorum(quorum) | Intervention::Levels { quorum, .. },
            ) => Some((entry.number, quorum)),
            _ => None,
        });
        let since = change
            .map(|(_, quorum)| format!(" since N{} R{} W{}", quorum.n(), quorum.r(), quorum.w()));
        assert_eq!(scope, format!("your reads{}", since.unwrap_or_default()));
        change.map_or(0, |(number, _)| number)
    } else {
        let from = lab.traffic_phase()?.from;
        let [_, seconds] = parts(scope, "*since * s")?;
        assert!((seconds.parse::<f64>().ok()? * 1e3 - from.as_ms()).abs() <= 50.1, "{scope}");
        first_entry(lab, from)
    };
    // A request that fails in a phase of traffic may have begun before it.
    let reach = lab.scenario().network.client_timeout;
    let is_too_late = |first: &Entry| {
        first.number > start
            || (!is_own
                && first.number > 0
                && lab.traffic_phase().is_some_and(|phase| first.at + reach >= phase.from))
    };
    if lab.journal(0..u64::MAX).next().is_some_and(is_too_late) {
        // The journal has forgotten the beginning. Another test compares long phases with a whole journal.
        return Some(
            is_own
                || lab.traffic_phase().is_some_and(|phase| {
                    is_figure(
                        Limits::of(lab),
                        figure,
                        [phase.stale, phase.reads],
                        [phase.failed, phase.requests],
                    )
                }),
        );
    }
    let mut begun = Vec::new();
    let mut stale_reads = [0, 0];
    let mut failures = [if is_own { 0 } else { failures_across_changes(lab, start) }; 2];
    for entry in lab.journal(start..u64::MAX) {
        match &entry.kind {
            // A figure of traffic covers the requests that ended before the traffic did.
            EntryKind::Intervention(_)
                if !is_own && !lab.workload().on && entry.at == lab.phases().last()?.from =>
            {
                break;
            }
            EntryKind::Invoked { request, .. } => begun.push(*request),
            EntryKind::Returned { request, outcome }
                if (is_own && ClientId::of(*request).is_user())
                    || (!is_own && begun.contains(request)) =>
            {
                failures = [failures[0] + u64::from(!outcome.is_ok()), failures[1] + 1];
                if matches!(outcome, Outcome::Answered(Response::Found { .. })) {
                    let is_stale = lab
                        .anomalies(*request)
                        .iter()
                        .any(|anomaly| matches!(anomaly, Anomaly::Stale { .. }));
                    stale_reads = [stale_reads[0] + u64::from(is_stale), stale_reads[1] + 1];
                }
            }
            _ => {}
        }
    }
    Some(is_figure(Limits::of(lab), figure, stale_reads, failures))
}

/// Returns the number of the entry that began the phase at a time.
fn first_entry(lab: &Lab, from: Instant) -> u64 {
    lab.interventions()
        .find(|entry| entry.at == from && from > Instant::ZERO)
        .map_or(0, |entry| entry.number)
}

/// Counts the failures that straddle a change, and belong to the phase that began with the entry `start`.
fn failures_across_changes(lab: &Lab, start: u64) -> u64 {
    let phases = lab.phases();
    let starts: Vec<u64> = phases.iter().map(|phase| first_entry(lab, phase.from)).collect();
    let mut begun = Vec::new();
    let mut count = 0;
    for entry in lab.journal(0..u64::MAX) {
        let present = starts.iter().rposition(|start| *start <= entry.number).unwrap_or(0);
        match &entry.kind {
            EntryKind::Invoked { request, .. } => begun.push((*request, present)),
            EntryKind::Returned { request, outcome } if !outcome.is_ok() => {
                let first = begun
                    .iter()
                    .rfind(|(other, _)| other == request)
                    .map_or(present, |(_, first)| *first);
                let owner = (first..=present).rev().max_by_key(|index| phases[*index].faults);
                count +=
                    u64::from(first < present && owner.is_some_and(|owner| starts[owner] == start));
            }
            _ => {}
        }
    }
    count
}

fn is_figure(
    limits: Limits,
    figure: &str,
    [stale, reads]: [u64; 2],
    [failed, requests]: [u64; 2],
) -> bool {
    let of_stale = format!("{} stale", share_beside_limit(stale, reads, limits.stale_share));
    let of_failed = format!("{} fail", share_beside_limit(failed, requests, limits.failed_share));
    figure == format!("{stale} of {reads} stale")
        || (figure == of_stale && (stale == 0 || failed == 0))
        || (figure == of_failed && stale == 0)
        || figure == format!("{of_stale}, {of_failed}")
        || (figure == "none answered" && reads == 0)
}
