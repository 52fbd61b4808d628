//! Buttons that have the page written in another language.

use yew::prelude::*;

use crate::browser::language;
use crate::engine::use_run;
use crate::state::language::Language;

/// The size of the buttons.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// Whether there is room for no more than two letters.
    pub(crate) is_short: bool,
}

/// A button for each other language, in that language.
#[component]
pub(crate) fn LanguageButtons(props: &Props) -> Html {
    let engine = use_run();
    let others = Language::ALL.into_iter().filter(|it| *it != language::current());
    let button = |other: Language| {
        let engine = engine.clone();
        let on_click = Callback::from(move |_: MouseEvent| engine.change_language(other));
        let class = props.is_short.then_some("icon-button");
        let name = other.own_name();
        let text = if props.is_short { other.tag().to_ascii_uppercase() } else { name.to_owned() };
        html! {
            <button type="button" {class} lang={other.tag()} aria-label={name} title={name}
                onclick={on_click}>
                <span>{ text }</span>
            </button>
        }
    };
    others.map(button).collect()
}
