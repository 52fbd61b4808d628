//! The transport: steps and reset, the speed, and the clock.

use ringside_lab::Instant;
use ringside_language::text;
use ringside_viewer::TimeMessage;
use ringside_viewer::state::pace::{Pace, SkippedTime};
use ringside_viewer::state::speed::SpeedChoice;
use ringside_viewer::state::time::Stride;
use yew::prelude::*;

use super::clock::Clock;
use super::speed_control::SpeedControl;
use crate::components::widgets::{Choice, Picture, Select, icon};
use crate::runtime::use_runtime;

/// The state of time.
#[derive(PartialEq, Properties)]
pub(crate) struct TransportProps {
    /// The chosen speed.
    pub(crate) speed: SpeedChoice,
    /// Whether the run keeps up with it.
    pub(crate) pace: Pace,
    /// The time that the automatic pace has passed over last, if any.
    pub(crate) passed: Option<SkippedTime>,
    /// The unit of a step.
    pub(crate) stride: Stride,
    /// The virtual time.
    pub(crate) now: Instant,
}

/// The buttons back, forward and reset, the speed and the clock. None of them ever moves.
#[component]
pub(crate) fn Transport(props: &TransportProps) -> Html {
    let runtime = use_runtime();
    let TransportProps { speed, pace, stride, now, .. } = props;
    let stride = *stride;
    let on_step = |forward: bool| {
        runtime.send_callback(if forward {
            TimeMessage::StepForward(stride)
        } else {
            TimeMessage::StepBack(stride)
        })
    };
    let on_stride = use_callback(runtime.clone(), |value: String, runtime| {
        let stride = Stride::ALL.into_iter().find(|stride| stride.name() == value);
        runtime.send(TimeMessage::SetStride(stride.unwrap_or_default()));
    });
    let on_speed = use_callback(runtime.clone(), |speed, runtime| {
        runtime.send(TimeMessage::SetSpeed(speed));
    });
    let [back, on] = ways(stride);
    html! {
        <section class="transport" aria-labelledby="transport-heading">
            <h2 id="transport-heading" class="visually-hidden">{ text!("Time") }</h2>
            <div class="transport-buttons">
                <button type="button" title={back} onclick={on_step(false)}>
                    { icon(Picture::Back) }<span>{ text!("Back") }</span>
                </button>
                <button type="button" title={on} onclick={on_step(true)}>
                    { icon(Picture::Step) }<span>{ text!("Forward") }</span>
                </button>
                <Select label={text!("Step by")} choices={strides()} value={stride.name()} on_choose={on_stride} />
            </div>
            <SpeedControl speed={*speed} pace={*pace} on_set={on_speed} />
            <Clock now={*now} passed={props.passed} />
        </section>
    }
}

/// Returns the places to which steps back and on lead.
fn ways(stride: Stride) -> [&'static str; 2] {
    match stride {
        Stride::Event => [text!("To the previous event"), text!("To the next event")],
        Stride::Message => [
            text!("To the previous message of the selected operation"),
            text!("To the next message of the selected operation"),
        ],
        Stride::Operation => {
            [text!("To the previous end of an operation"), text!("To the next end of an operation")]
        }
    }
}

fn strides() -> Vec<Choice> {
    Stride::ALL.map(|stride| Choice::new(stride.name(), stride.describe())).to_vec()
}
