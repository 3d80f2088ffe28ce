//! Tests that an exam code stays with its student, and that a doubtful class list gets a warning.

use prova_course::exam::ExamSettings;

use crate::teachers::{run_prova, test_dir, write_file};

#[test]
fn a_table_is_not_replaced_if_a_code_would_go_to_another_student() {
    let rows = [
        ("1;Ada Er\n2;Bora Al\n3;Can Ak\n4;Can Ak", true),
        ("1;Can Ak\n2;Ada Er\n3;Can Ak", true),
        ("1;Can Ak\n2;Can Ak", true),
        ("1;Er Ada\n2;Can Ak\n3;Can Ak\n4;Ada Er", true),
        ("1;Bora Al\n2;Can Ak\n3;Can Ak\n4;ER, Ada", true),
        ("1;Ada Er\n4;Bora Al\n2;Can Ak\n3;Can Ak", false),
        ("1;Ada Eren\n2;Can Ak\n3;Can Ali Ak", false),
    ];
    for (number, (after, is_refused)) in rows.into_iter().enumerate() {
        let dir = test_dir(&format!("class-lists-moved-{number}"));
        let issue = |rows: &str, option: &str| {
            write_file(&dir, "class.csv", &format!("No;Ad Soyad\n{rows}\n"));
            let result = run_prova("exam class.csv --secret plum --out codes.csv", &[option], &dir);
            (result, std::fs::read(dir.join("codes.csv")).expect("a table"))
        };
        let (_, old) = issue("1;Ada Er\n2;Can Ak\n3;Can Ak", ["--lang=tr", "--moodle"][number % 2]);
        let ((exit, printed), new) = issue(after, "--lang=en");
        let refusal = [exit == 6, printed.contains("would go to"), new == old];
        assert_eq!(refusal, [is_refused; 3], "{after}: {printed}");
    }
}

#[test]
fn only_a_doubtful_list_gets_a_warning() {
    let dir = test_dir("class-lists-warnings");
    for (list, warning) in [
        ("No;Ad Soyad\n1;Ada\n2;Can", "row numbers"),
        ("No;Ad Soyad\n34.;Ada\n31.;Can\n32.;Ece", "row numbers"),
        ("1,Ada\n2,Can", "row numbers"),
        ("Ada,20230001.0\nCan,20230002.0", "should be 20230001,"),
        ("Name;ID\nAda;2301\nCan;2302\nAyşe Kara;", ":4: warning: “Ayşe Kara”"),
        ("ID;Name\n2301;Ada\n1/2;\n2302;Can", ":3: warning: “1/2”"),
        ("Ada\nCan\nSayfa 1 / 1", "“Sayfa 1 / 1”"),
        ("Ada\nCan\nİmza", "“İmza”"),
        ("Name;ID\nAda;1.20230002E8", "with an exponent"),
        ("Name;ID\nAda;21E045", ""),
        ("No;Name;Email\n1;Ada;a@x.edu\n2;Can;c@x.edu", ""),
        ("No;Name\n112;Ada\n587;Can", ""),
        ("Name;ID\nAda;02301\nCan;2023.14", ""),
        ("M. Ali O'Neil\nAda Page", ""),
    ] {
        write_file(&dir, "class.csv", list);
        let (exit, printed) = run_prova("exam class.csv --secret plum --lang en", &[], &dir);
        assert!(exit == 0 && printed.contains(warning), "{list}: {printed}");
        assert_eq!(
            printed.matches("warning").count(),
            usize::from(!warning.is_empty()),
            "{printed}"
        );
    }
}

#[test]
fn a_reformatted_id_is_named_and_keeps_its_code() {
    let dir = test_dir("class-lists-reformatted");
    let settings = ExamSettings { topics: Vec::new(), level: 1, parts: 3, minutes: None };
    let code = |id: &str| settings.issue("plum", id).expect("a code").to_string();
    std::fs::create_dir(dir.join("in")).expect("a folder");
    for id in
        ["20230000.0", "20230000,00", "20.230.000", "20,230,000.00", "20 230 000", "=\"20230000\""]
    {
        write_file(&dir, "class.csv", &format!("Name;ID;Code\nAda;{id};{}\n", code("20230000")));
        let printed = run_prova("exam class.csv --secret plum --lang en", &[], &dir).1;
        assert!(
            printed.contains("should be 20230000,") && printed.contains(&code(id)),
            "{printed}"
        );
        let (exit, printed) = run_prova("grade in --exam class.csv --secret plum", &[], &dir);
        assert!(exit == 0 && printed.contains("doğrusu 20230000 ise"), "{printed}");
    }
}

#[test]
fn rows_in_one_quoted_cell_are_split_but_quoted_names_are_not() {
    let dir = test_dir("class-lists-one-column");
    let issue = |list: &str| {
        write_file(&dir, "class.csv", list);
        run_prova("exam class.csv --secret plum --lang en", &[], &dir).1
    };
    let codes = issue("ID number,Name\n20230001,Ada Demir\n20230002,Can Kaya\n");
    for list in [
        "\u{feff}\"ID number,Name\"\r\n\"20230001,Ada Demir\"\r\n\"20230002,Can Kaya\"\r\n",
        "\"ID number;Name\",,\n\"20230001;\"\"Ada Demir\"\"\",,\n\"20230002;Can Kaya\",,\n",
        "\"20230001,Ada Demir\"\n\"20230002,Can Kaya\"",
        "ID number,Name\n\"20230001,Ada Demir\"\n20230002,Can Kaya\n",
    ] {
        assert_eq!(issue(list), codes, "{list}");
    }
    assert!(issue("\"Demir, Ada\"\n\"Kaya, Can\"\n").contains("\"Demir, Ada\",,,"));
    assert!(issue("Ada;2,02E+07\nCan;2,03E+07\n").contains("with an exponent"));
}
