//! A list to choose from.

use std::cell::Cell;

use wasm_bindgen::JsCast;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use super::choice::ChoiceProps;
use super::term::label_text;

/// A drop-down list to choose from.
#[component]
pub(crate) fn Select(props: &ChoiceProps) -> Html {
    let select = use_node_ref();
    let tries = use_state(|| 0_u32);
    // The "selected" attribute of an option only sets the initial choice. The current one is a property of the
    // list, which is set once its options exist, and again after a choice that was refused.
    // The options may change and change back before an effect runs, so an effect's dependencies would miss that.
    let is_outdated =
        use_memo((props.value.clone(), props.choices.clone(), *tries), |_| Cell::new(true));
    use_effect({
        let select = select.clone();
        let value = props.value.clone();
        move || {
            if let Some(select) = select.cast::<HtmlSelectElement>().filter(|_| is_outdated.take())
            {
                select.set_value(&value);
            }
        }
    });
    let on_change = {
        let on_choose = props.on_choose.clone();
        Callback::from(move |event: Event| {
            let select =
                event.target().and_then(|target| target.dyn_into::<HtmlSelectElement>().ok());
            if let Some(select) = select {
                on_choose.emit(select.value());
                tries.set(tries.wrapping_add(1));
            }
        })
    };
    html! {
        <label class="field">
            <span class="field-name">{ label_text(&props.label, props.term) }</span>
            <select ref={select} aria-describedby={props.described_by.clone()} onchange={on_change}>
                { for props.choices.iter().map(|choice| html! {
                    <option key={choice.value.as_str()} value={&choice.value}
                        selected={choice.value == props.value}>
                        { &choice.text }
                    </option>
                }) }
            </select>
        </label>
    }
}
