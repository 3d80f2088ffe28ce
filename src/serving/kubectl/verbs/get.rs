//! `kubectl get`.

use prova_apimachinery::message::Request;
use serde_json::{Value, json};

use crate::api_client::{decode_json_body, into_list_items, with_query};
use crate::context::Context;
use crate::error::{Error, Result, aggregate_errors, fail};
use crate::invocation_state_machine::IoRequest;
use crate::json_field_access::{JsonFieldAccess, go_json};
use crate::object_selection::{ResourceInfo, SelectOptions};
use crate::output_formats::{self, PrintFormat, Printer};
use crate::tab_writer::{self, TabWriter};
use crate::table_output::{self, TablePrinter};
use crate::verbs::{FILE_FLAGS, Verb};

pub(super) const VERB: Verb = Verb {
    name: "get",
    aliases: &[],
    usage: "(TYPE [NAME...] | TYPE/NAME... | -f FILE)",
    summary: "Display one or many resources",
    flags: &[
        FILE_FLAGS,
        output_formats::FLAGS,
        "A/all-namespaces l/selector= field-selector= L/label-columns= show-labels show-kind \
         no-headers sort-by= ignore-not-found raw= subresource= w/watch watch-only \
         output-watch-events chunk-size=int !server-print",
    ],
    run,
};

enum GetOutputFormat {
    Table,
    Columns(Vec<(String, String)>),
    Objects(Printer),
}

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let is_watch = args.is_flag_enabled("watch") || args.is_flag_enabled("watch-only");
    let format = args.get_str("output");
    if !args.get_str("raw").is_empty() {
        return get_raw(cx, is_watch);
    }
    if !is_watch && args.operands.is_empty() && args.get("filename").is_none() {
        cx.eprintln(MISSING_TYPE.replace("VERB", "get") + "\n");
        return args.usage_error(
            "Required resource not specified.\nUse \"kubectl explain <resource>\" for a detailed \
             description of that resource (e.g. kubectl explain pods).",
        );
    }
    let as_table = format == "wide" || format.is_empty() && args.get_str("template").is_empty();
    if args.is_flag_enabled("show-labels") && !as_table {
        return fail(format!("--show-labels option cannot be used with {format} printer"));
    }
    if args.is_flag_enabled("output-watch-events") && !is_watch {
        return fail("--output-watch-events option can only be used with --watch or --watch-only");
    }
    let select = SelectOptions {
        as_table,
        keeps_lists: as_table || is_watch,
        ..SelectOptions::by_name_or_all(&args.operands)
    };
    let selection = cx.select_objects(select)?;
    let mut errors = selection.errors.clone();
    errors
        .retain(|error| !(args.is_flag_enabled("ignore-not-found") && error.status_code() == 404));
    let output = match table_output::parse_custom_columns(cx)? {
        Some(columns) => GetOutputFormat::Columns(columns),
        None if as_table => GetOutputFormat::Table,
        None => GetOutputFormat::Objects(Printer::new(cx)?),
    };
    if is_watch {
        aggregate_errors(errors)?;
        return watch(cx, select, &selection.items, &output);
    }
    if as_table {
        return print_tables(cx, &selection.items, errors);
    }
    if selection.items.is_empty()
        && (selection.is_single || args.is_flag_enabled("ignore-not-found"))
    {
        return aggregate_errors(errors);
    }
    let mut objects: Vec<Value> = selection.items.iter().map(|item| item.object.clone()).collect();
    table_output::sort_by_jsonpath(&mut objects, "", args.get_str("sort-by"))?;
    match (&output, &objects[..]) {
        (GetOutputFormat::Objects(printer), [object]) if selection.is_single => {
            printer.print(cx, object, "")?
        }
        (GetOutputFormat::Objects(printer), _) => {
            printer.print(cx, &output_formats::to_list_object(objects), "")?
        }
        (GetOutputFormat::Columns(columns), _) => {
            let lines = table_output::format_custom_columns(
                columns,
                &objects,
                !args.is_flag_enabled("no-headers"),
            )?;
            cx.print(tab_writer::align_table(&lines))?;
        }
        (GetOutputFormat::Table, _) => {}
    }
    aggregate_errors(errors)
}

pub(super) const MISSING_TYPE: &str = "You must specify the type of resource to VERB. Use \
                                       \"kubectl api-resources\" for a complete list of supported \
                                       resources.";

pub(super) fn print_no_resources(cx: &mut Context<'_>, is_namespaced: bool) {
    match cx.args.list_namespace() {
        namespace if is_namespaced && !namespace.is_empty() => {
            cx.eprintln(format!("No resources found in {namespace} namespace."));
        }
        _ => cx.eprintln("No resources found"),
    }
}

fn get_raw(cx: &mut Context<'_>, is_watch: bool) -> Result {
    let (args, target) = (cx.args, cx.args.get_str("raw"));
    if !args.operands.is_empty() {
        return fail("arguments may not be passed when --raw is specified");
    } else if is_watch || !args.get_str("selector").is_empty() {
        return fail(
            "--raw may not be specified with other flags that filter the server request or alter \
             the output",
        );
    } else if !args.get_str("output").is_empty() {
        return fail("--raw and --output are mutually exclusive");
    } else if !target.starts_with('/') {
        let target = crate::go_formatting::quote(target);
        return fail(format!(
            "--raw must be a valid URL path: parse {target}: invalid URI for request"
        ));
    }
    let request = Request { accept: "application/json, */*".into(), ..Request::new("GET", target) };
    let streams = ["watch=true", "watch=1", "follow=true", "follow=1"];
    if target.split(['?', '&']).any(|parameter| streams.contains(&parameter)) {
        let print = |cx: &mut Context<'_>, (): &mut (), line: &[u8]| {
            cx.print(String::from_utf8_lossy(line)).map(|()| false)
        };
        return cx.stream_lines(&request, None, (), print).map(drop);
    }
    let response = cx.send_with_retries(&request, IoRequest::Send)?;
    cx.print(String::from_utf8_lossy(&response.body))
}

fn build_table_printer(cx: &Context<'_>, item: &ResourceInfo, with_kind: bool) -> TablePrinter {
    let with_kind = with_kind || cx.args.is_flag_enabled("show-kind");
    let prefix = if with_kind { item.resource.qualified_kind() + "/" } else { String::new() };
    TablePrinter::new(
        cx.args.is_flag_enabled("all-namespaces") && item.resource.is_namespaced,
        prefix,
    )
}

fn sorted_table(cx: &Context<'_>, response: &Value) -> Value {
    let mut table = table_output::convert_to_table(response, cx.now_nanos);
    let rows = table.array_at_mut("rows");
    // If kubectl cannot sort a table, it prints the table as if it were empty.
    if rows.len() > 1
        && table_output::sort_by_jsonpath(rows, "object", cx.args.get_str("sort-by")).is_err()
    {
        table.remove("", "rows");
    }
    table
}

fn print_tables(cx: &mut Context<'_>, items: &[ResourceInfo], errors: Vec<Error>) -> Result {
    let groups: Vec<&[ResourceInfo]> =
        items.chunk_by(|a, b| a.resource.format_gvr() == b.resource.format_gvr()).collect();
    let mut tables = Vec::new();
    for group in &groups {
        let mut printer = build_table_printer(cx, &group[0], groups.len() > 1);
        let mut lines = String::new();
        for item in *group {
            lines += &printer.format_rows(cx.args, &sorted_table(cx, &item.object), "");
        }
        tables.extend((!lines.is_empty()).then(|| tab_writer::align_table(&lines)));
    }
    if tables.is_empty() && errors.is_empty() && !cx.args.is_flag_enabled("ignore-not-found") {
        print_no_resources(cx, items.iter().all(|item| item.resource.is_namespaced));
    }
    cx.print(tables.join(if cx.args.is_flag_enabled("no-headers") { "" } else { "\n" }))?;
    aggregate_errors(errors)
}

/// The output state of a watch.
#[derive(Clone)]
struct WatchPrinter {
    table: TablePrinter,
    tabs: TabWriter,
    has_printed: bool,
}

impl WatchPrinter {
    fn print(
        &mut self,
        cx: &mut Context<'_>,
        output: &GetOutputFormat,
        event: &str,
        objects: &[Value],
    ) -> Result {
        let event = if cx.args.is_flag_enabled("output-watch-events") { event } else { "" };
        let mut text = String::new();
        for object in objects {
            let is_first = !std::mem::replace(&mut self.has_printed, true);
            let wrapped = if event.is_empty() {
                object.clone()
            } else {
                json!({"type": event, "object": object})
            };
            text += &match output {
                GetOutputFormat::Table => self.table.format_rows(
                    cx.args,
                    &table_output::convert_to_table(object, cx.now_nanos),
                    event,
                ),
                GetOutputFormat::Columns(columns) => table_output::format_custom_columns(
                    columns,
                    &[wrapped],
                    is_first && !cx.args.is_flag_enabled("no-headers"),
                )?,
                GetOutputFormat::Objects(printer)
                    if printer.format == PrintFormat::Json && !event.is_empty() =>
                {
                    let object = go_json(object);
                    format!("{{\"type\":\"{event}\",\"object\":{object}}}\n")
                }
                GetOutputFormat::Objects(printer) if printer.format == PrintFormat::Name => {
                    printer.render(object, "")?
                }
                GetOutputFormat::Objects(printer)
                    if printer.format == PrintFormat::Yaml && !is_first =>
                {
                    format!("---\n{}", printer.render(&wrapped, "")?)
                }
                GetOutputFormat::Objects(printer) => printer.render(&wrapped, "")?,
            };
        }
        cx.print(if matches!(output, GetOutputFormat::Objects(_)) {
            text
        } else {
            self.tabs.align(&text)
        })
    }
}

fn watch(
    cx: &mut Context<'_>,
    select: SelectOptions<'_>,
    items: &[ResourceInfo],
    output: &GetOutputFormat,
) -> Result {
    let args = cx.args;
    let item = match items {
        [] => return Ok(()),
        [item] => item,
        [first, rest @ ..] if rest.iter().any(|item| item.resource.kind != first.resource.kind) => {
            return fail("you may only specify a single resource type");
        }
        _ => return fail("you may only watch a single resource or type of resource at a time"),
    };
    let watcher = (*cx.run_once(|cx| {
        let table = build_table_printer(cx, item, false);
        let mut watcher = WatchPrinter { table, tabs: TabWriter::for_table(), has_printed: false };
        if !args.get_str("sort-by").is_empty() {
            cx.eprintln(
                "warning: --watch requested, --sort-by will be ignored for watch events received",
            );
        }
        let first = match output {
            _ if args.is_flag_enabled("watch-only") => Vec::new(),
            GetOutputFormat::Table => vec![sorted_table(cx, &item.object)],
            GetOutputFormat::Columns(_) | GetOutputFormat::Objects(_) if item.name.is_empty() => {
                into_list_items(item.object.clone())
            }
            GetOutputFormat::Columns(_) | GetOutputFormat::Objects(_) => vec![item.object.clone()],
        };
        watcher.print(cx, output, "ADDED", &first)?;
        Ok(watcher)
    })?)
    .clone();
    let by_name = format!("metadata.name={}", item.name);
    // A single-object watch first sends the current object, which was already printed.
    let (fields, version, skips_first) = match item.name.is_empty() {
        true => {
            (args.get_str("field-selector"), item.object.str_at("metadata.resourceVersion"), false)
        }
        false => (by_name.as_str(), "0", true),
    };
    let query = [
        ("fieldSelector", fields),
        ("labelSelector", args.get_str("selector")),
        ("resourceVersion", version),
        ("watch", "true"),
    ];
    let request = cx.build_get_request(select, &with_query(&item.collection_path(), &query));
    cx.stream_lines(&request, None, (watcher, skips_first), |cx, (watcher, skips), line| {
        let event = decode_json_body(line)?;
        if event["type"] == "ERROR" {
            return Err(Error::Status(event["object"].clone(), None));
        }
        if !std::mem::take(skips) && event["type"] != "BOOKMARK" {
            watcher.print(
                cx,
                output,
                event.str_at("type"),
                std::slice::from_ref(&event["object"]),
            )?;
        }
        Ok(false)
    })
    .map(drop)
}
