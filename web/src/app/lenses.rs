//! The lenses other than the ring. Each renders nothing until a snapshot has its frame.

use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::layout::Presentation;
use ringside_viewer::{LensFrame, Part, View};
use yew::prelude::*;

use super::part;
use crate::components::advisor::AdvisorView;
use crate::components::compare::CompareLens;
use crate::components::diagram::DiagramLens;
use crate::components::gossip::GossipLens;
use crate::components::merkle::MerkleLens;
use crate::components::ranges::RangesLens;
use crate::components::twins::TwinsLens;
use crate::components::versions::VersionsLens;
use crate::graphics::ranges::LetterSize;
use crate::runtime::Runtime;

pub(super) fn diagram(_: &Runtime, view: &View) -> Html {
    html! {
        if let LensFrame::Diagram(state, frame) = &view.snapshot.lens {
            <DiagramLens frame={frame.clone()} state={*state} hidden={view.layout.hidden} explains={view.time.why.is_some()} />
        }
    }
}

pub(super) fn versions(_: &Runtime, view: &View) -> Html {
    html! {
        if let LensFrame::Versions(state, lineage) = &view.snapshot.lens {
            <VersionsLens lineage={lineage.clone()} state={state.clone()} through={view.form.chosen_through}
                playing={view.playing} />
        }
    }
}

pub(super) fn merkle(_: &Runtime, view: &View) -> Html {
    html! {
        if let LensFrame::Merkle(state, frame) = &view.snapshot.lens {
            <MerkleLens frame={frame.clone()} state={*state} />
        }
    }
}

pub(super) fn gossip(_: &Runtime, view: &View) -> Html {
    html! {
        if let LensFrame::Gossip(state, frame) = &view.snapshot.lens {
            <GossipLens frame={frame.clone()} state={*state} theme={view.layout.theme} playing={view.playing} />
        }
    }
}

pub(super) fn twins(_: &Runtime, view: &View) -> Html {
    let snapshot = &view.snapshot;
    html! {
        if let LensFrame::Twins(twins) = &snapshot.lens {
            <TwinsLens twins={twins.clone()} runs={snapshot.position.runs.clone()} shown={snapshot.position.shown}
                sli={twins.sli} dial={snapshot.dial.clone()} theme={view.layout.theme} playing={view.playing} />
        }
    }
}

pub(super) fn ranges(_: &Runtime, view: &View) -> Html {
    let letters = if view.presentation == Presentation::Stage {
        LetterSize::Large
    } else {
        LetterSize::Usual
    };
    html! {
        if let LensFrame::Ranges(state, frame) = &view.snapshot.lens {
            <RangesLens snapshot={view.snapshot.clone()} ring={*state} picture={frame.clone()}
                chosen={view.selection.nodes.clone()} highlighted={view.selection.highlighted.clone()}
                hidden={view.layout.hidden} is_bare={view.presentation != Presentation::Window || view.is_taught()}
                {letters} is_still={view.embedding.is_some_and(|embedding| embedding != Embedding::Acting)} />
        }
    }
}

pub(super) fn compare(runtime: &Runtime, view: &View) -> Html {
    let snapshot = &view.snapshot;
    html! {
        <CompareLens readings={snapshot.readings.clone()} predictions={snapshot.predictions.clone()}
            quorum={snapshot.frame.quorum} proofs={snapshot.proofs.clone()}
            advisor={view.layout.is_advisor_open.then(|| part(runtime, view, Part::Advisor))} />
    }
}

pub(super) fn advisor(_: &Runtime, view: &View) -> Html {
    html! {
        if view.snapshot.advisor.is_some() {
            <AdvisorView snapshot={view.snapshot.clone()} theme={view.layout.theme} />
        }
    }
}
