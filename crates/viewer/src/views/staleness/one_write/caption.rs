//! The caption of "One write".

use ringside_lab::faults::{Fault, Impact};
use ringside_lab::format::{capitalised, short_value, wait};
use ringside_lab::views::ring::Caption;
use ringside_lab::views::staleness::one_write::{Loss, OneWrite, Read, Route, WriteFate};
use ringside_lab::{ClientId, Endpoint, Instant, Lab, NodeId, Person, RequestId};
use ringside_language::text;

use crate::state::mechanism::Mechanism;
use crate::state::offer::Offer;
use crate::views::staleness::{Finding, name_nodes};

/// Returns the name of a request's person, or else `role`.
pub(crate) fn client_name(request: RequestId, role: &str) -> String {
    Person::of(ClientId::of(request)).map_or(role.to_owned(), Person::name)
}

/// Names what has brought a write to a replica, unless that was the write's own message.
pub(crate) fn route_name(route: Route, write: RequestId) -> Option<&'static str> {
    Some(match route {
        Route::Write(request) if request == write => return None,
        Route::Write(_) => text!("another request"),
        Route::ReadRepair => text!("read repair"),
        Route::Hint => text!("a hint" in "subject"),
        Route::AntiEntropy => text!("anti-entropy" in "subject"),
        Route::Streaming => text!("streaming"),
    })
}

pub(super) fn finding(lab: &Lab, write: &OneWrite) -> Finding {
    let mut of_window = describe_fate(lab, write);
    // The sentence on a read that missed several writes names the first of them itself.
    let is_named = write.read.as_ref().is_some_and(|read| read.missed.len() > 1)
        && write.window().is_some()
        && !has_quorum_changed(lab, write.began);
    if !write.other_writes.is_empty() && !is_named {
        let sentence = &of_window.caption.headline;
        of_window.caption.headline =
            text!("{write}: {sentence}", write = capitalised(&name_write(write.value.as_deref())));
    }
    let (Some(read), Some([_, closed])) =
        (write.read.as_ref().filter(|read| read.values.is_some()), write.window())
    else {
        return of_window;
    };
    let is_inside = read.began < closed || write.fate == WriteFate::Open;
    let [with, without] = [true, false].map(|has_write| answers(write, read, has_write));
    let (headline, reason) = match read.age {
        Some(age) if read.missed.len() > 1 => {
            let first = name_write(write.value.as_deref());
            (
                describe_misses(read),
                Some(text!(
                    "Its age, {age}, counts from the ok of the first: {first}.",
                    age = wait(age)
                )),
            )
        }
        None if let Some(other) = write.overlapping_write() => {
            let other = name_write(other.value.as_deref());
            let headline = text!("The read overlaps {other}, so either value is fresh.");
            let detail =
                text!("A read must see only the writes that got their ok before it began.");
            return Finding { caption: Caption::new(headline, detail), offer: of_window.offer };
        }
        Some(age) => (
            if is_inside {
                text!(
                    "A stale read: it began {age} after the ok. That is its age.",
                    age = wait(age)
                )
            } else {
                text!("A stale read, although the window had closed.").to_owned()
            },
            (with.is_empty() && !without.is_empty())
                .then(|| text!("It waited only for {nodes}.", nodes = name_nodes(&without))),
        ),
        None if is_inside && !with.is_empty() => (
            text!("The read fell into the window, but it is fresh.").to_owned(),
            Some(text!("The answer of {node} had the write.", node = with[0])),
        ),
        None => return of_window,
    };
    // The guarantee beside the chart is that of the present quorums.
    let reason = if read.age.is_some() && has_quorum_changed(lab, write.began) {
        Some(text!("The quorums have changed since this write.").to_owned())
    } else {
        reason
    };
    let detail: Vec<String> = reason.into_iter().chain([of_window.caption.headline]).collect();
    Finding {
        caption: Caption::new(headline, detail.join(" ")),
        offer: of_window.offer.or(Some(Offer::ShowWindows)),
    }
}

fn name_write(value: Option<&str>) -> String {
    value.map_or_else(
        || text!("the delete").to_owned(),
        |value| text!("the write of {value}", value = short_value(value)),
    )
}

fn describe_misses(read: &Read) -> String {
    let number = read.missed.len();
    let reader = Person::of(ClientId::of(read.request));
    match reader
        .filter(|_| read.missed.iter().all(|write| Person::of(ClientId::of(*write)) == reader))
    {
        Some(person) => {
            text!("A stale read: it missed {number} of {who}’s own writes.", who = person.name())
        }
        None => text!("A stale read: it missed {number} writes."),
    }
}

/// Gives both moments of a lost write: when it could no longer win, and when its last copy went.
fn describe_loss(write: &OneWrite, loss: &Loss) -> Caption {
    let [ok, decided] = write.window().unwrap_or([write.began; 2]);
    let time = wait(decided.since(ok));
    let mut sentences = Vec::new();
    if let Some([Some(value)]) = loss.rival.as_deref() {
        sentences.push(text!("The timestamp of {value} wins.", value = short_value(value)));
    }
    let headline = match loss.last_copy_gone {
        Some(gone) if gone <= decided => text!("The write was lost {time} after its ok."),
        gone => {
            sentences.push(match gone {
                Some(gone) => {
                    text!("The last copy went after {time}.", time = wait(gone.since(ok)))
                }
                None => text!("It is still on {nodes}.", nodes = name_nodes(&loss.holders)),
            });
            text!("The write could no longer win {time} after its ok.")
        }
    };
    Caption::new(headline, sentences.join(" "))
}

fn has_quorum_changed(lab: &Lab, since: Instant) -> bool {
    lab.interventions()
        .rev()
        .take_while(|entry| entry.at > since)
        .any(|entry| entry.kind.changes_quorums())
}

/// Lists the nodes that answered a read with the write, or without it.
fn answers(write: &OneWrite, read: &Read, has_write: bool) -> Vec<NodeId> {
    let matches = |(node, at): &&(NodeId, Instant)| {
        write.lanes.iter().any(|lane| lane.node == *node && lane.at(*at).has_write == has_write)
    };
    read.answers.iter().filter(matches).map(|(node, _)| *node).collect()
}

fn describe_fate(lab: &Lab, write: &OneWrite) -> Finding {
    let time = write.window().map_or_default(|[ok, closed]| wait(closed.since(ok)));
    let holders = write.lanes.iter().filter(|lane| lane.at(write.until).has_write);
    let holders: Vec<NodeId> = holders.map(|lane| lane.node).collect();
    let caption = match write.fate {
        WriteFate::Open => {
            let (obstacle, offer) = describe_obstacle(lab, write, &holders).unwrap_or_default();
            return Finding {
                caption: Caption::new(text!("The window has been open for {time}."), obstacle),
                offer,
            };
        }
        WriteFate::Pending => Caption::new(
            text!("The write has no ok yet."),
            text!("A window opens if the ok comes before all replicas have it."),
        ),
        WriteFate::Failed => Caption::new(
            text!("The write failed, so it has no window."),
            if holders.is_empty() {
                text!("No replica has it.").to_owned()
            } else {
                text!("It stays on {nodes} all the same.", nodes = name_nodes(&holders))
            },
        ),
        WriteFate::Lost(_) => write.loss.as_ref().map_or_default(|loss| describe_loss(write, loss)),
        WriteFate::Converged(at) if Some(at) == write.ended => Caption::new(
            text!("This write has no inconsistency window."),
            text!("All replicas had it before the ok."),
        ),
        WriteFate::Converged(at) => {
            let last = write.lanes.iter().find_map(|lane| {
                let segment = lane.at(at);
                Some((
                    lane.node,
                    segment.route.filter(|_| segment.from == at && segment.is_replica)?,
                ))
            });
            let headline = match last.map(|(node, route)| (node, route_name(route, write.request)))
            {
                Some((_, Some(repair))) => {
                    capitalised(&text!("{repair} closed the window {time} after the ok."))
                }
                Some((node, None)) => {
                    text!("The window closed {time} after the ok, when the write reached {node}.")
                }
                None => text!("The window closed {time} after the ok."),
            };
            Caption::new(headline, text!("From the ok until then, a replica lacked the write."))
        }
    };
    Finding { caption, offer: None }
}

/// Says what keeps the write from the first replica that lacks it.
fn describe_obstacle(
    lab: &Lab,
    write: &OneWrite,
    holders: &[NodeId],
) -> Option<(String, Option<Offer>)> {
    let node = *write.lacking().first()?;
    let is_cut_off = lab
        .sides()
        .iter()
        .any(|side| side.contains(&node) && !holders.iter().any(|holder| side.contains(holder)));
    Some(if lab.faults().nodes_with(Impact::Stops).contains(&node) {
        (
            text!("{node} cannot get the write while it is stopped."),
            lab.faults().holds(Fault::Down(node)).then_some(Offer::Restart(node)),
        )
    } else if is_cut_off {
        (text!("The partition keeps the write from {node}."), Some(Offer::Heal))
    } else if lab
        .in_flight()
        .any(|flight| flight.request == write.request && flight.to == Endpoint::Node(node))
    {
        (text!("The write has not reached {other} yet.", other = node), Some(Offer::PlayOn))
    } else {
        let repair = (!lab.cluster().settings().anti_entropy.on)
            .then_some(Offer::SwitchOn(Mechanism::AntiEntropy));
        (text!("{node} still lacks the write."), repair)
    })
}
