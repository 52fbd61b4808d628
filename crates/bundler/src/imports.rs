//! Shortens the names of the functions that the program imports from its JavaScript.
//!
//! Each name ends in a hash, which does not compress, and appears in both files.

use anyhow::{Result, ensure};
use walrus::ModuleConfig;

/// The prefix of the names that wasm-bindgen generates for imported browser functions.
const GENERATED_PREFIX: &str = "__wbg_";

/// Returns the module and its script with short names.
pub(crate) fn shorten(module: &[u8], mut script: String) -> Result<(Vec<u8>, String)> {
    let mut config = ModuleConfig::new();
    config.generate_name_section(false).generate_producers_section(false);
    let mut module = config.parse(module)?;
    let generated =
        module.imports.iter_mut().filter(|import| import.name.starts_with(GENERATED_PREFIX));
    for (number, import) in generated.enumerate() {
        let short = format!("f{number}");
        let definition = format!(" {}: ", import.name);
        ensure!(
            script.matches(&definition).count() == 1,
            "the script does not define {} once",
            import.name
        );
        script = script.replace(&definition, &format!(" {short}: "));
        import.name = short;
    }
    Ok((module.emit_wasm(), script))
}
