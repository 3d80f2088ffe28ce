//! Decodes the bytes of a user's file, as editors and shells save them.

/// A decoded file.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Decoded {
    /// The text, without a byte order mark at its start.
    pub text: String,
    /// The encoding, if it is not UTF-8 and no byte order mark names it.
    pub guessed: Option<&'static str>,
}

/// The bytes at the start of a file that show whether it is UTF-16 without a byte order mark.
const SAMPLE_BYTES: usize = 4096;

/// Decodes UTF-8, UTF-16 with or without a byte order mark, UTF-32 with one, and Windows-1254.
///
/// It never fails: a file that is not text keeps its zero bytes, and the readers of YAML and RON
/// report them with their place.
#[must_use]
pub fn decode(bytes: Vec<u8>) -> Decoded {
    let (mut text, guessed) = match bytes.as_slice() {
        [0xff, 0xfe, 0, 0, rest @ ..] => (utf32(rest, u32::from_le_bytes), None),
        [0, 0, 0xfe, 0xff, rest @ ..] => (utf32(rest, u32::from_be_bytes), None),
        [0xff, 0xfe, rest @ ..] => (utf16(rest, u16::from_le_bytes), None),
        [0xfe, 0xff, rest @ ..] => (utf16(rest, u16::from_be_bytes), None),
        all if is_utf16(all, 1) => (utf16(all, u16::from_le_bytes), Some("UTF-16")),
        all if is_utf16(all, 0) => (utf16(all, u16::from_be_bytes), Some("UTF-16")),
        _ => match String::from_utf8(bytes) {
            Ok(text) => (text, None),
            Err(error) => {
                let bytes = error.as_bytes();
                (windows_1254(bytes), (!bytes.contains(&0)).then_some("Windows-1254"))
            }
        },
    };
    let marks = text.len() - text.trim_start_matches('\u{feff}').len();
    text.drain(..marks);
    if !text.contains('\n') && text.contains('\r') {
        text = text.replace('\r', "\n");
    }
    Decoded { text, guessed }
}

/// Whether most characters are ASCII in two bytes, of which the one at `high` is zero.
fn is_utf16(bytes: &[u8], high: usize) -> bool {
    let (pairs, _) = bytes[..bytes.len().min(SAMPLE_BYTES)].as_chunks::<2>();
    let is_ascii = |pair: &&[u8; 2]| pair[high] == 0 && (1..0x80).contains(&pair[1 - high]);
    // UTF-8 with UTF-16 appended, as PowerShell's `>>` leaves it, does not begin that way.
    let begins = pairs.iter().take(4).any(|pair| is_ascii(&pair));
    begins && pairs.iter().filter(is_ascii).count() * 2 > pairs.len()
}

fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> String {
    let (pairs, rest) = bytes.as_chunks::<2>();
    let letters = char::decode_utf16(pairs.iter().map(|pair| unit(*pair)));
    let letters = letters.map(|letter| letter.unwrap_or(char::REPLACEMENT_CHARACTER));
    letters.chain(cut_off(rest)).collect()
}

fn utf32(bytes: &[u8], unit: fn([u8; 4]) -> u32) -> String {
    let (units, rest) = bytes.as_chunks::<4>();
    let letter = |own: &[u8; 4]| char::from_u32(unit(*own)).unwrap_or(char::REPLACEMENT_CHARACTER);
    units.iter().map(letter).chain(cut_off(rest)).collect()
}

/// A file that ends within a character is damaged; a zero makes the readers say so.
fn cut_off(rest: &[u8]) -> Option<char> {
    (!rest.is_empty()).then_some('\0')
}

/// Lines that are valid UTF-8 stay so: two editors may have written one file.
fn windows_1254(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len());
    for line in bytes.split_inclusive(|byte| *byte == b'\n') {
        match std::str::from_utf8(line) {
            Ok(line) => text.push_str(line),
            Err(_) => text.extend(line.iter().copied().map(letter_of_1254)),
        }
    }
    text
}

/// Windows-1254 is Latin-1 with six Turkish letters, and punctuation in place of the C1 controls.
fn letter_of_1254(byte: u8) -> char {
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
