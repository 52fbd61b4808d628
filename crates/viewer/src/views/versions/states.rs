//! The Versions view for a counter or a set: a table of its states, and the caption that explains their merge.
//!
//! Counters and sets are state-based CRDTs. A counter has totals for each *actor*, which is a node that has applied
//! updates. A set tags each add with a *dot*, the unique name of a write, such as A2. The set also has a clock, which
//! covers all dots that the set has seen.
//!
//! `Merge` holds the differing states of one key and the result of merging them.

use std::rc::Rc;

use ringside_lab::crdt::{DataType, State};
use ringside_lab::format::{bracketed, counter_totals};
use ringside_lab::views::ring::Caption;
use ringside_lab::views::versions::{HeldState, Merge, Relation};
use ringside_lab::{Actor, Dot};
use ringside_language::text;
use ringside_sorted::SortedSet;

use crate::format;
use crate::model::{Snapshot, ViewFrame};
use crate::session::Session;
use crate::state::offer::Offer;

/// The states of a counter or a set as a table, with one row for each state. A counter has a column for each actor, and
/// a set has a column for each of its members.
#[derive(Clone, Debug, PartialEq)]
pub struct StatesFrame {
    /// The names of the columns.
    pub columns: Vec<String>,
    /// The states that were merged or updated to give `result`.
    pub inputs: Vec<StatesRow>,
    /// The merged state, or `None` if a story or a lesson has not reached the merge yet.
    pub result: Option<StatesRow>,
    /// Whether the inputs are earlier states that no node holds any more.
    pub are_inputs_historical: bool,
    /// A sentence that states the value that results from all confirmed updates.
    pub confirmed_value_text: String,
}

/// One state of the counter or the set, as a row of the table.
#[derive(Clone, Debug, PartialEq)]
pub struct StatesRow {
    /// The row's heading: the nodes that hold the state, or the word "merged".
    pub label: String,
    /// One cell for each column.
    pub cells: Vec<Cell>,
    /// The value that a read of this state returns.
    pub value: String,
    /// The clock of a set, or `None` for a counter.
    pub clock: Option<String>,
}

/// One cell of the table: what a state records about one actor of a counter, or about one member of a set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cell {
    /// The actor's totals, such as `+3 −1`, or the dots of the member's adds.
    Present(String),
    /// The member was removed: the state's clock includes the add with this dot, but the set no longer has the member.
    Removed(Dot),
    /// The state has no information about this actor or member.
    Unknown,
}

impl Cell {
    /// Returns the text of the cell.
    pub fn text(&self) -> String {
        match self {
            Self::Present(text) => text.clone(),
            Self::Removed(dot) => text!("{dot} removed"),
            Self::Unknown => "–".to_owned(),
        }
    }
}

/// Adds the table, its caption and a suggested action to the snapshot.
pub(super) fn show(session: &Session, snapshot: &mut Snapshot, merge: &Merge) {
    let mut table = StatesFrame::new(merge);
    snapshot.caption = caption(merge, &table);
    // During a story or a lesson's question, the table must not give the result away. So hide the result until some
    // node holds the merged state.
    if (session.guide.hides_answers() || session.guide.is_in_control())
        && merge.result.nodes.is_empty()
    {
        table.result = None;
    }
    let values: Vec<&str> =
        table.inputs.iter().chain(&table.result).map(|row| row.value.as_str()).collect();
    // Give each value in the table its own colour and shape.
    snapshot.assign_value_marks(&values);
    let operation = snapshot.frame.operation.as_ref();
    let offer = match merge.relation {
        // Suggest nothing while a request of the user is in progress.
        _ if operation
            .is_some_and(|operation| operation.client.is_user() && operation.outcome.is_none()) =>
        {
            None
        }
        Relation::WillMerge if snapshot.frame.cuts.is_empty() => Some(Offer::Read),
        Relation::WillMerge => Some(Offer::Heal),
        Relation::Merged | Relation::Updated => Some(Offer::UpdateTwice),
    };
    snapshot.add_offers(session, Vec::from_iter(offer));
    snapshot.does_finding_lead = true;
    snapshot.view_frame = ViewFrame::States(Rc::new(table));
}

impl StatesFrame {
    fn new(merge: &Merge) -> Self {
        let mut actors: SortedSet<Actor> = SortedSet::new();
        let mut adds: SortedSet<(&str, Dot)> = SortedSet::new();
        for held in merge.inputs.iter().chain([&merge.result]) {
            match &held.state {
                State::Counter(counter) => {
                    actors.extend(counter.entries().iter().map(|(actor, _)| *actor));
                }
                State::Set(set) => {
                    adds.extend(set.adds().iter().map(|(member, dot)| (member.as_str(), *dot)));
                }
            }
        }
        // A set forgets the dots of a member that it removes. Include the dots from `merge.recent_adds`, so that
        // `set_cell` can name the add that a remove has cancelled.
        let shown_members: SortedSet<&str> = adds.iter().map(|(member, _)| *member).collect();
        let recent_adds = merge.recent_adds.iter().map(|(member, dot)| (member.as_str(), *dot));
        adds.extend(recent_adds.filter(|(member, _)| shown_members.contains(member)));
        let adds: Vec<(&str, Dot)> = adds.into_iter().collect();
        // `adds` is sorted by member, so each chunk holds all adds of one member.
        let adds_by_member = || adds.chunk_by(|one, next| one.0 == next.0);
        let state_row = |held: &HeldState, label: String| StatesRow {
            label,
            // `actors` is filled only for a counter and `adds` only for a set, so one of the two iterators is empty.
            cells: actors
                .iter()
                .map(|actor| counter_cell(held, *actor))
                .chain(adds_by_member().map(|adds| set_cell(held, adds)))
                .collect(),
            value: held.state.value().as_str().to_owned(),
            clock: (merge.data_type == DataType::Set).then(|| bracketed(&held.clock)),
        };
        let are_inputs_historical = merge.relation != Relation::WillMerge;
        let input_row = |held: &HeldState| {
            let nodes = format::first_few(&held.nodes, 3);
            state_row(
                held,
                if are_inputs_historical {
                    text!("earlier on {nodes}")
                } else {
                    text!("on {nodes}")
                },
            )
        };
        let nodes = format::first_few(&merge.result.nodes, 3);
        let result_label = match merge.relation {
            Relation::WillMerge => text!("merged").to_owned(),
            Relation::Merged => text!("merged, on {nodes}"),
            Relation::Updated if nodes.is_empty() => String::new(),
            Relation::Updated => text!("on {nodes}"),
        };
        let confirmed_updates = &merge.truth;
        let confirmed_value = match merge.data_type {
            DataType::Counter => confirmed_updates.sum().to_string(),
            DataType::Set => {
                format!("{{{}}}", format::joined(&confirmed_updates.members().collect::<Vec<_>>()))
            }
        };
        Self {
            columns: actors
                .iter()
                .map(ToString::to_string)
                .chain(adds_by_member().map(|adds| adds[0].0.to_owned()))
                .collect(),
            inputs: merge.inputs.iter().map(input_row).collect(),
            result: Some(state_row(&merge.result, result_label)),
            are_inputs_historical,
            confirmed_value_text: text!(
                "The confirmed updates give {truth}.",
                truth = confirmed_value
            ),
        }
    }
}

/// Returns the totals of an actor in a counter.
fn counter_cell(held: &HeldState, actor: Actor) -> Cell {
    let State::Counter(counter) = &held.state else { return Cell::Unknown };
    let entry = counter.entries().iter().find(|(other, _)| *other == actor);
    entry.map_or(Cell::Unknown, |(_, count)| Cell::Present(counter_totals(*count)))
}

/// Returns the cell of one member in the state `held`. `adds` lists the adds of that member in all states, and is never
/// empty.
fn set_cell(held: &HeldState, adds: &[(&str, Dot)]) -> Cell {
    let State::Set(set) = &held.state else { return Cell::Unknown };
    let (member, _) = adds[0];
    let first_index = set.adds().partition_point(|(other, _)| other.as_str() < member);
    let held_adds =
        set.adds()[first_index..].iter().take_while(|(other, _)| other.as_str() == member);
    let held_dots: Vec<String> = held_adds.map(|(_, dot)| dot.to_string()).collect();
    if !held_dots.is_empty() {
        return Cell::Present(held_dots.join(" "));
    }
    adds.iter()
        .rfind(|(_, dot)| held.clock.contains(*dot))
        .map_or(Cell::Unknown, |(_, dot)| Cell::Removed(*dot))
}

fn caption(merge: &Merge, table: &StatesFrame) -> Caption {
    let key = format::short_key(&merge.key);
    let value = format::short_key(merge.result.state.value().as_str());
    let headline = match merge.relation {
        Relation::WillMerge => text!("The replicas hold different states, which merge to {value}."),
        Relation::Merged => text!("The states have merged to {value}, without siblings."),
        Relation::Updated => text!("“{key}” is {value}."),
    };
    let result_cells = table.result.iter().flat_map(|row| &row.cells);
    let is_removed_somewhere = |column: usize| {
        table.inputs.iter().any(|row| matches!(row.cells[column], Cell::Removed(_)))
    };
    let member_detail = result_cells.enumerate().find_map(|(column, cell)| {
        let member = format::short_value(&table.columns[column]);
        match cell {
            Cell::Removed(dot) => Some(text!(
                "The clock has {dot} but the set does not, so {member} was removed and does not \
                 come back."
            )),
            Cell::Present(dots)
                if merge.relation != Relation::Updated && is_removed_somewhere(column) =>
            {
                Some(text!("The remove of {member} had not seen the add {dots}, so the add wins."))
            }
            _ => None,
        }
    });
    let rule = match merge.data_type {
        DataType::Counter => {
            text!("A merge keeps the maximum for each node. The value is the sum.")
        }
        DataType::Set => {
            text!("Each add gets a dot. A remove cancels only the dots that it has seen.")
        }
    };
    Caption::new(headline, member_detail.unwrap_or_else(|| rule.to_owned()))
}
