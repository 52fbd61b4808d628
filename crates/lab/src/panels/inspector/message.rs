//! What a message carries, read from the message itself.

use ringside_language::{count, text};
use ringside_sim::{MessageId, Payload};
use ringside_store::version::{Context, Siblings};
use ringside_store::{Key, Message, Request, RequestId, Response, Settings, Value};

use super::{KeyContents, StampedValue};
use crate::format::describe_context;
use crate::lab::Lab;

/// The maximum number of keys that are listed.
const MAX_LISTED: usize = 4;

/// What a message carries.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MessageContents {
    /// The first few keys that the message is about, with the versions that it carries.
    pub keys: Vec<KeyContents>,
    /// A sentence about what else the message carries or asks for. It may be empty.
    pub remark: String,
}

impl MessageContents {
    /// Reads a message of `request` that is in flight, or that the cluster watches.
    pub fn of(lab: &Lab, message: MessageId, request: RequestId) -> Option<Self> {
        // An answer does not repeat the key of its request.
        let key = lab.observers.operation_log.get(request).map(|record| &record.key);
        let reader = Reader { key, settings: lab.cluster().settings() };
        Some(match lab.cluster().payload(message)? {
            Payload::Request(request) => reader.request(request),
            Payload::Reply(response) => reader.response(response),
            Payload::Node(message) => reader.message(message),
        })
    }

    fn with_remark(self, remark: impl Into<String>) -> Self {
        Self { remark: remark.into(), ..self }
    }
}

struct Reader<'run> {
    /// The key of the operation that the message belongs to, if it belongs to one.
    key: Option<&'run Key>,
    settings: &'run Settings,
}

impl Reader<'_> {
    fn versions(&self, key: Option<&Key>, siblings: &Siblings) -> MessageContents {
        let keys = key.map(|key| KeyContents::new(key.name(), siblings, self.settings));
        MessageContents { keys: Vec::from_iter(keys), remark: String::new() }
    }

    fn without_versions(&self, remark: impl Into<String>) -> MessageContents {
        self.versions(self.key, &Siblings::new()).with_remark(remark)
    }

    fn answer(&self, siblings: &Siblings) -> MessageContents {
        let remark = if siblings.is_empty() { text!("No version was found.") } else { "" };
        self.versions(self.key, siblings).with_remark(remark)
    }

    fn request(&self, request: &Request) -> MessageContents {
        let write = |value: Option<&Value>, context: &Context| {
            let value = value.map(|value| value.as_str().to_owned());
            let versions =
                vec![StampedValue { value, stamp: describe_context(context, &|_| true) }];
            MessageContents {
                keys: vec![KeyContents { key: request.key().name().to_owned(), versions }],
                remark: text!("Its context says which versions the client has seen.").to_owned(),
            }
        };
        match request {
            Request::Put { value, context, .. } => write(Some(value), context),
            Request::Delete { context, .. } => write(None, context),
            Request::Get { .. } => {
                self.without_versions(text!("It asks for the versions of the key."))
            }
            Request::Update { .. } => {
                self.without_versions(text!("It asks a replica to apply an update."))
            }
        }
    }

    fn response(&self, response: &Response) -> MessageContents {
        match response {
            Response::Found { siblings, .. } => self.answer(siblings),
            Response::Stored { version } => self
                .versions(self.key, &Siblings::of(version.clone()))
                .with_remark(text!("The write succeeds.")),
            Response::Unavailable { .. } => {
                self.without_versions(text!("It reports that the request has failed."))
            }
        }
    }

    fn message(&self, message: &Message) -> MessageContents {
        match message {
            Message::Write { key, siblings, .. }
            | Message::Repair { key, siblings, .. }
            | Message::HandOff { key, siblings, .. } => self.versions(Some(key), siblings),
            Message::Hint { key, siblings, target, .. } => {
                self.versions(Some(key), siblings).with_remark(text!("It is a hint for {target}."))
            }
            Message::Read { digest: false, .. } => {
                self.without_versions(text!("It asks for the versions of the key."))
            }
            Message::Read { .. } => {
                self.without_versions(text!("It asks only for a hash of the versions."))
            }
            Message::ReadAnswer { siblings, .. } => self.answer(siblings),
            Message::DigestAnswer { .. } => self.without_versions(describe_hashes(1)),
            Message::WriteAck { .. }
            | Message::RepairAck { .. }
            | Message::HandOffAck { .. }
            | Message::StreamRequest { done: true, .. } => {
                self.without_versions(text!("It only confirms, and carries no value."))
            }
            Message::Gossip { members, .. } | Message::GossipAnswer { members, .. } => self
                .without_versions(count!(
                    members.len() as u64,
                    "It carries the heartbeat of # node.",
                    "It carries the heartbeats of # nodes."
                )),
            Message::TreeHashes { trees, .. } => self.without_versions(describe_hashes(
                trees.iter().map(|(_, hashes)| hashes.len()).sum(),
            )),
            Message::TreeKeys { buckets, .. } => self.without_versions(describe_hashes(
                buckets.iter().map(|(_, hashes)| hashes.len()).sum(),
            )),
            Message::TreeVersions { items, .. } | Message::StreamPart { items, .. } => {
                let listed = items.iter().take(MAX_LISTED);
                MessageContents {
                    keys: listed
                        .map(|(key, siblings)| {
                            KeyContents::new(key.name(), siblings, self.settings)
                        })
                        .collect(),
                    remark: count!(items.len() as u64, "It carries # key.", "It carries # keys."),
                }
            }
            Message::StreamRequest { .. } => {
                self.without_versions(text!("It asks for the next keys of a range."))
            }
            Message::Forward { update, .. } => self.request(update),
            Message::ForwardReply { response, .. } => self.response(response),
        }
    }
}

fn describe_hashes(number: usize) -> String {
    count!(number as u64, "It carries # hash.", "It carries # hashes.")
}
