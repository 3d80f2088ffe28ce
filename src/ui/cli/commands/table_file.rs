//! The option `--out` of the teacher's commands. It exists because Windows PowerShell changes the encoding of
//! output that `>` redirects.

use std::path::Path;

use clap::{Arg, ArgMatches};

use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::{Key as _, Lang};

use super::exam::class_list::split_rows;
use super::grade::table::escape_csv_cell;
use crate::cli::clap_command_tree::{flag, option};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::atomic_write;
use crate::cli::output::console::CliScreen;
use crate::cli::output::file_error::write_error_mapper;
use crate::cli::serving::boot_served_cluster::report_failure;
use crate::cli::shared_options::string_value;

/// The Turkish translations of the tables' headings and result values. The class list parser accepts these
/// headings, so an exported list of exam codes can be read back.
const TURKISH: [(&str, &str); 16] = [
    ("student", "Ad Soyad"),
    ("idnumber", "Öğrenci No"),
    ("email", "E-posta"),
    ("username", "Kullanıcı Adı"),
    ("code", "Kod"),
    ("total", "Toplam"),
    ("of", "Alıştırma Sayısı"),
    ("result", "Sonuç"),
    ("remarks", "Açıklama"),
    ("passed", "geçti"),
    ("failed", "kaldı"),
    ("graded", "notlandırıldı"),
    ("missing", "teslim edilmedi"),
    ("invalid", "okunamadı"),
    ("other-code", "başka kod"),
    ("not-graded", "notlandırılmadı"),
];

pub(super) fn out_arg(lang: Lang) -> Arg {
    option(lang, ("out", "cikti"), "DOSYA", ExamText::OutHelp)
}

pub(super) fn moodle_arg(lang: Lang) -> Arg {
    flag(lang, "moodle", None, ExamText::MoodleHelp).requires("out")
}

pub(super) fn translate(word: &str, lang: Lang) -> String {
    match (TURKISH.iter().find(|(english, _)| *english == word), word.strip_prefix("part ")) {
        (Some((_, turkish)), _) if lang == Lang::Tr => (*turkish).to_owned(),
        (_, Some(number)) if lang == Lang::Tr => format!("Soru {number}"),
        _ => word.to_owned(),
    }
}

/// Writes to the file that an option names, or else to standard output. It never replaces one of `inputs`.
pub(super) fn write_text(
    file: Option<String>,
    text: &str,
    inputs: &[&str],
    screen: &mut CliScreen,
) -> Result<(), CliExit> {
    let Some(file) = file else {
        screen.write(text);
        return Ok(());
    };
    let resolve = |name: &str| std::fs::canonicalize(name).ok();
    if resolve(&file)
        .is_some_and(|target| inputs.iter().any(|input| resolve(input).as_ref() == Some(&target)))
    {
        return Err(report_failure(
            screen,
            &ExamText::OutIsInput.fill(screen.lang, &[("file", &file)]),
            CliExit::Usage,
        ));
    }
    atomic_write::replace_file(Path::new(&file), text.as_bytes())
        .map_err(|error| write_error_mapper(&file)(error).report(screen))?;
    screen.print_info(&ExamText::Written.fill(screen.lang, &[("file", &file)]));
    Ok(())
}

/// Writes a comma-separated table. With `--out` it uses semicolons, which Excel expects in the Turkish
/// locale.
pub(super) fn write_table(
    csv: &str,
    inputs: &[&str],
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> Result<(), CliExit> {
    let (file, lang) = (string_value(matches, "out"), screen.lang);
    if file.is_none() || matches.get_flag("moodle") {
        return write_text(file, csv, inputs, screen);
    }
    let mut text = String::from('\u{feff}');
    let rows = split_rows(csv, b',');
    let is_students_text = |column: usize| {
        rows[0].1.get(column).is_some_and(|heading| {
            super::exam::class_list::STUDENT_COLUMNS.contains(&heading.as_str())
        })
    };
    for (row, (_, cells)) in rows.iter().enumerate() {
        let cell = |(column, cell): (usize, &String)| {
            escape_csv_cell(&if row > 0 && is_students_text(column) {
                cell.clone()
            } else {
                translate(cell, lang)
            })
        };
        text += &(cells.iter().enumerate().map(cell).collect::<Vec<_>>().join(";") + "\r\n");
    }
    write_text(file, &text, inputs, screen)
}
