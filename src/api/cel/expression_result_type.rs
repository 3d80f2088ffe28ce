//! Infers the type of an expression as far as possible before evaluation.
//!
//! The fields of objects can be anything (`dyn`), so a condition that only names one is refused:
//! `object.spec.paused == true` is a condition, `object.spec.paused` is none.
//!
//! Simplified: where the types of a function's result are not known here, nothing is refused.
//! Source: google/cel-go:checker/checker.go;
//! kubernetes/apiserver:pkg/admission/plugin/cel/compile.go `CompileCELExpression`.

use crate::kernel::OrderedMap;

use ::cel::common::ast::{CallExpr, Expr, IdedExpr, LiteralValue, SelectExpr, operators};

use super::functions::{named_type, spelled_out};

/// The name of a type; none when it is not known here.
pub type Type = Option<&'static str>;

/// A policy's own variables with their types.
pub type Own = OrderedMap<String, Type>;

/// What names stand for at one place of an expression.
#[derive(Clone, Copy)]
pub(super) struct Scope<'a> {
    /// The policy's own variables.
    pub(super) own: &'a Own,
    /// What loops around that place call their items.
    pub(super) bound: &'a [&'a str],
}

impl Scope<'_> {
    /// The type of a policy's own variable, if the expression is one. Errors: there is none of that name.
    pub(super) fn variable(&self, tree: &SelectExpr) -> Option<Result<Type, ()>> {
        let is_own =
            named(&tree.operand) == Some("variables") && !self.bound.contains(&"variables");
        is_own.then(|| self.own.get(&tree.field).copied().ok_or(()))
    }
}

/// Anything.
const DYN: Type = Some("dyn");

/// Lists and maps whose contents are known. Others are `list` or `map`, and fit all.
const CONTAINERS: [&str; 18] = [
    "list(bool)",
    "list(bytes)",
    "list(double)",
    "list(dyn)",
    "list(int)",
    "list(kubernetes.NamespaceCondition)",
    "list(list(int))",
    "list(list(string))",
    "list(map(string, int))",
    "list(map(string, string))",
    "list(string)",
    "list(uint)",
    "map(string, bool)",
    "map(string, double)",
    "map(string, dyn)",
    "map(string, int)",
    "map(string, list(string))",
    "map(string, string)",
];

/// What a request and its namespace say of themselves: type, field, type of the field.
///
/// Source: as above, `BuildRequestType` `BuildNamespaceType`.
const FIELDS: [(&str, &str, &str); 45] = [
    ("kubernetes.AdmissionRequest", "kind", "kubernetes.GroupVersionKind"),
    ("kubernetes.AdmissionRequest", "resource", "kubernetes.GroupVersionResource"),
    ("kubernetes.AdmissionRequest", "subResource", "string"),
    ("kubernetes.AdmissionRequest", "requestKind", "kubernetes.GroupVersionKind"),
    ("kubernetes.AdmissionRequest", "requestResource", "kubernetes.GroupVersionResource"),
    ("kubernetes.AdmissionRequest", "requestSubResource", "string"),
    ("kubernetes.AdmissionRequest", "name", "string"),
    ("kubernetes.AdmissionRequest", "namespace", "string"),
    ("kubernetes.AdmissionRequest", "operation", "string"),
    ("kubernetes.AdmissionRequest", "userInfo", "kubernetes.UserInfo"),
    ("kubernetes.AdmissionRequest", "dryRun", "bool"),
    ("kubernetes.AdmissionRequest", "options", "dyn"),
    ("kubernetes.GroupVersionKind", "group", "string"),
    ("kubernetes.GroupVersionKind", "version", "string"),
    ("kubernetes.GroupVersionKind", "kind", "string"),
    ("kubernetes.GroupVersionResource", "group", "string"),
    ("kubernetes.GroupVersionResource", "version", "string"),
    ("kubernetes.GroupVersionResource", "resource", "string"),
    ("kubernetes.UserInfo", "username", "string"),
    ("kubernetes.UserInfo", "uid", "string"),
    ("kubernetes.UserInfo", "groups", "list(string)"),
    ("kubernetes.UserInfo", "extra", "map(string, list(string))"),
    ("kubernetes.Namespace", "metadata", "kubernetes.NamespaceMetadata"),
    ("kubernetes.Namespace", "spec", "kubernetes.NamespaceSpec"),
    ("kubernetes.Namespace", "status", "kubernetes.NamespaceStatus"),
    ("kubernetes.NamespaceMetadata", "name", "string"),
    ("kubernetes.NamespaceMetadata", "generateName", "string"),
    ("kubernetes.NamespaceMetadata", "namespace", "string"),
    ("kubernetes.NamespaceMetadata", "labels", "map(string, string)"),
    ("kubernetes.NamespaceMetadata", "annotations", "map(string, string)"),
    ("kubernetes.NamespaceMetadata", "UID", "string"),
    ("kubernetes.NamespaceMetadata", "creationTimestamp", "google.protobuf.Timestamp"),
    ("kubernetes.NamespaceMetadata", "deletionGracePeriodSeconds", "int"),
    ("kubernetes.NamespaceMetadata", "deletionTimestamp", "google.protobuf.Timestamp"),
    ("kubernetes.NamespaceMetadata", "generation", "int"),
    ("kubernetes.NamespaceMetadata", "resourceVersion", "string"),
    ("kubernetes.NamespaceMetadata", "finalizers", "list(string)"),
    ("kubernetes.NamespaceSpec", "finalizers", "list(string)"),
    ("kubernetes.NamespaceStatus", "conditions", "list(kubernetes.NamespaceCondition)"),
    ("kubernetes.NamespaceStatus", "phase", "string"),
    ("kubernetes.NamespaceCondition", "status", "string"),
    ("kubernetes.NamespaceCondition", "type", "string"),
    ("kubernetes.NamespaceCondition", "lastTransitionTime", "google.protobuf.Timestamp"),
    ("kubernetes.NamespaceCondition", "message", "string"),
    ("kubernetes.NamespaceCondition", "reason", "string"),
];

const TEXTS: [&str; 15] = [
    "charAt",
    "find",
    "format",
    "getEscapedPath",
    "getHost",
    "getHostname",
    "getPort",
    "getScheme",
    "join",
    "lowerAscii",
    "replace",
    "string",
    "substring",
    "trim",
    "upperAscii",
];
const NUMBERS: [&str; 6] = ["asInteger", "compareTo", "indexOf", "int", "lastIndexOf", "size"];
const TRUTHS: [&str; 27] = [
    "all",
    "allowed",
    "bool",
    "contains",
    "containsCIDR",
    "containsIP",
    "endsWith",
    "errored",
    "exists",
    "existsOne",
    "exists_one",
    "hasValue",
    "includes",
    "isCIDR",
    "isGreaterThan",
    "isIP",
    "isInteger",
    "isLessThan",
    "isQuantity",
    "isSemver",
    "isSorted",
    "isURL",
    "matches",
    "sets.contains",
    "sets.equivalent",
    "sets.intersects",
    "startsWith",
];
/// Other functions that always give the same type.
const RESULTS: [(&str, &str); 15] = [
    ("asApproximateFloat", "double"),
    ("bytes", "bytes"),
    ("cidr", "net.CIDR"),
    ("double", "double"),
    ("duration", "google.protobuf.Duration"),
    ("dyn", "dyn"),
    ("findAll", "list(string)"),
    ("ip", "net.IP"),
    ("masked", "net.CIDR"),
    ("quantity", "kubernetes.Quantity"),
    ("semver", "kubernetes.Semver"),
    ("split", "list(string)"),
    ("timestamp", "google.protobuf.Timestamp"),
    ("uint", "uint"),
    ("url", "kubernetes.URL"),
];
pub(super) const COMPARISONS: [&str; 6] = [
    operators::EQUALS,
    operators::NOT_EQUALS,
    operators::LESS,
    operators::LESS_EQUALS,
    operators::GREATER,
    operators::GREATER_EQUALS,
];
pub(super) const ARITHMETIC: [&str; 5] = [
    operators::ADD,
    operators::SUBSTRACT,
    operators::MULTIPLY,
    operators::DIVIDE,
    operators::MODULO,
];

/// Whether nothing else adds up or compares with a type.
pub(super) fn is_plain(kind: &str) -> bool {
    let all = ["bool", "double", "int", "list", "map", "string", "uint"];
    all.contains(&kind.split('(').next().unwrap_or(kind))
}

/// Whether values of two types can stand for each other.
pub(super) fn are_alike(a: &str, b: &str) -> bool {
    let outer = |own: &str| own.split('(').next().map(str::to_owned);
    let is_open = |own: &str| !own.contains('(') || own.contains("dyn");
    a == b || a == "dyn" || b == "dyn" || outer(a) == outer(b) && (is_open(a) || is_open(b))
}

/// Of what type the items of a list or the values of a map are.
pub(super) fn item(kind: &'static str) -> Type {
    if kind == "dyn" {
        return DYN;
    }
    let inner = kind.strip_suffix(')')?;
    inner.strip_prefix("list(").or_else(|| Some(inner.strip_prefix("map(")?.split_once(", ")?.1))
}

/// The name that an expression is, if it is nothing else.
pub(super) fn named(tree: &IdedExpr) -> Option<&str> {
    let Expr::Ident(name) = &tree.expr else { return None };
    Some(name)
}

/// The type of a field, if the object is one whose fields are known. Errors: it has none of that name.
pub(super) fn field(of: Type, name: &str) -> Result<Type, ()> {
    let mut fields = FIELDS.iter().filter(|own| Some(own.0) == of).peekable();
    if fields.peek().is_none() {
        return Ok(of.and_then(item));
    }
    fields.find(|own| own.1 == name).map(|own| Some(own.2)).ok_or(())
}

/// What all of them are, if it is one type.
fn common<'a>(mut trees: impl Iterator<Item = &'a IdedExpr>, own: Scope<'_>) -> Type {
    let first = within(trees.next()?, own)?;
    trees.all(|tree| within(tree, own) == Some(first)).then_some(first)
}

/// The type of a whole expression.
pub(super) fn of(tree: &IdedExpr, own: &Own) -> Type {
    within(tree, Scope { own, bound: &[] })
}

/// The type of an expression.
pub(super) fn within(tree: &IdedExpr, own: Scope<'_>) -> Type {
    match &tree.expr {
        Expr::Literal(literal) => Some(match literal {
            LiteralValue::Boolean(_) => "bool",
            LiteralValue::Bytes(_) => "bytes",
            LiteralValue::Double(_) => "double",
            LiteralValue::Int(_) => "int",
            LiteralValue::Null => "null_type",
            LiteralValue::String(_) => "string",
            LiteralValue::UInt(_) => "uint",
        }),
        Expr::Ident(name) if own.bound.contains(&name.as_str()) => None,
        Expr::Ident(name) => match name.as_str() {
            "object" | "oldObject" | "params" => DYN,
            "request" => Some("kubernetes.AdmissionRequest"),
            "namespaceObject" => Some("kubernetes.Namespace"),
            _ => None,
        },
        Expr::Select(select) if select.test => Some("bool"),
        Expr::Select(select) if named_type(select).is_some() => None,
        Expr::Select(select) => {
            let known = own.variable(select);
            let known = known.unwrap_or_else(|| field(within(&select.operand, own), &select.field));
            known.ok().flatten()
        }
        Expr::List(list) => {
            let inner = common(list.elements.iter(), own);
            let found =
                CONTAINERS.into_iter().find(|it| it.starts_with("list") && item(it) == inner);
            found.filter(|_| inner.is_some() && list.optional_indices.is_empty()).or(Some("list"))
        }
        Expr::Map(_) => map(tree, own).or(Some("map")),
        // `all` and its like begin with a truth, `map` and `filter` with an empty list.
        Expr::Comprehension(walk) => {
            let is_sum = named(&walk.result) == Some(walk.accu_var.as_str());
            within(if is_sum { &walk.accu_init } else { &walk.result }, own)
        }
        Expr::Call(call) => called(call, own),
        Expr::Unspecified | Expr::Struct(_) => None,
    }
}

/// The type of a map that is written out, if texts lead to values of one type.
fn map(tree: &IdedExpr, own: Scope<'_>) -> Type {
    use ::cel::common::ast::EntryExpr::MapEntry;
    let Expr::Map(map) = &tree.expr else { return None };
    let mut pairs = Vec::with_capacity(map.entries.len());
    for entry in &map.entries {
        let MapEntry(pair) = &entry.expr else { return None };
        pairs.push(pair);
    }
    let keys = common(pairs.iter().map(|pair| &pair.key), own);
    let inner = common(pairs.iter().map(|pair| &pair.value), own)?;
    let fits = |it: &&'static str| it.starts_with("map") && item(it) == Some(inner);
    CONTAINERS.into_iter().find(fits).filter(|_| keys == Some("string"))
}

fn called(call: &CallExpr, own: Scope<'_>) -> Type {
    let name = spelled_out(call);
    let name = name.as_deref().unwrap_or(&call.func_name);
    let truths = [operators::LOGICAL_AND, operators::LOGICAL_OR, operators::LOGICAL_NOT];
    if truths.contains(&name) || name == operators::IN || COMPARISONS.contains(&name) {
        return Some("bool");
    }
    let of = |place: usize| call.args.get(place).and_then(|tree| within(tree, own));
    // Of two types the more general one counts.
    let both =
        |a: Type, b: Type| if a == b || a == DYN { a } else { b.filter(|own| *own == "dyn") };
    if name == operators::CONDITIONAL {
        return both(of(1), of(2));
    }
    if ARITHMETIC.contains(&name) {
        let plain = [of(0), of(1)].into_iter().flatten().find(|own| is_plain(own));
        return plain.or_else(|| both(of(0), of(1)));
    }
    if name == operators::INDEX {
        return of(0).and_then(item);
    }
    if TRUTHS.contains(&name) {
        Some("bool")
    } else if TEXTS.contains(&name) {
        Some("string")
    } else if NUMBERS.contains(&name) {
        Some("int")
    } else {
        RESULTS.iter().find(|(own, _)| *own == name).map(|(_, result)| *result)
    }
}
