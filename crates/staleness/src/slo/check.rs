//! Validation of SLOs: the bounds of every field.

use std::fmt;

use super::{AlertRule, Indicator, Lasting, Slo, SloTarget};

/// The shortest window, a minute: on the compressed timescale, 60 times shorter, it is a second.
const SHORTEST_MS: f64 = 60_000.0;
/// The longest window, 30 days.
const LONGEST_MS: f64 = 30.0 * 86_400_000.0;

/// An invalid field of an SLO.
#[derive(Clone, Debug, PartialEq)]
pub struct SloError {
    /// The path of the field, as `objectives[1].warning.above`.
    pub path: String,
    /// The reason why it is invalid.
    pub reason: SloFault,
}

/// The reason why a field of an SLO is invalid. Times are in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum SloFault {
    /// The window is not from a minute to 30 days.
    Window(f64),
    /// There are more targets than [`Slo::MAX_SLO_TARGETS`].
    TooMany(usize),
    /// A target of zero leaves no error budget.
    NoBudget,
    /// A quantile is not above 0 and below 1.
    Quantile(f64),
    /// A limit is no share from 0 to below 1.
    NotAShare(f64),
    /// A limit is not from 0 to 30 days.
    NotATime(f64),
    /// A rule's duration is not above 0 and within the window.
    Duration {
        /// The duration.
        ms: f64,
        /// The window.
        window_ms: f64,
    },
}

impl SloError {
    fn new(path: &str, reason: SloFault) -> Self {
        Self { path: path.to_owned(), reason }
    }

    /// Prefixes the path with that of the enclosing field.
    fn within(self, outer: impl fmt::Display) -> Self {
        Self { path: format!("{outer}.{}", self.path), ..self }
    }
}

impl Slo {
    /// The maximum number of targets in an SLO.
    pub const MAX_SLO_TARGETS: usize = 16;

    /// Checks that every field is within its bounds.
    ///
    /// # Errors
    ///
    /// Names the first field that is not, with the reason.
    pub fn check(&self) -> Result<(), SloError> {
        if !(SHORTEST_MS..=LONGEST_MS).contains(&self.window_ms) {
            return Err(SloError::new("window_ms", SloFault::Window(self.window_ms)));
        }
        if self.objectives.len() > Self::MAX_SLO_TARGETS {
            return Err(SloError::new("objectives", SloFault::TooMany(self.objectives.len())));
        }
        for (number, slo_target) in self.objectives.iter().enumerate() {
            let check = slo_target.check(self.window_ms);
            check.map_err(|error| error.within(format_args!("objectives[{number}]")))?;
        }
        Ok(())
    }
}

impl SloTarget {
    fn check(&self, window_ms: f64) -> Result<(), SloError> {
        self.indicator.check()?;
        self.indicator.check_limit("target", self.target)?;
        if self.target <= 0.0 {
            return Err(SloError::new("target", SloFault::NoBudget));
        }
        for (name, rule) in [("warning", &self.warning), ("page", &self.page)] {
            rule.check(self.indicator, window_ms).map_err(|error| error.within(name))?;
        }
        Ok(())
    }
}

impl Indicator {
    fn check(self) -> Result<(), SloError> {
        let (name, quantile) = match self {
            Self::StalenessAge { quantile } => ("staleness_age", quantile),
            Self::Convergence { quantile } => ("convergence", quantile),
            Self::ReadLatency { quantile } => ("read_latency", quantile),
            Self::StaleReadRate | Self::LostWrites | Self::FailedRequests => return Ok(()),
        };
        if quantile > 0.0 && quantile < 1.0 {
            return Ok(());
        }
        let error = SloError::new("quantile", SloFault::Quantile(quantile));
        Err(error.within(name).within("indicator"))
    }

    fn check_limit(self, path: &str, limit: f64) -> Result<(), SloError> {
        let (is_possible, fault) = match self.quantile() {
            None => ((0.0..1.0).contains(&limit), SloFault::NotAShare(limit)),
            Some(_) => ((0.0..=LONGEST_MS).contains(&limit), SloFault::NotATime(limit)),
        };
        if is_possible { Ok(()) } else { Err(SloError::new(path, fault)) }
    }
}

impl AlertRule {
    fn check(&self, indicator: Indicator, window_ms: f64) -> Result<(), SloError> {
        indicator.check_limit("above", self.above)?;
        let (name, ms) = match self.lasting {
            Lasting::AtOnce => return Ok(()),
            Lasting::Within { ms } => ("within", ms),
            Lasting::Running { ms } => ("running", ms),
        };
        if ms > 0.0 && ms <= window_ms {
            return Ok(());
        }
        let error = SloError::new("ms", SloFault::Duration { ms, window_ms });
        Err(error.within(name).within("lasting"))
    }
}
