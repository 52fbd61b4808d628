//! A small whole number with buttons to decrease and increase it.

use ringside_language::text;
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::glossary::Term;
use super::term::label_text;

/// The number, and its bounds.
#[derive(PartialEq, Properties)]
pub(crate) struct StepperProps {
    /// The name: a letter.
    pub(crate) name: AttrValue,
    /// The term of the glossary that explains it.
    #[prop_or_default]
    pub(crate) term: Option<Term>,
    /// The meaning of the number, in a few words.
    pub(crate) meaning: AttrValue,
    /// Another name of the number, such as QUORUM, for the tooltip and for screen readers.
    #[prop_or_default]
    pub(crate) alias: Option<&'static str>,
    /// The number in force.
    pub(crate) value: u16,
    /// The largest number; the smallest is one.
    pub(crate) most: u16,
    /// The reason why the number can't change, or `None` if it can.
    #[prop_or_default]
    pub(crate) fixed: Option<AttrValue>,
    /// Whether only the buttons change the number, which then is no field.
    #[prop_or_default]
    pub(crate) is_compact: bool,
    /// Receives another number.
    pub(crate) on_set: Callback<u16>,
}

/// A small whole number with buttons to decrease and increase it. A number typed beyond the bounds becomes the
/// nearest bound.
#[component]
pub(crate) fn Stepper(props: &StepperProps) -> Html {
    let StepperProps { name, term, meaning, alias, value, most, fixed, is_compact, on_set } = props;
    let value = *value;
    let most = *most;
    // With `value` as an attribute, any rendering would wipe out a number that is being typed.
    let field = use_node_ref();
    use_effect_with(value, {
        let field = field.clone();
        move |value| {
            if let Some(input) = field.cast::<HtmlInputElement>() {
                input.set_value(&value.to_string());
            }
        }
    });
    let id = format!("stepper-{name}");
    let meaning_id = format!("{id}-meaning");
    // At a bound, a button is disabled only in ARIA, so that it keeps the focus.
    let button = |label: String, sign: &'static str, number: Option<u16>| {
        let onclick = number.map(|number| on_set.reform(move |_: MouseEvent| number));
        html! {
            <button type="button" aria-label={label} disabled={fixed.is_some()}
                aria-disabled={onclick.is_none().then_some("true")} {onclick}>{ sign }</button>
        }
    };
    let on_change = {
        let on_set = on_set.clone();
        Callback::from(move |event: Event| {
            let Some(input) =
                event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok())
            else {
                return;
            };
            let number = Some(input.value_as_number()).filter(|number| number.is_finite());
            let number = number.map_or(value, |number| number.clamp(1.0, f64::from(most)) as u16);
            // A typed number is in force only once the cluster has accepted it.
            input.set_value(&value.to_string());
            if number != value {
                on_set.emit(number);
            }
        })
    };
    html! {
        <div class="stepper" title={fixed.clone().or(alias.map(AttrValue::Static))}>
            <label for={id.clone()}>{ label_text(name, *term) }</label>
            <div class="stepper-row" data-repeats="">
                { button(text!("Decrease {name}"), "\u{2212}", (value > 1).then(|| value - 1)) }
                if *is_compact {
                    <output {id} aria-describedby={meaning_id.clone()}>{ value }</output>
                } else {
                    <input {id} type="number" inputmode="numeric" min="1" max={most.to_string()} step="1"
                        ref={field} aria-describedby={meaning_id.clone()}
                        disabled={fixed.is_some()} onchange={on_change} />
                }
                { button(text!("Increase {name}"), "+", (value < most).then(|| value + 1)) }
            </div>
            <span id={meaning_id} class="stepper-meaning">{ meaning }{ " " }<span class="visually-hidden">{ *alias }</span></span>
        </div>
    }
}
