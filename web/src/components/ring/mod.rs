//! The main picture: the replicas of the selected key on the ring, the client in the middle, and the messages between them.

mod client;
mod drawing;
mod menu;
mod messages;
mod node_look;
mod node_name;
mod picture;

pub(crate) use messages::FlyingMessages;
pub(crate) use node_name::node_state;
pub(crate) use picture::ring;
