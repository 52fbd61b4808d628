//! The review of an incident.

use ringside_language::{text, translated};
use ringside_teaching::lesson::Lesson;
use ringside_viewer::modes::incident::postmortem::Postmortem;
use ringside_viewer::modes::lesson::{IncidentMessage, LessonFrame, LessonMessage};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::layout::ReviewPage;
use yew::prelude::*;

use super::goal;
use crate::modes::lesson::copy_solution;
use crate::modes::name_field::name_field;
use crate::runtime::Runtime;

/// Renders the review in the order of a debrief, or only one `page` of it.
pub(super) fn review(
    runtime: &Runtime,
    lesson: &Lesson,
    frame: &LessonFrame,
    postmortem: &Postmortem,
    page: Option<ReviewPage>,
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
    let shows = |part| page.is_none_or(|page| page == part);
    let section =
        |title: &str, content: Html| html! { <section><h3>{ title }</h3>{ content }</section> };
    let told = |title, key| paragraph(key).map(|text| section(title, text));
    let failures =
        failures.map(|verdict| goal(&verdict.description, false, verdict.reached.as_deref()));
    let figures = evidence.iter().map(|(figure, decides)| {
        html! {
            <li>if *decides { <mark>{ figure }</mark> } else { { figure } }</li>
        }
    });
    let report = diagnosis.report.as_ref().map(|address| html! {
        <a href={address.clone()} target="_blank" rel="noopener noreferrer">
            { text!("A public report, on {site}", site = address.split('/').nth(2).unwrap_or_default()) }
        </a>
    });
    Some(html! {
        <>
            <div class="incident-steps" tabindex="0" role="group" aria-label={text!("Review")}>
                if !is_solved && shows(ReviewPage::Charts) {
                    { section(text!("Not met"), html! { <ul class="incident-goals">{ for failures }</ul> }) }
                }
                if shows(ReviewPage::Evidence) {
                    { section(text!("The evidence when you took over"), html! {
                        <>{ paragraph("evidence") }<ul class="incident-items">{ for figures }</ul>{ paragraph("decoy") }</>
                    }) }
                }
                if shows(ReviewPage::Charts) {
                    { section(text!("What you did"), html! {
                        <>{ items(steps) }{ for remarks.iter().map(|remark| html! { <p class="incident-verdict">{ remark }</p> }) }</>
                    }) }
                    { told(text!("The tempting fix"), "tempting") }
                    { section(text!("Score of the whole run"), html! { <p>{ grading.score.clone() }{ ". " }{ best }</p> }) }
                }
                if shows(ReviewPage::Lesson) {
                    { told(text!("What happened"), "review") }
                    { section(text!("Still open"), items(still_open)) }
                    { told(text!("Prevention"), "prevention") }
                    { told(text!("In a real store"), "cassandra") }
                    { report.map(|link| section(text!("It has happened"), link)) }
                }
            </div>
            <div class="incident-buttons" hidden={!shows(ReviewPage::Lesson)}>
                <button type="button" class={is_solved.then_some("primary")} onclick={runtime.send_callback(open_next)}>{ next }</button>
                <button type="button" class={(!is_solved).then_some("primary")} onclick={runtime.send_callback(LessonMessage::Open(lesson.name.clone()))}>{ text!("Try again") }</button>
                <button type="button" onclick={runtime.send_callback(LessonMessage::Incident(IncidentMessage::ReplayOnRing))}>{ text!("Replay on the ring") }</button>
                <div class="hand-in">
                    { name_field(runtime) }
                    <button type="button" class="link" onclick={runtime.send_callback(RunMessage::HandIn)}>{ text!("Copy to hand in") }</button>
                    { copy_solution(runtime, frame) }
                </div>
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
