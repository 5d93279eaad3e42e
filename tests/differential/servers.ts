import { parseWithBigints, stringifyWithBigints } from "../../api/codec/json.ts";
import { type ApiServerConfig, startApiServer } from "../../apiserver/mod.ts";
import { readKubeconfig } from "../../client/read_kubeconfig.ts";
import { callHttps, certificates, createDenoPlatform, postHttps, upgradeHttps } from "../../platform/deno/mod.ts";
import { freePorts } from "../../platform/deno/peer_ports.ts";
import { requestHeadMs } from "../../platform/limits.ts";
import { createLocalStore } from "../../store/mod.ts";
import { writeIdentities } from "../../experiments/engine/kubernetes/identities.ts";
import { startUpstream, type Upstream } from "../long/upstream.ts";
import type { Target } from "./target.ts";
import { featuresOf } from "../../api/versions/mod.ts";

export interface ApiRequest {
  readonly method: string;
  readonly path: string;
  /** Text and bytes are sent as they are, anything else as JSON. */
  readonly body?: unknown;
  /** Content-Type defaults to JSON, and to a merge patch for PATCH. */
  readonly headers?: Readonly<Record<string, string>>;
}

export interface ApiResponse {
  readonly code: number;
  readonly contentType: string;
  /** Parsed if it is JSON, else text; protobuf stays bytes. */
  readonly body: unknown;
  readonly warnings: readonly string[];
}

/** An apiserver on loopback without controllers, and an administrator's connection to it. */
export interface Server extends AsyncDisposable {
  /** A path. */
  readonly kubeconfig: string;
  /** For streams, and for what `send` cannot express. */
  fetch(path: string, init?: RequestInit): Promise<Response>;
  send(request: ApiRequest): Promise<ApiResponse>;
}

/** Both sides allocate from it. Nothing dials these addresses. */
export const serviceCidr = "10.96.0.0/16";

export async function startKubernetes(
  target: Target,
  flags: readonly string[] = [],
): Promise<Server & { upstream: Upstream }> {
  const upstream = await startUpstream({
    ...target,
    apiServerFlags: [`--service-cluster-ip-range=${serviceCidr}`, "--allow-privileged=true", ...flags],
  });
  return { ...await connect(upstream.kubeconfig, upstream), upstream };
}

/** In this process, over TLS, on a store in memory. */
export async function startSauropod(target: Target, config: Partial<ApiServerConfig> = {}): Promise<Server> {
  await using stack = new AsyncDisposableStack();
  const directory = stack.adopt(
    await Deno.makeTempDir({ prefix: "differential-" }),
    (path) => Deno.remove(path, { recursive: true }),
  );
  const [port = 0] = freePorts(1);
  const kubeconfig = await writeIdentities(directory, port);
  const read = (file: string) => Deno.readTextFileSync(`${directory}/${file}`);
  const tls = { ca: read("ca.crt"), cert: read("server.crt"), key: read("server.key") };
  const platform = createDenoPlatform({ component: "apiserver", logLevel: "error" });
  const store = stack.adopt(createLocalStore(platform), (opened) => opened.close());
  const server = await startApiServer(
    {
      name: "apiserver-0",
      features: featuresOf(target),
      address: `tcp:127.0.0.1:${port}`,
      advertise: { address: "127.0.0.1", port },
      tls,
      kubeletClient: tls,
      serviceAccount: {
        privateKeyPem: read("sa.key"),
        publicKeyPem: read("sa.pub"),
        issuer: "https://kubernetes.default.svc",
      },
      serviceCidr,
      allowLoopbackEndpoints: false,
      timers: { podTolerationSeconds: 300 },
      ...config,
    },
    platform,
    store,
    { postHttps, callHttps, upgradeHttps, certificates },
  );
  stack.defer(() => server.stop());
  await server.ready;
  return await connect(kubeconfig, stack.move());
}

async function connect(kubeconfig: string, owner: AsyncDisposable): Promise<Server> {
  const { endpoints: [url], tls: { ca = "", cert = "", key = "" } = {} } = readKubeconfig(
    await Deno.readTextFile(kubeconfig),
  );
  // The pool may hold a connection that has never had a request, which both servers close after `requestHeadMs`.
  const client = Deno.createHttpClient({ caCerts: [ca], cert, key, http2: false, poolIdleTimeout: requestHeadMs / 2 });
  // `client` is Deno's own option, which the DOM's types do not know.
  const call = (path: string, init: RequestInit = {}) =>
    fetch(`${url}${path}`, Object.assign({ redirect: "manual" as const }, init, { client }));
  return {
    kubeconfig,
    fetch: call,
    send: async (request) => await readResponse(await call(request.path, requestInit(request))),
    async [Symbol.asyncDispose]() {
      client.close();
      await owner[Symbol.asyncDispose]();
    },
  };
}

function requestInit({ method, body, headers: given }: ApiRequest): RequestInit {
  const headers = new Headers({ "user-agent": "differential", "accept-encoding": "identity" });
  if (body !== undefined) {
    headers.set("content-type", method === "PATCH" ? "application/merge-patch+json" : "application/json");
  }
  for (const [name, value] of Object.entries(given ?? {})) headers.set(name, value);
  if (body === undefined) return { method, headers };
  if (body instanceof Uint8Array) return { method, headers, body: new Uint8Array(body) };
  return { method, headers, body: typeof body === "string" ? body : stringifyWithBigints(body) };
}

export async function readResponse(response: Response): Promise<ApiResponse> {
  const contentType = response.headers.get("content-type") ?? "";
  const warnings = [...(response.headers.get("warning") ?? "").matchAll(/299 - "((?:[^"\\]|\\.)*)"/g)]
    .map(([, text = ""]) => text.replace(/\\(.)/g, "$1"));
  const head = { code: response.status, contentType, warnings };
  if (contentType.includes("protobuf")) return { ...head, body: await response.bytes() };
  const text = await response.text();
  try {
    return { ...head, body: parseWithBigints(text) };
  } catch {
    return { ...head, body: text };
  }
}
