//! Parses RON into a syntax tree with source locations and reports all syntax errors at once.
//!
//! The grammar is RON's (ron-rs/ron:docs/grammar.md). A custom parser replaces the `ron` crate in order to
//! recover from errors, keep every token's span and localize messages. `tests/input_files/fuzz.rs` compares it
//! with the crate.

mod lexer;
mod parser;

pub use parser::parse_ron_file;
