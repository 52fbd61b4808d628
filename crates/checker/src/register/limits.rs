//! The limits of a search.

/// The limits of the search for one key. The zone check needs no limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SearchLimits {
    /// The number of operations that it may visit. A machine does some tens of millions per second.
    pub steps: u64,
    /// The number of bytes for the visited states.
    pub memory_bytes: u64,
}

impl Default for SearchLimits {
    fn default() -> Self {
        Self { steps: 100_000_000, memory_bytes: 512 << 20 }
    }
}

/// The limit that stopped a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exhausted {
    /// The limit of steps.
    Steps {
        /// The number of steps.
        limit: u64,
    },
    /// The limit of memory.
    Memory {
        /// The number of bytes.
        limit_bytes: u64,
    },
}

/// The remainder of a search's limits.
#[derive(Debug)]
pub(crate) struct SearchBudget {
    limits: SearchLimits,
    steps: u64,
    bytes: u64,
}

impl SearchBudget {
    pub(crate) const fn new(limits: SearchLimits) -> Self {
        Self { limits, steps: limits.steps, bytes: limits.memory_bytes }
    }

    /// Counts a visit of an operation.
    pub(crate) const fn step(&mut self) -> Result<(), Exhausted> {
        self.spend(1)
    }

    /// Counts several visits.
    pub(crate) const fn spend(&mut self, steps: usize) -> Result<(), Exhausted> {
        let Some(left) = self.steps.checked_sub(steps as u64) else {
            return Err(Exhausted::Steps { limit: self.limits.steps });
        };
        self.steps = left;
        Ok(())
    }

    /// Charges for storing a state of the given number of 64-bit words, plus the overhead of a tree entry.
    pub(crate) const fn spend_memory(&mut self, state_length: usize) -> Result<(), Exhausted> {
        let Some(left) = self.bytes.checked_sub(8 * state_length as u64 + 40) else {
            return Err(Exhausted::Memory { limit_bytes: self.limits.memory_bytes });
        };
        self.bytes = left;
        Ok(())
    }

    /// Frees the memory, when a search ends and another one begins.
    pub(crate) const fn release_memory(&mut self) {
        self.bytes = self.limits.memory_bytes;
    }
}
