//! A whole lecture in one word of a link.
//!
//! The steps' runs are unpacked first, because they are alike, and so compress well together. The word is packed like a
//! run, and holds the lecture's JSON without its runs, and then the runs.

use ringside_lab::{LINK_FORMAT, LinkError, ScenarioError, pack_bytes, unpack_bytes};
use ringside_language::text;

use super::Lecture;
use super::slide::without_notes;

/// The version of the packing. The JSON has its own.
const PACKING: u8 = 1;

impl Lecture {
    /// Packs the lecture without its speaker notes into URL-safe text, or returns `None` if that would be too long for a link.
    pub fn pack(&self) -> Option<String> {
        let mut bare = self.clone();
        for slide in bare.steps_mut().filter_map(|step| step.slide.as_mut()) {
            *slide = without_notes(slide);
        }
        let runs: Vec<Vec<u8>> = bare.addresses_of_runs().map(take_run).collect();
        pack_bytes(PACKING, &postcard::to_vec(&(bare.to_line(), runs)).ok()?).ok()
    }

    /// Reads what [`Lecture::pack`] wrote.
    ///
    /// # Errors
    ///
    /// Fails if the text is damaged, has another format, or holds a lecture that exceeds a limit.
    pub fn unpack(packed: &str) -> Result<Self, ScenarioError> {
        let damaged =
            || ScenarioError::new("", text!("part of its link is missing or was changed"));
        let bytes = unpack_bytes(PACKING, packed).map_err(|error| match error {
            LinkError::Format { found } => ScenarioError::new(
                "format",
                text!("{found} is unknown: this program reads format {known}", known = PACKING),
            ),
            _ => damaged(),
        })?;
        let (json, runs): (String, Vec<Vec<u8>>) =
            postcard::from_bytes(&bytes).map_err(|_| damaged())?;
        let mut lecture = Self::parse_unchecked(&json)?;
        for (address, run) in lecture.addresses_of_runs().zip(runs) {
            if let Some((format, run)) = run.split_first() {
                address.insert_str(0, &pack_bytes(*format, run).map_err(|_| damaged())?);
            }
        }
        lecture.check()?;
        Ok(lecture)
    }

    /// Lists the addresses of all steps, and then the starts of all parts.
    fn addresses_of_runs(&mut self) -> impl Iterator<Item = &mut String> {
        let (steps, starts): (Vec<_>, Vec<_>) =
            self.parts.iter_mut().map(|part| (&mut part.steps, &mut part.start)).unzip();
        steps.into_iter().flatten().map(|step| &mut step.address).chain(starts)
    }
}

/// Takes the run out of an address, and returns its format and its content. Any other address stays as it is.
fn take_run(address: &mut String) -> Vec<u8> {
    let end = address.find('?').unwrap_or(address.len());
    let Ok(mut run) = unpack_bytes(LINK_FORMAT, &address[..end]) else { return Vec::new() };
    address.drain(..end);
    run.insert(0, LINK_FORMAT);
    run
}
