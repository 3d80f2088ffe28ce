//! Estimates a lower bound of an expression's cost when all lists and strings have the maximum
//! length that their schema allows.
//!
//! Simplified: Kubernetes estimates the full cost. This counts only loops and string traversals over values
//! of known length, so the estimate is never higher and no rule that a cluster accepts is rejected.
//! Source: google/cel-go:checker/cost.go.

use ::cel::common::ast::{CallExpr, ComprehensionExpr, EntryExpr, Expr, IdedExpr, LiteralValue};

use super::comprehensions;
use super::functions::qualified_function_name;
use super::runtime_cost::{LIST_COST, MAP_COST};

/// The schema of a value, which gives its maximum size.
pub trait SchemaSizes: Copy + PartialEq {
    /// Returns the schema of a field of an object.
    fn field(self, name: &str) -> Option<Self>;

    /// Returns the element schema of a list or map.
    fn items(self) -> Option<Self>;

    /// Whether the schema describes a list.
    fn is_list(self) -> bool;

    /// The maximum number of elements or string bytes, or 0 if size does not affect cost.
    fn most(self) -> u64;
}

pub(super) struct CostEstimator<'a, S> {
    /// The schema of the CEL variable `self`.
    self_schema: S,
    /// The loop variables in scope and their schemas.
    variables: Vec<(&'a str, Option<S>)>,
    /// The field paths accessed through loop variables. Each entry holds the variable's index in `variables`
    /// and the schema of the field.
    accesses: Vec<(usize, Option<S>)>,
}

/// The number of characters traversed for one unit of cost.
///
/// Source: google/cel-go:common/cost.go `StringTraversalCostFactor`, `RegexStringLengthCostFactor`.
const CHARS_PER_COST_UNIT: u64 = 10;
const PATTERN_CHARS_PER_COST_UNIT: u64 = 4;

#[expect(clippy::wildcard_enum_match_arm, reason = "few forms of an expression lead to a value")]
impl<'a, S: SchemaSizes> CostEstimator<'a, S> {
    pub(super) fn new(self_schema: S) -> Self {
        CostEstimator { self_schema, variables: Vec::new(), accesses: Vec::new() }
    }

    /// Returns the cost of an expression and records its use of loop variables in `accesses`.
    pub(super) fn estimate_cost(&mut self, tree: &'a IdedExpr) -> u64 {
        if let Some(root) =
            self.root_variable_index(tree).filter(|_| !matches!(tree.expr, Expr::Ident(_)))
        {
            self.accesses.push((root, self.schema_of(tree)));
        }
        self.estimate_untracked_cost(tree)
    }

    /// Returns the cost of an expression without recording it as an access. Used for path prefixes, such as
    /// `a.b` in `a.b.c`.
    fn estimate_untracked_cost(&mut self, tree: &'a IdedExpr) -> u64 {
        match &tree.expr {
            Expr::Unspecified | Expr::Literal(_) | Expr::Struct(_) => 0,
            Expr::Ident(_) => 1,
            Expr::Select(select) if select.test => self.estimate_cost(&select.operand),
            Expr::Select(select) => self.estimate_untracked_cost(&select.operand),
            Expr::List(list) => self.estimate_total_cost(&list.elements).saturating_add(LIST_COST),
            Expr::Map(map) => map.entries.iter().fold(MAP_COST, |sum, entry| match &entry.expr {
                EntryExpr::StructField(_) => sum,
                EntryExpr::MapEntry(entry) => sum
                    .saturating_add(self.estimate_cost(&entry.key))
                    .saturating_add(self.estimate_cost(&entry.value)),
            }),
            Expr::Call(call) => self.estimate_call_cost(call),
            Expr::Comprehension(fold) => self.estimate_comprehension_cost(fold),
        }
    }

    fn estimate_total_cost(&mut self, trees: &'a [IdedExpr]) -> u64 {
        trees.iter().fold(0, |sum, tree| sum.saturating_add(self.estimate_cost(tree)))
    }

    fn estimate_call_cost(&mut self, call: &'a CallExpr) -> u64 {
        let is_library = qualified_function_name(call).is_some();
        let target = call.target.as_deref().filter(|_| !is_library);
        let base = target.map_or(0, |tree| self.estimate_cost(tree));
        // Simplified: the per-element cost of these macros is not counted.
        if comprehensions::variable_count(call).is_some()
            || ["optMap", "optFlatMap"].contains(&&*call.func_name)
        {
            return base;
        }
        if let ("_?_:_", [condition, yes, no]) = (&*call.func_name, call.args.as_slice()) {
            let (condition, yes, no) =
                (self.estimate_cost(condition), self.estimate_cost(yes), self.estimate_cost(no));
            return condition.saturating_add(yes.max(no));
        }
        let args = self.estimate_total_cost(&call.args);
        base.saturating_add(args).saturating_add(self.function_cost(
            &call.func_name,
            target,
            &call.args,
        ))
    }

    fn function_cost(&self, name: &str, target: Option<&IdedExpr>, args: &[IdedExpr]) -> u64 {
        let scan_cost = |tree: &IdedExpr| self.max_size(tree).div_ceil(CHARS_PER_COST_UNIT);
        match (name, target, args) {
            ("_==_" | "_!=_" | "_<_" | "_<=_" | "_>_" | "_>=_", None, [a, b]) => {
                scan_cost(a).min(scan_cost(b))
            }
            ("@in", None, [_, list]) => {
                let is_list = self.schema_of(list).is_some_and(SchemaSizes::is_list);
                if is_list { self.max_size(list) } else { 0 }
            }
            ("startsWith" | "endsWith", Some(_), [part]) => scan_cost(part),
            ("contains", Some(text), [part]) => scan_cost(text).saturating_mul(scan_cost(part)),
            ("matches", Some(text), [pattern]) => scan_cost(text)
                .saturating_mul(self.max_size(pattern).div_ceil(PATTERN_CHARS_PER_COST_UNIT)),
            _ => 0,
        }
    }

    fn estimate_comprehension_cost(&mut self, fold: &'a ComprehensionExpr) -> u64 {
        let base = self
            .estimate_cost(&fold.iter_range)
            .saturating_add(self.estimate_cost(&fold.accu_init));
        let items =
            self.schema_of(&fold.iter_range).filter(|schema| schema.is_list()).and_then(S::items);
        let (depth, start) = (self.variables.len(), self.accesses.len());
        self.variables.push((&fold.accu_var, None));
        self.variables.push((&fold.iter_var, items));
        let step_cost =
            self.estimate_cost(&fold.loop_cond).saturating_add(self.estimate_cost(&fold.loop_step));
        self.variables.truncate(depth);
        // If the loop body accesses another field of the same variable, cel-go may use that field's size
        // instead of the size of the list.
        let range = self.schema_of(&fold.iter_range);
        let is_mixed = self.root_variable_index(&fold.iter_range).is_some_and(|root| {
            let is_ident = matches!(fold.iter_range.expr, Expr::Ident(_));
            !is_ident
                && self.accesses[start..]
                    .iter()
                    .any(|(variable, read)| *variable == root && *read != range)
        });
        let count = if is_mixed { 0 } else { self.max_size(&fold.iter_range) };
        base.saturating_add(count.saturating_mul(step_cost))
    }

    /// Returns the index of the loop variable that a path starts with, such as `x` in `x.ports[0]`.
    fn root_variable_index(&self, tree: &IdedExpr) -> Option<usize> {
        match &tree.expr {
            Expr::Ident(name) => self.variables.iter().rposition(|(variable, _)| variable == name),
            Expr::Select(select) if !select.test => self.root_variable_index(&select.operand),
            Expr::Call(call) if call.func_name == "_[_]" => {
                self.root_variable_index(call.args.first()?)
            }
            _ => None,
        }
    }

    /// Returns the schema of a path such as `self.ports[0].name`.
    fn schema_of(&self, tree: &IdedExpr) -> Option<S> {
        match &tree.expr {
            Expr::Ident(name) => match self.root_variable_index(tree) {
                Some(index) => self.variables[index].1,
                None => (name == "self").then_some(self.self_schema),
            },
            Expr::Select(select) if !select.test => {
                self.schema_of(&select.operand)?.field(&select.field)
            }
            Expr::Call(call) if call.func_name == "_[_]" => {
                self.schema_of(call.args.first()?)?.items()
            }
            _ => None,
        }
    }

    /// Returns the maximum size of an expression's result, or 0 if unknown.
    fn max_size(&self, tree: &IdedExpr) -> u64 {
        match &tree.expr {
            Expr::Literal(LiteralValue::String(text)) => text.inner().chars().count() as u64,
            Expr::List(list) => list.elements.len() as u64,
            // `map` and `filter` can return as many elements as their input has.
            Expr::Comprehension(fold) if matches!(fold.accu_init.expr, Expr::List(_)) => {
                self.max_size(&fold.iter_range)
            }
            _ => self.schema_of(tree).map_or(0, S::most),
        }
    }
}
