//! Checks the range of node ports, which an allocator enforces rather than API validation.

use super::{DeserializeContext, push_diagnostic};
use crate::diagnostic::Diagnostic;
use crate::simulation_texts::diagnostics::api_validation;
use crate::syntax_tree::SyntaxNode;

/// The default of `--service-node-port-range`.
/// Source: kubernetes/kubernetes:pkg/kubeapiserver/options/options.go
const NODE_PORTS: (i128, i128) = (30_000, 32_767);

/// Checks that a Service's node ports are in the range that `setting` gives. A port of zero means unset.
pub(crate) fn check_node_ports(
    service: &SyntaxNode,
    setting: Option<&str>,
    cx: &mut DeserializeContext<'_>,
) {
    let range = setting.and_then(|text| text.split_once('-'));
    let range = range.and_then(|(first, last)| first.parse().ok().zip(last.parse().ok()));
    let (first, last) = range.unwrap_or(NODE_PORTS);
    let ports = service.at(&["spec", "ports"]).into_iter().flat_map(SyntaxNode::items);
    for node in ports.filter_map(|port| port.get("nodePort")) {
        if let Some(port) = node.int().filter(|port| *port != 0 && !(first..=last).contains(port)) {
            let bad = Diagnostic::error(&api_validation::NODE_PORT_RANGE, cx.place(node.span));
            let bad = bad.arg("first", first.to_string()).arg("last", last.to_string());
            push_diagnostic(cx, bad.arg("found", port.to_string()));
        }
    }
}
