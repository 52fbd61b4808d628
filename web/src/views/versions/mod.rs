//! The buttons and the details of the Versions view.

mod details;

use ringside_lab::settings::Order;
use ringside_language::text;
use ringside_viewer::ViewModel;

use super::picture::{Tool, setting_tool};
pub(super) use details::{details, state_details};

pub(super) fn tools(model: &ViewModel) -> Vec<Tool> {
    let in_force = model.snapshot.frame.settings.order();
    let orders =
        [(text!("Vector clocks"), Order::Dotted), (text!("Last write wins"), Order::LastWriteWins)];
    let tool = |(label, order)| {
        setting_tool(model, label, order == in_force, &|settings| settings.versions.order = order)
    };
    orders.into_iter().filter_map(tool).collect()
}
