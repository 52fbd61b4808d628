//! What the traffic costs in messages, for the details of "Ranges".

use ringside_lab::MessageKind;
use ringside_lab::views::staleness::ClusterLoad;
use ringside_language::text;

use crate::format;
use crate::views::messages::spec::Family;

/// Returns a row for each purpose of messages, and one for all: its name, its messages in a second, and those for each request.
pub fn cost_rows(load: &ClusterLoad) -> Vec<Vec<String>> {
    let purposes: [(&str, &[Family]); 6] = [
        (text!("Requests"), &[Family::Client, Family::Write, Family::Read]),
        (text!("Repairs"), &[Family::Repair, Family::Merkle]),
        (text!("Hints and handoffs"), &[Family::Hints]),
        (text!("Gossip"), &[Family::Gossip]),
        (text!("Streaming"), &[Family::Streams]),
        (text!("All messages"), &Family::ALL),
    ];
    let row = |(name, families): (&str, &[Family])| {
        let kinds = MessageKind::ALL.into_iter().zip(load.sent);
        let rate = kinds
            .filter(|(kind, _)| families.contains(&Family::of(*kind)))
            .fold(0.0, |sum, (_, rate)| sum + rate);
        let each = if load.requests > 0.0 {
            format::fixed(rate / load.requests, 2)
        } else {
            "–".to_owned()
        };
        vec![name.to_owned(), format::thousands(rate.round() as u64), each]
    };
    purposes.map(row).into()
}
