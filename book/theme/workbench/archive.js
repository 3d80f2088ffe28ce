// Writes the workspace as a ZIP archive, and merges an archive or loose files into it.
import { download } from "./download.js";
import { uncheckedIn } from "./memory.js";
import { draftOf, labelOf, setAside } from "./versions.js";
import { DRAFTS, NOTES, files, importedTimes, isPageFile, keep, namesIn, originalOf, savedAt, write } from "./workspace.js";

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
  download(isWhole ? "{{prova-calismam|prova-work}}.zip" : "{{prova-yanitlarim|prova-answers}}.zip", zipSync(Object.fromEntries(entries)));
  await host.checkExport();
  const tasks = tasksWithDrafts().join(", ");
  const fate = isWhole ? "{{Arşivde taslak olarak yer alır ve notlandırılmaz.|The archive has it as a draft, which is not graded.}}" : "{{Bu dosyada yer almaz.|This file does not have it.}}";
  if (tasks) host.tell(`{{Şu görevlerde denetlenmemiş metniniz var|These tasks have text that you have not checked}}: ${tasks}. ${fate}`);
}

/** Whether a draft, an answer or a note has the form that the pages expect. @param {string} name @param {string} text */
function isReadable(name, text) {
  try {
    const value = JSON.parse(text);
    return name.startsWith(NOTES) || typeof value?.[name.startsWith(DRAFTS) ? "text" : "value"] === "string";
  } catch {
    return false;
  }
}

/** A draft of a file, as a change of that file's present text. @param {string} path @param {string} text */
const rebased = (path, text) => JSON.stringify({ base: files.get(path), text });

/**
 * Adds a draft, an answer or a note. If the workspace has another one, that stays. Returns the name of a kept version.
 * @param {string} name @param {string} imported @param {string[]} starters The starter files that are unchanged.
 */
function adopt(name, imported, starters) {
  const path = name.startsWith(DRAFTS) ? name.slice(DRAFTS.length) : "";
  const text = starters.includes(path) && files.has(path) ? rebased(path, JSON.parse(imported).text) : imported;
  // If the file here has stayed, a draft of the imported one does not apply to it.
  const applies = !files.has(path) || files.get(path) === JSON.parse(text).base;
  if (!files.has(name) && applies) write({ [name]: text });
  else if (files.get(name) !== text && !name.startsWith(NOTES)) return keep(originalOf(name) ?? name, text, ".gelen");
  return undefined;
}

/**
 * Hands files to the engine, and keeps each draft whose file they replace. A starter file, which may be in the other language, displaces no draft.
 * @param {Page.Host} host @param {Workbench.Upload[]} uploads
 */
async function importFiles(host, uploads) {
  const edited = namesIn(DRAFTS).map((name) => name.slice(DRAFTS.length)).map((path) => ({ path, before: files.get(path), draft: draftOf(path) }));
  const starters = (await (uploads.length ? host.importFiles(uploads) : host.contents()))?.starters ?? [];
  const displaced = [];
  for (const { path, before, draft } of edited) {
    if (!draft || [before, draft.base, draft.text].includes(files.get(path))) continue;
    // She may have typed on while the engine worked.
    if (starters.includes(path)) write({ [DRAFTS + path]: rebased(path, (draftOf(path) ?? draft).text) });
    else displaced.push(setAside(DRAFTS + path) ?? []);
  }
  return { starters, displaced: displaced.flat() };
}

/** Says where the unchecked texts are that an import could not leave in the editor. @param {string[]} own @param {string[]} imported */
const describeKept = (own, imported) => [
  ...own.map((name) => `{{İçe aktarılan dosya, üzerinde çalıştığınız dosyanın yerini aldı. Burada yazdığınız metin saklandı|The import has replaced a file that you were editing. The text that you typed here is now}}: ${labelOf(name)}`),
  ...own.map((name) => originalOf(name) ?? name).filter(draftOf).map((name) => `{{Düzenleyicide artık içe aktarılan taslak var|The editor now has the imported draft}}: ${labelOf(name)}`),
  ...imported.map((name) => `{{Buradaki metniniz değişmedi. İçe aktarılan taslak ayrıca saklandı|Your text here stays. The imported draft differs, and is now}}: ${labelOf(name)}`),
  "{{Bu sürümleri Çalışmam’dan okuyabilir ve geri yükleyebilirsiniz.|You can read and restore each version in My work.}}",
].join("\n");

/** @param {Page.Host} host @param {File[]} chosen Archives, or single files such as that of an exam. */
export async function importWork(host, chosen) {
  if (chosen.reduce((sum, file) => sum + file.size, 0) > BYTES_MAX) return host.tell(TOO_LARGE);
  /** @param {File} file @returns {Promise<[string, Uint8Array<ArrayBuffer>][]>} */
  const entriesOf = async (file) => (/\.zip$/i.test(file.name) ? unzip(file) : [[file.name, new Uint8Array(await file.arrayBuffer())]]);
  try {
    const entries = (await Promise.all(chosen.map(entriesOf))).flat();
    const pageName = (/** @type {string} */ name) => [name.slice(name.indexOf(".prova/"))].find(isPageFile);
    const others = entries.filter(([name]) => !pageName(name));
    const { starters, displaced } = await importFiles(host, await Promise.all(others.map(([name, bytes]) => upload(name, bytes))));
    const texts = entries.map(([path, bytes]) => ({ name: pageName(path) ?? "", bytes })).filter(({ name }) => name)
      .map(({ name, bytes }) => ({ name, text: new TextDecoder().decode(bytes) }));
    const damaged = texts.filter(({ name, text }) => !isReadable(name, text));
    const kept = texts.filter((file) => !damaged.includes(file)).flatMap(({ name, text }) => adopt(name, text, starters) ?? []);
    if (displaced.length + kept.length) host.tell(describeKept(displaced, kept));
    if (damaged.length) throw new Error(damaged.map(({ name }) => name).join(", "));
    if (!others.length && !kept.length) host.tell(`{{İçe aktarılan dosya sayısı|Files imported}}: ${entries.length}`);
  } catch (error) {
    host.tell(`{{Dosya okunamıyor:|The file cannot be read:}} ${error instanceof Error ? error.message : error}`);
  } finally {
    importedTimes.clear();
  }
}
