//! The frame of a view: its heading, its few buttons, and "Details".

use ringside_lab::{Command, Settings};
use ringside_language::text;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::stage::Controls;
use ringside_viewer::{LayoutMessage, Message, ViewModel};
use yew::prelude::*;

use crate::keys::{self, KeyScope, ScopedAction};
use crate::runtime::Runtime;
use crate::shell::{back_to_ring, place_beside_offers};

/// A button above or under a picture.
pub(crate) struct Tool {
    label: String,
    /// What it sends, or `None` while it is disabled.
    message: Option<Message>,
    /// Whether it is the chosen one of several, or `None` if it is an action.
    is_chosen: Option<bool>,
}

impl Tool {
    pub(crate) fn action(label: impl Into<String>, message: Option<Message>) -> Self {
        Self { label: label.into(), message, is_chosen: None }
    }

    pub(crate) fn choice(label: &str, message: Message, is_chosen: bool) -> Self {
        Self { label: label.to_owned(), message: Some(message), is_chosen: Some(is_chosen) }
    }
}

/// Returns a button that changes a setting of the store, unless a challenge or a typed example fixes the settings.
pub(crate) fn setting_tool(
    model: &ViewModel,
    label: &str,
    is_chosen: bool,
    change: &dyn Fn(&mut Settings),
) -> Option<Tool> {
    let mut settings = model.snapshot.frame.settings.clone();
    change(&mut settings);
    let message = Command::Settings(Box::new(settings)).into();
    (model.guide.allows(&message) && model.snapshot.example.is_none())
        .then(|| Tool::choice(label, message, is_chosen))
}

/// Renders buttons. Each has its label as its key, so that it keeps the focus when its neighbours change.
pub(crate) fn buttons(runtime: &Runtime, tools: Vec<Tool>) -> Html {
    let button = |Tool { label, message, is_chosen }| {
        let key = label.clone();
        html! {
            <button {key} type="button" aria-pressed={is_chosen.map(|is_chosen| is_chosen.to_string())}
                disabled={message.is_none()} onclick={message.map(|message| runtime.send_callback(message))}>{ label }</button>
        }
    };
    tools.into_iter().map(button).collect()
}

/// Renders the controls of a view. Above the bar of Stage they share the row of the offers, and take no row of their own.
pub(crate) fn view_tools(model: &ViewModel, tools: Html) -> Html {
    let tools = html! { <div class="view-tools">{ tools }</div> };
    match model.stage.controls {
        Controls::Ordinary | Controls::All => tools,
        Controls::Bar | Controls::RestingBar => create_portal(tools, place_beside_offers()),
        Controls::Reader => Html::default(),
    }
}

/// Renders a view with its buttons. "Details" opens and closes a panel, if the view has one.
pub(crate) fn view_frame(
    runtime: &Runtime,
    model: &ViewModel,
    tools: Html,
    details: Option<SidePanel>,
    picture: Html,
) -> Html {
    let on_key = {
        let runtime = runtime.clone();
        Callback::from(move |event: KeyboardEvent| {
            if keys::scoped_action(KeyScope::Panel, &event.key()) == Some(ScopedAction::Leave)
                && !runtime.model().guide.shows_figure()
                && !runtime.model().selection.is_picking
                && !runtime.model().is_presenting_lecture()
            {
                // Elsewhere this key deselects the selected nodes.
                event.stop_propagation();
                back_to_ring(&runtime);
            }
        })
    };
    html! {
        <section class="view-frame" aria-labelledby="view-heading" onkeydown={on_key}>
            <h2 id="view-heading" class="visually-hidden">{ model.layout.view().title() }</h2>
            { view_tools(model, html! { <>
                { tools }
                // An embedded run has no panels, and a lesson needs their place.
                if model.embedding.is_none() && !model.is_lesson_shown() {
                    { details.map(|details| details_button(runtime, model, details)) }
                }
            </> }) }
            { picture }
        </section>
    }
}

/// Renders the button "Details", which opens and closes a panel.
pub(crate) fn details_button(runtime: &Runtime, model: &ViewModel, details: SidePanel) -> Html {
    let is_open = model.layout.panel == Some(details);
    html! {
        <button type="button" class="view-details" aria-expanded={is_open.to_string()}
            onclick={runtime.send_callback(LayoutMessage::ShowPanel((!is_open).then_some(details)))}>
            { text!("Details") }
        </button>
    }
}
