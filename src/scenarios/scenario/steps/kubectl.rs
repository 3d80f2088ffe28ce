//! The step that runs a command line of the built-in kubectl.

use prova_kubectl::Invocation;
use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::diagnostic::Diagnostic;
use crate::schema::ManifestSource;
use crate::simulation_texts::LocalizedText;
use crate::simulation_texts::diagnostics::contradictions::{BAD_KUBECTL, KUBECTL_INPUT};
use crate::steps::StepAction;
use crate::syntax_tree::spanned::Spanned;

/// Runs a kubectl command, for example `kubectl("label node n1 disk=ssd")`, `kubectl("apply -f web.yaml")` or
/// `kubectl("create -f -", stdin: inline(r#"…"#))`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(from = "KubectlStepArgs")]
#[non_exhaustive]
pub struct RunKubectl {
    /// The arguments to `kubectl`.
    pub command: Spanned<String>,
    /// The manifest passed with the `-f` flag.
    pub manifest: Option<Spanned<ManifestSource>>,
}

/// The serialized form of the step.
#[derive(Deserialize)]
#[serde(rename = "RunKubectl")]
struct KubectlStepArgs {
    command: Spanned<String>,
    #[serde(default)]
    stdin: Option<Spanned<ManifestSource>>,
    /// The manifest to use instead of reading the file that `-f` names.
    #[serde(default)]
    contents: Option<Spanned<ManifestSource>>,
}

impl From<KubectlStepArgs> for RunKubectl {
    fn from(KubectlStepArgs { command, stdin, contents }: KubectlStepArgs) -> RunKubectl {
        let args = prova_kubectl::split_shell_words(&command.value).unwrap_or_default();
        let file = manifest_files(&args).into_iter().find(|file| *file != "-");
        let file = file
            .map(|file| Spanned { value: ManifestSource::File(file.into()), span: command.span });
        RunKubectl { manifest: contents.or(file).or(stdin), command }
    }
}

/// The values of `-f` and `--filename`. For `logs`, `-f` means `--follow`.
fn manifest_files(args: &[String]) -> Vec<&str> {
    let args: Vec<&str> = args.iter().map(String::as_str).take_while(|arg| *arg != "--").collect();
    if args.contains(&"logs") {
        return Vec::new();
    }
    let separate = args.windows(2).filter(|pair| matches!(pair[0], "-f" | "--filename"));
    let joined =
        args.iter().filter_map(|arg| arg.strip_prefix("--filename=").or(arg.strip_prefix("-f=")));
    separate.map(|pair| pair[1]).chain(joined).collect()
}

impl RunKubectl {
    /// The parsed command line.
    ///
    /// Errors: kubectl's usage error.
    pub fn parse_invocation(&self) -> Result<Invocation, String> {
        Invocation::new(&prova_kubectl::split_shell_words(&self.command.value)?)
    }

    /// The command line, as the timeline shows it.
    pub fn line(&self) -> String {
        let args = self.command.value.trim();
        format!("kubectl {}", args.strip_prefix("kubectl ").unwrap_or(args))
    }
}

impl StepAction for RunKubectl {
    const NAME: LocalizedText = LocalizedText { tr: "kubectl", en: "kubectl" };

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        let location = check.location(self.command.span);
        match self.parse_invocation() {
            Err(message) => {
                let message =
                    message.lines().next().unwrap_or_default().trim_start_matches("error: ");
                check
                    .push_diagnostic(Diagnostic::error(&BAD_KUBECTL, location).arg("why", message));
            }
            Ok(invocation) => {
                let args =
                    prova_kubectl::split_shell_words(&self.command.value).unwrap_or_default();
                let provided = usize::from(self.manifest.is_some());
                let needed = invocation.referenced_files().len().max(manifest_files(&args).len());
                if needed != provided || args.first().is_some_and(|verb| verb == "edit") {
                    check.push_diagnostic(Diagnostic::error(&KUBECTL_INPUT, location));
                }
            }
        }
    }

    fn target_text(&self) -> String {
        self.command.value.clone()
    }

    // The scenario runner executes this step, because this crate cannot depend on the REST layer.
    fn execute(&self, _: &mut StepContext<'_>) {}
}
