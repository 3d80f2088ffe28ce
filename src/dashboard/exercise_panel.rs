//! The task panel of an exercise: instructions, the result of the last save, and the hints so far.
//!
//! A line of the verdict stands for a moment: Enter goes there. What stands behind a line is known
//! to [`app`](super::app) by the names that [`Place`] reads.

mod error_excerpt;

use crate::course::exercise_attempt::MORE_SEEDS;
use crate::course::exercise_schema::{ExerciseQuestion, localized_exercise};
use crate::course::grading::{CheckResult, Submission};
use crate::course::learner_answers::LearnerAnswer;
use crate::course::{Exercise, ExerciseAttempt, ExerciseRecord, ExerciseState, embedded_assets};
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::exercise_panel::Task as Say;
use crate::texts::decimal;
use crate::texts::incidents::Incidents;

use super::effective_keymap::Words;
use super::lesson_panel::paragraphs;
use super::page_model::{Block, Link, Page, Role, Target, Text};

/// What is known of the learner's file.
#[derive(Clone, Debug, Default)]
pub enum Standing {
    /// It is being judged.
    #[default]
    Judging,
    /// It cannot be read, or the exercise is broken: the reason in words.
    Wrong(String),
    /// It was judged.
    Judged(Box<ExerciseAttempt>),
}

/// What the further seeds said so far.
#[derive(Clone, Debug, Default)]
pub struct Seeds {
    /// Which passed, in the order of play.
    pub passed: Vec<u64>,
    /// How many were played.
    pub played: u64,
    /// The first that failed after seed 1 had passed, with its lines.
    pub broken: Option<(u64, Vec<CheckResult>)>,
}

impl Seeds {
    /// How many there are.
    #[must_use]
    pub fn all() -> u64 {
        MORE_SEEDS.end() - MORE_SEEDS.start() + 1
    }

    /// Every one was played.
    #[must_use]
    pub fn is_done(&self) -> bool {
        self.played >= Seeds::all()
    }
}

/// What a line of the task panel stands for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Place {
    /// This line of the verdict.
    Line(usize),
    /// This line of the verdict on the broken seed.
    Seed(usize),
    /// The question of this name.
    Question(String),
    /// Another exercise.
    Exercise(String),
}

impl Place {
    /// As the page carries it.
    #[must_use]
    pub fn target(&self) -> Target {
        Target::Named(match self {
            Place::Line(number) => format!("line/{number}"),
            Place::Seed(number) => format!("seed/{number}"),
            Place::Question(name) => format!("question/{name}"),
            Place::Exercise(id) => format!("exercise/{id}"),
        })
    }

    /// What a target of the task panel stands for; none for any other.
    #[must_use]
    pub fn of(target: &Target) -> Option<Place> {
        let Target::Named(name) = target else { return None };
        let (kind, rest) = name.split_once('/')?;
        match kind {
            "line" => rest.parse().ok().map(Place::Line),
            "seed" => rest.parse().ok().map(Place::Seed),
            "question" => Some(Place::Question(rest.to_owned())),
            "exercise" => Some(Place::Exercise(rest.to_owned())),
            _ => None,
        }
    }
}

/// What the page is made of.
#[derive(Clone, Copy, Debug)]
pub struct Task<'t> {
    /// The exercise.
    pub exercise: &'t Exercise,
    /// What the learner has done so far.
    pub record: &'t ExerciseRecord,
    /// The last save.
    pub standing: &'t Standing,
    /// The further seeds.
    pub seeds: &'t Seeds,
    /// The exercises of earlier chapters that were skipped.
    pub skipped: &'t [&'t str],
    /// The next exercise that is neither done nor skipped.
    pub next: Option<&'t str>,
    /// The reader's words.
    pub words: Words<'t>,
    /// Signs of ASCII only.
    pub ascii: bool,
}

/// The word of a state.
#[must_use]
pub fn word(state: ExerciseState) -> (Role, Say) {
    match state {
        ExerciseState::New => (Role::Waiting, Say::New),
        ExerciseState::Tried => (Role::Starting, Say::Tried),
        ExerciseState::Done => (Role::Good, Say::Solved),
        ExerciseState::Skipped => (Role::Unknown, Say::Skipped),
    }
}

impl Task<'_> {
    /// The page.
    #[must_use]
    pub fn page(&self) -> Page {
        let lang = self.words.lang;
        let exercise = self.exercise;
        let args = [
            ("id", exercise.id.split('-').take(2).collect::<Vec<_>>().join("-")),
            ("title", exercise.title.clone()),
        ];
        let how = if cfg!(target_arch = "wasm32") { Say::FileInBrowser } else { Say::File };
        let file = match exercise.incident {
            Some(_) => Incidents::InPanel.text(lang).to_owned(),
            None => self.words.fill(how, &[("file", exercise.learner_paths().join(", "))]),
        };
        let attempts = self.record.attempts.to_string();
        let (role, state) = word(self.record.state);
        let minutes = exercise.minutes.to_string();
        let state =
            [("state", state.text(lang).to_owned()), ("attempts", attempts), ("minutes", minutes)];
        let skipped = self.skipped.join(", ");
        let told = exercise.blocks();
        // The title stands on the panel.
        let mut text = paragraphs(&told, self.words);
        if text.first().is_some_and(|first| first.letters() == exercise.title) {
            text.remove(0);
        }
        text.push(Text::new(Role::Faint, file));
        let given = exercise.handouts().into_iter().skip(exercise.learner_paths().len());
        let given = given.map(|(name, _)| name).collect::<Vec<_>>().join(", ");
        if !given.is_empty() {
            text.push(Text::new(Role::Faint, Incidents::ToRead.fill(lang, &[("files", given)])));
        }
        text.push(Text::state(role, Say::Progress.fill(lang, &state), self.ascii));
        if !skipped.is_empty() {
            let missing = Say::Missing.fill(lang, &[("ids", skipped)]);
            text.push(Text::state(Role::Unknown, missing, self.ascii));
        }
        let mut blocks = vec![Block::Prose(text)];
        blocks.push(Block::Heading(Text::new(Role::Title, Say::Result.text(lang))));
        match self.standing {
            Standing::Judging => blocks.push(self.one(Role::Starting, Say::Judging.text(lang))),
            Standing::Wrong(why) => {
                let say = if is_diagnostic(why) { Say::Invalid } else { Say::Wrong };
                blocks.push(self.one(Role::Bad, say.text(lang)));
                blocks.push(Block::Prose(error_excerpt::lines(why)));
            }
            Standing::Judged(attempt) => self.verdict(attempt, &mut blocks),
        }
        blocks.extend(self.hints());
        Page { title: Text::plain(Say::Head.fill(lang, &args)), blocks }
    }

    fn one(&self, role: Role, text: &str) -> Block {
        Block::Prose(vec![Text::state(role, text, self.ascii)])
    }

    fn verdict(&self, attempt: &ExerciseAttempt, blocks: &mut Vec<Block>) {
        let (lang, verdict) = (self.words.lang, &attempt.verdict);
        if !verdict.open.is_empty() {
            let say = if attempt.runs.is_empty() { Say::Predict } else { Say::Answers };
            blocks.push(self.one(Role::Waiting, say.text(lang)));
            blocks.push(Block::Chain(self.questions(&attempt.work)));
            return;
        }
        let held = verdict.lines.iter().filter(|line| line.held).count();
        let args = [("held", held.to_string()), ("all", verdict.lines.len().to_string())];
        let head = if verdict.passed() {
            let say = if attempt.wants_seeds() { Say::HeldFirst } else { Say::Held };
            Text::state(Role::Good, say.fill(lang, &args), self.ascii)
        } else {
            Text::state(Role::Bad, Say::NotHeld.fill(lang, &args), self.ascii)
        };
        let mut texts = vec![head];
        // Whoever has not tried yet has made no error.
        if let Some((_, note)) = verdict.note.as_ref().filter(|_| self.record.attempts > 0) {
            let note = Say::MistakeNote.fill(lang, &[("note", note.as_str())]);
            texts.push(Text::state(Role::Warning, note, self.ascii));
        }
        blocks.push(Block::Prose(texts));
        let numbered = verdict.lines.iter().enumerate();
        let links = numbered.flat_map(|(number, line)| self.line(Place::Line(number), line));
        blocks.push(Block::Chain(links.collect()));
        let is_of_a_value = |line: &CheckResult| fails_on_one_value(self.exercise, line);
        if attempt.wants_seeds() && !verdict.lines.iter().any(is_of_a_value) {
            self.seeds(verdict.passed(), blocks);
        }
        if self.record.state == ExerciseState::Done {
            self.finished(&verdict.why(self.exercise, lang), blocks);
        }
    }

    /// Every question with the answer it has.
    fn questions(&self, work: &Submission) -> Vec<Link> {
        let given = |question: &ExerciseQuestion| {
            let Submission::Answers(answers) = work else { return None };
            let answer = answers.get(&question.name)?;
            match answer {
                LearnerAnswer::Hole => None,
                LearnerAnswer::Number(_) => Some(decimal(self.words.lang, &answer.shown())),
                LearnerAnswer::Text(_) | LearnerAnswer::List(_) => Some(answer.shown()),
            }
        };
        let both = |question: &ExerciseQuestion| {
            let target = Place::Question(question.name.clone()).target();
            let under = match given(question) {
                Some(answer) => {
                    let answer = format!("{answer} {}", question.unit);
                    let text = Say::Given.fill(self.words.lang, &[("answer", answer.trim())]);
                    Text::state(Role::Good, text, self.ascii)
                }
                None => Text::state(Role::Waiting, Say::NoAnswer.text(self.words.lang), self.ascii),
            };
            let link = |depth: u32, text: Text| Link {
                target: Some(target.clone()),
                depth,
                at: String::new(),
                text,
            };
            [link(0, Text::plain(question.ask.as_str())), link(1, under)]
        };
        self.exercise.questions.iter().flat_map(both).collect()
    }

    /// One demand: whether it held, and what stands against it.
    fn line(&self, place: Place, line: &CheckResult) -> Vec<Link> {
        let lang = self.words.lang;
        let role = if line.held { Role::Good } else { Role::Bad };
        let target = Some(place.target());
        let link = |depth: u32, text: Text| Link {
            target: target.clone(),
            depth,
            at: String::new(),
            text,
        };
        let at = line.at.map(|at| number_format::moment(lang, at));
        let demand = match &at {
            Some(at) if line.held && line.sides.is_none() => {
                let args = [("demand", line.demand.as_str()), ("at", at.as_str())];
                Say::At.fill(lang, &args)
            }
            Some(_) | None => line.demand.clone(),
        };
        let mut links = vec![link(0, Text::state(role, demand, self.ascii))];
        let mut under = |text: String| links.push(link(1, Text::plain(text)));
        if let Some((given, _)) = &line.sides {
            under(line.seen.clone());
            let first = self.record.first.get(&line.name);
            // A number stands there with its point, and the answer with its unit.
            let first = first.map(|first| decimal(lang, first));
            if let Some(first) = first.filter(|first| !given.starts_with(first.as_str())) {
                let asked = self.exercise.questions.iter().find(|asked| asked.name == line.name);
                let unit = asked.map_or("", |asked| asked.unit.as_str());
                let answer = format!("{first} {unit}");
                under(Say::FirstGuess.fill(lang, &[("answer", answer.trim())]));
            }
            return links;
        }
        if line.held {
            return links;
        }
        if let Some(case) = &line.case {
            under(Say::InCase.fill(lang, &[("case", case.as_str())]));
        }
        match at {
            Some(at) => {
                under(Say::Seen.fill(lang, &[("at", at), ("seen", line.seen.clone())]));
            }
            None if line.seen.is_empty() => {}
            None => under(Say::SeenPlain.fill(lang, &[("seen", line.seen.as_str())])),
        }
        if let Some(object) = &line.object {
            under(Say::About.fill(lang, &[("object", object.as_str())]));
        }
        if let Some((at, cause)) = &line.cause {
            let args = [("at", number_format::moment(lang, *at)), ("cause", cause.clone())];
            under(Say::Cause.fill(lang, &args));
        }
        links
    }

    /// What chance has to do with it.
    fn seeds(&self, first_passed: bool, blocks: &mut Vec<Block>) {
        let (lang, seeds) = (self.words.lang, self.seeds);
        let passed = u64::try_from(seeds.passed.len()).unwrap_or(u64::MAX);
        let all = Seeds::all();
        let args = [
            ("played", seeds.played.to_string()),
            ("passed", passed.to_string()),
            ("all", all.to_string()),
        ];
        if let Some((seed, lines)) = &seeds.broken {
            let text = Say::SeedBroken.fill(lang, &[("seed", seed.to_string())]);
            blocks.push(self.one(Role::Bad, &text));
            let failed = lines.iter().enumerate().filter(|(_, line)| !line.held);
            let links = failed.flat_map(|(number, line)| self.line(Place::Seed(number), line));
            blocks.push(Block::Chain(links.collect()));
        }
        let (role, say) = match (seeds.is_done(), passed) {
            (false, _) => (Role::Starting, Say::SeedsRun),
            (true, passed) if passed == all && first_passed => (Role::Good, Say::SeedsAll),
            (true, passed) if passed == all => (Role::Warning, Say::SeedsFirst),
            (true, 0) => (Role::Unknown, Say::SeedsNone),
            (true, _) => (Role::Warning, Say::SeedsSome),
        };
        blocks.push(self.one(role, &say.fill(lang, &args)));
    }

    fn finished(&self, why: &str, blocks: &mut Vec<Block>) {
        blocks.push(self.one(Role::Good, &self.words.text(Say::Done)));
        let lang = self.words.lang;
        for (key, text) in
            [(Say::WhyItWorked, why), (Say::InRealClusters, self.exercise.debrief.real.text(lang))]
        {
            blocks.push(Block::Heading(Text::new(Role::Title, key.text(lang))));
            blocks.push(Block::Prose(vec![Text::plain(text)]));
        }
        let title =
            |id: &str| localized_exercise(id, self.words.lang)?.value.map(|next| next.title);
        if let Some((id, title)) = self.next.and_then(|id| Some((id, title(id)?))) {
            let text = Say::Next.fill(self.words.lang, &[("id", id), ("title", title.as_str())]);
            blocks.push(Block::Chain(vec![Link {
                target: Some(Place::Exercise(id.to_owned()).target()),
                depth: 0,
                at: String::new(),
                text: Text::state(Role::Act, text, self.ascii),
            }]));
        }
    }

    /// The rungs that were shown, and how many there are.
    fn hints(&self) -> Vec<Block> {
        let all = self.exercise.hints.len();
        let shown = usize::try_from(self.record.hint).unwrap_or(all).min(all);
        let mut lines: Vec<Text> = hints(self.exercise, shown, self.words.lang);
        if shown < all {
            let args = [("rung", shown.to_string()), ("all", all.to_string())];
            lines.push(Text::new(Role::Faint, self.words.fill(Say::HintHow, &args)));
        }
        let title = Text::new(Role::Title, Say::HintTitle.text(self.words.lang));
        vec![Block::Heading(title), Block::Prose(lines)]
    }
}

/// Whether a line failed on one of a case's values. The further seeds take turns with these, so
/// their results say nothing about chance.
pub(super) fn fails_on_one_value(exercise: &Exercise, line: &CheckResult) -> bool {
    let case = line.case.as_deref().filter(|_| !line.held).unwrap_or_default();
    exercise.cases.iter().any(|it| it.each.len() > 1 && case.starts_with(&format!("{}: ", it.name)))
}

/// Whether a reason begins with a diagnostic and its code: the file was read, and is invalid.
pub(super) fn is_diagnostic(why: &str) -> bool {
    why.trim_start().lines().next().is_some_and(|first| first.contains("]: "))
}

/// The first rungs of the hint.
#[must_use]
pub fn hints(exercise: &Exercise, shown: usize, lang: Lang) -> Vec<Text> {
    let all = exercise.hints.len().to_string();
    let rungs = exercise.hints.iter().take(shown).enumerate();
    rungs
        .map(|(place, hint)| {
            let args =
                [("rung", (place + 1).to_string()), ("all", all.clone()), ("hint", hint.clone())];
            Text::plain(Say::HintOf.fill(lang, &args))
        })
        .collect()
}

/// The exercise after this one that is neither done nor skipped, the first ones last.
#[must_use]
pub fn next_after(id: &str, state: impl Fn(&str) -> ExerciseState) -> Option<&'static str> {
    let ids = embedded_assets::exercise_ids();
    let here = ids.iter().position(|one| *one == id).map_or(0, |place| place + 1);
    let (before, after) = ids.split_at(here);
    let mut all = after.iter().chain(before).copied();
    all.find(|one| {
        *one != id && !matches!(state(one), ExerciseState::Done | ExerciseState::Skipped)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course::grading::load_embedded;
    use crate::course::{LearnerProgress, attempt, exercise};
    use crate::dashboard::effective_keymap::Keymap;
    use crate::dashboard::screen_reader::speak;

    fn said(id: &str, file: &str) -> String {
        let exercise = exercise(id).and_then(|loaded| loaded.value).expect("an exercise");
        let work = load_embedded(&exercise, file).value.expect("its file");
        let tried = attempt(&exercise, work, Lang::Tr).expect("judged");
        let mut progress = LearnerProgress::default();
        progress.next_hint(id, exercise.hints.len());
        progress.of(id).attempts = 1;
        let task = Task {
            exercise: &exercise,
            record: progress.of(id),
            standing: &Standing::Judged(Box::new(tried)),
            seeds: &Seeds::default(),
            skipped: &[],
            next: None,
            words: Words { lang: Lang::Tr, keys: &Keymap::default() },
            ascii: false,
        };
        speak(&task.page(), Lang::Tr).join("\n")
    }

    #[test]
    fn a_wrong_answer_names_time_object_and_cause() {
        let said = said("14-b-alarmi-kisalt", "yanlis-yalniz-pay.ron");
        for wanted in [
            "60. saniyede n2",
            "2/3 tuttu",
            "olan: 150,000 s anında",
            "nesne: deployment/web",
            "neden: 60,000 s anında",
            "yanılgı",
            "ipucu 1/4",
        ] {
            assert!(said.contains(wanted), "{wanted} in\n{said}");
        }
    }

    #[test]
    fn an_outcome_stands_beside_its_prediction_once_that_is_right() {
        let wrong = said("14-a-dugum-zaman-cizgisi", "yanlis-hemen.ron");
        assert!(wrong.contains("doğrusu daha büyük") && !wrong.contains("olan 48,"), "{wrong}");
        let right = said("14-a-dugum-zaman-cizgisi", "solution.ron");
        assert!(right.contains("tahmin 48 s · olan 48,"), "{right}");
        let open = self::said("14-a-dugum-zaman-cizgisi", "start.ron");
        assert!(open.contains("Önce tahmin edin") && !open.contains("olan"), "{open}");
    }

    #[test]
    fn places_are_read_as_they_are_written() {
        for place in [
            Place::Line(3),
            Place::Seed(0),
            Place::Question("ilk".to_owned()),
            Place::Exercise("14-b".to_owned()),
        ] {
            assert_eq!(Place::of(&place.target()), Some(place));
        }
        assert_eq!(Place::of(&Target::Named("lesson/14".to_owned())), None);
    }
}
