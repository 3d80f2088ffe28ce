//! P047x: admission webhooks and their configuration in a scenario.

super::codes! {
    WEBHOOK_ASSUMED_TO_ALLOW = "P0471" {
        "şu webhook'ların yanıtı tanımlanmamış; her isteğe izin verdikleri varsayılıyor: {names}",
        "no webhook response is configured; every request is assumed to be allowed: {names}";
        help: "yanıtları senaryoda `cluster.webhooks` altına yazın",
              "write its answer below `cluster.webhooks` in a scenario";
        page: "Webhook, API sunucusunun bir isteği kabul etmeden önce danıştığı programdır. Prova bu programı \
               çalıştırmaz. Arkasındaki servisin hazır ucu yoksa yanıt gelmez; varsa yanıtı senaryo belirler: \
               `deny`, `patch`, `when`, `latency`.",
              "A webhook is a program that the API server asks before it accepts a request. Prova does not run \
               that program. Without a ready endpoint behind its Service no answer comes; with one, the \
               scenario says what it answers: `deny`, `patch`, `when`, `latency`.";
    }
    UNKNOWN_WEBHOOK = "P0472" {
        "bildirim dosyalarında {name} adlı bir webhook yok", "the manifests have no webhook called {name}";
        page: "`cluster.webhooks` içindeki ad, webhook'un kendi adıdır (`dogrula.magaza.example` gibi); \
               ValidatingWebhookConfiguration ya da MutatingWebhookConfiguration nesnesinin adı değil.",
              "The name in `cluster.webhooks` is that of the webhook itself (such as `check.shop.example`), \
               not that of the ValidatingWebhookConfiguration or MutatingWebhookConfiguration.";
    }
    WEBHOOK_WHEN = "P0473" {
        "bu CEL ifadesi kullanılamıyor: {why}", "this CEL expression cannot be used: {why}";
        page: "`when`, webhook'un hangi istekleri geri çevirdiğini ya da değiştirdiğini CEL ile söyler. İfade \
               `object`, `oldObject` ve `request` adlarını kullanabilir; sonucu `true` ya da `false` olmalıdır: \
               `object.spec.replicas > 5`.",
              "`when` says in CEL which requests a webhook denies or changes. The expression can name `object`, \
               `oldObject` and `request`, and is true or false: `object.spec.replicas > 5`.";
    }
    WEBHOOK_PATCH = "P0474" {
        "bu bir JSON yaması değil: {why}", "this is not a JSON patch: {why}";
        page: "Webhook'lar, yaptıkları değişiklikleri JSON yaması (RFC 6902) olarak döndürür. Yama bir işlem \
               listesidir; her işlemde `op`, `path` ve çoğu kez `value` bulunur.",
              "Webhooks answer their changes as a JSON patch (RFC 6902): a list of operations, each with `op`, \
               `path` and mostly `value`.";
    }
}
