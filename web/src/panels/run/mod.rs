//! The panel "This run": the scenario's description, its schedule and its seed.

mod plans;
mod run_panel;

pub(crate) use run_panel::RunPanel;
