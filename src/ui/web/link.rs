//! Parses and formats URL fragments: `name=value` pairs, with long values compressed.
//!
//! `do` is a JSON list of steps, and `text` a whole scenario. Both are compressed with zlib and written in
//! URL-safe Base64. `v` names the version and the engine. The link of a figure has no `digest`.
//!
//! Fragments are untrusted. Parsing uses bounded memory and has no side effects.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec_zlib;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_zlib_with_limit};
use prova_kernel::SimTime;

pub(crate) const MAX_FRAGMENT_CHARS: usize = 32_000;
/// The maximum decompressed size of a value.
const UNPACKED_BYTES_MAX: usize = 1 << 20;
/// The maximum length of an uncompressed value.
const MAX_VALUE_CHARS: usize = 80;
const NANOS: u64 = 1_000_000_000;

#[derive(Debug)]
pub(crate) enum LinkTarget {
    /// Resumes where the learner stopped.
    Resume,
    Home,
    Lesson(String),
    Quiz(String),
    Exercise(String),
    RunLink(Box<RunLink>),
    /// The ID of a session in this browser, and the position in it.
    Session(String, Box<RunLink>),
}

/// A link to a point in a run.
#[derive(Debug, Default)]
pub(crate) struct RunLink {
    /// The version of Prova that made the link.
    pub(crate) version: Option<String>,
    /// The name of a built-in scenario. If `text` is set, this is the scenario that the text was derived
    /// from.
    pub(crate) scenario: Option<String>,
    pub(crate) seed: Option<u64>,
    /// The chapter to display next to the simulation.
    pub(crate) lesson: Option<String>,
    /// The scenario text, which may reference only built-in files.
    pub(crate) text: Option<String>,
    /// The user's actions, as steps of a scenario.
    pub(crate) steps: Vec<String>,
    /// The target time, in `--at` syntax.
    pub(crate) at: Option<String>,
    /// The step count, which distinguishes states with the same time.
    pub(crate) step: Option<u64>,
    pub(crate) view: Option<String>,
    pub(crate) digest: Option<String>,
}

#[derive(Debug)]
pub(crate) enum LinkError {
    TooLong,
    /// A parameter could not be parsed. Holds the parameter's name.
    Malformed(String),
}

/// Extracts only the version, since newer versions may use other parameters.
pub(crate) fn parse_link_version(fragment: &str) -> Option<String> {
    percent_decode(fragment.split('&').find_map(|pair| pair.strip_prefix("v="))?)
}

/// Parses a URL fragment. Unknown parameters are rejected unless `is_lenient` is set.
pub(crate) fn parse(fragment: &str, is_lenient: bool) -> Result<LinkTarget, LinkError> {
    if fragment.len() > MAX_FRAGMENT_CHARS {
        return Err(LinkError::TooLong);
    } else if fragment.is_empty() {
        return Ok(LinkTarget::Resume);
    }
    let (mut moment, mut session) = (RunLink::default(), None);
    for pair in fragment.split('&').filter(|pair| !pair.is_empty()) {
        let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
        let damaged = || LinkError::Malformed(name.chars().take(MAX_VALUE_CHARS).collect());
        let word = || percent_decode(value).ok_or_else(damaged);
        let number = || value.parse::<u64>().map_err(|_| damaged());
        match name {
            "home" => return Ok(LinkTarget::Home),
            "lesson" => moment.lesson = Some(word()?),
            "quiz" => return word().map(LinkTarget::Quiz),
            "exercise" => return word().map(LinkTarget::Exercise),
            "v" => moment.version = Some(word()?),
            "scenario" => moment.scenario = Some(word()?),
            "session" => session = Some(word()?),
            "seed" => moment.seed = Some(number()?),
            "text" if moment.text.is_none() => moment.text = Some(decompress_value(name, value)?),
            "do" if moment.steps.is_empty() => {
                let steps = serde_json::from_str::<Vec<String>>(&decompress_value(name, value)?);
                moment.steps = Some(steps.map_err(|_| damaged())?)
                    .filter(|steps| !steps.is_empty())
                    .ok_or_else(damaged)?;
            }
            "at" => moment.at = Some(word()?),
            "step" => moment.step = Some(number()?),
            "view" => moment.view = Some(word()?),
            "digest" if value.len() == 16 => moment.digest = Some(word()?),
            _ if is_lenient => {}
            _ => return Err(damaged()),
        }
    }
    if let Some(id) = session {
        return Ok(LinkTarget::Session(id, Box::new(moment)));
    }
    if moment.scenario.is_none() && moment.text.is_none() {
        return moment
            .lesson
            .map(LinkTarget::Lesson)
            .ok_or(LinkError::Malformed("scenario".to_owned()));
    }
    // A shared link starts with its version and ends with its digest, so a missing digest means it was
    // truncated. Figure links have no digest and do not start with the version.
    if fragment.starts_with("v=") && moment.digest.is_none() && !is_lenient {
        return Err(LinkError::Malformed("digest".to_owned()));
    }
    Ok(LinkTarget::RunLink(Box::new(moment)))
}

impl RunLink {
    pub(crate) fn to_fragment(&self) -> String {
        let steps = (!self.steps.is_empty()).then(|| serde_json::json!(self.steps).to_string());
        let pairs = [
            ("v", self.version.clone()),
            ("scenario", self.scenario.clone()),
            ("seed", self.seed.map(|seed| seed.to_string())),
            ("text", self.text.as_deref().map(compress_value)),
            ("do", steps.as_deref().map(compress_value)),
            ("at", self.at.clone()),
            ("step", self.step.map(|step| step.to_string())),
            ("view", self.view.clone()),
            ("digest", self.digest.clone()),
        ];
        let pairs =
            pairs.into_iter().filter_map(|(name, value)| Some(format!("{name}={}", value?)));
        pairs.collect::<Vec<_>>().join("&")
    }
}

/// Percent-decodes and validates a short value.
fn percent_decode(value: &str) -> Option<String> {
    let decoded = percent_encoding::percent_decode_str(value).decode_utf8().ok()?;
    // Reject a `%` that does not start a valid escape, which the library leaves unchanged. If all escapes are
    // valid, decoding shortens the value by two bytes per `%`.
    if decoded.len() + 2 * value.matches('%').count() != value.len() {
        return None;
    }
    let is_word = |word: &String| {
        (1..=MAX_VALUE_CHARS).contains(&word.chars().count()) && !word.contains(char::is_control)
    };
    Some(decoded.into_owned()).filter(is_word)
}

fn compress_value(text: &str) -> String {
    URL_SAFE_NO_PAD.encode(compress_to_vec_zlib(text.as_bytes(), 9))
}

/// Decompresses a value. The zlib checksum detects corruption.
fn decompress_value(name: &str, value: &str) -> Result<String, LinkError> {
    let damaged = || LinkError::Malformed(name.to_owned());
    let packed = URL_SAFE_NO_PAD.decode(value).map_err(|_| damaged())?;
    let bytes =
        decompress_to_vec_zlib_with_limit(&packed, UNPACKED_BYTES_MAX).map_err(|error| {
            if error.status == TINFLStatus::HasMoreOutput { LinkError::TooLong } else { damaged() }
        })?;
    String::from_utf8(bytes).map_err(|_| damaged())
}

/// Formats a time with nanosecond precision: `62.5s`.
pub(crate) fn format_time(at: SimTime) -> String {
    let text = format!("{}.{:09}", at.as_nanos() / NANOS, at.as_nanos() % NANOS);
    format!("{}s", text.trim_end_matches('0').trim_end_matches('.'))
}

/// Parses the output of [`format_time`].
pub(crate) fn parse_time(text: &str) -> Option<SimTime> {
    let number = text.strip_suffix('s')?;
    let (seconds, part) = number.split_once('.').unwrap_or((number, ""));
    let nanos = format!("{part:0<9}").parse::<u64>().ok().filter(|_| part.len() <= 9)?;
    seconds.parse::<u64>().ok()?.checked_mul(NANOS)?.checked_add(nanos).map(SimTime::from_nanos)
}
