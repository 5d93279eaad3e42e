import { utf8 } from "../base/bytes.ts";
import type {
  CallHttps,
  Certificates,
  Ciphers,
  HttpClient,
  Log,
  Metrics,
  PeerIdentity,
  PostHttps,
  RequestContext,
  UpgradeHttps,
} from "../platform/mod.ts";
import { settle, testRandom, VirtualTime } from "../platform/testing.ts";
import type { Tracer } from "../platform/tracing/mod.ts";
import { createLocalStore, type LocalStore, type Store } from "../store/mod.ts";
import type { HttpsClientFactory } from "./authn/jwt.ts";
import { type ApiServer, createApiServer } from "./server.ts";
import type { ServerConfig } from "./config.ts";

export { settle, testRandom, VirtualTime };

/** An apiserver for this package's tests, with an in-memory store, a virtual clock and request helpers. */
export interface TestServer extends AsyncDisposable {
  readonly server: ApiServer;
  readonly store: LocalStore;
  readonly time: VirtualTime;
  get(path: string, options?: CallOptions): Promise<TestResponse>;
  post(path: string, body: unknown, options?: CallOptions): Promise<TestResponse>;
  put(path: string, body: unknown, options?: CallOptions): Promise<TestResponse>;
  patch(path: string, body: unknown, options?: CallOptions): Promise<TestResponse>;
  delete(path: string, body?: unknown, options?: CallOptions): Promise<TestResponse>;
  raw(method: string, path: string, options?: CallOptions): Promise<Response>;
  /** Sends a request with a streamed body that the test controls. */
  rawBody(method: string, path: string, body: ReadableStream<Uint8Array>, options?: CallOptions): Promise<Response>;
  watch(path: string, options?: CallOptions): Promise<TestWatch>;
}

export interface CallOptions {
  readonly as?: PeerIdentity | null;
  /** A client identity signed by the front proxy CA. */
  readonly proxy?: PeerIdentity;
  readonly headers?: Readonly<Record<string, string>> | readonly [string, string][];
  readonly body?: Uint8Array | string;
  readonly upgrade?: RequestContext["upgradeWebSocket"];
  readonly upgradeBytes?: NonNullable<RequestContext["upgradeBytes"]>;
}

// deno-lint-ignore no-explicit-any -- assertions look into answers of every shape
export type AnyJson = any;

export interface TestResponse {
  readonly code: number;
  readonly headers: Headers;
  readonly body: AnyJson;
}

export const admin: PeerIdentity = { commonName: "kubernetes-admin", organizations: ["system:masters"] };

export interface StartOptions {
  readonly config?: Partial<ServerConfig>;
  readonly store?: LocalStore;
  readonly time?: VirtualTime;
  readonly kubelets?: HttpClient;
  readonly backends?: HttpClient;
  readonly postHttps?: PostHttps;
  readonly callHttps?: CallHttps;
  readonly upgradeHttps?: UpgradeHttps;
  readonly certificates?: Certificates;
  readonly ciphers?: Ciphers;
  readonly metrics?: Metrics;
  readonly dialHttps?: HttpsClientFactory;
  readonly tracer?: Tracer;
  readonly seed?: number;
}

export async function start(options: StartOptions = {}): Promise<TestServer> {
  const time = options.time ?? new VirtualTime();
  const random = testRandom(options.seed ?? 1);
  const ownsStore = options.store === undefined;
  const store = options.store ?? createLocalStore({ clock: time, timers: time, random });
  const keys = await serviceAccountKeys();
  const server = createApiServer({
    name: "test-0",
    serviceAccount: { ...keys, issuer: "https://kubernetes.default.svc.cluster.local" },
    serviceCidr: "10.96.0.0/24",
    allowLoopbackEndpoints: true,
    advertise: { address: "127.0.0.9", port: 6443 },
    ...options.config,
    // Flush watch events immediately, so that tests need not advance the clock.
    timers: { watchFlushMs: 0, ...options.config?.timers },
  }, {
    store,
    clock: time,
    timers: time,
    random,
    log: silentLog,
    metrics: options.metrics ?? noMetrics,
    ...(options.postHttps === undefined ? {} : { postHttps: options.postHttps }),
    ...(options.callHttps === undefined ? {} : { callHttps: options.callHttps }),
    ...(options.upgradeHttps === undefined ? {} : { upgradeHttps: options.upgradeHttps }),
    ...(options.certificates === undefined ? {} : { certificates: options.certificates }),
    ...(options.ciphers === undefined ? {} : { ciphers: options.ciphers }),
    ...(options.tracer === undefined ? {} : { tracer: options.tracer }),
    ...(options.dialHttps === undefined ? {} : { dialHttps: options.dialHttps }),
    ...(options.backends === undefined ? {} : { backends: options.backends }),
    ...(options.kubelets === undefined ? {} : { kubelets: options.kubelets }),
  });
  await server.ready;
  const raw = (method: string, path: string, call: CallOptions = {}) => {
    const { body } = call;
    const request = new Request(`https://test${path}`, {
      method,
      headers: linesOf(call.headers),
      ...(body === undefined ? {} : { body: typeof body === "string" ? body : new Uint8Array(body) }),
    });
    return handle(request, call);
  };
  const handle = (request: Request, call: CallOptions) =>
    server.handle(request, {
      peer: call.as === undefined ? admin : call.as,
      ...(call.proxy === undefined ? {} : { proxyPeer: call.proxy }),
      ...(call.upgradeBytes === undefined ? {} : { upgradeBytes: call.upgradeBytes }),
      remoteAddress: "127.0.0.1",
      upgradeWebSocket: call.upgrade ?? (() => {
        throw new Error("this test upgrades nothing");
      }),
    });
  const send = async (method: string, path: string, body: unknown, type: string, call: CallOptions = {}) => {
    const response = await raw(method, path, {
      ...call,
      headers: body === undefined ? linesOf(call.headers) : withType(type, call.headers),
      ...(body === undefined ? {} : { body: typeof body === "string" ? body : JSON.stringify(body) }),
    });
    return await toTestResponse(response);
  };
  const json = "application/json";
  return {
    server,
    store,
    time,
    raw,
    rawBody: (method, path, body, call = {}) => {
      const headers = withType("application/json", call.headers);
      return handle(new Request(`https://test${path}`, { method, headers, body }), call);
    },
    get: (path, call) => send("GET", path, undefined, json, call),
    post: (path, body, call) => send("POST", path, body, json, call),
    put: (path, body, call) => send("PUT", path, body, json, call),
    patch: (path, body, call) => send("PATCH", path, body, "application/merge-patch+json", call),
    delete: (path, body, call) => send("DELETE", path, body, json, call),
    watch: async (path, call) => new TestWatch(await raw("GET", path, call)),
    [Symbol.asyncDispose]: async () => {
      await server.stop();
      if (ownsStore) store.close();
    },
  };
}

function linesOf(headers: CallOptions["headers"] = {}): [string, string][] {
  return Array.isArray(headers) ? [...headers] : Object.entries(headers);
}

function withType(type: string, headers: CallOptions["headers"]): [string, string][] {
  const lines = linesOf(headers);
  return lines.some(([name]) => name.toLowerCase() === "content-type") ? lines : [["content-type", type], ...lines];
}

async function toTestResponse(response: Response): Promise<TestResponse> {
  const text = await response.text();
  let body: AnyJson = text;
  try {
    body = JSON.parse(text);
  } catch {
    // The body is not JSON, so keep it as text.
  }
  return { code: response.status, headers: response.headers, body };
}

export class TestWatch {
  readonly response: Response;
  readonly #reader: ReadableStreamDefaultReader<Uint8Array> | undefined;
  #text = "";

  constructor(response: Response) {
    this.response = response;
    this.#reader = response.body?.getReader();
  }

  /** Returns the next event, or null when the watch has ended. */
  async next(): Promise<AnyJson> {
    for (;;) {
      const end = this.#text.indexOf("\n");
      if (end >= 0) {
        const line = this.#text.slice(0, end);
        this.#text = this.#text.slice(end + 1);
        return JSON.parse(line);
      }
      const chunk = await this.#reader?.read();
      if (chunk === undefined || chunk.done) return null;
      this.#text += new TextDecoder().decode(chunk.value);
    }
  }

  async names(count: number): Promise<string[]> {
    const names: string[] = [];
    for (let i = 0; i < count; i++) {
      const event = await this.next();
      names.push(event === null ? "end" : `${event.type} ${event.object.metadata?.name ?? ""}`.trim());
    }
    return names;
  }

  async cancel(): Promise<void> {
    await this.#reader?.cancel();
  }
}

/** Polls `ask` until `wanted` holds, yielding to the event loop without advancing the virtual clock. */
export async function until(
  ask: () => Promise<TestResponse>,
  wanted: (answer: TestResponse) => boolean,
): Promise<TestResponse> {
  let answer = await ask();
  for (let turn = 0; turn < 500 && !wanted(answer); turn++) {
    await new Promise((resolve) => setTimeout(resolve, 0));
    await settle();
    answer = await ask();
  }
  if (!wanted(answer)) throw new Error(`still not as wanted: ${answer.code} ${JSON.stringify(answer.body)}`);
  return answer;
}

export const silentLog: Log = {
  debug() {},
  info() {},
  warn() {},
  error: (message, fields) => void (message.startsWith("A request failed") && console.error(message, fields)),
  with: () => silentLog,
};

const noopMetric = { add() {}, set() {}, observe() {}, clear() {}, with: () => noopMetric };
const noMetrics: Metrics = {
  counter: () => noopMetric,
  counterView: () => noopMetric,
  gauge: () => noopMetric,
  histogram: () => noopMetric,
  onCollect() {},
  text: () => "",
};

let keys: Promise<{ privateKeyPem: string; publicKeyPem: string }> | undefined;

function serviceAccountKeys() {
  keys ??= makeKeys();
  return keys;
}

async function makeKeys() {
  const pair = await crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, true, ["sign", "verify"]);
  const pem = (label: string, der: ArrayBuffer) => {
    const base64 = btoa(String.fromCharCode(...new Uint8Array(der)));
    return `-----BEGIN ${label}-----\n${base64}\n-----END ${label}-----\n`;
  };
  return {
    privateKeyPem: pem("PRIVATE KEY", await crypto.subtle.exportKey("pkcs8", pair.privateKey)),
    publicKeyPem: pem("PUBLIC KEY", await crypto.subtle.exportKey("spki", pair.publicKey)),
  };
}

/** Writes an object directly to the store, to simulate one that an older, laxer release stored. */
export async function storeUnchecked(store: Store, key: string, object: object): Promise<void> {
  const value = utf8(JSON.stringify(object));
  await store.txn({ compare: [], success: [{ kind: "put", key: utf8(key), value }], failure: [] });
  await settle();
}
