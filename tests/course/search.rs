//! Tests Turkish search with a hundred realistic queries and their expected pages.

use std::path::Path;
use std::process::Command;

use prova_book_builder::search::{index, search_pages};
use prova_book_builder::source_loader::BookSources;

const TOP_RESULTS: usize = 3;

/// Each query with the prefix of the expected page.
const QUERIES: &[(&str, &str)] = &[
    // Inflected forms.
    ("kümenin haritası", "02-"),
    ("kümenin belleği", "11-"),
    ("düğümü", "02-"),
    ("düğümler", "02-"),
    ("düğümün kirası", "02-"),
    ("podların", "03-"),
    ("podun ömrü", "07-"),
    ("podun doğuşu", "03-"),
    ("liderin seçilmesi", "12-"),
    ("oyların bölünmesi", "12-"),
    ("adaylar", "12-"),
    ("üyeleri", "12-"),
    ("dönemde", "12-"),
    ("etiketi", "05-"),
    ("denetleyiciler", "05-"),
    ("mutabakatı", "05-"),
    ("termostata", "05-"),
    ("tahliyesi", "14-"),
    ("lekenin", "06-"),
    ("fark etme payını kısaltmak", "14-"),
    ("kopyalanması", "13-"),
    ("ölçeklemenin", "17-"),
    ("kampanyanın", "17-"),
    ("çoğunluğun", "17-"),
    ("ad alanının", "10-"),
    ("yapılandırmaları", "10-"),
    // Short words.
    ("ağ", "09-"),
    ("iş", "sozluk"),
    ("uç", "sozluk"),
    ("oy", "12-"),
    ("öncü", "sozluk"),
    ("ad alanı", "10-"),
    ("pod", "03-"),
    ("kim", "06-"),
    // Without diacritics.
    ("dugum", "02-"),
    ("cogunluk", "17-"),
    ("uzlasma", "12-"),
    ("ariza", "14-"),
    ("kume", "02-"),
    ("sozluk", "sozluk"),
    ("DUGUMUN OLUMU", "14-"),
    ("gunluk kopyalama", "13-"),
    ("kesintisiz degisim", "15-"),
    ("secim zaman asimi", "12-"),
    ("kalici veri", "16-"),
    // English synonyms.
    ("Service", "sozluk"),
    ("servis", "sozluk"),
    ("leader", "12-"),
    ("split vote", "12-"),
    ("node", "02-"),
    ("eviction", "14-"),
    ("reconcile", "05-"),
    ("control plane", "02-"),
    ("autoscaling", "17-"),
    ("namespace", "10-"),
    ("quorum", "17-"),
    ("heartbeat", "12-"),
    // English terms and questions.
    ("etcd", "03-"),
    ("kubectl scale", "ek-kubectl"),
    ("HPA nasıl küçültür", "17-"),
    // Natural-language questions.
    ("pod neden Pending", "06-"),
    ("CrashLoopBackOff nedir", "07-"),
    ("secret şifreli mi", "10-"),
    ("kube-proxy durursa ne olur", "09-"),
    ("etcd yedeği", "11-"),
    ("geri alma", "15-"),
    ("iki lider", "13-"),
    ("node ölünce ne olur", "14-"),
    ("parola nerede durur", "10-"),
    ("kaç üye gerekir", "11-"),
    // Terms from errors and manifests.
    ("ImagePullBackOff", "15-"),
    ("OOMKilled", "06-"),
    ("403", "04-"),
    ("maxSurge", "15-"),
    ("emptyDir", "16-"),
    ("NodePort", "09-"),
    ("failurePolicy", "04-"),
    ("tolerationSeconds", "14-"),
    ("request timed out", "13-"),
    ("CreateContainerConfigError", "10-"),
    // Terms from the course notes.
    ("slave", "02-"),
    ("master node", "02-"),
    ("Podman", "08-"),
    ("docker swarm", "01-"),
    ("RBAC", "04-"),
    ("bearer token", "04-"),
    ("PVC", "16-"),
    ("CRI", "08-"),
    ("KDash", "ek-araclar"),
    ("katı tutarlılık", "13-"),
    // Queries that use analogies, and queries that teachers might enter.
    ("orkestra şefi", "01-"),
    ("telefon rehberi", "09-"),
    ("hemsire", "07-"),
    ("nöbet değişimi", "15-"),
    ("karşı örnek", "18-"),
    ("liveness probe", "07-"),
    ("gizli tohumlar", "ek-ogretmen"),
    ("yansıtıcı", "ek-ogretmen"),
    ("çalışma kağıdı", "ek-kagitlar"),
    ("notlarım", "ek-notlar"),
];

fn build_search_index() -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    index(&BookSources::read(root))
}

#[test]
fn queries_return_their_expected_pages() {
    let index = build_search_index();
    let mut failures = Vec::new();
    let queries = crate::size::sample(QUERIES, 11);
    for (query, expected) in &queries {
        let found = search_pages(&index, query);
        if !found.iter().take(TOP_RESULTS).any(|page| page.starts_with(expected)) {
            let rank = found.iter().position(|page| page.starts_with(expected));
            let first: Vec<&String> = found.iter().take(TOP_RESULTS + 2).collect();
            failures.push(format!("{query}: {expected} at {rank:?}; first {first:?}"));
        }
    }
    assert!(
        failures.is_empty(),
        "{} of {}\n{}",
        failures.len(),
        queries.len(),
        failures.join("\n")
    );
    assert_eq!(QUERIES.len(), 100);
}

#[test]
fn unknown_word_has_no_results() {
    let index = build_search_index();
    for query in ["", "   ", "?", "zzzyx", "leke zzzyx"] {
        assert_eq!(search_pages(&index, query), Vec::<String>::new(), "{query}");
    }
}

/// The script in the reader's browser finds the same pages in the same order.
#[test]
#[ignore = "needs node on this machine: cargo test --test course search -- --ignored"]
fn browser_search_matches_the_rust_search() {
    let index = build_search_index();
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("arama.json");
    std::fs::write(&file, &index).unwrap();
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("book/theme/arama.js");
    let queries: Vec<&str> = QUERIES.iter().map(|(query, _)| *query).collect();
    let program = "const [, script, file, queries] = process.argv;
        const { bul } = require(script);
        const dizin = JSON.parse(require('fs').readFileSync(file, 'utf8'));
        const hepsi = JSON.parse(queries).map((soz) => bul(dizin, soz).map((sayfa) => sayfa.page));
        console.log(JSON.stringify(hepsi));";
    let mut node = Command::new("node");
    node.args(["-e", program]).arg(script).arg(file).arg(serde_json::to_string(&queries).unwrap());
    let output = node.output().unwrap();
    let stdout = String::from_utf8(output.stdout).unwrap();
    let found: Vec<Vec<String>> = serde_json::from_str(&stdout).expect(&stdout);
    for (query, pages) in queries.iter().zip(found) {
        assert_eq!(pages, search_pages(&index, query), "{query}");
    }
}
