//! Controls of the cluster: the request form, N/R/W, workload, network, faults and mechanisms.

mod fault_buttons;
mod latency;
mod mechanisms;
mod need_note;
mod network;
mod quorum;
mod rare_faults;
mod request_options;
mod requests;
mod seats;
mod switches;
mod text_field;
mod workload;
mod writer;

pub(crate) use fault_buttons::fault_buttons;
pub(crate) use mechanisms::{MechanismsPanel, repair_rates};
pub(crate) use network::NetworkPanel;
pub(crate) use quorum::QuorumPanel;
pub(crate) use request_options::RequestOptions;
pub(crate) use requests::requests;
pub(crate) use switches::{switches, traffic_switch, unfold_button};
pub(crate) use workload::WorkloadPanel;
