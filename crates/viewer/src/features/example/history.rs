//! Shows a history that was typed into the editor: lists of reads and writes such as `P1: W(x)a R(x)b`, one per process.
//!
//! The history is checked against two consistency models, sequential and causal. One of the two verdicts is shown at a
//! time, with a picture that has a horizontal lane for each process and a card for each operation.

use std::rc::Rc;

use ringside_lab::checker::ordering::{Explanation, Model, OrderingVerdict, check};
use ringside_lab::checker::register::SearchLimits;
use ringside_lab::checker::{OperationId, RecordedHistory};
use ringside_lab::ring::Caption;
use ringside_language::text;
use ringside_teaching::example::TextbookHistory;
use ringside_teaching::ordering::{headline, holds_from_zero, notation, sentences};

use super::ExampleFrame;
use crate::features::{Snapshot, ViewFrame};
use crate::session::Session;
use crate::state::view::ViewKind;

/// The limits of the consistency check, which has to finish between two keystrokes.
const LIMITS: SearchLimits = SearchLimits { steps: 500_000, memory_bytes: 32 << 20 };
const MODELS: [Model; 2] = [Model::Sequential, Model::Causal];
/// The maximum number of operations in the picture.
const MAX_CARDS: usize = 200;
/// The maximum number of notes, which are the sentences that justify a verdict.
const MAX_NOTES: usize = 12;

/// The picture of a history.
#[derive(Debug, PartialEq, Eq)]
pub struct HistoryFrame {
    /// The names of the processes.
    pub processes: Vec<String>,
    /// One card for each operation.
    pub cards: Vec<Card>,
    /// Whether the cards are in a total order in which each read returns the latest write. If not, only the order of the
    /// cards within each lane is meaningful.
    pub is_ordered: bool,
    /// A sentence that says what the picture shows.
    pub legend: String,
}

/// An operation in the picture.
#[derive(Debug, PartialEq, Eq)]
pub struct Card {
    /// The index of the operation's process in [`HistoryFrame::processes`].
    pub lane: usize,
    /// The operation in textbook notation.
    pub label: String,
    /// For a read: the index of the card that wrote the value. It is `None` unless [`HistoryFrame::is_ordered`] is set.
    pub source_write: Option<usize>,
    /// Whether the operation is part of the contradiction that the checker found.
    pub is_in_contradiction: bool,
}

/// A history with its verdicts.
pub(super) struct HistorySlides {
    recorded: RecordedHistory,
    /// A remark for the user, if the initial value of the keys had to be assumed.
    remark: Option<&'static str>,
    /// The verdicts, in the order of [`MODELS`].
    verdicts: [OrderingVerdict; 2],
    /// For each model, whether the history fails only for want of the line `initially 0`.
    needs_initial_zero: [bool; 2],
    /// The slide that is shown. Slide 0 asks the audience whether the history is sequentially consistent, and slide 1
    /// gives the answer. Slides 2 and 3 do the same for causal consistency. The editor opens at slide 1, but a
    /// presentation begins at slide 0.
    slide: usize,
}

impl HistorySlides {
    pub(super) fn new(typed_history: TextbookHistory) -> Self {
        let (initial, remark) = typed_history.initial_value();
        let recorded = typed_history.record;
        let verdicts = MODELS.map(|model| check(&recorded.history, &initial, model, LIMITS));
        let is_initial_unknown = typed_history.initial.is_none() && remark.is_none();
        let needs_initial_zero = [0, 1].map(|index| {
            is_initial_unknown
                && matches!(verdicts[index], OrderingVerdict::Contradicted(_))
                && holds_from_zero(&recorded.history, MODELS[index], LIMITS)
        });
        Self { recorded, remark, verdicts, needs_initial_zero, slide: 1 }
    }

    /// Goes to the slide with the verdict for `model`.
    pub(super) fn show_model(&mut self, model: Model) {
        self.slide = 2 * usize::from(model == Model::Causal) + 1;
    }

    pub(super) const fn begin_presentation(&mut self) {
        self.slide = 0;
    }

    /// Goes to the next or the previous slide.
    pub(super) fn change_slide(&mut self, is_forward: bool) {
        self.slide =
            if is_forward { (self.slide + 1).min(3) } else { self.slide.saturating_sub(1) };
    }

    /// Adds the slide's notes to `frame`, its picture to `snapshot`, and its caption to `session.guide`.
    pub(super) fn show(
        &self,
        session: &mut Session,
        snapshot: &mut Snapshot,
        frame: &mut ExampleFrame,
    ) {
        let model_index = self.slide / 2;
        frame.model = Some(MODELS[model_index]);
        frame.is_answer_hidden = self.slide.is_multiple_of(2);
        let verdict = (!frame.is_answer_hidden).then_some(&self.verdicts[model_index]);
        let headline_of = |index: usize| headline(MODELS[index], &self.verdicts[index]);
        let caption = match (verdict, model_index) {
            (None, 0) => Caption::new(text!("Is this history sequentially consistent?"), ""),
            (None, _) => Caption::new(text!("Is this history causally consistent?"), ""),
            _ if frame.is_presenting => Caption::new(headline_of(model_index), ""),
            // Outside a presentation there is nothing to guess, so the caption also gives the other model's verdict.
            _ => Caption::new(headline_of(model_index), headline_of(1 - model_index)),
        };
        session.guide.set_line_caption(Some(caption));
        frame.notes =
            verdict.map(|verdict| sentences(&self.recorded.history, verdict)).unwrap_or_default();
        frame.notes.truncate(MAX_NOTES);
        frame.notes.extend(self.remark.map(str::to_owned));
        if verdict.is_some() && self.needs_initial_zero[model_index] {
            let question = text!(
                "Did the keys begin with 0? With the line \u{201c}initially 0\u{201d}, the answer is yes."
            );
            frame.notes.push(question.to_owned());
        }
        if session.layout.view == ViewKind::Messages {
            snapshot.view_frame = ViewFrame::History(Rc::new(self.picture(verdict, frame.line)));
        }
    }

    /// Chooses which [`Explanation`] to draw: an order of the operations that accounts for the values read.
    ///
    /// Causal consistency has one explanation for each process. This returns the explanation for the process that is
    /// typed on `line`, or the first explanation if that process has none.
    fn explanation_for_line<'verdict>(
        &self,
        explanations: &'verdict [Explanation],
        line: u32,
    ) -> Option<&'verdict Explanation> {
        let operations = self.recorded.history.operations().iter().zip(0..);
        let process = operations
            .filter(|(_, id)| self.recorded.line(OperationId(*id)) == line)
            .map(|(operation, _)| operation.process)
            .next();
        explanations
            .iter()
            .find(|explanation| explanation.process == process)
            .or(explanations.first())
    }

    /// Builds the picture for a verdict, or for `None` while the verdict is hidden. `line` is the editor's current line.
    fn picture(&self, verdict: Option<&OrderingVerdict>, line: u32) -> HistoryFrame {
        let history = &self.recorded.history;
        let operations = history.operations();
        let all_ids: Vec<OperationId> = (0..operations.len() as u32).map(OperationId).collect();
        let (order, contradiction_ids, legend) = match verdict {
            Some(OrderingVerdict::Explained(explanations))
                if let Some(explanation) = self.explanation_for_line(explanations, line) =>
            {
                let legend = match explanation.process {
                    Some(process) => text!(
                        "The order in which {process} sees the writes.",
                        process = history.process_name(process)
                    ),
                    None => text!("One order, from left to right, explains all reads.").to_owned(),
                };
                (Some(&explanation.order), &[][..], legend)
            }
            Some(OrderingVerdict::Contradicted(contradiction)) => (
                None,
                &contradiction.operations[..],
                text!("No order explains the red operations.").to_owned(),
            ),
            _ => (
                None,
                &[][..],
                text!("The history gives only the order within each process.").to_owned(),
            ),
        };
        let shown_ids = order.unwrap_or(&all_ids);
        let operation_with_id = |id: &OperationId| &operations[id.0 as usize];
        let card = |(index, id): (usize, &OperationId)| {
            let current = operation_with_id(id);
            // In an order that explains the reads, a read returns the value of the closest earlier write to its key.
            let is_source = |other: &OperationId| {
                operation_with_id(other).key == current.key
                    && operation_with_id(other).call.written().is_some()
            };
            Card {
                lane: current.process as usize,
                label: notation(history, *id),
                source_write: if order.is_some() && current.call.observed().is_some() {
                    shown_ids[..index].iter().rposition(is_source)
                } else {
                    None
                },
                is_in_contradiction: contradiction_ids.contains(id),
            }
        };
        let process_count =
            operations.iter().map(|operation| operation.process + 1).max().unwrap_or_default();
        HistoryFrame {
            processes: (0..process_count).map(|process| history.process_name(process)).collect(),
            cards: shown_ids.iter().take(MAX_CARDS).enumerate().map(card).collect(),
            is_ordered: order.is_some(),
            legend,
        }
    }
}
