//! The fragment of a link: `name=value` pairs, of which the long ones are compressed.
//!
//! A fragment is untrusted. Reading one allocates a bounded amount and touches nothing.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec_zlib;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_zlib_with_limit};
use prova_run::kernel::SimTime;

/// Characters of a fragment.
pub(crate) const CHARACTERS_MAX: usize = 32_000;
/// Bytes of a compressed value, once it is unpacked.
const UNPACKED_BYTES_MAX: usize = 1 << 20;
/// Characters of any other value.
const WORD_MAX: usize = 80;
const NANOS: u64 = 1_000_000_000;

/// What a fragment asks for.
#[derive(Debug)]
pub(crate) enum Link {
    /// The place at which the learner stopped.
    Resume,
    Home,
    Lesson(String),
    Quiz(String),
    Exercise(String),
    Moment(Box<Moment>),
}

/// A moment of a run.
#[derive(Debug, Default)]
pub(crate) struct Moment {
    /// The version of Prova that made the link.
    pub(crate) version: Option<String>,
    /// A built-in scenario; beside `text`, the one that it was made from.
    pub(crate) scenario: Option<String>,
    pub(crate) seed: Option<u64>,
    /// The chapter to read beside the run.
    pub(crate) lesson: Option<String>,
    /// A scenario that names only built-in files.
    pub(crate) text: Option<String>,
    /// The user's actions, as steps of a scenario.
    pub(crate) steps: Vec<String>,
    /// A time, or whatever else `--at` takes.
    pub(crate) at: Option<String>,
    /// The count of steps, which tells the states of one instant apart.
    pub(crate) step: Option<u64>,
    pub(crate) view: Option<String>,
    pub(crate) digest: Option<String>,
}

/// Why a fragment is not read.
#[derive(Debug)]
pub(crate) enum Refusal {
    TooLong,
    /// The name of the value that cannot be read.
    Damaged(String),
}

/// The version that a fragment names, whatever else it holds: a later one may have other names.
pub(crate) fn version_of(fragment: &str) -> Option<String> {
    word(fragment.split('&').find_map(|pair| pair.strip_prefix("v="))?)
}

/// Reads a fragment. Unknown names are refused unless `is_lenient`.
pub(crate) fn parse(fragment: &str, is_lenient: bool) -> Result<Link, Refusal> {
    if fragment.len() > CHARACTERS_MAX {
        return Err(Refusal::TooLong);
    } else if fragment.is_empty() {
        return Ok(Link::Resume);
    }
    let mut moment = Moment::default();
    for pair in fragment.split('&').filter(|pair| !pair.is_empty()) {
        let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
        let damaged = || Refusal::Damaged(name.chars().take(WORD_MAX).collect());
        let word = || word(value).ok_or_else(damaged);
        let number = || value.parse::<u64>().map_err(|_| damaged());
        match name {
            "home" => return Ok(Link::Home),
            "lesson" => moment.lesson = Some(word()?),
            "quiz" => return word().map(Link::Quiz),
            "exercise" => return word().map(Link::Exercise),
            "v" => moment.version = Some(word()?),
            "scenario" => moment.scenario = Some(word()?),
            "seed" => moment.seed = Some(number()?),
            "text" if moment.text.is_none() => moment.text = Some(unpack(name, value)?),
            "do" if moment.steps.is_empty() => {
                let steps = serde_json::from_str::<Vec<String>>(&unpack(name, value)?);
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
    if moment.scenario.is_none() && moment.text.is_none() {
        return moment.lesson.map(Link::Lesson).ok_or(Refusal::Damaged("scenario".to_owned()));
    }
    // A shared link begins with its version and ends with its digest, which it lacks if it was cut off.
    // A figure's link has no digest, and names its version later.
    if fragment.starts_with("v=") && moment.digest.is_none() && !is_lenient {
        return Err(Refusal::Damaged("digest".to_owned()));
    }
    Ok(Link::Moment(Box::new(moment)))
}

impl Moment {
    pub(crate) fn fragment(&self) -> String {
        let steps = (!self.steps.is_empty()).then(|| serde_json::json!(self.steps).to_string());
        let pairs = [
            ("v", self.version.clone()),
            ("scenario", self.scenario.clone()),
            ("seed", self.seed.map(|seed| seed.to_string())),
            ("text", self.text.as_deref().map(pack)),
            ("do", steps.as_deref().map(pack)),
            ("at", self.at.clone()),
            ("step", self.step.map(|step| step.to_string())),
            ("view", self.view.clone()),
            ("digest", self.digest.clone()),
        ];
        let pairs = pairs.into_iter().filter_map(|(name, it)| Some(format!("{name}={}", it?)));
        pairs.collect::<Vec<_>>().join("&")
    }
}

/// A short value without its percent escapes.
fn word(value: &str) -> Option<String> {
    let mut parts = value.split('%');
    let mut bytes = parts.next()?.as_bytes().to_vec();
    for part in parts {
        let (code, rest) = part.split_at_checked(2)?;
        bytes.push(u8::from_str_radix(code, 16).ok()?);
        bytes.extend(rest.bytes());
    }
    let is_word = |word: &String| {
        (1..=WORD_MAX).contains(&word.chars().count()) && !word.contains(char::is_control)
    };
    String::from_utf8(bytes).ok().filter(is_word)
}

fn pack(text: &str) -> String {
    URL_SAFE_NO_PAD.encode(compress_to_vec_zlib(text.as_bytes(), 9))
}

/// zlib's checksum notices a value that was changed on its way.
fn unpack(name: &str, value: &str) -> Result<String, Refusal> {
    let damaged = || Refusal::Damaged(name.to_owned());
    let packed = URL_SAFE_NO_PAD.decode(value).map_err(|_| damaged())?;
    let bytes = decompress_to_vec_zlib_with_limit(&packed, UNPACKED_BYTES_MAX).map_err(|why| {
        if why.status == TINFLStatus::HasMoreOutput { Refusal::TooLong } else { damaged() }
    })?;
    String::from_utf8(bytes).map_err(|_| damaged())
}

/// A time to the last nanosecond: `62.5s`.
pub(crate) fn seconds(at: SimTime) -> String {
    let text = format!("{}.{:09}", at.as_nanos() / NANOS, at.as_nanos() % NANOS);
    format!("{}s", text.trim_end_matches('0').trim_end_matches('.'))
}

/// The time that [`seconds`] wrote.
pub(crate) fn time(text: &str) -> Option<SimTime> {
    let number = text.strip_suffix('s')?;
    let (whole, part) = number.split_once('.').unwrap_or((number, ""));
    let nanos = format!("{part:0<9}").parse::<u64>().ok().filter(|_| part.len() <= 9)?;
    whole.parse::<u64>().ok()?.checked_mul(NANOS)?.checked_add(nanos).map(SimTime::from_nanos)
}
