//! The vocabulary of the log, the explanations and the app: one name for each thing, and one format for each kind of
//! number.
//!
//! Names are written for the middle of a sentence, and [`capitalised`] capitalises them:
//!
//! - [`kind_name`]: a kind of message, `acknowledgement`
//! - [`operation_name`]: a kind of operation, `write`
//! - [`loss_reason`]: why a message was lost, `the link is cut`
//! - [`client_name`]: a client, `the client at A`
//! - [`endpoint_name`]: a sender or receiver, `A`, `Ann` or `client 3`
//! - a node is named by its `Display`, `A`
//! - [`client_text`]: a key or a value, `colour`
//! - [`describe_levels`]: consistency levels, `reads at ONE, writes at QUORUM`
//! - [`setting_changes`]: fields of the store's settings, `hints.on` and `true`
//! - [`indicator_name`], [`severity_name`], [`standing_name`]: an SLO's, `staleness age, p95`
//!
//! Why something is refused: [`Reason`].
//!
//! Times: [`measured_duration`] for what was measured, [`configured_duration`] for what was set, [`moment`] for an instant.
//!
//! Numbers: [`percent`], [`rounded`], [`fixed`], [`thousands`], [`count`], [`bytes`].
//!
//! Lists: [`list`] (`A, B and C`), [`joined`] (`A, B, C`), [`first_few`] (`A, B and 98 more`).

mod clocks;
mod interventions;
mod people;
mod phrases;
mod quantities;
mod reasons;
mod settings;
mod slo;

pub use clocks::{bracketed, stamp, timestamp};
pub(crate) use clocks::{describe_context, vector_clock};
pub use interventions::{describe_coordinator_choice, describe_intervention};
pub(crate) use interventions::{describe_links, signed_duration, summarise_intervention};
pub use people::Person;
pub use phrases::{
    client_name, client_text, counter_totals, describe_levels, describe_value, endpoint_name,
    kind_name, loss_reason, operation_name, overlap_sums, setting_changes, short_key, short_value,
};
pub(crate) use phrases::{
    describe_update_command, describe_value_within, failed_write_rule, hint_refusal_reason,
    read_result, update_clause,
};
pub use quantities::{
    bytes, capitalised, configured_duration, configured_duration_ms, count, duration, first_few,
    fixed, joined, list, measured_duration, measured_duration_ms, moment, moment_ms, percent,
    rough_share_of, rounded, share_beside_limit, share_of, shortened, shortened_message, wait,
};
pub use reasons::Reason;
pub use ringside_language::grouped as thousands;
pub(crate) use settings::{first_changed_setting, setting_label};
pub use slo::{
    describe_alert_end, describe_runbook_entry, indicator_name, indicator_value, severity_name,
    standing_name,
};
