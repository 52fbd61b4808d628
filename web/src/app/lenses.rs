//! The lenses, except the ring.

use crate::components::widgets::draw;
use yew::prelude::*;

use super::{ADVISOR_VIEW, awaited};
use crate::components::diagram::DiagramLens;
use crate::components::gossip::GossipLens;
use crate::components::merkle::MerkleLens;
use crate::components::staleness::StalenessLens;
use crate::components::twins::TwinsLens;
use crate::components::versions::VersionsLens;
use crate::parts::Part;
use crate::state::State;
use crate::state::lens::{Lens, LensFrame};

/// Renders the open lens; nothing for the ring.
pub(super) fn open_lens(state: &State) -> Html {
    let snapshot = &state.snapshot;
    match state.lens {
        Lens::Ring => Html::default(),
        Lens::Diagram => draw!(DiagramLens {
            frame: snapshot.lens.diagram().unwrap_or_default(),
            state: state.diagram,
            hidden: state.hidden,
            explains: state.time.why.is_some()
        }),
        Lens::Versions => {
            let lineage = snapshot.lens.lineage();
            draw!(VersionsLens {
                lineage,
                state: state.versions.clone(),
                through: state.through,
                playing: state.playing
            })
        }
        Lens::Merkle => draw!(MerkleLens { frame: snapshot.lens.merkle(), state: state.merkle }),
        Lens::Gossip => draw!(GossipLens {
            frame: snapshot.lens.gossip(),
            state: state.gossip,
            theme: state.theme,
            playing: state.playing
        }),
        Lens::Twins => twins(state),
        Lens::Staleness => draw!(StalenessLens {
            readings: snapshot.readings.clone(),
            predictions: state.predictions.clone(),
            quorum: snapshot.frame.quorum,
            nodes: snapshot.dial.members().len(),
            read_out_ms: state.read_out_ms,
            theme: state.theme,
            playing: state.playing,
            advisor: state.advisor.is_open.then(|| advisor(state))
        }),
    }
}

/// Renders the advisor, once it is loaded.
fn advisor(state: &State) -> Html {
    ADVISOR_VIEW.get().map_or_else(|| awaited(state, Part::Advisor), |draw| draw(state))
}

/// Renders the twins lens; nothing before its first frame.
fn twins(state: &State) -> Html {
    let snapshot = &state.snapshot;
    let LensFrame::Twins(twins) = &snapshot.lens else { return Html::default() };
    draw!(TwinsLens {
        twins: twins.clone(),
        runs: snapshot.position.runs.clone(),
        shown: snapshot.position.shown,
        sli: state.twins.sli,
        dial: snapshot.dial.clone(),
        theme: state.theme,
        playing: state.playing
    })
}
