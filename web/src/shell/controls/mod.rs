//! Controls of the cluster: the request form, N/R/W, the faults and the switches.

mod fault_buttons;
mod quorum;
mod request_options;
mod requests;
mod seats;
mod switches;
mod text_field;
mod writer;

pub(crate) use fault_buttons::fault_buttons;
pub(crate) use quorum::{QuorumControls, QuorumPanel, level_choices};
pub(crate) use request_options::RequestOptions;
pub(crate) use requests::{MAX_KEY_LENGTH, RequestControls, requests};
pub(crate) use switches::{settings_button, switches, traffic_switch, unfold_button};
pub(crate) use text_field::TextField;
