//! Parts of a script that run in their own process: subshells, pipelines, background jobs.

use super::command_duration_models::{Argument, is_in};
use super::interpreter::{Flow, Job, Place, Play, Reached, Way};
use super::lexer::Word;
use super::parser::Node;
use super::script_stdout::Output;

/// Exit codes of what a signal ended: 128 and its number.
const KILLED: i32 = 137;

/// Whether a command succeeds only if it finds a text in what it reads: `grep`, but not `grep -v`.
fn searches(node: &Node) -> bool {
    let Node::Command(command) = node else { return false };
    let mut words = command.words.iter().map(Word::plain);
    let is_search = words.next().flatten().is_some_and(|own| is_in("egrep fgrep grep", own));
    let turns = |own: &str| own.starts_with('-') && !own.starts_with("--") && own.contains('v');
    is_search && !words.any(|own| own.is_some_and(|own| turns(own) || own == "--invert-match"))
}

impl Play<'_> {
    /// Plays a part that has a process of its own: what it sets is gone with it, and its end ends
    /// nothing else, but its result counts.
    pub(super) fn apart(&mut self, place: Place, part: impl FnOnce(&mut Self) -> Flow) -> Flow {
        let flow = self.alone(part);
        if flow == Flow::Next { self.checked(place) } else { flow }
    }

    fn alone(&mut self, part: impl FnOnce(&mut Self) -> Flow) -> Flow {
        let (options, variables) = (self.options, self.variables.clone());
        let (functions, jobs) = (self.functions.clone(), self.jobs.clone());
        let changes = self.changes;
        let flow = part(self);
        (self.options, self.variables, self.changes) = (options, variables, changes);
        (self.functions, self.jobs) = (functions, jobs);
        match flow {
            Flow::End(Way::Exits(_)) => Flow::Next,
            Flow::Return | Flow::Break(_) | Flow::Continue(_) => Flow::Next,
            Flow::Next | Flow::End(Way::Never | Way::Unknown) => flow,
        }
    }

    /// A pipe ends with its last command, but a reader waits for a writer that never ends.
    pub(super) fn pipe(&mut self, nodes: &[Node], place: Place) -> Flow {
        let (start, mut end, mut stays) = (self.elapsed, self.elapsed, None);
        let (mut failed, mut is_silent) = (Some(0), false);
        let (outer, mut passed) = (self.output.take(), None::<String>);
        for (number, node) in nodes.iter().enumerate() {
            self.elapsed = start;
            self.output = outer.as_ref().map(|_| Output::default());
            let writes_yes = matches!(node, Node::Command(command)
                if command.words.first().and_then(Word::plain) == Some("yes"));
            let flow = self.alone(|play| play.node(node, place));
            let own = self.output.take().map(|own| own.text);
            passed = passed.and_then(|input| self.passed_on(node, &input)).or(own);
            // `yes` ends when nobody reads it.
            if let Flow::End(way) = flow
                && !(writes_yes && number + 1 < nodes.len())
            {
                stays = Some(way);
            } else {
                end = end.max(self.elapsed);
            }
            // Without an answer there is nothing to find: `redis-cli ping | grep PONG`.
            if self.status.is_none() && is_silent && searches(node) {
                self.status = Some(1);
            }
            is_silent = self.asks.is_some() && self.status.is_some_and(|own| own != 0);
            failed = if self.status == Some(0) { failed } else { self.status };
        }
        (self.elapsed, self.output) = (end, outer);
        match passed {
            Some(text) => self.print(&text),
            None => self.print_unknown(),
        }
        if let Some(way) = stays {
            return Flow::End(way);
        }
        if self.options.pipefail {
            self.status = failed;
        }
        self.checked(place)
    }

    pub(super) fn background(&mut self, node: &Node) -> Flow {
        let mut job = self.clone();
        job.forks += 1;
        let flow = job.node(node, Place { last: true, asked: true });
        let reached = Reached { after: job.elapsed, way: job.way(flow), by: None };
        self.print_unknown();
        self.started += 1;
        self.jobs.push(Job { number: self.started, reached });
        self.serves = self.serves.or(job.serves);
        self.ports = std::mem::take(&mut job.ports);
        self.files.others |= job.files.others;
        self.unsure |= job.unsure;
        self.steps = job.steps;
        self.status = Some(0);
        Flow::Next
    }

    /// `wait`, `wait $!`, `wait -n`.
    pub(super) fn wait(&mut self, arguments: &[Argument], place: Place) -> Flow {
        // A trap is served at once while the shell waits.
        self.longest = super::Span::ZERO;
        self.status = Some(0);
        if arguments.iter().any(|own| own.as_deref() == Some("-n")) {
            let first = (0..self.jobs.len()).min_by_key(|place| self.jobs[*place].ends_after());
            return first.map_or(Flow::Next, |first| self.wait_for(first, place));
        }
        let numbers: Option<Vec<usize>> =
            arguments.iter().map(|own| own.as_deref()?.parse().ok()).collect();
        let numbers = numbers.filter(|numbers| !numbers.is_empty());
        for number in numbers.iter().flatten() {
            let Some(job) = self.jobs.iter().position(|job| job.number == *number) else {
                self.status = Some(127);
                continue;
            };
            let flow = self.wait_for(job, Place { asked: true, ..place });
            if flow != Flow::Next {
                return flow;
            }
        }
        if numbers.is_some() {
            return self.checked(place);
        }
        while !self.jobs.is_empty() {
            let flow = self.wait_for(0, Place { asked: true, ..place });
            if flow != Flow::Next {
                return flow;
            }
        }
        // Without a number, or with one that nobody knows.
        self.status = arguments.is_empty().then_some(0);
        Flow::Next
    }

    fn wait_for(&mut self, job: usize, place: Place) -> Flow {
        let Reached { after, way, .. } = self.jobs.remove(job).reached;
        match way {
            Way::Exits(code) => {
                self.elapsed = self.elapsed.max(after);
                self.status = Some(code);
                self.checked(place)
            }
            Way::Never | Way::Unknown => Flow::End(way),
        }
    }

    /// `kill $!` ends a job, `kill -0 $!` asks for it. False: no job is meant.
    pub(super) fn kill(&mut self, arguments: &[Argument]) -> bool {
        let words = || arguments.iter().flatten().map(String::as_str);
        let number = words().next_back().and_then(|own| own.parse::<usize>().ok());
        let job = self.jobs.iter_mut().find(|job| Some(job.number) == number);
        let Some(job) = job else { return false };
        let runs = job.ends_after() > self.elapsed;
        let signal = words().next().unwrap_or_default();
        // Whoever asks again may get another answer.
        self.changes += 1;
        if runs && signal != "-0" {
            let hard = ["-9", "-KILL", "-SIGKILL"].contains(&signal);
            let way = Way::Exits(if hard { KILLED } else { super::TERMINATED });
            job.reached = Reached { after: self.elapsed, way, by: None };
        }
        self.status = Some(i32::from(!runs));
        true
    }
}

impl Job {
    /// When it ends.
    fn ends_after(&self) -> super::Span {
        match self.reached.way {
            Way::Exits(_) => self.reached.after,
            Way::Never | Way::Unknown => super::Span::MAX,
        }
    }
}
