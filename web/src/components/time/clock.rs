//! The virtual clock.

use ringside_lab::Instant;
use ringside_language::{number, text};
use yew::prelude::*;

use ringside_viewer::format;
use ringside_viewer::state::pace::SkippedTime;

/// The time that the clock shows.
#[derive(PartialEq, Properties)]
pub(crate) struct ClockProps {
    /// The virtual time.
    pub(crate) now: Instant,
    /// The time that the automatic pace has passed over last, if any.
    pub(crate) passed: Option<SkippedTime>,
}

/// The virtual time in seconds, to the microsecond, and by how much it has jumped.
#[component]
pub(crate) fn Clock(props: &ClockProps) -> Html {
    let [whole, milli, micro] = format::clock(props.now);
    let jumped = props.passed.map(|passed| {
        let is_under_way = passed.to.is_none().then_some("is-under-way");
        let text =
            text!("{time} skipped", time = format::measured_duration(passed.length(props.now)));
        html! { <b class={classes!("clock-jump", is_under_way)}>{ text }</b> }
    });
    html! {
        <div class="clock">
            <span class="clock-name" aria-hidden="true">
                { jumped.unwrap_or_else(|| html! { { text!("virtual time") } }) }
            </span>
            <span class="clock-face">
                <span>{ whole }</span>{ number(".") }<span class="clock-milli">{ milli }</span>
                <span class="clock-micro">{ micro }</span><span class="clock-unit">{ "s" }</span>
            </span>
        </div>
    }
}
