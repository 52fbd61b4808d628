//! Slides: a lesson's question, or the caption that the first window sends to the second.

use super::ShownCaption;

/// A sentence or a question, with its choices if they are shown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Slide {
    /// The sentence or the question.
    pub(crate) sentence: String,
    /// The choices, each with the number of hands that were raised for it.
    pub(crate) choices: Vec<(String, u32)>,
}

impl Slide {
    /// Creates a slide with a sentence alone.
    pub(crate) const fn new(sentence: String) -> Self {
        Self { sentence, choices: Vec::new() }
    }

    /// Creates a slide that says the same as a caption.
    pub(crate) fn of(caption: &ShownCaption) -> Self {
        let choices = match caption {
            ShownCaption::Question { choices, .. } => choices.clone(),
            _ => Vec::new(),
        };
        Self { sentence: caption.to_string(), choices }
    }

    /// Returns the slide as texts.
    pub(crate) fn to_texts(&self) -> Vec<String> {
        let choices =
            self.choices.iter().flat_map(|(said, hands)| [said.clone(), hands.to_string()]);
        std::iter::once(self.sentence.clone()).chain(choices).collect()
    }

    /// Reads a slide from its texts.
    pub(crate) fn read(texts: &[String]) -> Self {
        let (sentence, choices) =
            texts.split_first().map_or((String::new(), texts), |(sentence, choice_texts)| {
                (sentence.clone(), choice_texts)
            });
        let pairs = choices.chunks_exact(2);
        let choices =
            pairs.map(|pair| (pair[0].clone(), pair[1].parse().unwrap_or_default())).collect();
        Self { sentence, choices }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slide_is_read_again() {
        let choices = vec![("Red".to_owned(), 12), ("Blue".to_owned(), 0)];
        let question = Slide { sentence: "Which?".to_owned(), choices };
        for slide in [question, Slide::new("It is so.".to_owned()), Slide::default()] {
            assert_eq!(Slide::read(&slide.to_texts()), slide);
        }
    }
}
