//! The controls of Settings: what each shows, and what it makes of the user's text.

use ringside_lab::Command;
use ringside_lab::scenario::LatencyModel;
use ringside_planning::latencies::Setting;

use super::typed::Problem;
use crate::message::Control;
use crate::state::former_run::ClusterSetting;
use crate::state::layout::SettingsGroup;

/// A group as the panel shows it.
#[derive(Clone, Debug, PartialEq)]
pub struct GroupFrame {
    /// Which group it is.
    pub kind: SettingsGroup,
    /// Its main values, in a few words.
    pub summary: String,
    /// Its controls.
    pub rows: Vec<Row>,
    /// What needs the user's attention.
    pub warnings: Vec<String>,
    /// Other sentences below the controls.
    pub notes: Vec<String>,
}

/// A control as the panel shows it.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// Which control it is.
    pub control: Control,
    /// Its name.
    pub label: String,
    /// The value in force, or the text that was refused.
    pub value: String,
    /// The choices of a list, which include the value. A field for typing has none.
    pub choices: Vec<String>,
    /// Why the last text was refused.
    pub problem: Option<String>,
}

/// What a control does.
#[derive(Clone, Debug)]
pub(super) enum Edit {
    Cluster(ClusterSetting),
    Command(Command),
    /// Sets the delay of all messages, which clears the legs.
    Delay(LatencyModel),
    /// Sets the limit of the SLO with this index.
    Slo(usize, f64),
    /// Returns to the delays of the latency file.
    UseFile,
    /// Reads the latency file again, with this answer or without it.
    FileAnswer(Setting, Option<String>),
}

pub(super) struct Group<'run> {
    pub(super) kind: SettingsGroup,
    pub(super) summary: String,
    pub(super) fields: Vec<Field<'run>>,
    pub(super) warnings: Vec<String>,
    pub(super) notes: Vec<String>,
}

impl<'run> Group<'run> {
    pub(super) const fn new(
        kind: SettingsGroup,
        summary: String,
        fields: Vec<Field<'run>>,
    ) -> Self {
        Self { kind, summary, fields, warnings: Vec::new(), notes: Vec::new() }
    }

    pub(super) fn into_frame(self) -> GroupFrame {
        let Self { kind, summary, fields, warnings, notes } = self;
        GroupFrame {
            kind,
            summary,
            rows: fields.into_iter().map(|field| field.row).collect(),
            warnings,
            notes,
        }
    }
}

/// A control with its effect.
pub(super) struct Field<'run> {
    pub(super) row: Row,
    input: Input<'run>,
}

type Reader<'run> = Box<dyn Fn(&str) -> Result<Edit, Problem> + 'run>;

enum Input<'run> {
    Typed(Reader<'run>),
    Chosen(Vec<(String, Edit)>),
}

impl<'run> Field<'run> {
    pub(super) fn typed(
        control: Control,
        label: &str,
        value: String,
        read: impl Fn(&str) -> Result<Edit, Problem> + 'run,
    ) -> Self {
        let row =
            Row { control, label: label.to_owned(), value, choices: Vec::new(), problem: None };
        Self { row, input: Input::Typed(Box::new(read)) }
    }

    /// Creates a list. A value that is none of its choices is listed too, and stays until another is chosen.
    pub(super) fn list(
        control: Control,
        label: &str,
        value: String,
        edits: Vec<(String, Edit)>,
    ) -> Self {
        let mut choices: Vec<String> = edits.iter().map(|(name, _)| name.clone()).collect();
        if !choices.contains(&value) {
            choices.push(value.clone());
        }
        Self {
            row: Row { control, label: label.to_owned(), value, choices, problem: None },
            input: Input::Chosen(edits),
        }
    }

    /// Reads a text. Returns `None` for a choice that the list no longer has.
    pub(super) fn edit(self, text: &str) -> Option<Result<Edit, Problem>> {
        match self.input {
            Input::Typed(read) => Some(read(text)),
            Input::Chosen(edits) => {
                edits.into_iter().find(|(name, _)| name == text).map(|(_, edit)| Ok(edit))
            }
        }
    }
}
