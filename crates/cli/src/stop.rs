//! The request to stop a run or a sweep, from a signal or from a failed run.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::{Context as _, Result};
use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag;

/// The exit status of a run or a sweep that was stopped: that of a program that Ctrl-C ended.
pub(crate) const STOPPED: u8 = 130;

/// A shared flag that is set when the run or the sweep should stop.
#[derive(Clone, Default)]
pub(crate) struct Stop(Arc<AtomicBool>);

impl Stop {
    /// Listens for Ctrl-C, and for the signal with which a batch engine ends a job. A second signal
    /// ends the program at once.
    pub(crate) fn on_signals() -> Result<Self> {
        let stop = Self::default();
        for signal in [SIGINT, SIGTERM] {
            // Actions run in the order of registration: at the first signal the shutdown still finds
            // the flag unset.
            flag::register_conditional_shutdown(signal, i32::from(STOPPED), Arc::clone(&stop.0))
                .and_then(|_| flag::register(signal, Arc::clone(&stop.0)))
                .context("cannot listen for Ctrl-C")?;
        }
        Ok(stop)
    }

    /// Whether a stop is requested.
    pub(crate) fn is_requested(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }

    /// Requests a stop.
    pub(crate) fn request(&self) {
        self.0.store(true, Ordering::Relaxed);
    }
}
