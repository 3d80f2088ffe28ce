//! P00xx: files that could not be read.

super::codes! {
    FILE_NOT_FOUND = "P0001" {
        "`{file}` adlı dosya bulunamadı", "file `{file}` was not found";
        help: "yol, yazıldığı dosyanın klasörüne göre çözülür",
              "the path is read from the folder of the file that mentions it";
        page: "Senaryo, bildirim dosyalarını `apply` listesinde belirtir. Göreli yollar kabuğun o anki klasörüne \
               göre değil, senaryonun bulunduğu klasöre göre çözülür. Böylece senaryo nereden çalıştırılırsa \
               çalıştırılsın aynı dosyayı bulur.",
              "A scenario names manifest files in its `apply` list. A relative path is read from \
               the folder of the scenario, not from the shell's current folder, so that the \
               scenario finds the same file wherever it is started.";
    }
    FILE_NOT_UTF8 = "P0002" {
        "`{file}` adlı dosya UTF-8 ile yazılmamış", "file `{file}` is not written in UTF-8";
        help: "dosyayı düzenleyicinizde UTF-8 olarak kaydedin", "save the file as UTF-8 in your editor";
        page: "Kubernetes bildirim dosyaları ve Prova senaryoları UTF-8 metinleridir. `prova` komutu imli (BOM) \
               UTF-16 dosyalarını da okur; Prova'yı kitaplık olarak kullanan bir program okumayabilir.",
              "Kubernetes manifests and Prova scenarios are UTF-8 texts. The `prova` command also reads UTF-16 \
               with a byte order mark; a program that uses Prova as a library may not.";
    }
    FILE_UNREADABLE = "P0003" {
        "`{file}` adlı dosya okunamadı: {reason}", "file `{file}` could not be read: {reason}";
        page: "Dosya var, fakat işletim sistemi okunmasına izin vermedi. İzinlere ve yolun gerçekten bir dosya \
               olup olmadığına bakın.",
              "The file exists, but the operating system would not let it be read. Check its \
               permissions and that the path really is a file.";
    }
    FILE_EMPTY = "P0004" {
        "`{file}` adlı dosyada hiçbir nesne yok", "file `{file}` holds no object";
        page: "Dosya boş ya da yalnızca yorumlardan oluşuyor. Bir bildirim dosyasında en az bir Kubernetes \
               nesnesi, bir senaryo dosyasında `( … )` içinde bir senaryo bulunmalıdır.",
              "The file is empty or holds only comments. A manifest needs at least one Kubernetes \
               object, a scenario file needs one scenario in `( … )`.";
    }
    UNKNOWN_FILE_KIND = "P0005" {
        "`{file}` adlı dosyanın türü bilinmiyor", "the kind of file `{file}` is not known";
        help: "senaryoların uzantısı `.ron`, bildirim dosyalarınınki `.yaml`, `.yml` ya da `.json` olmalı",
              "scenarios end with `.ron`, manifests with `.yaml`, `.yml` or `.json`";
        page: "Prova bir dosyayı uzantısından tanır: `.ron` senaryodur; `.yaml`, `.yml` ve `.json` Kubernetes \
               bildirim dosyasıdır. Uzantısı farklı olan bir dosya, içinde `apiVersion` anahtarı varsa bildirim \
               dosyası olarak okunur.",
              "Prova recognizes a file by its extension: `.ron` is a scenario; `.yaml`, `.yml` and `.json` are \
               Kubernetes manifests. A file of any other name is read as a manifest if it has the key \
               `apiVersion`.";
    }
    SEVERAL_SCENARIOS = "P0006" {
        "ikinci bir senaryo verilmiş: `{file}`", "a second scenario is given: `{file}`";
        help: "aynı anda tek senaryo oynatılır; yanına istediğiniz kadar bildirim dosyası verebilirsiniz",
              "one scenario is run at a time; any number of manifests may be given with it";
        page: "Bir senaryo kümeyi, adımları ve beklentileri birlikte tanımlar; iki senaryo tek bir benzetimde \
               birleşemez. Bir senaryonun yanında verilen bildirim dosyaları, senaryonun kendi dosyalarına \
               eklenir.",
              "A scenario defines cluster, steps and expectations together; two cannot be one run. Manifests \
               given beside a scenario are added to its own.";
    }
}
