//! Content security policies: what a page of the site may load and run.
//!
//! Nothing comes from another host, and no text becomes a script. The program sets positions and widths as `style`
//! attributes, which can't run anything.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sha2::{Digest, Sha256};

/// The policy of the manual, which shows the app in frames.
pub(super) const OF_MANUAL: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; \
    connect-src 'self'; frame-src 'self'; base-uri 'none'; form-action 'none'";

/// Returns the policy of the site. `styles` is the content of the document's style element.
pub(super) fn of_site(styles: &str) -> String {
    policy("'self' 'wasm-unsafe-eval'", styles, "'self'")
}

/// Returns the policy of a single file, whose scripts are a part of it.
pub(super) fn of_single(styles: &str, scripts: &[&str]) -> String {
    let scripts: Vec<String> = scripts.iter().map(|script| hash(script)).collect();
    policy(&format!("{} blob: 'wasm-unsafe-eval'", scripts.join(" ")), styles, "blob:")
}

fn policy(scripts: &str, styles: &str, others: &str) -> String {
    let styles = hash(styles);
    // Browsers that don't know the last two of the styles' rules take the first.
    format!(
        "default-src 'none'; script-src {scripts}; style-src 'self' 'unsafe-inline'; style-src-elem {styles}; \
         style-src-attr 'unsafe-inline'; img-src {others} data: blob:; connect-src {others}; worker-src {others}; \
         base-uri 'none'; form-action 'none'"
    )
}

/// Returns the source that permits exactly this text.
fn hash(text: &str) -> String {
    format!("'sha256-{}'", STANDARD.encode(Sha256::digest(text)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_permitted_by_its_hash() {
        // The example of the specification, Content Security Policy Level 3, section 8.3.
        let hash = hash("alert('Hello, world.');");
        assert_eq!(hash, "'sha256-qznLcsROx4GACP2dm0UCKCzCG+HiZ1guq6ZZDob/Tng='");
    }

    #[test]
    fn no_other_host_and_no_text_may_run() {
        for policy in [of_site("a{}"), of_single("a{}", &["b"]), OF_MANUAL.to_owned()] {
            let scripts =
                policy.split("; ").find(|directive| directive.starts_with("script-src")).unwrap();
            assert!(!scripts.contains("unsafe-inline") && !scripts.contains("'unsafe-eval'"));
            assert!(!policy.contains("http") && policy.starts_with("default-src 'none'"));
        }
    }
}
