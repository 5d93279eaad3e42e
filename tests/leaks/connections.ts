/** Every kind of connection that `platform/deno` makes, each with the server of ours that it talks to. */
import { utf8 } from "../../base/bytes.ts";
import { callHttps, http2, loadTlsStreams, upgradeHttps } from "../../platform/deno/mod.ts";
import type { ByteConnection, HttpClientOptions, Listener, Network, TlsIdentity } from "../../platform/mod.ts";
import type { Place } from "./peers.ts";

export interface ConnectionKind {
  serve(): Promise<Listener>;
  /** Connects, sends something, waits for the response and closes. */
  attempt(place: Place, signal: AbortSignal): Promise<unknown>;
  /** It takes no signal, and gives up on a silent peer after `handshakeTimeoutMs`. */
  readonly hasOwnTimeout?: true;
}

const anyPort = "tcp:127.0.0.1:0";
const hello = utf8("hello");

function tcp({ host, port }: Place): string {
  return `tcp:${host}:${port}`;
}

function https({ host, port }: Place): string {
  return `https://${host}:${port}/`;
}

async function closing<T>(signal: AbortSignal, close: () => void, work: () => Promise<T>): Promise<T> {
  signal.addEventListener("abort", close);
  try {
    signal.throwIfAborted();
    return await work();
  } finally {
    signal.removeEventListener("abort", close);
    close();
  }
}

function exchange(connection: ByteConnection, signal: AbortSignal): Promise<unknown> {
  return closing(signal, () => connection.close(), async () => {
    await connection.write(hello);
    if (await connection.read(new Uint8Array(64)) === null) throw new Error("no response");
  });
}

function echo(connection: ByteConnection): void {
  const respond = async () => {
    while (await connection.read(new Uint8Array(64)) !== null) await connection.write(hello);
  };
  void respond().catch(() => {}).finally(() => connection.close());
}

export function connectionKinds({ frames, streams, http }: Network, tls: TlsIdentity) {
  function framesKind(options: { tls?: TlsIdentity }, listenAt = anyPort): ConnectionKind {
    return {
      serve: () => frames.listen(listenAt, options, (peer) => void (peer.onFrame = (frame) => peer.send(frame))),
      async attempt(place, signal) {
        // A unix socket has no failing peer but a missing one.
        const address = listenAt === anyPort ? tcp(place) : place.port === 0 ? listenAt : `${listenAt}.missing`;
        const connection = await frames.dial(address, { ...options, signal });
        await closing(signal, () => connection.close(), () =>
          new Promise((resolve, reject) => {
            connection.onFrame = resolve;
            connection.onClose = reject;
            connection.send(hello);
          }));
      },
    };
  }

  function streamsKind(options: { from?: string }): ConnectionKind {
    return {
      serve: () => streams.listen(anyPort, {}, echo),
      attempt: async (place, signal) => exchange(await streams.dial(tcp(place), { ...options, signal }), signal),
    };
  }

  const serveHttps = () =>
    http.serve({
      address: anyPort,
      tls: { ...tls, clientCertificates: true },
      handler(request, context) {
        if (request.headers.get("upgrade") === "websocket") {
          const { response, channel } = context.upgradeWebSocket(request, "");
          channel.onMessage = (data) => channel.send(data);
          return response;
        }
        const upgraded = context.upgradeBytes?.(new Headers({ upgrade: "echo" }));
        if (upgraded === undefined) return new Response("ok");
        echo(upgraded.connection);
        return upgraded.response;
      },
    });

  /** @param isShared one client makes all attempts, as in a retry loop; otherwise each makes and closes its own */
  function fetchKind(options: HttpClientOptions, isShared = true): ConnectionKind {
    const shared = http.client({ tls, direct: true, ...options });
    return {
      serve: serveHttps,
      async attempt(place, signal) {
        const client = isShared ? shared : http.client({ tls, direct: true, ...options });
        try {
          await (await client.fetch(https(place), { signal })).text();
        } finally {
          if (!isShared) client.close();
        }
      },
    };
  }

  const client = http.client({ tls, direct: true });
  const call = { method: "GET", ca: tls.ca, identity: tls };
  const upgraded = (response: { connection: ByteConnection | null } | undefined, signal: AbortSignal) =>
    response?.connection ? exchange(response.connection, signal) : Promise.reject(new Error("not upgraded"));

  return {
    "frames over a unix socket": framesKind({}, "unix:echo.sock"),
    "frames over TCP": framesKind({}),
    "frames over TLS": framesKind({ tls }),
    "a stream": streamsKind({}),
    "a stream from a chosen address": streamsKind({ from: "127.0.0.2" }),
    "a TLS stream": {
      serve: async () => (await loadTlsStreams()).listen(anyPort, { alpn: ["echo"], certificateFor: () => tls }, echo),
      attempt: async (place, signal) =>
        exchange(await (await loadTlsStreams()).dialUnverified(tcp(place), { alpn: "echo", signal }), signal),
    },
    "fetch over HTTP/1.1": fetchKind({ http2: false }),
    "fetch over HTTP/2": fetchKind({}),
    "fetch with a new client": fetchKind({}, false),
    "fetch over our own HTTP/2": fetchKind({ http2: "only" }, false),
    "fetch with a kubeconfig's overrides": fetchKind({ overrides: {} }),
    "a WebSocket": {
      serve: serveHttps,
      hasOwnTimeout: true,
      async attempt(place) {
        const channel = await client.webSocket(https(place), { protocols: [] });
        await new Promise((resolve) => {
          channel.onMessage = () => channel.close();
          channel.onClose = resolve;
          channel.send(hello);
        });
      },
    },
    "an upgrade": {
      serve: serveHttps,
      async attempt(place, signal) {
        const headers = new Headers({ upgrade: "echo" });
        await upgraded(await client.upgrade?.(https(place), { method: "GET", headers, signal }), signal);
      },
    },
    "a call to a webhook": {
      serve: serveHttps,
      attempt: async (place, signal) =>
        (await callHttps({ ...call, url: https(place), headers: [], body: null, signal })).text(),
    },
    "an upgrade at an extension apiserver": {
      serve: serveHttps,
      attempt: async (place, signal) =>
        upgraded(await upgradeHttps({ ...call, url: https(place), headers: [["upgrade", "echo"]], signal }), signal),
    },
    "HTTP/2 for gRPC": {
      serve: () => http2.serve({ address: anyPort, tls, onStream() {} }),
      hasOwnTimeout: true,
      attempt: async (place) => (await http2.dial(tcp(place), { tls })).close(),
    },
  } satisfies Record<string, ConnectionKind>;
}
