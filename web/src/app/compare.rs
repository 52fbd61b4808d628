//! The view Compare, with the advisor that is loaded into it.

use ringside_viewer::{Part, ViewModel};
use yew::prelude::*;

use super::part;
use crate::browser::styles;
use crate::components::advisor::AdvisorView;
use crate::components::compare::compare_view;
use crate::components::staleness;
use crate::runtime::Runtime;

pub(super) fn compare(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(include_str!("../../../static/styles/compare.css"));
    let advisor = model.layout.is_advisor_open.then(|| part(runtime, model, Part::Advisor));
    compare_view(runtime, model, advisor)
}

pub(super) fn advisor(_: &Runtime, model: &ViewModel) -> Html {
    staleness::add_styles();
    html! {
        if model.snapshot.advisor.is_some() {
            <AdvisorView snapshot={model.snapshot.clone()} theme={model.layout.theme} />
        }
    }
}
