//! A fake browser page that records stored files, the last frame and outputs.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use prova_web::Engine;
use serde_json::{Value, json};

pub(crate) type StoredFiles = BTreeMap<String, String>;

pub(crate) const MANIFEST: &str = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: mine\nspec:\n  \
    containers:\n    - name: web\n      image: nginx:1.27\n";

pub(crate) struct TestPage {
    engine: Engine,
    pub(crate) files: StoredFiles,
    pub(crate) frame: Value,
    pub(crate) outputs: Vec<Value>,
    /// The last response.
    pub(crate) state: Value,
}

impl TestPage {
    pub(crate) fn open(fragment: &str) -> TestPage {
        TestPage::with_files(StoredFiles::new(), fragment)
    }

    pub(crate) fn with_files(files: StoredFiles, fragment: &str) -> TestPage {
        let mut page = TestPage::start(files, fragment, None);
        page.tick_until_idle();
        page
    }

    /// A page after its first response, before any time has passed.
    pub(crate) fn start(files: StoredFiles, fragment: &str, link_steps: Option<u64>) -> TestPage {
        let start = json!({
            "lang": "en", "size": [120, 40], "files": files, "fragment": fragment, "link_steps": link_steps,
        });
        let (frame, state) = (Value::Null, Value::Null);
        let mut page = TestPage { engine: Engine::new(), files, frame, outputs: vec![], state };
        page.call_engine(&json!({ "start": start }));
        page
    }

    pub(crate) fn send(&mut self, request: Value) {
        self.call_engine(&json!({ "dashboard": request }));
        self.tick_until_idle();
    }

    /// Ticks until seeking and foreground grading have finished.
    pub(crate) fn tick_until_idle(&mut self) {
        let tick = json!({"dashboard": {"tick": {"millis": 0, "idle": false}}});
        while self.state["seeking"] == true || self.state["grading"]["awaited"] == true {
            self.call_engine(&tick);
        }
    }

    pub(crate) fn call_engine(&mut self, request: &Value) {
        let response: Value =
            serde_json::from_str(&self.engine.call(&request.to_string())).expect("JSON");
        for (name, text) in response["writes"].as_object().unwrap_or_else(|| panic!("{response}")) {
            match text.as_str() {
                Some(text) => self.files.insert(name.clone(), text.to_owned()),
                None => self.files.remove(name),
            };
        }
        self.outputs.extend(response["outputs"].as_array().cloned().unwrap_or_default());
        if !response["frame"].is_null() {
            self.frame = response["frame"].clone();
        }
        self.state = response;
    }

    pub(crate) fn press_button(&mut self, name: &str) {
        self.send(json!({"input": {"button": name}}));
    }

    pub(crate) fn press_key(&mut self, name: &str) {
        self.send(json!({"input": {"key": name}}));
    }

    /// Types a line and presses Enter.
    pub(crate) fn enter_line(&mut self, line: &str) {
        self.send(json!({"input": {"type": line}}));
        self.press_key("Enter");
    }

    /// Takes the latest output of this kind.
    pub(crate) fn take_output(&mut self, kind: &str) -> Value {
        let index = self.outputs.iter().rposition(|output| output["do"] == kind);
        self.outputs.remove(index.unwrap_or_else(|| panic!("no {kind} in {:?}", self.outputs)))
    }

    pub(crate) fn read_message_text(&mut self) -> String {
        expect_string(&self.take_output("message")["text"])
    }

    pub(crate) fn share_link(&mut self) -> String {
        self.send(json!("share"));
        let shared = self.take_output("share");
        shared["moment"].as_str().unwrap_or_else(|| panic!("{shared}")).to_owned()
    }

    pub(crate) fn digest(&self) -> String {
        expect_string(&self.frame["run"]["digest"])
    }

    pub(crate) fn screen(&self) -> String {
        let all = |list: &Value| list.as_array().cloned().unwrap_or_default().into_iter();
        let row =
            |row: Value| all(&row).map(|run| expect_string(&run[0])).collect::<String>() + "\n";
        all(&self.frame["rows"]).map(row).collect()
    }
}

pub(crate) fn expect_string(value: &Value) -> String {
    value.as_str().unwrap_or_else(|| panic!("{value} is not text")).to_owned()
}

pub(crate) fn upload_json(name: &str, text: &str) -> Value {
    json!({"name": name, "bytes": STANDARD.encode(text)})
}
