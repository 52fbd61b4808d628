//! Highlighting things in a scene by their names. A view only says which shapes belong to which thing.
//!
//! A node and a person have their own names, a version has its dot, such as `A2`, and a row of a chart has a fixed word.

use std::ops::Range;

use ringside_language::text;

use super::{Paint, Rect, Scene, Shape, ShapeGroup};

/// The names of the highlighted things.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Highlight {
    pub names: Vec<String>,
    /// The notes on them, each after its thing's name.
    pub notes: Vec<(String, String)>,
    /// Whether the user is choosing them.
    pub is_picking: bool,
}

impl Highlight {
    /// Returns the note on a thing, if that is highlighted and has one.
    pub fn note_on(&self, name: &str) -> Option<&str> {
        let (name, note) = self.notes.iter().find(|(other, _)| other == name)?;
        Some(note.trim()).filter(|note| !note.is_empty() && self.names.contains(name))
    }
}

/// Some shapes of a group, which belong to one thing.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct NamedShapes {
    /// `None` for shapes without which no thing can be read, such as a time axis. They never fade.
    name: Option<String>,
    indices: Range<usize>,
    /// Whether a click on the shapes highlights the thing.
    is_pickable: bool,
}

/// An area in which a click highlights a thing.
#[derive(Clone, Debug, PartialEq)]
pub struct Pick {
    pub name: String,
    /// What the user calls the thing.
    pub label: String,
    pub area: Rect,
    pub is_highlighted: bool,
}

impl ShapeGroup {
    /// Whether the shape with this index fades, because something else is highlighted. The ground's colour still hides
    /// what is behind it.
    pub fn is_dimmed(&self, index: usize) -> bool {
        let is_among = |bright: &[Range<usize>]| bright.iter().any(|range| range.contains(&index));
        self.bright_shapes.as_deref().is_some_and(|bright| !is_among(bright))
            && !matches!(self.shapes[index], Shape::Box(Paint::Paper, ..))
    }

    /// Returns the area of some shapes in the scene. A path has none.
    fn area_of(&self, indices: &Range<usize>) -> Option<Rect> {
        let areas =
            self.shapes.iter().take(indices.end).skip(indices.start).filter_map(
                |shape| match shape {
                    Shape::Box(_, area, _) | Shape::Value(_, area) => Some(*area),
                    Shape::Text(text) => Some(text.area()),
                    Shape::Path(..) | Shape::ScaledPath(..) | Shape::TextOnPath(..) => None,
                },
            );
        Some(areas.reduce(Rect::union)?.moved(self.origin))
    }
}

impl Scene {
    /// Says that the whole group that is being drawn belongs to a thing.
    pub(crate) fn name_group(&mut self, name: String) {
        let shapes = NamedShapes { name: Some(name), indices: 0..usize::MAX, is_pickable: true };
        self.current_group().named.push(shapes);
    }

    /// Keeps the group that is being drawn bright with a thing, which it shares with others.
    pub(crate) fn brighten_with(&mut self, name: String) {
        let shapes = NamedShapes { name: Some(name), indices: 0..usize::MAX, is_pickable: false };
        self.current_group().named.push(shapes);
    }

    /// Returns the index of the next shape in the group that is being drawn.
    pub(crate) fn next_shape(&mut self) -> usize {
        self.current_group().shapes.len()
    }

    /// Says that the shapes from `start` on, as far as they are drawn, belong to a thing.
    pub(crate) fn name_since(&mut self, start: usize, name: String) {
        let indices = start..self.next_shape();
        self.current_group().named.push(NamedShapes {
            name: Some(name),
            indices,
            is_pickable: true,
        });
    }

    /// Keeps the shapes of the present group, as far as they are drawn, from fading.
    pub(crate) fn keep_bright(&mut self) {
        let indices = 0..self.next_shape();
        self.current_group().named.push(NamedShapes { name: None, indices, is_pickable: false });
    }

    /// Gives a thing a label that differs from its name, or an area that is larger than its shapes.
    pub(crate) fn label_thing(&mut self, name: String, label: String, area: Rect) {
        let area = area.moved(self.current_group().origin);
        self.labelled.push(Pick { name, label, area, is_highlighted: false });
    }

    /// Lets everything fade but the highlighted things, unless the picture has none of them. Returns whether it has.
    pub fn highlight(&mut self, highlight: &Highlight) -> bool {
        if highlight.names.is_empty() && !highlight.is_picking {
            return false;
        }
        let picks = self.list_picks(&highlight.names);
        let label_of =
            |name: &String| Some(picks.iter().find(|pick| pick.name == *name)?.label.as_str());
        let labels: Vec<&str> = highlight.names.iter().filter_map(label_of).collect();
        let is_shown = !labels.is_empty();
        if is_shown {
            let sentence = text!("Highlighted: {things}.", things = labels.join(", "));
            self.description = format!("{sentence} {}", self.description);
            for group in &mut self.groups {
                let bright = group.named.iter().filter(|shapes| {
                    shapes.name.as_ref().is_none_or(|name| highlight.names.contains(name))
                });
                group.bright_shapes = Some(bright.map(|shapes| shapes.indices.clone()).collect());
            }
        }
        if highlight.is_picking {
            self.picks = picks;
        }
        is_shown
    }

    pub(super) fn list_picks(&self, highlighted: &[String]) -> Vec<Pick> {
        let mut picks = self.labelled.clone();
        for group in self.groups.iter().filter(|group| !group.is_passing) {
            for NamedShapes { name, indices, .. } in
                group.named.iter().filter(|shapes| shapes.is_pickable)
            {
                if let Some((name, area)) = name.clone().zip(group.area_of(indices))
                    && self.labelled.iter().all(|pick| pick.name != name)
                {
                    picks.push(Pick { label: name.clone(), name, area, is_highlighted: false });
                }
            }
        }
        picks.iter_mut().for_each(|pick| pick.is_highlighted = highlighted.contains(&pick.name));
        picks
    }
}
