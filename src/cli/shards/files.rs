//! The folder of a sharded job: one file that describes the job, and one file per finished shard.
//!
//! A shard's file has two lines: a header with the identity of its job and a checksum, and the results.

use std::io::{self, ErrorKind};
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::kernel::Digest;
use crate::texts::shards::Shards;
use crate::texts::{Key as _, Lang};

use super::{Job, SHARDS_MAX, Shard};
use crate::cli::engine_fingerprint::Build;
use crate::cli::output::atomic_write;
use crate::cli::output::io_error_messages::reason;
use crate::cli::read_text_file;

const JOB_FILE: &str = "prova-job.json";
const JOB_SCHEMA: &str = "prova.job/1";
const SHARD_SCHEMA: &str = "prova.shard/1";

/// What tells one job from another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Identity {
    /// The version of Prova and the fingerprint of its engine.
    build: String,
    verb: String,
    pub(super) command: String,
    seeds: RangeInclusive<u64>,
    pub(super) shards: u64,
    /// The checksum of the description.
    input: String,
}

impl Identity {
    fn of<D: Serialize>(job: &Job<D>, shards: u64) -> io::Result<Identity> {
        Ok(Identity {
            build: this_build(),
            verb: job.verb.to_owned(),
            command: job.command.clone(),
            seeds: job.seeds.clone(),
            shards,
            input: checksum(&serde_json::to_string(&job.description)?),
        })
    }

    /// How this job differs from the `wanted` one.
    fn difference(&self, wanted: &Identity, lang: Lang) -> String {
        if self.build != wanted.build {
            Shards::OtherBuild.fill(lang, &[("found", &self.build), ("wanted", &wanted.build)])
        } else if self.command != wanted.command {
            Shards::OtherOptions.fill(lang, &[("command", &self.command)])
        } else if self.shards != wanted.shards {
            Shards::OtherCount.fill(lang, &[("count", self.shards.to_string())])
        } else {
            Shards::OtherInput.text(lang).to_owned()
        }
    }
}

#[derive(Serialize, Deserialize)]
struct JobFile<D> {
    schema: String,
    job: Identity,
    description: D,
}

#[derive(Serialize, Deserialize)]
struct ShardHeader {
    schema: String,
    job: Identity,
    shard: u64,
    /// The checksum of the second line.
    results: String,
}

/// Why a shard's file cannot be used.
pub(super) enum Defect {
    Missing,
    Unreadable(io::Error),
    Damaged,
    Foreign(Box<Identity>),
}

impl Defect {
    pub(super) fn text(&self, wanted: &Identity, lang: Lang) -> String {
        match self {
            Defect::Missing => Shards::Missing.text(lang).to_owned(),
            Defect::Unreadable(why) => reason(why, lang),
            Defect::Damaged => Shards::Damaged.text(lang).to_owned(),
            Defect::Foreign(job) => {
                Shards::Foreign.fill(lang, &[("how", job.difference(wanted, lang))])
            }
        }
    }
}

/// A folder, and the job that it belongs to.
pub(super) struct Folder {
    path: PathBuf,
    pub(super) identity: Identity,
}

impl Folder {
    /// Makes the folder that of this job. Of several processes that start at once, the first decides.
    ///
    /// Errors: a sentence; the folder cannot be written to, or belongs to another job.
    pub(super) fn claim<D: Serialize>(
        path: &Path,
        job: &Job<D>,
        shards: u64,
        lang: Lang,
    ) -> Result<Folder, String> {
        let file = path.join(JOB_FILE);
        let failed = |why: io::Error| unwritable(&file, &why, lang);
        let identity = Identity::of(job, shards).map_err(failed)?;
        let (schema, description) = (JOB_SCHEMA.to_owned(), &job.description);
        let content = JobFile { schema, job: identity.clone(), description };
        let text = serde_json::to_string(&content).map_err(|why| failed(why.into()))? + "\n";
        match atomic_write::create(&file, text.as_bytes()) {
            Err(why) if why.kind() == ErrorKind::AlreadyExists => {
                let found = read_text_file::read(&file).map_err(failed)?;
                if found != text {
                    let other = serde_json::from_str::<JobFile<Value>>(&found).ok();
                    if let Some(other) = other.filter(|other| other.job != identity) {
                        return Err(other_job(path, &other.job, &identity, lang));
                    }
                    // It is cut off or damaged.
                    atomic_write::replace(&file, text.as_bytes()).map_err(failed)?;
                }
            }
            created => created.map_err(failed)?,
        }
        Ok(Folder { path: path.to_owned(), identity })
    }

    /// Reads the job of a folder.
    ///
    /// Errors: a sentence; there is no job, or it is not the expected one, or not one for this build.
    pub(super) fn open<D: Serialize + DeserializeOwned>(
        path: &Path,
        verb: &'static str,
        expected: Option<&Job<D>>,
        lang: Lang,
    ) -> Result<(Folder, Job<D>), String> {
        let file = path.join(JOB_FILE);
        let no_job = |why: &str| {
            Shards::NoJob.fill(lang, &[("file", file.display().to_string().as_str()), ("why", why)])
        };
        let damaged = || no_job(Shards::Damaged.text(lang));
        let text = read_text_file::read(&file).map_err(|why| no_job(&reason(&why, lang)))?;
        let JobFile::<Value> { job: found, description, .. } =
            serde_json::from_str(&text).map_err(|_| damaged())?;
        let folder = path.display().to_string();
        if found.build != this_build() {
            let args = [("folder", folder), ("found", found.build), ("wanted", this_build())];
            return Err(Shards::MergeWithOtherBuild.fill(lang, &args));
        }
        if found.verb != verb {
            return Err(Shards::OtherVerb.fill(lang, &[("folder", folder), ("verb", found.verb)]));
        }
        let description = serde_json::from_value(description).map_err(|_| damaged())?;
        let (command, seeds) = (found.command.clone(), found.seeds.clone());
        let job = Job { verb, command, seeds, description };
        let identity = |job: &Job<D>| Identity::of(job, found.shards).map_err(|_| damaged());
        let is_possible = (1..=SHARDS_MAX).contains(&found.shards) && !found.seeds.is_empty();
        if !is_possible || identity(&job)? != found {
            return Err(damaged());
        }
        if let Some(wanted) = expected.map(identity).transpose()?.filter(|own| *own != found) {
            return Err(other_job(path, &found, &wanted, lang));
        }
        Ok((Folder { path: path.to_owned(), identity: found }, job))
    }

    pub(super) fn shards(&self) -> impl Iterator<Item = Shard> {
        let count = self.identity.shards;
        (1..=count).map(move |index| Shard { index, count })
    }

    /// `shard-03-of-64.jsonl`.
    pub(super) fn file(&self, Shard { index, count }: Shard) -> PathBuf {
        let digits = count.to_string().len();
        self.path.join(format!("shard-{index:0digits$}-of-{count}.jsonl"))
    }

    /// The files of a split into another number of shards, sorted.
    pub(super) fn strays(&self) -> Vec<String> {
        let own = format!("-of-{}.jsonl", self.identity.shards);
        let entries = std::fs::read_dir(&self.path).into_iter().flatten();
        let names = entries.filter_map(|entry| entry.ok()?.file_name().into_string().ok());
        let mut strays: Vec<String> = names
            .filter(|name| name.starts_with("shard-") && name.ends_with(".jsonl"))
            .filter(|name| !name.ends_with(&own))
            .map(|name| self.path.join(name).display().to_string())
            .collect();
        strays.sort_unstable();
        strays
    }

    /// The results of a finished shard.
    pub(super) fn read<T: DeserializeOwned>(&self, shard: Shard) -> Result<Vec<T>, Defect> {
        let text = read_text_file::read(self.file(shard)).map_err(|why| {
            if why.kind() == ErrorKind::NotFound {
                Defect::Missing
            } else {
                Defect::Unreadable(why)
            }
        })?;
        let (header, results) = text.trim_end().split_once('\n').ok_or(Defect::Damaged)?;
        let header: ShardHeader = serde_json::from_str(header).map_err(|_| Defect::Damaged)?;
        if header.job != self.identity {
            return Err(Defect::Foreign(Box::new(header.job)));
        }
        if header.shard != shard.index || header.results != checksum(results) {
            return Err(Defect::Damaged);
        }
        let results: Vec<T> = serde_json::from_str(results).map_err(|_| Defect::Damaged)?;
        let last = shard.seeds(&self.identity.seeds).map(|seeds| seeds.end() - seeds.start());
        if (results.len() as u64).checked_sub(1) == last {
            Ok(results)
        } else {
            Err(Defect::Damaged)
        }
    }

    /// Errors: a sentence with the system's reason.
    pub(super) fn write<T: Serialize>(
        &self,
        shard: Shard,
        results: &[T],
        lang: Lang,
    ) -> Result<(), String> {
        let file = self.file(shard);
        let write = || {
            let results = serde_json::to_string(results)?;
            let header = serde_json::to_string(&ShardHeader {
                schema: SHARD_SCHEMA.to_owned(),
                job: self.identity.clone(),
                shard: shard.index,
                results: checksum(&results),
            })?;
            atomic_write::replace(&file, format!("{header}\n{results}\n").as_bytes())
        };
        write().map_err(|why| unwritable(&file, &why, lang))
    }
}

fn this_build() -> String {
    let Build { version, engine } = Build::current();
    format!("{version}+{}", engine.unwrap_or_default())
}

fn checksum(text: &str) -> String {
    let mut digest = Digest::default();
    digest.fold_str(text);
    format!("{:016x}", digest.value())
}

fn other_job(folder: &Path, found: &Identity, wanted: &Identity, lang: Lang) -> String {
    let args = [("folder", folder.display().to_string()), ("how", found.difference(wanted, lang))];
    Shards::OtherJob.fill(lang, &args)
}

fn unwritable(file: &Path, why: &io::Error, lang: Lang) -> String {
    let args = [("file", file.display().to_string()), ("why", reason(why, lang))];
    Shards::Unwritable.fill(lang, &args)
}
