//! The code of each part of the app, and the file that it is loaded from.

use ringside_viewer::features::advisor::Advisor;
use ringside_viewer::features::diagram::Diagram;
use ringside_viewer::features::example::Editor;
use ringside_viewer::features::explanations::Explanations;
use ringside_viewer::features::files::Files;
use ringside_viewer::features::find::Find;
use ringside_viewer::features::gossip::Gossip;
use ringside_viewer::features::hash_ring::HashRing;
use ringside_viewer::features::lessons::Lessons;
use ringside_viewer::features::merkle::Merkle;
use ringside_viewer::features::messages::Messages;
use ringside_viewer::features::navigation::Navigation;
use ringside_viewer::features::proofs::Proofs;
use ringside_viewer::features::readings::Readings;
use ringside_viewer::features::second_window::SecondWindow;
use ringside_viewer::features::staleness::Staleness;
use ringside_viewer::features::twins::Twins;
use ringside_viewer::features::url::UrlWriter;
use ringside_viewer::features::versions::Versions;
use ringside_viewer::state::layout::{Dialog, SidePanel};
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Feature, Part};

use super::{compare, dialogs, panels};
use crate::components::details::details_panel;
use crate::components::diagram::diagram_picture;
use crate::components::example::example_panel;
use crate::components::picture::scene_view;
use crate::components::staleness::{measurements_panel, staleness_view};
use crate::lazy::{Loading, lazy};
use crate::runtime::{Code, Render};

/// Loads the code of a part.
pub(crate) fn load(part: Part) -> Loading<Code> {
    match part {
        Part::Url => lazy!(input: Code = feature::<UrlWriter>()),
        Part::Overlays => lazy!(input: Code = components(dialogs::overlays)),
        Part::Readings => lazy!(input: Code = feature::<Readings>()),
        Part::Proofs => lazy!(input: Code = both::<Proofs>(panels::proof)),
        Part::Navigation => lazy!(navigation: Code = feature::<Navigation>()),
        Part::SecondWindow => lazy!(navigation: Code = feature::<SecondWindow>()),
        Part::Staleness => lazy!(staleness: Code = feature::<Staleness>()),
        Part::Lessons => lazy!(lessons: Code = both::<Lessons>(panels::lesson)),
        Part::Advisor => lazy!(staleness: Code = both::<Advisor>(compare::advisor)),
        Part::Diagram => lazy!(details: Code = both::<Diagram>(diagram_picture)),
        Part::Example => lazy!(example: Code = both::<Editor>(example_panel)),
        Part::Files => lazy!(example: Code = feature::<Files>()),
        Part::Dialog(Dialog::Runs) => lazy!(lessons: Code = components(dialogs::runs)),
        Part::Dialog(Dialog::Find) => lazy!(panels: Code = both::<Find>(dialogs::find)),
        Part::Dialog(Dialog::Help) => lazy!(input: Code = components(dialogs::help)),
        Part::Panel(panel) => load_panel(panel),
        Part::View(view) => load_view(view),
    }
}

/// The small panels share a file, in which they compress better.
fn load_panel(panel: SidePanel) -> Loading<Code> {
    match panel {
        SidePanel::Request => lazy!(panels: Code = components(panels::request)),
        SidePanel::Operation => lazy!(operation: Code = both::<Explanations>(panels::operation)),
        SidePanel::Guarantees => lazy!(panels: Code = components(panels::guarantees)),
        SidePanel::Slos => lazy!(panels: Code = components(panels::slos)),
        SidePanel::Measurements => lazy!(staleness: Code = components(measurements_panel)),
        SidePanel::Details => lazy!(details: Code = components(details_panel)),
        SidePanel::Log => lazy!(panels: Code = components(panels::log)),
        SidePanel::Faults => lazy!(panels: Code = components(panels::faults)),
        SidePanel::Workload => lazy!(panels: Code = components(panels::workload)),
        SidePanel::Network => lazy!(panels: Code = components(panels::network)),
        SidePanel::Mechanisms => lazy!(panels: Code = components(panels::mechanisms)),
        SidePanel::Time => lazy!(panels: Code = components(panels::time)),
        SidePanel::Run => lazy!(run: Code = components(panels::run)),
        SidePanel::Checklist => lazy!(panels: Code = components(panels::checklist)),
    }
}

/// The views that are a scene share most of their code, and so a file.
fn load_view(view: ViewKind) -> Loading<Code> {
    match view {
        ViewKind::Ring => unreachable!("the ring is a part of the first screen"),
        ViewKind::Messages => lazy!(views: Code = both::<Messages>(scene_view)),
        ViewKind::Versions => lazy!(views: Code = both::<Versions>(scene_view)),
        ViewKind::Merkle => lazy!(views: Code = both::<Merkle>(scene_view)),
        ViewKind::Gossip => lazy!(views: Code = both::<Gossip>(scene_view)),
        ViewKind::Twins => lazy!(views: Code = both::<Twins>(scene_view)),
        ViewKind::HashRing => lazy!(views: Code = both::<HashRing>(scene_view)),
        ViewKind::Staleness => lazy!(staleness: Code = components(staleness_view)),
        ViewKind::Compare => lazy!(staleness: Code = components(compare::compare)),
    }
}

fn feature<F: Feature + Default>() -> Code {
    Code { feature: Some(Box::new(F::default())), render: None }
}

fn components(render: Render) -> Code {
    Code { feature: None, render: Some(render) }
}

fn both<F: Feature + Default>(render: Render) -> Code {
    Code { render: Some(render), ..feature::<F>() }
}
