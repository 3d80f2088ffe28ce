//! Texts of a chapter's summary and of the end of the short course, in the terminal and on the site.

crate::texts! {
    #[non_exhaustive]
    pub enum ChapterEndText {
        InNotes {
            tr: "Ders notlarında: {headings} (`prova dashboard --lesson ek-notlar`)",
            en: "In the course notes: {headings} (`prova dashboard --lesson ek-notlar`)",
        },
        PlusOptional { tr: "{required} (+{count} isteğe bağlı)", en: "{required} (+{count} optional)" },
        RouteDone { tr: "Kısa kursun sonuna geldiniz", en: "You have reached the end of the short course" },
        Skills {
            tr: "Her bölümünü çalıştıysanız bir Deployment yazabilir, kümeyi kubectl ile inceleyebilir ve HPA'yı ayarlayabilirsiniz. Bir düğüm ölünce onarımın neden dakikalar sürdüğünü, etcd'nin yeni liderini nasıl seçtiğini de anlatabilirsiniz.",
            en: "With all its chapters done, you can write a Deployment, inspect a cluster with kubectl and tune an HPA. You can also explain why recovery from a dead node takes minutes, and how etcd elects a new leader.",
        },
        TryNext { tr: "Şimdi bunları deneyin:", en: "Try these next:" },
        TryPractice { tr: "Bozuk bir kümeyi onarın", en: "Repair a broken cluster" },
        TryFaults { tr: "Arızayı kendiniz çıkarın", en: "Cause faults of your own" },
        TryManifest { tr: "Kendi uygulamanızı prova edin", en: "Rehearse your own application" },
    }
}

/// Something to try after the short course.
#[derive(Clone, Copy, Debug)]
pub struct NextActivity {
    pub label: ChapterEndText,
    pub command: &'static str,
    /// The page of the site that does the same as the command.
    pub page: &'static str,
}

pub const NEXT_ACTIVITIES: [NextActivity; 3] = [
    NextActivity {
        label: ChapterEndText::TryPractice,
        command: "prova practice",
        page: "practice.html",
    },
    NextActivity {
        label: ChapterEndText::TryFaults,
        command: "prova dashboard node-failure",
        page: "dashboard.html#scenario=node-failure",
    },
    NextActivity {
        label: ChapterEndText::TryManifest,
        command: "prova dashboard app.yaml",
        page: "dashboard.html#manifest",
    },
];
