//! Names the workspace's files for a learner: by their task or chapter, and not by their path.

use std::collections::BTreeMap;

use prova_course::embedded_assets::exercise_ids;
use prova_course::exam::{ExamCode, ExamFile};
use prova_course::exercise_schema::localized_exercise;
use prova_course::review::SOLVED_FILE;
use prova_course::{incident_journal, practice};
use prova_dashboard::hosting::{LESSONS_FILE, PROGRESS_FILE, chapter_ids};
use prova_ui_texts::{Key as _, Lang};

use crate::history::HISTORY_FILE;
use crate::own_files::TYPED_MANIFEST;
use crate::sessions::SESSION_STEM;
use crate::store::{BrowserStore, file_name};
use crate::workspace::{
    DRAFTS, FILES_FOLDER, FORM_ANSWERS, RUN_PREFIX, exercise_of, form_answer_of, is_exam_file,
    kept_version_of, run_name,
};

prova_ui_texts::texts! {
    enum LabelText {
        Exam { tr: "Sınav {code}", en: "Exam {code}" },
        ExamPart { tr: "Sınav {code}, soru {parts}", en: "Exam {code}, part {parts}" },
        Practice { tr: "Pratik {id}", en: "Practice {id}" },
        Chapter { tr: "{number}. bölüm", en: "Chapter {number}" },
        Playground { tr: "Deneme alanı", en: "Playground" },
        Dashboard { tr: "Gösterge paneli", en: "Dashboard" },
        Links { tr: "Paylaşılan bağlantı", en: "Shared link" },
        Figures { tr: "Şekiller", en: "Figures" },
        Questions { tr: "Bölümlerdeki sorular ve tahminler", en: "Questions and predictions in chapters" },
        Commands { tr: "{place}: onarımınız", en: "{place}: your repair" },
        SolvedCommands { tr: "{place}: geçen onarımınız", en: "{place}: your repair that passed" },
        Answers { tr: "{place}: yanıtlarınız", en: "{place}: your answers" },
        FormAnswer { tr: "{place}: denetlenmemiş yanıt ({question})", en: "{place}: unchecked answer ({question})" },
        Output { tr: "{place}: kabuk çıktısı", en: "{place}: shell output" },
        Run { tr: "{place}: küme ve kabuk", en: "{place}: cluster and shell" },
        Scene { tr: "{place}: {scene} sahnesi", en: "{place}: scene {scene}" },
        Session { tr: "{place}: oturum", en: "{place}: session" },
        Typed { tr: "{place}: yazdığınız bildirim dosyası", en: "{place}: the manifest that you typed" },
        Progress { tr: "Alıştırmalardaki ilerleme", en: "Progress in exercises" },
        Lessons { tr: "Bölümlerdeki ilerleme", en: "Progress in chapters" },
        History { tr: "Komut geçmişi", en: "Command history" },
    }
}

pub(crate) fn exam_part(code: ExamCode, part: usize, lang: Lang) -> String {
    LabelText::ExamPart.fill(lang, &[("code", code.to_string()), ("parts", (part + 1).to_string())])
}

/// For each part of an exam, the name of the run that holds its shell's output.
pub(crate) fn exam_run_names(code: ExamCode) -> Vec<String> {
    code.requests().unwrap_or_default().iter().map(|request| run_name(&request.id())).collect()
}

fn exam_code(name: &str) -> Option<ExamCode> {
    ExamCode::parse(name.strip_prefix("exam-")?.strip_suffix(".json")?).ok()
}

/// An exercise's number and title, or the ID of a practice incident, whose title is costly to generate.
fn task_name(id: &str, lang: Lang) -> String {
    if practice::Request::from_id(id).is_some() {
        return LabelText::Practice.fill(lang, &[("id", id)]);
    }
    let exercise = localized_exercise(id, lang).and_then(|loaded| loaded.value);
    let number = Vec::from_iter(id.split('-').take(2)).join("-");
    exercise.map_or_else(|| id.to_owned(), |exercise| format!("{number} {}", exercise.title))
}

pub(crate) struct Labels {
    lang: Lang,
    /// The exam's part to which a run belongs, by the name of the run.
    exam_parts: BTreeMap<String, String>,
    /// The names of the tasks that have files in the workspace, by ID.
    tasks: BTreeMap<String, String>,
}

impl Labels {
    pub(crate) fn new(store: &BrowserStore, lang: Lang) -> Labels {
        let (mut exam_parts, mut tasks) = (BTreeMap::new(), BTreeMap::new());
        for (name, _) in store.files_in("") {
            if let Some(id) = exercise_of(name) {
                tasks.entry(id.to_owned()).or_insert_with(|| task_name(id, lang));
            } else if let Some(code) = exam_code(name) {
                let runs = exam_run_names(code).into_iter().enumerate();
                exam_parts.extend(runs.map(|(part, run)| (run, exam_part(code, part, lang))));
            }
        }
        Labels { lang, exam_parts, tasks }
    }

    pub(crate) fn task(&self, id: &str) -> String {
        self.tasks.get(id).cloned().unwrap_or_else(|| task_name(id, self.lang))
    }

    fn task_of_run(&self, name: &str) -> Option<String> {
        let stem = name.strip_prefix(RUN_PREFIX)?.trim_end_matches(".json");
        if exercise_ids().contains(&stem) {
            return Some(self.task(stem));
        }
        let practice = || LabelText::Practice.fill(self.lang, &[("id", stem)]);
        self.exam_parts.get(name).cloned().or_else(|| stem.starts_with("practice-").then(practice))
    }

    pub(crate) fn is_run_of_task(&self, name: &str) -> bool {
        self.task_of_run(name).is_some()
    }

    /// The task, chapter or page to which a file belongs.
    pub(crate) fn place(&self, name: &str) -> String {
        if let Some(id) = exercise_of(name).or_else(|| form_answer_of(name)) {
            return self.task(id);
        }
        if let Some(task) = self.task_of_run(name) {
            return task;
        }
        let owner = name.strip_prefix(FILES_FOLDER).or_else(|| name.strip_prefix(RUN_PREFIX));
        let text = match owner {
            Some(owner) if chapter_ids().iter().any(|id| owner.starts_with(id)) => {
                let number = owner.split('-').next().unwrap_or_default().trim_start_matches('0');
                return LabelText::Chapter.fill(self.lang, &[("number", number)]);
            }
            Some(owner) if owner.starts_with("playground") => LabelText::Playground,
            Some(owner) if owner.starts_with("link") => LabelText::Links,
            Some(owner) if !owner.starts_with("dashboard") => LabelText::Figures,
            None if name.starts_with(FORM_ANSWERS) => LabelText::Questions,
            Some(_) | None => LabelText::Dashboard,
        };
        text.text(self.lang).to_owned()
    }

    /// A file's place, and what it holds.
    pub(crate) fn file(&self, name: &str) -> String {
        let (lang, owner) = (self.lang, self.place(name));
        let file = file_name(name);
        let stem = file.trim_end_matches(".json");
        let text = match name {
            PROGRESS_FILE => LabelText::Progress,
            LESSONS_FILE => LabelText::Lessons,
            HISTORY_FILE => LabelText::History,
            TYPED_MANIFEST => LabelText::Typed,
            _ if is_exam_file(name) => {
                return LabelText::Exam.fill(lang, &[("code", &stem["exam-".len()..])]);
            }
            _ if name.starts_with(SESSION_STEM) => LabelText::Session,
            _ if name.starts_with(RUN_PREFIX) => return self.run(name, &owner),
            _ if name.starts_with(FORM_ANSWERS) => {
                return LabelText::FormAnswer
                    .fill(lang, &[("place", owner.as_str()), ("question", stem)]);
            }
            _ if exercise_of(name).is_some() && file == incident_journal::FILE => {
                LabelText::Commands
            }
            _ if exercise_of(name).is_some() && file == SOLVED_FILE => LabelText::SolvedCommands,
            _ if exercise_of(name).is_some() && file == "answer.ron" => LabelText::Answers,
            _ => {
                let inner = name.strip_prefix(FILES_FOLDER).and_then(|inner| inner.split_once('/'));
                return format!("{owner}: {}", inner.map_or(file, |(_, path)| path));
            }
        };
        text.fill(lang, &[("place", owner)])
    }

    fn run(&self, name: &str, owner: &str) -> String {
        let stem = name[RUN_PREFIX.len()..].trim_end_matches(".json");
        let chapters = chapter_ids();
        let scene_id = chapters.iter().find_map(|id| stem.strip_prefix(id)?.strip_prefix('-'));
        let text = if self.is_run_of_task(name) { LabelText::Output } else { LabelText::Run };
        match scene_id {
            Some(scene_id) if text == LabelText::Run => {
                LabelText::Scene.fill(self.lang, &[("place", owner), ("scene", scene_id)])
            }
            Some(_) | None => text.fill(self.lang, &[("place", owner)]),
        }
    }

    /// The name under which My work lists a file, a draft or a kept version. A kept exam names its parts.
    pub(crate) fn row(&self, name: &str, text: &str) -> String {
        let original = kept_version_of(name).unwrap_or(name);
        if original != name
            && is_exam_file(original)
            && let Ok(file) = ExamFile::parse(text)
        {
            let parts = (0..file.code().part_count()).filter(|part| file.is_attempted(*part));
            let parts = Vec::from_iter(parts.map(|part| (part + 1).to_string())).join(", ");
            if !parts.is_empty() {
                let args = [("code", file.code().to_string()), ("parts", parts)];
                return LabelText::ExamPart.fill(self.lang, &args);
            }
        }
        self.file(original.strip_prefix(DRAFTS).unwrap_or(original))
    }
}
