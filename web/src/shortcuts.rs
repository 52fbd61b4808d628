//! The handler of single keys that work anywhere on the page.

use std::cell::Cell;
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use ringside_lab::Command;
use ringside_lab::story::opening::OpeningStage;
use ringside_lab::timeline::MarkKind;
use ringside_language::text;
use ringside_viewer::pictures::ranges::Point;
use ringside_viewer::state::request_form::RequestForm;
use ringside_viewer::state::shortcuts::Shortcuts;
use ringside_viewer::state::speed::SpeedChoice;
use ringside_viewer::state::time::Stride;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::{Element, HtmlElement, KeyboardEvent};
use yew::{UseReducerHandle, hook, use_effect_with, use_memo};

use crate::browser::preferences;
use crate::components::lessons::NEXT_ID;
use crate::components::shell::{show_help, toggle_lens};
use crate::engine::Engine;
use crate::keys;
use crate::keys::Shortcut;
use crate::parts::table;
use crate::state::layout::{Layout, SidePanel};
use crate::state::lens::Lens;
use crate::state::ring::RingAction;
use crate::state::{Action, Notice, State};

/// A guide through the run, to which the keys of a presenter's remote belong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Guide {
    /// A story.
    Story,
    /// A lesson, whose button leads on.
    Lesson,
    /// The first round of a first visit.
    Opening,
}

impl Guide {
    fn of(state: &State) -> Option<Self> {
        let is_told = state.story.is_some().then_some(Self::Story);
        let opens =
            state.snapshot.opening.filter(|it| *it != OpeningStage::GoingOn).map(|_| Self::Opening);
        if state.is_taught() { Some(Self::Lesson) } else { is_told.or(opens) }
    }
}

/// The part of the state that the handler depends on.
#[derive(Clone, PartialEq)]
pub(crate) struct Moment {
    playing: bool,
    speed: SpeedChoice,
    /// The guide through the run, if any.
    guide: Option<Guide>,
    stride: Stride,
    kind: Option<MarkKind>,
    lens: Lens,
    shortcuts: Shortcuts,
    layout: Layout,
    panel: Option<SidePanel>,
    /// The centre of the ring's view, and the place to zoom in on.
    centre: Point,
    aim: Point,
    form: RequestForm,
    /// The command that cuts the selected nodes off, if it is possible.
    partition: Option<Command>,
    /// Whether a link can be healed.
    broken: bool,
}

impl Moment {
    /// Whether a presenter's remote leads through the page.
    fn has_remote(&self) -> bool {
        matches!(self.guide, Some(Guide::Lesson | Guide::Opening)) || self.layout == Layout::Stage
    }
}

/// Handles keys (play, step, seek, speed, requests, lenses): single ones, unless they are switched off, and letters with Alt.
#[hook]
pub(crate) fn use_shortcuts(engine: &Engine, state: &UseReducerHandle<State>) {
    let frame = &state.snapshot.frame;
    let moment = Moment {
        playing: state.playing,
        speed: state.speed,
        guide: Guide::of(state),
        stride: state.time.stride,
        kind: state.time.kind,
        lens: state.lens,
        shortcuts: state.shortcuts,
        layout: state.layout(),
        panel: state.panel,
        centre: state.ring.view.centre(),
        aim: state.aim(),
        form: state.request_form(),
        partition: state.partition(),
        broken: !(frame.cuts.is_empty() && frame.clogs.is_empty() && frame.impairments.is_empty()),
    };
    use_effect_with(state.shortcuts, |shortcuts| preferences::save_shortcuts(*shortcuts));
    let led = use_keyboard_lead();
    use_effect_with((engine.clone(), moment), move |(engine, moment)| {
        let (shortcuts, has_remote) = (moment.shortcuts, moment.has_remote());
        let (engine, moment) = (engine.clone(), moment.clone());
        // Within another page the keys belong to that page.
        let is_on = moment.layout != Layout::Embedded;
        let listeners = is_on.then(|| {
            let led_too = led.clone();
            let on_press = on_key("keydown", move |event| {
                handle_press(event, &engine, &moment, led_too.get());
            });
            // Firefox presses a button when the key is released, whatever happened before.
            let on_release = on_key("keyup", move |event| {
                let is_own = shortcuts.on && event.key() == " ";
                if is_own && !is_taken(event, shortcuts, has_remote, led.get()) {
                    event.prevent_default();
                }
            });
            [on_press, on_release]
        });
        move || drop(listeners)
    });
}

/// Returns whether the keyboard has led to the focused element, and not the pointer. (`:focus-visible` does not tell:
/// browsers set it with the first key that is pressed.)
#[hook]
fn use_keyboard_lead() -> Rc<Cell<bool>> {
    let led = use_memo((), |()| Rc::new(Cell::new(true)));
    use_effect_with((*led).clone(), |led| {
        let (by_key, by_pointer) = (led.clone(), led.clone());
        let on_tab =
            on_key("keydown", move |event| by_key.set(by_key.get() || event.key() == "Tab"));
        // Before any other listener can move the focus or stop the event.
        let options = EventListenerOptions::run_in_capture_phase();
        let on_pointer = EventListener::new_with_options(
            &gloo::utils::document(),
            "pointerdown",
            options,
            move |_| by_pointer.set(false),
        );
        move || drop([on_tab, on_pointer])
    });
    (*led).clone()
}

fn on_key(name: &'static str, handle: impl Fn(&KeyboardEvent) + 'static) -> EventListener {
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(&gloo::utils::document(), name, options, move |event| {
        if let Some(event) = event.dyn_ref::<KeyboardEvent>() {
            handle(event);
        }
    })
}

table! {
    /// Handles a key that was pressed. It leads to nearly all that the page can do, and is loaded with the controls.
    KEY_HANDLER in controls: fn(&KeyboardEvent, &Engine, &Moment, bool) = press
}

/// Handles a key that was pressed, once its handler is loaded.
fn handle_press(event: &KeyboardEvent, engine: &Engine, moment: &Moment, led: bool) {
    if let Some(handle) = KEY_HANDLER.get() {
        return handle(event, engine, moment, led);
    }
    let (event, engine, moment) = (event.clone(), engine.clone(), moment.clone());
    spawn_local(async move {
        // If it did not arrive, the next key tries again.
        if let Ok(handle) = KEY_HANDLER.load().await {
            handle(&event, &engine, &moment, led);
        }
    });
}

fn press(event: &KeyboardEvent, engine: &Engine, moment: &Moment, led: bool) {
    // A screen reader takes single letters for itself, and leaves those with Alt to the page. They work also if single keys
    // are switched off.
    let letter = event.alt_key().then(|| keys::letter_of(&event.code())).flatten();
    let with_others = event.ctrl_key() || event.meta_key() || event.alt_key() && letter.is_none();
    if with_others
        || letter.is_none() && !moment.shortcuts.on
        || is_taken(event, moment.shortcuts, moment.has_remote(), led)
    {
        return;
    }
    let key = letter.unwrap_or_else(|| event.key());
    let on_stage = (moment.layout == Layout::Stage).then(|| keys::on_stage(&key)).flatten();
    let shortcut = on_stage.or_else(|| keys::shortcut(&key, event.shift_key()));
    let Some(shortcut) = shortcut else { return };
    event.prevent_default();
    if event.repeat() && acts_once(shortcut) {
        return;
    }
    execute(shortcut, engine, moment);
}

fn execute(shortcut: Shortcut, engine: &Engine, moment: &Moment) {
    let Moment { playing, stride, kind, lens, .. } = *moment;
    match shortcut {
        Shortcut::PlayOrPause => engine.dispatch(Action::Play(!playing)),
        Shortcut::Step { forward: true } => engine.step(),
        Shortcut::Step { forward: false } => engine.step_back(),
        Shortcut::Stride { forward: true } if moment.guide == Some(Guide::Lesson) => {
            go_on_in_lesson();
        }
        Shortcut::Stride { forward: true } if moment.guide == Some(Guide::Opening) => {
            engine.go_on_in_opening();
        }
        Shortcut::TellStory if moment.guide == Some(Guide::Opening) => engine.begin_again(),
        Shortcut::Stride { forward } if moment.guide.is_some() => engine.turn_story(forward),
        Shortcut::Stride { forward } => engine.stride(stride, forward),
        Shortcut::Mark { forward } => engine.to_mark(kind, forward),
        Shortcut::ToStart => engine.to_start(),
        Shortcut::ToEnd => engine.to_end(),
        Shortcut::Faster => engine.choose_speed(moment.speed.beside(true)),
        Shortcut::Slower => engine.choose_speed(moment.speed.beside(false)),
        Shortcut::ShowLens(other) => toggle_lens(engine, lens, other),
        Shortcut::Zoom { nearer: true } => {
            if lens == Lens::Ring {
                engine.dispatch(Action::Look(Lens::Ranges));
            }
            engine.dispatch(Action::Ring(RingAction::Toward(moment.aim)));
        }
        Shortcut::Zoom { nearer: false } => {
            engine.dispatch(Action::Ring(RingAction::Farther(moment.centre)));
        }
        Shortcut::Fit => engine.dispatch(Action::Ring(RingAction::Fit)),
        Shortcut::Ask(_) if moment.form.key.is_empty() => {
            act(engine, None, text!("Type a key first."));
        }
        Shortcut::Ask(verb) => engine.request(moment.form.command(verb)),
        Shortcut::Partition => {
            let requires = text!("Select some nodes on the ring, but not all, to cut them off.");
            act(engine, moment.partition.clone(), requires);
        }
        Shortcut::Heal => {
            let heal = moment.broken.then_some(Command::Heal);
            act(engine, heal, text!("No link is cut, clogged, slow or lossy."));
        }
        Shortcut::Mechanisms => {
            let panel = Some(SidePanel::Mechanisms).filter(|it| moment.panel != Some(*it));
            engine.dispatch(Action::ShowPanel(panel));
        }
        Shortcut::DeselectNodes => {
            engine.dispatch(Action::ClearNodes);
            engine.dispatch(Action::ShowPanel(None));
        }
        Shortcut::Help => show_help(),
        Shortcut::Stage => {
            engine.dispatch(Action::ToggleStage);
        }
        Shortcut::TellStory => engine.tell_story(),
    }
}

/// Presses the button that leads on in a lesson: a question must not be passed over.
fn go_on_in_lesson() {
    let button = gloo::utils::document().get_element_by_id(NEXT_ID);
    if let Some(button) = button.and_then(|it| it.dyn_into::<HtmlElement>().ok()) {
        button.click();
    }
}

/// Whether a key that is held down acts only once.
const fn acts_once(shortcut: Shortcut) -> bool {
    matches!(
        shortcut,
        Shortcut::PlayOrPause | Shortcut::Ask(_) | Shortcut::Partition | Shortcut::Heal
    )
}

/// Runs a command, or says what it requires.
fn act(engine: &Engine, command: Option<Command>, requires: &str) {
    match command {
        Some(command) => engine.act(command),
        None => engine.say(Notice::done(requires)),
    }
}

/// Whether the key belongs to the focused element (a text field, or a widget with arrow keys) or scrolls a page
/// that is longer than its window.
///
/// Space never presses a button that only acts: after a click on "Put" it would put again. Enter presses it. What is
/// switched or opened (a list, a check box, a switch, a node) keeps Space if the keyboard has led to it: screen
/// readers announce that key, and some of these have no other.
fn is_taken(event: &KeyboardEvent, shortcuts: Shortcuts, has_remote: bool, led: bool) -> bool {
    let Some(target) = event.target().and_then(|it| it.dyn_into::<Element>().ok()) else {
        return false;
    };
    let written_in = "input:not([type=range]):not([type=checkbox]):not([type=radio]), textarea";
    let typed_into = format!("{written_in}, select");
    // A tab may have left its list by now, because of this very key.
    let moved_in = "input, [role=tab], [role=radiogroup] *, [role=log], [role=log] *, [role=grid] *, \
         .ring-moves *";
    let (taken, may_scroll) = match event.key().as_str() {
        " " if led => {
            let switched = "select, input[type=checkbox], input[type=radio], [role=switch], \
                 [role=gridcell], [aria-pressed]";
            (format!("{written_in}, {switched}"), false)
        }
        " " => (written_in.to_owned(), false),
        "ArrowLeft" | "ArrowRight" => (format!("{typed_into}, {moved_in}"), false),
        // These keys do nothing in a field of one line, and a remote has no others.
        "PageUp" | "PageDown" if has_remote => ("textarea, select".to_owned(), false),
        "PageUp" | "PageDown" => (format!("{typed_into}, {moved_in}"), !shortcuts.remote),
        "Home" | "End" => (format!("{typed_into}, {moved_in}"), true),
        _ => (typed_into, false),
    };
    let asked = target.closest("dialog, [popover]").ok().flatten().is_some();
    asked || target.matches(&taken).unwrap_or(false) || (may_scroll && page_scrolls())
}

/// Whether the page is longer than its window.
fn page_scrolls() -> bool {
    let root = gloo::utils::document().document_element();
    root.is_some_and(|root| root.scroll_height() > root.client_height() + 1)
}
