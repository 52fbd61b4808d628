//! The group Traffic: the workload that the Traffic switch runs. No control here starts or stops it.

use ringside_lab::Command;
use ringside_lab::format::{percent, rounded};
use ringside_lab::present::{shared_keys_traffic, usual_traffic};
use ringside_lab::scenario::{Distribution, MAX_KEYS, MAX_RATE, Workload};
use ringside_language::text;
use ringside_planning::workload::PRESETS;

use super::control::{Edit, Field, Group};
use super::typed::{self, Problem};
use crate::message::Control;
use crate::state::layout::SettingsGroup;

pub(super) fn group(workload: &Workload) -> Group<'_> {
    let presets = presets(workload);
    let preset = presets
        .iter()
        .find(|(_, preset)| preset == workload)
        .map_or(text!("my own"), |(name, _)| name);
    // Apart from the first, these have the figures of YCSB.
    let distributions = [
        usual_traffic().distribution,
        Distribution::Hotspot { key_share: 0.2, operation_share: 0.8 },
        Distribution::Uniform,
        Distribution::Zipf { exponent: 0.99 },
        Distribution::Latest { exponent: 0.99 },
    ];
    let rate = rounded(workload.rate, 2);
    let reads = percent(workload.read_share);
    let summary = text!("{rate} a second, {reads} reads");
    let fields = vec![
        Field::list(
            Control::Preset,
            text!("Preset"),
            preset.to_owned(),
            presets.into_iter().map(|(name, preset)| (name.to_owned(), edit(preset))).collect(),
        ),
        Field::typed(Control::Rate, text!("Requests a second"), rate, |text| {
            Ok(edit(Workload {
                rate: typed::amount(text, "/s", 0.01..=MAX_RATE)?,
                ..workload.clone()
            }))
        }),
        Field::typed(Control::Reads, text!("Reads"), reads, |text| {
            Ok(edit(Workload { read_share: typed::share(text, 0.0..=1.0)?, ..workload.clone() }))
        }),
        Field::typed(Control::Keys, text!("Keys"), workload.keys.to_string(), |text| {
            let keys = typed::amount(text, "", 1.0..=MAX_KEYS.into())?;
            if keys.fract() > 0.0 {
                return Err(Problem::NotWhole);
            }
            Ok(edit(Workload { keys: keys as u32, ..workload.clone() }))
        }),
        Field::list(
            Control::Popularity,
            text!("Popularity"),
            workload.distribution.describe(),
            distributions
                .map(|distribution| {
                    (distribution.describe(), edit(Workload { distribution, ..workload.clone() }))
                })
                .into(),
        ),
    ];
    let mut group = Group::new(SettingsGroup::Traffic, summary, fields);
    group.notes.push(text!("A preset sets the reads, the popularity, and who writes each key. Only with “a few hot keys” does each key have one writer.").to_owned());
    group.notes.extend(
        (!workload.on).then(|| text!("The switch Traffic starts these requests.").to_owned()),
    );
    group
}

const fn edit(workload: Workload) -> Edit {
    Edit::Command(Command::Workload(workload))
}

/// Lists the built-in mixes of operations, each with the present rate, keys and clients.
fn presets(present: &Workload) -> Vec<(&'static str, Workload)> {
    let Workload { on, rate, keys, clients, .. } = *present;
    let of_ycsb = PRESETS.iter().map(|preset| {
        (preset.title.text(), preset.workload().expect("a test reads every preset").settings)
    });
    let own = [
        (text!("a few hot keys"), usual_traffic()),
        (text!("shared keys"), shared_keys_traffic(present)),
    ];
    let all = own.into_iter().chain(of_ycsb);
    all.map(|(name, mix)| (name, Workload { on, rate, keys, clients, ..mix })).collect()
}
