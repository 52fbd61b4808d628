//! Every N, R and W with every combination of switches, against a rule for each challenge.
//!
//! The settings are chosen when the challenge opens. The other commands are those of the challenge's solution.

use std::sync::Arc;

use ringside_lab::{Command, Scenario};
use ringside_store::settings::{Holder, ReadRepair};
use ringside_store::{Instant, NodeId, Quorum, Settings};
use ringside_teaching::lesson::{Challenge, LESSONS, Lesson, built_in, grade};
use ringside_test_size::large_size;

/// Whether these settings should win a challenge.
fn should_win(challenge: &str, quorum: Quorum, settings: &Settings) -> bool {
    let [n, r, w] = [quorum.n(), quorum.r(), quorum.w()];
    let overlaps = r + w > n && !settings.quorum.sloppy;
    let is_register = settings.quorum.register;
    match challenge {
        "replicas" => r + 2 <= n,
        "quorums" => overlaps && w + 2 <= n && r < n,
        "former quorums" => overlaps && w == 1 && n >= 3,
        "handoff" => settings.hints.on,
        "merkle" => settings.anti_entropy.on,
        "linearizable" => overlaps && is_register && r < n && w < n,
        "former linearizable" => {
            overlaps && (is_register || settings.read_repair == ReadRepair::Blocking)
        }
        // With N = 4 or 5, the last read's coordinator is a replica. Otherwise the wiped node answers first.
        "durability" => w >= 2 && (r >= 2 || n >= 4),
        // With N = 2, most keys have no replica on the node that is cut off.
        "slo" => overlaps && (n == 2 || (r < n && w < n)),
        "partition" => {
            w >= 2
                && (settings.hints.on
                    || settings.anti_entropy.on
                    || settings.read_repair != ReadRepair::Off)
        }
        // The delete must do without C, and the read must get C's version, from C itself or by a hint.
        "former carts" if settings.hints.on => w < n || n == 1,
        "former carts" => w < n && r >= if n <= 3 { 2 } else { 3 },
        "former crdts" => w == 1 && n >= 2,
        // These are won by what the student does.
        "keys" | "stale" | "repair" | "siblings" | "gossip" | "clocks" | "carts" | "crdts"
        | "deletes" => true,
        _ => panic!("the challenge {challenge} has no rule"),
    }
}

fn all_quorums(challenge: &Challenge, scenario: &Scenario) -> Vec<Quorum> {
    let cluster = &scenario.cluster;
    let all = (1..=cluster.nodes)
        .flat_map(|n| (1..=n).flat_map(move |r| (1..=n).map(move |w| [n, r, w])));
    all.filter(|sizes| {
        challenge.allows_name("quorum") || *sizes == [cluster.n, cluster.r, cluster.w]
    })
    .map(|[n, r, w]| Quorum::new(n, r, w).expect("a quorum"))
    .collect()
}

/// Lists the combinations of the app's four switches. The lesson on registers adds two of its own.
fn all_settings(name: &str, challenge: &Challenge, scenario: &Scenario) -> Vec<Settings> {
    let switches: [fn(&mut Settings, bool); 6] = [
        |settings, on| {
            settings.read_repair = if on { ReadRepair::Asynchronous } else { ReadRepair::Off }
        },
        |settings, on| settings.anti_entropy.on = on,
        |settings, on| {
            settings.quorum.sloppy = on;
            if on {
                settings.gossip.on = true;
                settings.hints.holder = Holder::StandIn;
            }
        },
        |settings, on| settings.hints.on = on,
        |settings, on| settings.quorum.register = on,
        |settings, on| {
            if on {
                settings.read_repair = ReadRepair::Blocking;
            }
        },
    ];
    let count = match name {
        _ if !challenge.allows_name("settings") => 0,
        "linearizable" => 6,
        _ => 4,
    };
    let mut all = vec![scenario.store.clone()];
    for switch in &switches[..count] {
        all = all
            .iter()
            .flat_map(|settings| {
                [false, true].map(|on| {
                    let mut settings = settings.clone();
                    switch(&mut settings, on);
                    settings
                })
            })
            .collect();
    }
    all
}

/// Lists the settings whose result differs from the rule, or whose score is below the best known.
fn surprises(label: &str, lesson: &Arc<Lesson>) -> Vec<String> {
    let challenge = lesson.challenge.as_ref().expect("a challenge");
    let scenario = challenge.scenario().expect("a scenario");
    let actions = challenge
        .solution
        .iter()
        .filter(|event| !matches!(event.command, Command::Quorum { .. } | Command::Settings(_)));
    let mut found = Vec::new();
    for (index, quorum) in all_quorums(challenge, &scenario).into_iter().enumerate() {
        let settings = all_settings(&lesson.name, challenge, &scenario).into_iter().enumerate();
        // Below the full size, each quorum after the first gets another fifth of the switches.
        let step = if index == 0 { 1 } else { large_size(5, 5, 1).min(settings.len()) };
        for (number, settings) in settings.skip(index % step).step_by(step) {
            let chosen = [
                Command::Quorum { n: quorum.n(), r: quorum.r(), w: quorum.w() },
                Command::Settings(Box::new(settings.clone())),
            ];
            let chosen = chosen
                .into_iter()
                .filter(|command| challenge.allows_name(command.name()))
                .map(|command| (Instant::ZERO + challenge.begins_at, command));
            let commands: Vec<_> = chosen
                .chain(
                    actions.clone().map(|event| (Instant::ZERO + event.at, event.command.clone())),
                )
                .collect();
            let grading =
                grade(lesson, &lesson.attempt_link(&commands).expect("a link")).expect("a grade");
            let beats_best =
                grading.passed() && grading.score_value.map(|score| score + 0.001) < challenge.best;
            if beats_best || grading.passed() != should_win(label, quorum, &settings) {
                found.push(format!(
                    "{label}, {quorum:?}, switches {number:04b}: {:?} {:?}",
                    grading.first_failure(),
                    grading.score
                ));
            }
        }
    }
    found
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn exactly_the_settings_of_the_rule_win() {
    let mut found = Vec::new();
    for name in LESSONS {
        let lesson = built_in(name).expect("a lesson").expect("it is valid");
        if let Some(former) = lesson.with_former_challenge() {
            found.extend(surprises(&format!("former {name}"), &Arc::new(former)));
        }
        found.extend(surprises(name, &Arc::new(lesson)));
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn only_a_read_after_the_move_shows_that_a_key_is_still_there() {
    let lesson = Arc::new(built_in("keys").expect("a lesson").expect("it is valid"));
    let solution = &lesson.challenge.as_ref().expect("a challenge").solution;
    let [join, read] = [&solution[0].command, &solution[1].command];
    let passes = |first: &Command, second: &Command| {
        let commands = [(2_000_000, first), (10_000_000, second)]
            .map(|(at_us, command)| (Instant::from_us(at_us), command.clone()));
        grade(&lesson, &lesson.attempt_link(&commands).expect("a link")).expect("a grade").passed()
    };
    for change in [join, &Command::Leave("B".parse::<NodeId>().expect("a node"))] {
        assert!(passes(change, read) && !passes(read, change), "{change:?}");
    }
}
