//! Data for the Gossip view: each node's view of the membership, and one node's suspicion of another over time.

mod join_news;
mod peer_views;
mod phi_trace;
mod suspicion_history;

pub use join_news::{JoinNews, join_news};
pub use peer_views::peer_views;
pub use peer_views::suspicion_level;
pub use peer_views::{PeerView, PeerViewError, PeerViews, TrueNodeState};
pub use phi_trace::PhiTrace;
pub use phi_trace::phi_trace;
pub use suspicion_history::{SuspicionHistory, suspicion_history};

pub use crate::observers::latest_join::Hearing;
pub use crate::observers::suspicions::CountStep;
