//! Users' files: the forms in which they are saved, the causes of their errors, and their limits.

mod causes;
mod forms;
mod limits;

use prova::scenario::diagnostic::Diagnostics;
use prova::scenario::source::{FileId, InMemorySources, SourceFile};
use prova::scenario::{self, Overrides, render_diagnostics, yaml};
use prova::texts::Lang;
use serde_json::Value;

const WEB: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  annotations:
    description: \"Mağaza önü\"
spec:
  replicas: 2
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      containers:
        - name: web
          image: \"nginx:1.27\"
";

const SETTINGS: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c}\n";

/// The documents of a YAML or JSON text, and the codes of its findings.
fn parsed(text: &str) -> (Vec<Value>, Vec<&'static str>) {
    let (file, mut found) = (SourceFile::new("a.yaml", text), Diagnostics::new());
    let documents = yaml::read(&file, (FileId(0), file.whole()), &mut found);
    let codes = found.iter().map(|it| it.code.code).collect();
    (documents.iter().map(|it| it.root.json()).collect(), codes)
}

/// What a load of the first of these files finds.
struct Checked {
    is_accepted: bool,
    /// `P0116 8:12`: code, line and column.
    findings: Vec<String>,
    shown: String,
}

fn checked(files: &[(&str, &str)]) -> Checked {
    let texts =
        files.iter().fold(InMemorySources::new(), |all, (name, text)| all.with(*name, *text));
    let loaded = scenario::load(&[files[0].0], &Overrides::default(), &texts);
    let findings = loaded.diagnostics.iter().map(|it| {
        let at = loaded.files.get(it.place.file).unwrap().position(it.place.span.start);
        format!("{} {}:{}", it.code.code, at.line, at.column)
    });
    Checked {
        is_accepted: loaded.value.is_some(),
        findings: findings.collect(),
        shown: render_diagnostics::all_to_text(&loaded.diagnostics, &loaded.files, Lang::En),
    }
}

fn manifest(text: &str) -> Checked {
    checked(&[("a.yaml", text)])
}

fn scenario_with(fields: &str) -> Checked {
    let service = "{apiVersion: v1, kind: Service, metadata: {name: web}, \
                   spec: {selector: {app: web}, ports: [{port: 80}]}}";
    let text = format!("(title: \"t\", {fields})");
    checked(&[("a.ron", &text), ("web.yaml", &format!("{WEB}---\n{service}"))])
}
