//! A titled panel.

use yew::prelude::*;

use super::glossary::Term;
use super::term::label_text;

/// The heading and the contents of the panel.
#[derive(PartialEq, Properties)]
pub(crate) struct PanelProps {
    /// A name that is unique in the document. It is used for the panel's class and for the id of its heading.
    pub(crate) name: AttrValue,
    /// The heading.
    pub(crate) title: AttrValue,
    /// The term of the glossary that explains the heading.
    #[prop_or_default]
    pub(crate) term: Option<Term>,
    /// The content beside the heading.
    #[prop_or_default]
    pub(crate) aside: Html,
    /// The contents.
    pub(crate) children: Html,
}

/// A panel with a title.
#[component]
pub(crate) fn Panel(props: &PanelProps) -> Html {
    let heading = format!("{}-heading", props.name);
    html! {
        <section class={classes!("panel", props.name.to_string())} aria-labelledby={heading.clone()}>
            <header class="panel-header">
                <h2 id={heading}>{ label_text(&props.title, props.term) }</h2>
                { props.aside.clone() }
            </header>
            { props.children.clone() }
        </section>
    }
}
