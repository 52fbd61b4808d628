//! The laws of the charts: their labels can be read and are true, and their captions agree with them.

use ringside_lab::axis::Unit;
use ringside_lab::format::{measured_duration_ms, rough_share_of};
use ringside_lab::slo::Severity;
use ringside_lab::staleness::Phase;
use ringside_lab::{EntryKind, Intervention, Lab};
use ringside_viewer::features::staleness::{NodeColumn, NodeTable};
use ringside_viewer::pictures::charts::Chart;
use ringside_viewer::pictures::scene::Size;
use ringside_viewer::pictures::strips::{Mark, NamedPhase, Strips};
use ringside_viewer::{Snapshot, ViewFrame};

use super::captions::parts;
use super::view_captions::names;
use crate::harness::Tab;
use crate::pictures::{assert_no_text_is_hidden, scene_texts};

/// The sizes of a chart on a laptop, on Stage and on a phone.
const SIZES: [Size; 3] = [
    Size { width: 880.0, height: 520.0 },
    Size { width: 620.0, height: 330.0 },
    Size { width: 470.0, height: 508.0 },
];

/// Checks the open chart, if there is one.
pub(crate) fn check_chart(tab: &Tab) {
    let model = tab.model();
    let (ViewFrame::Strips(data), None) = (&model.snapshot.view_frame, &model.seeking) else {
        return;
    };
    let lab = tab.viewer.lab();
    let is_over_time = data.time.unit == Unit::Moment;
    if is_over_time && !model.playing && model.snapshot.replay_progress.is_none() {
        every_change_has_its_marker(lab, data);
    }
    for size in SIZES {
        let chart = Chart::of_strips(data, size);
        assert_no_text_is_hidden(&chart.scene, "a chart");
        let texts = scene_texts(&chart.scene);
        let figures = data
            .strips
            .iter()
            .flat_map(|strip| &strip.lines)
            .filter_map(|line| line.figure.as_ref());
        for text in figures.chain(chart.marks.iter().flat_map(|placed| &placed.lines)) {
            assert!(texts.contains(text), "{text:?} is not among {texts:?} in {size:?}");
        }
        // The next label covers the subject of each change.
        for mark in &data.marks {
            let next = chart
                .marks
                .iter()
                .find(|placed| placed.mark.at_ms >= mark.at_ms)
                .expect("the last marker has a label");
            assert!(
                mark.changes.iter().all(|change| next
                    .mark
                    .changes
                    .iter()
                    .any(|merged| merged.subject == change.subject && merged.at >= change.at)),
                "{mark:?} is lost in {next:?}"
            );
        }
        for placed in chart.marks.iter().filter(|_| is_over_time) {
            label_is_true(lab, &placed.mark);
        }
    }
}

fn every_change_has_its_marker(lab: &Lab, data: &Strips) {
    let mut settings = &lab.scenario().store;
    for (at_ms, change) in interventions(lab) {
        let is_change = match change {
            Intervention::Settings(new) => std::mem::replace(&mut settings, new) != &**new,
            Intervention::Hold(_)
            | Intervention::Release(..)
            | Intervention::Duplicate { .. }
            | Intervention::Delay { .. }
            | Intervention::HoldHints
            | Intervention::Planned { .. }
            | Intervention::Cancelled(_)
            | Intervention::Refused(_) => false,
            _ => true,
        };
        let has_marker = data.marks.iter().any(|mark| (mark.at_ms - at_ms).abs() < 1e-3);
        assert!(has_marker || !is_change || at_ms < data.time.from, "{change:?} has no marker");
    }
}

fn interventions(lab: &Lab) -> impl DoubleEndedIterator<Item = (f64, &Intervention)> {
    lab.interventions().filter_map(|entry| match &entry.kind {
        EntryKind::Intervention(change) => Some((entry.at.as_ms(), change)),
        _ => None,
    })
}

/// Compares a label with the last entry of the journal that concerns the same thing.
fn label_is_true(lab: &Lab, mark: &Mark) {
    for label in mark.changes.iter().map(|change| change.label.as_str()) {
        let mut earlier = interventions(lab).rev().filter(|(at_ms, _)| *at_ms <= mark.at_ms);
        let is_true = earlier.find_map(|(_, change)| match change {
            Intervention::Quorum(quorum) if label.contains(", W ") => {
                Some(label.ends_with(&format!("R {}, W {}", quorum.r(), quorum.w())))
            }
            Intervention::Levels { .. } if label.contains(", W ") => Some(true),
            Intervention::Crash(node) | Intervention::Restart(node)
                if label == format!("{node} down") =>
            {
                Some(matches!(change, Intervention::Crash(_)))
            }
            Intervention::Crash(node)
            | Intervention::Restart(node)
            | Intervention::Resume(node)
                if label == format!("{node} back") =>
            {
                Some(!matches!(change, Intervention::Crash(_)))
            }
            Intervention::Cut(_) | Intervention::Heal if label == "partition" => {
                Some(matches!(change, Intervention::Cut(_)))
            }
            Intervention::Settings(settings)
                if let Some(state) = label.strip_prefix("Hinted handoff ") =>
            {
                Some(settings.hints.on == (state == "on"))
            }
            _ => None,
        });
        assert_ne!(is_true, Some(false), "{label:?} in {mark:?}");
    }
}

/// Whether a figure that a caption names had the text `old` in an earlier phase, and has `new` now. `has_risen` is the claimed direction.
fn is_shift(chart: &Strips, [name, old, new]: [&str; 3], has_risen: Option<bool>) -> Option<bool> {
    let share = |part, whole| Some((part as f64 / whole as f64, rough_share_of(part, whole)));
    let time = |ms: Option<f64>| ms.map(|ms| (ms, measured_duration_ms(ms)));
    let figure = |phase: &NamedPhase| match name {
        "stale reads" => share(phase.counts.stale, phase.counts.reads),
        "failed requests" => share(phase.counts.failed, phase.counts.requests),
        "the p99 of reads" | "the p99 of writes" => time(phase.p99_ms),
        "the median read" | "the median write" => time(phase.median_ms),
        _ => None,
    };
    let is_drawn = chart
        .strips
        .iter()
        .flat_map(|strip| &strip.lines)
        .any(|line| line.figure.as_deref() == Some(new));
    if name == "stale copies" {
        let old: f64 = old.parse().ok()?;
        let was_drawn =
            chart.strips[2].lines[0].values.iter().any(|(_, value)| *value == Some(old));
        return Some(is_drawn && was_drawn && has_risen == Some(new.parse::<f64>().ok()? > old));
    }
    let (present, earlier) = chart.phases.split_last()?;
    let (now, text) = figure(present)?;
    Some(
        is_drawn
            && text == new
            && earlier.iter().filter_map(figure).any(|(before, text)| {
                text == old && has_risen.is_none_or(|has_risen| has_risen == (now > before))
            }),
    )
}

pub(super) fn of_over_time(text: &str, chart: &Strips, snapshot: &Snapshot) -> Option<bool> {
    let stale_figure = chart.strips[0].lines[0].figure.as_deref();
    if text == "There is no traffic." {
        return Some(!snapshot.frame.workload.on);
    }
    if text.starts_with("Measuring") {
        return Some(stale_figure.is_none_or(|figure| !figure.contains('%')));
    }
    let present = chart.phases.last()?;
    let Phase { stale, reads, failed, requests, .. } = present.counts;
    if let Some(claim) = text.strip_prefix(&format!("{}: ", present.name)) {
        return if let Some(shift) = parts(claim, "* fell from * to *.") {
            is_shift(chart, shift, Some(false))
        } else if let Some(shift) = parts(claim, "* rose from * to *.") {
            is_shift(chart, shift, Some(true))
        } else if let Some([name, new, old]) = parts(claim, "* are at *, and were at *.") {
            is_shift(chart, [name, old, new], None)
        } else if let Some([name, new]) = parts(claim, "* stay at *.") {
            is_shift(chart, [name, new, new], None)
        } else if let Some([new]) = parts(claim, "* of the reads are stale.") {
            Some(stale_figure == Some(new))
        } else {
            Some(claim == "no read gets an answer." && reads == 0)
        };
    }
    let claims = [
        ("costs both", stale > 0 && failed > 0),
        ("gives up consistency", stale > 0 && failed == 0),
        ("gives up availability", stale == 0 && failed > 0),
        ("Every request reaches", failed == 0),
        ("No request fails", failed == 0),
        (
            " of requests fail",
            text.contains(&format!("{} of requests fail", rough_share_of(failed, requests))),
        ),
    ];
    claims.into_iter().filter(|(words, _)| text.contains(words)).map(|(_, is_true)| is_true).min()
}

pub(super) fn of_slos(text: &str, chart: &Strips, snapshot: &Snapshot) -> Option<bool> {
    let rows = || chart.strips.iter().filter_map(|strip| strip.slo.as_ref());
    for (strip, row) in
        chart.strips.iter().zip(rows()).filter(|(_, row)| row.severity == Severity::Fine)
    {
        assert_eq!(strip.lines[0].is_alarming, row.verdict == "missed", "{strip:?}");
    }
    let firing = rows().filter(|row| row.severity != Severity::Fine).count();
    assert_eq!(snapshot.alert, None, "the link to the SLOs stands beside them");
    let quorum = snapshot.frame.quorum;
    Some(if text.to_lowercase().ends_with("no alert is firing.") {
        firing == 0
            && text.contains("missed") == rows().any(|row| row.verdict == "missed")
            && (!text.contains("are met") || rows().all(|row| row.verdict == "met"))
    } else if let Some((verdict @ ("Page" | "Warning"), symptom)) = text.split_once(": ") {
        let words = [
            ("out of date", "out of date"),
            ("staleness age", "out of date"),
            ("were stale", "are stale"),
            ("all replicas", "all replicas"),
            ("have failed", "succeed"),
            ("have taken", "reads take"),
            ("were lost", "are lost"),
            ("was lost", "are lost"),
        ];
        let (_, part) = words.into_iter().find(|(said, _)| symptom.contains(said))?;
        let named = rows().find(|row| row.statement().contains(part))?;
        named.verdict == verdict.to_lowercase() && rows().all(|row| row.severity <= named.severity)
    } else if text.contains("Nothing is broken") {
        quorum.r() + quorum.w() <= quorum.n()
            && chart.partitions.is_empty()
            && chart.downtimes.is_empty()
    } else {
        let (number, _) = text.strip_prefix("Alerts are firing for ")?.split_once(' ')?;
        number.parse() == Ok(firing)
    })
}

pub(super) fn of_nodes(text: &str, table: &NodeTable, snapshot: &Snapshot) -> Option<bool> {
    let is_about_lag = matches!(table.column, NodeColumn::Stale | NodeColumn::Keys);
    let marked = || {
        table.rows.iter().filter(|row| is_about_lag && row.cells[table.column as usize].is_marked)
    };
    Some(if text == "No replica is behind." {
        marked().count() == 0
    } else if text.contains("anti-entropy is off.") {
        !snapshot.frame.settings.anti_entropy.on
    } else if let Some([node]) = parts(text, "No repair can reach * while it is down.") {
        table.rows.iter().all(|row| row.name != node || row.status == "down")
    } else {
        let [nodes, lack] =
            parts(text, "* is behind: it has *.").or(parts(text, "* are behind: they have *."))?;
        let digits = |text: &str| {
            text.replace(|letter: char| !letter.is_ascii_digit(), "").parse::<u64>().ok()
        };
        let stale: Option<u64> =
            marked().map(|row| digits(&row.cells[NodeColumn::Stale as usize].figure)).sum();
        marked().any(|row| row.node.is_none())
            || names(nodes, marked().map(|row| &row.name))
                && (lack.ends_with("to fetch") || stale == digits(lack))
    })
}
