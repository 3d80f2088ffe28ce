//! Reports the warm-ups and the leader elections of programs in pods.

use crate::LineSeverity;
use crate::api::ObjectKey;
use crate::program_sentences::duration_field;
use crate::simulation_texts::Key as _;

use super::stops::{StopKind, StopView};
use super::story_line::{Folding, StoryLine};
use super::{Story, StoryFact};

crate::simulation_texts::texts! {
    enum ProgramLine {
        WarmingUp { tr: "{workload}: {count} pod ısınmaya başladı; pod başına en çok {milli}m ile {cpu} işlemci süresi harcanacak (start_cpu)", en: "{workload}: {count} pod(s) (begins|begin) to warm up, with {cpu} of CPU time per pod at up to {milli}m (start_cpu)" },
        WarmedUp { tr: "{workload}: {count} podun ısınması bitti", en: "{workload}: {count} pod(s) (has|have) warmed up" },
        Standby { tr: "{workload}: {count} pod, {lease} kirası (Lease) için yedekte bekliyor", en: "{workload}: {count} pod(s) (stands|stand) by for the Lease {lease}" },
        Leads { tr: "{name} lider", en: "{name} leads" },
        Exits { tr: "eski lider çıkıyor", en: "the leader exits" },
    }
}

impl Story {
    pub(super) fn on_program_fact(&mut self, fact: StoryFact<'_>) {
        let Some((_, key)) = &fact.fields.object else { return };
        let lang = self.lang;
        let mut line = match fact.fields.what {
            "program.warming-up" => self.workload_line(fact, key, ProgramLine::WarmingUp),
            "program.warmed-up" => self.workload_line(fact, key, ProgramLine::WarmedUp),
            "program.standby" => self.workload_line(fact, key, ProgramLine::Standby),
            _ => fact.line(lang).about(fact.name(), Folding::Outcome),
        };
        if let Some(lease) = fact.fields.field("lease") {
            let view = StopView::Lease(ObjectKey::new(key.namespace.clone(), lease));
            line = line.with_stop(StopKind::Outcome, view);
        }
        if line.tone == LineSeverity::Lead {
            line.stop.label = Some(ProgramLine::Leads.fill(lang, &[("name", fact.name())]));
        } else if line.tone == LineSeverity::Bad {
            line.stop.label = Some(ProgramLine::Exits.text(lang).to_owned());
        }

        // The cluster's start is one stop. Of all that programs do meanwhile, it tells only who leads.
        let is_starting = self.start_up.since().is_some_and(|at| self.timeline.last_step <= at);
        if !is_starting || !self.is_unfolded() {
            self.timeline.add(line);
        } else if line.tone == LineSeverity::Lead {
            self.start_up.on_leader(line);
        }
    }

    /// A line that counts the pods of one workload that report the same.
    fn workload_line(&self, fact: StoryFact<'_>, key: &ObjectKey, text: ProgramLine) -> StoryLine {
        let pod = self.pods.get(key);
        let workload = pod.map_or(fact.name(), |pod| pod.owner.as_str());
        let args = [
            ("workload", workload.to_owned()),
            ("lease", fact.field("lease").to_owned()),
            ("milli", fact.field("max_millicores").to_owned()),
            ("cpu", duration_field(fact.fields, "cpu_ns", self.lang)),
        ];
        let line = StoryLine::new(fact.at, LineSeverity::Neutral, text, &args);
        let node = pod.map_or("", |pod| pod.node.as_str());
        fact.as_outcome(line.about(workload, Folding::Similar).with_member(fact.name(), node))
    }
}
