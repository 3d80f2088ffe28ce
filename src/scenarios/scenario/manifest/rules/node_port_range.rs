//! Checks the range of node ports, which an allocator enforces rather than API validation.

use super::{DeserializeContext, push_diagnostic};
use crate::diagnostic::Diagnostic;
use crate::simulation_texts::diagnostics::api_validation;
use crate::syntax_tree::SyntaxNode;

/// The range of node ports (`--service-node-port-range`).
/// Source: kubernetes/kubernetes:pkg/kubeapiserver/options/options.go
const NODE_PORTS: std::ops::RangeInclusive<i64> = 30_000..=32_767;

/// Checks that a node port is in the allowed range. A value of zero means unset.
pub(super) fn check_node_port(port: &SyntaxNode, cx: &mut DeserializeContext<'_>) {
    let Some(node) = port.get("nodePort") else { return };
    let number = node.int().and_then(|number| i64::try_from(number).ok());
    if let Some(number) = number.filter(|number| *number != 0 && !NODE_PORTS.contains(number)) {
        let bad = Diagnostic::error(&api_validation::NODE_PORT_RANGE, cx.place(node.span));
        push_diagnostic(cx, bad.arg("found", number.to_string()));
    }
}
