//! The review of an incident.

use ringside_language::{text, translated};
use ringside_teaching::lesson::Lesson;
use ringside_viewer::features::lessons::{IncidentMessage, LessonFrame, LessonMessage};
use ringside_viewer::features::navigation::RunMessage;
use ringside_viewer::pictures::postmortem::Postmortem;
use yew::prelude::*;

use super::goal;
use crate::runtime::Runtime;

pub(super) fn review(
    runtime: &Runtime,
    lesson: &Lesson,
    frame: &LessonFrame,
    postmortem: &Postmortem,
) -> Option<Html> {
    let (challenge, diagnosis) = lesson.incident()?;
    let (next, open_next) = frame.way_on.clone()?;
    let Postmortem { grading, evidence, steps, remarks, still_open } = postmortem;
    let paragraph = |key| lesson.text.find(key).map(|text| html! { <p>{ translated(text) }</p> });
    let is_solved = grading.passed();
    let failures = grading.verdicts.iter().filter(|verdict| !verdict.met);
    let best = challenge
        .score
        .zip(challenge.best)
        .map(|(figure, best)| text!("The best known is {best}.", best = figure.format(Some(best))));
    Some(html! {
        <>
            <div class="incident-steps" tabindex="0" role="group" aria-label={text!("Review")}>
                if !is_solved {
                    <h3>{ text!("Not met") }</h3>
                    <ul class="incident-goals">{ for failures.map(|verdict| goal(&verdict.description, false, verdict.reached.as_deref())) }</ul>
                }
                <h3>{ text!("What happened") }</h3>
                { paragraph("review") }
                <h3>{ text!("Still open") }</h3>
                { items(still_open) }
                <h3>{ text!("What you did") }</h3>
                { items(steps) }
                { for remarks.iter().map(|remark| html! { <p class="incident-verdict">{ remark }</p> }) }
                <h3>{ text!("The evidence when you took over") }</h3>
                { paragraph("evidence") }
                <ul class="incident-items">{ for evidence.iter().map(|(figure, decides)| html! {
                    <li>if *decides { <mark>{ figure }</mark> } else { { figure } }</li>
                }) }</ul>
                { paragraph("decoy") }
                <h3>{ text!("The tempting fix") }</h3>
                { paragraph("tempting") }
                if let Some(prevention) = paragraph("prevention") {
                    <h3>{ text!("Prevention") }</h3>{ prevention }
                }
                if let Some(difference) = paragraph("cassandra") {
                    <h3>{ text!("In a real store") }</h3>{ difference }
                }
                <h3>{ text!("Score of the whole run") }</h3>
                <p>{ grading.score.clone() }{ ". " }{ best }</p>
                if let Some(address) = &diagnosis.report {
                    <h3>{ text!("It has happened") }</h3>
                    <a href={address.clone()} target="_blank" rel="noopener noreferrer">
                        { text!("A public report, on {site}", site = address.split('/').nth(2).unwrap_or_default()) }
                    </a>
                }
            </div>
            <div class="incident-buttons">
                <button type="button" class={is_solved.then_some("primary")} onclick={runtime.send_callback(open_next)}>{ next }</button>
                <button type="button" class={(!is_solved).then_some("primary")} onclick={runtime.send_callback(LessonMessage::Open(lesson.name.clone()))}>{ text!("Try again") }</button>
                <button type="button" onclick={runtime.send_callback(LessonMessage::Incident(IncidentMessage::ReplayOnRing))}>{ text!("Replay on the ring") }</button>
                if let Some(fragment) = frame.best_solution.clone() {
                    <button type="button" onclick={runtime.send_callback(RunMessage::CopySolution(fragment))}>{ text!("Copy my solution") }</button>
                }
            </div>
        </>
    })
}

fn items(texts: &[String]) -> Html {
    html! {
        if texts.is_empty() {
            <p>{ text!("Nothing.") }</p>
        } else {
            <ul class="incident-items">{ for texts.iter().map(|text| html! { <li>{ text }</li> }) }</ul>
        }
    }
}
