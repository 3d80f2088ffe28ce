// A Web Worker that turns the module's parts, packed and in Base64, into a Blob.
import { decompress, initSync } from "brotli-dec-wasm/web";
// @ts-expect-error: the bundler supplies this file as a Base64 string.
import decoder from "brotli-dec-wasm/web/bg.wasm";
import { unpack } from "./code-streams.js";

/** @param {string} text */
const decode = (text) => {
  if (Uint8Array.fromBase64) return Uint8Array.fromBase64(text);
  const binary = atob(text);
  const bytes = new Uint8Array(binary.length);
  for (let index = 0; index < binary.length; index++) bytes[index] = binary.charCodeAt(index);
  return bytes;
};

/** @param {MessageEvent<string[]>} message */
self.onmessage = ({ data }) => {
  initSync({ module: decode(decoder) });
  const module = unpack(decode(data.join("")), decompress);
  self.postMessage({ response: new Blob([module]) });
};
