//! The outcome of an operation that is in progress: the time that is left for it.

use ringside_lab::frame::OperationDeadline;
use ringside_lab::{Endpoint, Instant};
use ringside_language::text;
use yew::prelude::*;

use ringside_viewer::format;

/// The time limit of the operation.
#[derive(PartialEq, Properties)]
pub(super) struct InProgressProps {
    /// The next time limit, or `None` once the client has its answer.
    pub(super) time_limit: Option<OperationDeadline>,
    /// The virtual time.
    pub(super) now: Instant,
    /// Whether time runs.
    pub(super) playing: bool,
}

/// The time that is left before the coordinator or the client gives up, and what to press while time is paused.
#[component]
pub(super) fn InProgress(props: &InProgressProps) -> Html {
    let InProgressProps { time_limit, now, playing } = props;
    let part = time_limit.map_or(0.0, |limit| {
        limit.at.since(*now).as_us() as f64 / limit.timeout.as_us().max(1) as f64
    });
    html! {
        <p class="outcome is-open">
            <span class="outcome-text">
                { text!("in progress") }
                if let Some(limit) = time_limit {
                    { format!(": {}", left(limit, *now)) }
                    <span class="time-left" style={format!("--part:{part:.3}")} />
                }
                if !playing {
                    <b class="outcome-paused">{ text!("Time is paused: click Play or Step.") }</b>
                }
            </span>
        </p>
    }
}

/// Describes the time that is left: `320 ms left of the 500 ms that A waits`.
fn left(limit: &OperationDeadline, now: Instant) -> String {
    let who = match limit.waiter {
        Endpoint::Node(node) => node.to_string(),
        Endpoint::Client(_) => text!("the client").to_owned(),
    };
    let left = format::measured_duration(limit.at.since(now));
    let span = format::configured_duration(limit.timeout);
    text!("{left} left of {who}\u{2019}s timeout of {span}")
}

#[cfg(test)]
mod tests {
    use ringside_lab::{Duration, NodeId};

    use super::*;

    #[test]
    fn the_time_that_is_left_names_who_waits() {
        let at = Instant::from_us(1_500_000);
        let timeout = Duration::from_ms(500);
        let limit = OperationDeadline { waiter: Endpoint::Node(NodeId(0)), at, timeout };
        let text = left(&limit, Instant::from_us(1_180_000));
        assert_eq!(text, "320 ms left of A\u{2019}s timeout of 500 ms");
    }
}
