//! Texts of the API request view.
//!
//! Kinds, fields and status words (Running, NotReady) stay English in both languages.

use crate::LocalizedText;

/// The view's name.
pub const NAME: LocalizedText = LocalizedText { tr: "İstek", en: "Request" };

/// The help text of the view.
pub const HINT: LocalizedText = LocalizedText {
    tr: "Bir API isteğinin izlediği yol: kimlik, yetki, giriş denetimi, doğrulama, etcd. Bir isteği Enter ile açın.",
    en: "The path of one API request: authentication, authorization, admission, validation, etcd. Open one with Enter.",
};

crate::texts! {
    /// Labels of the request list and detail page.
    pub enum RequestViewText {
        HowToRead {
            tr: "API sunucusuna gelen her istek aynı aşamalardan geçer: kimlik doğrulama, yetkilendirme, kuyruk, giriş denetimi, geçerlilik. etcd'ye ancak bunlardan sonra ulaşır. Enter bir isteğin aşamalarını açar.",
            en: "Every request to the API server passes the same stages: authentication, authorization, queueing, admission and validation. Only then does it reach etcd. Enter opens the stages of a request.",
        },
        Shown { tr: "{shown} istek gösteriliyor", en: "{shown} request(s) shown" },
        Folded { tr: "{count} kira isteği gizli (/Lease)", en: "{count} for Leases hidden (/Lease)" },
        Time { tr: "Zaman", en: "Time" },
        User { tr: "Kullanıcı", en: "User" },
        Verb { tr: "Fiil", en: "Verb" },
        Kind { tr: "Tür", en: "Kind" },
        Object { tr: "Nesne", en: "Object" },
        All { tr: "(hepsi)", en: "(all)" },
        Outcome { tr: "Sonuç", en: "Outcome" },
        Took { tr: "Süre", en: "Took" },
        Fine { tr: "tamam", en: "done" },
        Refused { tr: "{code} {reason}", en: "{code} {reason}" },
        NoCalls {
            tr: "Gösterilecek istek yok. (Büyük kümelerde yalnızca özet tutulur; istekler saklanmaz.)",
            en: "No request is kept. (Large clusters are only summarized; requests are not kept.)",
        },
        NothingFits { tr: "Şu süzgece uyan istek yok: {filter}", en: "No request matches the filter: {filter}" },
        Gone { tr: "Bu istek artık saklanmıyor; yalnızca son istekler tutulur.", en: "This request is no longer kept; only the last ones are." },
        Server { tr: "API sunucusu", en: "API server" },
        Arrived { tr: "geldi", en: "arrived" },
        Answered { tr: "yanıtlandı", en: "answered" },
        Version { tr: "yeni resourceVersion", en: "new resourceVersion" },
        Said { tr: "sunucunun yanıtı", en: "server response" },
        Log { tr: "sunucunun logu", en: "the server's log" },
        Asked { tr: "sorulan yetkilendiriciler", en: "authorizers asked" },
        Searched { tr: "bakılan kurallar", en: "rules searched" },
        Rule { tr: "en yakın kural", en: "nearest rule" },
        Enough { tr: "yeterli en dar rol", en: "smallest role that would do" },
        Stages { tr: "Aşamalar", en: "Stages" },
        Stage { tr: "Aşama", en: "Stage" },
        Does { tr: "Ne yapar?", en: "What it does" },
        Verdict { tr: "Sonuç", en: "Verdict" },
        Passed { tr: "geçti", en: "passed" },
        RefusedHere { tr: "burada reddedildi", en: "refused here" },
        NotReached { tr: "ulaşmadı", en: "not reached" },
        NotNeeded { tr: "gerekmedi", en: "not needed" },
        FromCache { tr: "önbellekten", en: "from the cache" },
        Authenticate { tr: "kimlik doğrulama", en: "authentication" },
        AuthenticateDoes { tr: "İsteği kimin gönderdiğini belirler.", en: "Determines who sent the request." },
        Authorize { tr: "yetkilendirme", en: "authorization" },
        AuthorizeDoes { tr: "Gönderenin buna izni olup olmadığına bakar.", en: "Checks whether the sender may do this." },
        Queue { tr: "kuyruk", en: "queue" },
        QueueDoes { tr: "Sunucu doluysa istek sırasını bekler.", en: "Waits for its turn when the server is busy." },
        Admission { tr: "giriş denetimi", en: "admission" },
        Plugins { tr: "Giriş denetimi eklentileri", en: "Admission plugins" },
        Plugin { tr: "Eklenti", en: "Plugin" },
        Did { tr: "Ne yaptı?", en: "What it did" },
        AdmissionDoes { tr: "Nesneyi tamamlar ya da reddeder; okumalarda atlanır.", en: "Mutates or rejects the object; reads skip this stage." },
        Validation { tr: "geçerlilik", en: "validation" },
        ValidationDoes { tr: "Nesnenin alanlarını denetler; okumalarda atlanır.", en: "Checks the object's fields; reads skip this stage." },
        Storage { tr: "depo (etcd)", en: "storage (etcd)" },
        StorageDoes { tr: "etcd'den okur ya da oraya yazar, sürümü karşılaştırır.", en: "Reads from etcd or writes to it, and compares the version." },
        Change { tr: "Nesnenin öncesi ve sonrası", en: "The object before and after" },
        Field { tr: "Alan", en: "Field" },
        Sent { tr: "Gönderilen", en: "Sent" },
        Stored { tr: "Saklanan", en: "Stored" },
        Before { tr: "Önce", en: "Before" },
        After { tr: "Sonra", en: "After" },
        Ticks { tr: "Yalnızca zaman damgaları değişti.", en: "Only timestamps changed." },
        Further { tr: "İlgili", en: "Related" },
        ItsMessage { tr: "isteği getiren ileti", en: "the message that brought the request" },
    }
}
