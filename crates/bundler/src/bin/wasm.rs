//! The wasm-bindgen tools for code that runs under node, built with the app's own dependency versions.
//!
//! ```text
//! ringside-wasm bind PROGRAM.wasm ...     as `wasm-bindgen`
//! ringside-wasm test TESTS.wasm ...       as `wasm-bindgen-test-runner`
//! ```
//!
//! When it is called as `wasm-bindgen`, the name that trunk looks for, it acts as that program.

use anyhow::{Result, bail};
use wasm_bindgen_cli::{wasm_bindgen, wasm_bindgen_test_runner};

fn main() -> Result<()> {
    if std::env::current_exe()?.file_stem().is_some_and(|name| name == "wasm-bindgen") {
        return wasm_bindgen::run_cli_with_args(std::env::args_os());
    }
    let mut arguments = std::env::args_os().skip(1);
    let task = arguments.next().unwrap_or_default();
    // Each program reads its own name first.
    let arguments = std::iter::once(task.clone()).chain(arguments);
    match task.to_str() {
        Some("bind") => wasm_bindgen::run_cli_with_args(arguments),
        Some("test") => wasm_bindgen_test_runner::run_cli_with_args(arguments),
        _ => bail!("usage: ringside-wasm bind|test FILE.wasm ..."),
    }
}
