//! Checks the range of node ports, which an allocator enforces rather than API validation.

use super::{Cx, push};
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::syntax_tree::Node;
use crate::texts::diagnostics::api_validation;

/// The range of node ports (`--service-node-port-range`).
/// Source: kubernetes/kubernetes:pkg/kubeapiserver/options/options.go
const NODE_PORTS: std::ops::RangeInclusive<i64> = 30_000..=32_767;

/// Checks the node port of a port of a Service; zero is the same as none.
pub(super) fn node_port(port: &Node, cx: &mut Cx<'_>) {
    let Some(node) = port.get("nodePort") else { return };
    let number = node.int().and_then(|own| i64::try_from(own).ok());
    if let Some(number) = number.filter(|own| *own != 0 && !NODE_PORTS.contains(own)) {
        let bad = Diagnostic::error(&api_validation::NODE_PORT_RANGE, cx.place(node.span));
        push(cx, bad.arg("found", number.to_string()));
    }
}
