//! The task of an incident: the complaint, the diagnosis and the goals.

use ringside_language::{text, translated};
use ringside_teaching::lesson::{Cause, Guess, Lesson};
use ringside_viewer::modes::incident::screen::IncidentScreen;
use ringside_viewer::modes::lesson::{IncidentMessage, LessonMessage};
use ringside_viewer::{SelectionMessage, ViewModel};
use yew::prelude::*;

use super::{goal, tools};
use crate::runtime::Runtime;
use crate::views::picture::{Tool, buttons};

pub(super) fn complaint(lesson: &Lesson) -> Html {
    html! {
        <>
            <blockquote>{ translated(lesson.text.get("challenge")) }</blockquote>
            <details open=true>
                <summary>{ text!("Recent changes") }</summary>
                <ul>{ for lesson.text.list("change").map(|change| html! { <li>{ translated(change) }</li> }) }</ul>
            </details>
        </>
    }
}

pub(super) fn task(
    runtime: &Runtime,
    model: &ViewModel,
    lesson: &Lesson,
    screen: &IncidentScreen,
) -> Option<Html> {
    let standings = &model.snapshot.lesson.as_ref()?.goals;
    let goals = lesson.challenge.as_ref()?.goals.iter().enumerate().map(|(index, own)| {
        let standing = standings.get(index).cloned().unwrap_or_default();
        let description = translated(lesson.text.get(&own.description_key));
        goal(description, standing.is_met, standing.shortfall.as_deref())
    });
    let nodes = model.snapshot.members.iter().map(|&node| {
        Tool::choice(
            &node.to_string(),
            SelectionMessage::InspectNode(node).into(),
            model.selection.inspected == Some(node),
        )
    });
    let is_named = matches!(screen.diagnosis, Some((true, _)));
    let is_done = screen.is_under_control || (screen.is_time_up && is_named);
    Some(html! {
        <>
            <div class="incident-steps">
                <h3>{ text!("1. Name the cause") }</h3>
                <div class="incident-buttons" role="group" aria-label={text!("Log in to")}>
                    <span>{ text!("Log in to") }</span><>{ buttons(runtime, nodes.collect()) }</>
                </div>
                <>{ screen.node.as_ref().map(|login| tools::login(runtime, login, &model.selection.key, screen.is_time_up)) }</>
                if !is_named { { causes(runtime, model) } }
                <p class="incident-verdict" role="status">{ screen.diagnosis.as_ref().map(|(_, answer)| answer.clone()) }</p>
                <h3>{ text!("2. End the incident") }</h3>
                if let Some(reason) = lesson.text.find("rollback").filter(|_| is_named) { <p>{ translated(reason) }</p> }
                <ul class="incident-goals" aria-label={text!("The goals so far")}>{ for goals }</ul>
                <fieldset disabled={screen.is_time_up} aria-label={text!("Tools")}>{ tools::tools(runtime, &model.snapshot.frame, screen.node.as_ref()) }</fieldset>
                { for lesson.text.list("hint").zip(1_u32..).map(|(hint, number)| html! {
                    <details name="tool"><summary>{ text!("Hint {number}") }</summary>{ translated(hint) }</details>
                }) }
            </div>
            <div class="incident-buttons incident-time">
                <button type="button" class={(!is_done).then_some("primary")} disabled={screen.is_time_up}
                    onclick={runtime.send_callback(LessonMessage::Next)}>{ text!("Let 10 s pass") }</button>
                <button type="button" class={if is_done { "primary" } else { "link" }}
                    onclick={runtime.send_callback(LessonMessage::Incident(IncidentMessage::Review))}>
                    { if is_done { text!("Review") } else { text!("End and review") } }
                </button>
                <span>{ &screen.time }</span>
            </div>
        </>
    })
}

/// Renders the causes, for the node that the student has logged in to.
fn causes(runtime: &Runtime, model: &ViewModel) -> Html {
    let Some(node) = model.selection.inspected else {
        return html! { <p>{ text!("Choose a node to examine it, and to say what is wrong.") }</p> };
    };
    let choice = |cause| {
        let guess = Guess { cause, node };
        Tool::action(
            guess.describe(),
            Some(LessonMessage::Incident(IncidentMessage::Diagnose(guess)).into()),
        )
    };
    html! { <div class="incident-causes" role="group" aria-label={text!("Causes")}>{ buttons(runtime, Cause::ALL.map(choice).into()) }</div> }
}
