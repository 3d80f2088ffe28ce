//! Loads a scenario that starts from a cluster dump.

use super::{Loading, common_mistake_hints};
use crate::scenario::caveats::{dump_controllers, unreadable_dump_objects};
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::dump;
use crate::scenario::manifest::{self, Manifest};
use crate::scenario::plan::Plan;
use crate::scenario::schema::Cluster;
use crate::scenario::source::{FileId, Place};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::yaml::text_prescan;
use crate::texts::diagnostics::cluster_dump as dump_texts;

impl Loading<'_> {
    /// Holds manifests against each other, and against what was there before.
    pub(super) fn check_together(&mut self, manifests: &[Manifest]) {
        let standing = self.standing.as_ref().map(|(standing, _)| standing.beside(manifests));
        let all: Vec<&Manifest> = standing.iter().chain(manifests).collect();
        manifest::check_together(&all, &mut self.found);
        let before = self.standing.as_ref().map(|(own, _)| own.snapshot.objects.as_slice());
        common_mistake_hints::definitions_first(
            before.unwrap_or_default(),
            manifests,
            &mut self.found,
        );
        if standing.is_none() {
            common_mistake_hints::nodes_without_kubelet(manifests, &mut self.found);
            common_mistake_hints::dump_without_nodes(manifests, &mut self.found);
        }
    }

    /// Takes the dump of a cluster from among the texts of these names; the other names come back.
    pub(super) fn dump<'n>(&mut self, names: &[&'n str]) -> Vec<&'n str> {
        let texts: Vec<Option<String>> = names.iter().map(|name| self.read(name).ok()).collect();
        let is_fit = |text: &&String| text_prescan::refusal(text, (FileId::default(), 0)).is_none();
        if !texts.iter().flatten().filter(is_fit).any(|text| dump::is_dump(text)) {
            let all = names.iter().zip(texts);
            self.seen.extend(all.filter_map(|(name, text)| Some(((*name).to_owned(), text?))));
            return names.to_vec();
        }
        let texts = texts.into_iter().map(Option::unwrap_or_default);
        let all = names.iter().copied().zip(texts);
        let (own, others): (Vec<_>, Vec<_>) =
            all.partition(|(_, text)| dump::is_of_a_dump(text) || dump::is_dump(text));
        let own_names: Vec<&str> = own.iter().map(|(name, _)| *name).collect();
        let others: Vec<&str> = others.into_iter().map(|(name, _)| name).collect();
        let changes =
            self.begin_with(own.into_iter().map(|(name, text)| (name.to_owned(), text)).collect());
        let changed = own_names.into_iter().filter(|name| changes.iter().any(|it| it == name));
        others.into_iter().chain(changed).collect()
    }

    /// Reads a dump, and sees to it that nobody keeps the secrets in it. Gives the names of texts that
    /// only change what other texts tell.
    pub(super) fn begin_with(&mut self, texts: Vec<(String, String)>) -> Vec<String> {
        let mut names: Vec<String> = texts.iter().map(|(name, _)| name.clone()).collect();
        let add = |(name, text): (String, String)| self.files.add(name, text);
        let ids: Vec<FileId> = texts.into_iter().map(add).collect();
        let progress = |done, total| self.sources.progress(done, total);
        let read = dump::read((&mut self.files, &ids), &mut self.found, &progress);
        read.clean.into_iter().for_each(|id| self.keep_clean(id));
        let name = |id: FileId| self.files.get(id).map(|file| file.name.clone());
        let changes: Vec<String> = read.changes.into_iter().filter_map(name).collect();
        names.retain(|name| !changes.contains(name));
        self.standing = Some((read.standing, names));
        changes
    }

    /// Gives a text from which secrets were taken out to whoever keeps texts.
    fn keep_clean(&self, id: FileId) {
        if let Some(file) = self.files.get(id) {
            self.sources.keep_instead(&file.name, &file.text);
        }
    }

    /// Reads one manifest; the secrets of what a cluster has exported are taken out before.
    pub(super) fn manifest_of(&mut self, id: FileId) -> Manifest {
        if self.files.get(id).is_some_and(|file| dump::is_of_a_dump(&file.text)) {
            let veiled = dump::veiled(&mut self.files, id, &mut self.found);
            if veiled.is_broken {
                return Manifest::default();
            }
            let place = Place { file: id, ..Place::default() };
            dump::tell_hidden(veiled.hidden, place, &mut self.found);
            if veiled.hidden > 0 {
                self.keep_clean(id);
            }
        }
        manifest::read(&self.files, (id, None), &mut self.found)
    }

    /// The dump that a scenario names as its beginning.
    pub(super) fn beginning(&mut self, from: (&str, FileId), cluster: &Cluster) {
        let Some(dump) = cluster.from.as_ref().filter(|_| self.standing.is_none()) else { return };
        let place = Place { file: from.1, span: dump.span };
        let files = dump.value.0.iter().map(|one| Spanned { value: one.clone(), span: dump.span });
        let texts: Vec<(String, String)> = files.filter_map(|one| self.text(from, &one)).collect();
        if texts.len() < dump.value.0.len() {
            return;
        }
        if texts.iter().any(|(_, text)| dump::is_dump(text)) {
            self.begin_with(texts);
            return;
        }
        let name = texts.first().map_or("", |(name, _)| name.as_str());
        self.found.push(Diagnostic::error(&dump_texts::NOT_A_DUMP, place).arg("file", name));
    }

    /// The cluster of the scenario, where nothing else is said, is like the one that was there before.
    pub(super) fn stand(&self, cluster: &mut Cluster) {
        if let Some((standing, _)) = &self.standing {
            standing.settle(cluster);
        }
    }

    /// The plan, beginning with what was there before.
    pub(super) fn plan(&mut self, mut plan: Plan, catalog: crate::programs::Catalog) -> Plan {
        plan.cluster.catalog = catalog;
        if let Some((standing, names)) = self.standing.take() {
            plan.cluster.begin_with(&standing, names);
            plan.doubts.extend(unreadable_dump_objects::of(&self.found));
            if !plan.is_bare {
                plan.doubts.extend(dump_controllers::of(&plan));
            }
        }
        plan
    }
}
