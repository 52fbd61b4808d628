//! Builds the static site: compiles the app to WebAssembly, splits it into lazily loaded chunks, and writes it to dist/.
//!
//! In this module, the *program* is the bundler's output: the app's WebAssembly and JavaScript files.

mod ahead;
mod document;
mod manual;
mod offline;
mod policy;
mod single;

use std::env::consts::EXE_EXTENSION;
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::thread;

use anyhow::{Result, anyhow};
pub(crate) use html_escape::encode_double_quoted_attribute as escaped;
use ringside_version::version;

use crate::context::Context;
use crate::invocation::Invocation;
use crate::packages::WASM_TARGET;
use crate::project::{self, Project};
use crate::tools;
pub(crate) use ahead::BackgroundBuild;
use document::{Document, START_SCRIPT};

/// The package with the bundler, the tool that turns the compiled app into the files that a browser loads.
pub(crate) const BUNDLER: &str = "ringside-bundler";

/// The file name of the single-file build.
pub(crate) const SINGLE_FILE_NAME: &str = "ringside.html";

/// The settings with which the app is compiled.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Profile {
    /// The name of the cargo profile.
    name: &'static str,
    /// Whether the app is split into chunks, most of which are loaded when they are first needed.
    is_split: bool,
}

impl Profile {
    /// The profile of the published site: optimised for download size, and split into chunks.
    pub(crate) const PUBLISHED: Self = Self { name: "page", is_split: true };
    /// Optimised for download size, but not split into chunks.
    pub(crate) const UNSPLIT: Self = Self { name: "page", is_split: false };
    /// The profile for a browser on the same machine. The app runs as fast as with `PUBLISHED` and compiles faster, but
    /// it is larger.
    pub(crate) const LOCAL: Self = Self { name: "served", is_split: false };
    /// Fast to recompile after a change, but slow to run.
    pub(crate) const DEV: Self = Self { name: "dev", is_split: false };

    /// Returns the name of the bundler's program for this profile.
    fn bundler(self) -> &'static str {
        if self.is_split { BUNDLER } else { "ringside-bind" }
    }

    /// Returns the cargo profile of the bundler. Optimising it pays only where it runs after every edit.
    fn bundler_profile(self) -> &'static str {
        if self.name == Self::DEV.name { "rebundle" } else { "dev" }
    }
}

/// Returns the name of the folder in which cargo puts the output of a profile.
fn output_folder(profile: &str) -> &str {
    if profile == "dev" { "debug" } else { profile }
}

/// Builds the site into dist/; any web server can serve it from any path.
pub(crate) fn build(context: &Context) -> Result<()> {
    build_in(context, Profile::PUBLISHED, &dist(context))?;
    println!("The site is in {}.", dist(context).display());
    Ok(())
}

/// Builds the site into dist/, and then adds the single file, which is therefore no part of the offline copy.
pub(crate) fn build_with_download(context: &Context) -> Result<()> {
    build(context)?;
    let html =
        single::build_html(&context.project, &compile_and_bundle(context, Profile::UNSPLIT)?)?;
    write_file(&dist(context).join(SINGLE_FILE_NAME), &html)?;
    offer_download(&dist(context))
}

/// Tells the app of a built site that it can link to the single file.
pub(crate) fn offer_download(site_folder: &Path) -> Result<()> {
    let path = site_folder.join("index.html");
    let mut document = Document { text: project::read(&path)?, files_to_copy: Vec::new() };
    document.add_meta("download", SINGLE_FILE_NAME);
    write_file(&path, &document.text)
}

/// Makes the single file from a built site whose program is in one piece.
pub(crate) fn pack(project: &Project, site_folder: &Path) -> Result<String> {
    let program =
        list_folder(site_folder)?.into_iter().find(|folder| folder.join(START_SCRIPT).is_file());
    single::build_html(project, &program.ok_or_else(|| anyhow!("The site has no program."))?)
}

/// Builds the site as one HTML file in dist/.
pub(crate) fn build_single(context: &Context) -> Result<()> {
    let folder = dist(context);
    build_single_in(context, Profile::UNSPLIT, &folder)?;
    println!(
        "The app is {}: open it with a double click.",
        folder.join(SINGLE_FILE_NAME).display()
    );
    Ok(())
}

/// Builds the site as one HTML file in a folder.
pub(crate) fn build_single_in(context: &Context, profile: Profile, folder: &Path) -> Result<()> {
    let program_folder = compile_and_bundle(context, profile)?;
    recreate_folder(folder)?;
    write_file(
        &folder.join(SINGLE_FILE_NAME),
        &single::build_html(&context.project, &program_folder)?,
    )
}

/// Builds the site with the settings of `profile`, and writes it to `folder`.
pub(crate) fn build_in(context: &Context, profile: Profile, folder: &Path) -> Result<()> {
    let program_folder = compile_and_bundle(context, profile)?;
    write_site(context, &program_folder, folder)
}

/// Compiles the app, runs the bundler if either has changed, and returns the folder with the bundler's output.
fn compile_and_bundle(context: &Context, profile: Profile) -> Result<PathBuf> {
    tools::ensure_wasm_target(&context.project)?;
    compile(context, profile)?;
    let target = &context.packages()?.target;
    let app_wasm =
        target.join(WASM_TARGET).join(output_folder(profile.name)).join("ringside-web.wasm");
    let bundler_folder = target.join(output_folder(profile.bundler_profile()));
    let bundler = bundler_folder.join(profile.bundler()).with_extension(EXE_EXTENSION);
    let program_folder = app_wasm.with_file_name(profile.bundler());
    // It is written last, so that an aborted run does not count.
    let stamp = program_folder.with_extension("done");
    if !project::is_newer(&stamp, &app_wasm) || !project::is_newer(&stamp, &bundler) {
        recreate_folder(&program_folder)?;
        Invocation::new(&context.project, bundler)
            .args([&app_wasm, &program_folder])
            .run("The app compiled, but could not be bundled: the message above says why.")?;
        write_file(&stamp, "done")?;
    }
    Ok(program_folder)
}

/// Compiles the app and the bundler. The two builds run at the same time, because the app's last compilation step uses
/// only one core and would leave the others idle.
fn compile(context: &Context, profile: Profile) -> Result<()> {
    let advice = "It did not compile, and cargo's message above says why. If cargo could not download, check \
                  the network and run the command again.";
    let app_name = &context.packages()?.app()?.name;
    let app_build = Invocation::cargo(&context.project)
        .args(["rustc", "--target", WASM_TARGET, "-p", app_name, "--bin", app_name])
        .args(["--profile", profile.name])
        .args(profile.is_split.then_some("--features=split"))
        // The bundler needs the app's list of WebAssembly features, and to split it also its symbol names and relocations.
        // It removes the names and relocations afterwards.
        .args(["--", "-Cstrip=none"])
        .args(profile.is_split.then_some("-Clink-arg=--emit-relocs"));
    // With xtask selected too, cargo keeps the features of their common libraries, and does not compile those again.
    let bundler_build = Invocation::cargo(&context.project)
        .args(["build", "-p", BUNDLER, "-p", "xtask", "--bin", profile.bundler()])
        .args(["--profile", profile.bundler_profile()])
        .args((!profile.is_split).then_some("--no-default-features"));
    let progress = &*context.progress;
    progress.reset();
    thread::scope(|scope| {
        let bundler_thread = scope.spawn(|| bundler_build.run_with_progress_bar(advice, progress));
        app_build.run_with_progress_bar(advice, progress)?;
        bundler_thread.join().unwrap_or_else(|_| Err(anyhow!("{BUNDLER} could not be compiled.")))
    })
}

/// Writes the site to `site_folder`: index.html, the files that index.html refers to, the manual, the service worker, and the
/// program. The name of the program's folder contains a hash of the program, so browsers can cache that folder forever.
fn write_site(context: &Context, program_folder: &Path, site_folder: &Path) -> Result<()> {
    recreate_folder(site_folder)?;
    let mut hasher = DefaultHasher::new();
    let start_script = context.project.path("static").join(START_SCRIPT);
    for file in list_folder(program_folder)?.iter().chain([&start_script]) {
        read(file)?.hash(&mut hasher);
    }
    let hashed_folder_name = format!("program-{:016x}", hasher.finish());
    copy(program_folder, &site_folder.join(&hashed_folder_name))?;
    copy(&start_script, &site_folder.join(&hashed_folder_name).join(START_SCRIPT))?;
    let mut document = Document::read(&context.project, &hashed_folder_name)?;
    for (from, name) in &document.files_to_copy {
        copy(&context.project.path(from), &site_folder.join(name))?;
    }
    manual::write(&context.project, site_folder)?;
    document.add_meta("manual", manual::FOLDER);
    let program_bytes = read(&program_folder.join("main_bg.wasm"))?.len();
    document.add_meta("program-bytes", &program_bytes.to_string());
    document.add_security_policy(policy::of_site);
    let index_path = site_folder.join("index.html");
    write_file(&index_path, &document.text)?;
    let worker_source =
        project::read(&context.project.path("static").join(offline::WORKER_FILE_NAME))?;
    write_file(
        &site_folder.join(offline::WORKER_FILE_NAME),
        &offline::worker(site_folder, &worker_source)?,
    )?;
    // Add the version only now, after `offline::worker` has put a hash of the site into the service worker. Otherwise
    // every commit would change that hash, and browsers would download an unchanged site again.
    let version = version(context.project.root());
    manual::add_version(site_folder, &version)?;
    document.add_meta("version", &version);
    write_file(&index_path, &document.text)
}

fn write_file(file: &Path, text: &str) -> Result<()> {
    fs::write(file, text).map_err(|error| anyhow!("{} can't be written ({error}).", file.display()))
}

/// Replaces a folder by an empty folder, or creates the folder if it does not exist.
fn recreate_folder(folder: &Path) -> Result<()> {
    // The error is ignored, because removal also fails if the folder does not exist yet.
    let _ = fs::remove_dir_all(folder);
    fs::create_dir_all(folder)
        .map_err(|error| anyhow!("{} can't be made ({error}).", folder.display()))
}

/// Lists the files and subfolders of a folder, sorted by name.
fn list_folder(folder: &Path) -> Result<Vec<PathBuf>> {
    let unreadable = |error| anyhow!("{} can't be read ({error}).", folder.display());
    let entries = fs::read_dir(folder).map_err(unreadable)?;
    let mut paths: Vec<PathBuf> = entries
        .map(|entry| entry.map(|entry| entry.path()))
        .collect::<Result<_, _>>()
        .map_err(unreadable)?;
    paths.sort();
    Ok(paths)
}

fn read(file: &Path) -> Result<Vec<u8>> {
    fs::read(file).map_err(|error| anyhow!("{} can't be read ({error}).", file.display()))
}

/// Duplicates a file, or a folder with its contents. An existing folder at `to` is replaced.
fn copy(from: &Path, to: &Path) -> Result<()> {
    if from.is_dir() {
        recreate_folder(to)?;
        for file in list_folder(from)? {
            let name = file.file_name().unwrap_or_default();
            copy(&file, &to.join(name))?;
        }
        return Ok(());
    }
    let copied = fs::copy(from, to).map(|_| ());
    copied.map_err(|error| anyhow!("{} can't be copied ({error}).", from.display()))
}

/// Returns the path of dist/, where the site is built.
pub(crate) fn dist(context: &Context) -> PathBuf {
    context.project.path("dist")
}
