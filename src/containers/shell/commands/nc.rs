//! `nc`: tests a TCP port. Listening and sending data are not simulated.

use super::support::http::CONNECT_TIMEOUT_NANOS;
use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "z v n w=")?;
    let target = match options.required()? {
        [host, port] => port.parse().ok().map(|port: u16| (host.clone(), port)),
        [both] => both
            .split_once(':')
            .and_then(|(host, port)| Some((host.to_owned(), port.parse().ok()?))),
        _ => None,
    };
    let (host, port) = target.ok_or_else(|| cx.unsupported(options.operands.join(" ")))?;
    let (timeout, request) =
        (options.nanos("w")?, NetworkRequest::Connect { host: host.clone(), port });
    exchange(cx, request, timeout.unwrap_or(CONNECT_TIMEOUT_NANOS), move |cx, reply| {
        let address =
            reply.address(&host).ok_or_else(|| failure(format!("bad address '{host}'")))?;
        let is_open = matches!(reply, NetworkReply::Connected { .. });
        match (options.has("v"), is_open) {
            (true, true) => cx.eprint(format!("{host} ({address}:{port}) open\n")),
            (true, false) => {
                cx.warn(format!("{host} ({address}:{port}): {}", reply.connect_error()))
            }
            (false, false) if !options.has("z") => cx.warn(format!(
                "can't connect to remote host ({address}): {}",
                reply.connect_error()
            )),
            (false, _) => {}
        }
        if !is_open || options.has("z") {
            return exit(is_open);
        }
        let deadline = timeout.map(|nanos| cx.now().saturating_add(nanos));
        resume(move |cx| match cx.read() {
            Input::Data(bytes) if bytes.trim_ascii().is_empty() => Ok(Step::Continue),
            Input::Data(_) => Err(cx.unsupported("< DATA")),
            Input::Pending if deadline.is_none_or(|time| cx.now() < time) => {
                Ok(Step::Wait(deadline))
            }
            Input::Pending | Input::End => exit(true),
        })
    })
}
