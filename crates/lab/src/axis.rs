//! The axes of charts in the app, in the gallery and in reports: their scales, units and ticks.

use ringside_language::{number, text};

use crate::format::{configured_duration_ms, measured_duration_ms, moment_ms, percent};

/// The mapping from values to positions along an axis.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Scale {
    /// Positions are proportional to the values.
    Linear,
    /// Nearly linear up to this value, called the knee, and logarithmic beyond it. So one axis can show both zero and
    /// values that differ by several powers of ten.
    LinearThenLog(f64),
}

impl Scale {
    /// Applies the scale to a value. Equal differences between the results are equal distances on the axis.
    pub fn transform(self, value: f64) -> f64 {
        match self {
            Self::Linear => value,
            Self::LinearThenLog(knee) => libm::log10(1.0 + value.max(0.0) / knee),
        }
    }
}

/// A labelled value on an axis.
#[derive(Clone, Debug, PartialEq)]
pub struct Tick {
    /// The value at which the tick is drawn.
    pub value: f64,
    /// The tick's label.
    pub text: String,
}

/// The unit of values, which determines their format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// A number of things.
    Count,
    /// A fraction from 0 to 1.
    Share,
    /// A duration in milliseconds.
    Ms,
    /// An instant, in milliseconds of virtual time since the start of the run.
    Moment,
}

/// An axis: its name, its ends and its ticks.
#[derive(Clone, Debug, PartialEq)]
pub struct Axis {
    /// The axis's label with its unit, such as `virtual time, s`.
    pub name: String,
    /// The mapping from values to positions.
    pub scale: Scale,
    /// The unit of the values.
    pub unit: Unit,
    /// The value at the start of the axis.
    pub from: f64,
    /// The value at the end of the axis.
    pub to: f64,
    /// The labelled values, ascending.
    pub ticks: Vec<Tick>,
}

/// The approximate number of ticks of an axis.
const TARGET_TICK_COUNT: f64 = 4.0;

impl Axis {
    /// Builds an axis of counts from zero to at least `max_value`, with a step of at least one.
    pub fn counts(name: &str, max_value: f64) -> Self {
        let step = round_step(max_value.max(TARGET_TICK_COUNT) / TARGET_TICK_COUNT).max(1.0);
        let format_tick = |value: f64| format!("{value}");
        Self::linear(name, Unit::Count, (0.0, round_end(max_value, step)), step, format_tick)
    }

    /// Builds an axis of shares from zero to at least `max_value`, but not beyond one.
    pub fn shares(name: &str, max_value: f64) -> Self {
        let step = round_step(max_value.max(1e-6) / TARGET_TICK_COUNT);
        Self::linear(name, Unit::Share, (0.0, round_end(max_value, step).min(1.0)), step, percent)
    }

    /// Builds an axis of shares that starts at or below `min_value` and ends at one.
    pub fn shares_to_one(name: &str, min_value: f64) -> Self {
        let step = round_step((1.0 - min_value).max(1e-3) / (TARGET_TICK_COUNT + 1.0));
        let from = ((min_value / step).floor() * step).max(0.0);
        Self::linear(name, Unit::Share, (from, 1.0), step, percent)
    }

    /// Builds an axis of durations from zero to at least `max_value` milliseconds. Its ticks are in seconds if
    /// `max_value` is two seconds or more.
    pub fn linear_ms(name: &str, max_value: f64) -> Self {
        let (unit, unit_ms) = if max_value >= 2_000.0 { ("s", 1e3) } else { ("ms", 1.0) };
        let step = round_step(max_value.max(1e-3) / TARGET_TICK_COUNT);
        let format_tick = |value: f64| format_compact(value / unit_ms);
        let name = format!("{name}, {unit}");
        Self::linear(&name, Unit::Ms, (0.0, round_end(max_value, step)), step, format_tick)
    }

    /// Builds an axis of virtual time from `from_ms` to `to_ms`.
    pub fn virtual_time(from_ms: f64, to_ms: f64) -> Self {
        let length = (to_ms - from_ms).max(1.0);
        let (unit, unit_ms) = match to_ms {
            7_200_000.0.. => ("h", 3_600_000.0),
            180_000.0.. => ("min", 60_000.0),
            1_000.0.. => ("s", 1e3),
            _ => ("ms", 1.0),
        };
        let step = round_step(length / unit_ms / (TARGET_TICK_COUNT + 1.0)) * unit_ms;
        let format_tick = |value: f64| format_compact(value / unit_ms);
        let name = text!("virtual time, {unit}");
        Self::linear(&name, Unit::Moment, (from_ms, from_ms + length), step, format_tick)
    }

    /// Builds an axis of durations from zero to at least `to_ms`, nearly linear up to `knee_ms` and
    /// logarithmic beyond it.
    pub fn linear_then_log(name: &str, knee_ms: f64, to_ms: f64) -> Self {
        let scale = Scale::LinearThenLog(knee_ms);
        let to = to_ms.max(knee_ms);
        // Keep the ticks at least a ninth of the axis apart, so that their labels do not overlap.
        let min_gap = scale.transform(to) / 9.0;
        let mut ticks = vec![Tick { value: 0.0, text: "0".to_owned() }];
        let mut last_position = 0.0;
        for value in ones_twos_fives(-2, 5).filter(|value| *value <= to) {
            if scale.transform(value) - last_position >= min_gap {
                last_position = scale.transform(value);
                ticks.push(Tick { value, text: configured_duration_ms(value) });
            }
        }
        Self { name: name.to_owned(), scale, unit: Unit::Ms, from: 0.0, to, ticks }
    }

    /// Builds a linear axis with a tick at each multiple of the step.
    fn linear(
        name: &str,
        unit: Unit,
        (from, to): (f64, f64),
        step: f64,
        format_tick: impl Fn(f64) -> String,
    ) -> Self {
        // The tolerance of 1e-9 keeps a tick at either end from being lost to a rounding error.
        let first = (from / step - 1e-9).ceil() as i64;
        let last = (to / step + 1e-9).floor() as i64;
        let ticks = (first..=last).map(|multiple| {
            let value = multiple as f64 * step;
            Tick { value, text: format_tick(value) }
        });
        let ticks = ticks.collect();
        Self { name: name.to_owned(), scale: Scale::Linear, unit, from, to, ticks }
    }

    /// Returns the position of a value, from 0 at the start of the axis to 1 at its end. Values outside the axis are
    /// clamped to its ends.
    pub fn position(&self, value: f64) -> f64 {
        let (from, to) = self.transformed_ends();
        ((self.scale.transform(value) - from) / (to - from)).clamp(0.0, 1.0)
    }

    /// Returns the start and the end of the axis, with its scale applied.
    pub fn transformed_ends(&self) -> (f64, f64) {
        (self.scale.transform(self.from), self.scale.transform(self.to))
    }

    /// Formats a value for tables and sentences.
    pub fn format_value(&self, value: f64) -> String {
        format_value(self.unit, value)
    }
}

/// Formats a value for tables and sentences, in its unit.
pub fn format_value(unit: Unit, value: f64) -> String {
    match unit {
        Unit::Count => format_compact(value),
        Unit::Share => percent(value),
        Unit::Ms => measured_duration_ms(value),
        Unit::Moment => moment_ms(value),
    }
}

/// Returns 1, 2 and 5 times each power of ten from 10^`first_exponent` to 10^`last_exponent`.
fn ones_twos_fives(first_exponent: i32, last_exponent: i32) -> impl Iterator<Item = f64> {
    let decades =
        (first_exponent..=last_exponent).map(|exponent| libm::pow(10.0, f64::from(exponent)));
    decades.flat_map(|decade| [decade, decade * 2.0, decade * 5.0])
}

/// Returns the smallest step between ticks that is at least `min_step`, and is 1, 2 or 5 times a power of ten.
pub fn round_step(min_step: f64) -> f64 {
    let decade = libm::pow(10.0, libm::log10(min_step).floor());
    let steps = [1.0, 2.0, 5.0, 10.0].map(|factor| factor * decade);
    steps.into_iter().find(|step| *step >= min_step * (1.0 - 1e-9)).unwrap_or(decade * 10.0)
}

/// Rounds `max_value` up to a whole number of steps, to get the end of an axis that starts at zero.
fn round_end(max_value: f64, step: f64) -> f64 {
    (max_value / step - 1e-9).ceil().max(1.0) * step
}

/// Formats a number with as many decimals as its size needs, without trailing zeros.
fn format_compact(value: f64) -> String {
    let decimals = match value.abs() {
        100.0.. => 0,
        10.0.. => 1,
        1.0.. => 2,
        0.1.. => 3,
        _ => 5,
    };
    let text = format!("{value:.decimals$}");
    if !text.contains('.') {
        return text;
    }
    // `number` applies the decimal separator of the current language.
    number(text.trim_end_matches('0').trim_end_matches('.'))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(axis: &Axis) -> Vec<&str> {
        axis.ticks.iter().map(|tick| tick.text.as_str()).collect()
    }

    #[test]
    fn ticks_step_by_one_two_or_five() {
        assert_eq!(texts(&Axis::counts("", 3.0)), ["0", "1", "2", "3"]);
        assert_eq!(texts(&Axis::counts("", 47.0)), ["0", "20", "40", "60"]);
        assert_eq!(texts(&Axis::shares("", 0.001)), ["0%", "0.05%", "0.1%"]);
        assert_eq!(texts(&Axis::shares_to_one("", 0.93)), ["92%", "94%", "96%", "98%", "100%"]);
        assert_eq!(texts(&Axis::linear_ms("", 430.0)), ["0", "200", "400", "600"]);
        assert_eq!(Axis::linear_ms("age", 4_300.0).name, "age, s");
    }

    #[test]
    fn a_logarithmic_axis_contains_the_values_to_show() {
        let axis = Axis::linear_then_log("", 1.0, 3_200.0);
        assert_eq!(texts(&axis), ["0", "2 ms", "10 ms", "50 ms", "200 ms", "500 ms", "2 s"]);
        let one = Axis::linear_then_log("", 10.0, 10.0);
        assert!(one.from <= 10.0 && one.to >= 10.0 && one.to > one.from);
    }

    #[test]
    fn virtual_time_is_in_a_unit_that_fits_its_end() {
        assert_eq!(Axis::virtual_time(0.0, 40_000.0).name, "virtual time, s");
        assert_eq!(texts(&Axis::virtual_time(0.0, 40_000.0)), ["0", "10", "20", "30", "40"]);
        assert_eq!(Axis::virtual_time(0.0, 600_000.0).name, "virtual time, min");
        assert_eq!(Axis::virtual_time(0.0, 86_400_000.0).name, "virtual time, h");
    }

    #[test]
    fn an_axis_from_zero_keeps_its_ticks_apart_and_in_order() {
        for (knee, to) in [(0.05, 4.0), (1.0, 100.0), (5.0, 60_000.0)] {
            let axis = Axis::linear_then_log("", knee, to);
            let (first, last) = axis.transformed_ends();
            let positions: Vec<f64> =
                axis.ticks.iter().map(|tick| axis.scale.transform(tick.value)).collect();
            assert!((3..=10).contains(&positions.len()), "{axis:?}");
            let spaced =
                positions.windows(2).all(|pair| pair[1] - pair[0] >= (last - first) / 9.0 - 1e-9);
            assert!(spaced, "{axis:?}");
        }
    }

    #[test]
    fn positions_keep_the_order_of_values_and_zero_has_a_position() {
        for scale in [Scale::Linear, Scale::LinearThenLog(0.5)] {
            let positions = [0.01, 1.0, 250.0].map(|value| scale.transform(value));
            assert!(
                positions[0] < positions[1] && positions[1] < positions[2],
                "{scale:?}: {positions:?}"
            );
        }
        assert!(Scale::LinearThenLog(0.5).transform(0.0).abs() < 1e-12);
    }
}
