//! What the app draws: the snapshot of the run, the features that add their data to it, and the view model.

mod feature;
mod offer_row;
mod snapshot;
mod state_line;
mod view_model;

pub use feature::{Feature, LoadedFeature};
use offer_row::OfferRow;
pub use snapshot::{Snapshot, ViewFrame};
pub use state_line::StateLine;
pub use view_model::{FoldedControls, ViewModel};
