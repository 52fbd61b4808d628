//! Tests of the cluster through its public interface, one file per group of calls.

mod busy_keys;
mod chaos;
mod choice;
mod faults;
mod fixture;
mod invariants;
mod journal;
mod links;
mod membership;
mod messages;
mod observations;
mod requests;
mod service;
mod settings;
mod swizzle;
mod workloads;
