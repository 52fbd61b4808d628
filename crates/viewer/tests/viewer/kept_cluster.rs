//! A change of the tokens or of a machine's size starts a new run with the same nodes and keys.

use ringside_lab::{Command, NodeId};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::{FormMessage, Message};

use crate::harness::{A, B, C, Tab, assert_says};
use crate::ring::free_play;

/// Lists each member with its number of tokens, such as `A 64`.
fn members(tab: &Tab) -> String {
    let lab = tab.viewer.lab();
    let describe = |node: &NodeId| {
        format!("{node} {}", lab.tokens().iter().filter(|token| token.node == *node).count())
    };
    lab.members().iter().map(describe).collect::<Vec<_>>().join(", ")
}

fn choose_tokens(tab: &mut Tab, count: u16) {
    tab.send(RunMessage::SetVirtualNodes(TokenChoice::Random(count)));
}

/// Returns the values that the first replica of a key holds.
fn values_of(tab: &mut Tab, key: &str) -> Vec<String> {
    tab.type_key(key);
    tab.values_at(tab.cluster().key.expect("a key is selected").replicas[0].node)
}

#[test]
fn a_larger_machine_after_a_leave_is_the_chosen_one_and_the_next_node_gets_an_unused_letter() {
    let mut tab = free_play();
    choose_tokens(&mut tab, 64);
    tab.send(Message::AddNode);
    tab.play_for_ms(10_000);
    tab.send(Command::Leave(B));
    tab.play_for_ms(10_000);
    tab.send(RunMessage::SetWeight(NodeId(5), 2));
    assert_eq!(members(&tab), "A 64, C 64, D 64, E 64, F 128");
    assert_says(tab.notice(), "Tokens have moved.");
    assert_says(tab.caption(), " belongs to F (2×).");

    tab.reload();
    tab.send(Message::AddNode);
    tab.play_for_ms(10_000);
    assert_eq!(members(&tab), "A 64, C 64, D 64, E 64, F 128, G 64");
}

#[test]
fn another_number_of_tokens_keeps_the_sizes_and_moves_no_token() {
    let mut tab = free_play();
    choose_tokens(&mut tab, 1);
    tab.send(RunMessage::SetWeight(C, 2));
    assert_says(tab.caption(), " belongs to C (2×).");
    choose_tokens(&mut tab, 64);
    assert_eq!(members(&tab), "A 64, B 64, C 128, D 64, E 64");
    assert_eq!(tab.notice(), "A new run has started with your settings.");

    tab.send(RunMessage::SetVirtualNodes(TokenChoice::Even));
    assert_says(tab.notice(), "all machines have one size");
}

#[test]
fn written_keys_survive_changes_of_the_tokens_even_if_the_write_is_still_open() {
    let mut tab = free_play();
    tab.write_at(A, "red");
    tab.type_key("cart:42");
    tab.send(FormMessage::SetValue("milk".to_owned()));
    tab.click_write();
    for count in [1, 64] {
        choose_tokens(&mut tab, count);
        assert_eq!(values_of(&mut tab, "cart:42"), ["milk"]);
        assert_eq!(values_of(&mut tab, "colour"), ["red"]);
        assert_eq!(values_of(&mut tab, "book"), ["atlas"]);
    }
    tab.type_key("cart:42");
    tab.write_at(B, "tea");
    tab.play_for_ms(500);
    assert_eq!(values_of(&mut tab, "cart:42"), ["tea"]);
}

#[test]
fn a_deleted_key_stays_deleted_and_the_notice_names_a_key_with_siblings() {
    let mut tab = free_play();
    tab.send(Command::Get { key: "book".to_owned(), through: Some(A) });
    tab.play_for_ms(500);
    tab.send(Command::Delete { key: "book".to_owned(), through: Some(A) });
    tab.play_for_ms(500);
    tab.type_key("colour");
    tab.send(Command::Partition(vec![C]));
    tab.write_at(A, "red");
    tab.write_at(C, "green");
    choose_tokens(&mut tab, 8);
    assert_says(tab.notice(), "Your writes of colour are left out");
    assert!(values_of(&mut tab, "book").is_empty());
}
