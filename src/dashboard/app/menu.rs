//! The action menu of the selected item, to which each step contributes its own entries.

use crate::api::Node;
use crate::api::Resource as _;
use crate::api::{Deployment, Kind, ObjectKey, Pod};
use crate::cluster::Role as Seat;
use crate::dashboard::page_model::{Role, Target, Text};
use crate::kernel::Slot;
use crate::scenario::steps::{Action, Chosen, Offer};
use crate::tell::sentence;
use crate::texts::Key as _;
use crate::texts::dashboard::screen::Say;

use super::App;
use super::open_scenario::{Focus, Stage};
use super::prompt::{Ask, Item};
use super::prompt_actions::Doing;

impl App {
    /// The list of what can be done to what is chosen.
    pub(super) fn ask_menu(&mut self) {
        let lang = self.look.lang;
        // From the text beside it one acts on what the view stands on.
        let chosen = self.chosen_in_view();
        let Some(stage) = &mut self.stage else { return };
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
            Item::new(text, Text::new(Role::Faint, words), doing)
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
        self.ask_titled(Ask::Menu, &title, None, items);
        self.explain(if nothing { Say::MenuNothing } else { Say::MenuHow });
    }
}

fn name_of(stage: &Stage, target: &Target) -> String {
    match target {
        Target::Object(kind, key) => sentence::object(*kind, key),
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
    let object = sentence::object(kind, key);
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
    use crate::course::assets;
    use crate::dashboard::app::open_scenario::Opened;
    use crate::kernel::SimTime;
    use crate::scenario::{Overrides, action_now, load};
    use crate::texts::{Lang, assert_pair};

    #[test]
    fn every_offer_is_a_word_of_the_scenario_language() {
        let name = "scenarios/leader-election.ron".to_owned();
        let plan = load(&[&name], &Overrides::default(), &assets::Shelf).value.expect("a plan");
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
        let mut told = 0;
        for Offer { text, words, .. } in all.iter().flat_map(|target| offers(&stage, target)) {
            told += 1;
            assert_pair(&words, text);
            let read = action_now(&words, &stage.as_it_is(), Lang::Tr);
            assert!(read.is_ok(), "{words}: {read:?}");
        }
        assert!(told > 60, "{told}");
    }
}
