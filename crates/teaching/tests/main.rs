//! Tests of typed examples, lessons and searches by the public interface.

#[cfg(not(target_arch = "wasm32"))]
mod challenges;
#[cfg(not(target_arch = "wasm32"))]
mod course;
#[cfg(not(target_arch = "wasm32"))]
mod diagrams;
#[cfg(not(target_arch = "wasm32"))]
mod example_laws;
mod examples;
mod find;
mod gallery;
#[cfg(not(target_arch = "wasm32"))]
mod homework;
mod incidents;
mod lessons;
mod long_waits;
mod manual;
#[cfg(not(target_arch = "wasm32"))]
mod misreads;
#[cfg(not(target_arch = "wasm32"))]
mod puzzles;
#[cfg(not(target_arch = "wasm32"))]
mod real_time;
mod reason_laws;
mod reasons;
mod rings;
#[cfg(not(target_arch = "wasm32"))]
mod signed_links;
#[cfg(not(target_arch = "wasm32"))]
mod suggestions;
mod winning_settings;
mod wordings;
