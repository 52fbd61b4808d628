//! The control of the speed of virtual time.

use ringside_language::{Label, label, text};
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::components::widgets::{Choice, Segments};
use ringside_viewer::format;
use ringside_viewer::state::pace::Pace;
use ringside_viewer::state::speed::{Speed, SpeedChoice, Tempo};

/// The speed that the control shows.
#[derive(PartialEq, Properties)]
pub(crate) struct SpeedControlProps {
    /// The chosen speed.
    pub(crate) speed: SpeedChoice,
    /// Whether the run keeps up with a fixed one.
    pub(crate) pace: Pace,
    /// Receives another speed.
    pub(crate) on_set: Callback<SpeedChoice>,
}

/// The names of the two kinds of speed.
const AUTOMATIC: Label = label!("Automatic");
const FIXED: Label = label!("Fixed");

/// The choice between the automatic pace and a fixed speed, and a slider with a button at either end that makes
/// either of them faster or slower.
#[component]
pub(crate) fn SpeedControl(props: &SpeedControlProps) -> Html {
    let SpeedControlProps { speed, pace, on_set } = props;
    let speed = *speed;
    let on_kind =
        on_set.reform(move |kind: String| speed.with_automatic(kind == AUTOMATIC.english()));
    let kinds = [AUTOMATIC, FIXED].map(|kind| Choice::new(kind.english(), kind.text())).to_vec();
    let on_input = {
        let on_set = on_set.clone();
        Callback::from(move |event: InputEvent| {
            let input =
                event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
            if let Some(detent) = input.and_then(|input| input.value().parse().ok()) {
                on_set.emit(speed.with_index(detent));
            }
        })
    };
    let (kind, number, last) = if speed.is_automatic {
        (AUTOMATIC, speed.tempo.index(), Tempo::LAST_INDEX)
    } else {
        (FIXED, speed.fixed.index(), Speed::LAST_INDEX)
    };
    let part = f64::from(number) / f64::from(last);
    let [slower, faster] = [false, true].map(|faster| speed.neighbour(faster));
    html! {
        <div class="speed">
            <Segments label={text!("Pace")} choices={kinds} value={kind.english()} on_choose={on_kind} />
            <button type="button" aria-label={text!("Slower")} title={text!("Slower (\u{2212})")}
                disabled={speed == slower} onclick={on_set.reform(move |_| slower)}>{ "\u{2212}" }</button>
            <input type="range" aria-label={text!("Speed")} min="0" max={last.to_string()} step="1"
                value={number.to_string()} aria-valuetext={speed.spoken_label()}
                style={format!("--part:{part}")} oninput={on_input} />
            <button type="button" aria-label={text!("Faster")} title={text!("Faster (+)")}
                disabled={speed == faster} onclick={on_set.reform(move |_| faster)}>{ "+" }</button>
            <p class="speed-text">
                <span class="speed-chosen">{ speed.label() }</span>
                <span class="speed-note">{ note(speed, *pace) }</span>
            </p>
        </div>
    }
}

/// Describes the speed, or the actual one if the run does not keep up.
fn note(speed: SpeedChoice, pace: Pace) -> String {
    let Some(speed) = speed.fixed_speed() else {
        return text!("slows down for key events").to_owned();
    };
    match pace {
        Pace::Behind(ratio) => {
            text!(
                "running at {actual} of {chosen}",
                actual = rounded(ratio),
                chosen = speed.label()
            )
        }
        Pace::Full if speed.ratio() < 1.0 => text!("slow motion").to_owned(),
        Pace::Full if speed.ratio() > 1.0 => text!("time lapse").to_owned(),
        Pace::Full => text!("real time").to_owned(),
    }
}

/// Writes a ratio with two significant digits.
fn rounded(ratio: f64) -> String {
    let decimals = match ratio {
        10.0.. => 0,
        1.0..10.0 => 1,
        _ => 2,
    };
    format::fixed(ratio, decimals)
}
