//! Estimates a lower bound of an expression's cost when all lists and strings have the maximum
//! length that their schema allows.
//!
//! Simplified: Kubernetes estimates the whole cost. Here only loops and functions that read a text letter by
//! letter are counted, and only where the length of the list or text is known. So this estimate is never
//! higher than that of Kubernetes, and nothing is refused that a cluster would take.
//! Source: google/cel-go:checker/cost.go.

use ::cel::common::ast::{CallExpr, ComprehensionExpr, EntryExpr, Expr, IdedExpr, LiteralValue};

use super::comprehensions;
use super::functions::spelled_out;
use super::runtime_cost::{LIST, MAP};

/// A value that is not there yet: only its schema is known, and so its largest size.
pub trait Sizes: Copy + PartialEq {
    /// One of its fields, if it is an object.
    fn field(self, name: &str) -> Option<Self>;

    /// What lies in it, if it is a list or a map.
    fn items(self) -> Option<Self>;

    /// Whether it is a list.
    fn is_list(self) -> bool;

    /// The most items of a list or map, or bytes of a text; 0 where its size costs nothing.
    fn most(self) -> u64;
}

/// An estimate for an expression about one value.
pub(super) struct Estimate<'a, S> {
    /// That value, which the expression calls `self`.
    own: S,
    /// What loops call their items, with what these are.
    names: Vec<(&'a str, Option<S>)>,
    /// What was read of the items of a loop, with its place in `names`.
    read: Vec<(usize, Option<S>)>,
}

/// How many letters of a text are read for one unit of cost; of a pattern it is fewer.
///
/// Source: google/cel-go:common/cost.go `StringTraversalCostFactor`, `RegexStringLengthCostFactor`.
const LETTERS: u64 = 10;
const PATTERN_LETTERS: u64 = 4;

#[expect(clippy::wildcard_enum_match_arm, reason = "few forms of an expression lead to a value")]
impl<'a, S: Sizes> Estimate<'a, S> {
    pub(super) fn new(own: S) -> Self {
        Estimate { own, names: Vec::new(), read: Vec::new() }
    }

    /// The cost of an expression. What it reads of the items of a loop is noted in `read`.
    pub(super) fn cost(&mut self, tree: &'a IdedExpr) -> u64 {
        if let Some(root) = self.root(tree).filter(|_| !matches!(tree.expr, Expr::Ident(_))) {
            self.read.push((root, self.place(tree)));
        }
        self.plain(tree)
    }

    /// The cost alone, with nothing noted: `a.b` within `a.b.c` is not read for itself.
    fn plain(&mut self, tree: &'a IdedExpr) -> u64 {
        match &tree.expr {
            Expr::Unspecified | Expr::Literal(_) | Expr::Struct(_) => 0,
            Expr::Ident(_) => 1,
            Expr::Select(own) if own.test => self.cost(&own.operand),
            Expr::Select(own) => self.plain(&own.operand),
            Expr::List(own) => self.all(&own.elements).saturating_add(LIST),
            Expr::Map(own) => own.entries.iter().fold(MAP, |sum, own| match &own.expr {
                EntryExpr::StructField(_) => sum,
                EntryExpr::MapEntry(own) => {
                    sum.saturating_add(self.cost(&own.key)).saturating_add(self.cost(&own.value))
                }
            }),
            Expr::Call(own) => self.call(own),
            Expr::Comprehension(own) => self.walk(own),
        }
    }

    fn all(&mut self, trees: &'a [IdedExpr]) -> u64 {
        trees.iter().fold(0, |sum, own| sum.saturating_add(self.cost(own)))
    }

    fn call(&mut self, own: &'a CallExpr) -> u64 {
        let is_library = spelled_out(own).is_some();
        let target = own.target.as_deref().filter(|_| !is_library);
        let before = target.map_or(0, |own| self.cost(own));
        // Simplified: what these macros do for each item is not counted.
        if comprehensions::names(own).is_some()
            || ["optMap", "optFlatMap"].contains(&&*own.func_name)
        {
            return before;
        }
        if let ("_?_:_", [condition, yes, no]) = (&*own.func_name, own.args.as_slice()) {
            let (condition, yes, no) = (self.cost(condition), self.cost(yes), self.cost(no));
            return condition.saturating_add(yes.max(no));
        }
        let args = self.all(&own.args);
        before.saturating_add(args).saturating_add(self.work(&own.func_name, target, &own.args))
    }

    /// What a function itself costs.
    fn work(&self, name: &str, target: Option<&IdedExpr>, args: &[IdedExpr]) -> u64 {
        let letters = |own: &IdedExpr| self.size(own).div_ceil(LETTERS);
        match (name, target, args) {
            ("_==_" | "_!=_" | "_<_" | "_<=_" | "_>_" | "_>=_", None, [a, b]) => {
                letters(a).min(letters(b))
            }
            ("@in", None, [_, list]) => {
                let is_list = self.place(list).is_some_and(Sizes::is_list);
                if is_list { self.size(list) } else { 0 }
            }
            ("startsWith" | "endsWith", Some(_), [part]) => letters(part),
            ("contains", Some(text), [part]) => letters(text).saturating_mul(letters(part)),
            ("matches", Some(text), [pattern]) => {
                letters(text).saturating_mul(self.size(pattern).div_ceil(PATTERN_LETTERS))
            }
            _ => 0,
        }
    }

    fn walk(&mut self, own: &'a ComprehensionExpr) -> u64 {
        let before = self.cost(&own.iter_range).saturating_add(self.cost(&own.accu_init));
        let items = self.place(&own.iter_range).filter(|own| own.is_list()).and_then(S::items);
        let (outside, start) = (self.names.len(), self.read.len());
        self.names.push((&own.accu_var, None));
        self.names.push((&own.iter_var, items));
        let each = self.cost(&own.loop_cond).saturating_add(self.cost(&own.loop_step));
        self.names.truncate(outside);
        // Once something else was read of the same item, cel-go may take its size for that of the list.
        let range = self.place(&own.iter_range);
        let is_mixed = self.root(&own.iter_range).is_some_and(|root| {
            let is_plain = matches!(own.iter_range.expr, Expr::Ident(_));
            !is_plain && self.read[start..].iter().any(|(of, read)| *of == root && *read != range)
        });
        let count = if is_mixed { 0 } else { self.size(&own.iter_range) };
        before.saturating_add(count.saturating_mul(each))
    }

    /// The loop variable with which a path begins, by its place in `names`: `x` of `x.ports[0]`.
    fn root(&self, tree: &IdedExpr) -> Option<usize> {
        match &tree.expr {
            Expr::Ident(name) => self.names.iter().rposition(|(own, _)| own == name),
            Expr::Select(own) if !own.test => self.root(&own.operand),
            Expr::Call(own) if own.func_name == "_[_]" => self.root(own.args.first()?),
            _ => None,
        }
    }

    /// What a path such as `self.ports[0].name` leads to.
    fn place(&self, tree: &IdedExpr) -> Option<S> {
        match &tree.expr {
            Expr::Ident(name) => match self.root(tree) {
                Some(place) => self.names[place].1,
                None => (name == "self").then_some(self.own),
            },
            Expr::Select(own) if !own.test => self.place(&own.operand)?.field(&own.field),
            Expr::Call(own) if own.func_name == "_[_]" => self.place(own.args.first()?)?.items(),
            _ => None,
        }
    }

    /// The largest size of what an expression gives; 0 where nobody knows it.
    fn size(&self, tree: &IdedExpr) -> u64 {
        match &tree.expr {
            Expr::Literal(LiteralValue::String(own)) => own.inner().chars().count() as u64,
            Expr::List(own) => own.elements.len() as u64,
            // `map` and `filter` leave as many items as there may be.
            Expr::Comprehension(own) if matches!(own.accu_init.expr, Expr::List(_)) => {
                self.size(&own.iter_range)
            }
            _ => self.place(tree).map_or(0, S::most),
        }
    }
}
