//! Expectations, which assert properties of a run over time: one file each.
//!
//! An expectation here is data; `observe` watches it and the laboratory turns it into a verdict.
//! To add one: write its file, add a line to the list below.

pub mod before;
pub mod count;
pub mod event_filter;
pub mod field_path;
pub mod guarantee;
pub mod predicate;
pub mod requests;
pub mod sometime;
pub mod throughout;
pub mod upkeep;

#[doc(hidden)]
pub use crate::aliases::scenario_expect::*;

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::scalar_types::Duration;

/// What every expectation can be asked before a run.
pub trait Demand {
    /// Checks every name and window in it.
    fn check(&self, check: &mut Check<'_>);

    /// What it means, for people; may be empty.
    fn note(&self) -> &str;

    /// When its window begins, counted from the beginning of the run.
    fn begins(&self) -> Duration {
        Duration::default()
    }
}

macro_rules! expectations {
    ($($name:ident $word:literal ($what:ty)),+ $(,)?) => {
        /// What must hold: see the file of each.
        #[derive(Clone, Debug, PartialEq, Deserialize)]
        #[serde(rename_all = "snake_case")]
        pub enum Expectation {
            $(#[doc = concat!("`", $word, "`: see its file.")] $name($what),)+
        }

        /// Every expectation, by the word that a scenario uses.
        pub const EXPECTATIONS: &[&str] = &[$($word),+];

        impl Expectation {
            /// The word that a scenario uses.
            pub fn word(&self) -> &'static str {
                match self { $(Expectation::$name(_) => $word,)+ }
            }

            /// What it means, for people: to be said in another language.
            pub fn note_mut(&mut self) -> &mut String {
                match self { $(Expectation::$name(demand) => &mut demand.note,)+ }
            }
        }

        impl Demand for Expectation {
            fn check(&self, check: &mut Check<'_>) {
                match self { $(Expectation::$name(demand) => demand.check(check),)+ }
            }

            fn note(&self) -> &str {
                match self { $(Expectation::$name(demand) => demand.note(),)+ }
            }

            fn begins(&self) -> Duration {
                match self { $(Expectation::$name(demand) => demand.begins(),)+ }
            }
        }
    };
}

expectations! {
    Always "always" (throughout::Throughout),
    Before "before" (before::Before),
    Count "count" (count::Count),
    Eventually "eventually" (sometime::Sometime),
    Guarantee "guarantee" (guarantee::Guarantee),
    Never "never" (throughout::Throughout),
    Requests "requests" (requests::Requests),
    Settles "settles" (sometime::Sometime),
    Upkeep "upkeep" (upkeep::Upkeep),
}

// The former names of the types of four expectations.
#[doc(hidden)]
pub mod always {
    pub use super::throughout::Throughout as Always;
}
#[doc(hidden)]
pub mod eventually {
    pub use super::sometime::Sometime as Eventually;
}
#[doc(hidden)]
pub mod never {
    pub use super::throughout::Throughout as Never;
}
#[doc(hidden)]
pub mod settles {
    pub use super::sometime::Sometime as Settles;
}
