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

self.onmessage = async ({ data }) => {
  try {
    if (data.module) {
      wasm_bindgen.initSync({ module: await WebAssembly.compile(await data.module.arrayBuffer()) });
      engine = new wasm_bindgen.Engine();
      self.postMessage({});
    } else self.postMessage({ response: engine.call(data.request) });
  } catch (error) {
    // After a trap the module's memory cannot be trusted: the page ends this worker.
    self.postMessage({ fatal: reason(error) });
  }
};
