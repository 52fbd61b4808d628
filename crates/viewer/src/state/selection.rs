//! What the user has selected: a key, an operation, nodes, and the subject of the open menu.

use std::rc::Rc;

use ringside_lab::frame::LogFilter;
use ringside_lab::story::Detail;
use ringside_lab::{Focus, MessageId, NodeId, RequestId};

use super::emphasis::Emphasis;
use super::view_params::WayBackParams;
use crate::drawing::scene::Highlight;

/// The key that is selected at first.
pub(crate) const DEFAULT_KEY: &str = "colour";

/// The message whose card is open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MenuSubject {
    /// A held message on the ring.
    Held(MessageId),
    /// An arrow in the Messages view.
    Arrow(MessageId),
}

/// What is selected.
#[derive(Clone, Debug)]
pub struct Selection {
    /// The text of the key field. Requests go to this key, and every view shows it.
    pub key: String,
    /// The key that the user had chosen before an operation with another key was selected.
    pub previous_key: Option<String>,
    /// Whether the user has picked the key in Ranges, which then draws its walk.
    pub(crate) is_key_marked: bool,
    /// The selected operation, or `None` for the user's own last one.
    pub operation: Option<RequestId>,
    /// The user's last operation, if it is not shown unless they select it.
    pub(crate) dismissed: Option<RequestId>,
    /// The nodes that Partition cuts off, in order.
    pub nodes: Rc<Vec<NodeId>>,
    /// The two replicas whose Merkle trees are shown, or `None` until the view or the user has chosen them.
    pub(crate) pair: Option<[NodeId; 2]>,
    /// The node that the Gossip view has shown last. It breaks ties, which keeps the picture steady.
    pub(crate) gossip_subject: Option<NodeId>,
    /// The node whose panel is open.
    pub inspected: Option<NodeId>,
    /// The index of the range that has the pointer or the focus in "All keys".
    pub pointed_range: Option<usize>,
    /// The subject of the open menu, if any.
    pub menu: Option<MenuSubject>,
    /// The nodes that the caption of a story names.
    pub outlined: Rc<Vec<NodeId>>,
    /// What a step of a story, or a challenge, hides on the ring. It stays hidden when the user acts.
    pub(crate) hidden: Vec<Detail>,
    pub emphasis: Emphasis,
    /// Whether a click on a thing in the picture highlights it.
    pub is_picking: bool,
    /// The lines that the panel Log shows.
    pub log_filter: LogFilter,
    /// Whether the view follows the run, which it does until the user selects something.
    pub is_following: bool,
    /// The value of the merge that Ann has begun, as an address holds it.
    pub(crate) merge: Option<String>,
    /// That merge's request, while it is under way.
    pub(crate) merge_request: Option<RequestId>,
    /// Where "Back to the traffic" leads, while a case is open.
    pub(crate) way_back: Option<WayBackParams>,
}

impl Default for Selection {
    fn default() -> Self {
        Self {
            key: DEFAULT_KEY.to_owned(),
            previous_key: None,
            is_key_marked: false,
            operation: None,
            dismissed: None,
            nodes: Rc::default(),
            pair: None,
            gossip_subject: None,
            inspected: None,
            pointed_range: None,
            menu: None,
            outlined: Rc::default(),
            hidden: Vec::new(),
            emphasis: Emphasis::default(),
            is_picking: false,
            log_filter: LogFilter::default(),
            is_following: true,
            merge: None,
            merge_request: None,
            way_back: None,
        }
    }
}

impl Selection {
    /// Returns the key that the view shows, or `None` if the key field is empty.
    pub fn shown_key(&self) -> Option<&str> {
        (!self.key.is_empty()).then_some(&self.key)
    }

    /// Whether the picture leaves a detail out.
    pub fn hides(&self, detail: Detail) -> bool {
        self.hidden.contains(&detail) || self.emphasis.hidden.contains(&detail)
    }

    /// Lists the details that the picture leaves out.
    pub(crate) fn hidden_details(&self) -> Vec<Detail> {
        Detail::ALL.iter().copied().filter(|detail| self.hides(*detail)).collect()
    }

    /// Returns what the picture highlights.
    pub fn highlight(&self) -> Highlight {
        let Emphasis { highlighted, notes, .. } = &self.emphasis;
        Highlight { names: highlighted.clone(), notes: notes.clone(), is_picking: self.is_picking }
    }

    /// Ends the outlines and the highlight, because the sentence that was about them is gone.
    pub(crate) fn end_highlight(&mut self) {
        self.outlined = Rc::default();
        self.emphasis = self.emphasis.without_highlight();
    }

    pub(crate) fn focus(&self) -> Focus {
        Focus { key: self.shown_key().map(str::to_owned), operation: self.operation }
    }

    /// Stops following the run, and keeps the key that is shown.
    pub(crate) const fn stop_following(&mut self) {
        self.is_following = false;
    }

    pub(crate) fn set_key(&mut self, key: String) {
        self.key = key;
        self.previous_key = None;
    }

    /// Selects the key of an operation, and remembers the key that the user had chosen.
    pub(crate) fn take_key(&mut self, key: String) {
        if self.key == key {
            return;
        }
        let replaced = std::mem::replace(&mut self.key, key);
        let own = self.previous_key.take().unwrap_or(replaced);
        if own != self.key && !own.is_empty() {
            self.previous_key = Some(own);
        }
    }

    pub(crate) fn toggle_node(&mut self, node: NodeId) {
        let nodes = Rc::make_mut(&mut self.nodes);
        match nodes.binary_search(&node) {
            Ok(index) => _ = nodes.remove(index),
            Err(index) => nodes.insert(index, node),
        }
    }

    /// Deselects all nodes, and closes the open menu.
    pub(crate) fn clear_nodes(&mut self) {
        self.nodes = Rc::default();
        self.menu = None;
    }

    /// Forgets what belongs to the previous run. Selected nodes stay if the new cluster has them.
    pub(crate) fn reset(&mut self, node_count: usize) {
        self.operation = None;
        self.pair = None;
        self.gossip_subject = None;
        self.merge = None;
        self.merge_request = None;
        self.way_back = None;
        self.dismissed = None;
        self.previous_key = None;
        self.is_key_marked = false;
        self.menu = None;
        self.outlined = Rc::default();
        self.hidden.clear();
        self.emphasis = Emphasis::default();
        Rc::make_mut(&mut self.nodes).retain(|node| node.index() < node_count);
    }
}
