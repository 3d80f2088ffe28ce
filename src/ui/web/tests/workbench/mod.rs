//! Tests the workbench through a fake web page, which stores the latest value of each response field and
//! emulates a terminal.

mod changes;
mod course;
mod figure_steps;
mod generated;
mod imports;
mod leaving;
mod lesson_clock;
mod scenes;
mod script_end;
mod shell;
mod stored_0_10_0;
mod stored_0_11_0;
mod stored_0_12_0;
mod stored_0_13_0;
mod stored_0_14_0;
mod stored_0_3_0;
mod stored_0_4_0;
mod stored_0_5_0;
mod stored_0_6_0;
mod stored_0_7_0;
mod stored_0_8_0;
mod stored_0_9_0;
mod workspace;

use prova_web::Engine;
use serde_json::{Value, json};

use crate::page::{MANIFEST, StoredFiles, expect_string};

struct Bench {
    engine: Engine,
    files: StoredFiles,
    /// The latest value of each part of the responses.
    state: Value,
    events: Vec<Value>,
    terminal: Terminal,
    unix_millis: u64,
}

fn first_pod(id: &str) -> Value {
    json!({"do": "scene", "id": id, "scenario": "first-pod", "at": "20s", "files": {"mine.yaml": MANIFEST}})
}

fn items(list: &Value) -> &[Value] {
    list.as_array().unwrap_or_else(|| panic!("{list} is not a list"))
}

#[track_caller]
fn assert_has(text: &impl ToString, part: &str) {
    assert!(text.to_string().contains(part), "no {part:?} in\n{}", text.to_string());
}

impl Bench {
    fn open(request: Value) -> Bench {
        Bench::with_files(StoredFiles::new(), request)
    }

    fn with_files(files: StoredFiles, request: Value) -> Bench {
        let start = json!({"do": "start", "lang": "en", "files": files});
        let (engine, terminal) = (Engine::new(), Terminal::default());
        let mut bench = Bench {
            engine,
            files,
            terminal,
            state: json!({}),
            events: vec![],
            unix_millis: 1_800_000_000_000,
        };
        bench.send(start);
        bench.send(json!({"do": "layout", "columns": COLUMNS, "rows": 24, "objects": true}));
        bench.send(request);
        bench
    }

    fn reload(&self, request: Value) -> Bench {
        Bench::with_files(self.files.clone(), request)
    }

    fn call(&mut self, request: Value) {
        let request = json!({"workbench": request, "now": self.unix_millis}).to_string();
        let response: Value = serde_json::from_str(&self.engine.call(&request)).expect("JSON");
        for (name, text) in response["writes"].as_object().unwrap_or_else(|| panic!("{response}")) {
            match text.as_str() {
                Some(text) => self.files.insert(name.clone(), text.to_owned()),
                None => self.files.remove(name),
            };
        }
        self.events.extend_from_slice(items(&response["events"]));
        self.terminal.write(&expect_string(&response["terminal"]));
        for (name, part) in response.as_object().into_iter().flatten() {
            self.state[name] = part.clone();
        }
    }

    fn tick_while(&mut self, goes_on: fn(&Value) -> bool) {
        for _ in 0..2_000 {
            if !goes_on(&self.state) {
                return;
            }
            self.call(json!({"do": "tick", "millis": self.state["wake"].as_u64().max(Some(400))}));
        }
        panic!("it never rests: {}\n{}", self.state["player"], self.terminal.text());
    }

    /// Sends a request, and waits for seeking and grading.
    fn send(&mut self, request: Value) {
        self.call(request);
        self.tick_while(|state| state["wake"] == 0);
    }

    fn rest(&mut self) {
        self.tick_while(|state| !state["wake"].is_null());
    }

    fn input(&mut self, data: &str) {
        self.send(json!({"do": "input", "data": data}));
    }

    /// Runs the command lines, and returns the new terminal output.
    fn run(&mut self, text: &str) -> String {
        let start = self.terminal.row;
        self.send(json!({"do": "run", "text": text}));
        self.tick_while(|state| state["player"]["running"] == true);
        self.terminal.text().lines().skip(start).collect::<Vec<_>>().join("\n")
    }

    fn take_event(&mut self, kind: &str) -> Value {
        let index = self.events.iter().rposition(|event| event["do"] == kind);
        self.events.remove(index.unwrap_or_else(|| panic!("no {kind} in {:?}", self.events)))
    }

    fn share(&mut self) -> String {
        self.send(json!({"do": "share"}));
        expect_string(&self.take_event("share")["moment"])
    }

    fn verdict(&self) -> &Value {
        &self.state["exercise"]["verdict"]
    }
}

const COLUMNS: usize = 100;

/// A terminal emulator that supports only the escape sequences that the workbench may write.
#[derive(Default)]
struct Terminal {
    rows: Vec<Vec<char>>,
    row: usize,
    column: usize,
}

impl Terminal {
    fn write(&mut self, data: &str) {
        for (index, mut text) in data.split('\x1b').enumerate() {
            if index > 0 {
                let end = text.find(char::is_alphabetic).expect("a final letter");
                let count = text[1..end].parse().unwrap_or(0);
                match &text[end..=end] {
                    "A" => self.row -= count,
                    "C" => self.column += count,
                    "H" => (self.row, self.column) = (0, 0),
                    "J" => self.rows.truncate(self.row),
                    other => assert_eq!(other, "m"),
                }
                text = &text[end + 1..];
            }
            text.chars().for_each(|ch| self.put(ch));
        }
    }

    fn put(&mut self, ch: char) {
        match ch {
            '\r' => self.column = 0,
            '\n' => self.row += 1,
            _ => {
                assert!(!ch.is_control(), "{ch:?}");
                (self.row, self.column) =
                    (self.row + self.column / COLUMNS, self.column % COLUMNS + 1);
                self.rows.resize(self.rows.len().max(self.row + 1), vec![' '; COLUMNS]);
                self.rows[self.row][self.column - 1] = ch;
            }
        }
    }

    fn text(&self) -> String {
        self.rows.iter().map(|row| String::from_iter(row).trim_end().to_owned() + "\n").collect()
    }
}
