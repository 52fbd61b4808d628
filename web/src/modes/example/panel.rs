//! The editor as a whole: its starters, its text, its errors and its buttons.

use ringside_language::text;
use ringside_teaching::example::{
    ExampleError, STARTERS, Suggestion, statement_of, statement_without_answer,
};
use ringside_viewer::modes::example::{ExampleFrame, ExampleMessage};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::puzzle_address;
use ringside_viewer::state::step_row::NextStep;
use ringside_viewer::{Message, ViewModel, format};
use yew::prelude::*;

use super::save_picture::SavePicture;
use super::text::{ExampleText, replace_line};
use crate::browser::styles;
use crate::panels::guarantees::model_checking::scope_details;
use crate::runtime::Runtime;
use crate::shell::on_step;
use crate::widgets::{Choice, Icon, Select, icon, read_more};

pub(super) const STYLES: &str = include_str!("../../../../static/styles/example.css");

/// The beginning of the value of a choice that returns to one of the user's own texts.
const DRAFT: &str = "draft-";

/// The value of the choice that deletes the shown text.
const DELETE: &str = "delete";

/// Valid lines that show the whole format.
const SAMPLES: [&str; 20] = [
    "nodes A B C D E",
    "N=3 R=2 W=2",
    "with read repair, last write wins",
    "with sloppy quorum, hinted handoff",
    "x = v0  ·  x on A B C",
    "Ann writes x = v1 via A, lost to B",
    "Ann deletes x, late to B  ·  deliver",
    "Ann writes x = v2, reply lost  ·  Ann retries",
    "meanwhile Ben reads x from B, R=1 ?",
    "partition A B | C Ben  ·  heal",
    "crash C  ·  restart C  ·  wipe C  ·  join F",
    "clock B -1min  ·  wait 10s",
    "deliver hints  ·  sync A B  ·  show x with clocks",
    "Ben reads x -> v1  ·  B goes down",
    "say Both writes succeed.  ·  view Versions",
    "nodes A at -7 and 4, B at 9  ·  x at 3",
    "P1: W(x)a R(x)b",
    "C1: |--W(x)1--|  |--R(x)1--|",
    "P1: a b  ·  P2: c d  ·  b -> c  ·  a and d?",
    "puzzle Title  ·  allow 1 crash  ·  Ben reads x -> v0",
];

/// Renders the editor, or the lines of its presentation.
pub(crate) fn example_panel(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(STYLES);
    let Some(frame) = &model.snapshot.example else { return Html::default() };
    if model.embedding.is_some() {
        return embedded_steps(runtime, model, frame);
    }
    let title = text!("My example");
    html! {
        <div class="side example">
            <section class="card" aria-label={title}>
                <header>
                    <h2>{ &model.scenario.title }</h2>
                    if !frame.is_presenting {
                        { starters(runtime, frame) }
                        <button type="button" class="icon-button" aria-label={text!("Close the editor")}
                            title={text!("Close the editor")} onclick={runtime.send_callback(ExampleMessage::Close)}>{ icon(Icon::Close) }</button>
                    }
                </header>
                <ExampleText frame={frame.clone()} />
                <div id="example-remarks" role="status">
                    if let Some(summary) = &frame.summary { <p class="example-summary">{ summary }</p> }
                    { frame.error.as_ref().map(mistake) }
                    <>{ for frame.notes.iter().map(|note| html! { <p>{ note }</p> }) }</>
                </div>
                { frame.puzzle.as_ref().and_then(|notes| notes.scope.as_ref()).map(|scope| scope_details(text!("What was checked"), scope)) }
                if !frame.is_presenting {
                    <details>
                        <summary>{ text!("What can I type?") }</summary>
                        <pre>{ SAMPLES.join("\n") }</pre>
                        { read_more(if frame.puzzle.is_some() { "puzzles.html#writing-a-puzzle" } else { "examples.html" }) }
                    </details>
                }
            </section>
            <div class="example-buttons" data-repeats={frame.is_presenting.then_some("")}>{ buttons(runtime, frame) }</div>
        </div>
    }
}

/// Renders what an embedded example has in place of the editor: its current line, and the buttons that step.
fn embedded_steps(runtime: &Runtime, model: &ViewModel, frame: &ExampleFrame) -> Html {
    let line = frame.text.lines().zip(1..).find(|(_, number)| *number == frame.line);
    html! {
        <div class="example-steps">
            <code>{ line.map(|(line, _)| statement_without_answer(line)) }</code>
            // A lecture has its own row.
            <span hidden={model.snapshot.lecture.is_some()} data-repeats="">
                <button type="button" aria-disabled={(!model.steps.has(false)).to_string()} onclick={on_step(runtime, model, false)}>
                    { text!("Previous") }
                </button>
                <button type="button" class="primary" aria-disabled={(!model.steps.has(true)).to_string()} onclick={on_step(runtime, model, true)}>
                    { next_label(frame) }
                </button>
            </span>
        </div>
    }
}

fn next_label(frame: &ExampleFrame) -> &'static str {
    match (frame.is_answer_hidden, frame.has_steps) {
        (true, _) => NextStep::Answer.label(),
        (false, [_, true]) => text!("Next line"),
        (false, [_, false]) => NextStep::End.label(),
    }
}

fn starters(runtime: &Runtime, frame: &ExampleFrame) -> Html {
    let mut choices = vec![Choice::new("", text!("Start from …"))];
    choices.extend(
        STARTERS
            .iter()
            .zip(0..)
            .map(|(starter, index): (_, u8)| Choice::new(index.to_string(), starter.name.text())),
    );
    let drafts = frame.drafts.iter().enumerate();
    choices
        .extend(drafts.map(|(index, name)| Choice::new(format!("{DRAFT}{index}"), name.clone())));
    choices.extend(frame.is_draft.then(|| Choice::new(DELETE, text!("Delete this text …"))));
    let runtime = runtime.clone();
    let on_choose = Callback::from(move |value: String| {
        if let Ok(index) = value.parse() {
            runtime.send(ExampleMessage::LoadStarter(index));
        } else if let Some(Ok(index)) = value.strip_prefix(DRAFT).map(str::parse) {
            runtime.send(ExampleMessage::LoadDraft(index));
        } else if value == DELETE
            && gloo::dialogs::confirm(text!("Delete this text from your browser?"))
        {
            runtime.send(ExampleMessage::DeleteDraft);
        }
    });
    html! { <Select label={text!("Starter")} {choices} value="" {on_choose} /> }
}

fn mistake(error: &ExampleError) -> Html {
    html! {
        <p class="example-error">
            { format::capitalised(&error.message()) }{ " " }
            if let Suggestion::Correction(line) = &error.suggestion {
                <button type="button" class="link" onclick={replace_line(error.line, line.clone())}>
                    { text!("Try: {line}", line = statement_of(line)) }
                </button>
            } else if let Suggestion::Sample(line) = &error.suggestion {
                { text!("For example: {line}") }
            }
        </p>
    }
}

/// Renders the buttons. The first one keeps its element, and so the focus, when the presentation begins.
fn buttons(runtime: &Runtime, frame: &ExampleFrame) -> Html {
    let is_broken = frame.error.is_some();
    let button = |label: &str, onclick: Callback<MouseEvent>, is_primary: bool| {
        html! { <button type="button" class={classes!(is_primary.then_some("primary"))} disabled={is_broken} {onclick}>{ label }</button> }
    };
    let sends = |message: Message| runtime.send_callback(message);
    let next_button = button(next_label(frame), sends(ExampleMessage::Next.into()), true);
    // All lists have four places, because Yew matches children by position. A list that grew or shrank would lose the
    // focus, and the state of `SavePicture`.
    let buttons = if frame.puzzle.is_some() {
        [
            button(
                text!("Play" in "puzzle"),
                sends(RunMessage::OpenPuzzle(puzzle_address::OWN.to_owned()).into()),
                true,
            ),
            button(text!("Copy link"), sends(ExampleMessage::CopyPuzzleLink.into()), false),
            Html::default(),
            Html::default(),
        ]
    } else if frame.is_presenting {
        [
            next_button,
            button(text!("Previous"), sends(ExampleMessage::Previous.into()), false),
            button(text!("Edit"), sends(ExampleMessage::Present(false).into()), false),
            Html::default(),
        ]
    } else {
        [
            button(text!("Present"), sends(ExampleMessage::Present(true).into()), false),
            button(text!("Copy link"), sends(RunMessage::CopyLink.into()), false),
            html! { <SavePicture open_questions={frame.open_questions} is_disabled={is_broken} /> },
            if frame.is_answer_hidden { next_button } else { Html::default() },
        ]
    };
    buttons.into_iter().collect()
}
