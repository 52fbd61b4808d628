//! The panel of a lesson: its goal, the questions of its runs, its rules and its challenge.

use std::rc::Rc;
use std::sync::Arc;

use ringside_lab::{Instant, NodeId, RequestId};
use ringside_language::{text, translated};
use ringside_teaching::lesson::{Lesson, Question, Text};
use yew::prelude::*;

use super::challenge::Challenge;
use super::goal::Goal;
use super::outcome::{Outcome, outcome};
use super::progress::{Act, Progress, Stage};
use super::question::question;
use super::rules::Rules;
use super::styles::add_styles;
use crate::components::widgets::{Picture, icon};
use crate::engine::{Engine, Solved, find_lesson, use_run};
use crate::state::Action;
use crate::state::story::{Phase, Place, StoryState};
use ringside_viewer::state::lesson::{LessonPlace, Section};
use ringside_viewer::state::slide::Slide;

/// The element id of the button that leads on in a lesson, which a presenter's remote presses as well.
pub(crate) const NEXT_ID: &str = "lesson-next";

/// The lesson, and the story of its run.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) place: LessonPlace,
    /// The story that is told, if any.
    pub(crate) story: Option<StoryState>,
    /// The virtual time.
    pub(crate) now: Instant,
    /// The operation that is shown, if any.
    pub(crate) operation: Option<RequestId>,
    /// The node that would join next.
    pub(crate) newcomer: NodeId,
    /// Whether a second window shows the run, and this one has the notes.
    pub(crate) is_presented: bool,
}

/// A lesson at one place.
#[component]
pub(crate) fn LessonPanel(props: &Props) -> Html {
    add_styles();
    let engine = use_run();
    let place = &props.place;
    let name = place.name.clone();
    let lesson = use_memo(name, |name| find_lesson(name));
    let on_close = {
        let engine = engine.clone();
        Callback::from(move |_: MouseEvent| engine.go_in_lesson(None))
    };
    let Some(lesson) = (*lesson).clone() else {
        return html! {
            <section class="lesson" aria-label={text!("Lesson")}>
                { heading(text!("Lesson"), "", on_close) }
                <p>{ text!("There is no lesson \u{201c}{name}\u{201d}.", name = place.name) }</p>
            </section>
        };
    };
    let content = match &place.section {
        Section::Goal => html! { <Goal place={place.clone()} lesson={Taught(lesson.clone())} /> },
        Section::Run(run) => {
            let (run, story, now, operation) =
                (*run, props.story.clone(), props.now, props.operation);
            let (place, lesson) = (place.clone(), Taught(lesson.clone()));
            // The questions of one run are not those of another: the key makes a new component.
            html! {
                <div key={run} class="lesson-run">
                    <TaughtRun {place} {lesson} {run} {story} {now} {operation} />
                </div>
            }
        }
        Section::Rules => html! { <Rules place={place.clone()} lesson={Taught(lesson.clone())} /> },
        Section::Challenge => {
            html! { <Challenge lesson={Taught(lesson.clone())} newcomer={props.newcomer} /> }
        }
    };
    html! {
        <section class="lesson" aria-labelledby="lesson-heading">
            { heading(translated(lesson.text.get("title")), &whereabouts(&lesson, &place.section), on_close) }
            if props.is_presented {
                <details class="lesson-notes" open=true>
                    <summary>{ text!("Notes") }</summary>
                    <ul>{ for lesson.text.list("note").map(|note| html! { <li>{ translated(note) }</li> }) }</ul>
                </details>
            }
            { content }
        </section>
    }
}

/// A lesson as a prop: two are equal if they are the same one.
#[derive(Clone, Debug)]
pub(super) struct Taught(pub(super) Arc<Lesson>);

impl PartialEq for Taught {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

fn heading(title: &str, place: &str, on_close: Callback<MouseEvent>) -> Html {
    html! {
        <header class="lesson-header">
            <div>
                <p class="lesson-place">{ place.to_owned() }</p>
                <h2 id="lesson-heading" tabindex="-1">{ title.to_owned() }</h2>
            </div>
            <button type="button" class="icon-button" aria-label={text!("End the lesson")}
                title={text!("End the lesson")} onclick={on_close}>
                { icon(Picture::Close) }
            </button>
        </header>
    }
}

/// Names the place in the lesson, and the length of the whole.
fn whereabouts(lesson: &Lesson, section: &Section) -> String {
    let minutes = lesson.minutes;
    match section {
        Section::Goal => text!("Lesson of {minutes} min"),
        Section::Run(run) => text!(
            "Part {part} of {parts}, {minutes} min in all",
            part = run + 1,
            parts = lesson.runs.len()
        ),
        Section::Rules => text!("The end of the lesson").to_owned(),
        Section::Challenge => text!("Challenge").to_owned(),
    }
}

/// A run of a lesson.
#[derive(PartialEq, Properties)]
struct RunProps {
    place: LessonPlace,
    lesson: Taught,
    run: usize,
    story: Option<StoryState>,
    now: Instant,
    operation: Option<RequestId>,
}

/// The questions of a run.
#[component]
fn TaughtRun(props: &RunProps) -> Html {
    let engine = use_run();
    let RunProps { place, lesson: Taught(lesson), run: index, story, now, operation } = props;
    let run = &lesson.runs[*index];
    let progress =
        use_reducer(|| Progress::new(run.questions.iter().map(Question::index).collect()));
    let solved = use_state(|| None::<Rc<Solved>>);
    let is_over = story.as_ref().is_some_and(|story| story.phase == Phase::Over);
    let shown = story.as_ref().and_then(|story| story.shown);
    use_effect_with((shown, is_over, progress.stage.is_none()), {
        let progress = progress.dispatcher();
        move |(shown, is_over, _)| {
            shown.iter().for_each(|step| progress.dispatch(Act::Reach(*step)));
            if *is_over {
                progress.dispatch(Act::End);
            }
        }
    });
    // The answer is found while the viewer thinks.
    use_effect_with((progress.open(), props.lesson.clone()), {
        let (engine, solved, index) = (engine.clone(), solved.setter(), *index);
        move |(open, Taught(lesson))| {
            solved.set(None);
            if let Some(open) = open {
                let on_answer = Callback::from(move |found| solved.set(Some(found)));
                engine.answer(&lesson.runs[index].questions[*open], on_answer);
            }
        }
    });
    let is_shown = solved.as_ref().is_some_and(|solved| *now >= solved.shown_at());
    use_effect_with((progress.stage, is_shown), {
        let (engine, progress) = (engine.clone(), progress.dispatcher());
        move |(stage, is_shown)| {
            if *stage == Some(Stage::Await) && *is_shown {
                progress.dispatch(Act::Answered);
            }
            // At a question and at its answer the run stands still.
            if matches!(stage, Some(Stage::Think | Stage::Explain)) {
                engine.dispatch(Action::Play(false));
            }
        }
    });
    let before: usize = lesson.runs[..*index].iter().map(|run| run.questions.len()).sum();
    let number = text!(
        "Question {number} of {all}",
        number = before + progress.asked(),
        all = lesson.questions()
    );
    let act = {
        let progress = progress.dispatcher();
        Callback::from(move |act: Act| progress.dispatch(act))
    };
    let open = progress.open().zip(progress.stage);
    let asked = open.filter(|(_, stage)| matches!(stage, Stage::Think | Stage::Choose));
    let slide =
        asked.map(|(open, stage)| slide(&lesson.text, &run.questions[open], stage, &progress));
    use_effect_with((engine.clone(), slide), |(engine, slide)| {
        engine.dispatch(Action::Slide(slide.clone()));
    });
    match open {
        Some((open, Stage::Explain)) => outcome(Outcome {
            text: &lesson.text,
            question: &run.questions[open],
            number,
            picked: progress.picked,
            solved: (*solved).clone(),
            on_why: operation.map(|request| {
                let engine = engine.clone();
                Callback::from(move |_: MouseEvent| engine.why(request))
            }),
            on_next: {
                let engine = engine.clone();
                let is_at_stop = is_over;
                Callback::from(move |_: MouseEvent| {
                    act.emit(Act::GoOn);
                    engine.dispatch(Action::Play(!is_at_stop));
                })
            },
        }),
        Some((open, stage)) => {
            let next = story.as_ref().and_then(|story| story.beside(true));
            let on_reveal = {
                let act = act.clone();
                Callback::from(move |()| {
                    if stage == Stage::Await {
                        // Nobody has to wait for the picture.
                        next.iter().for_each(|place| engine.go_in_story(*place, false));
                        return act.emit(Act::Answered);
                    }
                    act.emit(Act::Reveal);
                    engine.dispatch(Action::Play(true));
                })
            };
            question(&lesson.text, &run.questions[open], number, stage, &progress, &act, on_reveal)
        }
        None => html! {
            <div class="lesson-body">
                { between(&engine, place, lesson, *index, story.as_ref(), is_over) }
            </div>
        },
    }
}

/// Returns what the second window shows of a question. Once the run goes on, its captions are shown again.
fn slide(text: &Text, question: &Question, stage: Stage, progress: &Progress) -> Slide {
    let hands = |index: usize| progress.hands.get(index).copied().unwrap_or_default();
    let choices = question.choices.iter().enumerate();
    let choices = choices.map(|(index, it)| (text.get(&it.id).to_owned(), hands(index)));
    let choices = if stage == Stage::Think { Vec::new() } else { choices.collect() };
    Slide { sentence: text.get(&question.id).to_owned(), choices }
}

/// Renders what stands between two questions: the way on.
fn between(
    engine: &Engine,
    place: &LessonPlace,
    lesson: &Arc<Lesson>,
    run: usize,
    story: Option<&StoryState>,
    is_over: bool,
) -> Html {
    let (engine, place, lesson) = (engine.clone(), place.clone(), Arc::clone(lesson));
    let has_more = run + 1 < lesson.runs.len();
    let on_press = match story {
        None => Callback::from(move |_: MouseEvent| engine.tell_in_lesson(&place, &lesson, run)),
        Some(_) if is_over => {
            Callback::from(move |_: MouseEvent| engine.tell_in_lesson(&place, &lesson, run + 1))
        }
        Some(story) => {
            let next = story.beside(true);
            Callback::from(move |_: MouseEvent| match next {
                Some(Place::Step(step)) => engine.go_in_story(Place::Step(step), true),
                _ => engine.turn_story(true),
            })
        }
    };
    let (says, word) = match story {
        None => (text!("The story was closed."), text!("Begin this part again")),
        Some(_) if is_over && has_more => (text!("This part is over."), text!("Next part")),
        Some(_) if is_over => (text!("That was the last part."), text!("To remember")),
        Some(_) => (text!("Watch the run. A question comes."), text!("Next step")),
    };
    html! {
        <>
            <p class="lesson-hint">{ says }</p>
            <div class="lesson-buttons">
                <button type="button" id={NEXT_ID} class={classes!(is_over.then_some("primary"))} onclick={on_press}>
                    { word }
                </button>
            </div>
        </>
    }
}
