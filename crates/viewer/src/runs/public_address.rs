//! The address at which students find the app. A lecture's link, its handout and an assignment all use it.

use ringside_language::text;

use super::share::is_local;
use crate::environment::Environment;
use crate::session::Session;
use crate::state::storage::StorageKey;

/// Returns the app's own address, or the stored one if its own works only on this computer.
pub(crate) fn known(environment: &Environment) -> Option<String> {
    if !is_local(&environment.app_url) {
        return Some(environment.app_url.clone());
    }
    environment.storage.get(StorageKey::PublicAddress).map(str::to_owned)
}

/// Returns the address to hand out, or `None` if the user must be asked for it. A `typed` answer is stored, unless it is the
/// app's own local address. An answer that students could not open is refused.
pub(crate) fn resolve(session: &mut Session, typed: Option<&str>) -> Option<String> {
    let own = &session.environment.app_url;
    let Some(typed) = typed.filter(|_| is_local(own)) else { return known(&session.environment) };
    let address = typed.trim().split('#').next().unwrap_or_default();
    if address == own {
        return Some(own.clone());
    }
    let has_host =
        address.split_once("://").is_some_and(|(_, rest)| rest.starts_with(char::is_alphanumeric));
    if !has_host || is_local(address) || address.contains(char::is_whitespace) {
        session.refuse(text!(
            "Type an address that begins with https:// and that your students can open."
        ));
        return None;
    }
    session.save_in_browser(StorageKey::PublicAddress, address);
    Some(address.to_owned())
}
