import type { ExtensionOptions } from "../../addons/common/mod.ts";
import { errorMessage } from "../../base/errors.ts";
import { joinHostPort } from "../../base/ip.ts";
import { parsePortNumber } from "../../base/values/mod.ts";
import { createRestClient, createTransport, loadKubeconfig } from "../../client/mod.ts";
import type { RestClient, Transport } from "../../client/types.ts";
import {
  collectProcess,
  createDenoPlatform,
  releaseStartupMemory,
  startIdleGc,
  startRepeatCountFlusher,
} from "../../platform/deno/mod.ts";
import type { Address, Component, Platform, TlsIdentity } from "../../platform/mod.ts";
import { exitWithUsageError, type Settings } from "./_settings.ts";

/** An add-on's access to its cluster, from the pod's service account or from a kubeconfig. */
export interface PodContext {
  readonly platform: Platform;
  readonly client: RestClient;
  readonly transport: Transport;
  /** The API server URLs that `transport` uses. */
  readonly servers: readonly string[];
  readonly tls: Partial<TlsIdentity>;
  /** Returns the bearer token, or "" if there is none. */
  token(): string;
  /** The listen address: all interfaces, unless the pod shares the host's network, as with the process runtime. */
  readonly host: string;
  /** Reads a file by its absolute path in the container. */
  read(path: string): string;
}

const serviceAccountPath = "/var/run/secrets/kubernetes.io/serviceaccount";
/** How often the token is reread. Tokens last an hour and are rotated well before they expire. */
const tokenRefreshMs = 60_000;
/** The offset added to a Service's privileged port when the proxies cannot bind it. */
const lowPortOffset = 20_000;

const root = (Deno.env.get("SAUROPOD_ROOT") ?? "").replace(/\/$/, "");

/** The flags that let an add-on run outside a pod, against any cluster. */
export const outOfClusterFlags = { kubeconfig: String, "bind-address": String };
/** The flags of add-ons that serve an API. `cert-dir` must contain `tls.crt` and `tls.key`. */
export const extensionServerFlags = { ...outOfClusterFlags, "secure-port": parsePortNumber, "cert-dir": String };

export async function runInPod(
  name: string,
  start: (pod: PodContext) => Component | Promise<Component>,
  given: Settings<typeof outOfClusterFlags> = {},
): Promise<void> {
  const platform = createDenoPlatform({ component: name });
  collectProcess(platform.metrics);
  const { endpoints, tls = {}, token, host } = given.kubeconfig === undefined
    ? serviceAccountAccess(platform)
    : await kubeconfigAccess(given.kubeconfig);
  const baseTransport = createTransport({ endpoints, tls }, platform);
  const transport: Transport = (path, init) =>
    baseTransport(
      path,
      token() === "" ? init : { ...init, headers: { ...init.headers, authorization: `Bearer ${token()}` } },
    );
  const client = createRestClient(transport, { encoding: "json", userAgent: `sauropod-${name}` });
  const component = await start({
    servers: endpoints,
    platform,
    client,
    transport,
    tls,
    token,
    host: given["bind-address"] ?? host,
    read,
  });
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    Deno.addSignalListener(signal, () => void component.stop().finally(() => Deno.exit(0)));
  }
  await component.ready;
  releaseStartupMemory(platform.timers);
  startRepeatCountFlusher(platform);
  startIdleGc(platform.timers);
}

/** Resolves a container path. The process runtime places a container's mounts under a root directory. */
export function resolveContainerPath(path: string): string {
  return root + path;
}

export function listenAddress({ host }: PodContext, port: number): Address {
  return `tcp:${joinHostPort(host, port)}`;
}

export function extensionServerOptions(
  usual: { readonly port: number; readonly certificateDirectory: string },
  given: Settings<typeof extensionServerFlags>,
  pod: PodContext,
): ExtensionOptions {
  const directory = given["cert-dir"] ?? usual.certificateDirectory;
  try {
    const serving = { cert: read(`${directory}/tls.crt`), key: read(`${directory}/tls.key`) };
    return { address: listenAddress(pod, given["secure-port"] ?? usual.port), serving };
  } catch (error) {
    exitWithUsageError(`--cert-dir must have tls.crt and tls.key: ${error}`);
  }
}

function read(path: string): string {
  return Deno.readTextFileSync(resolveContainerPath(path));
}

function serviceAccountAccess({ clock }: Platform) {
  if (!Deno.env.has("KUBERNETES_SERVICE_HOST")) {
    exitWithUsageError("KUBERNETES_SERVICE_HOST is not set: outside a pod, give --kubeconfig");
  }
  let last = { token: "", readAt: -Infinity };
  function token(): string {
    const now = clock.monotonic();
    if (now - last.readAt > tokenRefreshMs) last = { token: read(`${serviceAccountPath}/token`).trim(), readAt: now };
    return last.token;
  }
  const host = root === "" ? "0.0.0.0" : Deno.env.get("POD_IP") ?? "127.0.0.1";
  return { endpoints: apiUrls(root !== ""), tls: { ca: read(`${serviceAccountPath}/ca.crt`) }, token, host };
}

async function kubeconfigAccess(path: string) {
  try {
    const { token = "", ...rest } = await loadKubeconfig(read(path));
    return { ...rest, token: () => token, host: "127.0.0.1" };
  } catch (error) {
    exitWithUsageError(`Cannot use --kubeconfig ${path}: ${errorMessage(error)}`);
  }
}

function apiUrls(sharesMachine: boolean): string[] {
  const host = Deno.env.get("KUBERNETES_SERVICE_HOST") ?? "";
  const port = Number(Deno.env.get("KUBERNETES_SERVICE_PORT") ?? 443);
  const ports = sharesMachine && port < 1024 ? [port, port + lowPortOffset] : [port];
  return ports.map((each) => `https://${joinHostPort(host, each)}`);
}
