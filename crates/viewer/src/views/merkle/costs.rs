//! What exchanges have cost with other trees, so that a class can compare two depths.

use ringside_lab::views::merkle::ExchangeFrame;

/// The last shown exchange of one depth.
#[derive(Debug)]
struct Cost {
    depth: u8,
    key_count: u64,
    sent_bytes: u64,
}

/// The costs for each depth, the latest last.
#[derive(Debug, Default)]
pub(super) struct Costs(Vec<Cost>);

impl Costs {
    /// Remembers an exchange that has ended. Returns the depth and the bytes of the last one with other trees, unless
    /// the store had a different size then.
    pub(super) fn compare(&mut self, shown: &ExchangeFrame) -> Option<(u8, u64)> {
        let key_count = shown.bytes.key_count;
        if shown.summary.as_ref().is_some_and(|summary| summary.ended.is_some()) {
            self.0.retain(|cost| cost.depth != shown.depth);
            self.0.push(Cost { depth: shown.depth, key_count, sent_bytes: shown.bytes.sent });
        }
        let other = self.0.iter().rfind(|cost| cost.depth != shown.depth)?;
        let is_comparable = other.key_count.abs_diff(key_count) <= 1 + key_count / 10;
        is_comparable.then_some((other.depth, other.sent_bytes))
    }
}
