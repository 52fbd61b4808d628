//! Predictions of PBS: the staleness curve and the rows of Compare.

use std::rc::Rc;

use crate::workers::Forecast;
use ringside_lab::Quorum;

/// A forecast, or the reason why there can be none.
pub(crate) type Outcome = Result<Rc<Forecast>, String>;

/// The predictions received so far.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Predictions {
    /// The staleness curve; `None` before it is requested.
    pub(crate) curve: Option<Outcome>,
    /// The N, R and W of the curve, once it is there.
    curve_of: Option<Quorum>,
    /// The rows of Compare.
    rows: Vec<(Quorum, Outcome)>,
}

/// One result of the prediction worker.
#[derive(Clone, Debug)]
pub(crate) enum Prediction {
    /// The staleness curve, with its N, R and W if they are known.
    Curve(Option<Quorum>, Outcome),
    /// A row of Compare.
    Row(Quorum, Outcome),
}

impl Predictions {
    /// Stores a result in the place of the previous one.
    pub(crate) fn store(&mut self, prediction: Prediction) {
        match prediction {
            Prediction::Curve(quorum, outcome) => {
                (self.curve_of, self.curve) = (quorum, Some(outcome));
            }
            Prediction::Row(quorum, outcome) => {
                self.rows.retain(|(other, _)| *other != quorum);
                self.rows.push((quorum, outcome));
            }
        }
    }

    /// Returns the forecast of the curve, or `None` if there is none.
    pub(crate) fn curve(&self) -> Option<&Forecast> {
        self.curve.as_ref()?.as_deref().ok()
    }

    /// Returns the forecast of a row, or `None` if there is none. That of the curve has more trials, and goes first.
    pub(crate) fn row(&self, quorum: Quorum) -> Option<&Forecast> {
        if self.curve_of == Some(quorum) {
            return self.curve();
        }
        let (_, outcome) = self.rows.iter().find(|(other, _)| *other == quorum)?;
        outcome.as_deref().ok()
    }
}
