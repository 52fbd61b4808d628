//! Splits the compiled app into chunks, and generates the JavaScript that loads them.
//!
//! ```text
//! ringside-bundler PAGE.wasm FOLDER
//! ```
//!
//! `cargo xtask build` runs it. The output folder then has `main.js` and `main_bg.wasm`, which start the app, a file
//! for each other chunk, and a few files with shared code. `__wasm_split.js` loads a chunk when it is first needed.

mod packs;

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, anyhow, bail};
use ringside_bundler::{MAIN, bind};
use walrus::ModuleConfig;
use wasm_split_cli_support::{Options, transform};

use packs::Pack;

/// The script that loads the chunks. The list of chunks is appended to it.
const LOADER: &str = include_str!("loader.js");

fn main() -> Result<()> {
    let arguments: Vec<_> = std::env::args_os().skip(1).collect();
    match arguments.as_slice() {
        [app, folder] => split(Path::new(app), Path::new(folder)),
        _ => bail!("usage: ringside-bundler PAGE.wasm FOLDER"),
    }
}

/// Splits the app, and writes all chunks into a folder.
fn split(app: &Path, folder: &Path) -> Result<()> {
    let compiled = fs::read(app).with_context(|| format!("{} can't be read", app.display()))?;
    fs::create_dir_all(folder)?;
    let main = folder.join(MAIN).with_extension("wasm");
    let mut options = Options::new(&compiled);
    (options.output_dir, options.main_out_path) = (folder, &main);
    let loader = folder.join(options.link_name);
    let split = transform(options).map_err(|error| anyhow!("the page can't be split: {error}"))?;
    bind(&main, folder)?;
    fs::remove_file(&main)?;
    let program = folder.join(format!("{MAIN}_bg.wasm"));
    shorten_imports(&program, &main.with_extension("js"))?;
    shrink(&program)?;
    for module in split.split_modules {
        shrink(&module)?;
    }
    let files = pack_shared_modules(split.prefetch_map.into_iter().collect(), folder)?;
    let mut script = LOADER.to_owned();
    let mut sizes = BTreeMap::new();
    for name in files.values().flatten() {
        sizes.insert(name, fs::metadata(folder.join(name).with_extension("wasm"))?.len());
    }
    writeln!(script, "const BYTES = {sizes:?};")?;
    for (chunk, files) in files {
        writeln!(script, "export const __wasm_split_load_{chunk} = chunk(...{files:?});")?;
    }
    Ok(fs::write(loader, script)?)
}

/// For each chunk, the names of the files that it needs, without their extension.
type Needs = BTreeMap<String, Vec<String>>;

/// Replaces the files of shared modules with packs, and returns the updated list of files for each chunk.
fn pack_shared_modules(mut needs: Needs, folder: &Path) -> Result<Needs> {
    let mut shared: BTreeMap<String, Pack> = BTreeMap::new();
    for (chunk, files) in &mut needs {
        for file in files.extract_if(.., |file| file.starts_with("chunk_")) {
            shared.entry(file).or_default().chunks.insert(chunk.clone());
        }
    }
    for (name, pack) in &mut shared {
        let file = folder.join(name).with_extension("wasm");
        pack.modules.push(fs::read(&file)?);
        fs::remove_file(file)?;
    }
    for (number, pack) in packs::merge_small(shared.into_values().collect()).into_iter().enumerate()
    {
        let name = format!("shared_{number}");
        for chunk in &pack.chunks {
            needs.entry(chunk.clone()).or_default().push(name.clone());
        }
        fs::write(folder.join(name).with_extension("wasm"), pack.into_file())?;
    }
    Ok(needs)
}

/// Numbers the functions that a program imports from its bindings. Their generated names end in hashes, which do not
/// compress, and which the first download would otherwise hold twice.
fn shorten_imports(program: &Path, bindings: &Path) -> Result<()> {
    let mut module = ModuleConfig::new().parse_file(program)?;
    let mut script = fs::read_to_string(bindings)?;
    let generated = module.imports.iter_mut().filter(|import| import.name.starts_with("__wbg_"));
    for (number, import) in generated.enumerate() {
        let short_name = format!("f{number}");
        script = script.replace(&import.name, &short_name);
        import.name = short_name;
    }
    fs::write(bindings, script)?;
    Ok(fs::write(program, module.emit_wasm())?)
}

/// Removes the names, unused types and padded numbers that splitting leaves behind in a chunk.
fn shrink(chunk: &Path) -> Result<()> {
    let mut config = ModuleConfig::new();
    config.generate_name_section(false).generate_producers_section(false);
    let mut module = config.parse_file(chunk)?;
    walrus::passes::gc::run(&mut module);
    Ok(fs::write(chunk, module.emit_wasm())?)
}
