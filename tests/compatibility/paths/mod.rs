//! Every public module, type, trait, function and constant of 0.1.0, by each of its paths.
//!
//! Nothing here runs: a path that is lost is a compile error. Where an item must move, leave a
//! `#[doc(hidden)]` re-export at its old path.

#![expect(unused_imports, reason = "the imports are the test")]

mod above;
mod engine;

// A function that shares its name with a module: an import would be content with the module.
const _: () = {
    use prova::course::{attempt, chapter, exercise, judge};
    let _ = (attempt, chapter, exercise, judge, prova::scenario::load);
};
