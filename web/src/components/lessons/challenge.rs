//! The challenge of a lesson, with the verdict that a teacher's command would give.

use std::rc::Rc;

use ringside_lab::{Command, NodeId};
use ringside_language::{text, translated};
use ringside_teaching::lesson::{Grading, Judged};
use yew::prelude::*;

use super::panel::{NEXT_ID, Taught};
use crate::components::export::copy_link;
use crate::components::widgets::{Picture, icon};
use crate::engine::{Engine, use_run};
use crate::state::Action;
use crate::state::layout::SidePanel;
use ringside_viewer::format;

/// The lesson.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) lesson: Taught,
    /// The node that would join next.
    pub(super) newcomer: NodeId,
}

/// The task and its criteria. The run is judged before its link is copied.
#[component]
pub(super) fn Challenge(props: &Props) -> Html {
    let engine = use_run();
    let Taught(lesson) = &props.lesson;
    use_effect_with((engine.clone(), props.lesson.clone()), |(engine, Taught(lesson))| {
        engine.hold_to(Some(lesson.clone()));
        let engine = engine.clone();
        move || engine.hold_to(None)
    });
    let grade = use_state(|| None::<Rc<Result<Grading, String>>>);
    let judge = |copies: bool| {
        let (engine, lesson, grade) = (engine.clone(), lesson.clone(), grade.setter());
        Callback::from(move |_: MouseEvent| {
            let (grade, copying) = (grade.clone(), copies.then(|| engine.clone()));
            let on_grade = Callback::from(move |it: Rc<Result<Grading, String>>| {
                grade.set(Some(it));
                copying.iter().for_each(|engine| copy_link(engine.clone()));
            });
            engine.judge(&lesson, on_grade);
        })
    };
    let text = &lesson.text;
    html! {
        <div class="lesson-body">
            <p>{ translated(text.get("challenge")) }</p>
            <div class="run-buttons">{ tools(&engine, &lesson.challenge.allowed, props.newcomer) }</div>
            if grade.is_none() {
                <ul class="lesson-goals">
                    { for lesson.challenge.goals.iter().map(|goal| html! {
                        <li>{ translated(text.get(&goal.id)) }</li>
                    }) }
                </ul>
                <p class="lesson-hint">
                    { text!("The run is judged by its first {length}, and then stands still.",
                        length = lesson.challenge.lasts) }
                </p>
            }
            <div role="status">{ grade.as_deref().map(verdict) }</div>
            <div class="lesson-buttons">
                <button type="button" id={NEXT_ID} class="primary" onclick={judge(false)}>
                    { text!("Check this run") }
                </button>
                <button type="button" onclick={judge(true)}>{ text!("Check and copy the link") }</button>
            </div>
        </div>
    }
}

/// Renders the ways to the allowed commands that the main view lacks.
fn tools(engine: &Engine, allowed: &[String], newcomer: NodeId) -> Html {
    let has = |names: &[&str]| allowed.iter().any(|it| names.contains(&it.as_str()));
    let panel = |panel: SidePanel| {
        html! {
            <button type="button" onclick={engine.sends(Action::ShowPanel(Some(panel)))}>{ panel.title() }{ "\u{a0}\u{2026}" }</button>
        }
    };
    html! {
        <>
            if has(&["join"]) {
                <button type="button" onclick={engine.on(move |engine| engine.act(Command::Join(newcomer)))}>
                    { text!("Join {nodes}", nodes = newcomer) }
                </button>
            }
            if has(&["leave", "remove", "clock", "slow"]) {
                { panel(SidePanel::Faults) }
            }
            if has(&["settings", "coordinator"]) {
                { panel(SidePanel::Mechanisms) }
            }
        </>
    }
}

fn verdict(grade: &Result<Grading, String>) -> Html {
    let grading = match grade {
        Ok(grading) => grading,
        Err(reason) => return html! { <p class="lesson-verdict">{ reason }</p> },
    };
    let words = match grading.failed() {
        None => text!("Solved: all criteria are met.").to_owned(),
        Some(failed) => {
            text!("Not yet: a criterion fails at {moment}.", moment = format::moment(failed.at))
        }
    };
    html! {
        <>
            <p class="lesson-verdict">{ words }</p>
            <ul class="lesson-judged">{ for grading.judged.iter().map(criterion) }</ul>
            <p class="lesson-hint">{ grading.score.clone() }</p>
        </>
    }
}

fn criterion(judged: &Judged) -> Html {
    let (picture, class, word) = if judged.met {
        (Picture::Fine, "is-met", text!("met: "))
    } else {
        (Picture::Warning, "is-failed", text!("not met: "))
    };
    html! {
        <li {class}>
            { icon(picture) }
            <span><span class="visually-hidden">{ word }</span>{ translated(&judged.words) }</span>
        </li>
    }
}
