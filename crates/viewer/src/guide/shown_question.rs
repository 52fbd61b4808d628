//! A lesson's question, as the caption shows it.

/// A sentence or a question, with its choices if they are shown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ShownQuestion {
    /// The sentence or the question.
    pub(crate) sentence: String,
    /// The choices, each with the number of hands that were raised for it.
    pub(crate) choices: Vec<(String, u32)>,
}

impl ShownQuestion {
    /// Creates a question without choices.
    pub(crate) const fn new(sentence: String) -> Self {
        Self { sentence, choices: Vec::new() }
    }
}
