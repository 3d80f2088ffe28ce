//! Invalid and mutated input files.

mod fuzz;
mod invalid;
