//! Answers "which R and W?" by running the store.
//!
//! A [`Table`] has a row for each [`QuorumChoice`], and a [`Column`] for the healthy cluster and for each fault. A
//! [`Measurement`] fills one [`Cell`] from ordinary runs. The caller decides where and when these advance: the app
//! uses a worker and `ringside compare` uses threads, and both get the same table. `tests/long_outages.rs` checks the
//! advice, and shares nothing of its method.
//!
//! ```
//! use ringside_lab::{Lab, Scenario, present::scenario_under_traffic};
//! use ringside_planning::compare::{Measurement, Table, Verdict};
//!
//! let lab = Lab::open(Scenario::default()).unwrap();
//! let table = Table::new(scenario_under_traffic(&lab)).unwrap();
//! // The first cell is that of the present choice, a majority, without a fault.
//! let cell = Measurement::new(&table, table.unmeasured()[0]).finish();
//! assert_eq!(cell.verdict, Verdict::Meets);
//! ```

mod answer;
mod budget;
mod cell;
mod choice;
mod column;
mod evidence;
mod export;
mod measurement;
mod series;
mod table;
mod victim;

pub use answer::Answer;
pub use cell::{Cell, PhaseFigures, Verdict};
pub use choice::{QuorumChoice, level_name};
pub use column::{Column, Situation, Survival};
pub use evidence::{Evidence, Harm};
pub use measurement::Measurement;
pub use table::{Place, Table};
