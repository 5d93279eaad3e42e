import { deepStrictEqual as deepEqual, ok, rejects, strictEqual as equal } from "node:assert/strict";
import { inProcessRequestsPerTurn } from "../../limits.ts";
import { type HttpClientOptions, NetworkError } from "../../mod.ts";
import { createTestAuthority } from "../test_certificates.ts";
import { createNextTurn, inProcessClient, withInProcessHttp } from "./mod.ts";

const url = "https://127.0.0.1:1";
const nextTurn = createNextTurn();
const peer = { commonName: "a", organizations: [] };

Deno.test("in-process HTTP bypasses the network only for a client with a valid certificate, and only while the server listens", async () => {
  const own = await createTestAuthority("ca");
  const other = await createTestAuthority("ca");
  const http = withInProcessHttp({
    serve: async ({ address }) => ({ address, url, close: async () => {} }),
    client: () => inProcessClient(() => new Response("network"), peer, nextTurn),
  }, nextTurn);
  const listener = await http.serve({
    address: "tcp:127.0.0.1:1",
    tls: { ...await own.issue("server", { names: ["127.0.0.1"] }), clientCertificates: true },
    handler: (_, context) => new Response(context.peer?.commonName),
  });
  const get = async (options: HttpClientOptions, origin = url) =>
    await (await http.client({ http2: "only", ...options }).fetch(`${origin}/`)).text();
  const tls = await own.issue("client");
  const foreign = await other.issue("client");
  equal(await get({ tls }), "client");
  for (
    const wrong of [{ cert: foreign.cert, key: foreign.key }, { key: foreign.key }, { key: "" }, { ca: other.ca }]
  ) equal(await get({ tls: { ...tls, ...wrong } }), "network");
  equal(await get({}), "network");
  equal(await get({ tls, http2: true }), "network");
  equal(await get({ tls }, `${url}0`), "network");
  await listener.close();
  equal(await get({ tls }), "network");
});

Deno.test("one client's backlog of in-process requests does not block another client", async () => {
  const order: string[] = [];
  const clientNamed = (name: string) => inProcessClient(() => (order.push(name), new Response()), peer, nextTurn);
  const busy = clientNamed("busy");
  const quiet = clientNamed("quiet");
  const backlog = Array.from({ length: 10 * inProcessRequestsPerTurn }, () => busy.fetch(url));
  await Promise.all([...backlog, quiet.fetch(url)]);
  equal(order.indexOf("quiet"), inProcessRequestsPerTurn);
});

Deno.test("aborting in-process HTTP requests skips a queued one, and cancels the late response of a running one", async () => {
  const response = Promise.withResolvers<Response>();
  const paths: string[] = [];
  const client = inProcessClient(
    (request) => (paths.push(new URL(request.url).pathname), response.promise),
    peer,
    nextTurn,
  );
  const controller = new AbortController();
  const { signal } = controller;
  const running = client.fetch(`${url}/running`, { signal });
  await nextTurn();
  const queued = client.fetch(`${url}/queued`, { signal });
  controller.abort(new Error("stop"));
  await Promise.all([rejects(running, /stop/), rejects(queued, /stop/)]);
  let isCancelled = false;
  response.resolve(new Response(new ReadableStream({ cancel: () => void (isCancelled = true) })));
  await nextTurn();
  deepEqual(paths, ["/running"]);
  ok(isCancelled);
});

Deno.test("an exception in an in-process HTTP handler fails the request with a network error that says it may have been processed", async () => {
  const client = inProcessClient(() => Promise.reject(new Error("bug")), peer, nextTurn);
  await rejects(client.fetch(url), (error) => error instanceof NetworkError && !error.notSent);
});
