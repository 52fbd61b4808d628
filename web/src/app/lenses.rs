//! The lenses, except the ring.

use ringside_lab::orders::Setting;
use yew::prelude::*;

use super::{ADVISOR_VIEW, CONTROL_VIEWS, awaited};
use crate::components::compare::CompareLens;
use crate::components::diagram::DiagramLens;
use crate::components::gossip::GossipLens;
use crate::components::merkle::MerkleLens;
use crate::components::ranges::RangesLens;
use crate::components::staleness::{StalenessLens, StalenessStrip};
use crate::components::twins::TwinsLens;
use crate::components::versions::VersionsLens;
use crate::engine::Engine;
use crate::graphics::ranges::LetterSize;
use crate::parts::Part;
use crate::state::layout::{Layout, SidePanel};
use crate::state::lens::{Lens, LensFrame};
use crate::state::{Action, State};
use ringside_viewer::state::compare::rows;
use ringside_viewer::state::embedding::Embedding;

/// Renders the open lens; nothing for the ring.
pub(super) fn open_lens(engine: &Engine, state: &State) -> Html {
    let snapshot = &state.snapshot;
    match state.lens {
        Lens::Ring => Html::default(),
        Lens::Diagram => html! {
            <DiagramLens frame={snapshot.lens.diagram().unwrap_or_default()} state={state.diagram}
                hidden={state.hidden} explains={state.time.why.is_some()} />
        },
        Lens::Versions => {
            let lineage = snapshot.lens.lineage();
            html! {
                <VersionsLens {lineage} state={state.versions.clone()} through={state.through}
                    playing={state.playing} />
            }
        }
        Lens::Merkle => html! {
            <MerkleLens frame={snapshot.lens.merkle()} state={state.merkle} />
        },
        Lens::Gossip => html! {
            <GossipLens frame={snapshot.lens.gossip()} state={state.gossip} theme={state.theme}
                playing={state.playing} />
        },
        Lens::Twins => twins(state),
        Lens::Staleness => staleness(engine, state),
        Lens::Compare => html! {
            <CompareLens readings={snapshot.readings.clone()} predictions={state.predictions.clone()}
                quorum={snapshot.frame.quorum}
                settings={rows(snapshot.frame.quorum).into_iter().map(|it| Setting::of_frame(&snapshot.frame, it).ok()).collect::<Vec<_>>()}
                advisor={state.advisor.is_open.then(|| advisor(state))} />
        },
        Lens::Ranges => html! {
            <RangesLens snapshot={snapshot.clone()} ring={state.ring} aim={state.aim()} chosen={state.chosen.clone()}
                highlighted={state.time.highlighted.clone()} hidden={state.hidden}
                is_bare={state.layout() != Layout::Window || state.is_taught()}
                letters={if state.layout() == Layout::Stage { LetterSize::Large } else { LetterSize::Usual }}
                is_still={state.embedding.is_some_and(|it| it != Embedding::Acting)} />
        },
    }
}

/// Renders the staleness lens below the strip of objectives.
fn staleness(engine: &Engine, state: &State) -> Html {
    let snapshot = &state.snapshot;
    html! {
        <StalenessLens readings={snapshot.readings.clone()} predictions={state.predictions.clone()}
            quorum={snapshot.frame.quorum} read_out_ms={state.read_out_ms} theme={state.theme} playing={state.playing}>
            if state.embedding.is_none() && CONTROL_VIEWS.get().is_none() {
                { awaited(state, Part::Controls) }
            } else if state.embedding.is_none() {
                <StalenessStrip board={snapshot.board.clone()} verdict={state.verdict()}>
                    <button type="button" class="link" onclick={engine.sends(Action::ShowPanel(Some(SidePanel::Objectives)))}>
                        { SidePanel::Objectives.title() }
                    </button>
                </StalenessStrip>
            }
        </StalenessLens>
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
    html! {
        <TwinsLens twins={twins.clone()} runs={snapshot.position.runs.clone()} shown={snapshot.position.shown}
            sli={state.twins.sli} dial={snapshot.dial.clone()} theme={state.theme} playing={state.playing} />
    }
}
