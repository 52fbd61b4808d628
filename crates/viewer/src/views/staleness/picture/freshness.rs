//! The staleness curve: the chance that a read is fresh, as a function of the time from a write's acknowledgement to
//! the start of the read. The data holds the share of fresh reads, but the plot shows its complement, the share of
//! stale reads.

use crate::format;
use crate::views::staleness::forecast::Forecast;
use crate::views::staleness::{SELECTABLE_TIMES_MS, WindowPlot};
use ringside_lab::axis::{Axis, round_step};
use ringside_lab::pbs::{Coordinator, Share};
use ringside_lab::plot::{Line, Plot, Point, PointSeries, Stroke, Table, Threshold};
use ringside_lab::views::staleness::CurvePoint;
use ringside_language::{count, text};

/// A measured point with fewer reads than this is unreliable. It is drawn faintly, and described by a count instead of
/// a percentage.
const MIN_RELIABLE_READS: u64 = 30;

/// The end of the time axis in milliseconds, if no read is stale.
const FLAT_CURVE_MS: f64 = 100.0;

/// The staleness curve, predicted and measured.
#[derive(Clone, Copy, Debug)]
pub struct Freshness<'a> {
    /// The prediction of the PBS (probabilistically bounded staleness) model, or `None` if there is none.
    pub forecast: Option<&'a Forecast>,
    /// The points that were measured in the run. Each point covers the reads in one range of times after a write.
    pub measured: &'a [CurvePoint],
}

impl Freshness<'_> {
    /// Whether the curve has neither a forecast nor a measured point.
    pub fn is_empty(&self) -> bool {
        self.forecast.is_none() && self.measured.is_empty()
    }

    /// Returns the predicted chance of a fresh read `ms` after a write, interpolated linearly between the forecast's
    /// points. Returns `None` if there is no forecast, or if `ms` is after the forecast's last point.
    pub fn predicted_at(&self, ms: f64) -> Option<f64> {
        let forecast_points = &self.forecast?.fresh;
        let next_index = forecast_points.partition_point(|(at, _)| *at < ms);
        let (next_ms, next_share) = forecast_points.get(next_index)?;
        let Some((previous_ms, previous_share)) =
            next_index.checked_sub(1).and_then(|index| forecast_points.get(index))
        else {
            return Some(next_share.value);
        };
        let fraction = (ms - previous_ms) / (next_ms - previous_ms);
        Some(previous_share.value + (next_share.value - previous_share.value) * fraction)
    }

    /// Returns the measured point whose range of times contains `ms`.
    pub fn measured_at(&self, ms: f64) -> Option<&CurvePoint> {
        self.measured.iter().find(|point| (point.from_ms..point.to_ms).contains(&ms))
    }

    /// Returns the root mean square difference between the predicted and measured shares of fresh reads, from 0 to 1.
    /// Each point is weighted by its number of reads. Returns `None` if no read was measured or the forecast does not
    /// cover a point.
    pub fn rms_error(&self) -> Option<f64> {
        let mut reads = 0.0;
        let mut weighted_squares = 0.0;
        for point in self.measured {
            let difference = point.fresh.value - self.predicted_at(point.mean_ms)?;
            reads += point.reads as f64;
            weighted_squares += point.reads as f64 * difference * difference;
        }
        (reads > 0.0).then(|| (weighted_squares / reads).sqrt())
    }

    /// Returns a sentence with the measured and predicted chance of a stale read `ms` after a write.
    pub fn describe_at(&self, ms: f64) -> String {
        let start = if ms > 0.0 {
            text!(
                "A read that starts {span} after a write is acknowledged",
                span = format::configured_duration_ms(ms)
            )
        } else {
            text!("A read that starts as soon as a write is acknowledged").to_owned()
        };
        let predicted = self.predicted_at(ms).map(|fresh| format_chance(1.0 - fresh));
        match (self.measured_at(ms).map(describe_stale_reads), predicted) {
            (Some(cases), Some(predicted)) => {
                text!("{start} missed it in {cases}; the prediction (PBS) is {predicted}.")
            }
            (Some(cases), None) => text!("{start} missed it in {cases}."),
            (None, Some(predicted)) => {
                text!(
                    "{start} misses it in {predicted} of the cases, by the prediction (PBS). No such read \
                     was measured yet."
                )
            }
            (None, None) => text!("{start}: nothing is predicted or measured yet."),
        }
    }

    /// Joins neighbouring points up to a time until each has enough reads. One stale read in six would lie far above the axis, and
    /// leave only the points without stale reads in sight.
    fn pooled(&self, last_ms: f64) -> Vec<CurvePoint> {
        let mut pooled: Vec<CurvePoint> = Vec::new();
        for point in self.measured.iter().filter(|point| point.mean_ms <= last_ms) {
            match pooled.last_mut().filter(|last| last.reads < MIN_RELIABLE_READS) {
                Some(last) => *last = joined(last, point),
                None => pooled.push(*point),
            }
        }
        pooled
    }

    /// Counts the reads whose points lie above the plot.
    fn reads_outside(&self, plot: &Plot) -> u64 {
        let outside = self
            .pooled(plot.x_axis.to)
            .into_iter()
            .filter(|point| 1.0 - point.fresh.value > plot.y_axis.to);
        outside.map(|point| point.reads).sum()
    }

    /// Builds the plot of stale reads. `name` labels the forecast's line. `previous_forecast` is an earlier forecast
    /// with its own label, which is drawn in grey.
    /// Both axes fit the predictions, or the measurements if there are none. Below a plot of `windows`, the time axis is
    /// that plot's. One point stands for all later reads.
    pub fn plot(
        &self,
        name: &str,
        previous_forecast: Option<(&str, &Forecast)>,
        windows: Option<&WindowPlot>,
    ) -> Plot {
        let forecasts =
            self.forecast.into_iter().chain(previous_forecast.map(|(_, forecast)| forecast));
        let predicted = forecasts
            .flat_map(|forecast| &forecast.fresh)
            .map(|(at, share)| (*at, 1.0 - share.value));
        let pooled = self.pooled(f64::INFINITY);
        let reliable = pooled
            .iter()
            .filter(|point| point.reads >= MIN_RELIABLE_READS && self.forecast.is_none());
        let all = predicted.chain(reliable.map(|point| (point.mean_ms, 1.0 - point.fresh.value)));
        let highest = all.clone().map(|(_, stale)| stale).fold(0.0, f64::max);
        let last_visible_ms =
            all.filter(|(_, stale)| *stale > highest / 50.0).map(|(at, _)| at).reduce(f64::max);
        // Round up to 1, 2 or 5 times a power of ten. The axis ends no later than the last time that the user can
        // select.
        let own_end_ms = round_step(last_visible_ms.unwrap_or(FLAT_CURVE_MS).max(1.0))
            .min(SELECTABLE_TIMES_MS[SELECTABLE_TIMES_MS.len() - 1]);
        let x_axis = match windows {
            Some(windows) => super::windows::time_axis(windows.axis_ms),
            None => {
                Axis::linear_then_log(text!("time since the write"), own_end_ms / 10.0, own_end_ms)
            }
        };
        let axis_end_ms = x_axis.to;
        let least_top = windows.map_or(0.0, |windows| windows.highest_share).max(0.01);
        let mut y_axis = Axis::shares(text!("Stale reads"), highest.max(least_top));
        // A curve at zero must not look like the edge of the plot.
        y_axis.from = -0.06 * y_axis.to;
        let visible_points = |forecast: &Forecast| -> Vec<(f64, Share)> {
            // The tolerance of 0.1% prevents a rounding error from dropping a point that lies at the very end of the
            // axis.
            forecast
                .fresh
                .iter()
                .take_while(|(at, _)| *at <= axis_end_ms * 1.001)
                .copied()
                .collect()
        };
        let stale_line = |name: &str, stroke, fresh: &[(f64, Share)]| {
            Line::new(name, stroke, fresh.iter().map(|(at, share)| (*at, Some(1.0 - share.value))))
        };
        let predicted = self.forecast.map_or_default(visible_points);
        let is_zero = predicted.iter().all(|(_, share)| share.value >= 1.0);
        let name = if is_zero { text!("now: {name}, predicted 0%") } else { text!("now: {name}") };
        let mut lines = vec![stale_line(&name, Stroke::Solid, &predicted)];
        lines.extend(previous_forecast.map(|(name, forecast)| {
            stale_line(&text!("before: {name}"), Stroke::Grey, &visible_points(forecast))
        }));
        let points = self
            .pooled(axis_end_ms)
            .into_iter()
            .map(|point| stale_point(&point, y_axis.to))
            .filter(|point| point.value <= y_axis.to);
        let later = self
            .measured
            .iter()
            .copied()
            .filter(|point| point.mean_ms > axis_end_ms)
            .reduce(|all, next| joined(&all, &next));
        let points = points.chain(later.map(|later| Point {
            at: axis_end_ms,
            label: Some(text!("later: {share}", share = format_chance(1.0 - later.fresh.value))),
            ..stale_point(&later, y_axis.to)
        }));
        Plot {
            marked_x: self.time_until_fresh().filter(|mark| mark.value <= axis_end_ms),
            band: predicted.iter().map(|(_, share)| (1.0 - share.high, 1.0 - share.low)).collect(),
            point_series: vec![PointSeries {
                name: text!("measured").to_owned(),
                stroke: Stroke::Solid,
                points: points.collect(),
            }],
            ..Plot::of_lines(x_axis, y_axis, lines)
        }
    }

    /// Names the predicted time from which 99% of the reads see a write, unless they do so at once.
    fn time_until_fresh(&self) -> Option<Threshold> {
        let visibility =
            self.forecast?.t_visibility_ms.first().filter(|first| first.value_ms > 0.0)?;
        let name = text!(
            "{share} see it after {time}",
            share = format::percent(visibility.quantile),
            time = format::measured_duration_ms(visibility.value_ms)
        );
        Some(Threshold { name, value: visibility.value_ms })
    }

    /// Says what the line and the dots of a plot stand for. `line` describes the prediction.
    pub fn legend(
        &self,
        plot: &Plot,
        line: String,
        coordinator: Option<Coordinator>,
        has_fault: bool,
    ) -> Vec<String> {
        let reads: u64 = self.measured.iter().map(|point| point.reads).sum();
        let outside = self.reads_outside(plot);
        let mut points = plot.point_series.iter().flat_map(|series| &series.points);
        let lines = [
            Some(line),
            coordinator.map(|coordinator| Self::describe_coordinator(coordinator).to_owned()),
            Some(if has_fault {
                count!(reads, "dots: # read during a fault", "dots: # reads during a fault")
            } else {
                count!(reads, "dots: # read outside faults", "dots: # reads outside faults")
            }),
            points
                .any(|point| point.is_faint)
                .then(|| text!("hollow: too few for an interval").to_owned()),
            (outside > 0).then(|| {
                text!("{number} of them outside the plot", number = format::thousands(outside))
            }),
        ];
        lines.into_iter().flatten().collect()
    }

    /// Says who coordinates. The Traffic switch changes that, and so the prediction.
    pub fn describe_coordinator(coordinator: Coordinator) -> &'static str {
        match coordinator {
            Coordinator::Replica => text!("a replica coordinates, and answers itself first"),
            Coordinator::Any { .. } => {
                text!("any node coordinates, so a write has longer to spread")
            }
            Coordinator::Apart | Coordinator::Unknown => text!("coordinator: not a replica"),
        }
    }

    /// Builds the table, with one row for each measured point. If nothing was measured, it has one row for each time in
    /// `SELECTABLE_TIMES_MS`.
    pub fn table(&self) -> Table {
        let predicted_cell = |ms: f64| self.predicted_at(ms).map_or_else(empty_cell, format_chance);
        let headers =
            [text!("since the write"), "PBS", text!("measured"), text!("interval"), text!("reads")];
        let headers = headers.map(str::to_owned).into();
        let rows = if self.measured.is_empty() {
            let row = |ms: &f64| {
                vec![
                    format::configured_duration_ms(*ms),
                    predicted_cell(*ms),
                    empty_cell(),
                    empty_cell(),
                    empty_cell(),
                ]
            };
            SELECTABLE_TIMES_MS.iter().map(row).collect()
        } else {
            let row = |point: &CurvePoint| {
                let [low, high] = [point.fresh.low, point.fresh.high].map(format_chance);
                vec![
                    format::measured_duration_ms(point.mean_ms),
                    predicted_cell(point.mean_ms),
                    format_chance(point.fresh.value),
                    text!("{low} to {high}"),
                    point.reads.to_string(),
                ]
            };
            self.measured.iter().map(row).collect()
        };
        Table { headers, rows, omitted_row_count: 0 }
    }
}

/// Returns a point of a plot whose axis ends at `top`. It has too few reads if its interval would fill half of that plot.
fn stale_point(point: &CurvePoint, top: f64) -> Point {
    Point {
        at: point.mean_ms,
        value: 1.0 - point.fresh.value,
        // `low` and `high` bound the confidence interval. They swap places, because stale is 1 minus fresh.
        low: 1.0 - point.fresh.high,
        high: 1.0 - point.fresh.low,
        is_faint: point.reads < MIN_RELIABLE_READS
            || point.fresh.high - point.fresh.low > top / 2.0,
        label: None,
    }
}

fn joined(earlier: &CurvePoint, later: &CurvePoint) -> CurvePoint {
    let reads = earlier.reads + later.reads;
    let total = |value: fn(&CurvePoint) -> f64| {
        value(earlier) * earlier.reads as f64 + value(later) * later.reads as f64
    };
    CurvePoint {
        from_ms: earlier.from_ms,
        to_ms: later.to_ms,
        mean_ms: total(|point| point.mean_ms) / reads as f64,
        reads,
        fresh: Share::of(total(|point| point.fresh.value).round() as u64, reads),
    }
}

/// Returns the table cell for a missing value.
fn empty_cell() -> String {
    "–".to_owned()
}

/// Formats a chance as a percentage with one decimal, since more would be noise.
fn format_chance(share: f64) -> String {
    format::percent((share * 1e3).round() / 1e3)
}

/// Describes how many reads of a measured point were stale: "2.5% of 200 cases", or "1 of 4 cases" if there are too
/// few reads for a percentage.
fn describe_stale_reads(point: &CurvePoint) -> String {
    let reads = point.reads;
    let share = 1.0 - point.fresh.value;
    if reads < MIN_RELIABLE_READS {
        let stale = (share * reads as f64).round();
        return count!(reads, "{stale} of # case", "{stale} of # cases");
    }
    text!("{share} of {reads} cases", share = format_chance(share))
}

#[cfg(test)]
mod tests {
    use crate::views::staleness::curve_times_ms;

    use super::*;

    fn share(value: f64) -> Share {
        Share { value, low: value - 0.01, high: value + 0.01 }
    }

    fn forecast() -> Forecast {
        let at = |ms: f64| (ms, share(1.0 - 0.5 * libm::exp(-ms / 10.0)));
        Forecast { fresh: curve_times_ms().into_iter().map(at).collect(), ..Forecast::default() }
    }

    fn point(from_ms: f64, value: f64) -> CurvePoint {
        let to_ms = from_ms * 2.0;
        CurvePoint { from_ms, to_ms, mean_ms: from_ms * 1.5, reads: 40, fresh: share(value) }
    }

    #[test]
    fn forecast_times_are_dense_and_contain_all_selectable_times() {
        let times = curve_times_ms();
        assert!(times.len() < 250 && times[0] < 1e-9);
        assert!(SELECTABLE_TIMES_MS.iter().all(|ms| times.contains(ms)));
        assert!(times.windows(2).skip(1).all(|pair| pair[0] < pair[1] && pair[1] / pair[0] < 1.11));
    }

    #[test]
    fn chances_are_interpolated_between_the_forecast_times() {
        let forecast = forecast();
        let curve = Freshness { forecast: Some(&forecast), measured: &[] };
        for ms in [0.0, 0.7, 3.3, 61.0] {
            let chance = curve.predicted_at(ms).expect("a chance");
            assert!((chance - (1.0 - 0.5 * libm::exp(-ms / 10.0))).abs() < 2e-4, "{ms}: {chance}");
        }
        assert_eq!(curve.predicted_at(1e9), None);
    }

    #[test]
    fn the_sentence_describes_the_measured_and_the_predicted_chance() {
        let forecast = forecast();
        let measured = [point(4.0, 0.7)];
        let sentence =
            |predicted, measured, ms| Freshness { forecast: predicted, measured }.describe_at(ms);
        assert_eq!(
            sentence(Some(&forecast), &measured, 5.0),
            "A read that starts 5 ms after a write is acknowledged missed it in 30% of 40 cases; the \
             prediction (PBS) is 30.3%."
        );
        let few = [CurvePoint { reads: 4, fresh: share(0.75), ..measured[0] }];
        assert!(sentence(None, &few, 5.0).ends_with("missed it in 1 of 4 cases."));
        assert!(
            sentence(Some(&forecast), &measured, 100.0).ends_with("No such read was measured yet.")
        );
        assert!(sentence(None, &measured, 5.0).ends_with("missed it in 30% of 40 cases."));
        assert!(sentence(None, &[], 0.0).starts_with("A read that starts as soon as"));
    }

    #[test]
    fn the_difference_is_weighted_by_reads() {
        let forecast = forecast();
        let exact = |from_ms: f64| {
            let curve = Freshness { forecast: Some(&forecast), measured: &[] };
            point(from_ms, curve.predicted_at(from_ms * 1.5).expect("a chance"))
        };
        let mut measured = [exact(1.0), exact(8.0)];
        let apart = |measured: &[CurvePoint]| {
            Freshness { forecast: Some(&forecast), measured }.rms_error().expect("a difference")
        };
        assert!(apart(&measured) < 1e-12);
        measured[0].fresh.value += 0.02;
        assert!((apart(&measured) - 0.02 / 2.0_f64.sqrt()).abs() < 1e-9);
        assert_eq!(Freshness { forecast: Some(&forecast), measured: &[] }.rms_error(), None);
    }

    #[test]
    fn sparse_points_are_joined_so_that_their_stale_reads_stay_in_sight() {
        let sparse = |from_ms, fresh| CurvePoint { reads: 10, ..point(from_ms, fresh) };
        let measured = [
            sparse(1.0, 1.0),
            sparse(2.0, 0.1),
            sparse(4.0, 1.0),
            point(900.0, 1.0),
            point(4e3, 0.2),
        ];
        let curve = Freshness { forecast: Some(&forecast()), measured: &measured };
        let plot = curve.plot("", None, None);
        let [dot, later] = &plot.point_series[0].points[..] else { panic!("{plot:?}") };
        assert!((dot.at - 3.5).abs() < 1e-9 && (dot.value - 0.3).abs() < 1e-9);
        assert!(
            dot.is_faint && !later.is_faint,
            "30 reads are too few for this axis, and 80 are not"
        );
        assert_eq!(later.label.as_deref(), Some("later: 40%"));
        assert_eq!(plot.x_axis, Freshness { measured: &[], ..curve }.plot("", None, None).x_axis);
        assert_eq!(curve.reads_outside(&plot), 0);
    }

    #[test]
    fn the_axes_hold_still_and_the_previous_curve_is_grey() {
        let forecast = forecast();
        let measured = [point(4.0, 0.7)];
        let before =
            Freshness { forecast: Some(&forecast), measured: &measured }.plot("R 1", None, None);
        assert!((before.point_series[0].points[0].value - 0.3).abs() < 1e-9);
        assert_eq!(before.lines[0].values.len(), before.band.len());

        let fresh = curve_times_ms().into_iter().map(|ms| (ms, share(1.0))).collect();
        let strict = Forecast { fresh, ..Forecast::default() };
        let after = Freshness { forecast: Some(&strict), measured: &[] }.plot(
            "R 2",
            Some(("R 1", &forecast)),
            None,
        );
        assert_eq!((&after.x_axis, &after.y_axis), (&before.x_axis, &before.y_axis));
        assert_eq!(
            after.lines[1],
            Line {
                name: "before: R 1".to_owned(),
                stroke: Stroke::Grey,
                ..before.lines[0].clone()
            }
        );
        assert_eq!(after.lines[0].name, "now: R 2, predicted 0%");
        assert!(Freshness { forecast: None, measured: &[] }.plot("", None, None).is_empty());
    }
}
