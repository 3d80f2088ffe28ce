//! Warnings about values of a scenario that are valid, but cannot be what their author meant.

super::codes! {
    IMPLAUSIBLE_AMOUNT = "P0590" {
        "`{field}` için yazılan {value}, {count} {unit} demektir; birim yanlış olabilir",
        "{value} as `{field}` means {count} {unit}, so the unit is probably wrong";
        page: "`m` son eki sürelerde dakika, boyutlarda baytın binde biri, CPU'da çekirdeğin binde biri demektir. \
               Milisaniye `ms`, mebibayt `Mi` ile yazılır. Koşu, değeri yazıldığı gibi kullanır.",
              "The suffix `m` means minutes in a duration, thousandths of a byte in a size, and thousandths of a core \
               in an amount of CPU. Milliseconds are `ms`, and mebibytes are `Mi`. The run uses the value as it is written.";
    }
    ALWAYS_MET = "P0591" {
        "`{bound}` her durumda sağlanır, bu yüzden hiçbir şeyi sınamaz", "`{bound}` is always met, so it tests nothing";
        help: "bozulabilecek bir sınır yazın; “hiç yok” demek için `exactly: 0` ya da üst sınır olarak 0 kullanın",
              "write a bound that can be missed; for “none”, use `exactly: 0` or an upper bound of 0";
        page: "Hiçbir sayı sıfırdan küçük, hiçbir kesinti de koşudan uzun olamaz. `ready(nesne, 0)` “en az 0 hazır pod” \
               demektir; hazır pod olmadığını `pods(of: nesne, ready: true, exactly: 0)` söyler.",
              "No count is below zero, and no downtime is longer than the run. `ready(object, 0)` means “at least 0 ready \
               pods”. To say that none is ready, write `pods(of: object, ready: true, exactly: 0)`.";
    }
    NEVER_MET = "P0592" {
        "`{bound}` hiçbir durumda sağlanamaz", "`{bound}` can never be met";
        page: "Sınırlar birbiriyle ya da koşunun süresiyle çelişiyor. Bu yüzden sonuç, kümenin ne yaptığına bağlı değildir.",
              "The bounds contradict each other or the length of the run. So the result does not depend on what the cluster does.";
    }
    IMPOSSIBLE_FIELD_VALUE = "P0593" {
        "`{path}` alanı hiçbir zaman `{value}` olamaz; alabileceği değerler: {values}",
        "`{path}` can never be `{value}`, because it holds {values}";
        help: "`is` tek bir değerle eşitliğe bakar; sayıya sınır koymak için `at_least` ya da `at_most` kullanın",
              "`is` tests for equality with one value; for a bound on a number, use `at_least` or `at_most`";
        page: "`field`, alanın türünü Kubernetes'in şemasından alır. Alanın alamayacağı bir değerle karşılaştırma her zaman \
               yanlıştır; böyle bir beklenti belirsiz sayılır.",
              "`field` takes the field's type from the schema of Kubernetes. A comparison with a value that the field cannot \
               have is always false, so such an expectation is inconclusive.";
    }
    MALFORMED_SUBJECT = "P0594" {
        "`{name}` geçerli bir özne değil; hiçbir RoleBinding ya da ClusterRoleBinding de bu adda bir kullanıcıyı anmıyor",
        "`{name}` is not a valid subject, and no binding has a user of that name";
        help: "`user/AD`, `group/AD` ya da `serviceaccount/AD-ALANI/AD` yazın",
              "write `user/NAME`, `group/NAME` or `serviceaccount/NAMESPACE/NAME`";
        page: "RBAC, tanımadığı bir kullanıcıya hata vermeden her şeyi yasaklar. Bu yüzden yanlış yazılmış bir öznenin hiçbir \
               yetkisi yokmuş gibi görünür; böyle bir beklenti belirsiz sayılır.",
              "RBAC denies everything to an unknown user, without an error. So a malformed subject would seem to have no \
               permission, and such an expectation is inconclusive.";
    }
}

crate::texts! {
    /// The unit in which a warning restates an amount.
    pub enum UnitText {
        Bytes { tr: "bayt", en: "bytes" },
        Cores { tr: "çekirdek", en: "cores" },
        Seconds { tr: "saniye", en: "seconds" },
    }
}

crate::texts! {
    /// The values that a field can hold.
    pub enum FieldValuesText {
        Integer { tr: "tam sayılar", en: "an integer" },
        IntOrString { tr: "tam sayılar, yüzdeler ya da adlar", en: "an integer, a percentage or a name" },
        Number { tr: "sayılar", en: "a number" },
        Boolean { tr: "`true` ya da `false`", en: "`true` or `false`" },
        Quantity { tr: "`500m` ya da `1Gi` gibi miktarlar", en: "a quantity such as `500m` or `1Gi`" },
        Time { tr: "RFC 3339 biçiminde zamanlar", en: "a time in RFC 3339 format" },
        Bytes { tr: "base64 ile kodlanmış metinler", en: "base64-encoded text" },
        List { tr: "listeler (bir öğeyi `[0]` ile seçin)", en: "a list; select an item with `[0]`" },
        Map { tr: "eşlemler (yola bir anahtar ekleyin)", en: "a map; add a key to the path" },
        Struct { tr: "nesneler (yola alanlarından birini ekleyin)", en: "an object; add one of its fields to the path" },
        Constant { tr: "Kubernetes'in belirlediği sabitler", en: "one of a fixed set of constants" },
    }
}
