//! The messages of stories, lessons and typed examples.

use std::rc::Rc;

use ringside_lab::story::Picture;
use ringside_lab::{Command, NodeId, Scenario, ScenarioError};
use ringside_teaching::lesson::Guess;
use ringside_teaching::ordering::Consistency;

/// An action that moves through a story.
#[derive(Clone, Copy, Debug)]
pub enum StoryMessage {
    /// Tells the story of the run's scenario from the beginning.
    Tell,
    /// Goes to the next position in the story. If time is running, it keeps running.
    Next,
    /// Goes to the previous position in the story. If time is running, it keeps running.
    Previous,
    /// Goes to the end of the story.
    Last,
    /// Closes the story, and cancels its remaining scheduled actions.
    Close,
}

/// An action in a lesson.
#[derive(Clone, Debug)]
pub enum LessonMessage {
    /// Opens the lesson of this name at its first section, the goal.
    Open(String),
    /// Opens the lesson of this name at the step where the student has left it, or else at its goal.
    Resume(String),
    /// Opens the challenge of the lesson of this name.
    OpenChallenge(String),
    /// Opens what the lesson of this name asks the student to remember.
    OpenSummary(String),
    /// Replaces the run with the run of the open lesson, after an address that names only a lesson.
    ShowOwnRun,
    /// Opens the lesson in a file, given the file's name and its text.
    OpenFile(String, String),
    /// Ends the lesson.
    Close,
    /// Acts in an incident.
    Incident(IncidentMessage),
    /// Performs the action of the lesson's main button. A presenter's remote also sends this message.
    Next,
    /// Goes to the last step of the section before this one.
    Previous,
    /// Goes towards the last step before the challenge.
    Last,
    /// Goes to the next question of the run, or else to the next run.
    Skip,
    /// Asks the questions again that were not answered correctly.
    RetryMissed,
    /// Picks a choice of the open question.
    Pick(usize),
    /// Records a vote in class, given the index of a choice and the number of hands that were raised for it.
    CountHands(usize, u32),
    /// Ends the lesson, and opens its scenario for free play.
    OpenFreePlay,
    /// Opens the demo of the lesson with this name.
    OpenDemo(String),
    /// Opens the text of the demo's example in the editor.
    EditAsText,
    /// Answers with the choice that has this index, because its part of the picture was tapped.
    Tap(usize),
    /// Answers with a node.
    TapNode(NodeId),
    /// Plays the step that waits for this command, or else executes the command.
    Act(Command),
    /// Asks the question again after a wrong choice has been shown.
    TryAgain,
    /// Runs the challenge to its end, grades it, and then puts its link on the clipboard.
    GradeAndShare,
    /// Ends the lesson, and opens this scenario in the Versions view. The scenario comes from the clock calculator, a
    /// form in which the user compares two vector clocks.
    OpenClockComparison(Rc<Result<Scenario, ScenarioError>>),
}

/// An action in an incident. There, [`LessonMessage::Next`] lets time pass.
#[derive(Clone, Copy, Debug)]
pub enum IncidentMessage {
    /// Names the cause.
    Diagnose(Guess),
    /// Runs the incident to its end, grades it, and reveals its cause.
    Review,
    /// Leaves the review for the same run on the ordinary ring.
    ReplayOnRing,
}

/// An action in the editor.
#[derive(Clone, Debug)]
pub enum ExampleMessage {
    /// Opens the editor with the user's draft, or with the first starter example if there is no draft.
    Open,
    /// Opens the text of an address, in the view that the address names.
    OpenLinkedText(String, Option<Picture>),
    /// Opens the text of a file, given the file's name and its text.
    OpenFile(String, String),
    /// Replaces the text with the starter at this index.
    LoadStarter(usize),
    /// Replaces the text with one that the user has typed, given its index in `ExampleFrame::drafts`.
    LoadDraft(usize),
    /// Deletes the shown text from those that the user has typed, and shows the latest other one.
    DeleteDraft,
    /// Reports the text that the user has typed, and the line of the cursor.
    Edit(String, u32),
    /// Reports that the text area has lost the focus.
    EndTyping,
    /// Reports the line of the cursor.
    MoveTo(u32),
    /// Chooses the consistency model whose verdict is shown for a textbook history.
    ShowModel(Consistency),
    /// Shades the past and the future of the event with this index in a diagram, or removes its shading.
    SelectEvent(usize),
    /// Shows (`true`) the hidden answers so that a picture can be saved with them, or hides them again.
    ShowAllAnswers(bool),
    /// Begins (`true`) or ends the presentation, in which a teacher steps through the lines on a projector.
    Present(bool),
    /// Reveals the hidden answer if there is one, and otherwise goes to the next line.
    Next,
    /// Goes to the previous line.
    Previous,
    /// Goes towards the last step, with all answers revealed.
    Last,
    /// Puts a link on the clipboard that lets a student play the puzzle in the editor.
    CopyPuzzleLink,
    /// Closes the editor, but keeps its run on the screen.
    Close,
}
