//! `head`: prints the start of files.

use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "n|lines|#= c|bytes= q|quiet v|verbose")?;
    let (amount, mut titles) = (Amount::new(&options)?, Titles::new(&options));
    let unit = if amount.sign == Some('-') { Unit::File } else { Unit::Chunk };
    let mut remaining = amount;
    filter(options.operands, unit, move |cx, item| {
        match item {
            Item::Open(name) => {
                titles.print(cx, name);
                remaining = amount;
            }
            Item::Data(bytes) if unit == Unit::File => cx.print(&bytes[..amount.tail_start(bytes)]),
            Item::Data(bytes) => cx.print(&bytes[..remaining.consume(bytes)]),
            Item::Close | Item::Finish(_) => {}
        }
        Ok(if remaining.count == 0 && unit == Unit::Chunk { Flow::SkipFile } else { Flow::More })
    })
}

/// The value of `-n` or `-c`.
#[derive(Clone, Copy)]
pub(super) struct Amount {
    pub(super) count: u64,
    pub(super) sign: Option<char>,
    is_bytes: bool,
}

impl Amount {
    pub(super) fn new(options: &Options) -> Result<Self, Stop> {
        let key = if options.has("c") { "c" } else { "n" };
        let sign = options.value(key).and_then(|text| text.chars().next());
        Ok(Self { count: options.count(key)?.unwrap_or(10), sign, is_bytes: key == "c" })
    }

    /// Returns how many leading bytes fit into the remaining count of lines or bytes, and reduces the count
    /// accordingly.
    pub(super) fn consume(&mut self, bytes: &[u8]) -> usize {
        let mut size = 0;
        while self.count > 0 && size < bytes.len() {
            self.count -= u64::from(self.is_bytes || bytes[size] == b'\n');
            size += 1;
        }
        size
    }

    /// Returns the offset at which the last `count` lines or bytes begin.
    pub(super) fn tail_start(self, bytes: &[u8]) -> usize {
        let count = to_usize(self.count);
        let size = if self.is_bytes {
            count
        } else {
            lines(bytes).rev().take(count).map(<[u8]>::len).sum()
        };
        bytes.len().saturating_sub(size)
    }
}

/// Prints `==> NAME <==` between files.
#[derive(Clone)]
pub(super) struct Titles {
    is_enabled: bool,
    pub(super) current: Option<String>,
}

impl Titles {
    pub(super) fn new(options: &Options) -> Self {
        Self {
            is_enabled: options.has("v") || (options.operands.len() > 1 && !options.has("q")),
            current: None,
        }
    }

    pub(super) fn print(&mut self, cx: &mut Context, name: &str) {
        let gap = if self.current.replace(name.to_owned()).is_some() { "\n" } else { "" };
        if self.is_enabled {
            cx.print(format!(
                "{gap}==> {} <==\n",
                if name == "-" { "standard input" } else { name }
            ));
        }
    }
}
