//! A note that a setting needs another setting.

use ringside_lab::guarantees::{CentresGuarantee, DependentSetting, unmet_dependencies};
use ringside_lab::{Quorum, Settings};
use yew::prelude::*;

use crate::runtime::use_runtime;

/// The setting, and those in force.
#[derive(PartialEq, Properties)]
pub(super) struct NeedNoteProps {
    /// The setting.
    pub(super) of: DependentSetting,
    /// The settings in force.
    pub(super) settings: Settings,
    /// The N, R and W in force.
    pub(super) quorum: Quorum,
    /// The read guarantee across data centres, or `None` if the cluster has no data centres.
    pub(super) centres: Option<CentresGuarantee>,
}

/// The reason why a setting lacks the effect that it is chosen for, with a button that makes the missing change.
/// Nothing if the setting lacks nothing.
#[component]
pub(super) fn NeedNote(props: &NeedNoteProps) -> Html {
    let runtime = use_runtime();
    let NeedNoteProps { of, settings, quorum, centres } = props;
    let Some(need) = unmet_dependencies(settings, *quorum, *centres)
        .into_iter()
        .find(|need| need.setting == *of)
    else {
        return Html::default();
    };
    let command = need.fix_command(settings, *quorum);
    let on_click = runtime.send_callback(command.clone());
    html! {
        <div class="need" role="status">
            <p>{ need.reason }</p>
            <button type="button" onclick={on_click}>{ need.fix_description }</button>
        </div>
    }
}
