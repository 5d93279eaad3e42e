/**
 * A rootless cluster's control plane cannot use the host's loopback or resolver. The port forwarder therefore makes its
 * requests to webhooks, OIDC issuers, scheduler extenders and an external etcd. It listens on Unix sockets in the
 * cluster's directory, which pods cannot reach.
 */
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import { readUpTo } from "../../../platform/async/mod.ts";
import {
  type FrameTransport,
  type Http,
  type HttpsPost,
  type Listener,
  NetworkError,
  type PostHttps,
} from "../../../platform/mod.ts";

type ClientOptions = Parameters<Http["client"]>[0];

interface Fetch {
  readonly url: string;
  readonly options: ClientOptions;
  readonly init: { method: string; headers: [string, string][]; redirect: RequestRedirect; body: string | null };
}

type EgressRequest = { readonly post: Omit<HttpsPost, "signal"> } | { readonly fetch: Fetch };

/** The first frame of a response. The second is its body. */
type Head = { readonly status: number; readonly headers: [string, string][] } | { readonly error: string };

/** The largest response that is forwarded. Every caller enforces a lower limit of its own. */
const maxResponseBytes = 32 * 1024 * 1024;
const nullBodyStatuses: readonly number[] = [204, 205, 304];

export interface OutboundClients {
  readonly postHttps: PostHttps;
  readonly http: Http;
}

/** Serves one request per connection. Closing the connection cancels the request. */
export function serveEgress(
  address: string,
  { postHttps, http }: OutboundClients,
  frames: FrameTransport,
): Promise<Listener> {
  async function perform(request: EgressRequest, signal: AbortSignal): Promise<[Head, Uint8Array]> {
    if ("post" in request) return await readWhole(await postHttps({ ...request.post, signal }));
    const { url, options, init } = request.fetch;
    const client = http.client(options);
    try {
      return await readWhole(await client.fetch(url, { ...init, signal }));
    } finally {
      client.close();
    }
  }
  return frames.listen(address, {}, (connection) => {
    const cancelled = new AbortController();
    connection.onClose = () => cancelled.abort();
    connection.onFrame = async (frame) => {
      try {
        const [head, body] = await perform(JSON.parse(fromUtf8(frame)), cancelled.signal);
        connection.send(utf8(JSON.stringify(head)));
        connection.send(body);
      } catch (error) {
        const head: Head = { error: errorMessage(error) };
        connection.send(utf8(JSON.stringify(head)));
      }
    };
  });
}

async function readWhole({ status, headers, body }: Response): Promise<[Head, Uint8Array]> {
  const bytes = body === null ? new Uint8Array(0) : await readUpTo(body, maxResponseBytes);
  if (bytes === null) throw new NetworkError(`The response is larger than ${maxResponseBytes} bytes`);
  return [{ status, headers: [...headers] }, bytes];
}

export interface EgressOptions {
  /** Where {@linkcode serveEgress} listens. */
  readonly address: string;
  /** Returns true for the addresses of the cluster's own nodes, pods, Services and components. */
  readonly isClusterAddress: (host: string) => boolean;
}

/** Wraps the clients so that requests to hosts outside the cluster go through the port forwarder. */
export function withEgress(
  inside: OutboundClients,
  { address, isClusterAddress }: EgressOptions,
  frames: FrameTransport,
): OutboundClients {
  async function route(host: string, here: () => Promise<Response>, there: () => Promise<Response>) {
    if (isClusterAddress(host)) return await here();
    // After `upgrade`, the port forwarder may still be an older version without this socket.
    if (!isLoopback(host)) return await there().catch((error) => wasRefused(error) ? here() : Promise.reject(error));
    // Try the cluster's loopback, used by hostNetwork pods, and then the host's, used by local programs.
    return await here().catch((error) => wasRefused(error) ? there() : Promise.reject(error));
  }
  return {
    postHttps({ signal, ...post }) {
      const postLocally = () => inside.postHttps({ ...post, signal });
      // A Service's endpoints never lead to the host's loopback.
      if (post.via !== undefined && isLoopback(post.via.hostname)) return postLocally();
      return route(
        post.via?.hostname ?? new URL(post.url).hostname,
        postLocally,
        () => sendRequest(address, { post }, signal, frames),
      );
    },
    http: {
      ...inside.http,
      client(options) {
        const client = inside.http.client(options);
        if (options.direct === true) return client;
        return {
          ...client,
          fetch: (url, init = {}) =>
            route(new URL(url).hostname, () => client.fetch(url, init), async () => {
              const { method = "GET", redirect = "follow", signal = null } = init;
              const body = init.body === undefined || init.body === null ? null : await new Response(init.body).text();
              const fetch = { url, options, init: { method, headers: [...new Headers(init.headers)], redirect, body } };
              return await sendRequest(address, { fetch }, signal, frames);
            }),
        };
      },
    },
  };
}

function isLoopback(host: string): boolean {
  return /^(127\.|0\.0\.0\.0$|(.*\.)?localhost\.?$|\[?::1\]?$)/i.test(host);
}

function wasRefused(error: unknown): boolean {
  if (error instanceof NetworkError) return error.notSent;
  return error instanceof Error && "code" in error && ["ECONNREFUSED", "EADDRNOTAVAIL"].includes(String(error.code));
}

async function sendRequest(
  address: string,
  request: EgressRequest,
  signal: AbortSignal | null,
  frames: FrameTransport,
): Promise<Response> {
  signal?.throwIfAborted();
  const connection = await frames.dial(address, signal === null ? {} : { signal }).catch((cause) => {
    signal?.throwIfAborted();
    throw new NetworkError("The cluster's port forwarder does not answer", { cause, notSent: true });
  });
  const { promise, resolve, reject } = Promise.withResolvers<Response>();
  const onAbort = () => reject(signal?.reason);
  connection.onClose = () => reject(new NetworkError("The cluster's port forwarder ended before it responded"));
  connection.onFrame = (frame) => {
    const head: Head = JSON.parse(fromUtf8(frame));
    if ("error" in head) return reject(new NetworkError(head.error));
    connection.onFrame = (body) =>
      resolve(new Response(nullBodyStatuses.includes(head.status) ? null : body.slice(), head));
  };
  signal?.addEventListener("abort", onAbort, { once: true });
  if (signal?.aborted === true) onAbort();
  connection.send(utf8(JSON.stringify(request)));
  try {
    return await promise;
  } finally {
    signal?.removeEventListener("abort", onAbort);
    connection.close();
  }
}
