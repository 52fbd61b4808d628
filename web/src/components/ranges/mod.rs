//! The ring lens: nodes, keys, cuts and messages on the ring, as a picture or a table.

mod cut_lines;
mod departed_nodes;
mod fetch_lanes;
mod flow_note;
mod gestures;
mod key_count;
mod key_points;
mod key_walk;
mod legend;
mod node_button;
mod node_holdings;
mod node_name;
mod placement;
mod ring_band;
mod surroundings;
mod table;
mod tags;
mod tools;
mod view;
mod viewpoint;

pub(crate) use legend::Legend;
pub(crate) use node_button::{state as node_state, suspected_by};
pub(crate) use node_name::node_name;
pub(crate) use tags::clogged;
pub(crate) use view::RangesLens;
