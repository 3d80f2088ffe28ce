//! Explains in the course's language what is not simulated, and what to do instead.

use prova_shell::NotSimulated;

use crate::api_proxy;
use crate::programs::PROGRAMS;
use crate::scenario::did_you_mean::find_similar_words;
use crate::step_advice::NODE_COMMANDS;
use crate::ui_texts::shell::ShellText;
use crate::ui_texts::{Key as _, Lang};

/// The suffix of the built-in kubectl's error for an unsupported command.
const KUBECTL_REFUSAL: &str = " is not built in; use kubectl with `prova serve`";

pub(super) fn describe(what: &NotSimulated, is_incident: bool, lang: Lang) -> String {
    let subject = what.to_string();
    let advice = match what {
        NotSimulated::Feature { command, .. } if command == "minikube" => {
            ShellText::UseMinikubeEquivalents
        }
        NotSimulated::Feature { .. } if subject.starts_with("etcdctl snapshot ") => {
            ShellText::UseEndpointStatus
        }
        NotSimulated::Feature { command, .. } if command == "etcdctl" => ShellText::UseEtcdctlHelp,
        NotSimulated::Feature { .. } if subject.starts_with("curl https:// ") => {
            ShellText::UseInsecure
        }
        NotSimulated::Feature { .. } | NotSimulated::Output(_) => ShellText::UseCommonOptions,
        NotSimulated::File(_) => ShellText::UseWorkingFolder,
        NotSimulated::Host(_)
            if subject.starts_with(api_proxy::COMMAND)
                || subject.starts_with(api_proxy::SERVER) =>
        {
            ShellText::UseCommonOptions
        }
        NotSimulated::Host(_) => ShellText::UseClusterAddress,
        NotSimulated::Program(_) => match subject.as_str() {
            "jq" | "yq" => ShellText::UseJsonPath,
            "docker" | "podman" | "crictl" | "nerdctl" => ShellText::UsePods,
            "helm" | "kustomize" => ShellText::UseRenderedManifests,
            "kind" | "kubeadm" | "journalctl" => ShellText::UseNodeObjects,
            word if NODE_COMMANDS.contains(&word) => ShellText::UseNodeObjects,
            "etcdutl" if !is_incident => ShellText::UseEndpointStatus,
            "etcdutl" => ShellText::UseHelp,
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

/// Whether a container's `output` says that this program is not simulated.
pub(super) fn is_refused_in_pod(program: &str, output: &[u8]) -> bool {
    String::from_utf8_lossy(output).contains(&format!("{program} is not simulated"))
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
    translate_pod_refusals(stderr, lang).split_inclusive('\n').map(translate).collect()
}

/// Translates a container's message that a program is not simulated. The container always writes it
/// in English, because its output is part of the run and must not depend on the language.
pub(super) fn translate_pod_refusals(output: &str, lang: Lang) -> String {
    let translate = |line: &str| {
        let (before, rest) = line.split_once("[prova] the program ")?;
        let (name, after) = rest.split_once(" is not simulated")?;
        let message = ShellText::ProgramNotSimulated.fill(lang, &[("name", name)]);
        after.trim().is_empty().then(|| format!("{before}[prova] {message}{after}"))
    };
    output
        .split_inclusive('\n')
        .map(|line| translate(line).unwrap_or_else(|| line.to_owned()))
        .collect()
}
