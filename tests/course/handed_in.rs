//! Tests that no grade is lost or given to the wrong student, and that the files generated for teachers open
//! in the applications that teachers use.

use std::io::Write as _;
use std::path::Path;

use prova_course::exam::{ExamCode, ExamFile};

use crate::exams::{file_with, repaired, run_at_prompt};
use crate::teachers::{run_prova, test_dir, write_file};

pub(crate) fn issue_codes(list: &str, dir: &Path) -> Vec<ExamCode> {
    write_file(dir, "class.csv", list);
    assert_eq!(
        run_prova("exam class.csv --secret plum --topics services --out codes.csv", &[], dir).0,
        0
    );
    let codes = std::fs::read_to_string(dir.join("codes.csv")).unwrap();
    assert!(
        codes.starts_with("\u{feff}Ad Soyad;Öğrenci No;E-posta;Kullanıcı Adı;Kod\r\n"),
        "{codes}"
    );
    codes
        .lines()
        .skip(1)
        .map(|line| ExamCode::parse(line.rsplit(';').next().unwrap()).unwrap())
        .collect()
}

#[test]
fn codes_an_exam_and_marks_work_with_turkish_names_and_spaces_in_paths() {
    let dir = test_dir("Güz Dönemi Ara Sınavı (İĞÜŞÖÇ)");
    let (list, codes, marks) = ("sınıf listesi.csv", "sınav kodları.csv", "dönem notları.csv");
    let read = |name: &str| std::fs::read_to_string(dir.join(name)).unwrap();
    write_file(&dir, list, "Ad Soyad;Öğrenci No\r\nAyşe Işık;2101\r\nİlker Çağlı;2102\r\n");
    let (exit, printed) =
        run_prova("exam --secret erik --topics services", &[list, "--out", codes], &dir);
    assert_eq!(exit, 0, "{printed}");
    let issued = read(codes);
    let code = issued.lines().find_map(|line| line.strip_prefix("İlker Çağlı;2102;;;"));
    let code = ExamCode::parse(code.expect(&issued)).unwrap();

    let home = dir.join("İlker'in masaüstü");
    let printed = run_at_prompt(code, &format!("{}\ncheck\n", repaired(code).journal(0)), &home);
    assert!(printed.contains("Part 1: repaired"), "{printed}");
    let handed_in =
        format!("teslim edilenler/İlker Çağlı_7_assignsubmission_file/{}", code.file_name());
    write_file(&dir, &handed_in, &std::fs::read_to_string(home.join(code.file_name())).unwrap());

    let (exit, printed) =
        run_prova("grade", &["teslim edilenler", "--exam", codes, "--out", marks], &dir);
    assert_eq!(exit, 0, "{printed}");
    assert_eq!(
        read(marks).lines().skip(1).collect::<Vec<_>>(),
        ["Ayşe Işık;2101;;;0;0;teslim edilmedi;", "İlker Çağlı;2102;;;100;100;notlandırıldı;"]
    );
    let (_, json) = run_prova("grade --json", &["teslim edilenler", "--exam", codes], &dir);
    assert!(json.contains(&handed_in), "{json}");
}

#[test]
fn a_zip_is_graded_and_a_bad_entry_costs_only_its_student() {
    let dir = test_dir("handed-in-zip");
    let codes = issue_codes(
        "name,username\nAyşe Nur Yılmaz,aysenur\nAyşe Yılmaz,ayse.yilmaz\n<b>Can</b>,\n",
        &dir,
    );
    let unrepaired = file_with(codes[1], "kubectl annotate nodes --all 'note=<script>'\n");
    let mut archive = zip::ZipWriter::new(std::fs::File::create(dir.join("all.zip")).unwrap());
    for (name, text) in [
        ("Ayşe Nur Yılmaz_1_assignsubmission_file/a.json", repaired(codes[0]).to_text()),
        ("Ayşe Yılmaz_2_assignsubmission_file/a.json", unrepaired.to_text()),
        ("b Can b_3_assignsubmission_file/a.json", " ".repeat(9 << 20)),
        ("../outside.json", String::new()),
    ] {
        archive.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
        archive.write_all(text.as_bytes()).unwrap();
    }
    archive.finish().unwrap();
    let (code, printed) = run_prova(
        "grade all.zip --exam codes.csv --out marks.csv --moodle --html report.html --lang en",
        &[],
        &dir,
    );
    assert!(
        code == 0 && printed.contains("cancels the whole import: username (<b>Can</b>)"),
        "{printed}"
    );
    let [marks, report] =
        ["marks.csv", "report.html"].map(|name| std::fs::read_to_string(dir.join(name)).unwrap());
    for row in ["aysenur,100,100,graded,\n", "ayse.yilmaz,0,0,graded,\n", ",,,not-graded,\"all.zip"]
    {
        assert!(marks.contains(row), "{row}: {marks}");
    }
    assert!(
        report.contains("&lt;b&gt;Can")
            && !report.contains("<b>Can")
            && !report.contains("<script"),
        "{report}"
    );
    assert!(report.contains("<span class=\"needed\">needed"), "{report}");
    assert_eq!(run_prova("grade all.zip --exam codes.csv --out codes.csv", &[], &dir).0, 6);
}

#[test]
fn an_older_file_does_not_replace_newer_work() {
    let dir = test_dir("handed-in-older");
    let code = issue_codes("Ali Kaya\n", &dir)[0];
    run_at_prompt(code, "kubectl create configmap newer\n", &dir);
    let mut older = ExamFile::start(code, 1_000);
    older.record(0, "kubectl create configmap elsewhere\n", 1_060).unwrap();
    write_file(&dir, &code.file_name(), &older.to_text());
    assert!(
        run_at_prompt(code, "kubectl get configmap newer -o name\n", &dir)
            .contains("configmap/newer")
    );
    assert!(
        dir.join(code.file_name()).with_extension("1060.json").exists(),
        "the other work is kept too"
    );
}

#[test]
fn a_class_list_is_read_whole_or_refused() {
    let dir = test_dir("handed-in-lists");
    for (list, expected) in [
        (
            "Sıra;Öğrenci No;Öğrencinin Adı Soyadı\n1;20230101;Ali Kaya\nToplam;1;\n",
            "Ali Kaya,20230101,,,",
        ),
        ("Öğrenci;Ad;Soyad\n20230101;Ali;Kaya\nÖğrenci Sayısı: 1;;\n", "Ali Kaya,20230101,,,"),
        ("No;Sicil;Adı Soyadı\n1;20230101;Ali Kaya\n", "the column “Sicil”"),
        ("Öğrenci No;Kursiyer\n20230101;Ali Kaya\n", "the column “Kursiyer”"),
        ("<html><table><tr><td>Ali Kaya</td></tr></table>", "plain table"),
        ("Ali <a@uni.example>; Can <c@uni.example>\n", "several addresses"),
        ("1. Ali Kaya\n", "\nAli Kaya,,"),
        ("No;Ad Soyad;No;Ad Soyad\n1;Ali Kaya;2;Can Er\n", "side by side"),
        ("Sıra;Öğrenci No;Ad Soyad\n1;2101;Ali Kaya\n;2. Şube;\nToplam;1;\n", "Ali Kaya,2101,"),
        ("Ay┼şe Y─▒lmaz\n", "garbled"),
    ] {
        write_file(&dir, "class.csv", list);
        let (code, printed) = run_prova("exam class.csv --secret plum --lang en", &[], &dir);
        assert!(
            printed.contains(expected) && (code != 0 || printed.contains("Issued 1 code")),
            "{list}: {printed}"
        );
    }
}

#[test]
#[cfg_attr(windows, ignore = "needs symbolic links, which Wine 8.0 lacks")]
fn a_link_does_not_lead_out_of_a_students_folder() {
    let dir = test_dir("handed-in-link");
    let folder = "class/can/alistirmalar/01-b-gece-nobeti";
    write_file(&dir, "notes.txt", "password: private");
    std::fs::create_dir_all(dir.join(folder)).unwrap();
    crate::links::symlink(&dir.join("notes.txt"), &dir.join(folder).join("answer.ron"));
    let (_, printed) = run_prova("grade class 01-b --json --lang en", &[], &dir);
    assert!(printed.contains("was not followed") && !printed.contains("private"), "{printed}");
}
