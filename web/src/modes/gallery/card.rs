//! The cards of the teacher's tools and of the runs.

use ringside_lab::{BUILT_IN, BuiltIn};
use ringside_language::{text, translated};
use ringside_teaching::gallery::{FOR_OPERATORS, themes};
use ringside_teaching::keywords::Keywords;
use ringside_teaching::lesson::{self, DEMOS, Demo};
use ringside_viewer::LayoutMessage;
use ringside_viewer::drawing::scene::Scene;
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::modes::lesson::LessonMessage;
use ringside_viewer::modes::lesson::picture::demos::demo_miniatures;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::lesson::{LessonPosition, Section};
use yew::prelude::*;

use crate::browser::url::with_fragment;
use crate::runtime::Runtime;
use crate::widgets::miniature;

/// What a card opens.
#[derive(Clone, Copy)]
enum Opens {
    Example,
    Tour,
    Demo,
    Scenario(BuiltIn),
}

/// The editor of typed examples, the tour or a built-in scenario.
pub(super) struct Card {
    name: &'static str,
    title: String,
    note: String,
    keywords: Keywords,
    opens: Opens,
    miniatures: Vec<Scene>,
}

/// Lists all cards under their headings.
pub(super) fn sections() -> [(&'static str, Vec<Card>); 4] {
    let shown: Vec<_> =
        themes().unwrap_or_default().into_iter().flat_map(|theme| theme.cards).collect();
    let recommended =
        shown.iter().filter_map(|card| Card::of_run(card.built_in()?, Some(&card.shows)));
    let others = BUILT_IN.into_iter().filter(|built_in| {
        shown.iter().all(|card| card.scenario != built_in.name)
            && !FOR_OPERATORS.contains(&built_in.name)
    });
    [
        (text!("Ready demos"), DEMOS.into_iter().filter_map(Card::of_demo).collect()),
        (
            text!("For operators"),
            FOR_OPERATORS
                .into_iter()
                .filter_map(|name| Card::of_run(BuiltIn::find(name)?, None))
                .collect(),
        ),
        (text!("Teach: with a presenter’s remote"), vec![Card::of_example(), Card::of_tour()]),
        (
            text!("More scenarios"),
            recommended.chain(others.filter_map(|built_in| Card::of_run(built_in, None))).collect(),
        ),
    ]
}

impl Card {
    fn of_demo(demo: Demo) -> Option<Self> {
        let name = demo.lesson;
        let lesson = lesson::built_in(name)?.ok()?;
        let title = demo.title.text().to_owned();
        let note = translated(lesson.text.get("goal")).to_owned();
        let rules: Vec<&str> = lesson.text.list("rule").map(translated).collect();
        let keywords = Keywords::new(&format!("demo {name} {title} {note} {}", rules.join(" ")));
        Some(Self {
            name,
            title,
            note,
            keywords,
            opens: Opens::Demo,
            miniatures: demo_miniatures(demo, &lesson)?,
        })
    }

    fn of_example() -> Self {
        let title = text!("My example").to_owned();
        let note = text!("Type the example from your slide, and the store answers it.").to_owned();
        let keywords = Keywords::new(&format!("example editor history {title} {note}"));
        Self {
            name: "example",
            title,
            note,
            keywords,
            opens: Opens::Example,
            miniatures: Vec::new(),
        }
    }

    fn of_tour() -> Self {
        let title = text!("The ten-minute tour").to_owned();
        let note =
            text!("Votes, CAP, a conflict, three repairs, a sloppy quorum, a join and staleness.")
                .to_owned();
        let keywords = Keywords::new(&format!("tour demo {title} {note}"));
        Self { name: "tour", title, note, keywords, opens: Opens::Tour, miniatures: Vec::new() }
    }

    /// Returns the card of a scenario; `shows` is what its picture shows, if it has one.
    fn of_run(built_in: BuiltIn, shows: Option<&str>) -> Option<Self> {
        let name = built_in.name;
        let scenario = built_in.scenario().ok()?;
        let title = translated(&scenario.title).to_owned();
        let about = translated(&scenario.description);
        let note = shows.map(translated).or_else(|| about.split_inclusive(". ").next())?.to_owned();
        let keywords = Keywords::of_scenario(&scenario, &format!("{name} {title} {note} {about}"));
        Some(Self {
            name,
            title,
            note,
            keywords,
            opens: Opens::Scenario(built_in),
            miniatures: Vec::new(),
        })
    }

    /// Whether it has all words of a search.
    pub(super) fn has(&self, search: &str) -> bool {
        self.keywords.has(search)
    }

    /// Renders the card as a link, which another tab can open as well.
    pub(super) fn render(&self, runtime: &Runtime) -> Html {
        let &Self { name, opens, .. } = self;
        let runtime = runtime.clone();
        let onclick = move |event: MouseEvent| {
            if event.ctrl_key() || event.meta_key() || event.shift_key() {
                return;
            }
            event.prevent_default();
            runtime.send(LayoutMessage::ShowDialog(None));
            match opens {
                Opens::Example => runtime.send(ExampleMessage::Open),
                Opens::Demo => runtime.send(LessonMessage::OpenDemo(name.to_owned())),
                Opens::Tour => runtime.send(RunMessage::OpenTour(0)),
                Opens::Scenario(built_in) => runtime.send(RunMessage::OpenBuiltIn(built_in)),
            }
        };
        let href = with_fragment(&match opens {
            Opens::Example => "?example=0".to_owned(),
            Opens::Demo => {
                format!("?lesson={}", LessonPosition::goal(name).at(Section::Demo(0)).encode())
            }
            Opens::Tour => "?tour=1".to_owned(),
            Opens::Scenario(_) => format!("?scenario={name}"),
        });
        html! {
            <li key={name} class="gallery-card">
                if !self.miniatures.is_empty() { <div class="gallery-miniatures">{ for self.miniatures.iter().map(miniature) }</div> }
                <h4><a {href} {onclick}>{ &self.title }</a></h4>
                <p>{ &self.note }</p>
            </li>
        }
    }
}
