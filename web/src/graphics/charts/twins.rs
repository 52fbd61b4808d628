//! The chart of one service level indicator in two runs.

use ringside_lab::instruments::Window;
use ringside_language::text;
use ringside_viewer::features::twins::Sli;

use super::over_time::closed;
use ringside_lab::axis::Axis;
use ringside_lab::plot::{Line, Plot, Stroke};

/// Returns the indicator's value in a window.
fn value_in(sli: Sli, window: &Window) -> Option<f64> {
    match sli {
        Sli::StaleReads => (window.reads > 0).then(|| window.stale as f64 / window.reads as f64),
        Sli::Age => window.age_ms.p95,
        Sli::Convergence => window.convergence_ms[1],
        Sli::ReadWait => window.read_ms[1],
        Sli::WriteWait => window.write_ms[1],
        Sli::Failed => Some(window.failed as f64),
        Sli::Debt => Some(window.debt as f64),
        Sli::Conflicts => Some(window.conflicts as f64),
        Sli::Hints => Some(window.hints as f64),
    }
}

fn axis(sli: Sli, most: f64) -> Axis {
    match sli {
        Sli::StaleReads => Axis::shares(text!("share of reads"), most),
        Sli::Age => Axis::ms(text!("age of what was read"), most),
        Sli::Convergence => Axis::ms(text!("until all replicas have it"), most),
        Sli::ReadWait | Sli::WriteWait => Axis::ms(text!("a client waits"), most),
        Sli::Failed => Axis::counts(text!("met no quorum, in a window"), most),
        Sli::Debt => Axis::counts(text!("copies behind"), most),
        Sli::Conflicts => Axis::counts(text!("with siblings, in a window"), most),
        Sli::Hints => Axis::counts(text!("hints held"), most),
    }
}

/// Plots the indicator of two runs at the same virtual time: the shown run solid, the other dashed.
pub(crate) fn twins_plot(sli: Sli, [shown, other]: [&[Window]; 2]) -> Plot {
    let (shown, other) = (closed(shown), closed(other));
    let line = |name, stroke, windows: &[Window]| {
        let value = |window: &Window| {
            let same = windows.iter().find(|it| it.to_ms.to_bits() == window.to_ms.to_bits())?;
            value_in(sli, same)
        };
        Line::new(name, stroke, shown.iter().map(|it| (it.to_ms, value(it))))
    };
    let lines = vec![
        line(text!("this run"), Stroke::Solid, shown),
        line(text!("the other"), Stroke::Dashed, other),
    ];
    let values = lines.iter().flat_map(Line::known).map(|(_, value)| value);
    // An axis that ends near zero would have ticks with many decimals.
    let least = if sli == Sli::StaleReads { 0.01 } else { 1.0 };
    let most = values.fold(least, f64::max);
    let from = shown.first().map_or(0.0, |it| it.from_ms);
    let to = shown.last().map_or(1.0, |it| it.to_ms);
    Plot::of_lines(Axis::virtual_time(from, to), axis(sli, most), lines)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn values(line: &Line) -> Vec<Option<f64>> {
        line.values.iter().map(|(_, value)| *value).collect()
    }

    fn windows(count: u32, stale: u64) -> Vec<Window> {
        let window = |number: u32| {
            let from_ms = f64::from(number) * 1e3;
            let mut window =
                Window { from_ms, to_ms: from_ms + 1e3, reads: 10, stale, ..Window::default() };
            window.debt = u64::from(number);
            window
        };
        (0..count).map(window).collect()
    }

    #[test]
    fn both_runs_have_a_line_and_differ_by_more_than_colour() {
        let plot = twins_plot(Sli::StaleReads, [&windows(4, 1), &windows(4, 5)]);
        assert_eq!(values(&plot.lines[0]), [Some(0.1); 3]);
        assert_eq!(values(&plot.lines[1]), [Some(0.5); 3]);
        assert_ne!(plot.lines[0].stroke, plot.lines[1].stroke);
        assert_ne!(plot.lines[0].name, plot.lines[1].name);
    }

    #[test]
    fn a_window_missing_from_one_run_is_a_gap() {
        let plot = twins_plot(Sli::Debt, [&windows(4, 0), &windows(3, 0)]);
        assert_eq!(values(&plot.lines[1]), [Some(0.0), Some(1.0), None]);
    }

    #[test]
    fn every_indicator_is_found_by_its_name_and_has_a_finite_axis() {
        for sli in Sli::ALL {
            assert_eq!(Sli::named(sli.name()), Some(sli));
            for plot in [twins_plot(sli, [&[], &[]]), twins_plot(sli, [&windows(3, 2), &[]])] {
                let (from, to) = plot.up.ends();
                assert!(from.is_finite() && from < to, "{sli:?}");
            }
        }
    }
}
