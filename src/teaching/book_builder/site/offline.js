// The service worker that keeps one edition of the site for use offline. `prova book build` defines SITE above it.
//
// Invariant: the network comes first, and the copy holds all files of one build or none.
{
  const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));
  const prefix = `prova ${worker.registration.scope} `;
  const cacheName = prefix + SITE.id;

  const store = async () => {
    const cache = await caches.open(cacheName);
    await cache.addAll(SITE.files.map((name) => new Request(name, { cache: "no-cache" })));
    await worker.skipWaiting();
  };

  const dropOlder = async () => {
    const older = (await caches.keys()).filter((name) => name.startsWith(prefix) && name !== cacheName);
    await Promise.all(older.map((name) => caches.delete(name)));
    await worker.clients.claim();
  };

  /** @param {Request} request */
  const storedCopy = async ({ url, mode }) => {
    const { pathname, search } = new URL(url);
    // Some hosts leave out ".html". A script's query names its engine, so it has to match.
    for (const ending of mode === "navigate" ? ["", "index.html", ".html"] : [search]) {
      const copy = await caches.match(pathname + ending, { cacheName, ignoreVary: true });
      // A navigation refuses a response that was redirected.
      if (copy) return new Response(copy.body, copy);
    }
    return Response.error();
  };

  worker.addEventListener("install", (event) => event.waitUntil(store()));
  worker.addEventListener("activate", (event) => event.waitUntil(dropOlder()));
  worker.addEventListener("fetch", (event) => {
    const { request } = event;
    if (request.method !== "GET" || new URL(request.url).origin !== location.origin) return;
    event.respondWith(fetch(request, { cache: "no-cache" }).catch(() => storedCopy(request)));
  });
}
