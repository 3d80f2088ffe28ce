//! The table columns of `kubectl get`.
//!
//! Each kind defines its own columns; this module has the shared helpers. The API server builds the tables
//! and kubectl only prints them, so new kinds need no changes to kubectl.
//!
//! Source: kubernetes/kubernetes:pkg/printers/internalversion/printers.go.

use serde_json::Value;

use super::labels::{LabelSelector, Labels, Operator};
use super::meta::{OwnerReference, Str, Time};
use super::object::Resource;
use super::pod::{Container, PodSpec};
use super::unsimulated_fields::RawFields;
use crate::kernel::{OrderedSet, Span, StableSort as _};

/// The placeholder for an unset field that has no default.
pub(super) const UNSET: &str = "<unset>";

/// A column of `kubectl get`.
pub struct Column<T> {
    /// The heading returned by the API server. kubectl prints it in uppercase.
    pub name: &'static str,
    /// Whether the column is shown only with `-o wide`, which corresponds to priority 1.
    pub wide: bool,
    /// Formats an object's cell at the given time.
    pub cell: fn(&T, Time) -> String,
}

/// The kind-independent part of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ColumnHeading {
    /// The heading text.
    pub name: &'static str,
    /// Whether only `-o wide` shows the column.
    pub wide: bool,
}

impl<T> Column<T> {
    /// A column that is always shown.
    pub(super) const fn new(name: &'static str, cell: fn(&T, Time) -> String) -> Self {
        Column { name, wide: false, cell }
    }

    /// Creates a column shown only with `-o wide`.
    pub(super) const fn wide(name: &'static str, cell: fn(&T, Time) -> String) -> Self {
        Column { name, wide: true, cell }
    }

    pub(super) const fn heading(&self) -> ColumnHeading {
        ColumnHeading { name: self.name, wide: self.wide }
    }
}

impl<T: Resource> Column<T> {
    pub(super) const NAME: Column<T> =
        Column::new("Name", |object, _| object.meta().name.to_string());
    pub(super) const AGE: Column<T> =
        Column::new("Age", |object, now| format_age(object.meta().creation_timestamp, now));
    pub(super) const CONTAINERS: Column<T> = Column::wide("Containers", |object, _| {
        join_container_field(object, |container| &container.name)
    });
    pub(super) const IMAGES: Column<T> = Column::wide("Images", |object, _| {
        join_container_field(object, |container| &container.image)
    });

    /// The default columns, used for kinds that do not define their own.
    const DEFAULT_COLUMNS: &'static [Column<T>] = &[Column::NAME, Column::AGE];

    const fn for_kind() -> &'static [Column<T>] {
        if T::COLUMNS.is_empty() { Self::DEFAULT_COLUMNS } else { T::COLUMNS }
    }
}

pub(super) fn column_headings<T: Resource>() -> Vec<ColumnHeading> {
    Column::for_kind().iter().map(Column::<T>::heading).collect()
}

/// Returns an object's table row.
pub(super) fn row_cells<T: Resource>(object: &T, now: Time) -> Vec<String> {
    Column::for_kind().iter().map(|column| (column.cell)(object, now)).collect()
}

fn join_container_field<T: Resource>(object: &T, field: fn(&Container) -> &Str) -> String {
    let containers = object.pod_spec().map(|(_, spec): (_, &PodSpec)| spec.containers.iter());
    let values: Vec<&str> =
        containers.into_iter().flatten().map(|container| field(container).as_str()).collect();
    values.join(",")
}

/// Returns `<none>` for an empty string.
pub(super) fn or_none(text: &str) -> String {
    if text.is_empty() { "<none>".to_owned() } else { text.to_owned() }
}

/// Returns `<unset>` for an empty string.
pub(super) fn or_unset(text: &str) -> String {
    (if text.is_empty() { UNSET } else { text }).to_owned()
}

/// Returns the load balancer addresses from the status, sorted and deduplicated.
///
/// Source: kubernetes/kubernetes:pkg/printers/internalversion/printers.go `loadBalancerStatusStringer`. The
/// API server never truncates the list.
pub(super) fn load_balancer_addresses(rest: &RawFields) -> Vec<&str> {
    fn ip_or_hostname(entry: &Value) -> Option<&str> {
        let text = |field| entry.get(field)?.as_str().filter(|text| !text.is_empty());
        text("ip").or_else(|| text("hostname"))
    }
    let ingress = rest.at("/status/loadBalancer/ingress").and_then(Value::as_array);
    let items: OrderedSet<&str> =
        ingress.into_iter().flatten().filter_map(ip_or_hostname).collect();
    items.into_iter().collect()
}

/// Joins the first three items and appends the number of remaining ones.
pub(super) fn format_first_three(items: impl Iterator<Item = String>) -> String {
    const MAX_SHOWN: usize = 3;
    let items: Vec<String> = items.collect();
    match items.len() {
        0 => UNSET.to_owned(),
        count if count <= MAX_SHOWN => items.join(","),
        count => format!("{} + {} more...", items[..MAX_SHOWN].join(","), count - MAX_SHOWN),
    }
}

/// Formats access modes like `RWO,ROX`, in a fixed order.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/helper/helpers.go `GetAccessModesAsString`.
pub(super) fn format_access_modes(modes: &[Str]) -> String {
    let short = [
        ("ReadWriteOnce", "RWO"),
        ("ReadOnlyMany", "ROX"),
        ("ReadWriteMany", "RWX"),
        ("ReadWriteOncePod", "RWOP"),
    ];
    let present = short.iter().filter(|(mode, _)| modes.iter().any(|name| name == mode));
    present.map(|(_, short)| *short).collect::<Vec<_>>().join(",")
}

/// Formats an owner like `statefulset.apps/web`.
pub(super) fn format_owner(owner: &OwnerReference) -> String {
    let (kind, group) = (owner.kind.name().to_ascii_lowercase(), owner.kind.group());
    let dot = if group.is_empty() { "" } else { "." };
    format!("{kind}{dot}{group}/{}", owner.name)
}

/// Formats the time elapsed since `time`. Tolerates less than two seconds of clock skew.
pub(super) fn format_age(time: Option<Time>, now: Time) -> String {
    const MAX_CLOCK_SKEW: Span = Span::secs(2);
    match time {
        None => "<unknown>".to_owned(),
        Some(Time(time)) if time.since(now.0) >= MAX_CLOCK_SKEW => "<invalid>".to_owned(),
        Some(Time(time)) => human_duration(now.0.since(time)),
    }
}

/// Formats labels like `app=web,tier=front`.
pub(super) fn format_labels(labels: &Labels) -> String {
    let pairs: Vec<String> = labels.iter().map(|(key, value)| format!("{key}={value}")).collect();
    or_none(&pairs.join(","))
}

/// Formats a selector like kubectl, sorted by key: `app=web,!old,tier in (a,b)`.
///
/// Source: kubernetes/apimachinery:pkg/labels/selector.go `String`.
pub fn selector(selector: &LabelSelector) -> String {
    let equal = selector.match_labels.iter().map(|(key, value)| (key, format!("{key}={value}")));
    let expressions = selector.match_expressions.iter().map(|expr| {
        let key = &expr.key;
        let mut values = expr.values.clone();
        values.stable_sort();
        let values = values.join(",");
        let text = match expr.operator {
            Operator::In => format!("{key} in ({values})"),
            Operator::NotIn => format!("{key} notin ({values})"),
            Operator::Exists => key.to_string(),
            Operator::DoesNotExist => format!("!{key}"),
            Operator::Gt => format!("{key}>{values}"),
            Operator::Lt => format!("{key}<{values}"),
        };
        (key, text)
    });
    let mut items: Vec<(&Str, String)> = equal.chain(expressions).collect();
    items.stable_sort_by_key(|(key, _)| *key);
    or_none(&items.into_iter().map(|(_, text)| text).collect::<Vec<_>>().join(","))
}

/// Formats a duration like kubectl's AGE column, with at most two units.
///
/// Source: kubernetes/apimachinery:pkg/util/duration/duration.go, `HumanDuration`.
pub fn human_duration(span: Span) -> String {
    human_seconds(span.as_secs())
}

/// Like [`human_duration`], but takes a number of seconds, for ages that may not fit in a [`Span`].
pub fn human_seconds(seconds: u64) -> String {
    let (minutes, hours) = (seconds / 60, seconds / 3600);
    let (days, years) = (hours / 24, hours / 24 / 365);
    let two_units = |large: u64, unit: &str, small: u64, subunit: &str| {
        if small == 0 { format!("{large}{unit}") } else { format!("{large}{unit}{small}{subunit}") }
    };
    match () {
        () if seconds < 120 => format!("{seconds}s"),
        () if minutes < 10 => two_units(minutes, "m", seconds % 60, "s"),
        () if minutes < 180 => format!("{minutes}m"),
        () if hours < 8 => two_units(hours, "h", minutes % 60, "m"),
        () if hours < 48 => format!("{hours}h"),
        () if days < 8 => two_units(days, "d", hours % 24, "h"),
        () if years < 2 => format!("{days}d"),
        () if years < 8 => two_units(years, "y", days % 365, "d"),
        () => format!("{years}y"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use crate::kernel::SimTime;
    use serde_json::json;

    #[test]
    fn ages_use_at_most_two_units() {
        for (seconds, text) in [
            (0, "0s"),
            (119, "119s"),
            (121, "2m1s"),
            (600, "10m"),
            (3 * 3600 + 60, "3h1m"),
            (9 * 3600 + 60, "9h"),
            (50 * 3600, "2d2h"),
            (30 * 86_400, "30d"),
            (800 * 86_400, "2y70d"),
        ] {
            assert_eq!(human_duration(Span::secs(seconds)), text);
        }
    }

    #[test]
    fn every_kind_has_a_name_column_and_one_cell_per_heading() {
        let now = Time(SimTime::from_secs(90));
        for kind in Kind::ALL {
            let headings = kind.columns();
            assert!(headings.iter().any(|heading| heading.name == "Name"), "{kind}");
            let json =
                json!({"metadata": {"name": "x", "creationTimestamp": "2026-01-01T00:00:00Z"}});
            let object = Object::from_json(kind, json).expect("an object");
            assert_eq!(object.cells(now).len(), headings.len(), "{kind}");
            assert!(object.cells(now).contains(&"x".to_owned()), "{kind}");
        }
    }

    #[test]
    fn rows_match_kubectl_output() {
        let row = |kind: Kind, json: serde_json::Value| {
            let object = Object::from_json(kind, json).expect("an object");
            let headings = kind.columns().into_iter();
            let cells = headings.zip(object.cells(Time(SimTime::from_secs(90))));
            let visible = cells.filter(|(heading, _)| !heading.wide).map(|(_, cell)| cell);
            visible.collect::<Vec<_>>().join(" | ")
        };
        let meta = json!({"name": "web", "creationTimestamp": "2026-01-01T00:00:00Z"});
        let waiting = json!({"name": "c", "state": {"waiting": {"reason": "CrashLoopBackOff"}},
            "restartCount": 3, "lastState": {"terminated": {"exitCode": 1, "reason": "Error",
            "startedAt": "2026-01-01T00:00:10Z", "finishedAt": "2026-01-01T00:00:30Z"}}});
        let pod = json!({"metadata": meta, "spec": {"containers": [{"name": "c"}, {"name": "d"}]},
            "status": {"phase": "Running", "containerStatuses": [waiting,
                {"name": "d", "ready": true, "state": {"running": {}}}]}});
        assert_eq!(row(Kind::Pod, pod), "web | 1/2 | CrashLoopBackOff | 3 (60s ago) | 90s");
        let service = json!({"metadata": meta, "spec": {"type": "NodePort", "clusterIP": "10.96.0.9",
            "ports": [{"port": 80, "nodePort": 30080, "protocol": "TCP"}]}});
        assert_eq!(
            row(Kind::Service, service),
            "web | NodePort | 10.96.0.9 | <none> | 80:30080/TCP | 90s"
        );
        let job = json!({"metadata": meta, "spec": {"completions": 3},
            "status": {"succeeded": 1, "startTime": "2026-01-01T00:00:30Z"}});
        assert_eq!(row(Kind::Job, job), "web | Running | 1/3 | 60s | 90s");
    }
}
