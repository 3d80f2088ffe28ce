//! Chooses the response format from the `Accept` header.
//!
//! Simplified: a client that asks for protobuf gets JSON; every client decodes by `Content-Type`.
//! Source: kubernetes/apiserver:pkg/endpoints/handlers/negotiation/negotiate.go.

use std::cmp::Reverse;

use prova_apimachinery::message::{JSON, Response};
use prova_apimachinery::yaml;
use serde_json::Value;

use crate::status_responses;

/// The media type of YAML bodies.
const YAML: &str = "application/yaml";

/// The media type of protobuf bodies.
pub(crate) const PROTOBUF: &str = prova_apimachinery::protobuf::MEDIA_TYPE;

/// One media range of the header.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct MediaRange<'a> {
    pub(crate) is_yaml: bool,
    /// The kind to convert the response to, from the `as` parameter. Empty if no conversion is requested.
    pub(crate) kind: &'a str,
    /// The API group, from the `g` parameter.
    pub(crate) group: &'a str,
    /// The API version, from the `v` parameter.
    pub(crate) version: &'a str,
}

/// The client's preferred media range that needs no conversion or is accepted by `converts`.
///
/// Errors: returns 406 Not Acceptable if none of the requested media types is supported.
pub(crate) fn negotiate_media_range<'a>(
    accept: &'a str,
    converts: impl Fn(&MediaRange<'a>) -> bool,
) -> Result<MediaRange<'a>, Response> {
    if accept.trim().is_empty() {
        return Ok(MediaRange::default());
    }
    let ranges = accept.split(',').filter_map(parse_media_range);
    let usable = ranges.filter(|(range, _)| range.kind.is_empty() || converts(range));
    let best = usable.min_by_key(|(_, quality)| Reverse(*quality));
    best.map(|(range, _)| range).ok_or_else(|| {
        let types = format!("{JSON}, {YAML}, {PROTOBUF}");
        status_responses::not_acceptable(&format!(
            "only the following media types are accepted: {types}"
        ))
    })
}

/// Parses a media range if its type is supported. Also returns its `q` value as a sortable integer.
fn parse_media_range(text: &str) -> Option<(MediaRange<'_>, u32)> {
    let mut parts = text.split(';').map(str::trim);
    let media_type = parts.next()?;
    if ![JSON, YAML, PROTOBUF, "application/*", "*/*"].contains(&media_type) {
        return None;
    }
    let mut range = MediaRange { is_yaml: media_type == YAML, ..MediaRange::default() };
    let mut quality = 1.0f32;
    for (name, value) in parts.filter_map(|part| part.split_once('=')) {
        match name {
            "as" => range.kind = value,
            "g" => range.group = value,
            "v" => range.version = value,
            "q" => quality = value.parse().unwrap_or(0.0),
            _ => {}
        }
    }
    // The bit patterns of positive floats sort in numeric order.
    (quality > 0.0).then_some((range, quality.to_bits()))
}

/// Rewrites a JSON response as YAML if the client prefers that.
pub(crate) fn encode_in_preferred_format(accept: &str, response: Response) -> Response {
    if response.content_type != JSON
        || !negotiate_media_range(accept, |_| true).is_ok_and(|range| range.is_yaml)
    {
        return response;
    }
    let Ok(body) = serde_json::from_slice::<Value>(&response.body) else { return response };
    Response {
        content_type: YAML.to_owned(),
        body: yaml::to_string(&body).into_bytes(),
        ..response
    }
}
