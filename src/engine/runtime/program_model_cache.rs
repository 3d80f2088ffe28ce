//! Caches the program models of containers whose behavior depends only on their pod's spec.
//!
//! Before a container starts, its image and its command are held against everything that is known of
//! programs. Replicas have the same answer, unless it turned on a Service or on the pod's own name.

use std::cell::Cell;
use std::sync::Arc;

use crate::api::{Pod, PodSpec, Str};
use crate::kernel::Shared;
use crate::wire::cri::ContainerIndex;
use crate::wire::node_machine_messages::AppModel;

use crate::programs::shell::Behavior;

/// How the program of a container behaves, and what its command says of it.
pub(super) type Program = (Arc<AppModel>, Option<Box<Behavior>>);

/// A container of a pod, and whether its machine knows of any Service yet.
pub(super) type Start<'p> = (&'p Pod, ContainerIndex, bool);

/// So many containers are remembered on a machine.
const KEPT_MAX: usize = 4;

/// The last ones that were started, the oldest first. Forgetting them costs time, and nothing else.
#[derive(Clone, Debug, Default)]
pub(super) struct PlainPrograms(Vec<Kept>);

#[derive(Clone, Debug)]
struct Kept {
    spec: Shared<PodSpec>,
    index: ContainerIndex,
    knows_services: bool,
    /// The Services that the program would have minded, had they been there.
    missing: Vec<Str>,
    program: Program,
}

/// What was asked about Services while a program was worked out.
#[derive(Default)]
pub(super) struct Questions {
    missing: Cell<Vec<Str>>,
    has_answers: Cell<bool>,
}

impl Questions {
    /// No Service of this name stands in the container's environment.
    pub(super) fn is_missing(&self, name: &str) {
        let mut missing = self.missing.take();
        missing.push(name.into());
        self.missing.set(missing);
    }

    /// Something else was learned of a Service.
    pub(super) fn is_answered(&self) {
        self.has_answers.set(true);
    }
}

impl PlainPrograms {
    /// The program of a container, if one like it was started before, and `is_there` denies each Service
    /// that was missing then.
    pub(super) fn of(
        &self,
        (pod, index, knows_services): Start<'_>,
        is_there: impl Fn(&str) -> bool,
    ) -> Option<&Program> {
        let is_like = |kept: &&Kept| {
            (kept.index, kept.knows_services) == (index, knows_services) && kept.spec == pod.spec
        };
        let kept = self.0.iter().rev().find(is_like)?;
        kept.missing.iter().all(|name| !is_there(name)).then_some(&kept.program)
    }

    /// Remembers the program of a container, unless it could tell one replica from another: by a Service,
    /// by a command or a script that reads the host's name, or by a variable.
    pub(super) fn keep(
        &mut self,
        (pod, index, knows_services): Start<'_>,
        questions: Questions,
        program: &Program,
    ) {
        let Some(own) = index.of(&pod.spec).filter(|_| !questions.has_answers.get()) else {
            return;
        };
        let is_bare = own.command.is_empty() && own.args.is_empty() && own.volume_mounts.is_empty();
        if !is_bare || own.env.iter().any(|variable| variable.value_from.is_some()) {
            return;
        }
        if self.0.len() == KEPT_MAX {
            self.0.remove(0);
        }
        let (spec, missing) = (pod.spec.clone(), questions.missing.into_inner());
        self.0.push(Kept { spec, index, knows_services, missing, program: program.clone() });
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    const FIRST: ContainerIndex = ContainerIndex(0);

    fn pod(container: &Value) -> Pod {
        serde_json::from_value(json!({"spec": {"containers": [container]}})).expect("a pod")
    }

    fn after(pod: &Pod, questions: Questions) -> PlainPrograms {
        let mut programs = PlainPrograms::default();
        let program = (crate::runtime::AppModels::default().server, None);
        programs.keep((pod, FIRST, true), questions, &program);
        programs
    }

    #[test]
    fn only_a_container_that_is_the_same_in_everything_is_remembered() {
        let web = pod(&json!({"name": "c", "image": "shop/web:v1"}));
        let programs = after(&web, Questions::default());
        let knows = |start: Start<'_>| programs.of(start, |_| false).is_some();
        assert!(knows((&web.clone(), FIRST, true)));
        assert!(!knows((&web, FIRST, false)) && !knows((&web, ContainerIndex(1), true)));
        assert!(!knows((&pod(&json!({"name": "c", "image": "shop/web:v2"})), FIRST, true)));

        let own = json!({"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}});
        for told in [json!({"name": "c", "env": [own]}), json!({"name": "c", "args": ["hostname"]})]
        {
            let told = pod(&told);
            let programs = after(&told, Questions::default());
            assert!(programs.of((&told, FIRST, true), |_| false).is_none(), "replicas have names");
        }
    }

    #[test]
    fn a_service_that_comes_or_was_there_makes_it_another_program() {
        let web = pod(&json!({"name": "c", "image": "shop/web:v1"}));
        let questions = Questions::default();
        questions.is_missing("flower");
        let programs = after(&web, questions);
        assert!(programs.of((&web, FIRST, true), |name| name == "db").is_some());
        assert!(programs.of((&web, FIRST, true), |name| name == "flower").is_none());

        let questions = Questions::default();
        questions.is_answered();
        assert!(after(&web, questions).of((&web, FIRST, true), |_| false).is_none());
    }
}
