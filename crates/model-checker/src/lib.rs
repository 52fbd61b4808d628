//! A model checker that tries every interleaving of the messages of a few operations, on the store's own nodes.
//!
//! A [`Plan`] has the nodes of a small cluster, some operations on one key, and the faults that may happen. An
//! [`Explorer`] tries every [`RunStep`] in every state, breadth first, and returns a shortest [`Run`] for each *outcome*: each
//! different sequence of requests and answers that the clients can see.
//!
//! The crate does not classify outcomes. Its caller replays each run as an ordinary run, and applies the usual
//! checkers. If no outcome shows an anomaly, no interleaving does.
//!
//! If the operations have [`Wanted`] answers, the only outcomes are runs that give these answers. A search can also
//! begin [after some steps](Explorer::after).
//!
//! # What is left out, and why nothing is lost
//!
//! - Differences that [`Node::fingerprint`](ringside_store::Node::fingerprint) ignores do not make states distinct.
//! - Two deliveries to different nodes that no client notices commute: only one of their orders is tried (sleep sets;
//!   Godefroid, 1996).
//! - An answer to an operation that its coordinator has already ended has no effect, and is dropped.
//! - Among symmetric nodes, an operation uses a node that has already coordinated, or the first of the others.
//! - With wanted answers, a run ends at its first wrong answer, and the order of past answers does not make states
//!   distinct.
//!
//! # What is not modelled
//!
//! These two simplifications do lose runs, so the caller must state them with every "never":
//!
//! - Requests and replies between a client and its coordinator take no time.
//! - Time does not pass, except that each write is later than the previous write if the store compares timestamps.

#![allow(missing_docs, reason = "above the core, a comment says only what the name cannot")]

mod explorer;
mod history;
mod interner;
mod message_names;
mod plan;
mod run;
mod state;

pub use explorer::{Explorer, Limits, Progress};
pub use plan::{Faults, MAX_OPERATIONS, Plan, PlannedOperation, Standing, Through, Wanted};
pub use run::{Answer, MessageRef, Run, RunStep};
