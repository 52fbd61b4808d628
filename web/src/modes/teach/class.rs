//! The grading of a class.

use ringside_language::{text, translated};
use ringside_teaching::homework::{Layout, PUZZLES};
use ringside_viewer::modes::teach::{Catalogue, ClassFrame, GradeRow, TeachMessage};
use ringside_viewer::state::notice::Notice;
use yew::prelude::*;

use super::intake::{Additions, FileButtons, Paste};
use super::{button, levels_field, table};
use crate::browser::{files, url};
use crate::runtime::Runtime;
use crate::widgets::{Choice, Select, focus, manual_link, named_switch};

/// The element id of the question about the whole class.
const QUESTION: &str = "teach-question";

pub(super) fn class(runtime: &Runtime, catalogue: &Catalogue, class: &ClassFrame) -> Html {
    let on_save = {
        let name = format!("grades-{}.csv", class.homework);
        let csv = class.csv.clone();
        runtime.callback(move |runtime| match &csv {
            Some(csv) if files::save_text(&name, "text/csv", csv) => {
                runtime.send(TeachMessage::Saved);
            }
            Some(_) => {}
            None => {
                runtime.send(Notice::refused(text!(
                    "Answer the question first, and then save the grades."
                )));
                focus(gloo::utils::document().get_element_by_id(QUESTION));
            }
        })
    };
    let is_graded = !class.rows.is_empty() && class.progress.is_none();
    let stop_label = if class.is_stopped { text!("Continue") } else { text!("Stop") };
    let rows = class.rows.iter().map(|row| html! { <Student key={row.index} row={row.clone()} /> });
    html! {
        <>
            <div class="teach-row">
                <h2>{ text!("Grade a class") }</h2>
                { homework_choice(runtime, catalogue, &class.homework) }
                if class.homework == PUZZLES { { levels_field(runtime, &catalogue.levels) } }
            </div>
            <div class="card teach-row teach-intake">
                if let Some(contents) = &class.contents {
                    <p>{ contents }</p>{ layout_choice(runtime, class) }
                    if let Some(is_on) = class.is_group_work {
                        { named_switch(text!("Group work"), is_on, runtime.send_callback(TeachMessage::SetGroupWork(!is_on))) }
                    }
                } else {
                    <p>{ text!("Drop the ZIP file of Moodle or Canvas here, a folder, or a class list. For your own lesson, add its file too.") }</p>
                }
                <FileButtons /><Paste student={None::<usize>} />
                if !class.additions.is_empty() { <Additions additions={class.additions.clone()} /> }
            </div>
            <p class="is-failed" role="alert">{ class.refusal.clone() }</p>
            <div class="teach-row">
                <p role="status" aria-busy={(class.progress.is_some() && !class.is_stopped).to_string()}>
                    <b class="teach-result">{ &class.caption.headline }</b>{ &class.caption.detail }
                </p>
                if let Some([done, all]) = class.progress {
                    <progress aria-label={text!("Grade a class")} value={done.to_string()} max={all.max(1).to_string()} />
                    { button("", stop_label, runtime.send_callback(TeachMessage::SetStopped(!class.is_stopped))) }
                }
                if class.contents.is_some() { { button("link", text!("Forget this class"), runtime.callback(forget_class)) } }
                if is_graded { { button("primary", text!("Save as CSV"), on_save) } }
            </div>
            if let Some(question) = &class.question {
                <div id={QUESTION} tabindex="-1" class="card teach-row" role="group" aria-label={question.text}>
                    <p class="is-doubtful">{ question.text }</p>
                    { for question.answers.iter().map(|(label, message)| button("", label, runtime.send_callback(message.clone()))) }
                </div>
            }
            if !class.rows.is_empty() {
                { table([text!("Student"), text!("Result"), text!("Why"), text!("From" in "file"), text!("Run")], rows.collect()) }
            }
            if !class.notes.is_empty() {
                <h3>{ text!("Notes on the files") }</h3>
                <ul>{ for class.notes.iter().map(|note| html! { <li>{ note }</li> }) }</ul>
            }
            <p class="teach-small">
                { text!("Nothing is uploaded or stored. Closing or reloading this tab forgets the class. A link does not prove who has solved the task.") }
                { " " }{ manual_link("teaching/homework.html", text!("How homework works")) }
            </p>
        </>
    }
}

/// Forgets the class. It asks first if the grades were not saved.
fn forget_class(runtime: &Runtime) {
    let question = text!("The grades of this class are not saved. Forget it anyway?");
    if !runtime.model().snapshot.has_unsaved_class || gloo::dialogs::confirm(question) {
        runtime.send(TeachMessage::Clear);
    }
}

fn homework_choice(runtime: &Runtime, catalogue: &Catalogue, homework: &str) -> Html {
    let own = catalogue.own.iter().map(|lesson| {
        Choice::new(lesson.name.clone(), text!("Your lesson {name}", name = lesson.name))
    });
    let built_in = catalogue
        .built_in
        .iter()
        .filter(|lesson| catalogue.own.iter().all(|own| own.name != lesson.name));
    let built_in = built_in.map(|lesson| {
        Choice::new(lesson.name.clone(), translated(lesson.text.get("title")).to_owned())
    });
    let mut choices: Vec<Choice> =
        own.chain(built_in).chain([Choice::new(PUZZLES, text!("Puzzles"))]).collect();
    if choices.iter().all(|choice| choice.value != homework) {
        choices.insert(0, Choice::new(homework.to_owned(), text!("recognised from the links")));
    }
    let runtime = runtime.clone();
    html! { <Select label={text!("Homework")} {choices} value={homework.to_owned()} on_choose={move |name| runtime.send(TeachMessage::SetHomework(name))} /> }
}

fn layout_choice(runtime: &Runtime, class: &ClassFrame) -> Html {
    let choices = Layout::ALL
        .map(|layout| Choice::new(<&str>::from(layout), class.layouts[layout as usize].clone()))
        .to_vec();
    let runtime = runtime.clone();
    let on_choose =
        move |name: String| runtime.send(TeachMessage::SetLayout(name.parse().unwrap_or_default()));
    let value: &str = class.layout.into();
    html! { <Select label={text!("One student is")} {choices} {value} {on_choose} /> }
}

#[derive(PartialEq, Properties)]
struct StudentProps {
    row: GradeRow,
}

#[component]
fn Student(StudentProps { row }: &StudentProps) -> Html {
    let (class, mark) = match row.passes {
        Some(true) => ("", "✓ "),
        Some(false) => ("is-failed", "✗ "),
        None => ("is-doubtful", "? "),
    };
    let watch = |(fragment, number): (&String, u32)| {
        html! {
            <a href={format!("#{fragment}")} target={url::tab_name_for(&row.name)} rel="noopener">
                if number == 1 { { text!("Watch") } } else { { text!("link {number}") } }
            </a>
        }
    };
    html! {
        <tr>
            <th scope="row" class="teach-text"><bdi>{ &row.name }</bdi></th>
            <td class={classes!("teach-word", class)}><span aria-hidden="true">{ mark }</span>{ row.result }</td>
            <td class="teach-text">
                { &row.reason }{ " " }
                if !row.missed.is_empty() {
                    <ul>{ for row.missed.iter().map(|(goal, reached)| html! { <li>{ goal }{ " " }<small>{ reached.clone() }</small></li> }) }</ul>
                }
                { row.unread.clone() }{ " " }
                if row.passes.is_none() || row.unread.is_some() { <Paste student={Some(row.index)} /> }
                if let Some(name) = &row.signed { <p>{ text!("The link is signed “{name}”.") }</p> }
                if let Some(doubt) = &row.doubt { <p class="is-doubtful">{ "? " }{ doubt }</p> }
                if row.awaits_layout { <p class="is-doubtful">{ text!("Its links have different results, so it has no points yet.") }</p> }
                if !row.text.is_empty() {
                    <details><summary>{ text!("What was handed in") }</summary><p dir="auto">{ &row.text }</p></details>
                }
            </td>
            <td class="teach-text teach-small">{ &row.files }</td>
            <td><div class="teach-links">{ for row.fragments.iter().zip(1..).map(watch) }</div></td>
        </tr>
    }
}
