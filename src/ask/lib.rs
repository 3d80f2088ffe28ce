//! Ready questions about a cluster dump: each is played as a scenario, and answered with its reason.
//!
//! The dump is loaded and settled once. An experiment steers a clone of that run, writes down what
//! it does as a scenario, and takes its verdict from `lab`.
//!
//! Invariant: no status is decided here. What this module observes only explains a verdict.
//!
//! | file | what lives there |
//! |---|---|
//! | `questions` | one file for each question, and the list of them |
//! | `study` | the loaded dump, the options, and the settled run of each seed |
//! | `survey` | the workloads of a cluster, and which of them are judged |
//! | `script` | the text of a scenario |
//! | `trial` `watch` | a run that is steered; its ready pods, and whether it has settled |
//! | `outcome` `shortage` | what one run found; why a workload lacks pods |
//! | `remedy` `capacity` | the changes that may help; the free capacity of nodes |
//! | `manifest_values` | keeps the values of manifests out of messages |
//! | `answer` | plays an experiment with all seeds, and looks for a change that turns it |
//!
//! Layer: 7
//! Imports: kernel, api, cluster, scenario, observe, lab, narration, texts

// Modules have the same `crate::` path in every package.
extern crate self as ask;
use prova_run::{api, cluster, kernel, lab, narration, observe, scenario};
use prova_texts as texts;

mod answer;
mod capacity;
mod manifest_values;
mod outcome;
mod questions;
mod remedy;
mod script;
mod shortage;
mod study;
mod survey;
mod trial;
mod watch;

pub use answer::{Answer, Assumed, Help};
pub use outcome::{Row, State};
pub use questions::{QUESTIONS, Question};
pub use script::{FIRST_BREAK, SIGNATURE, Script};
pub use study::{Inputs, Options, Progress, Refusal, Study};

use crate::kernel::Span;
use crate::narration::number_format::rough;
use crate::texts::Lang;
use crate::texts::verdict::Results;

/// A text of the table with its holes filled: `say!(lang, Key, count = 3)`.
#[macro_export]
macro_rules! say {
    ($lang:expr, $key:expr $(, $hole:ident = $value:expr)* $(,)?) => {{
        let args: &[(&str, String)] = &[$((stringify!($hole), $value.to_string())),*];
        ::prova_texts::Key::fill($key, $lang, args)
    }};
}

/// So many names stand in one sentence.
const NAMES_MAX: usize = 4;

/// `a, b, c, d and 3 more`.
pub(crate) fn listed<T: ToString>(names: impl IntoIterator<Item = T>, lang: Lang) -> String {
    let mut all: Vec<String> = names.into_iter().map(|name| name.to_string()).collect();
    let more = all.split_off(all.len().min(NAMES_MAX)).len();
    let names = all.join(", ");
    if more == 0 { names } else { say!(lang, Results::AndMore, names = names, count = more) }
}

/// `12 s`, `6 min 2 s`, `1 h 14 min`.
pub fn duration(span: Span, lang: Lang) -> String {
    let secs = span.as_millis().div_ceil(1_000);
    let text = rough(lang, Span::secs(secs));
    match secs % 60 {
        rest @ 1.. if (60..3_600).contains(&secs) => format!("{text} {rest} s"),
        _ => text,
    }
}
