//! The status and the numbers of an SLO, as the chart and the panel show them.

use ringside_lab::format::{indicator_value, standing_name};
use ringside_lab::slo::{Severity, Sli, Standing, TargetStatusOf};
use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::{Picture, icon};
use ringside_viewer::format::{share_of, whole_percent};

/// Returns the CSS class of a standing.
pub(super) const fn class(standing: Standing) -> &'static str {
    match standing {
        Standing::NoData | Standing::Measuring => "is-unknown",
        Standing::Fine => "is-fine",
        Standing::NoBudget | Standing::AboveTarget => "is-missed",
        Standing::Warning => "is-warning",
        Standing::Page => "is-page",
    }
}

/// Returns the standing of an SLO whose alert has this severity.
pub(super) const fn of_alert(severity: Severity) -> Standing {
    match severity {
        Severity::Fine => Standing::Fine,
        Severity::Warning => Standing::Warning,
        Severity::Page => Standing::Page,
    }
}

/// Returns the name of a standing. Reports and alert rules call the worst one "page", which only operators know.
pub(super) fn status_name(standing: Standing) -> &'static str {
    if standing == Standing::Page { text!("urgent alert") } else { standing_name(standing) }
}

/// Renders a standing as a shape and a word.
pub(super) fn badge(standing: Standing) -> Html {
    let picture = match standing {
        Standing::NoData | Standing::Measuring => Picture::Unknown,
        Standing::Fine => Picture::Fine,
        Standing::NoBudget | Standing::AboveTarget => Picture::Above,
        Standing::Warning => Picture::Warning,
        Standing::Page => Picture::SevereAlert,
    };
    html! {
        <span class={classes!("slo-state", class(standing))}>
            { icon(picture) }<span>{ status_name(standing) }</span>
        </span>
    }
}

/// Formats the value of an SLO over the whole window, or returns `None` if nothing was measured.
pub(super) fn value(status: &TargetStatusOf<Sli>) -> Option<String> {
    let value = status.value?;
    Some(match status.objective.indicator {
        share if share.quantile().is_none() => share_of(status.bad, status.events),
        indicator => indicator_value(indicator, value),
    })
}

/// Writes the remaining error budget.
pub(super) fn budget(status: &TargetStatusOf<Sli>) -> String {
    match status.budget_left {
        None => text!("Nothing was measured in this time.").to_owned(),
        Some(_) if status.has_few_events() => {
            text!("There are too few requests to tell.").to_owned()
        }
        Some(left) if left < 0.0 => {
            text!(
                "{times:.1} times as many were bad as the error budget allows.",
                times = 1.0 - left
            )
        }
        Some(left) => text!("{share} of the error budget is left.", share = whole_percent(left)),
    }
}

/// Returns the remaining share of the error budget, from 0 to 1, or `None` if nothing was measured.
fn budget_part(status: &TargetStatusOf<Sli>) -> Option<f64> {
    status.budget_left.filter(|_| !status.has_few_events()).map(|left| left.clamp(0.0, 1.0))
}

/// Renders the remaining share of the error budget as a bar, or an empty space if nothing was measured.
pub(super) fn budget_bar(status: &TargetStatusOf<Sli>) -> Html {
    match budget_part(status) {
        Some(part) => html! { <span class="budget" style={format!("--part:{part:.3}")} /> },
        None => html! { <span class="budget is-unknown" /> },
    }
}
