//! The panel "This run": what it is about, its schedule, and its seed.

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_language::{text, translated};
use ringside_viewer::Snapshot;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::notice::Notice;
use yew::prelude::*;

use super::plans::plans;
use crate::runs::editor::SeedField;
use crate::runtime::use_runtime;
use crate::shell::story::TellButton;
use crate::widgets::Panel;

/// The run.
#[derive(PartialEq, Properties)]
pub(crate) struct RunPanelProps {
    pub(crate) scenario: Rc<Scenario>,
    pub(crate) snapshot: Rc<Snapshot>,
}

/// The description of the scenario, with its story, its schedule and its seed.
#[component]
pub(crate) fn RunPanel(props: &RunPanelProps) -> Html {
    let runtime = use_runtime();
    let RunPanelProps { scenario, snapshot } = props;
    // With new callbacks, each snapshot would render the seed's field again, and so undo the user's typing.
    let on_set = use_callback((), {
        let runtime = runtime.clone();
        move |seed: u64, ()| runtime.send(RunMessage::SetSeed(seed))
    });
    let plans = plans(&runtime, &snapshot.frame);
    let on_refuse = use_callback((), move |typed: String, ()| {
        let most = u64::MAX;
        runtime.send(Notice::refused(text!(
            "Seed: “{typed}” is not a whole number from 0 to {most}."
        )));
    });
    html! {
        <Panel name="this-run" title={translated(&scenario.title).to_owned()}>
            <p class="description">{ translated(&scenario.description) }</p>
            <TellButton scenario={scenario.clone()} />
            { plans }
            <SeedField seed={scenario.seed} {on_set} {on_refuse} />
        </Panel>
    }
}
