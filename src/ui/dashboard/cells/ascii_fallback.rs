//! Converts a screen to ASCII for terminals without Unicode support.

use ratatui::buffer::Buffer;

pub(super) fn convert_to_ascii(buffer: &mut Buffer) {
    for cell in &mut buffer.content {
        let symbol = cell.symbol();
        if !symbol.is_ascii() {
            let ascii: String = symbol.chars().take(1).map(to_ascii_char).collect();
            cell.set_symbol(&ascii);
        }
    }
}

pub(crate) fn to_ascii_char(ch: char) -> char {
    match ch {
        'ç' | 'Ç' => with_matching_case(ch, 'c'),
        'ğ' | 'Ğ' => with_matching_case(ch, 'g'),
        'ı' => 'i',
        'İ' => 'I',
        'ö' | 'Ö' => with_matching_case(ch, 'o'),
        'ş' | 'Ş' => with_matching_case(ch, 's'),
        'ü' | 'Ü' => with_matching_case(ch, 'u'),
        'â' => 'a',
        'î' => 'i',
        'û' => 'u',
        '─' | '━' | '╌' | '–' | '—' | '−' => '-',
        '═' => '=',
        '║' | '╔' | '╗' | '╚' | '╝' | '■' => '#',
        '╎' => ':',
        '□' => '.',
        '├' | '╭' | '╮' | '╰' | '╯' => '+',
        '│' | '┃' | '▌' | '▏' => '|',
        '┌' | '┐' | '└' | '┘' | '┏' | '┓' | '┗' | '┛' => '+',
        '→' | '▶' | '❯' => '>',
        '←' | '◀' | '↵' => '<',
        '↑' | '⇧' => '^',
        '↓' => 'v',
        '↔' => '-',
        '×' => 'x',
        '●' | '·' | '◆' | '★' => '*',
        '○' | '◐' | '◉' => 'o',
        '✖' => 'x',
        '✔' => '+',
        '▲' | '✎' => '!',
        '＋' => '&',
        '≠' => '=',
        '█' => '#',
        '░' => '-',
        '…' => '~',
        '“' | '”' => '"',
        '‘' | '’' => '\'',
        'µ' => 'u',
        ch if ch.is_ascii() => ch,
        _ => '?',
    }
}

fn with_matching_case(ch: char, ascii: char) -> char {
    if ch.is_uppercase() { ascii.to_ascii_uppercase() } else { ascii }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn turkish_text_is_transliterated() {
        let text: String = "Düğüm çöktü: İŞÇİ ığ → …".chars().map(to_ascii_char).collect();
        assert_eq!(text, "Dugum coktu: ISCI ig > ~");
    }
}
