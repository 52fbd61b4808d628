//! The people who make requests: where they stand, and what they have asked and got.

use ringside_lab::views::ring::{AnswerFrame, LastUse};
use ringside_lab::{Person, RequestId};
use ringside_language::text;

use super::faults::side_badges;
use super::line::{LINE_HEIGHT, Line, borrowed, describe_values, phrases};
use super::rooms::LEAST_WIDTH_WITH_SIDES;
use super::{LayoutInput, RingLayout, RingPicture};
use crate::drawing::scene::{Align, Paint, Rect, Size, Text, TextStyle};
use crate::drawing::{Curve, Point};
use crate::format;

/// The head and the shoulders of a person, as an SVG path in a square of 32 units around the origin.
pub const PERSON_OUTLINE: &str =
    "M0-16a7.5 7.5 0 0 1 0 15a7.5 7.5 0 0 1 0-15zM-15 16a15 15 0 0 1 30 0z";
const FIGURE_SIZE: f64 = 32.0;
/// The size of a figure with its name.
const LEAST_SIZE: Size = Size { width: 54.0, height: 52.0 };
/// The size of a figure with an answer and a note.
const USUAL_SIZE: Size = Size { width: 150.0, height: 76.0 };
/// The height of a figure with an answer, a note and two waits.
const FULL_HEIGHT: f64 = 114.0;
/// The maximum number of people without a partition.
const MAX_PEOPLE: usize = 3;
/// The distance by which a text that does not fit below its person may move.
const NOTE_REACH: f64 = 30.0;

/// A person with their place.
#[derive(Clone, Debug, PartialEq)]
pub struct PlacedPerson {
    /// The person's name.
    pub name: String,
    /// The person, or `None` for a client of the workload.
    pub person: Option<Person>,
    /// The index of the person's side, which is zero without a partition.
    pub side: usize,
    /// The area of the person's figure and their name.
    pub area: Rect,
    /// The shown request, if it is the person's.
    pub request: Option<RequestId>,
    /// The area of the person's figure and all their texts.
    pub(super) outline: Rect,
}

impl PlacedPerson {
    /// Returns the area of the person's head and shoulders.
    pub fn figure(&self) -> Rect {
        Rect::square(
            self.area.centre.moved(0.0, (FIGURE_SIZE - self.area.height) / 2.0),
            FIGURE_SIZE,
        )
    }

    /// Returns the area that the person usually needs for their figure and their texts.
    pub(super) fn room(&self) -> Rect {
        let drop = (USUAL_SIZE.height - self.area.height) / 2.0;
        Rect::new(self.area.centre.moved(0.0, drop), USUAL_SIZE.width, USUAL_SIZE.height)
    }

    /// Returns the name by which the person is highlighted, which is the same in all languages.
    fn highlight_name(&self) -> String {
        self.person.map_or_else(|| "client".to_owned(), Person::name)
    }

    /// Returns the area of the person's name, below the figure.
    fn name_line(&self) -> Rect {
        let centre = self.figure().centre.moved(0.0, f64::midpoint(FIGURE_SIZE, LINE_HEIGHT) + 0.5);
        Rect::new(centre, self.area.width, LINE_HEIGHT - 2.0)
    }

    /// Returns the part of a route from the person's figure that is clear of the figure and the texts.
    pub(super) fn clear_part(&self, route: Curve) -> Curve {
        let figure = self.figure();
        let is_covered = |point: Point| {
            let spot = Rect::square(point, 8.0);
            let is_above_texts = point.y < figure.centre.y + FIGURE_SIZE / 2.0;
            figure.overlaps(spot) || (self.outline.overlaps(spot) && !is_above_texts)
        };
        let last_covered =
            route.points(40).zip(0_u32..).filter(|(point, _)| is_covered(*point)).last();
        let hidden = last_covered.map_or(0.0, |(_, step)| f64::from(step + 1) / 40.0);
        route.reversed().until(1.0 - hidden.min(0.8)).reversed()
    }
}

/// Lists the people to draw, all at `centre`. `next` stands alone while nobody has used the key.
fn cast(input: &LayoutInput<'_>, next: Person, centre: Point) -> Vec<PlacedPerson> {
    let ring = input.ring;
    let is_named = |last: &&LastUse| {
        input.caption.is_some_and(|caption| caption.mentions(&last.person.name()))
    };
    let (named, unnamed): (Vec<_>, Vec<_>) = ring.people.iter().partition(is_named);
    let area = Rect::new(centre, LEAST_SIZE.width, LEAST_SIZE.height);
    let place = |side, person: Option<Person>, request| {
        let name = person.map_or_else(|| text!("client").to_owned(), Person::name);
        PlacedPerson { name, person, side, area, request, outline: area }
    };
    if ring.topology.sides.is_empty() {
        let asking = ring.answer.as_ref();
        let mut people =
            Vec::from_iter(asking.map(|answer| place(0, answer.person, Some(answer.request))));
        let others = named
            .into_iter()
            .chain(unnamed.into_iter().filter(|last| !last.is_idle))
            .filter(|last| asking.is_none_or(|answer| answer.person != Some(last.person)));
        people.extend(others.map(|last| place(0, Some(last.person), None)));
        people.truncate(MAX_PEOPLE);
        if people.is_empty() {
            people.push(place(0, Some(next), None));
        }
        // The order decides who gets a place first, and must not depend on who asks.
        ringside_sorted::sort_few_by_key(&mut people, |placed| {
            placed.person.map_or(usize::MAX, Person::side)
        });
        return people;
    }
    let mut by_side: Vec<Option<Person>> =
        ring.topology.sides.iter().map(|side| side.person).collect();
    let mut asking = None;
    if let Some(answer) = &ring.answer {
        let own_side =
            by_side.iter().position(|person| person.is_some() && *person == answer.person);
        let near_side = answer.near.and_then(|node| ring.topology.side_of(node));
        let side = near_side.or(own_side).unwrap_or_default();
        // A request may have begun before the partition, or a script may send it through another side.
        by_side.swap(side, own_side.unwrap_or(side));
        asking = Some((side, answer));
    }
    let person_on = |(side, person): (usize, Option<Person>)| {
        let answer =
            asking.filter(|(asking_side, _)| *asking_side == side).map(|(_, answer)| answer);
        Some(match answer {
            Some(answer) => place(side, answer.person, Some(answer.request)),
            None => place(side, Some(person?), None),
        })
    };
    let mut people: Vec<_> = by_side.into_iter().enumerate().filter_map(person_on).collect();
    for last in named {
        if people.iter().all(|placed| placed.person != Some(last.person)) {
            let side = last.near.and_then(|node| ring.topology.side_of(node));
            people.push(place(side.unwrap_or_default(), Some(last.person), None));
        }
    }
    people
}

/// Returns the greatest radius of a ring at `centre` that leaves the upper corners of `around` to the people.
pub(super) fn reach_between_people(around: Rect, centre: Point) -> f64 {
    around.corner().moved(LEAST_SIZE.width + 3.0, LEAST_SIZE.height + 3.0).distance(centre)
}

impl RingLayout {
    /// Gives each person their own corner. If no line of a partition can run between those corners, a person moves to a place on
    /// their side. If there is none, the sides are numbered.
    pub(super) fn place_people(&mut self, input: &LayoutInput<'_>) {
        self.people = input.person.map_or_default(|next| cast(input, next, self.ring.centre));
        if let Some(boundary) = self.space.boundary.take() {
            let is_free_to_turn = input.dragged_line.is_none() && !self.people.is_empty();
            let turned = (is_free_to_turn && self.try_to_place_people())
                .then(|| boundary.turned_between(self.ring.centre, &self.nodes, &self.people));
            self.space.boundary = turned.flatten().or(Some(boundary));
            if self.try_to_place_people() {
                return;
            }
            self.space.boundary = None;
        }
        for (badge, _) in side_badges(self) {
            self.space.take_disc(badge);
        }
        // On a tiny ring, the person whose request is shown is the last to go.
        while !self.try_to_place_people() {
            let idle = self.people.iter().rposition(|person| person.request.is_none());
            self.people.remove(idle.unwrap_or_default());
        }
    }

    fn try_to_place_people(&mut self) -> bool {
        let mut places: Vec<Option<Rect>> = self.places().into_iter().map(Some).collect();
        let mut areas = vec![None; self.people.len()];
        // First everybody tries the person's own place, then a place with room for their texts, and then any.
        for round in 0..3 {
            for (person, area) in
                self.people.iter().zip(&mut areas).filter(|(_, area)| area.is_none())
            {
                let own = person.person.map(|person| person.side() % 4);
                let suits = |index: &usize| {
                    places[*index].is_some_and(|area| {
                        let needed = if round < 2 {
                            PlacedPerson { area, ..person.clone() }.room()
                        } else {
                            area
                        };
                        (round > 0 || own == Some(*index))
                            && self.space.covers_nothing(area)
                            && self
                                .boundary()
                                .is_none_or(|line| line.side_of(needed) == Some(person.side))
                    })
                };
                *area = (0..places.len()).find(suits).and_then(|index| places[index].take());
            }
        }
        let Some(areas) = areas.into_iter().collect::<Option<Vec<Rect>>>() else { return false };
        for (person, area) in self.people.iter_mut().zip(areas) {
            (person.area, person.outline) = (area, area);
        }
        true
    }

    /// Lists the places for figures with their names: the corners, and the middles of both sides. Ann and Ben have the
    /// left corners, or in a narrow picture the upper ones.
    fn places(&self) -> Vec<Rect> {
        let room = self.space.room();
        let is_narrow = room.width < LEAST_WIDTH_WITH_SIDES;
        let outermost = (room.width - LEAST_SIZE.width) / 2.0 - 2.0;
        // The person stands as far from the edge as their texts need, but not nearer to the ring than their figure allows.
        let x = (self.rim().radius + 175.0).min(outermost - if is_narrow { 48.0 } else { 62.0 });
        let x = x.max(self.rim().radius + 20.0).min(outermost);
        let top = (LEAST_SIZE.height - room.height) / 2.0 + 2.0;
        let top = if is_narrow { top } else { top.max(-self.rim().radius - 12.0) };
        let bottom = LEAST_SIZE.height / 2.0 + room.height / 2.0
            - if is_narrow { USUAL_SIZE.height } else { FULL_HEIGHT };
        let corners = if is_narrow {
            [(-x, top), (x, top), (-x, bottom), (x, bottom)]
        } else {
            [(-x, top), (-x, bottom), (x, bottom), (x, top)]
        };
        let offsets = corners.into_iter().chain([(-x, -12.0), (x, -12.0)]);
        offsets
            .map(|(x, y)| Rect::new(room.centre.moved(x, y), LEAST_SIZE.width, LEAST_SIZE.height))
            .collect()
    }
}

impl RingPicture<'_> {
    pub(super) fn draw_people(&mut self) {
        self.begin_layer("people");
        let mut people = std::mem::take(&mut self.layout.people);
        for person in &people {
            let start = self.scene.next_shape();
            let mut figure = person.figure();
            if self.layout.has_numbered_sides() {
                self.draw_side_number(figure.centre.moved(17.0, -7.0), person.side);
                self.layout.space.take(Rect::new(figure.centre, person.area.width, FIGURE_SIZE));
                figure.centre.x -= 4.0;
            }
            let paint = if person.request.is_some() { Paint::Ink } else { Paint::Grey };
            self.scene.scaled_path(paint, PERSON_OUTLINE.to_owned(), figure.centre, 1.0);
            self.layout.space.take(figure);
            self.scene.name_since(start, person.highlight_name());
        }
        // A long name may take more than its line, but not the line of another person.
        for index in 0..people.len() {
            let mut others: Vec<Rect> = people.iter().map(PlacedPerson::name_line).collect();
            others.remove(index);
            let person = &mut people[index];
            let start = self.scene.next_shape();
            match self.ring.answer.as_ref().filter(|_| person.request.is_some()) {
                Some(answer) => self.draw_request(person, answer, &others),
                None => self.draw_last_use(person, &others),
            }
            self.scene.name_since(start, person.highlight_name());
            self.scene.label_thing(person.highlight_name(), person.name.clone(), person.outline);
        }
        self.layout.people = people;
    }

    /// Draws what a person has last asked, or what they know.
    fn draw_last_use(&mut self, person: &mut PlacedPerson, others: &[Rect]) {
        let mut uses = self.ring.people.iter();
        let last = uses.find(|last| Some(last.person) == person.person && !last.verb.is_empty());
        let placing = Placing::of_name(person, others, last.is_some_and(|last| last.has_failed));
        match last {
            Some(last) => self.draw_deed(
                person,
                TextStyle::Note,
                &last.verb,
                &borrowed(&last.values),
                placing,
            ),
            None => self.draw_name(person, TextStyle::Note, placing),
        }
    }

    /// Draws a person's name with a verb and its values. In little room, the person's name and the marks of the values stay.
    fn draw_deed(
        &mut self,
        person: &mut PlacedPerson,
        style: TextStyle,
        verb: &str,
        values: &[Option<&str>],
        placing: Placing<'_>,
    ) {
        let words = format!("{} {verb}", person.name);
        self.scene.describe(&match values {
            [] => format!("{words}."),
            _ => format!("{words} {}.", describe_values(values)),
        });
        let mut forms = phrases(style, &words, values);
        let shortest = forms.split_off(if values.len() == 1 { 3 } else { forms.len() });
        if self.draw_first_fitting(person, &forms, placing) {
            return;
        }
        // A name above a value is better than a value without its name, if the room is deep enough.
        let has_depth = self.layout.space.room().width >= LEAST_WIDTH_WITH_SIDES;
        if has_depth || !self.draw_first_fitting(person, &shortest, placing) {
            self.draw_name(person, style, Placing { is_bad: false, ..placing });
            let mut forms = phrases(style, verb, values);
            forms.extend(phrases(style, "", values).pop().filter(|_| !values.is_empty()));
            self.draw_first_fitting(person, &forms, placing.below(person));
        }
    }

    fn draw_name(&mut self, person: &mut PlacedPerson, style: TextStyle, placing: Placing<'_>) {
        if !self.draw_first_fitting(person, &[Line::new(style, &person.name)], placing) {
            let line = person.name_line();
            self.label(Text::note(line.centre, TextStyle::Note.fit(&person.name, line.width)));
        }
    }

    /// Draws what a person asks or has got.
    fn draw_request(&mut self, person: &mut PlacedPerson, answer: &AnswerFrame, others: &[Rect]) {
        let values: Vec<Option<&str>> =
            answer.values.iter().flatten().map(|value| Some(value.as_str())).collect();
        let mut verb = answer.verb.to_owned();
        if answer.values.as_ref().is_some_and(Vec::is_empty) {
            verb = format!("{verb} {}", text!("nothing"));
        }
        let placing = Placing::of_name(person, others, answer.has_failed());
        self.draw_deed(person, TextStyle::Bold, &verb, &values, placing);
        let missed = borrowed(&answer.missed);
        let (words, value) = match (answer.missed.first(), &answer.parent) {
            (Some(_), _) if answer.is_stale => (text!("stale: missed"), missed),
            _ if answer.read_earlier.is_some() => {
                (text!("older than"), vec![answer.read_earlier.as_deref()])
            }
            (Some(_), _) => (text!("missed" in "value"), missed),
            _ if answer.is_stale => (text!("stale"), Vec::new()),
            (None, Some(parent)) => (text!("parent" in "version"), vec![Some(parent.as_str())]),
            (None, None) => ("", Vec::new()),
        };
        if !words.is_empty() {
            let mut notes = phrases(TextStyle::Bold, words, &value);
            notes.extend(answer.is_stale.then(|| Line::new(TextStyle::Bold, text!("stale"))));
            let names = if value.is_empty() { String::new() } else { describe_values(&value) };
            self.scene.describe(&format!("({}).", format!("{words} {names}").trim_end()));
            let is_bad = answer.is_warning || answer.read_earlier.is_some();
            self.draw_first_fitting(person, &notes, Placing { is_bad, ..placing.below(person) });
        }
        self.draw_wait(person, answer, placing);
    }

    /// Says below a person how long they have waited, and how long they did before R or W changed.
    fn draw_wait(&mut self, person: &mut PlacedPerson, answer: &AnswerFrame, placing: Placing<'_>) {
        let Some(wait) = &answer.wait else { return };
        let time = format::wait(wait.time);
        let words = if answer.is_waiting {
            text!("waiting: {time}")
        } else if answer.has_failed() {
            text!("after {time}" in "waiting")
        } else {
            text!("waited {time}")
        };
        self.scene.describe(&format!("({words})."));
        let style = if wait.is_notable { TextStyle::StrongNote } else { TextStyle::Note };
        let forms = [words, time].map(|words| Line::new(style, &words));
        let placing = Placing { is_bad: false, ..placing };
        self.draw_first_fitting(person, &forms, placing.below(person));
        if let Some((time, quorum)) = &wait.previous {
            let time = format::wait(*time);
            let words = text!("last time {time}, with {quorum}");
            self.scene.describe(&format!("({words})."));
            let forms = [words, format!("{quorum}: {time}")]
                .map(|words| Line::new(TextStyle::Note, &words));
            self.draw_first_fitting(person, &forms, placing.below(person));
        }
    }

    /// Draws the first of several lines that has room, and returns whether one had.
    fn draw_first_fitting(
        &mut self,
        person: &mut PlacedPerson,
        lines: &[Line],
        placing: Placing<'_>,
    ) -> bool {
        let layout = &self.layout;
        let is_wanted = |area: Rect| {
            !placing.others.iter().any(|other| other.overlaps(area))
                && !layout.ring.overlaps(area)
                && layout
                    .boundary()
                    .is_none_or(|boundary| boundary.side_of(area) == Some(person.side))
        };
        // A short line in its place is better than a long line far from its person.
        let found = [placing.reach.min(8.0), placing.reach].into_iter().find_map(|reach| {
            lines.iter().find_map(|line| {
                let ideal = Rect::new(placing.at, line.width(), LINE_HEIGHT - 2.0);
                let ideal = ideal.pushed_into(layout.space.room().grown(-1.0));
                Some((line, layout.space.nearest(ideal, reach, &is_wanted)?))
            })
        });
        let Some((line, area)) = found else { return false };
        self.layout.space.take(area);
        person.outline = person.outline.union(area);
        line.clone().bad_if(placing.is_bad).draw(
            self.scene,
            self.marks,
            area.centre,
            Align::Middle,
        );
        true
    }
}

/// Where a line of a person may stand.
#[derive(Clone, Copy)]
struct Placing<'view> {
    at: Point,
    /// The distance by which the line may move.
    reach: f64,
    /// The lines of the other people.
    others: &'view [Rect],
    /// Whether the line is red.
    is_bad: bool,
}

impl<'view> Placing<'view> {
    fn of_name(person: &PlacedPerson, others: &'view [Rect], is_bad: bool) -> Self {
        Self { at: person.name_line().centre, reach: 8.0, others, is_bad }
    }

    /// Returns the place of a further line below a person's texts.
    fn below(self, person: &PlacedPerson) -> Self {
        let y = person.outline.centre.y + f64::midpoint(person.outline.height, LINE_HEIGHT);
        Self { at: Point::new(self.at.x, y), reach: NOTE_REACH, ..self }
    }
}
