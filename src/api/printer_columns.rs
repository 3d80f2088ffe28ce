//! The columns in which `kubectl get` lists objects.
//!
//! Each kind's own file has its list; here stands what lists have in common. The API server makes
//! these tables and kubectl only prints them, so that new kinds need no new kubectl.
//!
//! Source: kubernetes/kubernetes:pkg/printers/internalversion/printers.go.

use serde_json::Value;

use super::labels::{LabelSelector, Labels, Operator};
use super::meta::{OwnerReference, Str, Time};
use super::object::Resource;
use super::pod::{Container, PodSpec};
use super::unsimulated_fields::Rest;
use crate::kernel::{OrderedSet, Span};

/// What stands for a field that nobody wrote and nobody fills in.
pub(super) const UNSET: &str = "<unset>";

/// One column of a kind.
pub struct Column<T> {
    /// The heading, as the API server spells it; kubectl shows it in capitals.
    pub name: &'static str,
    /// Whether only `-o wide` shows it (priority 1).
    pub wide: bool,
    /// What stands in an object's row at a moment.
    pub cell: fn(&T, Time) -> String,
}

/// What a column is called, whatever the kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Heading {
    /// As in `Column`.
    pub name: &'static str,
    /// As in `Column`.
    pub wide: bool,
}

impl<T> Column<T> {
    /// A column that is always shown.
    pub(super) const fn new(name: &'static str, cell: fn(&T, Time) -> String) -> Self {
        Column { name, wide: false, cell }
    }

    /// A column of `-o wide`.
    pub(super) const fn wide(name: &'static str, cell: fn(&T, Time) -> String) -> Self {
        Column { name, wide: true, cell }
    }

    /// What it is called.
    pub(super) const fn heading(&self) -> Heading {
        Heading { name: self.name, wide: self.wide }
    }
}

impl<T: Resource> Column<T> {
    /// The object's name.
    pub(super) const NAME: Column<T> = Column::new("Name", |it, _| it.meta().name.to_string());
    /// How long it has been there.
    pub(super) const AGE: Column<T> =
        Column::new("Age", |it, now| since(it.meta().creation_timestamp, now));
    /// The names of the containers in its template.
    pub(super) const CONTAINERS: Column<T> =
        Column::wide("Containers", |it, _| of_containers(it, |container| &container.name));
    /// The images of the containers in its template.
    pub(super) const IMAGES: Column<T> =
        Column::wide("Images", |it, _| of_containers(it, |container| &container.image));

    /// What is known of every kind.
    const PLAIN: &'static [Column<T>] = &[Column::NAME, Column::AGE];

    /// The columns of a kind.
    const fn of_kind() -> &'static [Column<T>] {
        if T::COLUMNS.is_empty() { Self::PLAIN } else { T::COLUMNS }
    }
}

/// The headings of a kind.
pub(super) fn headings<T: Resource>() -> Vec<Heading> {
    Column::of_kind().iter().map(Column::<T>::heading).collect()
}

/// An object's row.
pub(super) fn cells<T: Resource>(object: &T, now: Time) -> Vec<String> {
    Column::of_kind().iter().map(|column| (column.cell)(object, now)).collect()
}

fn of_containers<T: Resource>(it: &T, word: fn(&Container) -> &Str) -> String {
    let containers = it.pod_spec().map(|(_, spec): (_, &PodSpec)| spec.containers.iter());
    let words: Vec<&str> = containers.into_iter().flatten().map(|one| word(one).as_str()).collect();
    words.join(",")
}

/// A text, or what kubectl shows for none.
pub(super) fn or_none(text: &str) -> String {
    if text.is_empty() { "<none>".to_owned() } else { text.to_owned() }
}

/// A text, or what stands for a field that nobody wrote and nobody fills in.
pub(super) fn or_unset(text: &str) -> String {
    (if text.is_empty() { UNSET } else { text }).to_owned()
}

/// The addresses outside that a cloud gave an object, each once and in their order.
///
/// Source: kubernetes/kubernetes:pkg/printers/internalversion/printers.go
/// `loadBalancerStatusStringer`; the API server asks for the whole list always.
pub(super) fn balancers(rest: &Rest) -> Vec<&str> {
    fn address(own: &Value) -> Option<&str> {
        let word = |field| own.get(field)?.as_str().filter(|word| !word.is_empty());
        word("ip").or_else(|| word("hostname"))
    }
    let given = rest.at("/status/loadBalancer/ingress").and_then(Value::as_array);
    let all: OrderedSet<&str> = given.into_iter().flatten().filter_map(address).collect();
    all.into_iter().collect()
}

/// The first three of a list, and how many more there are.
pub(super) fn some(all: impl Iterator<Item = String>) -> String {
    const SHOWN: usize = 3;
    let all: Vec<String> = all.collect();
    match all.len() {
        0 => UNSET.to_owned(),
        count if count <= SHOWN => all.join(","),
        count => format!("{} + {} more...", all[..SHOWN].join(","), count - SHOWN),
    }
}

/// How a volume may be mounted: `RWO,ROX`, always in this order.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/helper/helpers.go `GetAccessModesAsString`.
pub(super) fn access(modes: &[Str]) -> String {
    let short = [
        ("ReadWriteOnce", "RWO"),
        ("ReadOnlyMany", "ROX"),
        ("ReadWriteMany", "RWX"),
        ("ReadWriteOncePod", "RWOP"),
    ];
    let stated = short.iter().filter(|(mode, _)| modes.iter().any(|own| own == mode));
    stated.map(|(_, short)| *short).collect::<Vec<_>>().join(",")
}

/// An owner as kubectl names it: `statefulset.apps/web`.
pub(super) fn owner(owner: &OwnerReference) -> String {
    let (kind, group) = (owner.kind.name().to_ascii_lowercase(), owner.kind.group());
    let point = if group.is_empty() { "" } else { "." };
    format!("{kind}{point}{group}/{}", owner.name)
}

/// How long ago that was. Two clocks may differ by less than two seconds; what lies farther ahead
/// cannot be.
pub(super) fn since(moment: Option<Time>, now: Time) -> String {
    const AHEAD: Span = Span::secs(2);
    match moment {
        None => "<unknown>".to_owned(),
        Some(Time(moment)) if moment.since(now.0) >= AHEAD => "<invalid>".to_owned(),
        Some(Time(moment)) => human(now.0.since(moment)),
    }
}

/// Labels as a selector: `app=web,tier=front`.
pub(super) fn labels(labels: &Labels) -> String {
    let pairs: Vec<String> = labels.iter().map(|(key, value)| format!("{key}={value}")).collect();
    or_none(&pairs.join(","))
}

/// A selector as kubectl writes it, by key: `app=web,!old,tier in (a,b)`.
///
/// Source: kubernetes/apimachinery:pkg/labels/selector.go `String`.
pub fn selector(selector: &LabelSelector) -> String {
    let equal = selector.match_labels.iter().map(|(key, value)| (key, format!("{key}={value}")));
    let wanted = selector.match_expressions.iter().map(|wanted| {
        let key = &wanted.key;
        let mut values = wanted.values.clone();
        values.sort();
        let values = values.join(",");
        let text = match wanted.operator {
            Operator::In => format!("{key} in ({values})"),
            Operator::NotIn => format!("{key} notin ({values})"),
            Operator::Exists => key.to_string(),
            Operator::DoesNotExist => format!("!{key}"),
            Operator::Gt => format!("{key}>{values}"),
            Operator::Lt => format!("{key}<{values}"),
        };
        (key, text)
    });
    let mut all: Vec<(&Str, String)> = equal.chain(wanted).collect();
    all.sort_by_key(|(key, _)| *key);
    or_none(&all.into_iter().map(|(_, text)| text).collect::<Vec<_>>().join(","))
}

/// A span as kubectl shows ages: two units at most, and fewer the longer it is.
///
/// Source: kubernetes/apimachinery:pkg/util/duration/duration.go, `HumanDuration`.
#[must_use]
pub fn human(span: Span) -> String {
    human_seconds(span.as_secs())
}

/// [`human`] for ages that may be too long for a [`Span`].
#[doc(hidden)]
pub fn human_seconds(seconds: u64) -> String {
    let (minutes, hours) = (seconds / 60, seconds / 3600);
    let (days, years) = (hours / 24, hours / 24 / 365);
    let two = |large: u64, one: &str, small: u64, other: &str| {
        if small == 0 { format!("{large}{one}") } else { format!("{large}{one}{small}{other}") }
    };
    match () {
        () if seconds < 120 => format!("{seconds}s"),
        () if minutes < 10 => two(minutes, "m", seconds % 60, "s"),
        () if minutes < 180 => format!("{minutes}m"),
        () if hours < 8 => two(hours, "h", minutes % 60, "m"),
        () if hours < 48 => format!("{hours}h"),
        () if days < 8 => two(days, "d", hours % 24, "h"),
        () if years < 2 => format!("{days}d"),
        () if years < 8 => two(years, "y", days % 365, "d"),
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
    fn ages_are_short() {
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
            assert_eq!(human(Span::secs(seconds)), text);
        }
    }

    #[test]
    fn every_kind_has_a_name_and_its_rows_fit_its_headings() {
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
    fn a_row_reads_as_kubectl_prints_it() {
        let row = |kind: Kind, json: serde_json::Value| {
            let object = Object::from_json(kind, json).expect("an object");
            let headings = kind.columns().into_iter();
            let cells = headings.zip(object.cells(Time(SimTime::from_secs(90))));
            let shown = cells.filter(|(heading, _)| !heading.wide).map(|(_, cell)| cell);
            shown.collect::<Vec<_>>().join(" | ")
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
