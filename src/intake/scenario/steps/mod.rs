//! The steps that a scenario performs on a cluster: one file each. Faults are steps too.
//!
//! To add one, write its file, name the file below, and add a line to the list.

pub mod apply;
pub mod authorization_webhook;
pub mod cordon;
pub mod create_job;
pub mod create_token;
mod dashboard_menu_actions;
pub mod delete;
pub mod drain;
pub mod election_trial;
pub mod encryption_config;
pub mod etcd_load;
pub mod etcdctl;
pub mod flood;
pub mod kubectl;
pub mod load_change;
pub mod pause_rollout;
pub mod put_manifest;
pub mod remove_manifest;
pub mod renew_certificates;
pub mod replace;
pub mod request;
pub mod resize;
pub mod restart;
pub mod resume_rollout;
pub mod rollback;
pub mod scale;
pub mod set_image;
pub mod set_metric;
pub mod snapshot_restore;
pub mod snapshot_save;
mod step_trait;
pub mod taint;
pub mod uncordon;
pub mod untaint;
pub mod use_context;
pub mod write;

use serde::Deserialize;

use crate::kernel::Stream;
use crate::scenario::check::{Check, Names};
use crate::scenario::context::StepContext;
use crate::scenario::faults::{self, Fault, Targets};
use crate::texts::Lang;
use crate::texts::LocalizedText;

pub use dashboard_menu_actions::{Chosen, Offer};
pub use step_trait::{Act, Effect, Telling};

/// Draws a fault of one kind.
type Draw = fn(&mut Stream, &Targets) -> Option<Action>;

macro_rules! actions {
    (
        faults { $($fault:ident $fault_word:literal ($fault_type:ty),)+ }
        steps { $($step:ident $step_word:literal ($step_type:ty),)+ }
    ) => {
        /// What a step does: a fault of [`crate::scenario::faults`] or a step of this room.
        #[derive(Clone, Debug, PartialEq, Deserialize)]
        #[serde(rename_all = "snake_case")]
        pub enum Action {
            $(#[doc = concat!("`", $fault_word, "`: see its file.")] $fault($fault_type),)+
            $(#[doc = concat!("`", $step_word, "`: see its file.")] $step($step_type),)+
        }

        impl Action {
            /// Every action, by the word that a scenario uses.
            pub const WORDS: &[&str] = &[$($fault_word,)+ $($step_word),+];

            /// What each is called, in the same order.
            const NAMES: &[LocalizedText] = &[$(<$fault_type>::NAME,)+ $(<$step_type>::NAME),+];

            /// How each is told, in the same order.
            const TOLD: &[&[Telling]] = &[$(<$fault_type>::TOLD,)+ $(<$step_type>::TOLD),+];

            /// Every fault, to be drawn at random.
            pub const FAULTS: &[Draw] =
                &[$(|chance, on| <$fault_type>::draw(chance, on).map(Action::$fault)),+];

            /// The word that a scenario uses.
            pub fn word(&self) -> &'static str {
                match self {
                    $(Action::$fault(_) => $fault_word,)+
                    $(Action::$step(_) => $step_word,)+
                }
            }

            /// Checks every name in it.
            pub(crate) fn check(&self, check: &mut Check<'_>) {
                match self {
                    $(Action::$fault(act) => act.check(check),)+
                    $(Action::$step(act) => act.check(check),)+
                }
            }

            /// What it begins or ends.
            #[doc(hidden)]
            #[must_use]
            pub fn effect(&self) -> Effect {
                match self {
                    $(Action::$fault(act) => act.effect(),)+
                    $(Action::$step(act) => act.effect(),)+
                }
            }

            /// Whom it is done to, in a scenario's words; empty where it names nobody.
            #[must_use]
            pub fn whom(&self) -> String {
                match self {
                    $(Action::$fault(act) => act.whom(),)+
                    $(Action::$step(act) => act.whom(),)+
                }
            }

            /// Whether it needs objects that the API server has.
            pub(crate) fn is_of_objects(&self) -> bool {
                match self {
                    $(Action::$fault(_) => <$fault_type>::OF_OBJECTS,)+
                    $(Action::$step(_) => <$step_type>::OF_OBJECTS,)+
                }
            }

            /// Whether it can be done to machines without Kubernetes.
            pub(crate) fn is_for_plain_machines(&self) -> bool {
                match self {
                    $(Action::$fault(_) => <$fault_type>::ON_PLAIN_MACHINES,)+
                    $(Action::$step(_) => <$step_type>::ON_PLAIN_MACHINES,)+
                }
            }

            /// Adds the names that other steps can use because of it.
            pub(crate) fn names(&self, names: &mut Names) {
                match self {
                    $(Action::$fault(act) => act.names(names),)+
                    $(Action::$step(act) => act.names(names),)+
                }
            }

            /// Does it to a running cluster.
            pub(crate) fn carry_out(&self, hands: &mut StepContext<'_>) {
                match self {
                    $(Action::$fault(act) => act.carry_out(hands),)+
                    $(Action::$step(act) => act.carry_out(hands),)+
                }
            }

            /// Faults that do less than this one; none for what is no fault.
            #[must_use]
            pub fn simpler(&self) -> Vec<Action> {
                match self {
                    $(Action::$fault(it) => {
                        it.simpler().into_iter().map(Action::$fault).collect()
                    })+
                    $(Action::$step(_) => Vec::new(),)+
                }
            }

            /// A fault in a scenario's words; none for what is no fault.
            #[must_use]
            pub fn written(&self) -> Option<String> {
                match self {
                    $(Action::$fault(fault) => Some(fault.written()),)+
                    $(Action::$step(_) => None,)+
                }
            }

            /// Everything that can be done to what is chosen, in the order of the list.
            #[must_use]
            pub fn offers(on: &Chosen) -> Vec<Offer> {
                let all = [$(<$fault_type>::offers(on),)+ $(<$step_type>::offers(on)),+];
                all.into_iter().flatten().collect()
            }
        }
    };
}

actions! {
    faults {
        Crash "crash" (faults::crash::Crash),
        Pause "pause" (faults::pause::Pause),
        Partition "partition" (faults::partition::Partition),
        SlowLink "slow_link" (faults::slow_link::SlowLink),
        SlowDisk "slow_disk" (faults::slow_disk::SlowDisk),
        ImagePullFailure "image_pull_failure" (faults::image_pull_failure::ImagePullFailure),
        ContainerCrash "container_crash" (faults::container_crash::ContainerCrash),
        Hang "hang" (faults::hang::Hang),
        SlowApp "slow_app" (faults::slow_app::SlowApp),
        NotReady "not_ready" (faults::not_ready::NotReady),
        MemoryLeak "memory_leak" (faults::memory_leak::MemoryLeak),
        ProcessLeak "process_leak" (faults::process_leak::ProcessLeak),
        FillDisk "fill_disk" (faults::fill_disk::FillDisk),
        FillInodes "fill_inodes" (faults::fill_inodes::FillInodes),
        ShutDown "shut_down" (faults::shut_down::ShutDown),
        LoseDisk "lose_disk" (faults::lose_disk::LoseDisk),
        ClockDrift "clock_drift" (faults::clock_drift::ClockDrift),
        ClockJump "clock_jump" (faults::clock_jump::ClockJump),
        TornWrite "torn_write" (faults::torn_write::TornWrite),
        CorruptDisk "corrupt_disk" (faults::corrupt_disk::CorruptDisk),
        FullEtcdDisk "full_etcd_disk" (faults::full_etcd_disk::FullEtcdDisk),
        OldDisk "old_disk" (faults::old_disk::OldDisk),
        DuplicateMessages "duplicate_messages" (faults::duplicate_messages::DuplicateMessages),
        ReorderMessages "reorder_messages" (faults::reorder_messages::ReorderMessages),
        StopMember "stop_member" (faults::stop_member::StopMember),
    }
    steps {
        Recover "recover" (faults::recover::Recover),
        Resume "resume" (faults::resume::Resume),
        Heal "heal" (faults::heal::Heal),
        Apply "apply" (apply::ApplyManifest),
        Delete "delete" (delete::Delete),
        CreateJob "create_job" (create_job::CreateJob),
        Scale "scale" (scale::Scale),
        SetImage "set_image" (set_image::SetImage),
        Resize "resize" (resize::Resize),
        Rollback "rollback" (rollback::Rollback),
        Restart "restart" (restart::Restart),
        PauseRollout "pause_rollout" (pause_rollout::PauseRollout),
        ResumeRollout "resume_rollout" (resume_rollout::ResumeRollout),
        Cordon "cordon" (cordon::Cordon),
        Uncordon "uncordon" (uncordon::Uncordon),
        Drain "drain" (drain::Drain),
        Taint "taint" (taint::TaintNode),
        Untaint "untaint" (untaint::Untaint),
        LoadChange "load_change" (load_change::LoadChange),
        SetMetric "set_metric" (set_metric::SetMetric),
        UseContext "use_context" (use_context::UseContext),
        CreateToken "create_token" (create_token::CreateToken),
        RenewCertificates "renew_certificates" (renew_certificates::RenewCertificates),
        Flood "flood" (flood::Flood),
        AuthorizationWebhook "authorization_webhook" (authorization_webhook::AuthorizationWebhook),
        Write "write" (write::Write),
        SnapshotSave "snapshot_save" (snapshot_save::SnapshotSave),
        SnapshotRestore "snapshot_restore" (snapshot_restore::SnapshotRestore),
        EncryptionConfig "encryption_config" (encryption_config::EncryptionConfig),
        Replace "replace" (replace::Replace),
        Etcdctl "etcdctl" (etcdctl::Etcdctl),
        EtcdLoad "etcd_load" (etcd_load::EtcdLoad),
        ElectionTrial "election_trial" (election_trial::ElectionTrial),
        PutManifest "put_manifest" (put_manifest::PutManifest),
        RemoveManifest "remove_manifest" (remove_manifest::RemoveManifest),
        Kubectl "kubectl" (kubectl::RunKubectl),
        Request "request" (request::SendRequest),
    }
}

/// What a step is called where only a name has room, for the word that a scenario writes; the word
/// itself when no step has it.
#[must_use]
pub fn name_of(word: &str, lang: Lang) -> &str {
    let place = Action::WORDS.iter().position(|known| *known == word);
    place.map_or(word, |place| Action::NAMES[place].template(lang))
}

/// How a fault, or its end, is told, by its name in traces.
#[must_use]
pub fn telling(name: &str) -> Option<&'static Telling> {
    Action::TOLD.iter().copied().flatten().find(|told| told.name == name)
}

/// The former list of the [`Action::WORDS`] that neither are faults nor end one.
#[doc(hidden)]
pub const STEPS: &[&str] = Action::WORDS.split_at(super::faults::FAULTS.len()).1;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::{Purpose, Slot};
    use crate::scenario::load::{action, load};
    use crate::scenario::source::Texts;
    use crate::scenario::{Overrides, template};
    use crate::texts::assert_pair;

    #[test]
    fn every_step_has_its_words_in_both_languages() {
        for (word, name) in Action::WORDS.iter().zip(Action::NAMES) {
            assert_pair(word, *name);
        }
        for told in Action::TOLD.iter().copied().flatten() {
            assert_pair(told.name, told.text);
            assert_eq!(crate::texts::placeholders(told.text.en), ["target"], "{}", told.name);
        }
        let mut words = Action::WORDS.to_vec();
        words.sort_unstable();
        words.dedup();
        assert_eq!(words.len(), Action::WORDS.len(), "each word once");
        assert_eq!((name_of("drain", Lang::Tr), name_of("burst", Lang::Tr)), ("boşaltma", "burst"));
    }

    #[test]
    fn every_fault_is_drawn_told_written_and_made_simpler_until_nothing_is_left_to_take() {
        let sources = Texts::new().with("t.ron", template(Lang::Tr));
        let plan = load(&["t.ron"], &Overrides::default(), &sources).value.expect("the template");
        let targets = Targets::of(&plan);
        let mut chance = Stream::new(1, Slot(0), Purpose::named("storm"));
        for (draw, word) in Action::FAULTS.iter().zip(Action::WORDS) {
            for _ in 0..50 {
                let drawn = draw(&mut chance, &targets).expect("something to strike");
                assert_eq!(drawn.word(), *word);
                assert!(telling(word).is_some(), "{word} is not told");
                let mut now = drawn;
                for round in 0.. {
                    assert!(round < 40, "{now:?} is made simpler without end");
                    let words = now.written().expect("a fault has words");
                    assert_eq!(action(&words, Lang::En).as_ref(), Ok(&now), "{words}");
                    let simpler = now.simpler();
                    assert!(!simpler.contains(&now), "{now:?} is no simpler than itself");
                    let Some(next) = simpler.get(chance.index(simpler.len())) else { break };
                    now = next.clone();
                }
            }
        }
        assert_eq!(Targets::default().workload(&mut chance), None);
    }
}
