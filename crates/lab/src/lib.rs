//! Experiments on a Dynamo-style cluster: scenarios, runs, and everything that can be observed about a run.
//!
//! A [`Scenario`] describes a cluster, its network and its workload in a readable file. A [`Lab`] runs it in virtual
//! time and takes [`Command`]s: requests to the store, faults, and changes of settings. A [`timeline::Timeline`] seeks
//! to any time in a run, and a link reproduces the run elsewhere. Observers of the journal answer questions about the
//! run: what each node holds ([`frame`]), which messages were sent ([`views::messages`]), why an operation ended as
//! it did ([`panels::why`]), how versions relate ([`views::versions`]), whether the histories are linearizable
//! ([`verdict`]), and how stale the reads are ([`views::staleness`]).
//!
//! A run depends only on its scenario, its seed and its commands. The crate reads no clock, entropy, file or network,
//! starts no thread, and draws no pictures. Its results are plain data and sentences ([`format`](mod@format)). An invalid scenario,
//! link or command is refused with the location and the reason, and changes nothing. No observer affects the run.
//!
//! The caller drives the loop: it advances the virtual time, gives commands, and reads frames.
//!
//! ```
//! use ringside_lab::{BuiltIn, Command, Focus, Instant, Lab};
//!
//! let scenario = BuiltIn::find("healthy").unwrap().scenario().unwrap();
//! let mut lab = Lab::open(scenario).unwrap();
//! lab.advance_to(Instant::from_us(1_000_000));
//! lab.command(Command::Put { key: "colour".into(), value: "blue".into(), through: None, ttl: None }).unwrap();
//! lab.advance_to(Instant::from_us(2_000_000));
//! let operation = lab.frame(&Focus::default()).operation.unwrap();
//! assert!(operation.outcome.unwrap().description.starts_with("ok: "));
//!
//! // A link repeats the run, command by command, to the same journal.
//! let (mut again, moment) = Lab::open_link(&lab.link()).unwrap();
//! again.advance_to(moment);
//! assert_eq!(again.digest(), lab.digest());
//! ```

#![allow(missing_docs, reason = "above the core, a comment says only what the name cannot")]

mod analysis;
pub mod answers;
pub mod axis;
pub mod encoding;
pub mod escape;
pub mod export;
pub mod faults;
pub mod format;
pub mod frame;
pub mod guarantees;
mod lab;
pub mod model_checking;
mod observers;
pub mod panels;
pub mod plot;
pub mod present;
mod run;
pub mod scenario;
mod sentences;
pub mod story;
pub mod successor;
pub mod timeline;
pub mod twins;
pub mod verdict;
pub mod views;

pub use analysis::fault_history;
pub use format::Person;
pub use frame::Focus;
pub use lab::Lab;
pub use observers::{Anomaly, Interest};
pub use ringside_checker as checker;
pub use ringside_sim::{
    ClientId, Contents, CoordinatorChoice, Digest, Endpoint, Entry, EntryKind, InFlight,
    Intervention, LinkImpairment, Loss, MAX_NODES, MessageId, MessageKind, Outcome, Regions,
};
pub use ringside_sorted as sorted;
pub use ringside_staleness::{pbs, slo};
pub use ringside_store::version::{Actor, Dot, VersionVector};
pub use ringside_store::{
    Detection, Duration, Event, HeartbeatStats, Instant, Key, Level, Levels, Names, NodeId,
    Operation, ParseDurationError, PayloadSize, Placement, Quorum, RequestId, Response, Settings,
    Status, Token, Value, crdt, settings,
};
pub use run::{
    CommandError, LINK_FORMAT, LinkError, Refusal, checksum, clean_link, formats, has_link,
    pack_bytes, unpack_bytes, url_fragment,
};
pub use scenario::{
    BUILT_IN, BuiltIn, Command, DirectedLink, Planned, Scenario, ScenarioError, UserRequest,
};
pub use story::pace;
