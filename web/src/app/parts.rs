//! The code of each part of the app, and the file that it is loaded from.

use ringside_viewer::modes::example::Editor;
use ringside_viewer::modes::lecture::Lectures;
use ringside_viewer::modes::lesson::Lessons;
use ringside_viewer::modes::puzzle::Puzzles;
use ringside_viewer::modes::teach::Teach;
use ringside_viewer::panels::find::Find;
use ringside_viewer::panels::guarantees::Proofs;
use ringside_viewer::panels::inspector::Inspector;
use ringside_viewer::panels::readings::Readings;
use ringside_viewer::panels::settings::Settings;
use ringside_viewer::panels::why::Explanations;
use ringside_viewer::runs::files::Files;
use ringside_viewer::runs::host::Host;
use ringside_viewer::runs::navigation::Navigation;
use ringside_viewer::runs::share::Share;
use ringside_viewer::runs::url::UrlWriter;
use ringside_viewer::state::layout::{Dialog, SidePanel};
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::cases::Cases;
use ringside_viewer::views::compare::Compare;
use ringside_viewer::views::gossip::Gossip;
use ringside_viewer::views::merkle::Merkle;
use ringside_viewer::views::messages::Messages;
use ringside_viewer::views::ring::all_keys::AllKeys;
use ringside_viewer::views::ring::ranges::Ranges;
use ringside_viewer::views::ring::takeover::Takeovers;
use ringside_viewer::views::staleness::Staleness;
use ringside_viewer::views::twins::Twins;
use ringside_viewer::views::versions::Versions;
use ringside_viewer::{Feature, LoadedFeature, Part};

use super::{dialogs, panels};
use crate::lazy::{Loading, lazy};
use crate::modes::example::{example_panel, script_panel};
use crate::modes::incident::incident_screen;
use crate::modes::lecture::{lecture_caption, lecture_slide, lecture_surroundings};
use crate::modes::lesson::{illustration, lesson_caption};
use crate::modes::puzzle::puzzles_screen;
use crate::modes::teach::teach_screen;
use crate::panels::inspector::{message_card, node_panel};
use crate::panels::settings::settings_panel;
use crate::runs::export::export_dialog;
use crate::runs::host::host_listeners;
use crate::runs::second_window::second_window;
use crate::runs::share::share_menu;
use crate::runtime::{PartCode, Render};
use crate::shell::stage::stage_bar;
use crate::views::compare::compare_view;
use crate::views::ring::{moving_ring, ring_with_all_keys, ring_with_ranges};
use crate::views::staleness::{measurements_panel, staleness_view};
use crate::views::{details_panel, scene_view};
use crate::widgets::group_pickers;

/// Loads the code of a part.
pub(crate) fn load(part: Part) -> Loading<PartCode> {
    match part {
        Part::Url => lazy!(input: PartCode = feature::<UrlWriter>()),
        Part::Overlays => lazy!(input: PartCode = components(dialogs::overlays)),
        Part::RingMotion => lazy!(input: PartCode = both::<Takeovers>(moving_ring)),
        Part::Readings => lazy!(input: PartCode = feature::<Readings>()),
        Part::ModelCheckingResults => lazy!(input: PartCode = feature::<Proofs>()),
        Part::Navigation => lazy!(navigation: PartCode = feature::<Navigation>()),
        Part::Stage => lazy!(share: PartCode = components(stage_bar)),
        Part::SecondWindow => lazy!(share: PartCode = components(second_window)),
        Part::Inspector => lazy!(operation: PartCode = both::<Inspector>(message_card)),
        Part::GroupPickers => lazy!(operation: PartCode = components(group_pickers)),
        Part::Share => lazy!(share: PartCode = both::<Share>(share_menu)),
        Part::Host => lazy!(navigation: PartCode = both::<Host>(host_listeners)),
        Part::Staleness => lazy!(staleness: PartCode = feature::<Staleness>()),
        Part::Lessons => lazy!(lessons: PartCode = both::<Lessons>(panels::lesson)),
        Part::Incident => lazy!(staleness: PartCode = components(incident_screen)),
        Part::LessonCaption => lazy!(lessons: PartCode = components(lesson_caption)),
        Part::Illustration => lazy!(views: PartCode = components(illustration)),
        Part::Cases => lazy!(views: PartCode = feature::<Cases>()),
        Part::Ranges => lazy!(views: PartCode = both::<Ranges>(ring_with_ranges)),
        Part::AllKeys => lazy!(views: PartCode = both::<AllKeys>(ring_with_all_keys)),
        Part::Example => lazy!(example: PartCode = both::<Editor>(example_panel)),
        Part::Puzzles => lazy!(lessons: PartCode = both::<Puzzles>(puzzles_screen)),
        Part::Teach => lazy!(teach: PartCode = both::<Teach>(teach_screen)),
        Part::Lecture => lazy!(lecture: PartCode = both::<Lectures>(lecture_surroundings)),
        Part::LectureCaption => lazy!(lecture: PartCode = components(lecture_caption)),
        Part::LectureSlide => lazy!(lecture: PartCode = components(lecture_slide)),
        Part::Files => lazy!(example: PartCode = feature::<Files>()),
        Part::Dialog(Dialog::Runs) => lazy!(lessons: PartCode = components(dialogs::runs)),
        Part::Dialog(Dialog::Find) => lazy!(panels: PartCode = both::<Find>(dialogs::find)),
        Part::Dialog(Dialog::Help) => lazy!(panels: PartCode = components(dialogs::help)),
        Part::Dialog(Dialog::Editor) => lazy!(run: PartCode = components(dialogs::editor)),
        Part::Dialog(Dialog::Export) => lazy!(run: PartCode = components(export_dialog)),
        Part::Panel(panel) => load_panel(panel),
        Part::View(view) => load_view(view),
    }
}

/// The small panels share a file, in which they compress better.
fn load_panel(panel: SidePanel) -> Loading<PartCode> {
    match panel {
        SidePanel::Request => lazy!(panels: PartCode = components(panels::request)),
        SidePanel::Why => {
            lazy!(operation: PartCode = both::<Explanations>(panels::why))
        }
        SidePanel::Guarantees => lazy!(panels: PartCode = components(panels::guarantees)),
        SidePanel::Overlap => lazy!(panels: PartCode = components(panels::overlap)),
        SidePanel::Measurements => lazy!(staleness: PartCode = components(measurements_panel)),
        SidePanel::Details => lazy!(panels: PartCode = components(details_panel)),
        SidePanel::Log => lazy!(panels: PartCode = components(panels::log)),
        SidePanel::Node => lazy!(operation: PartCode = components(node_panel)),
        SidePanel::Settings => lazy!(panels: PartCode = both::<Settings>(settings_panel)),
        SidePanel::Script => lazy!(example: PartCode = components(script_panel)),
        SidePanel::Run => lazy!(run: PartCode = components(panels::run)),
    }
}

/// The views that are a scene share most of their code, and so a file.
fn load_view(view: ViewKind) -> Loading<PartCode> {
    match view {
        ViewKind::Ring => unreachable!("the ring is a part of the first screen"),
        ViewKind::Messages => lazy!(views: PartCode = both::<Messages>(scene_view)),
        ViewKind::Versions => lazy!(views: PartCode = both::<Versions>(scene_view)),
        ViewKind::Merkle => lazy!(views: PartCode = both::<Merkle>(scene_view)),
        ViewKind::Gossip => lazy!(views: PartCode = both::<Gossip>(scene_view)),
        ViewKind::Twins => lazy!(views: PartCode = both::<Twins>(scene_view)),
        ViewKind::Staleness => lazy!(staleness: PartCode = components(staleness_view)),
        ViewKind::Compare => lazy!(staleness: PartCode = both::<Compare>(compare_view)),
    }
}

fn feature<F: Feature + Default>() -> PartCode {
    PartCode { feature: Some(LoadedFeature::new::<F>()), render: None }
}

fn components(render: Render) -> PartCode {
    PartCode { feature: None, render: Some(render) }
}

fn both<F: Feature + Default>(render: Render) -> PartCode {
    PartCode { render: Some(render), ..feature::<F>() }
}
