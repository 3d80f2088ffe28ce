//! The history of a subject: its problems, each divided into the phases in which one reason held it.
//!
//! A phase begins and ends at a fact, except where nothing is recorded, as with throttling. The subject is
//! diagnosed within 0.1 s of each fact, and less often in a busy or large cluster. `prova explain` finds the causes
//! of up to ten earlier problems. With `--at`, it prints earlier problems only for a process, or for a subject
//! without a present problem.
//!
//! Invariant: the phases of a client's problems contain each of its lost requests exactly once.
//!
//! | File | Contents |
//! |---|---|
//! | `recorder` | advances a run, and decides when to diagnose it |
//! | `reason` | what holds a problem at one time, and the sentence of a phase |
//! | `states` | the periods in which a diagnosis reports a problem |
//! | `losses` | the periods in which a client loses requests |
//! | `episode` | one problem with its phases |
//! | `failure` | the problem that failed a run |
//! | `scaling` | what the autoscalers did |

mod episode;
mod failure;
mod losses;
mod reason;
mod recorder;
mod scaling;
mod states;

use crate::api::Str;
use crate::kernel::{SimTime, Span};
use crate::number_format::{format_count, format_tenths};
use crate::simulation_texts::{Key as _, Lang};

use super::{Explanation, Finding, Link, Problem};

pub use recorder::{HistorySearch, ProblemRecorder};

crate::simulation_texts::texts! {
    /// The sentences of problems and phases. Like a diagnosis, a phase is in the present tense.
    enum HistoryText {
        Lost { tr: "{client} istemcisinin {count} isteği kayboldu", en: "the client {client} lost {count} request(s)" },
        Unhealthy { tr: "{object} sağlıklı değildi", en: "{object} was not healthy" },
        WithReason { tr: "{problem}, çünkü {reason}", en: "{problem}, because {reason}" },
        PhaseLosses { tr: "{period}, {count} kayıp", en: "{period}, {count} lost" },
        OtherLosses { tr: "{text}; kayıpların {count} tanesinde ise {reason}", en: "{text}; for {count} of the requests, {reason}" },
        Unexplained { tr: "istekler başarısız oluyor ({why})", en: "the requests fail ({why})" },
        StillEndpoint { tr: "istekler hâlâ {node} üzerindeki podlara gidiyor, çünkü {rule}", en: "requests still go to the pods on {node}, because {rule}" },
        NodeGrace { tr: "düğüm, son yaşam sinyalinden en erken {value} sonra Unknown sayılır (node-monitor-grace-period)", en: "a node is marked Unknown no earlier than {value} after its last heartbeat (node-monitor-grace-period)" },
        Tolerates { tr: "{pod}, düğümündeki lekeye tolerans gösterdiği için yerine yenisi yaratılmıyor; bu bekleme en çok {value} sürer ({source})", en: "nothing replaces {pod} while it tolerates the taint of its node, for up to {value} ({source})" },
        Fails { tr: "{pod} sağlıklı değil", en: "{pod} is not healthy" },
        Starting { tr: "{pod} açılıyor", en: "{pod} is starting" },
        StartingWith { tr: "{pod} açılıyor; beklenen: {waits}", en: "{pod} is starting, and waits for {waits}" },
        StartingInTurn { tr: "{workload} podları birbiri ardına açılıyor", en: "the pods of {workload} are starting one after another" },
        Then { tr: ", ardından ", en: ", then " },
        ImagePull { tr: "imajın çekilmesi", en: "its image" },
        InitContainers { tr: "init konteynerleri", en: "its init containers" },
        Probe { tr: "{probe}", en: "its {probe}" },
        PodOf { tr: "{workload} podlarından biri", en: "a pod of {workload}" },
        AnyPod { tr: "bir pod", en: "a pod" },
        Scaled { tr: "{period}: {scaler}, {target} için pod sayısını {count} adımda değiştirdi: {from} → {to}{limit}", en: "{period}: {scaler} scaled {target} from {from} to {to} pod(s){limit} in {count} step(s)" },
        AtFirstStep { tr: "{at} anında {reason}", en: "at {at}, {reason}" },
        NodesAdded { tr: "{period}: küme ölçekleyicisi, hiçbir düğüme sığmayan podlar için {count} düğüm ısmarladı: {nodes}", en: "{period}: the cluster autoscaler ordered {count} node(s) for pods that fitted no node: {nodes}" },
        NodesRemoved { tr: "{period}: küme ölçekleyicisi {count} düğümü kaldırdı: {nodes}", en: "{period}: the cluster autoscaler removed {count} node(s): {nodes}" },
    }
}

/// A period of at least this length is printed in whole seconds, and a shorter one in tenths.
const MIN_WHOLE_SECONDS: Span = Span::secs(3);

/// A part of a problem in which one reason held it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Phase {
    pub since: SimTime,
    pub until: SimTime,
    /// The reason, as a clause without a final period.
    pub text: String,
    /// The requests that were lost in this time, if they are the problem.
    pub lost: Option<u64>,
}

/// A problem of a subject, from its first phase to its last.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct EarlierProblem {
    pub since: SimTime,
    pub until: SimTime,
    /// What the problem cost, or its symptom.
    pub summary: String,
    /// The summary with its root cause.
    pub text: String,
    /// The client whose requests were lost.
    pub client: Option<Str>,
    /// The phases in the order of time.
    pub phases: Vec<Phase>,
    /// The last step before the problem ended, which may have fixed it.
    pub last_step: Option<Link>,
    /// The input of the search for the problem's causes.
    pub problem: Option<Problem>,
}

/// The history of a subject.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Past {
    /// The problems that have ended, the most serious first.
    pub problems: Vec<EarlierProblem>,
    /// The problems that go on, with their phases so far, the most serious first.
    pub ongoing: Vec<EarlierProblem>,
    /// Explains the failed expectation or command, or else the phase that lost most requests or lasted longest.
    pub worst: Option<Explanation>,
    /// Whether `worst` is the reason why the run failed.
    pub is_failure: bool,
    /// The last step before the problem of `worst` ended.
    pub last_step: Option<Link>,
    /// Remarks on what the autoscalers did, in the order of time.
    pub scaling: Vec<Finding>,
}

/// Formats `62–109 s (47 s)`, or only the time if both ends round to it. The length is the difference of the
/// printed times, so that the three numbers agree.
fn format_period(lang: Lang, since: SimTime, until: SimTime) -> String {
    let tenths_per_unit: u64 = if until.since(since) < MIN_WHOLE_SECONDS { 1 } else { 10 };
    let [from, to] = [since, until].map(|at| {
        let unit = tenths_per_unit * 100_000_000;
        (at.as_nanos() + unit / 2) / unit * tenths_per_unit
    });
    // Times have no thousands separator elsewhere, and in Turkish it would look like a decimal point.
    let format = |tenths: u64| {
        let whole = tenths / 10;
        format_tenths(lang, tenths).replacen(&format_count(lang, whole), &whole.to_string(), 1)
    };
    if from == to {
        return format!("{} s", format(from));
    }
    format!("{}–{} s ({} s)", format(from), format(to), format(to - from))
}

impl Phase {
    /// The phase's times, length and losses, as in `62–109 s (47 s), 85 lost`.
    pub fn label(&self, lang: Lang) -> String {
        let period = format_period(lang, self.since, self.until);
        match self.lost {
            Some(lost) => HistoryText::PhaseLosses
                .fill(lang, &[("period", period), ("count", format_count(lang, lost))]),
            None => period,
        }
    }
}

impl EarlierProblem {
    /// The problem's times and length, as in `62–424 s (362 s)`.
    pub fn period(&self, lang: Lang) -> String {
        format_period(lang, self.since, self.until)
    }
}
