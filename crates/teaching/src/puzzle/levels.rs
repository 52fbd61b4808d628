//! The built-in levels. The tests compute each stored par and each winning design again.

use ringside_lab::model_checking::Question;
use ringside_language::{Label, label};

use super::{Brief, Design, DesignSwitch, Requirement};
use crate::example::TypedPuzzle;

/// A built-in puzzle.
#[derive(Debug)]
pub struct Level {
    /// The name in addresses and in stored solutions. It never changes.
    pub name: &'static str,
    /// The title.
    pub title: Label,
    /// The name of the lesson that teaches the same idea.
    pub lesson: &'static str,
    /// What the player has to do.
    pub task: Task,
}

/// What the player of a level has to do.
#[derive(Debug)]
pub enum Task {
    /// The player delivers the messages.
    Network {
        /// The text of the puzzle.
        text: &'static str,
        /// The number of moves in a shortest win, or `None` if the puzzle is impossible.
        par: Option<usize>,
    },
    /// The player chooses the settings.
    Engineer(Brief),
}

macro_rules! network_level {
    ($name:literal, $title:expr, $par:expr, $lesson:literal) => {
        Level {
            name: $name,
            title: $title,
            lesson: $lesson,
            task: Task::Network {
                text: include_str!(concat!("../../puzzles/", $name, ".txt")),
                par: $par,
            },
        }
    };
}

/// All levels, in the order of their numbers.
pub static LEVELS: [Level; 18] = [
    network_level!("deliver-the-news", label!("Deliver the news"), Some(3), "stale"),
    network_level!("old-news", label!("Old news"), Some(2), "stale"),
    network_level!("where-is-my-write", label!("Where is my write?"), Some(4), "quorums"),
    network_level!("ask-two", label!("Ask two"), Some(4), "quorums"),
    network_level!("the-wall", label!("The wall"), None, "quorums"),
    network_level!("failed-yet-there", label!("Failed, yet there"), Some(5), "quorums"),
    network_level!("back-in-time", label!("Back in time"), Some(3), "linearizable"),
    network_level!("through-the-wall", label!("Through the wall"), Some(7), "linearizable"),
    network_level!("repair-first", label!("Repair first"), None, "linearizable"),
    network_level!("two-carts", label!("Two writers"), Some(9), "siblings"),
    network_level!("the-slow-clock", label!("The slow clock"), Some(9), "clocks"),
    network_level!(
        "acknowledged-and-gone",
        label!("Acknowledged, and gone"),
        Some(7),
        "durability"
    ),
    network_level!("the-fallback", label!("The fallback"), Some(6), "handoff"),
    network_level!("amnesia", label!("Amnesia"), Some(8), "durability"),
    Level {
        name: "quick-reads",
        title: label!("Quick reads"),
        lesson: "quorums",
        task: Task::Engineer(Brief {
            n: 3,
            first_design: Design { r: 1, w: 1, is_switched_on: false },
            can_change_r: false,
            switch: None,
            requirements: &[Requirement::Never(Question::StaleRead)],
            goal: label!("Reads ask only one replica. Choose W so that no read is stale."),
            hint: label!("Whichever replica a read asks, it must already have the write."),
            idea: label!(
                "With R = 1, only W = N makes the quorums overlap. The price is that one node that is down makes every write fail."
            ),
            wins: |design| design.w == 3,
        }),
    },
    Level {
        name: "no-way-back",
        title: label!("No way back"),
        lesson: "linearizable",
        task: Task::Engineer(Brief {
            n: 3,
            first_design: Design { r: 1, w: 1, is_switched_on: false },
            can_change_r: true,
            switch: Some(DesignSwitch::BlockingReadRepair),
            requirements: &[
                Requirement::Never(Question::StaleRead),
                Requirement::Never(Question::BackwardRead),
                Requirement::WorksWithNodesDown(1),
            ],
            goal: label!(
                "Choose settings with which no read is stale or goes back in time, and one node may be down."
            ),
            hint: label!(
                "Overlapping quorums protect a finished write, but an unfinished write needs the help of its readers."
            ),
            idea: label!(
                "Majority quorums with blocking read repair give monotonic reads. Any minority of the nodes may be down."
            ),
            wins: |design| design == Design { r: 2, w: 2, is_switched_on: true },
        }),
    },
    Level {
        name: "five-nodes",
        title: label!("Five nodes"),
        lesson: "partition",
        task: Task::Engineer(Brief {
            n: 5,
            first_design: Design { r: 2, w: 2, is_switched_on: false },
            can_change_r: true,
            switch: None,
            requirements: &[
                Requirement::Never(Question::StaleRead),
                Requirement::WorksWithNodesDown(2),
            ],
            goal: label!(
                "Choose R and W so that no read is stale, and two of the five nodes may be down."
            ),
            hint: label!(
                "R + W must be greater than 5, and three nodes must be enough for each request."
            ),
            idea: label!(
                "Two majorities always overlap. So with 2f + 1 replicas, requests succeed and no read is stale while f of them are down."
            ),
            wins: |design| design.r == 3 && design.w == 3,
        }),
    },
    Level {
        name: "trust-no-clock",
        title: label!("Trust no clock"),
        lesson: "clocks",
        task: Task::Engineer(Brief {
            n: 3,
            first_design: Design { r: 2, w: 2, is_switched_on: false },
            can_change_r: true,
            switch: Some(DesignSwitch::VectorClocks),
            requirements: &[Requirement::Never(Question::LostWrite)],
            goal: label!("The clock of B is slow. Choose settings with which no write is lost."),
            hint: label!("No quorum can save a write that its timestamp declares to be older."),
            idea: label!(
                "Vector clocks order writes by what their writers had seen, and not by the time. The price is that readers must merge siblings."
            ),
            wins: |design| design.is_switched_on,
        }),
    },
];

impl Level {
    /// Returns the level with this name.
    pub fn find(name: &str) -> Option<&'static Self> {
        LEVELS.iter().find(|level| level.name.eq_ignore_ascii_case(name))
    }

    /// Returns the level's number, from 1.
    pub fn number(&self) -> usize {
        LEVELS.iter().take_while(|level| level.name != self.name).count() + 1
    }

    /// Returns the number and the title, as in `2 · Old news`.
    pub fn heading(&self) -> String {
        format!("{} · {}", self.number(), self.title.text())
    }

    /// Returns the level after this one.
    pub fn next(&self) -> Option<&'static Self> {
        LEVELS.get(self.number())
    }

    /// Returns the number of moves in a shortest win, or `None` if the level is not won by moves.
    pub const fn par(&self) -> Option<usize> {
        if let Task::Network { par, .. } = self.task { par } else { None }
    }

    /// Returns the puzzle, or `None` if the player is the engineer.
    ///
    /// # Panics
    ///
    /// Panics if the level's file is invalid, which a test rules out.
    pub fn puzzle(&self) -> Option<TypedPuzzle> {
        let Task::Network { text, .. } = self.task else { return None };
        Some(TypedPuzzle::parse(text).expect("a built-in puzzle is valid"))
    }
}
