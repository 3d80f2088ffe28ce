//! The step that runs a command line of the built-in kubectl.

use prova_kubectl::Invocation;
use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::schema::Apply;
use crate::scenario::steps::Act;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::texts::diagnostics::contradictions::{BAD_KUBECTL, KUBECTL_INPUT};

/// `kubectl("label node n1 disk=ssd")`, `kubectl("apply -f web.yaml")`,
/// `kubectl("create -f -", stdin: inline(r#"…"#))`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(from = "Arguments")]
#[non_exhaustive]
pub struct RunKubectl {
    /// The words after `kubectl`.
    pub command: Spanned<String>,
    /// The manifest that `-f` names.
    pub manifest: Option<Spanned<Apply>>,
}

/// The step as it is written.
#[derive(Deserialize)]
#[serde(rename = "RunKubectl")]
struct Arguments {
    command: Spanned<String>,
    #[serde(default)]
    stdin: Option<Spanned<Apply>>,
}

impl From<Arguments> for RunKubectl {
    fn from(Arguments { command, stdin }: Arguments) -> RunKubectl {
        let words = prova_kubectl::split(&command.value).unwrap_or_default();
        let file = manifest_files(&words).into_iter().find(|file| *file != "-");
        let file = file.map(|file| Spanned { value: Apply::File(file.into()), span: command.span });
        RunKubectl { manifest: file.or(stdin), command }
    }
}

/// The values of `-f` and `--filename`. For `logs`, `-f` means `--follow`.
fn manifest_files(words: &[String]) -> Vec<&str> {
    let words: Vec<&str> = words.iter().map(String::as_str).take_while(|it| *it != "--").collect();
    if words.contains(&"logs") {
        return Vec::new();
    }
    let separate = words.windows(2).filter(|pair| matches!(pair[0], "-f" | "--filename"));
    let joined =
        words.iter().filter_map(|it| it.strip_prefix("--filename=").or(it.strip_prefix("-f=")));
    separate.map(|pair| pair[1]).chain(joined).collect()
}

impl RunKubectl {
    /// The parsed command line.
    ///
    /// Errors: kubectl's usage error.
    #[doc(hidden)]
    pub fn invocation(&self) -> Result<Invocation, String> {
        Invocation::new(&prova_kubectl::split(&self.command.value)?)
    }

    /// The command line, as the timeline shows it.
    #[doc(hidden)]
    #[must_use]
    pub fn line(&self) -> String {
        let words = self.command.value.trim();
        format!("kubectl {}", words.strip_prefix("kubectl ").unwrap_or(words))
    }
}

impl Act for RunKubectl {
    const NAME: LocalizedText = LocalizedText { tr: "kubectl", en: "kubectl" };

    fn check(&self, check: &mut Check<'_>) {
        let place = check.place(self.command.span);
        match self.invocation() {
            Err(why) => {
                let why = why.lines().next().unwrap_or_default().trim_start_matches("error: ");
                check.push(Diagnostic::error(&BAD_KUBECTL, place).arg("why", why));
            }
            Ok(invocation) => {
                let words = prova_kubectl::split(&self.command.value).unwrap_or_default();
                let provided = usize::from(self.manifest.is_some());
                let needed = invocation.files().len().max(manifest_files(&words).len());
                if needed != provided || words.first().is_some_and(|verb| verb == "edit") {
                    check.push(Diagnostic::error(&KUBECTL_INPUT, place));
                }
            }
        }
    }

    fn whom(&self) -> String {
        self.command.value.clone()
    }

    // The run executes it: the REST layer lies above this one.
    fn carry_out(&self, _: &mut StepContext<'_>) {}
}
