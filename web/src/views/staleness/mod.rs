//! The Staleness view with its four charts, and their details.

mod alerts;
mod caveats;
mod chart;

mod curve;
mod details;
mod nodes;
mod picture;
mod runbook;
mod view;

pub(crate) use chart::{Chart, max_rows};
pub(crate) use details::measurements_panel;
pub(crate) use view::{chart_choice, live_chart, staleness_view};

use crate::browser::styles;

/// Adds the styles of the charts and the SLOs.
pub(crate) fn add_styles() {
    styles::add(include_str!("../../../../static/styles/staleness/view.css"));
    styles::add(include_str!("../../../../static/styles/staleness/slos.css"));
    styles::add(include_str!("../../../../static/styles/staleness/nodes.css"));
}
