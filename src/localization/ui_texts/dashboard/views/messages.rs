//! Texts of the inter-process message view.
//!
//! Kinds, fields and status words (Running, NotReady) stay English in both languages.

use crate::LocalizedText;

/// The view's name.
pub const NAME: LocalizedText = LocalizedText { tr: "İleti", en: "Messages" };

/// The help text of the view.
pub const HINT: LocalizedText = LocalizedText {
    tr: "Bir nesnenin hikâyesi: her sütun bir bileşen, her ok bir iletidir; zaman aşağı doğru akar. Başka bir nesneyi izlemek için onu haritada ya da Nesne görünümünde seçip buraya dönün. {key_list} bütün iletileri gösterir.",
    en: "The story of one object: each column is a component, each arrow a message, and time runs down. For another object, select it on the map or under Objects and come back. {key_list} shows every message.",
};

crate::texts! {
    /// Labels of the messages view.
    pub enum MessageViewText {
        HowToRead {
            tr: "Her sütun bir süreç, her ok bir iletidir; zaman yukarıdan aşağıya akar. Okun yanında iletinin adı ve yolda geçen süre yazar; ✖ kaybolan iletidir. Bir ileti seçilince nedenleri ve sonuçları vurgulanır.",
            en: "A column is a process, an arrow a message; time runs from top to bottom. Each arrow is labelled with the message's name and its latency; ✖ marks a lost one. The causes and consequences of the selected message are highlighted.",
        },
        Shown {
            tr: "son {count} ileti, {lost:possessive} kayıp ¦ lost=0: son {count} ileti, kayıp yok ¦ count=1: son ileti kayıp",
            en: "the last {count} message(s), {lost} of them lost",
        },
        Hidden {
            tr: "Bu sürede, burada sütunu olmayan süreçler arasında {count} ileti daha gönderildi. Görmek için süzgece (/) bir süreç adı ya da “kayıp” yazın.",
            en: "Meanwhile, {count} more message(s) passed between processes without a column here; type a process name, or lost, into the filter (/) to see only those.",
        },
        Nothing { tr: "Henüz hiç ileti yok.", en: "There are no messages yet." },
        Brief {
            tr: "Bu koşuda iletiler tek tek saklanmıyor: büyük kümelerde yalnızca özet tutulur.",
            en: "The messages of this run are not kept one by one: large clusters are only summarized.",
        },
        NothingFits { tr: "Şu süzgece uyan ileti yok: {filter}", en: "No message matches the filter: {filter}" },
        LocalOne { tr: "yerel olay ({word})", en: "local event ({word})" },
        Locals { tr: "{count} yerel olay", en: "{count} local event(s)" },
        Message { tr: "ileti", en: "message" },
        Lost { tr: "kayıp", en: "lost" },
        From { tr: "gönderen", en: "from" },
        To { tr: "alıcı", en: "to" },
        Word { tr: "ileti adı", en: "name" },
        About { tr: "konusu", en: "about" },
        Sent { tr: "gönderildi", en: "sent" },
        Arrived { tr: "ulaştı", en: "arrived" },
        LostAt { tr: "kayboldu", en: "lost at" },
        Took { tr: "yolda", en: "latency" },
        State { tr: "durum", en: "state" },
        Delivered { tr: "ulaştı", en: "delivered" },
        Local { tr: "yerel olay (sürecin kendi süreölçeri)", en: "local event (a timer it set for itself)" },
        Dead { tr: "kayboldu: alıcı o sırada çalışmıyordu", en: "lost: its receiver was not running" },
        Cut { tr: "kayboldu: ağ bölünmesi yolu kesti", en: "lost: the network was partitioned" },
        Lossy { tr: "kayboldu: ağ, iletiyi düşürdü", en: "lost: the link dropped it" },
        Event { tr: "olay numarası", en: "event number" },
        Causes { tr: "Nedenleri", en: "Causes" },
        NoCause {
            tr: "Nedeni bilinmiyor: ya koşunun başına dayanıyor ya da artık saklanan iletiler arasında değil.",
            en: "Its cause is unknown: it comes from the beginning of the run, or is no longer among the last messages.",
        },
        Consequences { tr: "Neye yol açtı?", en: "Effects" },
        NoConsequences { tr: "Şimdiye kadar hiçbir iletiye yol açmadı.", en: "It has caused no message so far." },
        Gone { tr: "Bu ileti artık saklanmıyor; yalnızca son iletiler tutulur.", en: "This message is no longer kept; only the last ones are." },
        ItsCall { tr: "Bu ileti bir API isteğiydi", en: "This message was an API request" },
        At { tr: "Zaman", en: "Time" },
        Route { tr: "Kimden → kime", en: "From → to" },
    }
}
