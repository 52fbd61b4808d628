//! The diagram in the pane, and the rest in the panel of details.

use ringside_language::text;
use ringside_viewer::pictures::diagram::DiagramFrame;
use ringside_viewer::{LayoutMessage, ViewModel, format};
use yew::prelude::*;

use super::controls::Controls;
use super::event_card::EventCard;
use super::event_table::EventTable;
use super::legend::Legend;
use super::plot::Plot;
use super::signs::Signs;
use crate::browser::styles;
use crate::components::time::WhyPanel;
use crate::runtime::Runtime;

const STYLES: &str = include_str!("../../../../static/styles/diagram.css");

/// Renders the diagram, or the table of its events, with the controls of its window.
pub(crate) fn diagram_picture(_: &Runtime, model: &ViewModel) -> Html {
    styles::add(STYLES);
    let Some((state, frame)) = &model.snapshot.diagram else { return Html::default() };
    html! {
        <div class="diagram" role="group" aria-label={text!("Space-time diagram")}>
            <Controls state={*state} follows={frame.follows} window={frame.window} />
            <div class="diagram-body">
                if state.table {
                    <EventTable rows={frame.rows.clone()} chosen={state.chosen} />
                } else {
                    <Plot title={description(frame)} full_height={frame.full_height} ample_height={frame.ample_height} />
                }
            </div>
            <p class="diagram-note">{ note(frame) }</p>
        </div>
    }
}

/// Renders the open explanation, the selected event, and the legend.
pub(crate) fn diagram_details(runtime: &Runtime, model: &ViewModel) -> Html {
    let Some((_, frame)) = &model.snapshot.diagram else { return Html::default() };
    let runtime = runtime.clone();
    let on_toggle = move |family| runtime.send(LayoutMessage::ToggleFamily(family));
    html! {
        <>
            if let Some(why) = &model.time.explanation {
                <WhyPanel why={why.clone()} />
            }
            <EventCard event={frame.chosen.clone()} parts={frame.parts} clocks={frame.clocks.clone()}
                gone={frame.chosen_is_gone} explains={model.time.explanation.is_some()} />
            <Signs />
            <Legend hidden={model.layout.hidden_families} {on_toggle} />
        </>
    }
}

/// Describes the picture for screen readers.
fn description(frame: &DiagramFrame) -> String {
    let mut parts = vec![frame.title.clone()];
    parts.extend(frame.troubles.iter().take(6).cloned());
    parts.join("; ")
}

/// Describes what the picture leaves out: what is drawn together, and where the journal begins.
fn note(frame: &DiagramFrame) -> String {
    let mut parts: Vec<String> = frame.note.iter().cloned().collect();
    if let Some(begins) = frame.begins {
        parts.push(text!(
            "The journal keeps only the latest events, from {begins} on.",
            begins = format::moment(begins)
        ));
    }
    parts.join(" ")
}
