//! The state of the build that `serve` runs, and the status page that takes the place of the app until the build is ready.

use std::sync::{Mutex, PoisonError};

use crate::progress::Progress;
use crate::site::escaped;

/// The state of the build, which the server's thread reads.
#[derive(Debug)]
pub(super) struct BuildStatus {
    /// Whether a reload of the app builds it again.
    rebuilds_on_reload: bool,
    /// The result of the last build, or `None` during a build.
    result: Mutex<Option<BuildResult>>,
}

#[derive(Debug)]
struct BuildResult {
    error: Option<String>,
    /// Whether the browser has seen this result, so that its next request for the app is a reload.
    is_shown: bool,
}

/// The answer to a request.
#[derive(Debug, PartialEq)]
pub(super) enum Answer {
    /// The file of the built site.
    File,
    /// A page about the build. If `starts_build` is set, the caller must start another build.
    Page { html: String, starts_build: bool },
}

impl BuildStatus {
    pub(super) const fn new(rebuilds_on_reload: bool) -> Self {
        Self { rebuilds_on_reload, result: Mutex::new(None) }
    }

    /// Ends the build, with its error if it has failed.
    pub(super) fn finish(&self, error: Option<String>) {
        *self.result.lock().unwrap_or_else(PoisonError::into_inner) =
            Some(BuildResult { error, is_shown: false });
    }

    /// Decides how to answer a request for the app itself (`is_app`) or for one of its files.
    pub(super) fn answer(&self, is_app: bool, progress: &Progress) -> Answer {
        let mut result = self.result.lock().unwrap_or_else(PoisonError::into_inner);
        let starts_build = is_app
            && result
                .take_if(|result| {
                    result.is_shown && (self.rebuilds_on_reload || result.error.is_some())
                })
                .is_some();
        let Some(result) = &mut *result else {
            return Answer::Page { html: progress_page(progress), starts_build };
        };
        result.is_shown |= is_app;
        match &result.error {
            Some(error) => Answer::Page { html: error_page(error, progress), starts_build },
            None => Answer::File,
        }
    }
}

fn progress_page(progress: &Progress) -> String {
    let (done, all, names) = progress.summary();
    let state = if all == 0 {
        "<progress></progress><p>Preparing the build.</p>".to_owned()
    } else {
        format!(
            "<progress value={done} max={all}></progress><p>{done} of {all} steps: {}</p>",
            escaped(&names)
        )
    };
    page(
        "Ringside is being built",
        &format!(
            "{state}<p>The first build takes a few minutes, and its last steps take longest. The app then appears here.</p>\
             <script>setTimeout(() => location.reload(), 1000)</script>"
        ),
    )
}

fn error_page(error: &str, progress: &Progress) -> String {
    let text = escaped(&format!("{}\n{error}", progress.messages())).into_owned();
    page("The build has failed", &format!("<pre>{text}</pre><p>Reload to try again.</p>"))
}

fn page(title: &str, body: &str) -> String {
    format!(
        "<!doctype html><html lang=en><meta charset=utf-8><meta name=color-scheme content=\"light dark\">\
         <link rel=icon href=\"data:,\"><title>{title}</title>\
         <style>body{{max-width:50rem;margin:15vh auto;padding:1rem;font:1.1rem/1.5 system-ui}}\
         progress{{width:100%}}pre{{font-size:.9rem;white-space:pre-wrap}}</style><h1>{title}</h1>{body}"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Asks for the app, and returns the status page and whether a build starts, or `None` if the app is served.
    fn load(status: &BuildStatus, progress: &Progress) -> Option<(String, bool)> {
        match status.answer(true, progress) {
            Answer::File => None,
            Answer::Page { html, starts_build } => Some((html, starts_build)),
        }
    }

    #[test]
    fn the_status_page_shows_the_progress_then_the_error_and_after_a_retry_the_app() {
        let status = BuildStatus::new(false);
        let progress = Progress::default();
        let build = progress.add_build();
        progress.handle_output(build, "Building [=>  ] 12/184: syn");
        let (page, starts_build) = load(&status, &progress).expect("it is being built");
        assert!(page.contains("12 of 184 steps: syn") && !starts_build, "{page}");

        progress.handle_output(build, "error: expected `Vec<u8>`");
        status.finish(Some("It did not compile.".to_owned()));
        let (page, starts_build) = load(&status, &progress).expect("it has failed");
        assert!(
            page.contains("`Vec&lt;u8&gt;`")
                && page.contains("It did not compile.")
                && !starts_build,
            "{page}"
        );

        assert!(load(&status, &progress).is_some_and(|(_, starts_build)| starts_build));
        status.finish(None);
        assert_eq!([load(&status, &progress), load(&status, &progress)], [None, None]);
    }

    #[test]
    fn a_development_build_is_repeated_at_each_reload() {
        let status = BuildStatus::new(true);
        let progress = Progress::default();
        status.finish(None);
        assert_eq!(load(&status, &progress), None);
        assert_eq!(status.answer(false, &progress), Answer::File);
        assert!(load(&status, &progress).is_some_and(|(_, starts_build)| starts_build));
        assert!(load(&status, &progress).is_some_and(|(_, starts_build)| !starts_build));
    }
}
