//! The help and the messages of `--shard` and `--merge`.

crate::texts! {
    pub enum ShardText {
        ShardHelp {
            tr: "Tohumların yalnızca bu parçasını oynatır, sonucu --out klasörüne yazar; 0/64 ile 64/64 aynıdır",
            en: "Run only this shard of the seeds and write it to --out; 0/64 is the same as 64/64",
        },
        OutHelp { tr: "Parçaların yazılacağı klasör", en: "The folder for the shards" },
        MergeHelp {
            tr: "Klasördeki parçaları birleştirir, sonucu tek makinede oynatılmış gibi gösterir",
            en: "Merge the shards in this folder and show the result as one machine would",
        },
        BadShard {
            tr: "`{word}` bir parça belirtmiyor; SIRA/SAYI biçiminde yazın, örneğin 3/64. SAYI 1 ile {most} arasında, SIRA 0 ile SAYI arasında olmalı",
            en: "`{word}` is not a shard; write INDEX/COUNT, such as 3/64, with COUNT from 1 to {most} and INDEX from 0 to COUNT",
        },
        Written { tr: "parça {shard} yazıldı: {file}", en: "shard {shard} written: {file}" },
        Skipped {
            tr: "parça {shard} daha önce bitmiş, atlandı: {file}",
            en: "shard {shard} is already finished, skipped: {file}",
        },
        ShownByMerge {
            tr: "bütün parçalar bitince sonucu görmek için: prova {verb} --merge {shell_folder}{options}",
            en: "for the result, when all shards are finished: prova {verb} --merge {shell_folder}{options}",
        },
        Unwritable { tr: "{file} yazılamadı: {why}", en: "cannot write {file}: {why}" },
        NoJob {
            tr: "{file} kullanılamıyor: {why}\n  --out ile verdiğiniz klasörü belirtin; herhangi bir parçayı yeniden çalıştırırsanız bu dosya yeniden yazılır",
            en: "cannot use {file}: {why}\n  name the folder that you gave to --out; running any shard again writes this file",
        },
        OtherJob {
            tr: "{folder} klasöründe başka bir iş var: {how}\n  başka bir klasör belirtin",
            en: "{folder} holds another job: {how}\n  name another folder",
        },
        OtherVerb {
            tr: "{folder} klasöründeki parçalar başka bir komuta ait; birleştirmek için: prova {shell_verb} --merge {shell_folder}",
            en: "{folder} holds the shards of another command; to merge them: prova {shell_verb} --merge {shell_folder}",
        },
        EarlierRelease {
            tr: "{folder} klasöründeki sonuçlar Prova {found} sürümüne ait; aynı tohum bu sürümde farklı sonuç verebilir\n  eksik parça varsa o sürümle çalıştırın",
            en: "the results in {folder} are from Prova {found}; the same seed may give another result in this version\n  run any missing shards with that version",
        },
        MergeWithOtherBuild {
            tr: "{folder} klasörünü Prova {found} yazmış; sizdeki sürüm {wanted}\n  o sürümle birleştirin ya da parçaları yeni bir klasörde yeniden üretin",
            en: "{folder} was written by Prova {found}, and this is {wanted}\n  merge with that version, or run the shards again into a new folder",
        },
        OtherBuild {
            tr: "Prova {wanted} ile değil, {found} ile yazılmış",
            en: "it was written by Prova {found}, not {wanted}",
        },
        OtherOptions {
            tr: "seçenekleri farklı ({command})",
            en: "it has other options ({command})",
        },
        OtherCount { tr: "{count} parçaya bölünmüş", en: "it is split into {count} shard(s)" },
        OtherInput {
            tr: "girdi dosyalarının içeriği farklı",
            en: "its input files had other content",
        },
        Incomplete {
            tr: "{folder} birleştirilemiyor; {all} parçadan şunlar hazır değil: {indexes}",
            en: "cannot merge {folder}; of {all} shard(s), these are not finished: {indexes}",
        },
        Unusable {
            tr: "parça {shard}: {why}\n    {command} --shard {shard} --out {shell_folder}",
            en: "shard {shard}: {why}\n    {command} --shard {shard} --out {shell_folder}",
        },
        More {
            tr: "{count} parça daha var; aynı komutu her birinin numarasıyla çalıştırın",
            en: "and {count} more; run the same command with each index",
        },
        Missing { tr: "dosyası yok", en: "the file is missing" },
        Damaged { tr: "dosya yarım kalmış ya da bozulmuş", en: "the file is cut off or damaged" },
        Foreign { tr: "dosya başka bir işe ait: {how}", en: "the file is from another job: {how}" },
        Stray {
            tr: "uyarı: {file} bu işin parçalarından biri değil, hesaba katılmadı",
            en: "warning: {file} is not one of this job's shards and is left out",
        },
    }
}
