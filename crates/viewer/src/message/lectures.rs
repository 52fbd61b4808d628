//! The messages that record, present and hand out a lecture.

use std::rc::Rc;

use ringside_lab::story::Detail;

use super::Direction;
use crate::state::lecture::Stop;

#[derive(Clone, Debug)]
pub enum LectureMessage {
    /// Opens the dialog "My lectures".
    ShowList,
    /// Opens the dialog with the lecture's parts.
    ShowParts,
    /// Opens the dialog that adds a ready part.
    ShowReadyParts,
    /// Closes the open dialog, and stops the making of a handout.
    CloseDialog,
    /// Acts on the list of lectures.
    Library(LibraryAction),
    /// Changes the open lecture.
    Change(LectureChange),
    /// Restores the nearest entry of the undo stack, which is a change of the lecture.
    Undo(Direction),
    /// Goes on editing a lecture that another tab has changed or deleted.
    ContinueHere,
    /// Reports the stored lectures after another tab has changed the storage.
    Stored(String),
    /// Reports that the browser has refused to store a lecture, with the lectures that it really has.
    NotStored {
        source: String,
        stored: String,
    },
    /// Reports that the open lecture was saved as a file.
    Saved,
    /// Shows a step without playing.
    GoTo(Stop),
    /// Presents the lecture on Stage, from a step on.
    Present(Stop),
    /// Presents the lecture from its present step, as the start button of a remote asks for.
    Resume,
    /// Returns to the outline.
    Edit,
    /// Goes on, or returns to the lecture. A story that the user has opened meanwhile is gone through first.
    Next,
    Previous,
    /// Returns from a detour.
    ComeBack,
    /// Begins (`true`) or ends the choosing of things to highlight.
    Pick(bool),
    /// Opens the editor for an example that is no part yet.
    TypeExample,
    /// Leaves the lecture. The run stays. If the browser may lose the user's lecture, the first message offers its file instead.
    Close,
    /// Copies the link to the lecture. The text is the app's public address, if the user has been asked for it.
    CopyLink(Option<String>),
    /// Adds the open lecture to the user's own.
    KeepCopy,
    /// Opens the dialog that makes the handout.
    ShowHandout,
    /// Makes the handout. The text is the app's public address, if the user has typed one.
    BeginHandout(String),
    /// Delivers the picture and the panel of the step that is shown for the handout, as SVG documents.
    HandoutPictures(Vec<String>),
}

/// An action in "My lectures". A lecture is named by its source.
#[derive(Clone, Debug)]
pub enum LibraryAction {
    New,
    Present(String),
    /// Opens the outline of one of the user's own lectures, or of a copy of any other.
    Edit(String),
    Duplicate(String),
    /// Moves a lecture to "Deleted".
    Delete(String),
    Restore(String),
    /// Removes a deleted lecture for good.
    Remove(String),
    RemoveAllDeleted,
    /// Adds the lecture in the file with this name, and opens its outline.
    OpenFile(String, Rc<Vec<u8>>),
}

/// A change of the open lecture. It concerns the selected step or part.
#[derive(Clone, Debug)]
pub enum LectureChange {
    AddStep,
    AddSlide,
    /// Shows the cluster of a first visit, and adds an empty part that starts there.
    NewPart,
    /// Adds a part that opens this link or fragment.
    AddReadyPart(String),
    SetTitle(String),
    SetPartTitle(String),
    SetWords(String),
    SetSlide(String),
    /// Gives a picture a slide, or a slide the picture of the step before it.
    PutSideBySide,
    /// Removes the slide beside the picture.
    RemoveSlide,
    /// Follows an edit of a typed example from one valid text to the next, if the selected part is that example.
    SetExample {
        former: Rc<str>,
        text: Rc<str>,
    },
    /// Says whether the step shows a detail of its picture.
    ShowDetail(Detail, bool),
    /// Says whether the step shows the app's sentence.
    ShowSentence(bool),
    /// Highlights the thing with this name, or ends its highlight.
    ToggleHighlight(String),
    /// Gives the highlighted thing with this name a note. An empty note is removed.
    SetNote {
        name: String,
        note: String,
    },
    ClearHighlight,
    UseThisView,
    /// Takes the run that this release makes of the step for the recorded one.
    Accept,
    /// Replaces a story by ordinary steps.
    TurnIntoSteps,
    /// Adds the part's steps to the part before it.
    JoinPart,
    MoveStep {
        forward: bool,
    },
    MovePart {
        forward: bool,
    },
    DeleteStep,
    DeletePart,
    /// Deletes the part's later steps.
    RecordAgain,
}
