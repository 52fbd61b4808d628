//! The panel "This run": what it is about, its seed, and its files.

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_language::{text, translated};
use ringside_viewer::features::navigation::RunMessage;
use ringside_viewer::state::notice::Notice;
use ringside_viewer::state::view::ViewKind;
use yew::prelude::*;

use crate::components::editor::{ScenarioEditor, SeedField};
use crate::components::export::ExportDialog;
use crate::components::story::TellButton;
use crate::components::widgets::Panel;
use crate::runtime::use_runtime;

/// The run, and the view of it.
#[derive(PartialEq, Properties)]
pub(crate) struct RunPanelProps {
    pub(crate) scenario: Rc<Scenario>,
    /// The open view.
    pub(crate) view: ViewKind,
}

/// The description of the scenario, and the ways to tell, change and save it.
#[component]
pub(crate) fn RunPanel(props: &RunPanelProps) -> Html {
    let runtime = use_runtime();
    let &RunPanelProps { ref scenario, view } = props;
    let on_set = {
        let runtime = runtime.clone();
        Callback::from(move |seed: u64| {
            runtime.send(RunMessage::SetSeed(seed));
        })
    };
    let on_refuse = Callback::from(move |typed: String| {
        let most = u64::MAX;
        runtime.send(Notice::refused(text!(
            "Seed: \u{201c}{typed}\u{201d} is not a whole number from 0 to {most}."
        )));
    });
    html! {
        <Panel name="this-run" title={translated(&scenario.title).to_owned()}>
            <div class="run-buttons">
                <TellButton scenario={scenario.clone()} />
                <ScenarioEditor scenario={scenario.clone()} />
                <ExportDialog scenario={scenario.clone()} {view} />
            </div>
            <p class="description">{ translated(&scenario.description) }</p>
            <SeedField seed={scenario.seed} {on_set} {on_refuse} />
        </Panel>
    }
}
