//! Plain data in, plain data out: what a program needs to take part in a rehearsal of Prova.
//!
//! Prova stops the clock of its cluster, writes down what there is, and waits for the answer. The
//! program thinks as long as it likes; for the cluster no time passes. What it answers becomes a step
//! of a scenario, so that the run can be played again without the program.
//!
//! There are two parts to play: a controller ([`Reconcile`], [`run_controller`]) and a plugin of the
//! scheduler ([`Score`], [`place`]). Whatever the program prints besides is shown on the screen.
//!
//! Nothing is imported: the first build takes a second, and needs no network.

use std::io::{BufRead, Write};

/// How far a pod is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// It exists, but does not serve yet, or does not any more.
    Starting,
    /// It serves.
    Ready,
    /// It was deleted and is closing.
    Leaving,
}

/// A pod that a controller looks after.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pod {
    /// Its name.
    pub name: String,
    /// How far it is.
    pub state: State,
}

/// What a controller wants done.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Act {
    /// A new pod of this name.
    Create(String),
    /// No pod of this name any more.
    Delete(String),
}

/// A controller.
pub trait Reconcile {
    /// What is to be done, once a second.
    fn reconcile(&mut self, wanted: usize, pods: &[Pod]) -> Vec<Act>;
}

/// A pod that looks for a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewPod {
    /// Its name.
    pub name: String,
    /// What it asks for \[thousandths of a core\].
    pub cpu: u64,
    /// What it asks for \[MiB\].
    pub memory: u64,
}

/// A node on which the pod has room.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Node {
    /// Its name.
    pub name: String,
    /// What its pods may ask for \[thousandths of a core\].
    pub cpu: u64,
    /// How much of that is booked.
    pub cpu_booked: u64,
    /// What its pods may ask for \[MiB\].
    pub memory: u64,
    /// How much of that is booked.
    pub memory_booked: u64,
}

/// A plugin of the scheduler.
pub trait Score {
    /// How well the pod would stand on the node: 0 (badly) to 100 (well).
    fn score(&mut self, pod: &NewPod, node: &Node) -> u64;
}

/// Plays a controller until the rehearsal ends.
pub fn control(mut controller: impl Reconcile) {
    talk(|lines| {
        let (mut wanted, mut pods) = (0, Vec::new());
        for line in lines {
            match line.split(' ').collect::<Vec<_>>()[..] {
                ["wanted", number] => wanted = number.parse().unwrap_or(0),
                ["pod", name, state] => pods.push(Pod {
                    name: name.to_owned(),
                    state: match state {
                        "ready" => State::Ready,
                        "leaving" => State::Leaving,
                        _ => State::Starting,
                    },
                }),
                _ => {}
            }
        }
        let acts = controller.reconcile(wanted, &pods).into_iter();
        let told = acts.map(|act| match act {
            Act::Create(name) => format!("create {name}"),
            Act::Delete(name) => format!("delete {name}"),
        });
        told.collect()
    });
}

/// Plays a plugin of the scheduler until the rehearsal ends.
pub fn place(mut plugin: impl Score) {
    talk(|lines| {
        let (mut pod, mut told) = (None, Vec::new());
        for line in lines {
            let words: Vec<&str> = line.split(' ').collect();
            let number =
                |place: usize| words.get(place).and_then(|it| it.parse().ok()).unwrap_or(0);
            let name = || words.get(1).map(|name| (*name).to_owned()).unwrap_or_default();
            match (words[0], &pod) {
                ("pod", _) => {
                    pod = Some(NewPod { name: name(), cpu: number(2), memory: number(3) })
                }
                ("node", Some(pod)) => {
                    let node = Node {
                        name: name(),
                        cpu: number(2),
                        cpu_booked: number(3),
                        memory: number(4),
                        memory_booked: number(5),
                    };
                    told.push(format!("score {} {}", node.name, plugin.score(pod, &node)));
                }
                _ => {}
            }
        }
        told
    });
}

/// Answers one question after the other. A question is some lines and an empty one; so is an answer,
/// whose lines begin with a colon. An answer begins a line of its own, whatever was printed before.
fn talk(mut answer: impl FnMut(&[String]) -> Vec<String>) {
    let mut question = Vec::new();
    for line in std::io::stdin().lock().lines().map_while(Result::ok) {
        if !line.is_empty() {
            question.push(line);
            continue;
        }
        let lines = answer(&question).into_iter().chain([String::new()]);
        let said = lines.map(|line| format!(":{line}\n")).collect::<String>();
        let said = format!("\n{said}");
        let mut out = std::io::stdout().lock();
        if out.write_all(said.as_bytes()).and_then(|()| out.flush()).is_err() {
            return;
        }
        question.clear();
    }
}
