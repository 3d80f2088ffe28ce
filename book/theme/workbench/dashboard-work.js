// Gives the dashboard's scripts the modules that it shares with the other pages.
import { BYTES_MAX, TOO_LARGE, exportWork, importTexts, importWork, uncheckedFiles, upload } from "./archive.js";
import { download } from "./download.js";
import { adviseExport } from "./export-advice.js";
import { setting } from "./settings.js";
import { keepDraft, setAside, setLapsedDraftAside, textOf } from "./versions.js";
import { shortName, showWork } from "./work-dialog.js";
import { DRAFTS, engineFiles, files, isPageFile, keep, originalOf, revision, watch, write } from "./workspace.js";

Object.assign(Prova, {
  workspace: { DRAFTS, adviseExport, engineFiles, files, isPageFile, keep, originalOf, revision, watch, write, keepDraft, setAside, setLapsedDraftAside, setting, textOf },
  archive: { BYTES_MAX, TOO_LARGE, download, exportWork, importTexts, importWork, uncheckedFiles, upload, shortName, showWork },
});
