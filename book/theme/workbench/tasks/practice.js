// The form that draws a practice incident.
import { find, make } from "../dom.js";
import { on, send, state } from "../engine.js";
import { keepInHistory } from "../memory.js";

/** Draws an incident with the choices of the form, or with those of the incident before. */
export async function drawIncident() {
  const form = /** @type {HTMLFormElement} */ (find("#start form"));
  const { topic, level, seed } = state.exercise && location.hash ? history.state?.choices ?? {} : Object.fromEntries(new FormData(form));
  const response = await send({ do: "practice", seed: seed ? Number(seed) : undefined, topic: topic || undefined, level: Number(level) || undefined });
  if (!state.exercise || !response || response.events.some((event) => event.do === "message" && event.bad)) return;
  location.hash = `exercise=${state.exercise.id}`;
  keepInHistory({ choices: { topic, level } });
}

on("topics", ({ topics, levels }) => {
  find("[name=topic]").append(...topics.map(({ id, title }) => make("option", { value: id }, title)));
  for (let level = 2; level <= levels; level++) find("[name=level]").append(make("option", {}, String(level)));
});
