// Starts Prova's engine in a Web Worker when a page first asks for it.
"use strict";
{
  const Prova = (globalThis.Prova ??= {});
  const folder = document.documentElement.dataset.engine;
  const scripts = new Map();
  let worker = null;

  Prova.hasEngine = folder !== undefined;

  /** Runs a script of the engine's folder, once. A script tag works from file://, where fetch does not. */
  Prova.load = (name) => {
    if (!Prova.hasEngine) return Promise.reject(new Error("this site was built without the engine"));
    if (!scripts.has(name)) {
      scripts.set(name, new Promise((resolve, reject) => {
        const script = Object.assign(document.createElement("script"), { src: folder + name, onload: resolve });
        script.onerror = () => {
          scripts.delete(name);
          script.remove();
          reject(new Error(`${folder}${name} cannot be loaded`));
        };
        document.head.append(script);
      }));
    }
    return scripts.get(name);
  };

  const start = () => {
    const address = URL.createObjectURL(new Blob([Prova.engineParts.worker], { type: "text/javascript" }));
    const thread = new Worker(address);
    const waiting = [];
    const stop = (why) => {
      thread.terminate();
      if (worker?.stop === stop) worker = null;
      for (const { reject } of waiting.splice(0)) reject(Object.assign(new Error(why), { fatal: true }));
    };
    thread.onerror = (event) => {
      event.preventDefault();
      stop(event.message || "the worker cannot be started");
    };
    // The worker answers in the order in which it is asked.
    thread.onmessage = ({ data }) => (data.fatal ? stop(data.fatal) : waiting.shift().resolve(data.response));
    const send = (message) => new Promise((resolve, reject) => {
      waiting.push({ resolve, reject });
      thread.postMessage(message);
    });
    const ready = send({ module: Prova.engineParts.module }).finally(() => URL.revokeObjectURL(address));
    return { send, stop, ready };
  };

  const running = async () => {
    await Prova.load("engine.js");
    const own = (worker ??= start());
    await own.ready;
    return own;
  };

  // After a panic the calls that wait are rejected with `fatal`, and the next one starts a new worker.
  const engine = {
    call: async (request) => JSON.parse(await (await running()).send({ request: JSON.stringify(request) })),
    stop: (why) => worker?.stop(why),
  };

  Prova.engine = () => running().then(() => engine);
}
