//! Generates the JavaScript bindings of the compiled app, whether it is split into chunks or not.

use std::path::Path;

use anyhow::Result;
use wasm_bindgen_cli_support::Bindgen;

/// The base name of the files that start the app.
pub const MAIN: &str = "main";

/// Generates the JavaScript bindings of a program, and writes the program and its bindings into a folder.
///
/// # Errors
///
/// If the program cannot be read, or the folder cannot be written.
pub fn bind(program: &Path, folder: &Path) -> Result<()> {
    Bindgen::new()
        .input_path(program)
        .out_name(MAIN)
        .web(true)?
        .typescript(false)
        // The other chunks refer to these exports.
        .keep_lld_exports(true)
        .demangle(false)
        .remove_name_section(true)
        .remove_producers_section(true)
        .generate(folder)
}
