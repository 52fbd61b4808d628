use proptest::prelude::*;
use ringside_staleness::pbs::{Prediction, ReadsTo, Wars};

use super::*;
use crate::latencies::LatencyData;

/// Reads a table as its file.
fn parse(text: &str) -> Result<Latencies, String> {
    let options = Options { format: Some(Format::Delays), ..Options::default() };
    crate::latencies::read("x", text.as_bytes(), &options).map_err(|error| error.reason)
}

fn read(text: &str) -> Result<Legs, String> {
    match parse(text)?.content {
        LatencyData::Legs(legs) => Ok(legs),
        LatencyData::Measured(_) => Err("they are operations".to_owned()),
    }
}

fn table(values: &[f64]) -> Delay {
    Delay::Table(values.to_vec())
}

#[test]
fn tables_of_every_form_are_read() {
    let all = Legs::all(table(&[1.0, 2.5, 0.0]));
    assert_eq!(read("1\n2.5\n0"), Ok(all.clone()));
    assert_eq!(read("\"ms\"\r\n\"1\"\r\n 2.5 \r\n# note\r\n\r\n0\r\n"), Ok(all));
    let two = Legs::slow_writes(table(&[1.5, 4.0, 2e1]), table(&[0.2, 0.3]));
    assert_eq!(read("# delays\nARS_ms, w\n.2,1.5\n0.3,4\n,2e1"), Ok(two.clone()));
    assert_eq!(read("\"ars\" , \"w\"\n \"0.2\", \"1.5\"\n0.3,\"4\"\n\"\",2e1"), Ok(two));
    let four = read("1,2.5,3,4\n5").expect("four columns");
    assert_eq!((four.w, four.s), (table(&[1.0, 5.0]), table(&[4.0])));
}

#[test]
fn tables_of_spreadsheets_have_one_meaning() {
    let expected = Legs::slow_writes(table(&[1.5, 1200.25]), table(&[0.5, 2.0]));
    for text in [
        "w,ars\n1.5,0.5\n1200.25,2",
        "w;ars\n1,5;0,5\n1.200,25;2",
        "sep=;\r\nW;ARS\r\n1,5;0,5\r\n1200,25;2\r\n;\r\n",
        "w\tars\n1.5\t0.5\n1,200.25\t2",
        "w,ars\r1.5,0.5\r1200.25,2\r",
        "w,ars,\n1.5,0.5,\n\"1,200.25\",2,\n,,\n",
        "W (ms);ARS [us]\n1.5;500\n1200.25;2000",
        "w_s,ars\n0.0015,500us\n1.20025,2 ms",
        "Delays in March\nw,ars\n1.5,0.5\n1200.25,2",
        "Delays in March,\n,\nw,ars\n1.5,0.5\n1200.25,2",
        "Delays, March\nRun;3\n\nw;ars\n(ms);(us)\n1,5;500\n1200,25;2000",
        "| w | ars |\n|---|---:|\n| 1.5 | 0.5 |\n| 1200.25 | 2 |",
        "w (ms)   ars\n1.5   0.5 ms\n1200.25 2",
    ] {
        assert_eq!(read(text), Ok(expected.clone()), "{text:?}");
    }
    assert_eq!(read("ms\n1,5\n2,25"), Ok(Legs::all(table(&[1.5, 2.25]))));
}

#[test]
fn whole_delays_without_a_header_are_read_with_a_doubt() {
    let doubt = |text: &str| {
        parse(text)
            .expect("a table")
            .notes
            .pop()
            .filter(|note| note.is_warning)
            .map(|note| note.message)
    };
    let message = doubt("# two, or four?\n1,5,2,5\n1,7,2,2").expect("it has two meanings");
    assert!(
        message.starts_with("line 2: `1,5,2,5` are read as the delays of w, a, r and s"),
        "{message}"
    );
    for clear in ["1,5,2,5\n1.5,7,2,2", "w,a,r,s\n1,5,2,5", "1;5;2;5", "1\n5"] {
        assert_eq!(doubt(clear), None, "{clear:?}");
    }
}

#[test]
fn columns_for_no_leg_are_left_out_with_a_note() {
    let table =
        parse("host;w ms;Remarks;ars ms\nx1,5;1,5;slow, again;2\n;2,5;;1").expect("a table");
    let expected = Legs::slow_writes(Delay::Table(vec![1.5, 2.5]), Delay::Table(vec![2.0, 1.0]));
    assert_eq!(table.content, LatencyData::Legs(expected));
    assert!(
        table.summary.ends_with("left out: column `host`, column `Remarks`"),
        "{}",
        table.summary
    );
}

#[test]
fn the_line_at_fault_is_named_with_the_cure() {
    let refused = [
        ("", "it contains no delays: write one per line"),
        ("# nothing\n", "it contains no delays"),
        ("w,ars\n1,\n", "line 2: leg a has no delays in this table"),
        ("w,ars\n1,\n\n# end\n", "line 4: leg a has no delays in this table"),
        ("ms\n1\n\nfast\n", "line 4: `fast` is not a time; leave a cell empty if it has no time"),
        (
            "ms\r\n1\r\n\r\n# note\r\nfast\r\n",
            "line 5: `fast` is not a time; leave a cell empty if it has no time",
        ),
        ("ms\n1\n\"2\n3\"\n", "line 3: `2\n3` is not a time; leave a cell empty if it has no time"),
        ("ms\n1\n#REF!\n2", "line 3: `#REF!` is not a time; leave a cell empty if it has no time"),
        ("1\n-2", "line 2: `-2` is negative"),
        ("1\nNaN", "line 2: `NaN` is not a time; leave a cell empty if it has no time"),
        ("1\n1e99", "line 2: `1e99` is longer than the maximum delay of 1,000 days"),
        ("w,ars\n1,2,3", "line 2: `3` is in column 3, but the header has only 2 columns"),
        (",w,ars\n0,1,2", "line 2: `0` is in a column without a name"),
        ("1,2\n", "line 1: 2 columns need a header, such as w,ars; for a single column"),
        ("#\nw,x\n", "line 2: `x` is not a time or a known column name"),
        ("w,\"a,r\"\n", "line 1: `a,r` is not a time"),
        ("ms,count\n1,100\n", "line 1: `count` is a summary column"),
        ("w,ars,s\n", "line 1: leg s has a second column"),
        ("w,a,r\n", "line 1: leg s has no column"),
        (
            "w;ars\n1,234;2\n3,456;1",
            "line 2: the comma in `1,234` may separate decimals or thousands",
        ),
        ("w;ars\n1,5;2\n3;1.5", "line 2: `1,5` has a decimal comma, but `1.5` on line 3 has"),
    ];
    for (text, reason) in refused {
        let error = read(text).expect_err("a bad table");
        assert!(error.starts_with(reason), "{text:?}: {error:?} is not {reason:?}");
    }
    let long = read(&"x".repeat(10_000)).expect_err("a bad table");
    assert!(long.len() < 250, "{long}");
}

proptest! {
    #[test]
    fn any_text_is_read_or_refused(
        text in "(?s).{0,200}",
        near in "(?s)([was\",;#\t\n\r]|ms|ars|[0-9.,eE+-]{1,4}|inf|é){0,60}",
    ) {
        for text in [text, near] {
            if let Ok(legs) = read(&text) {
                prop_assert_eq!(legs.check(), Ok(()), "{:?}", text);
            }
        }
    }

    #[test]
    fn any_table_that_is_read_can_be_predicted_from(
        text in "((0|[1-9][0-9]{0,4})(\\.5)?\n){1,9}",
    ) {
        let legs = read(&text).expect("a table of one column");
        let wars = Wars::new(3, 1, 1, ReadsTo::All, legs).expect("possible settings");
        let mut prediction = Prediction::new(wars, &[0.0, 10.0], 3).expect("possible times");
        prediction.run(0..2_000);
        let report = prediction.report();
        prop_assert!(report.t_visibility_ms.iter().all(|quantile| quantile.value_ms.is_finite()));
    }
}
