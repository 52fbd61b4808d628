//! The controls of mechanisms, each with a sentence that describes it.

use ringside_language::Label;
use yew::prelude::*;

use crate::widgets::{Choice, DetentSlider, Scale, Segments, Select, Switch};

/// A choice: its value, its name, which identifies it in English, and the sentence that describes it.
pub(super) type DescribedChoice<T> = (T, Label, Label);

pub(super) fn switch(label: Label, sentence: Label, on: bool, on_switch: Callback<bool>) -> Html {
    let control = html! {
        <div class="setting-row">
            <span class="setting-name" aria-hidden="true">{ label.text() }</span>
            <Switch label={label.text()} {on} {on_switch} described_by={id(label)} />
        </div>
    };
    described(control, label, sentence.text())
}

/// A choice between two or three values, side by side.
pub(super) fn segments<T: Copy + PartialEq + 'static>(
    label: Label,
    choices: &'static [DescribedChoice<T>],
    value: T,
    on_choose: &Callback<T>,
) -> Html {
    let (name, sentence) = chosen(choices, value);
    let control = html! {
        <>
            <span class="setting-name" aria-hidden="true">{ label.text() }</span>
            <Segments label={label.text()} choices={named(choices)} value={name}
                described_by={id(label)} on_choose={by_name(choices, on_choose)} />
        </>
    };
    described(control, label, sentence)
}

/// A choice from a list.
pub(super) fn list<T: Copy + PartialEq + 'static>(
    label: Label,
    choices: &'static [DescribedChoice<T>],
    value: T,
    on_choose: &Callback<T>,
) -> Html {
    let (name, sentence) = chosen(choices, value);
    let control = html! {
        <Select label={label.text()} choices={named(choices)} value={name}
            described_by={id(label)} on_choose={by_name(choices, on_choose)} />
    };
    described(control, label, sentence)
}

/// A slider with its sentence.
pub(super) fn described_slider(
    label: Label,
    sentence: Label,
    scale: &'static Scale,
    value: f64,
    on_set: Callback<f64>,
) -> Html {
    let control = html! {
        <DetentSlider label={label.text()} {scale} {value} {on_set} described_by={id(label)} />
    };
    described(control, label, sentence.text())
}

/// A slider without a sentence, where that of the group is enough.
pub(super) fn slider(
    label: Label,
    scale: &'static Scale,
    value: f64,
    on_set: Callback<f64>,
) -> Html {
    html! { <DetentSlider label={label.text()} {scale} {value} {on_set} /> }
}

/// Returns the name of a value.
pub(super) fn name_of<T: Copy + PartialEq>(
    choices: &[DescribedChoice<T>],
    value: T,
) -> &'static str {
    choices.iter().find(|choice| choice.0 == value).map_or("", |choice| choice.1.text())
}

/// Returns the English name and the sentence of a value.
fn chosen<T: Copy + PartialEq>(
    choices: &[DescribedChoice<T>],
    value: T,
) -> (&'static str, &'static str) {
    choices
        .iter()
        .find(|choice| choice.0 == value)
        .map_or(("", ""), |choice| (choice.1.english(), choice.2.text()))
}

fn named<T>(choices: &[DescribedChoice<T>]) -> Vec<Choice> {
    choices.iter().map(|choice| Choice::new(choice.1.english(), choice.1.text())).collect()
}

fn by_name<T: Copy>(
    choices: &'static [DescribedChoice<T>],
    on_choose: &Callback<T>,
) -> Callback<String> {
    let on_choose = on_choose.clone();
    Callback::from(move |name: String| {
        if let Some(choice) = choices.iter().find(|choice| choice.1.english() == name) {
            on_choose.emit(choice.0);
        }
    })
}

/// Renders a control above the sentence that describes it.
fn described(control: Html, label: Label, sentence: &'static str) -> Html {
    html! { <div class="setting">{ control }<p id={id(label)} class="sentence">{ sentence }</p></div> }
}

fn id(label: Label) -> String {
    format!("about-{}", label.english().to_ascii_lowercase().replace(' ', "-"))
}
