//! The code of each chunk of the app, and the file that it is loaded from.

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
use ringside_viewer::{Chunk, Feature, LoadedFeature};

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
use crate::runtime::{ChunkCode, Render};
use crate::shell::stage::stage_bar;
use crate::views::compare::compare_view;
use crate::views::ring::{moving_ring, ring_with_all_keys, ring_with_ranges};
use crate::views::staleness::{measurements_panel, staleness_view};
use crate::views::{details_panel, scene_view};
use crate::widgets::group_pickers;

/// Loads the code of a chunk.
pub(crate) fn load(chunk: Chunk) -> Loading<ChunkCode> {
    match chunk {
        Chunk::Url => lazy!(input: ChunkCode = feature::<UrlWriter>()),
        Chunk::Overlays => lazy!(input: ChunkCode = components(dialogs::overlays)),
        Chunk::RingMotion => lazy!(input: ChunkCode = both::<Takeovers>(moving_ring)),
        Chunk::Readings => lazy!(input: ChunkCode = feature::<Readings>()),
        Chunk::ModelCheckingResults => lazy!(input: ChunkCode = feature::<Proofs>()),
        Chunk::Navigation => lazy!(navigation: ChunkCode = feature::<Navigation>()),
        Chunk::Stage => lazy!(share: ChunkCode = components(stage_bar)),
        Chunk::SecondWindow => lazy!(share: ChunkCode = components(second_window)),
        Chunk::Inspector => lazy!(operation: ChunkCode = both::<Inspector>(message_card)),
        Chunk::GroupPickers => lazy!(operation: ChunkCode = components(group_pickers)),
        Chunk::Share => lazy!(share: ChunkCode = both::<Share>(share_menu)),
        Chunk::Host => lazy!(navigation: ChunkCode = both::<Host>(host_listeners)),
        Chunk::Staleness => lazy!(staleness: ChunkCode = feature::<Staleness>()),
        Chunk::Lessons => lazy!(lessons: ChunkCode = both::<Lessons>(panels::lesson)),
        Chunk::Incident => lazy!(staleness: ChunkCode = components(incident_screen)),
        Chunk::LessonCaption => lazy!(lessons: ChunkCode = components(lesson_caption)),
        Chunk::Illustration => lazy!(views: ChunkCode = components(illustration)),
        Chunk::Cases => lazy!(views: ChunkCode = feature::<Cases>()),
        Chunk::Ranges => lazy!(views: ChunkCode = both::<Ranges>(ring_with_ranges)),
        Chunk::AllKeys => lazy!(views: ChunkCode = both::<AllKeys>(ring_with_all_keys)),
        Chunk::Example => lazy!(example: ChunkCode = both::<Editor>(example_panel)),
        Chunk::Puzzles => lazy!(lessons: ChunkCode = both::<Puzzles>(puzzles_screen)),
        Chunk::Teach => lazy!(teach: ChunkCode = both::<Teach>(teach_screen)),
        Chunk::Lecture => lazy!(lecture: ChunkCode = both::<Lectures>(lecture_surroundings)),
        Chunk::LectureCaption => lazy!(lecture: ChunkCode = components(lecture_caption)),
        Chunk::LectureSlide => lazy!(lecture: ChunkCode = components(lecture_slide)),
        Chunk::Files => lazy!(example: ChunkCode = feature::<Files>()),
        Chunk::Dialog(Dialog::Runs) => lazy!(lessons: ChunkCode = components(dialogs::runs)),
        Chunk::Dialog(Dialog::Find) => lazy!(panels: ChunkCode = both::<Find>(dialogs::find)),
        Chunk::Dialog(Dialog::Help) => lazy!(panels: ChunkCode = components(dialogs::help)),
        Chunk::Dialog(Dialog::Editor) => lazy!(run: ChunkCode = components(dialogs::editor)),
        Chunk::Dialog(Dialog::Export) => lazy!(run: ChunkCode = components(export_dialog)),
        Chunk::Panel(panel) => load_panel(panel),
        Chunk::View(view) => load_view(view),
    }
}

/// The small panels share a file, in which they compress better.
fn load_panel(panel: SidePanel) -> Loading<ChunkCode> {
    match panel {
        SidePanel::Request => lazy!(panels: ChunkCode = components(panels::request)),
        SidePanel::Why => {
            lazy!(operation: ChunkCode = both::<Explanations>(panels::why))
        }
        SidePanel::Guarantees => lazy!(panels: ChunkCode = components(panels::guarantees)),
        SidePanel::Overlap => lazy!(panels: ChunkCode = components(panels::overlap)),
        SidePanel::Measurements => lazy!(staleness: ChunkCode = components(measurements_panel)),
        SidePanel::Details => lazy!(panels: ChunkCode = components(details_panel)),
        SidePanel::Log => lazy!(panels: ChunkCode = components(panels::log)),
        SidePanel::Node => lazy!(operation: ChunkCode = components(node_panel)),
        SidePanel::Settings => lazy!(panels: ChunkCode = both::<Settings>(settings_panel)),
        SidePanel::Script => lazy!(example: ChunkCode = components(script_panel)),
        SidePanel::Run => lazy!(run: ChunkCode = components(panels::run)),
    }
}

/// The views that are a scene share most of their code, and so a file.
fn load_view(view: ViewKind) -> Loading<ChunkCode> {
    match view {
        ViewKind::Ring => unreachable!("the ring is on the first screen"),
        ViewKind::Messages => lazy!(views: ChunkCode = both::<Messages>(scene_view)),
        ViewKind::Versions => lazy!(views: ChunkCode = both::<Versions>(scene_view)),
        ViewKind::Merkle => lazy!(views: ChunkCode = both::<Merkle>(scene_view)),
        ViewKind::Gossip => lazy!(views: ChunkCode = both::<Gossip>(scene_view)),
        ViewKind::Twins => lazy!(views: ChunkCode = both::<Twins>(scene_view)),
        ViewKind::Staleness => lazy!(staleness: ChunkCode = components(staleness_view)),
        ViewKind::Compare => lazy!(staleness: ChunkCode = both::<Compare>(compare_view)),
    }
}

fn feature<F: Feature + Default>() -> ChunkCode {
    ChunkCode { feature: Some(LoadedFeature::new::<F>()), render: None }
}

fn components(render: Render) -> ChunkCode {
    ChunkCode { feature: None, render: Some(render) }
}

fn both<F: Feature + Default>(render: Render) -> ChunkCode {
    ChunkCode { render: Some(render), ..feature::<F>() }
}
