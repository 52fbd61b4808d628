//! The programs of wasm-bindgen for tests and benchmarks under node, and the WebAssembly target.

use std::env::consts::EXE_EXTENSION;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow};

use crate::context::Context;
use crate::invocation::Invocation;
use crate::packages::WASM_TARGET;
use crate::project::Project;

/// The program that contains wasm-bindgen's tools. It shares its dependencies with the bundler.
#[derive(Debug)]
pub(crate) struct Tools(PathBuf);

impl Tools {
    /// The command that turns a compiled module into one that JavaScript can load. Arguments follow as for `wasm-bindgen`.
    pub(crate) fn bind(&self, project: &Project) -> Invocation {
        Invocation::new(project, &self.0).arg("bind")
    }

    /// Installs the program into a folder under the name `wasm-bindgen`, under which it acts as that program.
    pub(crate) fn copy_as_wasm_bindgen(&self, folder: &Path) -> Result<()> {
        let copy = folder.join("wasm-bindgen").with_extension(EXE_EXTENSION);
        let copied = fs::create_dir_all(folder).and_then(|()| fs::copy(&self.0, &copy));
        copied.map_err(|error| anyhow!("{} can't be written ({error}).", copy.display()))?;
        Ok(())
    }

    /// The setting with which cargo runs a test module under node.
    pub(crate) fn test_runner(&self) -> String {
        let program = self.0.to_string_lossy();
        format!("target.{WASM_TARGET}.runner=[{program:?}, \"test\"]")
    }
}

/// Compiles the program; fast if nothing has changed.
pub(crate) fn build(context: &Context) -> Result<Tools> {
    ensure_wasm_target(&context.project)?;
    let cargo = Invocation::cargo(&context.project).args([
        "build",
        "-p",
        "ringside-bundler",
        "--features=test-runner",
        "--bin=ringside-wasm",
    ]);
    let advice = "Cargo's message above says why. If it could not download, check the network and \
                  run the same command again.";
    context.times.run_compilation(cargo, advice)?;
    let program = context.packages()?.target.join("debug/ringside-wasm");
    Ok(Tools(program.with_extension(EXE_EXTENSION)))
}

/// Adds the WebAssembly target to the toolchain in use.
pub(crate) fn ensure_wasm_target(project: &Project) -> Result<()> {
    // The compiler itself is asked, because it need not have been installed by rustup.
    let advice = "Install Rust with rustup from https://rustup.rs.";
    let rustc = std::env::var_os("RUSTC").unwrap_or_else(|| OsString::from("rustc"));
    let sysroot = Invocation::new(project, rustc).args(["--print", "sysroot"]).read(advice)?;
    if Path::new(&sysroot).join("lib/rustlib").join(WASM_TARGET).is_dir() {
        return Ok(());
    }
    let advice = format!(
        "Check the network and run the command again; without rustup, add Rust's {WASM_TARGET} target \
         the way that Rust was installed."
    );
    Invocation::new(project, "rustup").args(["target", "add", WASM_TARGET]).run(&advice)
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_tools_and_the_library_have_the_same_version() {
        let pin = |manifest: &str, package: &str| {
            let line = manifest.lines().find(|line| line.starts_with(&format!("{package} = ")));
            let version = line.and_then(|line| line.split_once("\"="));
            version.and_then(|(_, rest)| Some(rest.split_once('"')?.0.to_owned()))
        };
        let library = pin(include_str!("../../../Cargo.toml"), "wasm-bindgen");
        assert!(library.is_some());
        for package in ["wasm-bindgen-cli", "wasm-bindgen-cli-support"] {
            assert_eq!(
                pin(include_str!("../../bundler/Cargo.toml"), package),
                library,
                "{package}"
            );
        }
    }
}
