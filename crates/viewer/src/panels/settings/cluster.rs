//! The group Cluster: the settings that need a new run.

use ringside_lab::format::configured_duration;
use ringside_lab::scenario::Shape;
use ringside_lab::{MAX_NODES, Scenario};
use ringside_language::text;

use super::control::{Edit, Field, Group};
use super::typed;
use crate::message::Control;
use crate::state::former_run::ClusterSetting;
use crate::state::layout::SettingsGroup;
use crate::state::tokens::TokenChoice;

const MAX_CENTRES: u16 = 3;
const MAX_ZONES: u16 = 5;

pub(super) fn group(scenario: &Scenario, tokens: Option<TokenChoice>) -> Group<'_> {
    let shape = scenario.shape();
    let timeout = scenario.cluster.request_timeout;
    let numbers = |numbers: &mut dyn Iterator<Item = u16>, setting: fn(u16) -> ClusterSetting| {
        numbers.map(|number| (number.to_string(), Edit::Cluster(setting(number)))).collect()
    };
    let mut centres =
        (1..=MAX_CENTRES).filter(|&centres| Shape { centres, ..shape }.least_nodes() <= MAX_NODES);
    let mut zones =
        (1..=MAX_ZONES).filter(|&zones| Shape { zones, ..shape }.least_nodes() <= MAX_NODES);
    let zones_label = if shape.centres > 1 { text!("Zones in each") } else { text!("Zones") };
    let mut fields = vec![
        Field::list(
            Control::Nodes,
            text!("Nodes"),
            shape.nodes.to_string(),
            numbers(&mut (scenario.least_nodes()..=MAX_NODES), ClusterSetting::Nodes),
        ),
        Field::list(
            Control::Centres,
            text!("Data centres"),
            shape.centres.to_string(),
            numbers(&mut centres, ClusterSetting::Centres),
        ),
        Field::list(
            Control::Zones,
            zones_label,
            shape.zones.to_string(),
            numbers(&mut zones, ClusterSetting::Zones),
        ),
        Field::list(
            Control::Tokens,
            text!("Virtual nodes"),
            tokens.map_or_else(|| text!("from the scenario").to_owned(), TokenChoice::label),
            TokenChoice::LISTED
                .map(|choice| (choice.label(), Edit::Cluster(ClusterSetting::Tokens(choice))))
                .into(),
        ),
        Field::typed(
            Control::Timeout,
            text!("Request timeout"),
            configured_duration(timeout),
            move |text| {
                Ok(Edit::Cluster(ClusterSetting::Timeout(typed::positive_time(text, timeout)?)))
            },
        ),
    ];
    if shape.centres > 1 && scenario.cluster.placement.is_some() {
        fields.insert(2, clients(scenario));
    }
    Group {
        notes: vec![text!("A change starts a new run, and keeps your settings.").to_owned()],
        ..Group::new(SettingsGroup::Cluster, shape.describe(), fields)
    }
}

fn clients(scenario: &Scenario) -> Field<'static> {
    let name = |centre: Option<u16>| {
        centre.map_or(text!("in all centres").to_owned(), |centre| {
            text!("in centre {number}", number = centre + 1)
        })
    };
    let centres = std::iter::once(None).chain((0..scenario.shape().centres).map(Some));
    let choices =
        centres.map(|centre| (name(centre), Edit::Cluster(ClusterSetting::Clients(centre))));
    Field::list(
        Control::Clients,
        text!("Clients"),
        name(scenario.clients.centre),
        choices.collect(),
    )
}
