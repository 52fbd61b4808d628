//! The panel "This run": what it is about, its seed, and its files.

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_language::{text, translated};
use yew::prelude::*;

use crate::components::editor::{ScenarioEditor, SeedField};
use crate::components::export::ExportDialog;
use crate::components::story::TellButton;
use crate::components::widgets::Panel;
use crate::engine::use_run;
use crate::state::lens::Lens;
use crate::state::{Notice, Origin};

/// The run, and the view of it.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) origin: Origin,
    pub(crate) scenario: Rc<Scenario>,
    /// Whether time runs.
    pub(crate) playing: bool,
    /// The open lens.
    pub(crate) lens: Lens,
}

/// The description of the scenario, and the ways to tell, change and save it.
#[component]
pub(crate) fn RunPanel(props: &Props) -> Html {
    let engine = use_run();
    let &Props { origin, ref scenario, playing, lens } = props;
    let on_set = {
        let (engine, scenario) = (engine.clone(), scenario.clone());
        Callback::from(move |seed: u64| {
            engine.open(Scenario { seed, ..(*scenario).clone() }, origin, playing);
        })
    };
    let on_refuse = Callback::from(move |typed: String| {
        let most = u64::MAX;
        engine.say(Notice::refused(text!(
            "Seed: \u{201c}{typed}\u{201d} is no whole number from 0 to {most}."
        )));
    });
    html! {
        <Panel name="this-run" title={translated(&scenario.title).to_owned()}>
            <div class="run-buttons">
                <TellButton scenario={scenario.clone()} />
                <ScenarioEditor scenario={scenario.clone()} {playing} />
                <ExportDialog scenario={scenario.clone()} {lens} />
            </div>
            <p class="description">{ translated(&scenario.description) }</p>
            <SeedField seed={scenario.seed} {on_set} {on_refuse} />
        </Panel>
    }
}
