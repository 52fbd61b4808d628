//! View parameters, which say how a run is shown. They come after the run in the app's URL.
//!
//! ```text
//!   #<run>?lens=twins&key=colour&operation=281474976710656&twin=R~2&speed=1-30&at=1500000~4711
//!   #?scenario=partition&speed=auto
//!   #?scenario=partition&step=3
//!   #?lesson=hints
//!   #?tour=1
//!   #?example=0
//!   #?text=Ann%20reads%20x
//!   #?puzzle=old-news
//!   #?lecture=plan.45
//! ```
//!
//! `<run>` is the packed run, which the `lab` crate writes and reads. It can be left out if a parameter names a
//! built-in scenario. A URL without parameters is valid, and an unknown parameter is ignored.
//!
//! The `lens` parameter names the open picture. `at` is the position in the run: the virtual time in microseconds, and the
//! number of journal entries. `twin=R~2` compares the run with its *twin*, the same run with one setting changed: here,
//! R is 2. The parameters of a guide are those of a [`Place`].

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use ringside_lab::story::{Percentile, Picture};
use ringside_lab::timeline::Timeline;
use ringside_lab::twins::TwinSetting;
use ringside_lab::{Instant, NodeId, RequestId};
use ringside_planning::compare::Survival;

use super::emphasis::Emphasis;
use super::layout::ChartSpan;
use super::open_panel::OpenPanel;
use super::puzzle_address::TEACH_PREFIX;
use crate::state::language::Language;
use crate::state::lecture::LecturePlace;
use crate::state::place::{Place, Step};
use crate::state::speed::SpeedChoice;

/// How a run is shown: the open view, the selection, the twin, the speed and the position.
#[derive(Clone, Debug, Default, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct ViewParams {
    /// The name of the built-in scenario, in a URL that has no run.
    pub scenario: Option<String>,
    /// The text of a typed example, in a URL that has no run.
    pub text: Option<String>,
    /// The open picture.
    pub picture: Option<Picture>,
    /// Whether the address names only the Staleness view. Its chart is then "Over time", until the user reads a key.
    pub names_no_chart: bool,
    /// The time that "Over time" covers, if it is not the last minute.
    pub span: Option<ChartSpan>,
    /// The chosen percentile of Waiting.
    pub percentile: Option<Percentile>,
    /// The ticked columns of the measured table. Without them, Compare shows its predictions.
    pub survival: Option<Survival>,
    /// The selected time on the curve of "After a write" in milliseconds, if it is not the default.
    pub curve_time_ms: Option<f64>,
    /// Whether the SLOs have their full windows.
    pub has_full_windows: bool,
    /// The open panel. Only the address of a lecture's step has it.
    pub panel: Option<OpenPanel>,
    pub emphasis: Emphasis,
    /// The selected key.
    pub key: Option<String>,
    /// Whether Ranges draws the walk of that key.
    pub is_key_marked: bool,
    /// The selected operation, if any.
    pub operation: Option<RequestId>,
    /// The user's last operation, if it is not shown.
    pub dismissed: Option<RequestId>,
    /// Whether the selection goes on following the run.
    pub is_following: bool,
    /// The two replicas whose Merkle trees are shown.
    pub pair: Option<[NodeId; 2]>,
    /// The node that the Gossip view is about.
    pub gossip_subject: Option<NodeId>,
    /// The value of the merge that Ann has begun. It is empty if she deletes the siblings.
    pub merge: Option<String>,
    /// That merge's request, while it is under way.
    pub merge_request: Option<RequestId>,
    /// The setting in which the twin differs, if one was chosen.
    pub twin: Option<TwinSetting>,
    /// The speed of time.
    pub speed: Option<SpeedChoice>,
    /// The position within the run, or `None` for its end.
    pub position: Option<Position>,
    /// The place in the open guide, if any.
    pub place: Option<Place>,
    /// The lecture that stands above the run, if any.
    pub lecture: Option<LecturePlace>,
    /// Where "Back to the traffic" leads, while a case is open.
    pub way_back: Option<WayBackParams>,
    /// The [address](super::puzzle_address) of the open puzzle, if any.
    pub puzzle: Option<String>,
    /// The student who has handed the link in. The app does not pass on the name of a link that it has opened.
    pub student: Option<String>,
    /// The language of the app, or `None` for the user's own language.
    pub language: Option<Language>,
}

/// A position within a run. Several events can happen at the same instant, so the time alone is not exact. The position
/// therefore also counts the journal entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Position {
    /// The virtual time.
    pub at: Instant,
    /// The number of journal entries that were written.
    pub entry_count: u64,
}

/// The picture and the key from which the user has opened a case: `back=all-keys~colour`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WayBackParams {
    /// A value of the parameter `lens`.
    pub lens: String,
    pub key: String,
    /// The moment, as the parameter `back-at` has it in microseconds. Without one, the way back leads to the run's end.
    pub at: Option<Instant>,
}

/// The separator between a setting's name and its value, and between the parts of a position.
const SEPARATOR: char = '~';

impl ViewParams {
    /// Parses the parameters that follow the `?` in a URL's fragment.
    pub fn parse(fragment: &str) -> Self {
        let mut params = Self::default();
        let Some((packed_run, query)) = fragment.split_once('?') else { return params };
        let mut place_parameters = Vec::new();
        for (name, value) in query.split('&').filter_map(|parameter| parameter.split_once('=')) {
            let Some(mut value) = percent_decode(value) else { continue };
            if !matches!(
                name,
                "key" | "twin" | "text" | "student" | "back" | "merge" | "panel" | "spot" | "note"
            ) {
                // Only these values can contain spaces. In any other value, a space comes from a mail
                // program that wrapped the link, so remove it.
                value.retain(|character| !character.is_whitespace());
            }
            match name {
                "lens" => params.read_lens(&value),
                "with" | "without" | "spot" | "note" => params.emphasis.read(name, &value),
                "panel" => params.panel = OpenPanel::parse(&value),
                "after" => {
                    // `str::parse` would add a table of 10 KB to the first download.
                    params.curve_time_ms =
                        serde_json::from_str(&value).ok().filter(|ms| (0.0..1e9).contains(ms));
                }
                "windows" => params.has_full_windows = value == "full",
                "percentile" => {
                    params.percentile =
                        Percentile::ALL.into_iter().find(|percentile| percentile.name() == value);
                }
                "survive" => params.survival = Survival::parse(&value),
                "student" => params.student = Some(value),
                "key" => params.key = Some(value),
                "walk" => params.is_key_marked = value == "1",
                "operation" => params.operation = value.parse().ok().map(RequestId),
                "twin" => {
                    let parts = value.split_once(SEPARATOR);
                    params.twin = parts.and_then(|(name, value)| TwinSetting::find(name, value));
                }
                "scenario" if packed_run.is_empty() => params.scenario = Some(value),
                "hide" => params.dismissed = value.parse().ok().map(RequestId),
                "follow" => params.is_following = value == "1",
                "merge" => params.merge = Some(value),
                "merge-request" => params.merge_request = value.parse().ok().map(RequestId),
                "node" => params.gossip_subject = value.parse().ok().map(NodeId),
                "pair" => params.pair = parse_pair(&value),
                "span" => params.span = (value == "whole").then_some(ChartSpan::WholeRun),
                "text" if packed_run.is_empty() => params.text = Some(value),
                "puzzle" => params.puzzle = Some(value),
                "teach" => params.puzzle = Some(format!("{TEACH_PREFIX}{value}")),
                "speed" => params.speed = SpeedChoice::parse(&value),
                Language::PARAMETER => params.language = Language::find(&value),
                "back" => {
                    params.way_back = value.split_once(SEPARATOR).map(|(lens, key)| {
                        WayBackParams { lens: lens.to_owned(), key: key.to_owned(), at: None }
                    });
                }
                "back-at" => {
                    if let Some(way_back) = &mut params.way_back {
                        way_back.at = value.parse().ok().map(Instant::from_us);
                    }
                }
                "lecture" => params.lecture = Some(LecturePlace::new(value)),
                "lecture-at" => params.lecture.iter_mut().for_each(|place| place.go_to(&value)),
                "at" => params.position = Position::parse(&value),
                _ => place_parameters.push((name, value)),
            }
        }
        params.place = Place::parse(&place_parameters);
        params
    }

    fn read_lens(&mut self, name: &str) {
        self.picture = Picture::find(name, Picture::OverTime);
        self.names_no_chart = name.eq_ignore_ascii_case(Picture::STALENESS);
    }

    /// Returns the step of the guide, if the parameters name one.
    pub fn step(&self) -> Option<&Step> {
        self.place.as_ref().map(|place| &place.step)
    }

    /// Returns the name of the first unknown parameter in a URL's fragment.
    pub fn first_unknown(fragment: &str) -> Option<&str> {
        const KNOWN_NAMES: [&str; 33] = [
            "with",
            "without",
            "spot",
            "note",
            "panel",
            "after",
            "windows",
            "lecture",
            "lecture-at",
            "hide",
            "back",
            "back-at",
            "student",
            "survive",
            "percentile",
            "teach",
            "text",
            "puzzle",
            "follow",
            "pair",
            "node",
            "merge",
            "merge-request",
            "lens",
            "key",
            "walk",
            "operation",
            "twin",
            "scenario",
            "speed",
            "span",
            Language::PARAMETER,
            "at",
        ];
        let parameters = fragment.split_once('?')?.1.split('&');
        parameters
            .filter_map(|parameter| Some(parameter.split_once('=')?.0))
            .find(|name| !KNOWN_NAMES.contains(name) && !Place::PARAMETERS.contains(name))
    }

    /// Appends the parameters to `packed_run`, and returns the resulting fragment.
    pub fn append_to(&self, packed_run: &str) -> String {
        let scenario = self.scenario.clone().map(|name| ("scenario", name));
        let lens = self.picture.map(|picture| {
            (
                "lens",
                if self.names_no_chart { Picture::STALENESS } else { picture.name() }.to_owned(),
            )
        });
        let key = self.key.clone().map(|key| ("key", key));
        let operation = self.operation.map(|request| ("operation", request.0.to_string()));
        let twin = self.twin.map(|setting| {
            ("twin", format!("{}{SEPARATOR}{}", setting.url_name(), setting.url_value()))
        });
        let speed = self.speed.map(|speed| ("speed", speed.encode()));
        let at = self.position.map(|position| {
            ("at", format!("{}{SEPARATOR}{}", position.at.as_us(), position.entry_count))
        });
        let language =
            self.language.map(|language| (Language::PARAMETER, language.tag().to_owned()));
        let puzzle = self.puzzle.clone().map(|address| match address.strip_prefix(TEACH_PREFIX) {
            Some(page) => ("teach", page.to_owned()),
            None => ("puzzle", address),
        });
        let before_place = [
            scenario,
            lens,
            self.span.map(|_| ("span", "whole".to_owned())),
            self.pair.map(|[one, other]| ("pair", format!("{}{SEPARATOR}{}", one.0, other.0))),
            self.gossip_subject.map(|node| ("node", node.0.to_string())),
            self.survival.map(|survival| ("survive", survival.encode())),
            self.percentile.map(|percentile| ("percentile", percentile.name().to_owned())),
            self.curve_time_ms.map(|time_ms| ("after", time_ms.to_string())),
            self.has_full_windows.then(|| ("windows", "full".to_owned())),
            self.panel.as_ref().and_then(OpenPanel::encode).map(|panel| ("panel", panel)),
            key,
            self.is_key_marked.then(|| ("walk", "1".to_owned())),
            operation,
            self.dismissed.map(|request| ("hide", request.0.to_string())),
            self.is_following.then(|| ("follow", "1".to_owned())),
            self.merge.clone().map(|value| ("merge", value)),
            self.merge_request.map(|request| ("merge-request", request.0.to_string())),
            twin,
            speed,
            self.way_back
                .as_ref()
                .map(|back| ("back", format!("{}{SEPARATOR}{}", back.lens, back.key))),
            self.way_back.as_ref().and_then(|back| Some(("back-at", back.at?.as_us().to_string()))),
            at,
            // The homework follows the name, so that a link that was cut off cannot pass for a shorter name.
            self.student.clone().map(|name| ("student", name)),
        ];
        let lecture = self.lecture.as_ref();
        let after_place = [
            puzzle,
            lecture.map(|place| ("lecture", place.source.clone())),
            lecture.and_then(LecturePlace::encode_step).map(|step| ("lecture-at", step)),
            language,
            self.text.clone().map(|text| ("text", text)),
        ];
        let parameters = before_place
            .into_iter()
            .flatten()
            .chain(self.emphasis.parameters())
            .chain(self.place.iter().flat_map(Place::parameters))
            .chain(after_place.into_iter().flatten());
        with_query(packed_run, &parameters.collect::<Vec<_>>())
    }
}

fn with_query(packed_run: &str, parameters: &[(&str, String)]) -> String {
    let encode = |(name, value): &(&str, String)| format!("{name}={}", percent_encode(value));
    let mut query = parameters.iter().map(encode).collect::<Vec<_>>().join("&");
    if query.ends_with('.') {
        // Escape a final dot, which would be taken for the end of a sentence when the link appears in a text.
        query.replace_range(query.len() - 1.., "%2E");
    }
    if ["%20", "%09", "%0A", "%0D"].iter().any(|space| query.ends_with(space)) {
        // When the app opens a link, it drops encoded whitespace at the end, because mail programs add some. Here
        // the whitespace belongs to a value, so append `&` to keep it.
        query.push('&');
    }
    if query.is_empty() { packed_run.to_owned() } else { format!("{packed_run}?{query}") }
}

impl Position {
    pub(crate) const fn of(timeline: &Timeline) -> Self {
        Self { at: timeline.now(), entry_count: timeline.lab().entries_written() }
    }

    /// Returns the position after all events of a moment.
    pub(crate) const fn end_of(at: Instant) -> Self {
        Self { at, entry_count: u64::MAX }
    }

    fn parse(text: &str) -> Option<Self> {
        let (at, entry_count) = text.split_once(SEPARATOR)?;
        Some(Self {
            at: Instant::from_us(at.parse().ok()?),
            entry_count: entry_count.parse().ok()?,
        })
    }
}

fn parse_pair(text: &str) -> Option<[NodeId; 2]> {
    let (one, other) = text.split_once(SEPARATOR)?;
    Some([NodeId(one.parse().ok()?), NodeId(other.parse().ok()?)])
}

/// Percent-encodes a text, except for letters, digits and `-_.~`.
pub(super) fn percent_encode(text: &str) -> String {
    const UNSAFE: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');
    utf8_percent_encode(text, UNSAFE).to_string()
}

/// Decodes a percent-encoded text, or returns `None` if an escape is malformed or the result is not UTF-8.
pub(super) fn percent_decode(text: &str) -> Option<String> {
    let decoded = percent_decode_str(text).decode_utf8().ok()?;
    // The library keeps a malformed escape as it is, and shortens every other by two bytes.
    (decoded.len() + 2 * text.matches('%').count() == text.len()).then(|| decoded.into_owned())
}

#[cfg(test)]
mod tests {
    use ringside_lab::clean_link;
    use ringside_lab::frame::LogFilter;
    use ringside_lab::story::Detail;

    use crate::state::lecture::{LectureMode, Stop};
    use crate::state::place::StoryPosition;

    use super::*;

    #[test]
    fn view_parameters_round_trip_for_any_key() {
        for key in ["colour", "a b&c=d?e#f%20", "schlüssel 🔑", ""] {
            for picture in Picture::ALL {
                let key = Some(key.to_owned());
                let operation = Some(RequestId(7));
                let twin = Some(TwinSetting::Loss(0.05));
                let speed = SpeedChoice::parse("1-200");
                let position =
                    Some(Position { at: Instant::from_us(1_500_000), entry_count: 4_711 });
                let params = ViewParams {
                    student: key.clone(),
                    place: Some(Place { step: Step::Story(StoryPosition::Step(2)), is_away: true }),
                    span: Some(ChartSpan::WholeRun),
                    dismissed: Some(RequestId(6)),
                    is_following: true,
                    is_key_marked: true,
                    gossip_subject: Some(NodeId(3)),
                    merge: key.clone(),
                    merge_request: Some(RequestId(5)),
                    pair: Some([NodeId(0), NodeId(12)]),
                    way_back: key.clone().map(|key| WayBackParams {
                        lens: picture.name().to_owned(),
                        key,
                        at: Some(Instant::ZERO),
                    }),
                    survival: Survival::parse("node,zone"),
                    percentile: Some(Percentile::P99),
                    curve_time_ms: Some(12.5),
                    has_full_windows: true,
                    panel: key
                        .clone()
                        .map(|key| OpenPanel::Log(LogFilter { key, has_only_failures: true })),
                    emphasis: Emphasis {
                        hidden: Detail::ALL.to_vec(),
                        shows_sentence: Some(picture == Picture::OneKey),
                        highlighted: vec!["A:2".to_owned(), "Mary Ann".to_owned()],
                        notes: vec![
                            ("A:2".to_owned(), "new & ~ 100%".to_owned()),
                            ("Mary Ann".to_owned(), "she".to_owned()),
                        ],
                    },
                    names_no_chart: picture == Picture::OverTime && key.as_deref() == Some(""),
                    lecture: Some(LecturePlace {
                        source: "my.7".to_owned(),
                        mode: LectureMode::Editing,
                        stop: Stop { part: 2, step: 1 },
                    }),
                    scenario: None,
                    text: None,
                    picture: Some(picture),
                    key,
                    operation,
                    twin,
                    speed,
                    position,
                    puzzle: Some("old-news".to_owned()),
                    language: Some(Language::German),
                };
                let fragment = params.append_to("AbC-_1");
                assert!(fragment.starts_with("AbC-_1?lens=") && fragment.is_ascii(), "{fragment}");
                assert_eq!(ViewParams::parse(&fragment), params);
            }
        }
    }

    #[test]
    fn a_url_names_a_scenario_instead_of_a_run() {
        let fragment = "?scenario=two-views&speed=auto~2&lens=gossip&key=k%201";
        let params = ViewParams::parse(&clean_link(fragment));
        assert_eq!(params.scenario.as_deref(), Some("two-views"));
        assert_eq!(params.speed, SpeedChoice::parse("auto~2"));
        assert_eq!((params.picture, params.key.as_deref()), (Some(Picture::Gossip), Some("k 1")));
        assert_eq!(ViewParams::parse(&params.append_to("")), params);
        assert_eq!(ViewParams::parse("AbC?scenario=two-views").scenario, None, "the run decides");
    }

    #[test]
    fn a_setting_whose_name_has_spaces_is_read() {
        let twin = TwinSetting::find("Read repair", "before the reply");
        assert!(twin.is_some());
        let params = ViewParams { twin, ..ViewParams::default() };
        assert_eq!(ViewParams::parse(&params.append_to("AbC")), params);
    }

    #[test]
    fn a_link_that_was_passed_on_keeps_its_view() {
        let key = Some("a b.".to_owned());
        let by_key = ViewParams { key: key.clone(), ..ViewParams::default() };
        let position = Some(Position { at: Instant::from_us(1_500_000), entry_count: 4_711 });
        let by_position = ViewParams { key, position, ..ViewParams::default() };
        for params in [by_key, by_position] {
            let link = params.append_to("AbC-_1");
            for passed_on in [format!("<{link}>."), format!("{link}."), format!("{link}%20")] {
                assert_eq!(ViewParams::parse(&clean_link(&passed_on)), params, "{passed_on}");
            }
        }
        let spaced = ViewParams { key: Some("a b ".to_owned()), ..ViewParams::default() };
        let link = format!("{}.", spaced.append_to("AbC-_1"));
        assert_eq!(ViewParams::parse(&clean_link(&link)), spaced, "{link}");
        let broken = clean_link("AbC?at=150%200000~%0A4711");
        assert_eq!(ViewParams::parse(&broken).position, position);
    }

    #[test]
    fn parameters_without_a_meaning_are_ignored() {
        assert_eq!(ViewParams::default().append_to("AbC"), "AbC");
        for odd in [
            "AbC",
            "AbC?",
            "AbC?lens",
            "AbC?lens=moon&x=1",
            "A?key=%zz&operation=-1",
            "?key=%f",
            "A?twin=R",
            "A?twin=R~0",
            "A?twin=~2&twin",
            "A?speed=7-9&at=5&at=~&at=-1~2",
        ] {
            assert_eq!(ViewParams::parse(odd), ViewParams::default(), "{odd}");
        }
        let params = ViewParams::parse("A?key=%E9&lens=rInG&key=x");
        assert_eq!((params.picture, params.key.as_deref()), (Some(Picture::OneKey), Some("x")));
    }
}
