//! Which keyboard shortcuts are on.

/// Which keyboard shortcuts are on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeySettings {
    /// Whether single keys do anything at all.
    pub on: bool,
    /// Whether the keys of a presenter's remote step even where they would scroll a long page.
    pub remote: bool,
}

impl Default for KeySettings {
    fn default() -> Self {
        Self { on: true, remote: false }
    }
}

impl KeySettings {
    /// Reads the form that [`Self::encode`] returns; words without a meaning are ignored.
    pub fn read(text: &str) -> Self {
        let is = |word| text.split(' ').any(|other| other == word);
        Self { on: !is("off"), remote: is("remote") }
    }

    /// The form that the browser stores.
    pub const fn encode(self) -> &'static str {
        match (self.on, self.remote) {
            (true, true) => "on remote",
            (true, false) => "on",
            (false, true) => "off remote",
            (false, false) => "off",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stored_form_is_read_back() {
        for on in [true, false] {
            for remote in [true, false] {
                let settings = KeySettings { on, remote };
                assert_eq!(KeySettings::read(settings.encode()), settings);
            }
        }
        assert_eq!(KeySettings::read("nonsense"), KeySettings::default());
    }
}
