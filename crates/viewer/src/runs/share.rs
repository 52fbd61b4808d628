//! The ways to share a run or a puzzle besides its link: a QR code, HTML that embeds it, and Markdown with a picture.

pub use crate::message::ShareMessage;

use std::fmt::Write as _;
use std::rc::Rc;

use qrcodegen::{QrCode, QrCodeEcc};
use ringside_lab::escape::escaped;
use ringside_language::{text, translated};
use ringside_planning::report::markdown_text;

use super::url::puzzle_fragment;
use crate::effect::Effect;
use crate::model::{Feature, Snapshot};
use crate::runs::navigation::sharing::shared_fragment;
use crate::session::Session;
use crate::state::embedding::Embedding;
use crate::state::place::{ExampleStep, Step};
use crate::state::speed::SpeedChoice;
use crate::state::view_params::ViewParams;

/// The white margin that a QR code needs, in modules.
const QUIET_ZONE: i32 = 4;

/// A link, as the menu "Share" shows it.
#[derive(Debug, PartialEq, Eq)]
pub struct ShareFrame {
    /// The link.
    pub link: String,
    /// Whether the link works only on this computer.
    pub is_local: bool,
    /// The link's QR code, or `None` if the link is too long for one.
    pub qr_code: Option<QrPicture>,
}

/// A QR code as a drawing, whose unit is one module.
#[derive(Debug, PartialEq, Eq)]
pub struct QrPicture {
    /// The width and the height, including the margin.
    pub size: i32,
    /// The SVG path of the dark modules.
    pub path: String,
}

/// The feature behind the menu "Share".
#[derive(Debug, Default)]
pub struct Share {
    frame: Option<Rc<ShareFrame>>,
    /// The fragment that an embedded app opens.
    embedded_fragment: String,
    title: String,
}

impl Share {
    fn open(&mut self, session: &mut Session) {
        let fragment = shared_fragment(session);
        self.frame = None;
        if let Ok(fragment) = &fragment {
            let app_url = &session.environment.app_url;
            let link = format!("{app_url}#{fragment}");
            let frame =
                ShareFrame { is_local: is_local(app_url), qr_code: qr_picture(&link), link };
            self.frame = Some(Rc::new(frame));
            // A slide shows the puzzle, and not the solutions that the link may have.
            let puzzle = session
                .guide
                .puzzle_address()
                .and_then(|address| puzzle_fragment(session, address).ok());
            self.embedded_fragment = for_presenting(puzzle.as_ref().unwrap_or(fragment));
            translated(&session.run.scenario.title).clone_into(&mut self.title);
        }
    }

    fn embedding_code(&self, session: &Session, embedding: Embedding) -> String {
        let app_url = &session.environment.app_url;
        let url =
            escaped(&format!("{app_url}{}#{}", embedding.url_parameters(), self.embedded_fragment));
        let title = escaped(&format!("Ringside: {}", self.title));
        format!(
            "<iframe src=\"{url}\" width=\"640\" height=\"400\" title=\"{title}\" \
             allow=\"clipboard-write\"></iframe>"
        )
    }
}

impl Feature for Share {
    type Message = ShareMessage;

    fn handle(&mut self, session: &mut Session, message: ShareMessage) {
        let (text, done) = match (message, &self.frame) {
            (ShareMessage::Open, _) => return self.open(session),
            (_, None) => return,
            (ShareMessage::CopyEmbedding(embedding), _) => (
                self.embedding_code(session, embedding),
                text!("The code is copied. Paste it into your web page."),
            ),
            (ShareMessage::CopyMarkdown(file), Some(frame)) => (
                format!("[![{}]({file})](<{}>)", markdown_text(&self.title), frame.link),
                text!("The Markdown is copied. Put the saved picture next to your document."),
            ),
        };
        session.emit(Effect::copy(text, done));
    }

    fn show(&mut self, _session: &Session, snapshot: &mut Snapshot) {
        snapshot.share.clone_from(&self.frame);
        if let Some(table) = snapshot.puzzle.as_ref().and_then(|puzzle| puzzle.table()) {
            self.title.clone_from(&table.title);
        }
    }
}

/// Returns a fragment that is ready to be presented: a typed example stands before its first line, and a story is told
/// even to a visitor who has chosen a fixed speed.
fn for_presenting(fragment: &str) -> String {
    let Some((run, _)) = fragment.split_once('?') else { return fragment.to_owned() };
    let mut view = ViewParams::parse(fragment);
    view.place = match view.step() {
        Some(Step::Example(_)) => Some(Step::Example(ExampleStep::at_line(0)).into()),
        Some(Step::Story(_)) if view.scenario.is_some() => None,
        _ => view.place,
    };
    if view.scenario.is_some() {
        view.speed = Some(SpeedChoice::default());
    }
    view.append_to(run)
}

/// Whether an address is a file, or names this computer.
pub fn is_local(url: &str) -> bool {
    let Some(("http" | "https", rest)) = url.split_once("://") else { return true };
    let authority = rest.split('/').next().unwrap_or_default();
    let host = authority.split(':').next().unwrap_or_default();
    let is_loopback = host.starts_with("127.") && !host.contains(char::is_alphabetic);
    is_loopback
        || authority.starts_with("[::1]")
        || host == "0.0.0.0"
        || host.rsplit('.').next() == Some("localhost")
}

fn qr_picture(link: &str) -> Option<QrPicture> {
    // A screen has no scratches, so the least error correction is enough, and it gives the largest modules.
    let code = QrCode::encode_binary(link.as_bytes(), QrCodeEcc::Low).ok()?;
    let mut path = String::new();
    for y in 0..code.size() {
        for x in (0..code.size()).filter(|x| code.get_module(*x, y)) {
            _ = write!(path, "M{} {}h1v1h-1z", x + QUIET_ZONE, y + QUIET_ZONE);
        }
    }
    Some(QrPicture { size: code.size() + 2 * QUIET_ZONE, path })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_embedded_story_is_told_and_a_puzzle_keeps_its_address() {
        assert_eq!(for_presenting("?scenario=partition"), "?scenario=partition&speed=auto");
        assert_eq!(for_presenting("?puzzle=old-news"), "?puzzle=old-news");
        assert_eq!(for_presenting("run?example=4"), "run?example=0");
    }

    #[test]
    fn files_and_loopback_addresses_are_local() {
        for url in [
            "file:///ringside.html",
            "http://127.0.0.1:8080/",
            "http://localhost/a/",
            "http://[::1]:80/",
        ] {
            assert!(is_local(url), "{url}");
        }
        for url in
            ["https://example.org/localhost/", "https://127.example.org/", "http://10.0.0.5:8080/"]
        {
            assert!(!is_local(url), "{url}");
        }
    }

    #[test]
    fn a_qr_code_holds_up_to_2953_bytes() {
        assert_eq!(qr_picture(&"a".repeat(2_953)).map(|picture| picture.size), Some(185));
        assert_eq!(qr_picture(&"a".repeat(2_954)), None);
    }
}
