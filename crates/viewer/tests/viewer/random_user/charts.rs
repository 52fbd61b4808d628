//! The properties of the charts: their labels can be read and are true, and their captions agree with them.

use ringside_lab::fault_history::faults_at;
use ringside_lab::format::{capitalised, share_beside_limit};
use ringside_lab::slo::Severity;
use ringside_lab::views::staleness::{ClusterChange, Phase, resulting_state};
use ringside_lab::{EntryKind, Instant, Intervention, Lab};
use ringside_viewer::drawing::scene::Size;
use ringside_viewer::views::staleness::picture::Chart;
use ringside_viewer::views::staleness::strips::{Figure, Mark, NamedPhase, Series, Strip, Strips};
use ringside_viewer::views::staleness::{NodeColumn, NodeTable};
use ringside_viewer::{Snapshot, ViewFrame};

use super::captions::parts;
use super::view_captions::names;
use crate::harness::Tab;
use crate::pictures::{assert_no_text_is_hidden, scene_texts};

/// The sizes of a chart on a laptop, on Stage and on a phone.
pub(super) const SIZES: [Size; 3] = [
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
    if !model.playing && model.snapshot.replay_progress.is_none() {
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
            .filter_map(|line| Some(&line.figures.last()?.text));
        let titles =
            data.strips.iter().filter(|strip| strip.slo.is_none()).map(|strip| &strip.title);
        for text in figures.chain(titles).chain(chart.marks.iter().flat_map(|placed| &placed.lines))
        {
            assert!(texts.contains(text), "{text:?} is not among {texts:?} in {size:?}");
        }
        let [present, before] = data.compared_phases();
        for phase in [present, before].into_iter().flatten() {
            a_compared_phase_is_labelled(data, phase, &chart);
        }
        // Unless compared phases take the room, the next label covers the subject of each change.
        for mark in data.marks.iter().filter(|_| present.is_none()) {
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
        for placed in &chart.marks {
            label_is_true(lab, &placed.mark);
        }
    }
}

/// The phase has its name and all its figures. Only a name of several changes, or a sentence, may lose its end.
fn a_compared_phase_is_labelled(data: &Strips, phase: &NamedPhase, chart: &Chart) {
    let placed = chart
        .marks
        .iter()
        .find(|placed| placed.mark.changes == phase.changes)
        .expect("a compared phase has a label");
    let label = placed.lines.join(" ");
    let name = phase.name();
    assert!(
        label == name || (name.len() > 45 && name.starts_with(label.trim_end_matches('…'))),
        "{label:?} is not {name:?}"
    );
    let texts = scene_texts(&chart.scene);
    for line in data.strips.iter().flat_map(|strip| &strip.lines) {
        let figure = line
            .figures
            .iter()
            .find(|figure| figure.span == phase.span)
            .expect("a compared phase has a figure");
        assert!(texts.contains(&figure.text), "{figure:?} of {name:?} is not among {texts:?}");
    }
}

fn every_change_has_its_marker(lab: &Lab, data: &Strips) {
    let mut settings = &lab.scenario().store;
    let mut has_traffic = lab.scenario().workload.on;
    for (at_ms, change) in interventions(lab) {
        let is_change = match change {
            // While the traffic is off, its settings change nothing in the run.
            Intervention::Load(new) => {
                std::mem::replace(&mut has_traffic, new.is_some()) || has_traffic
            }
            Intervention::Settings(new) => std::mem::replace(&mut settings, new) != &**new,
            Intervention::Hold(_)
            | Intervention::Release(..)
            | Intervention::Duplicate { .. }
            | Intervention::Delay { .. }
            | Intervention::HoldHints
            | Intervention::Planned { .. }
            | Intervention::Cancelled(_)
            | Intervention::Refused(_) => false,
            Intervention::Crash(node)
            | Intervention::Restart(node)
            | Intervention::Wipe(node)
            | Intervention::Pause(node)
            | Intervention::Resume(node)
            | Intervention::Slow { node, .. }
            | Intervention::SlowLink { from: node, .. }
            | Intervention::Clock { node, .. } => {
                !faults_at(lab, Instant::from_us((at_ms * 1e3).round() as u64)).is_gone(*node)
            }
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
    for label in resulting_state(&mark.changes).iter().map(ClusterChange::label) {
        let mut earlier = interventions(lab).rev().filter(|(at_ms, _)| *at_ms <= mark.at_ms);
        let is_true = earlier.find_map(|(_, change)| match change {
            Intervention::Quorum(quorum) if label.contains(", W ") => {
                Some(label.ends_with(&format!("R {}, W {}", quorum.r(), quorum.w())))
            }
            Intervention::Levels { .. } if label.contains(", W ") => Some(true),
            Intervention::Crash(node)
            | Intervention::Wipe(node)
            | Intervention::Restart(node)
            | Intervention::Join(node)
                if label == format!("{node} down") =>
            {
                Some(matches!(change, Intervention::Crash(_) | Intervention::Wipe(_)))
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

/// If the headline says that a figure has not changed, no figure has moved beyond all doubt.
pub(super) fn no_headline_hides_a_change(chart: &Strips, headline: &str) {
    let [Some(present), Some(before)] = chart.compared_phases() else { return };
    let is_unchanged =
        headline.contains("did not clearly change") || headline.contains("stayed at");
    if !is_unchanged || present.span.to_ms - present.span.from_ms < 2_500.0 {
        return;
    }
    // Each pair of figures comes with the least difference that counts.
    let mut pairs = vec![([before.backlog as f64, present.backlog as f64], 12.0)];
    for strip in &chart.strips[..2] {
        let figure = |phase: &NamedPhase| {
            strip.lines[0]
                .figures
                .iter()
                .find(|figure| figure.span == phase.span && figure.text.contains('%'))
        };
        pairs.extend(
            figure(before).zip(figure(present)).map(|(old, new)| ([old.value, new.value], 0.1)),
        );
    }
    let [old_ms, new_ms] = [before, present].map(|phase| [phase.read_ms, phase.write_ms].concat());
    let [old_ends, new_ends] = [before, present].map(|phase| phase.intervals_ms.concat());
    for index in 0..old_ms.len() {
        let noise_ms: f64 =
            [old_ends[index], new_ends[index]].iter().map(|[low, high]| high - low).sum();
        pairs.extend(
            old_ms[index].zip(new_ms[index]).map(|(old, new)| ([old, new], noise_ms + 1.0)),
        );
    }
    for ([old, new], least) in pairs {
        assert!(
            (old - new).abs() < least || old.max(new) < 1.5 * old.min(new),
            "{headline:?} hides a move from {old} to {new}"
        );
    }
}

/// Returns the line that a caption names, if it is in one of the tall rows.
fn named_line<'chart>(chart: &'chart Strips, name: &str) -> Option<&'chart Series> {
    let strip =
        chart.strips.iter().filter(|strip| strip.is_subject).find(|strip| match &strip.note {
            Some(percentile) if strip.title == "Latency" => name.contains(percentile),
            _ if strip.title == "Own write missed" => name.ends_with("that miss their own write"),
            _ => strip.title.eq_ignore_ascii_case(name),
        })?;
    strip.lines.get(usize::from(strip.title == "Latency" && name.contains("write")))
}

/// Checks a sentence, without its full stop, that compares the present figure of a line with an earlier one.
fn of_shift(sentence: &str, chart: &Strips) -> Option<bool> {
    if let Some(is_true) = of_fall_to_zero(sentence, chart).or_else(|| of_events(sentence, chart)) {
        return Some(is_true);
    }
    let ([name, old, new], has_risen) = if let Some(shift) = parts(sentence, "* fell from * to *") {
        (shift, Some(false))
    } else if let Some(shift) = parts(sentence, "* rose from * to *") {
        (shift, Some(true))
    } else if let Some([name, new]) = parts(sentence, "* stayed at *") {
        ([name, new, new], None)
    } else {
        let [name, figures] = parts(sentence, "* did not clearly change (*)")?;
        let [old, new] = parts(figures, "* → *").unwrap_or([figures; 2]);
        ([name, old, new], None)
    };
    let [Some(present), Some(before)] = compared_figures(chart, name) else { return Some(false) };
    let is_old =
        before.text.rsplit("→ ").next() == Some(old) || (old == new && before.value == 0.0);
    Some(
        present.text == new
            && is_old
            && has_risen.is_none_or(|has_risen| has_risen == (present.value > before.value)),
    )
}

/// Checks a sentence that counts the lost writes or the refused hints of the present phase.
fn of_events(sentence: &str, chart: &Strips) -> Option<bool> {
    let lost = parts(sentence, "* write* lost").map(|[number, _]| (number, "Lost writes"));
    let (number, title) =
        lost.or(parts(sentence, "* hint* refused").map(|[number, _]| (number, "Refused hints")))?;
    let [present, _] = compared_figures(chart, title);
    Some(present?.text == if number.eq_ignore_ascii_case("no") { "0" } else { number })
}

/// Returns the figures of a line in the present phase, and in the phase with which it is compared.
pub(crate) fn compared_figures<'chart>(
    chart: &'chart Strips,
    name: &str,
) -> [Option<&'chart Figure>; 2] {
    let figures = &named_line(chart, name).expect("the caption's line is drawn").figures;
    chart.compared_phases().map(|phase| {
        figures.iter().find(|figure| Some(figure.span) == phase.map(|phase| phase.span))
    })
}

/// Checks a sentence that says when a share fell to zero against the line of that share.
fn of_fall_to_zero(sentence: &str, chart: &Strips) -> Option<bool> {
    let [start, seconds] = parts(sentence, "* to 0% after * s")?;
    let [name, old] = parts(start, "* fell from *").or_else(|| {
        Some([start.strip_suffix(" rose, and fell back").or(start.strip_suffix(" fell"))?, "0%"])
    })?;
    let [present, before] = compared_figures(chart, name);
    let present = present?;
    // A point stands in the middle of its second.
    let calm_from_ms = present.span.from_ms + 1e3 * seconds.parse::<f64>().ok()? + 500.0;
    let mut later =
        named_line(chart, name)?.values.iter().filter(|(at_ms, _)| *at_ms > calm_from_ms);
    Some(
        present.text.ends_with("→ 0%")
            && later.all(|(_, value)| *value <= Some(0.0))
            && before
                .is_none_or(|before| before.text == old || (old == "0%" && before.value == 0.0)),
    )
}

pub(super) fn of_over_time(text: &str, chart: &Strips, snapshot: &Snapshot) -> Option<bool> {
    let stale_figure = chart.strips[0].lines[0].figure();
    if text == "There is no traffic." {
        return Some(!snapshot.frame.workload.on);
    }
    if text.starts_with("Measuring") {
        return Some(!stale_figure.contains('%'));
    }
    let present = chart.phases.last()?;
    let Phase { stale, reads, failed, requests, .. } = present.counts;
    if let Some(claim) = text.strip_prefix(&format!(
        "{}: ",
        capitalised(&present.name_in_caption(chart.compared_phases()[1].is_some()))
    )) {
        return if let Some([new]) = parts(claim, "* of the reads are stale.") {
            Some(stale_figure == new)
        } else if claim == "no read gets an answer." {
            Some(reads == 0)
        } else {
            of_shift(claim.strip_suffix('.')?, chart)
        };
    }
    let claims = [
        ("costs both", stale > 0 && failed > 0),
        ("gives up consistency", stale > 0 && failed == 0),
        ("gives up availability", stale == 0 && failed > 0),
        ("Every request reaches", failed == 0),
        ("No request fails", failed == 0),
        ("make a quorum without", failed == 0),
        ("all writes fail", failed > 0 && requests == reads + failed),
        ("have no other replica", snapshot.frame.quorum.n() == 1),
        ("Without a fault", chart.faults.iter().all(|fault| fault.to_ms <= present.span.from_ms)),
        (
            " of requests fail",
            text.contains(&format!(
                "{} of requests fail",
                share_beside_limit(failed, requests, present.limits.failed_share)
            )),
        ),
    ];
    let price = of_shift(text.split(". ").next()?.trim_end_matches('.'), chart);
    claims
        .into_iter()
        .filter(|(words, _)| text.contains(words))
        .map(|(_, is_true)| is_true)
        .chain(price)
        .min()
}

pub(super) fn of_slos(text: &str, chart: &Strips, snapshot: &Snapshot) -> Option<bool> {
    let rows = || chart.strips.iter().filter_map(|strip| strip.slo.as_ref());
    for (strip, row) in
        chart.strips.iter().zip(rows()).filter(|(_, row)| row.severity == Severity::Fine)
    {
        assert_eq!(row.is_missed, row.verdict == "missed", "{strip:?}");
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
            ("have failed", "requests fail"),
            ("have taken", "reads take"),
            ("were lost", "are lost"),
            ("was lost", "are lost"),
        ];
        let (_, part) = words.into_iter().find(|(said, _)| symptom.contains(said))?;
        let named = rows().find(|row| row.statement().contains(part))?;
        named.verdict == verdict.to_lowercase()
            && chart
                .strips
                .iter()
                .zip(rows())
                .all(|(strip, row)| row.severity <= named.severity || is_calm(strip, 4))
    } else if text.contains("Nothing is broken") {
        quorum.r() + quorum.w() <= quorum.n() && chart.faults.is_empty()
    } else {
        let [_, seconds] = parts(text, "* for * s.")?;
        let seconds: usize = seconds.parse().ok()?;
        let alerting =
            || chart.strips.iter().zip(rows()).filter(|(_, row)| row.severity != Severity::Fine);
        alerting().all(|(strip, _)| is_calm(strip, 4))
            && alerting().any(|(strip, _)| is_calm(strip, seconds - 1))
    })
}

/// Whether the line of an SLO has kept within its limit in the last seconds.
fn is_calm(strip: &Strip, seconds: usize) -> bool {
    let limit = strip.slo.as_ref().map(|slo| slo.limit.value);
    strip.lines[0].values.iter().rev().take(seconds).all(|(_, value)| *value <= limit)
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
