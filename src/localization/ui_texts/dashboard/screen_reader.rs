//! Screen reader descriptions of visual content.

crate::texts! {
    /// Text alternatives for visual elements.
    pub enum ScreenReaderText {
        Sent { tr: "{at}: {from} → {to}, {label} ({took})", en: "{at}: {from} → {to}, {label} ({took})" },
        Local { tr: "{at}: {from}: {label}", en: "{at}: {from}: {label}" },
        Lost {
            tr: "{at}: {from} → {to}, {label}: yolda kayboldu",
            en: "{at}: {from} → {to}, {label}: lost in transit",
        },
        Series {
            tr: "{name}: şimdi {last}, en az {least}, en çok {most} ({about})",
            en: "{name}: now {last}, min {least}, max {most} ({about})",
        },
        Fact { tr: "{at}: {text}", en: "{at}: {text}" },
        Because { tr: "nedeni, {at}: {text}", en: "because, {at}: {text}" },
        Passage { tr: "Ders, {at}:", en: "Lesson, {at}:" },
        PassageNow { tr: "Ders, şu an burada, {at}:", en: "Lesson, here now, {at}:" },
        NothingHere { tr: "üzerinde bir şey çalışmıyor", en: "nothing runs there" },
    }
}
