//! Describes facts, states, expectations and outcomes in sentences.
//!
//! Every front end (command line, dashboard, lessons, book) tells the same fact in the same words,
//! so the way from a fact to its sentence stands once, here, below all of them. The words
//! themselves stand in [`texts`](mod@crate::texts).
//!
//! | file | what lives there |
//! |---|---|
//! | `tone` | the severity of a line: symbol and label |
//! | `sentence` | one fact as one sentence |
//! | `fault` | the target of a fault |
//! | `restored` | the data lost by an etcd restore |
//! | `state` | the state of an object |
//! | `storage` | the reason why a pod is waiting for storage |
//! | `demands` | an expectation as a sentence |
//! | `verdict` | a verdict, its reasons and assumptions |
//! | `drain` | drains that wait or have failed |
//! | `cause` | the most likely cause of a failed expectation |
//! | `sights` | the observed values of a finding |
//! | `keys` | etcd's keys as a tree |
//! | `way` | a request's whole way: name, rule, pod, answer |
//! | `shorten` | folds repeats and bounds the length of lines |
//! | `form` | times and numbers as a language writes them |
//!
//! Floor: 6
//! Imports: kernel, api, wire, scenario, observe, lab, texts

pub mod cause;
pub mod demands;
pub mod drain;
mod fault;
pub mod form;
pub mod keys;
mod restored;
pub mod sentence;
#[doc(hidden)]
pub mod shorten;
pub mod sights;
pub mod state;
mod storage;
mod tone;
#[doc(hidden)]
pub mod verdict;
pub mod way;

pub use tone::Tone;
