//! The picture "All keys", with the controls over its bars and ranges.

use ringside_lab::timeline::{Among, CaseKind};
use ringside_lab::views::ring::all_keys::Reach;
use ringside_language::text;
use ringside_viewer::drawing::scene::CaseButton;
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::views::cases::CaseMessage;
use ringside_viewer::views::ring::all_keys::RangeWords;
use ringside_viewer::{SelectionMessage, ViewModel};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::picture::{Overlay, ring_view};
use crate::browser::styles;
use crate::runtime::Runtime;
use crate::views::picture::{DrawnScene, SceneSource};

const STYLES: &str = include_str!("../../../../static/styles/all-keys.css");

pub(crate) fn ring_with_all_keys(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(STYLES);
    let overlay = (model.embedding != Some(Embedding::ReadOnly)).then_some(controls as _);
    ring_view(runtime, model, SceneSource::ANY_VIEW, Html::default(), Overlay(overlay))
}

fn controls(runtime: &Runtime, drawn: &DrawnScene) -> Html {
    let button = |CaseButton { area, label, reason, message }: &CaseButton| {
        let title = reason.map_or_else(|| message.title(), str::to_owned);
        html! {
            <button key={label.clone()} type="button" class="over handle is-name" style={drawn.style_over(*area)}
                aria-label={label.clone()} {title} onclick={runtime.send_callback(message.clone())} />
        }
    };
    html! {
        <>
            { drawn.scene.band.as_ref().map(|(_, reach)| range_slider(runtime, reach)) }
            <div>{ for drawn.scene.case_buttons.iter().map(button) }</div>
        </>
    }
}

/// Renders the keyboard's way to the ranges, which can be thousands. The picture outlines the slider's range, and Enter
/// opens one of its failed requests.
fn range_slider(runtime: &Runtime, reach: &Reach) -> Html {
    let model = runtime.model();
    let index = model.selection.pointed_range.filter(|index| *index < reach.ranges.len());
    let index = index.unwrap_or_default();
    let Some(range) = reach.ranges.get(index) else { return Html::default() };
    let oninput = {
        let runtime = runtime.clone();
        move |event: InputEvent| {
            let value = event.target_unchecked_into::<HtmlInputElement>().value();
            runtime.send(SelectionMessage::PointAt(value.parse().ok()));
        }
    };
    let onkeydown = (!range.outages.is_empty()).then(|| {
        let runtime = runtime.clone();
        let among =
            Among::Phase { turns: Some([range.start, range.end]), sides: None, is_read: None };
        Callback::from(move |event: KeyboardEvent| {
            if event.key() == "Enter" {
                runtime.send(CaseMessage::Show(CaseKind::FailedRequest, among));
            }
        })
    });
    html! {
        <input type="range" class="visually-hidden" min="0" max={(reach.ranges.len() - 1).to_string()} value={index.to_string()}
            aria-label={text!("Range of the ring")} aria-valuetext={RangeWords::new(&model.snapshot).describe(range)}
            {oninput} {onkeydown} onfocus={runtime.send_callback(SelectionMessage::PointAt(Some(index)))}
            onblur={runtime.send_callback(SelectionMessage::PointAt(None))} />
    }
}
