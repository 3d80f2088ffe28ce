//! Tests with invalid and mutated input files.

mod dump_reader;
mod fuzz;
mod invalid;
mod one_error;
#[path = "../common/size.rs"]
pub mod size;
