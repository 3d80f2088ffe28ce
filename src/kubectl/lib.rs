//! The built-in kubectl: a client of the Kubernetes API that prints what kubectl 1.34 prints.
//!
//! Layer: 1
//! Imports: protocol
//!
//! It has no socket, file or clock. An [`Invocation`] says what it needs, and its driver answers.
//!
//! | File | Subject |
//! |---|---|
//! | `invocation` | the public state machine |
//! | `context` | suspending and resuming a verb that is written as straight-line code |
//! | `words`, `arguments` | from a line to words, and from words to a verb with flags |
//! | `help`, `completion` | texts and candidates, both derived from the list of verbs |
//! | `client`, `discovery`, `watch` | requests, resource types and streams |
//! | `selection` | the objects that arguments, selectors and files name |
//! | `print`, `table`, `tabs` | output formats and column layout |
//! | `error` | failures and how kubectl words them |
//! | `json`, `labels`, `quantity`, `text` | helpers for values |
//! | `verbs/` | one file or folder for each verb, and the list of them |

mod arguments;
mod client;
mod completion;
mod context;
mod discovery;
mod error;
mod help;
mod invocation;
mod json;
mod labels;
mod print;
mod quantity;
mod selection;
mod table;
mod tabs;
#[cfg(test)]
mod tests;
mod text;
mod verbs;
mod watch;
mod words;

pub use completion::complete;
pub use invocation::{Answer, Invocation, Need, Step};
pub use words::split;
