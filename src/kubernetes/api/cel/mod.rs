//! CEL, the language of admission policies: `object.spec.replicas <= 5`.
//!
//! The `cel` crate parses expressions, but they are evaluated here: the crate iterates over maps in random
//! order, which would break determinism, and Kubernetes adds its own functions.
//!
//! | File | Contents |
//! |---|---|
//! | `evaluate` `comprehensions` `functions` | evaluation, comprehensions and function calls |
//! | `value` `opaque_values` `type_conversions` | values, opaque values and type conversions |
//! | `numbers` `string_functions` `regexp` `string_format` `list_equality` `list_functions` `timestamps` | functions by type |
//! | `network_functions` `address_parser` `semantic_versions` `named_formats` `authorizer_library` | Kubernetes' CEL libraries |
//! | `runtime_cost` `cost_estimate` | runtime cost and static cost estimation |
//! | `undeclared_names` `expression_result_type` `find_type_errors` | static checks before evaluation |
//! | `types` `function_signatures` `type_checker` | type checking when all variables are declared |
//!
//! Simplified: policy expressions are type-checked only where `expression_result_type` can infer the types,
//! and their cost is not estimated. Patterns with Unicode classes (`\p{L}`) are recognised but not simulated,
//! so such expressions have no result; see [`Expression::lacks`].
//!
//! Source: google/cel-spec:doc/langdef.md; kubernetes/apiserver:pkg/cel/library.

mod address_parser;
mod authorizer_library;
mod comprehensions;
mod cost_estimate;
mod evaluate;
mod expression_result_type;
mod find_type_errors;
mod function_signatures;
mod functions;
mod list_equality;
mod list_functions;
mod named_formats;
mod network_functions;
mod numbers;
mod opaque_values;
mod regexp;
mod runtime_cost;
mod semantic_versions;
mod string_format;
mod string_functions;
mod timestamps;
mod type_checker;
mod type_conversions;
mod types;
mod undeclared_names;
mod value;

use std::sync::Arc;

use ::cel::common::ast::IdedExpr;
use ::cel::parser::Parser;

use super::meta::Str;

pub use authorizer_library::{AuthorizerCheck, AuthorizerDecision};
pub use cost_estimate::SchemaSizes;
pub use expression_result_type::{InferredType, VariableTypes};
pub use list_equality::{ListSemantics, ListValue};
pub(crate) use named_formats::dns1035_label_errors;
pub use named_formats::{has_format, parse_formatted_string};
pub use network_functions::Url;
pub use opaque_values::OpaqueValue;
pub use regexp::{compile_regex, is_unsimulated_regex_error};
pub use runtime_cost::{BUDGET, CONDITIONS_BUDGET, EXCEEDED};
pub use types::{CelType, FieldTypes};
pub use value::{MapKey, RESERVED, Value};

/// Resolves variables by their full name, such as `object` or `variables.replicas`.
pub trait VariableResolver {
    /// Returns the value of a variable, or `None` if it is undefined.
    ///
    /// Errors: the CEL error from evaluating the variable.
    fn get(&self, name: &str) -> Option<Result<Value, String>>;

    /// Runs an authorization check for the requesting user. The default denies everything.
    fn decide(&self, _check: &AuthorizerCheck, _verb: &str) -> AuthorizerDecision {
        AuthorizerDecision::default()
    }
}

/// The maximum number of operators and field selections in an expression.
///
/// Simplified: cel-go limits the nesting depth instead (google/cel-go:parser/options.go `maxRecursionDepth`).
const MAX_OPERATORS: usize = 1_000;

/// A parsed CEL expression.
#[derive(Clone, Debug, PartialEq)]
pub struct Expression {
    /// The source text.
    pub text: Str,
    tree: Arc<IdedExpr>,
}

impl Expression {
    /// Parses an expression.
    ///
    /// Errors: a syntax error with its position.
    pub fn read(text: &str) -> Result<Expression, String> {
        // Evaluation is recursive, so the size of the tree must be limited.
        let operators =
            text.matches(['.', '+', '-', '*', '/', '(', '[', '{', '?', '!', '&', '|']).count();
        if operators > MAX_OPERATORS {
            return Err("expression recursion limit exceeded".to_owned());
        }
        let parser = Parser::new().enable_optional_syntax(true).enable_ident_escape_syntax(true);
        let tree = parser.parse(text).map_err(|errors| errors.to_string())?;
        Ok(Expression { text: text.into(), tree: Arc::new(tree) })
    }

    /// Returns the unsimulated functions that the expression uses. If there are any, its result is unknown.
    pub fn lacks(&self) -> Vec<String> {
        undeclared_names::unsimulated_functions(&self.tree)
    }

    /// Returns the first identifier or function that is neither built in nor in `variables`.
    pub fn undeclared(&self, variables: &[&str]) -> Option<String> {
        undeclared_names::find_undeclared(&self.tree, variables)
    }

    /// Returns the first type error, given the types of the policy's variables.
    pub fn mismatch(&self, types: &VariableTypes) -> Option<String> {
        find_type_errors::find_type_error(&self.tree, types)
    }

    /// Returns the result type, which may be `dyn`, or `None` if it cannot be inferred.
    pub fn result(&self, types: &VariableTypes) -> InferredType {
        expression_result_type::infer_type(&self.tree, types)
    }

    /// Type-checks the expression when all variable types are known, as for `self` in a
    /// CustomResourceDefinition. For policies see [`Expression::mismatch`].
    ///
    /// Errors: CEL's message for the type error.
    pub fn typed<F: FieldTypes>(&self, names: &[(&str, CelType<F>)]) -> Result<CelType<F>, String> {
        type_checker::check_expression(&self.tree, names)
    }

    /// Returns a lower bound of the cost when `self` is as large as `schema` allows, in the units of
    /// [`BUDGET`].
    pub fn least_cost<S: SchemaSizes>(&self, schema: S) -> u64 {
        cost_estimate::CostEstimator::new(schema).estimate_cost(&self.tree)
    }

    /// Evaluates the expression.
    ///
    /// Errors: a CEL runtime error, such as `no such key: replicas`.
    pub fn evaluate(&self, variables: &dyn VariableResolver) -> Result<Value, String> {
        self.count(variables).0
    }

    /// Like [`Expression::evaluate`], but also returns the runtime cost.
    pub fn count(&self, variables: &dyn VariableResolver) -> (Result<Value, String>, u64) {
        let run = runtime_cost::EvalContext::new(variables);
        let result = evaluate::evaluate(&self.tree, &run, None);
        // A very deeply nested result could not be serialized.
        let is_deep = |value: &Value| {
            runtime_cost::count_nodes(value, runtime_cost::MAX_NODE_COUNT)
                >= runtime_cost::MAX_NODE_COUNT
        };
        let result = match result {
            Ok(value) if is_deep(&value) => functions::cost_exceeded_error(),
            result => run.check_limit().and(result),
        };
        (result, run.total_cost())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    struct TestVariables(Vec<(&'static str, serde_json::Value)>);

    impl VariableResolver for TestVariables {
        fn get(&self, name: &str) -> Option<Result<Value, String>> {
            if name == "authorizer" {
                return Some(Ok(OpaqueValue::Check(AuthorizerCheck::default()).into()));
            }
            let mut entries = self.0.iter();
            entries.find(|(key, _)| *key == name).map(|(_, value)| Ok(Value::from(value)))
        }
    }

    fn eval_to_string(text: &str) -> String {
        let pod = json!({"metadata": {"name": "web", "labels": {"b": "2", "a": "1"}}, "spec": {
            "replicas": 7, "containers": [
                {"name": "a", "image": "shop/a:v1", "resources": {"limits": {"memory": "64Mi"}}},
                {"name": "b", "image": "docker.io/b"}]}});
        let variables = TestVariables(vec![("object", pod), ("oldObject", json!(null))]);
        let expression = match Expression::read(text) {
            Ok(expression) => expression,
            Err(error) => return format!("syntax: {error}"),
        };
        assert_eq!(expression.lacks(), [""; 0], "{text}");
        match expression.evaluate(&variables) {
            Ok(value) => value.to_string(),
            Err(error) => format!("error: {error}"),
        }
    }

    #[test]
    fn evaluates_documented_expressions() {
        for (text, expected) in [
            ("object.spec.replicas <= 5", "false"),
            ("has(object.spec.paused) && object.spec.paused", "false"),
            ("!has(object.spec.paused) || object.spec.paused == true", "true"),
            ("object.spec.paused", "error: no such key: paused"),
            ("object.spec.paused || true", "true"),
            ("object.spec.containers.all(c, c.image.startsWith('shop/'))", "false"),
            ("object.spec.containers.exists(c, !has(c.resources))", "true"),
            ("object.spec.containers.filter(c, c.name == 'b').map(c, c.image)", "[docker.io/b]"),
            ("object.metadata.labels.map(k, k + object.metadata.labels[k])", "[a1, b2]"),
            ("oldObject == null || oldObject.spec.replicas < 3", "true"),
            ("'a' in object.metadata.labels && !('z' in object.metadata.labels)", "true"),
            ("object.metadata.name.matches('^w[a-z]+$')", "true"),
            (r"'a  b'.matches('^a\\x{20}+b$')", "true"),
            ("'too many: ' + string(object.spec.replicas)", "too many: 7"),
            ("'%s has %d'.format([object.metadata.name, object.spec.replicas])", "web has 7"),
            ("object.spec.?strategy.?type.orValue('none')", "none"),
            ("object.spec.containers[0].resources.limits.memory == '64Mi' ? 1 : 2", "1"),
            ("quantity('1Gi').isGreaterThan(quantity('64Mi'))", "true"),
            ("object.spec.containers.exists_one(c, c.name == 'a')", "true"),
            ("size(object.spec.containers) * 2 + 7 % 4", "7"),
            ("1 / 0", "error: division by zero"),
            ("{'a': 1, 'b': [1, 2u, 3.5]}", "{a: 1, b: [1, 2, 3.5]}"),
            ("type(object.spec.replicas) == int && 1 == 1.0", "true"),
            ("'a,b'.split(',').join('-').upperAscii()", "A-B"),
            ("object.spec.containers[9].name", "error: index out of bounds: 9"),
            ("'a' + 1", "error: no such overload"),
            ("object.metadata.?labels['a'].orValue('')", "1"),
            (
                "'%.70000f'.format([1.0])",
                "error: could not parse formatting clause: precision 70000 is too large",
            ),
            ("[1].all(a, [1].all(b, [1].all(c, [1].all(d, a == d))))", "true"),
        ] {
            assert_eq!(eval_to_string(text), expected, "{text}");
        }
    }

    #[test]
    fn kubernetes_libraries_match_their_documentation() {
        for (text, expected) in [
            ("url('https://example.com:80/a b?k=1&k=2').getQuery()", "{k: [1, 2]}"),
            ("url('https://[::1]:80/').getHostname() + url('/path').getHost()", "::1"),
            (
                "url('https://example.com/path with spaces/').getEscapedPath()",
                "/path%20with%20spaces/",
            ),
            ("isURL('https://a:b:c/') || isURL('../relative-path')", "false"),
            ("cidr('192.168.0.0/24').containsIP(ip('192.168.0.1'))", "true"),
            ("cidr('10.0.0.0/8').containsCIDR('10.1.0.0/16') && !isCIDR('10.0.0.0/99')", "true"),
            ("string(cidr('192.168.0.7/24').masked())", "192.168.0.0/24"),
            ("ip('127.0.0.1').isLoopback() && ip('::1').family() == 6", "true"),
            ("ip.isCanonical('2001:DB8::1')", "false"),
            ("semver('v1.2', true).isLessThan(semver('1.10.0')) && !isSemver('1.2')", "true"),
            (
                "timestamp('2026-03-01T10:00:00+02:00') + duration('1h30m')",
                "2026-03-01T11:30:00+02:00",
            ),
            ("timestamp('2026-03-01T00:00:00Z').getDayOfWeek()", "0"),
            ("timestamp('2026-07-01T00:00:00Z').getHours('Europe/Berlin')", "2"),
            (
                "timestamp('2026-01-02T00:00:00Z') - timestamp('2026-01-01T00:00:00Z') > duration('23h')",
                "true",
            ),
            ("duration('90m').getHours() == 1 && string(duration('90m')) == '5400s'", "true"),
            (
                "timestamp('yesterday')",
                "error: type conversion error from 'string' to 'google.protobuf.Timestamp'",
            ),
            ("[3, 1, 2, 1].distinct().sort()", "[1, 2, 3]"),
            ("['b', 'a'].sortBy(x, x) == ['a', 'b'] && [1, 2].includes(2)", "true"),
            ("[5, 6].all(i, x, x == i + 5)", "true"),
            ("{'a': 1}.transformMap(k, v, v + 1)", "{a: 2}"),
            ("[1, 2, 3].transformList(i, v, i > 0, v * 2)", "[4, 6]"),
            ("'a.b.c'.replace('.', '-', 1) + 'a,b,c'.split(',', 2).join('|')", "a-b.ca|b,c"),
            ("authorizer.group('apps').resource('pods').check('get').allowed()", "false"),
        ] {
            assert_eq!(eval_to_string(text), expected, "{text}");
        }
    }

    #[test]
    fn infers_result_types_and_reports_type_errors() {
        let types = VariableTypes::from([
            ("count".to_owned(), Some("int")),
            ("any".to_owned(), Some("dyn")),
        ]);
        for (text, result, mismatch) in [
            ("object.spec.paused", Some("dyn"), None),
            ("object.spec.paused == true", Some("bool"), None),
            ("object.spec.containers.all(c, c.name != '')", Some("bool"), None),
            ("variables.any || has(object.a)", Some("bool"), None),
            ("'at most ' + string(variables.count)", Some("string"), None),
            ("'at most ' + variables.count", Some("string"), Some("found no matching overload")),
            ("object.spec.replicas <= 1.5 && 1 < 2.5", Some("bool"), None),
            ("request.object.kind == 'Pod'", Some("bool"), Some("undefined field 'object'")),
            ("variables.cuont > 1", Some("bool"), Some("undefined field 'cuont'")),
            ("object.a ? 'x' : 'y'", Some("string"), None),
            ("namespaceObject.metadata.name", Some("string"), None),
            ("namespaceObject.metadata.uid == ''", Some("bool"), Some("undefined field 'uid'")),
            ("['a', 'b'].sum() == 1", Some("bool"), Some("'list(string).()'")),
            ("[1, 'a'].size() == 2", Some("bool"), Some("expected type 'int' but found 'string'")),
            ("'%s %d'.format(['a', 1]) == 'a 1'", Some("bool"), None),
            ("duration('1d') < duration('1h')", Some("bool"), Some("invalid duration argument")),
            ("object.a.matches('x++')", Some("bool"), Some("invalid matches argument")),
        ] {
            let expression = Expression::read(text).expect("an expression");
            assert_eq!(expression.result(&types), result, "{text}");
            let found = expression.mismatch(&types);
            assert_eq!(found.is_some(), mismatch.is_some(), "{text}: {found:?}");
            assert!(found.unwrap_or_default().contains(mismatch.unwrap_or("")), "{text}");
        }
    }

    #[test]
    fn distinguishes_unsimulated_functions_from_undeclared_names() {
        let read = |text: &str| Expression::read(text).expect("an expression");
        assert_eq!(read("format.dns1123Label().validate('a')").lacks(), [""; 0]);
        assert_eq!(read(r"object.a.matches('^\\pL+$')").lacks(), ["matches"]);
        let variables = ["object"];
        assert_eq!(read("object.items.all(x, x > 1)").undeclared(&variables), None);
        assert_eq!(read("object.items.all(i, x, x > i)").undeclared(&variables), None);
        assert_eq!(read("object.items.all(i, x, x > i)").lacks(), [""; 0]);
        assert_eq!(read("type(object.a) == net.IP").undeclared(&variables), None);
        assert_eq!(read("format.uuidd()").undeclared(&variables).as_deref(), Some("format"));
        // A loop variable can have the same name as a library.
        let loops = "object.a.all(format, format.startsWith('a') && format.size() > 1)";
        assert_eq!(read(loops).undeclared(&variables), None);
        assert_eq!(read("objekt.a").undeclared(&variables).as_deref(), Some("objekt"));
        assert_eq!(
            read("object.a.beginsWith('a')").undeclared(&variables).as_deref(),
            Some("beginsWith")
        );
        // `includes` was added in the cluster's Kubernetes version, and expressions must also work on the
        // previous version.
        let new = read("object.a.includes('a')").undeclared(&variables);
        assert_eq!(new.as_deref(), Some("includes"));
        assert!(Expression::read("object.spec.replicas <").is_err());
    }
}
