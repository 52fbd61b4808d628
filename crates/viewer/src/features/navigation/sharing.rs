//! Sharing the run: as a link, or as HTML that embeds it in another page.

use ringside_lab::{BuiltIn, LinkError};
use ringside_language::{text, translated};

use crate::drawing::xml::escaped;
use crate::effect::Effect;
use crate::session::Session;
use crate::state::embedding::Embedding;
use crate::state::notice::Notice;
use crate::state::view_params::ViewParams;

impl Session {
    pub(super) fn copy_link(&mut self) {
        self.complete_seek();
        let fragment = self.shared_fragment();
        self.copy_fragment(fragment);
    }

    /// Puts a link with this fragment into the address bar and on the clipboard.
    pub(crate) fn copy_fragment(&mut self, fragment: Result<String, LinkError>) {
        let fragment = match fragment {
            Ok(fragment) => fragment,
            Err(error) => return self.refuse(text!("No link was copied: {error}.")),
        };
        self.replace_url(fragment.clone());
        self.emit(Effect::CopyToClipboard {
            text: format!("{}{}#{fragment}", self.environment.app_url, self.environment.parameters),
            done: Notice::info(text!("Link copied. It is in the address bar, too.")),
            refused: Notice::info(text!(
                "The link is in the address bar: copy it from there. The browser denies access to the \
                 clipboard."
            )),
        });
    }

    pub(super) fn copy_embedding(&mut self, embedding: Embedding) {
        self.complete_seek();
        let fragment = match self.shared_fragment() {
            Ok(fragment) => fragment,
            Err(error) => return self.refuse(text!("No code was copied: {error}.")),
        };
        self.replace_url(fragment.clone());
        let url = escaped(&format!(
            "{}{}#{fragment}",
            self.environment.app_url,
            embedding.url_parameters()
        ));
        let title = escaped(&format!("Ringside: {}", translated(&self.run.scenario.title)));
        self.emit(Effect::CopyToClipboard {
            text: format!(
                "<iframe src=\"{url}\" width=\"640\" height=\"480\" title=\"{title}\"></iframe>"
            ),
            done: Notice::info(text!("The code is copied. Paste it into your web page.")),
            refused: Notice::refused(text!("The browser denies access to the clipboard.")),
        });
    }

    /// Returns the fragment of the run up to the present moment, or of the open puzzle.
    fn shared_fragment(&mut self) -> Result<String, LinkError> {
        if let Some(address) = self.guide.puzzle_address() {
            return self.puzzle_fragment(address);
        }
        let view_params = self.view_params();
        Ok(match self.built_in_of_story() {
            Some(built_in) => {
                let scenario = Some(built_in.name.to_owned());
                ViewParams { scenario, language: view_params.language, ..ViewParams::default() }
                    .append_to("")
            }
            None => view_params.append_to(&self.run.timeline.link()?),
        })
    }

    /// Returns the built-in scenario whose story leads the view, if the user has changed nothing.
    fn built_in_of_story(&self) -> Option<BuiltIn> {
        let story = self.guide.standalone_story()?;
        if story.has_original_run() && story.is_in_control() {
            BuiltIn::of(&self.run.scenario)
        } else {
            None
        }
    }
}
