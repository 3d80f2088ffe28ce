//! One run of kubectl as a state machine.

use std::sync::Arc;

use prova_protocol::message::{Request, Response};
use serde_json::Value;

use crate::argument_parser::Arguments;
use crate::context::{Context, Memory};
use crate::error::Error;
use crate::help;

/// One command line in progress. A clone continues independently from the same point.
#[derive(Clone, Debug)]
pub struct Invocation {
    arguments: Arc<Arguments>,
    memory: Memory,
    exit_code: Option<i32>,
}

/// The output since the previous step, and what must happen next.
#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    /// New standard output.
    pub stdout: String,
    /// New standard error.
    pub stderr: String,
    /// What the driver must answer.
    pub need: Need,
}

/// What an invocation asks of its driver.
#[derive(Clone, Debug, PartialEq)]
pub enum Need {
    /// Send a request. Answer with `Response` or `Refused`.
    Send(Request),
    /// Open a stream, in place of any open one. Answer with `Response` (the head, or an error)
    /// or `Refused`.
    Open(Request),
    /// Read from the open stream. Answer with `Data`, `End` or `TimedOut`.
    Read {
        /// How long to wait; `None` waits without a limit.
        timeout_millis: Option<u64>,
    },
    /// Let time pass. Answer with `Slept`.
    Sleep {
        /// How long.
        millis: u64,
    },
    /// Parse the manifests of a file, a folder or `-`. Answer with `Documents` or `Failed`.
    Manifests(String),
    /// Read a file. Answer with `Bytes` or `Failed`.
    File(String),
    /// Let the user edit this text, and parse the result. Answer with `Documents` or `Failed`.
    Edit(String),
    /// The command has ended with this exit code.
    Exit(i32),
}

/// The driver's answer to a [`Need`].
#[derive(Clone, Debug, PartialEq)]
pub enum Answer {
    /// The first call, which answers nothing.
    Start,
    /// A response, or the head of a stream.
    Response(Response),
    /// The connection was refused.
    Refused,
    /// Bytes of the open stream.
    Data(Vec<u8>),
    /// The stream has ended.
    End,
    /// The timeout of a read has passed.
    TimedOut,
    /// The time of a sleep has passed.
    Slept,
    /// Parsed documents, each with the name of its file.
    Documents(Vec<(String, Value)>),
    /// The content of a file.
    Bytes(Vec<u8>),
    /// Why the need cannot be met. It is printed after `error: `.
    Failed(String),
}

impl Invocation {
    /// Parses the words after `kubectl`.
    ///
    /// # Errors
    /// The whole text that kubectl prints for a usage error, without the final newline. The exit
    /// code is 1.
    pub fn new(args: &[String]) -> Result<Invocation, String> {
        let arguments = Arc::new(Arguments::parse(args)?);
        Ok(Invocation { arguments, memory: Memory::default(), exit_code: None })
    }

    /// Continues until the next need. The first answer is [`Answer::Start`].
    pub fn resume(&mut self, now_unix_nanos: i64, answer: Answer) -> Step {
        if let Some(code) = self.exit_code {
            return Step { stdout: String::new(), stderr: String::new(), need: Need::Exit(code) };
        }
        self.memory.record(now_unix_nanos, answer);
        let mut cx = Context::new(&self.arguments, &mut self.memory);
        let result = match self.arguments.verb {
            Some(verb) if !self.arguments.is_on("help") => (verb.run)(&mut cx),
            _ => cx.print(help::text(&self.arguments)),
        };
        let (stdout, mut stderr) = cx.into_output();
        let need = match result {
            Ok(()) => Need::Exit(0),
            Err(Error::Suspended(need)) => *need,
            Err(error) => {
                stderr.push_str(&error.report());
                Need::Exit(error.exit_code())
            }
        };
        if let Need::Exit(code) = need {
            self.exit_code = Some(code);
            self.memory = Memory::default();
        }
        Step { stdout, stderr, need }
    }

    /// The files and folders that the command line names.
    #[must_use]
    pub fn files(&self) -> Vec<String> {
        let args = &self.arguments;
        let whole = ["filename", "from-env-file", "patch-file", "cert", "key"];
        let mut files: Vec<&str> = whole.iter().flat_map(|flag| args.list(flag)).collect();
        for source in args.list("from-file") {
            files.push(source.split_once('=').map_or(source, |(_, path)| path));
        }
        let output = args.text("output");
        let templates = ["jsonpath-file=", "custom-columns-file="];
        files.extend(templates.iter().filter_map(|format| output.strip_prefix(format)));
        files.into_iter().map(str::to_owned).collect()
    }
}
