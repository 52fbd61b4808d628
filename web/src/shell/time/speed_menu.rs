//! The menu beside the clock: the speed of virtual time, and single steps.

use ringside_language::text;
use ringside_viewer::state::pace::Pace;
use ringside_viewer::state::speed::{Speed, SpeedChoice};
use ringside_viewer::{Shortcut, TimeMessage, ViewModel, format};
use yew::prelude::*;

use crate::runtime::Runtime;

/// The element id of the menu.
const SPEED_MENU: &str = "speed-menu";

/// Renders the button "Speed" and its menu. The button also shows the speed, unless that is the default.
pub(super) fn speed_menu(runtime: &Runtime, model: &ViewModel) -> Html {
    let speed = model.speed;
    let fixed = |fixed| SpeedChoice { is_automatic: false, fixed, ..speed };
    let automatic = SpeedChoice { fixed: speed.fixed, ..SpeedChoice::default() };
    let entry = |label: &'static str, choice: SpeedChoice, is_chosen: bool| {
        html! {
            <button type="button" popovertarget={SPEED_MENU} popovertargetaction="hide" aria-pressed={is_chosen.to_string()}
                onclick={runtime.send_callback(TimeMessage::SetSpeed(choice))}>{ label }</button>
        }
    };
    let button = |label: &'static str, shortcut: Shortcut| {
        html! { <button type="button" onclick={runtime.send_callback(shortcut)}>{ label }</button> }
    };
    let ratio = speed.fixed_speed().map(Speed::ratio);
    html! {
        <>
            <button type="button" class="line-speed" popovertarget={SPEED_MENU}>
                { text!("Speed") }
                if speed != automatic {
                    { " " }<small>{ speed.label() }</small>
                }
            </button>
            <div id={SPEED_MENU} class="menu" popover="auto" role="group" aria-label={text!("Speed")}>
                { entry(text!("Automatic"), automatic, speed.is_automatic) }
                { entry(text!("Slow motion"), fixed(Speed::DEFAULT), ratio.is_some_and(|ratio| ratio < 1.0)) }
                { entry(text!("Real time"), fixed(Speed::REAL_TIME), speed == fixed(Speed::REAL_TIME)) }
                { entry(text!("Time lapse"), fixed(Speed::TIME_LAPSE), ratio.is_some_and(|ratio| ratio > 1.0)) }
                <p>
                    { button(text!("Slower"), Shortcut::Slower) }
                    <output aria-label={text!("Chosen speed")}>{ speed.label() }</output>
                    { button(text!("Faster"), Shortcut::Faster) }
                </p>
                if let (Some(_), Pace::Behind(actual)) = (ratio, model.snapshot.pace) {
                    <small>{ text!("This device reaches only {actual}×.", actual = format::fixed(actual, 1)) }</small>
                }
                <p>
                    { button(text!("Step back"), Shortcut::Step { forward: false }) }
                    { button(text!("Step"), Shortcut::Step { forward: true }) }
                </p>
            </div>
        </>
    }
}
