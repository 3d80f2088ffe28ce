//! Infers the type of an expression as far as possible before evaluation.
//!
//! Object fields have type `dyn`, so a field cannot be used directly as a condition. For example,
//! `object.spec.paused == true` is valid, but `object.spec.paused` is not.
//!
//! Simplified: a call whose result type is unknown is always accepted.
//! Source: google/cel-go:checker/checker.go;
//! kubernetes/apiserver:pkg/admission/plugin/cel/compile.go `CompileCELExpression`.

use crate::kernel::OrderedMap;

use ::cel::common::ast::{CallExpr, Expr, IdedExpr, LiteralValue, SelectExpr, operators};

use super::functions::{qualified_function_name, qualified_type_name};

/// The name of a CEL type, or `None` if it cannot be inferred.
pub type InferredType = Option<&'static str>;

/// The types of a policy's variables, by name.
pub type VariableTypes = OrderedMap<String, InferredType>;

/// The variables in scope at one point of an expression.
#[derive(Clone, Copy)]
pub(super) struct TypeScope<'a> {
    /// The variables that the policy declares.
    pub(super) variables: &'a VariableTypes,
    /// The variables bound by enclosing comprehensions.
    pub(super) bound: &'a [&'a str],
}

impl TypeScope<'_> {
    /// Returns the type of `variables.NAME`, or `None` for other expressions. Fails if it is undeclared.
    pub(super) fn variable_type(&self, tree: &SelectExpr) -> Option<Result<InferredType, ()>> {
        let is_variable =
            as_identifier(&tree.operand) == Some("variables") && !self.bound.contains(&"variables");
        is_variable.then(|| self.variables.get(&tree.field).copied().ok_or(()))
    }
}

const DYN: InferredType = Some("dyn");

/// The list and map types whose element types are known. Any other container has the generic type `list` or
/// `map`, which matches any element type.
const CONTAINER_TYPES: [&str; 18] = [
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

/// The fields of the request and namespace types, as `(type, field, field type)`.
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

const STRING_FUNCTIONS: [&str; 15] = [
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
const INT_FUNCTIONS: [&str; 6] =
    ["asInteger", "compareTo", "indexOf", "int", "lastIndexOf", "size"];
const BOOL_FUNCTIONS: [&str; 27] = [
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
/// Other functions with a fixed result type.
const RESULT_TYPES: [(&str, &str); 15] = [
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

/// Whether this is a basic type, which can only be compared or used in arithmetic with compatible types.
pub(super) fn is_basic_type(kind: &str) -> bool {
    let basic = ["bool", "double", "int", "list", "map", "string", "uint"];
    basic.contains(&kind.split('(').next().unwrap_or(kind))
}

pub(super) fn are_compatible(a: &str, b: &str) -> bool {
    let outer = |kind: &str| kind.split('(').next().map(str::to_owned);
    let is_generic = |kind: &str| !kind.contains('(') || kind.contains("dyn");
    a == b || a == "dyn" || b == "dyn" || outer(a) == outer(b) && (is_generic(a) || is_generic(b))
}

pub(super) fn element_type(kind: &'static str) -> InferredType {
    if kind == "dyn" {
        return DYN;
    }
    let inner = kind.strip_suffix(')')?;
    inner.strip_prefix("list(").or_else(|| Some(inner.strip_prefix("map(")?.split_once(", ")?.1))
}

pub(super) fn as_identifier(tree: &IdedExpr) -> Option<&str> {
    let Expr::Ident(name) = &tree.expr else { return None };
    Some(name)
}

/// Returns the type of a field. Fails if the parent is a known object type without that field.
pub(super) fn field_type(parent: InferredType, name: &str) -> Result<InferredType, ()> {
    let mut fields = FIELDS.iter().filter(|field| Some(field.0) == parent).peekable();
    if fields.peek().is_none() {
        return Ok(parent.and_then(element_type));
    }
    fields.find(|field| field.1 == name).map(|field| Some(field.2)).ok_or(())
}

/// Returns the type shared by all expressions, if any.
fn common_type<'a>(
    mut trees: impl Iterator<Item = &'a IdedExpr>,
    scope: TypeScope<'_>,
) -> InferredType {
    let first = infer_in_scope(trees.next()?, scope)?;
    trees.all(|tree| infer_in_scope(tree, scope) == Some(first)).then_some(first)
}

pub(super) fn infer_type(tree: &IdedExpr, variables: &VariableTypes) -> InferredType {
    infer_in_scope(tree, TypeScope { variables, bound: &[] })
}

pub(super) fn infer_in_scope(tree: &IdedExpr, scope: TypeScope<'_>) -> InferredType {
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
        Expr::Ident(name) if scope.bound.contains(&name.as_str()) => None,
        Expr::Ident(name) => match name.as_str() {
            "object" | "oldObject" | "params" => DYN,
            "request" => Some("kubernetes.AdmissionRequest"),
            "namespaceObject" => Some("kubernetes.Namespace"),
            _ => None,
        },
        Expr::Select(select) if select.test => Some("bool"),
        Expr::Select(select) if qualified_type_name(select).is_some() => None,
        Expr::Select(select) => {
            let resolved = scope.variable_type(select);
            let resolved = resolved.unwrap_or_else(|| {
                field_type(infer_in_scope(&select.operand, scope), &select.field)
            });
            resolved.ok().flatten()
        }
        Expr::List(list) => {
            let inner = common_type(list.elements.iter(), scope);
            let found = CONTAINER_TYPES
                .into_iter()
                .find(|kind| kind.starts_with("list") && element_type(kind) == inner);
            found.filter(|_| inner.is_some() && list.optional_indices.is_empty()).or(Some("list"))
        }
        Expr::Map(_) => infer_map_literal_type(tree, scope).or(Some("map")),
        // The accumulator starts as a bool for `all` and `exists`, and as a list for `map` and `filter`.
        Expr::Comprehension(fold) => {
            let is_accu = as_identifier(&fold.result) == Some(fold.accu_var.as_str());
            infer_in_scope(if is_accu { &fold.accu_init } else { &fold.result }, scope)
        }
        Expr::Call(call) => infer_call_type(call, scope),
        Expr::Unspecified | Expr::Struct(_) => None,
    }
}

/// Returns the type of a map literal with string keys and values of one type.
fn infer_map_literal_type(tree: &IdedExpr, scope: TypeScope<'_>) -> InferredType {
    use ::cel::common::ast::EntryExpr::MapEntry;
    let Expr::Map(map) = &tree.expr else { return None };
    let mut pairs = Vec::with_capacity(map.entries.len());
    for entry in &map.entries {
        let MapEntry(pair) = &entry.expr else { return None };
        pairs.push(pair);
    }
    let keys = common_type(pairs.iter().map(|pair| &pair.key), scope);
    let inner = common_type(pairs.iter().map(|pair| &pair.value), scope)?;
    let fits = |kind: &&'static str| kind.starts_with("map") && element_type(kind) == Some(inner);
    CONTAINER_TYPES.into_iter().find(fits).filter(|_| keys == Some("string"))
}

fn infer_call_type(call: &CallExpr, scope: TypeScope<'_>) -> InferredType {
    let name = qualified_function_name(call);
    let name = name.as_deref().unwrap_or(&call.func_name);
    let logical = [operators::LOGICAL_AND, operators::LOGICAL_OR, operators::LOGICAL_NOT];
    if logical.contains(&name) || name == operators::IN || COMPARISONS.contains(&name) {
        return Some("bool");
    }
    let arg = |index: usize| call.args.get(index).and_then(|tree| infer_in_scope(tree, scope));
    // Picks the more general of two types.
    let unify = |a: InferredType, b: InferredType| {
        if a == b || a == DYN { a } else { b.filter(|kind| *kind == "dyn") }
    };
    if name == operators::CONDITIONAL {
        return unify(arg(1), arg(2));
    }
    if ARITHMETIC.contains(&name) {
        let basic = [arg(0), arg(1)].into_iter().flatten().find(|kind| is_basic_type(kind));
        return basic.or_else(|| unify(arg(0), arg(1)));
    }
    if name == operators::INDEX {
        return arg(0).and_then(element_type);
    }
    if BOOL_FUNCTIONS.contains(&name) {
        Some("bool")
    } else if STRING_FUNCTIONS.contains(&name) {
        Some("string")
    } else if INT_FUNCTIONS.contains(&name) {
        Some("int")
    } else {
        RESULT_TYPES.iter().find(|(function, _)| *function == name).map(|(_, result)| *result)
    }
}
