//! Recognises a student in the names that learning platforms give to downloaded files.

use std::path::Path;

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
    let file_name = path.file_name()?.to_string_lossy();
    let parts: Vec<&str> =
        file_name.split('_').filter(|part| !part.eq_ignore_ascii_case("late")).collect();
    let is_number = |part: &str| part.parse::<u64>().is_ok();
    match parts[..] {
        [name, id, "link.html" | "text.html"] if is_number(id) => Some(format!("{name} ({id})")),
        // Canvas counts attachments across all courses, so `sheet_1_2_mia.txt` is somebody's own name for a file.
        [name, id, attachment, _, ..]
            if is_number(id) && is_number(attachment) && attachment.len() > 2 =>
        {
            Some(format!("{name} ({id})"))
        }
        _ => None,
    }
}
