//! Type-checks an expression whose variables all have declared types.
//!
//! Source: google/cel-go:checker/checker.go, cel/validator.go (lists and maps of one type).

use std::sync::Arc;

use ::cel::common::ast::{
    CallExpr, ComprehensionExpr, EntryExpr, Expr, IdedExpr, LiteralValue, MapExpr, operators,
};

use super::comprehensions;
use super::expression_result_type::named;
use super::find_type_errors::meaningless;
use super::function_signatures::{Way, ways};
use super::functions::{TYPES, named_type, spelled_out};
use super::types::{CelType, Fields, Found, wider};

const BOOL: &str = "bool";

/// The type of an expression.
///
/// Errors: what does not fit, in CEL's words.
pub(super) fn of<'a, F: Fields>(
    tree: &'a IdedExpr,
    names: &[(&'a str, CelType<F>)],
) -> Result<CelType<F>, String> {
    let mut walk = Walk { names: names.to_vec(), found: Found::new(), is_free: false, odd: None };
    let own = walk.at(tree)?;
    // Such texts are told only when all types fit.
    walk.odd.map_or_else(|| Ok(walk.found.known(&own)), Err)
}

struct Walk<'a, F> {
    /// What has a name here; the last one of a name counts.
    names: Vec<(&'a str, CelType<F>)>,
    found: Found<F>,
    /// Within `format`, whose list may hold anything.
    is_free: bool,
    /// The first text that its function could never read, such as `duration('1d')`.
    odd: Option<String>,
}

type Typed<F> = Result<CelType<F>, String>;

fn mismatch<F>(wanted: &CelType<F>, given: &CelType<F>) -> String {
    format!("expected type '{wanted}' but found '{given}'")
}

/// The error when no signature of a function fits.
fn no_way(name: &str, given: &[String], is_method: bool) -> String {
    let (target, args) = given.split_at(usize::from(is_method));
    let target: String = target.iter().map(|own| format!("{own}.")).collect();
    let args = args.join(", ");
    format!("found no matching overload for '{name}' applied to '{target}({args})'")
}

impl<'a, F: Fields> Walk<'a, F> {
    fn at(&mut self, tree: &'a IdedExpr) -> Typed<F> {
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
            Expr::Ident(name) => self.named(name),
            Expr::Select(select) if named_type(select).is_some() => Ok(CelType::Type),
            Expr::Select(select) => {
                let own = self.field(&select.operand, &select.field, false)?;
                Ok(if select.test { CelType::Plain(BOOL) } else { own })
            }
            Expr::List(list) => {
                let mut inner = None;
                for (place, tree) in list.elements.iter().enumerate() {
                    let is_optional = list.optional_indices.contains(&place);
                    inner = Some(self.join(inner, tree, is_optional)?);
                }
                Ok(inner.unwrap_or_else(|| self.found.open()).listed())
            }
            Expr::Map(map) => self.map(map),
            Expr::Struct(own) => {
                for entry in &own.entries {
                    if let EntryExpr::StructField(field) = &entry.expr {
                        self.at(&field.value)?;
                    }
                }
                Ok(CelType::Dyn)
            }
            Expr::Comprehension(own) => self.walk(own),
            Expr::Call(call) => {
                let outside = self.is_free;
                self.is_free |= call.func_name == "format";
                let own = self.called(call);
                self.is_free = outside;
                own
            }
        }
    }

    /// The type of an expression, with all that is known by now.
    fn seen(&mut self, tree: &'a IdedExpr) -> Typed<F> {
        let own = self.at(tree)?;
        Ok(self.found.known(&own))
    }

    fn named(&mut self, name: &str) -> Typed<F> {
        let known = self.names.iter().rev().find(|(own, _)| *own == name);
        match known {
            Some((_, own)) => Ok(own.clone()),
            None if TYPES.contains(&name) => Ok(CelType::Type),
            None => Err(format!("undeclared reference to '{name}' (in container '')")),
        }
    }

    /// The type of a field; `may_lack`: it is asked for with a question mark.
    fn field(&mut self, of: &'a IdedExpr, name: &str, may_lack: bool) -> Typed<F> {
        let own = self.seen(of)?;
        let is_optional = matches!(own, CelType::Optional(_));
        let own = if let CelType::Optional(inner) = &own { (**inner).clone() } else { own };
        let found = match &own {
            CelType::Map(_, value) => (**value).clone(),
            CelType::Object(fields) => {
                fields.field(name).ok_or_else(|| format!("undefined field '{name}'"))?
            }
            CelType::Dyn => CelType::Dyn,
            CelType::Open(_) => {
                self.found.fit(&[CelType::Dyn], &[own]);
                CelType::Dyn
            }
            CelType::Plain(_) | CelType::Type | CelType::List(_) | CelType::Optional(_) => {
                return Err(format!("type '{own}' does not support field selection"));
            }
        };
        Ok(if is_optional || may_lack { found.optional() } else { found })
    }

    /// The type of one more item of a list or map, together with those before it.
    ///
    /// Simplified: beside an item of type `dyn`, items of any types may stand.
    fn join(
        &mut self,
        before: Option<CelType<F>>,
        tree: &'a IdedExpr,
        is_optional: bool,
    ) -> Typed<F> {
        let own = self.seen(tree)?;
        let inner = if let CelType::Optional(inner) = &own { Some(&**inner) } else { None };
        let own = inner.filter(|_| is_optional).unwrap_or(&own).clone();
        let Some(before) = before else { return Ok(own) };
        if self.found.fit(std::slice::from_ref(&before), std::slice::from_ref(&own)) {
            return Ok(wider(before, own));
        }
        let (before, own) = (self.found.known(&before), self.found.known(&own));
        if self.is_free { Ok(CelType::Dyn) } else { Err(mismatch(&before, &own)) }
    }

    fn map(&mut self, map: &'a MapExpr) -> Typed<F> {
        let (mut key, mut value) = (None, None);
        for entry in &map.entries {
            if let EntryExpr::MapEntry(own) = &entry.expr {
                key = Some(self.join(key, &own.key, false)?);
                value = Some(self.join(value, &own.value, own.optional)?);
            }
        }
        let value = value.unwrap_or_else(|| self.found.open());
        let key = match key.map(|own| self.found.known(&own)) {
            None => self.found.open(),
            Some(own @ CelType::Plain(_)) => own,
            // Nothing else can be a key, and types in it would grow with each step of a loop.
            Some(_) => CelType::Dyn,
        };
        Ok(CelType::Map(Arc::new(key), Arc::new(value)))
    }

    /// What a loop goes through: the keys and values of a map, or the places and items of a list.
    fn met(&mut self, range: &CelType<F>) -> Result<(CelType<F>, CelType<F>), String> {
        Ok(match range {
            CelType::List(item) => (CelType::Plain("int"), (**item).clone()),
            CelType::Map(key, value) => ((**key).clone(), (**value).clone()),
            CelType::Dyn => (CelType::Dyn, CelType::Dyn),
            CelType::Open(_) => {
                self.found.fit(&[CelType::Dyn], std::slice::from_ref(range));
                (CelType::Dyn, CelType::Dyn)
            }
            CelType::Plain(_) | CelType::Type | CelType::Optional(_) | CelType::Object(_) => {
                return Err(format!(
                    "expression of type '{range}' cannot be range of a comprehension (must be list, map, or dynamic)"
                ));
            }
        })
    }

    /// Checks that an expression has the wanted type.
    fn wanted(&mut self, tree: &'a IdedExpr, wanted: &CelType<F>) -> Result<(), String> {
        let own = self.at(tree)?;
        if self.found.fit(std::slice::from_ref(wanted), std::slice::from_ref(&own)) {
            return Ok(());
        }
        Err(mismatch(&self.found.known(wanted), &self.found.known(&own)))
    }

    /// `all`, `exists`, `map`, `filter`: the parser has turned them into one loop.
    fn walk(&mut self, own: &'a ComprehensionExpr) -> Typed<F> {
        let range = self.seen(&own.iter_range)?;
        let (key, item) = self.met(&range)?;
        // One name alone stands for the items of a list, but for the keys of a map.
        let item = if matches!(range, CelType::List(_)) { item } else { key };
        let so_far = self.at(&own.accu_init)?;
        let outside = self.names.len();
        self.names.push((own.accu_var.as_str(), so_far.clone()));
        self.names.push((own.iter_var.as_str(), item));
        self.wanted(&own.loop_cond, &CelType::Plain(BOOL))?;
        self.wanted(&own.loop_step, &so_far)?;
        self.names.truncate(outside + 1);
        let result = self.at(&own.result)?;
        self.names.truncate(outside);
        Ok(self.found.known(&result))
    }

    /// What the parser leaves as it is: loops with two names, and those over what may be missing.
    fn macros(&mut self, call: &'a CallExpr) -> Option<Typed<F>> {
        let target = call.target.as_deref()?;
        let what = call.func_name.as_str();
        if let ("optMap" | "optFlatMap", [first, inner]) = (what, call.args.as_slice()) {
            return Some(self.within(target, (named(first)?, inner), what == "optMap"));
        }
        let count = comprehensions::names(call)?;
        let (brought, rest) = call.args.split_at(count);
        let brought = brought.iter().map(named).collect::<Option<Vec<_>>>()?;
        Some(self.steps(target, &brought, rest, what))
    }

    /// `optMap` and `optFlatMap`: an expression about what an optional value holds.
    fn within(
        &mut self,
        target: &'a IdedExpr,
        (name, inner): (&'a str, &'a IdedExpr),
        is_wrapped: bool,
    ) -> Typed<F> {
        let own = self.seen(target)?;
        let own = if let CelType::Optional(inner) = &own {
            (**inner).clone()
        } else if matches!(own, CelType::Dyn | CelType::Open(_)) {
            own
        } else {
            return Err(no_way("hasValue", &[own.to_string()], true));
        };
        self.names.push((name, own));
        let found = self.at(inner)?;
        self.names.pop();
        Ok(if is_wrapped { found.optional() } else { found })
    }

    /// Loops that the parser leaves as they are: `all(i, x, …)`, `transformList`, `sortBy`.
    fn steps(
        &mut self,
        target: &'a IdedExpr,
        names: &[&'a str],
        rest: &'a [IdedExpr],
        what: &str,
    ) -> Typed<F> {
        let range = self.seen(target)?;
        let (key, item) = self.met(&range)?;
        let outside = self.names.len();
        if let [first, second] = names {
            self.names.push((first, key.clone()));
            self.names.push((second, item));
        } else {
            self.names.extend(names.iter().map(|name| (*name, item.clone())));
        }
        let truth = CelType::Plain(BOOL);
        let (filters, last) = rest.split_at(rest.len().saturating_sub(1));
        for filter in filters {
            self.wanted(filter, &truth)?;
        }
        let Some(last) = last.first() else { return Ok(CelType::Dyn) };
        let found = match what {
            "sortBy" => self.at(last).map(|_| range),
            "transformList" => self.at(last).map(CelType::listed),
            "transformMap" => self.at(last).map(|own| CelType::Map(Arc::new(key), Arc::new(own))),
            "transformMapEntry" => self.at(last),
            _ => self.wanted(last, &truth).map(|()| truth),
        };
        self.names.truncate(outside);
        found
    }

    fn called(&mut self, call: &'a CallExpr) -> Typed<F> {
        if let Some(found) = self.macros(call) {
            return found;
        }
        let whole = spelled_out(call);
        let name = whole.as_deref().unwrap_or(&call.func_name);
        if let (operators::OPT_SELECT, [of, field]) = (name, call.args.as_slice())
            && let Expr::Literal(LiteralValue::String(field)) = &field.expr
        {
            return self.field(of, field.inner(), true);
        }
        if [operators::LOGICAL_AND, operators::LOGICAL_OR].contains(&name) {
            let truth = CelType::Plain(BOOL);
            for tree in &call.args {
                self.wanted(tree, &truth)?;
            }
            return Ok(truth);
        }
        let target = call.target.as_deref().filter(|_| whole.is_none());
        let mut given = Vec::with_capacity(call.args.len() + 1);
        for tree in target.into_iter().chain(&call.args) {
            given.push(self.at(tree)?);
        }
        let found = self.resolve(name, &given, target.is_some())?;
        self.odd = self.odd.take().or_else(|| meaningless(call));
        Ok(found)
    }

    /// What a function gives for these types.
    fn resolve(&mut self, name: &str, given: &[CelType<F>], is_method: bool) -> Typed<F> {
        let Some(ways) = ways(name) else { return Ok(CelType::Dyn) };
        let mut result = None;
        for line in ways {
            let way = Way::read(line, &mut self.found);
            if way.is_method != is_method || !self.found.fit(given, &way.takes) {
                continue;
            }
            let gives = self.found.known(&way.gives);
            // Where several ways are open, only what they have in common is known.
            result = match result {
                Some(before) if before != gives => Some(CelType::Dyn),
                _ => Some(gives),
            };
        }
        result.ok_or_else(|| {
            let given: Vec<String> =
                given.iter().map(|own| self.found.known(own).to_string()).collect();
            no_way(name, &given, is_method)
        })
    }
}
