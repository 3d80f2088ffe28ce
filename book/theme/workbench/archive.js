// Writes the workspace as a ZIP archive, and merges an archive or loose files into it.
import { download } from "./download.js";
import { uncheckedIn } from "./memory.js";
import { ANSWERS, DRAFTS, NOTES, files, importedTimes, originalOf, savedAt, textsIn, write } from "./workspace.js";

export const BYTES_MAX = 64 << 20;
export const TOO_LARGE = "{{Sayfa en çok 64 MiB'lık dosya açar; daha büyük dosyalar için kurulu programı kullanın.|The page opens up to 64 MiB; use the installed program for more.}}";
/** The signatures of a zip file's directory entry and of its end, and the ID of the extended timestamp. */
const ZIP_ENTRY = 0x02014b50;
const ZIP_END = 0x06054b50;
const ZIP_TIMESTAMP = 0x5455;
/** `prova grade` ignores hidden folders, so an export has here all that is neither an answer nor hidden already. */
const HIDDEN = ".prova/workspace/";

const tools = () => Prova.load("editor.js").then(() => Prova.editorTools);

/** A file as the engine takes it. @param {string} name @param {BlobPart} content @returns {Promise<Workbench.Upload>} */
export const upload = (name, content) => new Promise((resolve, reject) => {
  const reader = new FileReader();
  reader.onload = () => resolve({ name, bytes: String(reader.result).split(",")[1] ?? "" });
  reader.onerror = () => reject(new Error(name));
  reader.readAsDataURL(new Blob([content]));
});

/** A zip entry's options for the time of a file. `prova grade` treats a date in 1980 as unknown. @param {number | null} millis */
function zipTime(millis) {
  if (millis === null) return { mtime: new Date(1980, 0, 2) };
  // An entry's own date is local time. This extra field adds the time in UTC, which compares with that of any file.
  const field = new DataView(new ArrayBuffer(5));
  field.setUint8(0, 1);
  field.setUint32(1, millis / 1000, true);
  return { mtime: new Date(millis), extra: { [ZIP_TIMESTAMP]: new Uint8Array(field.buffer) } };
}

/** The times of a zip file's entries, in the order of its central directory. The zip library does not report them. @param {Uint8Array} bytes */
function zipTimes(bytes) {
  const data = new DataView(bytes.buffer);
  const short = (/** @type {number} */ at) => data.getUint16(at, true);
  const long = (/** @type {number} */ at) => data.getUint32(at, true);
  let end = bytes.length - 22;
  while (long(end) !== ZIP_END) end--;
  const times = [];
  // In a Zip64 file, the offset of the directory may be a placeholder. Its times are then unknown.
  for (let at = long(end + 16); at < end && long(at) === ZIP_ENTRY;) {
    const [clock, date] = [short(at + 12), short(at + 14)];
    let time = new Date(1980 + (date >> 9), ((date >> 5) & 15) - 1, date & 31, clock >> 11, (clock >> 5) & 63, (clock & 31) * 2);
    const fields = at + 46 + short(at + 28);
    const fieldsEnd = fields + short(at + 30);
    for (let field = fields; field + 9 <= fieldsEnd; field += 4 + short(field + 2)) {
      if (short(field) === ZIP_TIMESTAMP && bytes[field + 4] & 1) time = new Date(long(field + 5) * 1000);
    }
    times.push(time.getFullYear() > 1980 && time.getFullYear() < 2100 ? time.getTime() : null);
    at = fieldsEnd + short(at + 32);
  }
  return times;
}

/** @param {File} file */
async function unzip(file) {
  let room = BYTES_MAX;
  /** @type {string[]} */
  const names = [];
  /** @param {{ name: string, originalSize: number }} entry */
  const filter = ({ name, originalSize }) => {
    names.push(name);
    if (/\/$|(^|\/)__MACOSX\//.test(name) || /(^|\/)(target\/|lock$)/.test(name) && !name.includes(".prova/files/")) return false;
    if ((room -= originalSize) < 0) throw new Error(`${file.name}. ${TOO_LARGE}`);
    return true;
  };
  const archive = new Uint8Array(await file.arrayBuffer());
  const entries = (await tools()).unzipSync(archive, { filter });
  const times = zipTimes(archive);
  names.forEach((name, place) => entries[name] && importedTimes.set(new TextDecoder().decode(entries[name]), times[place] ?? null));
  return Object.entries(entries);
}

/** Asks the engine which files grading reads. If the engine cannot start, selects them by name. @param {Page.Host} host */
async function answerNames(host) {
  const known = (await host.contents())?.answers;
  return known ?? [...files.keys()].filter((name) => /^(alistirmalar\/|exam-|\.prova\/ilerleme\.ron$)/.test(name) && !originalOf(name));
}

/** The exercises that have unchecked text. */
export function tasksWithDrafts() {
  const ids = [...files.keys()].map((name) => /^\.prova\/(?:drafts\/alistirmalar|answers)\/([^/]+)\//.exec(name)?.[1] ?? "quiz");
  return [...new Set(ids)].filter((id) => id !== "quiz" && uncheckedIn(id).length).sort();
}

/** @param {Page.Host} host @param {boolean} isWhole Whether to include all that is not an answer. */
export async function exportWork(host, isWhole) {
  const [{ zipSync }, answers] = await Promise.all([tools(), answerNames(host)]);
  if (!isWhole && !answers.length) return host.tell("{{Henüz denetlenmiş bir yanıtınız yok.|You have no checked answers yet.}}");
  const entries = [...files].filter(([name]) => isWhole || answers.includes(name)).map(([name, text]) => {
    const path = answers.includes(name) || name.startsWith(".prova/") ? name : HIDDEN + name;
    return [path, [new TextEncoder().encode(text), zipTime(savedAt(name))]];
  });
  const stem = isWhole ? "{{prova-calismam|prova-work}}" : "{{prova-yanitlarim|prova-answers}}";
  download(`${stem}${Prova.hasOwnStorage ? "-{{tek-sayfa|one-page}}" : ""}.zip`, zipSync(Object.fromEntries(entries)));
  await host.checkExport();
  if (Prova.hasOwnStorage) host.tell("{{Bu dosyada yalnızca bu sayfadaki çalışmanız var.|This file has only your work on this page.}}");
  const tasks = tasksWithDrafts().join(", ");
  const fate = isWhole ? "{{Arşivde taslak olarak yer alır ve notlandırılmaz.|The archive has it as a draft, which is not graded.}}" : "{{Bu dosyada yer almaz.|This file does not have it.}}";
  if (tasks) host.tell(`{{Şu görevlerde denetlenmemiş metniniz var|These tasks have text that you have not checked}}: ${tasks}. ${fate}`);
}

/** The drafts and the answers in forms, which the engine gets only when it needs them. */
export const uncheckedFiles = () => ({ ...textsIn(DRAFTS), ...textsIn(ANSWERS) });

/** Returns whether the engine has merged them. @param {Page.Host} host @param {[string, BlobPart][]} entries */
async function importEntries(host, entries) {
  const isNote = (/** @type {[string, BlobPart]} */ [path]) => path.includes(NOTES);
  const uploads = await Promise.all(entries.filter((entry) => !isNote(entry)).map(([path, content]) => upload(path, content)));
  if (!await host.importFiles(uploads)) return false;
  for (const [path, content] of entries.filter(isNote)) {
    const [name, text] = [path.slice(path.indexOf(NOTES)), await new Blob([content]).text()];
    if (!files.has(name)) write({ [name]: text });
  }
  return true;
}

/** Imports texts that have their names in a workspace. @param {Page.Host} host @param {[string, string][]} texts */
export async function importTexts(host, texts) {
  // An import takes one text of each name.
  for (let rest = texts; rest.length;) {
    const firsts = rest.filter(([name], index) => rest.findIndex(([other]) => other === name) === index);
    if (!await importEntries(host, firsts.map(([name, text]) => [name.startsWith(".prova/") ? name : HIDDEN + name, text]))) return false;
    rest = rest.filter((entry) => !firsts.includes(entry));
  }
  return true;
}

/** @param {Page.Host} host @param {File[]} chosen Archives, or single files such as that of an exam. */
export async function importWork(host, chosen) {
  if (chosen.reduce((sum, file) => sum + file.size, 0) > BYTES_MAX) return host.tell(TOO_LARGE);
  /** @param {File} file @returns {Promise<[string, BlobPart][]>} */
  const entriesOf = async (file) => (/\.zip$/i.test(file.name) ? unzip(file) : [[file.name, file]]);
  try {
    await importEntries(host, (await Promise.all(chosen.map(entriesOf))).flat());
  } catch (error) {
    host.tell(`{{Dosya okunamıyor:|The file cannot be read:}} ${error instanceof Error ? error.message : error}`);
  } finally {
    importedTimes.clear();
  }
}
