//! Parsers for RON, YAML and JSON, their common syntax tree, and diagnostics with source spans.
//!
//! | File | Contents |
//! |---|---|
//! | `ron` `yaml` | the parsers |
//! | `syntax_tree` | the tree that both produce, and its deserializer |
//! | `source` `normalize_windows_paths` | source files, spans and file names |
//! | `text_encoding` `lookalike_characters` | decoding of bytes; easily confused characters |
//! | `diagnostic` `did_you_mean` `render_diagnostics` | errors and warnings, suggestions, rendering |
//! | `format_version` | detection of files in a newer format |
//! | `limits` | all limits on input |

#![warn(missing_docs)]

use prova_api as api;
use prova_images as images;
use prova_kernel as kernel;
use prova_simulation_texts as simulation_texts;

pub mod diagnostic;
pub mod did_you_mean;
pub mod format_version;
pub mod limits;
pub mod lookalike_characters;
pub mod normalize_windows_paths;
pub mod render_diagnostics;
pub mod ron;
pub mod source;
pub mod syntax_tree;
pub mod text_encoding;
pub mod yaml;
