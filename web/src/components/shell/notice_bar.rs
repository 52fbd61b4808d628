//! Notices to the user.

use std::rc::Rc;

use gloo::timers::callback::Timeout;
use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::{Picture, icon};
use crate::engine::{Engine, use_run};
use crate::state::{Notice, Tone};

/// The notice to show.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The notice, if there is one.
    pub(crate) notice: Option<Rc<Notice>>,
    /// The share of a link's run that has been repeated, while it is in progress.
    pub(crate) repeated: Option<f64>,
    /// Dismisses a notice.
    pub(crate) on_dismiss: Callback<Rc<Notice>>,
}

/// The time after which a notice that needs no attention disappears.
const STAYS_MS: u32 = 6_000;

/// The time that it takes to read a letter. A long notice stays longer.
const MS_PER_LETTER: u32 = 60;

/// The time after which a notice with an "Undo" button disappears. The browser's Back does the same later.
const UNDO_STAYS_MS: u32 = 12_000;

/// A notice over the page. It is announced politely, except that a link could not be opened.
#[component]
pub(crate) fn NoticeBar(props: &Props) -> Html {
    let engine = use_run();
    let Props { notice, repeated, on_dismiss } = props;
    use_effect_with((notice.clone(), on_dismiss.clone()), |(notice, on_dismiss)| {
        let passing = notice.clone().filter(|notice| notice.tone == Tone::Done);
        let timeout = passing.map(|notice| {
            let on_dismiss = on_dismiss.clone();
            let stays_ms = if notice.can_undo { UNDO_STAYS_MS } else { STAYS_MS };
            let stays_ms = stays_ms.max(notice.text.chars().count() as u32 * MS_PER_LETTER);
            Timeout::new(stays_ms, move || on_dismiss.emit(notice))
        });
        move || drop(timeout)
    });
    let (alarm, polite) = match notice {
        Some(notice) if notice.tone == Tone::Damaged => (Some(notice), None),
        notice => (None, notice.as_ref()),
    };
    html! {
        <div class="notices">
            if let Some(notice) = alarm {
                <div role="alert">{ shown(&engine, notice, on_dismiss) }</div>
            }
            // A live region must be on the page before it has something to say.
            <div role="status" aria-live="polite">
                if let Some(part) = repeated {
                    <p class="notice">
                        <span>{ text!("Repeating the run of the link\u{2026}") }</span>
                        <progress max="1" value={format!("{part:.2}")} aria-label={text!("Repeating the run")} />
                    </p>
                }
                if let Some(notice) = polite {
                    { shown(&engine, notice, on_dismiss) }
                }
            </div>
        </div>
    }
}

fn shown(engine: &Engine, notice: &Rc<Notice>, on_dismiss: &Callback<Rc<Notice>>) -> Html {
    let class = match notice.tone {
        Tone::Done => "notice is-done",
        Tone::Refused => "notice is-refused",
        Tone::Damaged => "notice is-damaged",
    };
    let (engine, dismissed) = (engine.clone(), notice.clone());
    html! {
        <p {class}>
            <span>{ &notice.text }</span>
            if notice.can_undo {
                <button type="button" onclick={Callback::from(move |_: MouseEvent| engine.undo())}>
                    { text!("Undo") }
                </button>
            }
            <button type="button" class="icon-button" aria-label={text!("Dismiss")}
                onclick={on_dismiss.reform(move |_| dismissed.clone())}>
                { icon(Picture::Close) }
            </button>
        </p>
    }
}
