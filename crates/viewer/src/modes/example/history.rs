//! Shows a history that was typed into the editor: lists of reads and writes such as `P1: W(x)a R(x)b`, one per process.
//!
//! The history is checked for sequential and causal consistency, and for linearizability if its operations are bars. One
//! verdict is shown at a time, with a picture that has a horizontal lane for each process.

use std::rc::Rc;

use ringside_lab::checker::ordering::Explanation;
use ringside_lab::checker::register::SearchLimits;
use ringside_lab::checker::{OperationId, RecordedHistory};
use ringside_lab::views::ring::Caption;
use ringside_language::text;
use ringside_teaching::example::{Bar, TextbookHistory};
use ringside_teaching::ordering::{Consistency, ExplainedVerdict, notation};

use super::{ExampleFrame, Subject};
use crate::guide::Guide;
use crate::model::{Snapshot, ViewFrame};
use crate::session::Session;
use crate::state::view::ViewKind;

/// The limits of the consistency check, which has to finish between two keystrokes.
const LIMITS: SearchLimits = SearchLimits { steps: 500_000, memory_bytes: 32 << 20 };
/// The maximum number of operations in the picture.
const MAX_CARDS: usize = 200;
/// The same for bars, which are all drawn, however narrow they get.
const MAX_BARS: usize = 36;
/// The maximum number of notes, which are the sentences that justify a verdict.
const MAX_NOTES: usize = 12;

/// The picture of a history.
#[derive(Debug, PartialEq)]
pub struct HistoryFrame {
    /// The names of the processes.
    pub processes: Vec<String>,
    /// One card for each operation.
    pub cards: Vec<Card>,
    /// Whether the cards are in a total order in which each read returns the latest write. If not, only the order of the
    /// cards within each lane is meaningful.
    pub is_ordered: bool,
    /// The number of further operations, which have no card.
    pub left_out_count: usize,
    /// A sentence that says what the picture shows.
    pub legend: String,
}

/// An operation in the picture.
#[derive(Debug, PartialEq)]
pub struct Card {
    /// The index of the operation's process in [`HistoryFrame::processes`].
    pub lane: usize,
    /// The operation in textbook notation.
    pub label: String,
    /// For a read: the index of the card that wrote the value. It is `None` unless [`HistoryFrame::is_ordered`] is set.
    pub source_write: Option<usize>,
    /// Whether the operation is part of the contradiction that the checker found.
    pub is_in_contradiction: bool,
    /// The time of the operation, if the picture shows real time. Then all cards have one.
    pub bar: Option<Bar>,
}

/// A history with its verdicts.
pub(super) struct HistorySlides {
    recorded: RecordedHistory,
    bars: Vec<Bar>,
    /// A remark for the user, if the initial value of the keys had to be assumed.
    remark: Option<&'static str>,
    verdicts: Vec<ExplainedVerdict>,
}

impl HistorySlides {
    pub(super) fn new(typed_history: TextbookHistory) -> Self {
        let (_, remark) = typed_history.initial_value();
        let verdicts = typed_history
            .models()
            .iter()
            .map(|model| typed_history.check(*model, LIMITS))
            .collect();
        let TextbookHistory { record: recorded, bars, .. } = typed_history;
        Self { recorded, bars, remark, verdicts }
    }

    /// Returns the slide that is shown. Each verdict has two slides: an even one asks the audience, and an odd one
    /// answers. The editor opens at slide 1, but a presentation begins at slide 0.
    fn slide(&self, guide: &Guide) -> usize {
        let slide = guide.example().map_or(0, |position| {
            position.slide().unwrap_or(usize::from(!position.is_presenting()))
        });
        slide.min(2 * self.verdicts.len() - 1)
    }

    /// Goes to the slide with the verdict for `model`.
    pub(super) fn show_model(&self, guide: &mut Guide, model: Consistency) {
        if let Some(index) = self.verdicts.iter().position(|verdict| verdict.model == model) {
            guide.show_slide(Some(2 * index + 1));
        }
    }

    /// Goes to the next or the previous slide.
    pub(super) fn change_slide(&self, guide: &mut Guide, is_forward: bool) {
        let slide = self.slide(guide);
        guide.show_slide(Some(if is_forward { slide + 1 } else { slide.saturating_sub(1) }));
    }

    pub(super) fn show(
        &self,
        session: &Session,
        snapshot: &mut Snapshot,
        frame: &mut ExampleFrame,
    ) {
        let slide = self.slide(&session.guide);
        let current = &self.verdicts[slide / 2];
        let all = self.verdicts.iter();
        frame.models =
            all.clone().map(|other| (other.model, other.model == current.model)).collect();
        frame.subject = if self.bars.is_empty() { Subject::Figure } else { Subject::Bars };
        frame.is_answer_hidden = slide.is_multiple_of(2);
        frame.has_steps = [slide > 0, slide + 1 < 2 * self.verdicts.len()];
        let verdict = (!frame.is_answer_hidden).then_some(current);
        let caption = if frame.is_answer_hidden {
            Caption::new(current.model.question(), "")
        } else if frame.is_presenting {
            Caption::new(current.headline(), "")
        } else {
            // Outside a presentation there is nothing to guess, so the caption also gives the other verdicts.
            let others = all.filter(|other| other.model != current.model);
            Caption::new(
                current.headline(),
                others.map(ExplainedVerdict::headline).collect::<Vec<_>>().join(" "),
            )
        };
        snapshot.line_caption = Some(caption);
        frame.notes = verdict
            .iter()
            .flat_map(|verdict| &verdict.sentences)
            .take(MAX_NOTES)
            .cloned()
            .collect();
        frame.notes.extend(self.remark.map(str::to_owned));

        if session.layout.view() == ViewKind::Messages {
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

    fn legend(
        &self,
        explanation: Option<&Explanation>,
        shows_bars: bool,
        is_contradicted: bool,
    ) -> String {
        match explanation.map(|explanation| explanation.process) {
            Some(Some(process)) => text!(
                "The order in which {process} sees the writes.",
                process = self.recorded.history.process_name(process)
            ),
            Some(None) if shows_bars => {
                text!("Each operation takes effect at its point.").to_owned()
            }
            Some(None) => text!("One order, from left to right, explains all reads.").to_owned(),
            None if is_contradicted => text!("No order explains the red operations.").to_owned(),
            None if shows_bars => text!("Time runs from left to right.").to_owned(),
            None => text!("The history gives only the order within each process.").to_owned(),
        }
    }

    /// Builds the picture for a verdict, or for `None` while the verdict is hidden. `line` is the editor's current line.
    fn picture(&self, verdict: Option<&ExplainedVerdict>, line: u32) -> HistoryFrame {
        let history = &self.recorded.history;
        let operations = history.operations();
        let all_ids: Vec<OperationId> = (0..operations.len() as u32).map(OperationId).collect();
        let explanation =
            verdict.and_then(|verdict| self.explanation_for_line(&verdict.orders, line));
        let order = explanation.map(|explanation| &explanation.order);
        let contradiction_ids = verdict.map_or(&[][..], |verdict| &verdict.contradiction);
        // An order for sequential or causal consistency ignores real time, so it cannot be drawn with the bars.
        let shows_bars = !self.bars.is_empty()
            && (order.is_none()
                || verdict.is_some_and(|verdict| verdict.model == Consistency::Linearizable));
        let legend = self.legend(explanation, shows_bars, !contradiction_ids.is_empty());
        let max_count = if shows_bars { MAX_BARS } else { MAX_CARDS };
        let relevant_ids = order.unwrap_or(&all_ids);
        // If there is no room for all operations, a contradiction matters most.
        let shows_only_contradiction =
            relevant_ids.len() > max_count && !contradiction_ids.is_empty();
        let shown_ids = if shows_only_contradiction { contradiction_ids } else { relevant_ids };
        let shown_ids = &shown_ids[..shown_ids.len().min(max_count)];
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
                bar: shows_bars.then(|| self.bars[id.0 as usize]),
            }
        };
        let process_count =
            operations.iter().map(|operation| operation.process + 1).max().unwrap_or_default();
        HistoryFrame {
            processes: (0..process_count).map(|process| history.process_name(process)).collect(),
            cards: shown_ids.iter().enumerate().map(card).collect(),
            is_ordered: order.is_some(),
            left_out_count: relevant_ids.len() - shown_ids.len(),
            legend,
        }
    }
}
