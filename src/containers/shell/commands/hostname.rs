//! `hostname`: prints the host's name, or its entry in `/etc/hosts`.

use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "s|short f|fqdn|long d|domain i|I|ip-address")?;
    if let Some(name) = options.operands.first() {
        return Err(cx.unsupported(name));
    }
    let mut answer = cx.hostname.to_owned();
    if ["f", "d", "i"].iter().any(|key| options.has(key)) {
        let hosts = read_text(cx, "/etc/hosts")?;
        let entry = hosts.lines().find(|line| {
            !line.starts_with('#') && line.split_whitespace().any(|name| name == answer)
        });
        let field = entry.and_then(|line| line.split_whitespace().nth((!options.has("i")).into()));
        answer = field.ok_or_else(|| failure(format!("{answer}: Unknown host")))?.to_owned();
    }
    let (short, domain) = answer.split_once('.').unwrap_or((&answer, ""));
    match (options.has("s"), options.has("d")) {
        (true, _) => print_line(cx, short),
        (_, true) if domain.is_empty() => {}
        (_, true) => print_line(cx, domain),
        _ => print_line(cx, &answer),
    }
    exit(true)
}
