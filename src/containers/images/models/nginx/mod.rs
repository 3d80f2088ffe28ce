//! The official nginx image: its configuration, its start and its responses.
//!
//! Source: nginx 1.22.1 of Debian 12, run on the cases of the tests.
//!
//! | File | Contents |
//! |---|---|
//! | `syntax` | the text of a file as a tree of directives |
//! | `directives` | which directives are simulated or harmless, and where they are allowed |
//! | `config` | the servers and locations of a configuration |
//! | `image_files` | the image's configuration, and the templates of its entrypoint |
//! | `startup` | reads the configuration, and checks the files that nginx needs |
//! | `routing` | the response to a request |

mod config;
mod directives;
pub(crate) mod image_files;
mod routing;
pub(crate) mod startup;
mod syntax;
#[cfg(test)]
mod tests;

pub use config::NginxConfig;
pub use routing::{NginxAction, StatusSource, Upstream};
