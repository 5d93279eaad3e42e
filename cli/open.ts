import type { EndpointSlice, Node, Service, ServicePort } from "../api/gen/types.ts";
import { endpointSlices, nodes, services } from "../api/resources.ts";
import type { RestClient } from "../client/types.ts";
import { notReadyError, onSignals, signalProcess, usageError } from "../cluster/system/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { type ClusterSpec, isRootless } from "../cluster/model/mod.ts";
import { adminApiClient } from "./addons.ts";
import { kubectlFor } from "./kubectl.ts";
import { print, printNote } from "./output.ts";

export interface OpenFlags {
  readonly service: string;
  readonly namespace: string;
  readonly port: string | undefined;
  readonly url: boolean | undefined;
}

const dialMs = 2_000;

export async function openService(spec: ClusterSpec, request: OpenFlags): Promise<number> {
  const { service: name, namespace } = request;
  const client = await adminApiClient(spec);
  const { items } = await client.list<Service>(services, { namespace });
  const service = items.find(({ metadata }) => metadata?.name === name);
  if (service === undefined) {
    const others = items.slice(0, 10).map(({ metadata }) => metadata?.name).join(", ") || "none";
    throw notReadyError(`No Service "${name}" in namespace ${namespace}`, {
      hint: `it has: ${others}; -n names another namespace`,
    });
  }
  const port = choosePort(service, request.port);
  await requirePod(request, client);
  const isTls = port.port === 443 || [port.name, port.appProtocol].some((word) => word?.startsWith("https"));
  function show(address: string): void {
    const { href } = new URL(`${isTls ? "https" : "http"}://${address}`);
    print(href);
    if (request.url !== true) startBrowser(href);
  }
  // A rootless cluster's addresses are inside its network namespace and cannot be dialed from the host.
  const address = isRootless(spec) ? null : await reachableAddress(service, port);
  if (address === null) return await forward(spec, ["-n", namespace, `service/${name}`, `:${port.port}`], show);
  show(address);
  return 0;
}

function choosePort({ metadata, spec }: Service, wanted: string | undefined): ServicePort {
  const ports = (spec?.ports ?? []).filter(({ protocol = "TCP" }) => protocol === "TCP");
  const found = wanted === undefined
    ? ports.find(({ name }) => name?.startsWith("http")) ?? ports[0]
    : ports.find(({ name, port }) => name === wanted || String(port) === wanted);
  if (found !== undefined) return found;
  throw usageError(`Service "${metadata?.name}" has no TCP port ${wanted ?? "at all"}`, {
    hint: `it has: ${ports.map(({ name, port }) => name ? `${port} (${name})` : port).join(", ") || "none"}`,
  });
}

async function requirePod({ service, namespace }: OpenFlags, client: RestClient): Promise<void> {
  const labelSelector = `kubernetes.io/service-name=${service}`;
  const { items } = await client.list<EndpointSlice>(endpointSlices, { namespace, labelSelector });
  const ready = items.flatMap(({ endpoints }) => endpoints ?? []).filter(({ conditions }) =>
    conditions?.ready !== false
  );
  const hint = `deno task cluster kubectl -- -n ${namespace} get pods -o wide`;
  if (ready.length === 0) throw notReadyError(`Service "${service}" has no pod that is ready`, { hint });
  for (const name of new Set(ready.flatMap(({ nodeName }) => nodeName ?? []))) {
    const { status } = await client.get<Node>(nodes, name);
    if (!status?.nodeInfo?.containerRuntimeVersion.startsWith("hollow:")) continue;
    throw notReadyError(`Service "${service}" has only simulated pods, which serve no traffic`, { hint });
  }
}

/** Returns a `host:port` of the Service that accepts connections, or null if there is none. */
async function reachableAddress({ spec, status }: Service, { port }: ServicePort): Promise<string | null> {
  const { streams } = cliPlatform().network;
  for (const host of [status?.loadBalancer?.ingress?.[0]?.ip, spec?.clusterIP]) {
    if (!host || host === "None") continue;
    const signal = AbortSignal.timeout(dialMs);
    const connection = await streams.dial(`tcp:${host}:${port}`, { signal }).catch(() => null);
    connection?.close();
    if (connection !== null) return `${host}:${port}`;
  }
  return null;
}

/** Runs `kubectl port-forward`. @return its exit code, or 0 if the user interrupted it */
async function forward(spec: ClusterSpec, args: string[], show: (address: string) => void): Promise<number> {
  const command = ["port-forward", "--address", "127.0.0.1", ...args];
  const { program, env } = await kubectlFor(spec);
  const child = new Deno.Command(program, { args: command, env, stdin: "null", stdout: "piped" }).spawn();
  let isEnded = false;
  using _signals = onSignals(() => {
    if (!isEnded) signalProcess(child.pid, "SIGTERM");
    isEnded = true;
  });
  for await (const text of child.stdout.pipeThrough(new TextDecoderStream())) {
    const address = /Forwarding from (\S+) /.exec(text)?.[1];
    if (address === undefined) continue;
    show(address);
    printNote("forwarded to one of its pods until Ctrl-C");
  }
  const { code } = await child.status;
  return isEnded ? 0 : code;
}

export function startBrowser(url: string): void {
  const defaultOpeners = Deno.build.os === "darwin" ? ["open"] : ["wslview", "xdg-open"];
  for (const program of [...Deno.env.get("BROWSER")?.split(":") ?? [], ...defaultOpeners]) {
    try {
      const quiet = { stdin: "null", stdout: "null", stderr: "null" } as const;
      return new Deno.Command(program, { args: [url], detached: true, ...quiet }).spawn().unref();
    } catch {
      // This program is not installed, so try the next one.
    }
  }
  printNote("found no browser: set BROWSER, or open the address yourself");
}
