//! Lists the texts that a translation lacks, and the translations that are no longer used.
//!
//! It fails if a translation's placeholders do not match its text. With `--complete`, for a release, it also fails if
//! anything is listed.

#[cfg(not(target_arch = "wasm32"))]
fn main() -> std::process::ExitCode {
    use std::path::Path;
    use std::process::ExitCode;

    use ringside_tests::languages::{Texts, translations};

    let is_release = std::env::args().any(|argument| argument == "--complete");
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let languages = match translations(&root) {
        Ok(languages) => languages,
        Err(error) => {
            eprintln!("error: static/languages/{error:#}");
            return ExitCode::FAILURE;
        }
    };
    let texts = Texts::of_project(&root);
    let mut has_failed = false;
    for (name, translations) in languages {
        let gaps = texts.problems(&translations);
        has_failed |= !gaps.wrong_placeholders.is_empty();
        has_failed |= is_release && !(gaps.missing.is_empty() && gaps.unused.is_empty());
        for (what, texts) in [
            ("lacks these texts, which are shown in English", gaps.missing),
            ("has these texts, which nothing shows any more", gaps.unused),
            ("has other places for values than these texts", gaps.wrong_placeholders),
        ] {
            if !texts.is_empty() {
                println!("{name} {what}:");
            }
            texts.iter().for_each(|text| println!("  {text:?}"));
        }
    }
    if has_failed { ExitCode::FAILURE } else { ExitCode::SUCCESS }
}

#[cfg(target_arch = "wasm32")]
fn main() {}
