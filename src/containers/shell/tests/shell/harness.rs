//! A container for the tests: a process table with its files and its clock.

use prova_shell::{
    Dialect, Event, Files, Flavour, Host, Lookup, Mount, NotSimulated, Pid, ProcessTable, Progress,
    Spawn, Stdin, Stream, User, Volume,
};

pub(crate) const SECOND: u64 = 1_000_000_000;

/// The recorded results of a session.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Ran {
    pub(crate) stdout: String,
    pub(crate) stderr: String,
    pub(crate) code: Option<i32>,
    pub(crate) not_simulated: Option<NotSimulated>,
}

#[derive(Clone, Default)]
pub(crate) struct Container {
    pub(crate) table: ProcessTable,
    pub(crate) volumes: Vec<Volume>,
    pub(crate) mounts: Vec<Mount>,
    pub(crate) user: User,
    pub(crate) flavour: Flavour,
    pub(crate) dialect: Dialect,
    /// Whether the container lacks every program that is not simulated.
    pub(crate) is_minimal: bool,
    pub(crate) shares_processes: bool,
    pub(crate) now: u64,
    pub(crate) events: Vec<Event>,
    /// The result of the last `ProcessTable::run` call, without its events.
    pub(crate) progress: Progress,
}

impl Container {
    /// Creates a container without processes, so that the first session becomes PID 1.
    pub(crate) fn new() -> Self {
        let mounts = vec![Mount { path: "/".into(), ..Mount::default() }];
        Self { volumes: vec![Volume::image(true, 0)], mounts, ..Self::default() }
    }

    /// Creates a container in which a server already runs as PID 1.
    pub(crate) fn serving() -> Self {
        let mut container = Self::new();
        container.table.spawn_opaque(vec!["server".into()]);
        container
    }

    /// Starts a session in `/tmp`, without running it.
    pub(crate) fn spawn(&mut self, argv: &[&str], stdin: Stdin) -> Pid {
        let env = vec![("PATH".into(), "/usr/bin:/bin".into()), ("HOME".into(), "/root".into())];
        self.table.spawn(Spawn {
            argv: argv.iter().map(|word| (*word).into()).collect(),
            env,
            cwd: "/tmp".into(),
            stdin,
        })
    }

    pub(crate) fn start(&mut self, script: &str) -> Pid {
        let session = self.spawn(&["sh", "-c", script], Stdin::Closed);
        self.settle();
        session
    }

    /// Runs the processes without advancing the clock.
    pub(crate) fn settle(&mut self) {
        self.progress = self.table.run(&mut Host {
            now: self.now,
            epoch_seconds: 1_767_225_600,
            files: Files { volumes: &mut self.volumes, mounts: &self.mounts, user: &self.user },
            hostname: "web",
            dialect: self.dialect,
            models: None,
            flavour: self.flavour,
            lookup: &|name| match name {
                "kubectl" => Lookup::External,
                "nosuch" => Lookup::Missing,
                "kill" if self.shares_processes => Lookup::Unknown,
                _ if self.is_minimal && !prova_shell::is_simulated(name) => Lookup::Missing,
                _ => Lookup::Simulated,
            },
        });
        self.events.append(&mut self.progress.events);
    }

    /// Advances the clock, and returns the number of wake-ups that the process table requested in that time.
    pub(crate) fn forward(&mut self, seconds: u64) -> u32 {
        let (end, mut runs) = (self.now + seconds * SECOND, 0);
        self.settle();
        while let Some(time) = self.progress.wake_at.filter(|time| *time <= end) {
            assert!(time > self.now, "the next run must lie in the future");
            (self.now, runs) = (time, runs + 1);
            self.settle();
        }
        self.now = end;
        runs
    }

    pub(crate) fn ran(&self, wanted: Pid) -> Ran {
        let mut ran = Ran::default();
        for event in &self.events {
            if let Event::Output { session, stream, bytes } = event
                && *session == wanted
            {
                let text =
                    if *stream == Stream::Stdout { &mut ran.stdout } else { &mut ran.stderr };
                text.push_str(&String::from_utf8_lossy(bytes));
            } else if let Event::Exited { session, code } = event
                && *session == wanted
            {
                ran.code = Some(*code);
            } else if let Event::NotSimulated { session, what } = event
                && *session == wanted
            {
                ran.not_simulated = Some(what.clone());
            }
        }
        ran
    }
}

/// Runs a script as `kubectl exec` does, for at most a virtual minute.
pub(crate) fn run(script: &str) -> Ran {
    let mut container = Container::serving();
    let session = container.start(script);
    container.forward(60);
    container.ran(session)
}
