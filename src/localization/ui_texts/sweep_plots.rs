//! Help, messages and labels for sweep series and plots.

crate::texts! {
    pub enum SweepPlotText {
        VaryHelp {
            tr: "Bütün tohumları bu ayarla ayrı bir seri olarak oynatır; karşılaştırmak için birden çok kez verin",
            en: "Run all seeds with this setting, as a series of its own; repeat it to compare",
        },
        PlotHelp {
            tr: "Dağılımları terminalde çizer; dosya adı verilirse SVG olarak yazar",
            en: "Draw the distributions in the terminal, or into this SVG file",
        },
        NotSvg {
            tr: "--plot, adı .svg ile biten bir dosya bekler; `{word}` öyle değil. Terminalde çizmek için --plot seçeneğini en sona yazın",
            en: "--plot takes a file whose name ends with .svg, not `{word}`; to draw in the terminal, put --plot last",
        },
        NeedsFile {
            tr: "terminaldeki çizim --json ya da --csv çıktısını bozar; bir dosya adı verin: --plot grafik.svg",
            en: "a plot in the terminal would spoil the output of --json or --csv; name a file: --plot plot.svg",
        },
        NoPlot {
            tr: "{file} zaten var ve Prova'nın çizdiği bir grafik değil; başka bir ad verin ya da dosyayı silin",
            en: "{file} exists and is not a plot that Prova drew; choose another name, or delete it",
        },
        Logarithmic { tr: "{title} (logaritmik eksen)", en: "{title} (logarithmic axis)" },
        Share { tr: "birikimli oran", en: "cumulative share" },
        Percent { tr: "%{percent}", en: "{percent}%" },
        HowToRead {
            tr: "Birikimli dağılım: her eğri, ölçümlerin yüzde kaçının bir değeri aşmadığını gösterir.",
            en: "Cumulative distribution: each curve shows the share of measurements up to a value.",
        },
        NeedsInput {
            tr: "--merge bütün ayarları klasörden okur; {option} seçeneğini kaldırın ya da senaryoyla birlikte komutun tamamını yazın",
            en: "--merge reads the job from the folder; leave out {option}, or give the whole command with its scenario",
        },
    }
}
