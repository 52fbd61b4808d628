//! The measured table: for each R and W, whether it meets the SLOs when healthy and under each fault.

use std::rc::Rc;

use ringside_lab::Levels;
use ringside_lab::format::fixed;
use ringside_language::text;
use ringside_planning::compare::{Cell, Column, Place, QuorumChoice, Situation, Verdict};
use ringside_viewer::LayoutMessage;
use ringside_viewer::drawing::scene::Highlight;
use ringside_viewer::views::compare::{CompareFrame, CompareMessage};
use yew::prelude::*;

use super::details::save_markdown;
use crate::runtime::{Runtime, use_runtime};
use crate::views::picture::RowHighlight;

#[derive(PartialEq, Properties)]
pub(super) struct MeasuredTableProps {
    pub(super) frame: Rc<CompareFrame>,
    pub(super) highlight: Highlight,
}

/// The table. Where it is narrow, the styles show one fault's column, and the buttons that choose it.
#[component]
pub(super) fn MeasuredTable(MeasuredTableProps { frame, highlight }: &MeasuredTableProps) -> Html {
    let runtime = use_runtime();
    let chosen = use_state(|| Situation::Node);
    let table = &frame.table;
    let highlight =
        RowHighlight::new(highlight, table.choices().into_iter().map(QuorumChoice::label));
    let faults = &table.columns()[1..];
    let shown = if faults.iter().any(|column| column.situation == *chosen) {
        *chosen
    } else {
        Situation::Node
    };
    let fault_button = |column: &Column| {
        let chosen = chosen.setter();
        let situation = column.situation;
        html! {
            <button type="button" aria-pressed={(situation == shown).to_string()} onclick={move |_| chosen.set(situation)}>
                { column.title() }
            </button>
        }
    };
    let heading = |column: &Column| {
        let is_ticked = frame.survival.includes(column.situation);
        let onchange = runtime.send_callback(LayoutMessage::Survive(column.situation, !is_ticked));
        html! {
            <th scope="col" class={(column.situation != shown).then_some("is-other")}>
                <label><input type="checkbox" checked={is_ticked} {onchange} />{ column.title() }</label>
                <small>{ table.subject(column) }</small>
            </th>
        }
    };
    html! {
        <div class="measured">
            <small class="measured-conditions">{ table.describe_conditions(frame.survival) }</small>
            <div class="view-tools measured-faults">{ for faults.iter().map(fault_button) }</div>
            <table aria-label={text!("Choices of N, R and W")} aria-busy={frame.percent.is_some().to_string()}>
                { highlight.caption() }
                <thead>
                    <tr>
                        <th scope="col">{ format!("N {}", table.present().quorum.n()) }<small>{ text!("read / write") }</small></th>
                        <th scope="col" class="is-other">{ text!("Reads" in "narrow column") }<small>{ text!("median") }</small></th>
                        <th scope="col">{ text!("Reads" in "narrow column") }<small>{ "p99" }</small></th>
                        <th scope="col">{ text!("Writes" in "narrow column") }<small>{ text!("median") }</small></th>
                        <th scope="col">{ table.columns()[0].title() }</th>
                        { for faults.iter().map(heading) }
                    </tr>
                </thead>
                <tbody>{ for table.choices().into_iter().map(|choice| row(&runtime, frame, choice, shown, &highlight)) }</tbody>
            </table>
            <p>
                <small>{ table.describe_traffic() }</small>
                if let Some(percent) = frame.percent {
                    <label><progress max="100" value={percent.to_string()} />{ text!("{number}%", number = fixed(percent, 1)) }</label>
                } else if runtime.model().embedding.is_none() {
                    <button type="button" class="link" onclick={save_markdown(&runtime, frame)}>
                        { text!("Save the table") }
                    </button>
                }
            </p>
        </div>
    }
}

fn row(
    runtime: &Runtime,
    frame: &CompareFrame,
    choice: QuorumChoice,
    shown: Situation,
    highlight: &RowHighlight,
) -> Html {
    let name = choice.label();
    let table = &frame.table;
    let is_present = choice == table.present();
    let is_best = frame.answer.as_ref().is_some_and(|answer| answer.recommended == Some(choice));
    let [read_median, waits @ ..] =
        table.cell(choice, Situation::Healthy).map_or_default(Cell::waits);
    let cell = |column: &Column| {
        let situation = column.situation;
        let other = (![Situation::Healthy, shown].contains(&situation)).then_some("is-other");
        let Some(cell) = table.cell(choice, situation) else {
            return html! { <td class={other}>{ "…" }</td> };
        };
        let is_miss = cell.verdict == Verdict::Misses && frame.survival.includes(situation);
        html! {
            <td class={classes!(other, is_miss.then_some("is-miss"))}>
                <button type="button" title={text!("Watch this run")}
                    aria-label={(cell.verdict == Verdict::Meets).then(|| cell.lines().join(", ").replace('✓', text!("meets the SLOs")))}
                    onclick={runtime.send_callback(highlight.click(&name, CompareMessage::Watch(Place { choice, situation })))}>
                    { for cell.lines().into_iter().map(|line| html! { <span>{ line }{ " " }</span> }) }
                </button>
            </td>
        }
    };
    html! {
        <tr aria-current={is_present.then_some("true")} class={classes!(is_best.then_some("is-best"), highlight.class(&name))}>
            <th scope="row">
                <button type="button" title={text!("Use {choice}", choice = choice.label())} onclick={runtime.send_callback(highlight.click(&name, choice.command()))}>
                    { choice.label() }{ " " }
                    if is_present { <small>{ text!("now") }{ " " }</small> }
                    if choice.levels == Levels::default() { <small class="measured-levels">{ choice.name() }</small> }
                </button>
                { highlight.note(&name) }
            </th>
            <td class="measured-wait is-other">{ read_median }</td>
            { for waits.map(|wait| html! { <td class="measured-wait">{ wait }</td> }) }
            { for table.columns().iter().map(cell) }
        </tr>
    }
}
