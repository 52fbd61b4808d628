//! The frame of the panel beside the picture.

use ringside_lab::story::Picture;
use ringside_language::text;
use ringside_viewer::state::layout::{Layout, SidePanel};
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Chunk, LayoutMessage};
use yew::prelude::*;

use crate::runtime::use_runtime;
use crate::widgets::{Icon, icon, read_more, reveal, use_focus_inside};

/// The panel that is open, and its contents.
#[derive(PartialEq, Properties)]
pub(crate) struct PanelFrameProps {
    pub(crate) panel: SidePanel,
    pub(crate) children: Html,
}

/// A card that scrolls. It takes the focus when it opens, and its cross or Escape closes it.
#[component]
pub(crate) fn PanelFrame(PanelFrameProps { panel, children }: &PanelFrameProps) -> Html {
    let runtime = use_runtime();
    // The panel of each node is a subject of its own.
    let node = runtime.model().selection.inspected.map_or(0, |node| u64::from(node.0));
    let close = runtime.send_callback(LayoutMessage::ShowPanel(None));
    let (frame, onkeydown) = use_focus_inside(node << 8 | *panel as u64, close.clone());
    // On a phone, the panel lies below the picture. Their heights are known only once their code has loaded.
    let model = runtime.model();
    let are_ready =
        [Chunk::Panel(*panel), Chunk::View(model.layout.view())].map(|part| model.is_ready(part));
    use_effect_with((frame.clone(), *panel, node, are_ready), |(frame, ..)| reveal(frame.cast()));
    html! {
        <div ref={frame} class="card side-panel" role="group" aria-label={panel.title()} tabindex="-1" {onkeydown}>
            <button type="button" class="icon-button panel-close" aria-label={text!("Close the panel")}
                title={text!("Close")} onclick={close.reform(|_| ())}>{ icon(Icon::Close) }</button>
            { children.clone() }
            { manual_page(*panel, &model.layout).and_then(read_more) }
        </div>
    }
}

fn manual_page(panel: SidePanel, layout: &Layout) -> Option<&'static str> {
    Some(match panel {
        SidePanel::Guarantees => "guarantees.html",
        SidePanel::Details | SidePanel::Measurements => match layout.view() {
            ViewKind::Ring => "store/ring.html",
            ViewKind::Messages => "store/quorums.html",
            ViewKind::Versions => "store/vector-clocks.html",
            ViewKind::Merkle => "store/merkle-trees.html",
            ViewKind::Gossip => "store/gossip.html",
            ViewKind::Staleness if layout.chart() == Picture::Slos => "monitoring.html",
            ViewKind::Staleness => "store/staleness.html",
            ViewKind::Compare => "choosing-quorums.html",
            ViewKind::Twins => "web-app.html#views",
        },
        _ => return None,
    })
}
