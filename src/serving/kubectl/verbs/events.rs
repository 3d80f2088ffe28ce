//! `kubectl events`.

use prova_apimachinery::message::Request;
use prova_apimachinery::time;
use prova_kernel::StableSort as _;
use serde_json::{Value, json};

use crate::api_client::{decode_json_body, with_query};
use crate::context::Context;
use crate::error::{Error, Result, fail};
use crate::go_formatting::{escape_terminal, format_age, non_empty_or};
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::split_type_and_name;
use crate::output_formats::{self, PrintFormat, Printer};
use crate::resource_discovery;
use crate::tab_writer::{self, TabWriter};
use crate::verbs::Verb;

pub(super) const VERB: Verb = Verb {
    name: "events",
    aliases: &[],
    usage: "[--for TYPE/NAME] [--types=Normal,Warning] [--watch]",
    summary: "List events",
    flags: &[
        output_formats::FLAGS,
        "A/all-namespaces for= types= no-headers w/watch chunk-size=int",
    ],
    run,
};

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let printer = Printer::for_typed_objects(cx)?;
    let fields = build_event_field_selector(cx)?;
    let types: Vec<String> = args.get_list("types").into_iter().map(str::to_lowercase).collect();
    if types.iter().any(|name| name != "normal" && name != "warning") {
        return fail("valid --types are Normal or Warning");
    }
    let matches_type =
        |event: &Value| types.is_empty() || types.contains(&event.str_at("type").to_lowercase());
    let namespace = if args.list_namespace().is_empty() { "NAMESPACE\t" } else { "" };
    let header = match args.is_flag_enabled("no-headers") {
        true => String::new(),
        false => format!("{namespace}LAST SEEN\tTYPE\tREASON\tOBJECT\tMESSAGE\n"),
    };
    let path = resource_discovery::resource_path("v1", "events", args.list_namespace(), "");
    if args.is_flag_enabled("watch") {
        let url = with_query(&path, &[("fieldSelector", &fields), ("watch", "true")]);
        let request = Request::new("GET", url);
        let state = (header, TabWriter::for_table(), "");
        let watch =
            cx.stream_lines(&request, None, state, |cx, (header, tabs, separator), bytes| {
                let change = decode_json_body(bytes)?;
                match (change.str_at("type"), &change["object"]) {
                    ("ERROR", status) => return Err(Error::Status(status.clone(), None)),
                    ("ADDED" | "MODIFIED", event)
                        if matches_type(event) && printer.format == PrintFormat::Report =>
                    {
                        cx.print(
                            tabs.align(&(std::mem::take(header) + &format_event_row(cx, event))),
                        )?;
                    }
                    ("ADDED" | "MODIFIED", event) if matches_type(event) => {
                        cx.print(std::mem::replace(
                            separator,
                            if printer.format == PrintFormat::Yaml { "---\n" } else { "" },
                        ))?;
                        printer.print(cx, event, "")?;
                    }
                    _ => {}
                }
                Ok(false)
            });
        return watch.map(drop);
    }
    let mut events = cx.list(&path, "", &fields)?;
    events.retain(matches_type);
    events.stable_sort_by_key(|event| {
        time::parse(non_empty_or(
            event.str_at("series.lastObservedTime"),
            non_empty_or(event.str_at("lastTimestamp"), event.str_at("eventTime")),
        ))
    });
    match args.list_namespace() {
        "" if events.is_empty() => cx.eprintln("No events found."),
        namespace if events.is_empty() => {
            cx.eprintln(format!("No events found in {namespace} namespace."))
        }
        _ if printer.format == PrintFormat::Report => {
            cx.print(tab_writer::align_table(
                &events.iter().fold(header, |text, event| text + &format_event_row(cx, event)),
            ))?;
        }
        _ => {
            let list =
                json!({"apiVersion": "v1", "kind": "EventList", "metadata": {}, "items": events});
            printer.print(cx, &list, "")?;
        }
    }
    Ok(())
}

fn build_event_field_selector(cx: &mut Context<'_>) -> Result<String> {
    let (kind, name) = match cx.args.get_str("for") {
        "" => return Ok(String::new()),
        object if object.contains('/') => split_type_and_name(object)?,
        _ => return fail("--for must be in resource/name form"),
    };
    let resource = cx.get_or_fetch_discovery()?.find_resource(kind)?;
    let (kind, version) = (&resource.kind, resource.api_version());
    Ok(format!(
        "involvedObject.kind={kind},involvedObject.apiVersion={version},involvedObject.name={name}"
    ))
}

/// Formats an event's age and repeat count, such as `5s (x3 over 2m)`.
pub(super) fn format_interval(event: &Value, now_nanos: i64) -> String {
    let first = format_age(
        non_empty_or(event.str_at("eventTime"), event.str_at("firstTimestamp")),
        now_nanos,
    );
    let (last, count) = match event.has_value_at("series") {
        true => (event.str_at("series.lastObservedTime"), event.i64_at("series.count")),
        false if event.i64_at("count") > 1 => {
            (event.str_at("lastTimestamp"), event.i64_at("count"))
        }
        false => return first,
    };
    format!("{} (x{count} over {first})", format_age(last, now_nanos))
}

fn format_event_row(cx: &Context<'_>, event: &Value) -> String {
    let namespace = if cx.args.list_namespace().is_empty() {
        format!("{}\t", event.namespace())
    } else {
        String::new()
    };
    let [event_type, reason, kind, name, message] =
        ["type", "reason", "involvedObject.kind", "involvedObject.name", "message"]
            .map(|path| event.str_at(path).trim());
    let last_seen = format_interval(event, cx.now_nanos);
    escape_terminal(&format!(
        "{namespace}{last_seen}\t{event_type}\t{reason}\t{kind}/{name}\t{message}\n"
    ))
}
