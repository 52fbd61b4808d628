//! The panel of a lesson: its goal, the questions of its runs, its rules and its challenge.

use ringside_language::{text, translated};
use ringside_teaching::lesson::{Challenge, Lesson};
use ringside_viewer::ViewModel;
use ringside_viewer::guide::StoryState;
use ringside_viewer::modes::lesson::{LessonFrame, LessonMessage, Progress, QuestionStage};
use ringside_viewer::state::lesson::Section;
use yew::prelude::*;

use super::add_styles;
use super::challenge::challenge;
use super::focus::FocusFollower;
use super::goal::goal;
use super::outcome::outcome;
use super::question::{earlier_captions, question};
use super::rules::rules;
use crate::runs::export::open_file_button;
use crate::runtime::Runtime;
use crate::shell::on_step;
use crate::widgets::{Icon, icon, manual_link};

/// The element id of the button that leads on in a lesson.
pub(super) const NEXT_ID: &str = "lesson-next";

/// Renders a lesson at one place.
pub(crate) fn lesson_panel(runtime: &Runtime, model: &ViewModel, frame: &LessonFrame) -> Html {
    add_styles();
    let on_close = runtime.send_callback(LessonMessage::Close);
    let Some(lesson) = &frame.lesson else {
        return html! {
            <section class="lesson" aria-label={text!("Lesson")}>
                { heading(text!("Lesson"), "", on_close) }
                <p>{ text!("The lesson “{name}” is not built in. If you have its file, drop it here.", name = frame.position.name) }</p>
                <p id="lesson-file">{ open_file_button(runtime, text!("Choose its file")) }</p>
                <FocusFollower place={frame.position.name.to_string()} begins_at_top=false />
            </section>
        };
    };
    let content = match (&frame.position.section, &frame.progress) {
        (Section::Goal, _) => goal(runtime, lesson, &frame.prerequisites),
        (Section::Run(index), Some(progress)) => html! {
            <div key={*index} class="lesson-run">{ run(runtime, model, frame, lesson, *index, progress) }</div>
        },
        (Section::Run(_), None)
        | (Section::Practice | Section::Demo(_) | Section::Incident(_), _) => Html::default(),
        (Section::Rules, _) => rules(runtime, lesson, frame),
        (Section::Challenge, _) => challenge(runtime, model, lesson, frame),
    };
    let plays_by_itself = matches!(frame.position.section, Section::Run(index) if lesson.runs.get(index).is_some_and(|run| !run.is_self_paced()));
    let stage = frame
        .progress
        .as_ref()
        .and_then(|progress| progress.stage)
        .map_or(0, |stage| stage as u8 + 1);
    let step = model.guide.story().and_then(StoryState::step_index).unwrap_or(0);
    let place = format!("{} {step} {stage} {}", frame.position.encode(), frame.grade.is_some());
    html! {
        <section class={classes!("lesson", plays_by_itself.then_some("plays-by-itself"))} aria-labelledby="lesson-heading">
            <FocusFollower {place} begins_at_top={frame.grade.is_none() && frame.position.section != Section::Rules} />
            { heading(&frame.title, &whereabouts(lesson, &frame.position.section), on_close) }
            if model.stage.has_second_window {
                <details class="lesson-notes" open=true>
                    <summary>{ text!("Notes") }</summary>
                    <ul>{ for lesson.text.list("note").map(|note| html! { <li>{ for translated(note).split_inclusive(' ').map(word_of_note) }</li> }) }</ul>
                </details>
            }
            { content }
        </section>
    }
}

fn heading(title: &str, position: &str, on_close: Callback<MouseEvent>) -> Html {
    html! {
        <header class="lesson-header">
            <div>
                <p class="lesson-position">{ position.to_owned() }</p>
                <h2 id="lesson-heading" tabindex="-1">{ title.to_owned() }</h2>
            </div>
            <button type="button" class="icon-button" aria-label={text!("End the lesson")}
                title={text!("End the lesson")} onclick={on_close}>
                { icon(Icon::Close) }
            </button>
        </header>
    }
}

/// Names the place in the lesson, and the length of the whole.
fn whereabouts(lesson: &Lesson, section: &Section) -> String {
    let minutes = lesson.minutes;
    match section {
        Section::Run(run) if lesson.runs.len() > 1 => text!(
            "Part {part} of {parts}, {minutes} min in all",
            part = run + 1,
            parts = lesson.runs.len()
        ),
        Section::Goal | Section::Run(_) | Section::Demo(_) | Section::Incident(_) => {
            text!("Lesson of {minutes} min")
        }
        Section::Rules | Section::Practice => text!("The end of the lesson").to_owned(),
        Section::Challenge => lesson.challenge.as_ref().map_or_default(Challenge::label).to_owned(),
    }
}

/// Renders the open question of the run with this index, its outcome, or the way on.
fn run(
    runtime: &Runtime,
    model: &ViewModel,
    frame: &LessonFrame,
    lesson: &Lesson,
    index: usize,
    progress: &Progress,
) -> Html {
    let Some((open, stage)) = progress.open_question().zip(progress.stage) else {
        return between(runtime, model, frame, progress, lesson, index);
    };
    let before: usize = lesson.runs[..index].iter().map(|run| run.questions.len()).sum();
    let number = text!(
        "Question {number} of {all}",
        number = before + progress.asked_count(),
        all = lesson.question_count()
    );
    let asked = &lesson.runs[index].questions[open];
    if stage != QuestionStage::Explain {
        return question(runtime, frame, &lesson.text, asked, number, progress);
    }
    outcome(runtime, frame, &lesson.text, asked, number, progress.picked_choice)
}

/// Renders the way on, while no question is open.
fn between(
    runtime: &Runtime,
    model: &ViewModel,
    frame: &LessonFrame,
    progress: &Progress,
    lesson: &Lesson,
    index: usize,
) -> Html {
    let has_more_runs = index + 1 < lesson.runs.len();
    let is_self_paced = lesson.runs[index].is_self_paced();
    let action = frame.awaited_action.as_deref();
    let has_more_questions = progress.next_question_step().is_some();
    let story = model.guide.story();
    let is_over = story.is_some_and(StoryState::is_at_end) && !has_more_questions;
    let word = match story {
        None => text!("Restart this part"),
        Some(_) if is_over && has_more_runs => text!("Next part"),
        Some(_) if is_over => text!("To remember"),
        Some(_) if is_self_paced && model.playing => text!("Skip to the outcome"),
        Some(_) => action.unwrap_or(text!("Next step")),
    };
    let skip =
        if has_more_questions { text!("Skip to the question") } else { text!("Skip to the end") };
    html! {
        <div class="lesson-body">
            if story.is_none() {
                <p class="lesson-hint">{ text!("The story was closed.") }</p>
            } else if is_self_paced {
                { earlier_captions(frame) }
            } else if has_more_questions {
                <p class="lesson-hint">{ text!("Watch the run. A question follows.") }</p>
            }
            <div class="lesson-buttons">
                <button type="button" data-repeats="" id={NEXT_ID} class={(is_over || (is_self_paced && !model.playing)).then_some("primary")}
                    aria-current={action.map(|_| "step")}
                    onclick={runtime.send_callback(LessonMessage::Next)}>
                    { word }
                </button>
                if is_self_paced {
                    <button type="button" class="lesson-back" data-repeats="" disabled={!model.steps.has(false)} onclick={on_step(runtime, model, false)}>{ text!("Back") }</button>
                } else if story.is_some() && !is_over && !frame.is_before_class {
                    <button type="button" onclick={runtime.send_callback(LessonMessage::Skip)}>{ skip }</button>
                }
            </div>
        </div>
    }
}

/// Renders the button that leads on in the course.
pub(super) fn way_on(runtime: &Runtime, frame: &LessonFrame) -> Html {
    html! {
        if let Some((label, message)) = &frame.way_on {
            <button type="button" class="primary lesson-way-on" onclick={runtime.send_callback(message.clone())}>{ label }</button>
        }
    }
}

/// Renders a word, as a link if it names a file of the manual.
fn word_of_note(word: &str) -> Html {
    let name = word.strip_prefix("docs/").and_then(|rest| rest.split_once(".md"));
    name.and_then(|(name, _)| manual_link(&format!("{name}.html"), word))
        .unwrap_or_else(|| word.into())
}
