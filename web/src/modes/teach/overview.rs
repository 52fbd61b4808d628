//! The first page of Teach: four ways to teach, and a row for each lesson.

use std::sync::Arc;

use ringside_language::{text, translated};
use ringside_teaching::homework::PUZZLES;
use ringside_teaching::lesson::Lesson;
use ringside_teaching::puzzle::LEVELS;
use ringside_viewer::LayoutMessage;
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::modes::lecture::LectureMessage;
use ringside_viewer::modes::lesson::LessonMessage;
use ringside_viewer::modes::teach::{Catalogue, Copying, TeachMessage};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::runs::share::is_local;
use ringside_viewer::state::notice::Notice;
use ringside_viewer::state::puzzle_address::{ALL, GRADE, TEACH_PREFIX};
use yew::prelude::*;

use super::{button, go_to, levels_field, table};
use crate::browser::{build, files, offline, url};
use crate::runs::public_address::PublicAddress;
use crate::runtime::Runtime;
use crate::shell::keep_offline;
use crate::widgets::manual_link;

pub(super) fn overview(
    runtime: &Runtime,
    catalogue: &Catalogue,
    copying: Option<&Copying>,
) -> Html {
    let row = |name: &str, title: &str, cells: Html| {
        html! {
            <>
                <tr>
                    <th scope="row">{ title }</th>
                    { cells }
                    <td>{ button("link", text!("Copy the assignment"), runtime.send_callback(TeachMessage::CopyAssignment { name: name.to_owned(), typed_url: None })) }</td>
                </tr>
                if let Some(content) = copying.and_then(|copying| assignment(runtime, name, copying)) {
                    <tr><td colspan="5" class="teach-assignment">{ content }</td></tr>
                }
            </>
        }
    };
    let puzzles = html! {
        <>
            <td />
            <td>{ button("link", text!("See all"), go_to(runtime, ALL)) }</td>
            <td>{ levels_field(runtime, &catalogue.levels) }</td>
        </>
    };
    let lessons = catalogue.built_in.iter().map(|lesson| {
        row(&lesson.name, translated(lesson.text.get("title")), lesson_cells(runtime, lesson))
    });
    let own = catalogue.own.iter().map(|lesson| {
        let cells = html! {
            <>
                <td colspan="2" class="teach-small">{ text!("Your lesson {name}", name = lesson.name) }</td>
                <td>if lesson.incident().is_none() { { worksheet_button(runtime, lesson) } }</td>
            </>
        };
        row(&lesson.name, lesson.text.get("title"), cells)
    });
    let rows = own
        .chain(lessons)
        .chain([row(PUZZLES, &text!("Puzzles 1 to {last}", last = LEVELS.len()), puzzles)])
        .collect();
    html! {
        <>
            <h2>{ text!("Teach with Ringside") }</h2>
            <p>
                { text!("A real Dynamo-style store runs in your browser. It is free, needs no account, and sends nothing anywhere.") }
                { " " }{ manual_link("teaching/simplified.html", text!("What is simplified")) }
            </p>
            { cards(runtime) }
            <h3>{ text!("Lessons and incidents") }</h3>
            <p>{ text!("Hints and solutions are public, so homework is practice, and no exam.") }</p>
            { table([text!("Lesson"), text!("Time"), text!("In class"), text!("To prepare"), text!("Homework")], rows) }
            <p>
                { text!("A saved lesson is a file that you can edit. Drop it on the app to open it.") }
                { " " }{ manual_link("writing-lessons.html", text!("Writing lessons")) }
            </p>
        </>
    }
}

fn cards(runtime: &Runtime) -> Html {
    let card = |title: &str, purpose: &str, action: Option<Html>, links: Option<Html>| {
        html! {
            if action.is_some() || links.is_some() {
                <section class="card">
                    <h3>{ title }</h3><p>{ purpose }</p><div class="teach-action">{ action }</div><div class="teach-links">{ links }</div>
                </section>
            }
        }
    };
    let lecture_links = html! {
        <>
            { button("link", text!("Start the tour"), runtime.send_callback(RunMessage::OpenTour(0))) }
            { button("link", text!("My example"), runtime.send_callback(ExampleMessage::Open)) }
        </>
    };
    let with_offline_button = |link: Html| {
        html! {
            <>
                if offline::is_possible() { { button("link", text!("Keep for offline use"), runtime.callback(keep_offline)) } }
                { link }
            </>
        }
    };
    let cards = [
        card(
            text!("Show it in a lecture"),
            text!("Record your own, adapt a class plan, or take the tour."),
            Some(button(
                "primary",
                text!("My lectures"),
                runtime.send_callback(LectureMessage::ShowList),
            )),
            Some(lecture_links),
        ),
        card(
            text!("Run a workshop"),
            text!("Labs and incidents for engineers, in 60 or 120 minutes."),
            manual_link("teaching/workshop.html", text!("Leader’s guide")),
            manual_link("teaching/workshop-sheet.html", text!("Sheet for participants")),
        ),
        card(
            text!("Grade homework"),
            text!("Students hand in a link. Their work stays on your computer."),
            Some(button("", text!("Grade a class"), go_to(runtime, GRADE))),
            manual_link("teaching/homework.html", text!("How homework works")),
        ),
        card(
            text!("Take it with you"),
            text!("For a room without Wi-Fi, or for your course site."),
            build::download_address()
                .map(|href| html! { <a {href} download="">{ text!("Download the app") }</a> }),
            manual_link("hosting.html", text!("Slides and hosting")).map(with_offline_button),
        ),
    ];
    html! { <div class="teach-cards">{ for cards }</div> }
}

fn lesson_cells(runtime: &Runtime, lesson: &Arc<Lesson>) -> Html {
    let name = lesson.name.clone();
    let present = runtime.callback(move |runtime| {
        runtime.send(LessonMessage::Open(name.clone()));
        if !runtime.model().stage.is_on() {
            runtime.send(LayoutMessage::ToggleStage);
        }
    });
    let saved = lesson.clone();
    let save = runtime.callback(move |runtime| {
        let (name, json) = saved.editable_file();
        if files::save_text(&name, "application/json", &json) {
            runtime.send(Notice::info(text!(
                "{name} is saved. Edit it, and drop it on the app to open it."
            )));
        }
    });
    let guide = format!("teaching/{}.html", lesson.name);
    html! {
        <>
            <td class="teach-word">{ text!("{minutes} min", minutes = lesson.minutes) }</td>
            <td>{ button("link", text!("Present"), present) }</td>
            <td><div class="teach-links">
                if lesson.incident().is_some() {
                    { manual_link(&guide, text!("Answers to the incident")) }
                } else {
                    { manual_link(&guide, text!("Guide with answers")) }
                    { worksheet_button(runtime, lesson) }
                }
                { button("link", text!("Save this lesson"), save) }
            </div></td>
        </>
    }
}

fn worksheet_button(runtime: &Runtime, lesson: &Lesson) -> Html {
    button("link", text!("Worksheet"), go_to(runtime, &format!("{TEACH_PREFIX}{}", lesson.name)))
}

/// Renders the copied assignment or the question for the app's public address, if that is about the assignment with this name.
fn assignment(runtime: &Runtime, of_row: &str, copying: &Copying) -> Option<Html> {
    match copying.clone() {
        Copying::AwaitsAddress { name, stored } if name == of_row => {
            let runtime = runtime.clone();
            let on_address = move |address| {
                runtime.send(TeachMessage::CopyAssignment {
                    name: name.clone(),
                    typed_url: Some(address),
                });
            };
            Some(
                html! { <PublicAddress {stored} action={text!("Copy the assignment")} {on_address} /> },
            )
        }
        Copying::Done { name, text } if name == of_row => Some(html! {
            <>
                <p>{ text }</p>
                if is_local(&url::page()) { { button("link", text!("Change the address"), runtime.send_callback(TeachMessage::ChangeAddress(name))) } }
            </>
        }),
        _ => None,
    }
}
