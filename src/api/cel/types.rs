//! CEL types, for expressions whose variables are all declared: `self.replicas` is an `int`.
//!
//! Source: google/cel-go:checker/types.go.

use std::fmt;
use std::sync::Arc;

/// An object whose fields have types of their own.
pub trait Fields: Copy + PartialEq {
    /// The type of a field; none when there is none of that name.
    fn field(self, name: &str) -> Option<CelType<Self>>;
}

/// A type.
#[derive(Clone, Debug, PartialEq)]
pub enum CelType<F> {
    /// Anything.
    Dyn,
    /// One that is only a name: `int`, `net.IP`.
    Plain(&'static str),
    /// That of types themselves.
    Type,
    /// `list(int)`
    List(Arc<CelType<F>>),
    /// `map(string, int)`
    Map(Arc<CelType<F>>, Arc<CelType<F>>),
    /// `optional.of(1)`
    Optional(Arc<CelType<F>>),
    /// An object.
    Object(F),
    /// One that is not known yet, by its number: that of the items of `[]`.
    Open(usize),
}

impl<F> fmt::Display for CelType<F> {
    /// Simplified: upstream gives each object a name with a random number.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CelType::Dyn | CelType::Open(_) => f.write_str("dyn"),
            CelType::Plain(name) => f.write_str(name),
            CelType::Type => f.write_str("type"),
            CelType::List(inner) => write!(f, "list({inner})"),
            CelType::Map(key, value) => write!(f, "map({key}, {value})"),
            CelType::Optional(inner) => write!(f, "optional_type({inner})"),
            CelType::Object(_) => f.write_str("object"),
        }
    }
}

impl<F: PartialEq> CelType<F> {
    /// The type of lists of it.
    pub fn listed(self) -> Self {
        CelType::List(Arc::new(self))
    }

    /// The type of what may be missing.
    pub fn optional(self) -> Self {
        CelType::Optional(Arc::new(self))
    }

    /// Whether `null` can stand for a value of it.
    fn may_be_null(&self) -> bool {
        const NEVER: [&str; 6] = ["bool", "bytes", "double", "int", "string", "uint"];
        match self {
            CelType::Plain(name) => !NEVER.contains(name),
            CelType::Dyn | CelType::Open(_) | CelType::Optional(_) | CelType::Object(_) => true,
            CelType::Type | CelType::List(_) | CelType::Map(..) => false,
        }
    }

    /// Whether it is at least as general as another type; `dyn` is the most general.
    fn is_as_open_as(&self, other: &Self) -> bool {
        let is_open = |own: &Self| matches!(own, CelType::Dyn | CelType::Open(_));
        if is_open(self) || is_open(other) {
            return is_open(self);
        }
        match (self, other) {
            (CelType::List(a), CelType::List(b)) | (CelType::Optional(a), CelType::Optional(b)) => {
                a.is_as_open_as(b)
            }
            (CelType::Map(key, value), CelType::Map(other_key, other_value)) => {
                key.is_as_open_as(other_key) && value.is_as_open_as(other_value)
            }
            _ => self == other,
        }
    }
}

/// The more general of two types that fit each other.
pub(super) fn wider<F: PartialEq>(a: CelType<F>, b: CelType<F>) -> CelType<F> {
    if a.is_as_open_as(&b) { a } else { b }
}

/// What was found out about types that are [`CelType::Open`].
#[derive(Debug)]
pub(super) struct Found<F> {
    /// By their numbers; none: nothing yet.
    all: Vec<Option<CelType<F>>>,
    /// What `all` held before the last call of `fit`, so that it can be undone.
    before: Vec<(usize, Option<CelType<F>>)>,
}

impl<F: Copy + PartialEq> Found<F> {
    pub(super) fn new() -> Self {
        Found { all: Vec::new(), before: Vec::new() }
    }

    /// A type of which nothing is known yet.
    pub(super) fn open(&mut self) -> CelType<F> {
        self.all.push(None);
        CelType::Open(self.all.len() - 1)
    }

    /// Whether values of the first types can be given where the second ones are wanted. If they cannot,
    /// nothing has been learnt.
    pub(super) fn fit(&mut self, given: &[CelType<F>], wanted: &[CelType<F>]) -> bool {
        self.before.clear();
        let fits = given.len() == wanted.len()
            && given.iter().zip(wanted).all(|(given, wanted)| self.fits(given, wanted));
        if !fits {
            while let Some((number, old)) = self.before.pop() {
                self.all[number] = old;
            }
        }
        fits
    }

    fn fits(&mut self, a: &CelType<F>, b: &CelType<F>) -> bool {
        if let CelType::Open(number) = b {
            match self.stands_for(*number, a) {
                (true, _) => return true,
                (false, true) => return false,
                (false, false) => {}
            }
        }
        if let CelType::Open(number) = a {
            return self.stands_for(*number, b).0;
        }
        match (a, b) {
            (CelType::Dyn, _) | (_, CelType::Dyn) => true,
            (CelType::Plain("null"), other) | (other, CelType::Plain("null")) => {
                other.may_be_null()
            }
            (CelType::List(a), CelType::List(b)) | (CelType::Optional(a), CelType::Optional(b)) => {
                self.fits(a, b)
            }
            (CelType::Map(key, value), CelType::Map(other_key, other_value)) => {
                self.fits(key, other_key) && self.fits(value, other_value)
            }
            _ => a == b,
        }
    }

    /// Whether an open type can be this one, and whether something was known of it.
    fn stands_for(&mut self, number: usize, own: &CelType<F>) -> (bool, bool) {
        if *own == CelType::Open(number) {
            return (true, true);
        }
        let Some(known) = self.all[number].clone() else {
            let is_free = !self.holds(own, number);
            if is_free {
                self.set(number, own.clone());
            }
            return (is_free, false);
        };
        if *own == known {
            return (true, true);
        }
        let fits = self.fits(own, &known);
        if fits {
            let general = wider(own.clone(), known);
            if !self.holds(&general, number) {
                self.set(number, general);
            }
        }
        (fits, true)
    }

    fn set(&mut self, number: usize, own: CelType<F>) {
        let old = self.all[number].replace(own);
        self.before.push((number, old));
    }

    /// Whether an open type is a part of another type.
    fn holds(&self, own: &CelType<F>, number: usize) -> bool {
        match own {
            CelType::Open(other) => {
                *other == number
                    || self.all[*other].as_ref().is_some_and(|own| self.holds(own, number))
            }
            CelType::List(inner) | CelType::Optional(inner) => self.holds(inner, number),
            CelType::Map(key, value) => self.holds(key, number) || self.holds(value, number),
            CelType::Dyn | CelType::Plain(_) | CelType::Type | CelType::Object(_) => false,
        }
    }

    /// A type with what is known of its open parts.
    pub(super) fn known(&self, own: &CelType<F>) -> CelType<F> {
        match own {
            CelType::Open(number) => {
                self.all[*number].as_ref().map_or(CelType::Open(*number), |own| self.known(own))
            }
            CelType::List(inner) => self.known(inner).listed(),
            CelType::Optional(inner) => self.known(inner).optional(),
            CelType::Map(key, value) => {
                CelType::Map(Arc::new(self.known(key)), Arc::new(self.known(value)))
            }
            CelType::Dyn | CelType::Plain(_) | CelType::Type | CelType::Object(_) => own.clone(),
        }
    }
}
