//! Messages of `prova storm`. The description of each rare situation is defined next to the code that detects
//! it.

crate::texts! {
    pub enum StormText {
        About {
            tr: "Rastgele kümelerde rastgele arızalar dener; bulduğu ihlali küçültüp senaryo olarak yazar",
            en: "Inject random faults into random clusters; shrink a violation and write it as a scenario",
        },
        KindHelp { tr: "fırtınanın türü", en: "The kind of storm" },
        RunsHelp { tr: "koşu sayısı; öntanımlı: 100", en: "Number of runs; default: 100" },
        SeedHelp { tr: "ilk koşunun tohumu; öntanımlı: 1", en: "The seed of the first run; default: 1" },
        TimeHelp {
            tr: "her koşudaki arıza evresinin süresi (sanal zaman)",
            en: "Length of the fault phase of each run, in virtual time",
        },
        OutHelp {
            tr: "senaryonun ya da parçanın yazılacağı klasör; --shard ile zorunlu; öntanımlı: bulunduğunuz klasör",
            en: "The folder for the scenario or the shard; required with --shard, else the current one by default",
        },
        NoKind {
            tr: "fırtınanın türünü yazın: {names}; örneğin `prova storm etcd`",
            en: "name the kind of storm: {names}; for example `prova storm etcd`",
        },
        BadKind {
            tr: "`{word}` diye bir fırtına türü yok; türler: {names}",
            en: "there is no storm called `{word}`; the kinds are: {names}",
        },
        BadRuns {
            tr: "`--runs` 1 ile {most} arasında olmalı, son tohum da 64 bite sığmalı",
            en: "`--runs` must be from 1 to {most}, and the last seed must fit in 64 bits",
        },
        BadTime {
            tr: "`{word}` bir fırtınanın süresi olamaz; 1s ile {most} arasında bir süre yazın: `--time 60s`",
            en: "a storm cannot last `{word}`; give a duration from 1s to {most}: `--time 60s`",
        },
        TwoBugs {
            tr: "aynı anda tek bir etcd kusuru açılabilir; `{first}` ve `{second}` için ayrı fırtınalar çalıştırın",
            en: "only one bug of etcd can be on; run one storm for `{first}` and one for `{second}`",
        },
        BugOfKubernetes {
            tr: "`{name}` bir Kubernetes kusurudur; şunu deneyin: prova storm cluster --bug {name}",
            en: "`{name}` is a bug of Kubernetes; try: prova storm cluster --bug {name}",
        },
        Unknown {
            tr: "parçalar, bu sürümün bilmediği bir fırtınaya ait: {word}",
            en: "the shards belong to a storm that this version does not know: {word}",
        },
        NotRepeated {
            tr: "{seed} numaralı tohumda görülen ihlal burada yinelenmedi; parçaları bu programla yeniden üretin",
            en: "the violation of seed {seed} does not repeat here; make the shards again with this program",
        },
        CannotWrite { tr: "{file} yazılamadı: {reason}", en: "cannot write {file}: {reason}" },
        Progress {
            tr: "{pos}/{len} koşu [{bar:30}] kalan {eta} · ender durum {msg}",
            en: "{pos}/{len} runs [{bar:30}] {eta} left · rare situations {msg}",
        },
        Shrinking {
            tr: "{spinner} küçültülüyor: deneme {pos} · kalan adım {msg}",
            en: "{spinner} shrinking: trial {pos} · steps left {msg}",
        },
        Title {
            tr: "fırtına: {kind} · tohum {first}..{last} · koşu başına {time}",
            en: "storm: {kind} · seeds {first}..{last} · {time} each",
        },
        Bugs { tr: "etkin kusur: {names}", en: "injected bugs: {names}" },
        Totals {
            tr: "koşu: {runs} · arıza: {faults} · sanal süre: {seconds} s",
            en: "runs: {runs} · faults: {faults} · virtual time: {seconds} s",
        },
        Excused {
            tr: "eski disk ya da yanlış saat yüzünden bir özelliğin bozulduğu koşular (ihlal sayılmaz): {runs}",
            en: "runs in which an old disk or a wrong clock broke a property (no violation): {runs}",
        },
        Reached {
            tr: "Erişilen ender durumlar ({reached}/{all}) ve koşu sayıları",
            en: "Rare situations reached ({reached}/{all}), with the number of runs",
        },
        NotReached { tr: "Erişilemeyenler", en: "Not reached" },
        Clean { tr: "Hiçbir özellik ihlal edilmedi", en: "No property was violated" },
        Violated {
            tr: "{seed} numaralı tohum şu özelliği ihlal ediyor: {property}",
            en: "Seed {seed} violates {property}",
        },
        Shrunk {
            tr: "küçültüldü: adım {before} → {after}, arıza {faults_before} → {faults_after}",
            en: "shrunk: steps {before} → {after}, faults {faults_before} → {faults_after}",
        },
        Observed { tr: "{at} anında: {seen}", en: "at {at}: {seen}" },
        Repeat { tr: "yinelemek için: {command}", en: "to repeat it: {command}" },
        InspectHint { tr: "o ana bakmak için: {command}", en: "to see that moment: {command}" },
    }
}

crate::texts! {
    /// Titles and comments of a generated scenario file.
    pub enum StormScenarioText {
        Header {
            tr: "`{command}` ile bulundu ve küçültüldü (adım: {before} → {after}).",
            en: "Found and shrunk by `{command}` (steps: {before} → {after}).",
        },
        Title { tr: "Fırtınanın bulduğu ihlal: {property}", en: "A storm's violation of {property}" },
        Notes {
            tr: "{property} özelliği {at} anında ihlal edilir. Gözlenen: {seen}",
            en: "The property {property} is violated at {at}. Seen: {seen}",
        },
        Bug { tr: "bilerek açılan kusur", en: "the injected bug" },
        Storm { tr: "İhlal için gereken adımlar.", en: "The steps that the violation needs." },
        Healing {
            tr: "Arızalar bitti; kendiliğinden düzelmeyeni yönetici düzeltir.",
            en: "The faults are over; an administrator undoes what does not end by itself.",
        },
        Bookmark { tr: "ihlal", en: "violation" },
    }
}
