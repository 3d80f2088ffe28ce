//! Explains in the course's language what is not simulated, and what to do instead.

use prova_shell::NotSimulated;

use crate::programs::PROGRAMS;
use crate::scenario::did_you_mean::find_similar_words;
use crate::ui_texts::shell::ShellText;
use crate::ui_texts::{Key as _, Lang};

/// The suffix of the built-in kubectl's error for an unsupported command.
const KUBECTL_REFUSAL: &str = " is not built in; use kubectl with `prova serve`";

pub(super) fn describe(what: &NotSimulated, lang: Lang) -> String {
    let subject = what.to_string();
    let advice = match what {
        NotSimulated::Feature { command, .. } if command == "minikube" => {
            ShellText::UseMinikubeEquivalents
        }
        NotSimulated::Feature { .. } if subject.starts_with("etcdctl snapshot ") => {
            ShellText::UseRestoreStep
        }
        NotSimulated::Feature { command, .. } if command == "etcdctl" => ShellText::UseEtcdctlHelp,
        NotSimulated::Feature { .. } | NotSimulated::Output(_) => ShellText::UseCommonOptions,
        NotSimulated::File(_) => ShellText::UseWorkingFolder,
        NotSimulated::Host(_) if subject.starts_with(super::api_proxy::COMMAND) => {
            ShellText::UseCommonOptions
        }
        NotSimulated::Host(_) => ShellText::UseClusterAddress,
        NotSimulated::Program(_) => match subject.as_str() {
            "jq" | "yq" => ShellText::UseJsonPath,
            "docker" | "podman" | "crictl" | "nerdctl" => ShellText::UsePods,
            "helm" | "kustomize" => ShellText::UseRenderedManifests,
            "kind" | "kubeadm" | "ssh" | "systemctl" | "journalctl" => ShellText::UseNodeObjects,
            "etcdutl" => ShellText::UseRestoreStep,
            "less" | "more" => ShellText::UseHead,
            word if prova_kubectl::is_verb(word) => ShellText::UseKubectl,
            word => match find_similar_program(word) {
                Some(name) => {
                    return ShellText::Mistyped.fill(lang, &[("what", word), ("name", &name)]);
                }
                None => ShellText::UseHelp,
            },
        },
    };
    ShellText::NotSimulated.fill(lang, &[("what", subject.as_str()), ("advice", advice.text(lang))])
}

/// The program that `word` may be a typo of. Short names are left out, because many real commands resemble them.
fn find_similar_program(word: &str) -> Option<String> {
    let names = PROGRAMS.into_iter().filter(|name| name.len() > 4);
    find_similar_words(word, names).into_iter().next()
}

/// What to use instead, if `output` has a container's refusal of one of etcd's tools.
pub(super) fn etcd_tool_advice(output: &[u8], lang: Lang) -> Option<String> {
    let output = String::from_utf8_lossy(output);
    let tools =
        [("etcdctl", ShellText::UseEtcdctlAtPrompt), ("etcdutl", ShellText::UseRestoreStep)];
    let is_refused = |tool: &str| output.contains(&format!("{tool} is not simulated"));
    let (_, advice) = tools.into_iter().find(|(tool, _)| is_refused(tool))?;
    Some(format!("[prova] {}\n", advice.text(lang)))
}

/// Rewords kubectl's errors about unsupported commands. The original errors suggest `prova serve`, which
/// would start a different cluster.
pub(super) fn translate_kubectl(stderr: &str, is_incident: bool, lang: Lang) -> String {
    let text = if is_incident { ShellText::NotBuiltInIncident } else { ShellText::NotBuiltIn };
    let translate = |line: &str| match line.split_once(KUBECTL_REFUSAL) {
        Some((what, rest)) if what.ends_with("a URL") => {
            format!("[prova] {}{rest}", ShellText::NoUrl.text(lang))
        }
        Some((what, rest)) => format!(
            "[prova] {}{rest}",
            text.fill(lang, &[("what", what.trim_start_matches("error: "))])
        ),
        None => line.to_owned(),
    };
    stderr.split_inclusive('\n').map(translate).collect()
}
