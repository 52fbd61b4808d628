//! The view "Compare": the one table of N, R and W, under the delays of the run or those of a file.

mod columns;
mod overview;
mod table;
mod view;

pub(crate) use columns::{Cell, Figures, Head, Span, common_cells, common_heads, sizes};
pub(crate) use table::{ChoiceRow, ChoiceTable};
pub(crate) use view::compare_view;
