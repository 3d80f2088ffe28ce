//! Steps that test nothing.

mod missed_steps;
mod misspelt_steps;
