//! Type-checks an expression whose variables all have declared types.
//!
//! Source: google/cel-go:checker/checker.go, cel/validator.go (lists and maps of one type).

use std::sync::Arc;

use ::cel::common::ast::{
    CallExpr, ComprehensionExpr, EntryExpr, Expr, IdedExpr, LiteralValue, MapExpr, operators,
};

use super::comprehensions;
use super::expression_result_type::as_identifier;
use super::find_type_errors::check_literal_argument;
use super::function_signatures::{Overload, find_overloads};
use super::functions::{TYPES, qualified_function_name, qualified_type_name};
use super::types::{CelType, FieldTypes, TypeBindings, more_general_type};

const BOOL: &str = "bool";

/// Returns the type of an expression.
///
/// Errors: CEL's message for the type error.
pub(super) fn check_expression<'a, F: FieldTypes>(
    tree: &'a IdedExpr,
    names: &[(&'a str, CelType<F>)],
) -> Result<CelType<F>, String> {
    let mut checker = TypeChecker {
        names: names.to_vec(),
        bindings: TypeBindings::new(),
        allow_mixed: false,
        literal_error: None,
    };
    let ty = checker.infer_type(tree)?;
    // Invalid literals are reported only if there is no type error.
    checker.literal_error.map_or_else(|| Ok(checker.bindings.substitute(&ty)), Err)
}

struct TypeChecker<'a, F> {
    /// The variables in scope. Later entries shadow earlier ones.
    names: Vec<(&'a str, CelType<F>)>,
    bindings: TypeBindings<F>,
    /// Whether a list may contain elements of different types. This is allowed inside a `format` call.
    allow_mixed: bool,
    /// The error for the first invalid literal argument, such as `duration('1d')`.
    literal_error: Option<String>,
}

type TypeResult<F> = Result<CelType<F>, String>;

fn mismatch_message<F>(expected: &CelType<F>, actual: &CelType<F>) -> String {
    format!("expected type '{expected}' but found '{actual}'")
}

fn no_overload_message(name: &str, types: &[String], is_method: bool) -> String {
    let (target, args) = types.split_at(usize::from(is_method));
    let target: String = target.iter().map(|ty| format!("{ty}.")).collect();
    let args = args.join(", ");
    format!("found no matching overload for '{name}' applied to '{target}({args})'")
}

impl<'a, F: FieldTypes> TypeChecker<'a, F> {
    fn infer_type(&mut self, tree: &'a IdedExpr) -> TypeResult<F> {
        match &tree.expr {
            Expr::Unspecified => Ok(CelType::Dyn),
            Expr::Literal(literal) => Ok(CelType::Plain(match literal {
                LiteralValue::Boolean(_) => BOOL,
                LiteralValue::Bytes(_) => "bytes",
                LiteralValue::Double(_) => "double",
                LiteralValue::Int(_) => "int",
                LiteralValue::Null => "null",
                LiteralValue::String(_) => "string",
                LiteralValue::UInt(_) => "uint",
            })),
            Expr::Ident(name) => self.infer_identifier_type(name),
            Expr::Select(select) if qualified_type_name(select).is_some() => Ok(CelType::Type),
            Expr::Select(select) => {
                let ty = self.infer_field_type(&select.operand, &select.field, false)?;
                Ok(if select.test { CelType::Plain(BOOL) } else { ty })
            }
            Expr::List(list) => {
                let mut inner = None;
                for (index, tree) in list.elements.iter().enumerate() {
                    let is_optional = list.optional_indices.contains(&index);
                    inner = Some(self.join_element_type(inner, tree, is_optional)?);
                }
                Ok(inner.unwrap_or_else(|| self.bindings.new_variable()).listed())
            }
            Expr::Map(map) => self.infer_map_type(map),
            Expr::Struct(object) => {
                for entry in &object.entries {
                    if let EntryExpr::StructField(field) = &entry.expr {
                        self.infer_type(&field.value)?;
                    }
                }
                Ok(CelType::Dyn)
            }
            Expr::Comprehension(fold) => self.infer_comprehension_type(fold),
            Expr::Call(call) => {
                let previous = self.allow_mixed;
                self.allow_mixed |= call.func_name == "format";
                let ty = self.infer_call_type(call);
                self.allow_mixed = previous;
                ty
            }
        }
    }

    /// Infers a type and substitutes the type variables bound so far.
    fn infer_resolved(&mut self, tree: &'a IdedExpr) -> TypeResult<F> {
        let ty = self.infer_type(tree)?;
        Ok(self.bindings.substitute(&ty))
    }

    fn infer_identifier_type(&mut self, name: &str) -> TypeResult<F> {
        let variable = self.names.iter().rev().find(|(key, _)| *key == name);
        match variable {
            Some((_, ty)) => Ok(ty.clone()),
            None if TYPES.contains(&name) => Ok(CelType::Type),
            None => Err(format!("undeclared reference to '{name}' (in container '')")),
        }
    }

    /// Returns the type of a selected field. `optional` is true for an optional selection such as `a.?b`.
    fn infer_field_type(
        &mut self,
        operand: &'a IdedExpr,
        name: &str,
        optional: bool,
    ) -> TypeResult<F> {
        let ty = self.infer_resolved(operand)?;
        let is_optional = matches!(ty, CelType::Optional(_));
        let ty = if let CelType::Optional(inner) = &ty { (**inner).clone() } else { ty };
        let result = match &ty {
            CelType::Map(_, value) => (**value).clone(),
            CelType::Object(fields) => {
                fields.field(name).ok_or_else(|| format!("undefined field '{name}'"))?
            }
            CelType::Dyn => CelType::Dyn,
            CelType::Open(_) => {
                self.bindings.unify_all(&[CelType::Dyn], &[ty]);
                CelType::Dyn
            }
            CelType::Plain(_) | CelType::Type | CelType::List(_) | CelType::Optional(_) => {
                return Err(format!("type '{ty}' does not support field selection"));
            }
        };
        Ok(if is_optional || optional { result.optional() } else { result })
    }

    /// Unifies the type of a list or map element with that of the preceding elements.
    ///
    /// Simplified: an element of type `dyn` can be combined with elements of any other type.
    fn join_element_type(
        &mut self,
        before: Option<CelType<F>>,
        tree: &'a IdedExpr,
        is_optional: bool,
    ) -> TypeResult<F> {
        let ty = self.infer_resolved(tree)?;
        let inner = if let CelType::Optional(inner) = &ty { Some(&**inner) } else { None };
        let ty = inner.filter(|_| is_optional).unwrap_or(&ty).clone();
        let Some(before) = before else { return Ok(ty) };
        if self.bindings.unify_all(std::slice::from_ref(&before), std::slice::from_ref(&ty)) {
            return Ok(more_general_type(before, ty));
        }
        let (before, ty) = (self.bindings.substitute(&before), self.bindings.substitute(&ty));
        if self.allow_mixed { Ok(CelType::Dyn) } else { Err(mismatch_message(&before, &ty)) }
    }

    fn infer_map_type(&mut self, map: &'a MapExpr) -> TypeResult<F> {
        let (mut key, mut value) = (None, None);
        for entry in &map.entries {
            if let EntryExpr::MapEntry(pair) = &entry.expr {
                key = Some(self.join_element_type(key, &pair.key, false)?);
                value = Some(self.join_element_type(value, &pair.value, pair.optional)?);
            }
        }
        let value = value.unwrap_or_else(|| self.bindings.new_variable());
        let key = match key.map(|ty| self.bindings.substitute(&ty)) {
            None => self.bindings.new_variable(),
            Some(ty @ CelType::Plain(_)) => ty,
            // Use `dyn` for all other types. They are not valid map keys, and their nesting could grow with
            // each loop iteration.
            Some(_) => CelType::Dyn,
        };
        Ok(CelType::Map(Arc::new(key), Arc::new(value)))
    }

    /// Returns the key and value types of a map, or the index and element types of a list.
    fn infer_iteration_types(
        &mut self,
        range: &CelType<F>,
    ) -> Result<(CelType<F>, CelType<F>), String> {
        Ok(match range {
            CelType::List(item) => (CelType::Plain("int"), (**item).clone()),
            CelType::Map(key, value) => ((**key).clone(), (**value).clone()),
            CelType::Dyn => (CelType::Dyn, CelType::Dyn),
            CelType::Open(_) => {
                self.bindings.unify_all(&[CelType::Dyn], std::slice::from_ref(range));
                (CelType::Dyn, CelType::Dyn)
            }
            CelType::Plain(_) | CelType::Type | CelType::Optional(_) | CelType::Object(_) => {
                return Err(format!(
                    "expression of type '{range}' cannot be range of a comprehension (must be list, map, or dynamic)"
                ));
            }
        })
    }

    fn expect_type(&mut self, tree: &'a IdedExpr, expected: &CelType<F>) -> Result<(), String> {
        let ty = self.infer_type(tree)?;
        if self.bindings.unify_all(std::slice::from_ref(expected), std::slice::from_ref(&ty)) {
            return Ok(());
        }
        Err(mismatch_message(&self.bindings.substitute(expected), &self.bindings.substitute(&ty)))
    }

    /// Checks the loop that the parser generates for `all`, `exists`, `map` and `filter`.
    fn infer_comprehension_type(&mut self, fold: &'a ComprehensionExpr) -> TypeResult<F> {
        let range = self.infer_resolved(&fold.iter_range)?;
        let (key, item) = self.infer_iteration_types(&range)?;
        // A single variable iterates over the elements of a list or the keys of a map.
        let item = if matches!(range, CelType::List(_)) { item } else { key };
        let accu = self.infer_type(&fold.accu_init)?;
        let depth = self.names.len();
        self.names.push((fold.accu_var.as_str(), accu.clone()));
        self.names.push((fold.iter_var.as_str(), item));
        self.expect_type(&fold.loop_cond, &CelType::Plain(BOOL))?;
        self.expect_type(&fold.loop_step, &accu)?;
        self.names.truncate(depth + 1);
        let result = self.infer_type(&fold.result)?;
        self.names.truncate(depth);
        Ok(self.bindings.substitute(&result))
    }

    /// Checks the macros that the parser does not expand. Returns `None` for other calls.
    fn infer_macro_type(&mut self, call: &'a CallExpr) -> Option<TypeResult<F>> {
        let target = call.target.as_deref()?;
        let function = call.func_name.as_str();
        if let ("optMap" | "optFlatMap", [first, inner]) = (function, call.args.as_slice()) {
            return Some(self.infer_opt_map_type(
                target,
                (as_identifier(first)?, inner),
                function == "optMap",
            ));
        }
        let count = comprehensions::variable_count(call)?;
        let (bound, rest) = call.args.split_at(count);
        let bound = bound.iter().map(as_identifier).collect::<Option<Vec<_>>>()?;
        Some(self.infer_macro_loop_type(target, &bound, rest, function))
    }

    /// Checks `optMap` and `optFlatMap`.
    fn infer_opt_map_type(
        &mut self,
        target: &'a IdedExpr,
        (name, inner): (&'a str, &'a IdedExpr),
        is_wrapped: bool,
    ) -> TypeResult<F> {
        let ty = self.infer_resolved(target)?;
        let ty = if let CelType::Optional(inner) = &ty {
            (**inner).clone()
        } else if matches!(ty, CelType::Dyn | CelType::Open(_)) {
            ty
        } else {
            return Err(no_overload_message("hasValue", &[ty.to_string()], true));
        };
        self.names.push((name, ty));
        let result = self.infer_type(inner)?;
        self.names.pop();
        Ok(if is_wrapped { result.optional() } else { result })
    }

    /// Checks unexpanded comprehensions such as `all(i, x, …)`, `transformList` and `sortBy`.
    fn infer_macro_loop_type(
        &mut self,
        target: &'a IdedExpr,
        names: &[&'a str],
        rest: &'a [IdedExpr],
        function: &str,
    ) -> TypeResult<F> {
        let range = self.infer_resolved(target)?;
        let (key, item) = self.infer_iteration_types(&range)?;
        let depth = self.names.len();
        if let [first, second] = names {
            self.names.push((first, key.clone()));
            self.names.push((second, item));
        } else {
            self.names.extend(names.iter().map(|name| (*name, item.clone())));
        }
        let boolean = CelType::Plain(BOOL);
        let (filters, last) = rest.split_at(rest.len().saturating_sub(1));
        for filter in filters {
            self.expect_type(filter, &boolean)?;
        }
        let Some(last) = last.first() else { return Ok(CelType::Dyn) };
        let result = match function {
            "sortBy" => self.infer_type(last).map(|_| range),
            "transformList" => self.infer_type(last).map(CelType::listed),
            "transformMap" => {
                self.infer_type(last).map(|ty| CelType::Map(Arc::new(key), Arc::new(ty)))
            }
            "transformMapEntry" => self.infer_type(last),
            _ => self.expect_type(last, &boolean).map(|()| boolean),
        };
        self.names.truncate(depth);
        result
    }

    fn infer_call_type(&mut self, call: &'a CallExpr) -> TypeResult<F> {
        if let Some(result) = self.infer_macro_type(call) {
            return result;
        }
        let qualified = qualified_function_name(call);
        let name = qualified.as_deref().unwrap_or(&call.func_name);
        if let (operators::OPT_SELECT, [operand, field]) = (name, call.args.as_slice())
            && let Expr::Literal(LiteralValue::String(field)) = &field.expr
        {
            return self.infer_field_type(operand, field.inner(), true);
        }
        if [operators::LOGICAL_AND, operators::LOGICAL_OR].contains(&name) {
            let boolean = CelType::Plain(BOOL);
            for tree in &call.args {
                self.expect_type(tree, &boolean)?;
            }
            return Ok(boolean);
        }
        let target = call.target.as_deref().filter(|_| qualified.is_none());
        let mut types = Vec::with_capacity(call.args.len() + 1);
        for tree in target.into_iter().chain(&call.args) {
            types.push(self.infer_type(tree)?);
        }
        let result = self.resolve_overload(name, &types, target.is_some())?;
        self.literal_error = self.literal_error.take().or_else(|| check_literal_argument(call));
        Ok(result)
    }

    /// Returns a function's result type for the given argument types.
    fn resolve_overload(
        &mut self,
        name: &str,
        types: &[CelType<F>],
        is_method: bool,
    ) -> TypeResult<F> {
        let Some(signatures) = find_overloads(name) else { return Ok(CelType::Dyn) };
        let mut result = None;
        for line in signatures {
            let overload = Overload::parse(line, &mut self.bindings);
            if overload.is_method != is_method || !self.bindings.unify_all(types, &overload.params)
            {
                continue;
            }
            let returns = self.bindings.substitute(&overload.result);
            // If matching overloads have different result types, the result is `dyn`.
            result = match result {
                Some(before) if before != returns => Some(CelType::Dyn),
                _ => Some(returns),
            };
        }
        result.ok_or_else(|| {
            let types: Vec<String> =
                types.iter().map(|ty| self.bindings.substitute(ty).to_string()).collect();
            no_overload_message(name, &types, is_method)
        })
    }
}
