//! Draws the *marks* of a run, which are its notable events: faults, anomalies and alerts. They appear as rows of small
//! shapes above the scrubber, the slider that moves through time. The CSS classes call such a shape a tick.

use std::rc::Rc;

use ringside_lab::timeline::MarkKind;
use ringside_language::{count, text};
use ringside_viewer::pictures::Point;
use ringside_viewer::state::timeline_position::MarkCounts;
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::browser::resize_observer::ResizeWatcher;

/// The props of `MarkRows`.
#[derive(PartialEq, Properties)]
pub(crate) struct MarkRowsProps {
    /// The marks to draw, counted by kind for each interval of the timeline.
    pub(crate) mark_counts: Rc<MarkCounts>,
    /// The current time as a fraction of the timeline, from 0 to 1.
    pub(crate) elapsed_fraction: f64,
}

/// The height of a row, in SVG units.
const ROW_HEIGHT: f64 = 6.0;
/// Half the height of a shape, in SVG units.
const HALF_SHAPE_HEIGHT: f64 = 2.5;

/// The height of all five rows together, in SVG units. The stylesheet sets the height in pixels, which determines the
/// size of a unit.
const HEIGHT: f64 = ROW_HEIGHT * 5.0;

/// The minimum distance between two shapes of the same kind, in SVG units. A mark that is closer than this to the
/// previous shape is not drawn.
const MIN_SHAPE_DISTANCE: f64 = 6.0;

/// The marks above the scrubber. A mark's kind determines its row and shape, and marks after the current time are paler.
#[component]
pub(super) fn MarkRows(props: &MarkRowsProps) -> Html {
    let container = use_node_ref();
    let width = use_width(&container);
    let paths = use_memo((props.mark_counts.clone(), width), |(mark_counts, width)| {
        MarkKind::ALL.map(|kind| marks_path(mark_counts, kind, *width))
    });
    let now_x = f64::from(width) * props.elapsed_fraction;
    html! {
        <div ref={container} class="tick-rows">
            <svg viewBox={format!("0 0 {} {HEIGHT}", width.max(1))} role="img"
                aria-label={describe_marks(&props.mark_counts)}>
                { for MarkKind::ALL.iter().zip(&*paths).map(|(kind, path)| html! {
                    <path class={css_class(*kind)} d={path.clone()} />
                }) }
                // A translucent rectangle covers the future, which makes the marks there paler.
                <rect class="ticks-ahead" x={format!("{now_x:.1}")} y="0"
                    width={format!("{:.1}", (f64::from(width) - now_x).max(0.0))} height={HEIGHT.to_string()} />
            </svg>
        </div>
    }
}

/// Returns the row for a kind of mark. Kinds that rarely occur together share a row.
const fn row_index(kind: MarkKind) -> u8 {
    match kind {
        MarkKind::Fault => 0,
        MarkKind::StaleRead => 1,
        MarkKind::BackwardRead
        | MarkKind::MissedOwnWrite
        | MarkKind::Conflict
        | MarkKind::LostWrite
        | MarkKind::LostUpdate => 2,
        MarkKind::FailedOperation => 3,
        MarkKind::Alert | MarkKind::NotLinearizable => 4,
    }
}

/// Returns the CSS class that sets the colour for a kind of mark.
const fn css_class(kind: MarkKind) -> &'static str {
    match kind {
        MarkKind::Fault => "tick-fault",
        MarkKind::StaleRead => "tick-stale",
        MarkKind::BackwardRead | MarkKind::MissedOwnWrite => "tick-backward",
        MarkKind::LostWrite | MarkKind::LostUpdate => "tick-lost",
        MarkKind::NotLinearizable => "tick-broken",
        MarkKind::Conflict => "tick-conflict",
        MarkKind::FailedOperation => "tick-failure",
        MarkKind::Alert => "tick-alert",
    }
}

/// Returns a character that resembles the shape for a kind of mark, for use in text.
pub(super) const fn symbol(kind: MarkKind) -> &'static str {
    match kind {
        MarkKind::Fault => "\u{25b2}",
        MarkKind::StaleRead => "\u{25cf}",
        MarkKind::BackwardRead | MarkKind::MissedOwnWrite => "\u{25c4}",
        MarkKind::LostWrite | MarkKind::LostUpdate => "\u{25bc}",
        MarkKind::NotLinearizable => "\u{2605}",
        MarkKind::Conflict => "\u{25c6}",
        MarkKind::FailedOperation => "\u{2715}",
        MarkKind::Alert => "\u{25a0}",
    }
}

/// Returns one SVG path with all marks of a kind. `width` is the width of the timeline in SVG units.
fn marks_path(mark_counts: &MarkCounts, kind: MarkKind, width: u32) -> AttrValue {
    let width = f64::from(width.max(1));
    let centre_y = ROW_HEIGHT * (f64::from(row_index(kind)) + 0.5);
    let shapes = mark_counts.positions(kind, MIN_SHAPE_DISTANCE / width).into_iter();
    let shapes: Vec<String> =
        shapes.map(|position| shape_path(kind, position * width, centre_y)).collect();
    AttrValue::from(shapes.concat())
}

/// Returns the SVG path of one mark, centred on `(x, y)`. [`symbol`] shows the shape of each kind.
fn shape_path(kind: MarkKind, x: f64, y: f64) -> String {
    let half = HALF_SHAPE_HEIGHT;
    let size = HALF_SHAPE_HEIGHT * 2.0;
    match kind {
        MarkKind::Fault => format!("M{x:.1} {:.1}l{half} {size}h-{size}z", y - half),
        MarkKind::StaleRead => {
            format!(
                "M{:.1} {y:.1}a{half} {half} 0 1 1 {size} 0a{half} {half} 0 1 1-{size} 0z",
                x - half
            )
        }
        MarkKind::BackwardRead | MarkKind::MissedOwnWrite => {
            format!("M{:.1} {y:.1}l{size}-{half}v{size}z", x - half)
        }
        MarkKind::Conflict => {
            format!("M{x:.1} {:.1}l{half} {half}-{half} {half}-{half}-{half}z", y - half)
        }
        MarkKind::LostWrite | MarkKind::LostUpdate => {
            format!("M{x:.1} {:.1}l-{half}-{size}h{size}z", y + half)
        }
        // This kind of mark is the most important, and occurs at most once for each key, so it is drawn as a large
        // star.
        MarkKind::NotLinearizable => star_path(x, y - half),
        MarkKind::FailedOperation => {
            let left = x - half + 0.4;
            let top = y - half + 0.4;
            let arm = size - 0.8;
            format!("M{left:.1} {top:.1}l{arm} {arm}m-{arm} 0l{arm}-{arm}")
        }
        MarkKind::Alert => format!("M{:.1} {:.1}h{size}v{size}h-{size}z", x - half, y - half),
    }
}

/// Returns the SVG path of a star with five points, twice as large as the other shapes.
fn star_path(x: f64, y: f64) -> String {
    // The ten corners alternate between the outer and the inner radius. `polar` takes a fraction of a full turn.
    let point = |corner: u32| {
        let radius = HALF_SHAPE_HEIGHT * if corner.is_multiple_of(2) { 2.2 } else { 0.9 };
        let from_middle = Point::polar(f64::from(corner) / 10.0, radius);
        format!("{:.1} {:.1}", x + from_middle.x, y + from_middle.y)
    };
    format!("M{}z", (0..10).map(point).collect::<Vec<_>>().join("L"))
}

/// Describes the marks as a count per kind.
fn describe_marks(mark_counts: &MarkCounts) -> String {
    let totals = MarkKind::ALL.map(|kind| (kind, mark_counts.total(Some(kind))));
    let nonzero_totals = totals.into_iter().filter(|(_, count)| *count > 0);
    let parts: Vec<String> =
        nonzero_totals.map(|(kind, number)| describe_count(kind, number)).collect();
    if parts.is_empty() {
        return text!("No marks").to_owned();
    }
    text!("Marks: {marks}", marks = parts.join(", "))
}

fn describe_count(kind: MarkKind, number: u64) -> String {
    match kind {
        MarkKind::Fault => count!(number, "# fault", "# faults"),
        MarkKind::StaleRead => count!(number, "# stale read", "# stale reads"),
        MarkKind::BackwardRead => count!(number, "# backward read", "# backward reads"),
        MarkKind::MissedOwnWrite => count!(number, "# missed own write", "# missed own writes"),
        MarkKind::Conflict => count!(number, "# conflict", "# conflicts"),
        MarkKind::LostWrite => count!(number, "# lost write", "# lost writes"),
        // A lost update is a write that was overwritten by a client that had read the same version.
        MarkKind::LostUpdate => count!(number, "# lost update", "# lost updates"),
        MarkKind::FailedOperation => count!(number, "# failed operation", "# failed operations"),
        MarkKind::Alert => count!(number, "# alert", "# alerts"),
        MarkKind::NotLinearizable => {
            count!(number, "# non-linearizable answer", "# non-linearizable answers")
        }
    }
}

/// Returns the width of an element in SVG units, and makes the component render again when the width changes. The units
/// are scaled so that the element's height is [`HEIGHT`].
#[hook]
fn use_width(element: &NodeRef) -> u32 {
    let width = use_state_eq(|| 0_u32);
    let setter = width.setter();
    use_effect_with(element.clone(), move |element| {
        let element = element.cast::<HtmlElement>();
        let measure = {
            let element = element.clone();
            move || {
                let size = element
                    .as_ref()
                    .map(|element| (element.client_width(), element.client_height()));
                let (width_px, height_px) = size.unwrap_or_default();
                setter.set((f64::from(width_px) * HEIGHT / f64::from(height_px.max(1))) as u32);
            }
        };
        measure();
        let resize_observer = ResizeWatcher::watch(element.as_deref(), measure);
        move || drop(resize_observer)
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
        let mark =
            |kind, at| Mark { at: Instant::from_us(at), entry_number: at, kind, request: None };
        let marks =
            [mark(MarkKind::StaleRead, 1), mark(MarkKind::StaleRead, 9), mark(MarkKind::Fault, 5)];
        let ticks = MarkCounts::new(marks.iter(), Instant::from_us(10));
        assert_eq!(describe_marks(&ticks), "Marks: 1 fault, 2 stale reads");
        assert_eq!(describe_marks(&MarkCounts::default()), "No marks");
        let drawn = MarkKind::ALL.map(|kind| marks_path(&ticks, kind, 600).matches('M').count());
        assert_eq!(drawn, [1, 2, 0, 0, 0, 0, 0, 0, 0, 0]);
    }
}
