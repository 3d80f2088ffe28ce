//! Diagnostics for input that needs another command first: Helm charts, and CRDs applied together with their
//! resources.

super::codes! {
    HELM_CHART = "P0090" {
        "`{folder}` bir Helm chart'ı; bildirim dosyası değil, şablon içeriyor",
        "`{folder}` is a Helm chart; it holds templates, not manifests";
        help: "önce şablonları işleyin: `helm template {folder} | prova run -`",
              "render it first: `helm template {folder} | prova run -`";
        page: "Helm chart'ı, şablonlardan ve onları dolduran değerlerden oluşur. Prova yalnızca hazır bildirim \
               dosyalarını okur. `helm template`, kümeye bağlanmadan chart'tan bu dosyaları üretir.",
              "A Helm chart consists of templates and the values that fill them. Prova reads finished \
               manifests only. `helm template` renders a chart without contacting a cluster.";
    }
    DEFINED_IN_SAME_APPLY = "P0290" {
        "{count} nesnenin türü aynı `kubectl apply` içinde tanımlanıyor; kubectl bu nesneleri göndermez: {kinds}",
        "{count} object(s) (has|have) a kind that the same `kubectl apply` defines, so kubectl will not send (it|them): {kinds}";
        help: "önce tanımları uygulayın: CustomResourceDefinition nesnelerini ayrı bir dosyaya alın ve o dosyayı başa yazın (`prova run crds.yaml app.yaml`)",
              "apply the definitions first: move the CustomResourceDefinitions to a file of their own and name it first (`prova run crds.yaml app.yaml`)";
        page: "kubectl, ilk nesneyi göndermeden önce bütün türleri API sunucusuna sorar. Aynı komutun tanımladığı \
               bir tür o anda henüz yoktur. Prova her dosyayı ya da klasörü ayrı bir `kubectl apply` sayar ve \
               öncekinin tanımlarını bekler. Helm chart'larında tanımlar çoğunlukla `crds/` klasöründedir.",
              "kubectl looks up all kinds at the API server before it sends the first object, and a kind that \
               the same command defines does not exist yet. Prova treats each file or folder that you name as \
               one `kubectl apply`, and waits for the definitions of the one before. A Helm chart usually \
               keeps its definitions in `crds/`.";
    }
}
