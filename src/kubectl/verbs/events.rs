//! `kubectl events`.

use prova_protocol::message::Request;
use prova_protocol::time;
use serde_json::{Value, json};

use crate::api_client::{decode, with_query};
use crate::context::Context;
use crate::error::{Error, Result, fail};
use crate::go_formatting::{age, escape_terminal, or};
use crate::json_field_access::Json;
use crate::object_selection::type_and_name;
use crate::output_formats::{self, Format, Printer};
use crate::resource_discovery;
use crate::tab_writer::{self, Tabs};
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
    let printer = Printer::typed(cx)?;
    let fields = field_selector(cx)?;
    let types: Vec<String> = args.list("types").into_iter().map(str::to_lowercase).collect();
    if types.iter().any(|name| name != "normal" && name != "warning") {
        return fail("valid --types are Normal or Warning");
    }
    let is_wanted =
        |event: &Value| types.is_empty() || types.contains(&event.text("type").to_lowercase());
    let namespace = if args.scope().is_empty() { "NAMESPACE\t" } else { "" };
    let header = match args.is_on("no-headers") {
        true => String::new(),
        false => format!("{namespace}LAST SEEN\tTYPE\tREASON\tOBJECT\tMESSAGE\n"),
    };
    let path = resource_discovery::path("v1", "events", args.scope(), "");
    if args.is_on("watch") {
        let request = Request::new(
            "GET",
            with_query(&path, &[("fieldSelector", &fields), ("watch", "true")]),
        );
        let state = (header, Tabs::for_table(), "");
        let watch = cx.stream(&request, None, state, |cx, (header, tabs, separator), bytes| {
            let change = decode(bytes)?;
            match (change.text("type"), &change["object"]) {
                ("ERROR", status) => return Err(Error::Status(status.clone())),
                ("ADDED" | "MODIFIED", event)
                    if is_wanted(event) && printer.format == Format::Report =>
                {
                    cx.print(tabs.align(&(std::mem::take(header) + &line(cx, event))))?;
                }
                ("ADDED" | "MODIFIED", event) if is_wanted(event) => {
                    cx.print(std::mem::replace(
                        separator,
                        if printer.format == Format::Yaml { "---\n" } else { "" },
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
    events.retain(is_wanted);
    events.sort_by_cached_key(|event| {
        time::parse(or(
            event.text("series.lastObservedTime"),
            or(event.text("lastTimestamp"), event.text("eventTime")),
        ))
    });
    match args.scope() {
        "" if events.is_empty() => cx.note("No events found."),
        namespace if events.is_empty() => {
            cx.note(format!("No events found in {namespace} namespace."))
        }
        _ if printer.format == Format::Report => {
            cx.print(tab_writer::table(
                &events.iter().fold(header, |text, event| text + &line(cx, event)),
            ))?;
        }
        _ => printer.print(
            cx,
            &json!({"apiVersion": "v1", "kind": "EventList", "metadata": {}, "items": events}),
            "",
        )?,
    }
    Ok(())
}

fn field_selector(cx: &mut Context<'_>) -> Result<String> {
    let (kind, name) = match cx.args.text("for") {
        "" => return Ok(String::new()),
        object if object.contains('/') => type_and_name(object)?,
        _ => return fail("--for must be in resource/name form"),
    };
    let resource = cx.discovery()?.find(kind)?;
    let (kind, version) = (&resource.kind, resource.api_version());
    Ok(format!(
        "involvedObject.kind={kind},involvedObject.apiVersion={version},involvedObject.name={name}"
    ))
}

/// As in `5s (x3 over 2m)`.
pub(super) fn interval(event: &Value, now_nanos: i64) -> String {
    let first = age(or(event.text("eventTime"), event.text("firstTimestamp")), now_nanos);
    let (last, count) = match event.has("series") {
        true => (event.text("series.lastObservedTime"), event.int("series.count")),
        false if event.int("count") > 1 => (event.text("lastTimestamp"), event.int("count")),
        false => return first,
    };
    format!("{} (x{count} over {first})", age(last, now_nanos))
}

fn line(cx: &Context<'_>, event: &Value) -> String {
    let namespace =
        if cx.args.scope().is_empty() { format!("{}\t", event.namespace()) } else { String::new() };
    let [event_type, reason, kind, name, message] =
        ["type", "reason", "involvedObject.kind", "involvedObject.name", "message"]
            .map(|path| event.text(path).trim());
    let seen = interval(event, cx.now_nanos);
    escape_terminal(&format!(
        "{namespace}{seen}\t{event_type}\t{reason}\t{kind}/{name}\t{message}\n"
    ))
}
