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
use crate::ui_texts::shards::ShardText;
use crate::ui_texts::version_compatibility::VersionCompatibilityMessage;
use crate::ui_texts::{Key as _, Lang};

use super::{JobShard, MAX_SHARDS, ShardedJob};
use crate::cli::engine_fingerprint::BuildIdentity;
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::output::{atomic_write, owner_only_file};
use crate::cli::read_text_file;
use crate::cli::windows_support::display_path;

const JOB_FILE: &str = "prova-job.json";
const JOB_SCHEMA: &str = "prova.job/1";
const SHARD_SCHEMA: &str = "prova.shard/1";

/// The fields that identify a job.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename = "Identity")]
pub(super) struct JobIdentity {
    /// The version of Prova and the fingerprint of its engine.
    build: String,
    verb: String,
    pub(super) command: String,
    seeds: RangeInclusive<u64>,
    pub(super) shards: u64,
    /// The checksum of the description.
    input: String,
}

impl JobIdentity {
    fn new<D: Serialize>(job: &ShardedJob<D>, shards: u64) -> io::Result<JobIdentity> {
        Ok(JobIdentity {
            build: current_build(),
            verb: job.verb.to_owned(),
            command: job.command.clone(),
            seeds: job.seeds.clone(),
            shards,
            input: checksum(&serde_json::to_string(&job.description)?),
        })
    }

    /// Describes how this job differs from `expected`.
    fn describe_difference(&self, expected: &JobIdentity, lang: Lang) -> String {
        if self.build != expected.build {
            ShardText::OtherBuild.fill(lang, &[("found", &self.build), ("wanted", &expected.build)])
        } else if self.command != expected.command {
            ShardText::OtherOptions.fill(lang, &[("command", &self.command)])
        } else if self.shards != expected.shards {
            ShardText::OtherCount.fill(lang, &[("count", self.shards.to_string())])
        } else {
            ShardText::OtherInput.text(lang).to_owned()
        }
    }
}

#[derive(Serialize, Deserialize)]
struct JobFile<D> {
    schema: String,
    job: JobIdentity,
    description: D,
}

#[derive(Serialize, Deserialize)]
struct ShardHeader {
    schema: String,
    job: JobIdentity,
    shard: u64,
    /// The checksum of the results, which are stored on the second line of the shard file.
    results: String,
}

/// Why a shard's file cannot be used.
pub(super) enum ShardFileError {
    Missing,
    Unreadable(io::Error),
    Damaged,
    OtherJob(Box<JobIdentity>),
}

impl ShardFileError {
    pub(super) fn text(&self, expected: &JobIdentity, lang: Lang) -> String {
        match self {
            ShardFileError::Missing => ShardText::Missing.text(lang).to_owned(),
            ShardFileError::Unreadable(error) => describe_io_error(error, lang),
            ShardFileError::Damaged => ShardText::Damaged.text(lang).to_owned(),
            ShardFileError::OtherJob(job) => {
                ShardText::Foreign.fill(lang, &[("how", job.describe_difference(expected, lang))])
            }
        }
    }
}

/// Rejects a job file with a different format version, so that it is neither misread nor overwritten.
fn check_job_version(file: &Path, text: &str, lang: Lang) -> Result<(), String> {
    let stored: Value = serde_json::from_str(text).unwrap_or_default();
    let Some(found) = stored["schema"].as_str().filter(|schema| *schema != JOB_SCHEMA) else {
        return Ok(());
    };
    let args = [("found", found), ("known", JOB_SCHEMA)];
    Err(format!(
        "{}: {}",
        display_path(file),
        VersionCompatibilityMessage::LaterFormat.fill(lang, &args)
    ))
}

fn replace(file: &Path, text: &str, is_private: bool) -> io::Result<()> {
    let replace = if is_private { owner_only_file::replace } else { atomic_write::replace_file };
    replace(file, text.as_bytes())
}

/// A job's output directory.
pub(super) struct ShardDirectory {
    path: PathBuf,
    pub(super) identity: JobIdentity,
    is_private: bool,
}

impl ShardDirectory {
    /// Claims the directory for this job. If several processes start at once, the first wins.
    ///
    /// Errors: the directory is not writable or belongs to another job.
    pub(super) fn claim<D: Serialize>(
        path: &Path,
        job: &ShardedJob<D>,
        shards: u64,
        lang: Lang,
    ) -> Result<ShardDirectory, String> {
        let file = path.join(JOB_FILE);
        let failed = |error: io::Error| write_error_message(&file, &error, lang);
        let identity = JobIdentity::new(job, shards).map_err(failed)?;
        let (schema, description) = (JOB_SCHEMA.to_owned(), &job.description);
        let content = JobFile { schema, job: identity.clone(), description };
        let text = serde_json::to_string(&content).map_err(|error| failed(error.into()))? + "\n";
        let create =
            if job.is_private { owner_only_file::create } else { atomic_write::create_new_file };
        match create(&file, text.as_bytes()) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {
                let stored = read_text_file::read(&file).map_err(failed)?;
                if stored != text {
                    check_job_version(&file, &stored, lang)?;
                    let other = serde_json::from_str::<JobFile<Value>>(&stored).ok();
                    if let Some(other) = other.filter(|other| other.job != identity) {
                        return Err(other_job_message(path, &other.job, &identity, lang));
                    }
                    // The existing file is truncated or corrupt.
                    replace(&file, &text, job.is_private).map_err(failed)?;
                }
            }
            created => created.map_err(failed)?,
        }
        Ok(ShardDirectory { path: path.to_owned(), identity, is_private: job.is_private })
    }

    /// Reads the job description from a shard output directory.
    ///
    /// Errors: the job is missing, differs from `expected`, or is from a build that is neither this
    /// one nor an earlier release.
    pub(super) fn open<D: Serialize + DeserializeOwned>(
        path: &Path,
        verb: &'static str,
        expected: Option<&ShardedJob<D>>,
        lang: Lang,
    ) -> Result<(ShardDirectory, ShardedJob<D>), String> {
        let file = path.join(JOB_FILE);
        let no_job = |detail: &str| {
            ShardText::NoJob.fill(lang, &[("file", display_path(&file).as_str()), ("why", detail)])
        };
        let damaged = || no_job(ShardText::Damaged.text(lang));
        let text = read_text_file::read(&file)
            .map_err(|error| no_job(&describe_io_error(&error, lang)))?;
        check_job_version(&file, &text, lang)?;
        let JobFile::<Value> { job: stored, description, .. } =
            serde_json::from_str(&text).map_err(|_| damaged())?;
        let folder = display_path(path);
        if stored.build != current_build() && !is_earlier_release(&stored.build) {
            let args = [("folder", folder), ("found", stored.build), ("wanted", current_build())];
            return Err(ShardText::MergeWithOtherBuild.fill(lang, &args));
        }
        if stored.verb != verb {
            return Err(
                ShardText::OtherVerb.fill(lang, &[("folder", folder), ("verb", stored.verb)])
            );
        }
        let description = serde_json::from_value(description).map_err(|_| damaged())?;
        let (command, seeds) = (stored.command.clone(), stored.seeds.clone());
        let job = ShardedJob { verb, command, seeds, description, is_private: false };
        let identity = |job: &ShardedJob<D>| match JobIdentity::new(job, stored.shards) {
            Ok(identity) => Ok(JobIdentity { build: stored.build.clone(), ..identity }),
            Err(_) => Err(damaged()),
        };
        let is_valid = (1..=MAX_SHARDS).contains(&stored.shards) && !stored.seeds.is_empty();
        if !is_valid || identity(&job)? != stored {
            return Err(damaged());
        }
        if let Some(expected) =
            expected.map(identity).transpose()?.filter(|identity| *identity != stored)
        {
            return Err(other_job_message(path, &stored, &expected, lang));
        }
        Ok((ShardDirectory { path: path.to_owned(), identity: stored, is_private: false }, job))
    }

    /// Warns that the results come from an earlier release, whose seeds may run differently.
    pub(super) fn earlier_release_warning(&self, lang: Lang) -> Option<String> {
        let args = [("folder", display_path(&self.path)), ("found", self.identity.build.clone())];
        is_earlier_release(&self.identity.build)
            .then(|| ShardText::EarlierRelease.fill(lang, &args))
    }

    pub(super) fn shards(&self) -> impl Iterator<Item = JobShard> {
        let count = self.identity.shards;
        (1..=count).map(move |index| JobShard { index, count })
    }

    /// The path of a shard's file, such as `shard-03-of-64.jsonl`.
    pub(super) fn file(&self, JobShard { index, count }: JobShard) -> PathBuf {
        let digits = count.to_string().len();
        self.path.join(format!("shard-{index:0digits$}-of-{count}.jsonl"))
    }

    /// Returns a sorted list of the shard files whose total shard count differs from this job's.
    pub(super) fn stray_files(&self) -> Vec<String> {
        let suffix = format!("-of-{}.jsonl", self.identity.shards);
        let entries = std::fs::read_dir(&self.path).into_iter().flatten();
        let names = entries.filter_map(|entry| entry.ok()?.file_name().into_string().ok());
        let mut stray_files: Vec<String> = names
            .filter(|name| name.starts_with("shard-") && name.ends_with(".jsonl"))
            .filter(|name| !name.ends_with(&suffix))
            .map(|name| display_path(&self.path.join(name)))
            .collect();
        stray_files.sort_unstable();
        stray_files
    }

    /// The results of a finished shard.
    pub(super) fn read_shard_results<T: DeserializeOwned>(
        &self,
        shard: JobShard,
    ) -> Result<Vec<T>, ShardFileError> {
        let text = read_text_file::read(self.file(shard)).map_err(|error| {
            if error.kind() == ErrorKind::NotFound {
                ShardFileError::Missing
            } else {
                ShardFileError::Unreadable(error)
            }
        })?;
        let (header, results) = text.trim_end().split_once('\n').ok_or(ShardFileError::Damaged)?;
        let header: ShardHeader =
            serde_json::from_str(header).map_err(|_| ShardFileError::Damaged)?;
        if header.job != self.identity {
            return Err(ShardFileError::OtherJob(Box::new(header.job)));
        }
        if header.shard != shard.index || header.results != checksum(results) {
            return Err(ShardFileError::Damaged);
        }
        let results: Vec<T> = serde_json::from_str(results).map_err(|_| ShardFileError::Damaged)?;
        let last = shard.seeds(&self.identity.seeds).map(|seeds| seeds.end() - seeds.start());
        if (results.len() as u64).checked_sub(1) == last {
            Ok(results)
        } else {
            Err(ShardFileError::Damaged)
        }
    }

    /// Errors: a message with the I/O error.
    pub(super) fn write<T: Serialize>(
        &self,
        shard: JobShard,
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
            replace(&file, &format!("{header}\n{results}\n"), self.is_private)
        };
        write().map_err(|error| write_error_message(&file, &error, lang))
    }
}

fn is_earlier_release(build: &str) -> bool {
    let version = |build: &str| -> Option<Vec<u64>> {
        build.split(['+', '-']).next()?.split('.').map(|number| number.parse().ok()).collect()
    };
    version(build).zip(version(&current_build())).is_some_and(|(stored, current)| stored < current)
}

fn current_build() -> String {
    let BuildIdentity { version, engine } = BuildIdentity::current();
    format!("{version}+{}", engine.unwrap_or_default())
}

fn checksum(text: &str) -> String {
    let mut digest = Digest::default();
    digest.fold_str(text);
    format!("{:016x}", digest.value())
}

fn other_job_message(
    folder: &Path,
    stored: &JobIdentity,
    expected: &JobIdentity,
    lang: Lang,
) -> String {
    let args =
        [("folder", display_path(folder)), ("how", stored.describe_difference(expected, lang))];
    ShardText::OtherJob.fill(lang, &args)
}

fn write_error_message(file: &Path, error: &io::Error, lang: Lang) -> String {
    let args = [("file", display_path(file)), ("why", describe_io_error(error, lang))];
    ShardText::Unwritable.fill(lang, &args)
}
