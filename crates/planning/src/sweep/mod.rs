//! Sweeps: one scenario under many combinations of settings, each with many seeds.
//!
//! A *combination* is one value for each varied field. A *run* is one combination with one seed. Runs are
//! independent, so they can use any thread or machine. A *row* of the table is all runs of one combination.
//!
//! ```text
//!   cluster.r=1..2, two seeds            shard files                table
//!     r=1 seed 1   r=1 seed 2    ->    one line of counts and  ->   r=1  all its seeds
//!     r=2 seed 1   r=2 seed 2          histograms per run           r=2  all its seeds
//! ```
//!
//! A shard file contains only whole numbers, texts and the scenario, so runs are read back exactly as they were
//! written. A table that is merged from several shards is therefore byte for byte the table of the whole sweep. Another
//! version of the program may continue a stopped sweep, and a header in the shard file records which version did which
//! runs. This module does not deal with files, threads or terminals.

mod axis;
mod grid;
mod plan;
mod predicted;
mod run;
mod shard;
mod table;

pub use axis::{Axis, AxisError};
pub use grid::{Grid, GridError};
pub use plan::{
    HeaderError, ImpossibleCombination, PlanError, SHARD_FORMAT, Sweep, SweepCombination, SweepPlan,
};
pub use predicted::{SweepFigures, SweepPrediction};
pub use run::RunResult;
pub use shard::{FinishedRuns, Shard, ShardError, ShardFileError, ShardLineError};
pub use table::{Field, RowMode, SweepTable};
