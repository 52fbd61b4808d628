//! The people who make requests: where they stand, and what they have asked and got.

use ringside_lab::views::ring::{AnswerFrame, LastUse};
use ringside_lab::{Person, RequestId};
use ringside_language::text;

use super::card::{describe_values, value_name};
use super::faults::side_badges;
use super::{LayoutInput, RingLayout, RingPicture};
use crate::drawing::Point;
use crate::drawing::scene::{Align, Paint, Rect, Size, Text, TextStyle};
use crate::format;

/// The head and the shoulders of a person, as an SVG path in a square of 32 units around the origin.
pub const PERSON_OUTLINE: &str =
    "M0-16a7.5 7.5 0 0 1 0 15a7.5 7.5 0 0 1 0-15zM-15 16a15 15 0 0 1 30 0z";
const FIGURE_SIZE: f64 = 32.0;
const LINE_HEIGHT: f64 = 20.0;
const MARK_SIZE: f64 = 17.0;
/// The rooms that a person may get, largest first: for an answer with her waits, for an answer with a note, for an answer,
/// and for her name alone.
const ROOMS: [Size; 4] = [
    Size { width: 150.0, height: 112.0 },
    Size { width: 150.0, height: 74.0 },
    Size { width: 104.0, height: 54.0 },
    Size { width: 54.0, height: 52.0 },
];
/// The places of people without a partition, in radii from the centre. The opening has its replicas on the right, and
/// their messages need room.
const PLACES: [Point; 3] =
    [Point::new(-0.22, -0.33), Point::new(-0.22, 0.36), Point::new(0.4, 0.0)];
/// The distance by which a text that does not fit below its person may move.
const NOTE_REACH: f64 = 70.0;

/// A person with her place.
#[derive(Clone, Debug, PartialEq)]
pub struct PlacedPerson {
    /// Her name.
    pub name: String,
    /// The person, or `None` for a client of the workload.
    pub person: Option<Person>,
    /// The index of her side, which is zero without a partition.
    pub side: usize,
    /// The area of her figure and her name.
    pub area: Rect,
    /// The shown request, if it is hers.
    pub request: Option<RequestId>,
    /// The area of her figure and all her texts.
    pub(super) outline: Rect,
}

impl PlacedPerson {
    /// Returns the area of her head and shoulders.
    pub fn figure(&self) -> Rect {
        Rect::square(
            self.area.centre.moved(0.0, (FIGURE_SIZE - self.area.height) / 2.0),
            FIGURE_SIZE,
        )
    }

    /// Returns the name by which she is highlighted, which is the same in all languages.
    fn highlight_name(&self) -> String {
        self.person.map_or_else(|| "client".to_owned(), Person::name)
    }

    /// Returns the area of her name, below the figure.
    fn name_line(&self) -> Rect {
        let centre = self.figure().centre.moved(0.0, f64::midpoint(FIGURE_SIZE, LINE_HEIGHT) + 0.5);
        Rect::new(centre, self.area.width, LINE_HEIGHT - 2.0)
    }

    /// Returns the point at which a line from her figure to `target` is clear of the figure and the texts.
    pub(super) fn edge_towards(&self, target: Point) -> Point {
        let figure = self.figure();
        let is_clear = |point: &Point| {
            let spot = Rect::square(*point, 8.0);
            let is_above_texts = point.y < figure.centre.y + FIGURE_SIZE / 2.0;
            !figure.overlaps(spot)
                && (!self.outline.overlaps(spot) || (is_above_texts && target.y < point.y))
        };
        let mut points = (0..30).map(|step| figure.centre.towards(target, f64::from(step) / 30.0));
        points.find(is_clear).unwrap_or(target)
    }
}

/// Lists the people to draw, all at `centre`. `next` stands alone while nobody has used the key.
fn cast(input: &LayoutInput<'_>, next: Person, centre: Point) -> Vec<PlacedPerson> {
    let ring = input.ring;
    let is_named = |last: &&LastUse| {
        input.caption.is_some_and(|caption| caption.mentions(&last.person.name()))
    };
    let (named, unnamed): (Vec<_>, Vec<_>) = ring.people.iter().partition(is_named);
    let area = Rect::new(centre, ROOMS[3].width, ROOMS[3].height);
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
        people.truncate(PLACES.len());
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

impl RingLayout {
    /// Gives each person a place on her side. If the line of a partition leaves no room for that, the sides are numbered.
    pub(super) fn place_people(&mut self, input: &LayoutInput<'_>) {
        self.people = input.person.map_or_default(|next| cast(input, next, self.ring.centre));
        if self.boundary().is_some() && self.try_to_place_people() {
            return;
        }
        self.space.boundary = None;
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
        let largest = if self.has_numbered_sides() { 2 } else { 0 };
        let Some(rooms) = (largest..ROOMS.len()).find_map(|index| self.find_rooms(&ROOMS[index..]))
        else {
            return false;
        };
        for (person, room) in self.people.iter_mut().zip(rooms) {
            person.area.centre = room.centre.moved(0.0, (person.area.height - room.height) / 2.0);
            person.outline = person.area;
        }
        true
    }

    /// Finds a room of one of these sizes for each person, preferably inside the ring.
    fn find_rooms(&self, sizes: &[Size]) -> Option<Vec<Rect>> {
        let mut space = self.space.clone();
        let mut rooms = Vec::new();
        for person in &self.people {
            let ideal = self.ideal_place(person);
            let find = |size: &Size, is_inside: bool| {
                let is_wanted = |area: Rect| {
                    self.ring.contains(area) == is_inside
                        && self
                            .boundary()
                            .is_none_or(|boundary| boundary.side_of(area) == Some(person.side))
                };
                let reach = if is_inside {
                    self.node_circle.radius * 0.8
                } else {
                    space.room().width * 0.7
                };
                space.nearest(Rect::new(ideal, size.width, size.height), reach, &is_wanted)
            };
            // An answer needs more than the smallest room, so a larger room outside the ring comes before that one.
            let (smallest, larger) = sizes.split_last()?;
            let room = (larger.iter().find_map(|size| find(size, true)))
                .or_else(|| find(larger.last()?, false))
                .or_else(|| find(smallest, true))
                .or_else(|| find(smallest, false))?;
            space.take(room.grown(if larger.is_empty() { 2.0 } else { 10.0 }));
            rooms.push(room);
        }
        Some(rooms)
    }

    fn ideal_place(&self, placed: &PlacedPerson) -> Point {
        let side = placed.side;
        let centre = self.ring.centre;
        if let Some(boundary) = self.boundary() {
            return boundary.middle_of_side(side, self.node_circle);
        }
        if !self.has_numbered_sides() {
            if self.has_band && self.people.len() == 1 {
                return centre;
            }
            let place = PLACES[placed.person.map_or(0, Person::side) % PLACES.len()];
            let radius = self.node_circle.radius;
            return centre
                .moved(if self.has_band { 0.0 } else { place.x * radius }, place.y * radius);
        }
        let mut mean = centre;
        for (node, count) in self.nodes.iter().filter(|node| node.side == side).zip(1..) {
            mean = mean.towards(node.disc.centre, 1.0 / f64::from(count));
        }
        centre.towards(mean, 0.55)
    }
}

/// A line of text that may have the marks of values in it: `Ann read ● blue`.
struct Phrase<'view> {
    words: String,
    values: &'view [Option<&'view str>],
    /// The text after the marks.
    ending: String,
    style: TextStyle,
}

impl Phrase<'_> {
    const fn plain(words: String, style: TextStyle) -> Self {
        Self { words, values: &[], ending: String::new(), style }
    }

    fn marks_width(&self) -> f64 {
        if self.values.is_empty() { 0.0 } else { MARK_SIZE * self.values.len() as f64 + 7.0 }
    }

    fn area(&self, centre: Point) -> Rect {
        let width =
            self.style.width(&self.words) + self.marks_width() + self.style.width(&self.ending);
        Rect::new(centre, width, LINE_HEIGHT - 2.0)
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
            self.scene.scaled_path(Paint::Ink, PERSON_OUTLINE.to_owned(), figure.centre, 1.0);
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
        self.draw_line_to_coordinator();
    }

    /// Draws what a person has last asked, or what she knows. In little room, her name and the marks of the values stay.
    fn draw_last_use(&mut self, person: &mut PlacedPerson, others: &[Rect]) {
        let Some(last) = self
            .ring
            .people
            .iter()
            .find(|last| Some(last.person) == person.person && !last.verb.is_empty())
        else {
            return self.draw_name(person, others);
        };
        let values: Vec<Option<&str>> = last.values.iter().map(Option::as_deref).collect();
        let words = format!("{} {}", person.name, last.verb);
        self.describe_person(&words, &values);

        let placing =
            Placing { at: person.name_line().centre, reach: 8.0, others, is_bad: last.has_failed };
        if !self.draw_first_fitting(person, &phrases(&words, &values)[1..], placing) {
            self.draw_name(person, others);
            let mut forms = phrases(&last.verb, &values).split_off(1);
            forms.extend(phrases("", &values).pop().filter(|_| !values.is_empty()));
            self.draw_first_fitting(
                person,
                &forms,
                Placing { reach: 12.0, ..placing.below(person) },
            );
        }
    }

    fn describe_person(&mut self, words: &str, values: &[Option<&str>]) {
        self.scene.describe(&match values {
            [] => format!("{words}."),
            _ => format!("{words} {}.", describe_values(values)),
        });
    }

    fn draw_name(&mut self, person: &mut PlacedPerson, others: &[Rect]) {
        let whole = Phrase::plain(person.name.clone(), TextStyle::Bold);
        let line = person.name_line();
        if !self.draw_first_fitting(
            person,
            &[whole],
            Placing { at: line.centre, reach: 0.0, others, is_bad: false },
        ) {
            self.label(
                Text::note(line.centre, TextStyle::StrongNote.fit(&person.name, line.width))
                    .strong(),
            );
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
        let words = format!("{} {verb}", person.name);
        self.describe_person(&words, &values);
        let is_bad = answer.has_failed();
        let placing = Placing { at: person.name_line().centre, reach: 8.0, others, is_bad };

        if !self.draw_first_fitting(person, &phrases(&words, &values), placing) {
            self.draw_name(person, others);
            self.draw_first_fitting(person, &phrases(&verb, &values), placing.below(person));
        }
        let missed = answer.missed.iter().map(Option::as_deref).collect();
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
            let mut notes = phrases(words, &value);
            if answer.is_stale {
                notes.extend(phrases(text!("stale"), &[]));
            }
            let names = if value.is_empty() { String::new() } else { describe_values(&value) };
            self.scene.describe(&format!("({}).", format!("{words} {names}").trim_end()));
            self.draw_first_fitting(
                person,
                &notes,
                Placing {
                    is_bad: answer.is_warning || answer.read_earlier.is_some(),
                    ..placing.below(person)
                },
            );
        }
        self.draw_wait(person, answer, placing);
    }

    /// Says below a person how long she has waited, and how long she did before R or W changed.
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
        let forms = [words, time].map(|words| Phrase::plain(words, TextStyle::StrongNote));
        self.draw_first_fitting(person, &forms, placing.below(person));
        if let Some((time, quorum)) = &wait.previous {
            let time = format::wait(*time);
            let words = text!("last time {time}, with {quorum}");
            self.scene.describe(&format!("({words})."));
            let forms = [words, format!("{quorum}: {time}")]
                .map(|words| Phrase::plain(words, TextStyle::Note));
            self.draw_first_fitting(
                person,
                &forms,
                Placing { is_bad: false, ..placing.below(person) },
            );
        }
    }

    /// Draws the line from the person who asks to her coordinator.
    fn draw_line_to_coordinator(&mut self) {
        let coordinator =
            self.ring.answer.as_ref().and_then(|answer| self.layout.node(answer.coordinator?));
        let asking = self.layout.people.iter().find(|person| person.request.is_some());
        if let Some((node, person)) = coordinator.zip(asking) {
            let route = self.layout.route_from_person(person, node);
            if !node.outline().overlaps(Rect::square(route.0[0], 0.0)) {
                let start = self.scene.next_shape();
                self.scene.path(Paint::Line, route.path());
                self.scene.name_since(start, person.highlight_name());
            }
        }
    }

    /// Draws the first of several phrases that has room, and returns whether one had.
    fn draw_first_fitting(
        &mut self,
        person: &mut PlacedPerson,
        phrases: &[Phrase<'_>],
        placing: Placing<'_>,
    ) -> bool {
        let layout = &self.layout;
        let is_wanted = |area: Rect| {
            !placing.others.iter().any(|other| other.overlaps(area))
                && layout
                    .boundary()
                    .is_none_or(|boundary| boundary.side_of(area) == Some(person.side))
        };
        // A short phrase in its place is better than a long phrase far from its person.
        let found = [placing.reach.min(12.0), placing.reach].into_iter().find_map(|reach| {
            phrases.iter().find_map(|phrase| {
                Some((phrase, layout.space.nearest(phrase.area(placing.at), reach, &is_wanted)?))
            })
        });
        let Some((phrase, area)) = found else { return false };
        self.layout.space.take(area);
        person.outline = person.outline.union(area);
        let words = Text::new(phrase.style, area.centre, &phrase.words).bad_if(placing.is_bad);
        if phrase.values.is_empty() {
            self.scene.text(words);
            return true;
        }
        let joint = area.centre.moved(phrase.style.width(&phrase.words) - area.width / 2.0, 0.0);
        self.scene.text(Text { at: joint, ..words }.aligned(Align::End));
        for (value, index) in phrase.values.iter().zip(0..) {
            let x = 4.0 + (f64::from(index) + 0.5) * MARK_SIZE;
            self.scene.value(self.marks, *value, joint.moved(x, 0.0), MARK_SIZE);
        }
        if !phrase.ending.is_empty() {
            let ending =
                Text::new(phrase.style, joint.moved(phrase.marks_width(), 0.0), &phrase.ending);
            self.scene.text(ending.aligned(Align::Start).bad_if(placing.is_bad));
        }
        true
    }
}

/// Where a phrase may stand.
#[derive(Clone, Copy)]
struct Placing<'view> {
    at: Point,
    /// The distance by which the phrase may move.
    reach: f64,
    /// The lines of the other people.
    others: &'view [Rect],
    /// Whether the phrase is red.
    is_bad: bool,
}

impl Placing<'_> {
    /// Returns the place of a further line below a person's texts.
    fn below(self, person: &PlacedPerson) -> Self {
        let y = person.outline.centre.y + f64::midpoint(person.outline.height, LINE_HEIGHT);
        Self { at: Point::new(self.at.x, y), reach: NOTE_REACH, ..self }
    }
}

/// Lists the ways to write some words with values, longest first. The shortest has only the marks of the values.
fn phrases<'view>(words: &str, values: &'view [Option<&'view str>]) -> Vec<Phrase<'view>> {
    let shown = &values[..values.len().min(3)];
    let count = if shown.len() < values.len() {
        format!("+{}", values.len() - shown.len())
    } else {
        String::new()
    };
    let name = |width: f64| match values {
        [value] => TextStyle::Bold.fit(&value_name(*value), width),
        _ => count.clone(),
    };
    let forms = [
        (TextStyle::Bold, name(200.0)),
        (TextStyle::StrongNote, name(200.0)),
        (TextStyle::StrongNote, name(130.0)),
        (TextStyle::StrongNote, count.clone()),
    ];
    forms
        .map(|(style, ending)| Phrase { words: words.to_owned(), values: shown, ending, style })
        .into()
}
