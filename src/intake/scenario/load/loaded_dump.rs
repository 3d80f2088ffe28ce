//! A cluster dump that is read once, for many scenarios that start from it.

use super::{Loaded, Loading, Overrides};
use crate::api::{Kind, Object};
use crate::cluster::InitialSnapshot;
use crate::scenario::caveats::{Caveat, unreadable_dump_objects};
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::dump::{self, Standing, placeholder_objects};
use crate::scenario::plan::Plan;
use crate::scenario::source::{Place, Sources};
use crate::texts::diagnostics::cluster_dump::NOT_A_DUMP;

/// A dump without its secrets.
#[doc(hidden)]
#[derive(Clone, Debug)]
pub struct LoadedDump {
    standing: Standing,
    names: Vec<String>,
    left_out: Vec<Caveat>,
}

impl LoadedDump {
    /// Reads the texts of these names as `cluster: (from: …)` does.
    pub fn read(names: &[&str], sources: &dyn Sources) -> Loaded<LoadedDump> {
        let mut loading = Loading::new(sources);
        let fetch = |name: &&str| Some(((*name).to_owned(), loading.fetch(name)?));
        let Some(texts) = names.iter().map(fetch).collect::<Option<Vec<_>>>() else {
            return loading.finish(None);
        };
        if !texts.iter().any(|(_, text)| dump::is_dump(text)) {
            // Its text is not shown: nobody can tell where secrets stand in it.
            let name = names.first().copied().unwrap_or_default();
            let place = Place { file: loading.files.add(name, ""), ..Place::default() };
            loading.found.push(Diagnostic::error(&NOT_A_DUMP, place).arg("file", name));
            return loading.finish(None);
        }
        loading.begin_with(texts);
        let left_out = unreadable_dump_objects::of(&loading.found);
        let read = loading.standing.take();
        loading.finish(read.map(|(standing, names)| LoadedDump { standing, names, left_out }))
    }

    /// Loads a scenario whose `cluster.from` names this dump, without reading the dump again.
    pub fn scenario(&self, name: &str, flags: &Overrides, sources: &dyn Sources) -> Loaded<Plan> {
        let standing = Some((self.standing.clone(), self.names.clone()));
        let mut loading = Loading { standing, ..Loading::new(sources) };
        let mut plan = loading.scenario(name, &[], flags);
        plan.iter_mut().for_each(|plan| plan.doubts.extend(self.left_out.iter().cloned()));
        loading.finish(plan)
    }

    /// The names of its texts.
    #[must_use]
    pub fn names(&self) -> &[String] {
        &self.names
    }

    /// Its objects, and what is known of its programs.
    #[must_use]
    pub fn snapshot(&self) -> &InitialSnapshot {
        &self.standing.snapshot
    }

    /// Empty stand-ins for what `applied` needs, of the kinds that a dump usually leaves out.
    #[must_use]
    pub fn stand_ins_for(&self, applied: &[Object]) -> Vec<Object> {
        const KINDS: [Kind; 3] = [Kind::ConfigMap, Kind::Secret, Kind::ServiceAccount];
        let known = self.snapshot().objects.iter().filter(|own| KINDS.contains(&own.kind()));
        let mut all: Vec<Object> = known.chain(applied).cloned().collect();
        let count = all.len();
        placeholder_objects::add(&mut all);
        all.into_iter().skip(count).filter(|own| KINDS.contains(&own.kind())).collect()
    }
}
