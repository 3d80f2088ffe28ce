//! The action menu of the selected item, to which each step contributes its own entries.

use crate::api::{Deployment, Kind, Node, ObjectKey, Pod, Resource as _};
use crate::cluster::Role as Seat;
use crate::dashboard::page_model::{Role, Target, Text};
use crate::dashboard::screen_model::Focus;
use crate::kernel::Slot;
use crate::narration::fact_sentence;
use crate::scenario::action_now;
use crate::scenario::steps::{Action, Chosen, Offer};
use crate::texts::dashboard::general::Say;
use crate::texts::dashboard::kubectl::Kubectl;
use crate::texts::{Key as _, Lang};

use super::App;
use super::menu_kubectl_equivalents::kubectl_line;
use super::open_scenario_state::Stage;
use super::prompt_actions::Doing;
use super::prompt_overlay::{Ask, Item};

impl App {
    /// The list of what can be done to what is chosen.
    pub(super) fn ask_menu(&mut self) {
        let lang = self.ui.look.lang;
        // From the text beside it one acts on what the view stands on.
        let chosen = self.chosen_in_view();
        let Some(stage) = &mut self.ui.stage else { return };
        let chosen = chosen.or_else(|| stage.pane_of(Focus::Main).inside.last().cloned());
        let name = chosen.as_ref().map(|target| name_of(stage, target)).unwrap_or_default();
        let offers = chosen.as_ref().map(|target| offers(stage, target)).unwrap_or_default();
        let nothing = offers.is_empty();
        let item = |offer: Offer| {
            let words = offer.words;
            let doing = if offer.open {
                Doing::Further(Ask::Action, words.clone())
            } else {
                Doing::Act(words.clone())
            };
            let text = Text::plain(offer.text.template(lang));
            let line = line_of(stage, &words).map(|line| Text::new(Role::Accent, line));
            Item::new(text, line.unwrap_or_else(|| Text::new(Role::Faint, words)), doing)
        };
        let mut items: Vec<Item> = offers.into_iter().map(item).collect();
        let free = Doing::Further(Ask::Action, String::new());
        let how = Text::new(Role::Faint, Say::AnyActionHow.text(lang));
        items.push(Item::new(Text::plain(Say::AnyAction.text(lang)), how, free));
        let title = if nothing {
            Say::MenuTitle.text(lang).to_owned()
        } else {
            Say::MenuOf.fill(lang, &[("name", name)])
        };
        self.ui.ask_titled(Ask::Menu, &title, None, items);
        self.ui.explain(if nothing { Say::MenuNothing } else { Say::MenuHow });
        if let Some(overlay) = self.ui.overlay.as_mut().filter(|_| !nothing) {
            overlay.text.push(Text::new(Role::Faint, Kubectl::MenuLines.text(lang)));
        }
    }
}

/// The kubectl line that does the same as the step `words`.
fn line_of(stage: &Stage, words: &str) -> Option<String> {
    let action = action_now(words, &stage.as_it_is(), Lang::En).ok()?;
    kubectl_line(&action, stage.seen())
}

fn name_of(stage: &Stage, target: &Target) -> String {
    match target {
        Target::Object(kind, key) => fact_sentence::object(*kind, key),
        Target::Process(slot) => stage.seen().directory.name(*slot).to_string(),
        Target::Fact(_)
        | Target::Message(_)
        | Target::Call(_)
        | Target::Moment(_)
        | Target::Named(_) => String::new(),
    }
}

fn offers(stage: &Stage, target: &Target) -> Vec<Offer> {
    let chosen = match target {
        Target::Object(Kind::Node, key) => node(stage, key),
        Target::Object(kind, key) => Some(object(stage, *kind, key)),
        Target::Process(slot) => process(stage, *slot),
        Target::Fact(_)
        | Target::Message(_)
        | Target::Call(_)
        | Target::Moment(_)
        | Target::Named(_) => None,
    };
    chosen.map(|chosen| Action::offers(&chosen)).unwrap_or_default()
}

/// A worker machine; a control plane machine is reached by its processes.
fn node(stage: &Stage, key: &ObjectKey) -> Option<Chosen> {
    let seen = stage.seen();
    let machine = seen.directory.machine(&key.name)?;
    let is_runtime = |slot: &&Slot| matches!(seen.directory.role(**slot), Some(Seat::Runtime(_)));
    let runtime = machine.slots.iter().find(is_runtime)?;
    let stored = seen.model.get(Kind::Node, key).and_then(Node::of);
    Some(Chosen::Node {
        name: key.name.to_string(),
        state: stage.timeline().run().sim().state(*runtime),
        cordoned: stored.is_some_and(|node| node.spec.unschedulable),
    })
}

fn object(stage: &Stage, kind: Kind, key: &ObjectKey) -> Chosen {
    let object = fact_sentence::object(kind, key);
    let stored = stage.seen().model.get(kind, key);
    if let Some(pod) = stored.and_then(Pod::of) {
        let node = Some(pod.spec.node_name.to_string()).filter(|name| !name.is_empty());
        return Chosen::Pod { object, node };
    }
    if let Some(deployment) = stored.and_then(Deployment::of) {
        let first = deployment.spec.template.spec.containers.first();
        let image = first.map(|container| container.image.to_string()).unwrap_or_default();
        return Chosen::Deployment { object, replicas: deployment.spec.replicas, image };
    }
    Chosen::Object(object)
}

fn process(stage: &Stage, slot: Slot) -> Option<Chosen> {
    let directory = &stage.seen().directory;
    let name = directory.name(slot);
    let number = name.rsplit('-').next().and_then(|end| end.parse::<u32>().ok()).unwrap_or(1);
    let host = directory.machine_of(slot).map(|machine| machine.name.to_string());
    let on_host = |word: &str| host.as_ref().map(|host| format!("{word}(\"{host}\")"));
    let state = stage.timeline().run().sim().state(slot);
    let target = match directory.role(slot)? {
        Seat::Etcd(_) => {
            let of = stage.timeline().run().plan().cluster.etcd;
            return Some(Chosen::Member { number, of, state });
        }
        Seat::ApiServer(_) => format!("apiserver({number})"),
        Seat::Scheduler(_) => format!("scheduler({number})"),
        Seat::Controllers(_) => format!("controller_manager({number})"),
        Seat::Kubelet(_) => on_host("kubelet")?,
        Seat::Runtime(_) => on_host("runtime")?,
        Seat::Proxy(_) => on_host("proxy")?,
        Seat::Kubectl
        | Seat::Balancer
        | Seat::Metrics
        | Seat::Traffic(_)
        | Seat::Autoscaler
        | Seat::Authorizer
        | Seat::Cloud => return None,
    };
    Some(Chosen::Process { target, state })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course::embedded_assets;
    use crate::dashboard::app::open_scenario_state::Opened;
    use crate::kernel::SimTime;
    use crate::scenario::{Overrides, load};
    use crate::texts::assert_pair;

    /// A scenario at 65 s, with the offers for all its objects and processes.
    fn all_offers(scenario: &str) -> (Stage, Vec<Offer>) {
        let name = format!("scenarios/{scenario}.ron");
        let plan = load(&[&name], &Overrides::default(), &embedded_assets::EmbeddedSources)
            .value
            .expect("a plan");
        let plan = std::sync::Arc::new(plan);
        let opened = Opened { name, text: None, plan, lesson: None };
        let mut stage = Stage::new(opened).expect("a stage");
        stage.timeline_mut().seek(SimTime::from_secs(65));
        let seen = stage.seen();
        let objects = Kind::ALL.iter().flat_map(|kind| {
            seen.model.all(*kind).map(|object| Target::Object(*kind, object.key()))
        });
        let slots = seen.directory.machines().iter().flat_map(|machine| &machine.slots);
        let all: Vec<Target> = objects.chain(slots.map(|slot| Target::Process(*slot))).collect();
        let all = all.iter().flat_map(|target| offers(&stage, target)).collect();
        (stage, all)
    }

    #[test]
    fn kubectl_accepts_the_line_of_every_offer_that_is_not_a_fault() {
        let beyond_kubectl = ["recover", "resume", "heal", "etcdctl", "etcd_load", "snapshot_save"];
        let (stage, offers) = all_offers("node-failure");
        let unoffered = ["uncordon(\"n1\")".to_owned()];
        let mut verbs = std::collections::BTreeSet::new();
        for words in offers.into_iter().map(|offer| offer.words).chain(unoffered) {
            let action = action_now(&words, &stage.as_it_is(), Lang::En).expect(&words);
            let has_none = action.written().is_some() || beyond_kubectl.contains(&action.word());
            let line = line_of(&stage, &words);
            assert_eq!(line.is_none(), has_none, "{words}: {line:?}");
            let Some(line) = line else { continue };
            prova_kubectl::Invocation::new(&prova_kubectl::split(&line).expect(&line))
                .expect(&line);
            verbs.insert(action.word());
        }
        assert_eq!(verbs.len(), 10, "{verbs:?}");

        let action = crate::scenario::load::action("create_job(\"cronjob/shop/mail\")", Lang::En);
        let line = kubectl_line(&action.expect("a step"), stage.seen()).expect("a line");
        assert_eq!(line, "kubectl -n shop create job mail-manual --from=cronjob/mail");
        prova_kubectl::Invocation::new(&prova_kubectl::split(&line).expect(&line)).expect(&line);
    }

    #[test]
    fn every_offer_is_a_word_of_the_scenario_language() {
        let (stage, offers) = all_offers("leader-election");
        let mut told = 0;
        for Offer { text, words, .. } in offers {
            told += 1;
            assert_pair(&words, text);
            let read = action_now(&words, &stage.as_it_is(), Lang::Tr);
            assert!(read.is_ok(), "{words}: {read:?}");
        }
        assert!(told > 60, "{told}");
    }
}
