//! Bounds of the settings.

use super::Settings;
use crate::Duration;
use crate::failure_detector::Detection;

/// The error for a setting that is out of bounds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SettingsError {
    /// The field, such as `hints.window`.
    pub field: &'static str,
    /// The bound that it exceeds.
    pub bound: SettingsBound,
}

/// The allowed values of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingsBound {
    /// From one millisecond to 1,000 days.
    Period,
    /// At most 1,000 days.
    Time,
    /// At least 1.
    Count,
    /// At least 1, or unset.
    CountOrNone,
    /// At least 1, because a clock always has an entry for its own writer.
    ClockEntries,
    /// At least 0 and less than 1.
    Quantile,
    /// At most 12.
    Depth,
    /// From 0.1 to 100.
    Threshold,
}

/// The maximum depth of a Merkle tree, which gives 4,096 buckets per range.
const DEPTH_MAX: u8 = 12;
/// The maximum duration in any setting.
const DURATION_MAX: Duration = Duration::from_secs(1_000 * 86_400);
/// The minimum period of a background mechanism. With a shorter period the node would do nothing else.
const PERIOD_MIN: Duration = Duration::from_ms(1);

impl Settings {
    /// Checks every field's bounds.
    ///
    /// # Errors
    ///
    /// Returns the first field that is out of bounds, and its bound.
    pub fn check(&self) -> Result<(), SettingsError> {
        let Self { versions, quorum, hints, anti_entropy, gossip, streaming, deletes, .. } = self;
        let truncation = versions.truncation;
        let require = |is_valid: bool, field, bound| {
            if is_valid { Ok(()) } else { Err(SettingsError { field, bound }) }
        };
        let check_period = |duration, field| {
            let is_valid = (PERIOD_MIN..=DURATION_MAX).contains(&duration);
            require(is_valid, field, SettingsBound::Period)
        };
        let check_count = |number: u32, field| require(number > 0, field, SettingsBound::Count);
        require(
            truncation.is_none_or(|rule| rule.entries > 0),
            "versions.truncation.entries",
            SettingsBound::ClockEntries,
        )?;
        require(
            truncation.is_none_or(|rule| rule.age <= DURATION_MAX),
            "versions.truncation.age",
            SettingsBound::Time,
        )?;
        require(
            quorum.speculation.is_none_or(|quantile| (0.0..1.0).contains(&quantile)),
            "quorum.speculation",
            SettingsBound::Quantile,
        )?;
        require(
            quorum.most_in_progress.is_none_or(|limit| limit > 0),
            "quorum.most_in_progress",
            SettingsBound::CountOrNone,
        )?;
        check_period(hints.window, "hints.window")?;
        check_count(hints.most_per_target, "hints.most_per_target")?;
        check_period(hints.period, "hints.period")?;
        check_count(hints.keys_per_second, "hints.keys_per_second")?;
        check_period(anti_entropy.period, "anti_entropy.period")?;
        check_count(u32::from(anti_entropy.concurrency), "anti_entropy.concurrency")?;
        check_count(anti_entropy.keys_per_second, "anti_entropy.keys_per_second")?;
        require(anti_entropy.depth <= DEPTH_MAX, "anti_entropy.depth", SettingsBound::Depth)?;
        check_period(gossip.period, "gossip.period")?;
        match gossip.detection {
            Detection::PhiAccrual { threshold } => require(
                (0.1..=100.0).contains(&threshold),
                "gossip.detection.phi_accrual.threshold",
                SettingsBound::Threshold,
            )?,
            Detection::Timeout { after } => check_period(after, "gossip.detection.timeout.after")?,
        }
        check_count(streaming.keys_per_second, "streaming.keys_per_second")?;
        check_count(u32::from(streaming.keys_per_message), "streaming.keys_per_message")?;
        deletes.grace.map_or(Ok(()), |grace| check_period(grace, "deletes.grace"))?;
        deletes.default_ttl.map_or(Ok(()), |ttl| check_period(ttl, "deletes.default_ttl"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::settings::Truncation;

    /// A change that puts one field out of bounds.
    type Change = fn(&mut Settings);

    #[test]
    fn the_default_settings_are_valid() {
        assert_eq!(Settings::default().check(), Ok(()));
    }

    #[test]
    fn each_field_at_fault_is_named() {
        let truncation = |entries, age| Some(Truncation { entries, age });
        let faults: [(&str, Change); 22] = [
            ("versions.truncation.entries", |settings| {
                settings.versions.truncation = Some(Truncation { entries: 0, age: Duration::ZERO });
            }),
            ("versions.truncation.age", |settings| {
                settings.versions.truncation =
                    Some(Truncation { entries: 1, age: Duration::from_us(u64::MAX) });
            }),
            ("quorum.speculation", |settings| settings.quorum.speculation = Some(1.0)),
            ("quorum.speculation", |settings| settings.quorum.speculation = Some(f64::NAN)),
            ("quorum.most_in_progress", |settings| settings.quorum.most_in_progress = Some(0)),
            ("hints.window", |settings| settings.hints.window = Duration::ZERO),
            ("hints.most_per_target", |settings| settings.hints.most_per_target = 0),
            ("hints.period", |settings| settings.hints.period = Duration::from_us(999)),
            ("hints.keys_per_second", |settings| settings.hints.keys_per_second = 0),
            ("anti_entropy.period", |settings| settings.anti_entropy.period = Duration::ZERO),
            ("anti_entropy.concurrency", |settings| settings.anti_entropy.concurrency = 0),
            ("anti_entropy.keys_per_second", |settings| settings.anti_entropy.keys_per_second = 0),
            ("anti_entropy.depth", |settings| settings.anti_entropy.depth = 13),
            ("gossip.period", |settings| settings.gossip.period = Duration::from_us(u64::MAX)),
            ("gossip.detection.phi_accrual.threshold", |settings| {
                settings.gossip.detection = Detection::PhiAccrual { threshold: f64::NAN };
            }),
            ("gossip.detection.phi_accrual.threshold", |settings| {
                settings.gossip.detection = Detection::PhiAccrual { threshold: 0.0 };
            }),
            ("gossip.detection.timeout.after", |settings| {
                settings.gossip.detection = Detection::Timeout { after: Duration::ZERO };
            }),
            ("streaming.keys_per_second", |settings| settings.streaming.keys_per_second = 0),
            ("streaming.keys_per_message", |settings| settings.streaming.keys_per_message = 0),
            ("deletes.grace", |settings| settings.deletes.grace = Some(Duration::ZERO)),
            ("deletes.default_ttl", |settings| settings.deletes.default_ttl = Some(Duration::ZERO)),
            ("deletes.default_ttl", |settings| {
                settings.deletes.default_ttl = Some(Duration::from_us(u64::MAX));
            }),
        ];
        for (field, change) in faults {
            let mut settings = Settings::default();
            change(&mut settings);
            assert_eq!(settings.check().map_err(|error| error.field), Err(field));
        }
        let mut ends = Settings::default();
        ends.versions.truncation = truncation(1, DURATION_MAX);
        ends.quorum.speculation = Some(0.0);
        ends.anti_entropy.depth = DEPTH_MAX;
        ends.hints.period = PERIOD_MIN;
        assert_eq!(ends.check(), Ok(()), "the bounds themselves are valid");
    }
}
