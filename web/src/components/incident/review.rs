//! The review of an incident.

use ringside_language::{text, translated};
use ringside_teaching::lesson::{Grading, Lesson};
use ringside_viewer::features::lessons::{IncidentMessage, LessonFrame, LessonMessage};
use yew::prelude::*;

use super::goal;
use crate::runtime::Runtime;

pub(super) fn review(
    runtime: &Runtime,
    lesson: &Lesson,
    frame: &LessonFrame,
    grading: &Grading,
) -> Option<Html> {
    let (challenge, diagnosis) = lesson.incident()?;
    let (next, open_next) = frame.way_on.clone()?;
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
                    <ul class="incident-goals">{ for failures.map(|verdict| goal(&verdict.description, false)) }</ul>
                }
                <h3>{ text!("What happened") }</h3>
                <p>{ translated(lesson.text.get("review")) }</p>
                <h3>{ text!("Harm") }</h3>
                <p>{ grading.score.clone() }{ ". " }{ best }</p>
                <h3>{ text!("The tempting fix") }</h3>
                <p>{ translated(lesson.text.get("tempting")) }</p>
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
            </div>
        </>
    })
}
