//! The scene of the open view, with the buttons that lie over it.

use std::rc::Rc;

use ringside_language::translated;
use ringside_viewer::drawing::scene::{ArrowButton, EventButton};
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::modes::lesson::{LessonFrame, LessonMessage};
use ringside_viewer::state::selection::MenuSubject;
use ringside_viewer::{SelectionMessage, Snapshot};
use yew::prelude::*;

use super::{DrawnScene, SceneSource, use_scene};
use crate::runtime::{Runtime, use_runtime};
use crate::views::ring::{FlyingMessages, node_buttons};

/// The props of `ScenePicture`.
#[derive(PartialEq, Properties)]
pub(crate) struct ScenePictureProps {
    /// Whether time runs.
    pub(crate) playing: bool,
    /// The open lesson.
    #[prop_or_default]
    pub(crate) lesson: Option<Rc<LessonFrame>>,
    /// Whether the picture is a low strip, which takes its scale from its width and its font alone.
    #[prop_or_default]
    pub(crate) is_strip: bool,
    /// The message whose card is open, with the snapshot that has the card.
    #[prop_or_default]
    pub(crate) menu: Option<(MenuSubject, Rc<Snapshot>)>,
}

/// The picture of the open view.
#[component]
pub(crate) fn ScenePicture(
    ScenePictureProps { playing, is_strip, menu, lesson }: &ScenePictureProps,
) -> Html {
    let runtime = use_runtime();
    let source = SceneSource::ANY_VIEW;
    let (room, drawn) = use_scene(source, *is_strip);
    html! {
        <div ref={room} class="scene">
            if let Some(drawn) = &drawn {
                { drawn.svg() }
                { drawn.scene.ring.as_ref().map(|layout| node_buttons(&runtime, drawn, layout)) }
                if drawn.scene.has_moving_layer() {
                    <FlyingMessages {source} drawn={drawn.clone()} playing={*playing} />
                }
                if !drawn.scene.arrow_buttons.is_empty() {
                    { arrow_buttons(&runtime, drawn, menu.as_ref().map(|(subject, _)| *subject)) }
                }
                { lesson.as_ref().and_then(|frame| lesson_buttons(&runtime, frame, drawn)) }
                <>{ for drawn.scene.event_buttons.iter().map(|button| event_button(&runtime, button, drawn)) }</>
            }
        </div>
    }
}

/// Renders what opens the card of a message: its arrow, and a button at the arrow's end.
fn arrow_buttons(runtime: &Runtime, drawn: &DrawnScene, open: Option<MenuSubject>) -> Html {
    let arrows = &drawn.scene.arrow_buttons;
    let is_open = |arrow: &ArrowButton| open == Some(MenuSubject::Arrow(arrow.message));
    let toggle =
        |arrow: &ArrowButton| runtime.send_callback(SelectionMessage::ToggleArrow(arrow.message));
    html! {
        <div>
            <svg class="arrows" viewBox={drawn.view_box()} aria-hidden="true">
                { for arrows.iter().map(|arrow| html! { <path d={arrow.path.clone()} class={is_open(arrow).then_some("is-open")} onclick={toggle(arrow)} /> }) }
            </svg>
            <>{ for arrows.iter().map(|arrow| html! {
                <button key={arrow.message.0} type="button" class="over handle" style={drawn.style_over(arrow.area)}
                    aria-label={arrow.label.clone()} aria-expanded={is_open(arrow).to_string()} onclick={toggle(arrow)} />
            }) }</>
            { arrows.iter().find(|arrow| is_open(arrow)).map(|arrow| drawn.message_card(runtime, arrow.area)) }
        </div>
    }
}

fn event_button(runtime: &Runtime, button: &EventButton, drawn: &DrawnScene) -> Html {
    html! {
        <button key={button.event} type="button" class="over event-button" style={drawn.style_over(button.area)}
            aria-label={button.label.clone()} aria-pressed={button.is_selected.to_string()}
            onclick={runtime.send_callback(ExampleMessage::SelectEvent(button.event))} />
    }
}

/// Renders the hashes that a student can tap to answer a lesson's question.
fn lesson_buttons(runtime: &Runtime, frame: &LessonFrame, drawn: &DrawnScene) -> Option<Html> {
    let text = &frame.lesson.as_ref()?.text;
    let choices = frame.question_to_answer().into_iter().flat_map(|question| &question.choices);
    let hashes = choices.enumerate().filter_map(|(index, choice)| {
        let (_, area) =
            drawn.scene.hashes.iter().find(|(number, _)| Some(*number) == choice.hash)?;
        Some(html! {
            <button type="button" class="over handle is-choice" style={drawn.style_over(*area)}
                aria-label={translated(text.get(&choice.id)).to_owned()} onclick={runtime.send_callback(LessonMessage::Tap(index))} />
        })
    });
    Some(hashes.collect())
}
