//! The procedural macros that mark texts for translation. `ringside-language` re-exports and documents them.

mod template;

use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::ext::IdentExt as _;
use syn::parse::{Parse, ParseStream};
use syn::{Expr, Ident, LitStr, Token, parse_macro_input};

use template::{Name, Placeholder};

/// Returns a text in the reader's language: `text!("Copy link")`, `text!("{node} is down")`.
#[proc_macro]
pub fn text(input: proc_macro::TokenStream) -> proc_macro::TokenStream {
    tokens_or_compile_error(parse_macro_input!(input as TextInput).expand())
}

/// Returns a `Label`, a text that can be stored in a constant and is translated later: `label!("Copy link")`.
#[proc_macro]
pub fn label(input: proc_macro::TokenStream) -> proc_macro::TokenStream {
    tokens_or_compile_error(parse_macro_input!(input as TextInput).expand_label())
}

/// Returns the singular or the plural text, with the number in place of `#`: `count!(keys, "# key", "# keys")`.
#[proc_macro]
pub fn count(input: proc_macro::TokenStream) -> proc_macro::TokenStream {
    tokens_or_compile_error(parse_macro_input!(input as CountInput).expand())
}

fn tokens_or_compile_error(tokens: syn::Result<TokenStream>) -> proc_macro::TokenStream {
    tokens.unwrap_or_else(syn::Error::into_compile_error).into()
}

/// A text to translate, written as `"Cut"` or as `"Cut" in "link"`.
struct SourceText {
    english: LitStr,
    /// A word that tells two meanings of the same English text apart, so that each can have its own translation.
    context: Option<LitStr>,
}

impl Parse for SourceText {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        let english = input.parse()?;
        let context = input.parse::<Option<Token![in]>>()?.map(|_| input.parse()).transpose()?;
        Ok(Self { english, context })
    }
}

impl SourceText {
    /// Returns the key under which the translation files list the text, such as `Cut`, or `Cut [link]` with a context.
    fn key(&self) -> String {
        let text = self.english.value();
        self.context
            .as_ref()
            .map_or_else(|| text.clone(), |context| format!("{text} [{}]", context.value()))
    }
}

/// The input of `text!` and `label!`: a text, and arguments.
struct TextInput {
    source_text: SourceText,
    arguments: Arguments,
}

impl Parse for TextInput {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        Ok(Self { source_text: input.parse()?, arguments: input.parse()? })
    }
}

impl TextInput {
    /// Expands `text!`.
    fn expand(&self) -> syn::Result<TokenStream> {
        let key = self.source_text.key();
        let text = &self.source_text.english;
        // Find the placeholders in the text, such as `{node}`.
        let placeholders = template::read(text)?;
        let translated = if self.source_text.context.is_some() {
            quote!(::ringside_language::in_context(#key, #text))
        } else {
            quote!(::ringside_language::translated(#text))
        };
        let values = self.arguments.values(&placeholders, text)?;
        if placeholders.is_empty() {
            return Ok(translated);
        }
        Ok(quote!(::ringside_language::fill(#text, #translated, &[#(&#values),*])))
    }

    /// Expands `label!`.
    fn expand_label(&self) -> syn::Result<TokenStream> {
        let key = self.source_text.key();
        let text = &self.source_text.english;
        if !template::read(text)?.is_empty() {
            return Err(syn::Error::new(text.span(), "`label!` does not allow placeholders"));
        }
        Ok(quote!(::ringside_language::Label::new(#key, #text)))
    }
}

/// The input of `count!`: the number, the singular and the plural, and arguments.
struct CountInput {
    number: Expr,
    singular: LitStr,
    /// The plural text and its optional context. The translation files list both forms under the plural's key.
    plural: SourceText,
    arguments: Arguments,
}

impl Parse for CountInput {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        let number = input.parse()?;
        input.parse::<Token![,]>()?;
        let singular = input.parse()?;
        input.parse::<Token![,]>()?;
        Ok(Self { number, singular, plural: input.parse()?, arguments: input.parse()? })
    }
}

impl CountInput {
    /// Expands `count!`.
    fn expand(&self) -> syn::Result<TokenStream> {
        let Self { number, singular, plural: plural_source, arguments } = self;
        let key = plural_source.key();
        let plural = &plural_source.english;
        let placeholders = template::read(plural)?;
        if template::read(singular)? != placeholders {
            let problem = "the singular and the plural must have the same placeholders";
            return Err(syn::Error::new(singular.span(), problem));
        }
        let values = arguments.values(&placeholders, plural)?;
        let number = quote!(u64::from(#number));
        Ok(
            quote!(::ringside_language::counted(#number, [#singular, #plural], #key, &[#(&#values),*])),
        )
    }
}

/// Arguments as in `format!`: positional arguments first, then named arguments.
struct Arguments {
    /// Each argument's name, or `None` if it is positional, and its value.
    names_and_values: Vec<(Option<Ident>, Expr)>,
}

impl Parse for Arguments {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        let mut names_and_values = Vec::new();
        while !input.is_empty() {
            input.parse::<Token![,]>()?;
            // Allow a trailing comma.
            if input.is_empty() {
                break;
            }
            // `name = value` is a named argument, but `name == value` is an expression.
            let name = if input.peek(Ident::peek_any)
                && input.peek2(Token![=])
                && !input.peek2(Token![==])
            {
                let name = input.call(Ident::parse_any)?;
                input.parse::<Token![=]>()?;
                Some(name)
            } else {
                None
            };
            names_and_values.push((name, input.parse()?));
        }
        Ok(Self { names_and_values })
    }
}

impl Arguments {
    /// Returns the expression that fills each placeholder of `text`, in the order of the placeholders. Fails if a
    /// positional placeholder has no argument, or if an argument is unused.
    fn values(&self, placeholders: &[Placeholder], text: &LitStr) -> syn::Result<Vec<TokenStream>> {
        let mut positional =
            self.names_and_values.iter().filter(|(name, _)| name.is_none()).map(|(_, value)| value);
        let mut values = Vec::new();
        for placeholder in placeholders {
            let value = match &placeholder.name {
                // `{}` takes the next positional argument.
                Name::Next => {
                    let value = positional
                        .next()
                        .ok_or_else(|| syn::Error::new(text.span(), "a value is missing"))?;
                    quote!((#value))
                }
                Name::Named(placeholder_name) => {
                    let argument = self.names_and_values.iter().find(|(name, _)| {
                        name.as_ref().is_some_and(|name| name == placeholder_name)
                    });
                    // Without a named argument, `{name}` captures the variable `name`, as in `format!`.
                    let captured = format_ident!("{placeholder_name}", span = text.span());
                    argument.map_or_else(|| quote!(#captured), |(_, value)| quote!((#value)))
                }
            };
            values.push(match &placeholder.format {
                // A placeholder with a format, such as `{age:.1}`, holds a number. Format the number first, and then
                // replace its decimal point with the separator of the reader's language.
                Some(format) => {
                    let format = format!("{{:{format}}}");
                    quote!(::ringside_language::number(&::std::format!(#format, #value)))
                }
                None => value,
            });
        }
        if let Some(surplus) = positional.next() {
            return Err(syn::Error::new_spanned(
                surplus,
                "the text has no placeholder for this argument",
            ));
        }
        let is_used = |name: &Ident| {
            placeholders.iter().any(|placeholder| matches!(&placeholder.name, Name::Named(used_name) if name == used_name))
        };
        match self
            .names_and_values
            .iter()
            .filter_map(|(name, _)| name.as_ref())
            .find(|name| !is_used(name))
        {
            Some(name) => {
                Err(syn::Error::new(name.span(), "the text has no placeholder with this name"))
            }
            None => Ok(values),
        }
    }
}
