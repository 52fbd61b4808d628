//! The token band around the dial.

use std::rc::Rc;

use ringside_lab::{NodeId, Token};
use ringside_viewer::pictures::ranges::{SVG, Zoom};
use yew::prelude::*;

use crate::graphics::ranges::{LetterSize, OwnerArcs, band};

/// The tokens to draw.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The tokens of the ring.
    pub(crate) tokens: Rc<Vec<Token>>,
    /// The visible part of the ring.
    pub(crate) view: Zoom,
    pub(crate) letters: LetterSize,
    /// The nodes whose arcs stand out.
    pub(crate) marked: Rc<Vec<NodeId>>,
}

/// The arcs with the letter of their owner where there is room. It is drawn once
/// per ring and visible part, however often the picture changes.
#[component]
pub(crate) fn RingBand(props: &Props) -> Html {
    let drawn = (props.tokens.clone(), props.view, props.letters);
    let shown = use_memo(drawn, |(tokens, view, letters)| band(tokens, *view, *letters));
    html! {
        <g class={classes!("band", shown.with_gaps.then_some("with-gaps"))}>
            { for shown.owners.iter().map(|arcs| owner(arcs, props.marked.contains(&arcs.node))) }
        </g>
    }
}

fn owner(arcs: &OwnerArcs, is_marked: bool) -> Html {
    let name = arcs.node.to_string();
    let letter = |place: &ringside_viewer::pictures::Point| {
        let (x, y) = (format!("{:.1}", place.x * SVG), format!("{:.1}", place.y * SVG));
        html! { <text {x} {y}>{ &name }</text> }
    };
    html! {
        <g key={name.clone()} class={is_marked.then_some("is-marked")}>
            <path d={arcs.path.clone()} />
            { for arcs.letters.iter().map(letter) }
        </g>
    }
}
