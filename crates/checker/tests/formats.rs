//! File formats: JSON layouts, the details of EDN, and histories of objects other than registers.

use ringside_checker::sessions::{self, GuaranteeVerdict};
use ringside_checker::{Call, Completion, Datum, OperationId};

use crate::files::{int, parsed, read_error};

#[test]
fn a_file_without_operations_is_refused() {
    let none = "this file has no events, so there is nothing to check";
    for text in ["", "\n\n", "[]", "; nothing\n", "[\n]"] {
        assert_eq!(read_error(text), format!("line 1: {none}"), "{text}");
    }
    let nemesis = "\n{:process :nemesis, :type :info, :f :start, :value nil}\n";
    assert_eq!(
        read_error(nemesis),
        "line 2: the only event in this file belongs to process :nemesis, and is not a client operation"
    );
    assert_eq!(
        read_error(&nemesis.repeat(3)),
        "line 2: none of the 3 events in this file is a client operation: the first, on this \
         line, belongs to process :nemesis"
    );
}

/// A write of 1 and a read of 2, in whatever layout: a history that is not what it seems if one of them is lost.
#[test]
fn json_is_read_in_any_layout() {
    let event = |process: u32, kind: &str, f: &str, value: &str| {
        format!(r#"{{"process": {process}, "type": "{kind}", "f": "{f}", "value": {value}}}"#)
    };
    let events = [
        event(0, "invoke", "write", "1"),
        event(0, "ok", "write", "1"),
        event(1, "invoke", "read", "null"),
        event(1, "ok", "read", "2"),
    ];
    let expected = parsed(&events.join("\n"));
    assert_eq!(expected.history.operations()[1].call, Call::Read(Some(int(2))));
    for text in [
        format!("[{}]", events.join(",")),
        format!("[\n  {}\n]\n", events.join(",\n  ")),
        events.join(",\n"),
        events.join(" "),
        format!("# from a tool\n{}", events.join("\r\n")),
        events.join("\n").replace('{', "{\n  ").replace(", ", ",\n  ").replace('}', "\n}"),
        events.join("\n").replace('{', "{\n\u{a0}\u{a0}").replace(' ', "\u{a0}"),
    ] {
        assert_eq!(parsed(&text).history, expected.history, "{text}");
    }
    let spread = events[3].replace(", ", ",\n");
    let text = format!("[{},\n{},\n{},\n{spread}]", events[0], events[1], events[2]);
    assert_eq!(parsed(&text).line(OperationId(1)), 3);
    let broken = text.replace("\"value\": 2", "\"value\": ?");
    assert_eq!(read_error(&broken), "line 7: this is not JSON: expected value (column 10)");
    assert_eq!(
        read_error(&format!("[{}", events[0])),
        "line 1: the array that begins here is never closed"
    );
}

#[test]
fn ambiguous_json_is_refused() {
    for (value, problem) in [
        (
            "123456789012345678901",
            "a number larger than 64 bits would lose digits: write it as a string",
        ),
        ("1, \"f\": \"read\"", "the object has the field f twice"),
    ] {
        let event =
            format!(r#"{{"process": 0, "type": "invoke", "f": "write", "value": {value}}}"#);
        let error = read_error(&event);
        assert!(error.starts_with(&format!("line 1: {problem} (column ")), "{error}");
    }
}

#[test]
fn json_and_edn_are_not_mixed() {
    let json = r#"{"process": 0, "type": "invoke", "f": "write", "value": 1}"#;
    let edn = "{:process 0, :type :ok, :f :write, :value 1}";
    assert_eq!(
        read_error(&format!("{json}\n{edn}")),
        "line 2: this is EDN, but the file begins with JSON"
    );
    assert_eq!(
        read_error(&format!("{edn}\n{json}")),
        "line 2: expected a value, but found a colon: if this line is JSON, all other lines must be JSON too"
    );
    let strings = r#"{"process" 0, "type" :invoke, "f" "write", "value" 1}"#;
    assert_eq!(parsed(strings).history.operations()[0].call, Call::Write(int(1)));
}

#[test]
fn processes_may_have_names() {
    let record = parsed(
        "{:process :client-1, :type :invoke, :f :write, :value 1}
         {:process \"b\", :type :invoke, :f :read, :value nil}
         {:process :nemesis, :type :invoke, :f :kill, :value \"n1\"}
         {:process 7, :type :info, :f :log, :value \"x\"}
         {:process \"b\", :type :ok, :f :read, :value 1}
         {:process :client-1, :type :ok, :f :write, :value 1}
         {:process :client-1, :type :invoke, :f :delete}",
    );
    let operations = record.history.operations();
    assert_eq!((operations.len(), operations[0].process), (3, operations[2].process));
    assert_ne!(operations[0].process, operations[1].process);
    assert_eq!(record.history.describe(OperationId(0)), "process :client-1's write of 1");
    assert_eq!(record.history.describe(OperationId(1)), "process b's read of 1");
    assert_eq!(operations[2].call, Call::Write(Datum::Nil));
}

/// Keys are in the values only if every operation names one.
#[test]
fn pairs_are_keys_or_values() {
    let write = "{:process 0, :type :invoke, :f :write, :value [1 2]}
                 {:process 0, :type :ok, :f :write, :value [1 2]}";
    let read = "{:process 1, :type :invoke, :f :read, :value nil}
                {:process 1, :type :ok, :f :read, :value [3 4]}";
    let record = parsed(&format!("{write}\n{read}"));
    let pair = |a, b| Datum::List(vec![int(a), int(b)]);
    let calls: Vec<_> =
        record.history.operations().iter().map(|operation| operation.call.clone()).collect();
    assert_eq!(calls, [Call::Write(pair(1, 2)), Call::Read(Some(pair(3, 4)))]);
    let keyed = read.replace("nil", "[3 nil]");
    let record = parsed(&format!("{write}\n{keyed}"));
    assert_eq!(record.history.operations()[1].key, int(3));
    assert_eq!(record.history.operations()[1].call, Call::Read(Some(int(4))));
    let cas = "{:process 2, :type :invoke, :f :cas, :value [1 2 5]}
               {:process 2, :type :fail, :f :cas, :value [:timeout nil]}";
    let record = parsed(&format!("{write}\n{cas}"));
    let cas = &record.history.operations()[1];
    assert_eq!((&cas.key, &cas.end), (&int(1), &Completion::Fail(4)));
    assert_eq!(cas.call, Call::Cas { from: int(2), to: int(5) });
}

#[test]
fn histories_of_other_objects_are_refused_as_what_they_are() {
    for (f, value, what) in [
        (":txn", "[[:append 4 1] [:r 1 nil]]", "a transaction"),
        (":write", "[[:w 1 1]]", "a transaction"),
        (":append", "[3 4]", "append, an operation on a list"),
        (":add", "1", "add, an operation on a set or a counter"),
        (":enqueue", "1", "enqueue, an operation on a queue"),
        (":acquire", "nil", "acquire, an operation on a lock"),
        (":transfer", "{:from 1}", "transfer, an operation on a bank account"),
        (":frobnicate", "1", "frobnicate"),
    ] {
        let event = format!("{{:process 1, :type :invoke, :f {f}, :value {value}}}");
        let reason = "but Ringside checks only registers: read, write, cas and delete";
        assert_eq!(read_error(&event), format!("line 1: this is {what}, {reason}"));
    }
}

/// The value that an EDN text writes, and that Clojure takes to be equal to the other one.
#[test]
fn edn_is_read_to_the_letter() {
    let value = |text: &str| {
        let event = format!("{{:process 1, :type :invoke, :f :write, :key 1, :value {text}}}");
        parsed(&event).history.operations()[0].call.written().unwrap().clone()
    };
    for (one, other) in [
        (r#""\u00e9\ud83d\ude00\n\101\b\f""#, "\"é😀\n\\101\\b\u{c}\""),
        ("\\u0041", "\\A"),
        ("\\o12", "\\newline"),
        ("+17", "0x11"),
        ("17N", "021"),
        ("2r101", "5"),
        ("123456789012345678901234567890N", "123456789012345678901234567890"),
        ("2/4", "1/2"),
        ("4/2", "2"),
        ("1e3", "1000.0"),
        ("1.50M", "1.5M"),
        ("##NaN", "##NaN"),
        ("#inst \"2026\"", "#inst \"2026\""),
        ("[#_ #_ 1 2 3]", "[3]"),
        ("#:a{:b 1, :_/c 2, :d/e 3}", "{:a/b 1, :c 2, :d/e 3}"),
        ("^{:line 3} [1]", "(1)"),
    ] {
        assert_eq!(value(one), value(other), "{one} {other}");
    }
    for (one, other) in [
        ("1", "1.0"),
        ("1.0", "1.0M"),
        ("##Inf", "##-Inf"),
        ("#inst \"2026\"", "\"2026\""),
        (r#""\ud83d""#, r#""\ude00""#),
        ("123456789012345678901234567890N", "123456789012345678901234567891N"),
    ] {
        assert_ne!(value(one), value(other), "{one} {other}");
    }
    assert_eq!(value(r#""\ud83d\ude00""#), Datum::Text("😀".to_owned()));
}

#[test]
fn bad_edn_is_refused_with_its_line() {
    for (text, error) in [
        ("{:process 1, :process 2}", "line 1: the map that begins here has :process twice"),
        ("#{1 1}", "line 1: the set that begins here has 1 twice"),
        ("\"\\x\"", "line 1: \\x is not a valid escape in a string"),
        ("\\cats", "line 1: \\cats is not a character name"),
        ("##Info", "line 1: expected ##Inf, ##-Inf or ##NaN, but found ##Info"),
    ] {
        assert_eq!(read_error(text), error, "{text}");
    }
}

#[test]
fn logs_of_jepsen_are_read() {
    let events = [
        "0\t:invoke\t:write\t1",
        ":nemesis\t:info\t:start\tnil",
        "0\t:info\t:write\t1\t[:timeout \"n 1\"]",
        "1\t:invoke\t:read\tnil",
        "1\t:ok\t:read\t2",
    ];
    let history = parsed(&events.join("\n")).history;
    let calls: Vec<_> =
        history.operations().iter().map(|operation| operation.call.clone()).collect();
    assert_eq!(calls, [Call::Write(int(1)), Call::Read(Some(int(2)))]);
    let log: String =
        events.map(|event| format!("INFO  jepsen.util - {event}\n\tat java.lang\n")).concat();
    let record = parsed(&log);
    assert_eq!((record.line(OperationId(1)), record.history), (7, history));
    assert_eq!(parsed(&log.replace('\t', "  ")).line(OperationId(1)), 7);
    let bad = events.join("\n").replace("\t1\t[:timeout", "\t{:a");
    assert_eq!(read_error(&bad), "line 3: the value of this event, {:a \"n 1\"], is not EDN");
}

/// Deletes leave a doubt that can be settled, and siblings one that cannot.
#[test]
fn siblings_leave_the_guarantees_undecided() {
    let log = "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n0\t:invoke\t:delete\n0\t:ok\t:delete\n\
               1\t:invoke\t:read\n1\t:ok\t:read\tnil\n2\t:invoke\t:write\t2\n2\t:ok\t:write\t2\n";
    let check_sessions = |text: &str| {
        let history = parsed(text).history;
        sessions::check_with_siblings(&history, &Datum::Nil, Datum::as_list)
    };
    assert_eq!(check_sessions(log).all_hold(), Some(true));
    let siblings = format!("{log}1\t:invoke\t:read\n1\t:ok\t:read\t[1 2]\n");
    let report = check_sessions(&siblings);
    assert_eq!(report.all_hold(), None);
    for (_, verdict) in report.verdicts {
        let GuaranteeVerdict::Undecided { why, .. } = verdict else { panic!("{verdict:?}") };
        assert!(why.starts_with("process 1's read of [1 2] returned siblings"), "{why}");
    }
}

#[test]
fn the_names_of_fields_ignore_letter_case() {
    let json = r#"{"process": 0, "type": "invoke", "f": "write", "key": "x", "value": 1}
        {"process": 0, "type": "ok", "f": "write", "key": "x", "value": 1}
        {"process": 1, "type": "invoke", "f": "read", "key": "y", "value": null}
        {"process": 1, "type": "ok", "f": "read", "key": "y", "value": 1}"#;
    let edn = json.replace("{\"", "{:").replace(", \"", ", :").replace("\": ", " ");
    for text in [json, &edn.replace("null", "nil")] {
        for name in ["Key", "KEY", "Process", "Type", "Value"] {
            let changed = text.replace(&name.to_lowercase(), name);
            assert_eq!(parsed(&changed), parsed(text), "{changed}");
        }
    }
}

#[test]
fn a_value_is_never_rounded_or_respaced() {
    let write = |value: &str| {
        format!(
            "{{\u{a0}\"process\": 0, \"type\": \"invoke\", \"f\": \"write\", \"value\": {value}}}"
        )
    };
    let written = |value: &str| parsed(&write(value)).history.operations()[0].call.clone();
    assert_eq!(written("-9223372036854775808"), Call::Write(Datum::Int(i64::MIN)));
    assert_eq!(written("\"a\\\"\u{a0}b\""), Call::Write(Datum::Text("a\"\u{a0}b".to_owned())));
    for value in ["-9223372036854775809", "-10000000000000000001", "18446744073709551616"] {
        assert!(read_error(&write(value)).contains("would lose digits"), "{value}");
    }
}
