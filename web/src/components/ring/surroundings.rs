//! The tools, the legend and the table of the ring. They are on the whole page only, and are loaded with its controls.

use std::rc::Rc;

use yew::prelude::*;

use super::key_count::KeyCount;
use super::legend::Legend;
use super::stage::believed_down;
use super::table::RingTable;
use super::tools::{RingTools, observers};
use crate::components::widgets::draw;
use crate::engine::use_run;
use crate::graphics::kinds::{Family, FamilySet};
use crate::graphics::ring::Point;
use crate::parts::table;
use crate::state::ring::{RingPicture, RingView};
use crate::state::{Action, Snapshot};

/// The functions that render them.
pub(crate) struct Surroundings {
    /// Renders the ring as a table.
    pub(super) table: fn(&Rc<Snapshot>, &Rc<RingPicture>) -> Html,
    /// Renders the number of keys by agreement.
    pub(super) count: fn(&Rc<RingPicture>) -> Html,
    /// Renders the viewpoint, the zoom and the legend.
    pub(super) tools: fn(Props) -> Html,
}

table! {
    /// The tools, the legend and the table of the ring.
    SURROUNDINGS in controls: Surroundings = Surroundings {
        table: |snapshot, picture| draw!(RingTable { snapshot: snapshot.clone(), picture: picture.clone() }),
        count: |picture| draw!(KeyCount { picture: picture.clone() }),
        tools: |Props { snapshot, ring, aim, hidden }| draw!(Tools { snapshot, ring, aim, hidden })
    }
}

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
fn Tools(props: &Props) -> Html {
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
            { draw!(RingTools { ring: *ring, nodes, believed_down, aim: *aim }) }
            { draw!(Legend { hidden: *hidden, on_toggle,
                centres: frame.placement.as_ref().map_or(0, |it| it.replicas.len() as u16) }) }
        </>
    }
}
