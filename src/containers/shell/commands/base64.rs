//! `base64`: encodes and decodes Base64.

use ::base64::Engine;
use ::base64::alphabet::STANDARD;
use ::base64::engine::general_purpose::{GeneralPurpose, PAD};

use super::support::*;

const CODEC: GeneralPurpose =
    GeneralPurpose::new(&STANDARD, PAD.with_decode_allow_trailing_bits(true));

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "d|D|decode i|ignore-garbage w|wrap=")?;
    if options.has("d") {
        return decode(options.has("i") || !is_gnu(cx), options.operands);
    }
    let (width, mut pending, mut column) = (options.count("w")?.unwrap_or(76), Vec::new(), 0);
    filter(options.operands, Unit::Chunk, move |cx, item| {
        let is_last = matches!(item, Item::Finish(_));
        if let Item::Data(bytes) = item {
            pending.extend(bytes);
        }
        let ready = if is_last { pending.len() } else { pending.len() / 3 * 3 };
        let mut output = Vec::new();
        for byte in CODEC.encode(pending.drain(..ready)).bytes() {
            output.push(byte);
            column += 1;
            if column == width {
                output.push(b'\n');
                column = 0;
            }
        }
        output.extend((is_last && column > 0 && width > 0).then_some(b'\n'));
        cx.print(output);
        Ok(Flow::More)
    })
}

fn decode(ignores_garbage: bool, names: Vec<String>) -> Outcome {
    let mut pending = Vec::new();
    filter(names, Unit::Chunk, move |cx, item| {
        let mut is_valid = pending.is_empty();
        if let Item::Data(bytes) = item {
            let is_digit = |byte: &u8| byte.is_ascii_alphanumeric() || b"+/=".contains(byte);
            pending.extend(
                bytes.iter().filter(|byte| is_digit(byte) || !(ignores_garbage || **byte == b'\n')),
            );
            let ready: Vec<u8> = pending.drain(..pending.len() / 4 * 4).collect();
            let groups: Vec<_> =
                ready.chunks(4).map_while(|group| CODEC.decode(group).ok()).collect();
            is_valid = groups.len() * 4 == ready.len();
            cx.print(groups.concat());
        } else if !is_valid && is_gnu(cx) {
            // GNU `base64` still decodes the last bytes of unpadded input, such as a part of a JWT, so add
            // the padding and print them.
            pending.resize(4, b'=');
            cx.print(CODEC.decode(&pending).unwrap_or_default());
        }
        let message = if is_gnu(cx) { "invalid input" } else { "truncated input" };
        if is_valid { Ok(Flow::More) } else { Err(failure(message)) }
    })
}
