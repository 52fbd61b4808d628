//! The caption of "One write".

use ringside_lab::faults::{Fault, Impact};
use ringside_lab::format::{capitalised, wait};
use ringside_lab::views::ring::Caption;
use ringside_lab::views::staleness::one_write::{Fate, OneWrite, Read, Route};
use ringside_lab::{ClientId, Endpoint, Instant, Lab, NodeId, Person, RequestId};
use ringside_language::text;

use crate::state::mechanism::Mechanism;
use crate::state::offer::Offer;
use crate::views::staleness::{Finding, name_nodes};

pub(crate) fn client_name(request: RequestId) -> String {
    Person::of(ClientId::of(request)).map_or(text!("client").to_owned(), Person::name)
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
    let of_window = describe_fate(lab, write);
    let (Some(read), Some([_, closed])) =
        (write.read.as_ref().filter(|read| read.values.is_some()), write.window())
    else {
        return of_window;
    };
    let is_inside = read.began < closed || write.fate == Fate::Open;
    let [with, without] = [true, false].map(|has_write| answers(write, read, has_write));
    let (headline, reason) = match read.age {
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
    let time = write.window().map(|[ok, closed]| wait(closed.since(ok))).unwrap_or_default();
    let holders = write.lanes.iter().filter(|lane| lane.at(write.until).has_write);
    let holders: Vec<NodeId> = holders.map(|lane| lane.node).collect();
    let caption = match write.fate {
        Fate::Open => {
            let (obstacle, offer) = describe_obstacle(lab, write, &holders).unwrap_or_default();
            return Finding {
                caption: Caption::new(text!("The window has been open for {time}."), obstacle),
                offer,
            };
        }
        Fate::Pending => Caption::new(
            text!("The write has no ok yet."),
            text!("A window opens if the ok comes before all replicas have it."),
        ),
        Fate::Failed => Caption::new(
            text!("The write failed, so it has no window."),
            if holders.is_empty() {
                text!("No replica has it.").to_owned()
            } else {
                text!("It stays on {nodes} all the same.", nodes = name_nodes(&holders))
            },
        ),
        Fate::Lost(_) => Caption::new(text!("The write was lost {time} after its ok."), ""),
        Fate::Converged(at) if Some(at) == write.ended => Caption::new(
            text!("This write has no inconsistency window."),
            text!("All replicas had it before the ok."),
        ),
        Fate::Converged(at) => {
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
