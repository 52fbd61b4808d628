//! Texts with placeholders, written as in `format!`.

use syn::LitStr;

/// A placeholder, such as `{}` or `{age:.1}`.
#[derive(Debug, PartialEq)]
pub(crate) struct Placeholder {
    /// The argument that fills the placeholder.
    pub(crate) name: Name,
    /// The format after the colon, if any.
    pub(crate) format: Option<String>,
}

/// The way in which a placeholder refers to its argument.
#[derive(Debug, PartialEq)]
pub(crate) enum Name {
    /// The next argument without a name: `{}`.
    Next,
    /// The argument or the variable of this name.
    Named(String),
}

/// Parses the placeholders of a text, in order.
pub(crate) fn read(text: &LitStr) -> syn::Result<Vec<Placeholder>> {
    let error = |problem| syn::Error::new(text.span(), problem);
    let mut placeholders = Vec::new();
    let value = text.value();
    let mut rest = value.as_str();
    while let Some((_, after)) = rest.split_once('{') {
        let (inside, after) = after.split_once('}').ok_or_else(|| error("a place has no end"))?;
        let (name, format) =
            inside.split_once(':').map_or((inside, None), |(name, format)| (name, Some(format)));
        let is_name = name.chars().all(|letter| letter.is_alphanumeric() || letter == '_');
        if !is_name || name.starts_with(|letter: char| letter.is_ascii_digit()) {
            return Err(error("a place has the name of a value, or none"));
        }
        let name = if name.is_empty() { Name::Next } else { Name::Named(name.to_owned()) };
        placeholders.push(Placeholder { name, format: format.map(str::to_owned) });
        rest = after;
    }
    Ok(placeholders)
}
