//! The messages of Teach.

use std::rc::Rc;

use ringside_teaching::homework::Layout;

use super::ReadFileError;

/// The relative path of a file, with its bytes.
pub type ChosenFile = (String, Result<Rc<[u8]>, ReadFileError>);

/// An action of the teacher.
#[derive(Clone, Debug)]
pub enum TeachMessage {
    /// Puts the task of a lesson, or of the puzzles, on the clipboard.
    CopyAssignment {
        name: String,
        /// The app's public address, if the teacher has been asked for it.
        typed_url: Option<String>,
    },
    /// Asks for the public address again, for the assignment with this name.
    ChangeAddress(String),
    /// Chooses the levels of the puzzles, as in `1-6, 9`.
    SetLevels(String),
    /// Shows or hides the key of the worksheet.
    ShowKey(bool),
    /// Adds files to the class, and opens its grading.
    AddFiles(Vec<ChosenFile>),
    /// Adds pasted links to the student with this index, or else as a class list.
    Paste(Option<usize>, String),
    /// Chooses the homework by the name of its lesson.
    SetHomework(String),
    /// Says what one student is.
    SetLayout(Layout),
    /// Keeps the guess of what one student is, so that the rows in doubt are saved without points.
    KeepGuess,
    /// Says whether the homework was done in groups.
    SetGroupWork(bool),
    /// Removes something that was added.
    Remove(Addition),
    /// Stops the grading, or continues it.
    SetStopped(bool),
    /// Reports that the grades were saved as a file.
    Saved,
    /// Forgets the class.
    Clear,
}

/// Something that the teacher has added to a class.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Addition {
    /// The file, folder or pasted list with this index.
    Item(usize),
    /// The file with this path, in the folder with this index.
    FileInFolder(usize, String),
    /// The link with this index among those that were pasted into single rows.
    PastedLink(usize),
}
