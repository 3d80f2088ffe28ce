//! Dedicated diagnostics for particular validation rules: a table by rule, and the message of each.

use super::Refusal;
use super::locate_field_path::{Spot, head};
use crate::api::name_syntax::{is_dns1123_label, is_dns1123_subdomain, is_port_name};
use crate::api::validation::ErrorType::{
    self, Duplicate, Forbidden, Invalid, NotFound, NotSupported, Required,
};
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::did_you_mean::nearest;
use crate::scenario::source::Span;
use crate::scenario::syntax_tree::deserializer::Cx;
use crate::scenario::syntax_tree::{Entry, Node, Value};
use crate::texts::diagnostics::{CodeText, SecondaryLabel, api_validation, schema_mismatch};

/// How a refusal is told; nothing when the words do not fit.
type Tell = fn(&Refusal<'_>, &Cx<'_>) -> Vec<Diagnostic>;

/// Sort of error, end of the way, beginning of the sentence, and who tells it. The first that fits
/// counts.
const WORDS: &[(ErrorType, &str, &str, Tell)] = &[
    (Invalid, "", "a lowercase RFC 1123", name),
    (Invalid, "", "must not contain dots", name),
    (Invalid, "", "must be no more than 63 characters", name),
    (Invalid, "", "must be no more than 253 characters", name),
    (Invalid, "", "name part", label_key),
    (Invalid, "", "prefix part", label_key),
    (Invalid, "", "a valid label key", label_key),
    (Invalid, "", "a valid label must", label_value),
    (Invalid, "", "must be no more than 63 bytes", label_value),
    (Invalid, ".name", "must contain only alpha-numeric", port_name),
    (Invalid, ".name", "must contain at least one letter", port_name),
    (Invalid, ".name", "must be no more than 15 characters", port_name),
    (Invalid, ".name", "must not contain consecutive hyphens", port_name),
    (Invalid, ".name", "must not begin or end with a hyphen", port_name),
    (Invalid, "", "a valid config key", data_key),
    (Invalid, "", "must not be '.", data_key),
    (Invalid, "", "must not start with '..'", data_key),
    (Invalid, "maxUnavailable", "may not be 0 when `maxSurge`", stuck),
    (Invalid, "maxUnavailable", "", percent),
    (Invalid, "maxSurge", "", percent),
    (Invalid, "minAvailable", "", percent),
    (Invalid, "spec", "minAvailable and maxUnavailable cannot", two_bounds),
    (Invalid, "maxReplicas", "must be greater than or equal to `min", min_over_max),
    (Invalid, "scaleTargetRef.apiVersion", "apiVersion must specify API group", target_version),
    (Invalid, ".requests", "must be less than or equal to", request_over_limit),
    (Invalid, "hostPort", "must match `containerPort`", host_port),
    (Invalid, "securityContext", "cannot set `allowPrivilegeEscalation` to false and `priv", power),
    (Invalid, "labels", "`selector` does not match", selector_mismatch),
    (Invalid, "selector", "empty selector", empty_selector),
    (Invalid, "selector", "empty selector", no_selector),
    (Invalid, "schedule", "", schedule),
    (Invalid, "", "must be ", range),
    (Duplicate, ".name", "", twin),
    (NotFound, ".name", "", volume),
    (Forbidden, "", "may not be set for init containers", init_container),
    (Forbidden, "", "may not specify more than 1 handler", two_handlers),
    (Required, "Probe", "must specify a handler type", no_handler),
    (Required, "restartPolicy", "", job_restart_policy),
    (NotSupported, "restartPolicy", "", restart_policy),
    (NotSupported, "", "", choice),
    (Required, "spec.ports", "", service_ports),
    (Required, "spec.externalName", "", external_name),
    (Required, ".name", "", service_port_name),
    (Required, "]", "", secret_lacks),
    (Required, "containerPort", "", zero_port),
    (Required, "", "", missing),
    (Invalid, "", "", unwritten),
];

/// The refusal in its own words, if its rule has some.
pub(super) fn own(refusal: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let error = &refusal.error;
    let fits = |(kind, path, detail, _): &&(ErrorType, &str, &str, Tell)| {
        *kind == error.kind && error.path.ends_with(path) && error.detail.starts_with(detail)
    };
    let tellers = WORDS.iter().filter(fits);
    tellers.map(|(.., tell)| tell(refusal, cx)).find(|told| !told.is_empty()).unwrap_or_default()
}

/// What a broken name would look like when repaired: `Web_Front` → `web-front`.
fn repaired(text: &str) -> Option<String> {
    let folded = crate::texts::fold(text);
    let mut out = String::new();
    for letter in folded.chars() {
        let fits = letter.is_ascii_lowercase() || letter.is_ascii_digit() || letter == '.';
        if fits {
            out.push(letter);
        } else if !out.is_empty() && !out.ends_with('-') {
            out.push('-');
        }
    }
    let out = out.trim_matches(['-', '.']).chars().take(63).collect::<String>();
    (is_dns1123_subdomain(&out) && out != text).then_some(out)
}

/// A finding at the value, with its path.
fn at_value(code: &'static CodeText, it: &Refusal<'_>, cx: &Cx<'_>) -> Diagnostic {
    Diagnostic::error(code, it.place(cx)).arg("path", it.spot.path.as_str())
}

fn name(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let Some(text) = it.spot.node().and_then(Node::text) else { return Vec::new() };
    let of_labels =
        ["a lowercase RFC 1123 label", "must not contain dots", "must be no more than 63 "];
    let is_label = of_labels.iter().any(|start| it.error.detail.starts_with(start));
    let fits = if is_label { is_dns1123_label } else { is_dns1123_subdomain };
    let bad = at_value(&api_validation::BAD_NAME, it, cx).arg("found", text);
    vec![bad.suggest(repaired(text).filter(|better| fits(better)))]
}

fn port_name(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let Some(text) = it.spot.node().and_then(Node::text) else { return Vec::new() };
    let bad = at_value(&api_validation::BAD_PORT_NAME, it, cx).arg("found", text);
    vec![bad.suggest(repaired(text).filter(|better| is_port_name(better)))]
}

/// A bad key stands in a map of labels, or is the value of a field.
fn label_key(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let Some(node) = it.spot.node() else { return Vec::new() };
    let value = it.value();
    // Keys of annotations are looked at in lower case.
    let keys = node.entries().iter().filter(|entry| entry.key.eq_ignore_ascii_case(&value));
    let bad = |span: Span, found: &str| {
        Diagnostic::error(&api_validation::BAD_LABEL_KEY, cx.place(span))
            .arg("path", it.spot.path.as_str())
            .arg("found", found)
    };
    if node.text().is_some() {
        return vec![bad(node.span, &value)];
    }
    keys.map(|entry| bad(entry.key_span, &entry.key)).collect()
}

fn label_value(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let Some(node) = it.spot.node() else { return Vec::new() };
    let value = it.value();
    let entries = node.entries().iter();
    let bad = entries.filter(|entry| entry.value.text() == Some(&value)).map(|entry| {
        Diagnostic::error(&api_validation::BAD_LABEL_VALUE, cx.place(entry.value.span))
            .arg("path", format!("{}.{}", it.spot.path, entry.key))
            .arg("found", value.as_str())
    });
    bad.collect()
}

fn data_key(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let key = it.value();
    let fields = ["data", "binaryData", "stringData"].into_iter();
    let entries = fields.filter_map(|field| Some((field, it.root.get(field)?.entry(&key)?)));
    let bad = entries.map(|(field, entry)| {
        Diagnostic::error(&api_validation::BAD_DATA_KEY, cx.place(entry.key_span))
            .arg("path", field)
            .arg("found", key.as_str())
    });
    bad.collect()
}

fn stuck(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let other = it.spot.above(1).get("maxSurge");
    let stuck = Diagnostic::error(&api_validation::ROLLING_UPDATE_STUCK, it.place(cx));
    other
        .map(|other| stuck.also(cx.place(other.span), SecondaryLabel::OtherHere))
        .into_iter()
        .collect()
}

fn two_bounds(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let spec = it.spot.above(0);
    let both = spec.entry("minAvailable").zip(spec.entry("maxUnavailable"));
    let bad = |(one, other): (&Entry, &Entry)| {
        Diagnostic::error(&api_validation::BUDGET_WITH_BOTH, cx.place(other.key_span))
            .also(cx.place(one.key_span), SecondaryLabel::FirstHere)
    };
    both.map(bad).into_iter().collect()
}

fn percent(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let is_form = it.error.detail.starts_with("a valid percent")
        || it.error.detail.starts_with("must be greater than or equal to 0");
    let found = it.found(cx);
    let bad = at_value(&api_validation::BAD_PERCENT, it, cx).arg("found", found);
    if is_form { vec![bad] } else { Vec::new() }
}

fn min_over_max(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let spec = it.spot.above(1);
    let (Some(min), Some(max)) = (spec.get("minReplicas"), spec.get("maxReplicas")) else {
        return Vec::new();
    };
    let number = |node: &Node| node.int().unwrap_or(0).to_string();
    let bad = Diagnostic::error(&api_validation::MIN_OVER_MAX, cx.place(min.span))
        .arg("min", number(min))
        .arg("max", number(max));
    vec![bad.also(cx.place(max.span), SecondaryLabel::LimitHere)]
}

/// The API server calls a version that is not there an empty one.
fn target_version(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    if it.spot.node().is_some() || it.spot.is_far() {
        return Vec::new();
    }
    let missing = Diagnostic::error(&schema_mismatch::MISSING_FIELD, cx.place(it.spot.head()));
    vec![missing.arg("owner", "spec.scaleTargetRef").arg("field", "apiVersion")]
}

/// `must be less than or equal to cpu limit of 1500m`
fn request_over_limit(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let said = it.error.detail.strip_prefix("must be less than or equal to ");
    let Some((resource, most)) = said.and_then(|said| said.split_once(" limit of ")) else {
        return Vec::new();
    };
    let resources = it.spot.above(1);
    let (request, limit) =
        (resources.at(&["requests", resource]), resources.at(&["limits", resource]));
    let (Some(request), Some(limit)) = (request, limit) else { return Vec::new() };
    let over = Diagnostic::error(&api_validation::REQUEST_OVER_LIMIT, cx.place(request.span))
        .arg("path", format!("{}.{resource}", it.spot.path))
        .arg("request", it.value())
        .arg("limit", most);
    vec![over.also(cx.place(limit.span), SecondaryLabel::LimitHere)]
}

fn host_port(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let own = it.spot.above(1).get("containerPort");
    let bad = Diagnostic::error(&api_validation::HOST_PORT_DIFFERS, it.place(cx));
    own.map(|own| bad.also(cx.place(own.span), SecondaryLabel::OtherHere)).into_iter().collect()
}

fn power(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let context = it.spot.above(0);
    let both = context.get("allowPrivilegeEscalation").zip(context.get("privileged"));
    let bad = |(escalation, privileged): (&Node, &Node)| {
        Diagnostic::error(&api_validation::PRIVILEGED_ESCALATES, cx.place(escalation.span))
            .also(cx.place(privileged.span), SecondaryLabel::OtherHere)
    };
    both.map(bad).into_iter().collect()
}

/// Each label that the selector wants and the template lacks.
fn selector_mismatch(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let Some(spec) = it.root.get("spec") else { return Vec::new() };
    let wanted = spec.at(&["selector", "matchLabels"]).or(spec.get("selector"));
    let labels = spec.at(&["template", "metadata", "labels"]);
    let there = labels.map(Node::entries).unwrap_or_default();
    let template = spec.entry("template").map_or(spec.span, |entry| entry.key_span);
    let mismatch = |entry: &Entry| {
        let hit = there.iter().find(|label| label.key == entry.key);
        let want = entry.value.text()?;
        if hit.and_then(|label| label.value.text()) == Some(want) {
            return None;
        }
        let place = hit.map(|label| label.value.span).or(labels.map(|node| node.span));
        let place = first_line(cx, place.unwrap_or(template));
        let bad = Diagnostic::error(&api_validation::SELECTOR_MISMATCH, cx.place(entry.value.span))
            .arg("label", format!("{}={want}", entry.key));
        Some(bad.also(cx.place(place), SecondaryLabel::LabelsHere))
    };
    wanted.map(Node::entries).unwrap_or_default().iter().filter_map(mismatch).collect()
}

/// The first line of a longer text, so that a caret does not run over a whole document.
fn first_line(cx: &Cx<'_>, mut span: Span) -> Span {
    let text = cx.file.slice(span);
    span.end = span.start + text.find('\n').unwrap_or(text.len());
    span
}

fn empty_selector(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let key = it.spot.key().filter(|entry| !entry.value.entries().is_empty());
    let empty = |entry: &Entry| {
        Diagnostic::error(&api_validation::EMPTY_SELECTOR, cx.place(entry.key_span))
            .arg("path", it.spot.path.as_str())
    };
    key.map(empty).into_iter().collect()
}

fn schedule(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    vec![at_value(&api_validation::BAD_SCHEDULE, it, cx).arg("found", it.found(cx))]
}

/// `must be between 1 and 65535, inclusive`, `must be greater than 0`
fn range(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let most = i32::MAX.to_string();
    let said = it.error.detail.trim_start_matches("must be ").trim_end_matches(", inclusive");
    let number = |text: &str| text.parse::<i64>().is_ok().then(|| text.to_owned());
    let bounds = match said {
        "greater than 0" | "greater than zero" => Some(("1".to_owned(), most)),
        "greater than or equal to 0" | "greater than or equal to zero" => {
            Some(("0".to_owned(), most))
        }
        "in the range 1-100" => Some(("1".to_owned(), "100".to_owned())),
        said => match said.strip_prefix("less than or equal to ") {
            Some(most) => {
                let least = if it.error.path.ends_with("periodSeconds") { "1" } else { "0" };
                number(most).map(|most| (least.to_owned(), most))
            }
            None => said
                .strip_prefix("between ")
                .and_then(|said| said.split_once(" and "))
                .and_then(|(least, most)| number(least).zip(number(most))),
        },
    };
    let Some((least, most)) = bounds.filter(|_| it.spot.node().is_some()) else {
        return Vec::new();
    };
    let bad = at_value(&schema_mismatch::OUT_OF_RANGE, it, cx).arg("min", least).arg("max", most);
    vec![bad.arg("found", it.found(cx))]
}

/// The second and later ones of a name; the containers of a pod share their names with those that
/// run before them.
fn twin(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let Some((list, _)) = it.error.path.rsplit_once('[') else { return Vec::new() };
    let (owner, field) = list.rsplit_once('.').unwrap_or(("", list));
    let (code, fields): (&CodeText, &[&str]) = match field {
        "containers" | "initContainers" => {
            (&api_validation::DUPLICATE_CONTAINER, &["containers", "initContainers"])
        }
        "volumes" => (&api_validation::DUPLICATE_VOLUME, &["volumes"]),
        "ports" => (&api_validation::DUPLICATE_PORT_NAME, &["ports"]),
        _ => return Vec::new(),
    };
    let owner = Spot::find(it.root, owner);
    let lists = fields.iter().filter_map(|field| owner.node()?.get(field));
    let names = lists.flat_map(Node::items).filter_map(|item| item.get("name"));
    let value = it.value();
    let mut same: Vec<Span> =
        names.filter(|name| name.text() == Some(&value)).map(|name| name.span).collect();
    same.sort_unstable_by_key(|span| span.start);
    let Some((first, others)) = same.split_first() else { return Vec::new() };
    let again = |span: &Span| {
        let again = Diagnostic::error(code, cx.place(*span)).arg("name", value.as_str());
        again.also(cx.place(*first), SecondaryLabel::FirstHere)
    };
    others.iter().map(again).collect()
}

fn volume(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let place = it.error.path.rfind(".initContainers[").or(it.error.path.rfind(".containers["));
    let Some(spec) = place.and_then(|end| it.error.path.get(..end)) else { return Vec::new() };
    let spec = Spot::find(it.root, spec);
    let volumes = spec.node().and_then(|spec| spec.get("volumes"));
    let volumes = volumes.map(Node::items).unwrap_or_default();
    let known: Vec<&str> = volumes.iter().filter_map(|node| node.get("name")?.text()).collect();
    let value = it.value();
    let bad = Diagnostic::error(&api_validation::UNKNOWN_VOLUME, it.place(cx));
    vec![bad.arg("name", value.as_str()).suggest(nearest(&value, known))]
}

fn init_container(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let bad = |entry: &Entry| {
        Diagnostic::error(&api_validation::INIT_CONTAINER_FIELD_FORBIDDEN, cx.place(entry.key_span))
            .arg("field", entry.key.as_str())
    };
    it.spot.key().map(bad).into_iter().collect()
}

fn no_handler(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let Some(probe) = it.spot.node() else { return Vec::new() };
    let bad = Diagnostic::error(&api_validation::PROBE_WITHOUT_HANDLER, cx.place(head(probe)));
    vec![bad.arg("path", it.spot.path.as_str())]
}

fn two_handlers(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let handlers = ["exec", "httpGet", "tcpSocket", "grpc"];
    let entries = it.spot.above(1).entries().iter();
    let mut there = entries.filter(|entry| handlers.contains(&entry.key.as_str()));
    let (Some(first), Some(second)) = (there.next(), there.next()) else { return Vec::new() };
    let path = it.spot.path.rsplit_once('.').map_or("", |(probe, _)| probe);
    let place = cx.place(second.key_span);
    let bad = Diagnostic::error(&api_validation::PROBE_WITH_TWO_HANDLERS, place).arg("path", path);
    vec![bad.also(cx.place(first.key_span), SecondaryLabel::FirstHere)]
}

/// Where the policy of a pod's spec stands, or should stand.
fn policy_place(it: &Refusal<'_>) -> Span {
    it.spot.node().map_or_else(|| head(it.spot.above(1)), |node| node.span)
}

fn job_restart_policy(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    vec![Diagnostic::error(&api_validation::JOB_RESTART_POLICY, cx.place(policy_place(it)))]
}

fn restart_policy(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let bad = Diagnostic::error(&api_validation::RESTART_POLICY, cx.place(policy_place(it)));
    vec![bad.arg("kind", it.kind).arg("found", it.value())]
}

fn service_ports(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let Some(spec) = it.root.get("spec").filter(|_| it.kind == "Service") else {
        return Vec::new();
    };
    vec![Diagnostic::error(&api_validation::SERVICE_WITHOUT_PORTS, cx.place(head(spec)))]
}

fn external_name(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let kind = it.root.at(&["spec", "type"]);
    let bad = |kind: &Node| {
        Diagnostic::error(&api_validation::EXTERNAL_NAME_MISSING, cx.place(kind.span))
    };
    kind.map(bad).into_iter().collect()
}

fn service_port_name(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let is_port = it.kind == "Service" && it.error.path.starts_with("spec.ports[");
    let port = it.spot.above(1);
    let bad = Diagnostic::error(&api_validation::PORT_NEEDS_NAME, cx.place(head(port)));
    if is_port { vec![bad] } else { Vec::new() }
}

/// `data[tls.key]`
fn secret_lacks(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let key = it.error.path.strip_prefix("data[").and_then(|key| key.strip_suffix(']'));
    let (Some(key), Some(kind)) = (key, it.root.get("type")) else { return Vec::new() };
    let bad = Diagnostic::error(&api_validation::SECRET_KEY_MISSING, cx.place(kind.span));
    vec![bad.arg("kind", kind.text().unwrap_or_default()).arg("key", key)]
}

/// A word that is none of those that there are; an empty one that nobody wrote is missing.
fn choice(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    if it.spot.node().is_some() { vec![it.plain(cx)] } else { unwritten(it, cx) }
}

/// The server takes what is missing for zero or for an empty text, and refuses that.
fn unwritten(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let is_zero = ["0", "\"\""].contains(&it.error.value.as_str());
    let is_missing = is_zero && it.spot.node().is_none() && !it.spot.is_far();
    if is_missing { missing(it, cx) } else { Vec::new() }
}

/// The type of a workload takes a selector that is not written for an empty one.
fn no_selector(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    if it.spot.node().is_none() { missing(it, cx) } else { Vec::new() }
}

/// Upstream takes the port 0 for one that is not written.
fn zero_port(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    if it.spot.node().and_then(Node::int) != Some(0) {
        return Vec::new();
    }
    let bad = at_value(&schema_mismatch::OUT_OF_RANGE, it, cx).arg("min", "1");
    vec![bad.arg("max", u16::MAX.to_string()).arg("found", "0")]
}

/// What is missing, unless that is only so because of a slip that was told: a value of another shape where
/// its struct should be, or a key that is nearly right.
fn missing(it: &Refusal<'_>, cx: &Cx<'_>) -> Vec<Diagnostic> {
    let field = it.spot.first_missing().rsplit('.').next().unwrap_or_default();
    let owner = it.spot.above(1);
    // `path` is a field of its own beside `pathType`.
    let is_near = |key: &str| key != field && key != "path" && !nearest(key, [field]).is_empty();
    let told = !matches!(owner.value, Value::Map(_))
        || cx.is_spoiled(owner)
        || owner.entries().iter().any(|entry| is_near(&entry.key));
    if told && cx.found.has_errors() { Vec::new() } else { vec![it.missing(cx)] }
}

#[cfg(test)]
mod tests {
    use super::repaired;

    #[test]
    fn a_broken_name_is_repaired_when_that_is_possible() {
        assert_eq!(repaired("Web_Front").as_deref(), Some("web-front"));
        assert_eq!(repaired("Çay Ocağı").as_deref(), Some("cay-ocagi"));
        assert_eq!(repaired("---"), None);
    }
}
