//! The group Network: the delays and the loss.

use ringside_lab::format::{configured_duration, duration, percent};
use ringside_lab::pbs::Preset;
use ringside_lab::scenario::{Legs, Network};
use ringside_lab::{Command, Duration, Lab, Regions, Scenario};
use ringside_language::text;
use ringside_planning::latencies::network::{median_and_p99, with_median_and_p99};

use super::control::{Edit, Field, Group};
use super::file::LatencyFile;
use super::latency::{LatencyForm, mean_ms, scaled_to};
use super::typed::{self, Problem};
use crate::message::Control;
use crate::state::layout::SettingsGroup;

pub(super) fn group<'run>(
    lab: &Lab,
    scenario: &'run Scenario,
    file: Option<&'run LatencyFile>,
) -> Group<'run> {
    let Network { latency, legs, loss, client_latency, .. } = &scenario.network;
    let [median, p99] = median_and_p99(latency)
        .expect("the run has this model")
        .map(|time| time.max(Duration::from_us(1)));
    let own = with_median_and_p99(median, p99);
    let is_own = legs.is_none() && own == *latency;
    let mean = duration(mean_ms(latency));
    let file_in_use = file.filter(|file| legs.is_some() && file.legs() == legs.as_ref());
    let name = match legs {
        _ if let Some(file) = file_in_use => &file.job.name,
        Some(Legs::Preset(preset)) => preset_name(*preset),
        Some(Legs::Custom(_) | Legs::Measured(_)) => text!("from the scenario"),
        None if is_own => text!("my own"),
        None => LatencyForm::of(latency).name().text(),
    };
    let mut choices = vec![(text!("my own").to_owned(), Edit::Delay(own))];
    choices.extend(other_delays(scenario, file));
    let mut fields =
        vec![Field::list(Control::Delay, text!("Delay, one way"), name.to_owned(), choices)];
    if is_own {
        fields.extend(own_fields(median, p99));
    } else {
        // Legs are the delays of writes and reads only.
        let label = if legs.is_some() { text!("Gossip and repairs") } else { text!("Mean") };
        fields.push(Field::typed(Control::Mean, label, configured_duration(mean), move |text| {
            Ok(Edit::Command(Command::Latency(scaled_to(
                latency,
                typed::positive_time(text, mean)?.as_ms(),
            ))))
        }));
    }
    fields.extend(scenario.regions().filter(|regions| regions.count > 1).map(centre_delay));
    fields.push(Field::typed(Control::Loss, text!("Lost messages"), percent(*loss), |text| {
        Ok(Edit::Command(Command::Loss(typed::share(text, 0.0..=1.0)?)))
    }));

    let delay = if legs.is_some() {
        name.to_owned()
    } else {
        configured_duration(if is_own { median } else { mean })
    };
    let summary = if *loss > 0.0 {
        text!("{delay}, {share} lost", share = percent(*loss))
    } else {
        text!("{delay}, no loss")
    };
    let mut group = Group::new(SettingsGroup::Network, summary, fields);
    group.notes.extend(legs.as_ref().map(Legs::describe));
    if let Some(file) = file_in_use.or(file.filter(|file| file.legs().is_none())) {
        file.compare_with_run(lab, &mut group);
        file.add_to(&mut group);
    }
    if let Some(ms) = client_latency.mean_ms().filter(|ms| *ms > 0.0) {
        let time = configured_duration(duration(2.0 * ms));
        group
            .notes
            .push(text!("A client also waits {time} for the trip to its coordinator and back."));
    }
    group
}

/// Lists the distributions with the present mean, the presets of the PBS paper, and the latency file.
fn other_delays(scenario: &Scenario, file: Option<&LatencyFile>) -> Vec<(String, Edit)> {
    let mean_ms = mean_ms(&scenario.network.latency);
    let of_legs = |name: &str, legs| (name.to_owned(), Edit::Command(Command::Legs(Some(legs))));
    let forms = LatencyForm::CHOICE.into_iter().filter_map(|form| {
        Some((form.name().text().to_owned(), Edit::Delay(form.with_mean(mean_ms)?)))
    });
    // That preset brings its own data centres.
    let presets = Preset::ALL
        .into_iter()
        .filter(|preset| *preset != Preset::Wan || scenario.cluster.placement.is_none());
    forms
        .chain(presets.map(|preset| of_legs(preset_name(preset), Legs::Preset(preset))))
        .chain(
            file.filter(|file| file.legs().is_some())
                .map(|file| (file.job.name.clone(), Edit::UseFile)),
        )
        .collect()
}

fn preset_name(preset: Preset) -> &'static str {
    match preset {
        Preset::LnkdSsd => text!("LinkedIn, SSDs"),
        Preset::LnkdDisk => text!("LinkedIn, hard disks"),
        Preset::Ymmr => "Yammer",
        Preset::Wan => text!("distant data centres"),
    }
}

fn own_fields(median: Duration, p99: Duration) -> [Field<'static>; 2] {
    let edit = |median, p99| {
        if median > p99 {
            Err(Problem::MedianAboveP99)
        } else {
            Ok(Edit::Delay(with_median_and_p99(median, p99)))
        }
    };
    [
        Field::typed(Control::Median, text!("Median"), configured_duration(median), move |text| {
            edit(typed::positive_time(text, median)?, p99)
        }),
        Field::typed(Control::P99, "p99", configured_duration(p99), move |text| {
            edit(median, typed::positive_time(text, p99)?)
        }),
    ]
}

fn centre_delay(regions: Regions) -> Field<'static> {
    Field::typed(
        Control::CentreDelay,
        text!("Between data centres"),
        configured_duration(regions.apart),
        move |text| {
            let apart = typed::time(text, regions.apart, Duration::ZERO)?;
            Ok(Edit::Command(Command::Regions(Some(Regions { apart, ..regions }))))
        },
    )
}
