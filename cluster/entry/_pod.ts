import { createRestClient, createTransport } from "../../client/mod.ts";
import type { RestClient, Transport } from "../../client/types.ts";
import { collectProcess, createDenoPlatform, forgetStart } from "../../platform/deno/mod.ts";
import type { Component, Platform } from "../../platform/mod.ts";

/** What the program of an add-on knows of its cluster: what every pod knows. */
export interface InPod {
  readonly platform: Platform;
  readonly client: RestClient;
  readonly ca: string;
  token(): string;
  /** Where to listen: everywhere, unless the pod shares the machine's network as those of the process runtime do. */
  readonly host: string;
  /** A file of the container, by its absolute path. */
  read(path: string): string;
}

const account = "/var/run/secrets/kubernetes.io/serviceaccount";
/** Tokens are good for an hour, and replaced long before. */
const tokenMs = 60_000;
/** How far above its port a Service answers where the proxies may not bind that. */
const lowPortOffset = 20_000;

/** Runs an add-on until it is told to end. */
export async function runInPod(name: string, start: (pod: InPod) => Component): Promise<void> {
  const platform = createDenoPlatform({ component: name });
  collectProcess(platform.metrics);
  const root = (Deno.env.get("SAUROPOD_ROOT") ?? "").replace(/\/$/, "");
  const read = (path: string) => Deno.readTextFileSync(root + path);
  const ca = read(`${account}/ca.crt`);
  const transport = createTransport({ endpoints: apiUrls(root !== ""), tls: { ca } }, platform);
  let last = { token: "", readAt: -Infinity };
  function token(): string {
    const now = platform.clock.monotonic();
    if (now - last.readAt > tokenMs) last = { token: read(`${account}/token`).trim(), readAt: now };
    return last.token;
  }
  const withToken: Transport = (path, init) =>
    transport(path, { ...init, headers: { ...init.headers, authorization: `Bearer ${token()}` } });
  const client = createRestClient(withToken, { encoding: "json", userAgent: `sauropod-${name}` });
  const host = root === "" ? "0.0.0.0" : Deno.env.get("POD_IP") ?? "127.0.0.1";
  const component = start({ platform, client, ca, token, host, read });
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    Deno.addSignalListener(signal, () => void component.stop().finally(() => Deno.exit(0)));
  }
  await component.ready;
  forgetStart(platform.timers);
}

function apiUrls(sharesMachine: boolean): string[] {
  const host = Deno.env.get("KUBERNETES_SERVICE_HOST") ?? "";
  const port = Number(Deno.env.get("KUBERNETES_SERVICE_PORT") ?? 443);
  const ports = sharesMachine && port < 1024 ? [port, port + lowPortOffset] : [port];
  return ports.map((each) => `https://${host.includes(":") ? `[${host}]` : host}:${each}`);
}
