//! The app embedded in another web page, or shown as a second window.

/// How the app is embedded in another page or window: `?embed=1`, optionally with `&readonly=1`, or `?screen=1`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Embedding {
    /// The viewer can send requests.
    Interactive,
    /// The viewer can only watch, and move time.
    ReadOnly,
    /// The app runs in the second window, and mirrors the first window.
    SecondWindow,
}

impl Embedding {
    /// Reads the parameters of a URL, or returns `None` if the app is not embedded.
    pub fn read(search: &str) -> Option<Self> {
        let has = |name: &str| {
            let mut parameters = search.trim_start_matches('?').split('&');
            parameters.any(|parameter| {
                parameter.split_once('=').unwrap_or((parameter, "1")) == (name, "1")
            })
        };
        let way = if has("readonly") { Self::ReadOnly } else { Self::Interactive };
        let is_screen = has("screen").then_some(Self::SecondWindow);
        is_screen.or_else(|| has("embed").then_some(way))
    }

    /// Returns the parameters that embed the app in this way.
    pub const fn url_parameters(self) -> &'static str {
        match self {
            Self::Interactive => "?embed=1",
            Self::ReadOnly => "?embed=1&readonly=1",
            Self::SecondWindow => "?screen=1",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_parameters_are_read_again() {
        for way in [Embedding::Interactive, Embedding::ReadOnly, Embedding::SecondWindow] {
            assert_eq!(Embedding::read(way.url_parameters()), Some(way));
        }
        assert_eq!(Embedding::read("?utm=1&embed"), Some(Embedding::Interactive));
        assert_eq!(["", "?readonly=1", "?embed=0"].map(Embedding::read), [None; 3]);
    }
}
