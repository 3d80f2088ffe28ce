//! A library for writing a controller or scheduler plugin that runs against a Prova simulation.
//!
//! Prova pauses the simulation, sends the current state and waits for the response, so the program
//! takes no simulated time. Each response is recorded as a scenario step, so the run can be
//! replayed without the program.
//!
//! Implement either a controller ([`Reconcile`], [`control`]) or a scheduler plugin
//! ([`Score`], [`place`]). Anything else that the program prints is shown on the screen.
//!
//! There are no dependencies: the first build takes a second and needs no network.

use std::io::{BufRead, Write};

/// The lifecycle state of a pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// The pod exists but is not ready.
    Starting,
    /// The pod is ready.
    Ready,
    /// The pod is terminating.
    Leaving,
}

/// A pod that a controller manages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pod {
    /// The name.
    pub name: String,
    /// The lifecycle state.
    pub state: State,
}

/// An action that a controller requests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Act {
    /// Creates a pod with this name.
    Create(String),
    /// Deletes the pod with this name.
    Delete(String),
}

/// A controller.
pub trait Reconcile {
    /// Returns the actions to take. Called once a second.
    fn reconcile(&mut self, wanted: usize, pods: &[Pod]) -> Vec<Act>;
}

/// A pod waiting to be scheduled.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewPod {
    /// The name.
    pub name: String,
    /// The CPU request \[millicores\].
    pub cpu: u64,
    /// The memory request \[MiB\].
    pub memory: u64,
}

/// A node on which the pod fits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Node {
    /// The name.
    pub name: String,
    /// Allocatable CPU \[millicores\].
    pub cpu: u64,
    /// The amount that the node's pods have requested.
    pub cpu_booked: u64,
    /// Allocatable memory \[MiB\].
    pub memory: u64,
    /// The amount that the node's pods have requested.
    pub memory_booked: u64,
}

/// A scheduler plugin.
pub trait Score {
    /// Scores the node for the pod, from 0 (worst) to 100 (best).
    fn score(&mut self, pod: &NewPod, node: &Node) -> u64;
}

/// Runs a controller until the simulation ends.
pub fn control(mut controller: impl Reconcile) {
    serve(|lines| {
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
        let response = acts.map(|act| match act {
            Act::Create(name) => format!("create {name}"),
            Act::Delete(name) => format!("delete {name}"),
        });
        response.collect()
    });
}

/// Runs a scheduler plugin until the simulation ends.
pub fn place(mut plugin: impl Score) {
    serve(|lines| {
        let (mut pod, mut response) = (None, Vec::new());
        for line in lines {
            let words: Vec<&str> = line.split(' ').collect();
            let number =
                |index: usize| words.get(index).and_then(|word| word.parse().ok()).unwrap_or(0);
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
                    response.push(format!("score {} {}", node.name, plugin.score(pod, &node)));
                }
                _ => {}
            }
        }
        response
    });
}

/// Serves requests in order. Requests and responses end with an empty line. Response lines start
/// with a colon, and a response starts on a new line, regardless of earlier output.
fn serve(mut answer: impl FnMut(&[String]) -> Vec<String>) {
    let mut question = Vec::new();
    for line in std::io::stdin().lock().lines().map_while(Result::ok) {
        if !line.is_empty() {
            question.push(line);
            continue;
        }
        let lines = answer(&question).into_iter().chain([String::new()]);
        let output = lines.map(|line| format!(":{line}\n")).collect::<String>();
        let output = format!("\n{output}");
        let mut out = std::io::stdout().lock();
        if out.write_all(output.as_bytes()).and_then(|()| out.flush()).is_err() {
            return;
        }
        question.clear();
    }
}
