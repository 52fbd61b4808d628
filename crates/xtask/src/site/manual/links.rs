//! The addresses that the links of the Markdown get in the site. All are relative, so the site works under any path.

use crate::markdown::resolve;

/// The address by which the Markdown links to the app.
const LOCAL_APP: &str = "http://127.0.0.1:8080/";

/// The files outside `docs/` that the manual includes.
pub(super) const LICENCES: [&str; 2] = ["LICENSE-MIT", "LICENSE-APACHE"];

/// The place from which links start.
pub(super) struct Links<'build> {
    /// The path of the Markdown file in the project.
    pub(super) page: &'build str,
    /// The address of the repository, if the build knows it.
    pub(super) source: Option<&'build str>,
}

impl Links<'_> {
    /// Returns the address of the manual's folder.
    pub(super) fn manual(&self) -> String {
        "../".repeat(self.page.matches('/').count() - 1)
    }

    pub(super) fn app(&self) -> String {
        self.manual() + "../"
    }

    /// Returns the address of a link's target, or `None` for a file of a repository whose address is unknown.
    pub(super) fn address_of(&self, target: &str) -> Option<String> {
        if let Some(rest) = target.strip_prefix(LOCAL_APP) {
            return Some(self.app() + rest);
        }
        if target.contains("://") {
            return Some(target.to_owned());
        }
        let (path, anchor) = target.split_at(target.find('#').unwrap_or(target.len()));
        Some(self.address_of_file(&resolve(self.page, path))? + anchor)
    }

    pub(super) fn address_of_file(&self, path: &str) -> Option<String> {
        match (name_in_manual(path), path) {
            (Some(name), _) => Some(self.manual() + &name),
            (None, "static/licences.txt" | "static/preview.png") => {
                Some(path.replace("static/", &self.app()))
            }
            (None, _) => Some(format!("{}/blob/HEAD/{path}", self.source?)),
        }
    }
}

/// Returns the name of a file of the project in the manual's folder, or `None` if it is no part of the manual.
pub(super) fn name_in_manual(path: &str) -> Option<String> {
    if LICENCES.contains(&path) {
        return Some(format!("{path}.txt"));
    }
    Some(path.strip_prefix("docs/")?.replace("README.md", "index.md").replace(".md", ".html"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_outside_the_manual_is_linked_only_if_the_source_is_known() {
        let mut links = Links { page: "docs/store/ring.md", source: None };
        assert_eq!(
            links.address_of("../teaching/README.md#a").unwrap(),
            "../teaching/index.html#a"
        );
        assert_eq!(links.address_of("http://127.0.0.1:8080/#?tour=1").unwrap(), "../../#?tour=1");
        assert_eq!(links.address_of("../../SECURITY.md"), None);
        assert_eq!(links.address_of("../../LICENSE-MIT").unwrap(), "../LICENSE-MIT.txt");
        links.source = Some("https://example.org/ringside");
        assert_eq!(
            links.address_of("../../SECURITY.md").unwrap(),
            "https://example.org/ringside/blob/HEAD/SECURITY.md"
        );
    }
}
