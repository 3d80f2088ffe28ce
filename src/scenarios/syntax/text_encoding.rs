//! Detects the text encoding of an input file and decodes it.

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct DecodedFile {
    /// The text, without a byte order mark at its start.
    pub text: String,
    /// The guessed encoding, if the file is not UTF-8 and has no byte order mark.
    pub guessed_encoding: Option<&'static str>,
}

/// The number of leading bytes examined to detect UTF-16 without a byte order mark.
const SAMPLE_BYTES: usize = 4096;

/// Decodes UTF-8, UTF-16 with or without a byte order mark, UTF-32 with one, and Windows-1254.
///
/// Never fails: a binary file keeps its zero bytes, which the YAML and RON parsers report with their
/// location.
pub fn decode(bytes: Vec<u8>) -> DecodedFile {
    let (mut text, guessed_encoding) = match bytes.as_slice() {
        [0xff, 0xfe, 0, 0, rest @ ..] => (decode_utf32(rest, u32::from_le_bytes), None),
        [0, 0, 0xfe, 0xff, rest @ ..] => (decode_utf32(rest, u32::from_be_bytes), None),
        [0xff, 0xfe, rest @ ..] => (decode_utf16(rest, u16::from_le_bytes), None),
        [0xfe, 0xff, rest @ ..] => (decode_utf16(rest, u16::from_be_bytes), None),
        data if is_utf16(data, 1) => (decode_utf16(data, u16::from_le_bytes), Some("UTF-16")),
        data if is_utf16(data, 0) => (decode_utf16(data, u16::from_be_bytes), Some("UTF-16")),
        _ => match String::from_utf8(bytes) {
            Ok(text) => (text, None),
            Err(error) => {
                let bytes = error.as_bytes();
                (decode_windows_1254(bytes), (!bytes.contains(&0)).then_some("Windows-1254"))
            }
        },
    };
    let bom_len = text.len() - text.trim_start_matches('\u{feff}').len();
    text.drain(..bom_len);
    if !text.contains('\n') && text.contains('\r') {
        text = text.replace('\r', "\n");
    }
    DecodedFile { text, guessed_encoding }
}

/// Whether most byte pairs are ASCII code units, with the zero byte at index `high`.
fn is_utf16(bytes: &[u8], high: usize) -> bool {
    let (pairs, _) = bytes[..bytes.len().min(SAMPLE_BYTES)].as_chunks::<2>();
    let is_ascii = |pair: &&[u8; 2]| pair[high] == 0 && (1..0x80).contains(&pair[1 - high]);
    // Excludes UTF-8 with UTF-16 appended, which PowerShell's `>>` produces.
    let starts_as_utf16 = pairs.iter().take(4).any(|pair| is_ascii(&pair));
    starts_as_utf16 && pairs.iter().filter(is_ascii).count() * 2 > pairs.len()
}

fn decode_utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> String {
    let (pairs, rest) = bytes.as_chunks::<2>();
    let chars = char::decode_utf16(pairs.iter().map(|pair| unit(*pair)));
    let chars = chars.map(|ch| ch.unwrap_or(char::REPLACEMENT_CHARACTER));
    chars.chain(truncation_marker(rest)).collect()
}

fn decode_utf32(bytes: &[u8], unit: fn([u8; 4]) -> u32) -> String {
    let (units, rest) = bytes.as_chunks::<4>();
    let to_char =
        |chunk: &[u8; 4]| char::from_u32(unit(*chunk)).unwrap_or(char::REPLACEMENT_CHARACTER);
    units.iter().map(to_char).chain(truncation_marker(rest)).collect()
}

/// Returns a NUL if the file ends in the middle of a character, so that the parsers report it.
fn truncation_marker(rest: &[u8]) -> Option<char> {
    (!rest.is_empty()).then_some('\0')
}

/// Valid UTF-8 lines are kept as is, because a file may mix encodings from two editors.
fn decode_windows_1254(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len());
    for line in bytes.split_inclusive(|byte| *byte == b'\n') {
        match std::str::from_utf8(line) {
            Ok(line) => text.push_str(line),
            Err(_) => text.extend(line.iter().copied().map(windows_1254_char)),
        }
    }
    text
}

/// Windows-1254 is Latin-1 with six Turkish letters, and punctuation in place of the C1 controls.
fn windows_1254_char(byte: u8) -> char {
    const NONE: char = char::REPLACEMENT_CHARACTER;
    const FROM_0X80: [char; 32] = [
        '€', NONE, '‚', 'ƒ', '„', '…', '†', '‡', 'ˆ', '‰', 'Š', '‹', 'Œ', NONE, NONE, NONE, NONE,
        '‘', '’', '“', '”', '•', '–', '—', '˜', '™', 'š', '›', 'œ', NONE, NONE, 'Ÿ',
    ];
    match byte {
        0x80..=0x9f => FROM_0X80[usize::from(byte - 0x80)],
        0xd0 => 'Ğ',
        0xdd => 'İ',
        0xde => 'Ş',
        0xf0 => 'ğ',
        0xfd => 'ı',
        0xfe => 'ş',
        _ => char::from(byte),
    }
}
