//! Tests of scenario steps that have no effect.

mod missed_steps;
mod misspelt_steps;
