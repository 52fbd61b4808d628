//! What decides how messages are painted over the ring.

use std::rc::Rc;

use ringside_lab::{InFlight, MessageId, RequestId};

use super::{Dial, Zoom};
use crate::pictures::kinds::{FamilySet, MessageStyle};

/// The layout and the selection with which the lab's messages are painted.
#[derive(Clone, Debug, PartialEq)]
pub struct Scene {
    /// The places of the nodes.
    pub dial: Rc<Dial>,
    /// The families whose dots are hidden.
    pub hidden: FamilySet,
    /// The selected request, whose messages stand out.
    pub selected: Option<RequestId>,
    /// The message that the user has clicked.
    pub picked: Option<MessageId>,
    /// The part of the ring that is in view.
    pub view: Zoom,
}

impl Scene {
    /// Whether a message's dot is shown.
    pub fn shows(&self, flight: &InFlight) -> bool {
        !self.hidden.contains(MessageStyle::of(flight.kind).family)
    }
}
