//! Tests with invalid and mutated input files.

mod dump_reader;
mod fuzz;
mod invalid;
#[path = "../common/size.rs"]
pub mod size;
