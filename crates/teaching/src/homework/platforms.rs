//! Recognises a student in the names that learning platforms give to downloaded files.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::names;

/// Reads a student from a name, given the name of the folder above it.
type Pattern = fn(&str, &str) -> Option<Student>;

/// The names of each platform. All but Canvas's ordinary ones are too peculiar to arise by chance.
const PLATFORMS: [(Platform, Pattern); 7] = [
    // Mia Stone_11_assignsubmission_file
    (Platform::Moodle, moodle),
    // 501-77 - Mia Stone - Jan 4, 2027 900 AM
    (Platform::Brightspace, brightspace),
    // Quorums_mstone_attempt_2027-01-04-09-00-00_run.txt
    (Platform::Blackboard, blackboard),
    // Submissions/Stone_Mia_ms1_11
    (Platform::Ilias, ilias),
    // LATE_anon_k3Pxa_9001_run.txt
    (Platform::CanvasAnonymous, canvas_anonymous),
    // stone_mia11_question_70_9001_run.txt
    (Platform::CanvasQuiz, canvas_quiz),
    // stonemia_LATE_11_text.html, team_blue_14_9003_run.txt
    (Platform::Canvas, canvas),
];

/// What precedes a student's number in Moodle's grading worksheet, in several languages.
const WORKSHEET_PREFIXES: [&str; 5] =
    ["Participant", "Teilnehmer/in", "Participante", "Partecipante", "Deelnemer"];

/// The beginnings of the names of groups in Canvas, in English and German.
const GROUP_WORDS: [&str; 3] = ["group", "team", "gruppe"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Platform {
    Moodle,
    Brightspace,
    Blackboard,
    Ilias,
    CanvasAnonymous,
    CanvasQuiz,
    Canvas,
}

/// A student or a group, as a platform names them.
#[derive(Clone, Debug)]
pub(super) struct Student {
    /// The name of the student's row, which nobody else has.
    pub(super) label: String,
    pub(super) id: Option<String>,
    /// Whether the name shows that it is a group, whose `id` is not a student's. Moodle's names never do.
    pub(super) is_group: bool,
}

impl Student {
    pub(super) fn new(name: &str, id: &str) -> Self {
        Self { label: format!("{name} ({id})"), id: Some(id.to_owned()), is_group: false }
    }

    fn without_id(label: &str) -> Self {
        Self { label: label.to_owned(), id: None, is_group: false }
    }
}

/// Returns the student whom a file, or a folder above it, names. [`Platform::Canvas`] needs [more evidence](is_canvas_download).
pub(super) fn student_in(path: &Path) -> Option<(Platform, Student)> {
    let names: Vec<_> = path.iter().map(|name| name.to_string_lossy()).collect();
    PLATFORMS.iter().find_map(|(platform, pattern)| {
        // Canvas makes no folders.
        let first = if *platform == Platform::Canvas { names.len().checked_sub(1)? } else { 0 };
        let folder = |index: usize| index.checked_sub(1).map_or("", |above| &names[above]);
        Some((
            *platform,
            (first..names.len()).find_map(|index| pattern(&names[index], folder(index)))?,
        ))
    })
}

/// Whether Moodle has given this name to a student's work.
pub(super) fn is_submission(name: &str) -> bool {
    moodle(name, "").is_some()
}

/// Whether Moodle has given this name to a teacher's feedback.
pub(super) fn is_feedback(name: &str) -> bool {
    name.contains("_assignfeedback_")
}

/// Returns `11` for the cell `Participant 11` of Moodle's grading worksheet.
pub(super) fn worksheet_id(cell: &str) -> Option<&str> {
    let rests = WORKSHEET_PREFIXES.iter().filter_map(|prefix| cell.strip_prefix(prefix));
    rests.map(str::trim).find(|id| is_number(id))
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn moodle(name: &str, _folder: &str) -> Option<Student> {
    let (owner, _) = name.split_once("_assignsubmission_")?;
    // The students who are in no group hand in as `Default group`.
    let numbered = owner.rsplit_once('_').map(|(student, id)| Student::new(student, id));
    Some(numbered.unwrap_or_else(|| Student::without_id(owner)))
}

fn brightspace(name: &str, _folder: &str) -> Option<Student> {
    let [numbers, student, date, ..] = name.split(" - ").collect::<Vec<_>>()[..] else {
        return None;
    };
    let (id, assignment) = numbers.split_once('-')?;
    let has_time = date.split(' ').filter(|word| word.starts_with(char::is_numeric)).count() > 2;
    (is_number(id) && is_number(assignment) && has_time).then(|| Student::new(student, id))
}

fn blackboard(name: &str, _folder: &str) -> Option<Student> {
    let (title_and_user, rest) = name.split_once("_attempt_")?;
    let time: Vec<&str> = rest.split(['_', '.']).next()?.split('-').collect();
    // A user name can have underscores too, so it keeps all but the title's first word.
    let (_, user) = title_and_user.split_once('_')?;
    (time.len() == 6 && time.into_iter().all(is_number)).then(|| Student::without_id(user))
}

fn ilias(name: &str, folder: &str) -> Option<Student> {
    let [_, _, _, .., id] = name.split('_').collect::<Vec<_>>()[..] else { return None };
    (["Submissions", "Abgaben"].contains(&folder) && is_number(id)).then(|| Student {
        label: name.to_owned(),
        id: Some(id.to_owned()),
        is_group: false,
    })
}

fn canvas_anonymous(name: &str, _folder: &str) -> Option<Student> {
    let ["anon", id, ref rest @ ..] = canvas_words(name)[..] else { return None };
    (id.len() == 5 && is_canvas_ending(rest)).then(|| Student::new("anon", id))
}

fn canvas_quiz(name: &str, _folder: &str) -> Option<Student> {
    let (student_and_id, rest) = name.split_once("_question_")?;
    let student = student_and_id.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let id = &student_and_id[student.len()..];
    let [question, ref ending @ ..] = canvas_words(rest)[..] else { return None };
    (is_number(id) && is_number(question) && is_canvas_ending(ending))
        .then(|| Student::new(student, id))
}

fn canvas(name: &str, _folder: &str) -> Option<Student> {
    let file = CanvasFile::parse(Path::new(name))?;
    // Canvas writes a student's name as one word.
    let is_group = file.student.contains('_')
        || GROUP_WORDS.iter().any(|word| file.student.to_lowercase().starts_with(word));
    Some(Student { is_group, ..Student::new(&file.student, &file.id.to_string()) })
}

fn canvas_words(name: &str) -> Vec<&str> {
    name.split('_').filter(|word| !word.eq_ignore_ascii_case("late")).collect()
}

/// Whether these words name one of Canvas's own pages, or an attachment. Canvas counts attachments across all courses, so
/// `sheet_1_2_mia.txt` is somebody's own name for a file.
fn is_canvas_ending(words: &[&str]) -> bool {
    match words {
        ["link.html" | "text.html"] => true,
        [number, _, ..] => number.parse::<u64>().is_ok_and(|number| number >= 100),
        _ => false,
    }
}

/// Whether files come from Canvas. The name of one attachment cannot show that, because `hw_1_1001_mia.txt` has the
/// same form. A download has one of Canvas's own pages, or several students who each have their own number.
pub(super) fn is_canvas_download(paths: &[PathBuf]) -> bool {
    let is_evident = |files: &[CanvasFile<'_>]| {
        let names: BTreeSet<_> = files.iter().map(|file| &file.student).collect();
        let ids: BTreeSet<_> = files.iter().map(|file| file.id).collect();
        let students: BTreeSet<_> = files.iter().map(|file| (&file.student, file.id)).collect();
        files.iter().any(|file| file.attachment.is_none())
            || (names.len() > 1 && ids.len() == students.len())
    };
    let files = paths.iter().filter_map(|path| CanvasFile::parse(path));
    let (of_groups, others): (Vec<_>, Vec<_>) = files.partition(|file| file.student.contains('_'));
    is_evident(&others)
        || (is_evident(&[of_groups, others].concat()) && have_own_attachments(paths))
}

/// Whether no two students share the number of an attachment, as `hw_1_2026_a.csv` and `lab_2_2026_b.csv` would.
pub(super) fn have_own_attachments(paths: &[PathBuf]) -> bool {
    let files = paths.iter().filter_map(|path| CanvasFile::parse(path));
    let mut attachments = files.filter_map(|file| Some((file.attachment?, file.id)));
    let mut owners = BTreeMap::new();
    attachments.all(|(number, id)| *owners.entry(number).or_insert(id) == id)
}

/// Whether a name in the form of Canvas may begin with a task and its number, as `hw_1_1001_mia.txt` does.
pub(super) fn may_be_chance(path: &Path) -> bool {
    CanvasFile::parse(path)
        .is_some_and(|file| file.id < 10 || names::personal_words(&file.student).is_empty())
}

/// The parts of a file name in the ordinary form of Canvas.
#[derive(Clone)]
struct CanvasFile<'a> {
    student: String,
    id: u64,
    /// The number of an attachment, or `None` for one of Canvas's own pages.
    attachment: Option<&'a str>,
}

impl<'a> CanvasFile<'a> {
    fn parse(path: &'a Path) -> Option<Self> {
        let words = canvas_words(path.file_name()?.to_str()?);
        let index = (1..words.len())
            .find(|index| is_number(words[*index]) && is_canvas_ending(&words[index + 1..]))?;
        Some(Self {
            student: words[..index].join("_"),
            id: words[index].parse().ok()?,
            attachment: Some(words[index + 1]).filter(|word| is_number(word)),
        })
    }
}
