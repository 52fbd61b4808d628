//! The sentence above each lens: what its picture shows now.

use ringside_lab::copies::Sentence;
use ringside_lab::merkle::ExchangeFrame;
use ringside_lab::promises::Strength;
use ringside_lab::versions::Lineage;
use ringside_lab::words::shortened;
use ringside_language::{count, text};

use crate::state::State;
use crate::state::lens::{Lens, LensFrame};
use ringside_viewer::format;

/// The most letters of a key in a sentence.
const LETTERS_MAX: usize = 24;

/// Returns the sentence of the open lens, or `None` if that of the ring holds for it.
pub(super) fn of_lens(state: &State) -> Option<Sentence> {
    let frame = &state.snapshot.frame;
    let (r, w) = (frame.quorum.r(), frame.quorum.w());
    Some(match (state.lens, &state.snapshot.lens) {
        (Lens::Ring | Lens::Diagram, _) => return None,
        (_, LensFrame::Versions(lineage)) => versions(lineage)?,
        (_, LensFrame::Merkle(merkle)) => trees(merkle.shown.as_ref()),
        (_, LensFrame::Gossip(gossip)) => {
            let (all, wrong) = gossip.beliefs.counted();
            let beliefs = count!(all, "# belief", "# beliefs");
            let point = match wrong {
                0 => count!(all, "All # belief are true.", "All # beliefs are true."),
                _ => count!(wrong, "# of {beliefs} is wrong.", "# of {beliefs} are wrong."),
            };
            Sentence::new(point, text!("A node knows of the others only what it has heard."))
        }
        (Lens::Staleness, _) => staleness(state)?,
        (Lens::Compare, _) => Sentence::new(
            format!("R {r}, W {w}: {}", frame.promise.plain_words()),
            text!("Each row shows what a choice buys, and what it costs."),
        ),
        (Lens::Ranges, _) => {
            let key = frame.key.as_ref()?;
            let nodes: Vec<_> = key.replicas.iter().map(|it| it.node).collect();
            Sentence::new(
                text!(
                    "The key \u{201c}{key}\u{201d} has a place on the circle.",
                    key = short(&key.key)
                ),
                text!(
                    "Clockwise from there, {nodes} keep its copies.",
                    nodes = format::first_few(&nodes, 5)
                ),
            )
        }
        (lens, _) => Sentence::new(format!("{}.", lens.words()), ""),
    })
}

fn short(key: &str) -> String {
    shortened(&format::client_text(key), LETTERS_MAX)
}

fn versions(lineage: &Lineage) -> Option<Sentence> {
    let key = short(&lineage.key);
    match lineage.current.len() {
        0 => None,
        1 => Some(Sentence::new(
            text!("\u{201c}{key}\u{201d} has one newest version."),
            text!("An arrow leads from a version to a write whose client had seen it."),
        )),
        number => Some(Sentence::new(
            text!("\u{201c}{key}\u{201d} has {number} versions, and none replaces another."),
            text!("The store keeps them side by side until a write replaces them."),
        )),
    }
}

fn trees(shown: Option<&ExchangeFrame>) -> Sentence {
    let detail = text!("Where two hashes are equal, nobody looks further.");
    let Some(shown) = shown else {
        return Sentence::new(
            text!("Two copies can find what differs by comparing hashes."),
            detail,
        );
    };
    let [a, b] = shown.ends;
    let point = match shown.keys.len() as u64 {
        0 => text!("{a} and {b}: no key is known to differ."),
        keys => count!(keys, "{a} and {b}: # key differs.", "{a} and {b}: # keys differ."),
    };
    Sentence::new(point, detail)
}

/// Describes the predicted curve, once it is there and unless something contradicts it.
fn staleness(state: &State) -> Option<Sentence> {
    let promise = &state.snapshot.frame.promise;
    if promise.strength() != Strength::Absent {
        return Some(Sentence::new(promise.plain_words(), ""));
    }
    let forecast = state.predictions.row(state.snapshot.frame.quorum)?;
    let old = 1.0 - forecast.fresh.first()?.1.value;
    let settled = forecast.t_visibility_ms.first()?;
    Some(Sentence::new(
        text!(
            "Right after a write, {share} of the reads are predicted to miss it.",
            share = format::percent((old * 1e3).round() / 1e3)
        ),
        text!(
            "After {time}, {share} see it.",
            time = format::length_ms(settled.value_ms),
            share = format::percent(settled.quantile)
        ),
    ))
}
