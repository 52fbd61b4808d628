//! Recognises a student in the names that learning platforms give to downloaded files.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// Returns `Mia Stone (11)` for a path in which a name begins with `Mia Stone_11_assignsubmission_`.
pub(super) fn moodle_student(path: &Path) -> Option<String> {
    path.iter().find_map(|part| {
        let part = part.to_string_lossy();
        let (student, _) = part.split_once("_assignsubmission_")?;
        let (name, id) = student.rsplit_once('_')?;
        Some(format!("{name} ({id})"))
    })
}

/// Returns `stonemia (11)` for `stonemia_11_link.html`, `stonemia_LATE_11_text.html` or `stonemia_11_507_any.txt`.
pub(super) fn canvas_student(path: &Path) -> Option<String> {
    CanvasFile::parse(path).map(|file| format!("{} ({})", file.student, file.id))
}

/// Whether files come from Canvas. The name of one attachment cannot show that, because `hw_1_1001_mia.txt` has the
/// same form. A download has one of Canvas's own pages, or several students who each have their own number.
pub(super) fn is_canvas_download(paths: &[PathBuf]) -> bool {
    let files: Vec<_> = paths.iter().filter_map(|path| CanvasFile::parse(path)).collect();
    let names: BTreeSet<_> = files.iter().map(|file| file.student).collect();
    let ids: BTreeSet<_> = files.iter().map(|file| file.id).collect();
    let students: BTreeSet<_> = files.iter().map(|file| (file.student, file.id)).collect();
    files.iter().any(|file| file.attachment.is_none())
        || (names.len() > 1 && ids.len() == students.len())
}

/// Whether no two students share the number of an attachment, as `hw_1_2026_a.csv` and `lab_2_2026_b.csv` would.
pub(super) fn have_own_attachments(paths: &[PathBuf]) -> bool {
    let files = paths.iter().filter_map(|path| CanvasFile::parse(path));
    let mut attachments = files.filter_map(|file| Some((file.attachment?, file.id)));
    let mut owners = BTreeMap::new();
    attachments.all(|(number, id)| *owners.entry(number).or_insert(id) == id)
}

/// The parts of a file name in the form of Canvas.
struct CanvasFile<'a> {
    student: &'a str,
    id: u64,
    /// The number of an attachment, or `None` for one of Canvas's own pages.
    attachment: Option<&'a str>,
}

impl<'a> CanvasFile<'a> {
    fn parse(path: &'a Path) -> Option<Self> {
        let parts = path.file_name()?.to_str()?.split('_');
        let parts: Vec<&str> = parts.filter(|part| !part.eq_ignore_ascii_case("late")).collect();
        let (student, id, attachment) = match parts[..] {
            [student, id, "link.html" | "text.html"] => (student, id, None),
            [student, id, number, _, ..] if is_attachment_number(number) => {
                (student, id, Some(number))
            }
            _ => return None,
        };
        Some(Self { student, id: id.parse().ok()?, attachment })
    }
}

/// Canvas counts attachments across all courses, so `sheet_1_2_mia.txt` is somebody's own name for a file.
fn is_attachment_number(text: &str) -> bool {
    text.parse::<u64>().is_ok_and(|number| number >= 100)
}
