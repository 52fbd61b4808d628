//! The content of a report before it is written in a format.
//!
//! All texts are plain. The writers escape them.

use super::chart::Chart;

/// A report.
#[derive(Debug)]
pub(super) struct Document {
    pub(super) title: String,
    pub(super) blocks: Vec<Block>,
}

/// A part of a report.
#[derive(Debug)]
pub(super) enum Block {
    /// The heading of a section.
    Heading(&'static str),
    /// A paragraph.
    Text(String),
    /// A list of sentences.
    List(Vec<String>),
    Table(ReportTable),
    Chart(Chart),
    /// A paragraph that consists of a link.
    Link {
        text: String,
        url: String,
    },
    /// A line to be copied.
    Code(String),
}

/// A table. The first cell of each row names the row.
#[derive(Debug)]
pub(super) struct ReportTable {
    pub(super) headers: Vec<String>,
    pub(super) rows: Vec<Vec<String>>,
}
