//! Jumps between marks and between runs.

use std::rc::Rc;

use ringside_lab::timeline::MarkKind;
use ringside_language::text;
use ringside_viewer::state::timeline_position::{MarkCounts, RunName};
use ringside_viewer::{TimeMessage, format};
use yew::prelude::*;

use super::ticks::symbol;
use crate::components::widgets::{Choice, Picture, Select, icon};
use crate::runtime::use_runtime;

/// The marks and runs to choose from.
#[derive(PartialEq, Properties)]
pub(crate) struct MarkJumpsProps {
    /// The marks of the run.
    pub(crate) ticks: Rc<MarkCounts>,
    /// The kind of mark to jump to; `None` for any.
    pub(crate) kind: Option<MarkKind>,
    /// The run and its forks.
    pub(crate) runs: Rc<Vec<RunName>>,
    /// The index of the shown one.
    pub(crate) shown: usize,
}

/// The value of the choice that stands for marks of any kind.
const ANY: &str = "any";

/// Buttons to the previous and the next mark of a selected kind and, once there are forks, the choice of a
/// run.
#[component]
pub(crate) fn MarkJumps(props: &MarkJumpsProps) -> Html {
    let runtime = use_runtime();
    let MarkJumpsProps { ticks, kind, runs, shown } = props;
    let kind = *kind;
    let jump = |forward: bool| {
        let runtime = runtime.clone();
        runtime.send_callback(if forward {
            TimeMessage::ToNextMark
        } else {
            TimeMessage::ToPreviousMark
        })
    };
    let on_kind = use_callback(runtime.clone(), |value: String, runtime| {
        let kind = MarkKind::ALL.into_iter().find(|kind| kind.name() == value);
        runtime.send(TimeMessage::SetMarkKind(kind));
    });
    let on_run = use_callback(runtime.clone(), |value: String, runtime| {
        if let Ok(index) = value.parse() {
            runtime.send(TimeMessage::SwitchBranch(index));
        }
    });
    let none = ticks.total(kind) == 0;
    let value = kind.map_or(ANY, MarkKind::name);
    html! {
        <section class="mark-jumps" aria-labelledby="mark-jumps-heading">
            <h2 id="mark-jumps-heading" class="visually-hidden">{ text!("Marks and runs") }</h2>
            <button type="button" class="icon-button" aria-label={text!("Previous mark")}
                title={text!("Previous mark (Shift and \u{2190})")} disabled={none} onclick={jump(false)}>
                { icon(Picture::Earlier) }
            </button>
            <Select label={text!("Mark")} choices={kinds(ticks)} {value} on_choose={on_kind} />
            <button type="button" class="icon-button" aria-label={text!("Next mark")}
                title={text!("Next mark (Shift and \u{2192})")} disabled={none} onclick={jump(true)}>
                { icon(Picture::Later) }
            </button>
            if runs.len() > 1 {
                <Select label={text!("Run")} choices={names(runs)} value={shown.to_string()} on_choose={on_run} />
            }
        </section>
    }
}

/// Lists the kinds of marks, each with its shape and its count.
fn kinds(ticks: &MarkCounts) -> Vec<Choice> {
    let choice = |kind: MarkKind| {
        let count = format::thousands(ticks.total(Some(kind)));
        let text = format!("{} {} ({count})", symbol(kind), format::capitalised(kind.name()));
        Choice::new(kind.name(), text)
    };
    let count = format::thousands(ticks.total(None));
    let any = Choice::new(ANY, text!("Any mark ({count})"));
    [any].into_iter().chain(MarkKind::ALL.map(choice)).collect()
}

fn names(runs: &[RunName]) -> Vec<Choice> {
    let runs = runs.iter().enumerate();
    runs.map(|(index, name)| Choice::new(index.to_string(), name.long())).collect()
}
