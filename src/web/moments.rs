//! Makes links and session files of the open run, and opens links.
//!
//! Invariant: a link reads built-in files only, and opening one writes nothing.

use std::sync::Arc;

use prova_course::embedded_assets::{self, EmbeddedSources};
use prova_course::ron_loader;
use prova_course::scenario_translations::ScenarioTranslations;
use prova_dashboard::app::LoadedScenario;
use prova_dashboard::default_key_bindings::Command;
use prova_dashboard::hosting::{chapter_ids, find_chapter, link_version};
use prova_dashboard::page_model::Role;
use prova_dashboard::views::find_view;
use prova_run::scenario::insert_source_entry::{rebase_paths, with_entries, with_field};
use prova_run::scenario::source::Sources;
use prova_run::scenario::{Overrides, load};
use prova_texts::{Key as _, Lang};

use crate::host::Host;
use crate::link::{self, Link, Moment, Refusal};
use crate::link_limits;
use crate::protocol::Output;
use crate::store::file_name;
use crate::texts::Web;

/// Characters of the diagnostics of a link that are shown.
const QUOTED_MAX: usize = 1_500;
/// A folder that marks the names of files in a scenario's text, for [`self_contained`].
const MARK: &str = "@prova-mention@";

/// The text of the scenario `name` as it reads in any folder: it has the text of each file that it
/// names in place of the name, unless the file is built in.
pub(crate) fn self_contained(text: &str, name: &str, sources: &dyn Sources) -> Option<String> {
    // Twice, so that one is left where a name begins with `..`.
    let marked = rebase_paths(text, &format!("{MARK}/{MARK}/{name}"), "session.ron")?;
    let opening = format!("\"{MARK}/");
    let mut parts = marked.split(&opening);
    let mut whole = parts.next()?.to_owned();
    for part in parts {
        let (file, rest) = part.split_once('"')?;
        let file = file.strip_prefix(&opening[1..]).unwrap_or(file);
        let own = sources.read(file).ok()?;
        if embedded_assets::text(file) == Some(&own) {
            whole += &format!("{file:?}");
        } else {
            let runs = own.split('"').map(|it| it.len() - it.trim_start_matches('#').len());
            let hashes = "#".repeat(runs.max().unwrap_or(0) + 1);
            whole += &format!("inline(r{hashes}\"{own}\"{hashes})");
        }
        whole += rest;
    }
    Some(whole)
}

/// The text of a built-in scenario, as it reads in any folder.
fn built_in(scenario: &str) -> Option<String> {
    let name = format!("scenarios/{scenario}.ron");
    let text = embedded_assets::text(&name)?;
    self_contained(text, &name, &EmbeddedSources)
}

fn with_seed(text: &str, seed: u64) -> Option<String> {
    with_field(text, &["seed"], &seed.to_string())
}

/// Whether the link plays a scenario of the list as it is, whose work is known.
fn is_listed(moment: &Moment) -> bool {
    let is_plain = moment.scenario.as_ref().is_some_and(|name| !name.contains('/'));
    is_plain && moment.text.is_none() && moment.steps.is_empty()
}

fn unknown(name: &str, lang: Lang) -> String {
    Web::Unknown.fill(lang, &[("name", name)])
}

/// Loads the run of a link.
fn opened(moment: &Moment, lang: Lang) -> Result<LoadedScenario, String> {
    let scenario = moment.scenario.as_deref().unwrap_or("link");
    let text = moment.text.clone().or_else(|| built_in(scenario));
    let mut text = text.ok_or_else(|| unknown(scenario, lang))?;
    let damaged = || Web::Damaged.fill(lang, &[("part", "text")]);
    if let Some(seed) = moment.seed {
        text = with_seed(&text, seed).ok_or_else(damaged)?;
    }
    if !moment.steps.is_empty() {
        text = with_entries(&text, "steps", moment.steps.iter().cloned()).ok_or_else(damaged)?;
    }
    link_limits::check_text(&text, lang)?;
    let name = format!("{}.ron", file_name(scenario));
    let sources =
        |file: &str| if file == name { Ok(text.clone()) } else { EmbeddedSources.read(file) };
    let loaded = load(&[&name], &Overrides::default(), &sources);
    let why: String = ron_loader::errors(&loaded, lang).chars().take(QUOTED_MAX).collect();
    let mut plan = loaded.value.ok_or_else(|| Web::Invalid.fill(lang, &[("why", why)]))?;
    if !is_listed(moment) {
        link_limits::check_plan(&plan, moment.step, lang)?;
    }
    ScenarioTranslations::of(lang).put_into(&mut plan);
    let chapters = chapter_ids();
    let chapter = |name: &String| find_chapter(name, &chapters).ok_or_else(|| unknown(name, lang));
    let lesson = moment.lesson.as_ref().map(chapter).transpose()?.map(str::to_owned);
    Ok(LoadedScenario { name, text: Some(text), plan: Arc::new(plan), lesson })
}

impl Host {
    /// Opens what a fragment names. If it cannot, what is open stays open.
    pub(crate) fn open_link(&mut self, fragment: &str, anyway: bool) {
        let (lang, ours) = (self.lang(), link_version());
        self.expected_digest = None;
        let theirs = link::version_of(fragment).filter(|theirs| *theirs != ours);
        if let Some(theirs) = theirs.filter(|_| !anyway && fragment.contains('&')) {
            let text = Web::OtherVersion.fill(lang, &[("theirs", theirs), ("ours", ours)]);
            let anyway = Some(fragment.to_owned());
            return self.outputs.push(Output::Message { text, bad: false, anyway });
        }
        let opened = match link::parse(fragment, anyway) {
            Ok(link) => self.follow(link),
            Err(Refusal::TooLong) => Err(Web::TooLong.text(lang).to_owned()),
            Err(Refusal::Damaged(part)) => Err(Web::Damaged.fill(lang, &[("part", part)])),
        };
        if let Err(why) = opened {
            self.warn(why);
        }
    }

    fn follow(&mut self, link: Link) -> Result<(), String> {
        let (lang, chapters) = (self.lang(), chapter_ids());
        let chapter = |name: &str| find_chapter(name, &chapters).ok_or_else(|| unknown(name, lang));
        match link {
            Link::Resume => self.app.resume_course(None),
            Link::Home => self.app.go_home(),
            Link::Lesson(name) => self.app.resume_course(Some(chapter(&name)?)),
            Link::Quiz(name) => self.app.open_quiz(chapter(&name)?),
            Link::Exercise(name) => {
                let ids = embedded_assets::exercise_ids();
                let mut begun = ids.iter().filter(|id| id.starts_with(&name));
                let only = begun.next().filter(|_| begun.next().is_none());
                let id = only.ok_or_else(|| unknown(&name, lang))?;
                self.app.go_home();
                self.app.sit(id)?;
            }
            Link::Moment(moment) => self.open_moment(*moment)?,
        }
        Ok(())
    }

    fn open_moment(&mut self, moment: Moment) -> Result<(), String> {
        let lang = self.lang();
        self.app.open(opened(&moment, lang)?)?;
        self.app.hush();
        self.link_steps_left = (!is_listed(&moment)).then_some(self.link_steps);
        self.app.limit_lookahead(self.link_steps_left);
        match moment.at.as_deref().map(|words| (words, link::time(words))) {
            Some((_, Some(at))) => self.app.seek(at, moment.step),
            Some((words, None)) => self.app.seek_to_text(words)?,
            None => {}
        }
        self.expected_digest = moment.digest;
        self.count_link_steps(self.app.initial_seek_steps());
        if let Some(name) = moment.view {
            self.app.command(Command::View(find_view(&name).ok_or_else(|| unknown(&name, lang))?));
        }
        Ok(())
    }

    /// Compares the digests once the moment of a link is reached. True if it did.
    pub(crate) fn compare_digests(&mut self) -> bool {
        let Some(theirs) = self.expected_digest.take_if(|_| !self.app.is_chasing()) else {
            return false;
        };
        let Some(ours) = self.app.digest().map(|digest| digest.to_string()) else { return false };
        if ours == theirs {
            self.app.tell(Role::Good, Web::SameDigest.fill(self.lang(), &[("digest", ours)]));
        } else {
            self.warn(Web::OtherDigest.fill(self.lang(), &[("ours", ours), ("theirs", theirs)]));
        }
        true
    }

    /// The moment at the cursor.
    fn moment(&self) -> Result<Moment, Web> {
        let branch = self.app.current_branch().ok_or(Web::NoRun)?;
        let (timeline, sources) = (branch.timeline, self.files_of_run());
        let contained = |text: &str| self_contained(text, branch.name, &sources);
        let mut text = branch.text.and_then(contained).ok_or(Web::NoText)?;
        let (seed, cursor) = (timeline.run().sim().seed(), timeline.cursor());
        let stem = file_name(branch.name).trim_end_matches(".ron");
        let original = built_in(stem);
        let is_original = |original: &String| {
            *original == text || with_seed(original, seed).as_ref() == Some(&text)
        };
        let mut is_built_in = original.as_ref().is_some_and(is_original);
        let mut actions: Vec<_> = timeline.actions().iter().collect();
        actions.sort_by_key(|(at, _)| *at);
        let mut steps = Vec::new();
        if actions.iter().any(|(_, action)| !action.objects.is_empty()) {
            // An `apply` names a file, which only the whole text can carry.
            let whole = branch.text.and_then(|text| timeline.actions().written_into(text));
            (text, is_built_in) = (whole.and_then(|it| contained(&it)).ok_or(Web::NoText)?, false);
        } else {
            let step = |at, words: &str| format!("(at: \"{}\", do: {words})", link::seconds(at));
            steps.extend(actions.iter().map(|(at, action)| step(*at, &action.words)));
        }
        Ok(Moment {
            version: Some(link_version()),
            scenario: original.map(|_| stem.to_owned()),
            seed: Some(seed),
            lesson: None,
            text: (!is_built_in).then_some(text),
            steps,
            at: Some(link::seconds(cursor.at)),
            step: Some(cursor.step),
            view: Some(branch.view.to_owned()),
            digest: self.app.digest().map(|digest| digest.to_string()),
        })
    }

    /// The link to the open exercise or lesson.
    fn place(&self) -> Option<String> {
        let exercise = self.app.open_exercise().map(|id| format!("exercise={id}"));
        exercise.or_else(|| self.app.open_chapter_id().map(|id| format!("lesson={id}")))
    }

    /// The fragment with which a reload comes back here. The guided path resumes without one, and
    /// the user's own manifests stay out of the browser's history.
    pub(crate) fn address(&mut self) {
        let fragment = match (self.app.open_chapter_id(), self.place()) {
            (Some(id), _) if self.stored_chapter().as_deref() == Some(id) => String::new(),
            (_, Some(place)) => place,
            (_, None) => {
                let is_built_in = self.app.current_branch().is_some_and(|branch| {
                    built_in(file_name(branch.name).trim_end_matches(".ron")).is_some()
                });
                let moment = is_built_in.then(|| self.moment().ok()).flatten();
                let is_public = |it: &Moment| {
                    it.text.is_none() && !it.steps.iter().any(|step| step.contains("request("))
                };
                let fragment = moment.filter(is_public).map(|moment| moment.fragment());
                let fragment = fragment.filter(|it| it.len() <= link::CHARACTERS_MAX);
                fragment.unwrap_or_else(|| "home".to_owned())
            }
        };
        self.outputs.push(Output::Address { fragment });
    }

    /// Offers the links to here. A link that could not be opened is not given out.
    pub(crate) fn share(&mut self) {
        let lang = self.lang();
        self.app.set_playing(false);
        let moment = self.moment().map_err(|why| why.text(lang).to_owned());
        let own_text = moment.as_ref().is_ok_and(|it| it.text.is_some() || !it.steps.is_empty());
        let fragment = moment.and_then(|moment| {
            let fragment = moment.fragment();
            link::parse(&fragment, false).map_err(|_| Web::DoesNotFit.text(lang))?;
            opened(&moment, lang).map(|_| fragment)
        });
        let (moment, why) = (fragment.clone().ok(), fragment.err());
        self.outputs.push(Output::Share { moment, why, place: self.place(), own_text });
    }

    pub(crate) fn download(&mut self) {
        let name = self.app.current_branch().map_or("", |branch| file_name(branch.name));
        let stem = name.split('.').find(|part| !part.is_empty()).unwrap_or("prova");
        let word = if self.lang() == Lang::Tr { "oturum" } else { "session" };
        self.download_as(&format!("{stem}-{word}"));
    }

    /// Hands the branch to the page as a file for `prova dashboard`.
    pub(crate) fn download_as(&mut self, name: &str) {
        let (lang, name) = (self.lang(), format!("{}.ron", name.trim_end_matches(".ron")));
        let text = self.app.current_branch().ok_or(Web::NoRun).and_then(|branch| {
            let actions = branch.timeline.actions();
            let whole = |text: &str| match actions.is_empty() {
                true => Some(text.to_owned()),
                false => actions.written_into(text),
            };
            let text = branch.text.and_then(whole).ok_or(Web::NoText)?;
            self_contained(&text, branch.name, &self.files_of_run()).ok_or(Web::NoText)
        });
        match text {
            Ok(text) => {
                self.app.saved();
                self.unstored = None;
                self.app.tell(Role::Good, Web::Downloaded.fill(lang, &[("file", &name)]));
                self.outputs.push(Output::Download { name, text });
            }
            Err(why) => self.app.tell(Role::Unknown, why.text(lang)),
        }
    }
}
