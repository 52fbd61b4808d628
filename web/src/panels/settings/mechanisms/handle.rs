//! The current settings, and the handle through which a group changes them.

use std::rc::Rc;

use ringside_lab::frame::Frame;
use ringside_lab::guarantees::{CentresGuarantee, DependentSetting};
use ringside_lab::scenario::Service;
use ringside_lab::{Command, CoordinatorChoice, Quorum, Settings};
use yew::prelude::*;

use crate::panels::settings::need_note::NeedNote;
use crate::runtime::Runtime;

/// The settings in force that the groups show and change.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct InForce {
    /// The settings of the store.
    pub(super) settings: Settings,
    /// N, R and W.
    pub(super) quorum: Quorum,
    /// The read guarantee across data centres, or `None` if the cluster has no data centres.
    pub(super) centres: Option<CentresGuarantee>,
    /// The rule by which clients choose a coordinator.
    pub(super) coordinator: CoordinatorChoice,
    /// The service time of nodes, and the size of their mailboxes.
    pub(super) service: Service,
}

impl InForce {
    /// Reads the settings from a frame.
    pub(super) fn of(frame: &Frame) -> Self {
        Self {
            settings: frame.settings.clone(),
            quorum: frame.quorum,
            centres: frame.centres_guarantee,
            coordinator: frame.coordinator_choice,
            service: frame.service.clone(),
        }
    }
}

/// The settings in force, and the runtime to which changes are sent.
#[derive(Clone, PartialEq)]
pub(super) struct SettingsHandle {
    pub(super) runtime: Runtime,
    /// The settings in force.
    pub(super) in_force: Rc<InForce>,
}

impl SettingsHandle {
    /// Returns the settings of the store.
    pub(super) fn settings(&self) -> &Settings {
        &self.in_force.settings
    }

    /// Renders what a setting lacks to have its effect, or nothing if it lacks nothing.
    pub(super) fn need(&self, of: DependentSetting) -> Html {
        html! {
            <NeedNote {of} settings={self.settings().clone()} quorum={self.in_force.quorum}
                centres={self.in_force.centres} />
        }
    }

    /// Returns a callback that changes one part of the store's settings and leaves the rest.
    pub(super) fn change<T: 'static>(
        &self,
        set: impl Fn(&mut Settings, T) + 'static,
    ) -> Callback<T> {
        let handle = self.clone();
        Callback::from(move |value| {
            let mut changed = handle.settings().clone();
            set(&mut changed, value);
            handle.runtime.send(Command::Settings(Box::new(changed)));
        })
    }

    /// Returns a callback that sends a command made from the settings in force and a value.
    pub(super) fn command<T: 'static>(
        &self,
        command: impl Fn(&InForce, T) -> Command + 'static,
    ) -> Callback<T> {
        let handle = self.clone();
        Callback::from(move |value| handle.runtime.send(command(&handle.in_force, value)))
    }
}
