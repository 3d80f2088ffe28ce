//! Every public module, type, variant, trait, function, method and constant of 0.1.0.
//!
//! This code is only compiled, so a removed path causes a compile error. If you move an item, leave a
//! `#[doc(hidden)]` re-export at its old path.

#![expect(unused_imports, reason = "the imports are the test")]

mod above;
mod engine;
mod methods;
mod shapes;
mod struct_fields;
mod variants;

// A function that has the same name as a module is checked separately, because importing the name would
// succeed even if only the module existed.
const _: () = {
    use prova::course::{attempt, chapter, exercise, judge};
    let _ = (attempt, chapter, exercise, judge, prova::scenario::load);
};
