//! The line of time: Play, a mark for every operation, and the count of old reads.

use std::rc::Rc;

use ringside_lab::slo::READS_FOR_A_RATE;
use ringside_lab::timeline::Column;
use ringside_language::{count, number, text};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::components::widgets::{Picture, icon, value_mark};
use crate::engine::{Engine, use_run};
use crate::format;
use crate::state::layout::SidePanel;
use crate::state::{Action, State};

/// Renders the line of time with its buttons.
pub(crate) fn time_line(engine: &Engine, state: &State) -> Html {
    let (snapshot, stride) = (&state.snapshot, state.time.stride);
    let (picture, word) = if state.playing {
        (Picture::Pause, text!("Pause"))
    } else {
        (Picture::Play, text!("Play"))
    };
    let ((old, reads), quorum) = (snapshot.reads, snapshot.frame.quorum);
    let [whole, milli, micro] = format::clock(snapshot.frame.now);
    let counted = if reads < READS_FOR_A_RATE {
        count!(reads, "{old} of # read", "{old} of # reads")
    } else {
        text!(
            "{share} of {reads}",
            share = format::share_of(old, reads),
            reads = format::thousands(reads)
        )
    };
    html! {
        <footer class="line">
            <button type="button" class="primary play" aria-label={word} title={word}
                onclick={engine.sends(Action::Play(!state.playing))}>{ icon(picture) }</button>
            <button type="button" class="line-step" onclick={engine.on(move |engine| engine.step_by(stride))}>
                { text!("Step") }
            </button>
            <Marks line={snapshot.position.line.clone()} behind={snapshot.position.behind} />
            <p class="line-count">
                if reads > 0 {
                    <b>{ counted }</b>{ " " }
                    <small>{ text!("old with R {r}, W {w}", r = quorum.r(), w = quorum.w()) }</small>
                }
            </p>
            <button type="button" class="line-clock" title={SidePanel::Time.title()}
                onclick={engine.sends(Action::ShowPanel(Some(SidePanel::Time)))}>
                <span class="visually-hidden">{ SidePanel::Time.title() }{ ": " }</span>
                { format::seconds(snapshot.frame.now) }
                if let Some(passed) = snapshot.passed {
                    <small>{ text!("{time} later", time = format::length(passed.length(snapshot.frame.now))) }</small>
                }
            </button>
            <span class="visually-hidden" role="timer" aria-label={text!("Virtual time")}>
                { format!("{whole}{}{milli}{micro} s", number(".")) }
            </span>
            if !state.is_taught() {
                <button type="button" class="line-measure" onclick={engine.on(Engine::measure)}>
                    { if state.lesson.is_some() { text!("Run to the end") } else { text!("Measure 1,000 reads") } }
                </button>
            }
        </footer>
    }
}

#[derive(PartialEq, Properties)]
struct Props {
    line: Rc<Vec<Column>>,
    /// The number of columns that lie behind the present moment.
    behind: usize,
}

/// The marks, under a slider that leads from one to the next.
#[component]
fn Marks(Props { line, behind }: &Props) -> Html {
    let engine = use_run();
    let columns = line.clone();
    let oninput = Callback::from(move |event: InputEvent| {
        let place = event.target_unchecked_into::<HtmlInputElement>().value_as_number() as usize;
        engine.go_to(place.checked_sub(1).and_then(|index| columns.get(index)).cloned());
    });
    let here = behind.checked_sub(1).and_then(|index| line.get(index));
    html! {
        <div class="line-marks">
            <div style={format!("--columns:{};--behind:{behind}", line.len() + 1)}>
                <div class="line-columns" aria-hidden="true">
                    { for line.iter().enumerate().map(|(index, column)| mark(column, index >= *behind)) }
                </div>
                <input type="range" aria-label={text!("Operations")} min="0" max={line.len().to_string()}
                    value={behind.to_string()} {oninput}
                    aria-valuetext={here.map_or_else(|| text!("Start" in "of the run").to_owned(), spoken)} />
            </div>
        </div>
    }
}

fn mark(column: &Column, is_ahead: bool) -> Html {
    let class = match column {
        Column { stale: 1.., .. } => "has-stale",
        Column { failed: 1.., .. } => "has-failure",
        Column { reads: 1.., .. } => "has-read",
        _ => "",
    };
    let style = (column.stale > 0)
        .then(|| format!("--stale:{:.2}", column.stale as f64 / column.reads as f64));
    html! {
        <span key={column.entry} {style}
            class={classes!(class, column.has_fault.then_some("has-fault"), is_ahead.then_some("is-ahead"))}>
            // The last value of many would say nothing.
            if column.writes == 1 && column.events <= 2 {
                { column.value.as_ref().map_or_else(|| icon(Picture::Tombstone), |it| value_mark(it.as_str())) }
            }
            if let Some(quorum) = column.quorum {
                <small>{ format!("R {} W {}", quorum.r(), quorum.w()) }</small>
            }
        </span>
    }
}

fn spoken(column: &Column) -> String {
    let Column { reads, stale, writes, failed, .. } = column;
    text!(
        "{at}. Reads: {reads}, old: {stale}, writes: {writes}, failed: {failed}.",
        at = format::moment(column.at)
    )
}
