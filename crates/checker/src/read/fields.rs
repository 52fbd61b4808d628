//! Parses one event of a Jepsen-style log, such as `{:process 0, :type :invoke, :f :write, :value 3}`.
//!
//! An event is the invocation or the result of an operation on a register. `process` is the client, and `f` is the
//! function that it calls, such as read, write or cas (compare-and-set).

use std::collections::BTreeMap;

use crate::{Call, Datum, Phase};

/// The kind of operation that an event's `f` field names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Function {
    Read,
    Write,
    /// A write of `nil`.
    Delete,
    Cas,
}

impl Function {
    /// Looks up a function by its lower-case name. Returns `None` if it is not an operation on a register.
    fn from_name(name: &str) -> Option<Self> {
        Some(match name {
            "read" | "get" | "r" => Self::Read,
            "write" | "put" | "set" | "w" => Self::Write,
            "delete" | "del" => Self::Delete,
            "cas" | "compare-and-set" | "compare_and_set" | "compare-and-swap" => Self::Cas,
            _ => return None,
        })
    }

    /// Combines the function with the event's value. Fails with a message for the user if the value does not fit.
    pub(super) fn into_call(self, value: Option<Datum>) -> Result<Call<Datum>, String> {
        match self {
            Self::Read => Ok(Call::Read(None)),
            Self::Delete => Ok(Call::Write(Datum::Nil)),
            Self::Write => {
                let value = value.ok_or("a write needs the value that it writes")?;
                Ok(Call::Write(value))
            }
            Self::Cas => {
                let pair = value.and_then(Datum::into_pair);
                let (from, to) = pair.ok_or("the value of a cas must be [from to]")?;
                Ok(Call::Cas { from, to })
            }
        }
    }
}

/// The location, within an event, of the key that names the register.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum KeyLocation {
    /// The key has its own field.
    Field,
    /// The key is inside the value: `[key value]`, or for a cas `[key [from to]]` or `[key from to]`.
    Value,
    /// The event has no key field, and its value does not have any of the forms that contain a key.
    NotInValue,
    /// The event is a read or a delete with neither a key field nor a value. This proves that the file does not put
    /// keys inside values, because the event's value would then be `[key nil]`.
    NoValue,
}

/// Fields that Jepsen and other tools write, and that are known not to hold the key.
const NON_KEY_FIELDS: [&str; 7] =
    ["index", "error", "exception", "node", "latency", "duration", "final?"];

/// The time of an event: a number in any unit, or a date whose text sorts chronologically.
#[derive(Clone, Debug, PartialEq, PartialOrd)]
pub(super) enum Time {
    Number(f64),
    Date(String),
}

impl Time {
    /// Parses a time. Text counts as a date if a hyphen follows its first four characters, as in `2026-01-31`.
    fn new(datum: Datum) -> Option<Self> {
        match datum {
            Datum::Int(number) => Some(Self::Number(number as f64)),
            Datum::Tagged(_, inner) => Self::new(*inner),
            Datum::Word(text) | Datum::Text(text) => match text.parse::<f64>() {
                Ok(number) => number.is_finite().then_some(Self::Number(number)),
                Err(_) => (text.as_bytes().get(4) == Some(&b'-')).then_some(Self::Date(text)),
            },
            _ => None,
        }
    }
}

/// The fields of a client's event.
pub(super) struct EventFields {
    /// The number of the event's line in the file.
    pub(super) line: u32,
    pub(super) process: Datum,
    /// The event's `type` field: whether this is an invocation, or which kind of result it is.
    pub(super) phase: Phase,
    pub(super) function: Function,
    pub(super) key: Option<Datum>,
    pub(super) value: Option<Datum>,
    /// The ID of the operation, if the file has IDs.
    pub(super) id: Option<Datum>,
    /// If this write is the second half of a read-modify-write, the ID of the read.
    pub(super) preceding_read_id: Option<Datum>,
    /// Whether this read found a tombstone as a sibling of its value.
    pub(super) has_tombstone_sibling: bool,
    /// Whether this operation's version may be older than, or concurrent with, a version that its process saw before.
    /// Without this flag, the version is taken to be at least as new as every version that the process saw before.
    pub(super) is_unordered: bool,
    pub(super) time: Option<Time>,
    /// The names of the unrecognised fields, if this is an invocation without a key. Such a field may hold the key.
    pub(super) unrecognised_fields: Vec<String>,
}

impl EventFields {
    /// Parses the fields of an event. If the event is not a client's operation, returns only the event's process, as
    /// `Ok(Err(process))`. An example is an event of the nemesis, which is Jepsen's fault injector.
    ///
    /// # Errors
    ///
    /// Returns a message for the user if the event is malformed, or is not an operation on a register.
    pub(super) fn new(line: u32, mut datum: Datum) -> Result<Result<Self, Datum>, String> {
        while let Datum::Tagged(_, inner) = datum {
            datum = *inner;
        }
        let Datum::Map(map) = datum else {
            return Err(format!(
                "{datum} is not an event: an event is a map of process, type, f and value"
            ));
        };
        let mut fields = FieldMap::new(map);
        let process = fields.take("process").or_else(|| fields.take("client"));
        let process = process.ok_or("this event has no process")?;
        if is_nemesis(&process) {
            return Ok(Err(process));
        }
        let phase = parse_phase(fields.take("type"))?;
        let key = fields.take("key").or_else(|| fields.take("k"));
        let value = fields.take("value");
        let mut id = fields.take("op");
        let time = ["time", "timestamp", "ts"].into_iter().find_map(|name| fields.take(name));
        let preceding_read_id = fields.take("modifies").filter(|datum| *datum != Datum::Nil);
        let mut take_flag = |name: &str| fields.take(name) == Some(Datum::Bool(true));
        let has_tombstone_sibling = take_flag("partial");
        let is_unordered = take_flag("unordered");
        let is_name = |datum: &Datum| matches!(datum, Datum::Text(_) | Datum::Word(_));
        // Some tools have no `f` field, and put the function's name in `op`. Then `op` is not an ID.
        let function_name = fields.take("f").or_else(|| id.take_if(|id| is_name(id)));
        let function_name = parse_name(function_name, "f");
        let function = function_name
            .as_ref()
            .ok()
            .and_then(|function_name| Function::from_name(function_name));
        if phase == Phase::Info && function.is_none() {
            // An `info` event without a register function is just a log message, for example about an injected fault.
            return Ok(Err(process));
        }
        if value.as_ref().is_some_and(is_transaction) {
            return Err(unsupported_error("a transaction"));
        }
        let function = match (function, function_name?) {
            (Some(function), _) => function,
            (None, function_name) => return Err(unsupported_function_error(&function_name)),
        };
        if process == Datum::Nil {
            return Err("this event has no process".to_owned());
        }
        if function == Function::Read && value.as_ref().is_some_and(is_balances) {
            return Err(unsupported_error("a read of several accounts"));
        }
        let unrecognised_fields = if key.is_none() && phase == Phase::Invoke {
            fields.possible_key_fields()
        } else {
            Vec::new()
        };
        Ok(Ok(Self {
            line,
            process,
            phase,
            function,
            key,
            value,
            id,
            preceding_read_id,
            has_tombstone_sibling,
            is_unordered,
            time: time.and_then(Time::new),
            unrecognised_fields,
        }))
    }

    /// Returns where this invocation appears to have its key.
    pub(super) fn key_location(&self) -> KeyLocation {
        let length = |datum: &Datum| if let Datum::List(list) = datum { list.len() } else { 0 };
        let has_key_in_value = match (&self.value, self.function) {
            _ if self.key.is_some() => return KeyLocation::Field,
            (None | Some(Datum::Nil), Function::Read | Function::Delete) => {
                return KeyLocation::NoValue;
            }
            (None, _) => false,
            (Some(Datum::List(list)), Function::Cas) => {
                list.len() == 3 || list.len() == 2 && length(&list[1]) == 2
            }
            (Some(value), _) => length(value) == 2,
        };
        if has_key_in_value { KeyLocation::Value } else { KeyLocation::NotInValue }
    }

    /// Takes the value out of the event, and splits `[key value]` into its two parts. For a cas, `[key from to]`
    /// becomes `key` and `[from to]`. Returns `None` if the value has neither form.
    pub(super) fn take_key_and_value(&mut self) -> Option<(Datum, Datum)> {
        match self.value.take()? {
            Datum::List(mut list) if list.len() == 3 && self.function == Function::Cas => {
                let pair = list.split_off(1);
                Some((list.pop()?, Datum::List(pair)))
            }
            value => value.into_pair(),
        }
    }
}

/// An event's map, with access to its fields by name. A name is a JSON string (`"process"`) or an EDN keyword
/// (`:process`), in any letter case.
struct FieldMap {
    map: BTreeMap<Datum, Datum>,
    /// The prefix that all keywords are assumed to share, such as `op/` if the map has `:op/process`. Usually empty.
    namespace: String,
}

impl FieldMap {
    fn new(map: BTreeMap<Datum, Datum>) -> Self {
        let namespace = map.keys().find_map(|map_key| match map_key {
            Datum::Word(word) => word.strip_circumfix(':', "process"),
            _ => None,
        });
        let namespace = namespace.unwrap_or_default().to_owned();
        Self { map, namespace }
    }

    /// Lists the names of the remaining fields that could hold the key.
    fn possible_key_fields(&self) -> Vec<String> {
        let names = self.map.keys().filter_map(|map_key| match map_key {
            Datum::Text(name) | Datum::Word(name) => Some(name.trim_start_matches(':')),
            _ => None,
        });
        let is_known =
            |name: &str| NON_KEY_FIELDS.iter().any(|known| known.eq_ignore_ascii_case(name));
        names.filter(|name| !is_known(name)).map(str::to_owned).collect()
    }

    /// Removes a field from the map, and returns its value. A name in lower case is preferred to other spellings.
    fn take(&mut self, name: &str) -> Option<Datum> {
        let keyword_value = self.map.remove(&Datum::Word(format!(":{}{name}", self.namespace)));
        keyword_value.or_else(|| self.map.remove(&Datum::Text(name.to_owned()))).or_else(|| {
            let map_key = self.map.keys().find(|map_key| self.has_name(map_key, name))?.clone();
            self.map.remove(&map_key)
        })
    }

    /// Whether a key of the map is `name`, ignoring letter case.
    fn has_name(&self, map_key: &Datum, name: &str) -> bool {
        let written = match map_key {
            Datum::Text(text) => Some(text.as_str()),
            Datum::Word(word) => {
                word.strip_prefix(':').and_then(|rest| rest.strip_prefix(&self.namespace))
            }
            _ => None,
        };
        written.is_some_and(|written| written.eq_ignore_ascii_case(name))
    }
}

/// Parses the `type` field of an event.
fn parse_phase(field: Option<Datum>) -> Result<Phase, String> {
    match parse_name(field, "type")?.as_str() {
        "invoke" => Ok(Phase::Invoke),
        "ok" => Ok(Phase::Ok),
        "fail" => Ok(Phase::Fail),
        "info" => Ok(Phase::Info),
        other => Err(format!("an event's type is invoke, ok, fail or info, not {other}")),
    }
}

/// Returns the text of a field that must be a name, in lower case and without a keyword's colon.
fn parse_name(field: Option<Datum>, field_name: &str) -> Result<String, String> {
    match field {
        Some(Datum::Text(word) | Datum::Word(word)) => {
            Ok(word.trim_start_matches(':').to_lowercase())
        }
        Some(other) => Err(format!("{field_name} must be a name, not {other}")),
        None => Err(format!("this event has no {field_name}")),
    }
}

fn is_nemesis(process: &Datum) -> bool {
    let (Datum::Text(name) | Datum::Word(name)) = process else { return false };
    name.trim_start_matches(':').to_lowercase().starts_with("nemesis")
}

/// Whether a value is a list of operations, such as `[[:r 1 nil] [:append 2 5]]`.
fn is_transaction(value: &Datum) -> bool {
    let is_operation = |datum: &Datum| match datum {
        Datum::List(list) => match &list[..] {
            [Datum::Word(function_name), _]
            | [Datum::Word(function_name) | Datum::Text(function_name), _, _] => {
                matches!(
                    function_name.trim_start_matches(':'),
                    "r" | "w" | "read" | "write" | "append"
                )
            }
            _ => false,
        },
        _ => false,
    };
    matches!(value, Datum::List(list) if !list.is_empty() && list.iter().all(is_operation))
}

/// Whether a value looks like the balances in Jepsen's bank test: a map from account numbers to integers.
fn is_balances(value: &Datum) -> bool {
    let is_number = |datum: &Datum| match datum {
        Datum::Int(_) => true,
        Datum::Text(text) => text.parse::<i64>().is_ok(),
        _ => false,
    };
    matches!(value, Datum::Map(map) if map.len() > 1
        && map.iter().all(|(account, balance)| is_number(account) && matches!(balance, Datum::Int(_))))
}

/// Returns the error message for a function that is not an operation on a register. If the function is well known, the
/// message names its data type.
fn unsupported_function_error(function_name: &str) -> String {
    let data_type = match function_name {
        "txn" | "transaction" | "begin" | "commit" => return unsupported_error("a transaction"),
        "append" => "a list",
        "add" | "remove" => "a set or a counter",
        "inc" | "increment" | "incr" | "dec" | "decrement" | "decr" => "a counter",
        "enqueue" | "dequeue" | "drain" | "push" | "pop" | "send" | "poll" => "a queue",
        "acquire" | "release" | "lock" | "unlock" => "a lock",
        "transfer" | "debit" | "credit" | "deposit" | "withdraw" => "a bank account",
        _ => return unsupported_error(function_name),
    };
    unsupported_error(&format!("{function_name}, an operation on {data_type}"))
}

fn unsupported_error(description: &str) -> String {
    format!(
        "this is {description}, but Ringside checks only registers: read, write, cas and delete"
    )
}
