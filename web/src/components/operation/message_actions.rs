//! The less common actions on a message: duplicate and delay.

use ringside_lab::{Command, Endpoint, InFlight, MessageId};
use ringside_language::text;
use ringside_viewer::format;
use yew::prelude::*;

use crate::components::widgets::{DetentSlider, EXTRA_DELAY, Picture, duration, icon};
use crate::runtime::use_runtime;

/// The initial position of the delay slider.
pub(super) const DEFAULT_DELAY_MS: f64 = 50.0;

/// A message, and the delay that is set for all messages.
#[derive(PartialEq, Properties)]
pub(super) struct MessageActionsProps {
    /// The message.
    pub(super) flight: InFlight,
    /// The message's kind and direction, for the names of the buttons.
    pub(super) name: AttrValue,
    /// The delay, in milliseconds.
    pub(super) delay_ms: f64,
    /// Whether the actions are shown.
    pub(super) open: bool,
    /// Shows or hides the actions.
    pub(super) on_toggle: Callback<MessageId>,
    /// Receives another delay.
    pub(super) on_delay: Callback<f64>,
}

/// The button that shows or hides the less common actions on a message, and these actions.
#[component]
pub(super) fn MessageActions(props: &MessageActionsProps) -> Html {
    let runtime = use_runtime();
    let MessageActionsProps { flight, name, open, .. } = props;
    let id = flight.id;
    let between_nodes = matches!((flight.from, flight.to), (Endpoint::Node(_), Endpoint::Node(_)));
    let duplicates = if between_nodes {
        text!("Sends a duplicate after it")
    } else {
        text!("Requests and replies are never duplicated")
    };
    let act = |command: Command| runtime.send_callback(command.clone());
    let by = duration(props.delay_ms);
    html! {
        <>
            <button type="button" class="icon-button" aria-label={text!("More for {name}")}
                title={text!("Duplicate or delay it")} aria-expanded={open.to_string()}
                onclick={props.on_toggle.reform(move |_| id)}>
                { icon(Picture::More) }
            </button>
            if *open {
                <div class="flight-more">
                    <button type="button" aria-label={text!("Duplicate {name}")} title={duplicates}
                        disabled={!between_nodes} onclick={act(Command::Duplicate(id))}>
                        { text!("Duplicate") }
                    </button>
                    <button type="button" aria-label={text!("Delay {name} by {time}", time = format::configured_duration(by))}
                        title={text!("It arrives this much later")}
                        onclick={act(Command::Delay { message: id, by })}>
                        { text!("Delay" in "button") }
                    </button>
                    <DetentSlider label={text!("by")} scale={&EXTRA_DELAY} value={props.delay_ms}
                        on_set={props.on_delay.clone()} />
                </div>
            }
        </>
    }
}
