//! The card "Why?": a few sentences that explain the selected operation, and the evidence behind a link.

mod card;
mod side_effects;
mod verdict;
mod version_list;
mod votes;

pub(crate) use card::WhyCard;
