// An exam: its code, its parts, the time left, and the file to hand in.
import { button, fill, find, make, redraw, reveal, say } from "../dom.js";
import { on, send, state } from "../engine.js";
import { recall, remember } from "../memory.js";
import { setSheet } from "../panel/panel.js";

const codeField = () => /** @type {HTMLInputElement} */ (find("[name=code]"));
const clock = make("span", { className: "badge", role: "timer" });
let timer = 0;

/** @param {number} part */
export function goToPart(part) {
  location.hash = String(new URLSearchParams({ code: state.exam?.code ?? "", part: String(part + 1) }));
}

export async function startExam() {
  const response = await send({ do: "exam", code: codeField().value.trim() });
  if (!state.exam || !response || response.events.some((event) => event.do === "message" && event.bad)) return;
  remember("exam", state.exam.code);
  // The address may hold this very code already.
  history.replaceState(null, "", location.pathname);
  goToPart(state.exam.part);
}

/** A link only fills in a new code, because opening an exam starts its clock. @param {URLSearchParams} address @returns {Workbench.Request | null} */
export function examRequest(address) {
  const code = address.get("code");
  codeField().value = code ?? recall("exam") ?? "";
  return code && code === recall("exam") ? { do: "exam", code, part: Math.max(0, parseInt(address.get("part") ?? "") - 1 || 0) } : null;
}

export const handIn = () => send({ do: "hand_in" });

function showTime() {
  clearTimeout(timer);
  const { deadline, over } = state.exam ?? {};
  if (over || !deadline) return say(clock, over ? "{{Sınav bitti|The exam is over}}" : "");
  const seconds = Math.max(0, Math.ceil((deadline - Date.now()) / 1000));
  say(clock, `{{Kalan süre|Time left}} ${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`);
  timer = setTimeout(showTime, 1000);
}

/** The handed-in file has no verdicts, so the page remembers the last one of each part. @param {number} part */
const solvedKey = (part) => `solved:${state.exam?.code}:${part}`;

function drawParts() {
  const { exam, exercise } = state;
  if (!exam) return;
  if (exercise && exercise.verdict?.status !== "grading") remember(solvedKey(exam.part), exercise.verdict?.status === "passed" || null);
  const marks = exam.parts.map(({ touched }, index) => (!touched ? "" : recall(solvedKey(index)) ? " ✓" : " ✎"));
  redraw(find("#parts"), [exam, marks], () => [...marks.map((mark, index) => {
    const part = button(`{{Soru|Part}} ${index + 1}${mark}`, () => goToPart(index));
    part.ariaPressed = String(index === exam.part);
    return part;
  }), clock, button("{{Teslim dosyasını indir|Download my answers}}", handIn)]);
  showTime();
}

// One response may change both, and they must be read together.
for (const name of /** @type {const} */ (["exam", "exercise"])) on(name, () => queueMicrotask(drawParts));

on("download", ({ name, text }) => {
  const link = make("a", { download: name, href: URL.createObjectURL(new Blob([text], { type: "application/octet-stream" })) }, name);
  link.click();
  if (!state.exam) return;
  setSheet(false);
  fill(find("#receipt"), make("div", "note good", make("b", {}, "✓ {{Dosyanız indirildi|Your file is downloaded}}: ", link),
    make("p", {}, "{{Bu dosyayı öğretmeninize gönderin; sayfa kendisi hiçbir şey göndermez. Başka bir değişiklik yaparsanız yeniden indirin.|Send it to your teacher: this page sends nothing itself. If you change anything, download it again.}}")));
  reveal(find("#receipt"));
});
