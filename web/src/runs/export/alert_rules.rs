//! Exports the scenario's SLOs as monitoring rules for a production store.

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_lab::slo::Timescale;
use ringside_language::text;
use ringside_planning::rules::{LEFT_OUT_NOTE, RulesFormat, Store, rules};
use yew::prelude::*;

use super::notify_of_download;
use crate::browser::files;
use crate::runtime::use_runtime;
use crate::widgets::{Choice, Select};

/// The props of `AlertRules`.
#[derive(PartialEq, Properties)]
pub(super) struct AlertRulesProps {
    /// The scenario of the shown run.
    pub(super) scenario: Rc<Scenario>,
}

/// The choices of the format and of the store, and the button that saves the file.
#[component]
pub(super) fn AlertRules(props: &AlertRulesProps) -> Html {
    let runtime = use_runtime();
    let format = use_state(|| RulesFormat::Prometheus);
    let store = use_state(Store::default);
    let on_format = {
        let format = format.setter();
        Callback::from(move |name: String| {
            RulesFormat::ALL
                .into_iter()
                .filter(|candidate| candidate.name() == name)
                .for_each(|chosen| format.set(chosen));
        })
    };
    let on_store = {
        let store = store.setter();
        Callback::from(move |name: String| {
            Store::ALL
                .into_iter()
                .filter(|candidate| candidate.name() == name)
                .for_each(|chosen| store.set(chosen));
        })
    };
    let on_save = {
        let scenario = props.scenario.clone();
        let format = *format;
        let store = *store;
        Callback::from(move |_: MouseEvent| {
            let [of, with] = [format.name(), store.name()].map(str::to_lowercase);
            let name = files::name(&scenario, &format!("-{of}-{with}.{}", format.extension()));
            let kind = match format {
                RulesFormat::Grafana => "application/json",
                _ => "application/yaml",
            };
            let text = rules(&scenario, format, store, Timescale::Full);
            notify_of_download(&runtime, &name, files::save_text(&name, kind, &text));
        })
    };
    let has_none = props.scenario.slo.objectives.is_empty();
    let description = if has_none {
        text!("This scenario has no SLOs for staleness.").to_owned()
    } else {
        format!("{} {} {}", format.describe(), store.describe(), LEFT_OUT_NOTE.text())
    };
    let choice = |name: &'static str| Choice::new(name, name);
    let formats: Vec<Choice> = RulesFormat::ALL.map(|format| choice(format.name())).into();
    let stores: Vec<Choice> = Store::ALL.map(|store| choice(store.name())).into();
    html! {
        <>
            <div class="export-row">
                <Select label={text!("Format")} choices={formats} value={format.name()}
                    described_by="rules-words" on_choose={on_format} />
                <Select label={text!("Store")} choices={stores} value={store.name()} described_by="rules-words"
                    on_choose={on_store} />
                <button type="button" disabled={has_none} onclick={on_save}>{ text!("Save rules") }</button>
            </div>
            <p id="rules-words">{ description }</p>
        </>
    }
}
