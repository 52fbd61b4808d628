//! The pictures on the cards of runs. `cargo xtask picture` makes them.
//!
//! They are one lazy part of the program, because they are much alike: together they compress to less than half.

use yew::prelude::*;

use crate::lazy::lazy;

/// Names of scenarios, each with the text of its SVG file.
type Files = &'static [(&'static str, &'static str)];

macro_rules! files {
    ($($name:literal),+ $(,)?) => {
        &[$(($name, include_str!(concat!("../../../../static/gallery/", $name, ".svg")))),+]
    };
}

const FILES: Files = files![
    "acked-gone",
    "anti-entropy",
    "back-in-time",
    "clocks",
    "cold-key",
    "counter",
    "counter-merges",
    "deleted-returns",
    "removed-stays",
    "deleted-stays",
    "dropped-update",
    "failed-write",
    "failure-detector",
    "hints",
    "join-leave",
    "joined-empty",
    "latency-alone",
    "lecture-cart",
    "lost-overlap",
    "merged-cart",
    "not-linearizable",
    "partition",
    "pbs",
    "pbs-wan",
    "placed-tokens",
    "plain-vectors",
    "resurrection",
    "sibling-explosion",
    "sloppy-quorum",
    "truncation",
    "two-views",
    "versions-d1-d5",
];

/// The URL of each loaded thumbnail, with the name of its scenario.
#[derive(Default)]
pub(super) struct Thumbnails(Vec<(&'static str, AttrValue)>);

impl Thumbnails {
    pub(super) fn url(&self, scenario: &str) -> Option<AttrValue> {
        self.0.iter().find(|(name, _)| *name == scenario).map(|(_, url)| url.clone())
    }
}

/// Loads the pictures. If they do not arrive, the cards stay without them.
#[hook]
pub(super) fn use_pictures() -> UseStateHandle<Thumbnails> {
    let pictures = use_state(Thumbnails::default);
    let setter = pictures.setter();
    use_effect_with((), move |()| {
        wasm_bindgen_futures::spawn_local(async move {
            if let Ok(files) = lazy!(gallery: Files = FILES).await {
                let url = |svg| format!("data:image/svg+xml,{}", js_sys::encode_uri_component(svg));
                setter.set(Thumbnails(
                    files.iter().map(|(name, svg)| (*name, url(svg).into())).collect(),
                ));
            }
        });
    });
    pictures
}

#[cfg(test)]
mod tests {
    use ringside_teaching::gallery::themes;

    use super::*;

    #[test]
    fn each_card_of_the_gallery_has_its_picture() {
        for card in themes().unwrap().into_iter().flat_map(|theme| theme.cards) {
            assert!(FILES.iter().any(|(name, _)| *name == card.scenario), "{}", card.scenario);
        }
    }
}
