//! The frame of the panel beside the picture.

use ringside_language::text;
use ringside_viewer::LayoutMessage;
use ringside_viewer::state::layout::SidePanel;
use yew::prelude::*;

use crate::components::widgets::{Picture, icon, use_focus_inside};
use crate::runtime::use_runtime;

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
    html! {
        <div ref={frame} class="card side-panel" role="group" aria-label={panel.title()} tabindex="-1" {onkeydown}>
            <button type="button" class="icon-button panel-close" aria-label={text!("Close the panel")}
                title={text!("Close")} onclick={close.reform(|_| ())}>{ icon(Picture::Close) }</button>
            { children.clone() }
        </div>
    }
}
