//! Suggests the `:do` line or the kubectl command that replaces a refused command on a node, or a refused restore
//! of etcd.

use prova_shell::NotSimulated;

use crate::runner::Run;
use crate::scenario::steps::Action;
use crate::ui_texts::Key as _;
use crate::ui_texts::shell::ShellText;

use super::{Workstation, parse_typed_step};

pub(super) const NODE_COMMANDS: [&str; 7] =
    ["ssh", "systemctl", "service", "journalctl", "reboot", "poweroff", "shutdown"];

/// The programs that only read.
const READING_PROGRAMS: &str = "cat date df dmesg du free grep head hostname id journalctl less ls lsblk lscpu \
    lsof netstat nproc pgrep ping ps pwd ss stat tail top uname uptime vmstat which whoami";
/// The programs that can also change something, and the arguments with which they only read.
const READING_ARGUMENTS: [(&str, &str); 5] = [
    (
        "systemctl",
        "status is-active is-enabled is-failed show cat list-units list-unit-files --failed",
    ),
    ("service", "status --status-all"),
    ("crictl", "ps pods images logs inspect inspectp info stats version"),
    ("iptables", "-L -S -nL -nvL --list"),
    ("ip", "show list get"),
];
/// The options of `ssh` and `sudo` that a value follows.
const OPTIONS_WITH_VALUE: &str = "-F -J -l -o -p -u";
/// The words that make a pipeline write or run what it has read.
const WRITING_WORDS: &str = "> >> bash sh tee xargs";

/// A part of the name of each control plane process, and its target in a step.
const CONTROL_PLANE_TARGETS: [(&str, &str); 4] = [
    ("kube-apiserver", "apiserver"),
    ("kube-controller-manager", "controller_manager"),
    ("kube-scheduler", "scheduler"),
    ("etcd", "etcd"),
];

/// What a refused command was meant to do, with its text.
#[derive(Debug)]
pub(super) enum StepAdvice {
    Node(String),
    Manifest(String),
    Restore(String),
}

impl StepAdvice {
    pub(super) fn for_refusal(what: &NotSimulated, line: &str) -> Option<StepAdvice> {
        let subject = what.to_string();
        if subject == "etcdutl" || subject.starts_with("etcdctl snapshot ") {
            Some(StepAdvice::Restore(line.to_owned()))
        } else if let NotSimulated::Program(argv) = what {
            NODE_COMMANDS.contains(&subject.as_str()).then(|| StepAdvice::Node(argv.join(" ")))
        } else {
            StepAdvice::for_file(&subject, line)
        }
    }

    pub(super) fn for_file(path: &str, line: &str) -> Option<StepAdvice> {
        path.starts_with("/etc/kubernetes/manifests").then(|| StepAdvice::Manifest(line.to_owned()))
    }
}

fn has_word(command: &str, word: &str) -> bool {
    command.split([' ', '@', ';', '"', '\'']).any(|part| part.trim_end_matches(".service") == word)
}

fn control_plane_target(command: &str) -> Option<&'static str> {
    let found = CONTROL_PLANE_TARGETS.into_iter().find(|(name, _)| command.contains(name));
    found.map(|(_, target)| target)
}

/// Whether every part of a command is known to only look at a node.
fn is_read_only(command: &str) -> bool {
    let command = command.replace(['"', '\''], "").replace("&&", ";").replace("||", ";");
    command.split_terminator(';').all(is_read_only_pipeline)
}

fn is_read_only_pipeline(pipeline: &str) -> bool {
    let is_listed = |list: &str, word: &str| list.split_whitespace().any(|listed| listed == word);
    let (first, filters) = pipeline.split_once('|').unwrap_or((pipeline, ""));
    let words: Vec<&str> = first.split_whitespace().collect();
    let [program, arguments @ ..] = without_ssh_and_sudo(&words) else { return false };
    let is_reading_argument = |argument: &&str| {
        READING_ARGUMENTS.iter().any(|(name, list)| name == program && is_listed(list, argument))
    };
    let is_reading =
        is_listed(READING_PROGRAMS, program) || arguments.iter().any(is_reading_argument);
    let writes = arguments.iter().any(|argument| matches!(*argument, ">" | ">>"))
        || filters.split([' ', '|']).any(|word| is_listed(WRITING_WORDS, word));
    is_reading && !writes
}

/// The words of the program that `ssh` or `sudo` runs. A login has none.
fn without_ssh_and_sudo<'w>(mut words: &'w [&'w str]) -> &'w [&'w str] {
    let mut expects_host = false;
    while let [word, rest @ ..] = words {
        // For `ssh`, `-i` names a key, but for `sudo` it takes no value.
        let has_value = OPTIONS_WITH_VALUE.split(' ').any(|option| option == *word)
            || expects_host && *word == "-i";
        if *word == "ssh" {
            expects_host = true;
        } else if *word != "sudo" && !word.starts_with('-') {
            if !expects_host {
                break;
            }
            expects_host = false;
        }
        words = if has_value { rest.get(1..).unwrap_or_default() } else { rest };
    }
    words
}

/// The index of the node that the command names, or else of the first worker.
fn node_index(command: &str, run: &Run) -> usize {
    let world = run.sim().world();
    let planes = world.directory().counts().control_planes as usize;
    world.node_names().position(|name| has_word(command, name.as_str())).unwrap_or(planes)
}

/// The kubectl command that shows what a read-only command on a node would show.
fn kubectl_equivalent(command: &str, run: &Run) -> Option<String> {
    if control_plane_target(command).is_some() {
        return Some("kubectl get pods -n kube-system -o wide".to_owned());
    }
    let node = run.sim().world().node_names().nth(node_index(command, run))?;
    Some(if has_word(command, "journalctl") {
        format!("kubectl events --for node/{node}")
    } else {
        format!("kubectl describe node {node}")
    })
}

/// The step that does what a command on a node would do.
fn node_step(command: &str, run: &Run) -> Option<String> {
    let has = |word: &str| has_word(command, word);
    let world = run.sim().world();
    let planes = world.directory().counts().control_planes as usize;
    let index = node_index(command, run);
    let is_service = has("systemctl") || has("service");
    let target = if let Some(process) = control_plane_target(command) {
        format!("{process}({})", if index < planes { index + 1 } else { 1 })
    } else if index < planes && !is_service {
        format!("control_plane({})", index + 1)
    } else {
        let kind = if has("containerd") {
            "runtime"
        } else if is_service {
            "kubelet"
        } else {
            "node"
        };
        format!("{kind}({:?})", world.node_names().nth(index)?.as_str())
    };
    Some(if has("start") {
        format!("recover({target})")
    } else if has("restart") {
        format!(r#"crash({target}, for: "1s")"#)
    } else if has("reboot") {
        format!(r#"crash({target}, for: "1m")"#)
    } else {
        format!("crash({target})")
    })
}

/// The saved snapshot that the command names, or else the latest one.
fn saved_snapshot(command: &str, run: &Run) -> Option<String> {
    let planned = run.plan().steps.iter().map(|step| &step.action.value);
    let actions = planned.chain(run.actions().iter().map(|(_, action)| &action.action));
    let snapshots = actions.filter_map(|action| {
        let Action::SnapshotSave(save) = action else { return None };
        let name = save.name.value.as_str();
        Some((has_word(command, name), run.active_faults().snapshot_time(name)?, name))
    });
    snapshots.max().map(|(_, _, name)| name.to_owned())
}

/// The step that restores a snapshot. Without `bump_revision`, the kubelets would not notice the restored pods.
fn restore_step(name: &str) -> String {
    format!("snapshot_restore({name:?}, bump_revision: 1000000000)")
}

impl Workstation {
    pub(super) fn note_step_advice(&mut self, run: &Run) {
        let Some(advice) = self.step_advice.take() else { return };
        if self.is_incident {
            return;
        }
        let step = match advice {
            StepAdvice::Node(command) if is_read_only(&command) => {
                if let Some(command) = kubectl_equivalent(&command, run) {
                    self.note(
                        &ShellText::UseKubectlForNode.fill(self.lang, &[("command", command)]),
                    );
                }
                return;
            }
            StepAdvice::Node(command) => node_step(&command, run),
            StepAdvice::Manifest(command) => {
                Some(format!("crash({}(1))", control_plane_target(&command).unwrap_or("scheduler")))
            }
            StepAdvice::Restore(command) => {
                let (text, file) = match saved_snapshot(&command, run) {
                    Some(file) => (ShellText::UseRestoreStep, file),
                    None => (ShellText::SaveSnapshotFirst, "backup.db".to_owned()),
                };
                let args = [("step", restore_step(&file)), ("file", file)];
                return self.note(&text.fill(self.lang, &args));
            }
        };
        if let Some(step) = step
            && parse_typed_step(&step, run, self.lang).is_ok()
        {
            self.note(&ShellText::UseStep.fill(self.lang, &[("step", step)]));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::is_read_only;

    #[test]
    fn only_known_reading_commands_are_read_only() {
        for (command, expected) in [
            ("journalctl -u kubelet --grep restart", true),
            ("ssh n2 journalctl -k | grep kill", true),
            ("ssh -i key root@n2 sudo systemctl status kubelet", true),
            ("ssh n2 df -h; uptime", true),
            ("ssh root@n2", false),
            ("ssh n2 sudo kubeadm reset", false),
            ("ssh n2 sudo iptables -A INPUT -j DROP", false),
            ("ssh n2 sudo systemctl enable --now kubelet", false),
            ("ssh n2 systemctl stop kubelet && systemctl status kubelet", false),
            ("ssh n2 pgrep kubelet | xargs kill", false),
        ] {
            assert_eq!(is_read_only(command), expected, "{command}");
        }
    }
}
