//! Finds the built-in scenarios: each folder of `scenarios/` is one.

use std::fmt::Write as _;
use std::path::Path;
use std::{env, fs};

/// A folder with a scenario, its story, and what is expected of its run.
struct Folder {
    name: String,
    group: String,
    sort_order: u32,
}

impl Folder {
    /// Reads the scenario's group and its position in lists from `expected.json`. Only the tests read the whole file.
    fn read(path: &Path) -> Self {
        let expected = path.join("expected.json");
        let text = fs::read_to_string(&expected)
            .unwrap_or_else(|error| panic!("{}: {error}", expected.display()));
        let field = |name: &str| {
            let line =
                text.lines().find_map(|line| line.trim().strip_prefix(&format!("\"{name}\":")));
            let value = line.unwrap_or_else(|| panic!("{}: no \"{name}\"", expected.display()));
            value.trim().trim_end_matches(',').trim_matches('"').to_owned()
        };
        let sort_order = field("place").parse();
        Self {
            name: path.file_name().unwrap_or_default().to_string_lossy().into_owned(),
            group: field("group"),
            sort_order: sort_order
                .unwrap_or_else(|error| panic!("{}: place: {error}", expected.display())),
        }
    }
}

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-changed=scenarios");
    let folders = fs::read_dir("scenarios").expect("the package has scenarios");
    let folders = folders.map(|entry| entry.expect("it can be listed").path());
    let mut found: Vec<Folder> =
        folders.filter(|path| path.is_dir()).map(|path| Folder::read(&path)).collect();
    found.sort_by(|a, b| (a.sort_order, &a.name).cmp(&(b.sort_order, &b.name)));
    // A group is where its first scenario is.
    let groups: Vec<String> = found.iter().map(|folder| folder.group.clone()).collect();
    found.sort_by_key(|folder| groups.iter().position(|group| *group == folder.group));

    let mut list = format!("built_in! {{ {}:\n", found.len());
    let mut tests = String::new();
    for Folder { name, group, .. } in &found {
        writeln!(list, "    {name:?} in {group:?},").expect("memory takes everything");
        let test = name.replace('-', "_");
        writeln!(tests, "#[test]\nfn {test}() {{\n    check({name:?});\n}}").expect("as above");
    }
    list.push_str("}\n");
    let out = env::var_os("OUT_DIR").expect("cargo sets it");
    let write = |name: &str, text: &str| fs::write(Path::new(&out).join(name), text);
    write("built_in.rs", &list).expect("the folder can be written");
    write("scenario_tests.rs", &tests).expect("the folder can be written");
}
