//! The panel Settings, in which one group at a time is unfolded.

mod mechanisms;
mod need_note;
mod rare_faults;

pub(crate) use mechanisms::repair_rates;

use std::rc::Rc;

use ringside_language::text;
use ringside_viewer::panels::settings::{Control, GroupFrame, Row, SettingsMessage};
use ringside_viewer::runs::files::FileMessage;
use ringside_viewer::state::disclosures::Disclosure;
use ringside_viewer::state::layout::{SettingsGroup, SidePanel};
use ringside_viewer::{LayoutMessage, ViewModel};
use wasm_bindgen_futures::spawn_local;
use web_sys::{File, HtmlInputElement};
use yew::prelude::*;

use crate::browser::{files, styles};
use crate::runs::export::file_button;
use crate::runtime::{Runtime, use_runtime};
use crate::widgets::glossary::Term;
use crate::widgets::{Choice, Panel, Select, label_text, use_reveal_on_opening};
use mechanisms::MechanismsPanel;
use rare_faults::RareFaults;

pub(crate) fn settings_panel(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(include_str!("../../../../static/styles/settings.css"));
    html! {
        <Panel name="settings" title={SidePanel::Settings.title()}>
            { for model.snapshot.settings.iter().map(|frame| group(runtime, model, frame)) }
        </Panel>
    }
}

fn group(runtime: &Runtime, model: &ViewModel, frame: &GroupFrame) -> Html {
    let kind = frame.kind;
    let is_open = model.layout.settings_group == Some(kind);
    let onclick = runtime.send_callback(LayoutMessage::ShowSettings((!is_open).then_some(kind)));
    html! {
        <Section key={kind as u8} title={kind.title()} {is_open}>
            <div class="settings-head">
                <h3><button type="button" class="mechanism-name" aria-expanded={is_open.to_string()} {onclick}>{ kind.title() }</button></h3>
                <small>{ &frame.summary }</small>
            </div>
            if is_open {
                <div>{ for frame.warnings.iter().map(|warning| html! { <p class="settings-problem" role="alert">{ warning }</p> }) }</div>
                <div>{ for frame.rows.iter().map(|row| html! { <SettingsRow key={row.label.as_str()} row={row.clone()} /> }) }</div>
                <div>{ for frame.notes.iter().map(|note| html! { <p class="sentence">{ note }</p> }) }</div>
                if kind == SettingsGroup::Network { { network_extras(runtime, model) } }
                if kind == SettingsGroup::Mechanisms {
                    <MechanismsPanel snapshot={model.snapshot.clone()} disclosures={model.layout.disclosures} />
                }
            }
        </Section>
    }
}

#[derive(PartialEq, Properties)]
struct SectionProps {
    title: &'static str,
    is_open: bool,
    children: Html,
}

/// The frame of a group, which scrolls into sight when the group opens.
#[component]
fn Section(SectionProps { title, is_open, children }: &SectionProps) -> Html {
    let section = use_reveal_on_opening(*is_open);
    html! {
        <div ref={section} class="settings-group" role={is_open.then_some("region")} aria-label={is_open.then_some(*title)}>
            { children.clone() }
        </div>
    }
}

fn network_extras(runtime: &Runtime, model: &ViewModel) -> Html {
    let is_open = model.layout.disclosures.is_open(Disclosure::MoreFaults);
    let onclick = runtime.send_callback(LayoutMessage::ToggleDisclosure(Disclosure::MoreFaults));
    html! {
        <>
            <div class="settings-links">
                { file_button(runtime, text!("Use a latency file"), text!("Latency file"), None, read_latency_file) }
                <button type="button" class="link" aria-expanded={is_open.to_string()} {onclick}>{ text!("Rare faults") }</button>
            </div>
            if is_open { <RareFaults snapshot={model.snapshot.clone()} /> }
        </>
    }
}

fn read_latency_file(runtime: Runtime, file: File) {
    spawn_local(async move {
        match files::read(&file).await {
            Ok(bytes) => runtime.send(SettingsMessage::ReadFile(file.name(), Rc::new(bytes))),
            Err(reason) => runtime.send(FileMessage::Unreadable(file.name(), reason)),
        }
    });
}

#[derive(PartialEq, Properties)]
struct SettingsRowProps {
    row: Row,
}

/// A list, or a field whose text is used once it is complete. As a component, it is drawn again only when its row
/// changes, so a running cluster does not undo the user's typing.
#[component]
fn SettingsRow(SettingsRowProps { row }: &SettingsRowProps) -> Html {
    let runtime = use_runtime();
    let redraw = use_force_update();
    let control = row.control;
    let on_choose = Callback::from(move |text| {
        runtime.send(SettingsMessage::Set(control, text));
        // The text may be another spelling of the value in force.
        redraw.force_update();
    });
    let term = match control {
        Control::Delay => Some(Term::Latency),
        Control::Loss => Some(Term::LossRate),
        Control::Preset => Some(Term::Workload),
        Control::Keys => Some(Term::WorkingSet),
        Control::Popularity => Some(Term::Popularity),
        _ => None,
    };
    let label = AttrValue::from(row.label.clone());
    let described_by = row.problem.as_ref().map(|_| AttrValue::from("settings-problem"));
    let choices: Vec<Choice> =
        row.choices.iter().map(|name| Choice::new(name.clone(), name.clone())).collect();
    html! {
        <>
            if choices.is_empty() {
                <label class="field">
                    <span class="field-name">{ label_text(&label, term) }</span>
                    <input type="text" value={row.value.clone()} spellcheck="false" autocapitalize="off" autocomplete="off"
                        aria-invalid={row.problem.is_some().to_string()} aria-describedby={described_by.clone()}
                        onchange={on_choose.reform(|event: Event| event.target_unchecked_into::<HtmlInputElement>().value())} />
                </label>
            } else {
                <Select {label} {term} {choices} value={row.value.clone()} described_by={described_by.clone()} {on_choose} />
            }
            if let Some(problem) = &row.problem {
                <p id={described_by} class="settings-problem" role="alert">{ problem }</p>
            }
        </>
    }
}
