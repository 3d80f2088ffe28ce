//! The CEL types used to check expressions whose variables all have declared types. For example,
//! `self.replicas` is an `int`.
//!
//! Source: google/cel-go:checker/types.go.

use std::fmt;
use std::sync::Arc;

/// An object type with typed fields.
pub trait FieldTypes: Copy + PartialEq {
    /// Returns the type of a field, or `None` if it is undefined.
    fn field(self, name: &str) -> Option<CelType<Self>>;
}

/// A CEL type.
#[derive(Clone, Debug, PartialEq)]
pub enum CelType<F> {
    /// `dyn`, which matches any type.
    Dyn,
    /// A type without parameters, such as `int` or `net.IP`.
    Plain(&'static str),
    /// The type of a value that is itself a type.
    Type,
    /// A list type, such as `list(int)`.
    List(Arc<CelType<F>>),
    /// A map type, such as `map(string, int)`.
    Map(Arc<CelType<F>>, Arc<CelType<F>>),
    /// The type of an optional value, such as `optional.of(1)`.
    Optional(Arc<CelType<F>>),
    /// An object with known fields.
    Object(F),
    /// A type variable, identified by its index. An example is the element type of the empty list `[]`.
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
    /// Returns the type of a list whose elements have this type.
    pub fn listed(self) -> Self {
        CelType::List(Arc::new(self))
    }

    /// Returns `optional_type(self)`.
    pub fn optional(self) -> Self {
        CelType::Optional(Arc::new(self))
    }

    fn is_nullable(&self) -> bool {
        const PRIMITIVES: [&str; 6] = ["bool", "bytes", "double", "int", "string", "uint"];
        match self {
            CelType::Plain(name) => !PRIMITIVES.contains(name),
            CelType::Dyn | CelType::Open(_) | CelType::Optional(_) | CelType::Object(_) => true,
            CelType::Type | CelType::List(_) | CelType::Map(..) => false,
        }
    }

    /// Whether this type is at least as general as `other`. The most general type is `dyn`.
    fn is_as_general_as(&self, other: &Self) -> bool {
        let is_any = |ty: &Self| matches!(ty, CelType::Dyn | CelType::Open(_));
        if is_any(self) || is_any(other) {
            return is_any(self);
        }
        match (self, other) {
            (CelType::List(a), CelType::List(b)) | (CelType::Optional(a), CelType::Optional(b)) => {
                a.is_as_general_as(b)
            }
            (CelType::Map(key, value), CelType::Map(other_key, other_value)) => {
                key.is_as_general_as(other_key) && value.is_as_general_as(other_value)
            }
            _ => self == other,
        }
    }
}

/// Returns the more general of two compatible types.
pub(super) fn more_general_type<F: PartialEq>(a: CelType<F>, b: CelType<F>) -> CelType<F> {
    if a.is_as_general_as(&b) { a } else { b }
}

/// The types bound to [`CelType::Open`] variables.
#[derive(Debug)]
pub(super) struct TypeBindings<F> {
    /// The type bound to each variable, indexed by variable number. `None` means that the variable is
    /// unbound.
    bindings: Vec<Option<CelType<F>>>,
    /// The previous bindings, used to roll back a failed `unify_all`.
    undo_log: Vec<(usize, Option<CelType<F>>)>,
}

impl<F: Copy + PartialEq> TypeBindings<F> {
    pub(super) fn new() -> Self {
        TypeBindings { bindings: Vec::new(), undo_log: Vec::new() }
    }

    pub(super) fn new_variable(&mut self) -> CelType<F> {
        self.bindings.push(None);
        CelType::Open(self.bindings.len() - 1)
    }

    /// Whether each actual type is assignable to the corresponding expected type. If not, all bindings are
    /// left unchanged.
    pub(super) fn unify_all(&mut self, actual: &[CelType<F>], expected: &[CelType<F>]) -> bool {
        self.undo_log.clear();
        let unified = actual.len() == expected.len()
            && actual.iter().zip(expected).all(|(actual, expected)| self.unify(actual, expected));
        if !unified {
            while let Some((var, old)) = self.undo_log.pop() {
                self.bindings[var] = old;
            }
        }
        unified
    }

    fn unify(&mut self, a: &CelType<F>, b: &CelType<F>) -> bool {
        if let CelType::Open(var) = b {
            match self.try_bind(*var, a) {
                (true, _) => return true,
                (false, true) => return false,
                (false, false) => {}
            }
        }
        if let CelType::Open(var) = a {
            return self.try_bind(*var, b).0;
        }
        match (a, b) {
            (CelType::Dyn, _) | (_, CelType::Dyn) => true,
            (CelType::Plain("null"), other) | (other, CelType::Plain("null")) => {
                other.is_nullable()
            }
            (CelType::List(a), CelType::List(b)) | (CelType::Optional(a), CelType::Optional(b)) => {
                self.unify(a, b)
            }
            (CelType::Map(key, value), CelType::Map(other_key, other_value)) => {
                self.unify(key, other_key) && self.unify(value, other_value)
            }
            _ => a == b,
        }
    }

    /// Tries to bind a type variable. Returns whether it succeeded and whether it was already bound.
    fn try_bind(&mut self, var: usize, ty: &CelType<F>) -> (bool, bool) {
        if *ty == CelType::Open(var) {
            return (true, true);
        }
        let Some(bound) = self.bindings[var].clone() else {
            let acyclic = !self.contains_variable(ty, var);
            if acyclic {
                self.set_binding(var, ty.clone());
            }
            return (acyclic, false);
        };
        if *ty == bound {
            return (true, true);
        }
        let unified = self.unify(ty, &bound);
        if unified {
            let general = more_general_type(ty.clone(), bound);
            if !self.contains_variable(&general, var) {
                self.set_binding(var, general);
            }
        }
        (unified, true)
    }

    fn set_binding(&mut self, var: usize, ty: CelType<F>) {
        let old = self.bindings[var].replace(ty);
        self.undo_log.push((var, old));
    }

    /// The occurs check: whether a type variable appears in `ty`.
    fn contains_variable(&self, ty: &CelType<F>, var: usize) -> bool {
        match ty {
            CelType::Open(other) => {
                *other == var
                    || self.bindings[*other]
                        .as_ref()
                        .is_some_and(|ty| self.contains_variable(ty, var))
            }
            CelType::List(inner) | CelType::Optional(inner) => self.contains_variable(inner, var),
            CelType::Map(key, value) => {
                self.contains_variable(key, var) || self.contains_variable(value, var)
            }
            CelType::Dyn | CelType::Plain(_) | CelType::Type | CelType::Object(_) => false,
        }
    }

    /// Replaces bound type variables with their types.
    pub(super) fn substitute(&self, ty: &CelType<F>) -> CelType<F> {
        match ty {
            CelType::Open(var) => {
                self.bindings[*var].as_ref().map_or(CelType::Open(*var), |ty| self.substitute(ty))
            }
            CelType::List(inner) => self.substitute(inner).listed(),
            CelType::Optional(inner) => self.substitute(inner).optional(),
            CelType::Map(key, value) => {
                CelType::Map(Arc::new(self.substitute(key)), Arc::new(self.substitute(value)))
            }
            CelType::Dyn | CelType::Plain(_) | CelType::Type | CelType::Object(_) => ty.clone(),
        }
    }
}
