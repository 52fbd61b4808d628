//! The Ringside app as a state machine without I/O.
//!
//! A [`Viewer`] holds the run that the app shows and everything that the user has chosen. It works like a node of the
//! store. Input arrives through [`Viewer::handle`] and [`Viewer::tick`]. Work for the browser leaves as an [`Effect`],
//! and the [`ViewModel`] describes what to draw. The crate depends on neither Yew nor the browser, so a native test can do
//! whatever a user can.
//!
//! ```
//! use std::rc::Rc;
//!
//! use ringside_viewer::state::request_form::Verb;
//! use ringside_viewer::{Effect, Environment, Message, Viewer};
//!
//! let mut viewer = Viewer::new(Environment::default(), Rc::new(|| 0.0));
//! viewer.handle(Message::Request(Verb::Put));
//! let mut now_ms = 0.0;
//! while let Some(effect) = viewer.poll_effect() {
//!     if effect == Effect::RequestFrame && now_ms < 20_000.0 {
//!         now_ms += 16.0;
//!         viewer.tick(now_ms, 8.0);
//!     }
//! }
//! let model = viewer.model();
//! let write = model.snapshot.frame.operation.as_ref().unwrap();
//! assert!(write.outcome.as_ref().unwrap().ok);
//! ```
//!
//! Anything that the first screen does not need is a [`Feature`], which is installed when its code has loaded.

#![allow(missing_docs, reason = "above the core, a comment says only what the name cannot")]

mod announcer;
mod chunk;
pub mod drawing;
mod effect;
mod environment;
pub mod format;
pub mod guide;
mod message;
mod model;
pub mod modes;
pub mod panels;
pub mod pictures;
pub mod runs;
mod session;
mod snapshot_rate;
pub mod state;
mod viewer;
pub mod views;
pub mod worker;

pub use announcer::Announcer;
pub use chunk::Chunk;
pub use effect::{Effect, HistoryEffect, Timer};
pub use environment::{Clock, Deadline, Environment};
pub use message::{
    BrowserMessage, FeatureMessage, FormMessage, LayoutMessage, Message, SelectionMessage,
    Shortcut, Steps, TimeMessage, ViewMessage, WindowMessage,
};
pub use model::{
    Feature, FoldedControls, LoadedFeature, Snapshot, StateLine, ViewFrame, ViewModel,
};
pub use session::{Change, ReplayProgress, Session};
pub use state::mechanism::Mechanism;
pub use viewer::Viewer;
