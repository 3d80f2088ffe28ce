//! Writes predicates and expectations in scenario syntax, so that a message can suggest one to paste.

use std::fmt::{Debug, Display};

use crate::kernel::Span;
use crate::scenario::expect::event_filter::EventFilter;
use crate::scenario::expect::predicate::{
    AccessCheck, FieldPredicate, PodsPredicate, Predicate, Replicas, WhoCan,
};
use crate::simulation_texts::escaping::quote_ron_string;

/// A keyword with its arguments, such as `ready("deployment/web", replicas: 3)`.
pub(crate) struct Call {
    keyword: &'static str,
    arguments: Vec<String>,
}

fn quoted(text: impl Display) -> String {
    quote_ron_string(&text.to_string())
}

impl Call {
    pub(crate) fn new(keyword: &'static str) -> Call {
        Call { keyword, arguments: Vec::new() }
    }

    fn positional(mut self, value: String) -> Call {
        self.arguments.push(value);
        self
    }

    fn text(self, value: impl Display) -> Call {
        self.positional(quoted(value))
    }

    /// Adds a named argument that is already in scenario syntax, if there is one.
    pub(crate) fn named(mut self, name: &str, value: Option<impl Display>) -> Call {
        self.arguments.extend(value.map(|value| format!("{name}: {value}")));
        self
    }

    fn named_text(self, name: &str, value: Option<impl Display>) -> Call {
        self.named(name, value.map(quoted))
    }

    /// Adds a Kubernetes constant, such as `Running`.
    fn constant(self, name: &str, value: Option<impl Debug>) -> Call {
        self.named(name, value.map(|value| format!("{value:?}")))
    }

    pub(crate) fn time(self, name: &str, value: Option<Span>) -> Call {
        self.named_text(name, value)
    }

    fn bounds(self, [min, max, exactly]: [Option<u64>; 3]) -> Call {
        self.named("at_least", min).named("at_most", max).named("exactly", exactly)
    }

    fn list(self, name: &str, items: &[String]) -> Call {
        self.named(name, (!items.is_empty()).then(|| format!("{items:?}")))
    }

    fn namespace(self, namespace: &str) -> Call {
        self.named_text("namespace", (namespace != "default").then_some(namespace))
    }

    pub(crate) fn finish(self) -> String {
        format!("{}({})", self.keyword, self.arguments.join(", "))
    }
}

/// Begins an expectation such as `settles(that: …)`.
pub(crate) fn expectation_of(keyword: &'static str, predicate: &Predicate) -> Call {
    Call::new(keyword).named("that", Some(write_predicate(predicate)))
}

pub(crate) fn write_predicate(predicate: &Predicate) -> String {
    let list = |parts: &[Predicate]| {
        format!("[{}]", parts.iter().map(write_predicate).collect::<Vec<_>>().join(", "))
    };
    let call = match predicate {
        Predicate::Ready(spec) => replicas("ready", spec),
        Predicate::Available(spec) => replicas("available", spec),
        Predicate::RolledOut(spec) => Call::new("rolled_out").text(&spec.of),
        Predicate::Exists(spec) => Call::new("exists").text(&spec.of),
        Predicate::Encrypted(spec) => Call::new("encrypted").text(&spec.of),
        Predicate::Pods(spec) => pods(spec),
        Predicate::Condition(spec) => Call::new("condition")
            .text(&spec.of)
            .text(&spec.kind)
            .positional(format!("{:?}", spec.is))
            .named_text("reason", spec.reason.as_ref()),
        Predicate::Endpoints(spec) => {
            let bounds = [spec.at_least, spec.at_most, spec.exactly];
            Call::new("endpoints").text(&spec.service).bounds(bounds)
        }
        Predicate::Leader(spec) => Call::new("leader")
            .positional(spec.of.keyword().to_owned())
            .named("is", spec.is.as_ref()),
        Predicate::Tainted(spec) => {
            Call::new("tainted").text(&spec.node).text(&spec.key).constant("effect", spec.effect)
        }
        Predicate::Cordoned(node) => Call::new("cordoned").text(node),
        Predicate::Event(filter) => event(filter),
        Predicate::Field(spec) => field(spec),
        Predicate::Can(spec) => can(spec),
        Predicate::WhoCan(spec) => who_can(spec),
        Predicate::Data(spec) => Call::new("data")
            .text(&spec.of)
            .text(&spec.path)
            .named_text("is", spec.is.as_ref().map(|content| &content.0))
            .named_text("container", spec.container.as_ref()),
        Predicate::Audited(spec) => Call::new("audited")
            .named_text("user", spec.user.as_ref())
            .named_text("verb", spec.verb.as_ref())
            .named_text("of", spec.of.as_ref())
            .named("code", spec.code),
        Predicate::Answer(spec) => Call::new("answer")
            .text(&spec.to)
            .named_text("says", spec.says.as_ref())
            .named("failed", spec.failed),
        Predicate::Linearizable(spec) => {
            Call::new("linearizable").text(&spec.key).named_text("without", spec.without.as_ref())
        }
        Predicate::Holds(spec) => Call::new("holds").named_text("property", spec.property.as_ref()),
        Predicate::Etcd(state) => Call::new("etcd").positional(format!("{state:?}").to_lowercase()),
        Predicate::All(parts) => Call::new("all").positional(list(parts)),
        Predicate::Any(parts) => Call::new("any").positional(list(parts)),
        Predicate::Not(part) => Call::new("not").positional(write_predicate(part)),
    };
    call.finish()
}

fn replicas(keyword: &'static str, spec: &Replicas) -> Call {
    Call::new(keyword).text(&spec.of).named("replicas", spec.replicas)
}

fn pods(spec: &PodsPredicate) -> Call {
    Call::new("pods")
        .named_text("of", spec.of.as_ref())
        .constant("phase", spec.phase)
        .named("ready", spec.ready)
        .named_text("on", spec.on.as_ref())
        .bounds([spec.at_least, spec.at_most, spec.exactly])
}

fn field(spec: &FieldPredicate) -> Call {
    let call = Call::new("field").text(&spec.of).text(&spec.path);
    if let Some(expected) = &spec.is {
        return call.text(&expected.0);
    }
    call.named_text("at_least", spec.at_least.as_ref().map(|min| &min.value.0))
        .named_text("at_most", spec.at_most.as_ref().map(|max| &max.value.0))
}

fn event(filter: &EventFilter) -> Call {
    Call::new("event")
        .named_text("reason", filter.reason.as_ref())
        .named_text("about", filter.about.as_ref())
        .constant("kind", filter.kind)
        .named_text("contains", filter.contains.as_ref())
}

fn can(spec: &AccessCheck) -> Call {
    Call::new("can")
        .text(&spec.user)
        .text(&spec.verb)
        .text(&spec.resource)
        .namespace(&spec.namespace)
        .list("groups", &spec.groups)
        .named_text("name", (!spec.name.is_empty()).then_some(&spec.name))
}

fn who_can(spec: &WhoCan) -> Call {
    let call = Call::new("who_can").text(&spec.verb).text(&spec.resource);
    call.namespace(&spec.namespace).list("are", &spec.are)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::load::parse_predicate;
    use crate::simulation_texts::Lang;

    #[test]
    fn every_predicate_is_written_as_it_was_read() {
        let texts = r#"all([ready("deployment/shop/web", replicas: 3), available("pod/web-*")])
            any([rolled_out("deployment/web"), not(exists("secret/a")), encrypted("secret/*")])
            pods(of: "node/n1", phase: Running, ready: true, on: "n1", at_least: 1, at_most: 2)
            condition("job/report", "Failed", Unknown, reason: "DeadlineExceeded")
            all([endpoints("shop/web", exactly: 2), leader(controller_manager), cordoned("n1")])
            tainted("n1", "example.com/key", effect: NoExecute)
            event(reason: "Failed", about: "pod/a", kind: Warning, contains: "image \"a\\b\"\n")
            field("pod/a", "metadata.labels['a.b/c']", "çay")
            all([leader(etcd, is: 2), field("pod/a", "spec.priority", at_least: "1", at_most: "2k")])
            can("ayse", "get", "pods", namespace: "", groups: ["dev"], name: "a")
            who_can("get", "pods", namespace: "shop", are: ["user/ayse", "group/dev"])
            data("pod/a", "/tmp/a", is: "1", container: "main")
            audited(user: "ayse", verb: "get", of: "pod/a", code: 403)
            answer("kubectl get", says: "web", failed: false)
            all([linearizable("k", without: "-w"), holds(), holds(property: "no-panic"), etcd(serving)])"#;
        for text in texts.lines().map(str::trim) {
            assert_eq!(write_predicate(&parse_predicate(text, Lang::En).unwrap()), text);
        }
    }
}
