//! Parts of the program that are loaded when they are first needed.
//!
//! A part is reached through tables of functions, and through them only: whatever nothing else calls is in the part's
//! own file. `cargo xtask build` splits the program; built by trunk, it is one file and every part is always there.

use std::future::Future;
use std::pin::Pin;
use std::sync::OnceLock;

use js_sys::{Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};

/// A part of the program that has a place on the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Part {
    /// The panels, the menu and the dialogs.
    Controls,
    /// The lenses, except the ring.
    Lenses,
    /// The choice of N, R and W for measured latencies.
    Advisor,
    /// The lessons.
    Lessons,
    /// The ways to other runs, other moments and stories.
    Runs,
}

/// The file of a part did not arrive.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Missing;

#[cfg(feature = "split")]
impl From<wasm_split_helpers::SplitLoaderError> for Missing {
    fn from(_: wasm_split_helpers::SplitLoaderError) -> Self {
        Self
    }
}

/// A table on its way.
pub(crate) type Loading<T> = Pin<Box<dyn Future<Output = Result<&'static T, Missing>>>>;

/// A table of functions that is loaded with a part.
pub(crate) struct Table<T: 'static> {
    loaded: OnceLock<&'static T>,
    load: fn() -> Loading<T>,
    /// The table, if the program is in one piece.
    always: Option<&'static T>,
}

impl<T> Table<T> {
    /// Declares a table; see [`table!`].
    pub(crate) const fn new(always: Option<&'static T>, load: fn() -> Loading<T>) -> Self {
        Self { loaded: OnceLock::new(), load, always }
    }

    /// Returns the table if its part is there.
    pub(crate) fn get(&self) -> Option<&'static T> {
        self.always.or_else(|| self.loaded.get().copied())
    }

    /// Returns the table, after loading its part if it is not there. A load that failed can be repeated.
    ///
    /// # Errors
    ///
    /// The part's file did not arrive.
    pub(crate) async fn load(&self) -> Result<&'static T, Missing> {
        if let Some(table) = self.get() {
            return Ok(table);
        }
        let table = (self.load)().await?;
        Ok(self.loaded.get_or_init(|| table))
    }
}

/// Returns the address of a file of the site if the whole site is one file, and `None` if each has the address of its name.
pub(crate) fn file_address(name: &str) -> Option<String> {
    let files = Reflect::get(&js_sys::global(), &"ringsideFile".into()).ok()?;
    files.dyn_ref::<Function>()?.call1(&JsValue::NULL, &name.into()).ok()?.as_string()
}

/// Declares a table of functions that is loaded with a part: `NAME in part: Type = value`.
macro_rules! table {
    ($(#[$doc:meta])* $name:ident in $part:ident: $table:ty = $value:expr) => {
        $(#[$doc])*
        pub(crate) static $name: $crate::parts::Table<$table> = {
            static TABLE: $table = $value;

            #[cfg(feature = "split")]
            #[wasm_split_helpers::wasm_split($part, fallible)]
            fn table() -> Result<&'static $table, $crate::parts::Missing> {
                Ok(&TABLE)
            }

            #[cfg(feature = "split")]
            let declared = $crate::parts::Table::new(None, || Box::pin(table()));
            #[cfg(not(feature = "split"))]
            let declared = $crate::parts::Table::new(Some(&TABLE), || Box::pin(async { Ok(&TABLE) }));
            declared
        };
    };
}

pub(crate) use table;
