//! The picture of the Twins view, which compares two runs side by side. For each run, it draws the ring with the
//! selected operation, the number of stale reads, and their price: the waits and the failures.

use ringside_lab::format::duration;
use ringside_lab::twins::TwinSetting;
use ringside_lab::views::staleness::SummaryReport;
use ringside_language::{count, text};

use crate::drawing::Point;
use crate::drawing::scene::{Paint, Rect, Scene, Size, Text, TextStyle};
use crate::format;
use crate::model::ViewModel;
use crate::views::ring::picture::RingPicture;
use crate::views::twins::{CompareWith, RunSnapshot, TwinsFrame};

/// The height reserved above each ring, for the run's name.
const NAME_HEIGHT: f64 = 30.0;
/// The height reserved below each ring, for the stale reads and four lines of their price.
const COUNT_HEIGHT: f64 = 142.0;
const PRICE_LINES: usize = 4;
/// The height of each line of the price.
const LINE_HEIGHT: f64 = 20.0;

pub(crate) fn draw(frame: &TwinsFrame, model: &ViewModel, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let Some(runs) = &frame.runs else {
        // The other run is not ready yet, so draw two placeholders.
        for x_fraction in [0.25, 0.75] {
            scene.circle(
                Paint::Absent,
                Point::new(x_fraction * size.width, size.height / 2.0),
                size.width / 7.0,
            );
        }
        scene.describe(text!("The other run is being opened."));
        return scene;
    };
    let compares_versions =
        matches!(frame.compare_with, Some(CompareWith::Setting(TwinSetting::Versions(_))));
    let outer_radius =
        (size.width / 4.0 - 2.0).min((size.height - NAME_HEIGHT - COUNT_HEIGHT) / 2.0);
    let has_failures = runs.iter().any(has_failed_requests);
    // Failures need many words, so a wait that does not tell the runs apart gives way to them.
    let mut omitted = waits(&runs[0]);
    omitted.retain(|wait| has_failures && waits(&runs[1]).contains(wait));
    for ((run, name), x_fraction) in runs.iter().zip(frame.names()).zip([0.25, 0.75]) {
        let centre =
            Point::new(x_fraction * size.width, (size.height + NAME_HEIGHT - COUNT_HEIGHT) / 2.0);
        let name_style = if size.is_narrow() { TextStyle::Bold } else { TextStyle::Large };
        scene.describe(&format!("{name}:"));
        let name = name_style.fit(&name, size.width / 2.0 - 10.0);
        scene.text(Text::new(name_style, centre.moved(0.0, -outer_radius - 16.0), name));
        let room = Rect::new(centre, size.width / 2.0 - 4.0, 2.0 * outer_radius);
        RingPicture::draw_small(&mut scene, room, &run.frame, &run.ring, model, has_failures);
        let staleness = &run.measured.staleness;
        let [stale, reads] = [staleness.stale, staleness.reads].map(format::thousands);
        let stale_text = text!("{part} of {cases}", part = stale, cases = reads);
        scene.describe(&format!("{stale_text} {}.", text!("reads were stale")));
        let count_style = if size.is_narrow() { TextStyle::Large } else { TextStyle::Huge };
        scene.text(
            Text::new(count_style, centre.moved(0.0, outer_radius + 20.0), stale_text)
                .bad_if(staleness.stale > 0),
        );
        scene.text(Text::note(centre.moved(0.0, outer_radius + 50.0), text!("reads were stale")));
        for (line, number) in price(run, compares_versions, &omitted).into_iter().zip(1..) {
            scene.describe(&format!("{line}."));
            let place = centre.moved(0.0, outer_radius + 52.0 + LINE_HEIGHT * f64::from(number));
            scene.text(Text::new(
                TextStyle::Bold,
                place,
                TextStyle::Bold.fit(&line, size.width / 2.0 - 10.0),
            ));
        }
    }
    scene
}

/// Lists up to four figures: the median waits that are not `omitted`, and any lost writes and failures. The rules for
/// versions do not differ in their waits, but in their conflicts.
fn price(run: &RunSnapshot, compares_versions: bool, omitted: &[String]) -> Vec<String> {
    let SummaryReport { reads, writes, .. } = &run.summary;
    let lost = run.measured.convergence_ms.lost;
    let mut harms = Vec::from_iter(
        (compares_versions || lost > 0).then(|| count!(lost, "# lost write", "# lost writes")),
    );
    if has_failed_requests(run) {
        harms.push(count!(reads.failed, "# failed read", "# failed reads"));
        harms.push(count!(writes.failed, "# failed write", "# failed writes"));
    }
    let mut lines = if compares_versions {
        vec![count!(run.measured.conflicts.reads, "# read with siblings", "# reads with siblings")]
    } else {
        waits(run)
    };
    lines.retain(|line| !omitted.contains(line));
    lines.truncate(PRICE_LINES - harms.len());
    [lines, harms].concat()
}

fn waits(run: &RunSnapshot) -> Vec<String> {
    let SummaryReport { reads, writes, .. } = &run.summary;
    let wait = |ms| format::wait(duration(ms));
    let read = reads.latency_ms.p50.map(|ms| text!("median read {time}", time = wait(ms)));
    let write = writes.latency_ms.p50.map(|ms| text!("median write {time}", time = wait(ms)));
    read.into_iter().chain(write).collect()
}

const fn has_failed_requests(run: &RunSnapshot) -> bool {
    run.summary.reads.failed + run.summary.writes.failed > 0
}
