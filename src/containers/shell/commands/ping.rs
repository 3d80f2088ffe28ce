//! `ping`: sends ICMP echo requests. Simplified: a reply that takes longer than one interval is treated as
//! lost, and Ctrl-C prints no statistics.

use super::support::*;

#[derive(Clone, Default)]
struct Ping {
    host: String,
    address: Option<String>,
    is_quiet: bool,
    count: u64,
    interval_nanos: u64,
    /// How long to wait after the last request if no reply has been received (`-W`).
    linger_nanos: u64,
    deadline: u64,
    sent: u64,
    received: u64,
    min_nanos: u64,
    max_nanos: u64,
    total_nanos: u64,
}

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "c= i= W= w= q n 4")?;
    let [host] = options.required()? else { return Err(failure("extra operand")) };
    let ping = Ping {
        host: host.clone(),
        is_quiet: options.has("q"),
        count: options.count("c")?.filter(|count| *count > 0).unwrap_or(u64::MAX),
        interval_nanos: options.nanos("i")?.unwrap_or(SECOND_NANOS),
        linger_nanos: options.nanos("W")?.unwrap_or(10 * SECOND_NANOS),
        deadline: cx.now().saturating_add(options.nanos("w")?.unwrap_or(u64::MAX)),
        min_nanos: u64::MAX,
        ..Ping::default()
    };
    ping.send(cx)
}

fn millis(nanos: u64) -> String {
    format!("{}.{:03}", nanos / 1_000_000, nanos / 1000 % 1000)
}

impl Ping {
    fn send(self, cx: &mut Context) -> Outcome {
        if self.sent > 0 && (self.sent == self.count || cx.now() >= self.deadline) {
            return self.finish(cx);
        }
        let (sent_at, host) = (cx.now(), self.address.as_ref().unwrap_or(&self.host).clone());
        exchange(cx, NetworkRequest::Ping { host }, self.interval_nanos, move |cx, reply| {
            self.clone().on_reply(cx, &reply, sent_at)
        })
    }

    fn on_reply(mut self, cx: &mut Context, reply: &NetworkReply, sent_at: u64) -> Outcome {
        let host = &self.host;
        let address =
            reply.address(host).ok_or_else(|| failure(format!("bad address '{host}'")))?;
        if self.address.is_none() {
            print_line(cx, format!("PING {host} ({address}): 56 data bytes"));
            self.address = Some(address.to_owned());
        }
        if let NetworkReply::Connected { .. } = reply {
            let nanos = cx.now() - sent_at;
            (self.min_nanos, self.max_nanos) =
                (self.min_nanos.min(nanos), self.max_nanos.max(nanos));
            (self.received, self.total_nanos) = (self.received + 1, self.total_nanos + nanos);
            if !self.is_quiet {
                print_line(
                    cx,
                    format!(
                        "64 bytes from {address}: seq={} ttl=63 time={} ms",
                        self.sent,
                        millis(nanos)
                    ),
                );
            }
        }
        self.sent += 1;
        let pause = match (self.sent == self.count, self.received) {
            (false, _) => self.interval_nanos,
            (true, 0) => self.linger_nanos,
            (true, _) => 0,
        };
        at_time(sent_at.saturating_add(pause).min(self.deadline), move |cx| self.clone().send(cx))
    }

    fn finish(self, cx: &mut Context) -> Outcome {
        let Self { host, sent, received, .. } = self;
        let loss = (sent - received) * 100 / sent;
        print_line(cx, format!("\n--- {host} ping statistics ---"));
        print_line(
            cx,
            format!("{sent} packets transmitted, {received} packets received, {loss}% packet loss"),
        );
        if let Some(mean_nanos) = self.total_nanos.checked_div(received) {
            let times = [self.min_nanos, mean_nanos, self.max_nanos].map(millis).join("/");
            print_line(cx, format!("round-trip min/avg/max = {times} ms"));
        }
        exit(received > 0)
    }
}
