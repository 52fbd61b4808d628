//! The strip under N, R and W: the replicas that have the write, and those that answer the read.

use ringside_lab::copies::{CopiesFrame, CopyFrame};
use ringside_language::text;
use yew::prelude::*;

use ringside_viewer::format;

/// The maximum number of replicas whose names fit.
const NAMED: usize = 10;

/// Renders the marks of the ring as two rows, and for screen readers as a sentence.
pub(super) fn seats(frame: &CopiesFrame) -> Html {
    let copies = &frame.copies;
    let names = |has: fn(&CopyFrame) -> bool| {
        let nodes: Vec<_> = copies.iter().filter(|it| has(it)).map(|it| it.node).collect();
        if nodes.is_empty() { text!("none").to_owned() } else { format::first_few(&nodes, NAMED) }
    };
    let (read, written, shared) =
        (names(|it| it.is_read), names(|it| it.is_written), names(CopyFrame::is_shared));
    let words = if frame.is_forecast {
        text!("At worst, R: {read}. W: {written}. In both: {shared}.")
    } else {
        text!("R: {read}. W: {written}. In both: {shared}.")
    };
    let row = |letter: &'static str, class: &'static str, has: fn(&CopyFrame) -> bool| {
        let seat = |it: &CopyFrame| {
            html! {
                <i class={classes!(has(it).then_some(class), it.stands_in_for.map(|_| "is-stand-in"))} />
            }
        };
        html! { <div><b>{ letter }</b>{ for copies.iter().map(seat) }</div> }
    };
    html! {
        <div class={classes!("seats", frame.is_forecast.then_some("is-forecast"))} role="img"
            aria-label={words.clone()} title={words}>
            if copies.len() <= NAMED {
                <div><b />{ for copies.iter().map(|it| html! { <span>{ it.node.to_string() }</span> }) }</div>
            }
            { row("R", "is-read", |it| it.is_read) }
            { row("W", "is-written", |it| it.is_written) }
        </div>
    }
}
