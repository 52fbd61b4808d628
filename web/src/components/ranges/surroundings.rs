//! The tools and the legend around the ring.

use std::rc::Rc;

use ringside_viewer::pictures::kinds::{Family, FamilySet};
use ringside_viewer::pictures::ranges::Point;
use yew::prelude::*;

use super::legend::Legend;
use super::tools::{RingTools, observers};
use super::view::believed_down;
use crate::engine::use_run;
use crate::state::ring::RingView;
use crate::state::{Action, Snapshot};

/// The state that the tools show.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    /// The latest snapshot.
    pub(super) snapshot: Rc<Snapshot>,
    /// The viewpoint, the zoom and the form of the ring.
    pub(super) ring: RingView,
    /// The point to zoom in on.
    pub(super) aim: Point,
    /// The families whose dots are hidden.
    pub(super) hidden: FamilySet,
}

/// The viewpoint, the zoom and the legend.
#[component]
pub(super) fn Tools(props: &Props) -> Html {
    let Props { snapshot, ring, aim, hidden } = props;
    let frame = &snapshot.frame;
    let nodes = use_memo(observers(&frame.nodes), Clone::clone);
    let engine = use_run();
    let on_toggle = use_callback(engine, |family: Family, engine| {
        engine.dispatch(Action::ToggleFamily(family));
    });
    let believed_down = ring.observer.map(|by| believed_down(frame, by));
    html! {
        <>
            <RingTools ring={*ring} {nodes} {believed_down} aim={*aim} />
            <Legend hidden={*hidden} {on_toggle}
                centres={frame.placement.as_ref().map_or(0, |it| it.replicas.len() as u16)} />
        </>
    }
}
