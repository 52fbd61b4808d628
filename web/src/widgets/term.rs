//! Terms whose explanation is shown on hover, focus and tap.

use yew::prelude::*;

use super::glossary::Term;

/// A term, and the text that it explains.
#[derive(PartialEq, Properties)]
pub(crate) struct ExplainedProps {
    /// The term of the glossary.
    pub(crate) of: Term,
    /// A sentence about this place, which comes after the explanation of the term.
    #[prop_or_default]
    pub(crate) note: Option<AttrValue>,
    /// The text that the user sees.
    pub(crate) children: Html,
}

/// Renders a label, which is a term if it has an entry in the glossary.
pub(crate) fn label_text(label: &AttrValue, term: Option<Term>) -> Html {
    match term {
        Some(of) => html! { <Explained {of}>{ label }</Explained> },
        None => html! { <>{ label }</> },
    }
}

/// A term within a text or a label. Other elements, such as badges, name their term by the attribute
/// [`TERM_ATTRIBUTE`](super::glossary::TERM_ATTRIBUTE) themselves.
#[component]
pub(crate) fn Explained(props: &ExplainedProps) -> Html {
    html! {
        <span class="term" data-term={props.of.english_name()} data-note={props.note.clone()}>
            { props.children.clone() }
        </span>
    }
}
