//! Input files: formats, encodings, error messages and limits.

mod causes;
mod forms;
mod limits;

use prova_scenario::diagnostic::Diagnostics;
use prova_scenario::source::{FileId, InMemorySources, SourceFile};
use prova_scenario::{self as scenario, Overrides, render_diagnostics, yaml};
use prova_ui_texts::Lang;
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

const CONFIG_MAP: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c}\n";

/// Returns the documents of a YAML or JSON text, and the diagnostic codes.
fn parse_documents(text: &str) -> (Vec<Value>, Vec<&'static str>) {
    let (file, mut found) = (SourceFile::new("a.yaml", text), Diagnostics::new());
    let documents = yaml::parse_yaml_documents(&file, (FileId(0), file.whole()), &mut found);
    let codes = found.iter().map(|diagnostic| diagnostic.code.code).collect();
    (documents.iter().map(|document| document.root.json()).collect(), codes)
}

struct CheckResult {
    is_accepted: bool,
    /// The code, line and column of each diagnostic, such as `P0116 8:12`.
    diagnostics: Vec<String>,
    rendered: String,
}

fn check_files(files: &[(&str, &str)]) -> CheckResult {
    let texts =
        files.iter().fold(InMemorySources::new(), |all, (name, text)| all.with(*name, *text));
    let loaded = scenario::load(&[files[0].0], &Overrides::default(), &texts);
    let diagnostics = loaded.diagnostics.iter().map(|diagnostic| {
        let at =
            loaded.files.get(diagnostic.place.file).unwrap().position(diagnostic.place.span.start);
        format!("{} {}:{}", diagnostic.code.code, at.line, at.column)
    });
    CheckResult {
        is_accepted: loaded.value.is_some(),
        diagnostics: diagnostics.collect(),
        rendered: render_diagnostics::render_all_with_summary(
            &loaded.diagnostics,
            &loaded.files,
            Lang::En,
        ),
    }
}

fn check_manifest(text: &str) -> CheckResult {
    check_files(&[("a.yaml", text)])
}

fn check_scenario(fields: &str) -> CheckResult {
    let service = "{apiVersion: v1, kind: Service, metadata: {name: web}, \
                   spec: {selector: {app: web}, ports: [{port: 80}]}}";
    let text = format!("(title: \"t\", {fields})");
    check_files(&[("a.ron", &text), ("web.yaml", &format!("{WEB}---\n{service}"))])
}
