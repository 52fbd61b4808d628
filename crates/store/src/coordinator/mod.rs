//! Coordinations: the operations that a node carries out for clients.
//!
//! ```text
//!   get_core  put_core    pure cores, as in Riak: they take answers, return repairs, versions and
//!      |         |        responses, and know no messages and no time
//!     get       put       `impl Node`: choose replicas, send to them, count their answers
//!       \       /
//!       lifecycle         `impl Node`: opening, settling, deadlines
//! ```
//!
//! `update` applies a change to a counter or a set, and replicates the new state as a put. `hinting` finds a holder
//! for each hint of a put.
//!
//! An answer removes its operation from the table of operations in progress, and passes it on. If the operation is not
//! finished afterwards, it goes back into the table.

mod get;
mod get_core;
mod hinting;
mod lifecycle;
mod put;
mod put_core;
mod update;

pub(crate) use get::ReadAnswer;
pub(crate) use hinting::UnconfirmedHints;
pub(crate) use put::WriteRequest;
pub(crate) use put_core::Write;

use std::hash::{Hash, Hasher};

use crate::quorum::{Needed, Tally};
use crate::request::UnavailableReason;
use crate::{Instant, Key, NodeId, PreferenceList, RequestId, RequestOptions, Response};
use get_core::GetCore;
use put_core::PutCore;

/// An operation in progress, from its request until every replica has answered or its time is up.
/// The client gets its response earlier, as soon as enough replicas have answered.
#[derive(Clone, Debug)]
pub(crate) struct Coordination {
    request: RequestId,
    key: Key,
    options: RequestOptions,
    tally: Tally,
    core: Core,
    began: Instant,
    /// Replicas that a read may still ask.
    spare: PreferenceList,
    /// The replica that a slow read asked in addition, and when.
    speculative: Option<(NodeId, Instant)>,
    replied: bool,
    /// Whether nothing is left to do: the client has its response, and no further answer counts.
    is_over: bool,
}

/// The part in which the kinds of operation differ.
#[derive(Clone, Debug, Hash)]
enum Core {
    Get(GetCore),
    Put(PutCore),
}

/// When it began does not count.
impl Hash for Coordination {
    fn hash<H: Hasher>(&self, into: &mut H) {
        let Self {
            request,
            key,
            options,
            tally,
            core,
            began: _,
            spare,
            speculative,
            replied,
            is_over,
        } = self;
        let speculative = speculative.map(|(replica, _)| replica);
        (request, key, options, tally, core, spare, speculative, replied, is_over).hash(into);
    }
}

impl Coordination {
    /// Creates an operation that needs these answers. No replica has been asked yet.
    fn new(
        now: Instant,
        request: RequestId,
        key: Key,
        options: RequestOptions,
        needed: Needed,
        core: Core,
    ) -> Self {
        Self {
            request,
            key,
            options,
            tally: Tally::new(needed),
            core,
            began: now,
            spare: PreferenceList::new(),
            speculative: None,
            replied: false,
            is_over: false,
        }
    }

    /// Whether the operation waits for answers to a read: a get does, and a register's put does
    /// until it writes.
    const fn is_reading(&self) -> bool {
        match &self.core {
            Core::Get(_) => true,
            Core::Put(put) => put.is_reading(),
        }
    }

    /// Returns the response of an operation that met its quorum, once.
    fn take_response(&mut self) -> Option<Response> {
        let response = match &self.core {
            Core::Get(get) => get.response(),
            Core::Put(put) => put.response()?,
        };
        (!std::mem::replace(&mut self.replied, true)).then_some(response)
    }

    /// Returns the response of an operation that ends without its quorum, or `None` if it has
    /// replied.
    fn fail(&mut self, cause: UnavailableReason) -> Option<Response> {
        if std::mem::replace(&mut self.replied, true) {
            return None;
        }
        let tally = self.deciding_tally();
        let answered = tally.have();
        let needed = tally.needed();
        let asked = tally.asked();
        Some(Response::Unavailable { cause, answered, needed, asked })
    }

    /// Returns the tally that the reply waits for.
    fn deciding_tally(&self) -> &Tally {
        match &self.core {
            Core::Get(get) => get.holders().unwrap_or(&self.tally),
            Core::Put(_) => &self.tally,
        }
    }

    /// Whether the client has its response.
    pub(crate) const fn has_replied(&self) -> bool {
        self.replied
    }
}
