//! The view Compare, with the advisor that is loaded into it.

use ringside_viewer::{Part, View};
use yew::prelude::*;

use super::part;
use crate::components::advisor::AdvisorView;
use crate::components::compare::compare_view;
use crate::runtime::Runtime;

pub(super) fn compare(runtime: &Runtime, view: &View) -> Html {
    let advisor = view.layout.is_advisor_open.then(|| part(runtime, view, Part::Advisor));
    compare_view(runtime, view, advisor)
}

pub(super) fn advisor(_: &Runtime, view: &View) -> Html {
    html! {
        if view.snapshot.advisor.is_some() {
            <AdvisorView snapshot={view.snapshot.clone()} theme={view.layout.theme} />
        }
    }
}
