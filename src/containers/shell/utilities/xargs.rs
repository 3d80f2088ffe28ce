//! `xargs`. Simplified: it reads all its input before it starts the first command.

use std::sync::Arc;

use super::{Options, failure};
use crate::command::{Context, Outcome, Step, Stop, resume, with_stdin};
use crate::limits::{MAX_BUFFER_BYTES, MAX_PROCESSES, MAX_VARIABLE_BYTES};
use crate::streams::Descriptor;

const OPTIONS: &str = "0rtn:I:L:P:d:";

pub(super) fn xargs(cx: &mut Context, arguments: &[String]) -> Outcome {
    Options::parse(cx, arguments, OPTIONS)?;
    let arguments = arguments.to_vec();
    with_stdin(move |cx, input| {
        let options = Options::parse(cx, &arguments, OPTIONS)?;
        let commands = build_commands(&options, &String::from_utf8_lossy(&input))?;
        let parallel = if options.value('P') == Some("0") {
            usize::MAX
        } else {
            count(&options, 'P')?.unwrap_or(1)
        };
        run(commands.into(), parallel.min(MAX_PROCESSES / 4), options.has('t'))
    })
}

fn count(options: &Options, flag: char) -> Result<Option<usize>, Stop> {
    let Some(text) = options.value(flag) else { return Ok(None) };
    let count = text.parse::<u32>().ok().filter(|count| *count > 0);
    count
        .map(|count| Some(count as usize))
        .ok_or_else(|| failure(format!("invalid number '{text}'")))
}

fn build_commands(options: &Options, input: &str) -> Result<Vec<Vec<String>>, Stop> {
    let too_long = || Stop::Limit(1, "argument line too long".into());
    if input.len() > MAX_VARIABLE_BYTES {
        return Err(too_long());
    }
    let template =
        if options.operands.is_empty() { &["echo".to_owned()] } else { options.operands };
    let delimiter = options
        .value('d')
        .map(|text| text.replace("\\n", "\n"))
        .or(options.has('0').then(|| "\0".into()));
    let lines = input.split('\n').map(str::trim_start).filter(|line| !line.is_empty());
    let items: Vec<Vec<String>> = match delimiter {
        Some(delimiter) => {
            input.split_terminator(&delimiter).map(|item| vec![item.into()]).collect()
        }
        None if options.has('I') => lines.map(|line| vec![line.into()]).collect(),
        None if options.has('L') => lines.map(split_words).collect::<Result<_, _>>()?,
        None => split_words(input)?.into_iter().map(|word| vec![word]).collect(),
    };
    let batch = if options.has('I') {
        1
    } else {
        count(options, 'n')?.or(count(options, 'L')?).unwrap_or(usize::MAX)
    };
    let text = template.join(" ");
    let uses = options.value('I').map_or(1, |marker| text.matches(marker).count());
    if text.len().saturating_mul(items.len() / batch).max(uses.saturating_mul(input.len()))
        > MAX_BUFFER_BYTES
    {
        return Err(too_long());
    }
    if items.is_empty() && !options.has('r') && !options.has('I') {
        return Ok(vec![template.to_vec()]);
    }
    let command = |words: Vec<String>| match options.value('I') {
        Some(marker) => template.iter().map(|word| word.replace(marker, &words[0])).collect(),
        None => [template, &words].concat(),
    };
    Ok(items.chunks(batch).map(|chunk| command(chunk.concat())).collect())
}

fn split_words(text: &str) -> Result<Vec<String>, Stop> {
    let (mut words, mut word, mut chars) = (Vec::new(), None::<String>, text.chars());
    while let Some(ch) = chars.next() {
        match ch {
            '\'' | '"' => {
                let kind = if ch == '"' { "double" } else { "single" };
                let (quoted, rest) = chars
                    .as_str()
                    .split_once(ch)
                    .ok_or_else(|| failure(format!("unmatched {kind} quote")))?;
                word.get_or_insert_default().push_str(quoted);
                chars = rest.chars();
            }
            '\\' => word.get_or_insert_default().extend(chars.next()),
            _ if ch.is_ascii_whitespace() => words.extend(word.take()),
            _ => word.get_or_insert_default().push(ch),
        }
    }
    words.extend(word);
    Ok(words)
}

fn run(commands: Arc<[Vec<String>]>, parallel: usize, traces: bool) -> Outcome {
    let (mut next, mut running, mut status) = (0, Vec::new(), 0);
    resume(move |cx| {
        for pid in std::mem::take(&mut running) {
            match cx.exit_code(pid) {
                None => running.push(pid),
                Some(0) => {}
                Some(code @ (126 | 127)) => return Ok(Step::Exit(code)),
                Some(255) => {
                    return Err(Stop::Failed(
                        124,
                        "a command exited with status 255; aborting".into(),
                    ));
                }
                Some(_) => status = 123,
            }
        }
        let Some(command) = commands.get(next).filter(|_| running.len() < parallel) else {
            return Ok(if running.is_empty() { Step::Exit(status) } else { Step::Wait(None) });
        };
        if traces {
            cx.eprint(command.join(" ") + "\n");
        }
        let child = cx.spawn(command.clone())?;
        child.env.descriptors.insert(0, Descriptor::Null);
        running.push(child.pid);
        next += 1;
        Ok(Step::Continue)
    })
}
