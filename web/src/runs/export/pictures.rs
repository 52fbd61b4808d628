//! Pictures of the open view and of its charts.

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_lab::views::ring::Caption;
use ringside_language::text;
use ringside_viewer::ViewModel;
use ringside_viewer::guide::ShownCaption;
use ringside_viewer::state::notice::Notice;
use ringside_viewer::state::view::ViewKind;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::Element;
use yew::prelude::*;

use crate::browser::files;
use crate::graphics::svg::{self, PictureTexts};
use crate::runtime::{Runtime, use_runtime};
use crate::shell::VIEW_BODY;
use crate::widgets::{Choice, Select};

const SVG_TYPE: &str = "image/svg+xml";

/// The props of `PictureExport`.
#[derive(PartialEq, Properties)]
pub(super) struct PictureExportProps {
    /// The scenario of the shown run.
    pub(super) scenario: Rc<Scenario>,
    /// The open view.
    pub(super) view: ViewKind,
}

/// A selector for the view or one of its charts, and one export button per format.
#[component]
pub(super) fn PictureExport(props: &PictureExportProps) -> Html {
    let PictureExportProps { scenario, view } = props;
    let runtime = use_runtime();
    let chosen = use_state(String::new);
    let shown = shown(*view);
    let index = shown.iter().position(|subject| subject.name == *chosen).unwrap_or_default();
    let choices =
        shown.iter().map(|subject| Choice::new(subject.name.clone(), subject.title.clone()));
    let choices: Vec<Choice> = choices.collect();
    let Some(Subject { name, element, .. }) = shown.get(index).cloned() else {
        return Html::default();
    };
    let on_choose = {
        let chosen = chosen.clone();
        Callback::from(move |name: String| chosen.set(name))
    };
    let save = |as_png: bool| {
        let runtime = runtime.clone();
        let scenario = scenario.clone();
        let name = name.clone();
        let element = element.clone();
        Callback::from(move |_: MouseEvent| {
            let slug = name
                .to_lowercase()
                .replace(|character: char| !character.is_ascii_alphanumeric(), "-");
            let file = |ending: &str| files::name(&scenario, &format!("-{slug}.{ending}"));
            save_picture(
                runtime.clone(),
                &element,
                as_png,
                file(if as_png { "png" } else { "svg" }),
            );
        })
    };
    html! {
        <div class="export-row">
            <Select label={text!("Picture of")} {choices} value={name.clone()} {on_choose} />
            <button type="button" onclick={save(true)}>{ text!("Save as PNG") }</button>
            <button type="button" onclick={save(false)}>{ text!("Save as SVG") }</button>
        </div>
    }
}

/// Returns the picture of the open view, without its buttons.
fn main_subject(view: ViewKind) -> Option<Subject> {
    shown(view).into_iter().take(2).last()
}

/// Whether the screen has a picture that can be saved.
pub(crate) fn has_picture(model: &ViewModel) -> bool {
    main_subject(model.layout.view()).is_some()
}

/// Saves the picture of the open view as an SVG file.
pub(crate) fn save_view(runtime: &Runtime) {
    let model = runtime.model();
    if let Some(subject) = main_subject(model.layout.view()) {
        let name = files::name(&model.scenario, ".svg");
        let saved = files::save_text(&name, SVG_TYPE, &export(runtime, &subject.element));
        notify_of_picture(runtime, &name, saved);
    }
}

/// Begins to save the picture of the open view as a PNG file, and returns the file's name. Only a failure gets a notice.
pub(crate) fn save_view_as_png(runtime: &Runtime) -> Option<String> {
    let model = runtime.model();
    let name = files::name(&model.scenario, ".png");
    let svg = export(runtime, &main_subject(model.layout.view())?.element);
    let runtime = runtime.clone();
    let file = name.clone();
    spawn_local(async move {
        if !save_png(&svg, &file).await {
            notify_of_picture(&runtime, &file, false);
        }
    });
    Some(name)
}

/// Returns the picture of the open view and the open panel as SVG documents, without any caption.
pub(crate) fn pictures_for_handout(runtime: &Runtime) -> Vec<String> {
    let model = runtime.model();
    let view =
        main_subject(model.layout.view()).map(|subject| svg::export_cropped(&subject.element));
    let panel =
        gloo::utils::document().query_selector(".side-panel:not(.lesson-card)").ok().flatten();
    let panel = panel.filter(|_| model.snapshot.example.is_none());
    view.into_iter()
        .chain(panel.map(|panel| svg::export_svg(&panel, &PictureTexts::default())))
        .collect()
}

fn export(runtime: &Runtime, element: &Element) -> String {
    svg::export_svg(element, &picture_texts(&runtime.model()))
}

async fn save_png(svg: &str, name: &str) -> bool {
    svg::svg_to_png(svg).await.is_some_and(|blob| files::save(name, &blob))
}

fn notify_of_picture(runtime: &Runtime, name: &str, saved: bool) {
    runtime.send(if saved {
        Notice::info(text!("Saved {name}."))
    } else {
        Notice::refused(text!("The browser can’t make this picture."))
    });
}

fn save_picture(runtime: Runtime, element: &Element, as_png: bool, name: String) {
    let svg = export(&runtime, element);
    spawn_local(async move {
        let saved = if as_png {
            save_png(&svg, &name).await
        } else {
            files::save_text(&name, SVG_TYPE, &svg)
        };
        notify_of_picture(&runtime, &name, saved);
    });
}

/// Returns the caption that is on the screen, and N, R and W with the rule that the side column states.
fn picture_texts(model: &ViewModel) -> PictureTexts {
    let snapshot = &model.snapshot;
    let Caption { headline, detail } = match &model.caption {
        _ if let Some(table) = snapshot.puzzle.as_ref().and_then(|puzzle| puzzle.table()) => {
            table.caption.clone()
        }
        ShownCaption::Picture(caption) => caption.clone(),
        other => Caption::new(other.to_string(), ""),
    };
    let rule = model.overlap_rule().filter(|_| model.stage.has_quorum_panel);
    let rule = rule.map_or_default(|rule| format!(". {}", rule.describe()));
    PictureTexts { headline, detail, settings: snapshot.describe_quorum() + &rule }
}

/// An element of which there can be a picture.
#[derive(Clone)]
struct Subject {
    /// Its name, which the file gets as well.
    name: String,
    /// The name shown in the selector.
    title: String,
    element: Element,
}

/// Lists the elements that can be exported as a picture: the whole view, its picture alone, and each of its charts.
fn shown(view: ViewKind) -> Vec<Subject> {
    let document = gloo::utils::document();
    let find = |selector: &str| document.query_selector(selector).ok().flatten();
    let room = find(&format!("#{VIEW_BODY} .ring .scene")).filter(|_| view == ViewKind::Ring);
    let whole = room.or_else(|| find(&format!("#{VIEW_BODY}, .puzzle .board")));
    let whole = whole.map(|element| Subject {
        name: view.name().to_owned(),
        title: view.title().to_owned(),
        element,
    });
    let alone = find(&format!(
        "#{VIEW_BODY} :is(.view-frame > .scene > svg, #{VIEW_BODY} > .scene > svg, .nodes, .live)"
    ))
    .map(|element| Subject {
        name: format!("{} picture", view.name()),
        title: text!("The picture alone").to_owned(),
        element,
    });
    let figures = document.query_selector_all("main figure.chart").ok();
    let figures = figures.iter().flat_map(|list| {
        (0..list.length()).filter_map(|index| list.item(index)?.dyn_into::<Element>().ok())
    });
    let titled = figures.filter_map(|element| {
        let title = element.query_selector("h3").ok().flatten()?.text_content()?;
        let name = format!("Chart: {title}");
        Some(Subject { name, title: text!("Chart: {title}"), element })
    });
    whole.into_iter().chain(alone).chain(titled).collect()
}
