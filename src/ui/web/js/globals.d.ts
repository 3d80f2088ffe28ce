// What the bundler and the site's build provide to terminal.js, unpacker.js and src/teaching/book_builder/site/offline.js.
declare const Prova: { terminalTools: unknown };
declare const SITE: { id: string; files: string[] };

declare module "*.css" {
  const text: string;
  export default text;
}

interface Uint8ArrayConstructor {
  fromBase64?(text: string): Uint8Array<ArrayBuffer>;
}
