//! The marks of a run (faults, anomalies and alerts), drawn as rows of small shapes above the scrubber.

use std::rc::Rc;

use ringside_lab::timeline::MarkKind;
use ringside_language::{count, text};
use ringside_viewer::pictures::Point;
use ringside_viewer::state::timeline_position::Ticks;
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::browser::resize_observer::Resizing;

/// The props of `TickRows`.
#[derive(PartialEq, Properties)]
pub(crate) struct TickRowsProps {
    /// The marks to draw.
    pub(crate) ticks: Rc<Ticks>,
    /// The current time as a fraction of the timeline, from 0 to 1.
    pub(crate) part: f64,
}

/// The height of a row, in SVG units.
const ROW: f64 = 6.0;
/// Half the height of a shape, in SVG units.
const HALF: f64 = 2.5;

/// The height of all rows together, in SVG units. The stylesheet sets the height in pixels, and the units scale with it.
const HEIGHT: f64 = ROW * 5.0;

/// The minimum distance between two shapes, in SVG units.
const APART: f64 = 6.0;

/// The marks above the scrubber. A mark's kind determines its row and shape, and marks after the current time are paler.
#[component]
pub(super) fn TickRows(props: &TickRowsProps) -> Html {
    let room = use_node_ref();
    let width = use_width(&room);
    let rows = use_memo((props.ticks.clone(), width), |(ticks, width)| {
        MarkKind::ALL.map(|kind| row(ticks, kind, *width))
    });
    let now = f64::from(width) * props.part;
    html! {
        <div ref={room} class="tick-rows">
            <svg viewBox={format!("0 0 {} {HEIGHT}", width.max(1))} role="img"
                aria-label={described(&props.ticks)}>
                { for MarkKind::ALL.iter().zip(&*rows).map(|(kind, path)| html! {
                    <path class={class(*kind)} d={path.clone()} />
                }) }
                <rect class="ticks-ahead" x={format!("{now:.1}")} y="0"
                    width={format!("{:.1}", (f64::from(width) - now).max(0.0))} height={HEIGHT.to_string()} />
            </svg>
        </div>
    }
}

/// Returns the row for a kind of mark. Kinds that rarely occur together share a row.
const fn row_of(kind: MarkKind) -> u8 {
    match kind {
        MarkKind::Fault => 0,
        MarkKind::StaleRead => 1,
        MarkKind::BackwardRead
        | MarkKind::MissedWrite
        | MarkKind::Conflict
        | MarkKind::LostUpdate
        | MarkKind::Overwritten => 2,
        MarkKind::Failure => 3,
        MarkKind::Alert | MarkKind::NotLinearizable => 4,
    }
}

/// Returns the CSS class that sets the colour for a kind of mark.
const fn class(kind: MarkKind) -> &'static str {
    match kind {
        MarkKind::Fault => "tick-fault",
        MarkKind::StaleRead => "tick-stale",
        MarkKind::BackwardRead | MarkKind::MissedWrite => "tick-backward",
        MarkKind::LostUpdate | MarkKind::Overwritten => "tick-lost",
        MarkKind::NotLinearizable => "tick-broken",
        MarkKind::Conflict => "tick-conflict",
        MarkKind::Failure => "tick-failure",
        MarkKind::Alert => "tick-alert",
    }
}

/// Returns a character that resembles the shape for a kind of mark, for use in text.
pub(super) const fn letter(kind: MarkKind) -> &'static str {
    match kind {
        MarkKind::Fault => "\u{25b2}",
        MarkKind::StaleRead => "\u{25cf}",
        MarkKind::BackwardRead | MarkKind::MissedWrite => "\u{25c4}",
        MarkKind::LostUpdate | MarkKind::Overwritten => "\u{25bc}",
        MarkKind::NotLinearizable => "\u{2605}",
        MarkKind::Conflict => "\u{25c6}",
        MarkKind::Failure => "\u{2715}",
        MarkKind::Alert => "\u{25a0}",
    }
}

/// Returns one SVG path with all marks of a kind.
fn row(ticks: &Ticks, kind: MarkKind, width: u32) -> AttrValue {
    let width = f64::from(width.max(1));
    let middle = ROW * (f64::from(row_of(kind)) + 0.5);
    let shapes = ticks.positions(kind, APART / width).into_iter();
    let shapes: Vec<String> =
        shapes.map(|position| shape(kind, position * width, middle)).collect();
    AttrValue::from(shapes.concat())
}

/// Returns the SVG path of one mark, centred on a point.
fn shape(kind: MarkKind, x: f64, y: f64) -> String {
    let (h, whole) = (HALF, HALF * 2.0);
    match kind {
        MarkKind::Fault => format!("M{x:.1} {:.1}l{h} {whole}h-{whole}z", y - h),
        MarkKind::StaleRead => {
            format!("M{:.1} {y:.1}a{h} {h} 0 1 1 {whole} 0a{h} {h} 0 1 1-{whole} 0z", x - h)
        }
        MarkKind::BackwardRead | MarkKind::MissedWrite => {
            format!("M{:.1} {y:.1}l{whole}-{h}v{whole}z", x - h)
        }
        MarkKind::Conflict => format!("M{x:.1} {:.1}l{h} {h}-{h} {h}-{h}-{h}z", y - h),
        MarkKind::LostUpdate | MarkKind::Overwritten => {
            format!("M{x:.1} {:.1}l-{h}-{whole}h{whole}z", y + h)
        }
        // This mark is the most important, and occurs at most once for each key, so it can be larger.
        MarkKind::NotLinearizable => star(x, y - h),
        MarkKind::Failure => {
            let (left, top) = (x - h + 0.4, y - h + 0.4);
            let arm = whole - 0.8;
            format!("M{left:.1} {top:.1}l{arm} {arm}m-{arm} 0l{arm}-{arm}")
        }
        MarkKind::Alert => format!("M{:.1} {:.1}h{whole}v{whole}h-{whole}z", x - h, y - h),
    }
}

/// Returns the SVG path of a star with five points, twice as large as the other shapes.
fn star(x: f64, y: f64) -> String {
    let point = |corner: u32| {
        let reach = HALF * if corner.is_multiple_of(2) { 2.2 } else { 0.9 };
        let from_middle = Point::polar(f64::from(corner) / 10.0, reach);
        format!("{:.1} {:.1}", x + from_middle.x, y + from_middle.y)
    };
    format!("M{}z", (0..10).map(point).collect::<Vec<_>>().join("L"))
}

/// Describes the marks as a count per kind.
fn described(ticks: &Ticks) -> String {
    let totals = MarkKind::ALL.map(|kind| (kind, ticks.total(Some(kind))));
    let present = totals.into_iter().filter(|(_, count)| *count > 0);
    let parts: Vec<String> = present.map(|(kind, number)| counted(kind, number)).collect();
    if parts.is_empty() {
        return text!("No marks").to_owned();
    }
    text!("Marks: {marks}", marks = parts.join(", "))
}

fn counted(kind: MarkKind, number: u64) -> String {
    match kind {
        MarkKind::Fault => count!(number, "# fault", "# faults"),
        MarkKind::StaleRead => count!(number, "# stale read", "# stale reads"),
        MarkKind::BackwardRead => count!(number, "# backward read", "# backward reads"),
        MarkKind::MissedWrite => count!(number, "# missed own write", "# missed own writes"),
        MarkKind::Conflict => count!(number, "# conflict", "# conflicts"),
        MarkKind::LostUpdate => count!(number, "# lost write", "# lost writes"),
        MarkKind::Overwritten => count!(number, "# lost update", "# lost updates"),
        MarkKind::Failure => count!(number, "# failed operation", "# failed operations"),
        MarkKind::Alert => count!(number, "# alert", "# alerts"),
        MarkKind::NotLinearizable => {
            count!(number, "# non-linearizable answer", "# non-linearizable answers")
        }
    }
}

/// Tracks the width of an element in whole SVG units, on the scale at which its height is [`HEIGHT`].
#[hook]
fn use_width(element: &NodeRef) -> u32 {
    let width = use_state_eq(|| 0_u32);
    let setter = width.setter();
    use_effect_with(element.clone(), move |element| {
        let element = element.cast::<HtmlElement>();
        let measure = {
            let element = element.clone();
            move || {
                let sides = element
                    .as_ref()
                    .map(|element| (element.client_width(), element.client_height()));
                let (wide, high) = sides.unwrap_or_default();
                setter.set((f64::from(wide) * HEIGHT / f64::from(high.max(1))) as u32);
            }
        };
        measure();
        let resizing = Resizing::watch(element.as_deref(), measure);
        move || drop(resizing)
    });
    *width
}

#[cfg(test)]
mod tests {
    use ringside_lab::Instant;
    use ringside_lab::timeline::Mark;

    use super::*;

    #[test]
    fn present_kinds_are_described_and_drawn() {
        let mark = |kind, at| Mark { at: Instant::from_us(at), number: at, kind, request: None };
        let marks =
            [mark(MarkKind::StaleRead, 1), mark(MarkKind::StaleRead, 9), mark(MarkKind::Fault, 5)];
        let ticks = Ticks::new(marks.iter(), Instant::from_us(10));
        assert_eq!(described(&ticks), "Marks: 1 fault, 2 stale reads");
        assert_eq!(described(&Ticks::default()), "No marks");
        let drawn = MarkKind::ALL.map(|kind| row(&ticks, kind, 600).matches('M').count());
        assert_eq!(drawn, [1, 2, 0, 0, 0, 0, 0, 0, 0, 0]);
    }
}
