// Asks the browser to keep the storage when work is first made, and says once that only an export is safe.
import { setting } from "./settings.js";
import { files, isAtRisk, watch } from "./workspace.js";

/** Reading, predictions and quizzes are no work that a learner would export. */
const WORK = /^(alistirmalar\/|exam-|manifest\.yaml|\.prova\/(files\/|drafts\/|answers\/\d|oturum|history\.json))/;
const ADVICE = "{{Çalışmanız yalnızca bu tarayıcıda duruyor ve silinebilir: gizli pencere kapanınca, Safari’de bir hafta uğramazsanız. Güvenli tek kopya, dışa aktardığınız dosyadır.|Your work is stored only in this browser, which may delete it: a private window when it closes, Safari after a week away. Only an export is safe.}}";

/** @param {(text: string) => unknown} show */
export function adviseExport(show) {
  watch({
    onStored() {
      if (setting("export-advised") || isAtRisk() || ![...files.keys()].some((name) => WORK.test(name))) return;
      if (!setting("export-advised", true)) return;
      // A page that is served over plain HTTP cannot ask.
      navigator.storage?.persist().catch(() => false);
      show(ADVICE);
    },
  });
}
