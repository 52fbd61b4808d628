//! The Versions lens: the versions of the selected key, and the resolution of siblings.
//!
//! A resolution is a real read and then a real write by the user. A write replaces exactly what its writer has seen, so
//! a user who has not seen all siblings reads first.

use std::rc::Rc;

use ringside_lab::copies::Sentence;
use ringside_lab::versions::Lineage;
use ringside_lab::{ClientId, Command, Dot, NodeId, Operation, Person, RequestId};
use ringside_language::text;

use crate::state::lens::Lens;
use crate::{Change, Feature, LensFrame, Message, Session, Snapshot, format};

/// The settings of the versions lens.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct VersionsState {
    /// The versions that are compared, the latest choice last: two at most.
    pub chosen: Vec<Dot>,
    /// The text of the field that merges siblings by hand.
    pub merged: String,
    /// The progress of resolving siblings.
    pub resolution: Option<Rc<Resolution>>,
}

/// An action in the Versions lens.
#[derive(Clone, Debug)]
pub enum VersionsMessage {
    /// Selects a version to compare, or deselects it.
    Choose(Dot),
    /// Sets the text of the merged value.
    SetMerged(String),
    /// Replaces the siblings of the selected key by this value, or by a delete.
    Resolve(Option<String>),
    /// Reads again, because the last read missed a sibling.
    ReadAgain,
    /// Writes although the last read missed a sibling.
    WriteAnyway,
    /// Stops resolving, or dismisses the result. Requests that are under way go on.
    CloseResolution,
}

/// A resolution of siblings.
#[derive(Clone, Debug, PartialEq)]
pub struct Resolution {
    /// The key.
    pub key: String,
    /// The coordinator of the requests, or `None` for any.
    pub through: Option<NodeId>,
    /// The value to write, or `None` for a delete.
    pub value: Option<String>,
    /// The siblings that are to be replaced.
    pub siblings: Vec<Dot>,
    /// How far it has come.
    pub stage: Stage,
}

/// A stage of a resolution.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stage {
    /// This read is under way.
    Reading(RequestId),
    /// The user has not read these siblings, so a write would not replace them.
    Unseen(Vec<Dot>),
    /// This write is under way.
    Writing(RequestId),
    /// The write was acknowledged.
    Done,
    /// The read or the write failed, for this reason.
    Failed(String),
}

impl Resolution {
    /// Whether it continues by itself.
    pub const fn is_under_way(&self) -> bool {
        matches!(self.stage, Stage::Reading(_) | Stage::Writing(_))
    }

    fn unseen(&self, session: &Session) -> Vec<Dot> {
        session.lab().unseen(&self.key, ClientId::USER, &self.siblings)
    }

    fn read(&self, session: &mut Session) -> Stage {
        self.request(session, Operation::Get, None).map_or_else(Stage::Failed, Stage::Reading)
    }

    fn write(&self, session: &mut Session) -> Stage {
        let operation = if self.value.is_some() { Operation::Put } else { Operation::Delete };
        self.request(session, operation, self.value.clone())
            .map_or_else(Stage::Failed, Stage::Writing)
    }

    /// Makes a request as the user. Returns the reason if it is refused.
    fn request(
        &self,
        session: &mut Session,
        operation: Operation,
        value: Option<String>,
    ) -> Result<RequestId, String> {
        // Through a coordinator beyond a partition, the other person would make the request.
        let (person, _) = session.seat(&self.key, Person::You, self.through);
        let through = if person == Person::You { self.through } else { None };
        let key = self.key.clone();
        match session.act(Command::Ask {
            person: Person::You,
            operation,
            key,
            value,
            through,
            ttl: None,
        }) {
            Ok(Some(request)) => Ok(request),
            Ok(None) => unreachable!("every accepted request has a number"),
            Err(refusal) => Err(refusal.text),
        }
    }

    /// Returns the next stage, or `None` if the request of this stage has not ended.
    fn next_stage(&self, session: &mut Session) -> Option<Stage> {
        let (Stage::Reading(request) | Stage::Writing(request)) = self.stage else { return None };
        let Some(operation) = session.run.operation(request) else {
            let reason = text!("the run stands at a moment before it was asked");
            return Some(Stage::Failed(reason.to_owned()));
        };
        let outcome = operation.outcome?;
        if !outcome.ok {
            return Some(Stage::Failed(outcome.words));
        }
        if matches!(self.stage, Stage::Writing(_)) {
            return Some(Stage::Done);
        }
        let unseen = self.unseen(session);
        Some(if unseen.is_empty() { self.write(session) } else { Stage::Unseen(unseen) })
    }
}

/// The feature of the Versions lens.
#[derive(Debug, Default)]
pub struct Versions {
    state: VersionsState,
}

impl Versions {
    fn choose(&mut self, dot: Dot) {
        let chosen = &mut self.state.chosen;
        if chosen.contains(&dot) {
            return chosen.retain(|other| *other != dot);
        }
        if chosen.len() == 2 {
            chosen.remove(0);
        }
        chosen.push(dot);
    }

    fn resolve(&mut self, session: &mut Session, value: Option<String>) {
        session.complete_seek();
        let Some(lineage) = lineage(session) else { return };
        let resolution = Resolution {
            siblings: lineage.current.iter().map(|index| lineage.versions[*index].dot).collect(),
            key: lineage.key,
            through: session.request_form().chosen_through,
            value,
            stage: Stage::Unseen(Vec::new()),
        };
        let has_seen_all = resolution.unseen(session).is_empty();
        let stage = if has_seen_all { resolution.write(session) } else { resolution.read(session) };
        self.state.resolution = Some(Rc::new(Resolution { stage, ..resolution }));
    }

    /// Moves the resolution to the stage that `next` returns.
    fn proceed(&mut self, next: impl FnOnce(&Resolution) -> Option<Stage>) {
        if let Some(resolution) = &mut self.state.resolution
            && let Some(stage) = next(resolution)
        {
            if stage == Stage::Done {
                self.state.merged.clear();
            }
            Rc::make_mut(resolution).stage = stage;
        }
    }
}

impl Feature for Versions {
    fn handle(&mut self, session: &mut Session, message: Message) {
        let Message::Versions(message) = message else {
            unreachable!("the viewer routes each message to its feature");
        };
        match message {
            VersionsMessage::Choose(dot) => self.choose(dot),
            VersionsMessage::SetMerged(text) => self.state.merged = text,
            VersionsMessage::Resolve(value) => self.resolve(session, value),
            VersionsMessage::ReadAgain => self.proceed(|resolution| Some(resolution.read(session))),
            VersionsMessage::WriteAnyway => {
                self.proceed(|resolution| Some(resolution.write(session)));
            }
            VersionsMessage::CloseResolution => self.state.resolution = None,
        }
    }

    fn on_change(&mut self, _session: &mut Session, change: Change) {
        if matches!(change, Change::Run | Change::Branch) {
            self.state.chosen.clear();
            self.state.resolution = None;
        }
    }

    fn update(&mut self, session: &mut Session) {
        self.proceed(|resolution| resolution.next_stage(session));
    }

    fn show(&mut self, session: &mut Session, snapshot: &mut Snapshot) {
        if session.layout.lens == Lens::Versions {
            let lineage = lineage(session).map(Rc::new);
            snapshot.lens_sentence = lineage.as_deref().and_then(sentence);
            snapshot.lens = LensFrame::Versions(self.state.clone(), lineage);
        }
    }
}

/// Returns the versions of the selected key, or `None` if no key is selected.
fn lineage(session: &Session) -> Option<Lineage> {
    let key = session.selection.shown_key()?;
    Some(session.lab().lineage(key, session.request_form().person.client()))
}

fn sentence(lineage: &Lineage) -> Option<Sentence> {
    let key = format::short_key(&lineage.key);
    match lineage.current.len() {
        0 => None,
        1 => Some(Sentence::new(
            text!("\u{201c}{key}\u{201d} has one newest version."),
            text!("An arrow leads from a version to a write whose client had seen it."),
        )),
        number => Some(Sentence::new(
            text!("\u{201c}{key}\u{201d} has {number} versions, and none replaces another."),
            text!("The store keeps them side by side until a write replaces them."),
        )),
    }
}
