//! The tools and the legend around the ring.

use std::rc::Rc;

use ringside_viewer::features::ranges::RangesState;
use ringside_viewer::pictures::kinds::{Family, FamilySet};
use ringside_viewer::{LayoutMessage, Snapshot};
use yew::prelude::*;

use super::legend::Legend;
use super::tools::{RingTools, observers};
use super::view::believed_down;
use crate::runtime::use_runtime;

/// The state that the tools show.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    /// The latest snapshot.
    pub(super) snapshot: Rc<Snapshot>,
    /// The viewpoint, the zoom and the form of the ring.
    pub(super) ring: RangesState,
    /// The families whose dots are hidden.
    pub(super) hidden: FamilySet,
}

/// The viewpoint, the zoom and the legend.
#[component]
pub(super) fn Tools(props: &Props) -> Html {
    let Props { snapshot, ring, hidden } = props;
    let frame = &snapshot.frame;
    let nodes = use_memo(observers(&frame.nodes), Clone::clone);
    let runtime = use_runtime();
    let on_toggle = use_callback(runtime, |family: Family, runtime| {
        runtime.send(LayoutMessage::ToggleFamily(family));
    });
    let believed_down = ring.observer.map(|by| believed_down(frame, by));
    html! {
        <>
            <RingTools ring={*ring} {nodes} {believed_down} />
            <Legend hidden={*hidden} {on_toggle}
                centres={frame.placement.as_ref().map_or(0, |it| it.replicas.len() as u16)} />
        </>
    }
}
