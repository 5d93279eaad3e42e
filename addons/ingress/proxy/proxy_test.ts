import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { fromLatin1, toLatin1 } from "../../../base/bytes.ts";
import { createDenoPlatform, loadTlsStreams, selfSigned } from "../../../platform/deno/mod.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { errorCode, Http2Connection, type Http2Options, type Http2Stream } from "../../../platform/http2/mod.ts";
import { requestFields } from "../../../platform/http2/testing.ts";
import type { ByteConnection, StreamListener } from "../../../platform/mod.ts";
import { ingress, planOf } from "../testing.ts";
import { HttpProxy } from "./proxy.ts";

/** Over real sockets, with Deno's own client and server at the ends, or with bytes as they are written here. */

const errors: string[] = [];
const platform = createDenoPlatform({ component: "ingress", logLevel: "error", logSink: (it) => errors.push(it) });
const { streams } = platform.network;
const tls = await loadTlsStreams();
const pair = await selfSigned("localhost", 1);
const anyPort = "tcp:127.0.0.1:0";

async function startProxy(backends: { place: string }[], annotations: Record<string, string> = {}) {
  const ports: string[] = [];
  const noted = (listener: StreamListener) => (ports.push(listener.address.split(":")[2] ?? ""), listener);
  const proxy = new HttpProxy("127.0.0.1", {
    ...platform,
    network: {
      ...platform.network,
      streams: { ...streams, listen: (_, ...rest) => streams.listen(anyPort, ...rest).then(noted) },
    },
    tls: { ...tls, listen: (_, ...rest) => tls.listen(anyPort, ...rest).then(noted) },
    endpointsOf: () => backends.map(({ place }) => place),
  });
  await proxy.serve(
    planOf([ingress("web", { annotations })], { certificate: () => ({ ...pair, ...tls.inspect(pair) }) }).sites,
  );
  const dial = () => streams.dial(`tcp:127.0.0.1:${ports[0]}`);
  return {
    proxy,
    dial,
    urls: [`http://127.0.0.1:${ports[0]}`, `https://localhost:${ports[1]}`] as const,
    /** All that comes back until the proxy closes. */
    async say(text: string): Promise<string> {
      const connection = await dial();
      await connection.write(fromLatin1(text));
      return await heard(connection).finally(() => connection.close());
    },
    async [Symbol.asyncDispose]() {
      await proxy.close();
      assert.deepEqual(errors.splice(0), []);
    },
  };
}

async function heard(connection: ByteConnection, until?: string): Promise<string> {
  const buffer = new Uint8Array(65_536);
  for (let text = "";;) {
    const count = await connection.read(buffer).catch(() => null);
    text += toLatin1(buffer.subarray(0, count ?? 0));
    if (count === null || (until !== undefined && text.endsWith(until))) return text;
  }
}

function serve(handler: Deno.ServeHandler, isTls = false) {
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {}, ...(isTls ? pair : {}) }, handler);
  return { place: `127.0.0.1:${server.addr.port}`, [Symbol.asyncDispose]: () => server.shutdown() };
}

/** Closes each connection when `talk` is done with it. */
async function serveBytes(talk: (connection: ByteConnection) => Promise<unknown>) {
  const listener = await streams.listen(anyPort, {}, (it) => void talk(it).catch(() => {}).finally(() => it.close()));
  return { place: listener.address.slice(4), [Symbol.asyncDispose]: () => listener.close() };
}

function answering(text: string) {
  return serveBytes((it) => heard(it, "\r\n\r\n").then(() => it.write(fromLatin1(text))));
}

function request(method: string, lines = ""): string {
  return `${method} / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n${lines}\r\n`;
}

for (const protocol of ["HTTP", "HTTPS", "GRPC", "GRPCS"]) {
  Deno.test(`HttpProxy carries bodies of any size between every kind of client and a backend of ${protocol}`, async () => {
    await using backend = serve(async (asked) => {
      const headers = [["set-cookie", "a=1"], ["set-cookie", "b=2"], [
        "from",
        `${asked.headers.get("x-forwarded-for")}`,
      ]];
      const body = asked.method === "HEAD" ? new Blob(["12345"]) : await asked.blob();
      return new Response(
        asked.url.endsWith("stream") ? body.stream().pipeThrough(new TransformStream()) : await body.bytes(),
        { headers: headers as [string, string][] },
      );
    }, protocol.endsWith("S"));
    await using front = await startProxy([backend], { "backend-protocol": protocol });
    const large = new Uint8Array(5_000_000).map((_, at) => at % 251);
    for (const [url, http2] of front.urls.flatMap((it) => [[it, false], [it, true]] as const)) {
      using client = Deno.createHttpClient({ caCerts: [pair.cert], http1: !http2, http2 });
      const by = { client };
      for (
        const [size, way] of [[0, "whole"], [9, "whole"], [9, "stream"], [70_000, "whole"], [
          large.length,
          "stream",
        ]] as const
      ) {
        const bytes = large.subarray(0, size);
        const body = way === "whole" ? bytes : new Blob([bytes]).stream().pipeThrough(new TransformStream());
        const answer = await fetch(`${url}/${way}`, {
          ...by,
          method: "POST",
          body,
          headers: { "x-forwarded-for": "forged" },
        });
        assert.deepEqual([answer.headers.getSetCookie(), answer.headers.get("from")], [["a=1", "b=2"], "127.0.0.1"]);
        assert.ok(Buffer.from(await answer.arrayBuffer()).equals(bytes), `${size} bytes by ${url}`);
      }
      const head = await fetch(url, { ...by, method: "HEAD" });
      assert.deepEqual([head.status, head.headers.get("content-length"), await head.text()], [200, "5", ""]);
    }
  });
}

Deno.test("HttpProxy retries any request that reached no backend, and a lost request only if it is idempotent", async () => {
  const gone = await answering("");
  await using good = await answering("HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n");
  await using mute = await answering("");
  await gone[Symbol.asyncDispose]();
  for (
    const [bad, method, wanted] of [[gone, "POST", "204 204"], [mute, "GET", "204 204"], [
      mute,
      "POST",
      "204 502",
    ]] as const
  ) {
    await using front = await startProxy([good, bad]);
    const answers = [await front.say(request(method)), await front.say(request(method))];
    assert.equal(answers.map((it) => it.slice(9, 12)).sort().join(" "), wanted);
  }
});

Deno.test("HttpProxy answers pipelined requests in order over one backend connection, and 503 once no endpoint is left", async () => {
  await using backend = serve((asked, { remoteAddr }) =>
    new Response(`<${asked.method} ${Reflect.get(remoteAddr, "port")}>`)
  );
  const endpoints = [backend];
  await using front = await startProxy(endpoints);
  assert.match(await front.say(`GET / HTTP/1.1\r\nHost: a\r\n\r\n${request("DELETE")}`), /<GET (\d+)>.*<DELETE \1>$/s);
  endpoints.pop();
  front.proxy.backends.changed("default/web");
  assert.match(await front.say(request("GET")), /503 the backend has no ready endpoints/);
});

Deno.test("HttpProxy forwards trailers, and never presents a truncated response as complete", async () => {
  const chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n";
  const cases = [
    [`${chunked}0\r\nSum: 1\r\n\r\n`, /\r\n1\r\na\r\n0\r\nsum: 1\r\n\r\n$/],
    [chunked, /\r\n1\r\na\r\n$/],
    ["HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.0 200 OK\r\n\r\nabc", /^HTTP\/1.1 200.*3\r\nabc\r\n0\r\n\r\n$/s],
    ["HTTP/1.1 101 Go\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n", /^HTTP\/1.1 502/],
    ["SSH-2.0\r\n\r\n", /^HTTP\/1.1 502/],
  ] as const;
  for (const [answer, wanted] of cases) {
    await using backend = await answering(answer);
    await using front = await startProxy([backend]);
    assert.match(await front.say(request("GET")), wanted);
  }
});

Deno.test("HttpProxy refuses what is malformed or too large, and gives up on a silent backend", async () => {
  await using backend = await serveBytes(heard);
  await using front = await startProxy([backend], { "proxy-body-size": "4", "proxy-read-timeout": "1" });
  const chunked = request("POST", "Transfer-Encoding: chunked\r\n");
  const cases = [
    ["GET / HTTP/1.1\nHost: a\n\n", "400"],
    [request("GET", `A: ${"a".repeat(700_000)}\r\n`), "431"],
    [request("POST", "Content-Length: 5\r\nExpect: 100-continue\r\n"), "413"],
    [`${chunked}5\r\n12345\r\n`, "413"],
    [`${chunked}1\r\n12\r\n`, "400"],
    [request("GET"), "504"],
  ] as const;
  for (const [text, status] of cases) assert.equal((await front.say(text)).slice(9, 12), status, text.slice(0, 99));
});

Deno.test("HttpProxy handles Expect: 100-continue, and disconnects from the backend when the client disconnects", async () => {
  const arrived = Promise.withResolvers<string>();
  const left = Promise.withResolvers<string>();
  await using backend = await serveBytes((it) =>
    heard(it, "body").then(arrived.resolve).then(() => heard(it)).then(left.resolve)
  );
  await using front = await startProxy([backend]);
  const client = await front.dial();
  await client.write(fromLatin1(request("PUT", "Content-Length: 4\r\nExpect: 100-continue\r\n")));
  assert.match(await heard(client, "\r\n\r\n"), /^HTTP\/1.1 100/);
  await client.write(fromLatin1("body"));
  assert.doesNotMatch(await arrived.promise, /expect/);
  client.close();
  await left.promise;
  await until(() => /ingress_requests_in_flight 0/.test(platform.metrics.text()));
  assert.match(platform.metrics.text(), /code="499"/);
});

Deno.test("HttpProxy keeps a proxied WebSocket open while its routing configuration is replaced", async () => {
  await using backend = serve((asked) => {
    const { socket, response } = Deno.upgradeWebSocket(asked);
    socket.onmessage = ({ data }) => socket.close(1000, data);
    return response;
  });
  await using front = await startProxy([backend]);
  const socket = new WebSocket(front.urls[0]);
  const closed = new Promise<CloseEvent>((resolve) => socket.onclose = resolve);
  socket.onopen = () => front.proxy.serve(planOf([]).sites).then(() => socket.send("still here"));
  assert.equal((await closed).reason, "still here");
});

Deno.test("HttpProxy answers a wrong preface with GOAWAY if the client chose HTTP/2 by ALPN", async () => {
  await using front = await startProxy([]);
  const address = front.urls[1].replace("https://localhost", "tcp:127.0.0.1");
  const connection = await tls.dialUnverified(address, { alpn: "h2", signal: new AbortController().signal });
  await connection.write(fromLatin1("INVALID CONNECTION PREFACE\r\n\r\n"));
  assert.match(await heard(connection).finally(() => connection.close()), /This is not HTTP\/2$/);
});

Deno.test("HttpProxy accepts a response whose lines end in a bare LF", async () => {
  const answers = [
    "HTTP/1.1 200 OK\nA: b\nContent-Length: 3\n\nx\ny",
    "HTTP/1.1 200 OK\r\nA: b\n\nx\ny",
    "HTTP/1.1 200 OK\nA: b\nTransfer-Encoding: chunked\n\r\n3\nx\ny\n0\n\n",
  ];
  for (const answer of answers) {
    await using backend = await answering(answer);
    await using front = await startProxy([backend]);
    assert.match(await front.say(request("GET")), /^HTTP\/1.1 200 .*\r\na: b\r\n\r\n(3\r\n)?x\ny/s);
  }
});

/** Runs one end of an HTTP/2 connection over a socket. `ended` resolves when the peer closes it. */
function speakHttp2(socket: ByteConnection, options: Omit<Http2Options, "write" | "end" | "now">) {
  const write = (bytes: Uint8Array) => socket.write(bytes);
  const connection = new Http2Connection({ ...options, write, end: () => socket.close(), now: () => 0 });
  async function receive(): Promise<void> {
    const buffer = new Uint8Array(65_536);
    for (let count; (count = await socket.read(buffer).catch(() => null)) !== null;) {
      connection.receive(buffer.subarray(0, count));
    }
    connection.ended();
  }
  return { connection, ended: receive() };
}

Deno.test("HttpProxy slows the uploads of an HTTP/2 client whose backend reads nothing, and resets none", async () => {
  const stalled = Promise.withResolvers<void>();
  await using backend = await serveBytes((it) => {
    const { ended } = speakHttp2(it, { role: "server", streamWindowBytes: 65_535, onStream() {} });
    return Promise.race([ended, stalled.promise]);
  });
  await using front = await startProxy([backend], { "backend-protocol": "GRPC" });
  const { connection, ended } = speakHttp2(await front.dial(), { role: "client" });
  const body = new Uint8Array(5_000_000);
  const uploads = Array.from({ length: 20 }, () => connection.open(requestFields, false));
  for (const stream of uploads) stream.sendData(body, true);
  await connection.ping();
  await until(() => uploads.every((it) => it.closed || it.sendWindow === 0));
  await connection.ping();
  const resetCount = uploads.filter((it) => it.closed).length;
  connection.close();
  stalled.resolve();
  await ended;
  assert.equal(resetCount, 0);
});

/** An HTTP/2 backend that answers each request with its body, unless `refuses` says so on the body's first bytes. */
function echoingHttp2(concurrentStreamsMax: number, refuses: () => boolean, beforeAnswer = () => Promise.resolve()) {
  function onStream(stream: Http2Stream): void {
    const parts: Uint8Array[] = [];
    stream.onData = async (bytes, ended) => {
      if (parts.push(bytes.slice()) === 1 && refuses()) return stream.reset(errorCode.refusedStream);
      if (!ended) return;
      await beforeAnswer();
      stream.sendHeaders([[":status", "200"]]);
      stream.sendParts(parts, true);
    };
  }
  return serveBytes((it) => speakHttp2(it, { role: "server", concurrentStreamsMax, onStream }).ended);
}

Deno.test("HttpProxy keeps to an HTTP/2 backend's limit on streams from the first request", async () => {
  const count = 12;
  const all = Promise.withResolvers<void>();
  let arrivals = 0;
  await using backend = await echoingHttp2(2, () => false, () => (++arrivals === count && all.resolve(), all.promise));
  await using front = await startProxy([backend], { "backend-protocol": "GRPC" });
  const upload = `${request("POST", "Transfer-Encoding: chunked\r\n")}1\r\na\r\n0\r\n\r\n`;
  const answers = await Promise.all(Array.from({ length: count }, () => front.say(upload).finally(all.resolve)));
  assert.deepEqual(answers.map((it) => it.slice(9, 12)), Array(count).fill("200"));
});

Deno.test("HttpProxy sends a streamed body again, from its start, when an HTTP/2 backend refuses the stream", async () => {
  let attempts = 0;
  await using backend = await echoingHttp2(100, () => ++attempts < 3);
  await using front = await startProxy([backend], { "backend-protocol": "GRPC" });
  const client = await front.dial();
  const answer = heard(client).finally(() => client.close());
  await client.write(fromLatin1(`${request("POST", "Content-Length: 6\r\n")}abc`));
  await Promise.race([answer, until(() => attempts === 3)]);
  await client.write(fromLatin1("def"));
  assert.match(await answer, /^HTTP\/1.1 200 .*abc.*def/s);
});
