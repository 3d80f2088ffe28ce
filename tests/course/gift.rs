//! Tests `prova quiz --gift`.

use prova_course::{embedded_assets, quiz, quiz_gift};

use crate::teachers::{run_prova, test_dir};

#[test]
fn every_kind_of_question_is_exported_with_its_text_escaped() {
    let text = r#"[
        (id: "a:1", ask: "`{a: b}`\n\n// <i>?", why: "x=y",
         kind: Choice(options: [(text: "%50% ~", note: "no #1"), (text: "c:\\n", right: true)])),
        (id: "b", ask: "?", why: "w",
         kind: Choice(options: [(text: "x", right: true), (text: "y", right: true), (text: "z")])),
        (id: "c", ask: "?", why: "w", kind: Order(["a -> b", "c"])),
        (id: "d", ask: "?", why: "w", kind: Number(is: 2.5, tolerance: 1.0, unit: "s")),
        (id: "e", ask: "?", why: "w", kind: Short(["düğüm", "*"])),
    ]"#;
    let gift = quiz_gift::to_gift("CI/CD", &quiz::parse("q.ron", text).value.unwrap());
    let blocks: Vec<String> =
        gift.trim().split("\n\n").map(|text| text.replace('\n', "|")).collect();
    let expected = [
        "$CATEGORY: Prova/CI//CD",
        r"::a\:1::[html]<code>\{a\: b\}</code><br><br>// &lt;i&gt;? {|~&\#37;50&\#37; \~#no \#1|=c\:\\n|####x\=y|}",
        "::b::[html]? {|~%50.00000%x|~%50.00000%y|~%-100%z|####w|}",
        "::c::[html]? {|=a -&gt; b -> 1|=c -> 2|####w|}",
        "::d::[html]? (s) {#|=2.5:1|####w|}",
        r"::e::[html]? {|=%100%düğüm|=%100%dugum|=%100%\\*|####w|}",
    ];
    assert_eq!(blocks, expected);
}

#[test]
fn one_chapter_or_all_are_exported_in_the_chosen_language() {
    let dir = test_dir("gift");
    let [turkish, english] =
        ["tr", "en"].map(|lang| run_prova("quiz --gift --lang", &[lang], &dir).1);
    assert_eq!(turkish.matches("$CATEGORY").count(), embedded_assets::quiz_paths().len());
    assert_eq!(turkish.matches("\n::").count(), english.matches("\n::").count());
    let (code, chapter) = run_prova("quiz 12 --gift --lang en", &[], &dir);
    assert_eq!((code, chapter.matches("$CATEGORY").count()), (0, 1));
    assert!(english.contains(&chapter) && !turkish.contains(&chapter));
    assert_eq!(run_prova("quiz 99 --gift", &[], &dir).0, 2);
}

#[test]
fn stars_in_code_stay_literal() {
    let text = r#"[(id: "a", ask: "**Is** `logs/**` the same as `**/logs`?", why: "w", kind: Short(["no"]))]"#;
    let gift = quiz_gift::to_gift("t", &quiz::parse("q.ron", text).value.unwrap());
    assert!(
        gift.contains("<strong>Is</strong> <code>logs/**</code> the same as <code>**/logs</code>?"),
        "{gift}"
    );
}
