// The Web Worker around the module. `.ci/web-engine` puts wasm-bindgen's glue in front of it.
// The first message brings the module as a Blob; every later one is a request.
let engine = null;

const reason = (error) => {
  try {
    return wasm_bindgen.panic_message() ?? String(error);
  } catch {
    return String(error);
  }
};

/** V8 reuses the machine code of an equal module while anything holds it, and a page's objects outlive its worker. */
const share = (compiled) => {
  try {
    self.postMessage({ compiled });
  } catch {
    // In a browser that cannot send a module, the next page compiles it again.
  }
};

self.onmessage = async ({ data }) => {
  try {
    if (data.module) {
      // Unlike `WebAssembly.compile`, this does not validate a module again that V8 has compiled already.
      const module = new WebAssembly.Module(await data.module.arrayBuffer());
      wasm_bindgen.initSync({ module });
      engine = new wasm_bindgen.Engine();
      self.postMessage({});
      share(module);
    } else self.postMessage({ response: engine.call(data.request) });
  } catch (error) {
    // After a trap the module's memory cannot be trusted: the page ends this worker.
    self.postMessage({ fatal: reason(error) });
  }
};
