//! The official nginx image: its configuration, its start and its responses.
//!
//! Source: nginx 1.22.1 of Debian 12, whose responses are in `recordings.txt`.
//!
//! | File | Contents |
//! |---|---|
//! | `syntax` | the text of a file as a tree of directives |
//! | `directives` | the contexts and arguments that each directive allows |
//! | `config` | the servers and locations of a configuration |
//! | `image_files` | the image's configuration, and the templates of its entrypoint |
//! | `startup` | reads the configuration, and checks the files that nginx needs |
//! | `uri` | the encoding of paths |
//! | `selection` | the server and the locations for a request |
//! | `routing` | the response to a request |
//! | `proxy` | requests to upstream servers |

mod config;
mod directives;
pub(crate) mod image_files;
mod proxy;
mod routing;
mod selection;
pub(crate) mod startup;
mod syntax;
#[cfg(test)]
mod tests;
pub mod uri;

pub use config::NginxConfig;
pub use proxy::{Attempt, Upstream};
pub use routing::{NginxAction, NginxOutcome, StatusSource, UnknownAction};
pub use startup::MAX_FILES;
pub use syntax::MAX_DEPTH;
