// The Web Worker around the module. `.ci/web-engine` puts wasm-bindgen's glue in front of it.
// The first message brings the module, gzipped and in Base64; every later one is a request.
let engine = null;

const unpack = (base64) => {
  let bytes = Uint8Array.fromBase64?.(base64);
  if (!bytes) {
    const binary = atob(base64);
    bytes = new Uint8Array(binary.length);
    for (let place = 0; place < binary.length; place++) bytes[place] = binary.charCodeAt(place);
  }
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Response(stream).arrayBuffer();
};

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
      wasm_bindgen.initSync({ module: await WebAssembly.compile(await unpack(data.module)) });
      engine = new wasm_bindgen.Engine();
      self.postMessage({});
    } else self.postMessage({ response: engine.call(data.request) });
  } catch (error) {
    // After a trap the module's memory cannot be trusted: the page ends this worker.
    self.postMessage({ fatal: reason(error) });
  }
};
