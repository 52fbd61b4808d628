//! The picture of a counter or a set: a row for each state, and below them their merge.

use ringside_language::text;

use crate::drawing::Point;
use crate::drawing::scene::{Align, Paint, Rect, Scene, Size, Text, TextStyle};
use crate::drawing::values::ValueMarks;
use crate::views::versions::{Cell, StatesFrame, StatesRow};

/// The most states that are drawn above the result.
const MAX_INPUTS: usize = 3;
const MAX_COLUMNS: usize = 6;
/// The room for the names of the columns.
const HEAD: f64 = 34.0;
/// The room above a row for its label.
const LABEL: f64 = 26.0;
const LEAST_STEP: f64 = 76.0;

/// The measures of the table.
struct Table<'frame> {
    frame: &'frame StatesFrame,
    /// The indices of the columns that are drawn.
    columns: Vec<usize>,
    cell_width: f64,
    value_width: f64,
    row_height: f64,
}

pub(crate) fn draw(frame: &StatesFrame, marks: &ValueMarks, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let room = size.height - HEAD - 24.0;
    let inputs = frame.inputs.len().min(MAX_INPUTS).min(((room / LEAST_STEP) as usize).max(2) - 1);
    let step = (room / (inputs + 1) as f64).min(130.0);
    let table = Table::new(frame, size, (step - LABEL - 6.0).min(80.0));
    let left = (size.width - table.width()) / 2.0;
    let top = (size.height - 24.0 - HEAD - step * (inputs + 1) as f64) / 2.0;
    for (column_index, column) in table.columns.iter().enumerate() {
        let at =
            Point::new(left + (column_index as f64 + 0.5) * table.cell_width, top + HEAD / 2.0);
        scene.text(Text::word(
            at,
            TextStyle::Bold.fit(&frame.columns[*column], table.cell_width - 8.0),
        ));
    }
    let corner = |row: usize| Point::new(left, top + HEAD + LABEL + row as f64 * step);
    for (index, row) in frame.inputs[..inputs].iter().enumerate() {
        scene.begin_group(format!("input {index}"), corner(index), frame.are_inputs_historical);
        table.draw_row(&mut scene, marks, row, false);
    }
    if let Some(result) = &frame.result {
        scene.begin_group("result".to_owned(), corner(inputs), false);
        table.draw_row(&mut scene, marks, result, true);
    }
    let more = frame.inputs.len() - inputs + frame.columns.len() - table.columns.len();
    if more > 0 {
        scene.begin_group("more".to_owned(), corner(inputs), false);
        let label = text!("+{more} more");
        scene.describe(&format!("{label}."));
        scene.text(
            Text::note(Point::new(table.width(), table.row_height + 14.0), label)
                .aligned(Align::End),
        );
    }
    scene
}

impl<'frame> Table<'frame> {
    fn new(frame: &'frame StatesFrame, size: Size, row_height: f64) -> Self {
        let (least_cell, value_width) =
            if size.is_narrow() { (112.0, 110.0) } else { (140.0, 220.0) };
        let room = size.width - 16.0 - value_width;
        let most = ((room / least_cell) as usize).clamp(1, MAX_COLUMNS);
        let rows = || frame.inputs.iter().chain(&frame.result);
        let differs = |column: &usize| {
            rows().zip(rows().skip(1)).any(|(one, next)| one.cells[*column] != next.cells[*column])
        };
        // Of too many columns, those that differ come first.
        let (mut columns, equal): (Vec<usize>, Vec<usize>) =
            (0..frame.columns.len()).partition(differs);
        columns.extend(equal);
        columns.truncate(most);
        ringside_sorted::sort_few(&mut columns);
        let cell_width = (room / columns.len().max(1) as f64).min(190.0);
        Self { frame, columns, cell_width, value_width, row_height }
    }

    fn width(&self) -> f64 {
        self.cell_width * self.columns.len() as f64 + self.value_width
    }

    /// Draws a state from its top left corner.
    fn draw_row(&self, scene: &mut Scene, marks: &ValueMarks, row: &StatesRow, is_result: bool) {
        let middle = self.row_height / 2.0;
        let paint = if is_result { Paint::Card } else { Paint::Plain };
        scene.rect(
            paint,
            Rect::new(Point::new(self.width() / 2.0, middle), self.width(), self.row_height),
            14.0,
        );
        scene.try_text(Text::note(Point::new(6.0, -LABEL / 2.0), &row.label).aligned(Align::Start));
        let mut facts = Vec::new();
        for (column_index, column) in self.columns.iter().enumerate() {
            let cell = &row.cells[*column];
            let centre = Point::new((column_index as f64 + 0.5) * self.cell_width, middle);
            let label = cell.text();
            let width = self.cell_width - 14.0;
            let (paint, letters) = match cell {
                Cell::Present(_) if TextStyle::Large.width(&label) < width => {
                    (Paint::Shade, TextStyle::Large)
                }
                Cell::Present(_) => (Paint::Shade, TextStyle::StrongNote),
                Cell::Removed(_) | Cell::Unknown => (Paint::Absent, TextStyle::Note),
            };
            scene.rect(paint, Rect::new(centre, width, self.row_height - 14.0), 8.0);
            scene.text(Text::new(letters, centre, letters.fit(&label, width + 10.0)));
            facts.push(format!("{} {label}", self.frame.columns[*column]));
        }
        let value = Point::new(self.width() - self.value_width + 18.0, middle);
        scene.value(marks, Some(&row.value), value, 24.0);
        let room = self.value_width - 42.0;
        let letters = if TextStyle::Large.width(&row.value) < room {
            TextStyle::Large
        } else {
            TextStyle::Bold
        };
        scene.text(
            Text::new(letters, value.moved(20.0, 0.0), letters.fit(&row.value, room))
                .aligned(Align::Start),
        );
        if let Some(clock) = &row.clock {
            let label = text!("clock {clock}");
            scene.try_text(
                Text::note(Point::new(self.width() - 6.0, -LABEL / 2.0), &label)
                    .aligned(Align::End),
            );
            facts.push(label);
        }
        let label = if row.label.is_empty() { String::new() } else { format!(", {}", row.label) };
        scene.describe(&format!("{}{label}: {}.", row.value, facts.join(", ")));
    }
}
