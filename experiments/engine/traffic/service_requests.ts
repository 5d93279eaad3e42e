/** Traffic to a Service or an Ingress. A request for a real pod is sent, and one for a simulated pod is modelled. */
import type { Ingress, IngressBackend, Service } from "../../../api/gen/types.ts";
import { hollowNodeLabel } from "../../../api/simulated.ts";
import { prng } from "../../../base/prng.ts";
import { dialTimeoutMs } from "../../../proxy/mod.ts";
import { isCommonPath } from "../../input/placeholders.ts";
import { objectText } from "../../objects/objects.ts";
import type { Doubt } from "../../report/doubts.ts";
import { timerText } from "../analysis/causes.ts";
import type { ApplicationTraffic, ObjectName, Traffic } from "../experiment_file/types.ts";
import * as limits from "../limits.ts";
import { startOpenLoop } from "../measurement/open_loop.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import { isClientError, requestErrors, type TrafficRecording } from "../recording/rows.ts";
import type { Destination, Subject } from "../subjects/subject.ts";
import { CutOffClients } from "./cut_off_clients.ts";
import { backendsVia } from "./modelled_clients.ts";
import { RequestLog } from "./request_log.ts";
import type { Backend, Frontend, RequestOutcome, ServiceModel } from "./service_model.ts";
import { headlessNoteOf, ignoredSettingsOf } from "./service_notes.ts";
import type { TrafficSource } from "./traffic_source.ts";

/**
 * If all pods are simulated, a request needs no event of its own. Those that have become due are decided together, just
 * before the cluster changes or their results are read, and otherwise after this time.
 */
const modelTickMs = 10_000;

interface RequestRoute {
  readonly frontend: Frontend;
  readonly host: string;
  readonly path: string;
}

export function startApplicationTraffic(
  traffic: ApplicationTraffic,
  { subject, view, model, seed }: { subject: Subject; view: ClusterView; model: ServiceModel; seed: number },
): TrafficSource {
  const { platform } = subject;
  const { timeoutMs } = traffic;
  const client = subject.httpClient?.(traffic) ?? null;
  const log = new RequestLog();
  const random = prng(seed);
  const inFlight = new Set<Promise<void>>();
  const failure = (error: string): RequestOutcome => ({ latencyMs: 0, pod: "", error });
  /** The backend of each open connection. */
  const kept = new Map<number, Backend | undefined>();
  /** The address of each client's last backend, and when the client used it. */
  const affinities = new Map<number, { readonly ip: string | undefined; readonly atMs: number }>();
  const cutOffClients = new CutOffClients(view, subject.cluster.instances);
  let connection = 0;
  let turn = 0;
  /** The time of the request that is being decided. */
  let atMs = 0;
  let isModelled = false;

  /** A pod with hostNetwork has the address of its node, which is outside the range of simulated pods. */
  function isSimulated({ ip, node }: Backend): boolean {
    return subject.isSimulated(ip) || view.nodes.get(node)?.metadata?.labels?.[hollowNodeLabel] !== undefined;
  }

  function choose({ backends, affinityMs }: Frontend): Backend | undefined {
    // An open connection outlives its endpoint, but a client's affinity does not.
    const open = traffic.keepAlive ? kept.get(connection) : undefined;
    if (open !== undefined) return open;
    const sender = traffic.keepAlive ? connection : turn++ % limits.affinityClients;
    const last = affinities.get(sender);
    const same = last && atMs - last.atMs < affinityMs ? backends.find(({ ip }) => ip === last.ip) : undefined;
    const backend = same ?? backends[random.int(Math.max(1, backends.length))];
    if (affinityMs > 0) affinities.set(sender, { ip: backend?.ip, atMs });
    kept.set(connection, backend);
    return backend;
  }

  /** The clients of a headless Service are many, and their cached DNS answers are of every age up to the TTL. */
  function asClientsSee(frontend: Frontend): Frontend {
    if (traffic.kind === "ingress") return frontend;
    if (frontend.clusterIP !== null) {
      if (traffic.via === undefined) return frontend;
      return { ...frontend, backends: backendsVia(traffic, frontend, { view, model, random, atMs }) };
    }
    const lookedUpAtMs = atMs - random.next() * model.dnsTtlMs;
    return model.frontend(traffic.namespace, traffic.target, traffic.port, lookedUpAtMs) ?? frontend;
  }

  function destinationOf({ frontend, host, path }: RequestRoute, backend: Backend | undefined): Destination | string {
    if (traffic.kind === "ingress") {
      const address = controllerOf(view, traffic)?.spec?.clusterIP;
      return address === undefined
        ? "the Ingress has no address; addons: [ingress] gives it one"
        : { address, port: traffic.protocol === "https" ? 443 : 80, host: host || address, path };
    }
    if (frontend.protocol !== "TCP") return `Service ${traffic.target} has no TCP port ${frontend.port}`;
    if (frontend.clusterIP !== null) return { address: frontend.clusterIP, port: frontend.port, host, path };
    return backend === undefined ? requestErrors.noEndpoints : { address: backend.ip, port: backend.port, host, path };
  }

  function modelled(backend: Backend | undefined, path?: string): RequestOutcome {
    isModelled = true;
    return backend ? model.outcome(backend, { atMs, timeoutMs, path }, random) : failure(requestErrors.noEndpoints);
  }

  /** A modelled request to an Ingress must pass its controller's pod, if the cluster has one. */
  function controllerFailure(): RequestOutcome | undefined {
    const { namespace = "", name } = (traffic.kind === "ingress" ? controllerOf(view, traffic)?.metadata : undefined) ??
      {};
    const backends = name === undefined ? undefined : model.frontend(namespace, name, "80")?.backends;
    const outcome = backends && modelled(backends[random.int(Math.max(1, backends.length))]);
    return outcome?.error ? outcome : undefined;
  }

  function request(): RequestOutcome | Promise<Omit<RequestOutcome, "latencyMs">> {
    const route = routeOf(traffic, view, model);
    if (typeof route === "string") return failure(route);
    cutOffClients.sample(route.frontend.backends);
    if (traffic.keepAlive) connection = (connection + 1) % limits.keptConnections;
    const backend = choose(asClientsSee(route.frontend));
    if (backend === undefined && traffic.via !== undefined && route.frontend.backends.length > 0) {
      return failure(requestErrors.noLocalEndpoints);
    }
    if (client === null || backend !== undefined && isSimulated(backend)) {
      const outcome = controllerFailure() ?? modelled(backend, traffic.protocol === "http" ? route.path : undefined);
      if (traffic.keepAlive && outcome.error !== "") kept.delete(connection);
      return outcome;
    }
    kept.delete(connection);
    const destination = destinationOf(route, backend);
    if (typeof destination === "string") return failure(destination);
    return inFlight.size < limits.maxInFlight ? client.send(destination, connection) : failure(requestErrors.notSent);
  }

  /** The retries of a modelled request follow at once, so they meet the cluster as the first attempt did. */
  function requestWithRetries(retries: number): ReturnType<typeof request> {
    const outcome = request();
    if (retries === 0) return outcome;
    if (outcome instanceof Promise) {
      return outcome.then((result) => isWorthRetrying(result.error) ? requestWithRetries(retries - 1) : result)
        .then(({ pod, error }) => ({ pod, error }));
    }
    if (!isWorthRetrying(outcome.error)) return outcome;
    const next = requestWithRetries(retries - 1);
    return next instanceof Promise ? next : { ...next, latencyMs: outcome.latencyMs + next.latencyMs };
  }

  function send(dueMs: number): void {
    atMs = client === null ? dueMs : platform.clock.monotonic();
    const outcome = requestWithRetries(traffic.retries ?? 0);
    if (!(outcome instanceof Promise)) {
      return log.add({ dueMs, latencyMs: outcome.latencyMs, pod: outcome.pod, error: outcome.error });
    }
    const done = outcome.then((result) => {
      inFlight.delete(done);
      log.add({ dueMs, latencyMs: platform.clock.monotonic() - dueMs, ...result });
    });
    inFlight.add(done);
  }

  function remarks(): Pick<TrafficRecording, "notes" | "caveats"> {
    const { namespace, name } = servicesBehind(traffic, view).backend ?? {};
    const service = view.services.get(`${namespace}/${name}`);
    // An Ingress controller chooses among the endpoints itself.
    if (service === undefined || traffic.kind === "ingress") return {};
    const shown = objectText("service", service.metadata);
    const ignored = ignoredSettingsOf(service, traffic);
    // With `via`, the user has chosen which clients to measure.
    const notes = traffic.via === undefined ? [] : ignored;
    const caveats = (traffic.via === undefined ? ignored : []).map((text): Doubt => ({
      code: "traffic-policy-untested",
      text,
    }));
    if (service.spec?.clusterIP === "None") {
      notes.push(headlessNoteOf(shown, timerText(model.dnsTtlMs)));
    } else if (service.spec?.sessionAffinity === "ClientIP" && isModelled) {
      const clients = traffic.keepAlive ? limits.keptConnections : limits.affinityClients;
      notes.push(`${shown} has sessionAffinity. Its requests are modelled as those of ${clients} clients.`);
    } else if (service.spec?.sessionAffinity === "ClientIP") {
      const text =
        `${shown} has sessionAffinity, and all requests came from one address, so they met one pod at a time.`;
      caveats.push({ code: "one-client-address", text });
    }
    return { notes, caveats };
  }

  const loop = startOpenLoop(
    { perSecond: traffic.rate, ...client === null && { everyMs: modelTickMs } },
    { send },
    platform,
  );
  let isStopped = false;
  function flush(): void {
    if (!isStopped) loop.flush();
  }
  const stopFollowing = client === null ? view.beforeChange(flush) : () => {};
  return log.asSource(traffic.name, {
    flush,
    async stop() {
      if (client === null) flush();
      isStopped = true;
      stopFollowing();
      loop.cancel();
      await Promise.all(inFlight);
      client?.close();
    },
    finish: async () => ({
      requests: log.rows,
      isModelled,
      cutOff: cutOffClients.result(traffic.rate),
      hidesLostPods: !isModelled && hidesLostPods(traffic, { subject, view }),
      ...remarks(),
    }),
  });
}

/** Returns whether a proxy's retries can turn the loss of a pod into a slow success within the timeout. */
export function hidesLostPods(
  traffic: ApplicationTraffic,
  { subject, view }: { subject: Subject; view: ClusterView },
): boolean {
  const { namespace, name } = servicesBehind(traffic, view).backend ?? {};
  const { clusterIP, sessionAffinity } = view.services.get(`${namespace}/${name}`)?.spec ?? {};
  const isRelayed = subject.cluster.spec.proxyMode !== "nft" || sessionAffinity === "ClientIP";
  return traffic.kind === "service" && clusterIP !== "None" && isRelayed && traffic.timeoutMs > dialTimeoutMs;
}

/** Returns the Service that the traffic ends at, and that of the Ingress controller which it passes. */
export function servicesBehind(traffic: Traffic, view: ClusterView): { backend?: ObjectName; controller?: ObjectName } {
  const service = (name: string, namespace = "default"): ObjectName => ({ resource: "services", namespace, name });
  if (traffic.kind === "service") return { backend: service(traffic.target, traffic.namespace) };
  if (traffic.kind !== "ingress") return {};
  const ingress = view.ingresses.get(`${traffic.namespace}/${traffic.target}`);
  const backend = ingress && ruleOf(ingress, traffic).backend?.service?.name;
  const controller = controllerOf(view, traffic)?.metadata;
  return {
    ...backend && { backend: service(backend, traffic.namespace) },
    ...controller?.name && { controller: service(controller.name, controller.namespace) },
  };
}

/** Returns the port of the Service that the traffic ends at, or why there is none. */
export function routeOf(traffic: ApplicationTraffic, view: ClusterView, model: ServiceModel): RequestRoute | string {
  const { namespace, target } = traffic;
  if (traffic.kind === "service") {
    const frontend = model.frontend(namespace, target, traffic.port);
    if (frontend !== undefined) return { frontend, host: traffic.host ?? target, path: traffic.path ?? "/" };
    return view.services.get(`${namespace}/${target}`) === undefined
      ? `there is no Service ${target} in namespace ${namespace}`
      : `Service ${target} has no TCP port ${traffic.port ?? "with a cluster IP"}`;
  }
  const ingress = view.ingresses.get(`${namespace}/${target}`);
  if (ingress === undefined) return `there is no Ingress ${target} in namespace ${namespace}`;
  const { host, path, backend } = ruleOf(ingress, traffic);
  const { name = "", port } = backend?.service ?? {};
  const frontend = model.frontend(namespace, name, port?.name ?? port?.number?.toString());
  if (frontend !== undefined) return { frontend, host, path };
  return `Ingress ${target} has no Service for ${host}${
    traffic.path === undefined || isCommonPath(path) ? path : " and this path"
  }`;
}

/** Returns the host and path of the requests, by default those of the first rule, and the backend that they select. */
function ruleOf(
  { spec }: Readonly<Ingress>,
  traffic: ApplicationTraffic,
): { host: string; path: string; backend: IngressBackend | undefined } {
  const rules = spec?.rules ?? [];
  const host = traffic.host ?? rules[0]?.host?.replace("*", "www") ?? "";
  const name = host.replace(/:\d+$/, "");
  const ofHost = [name, name.replace(/^[^.]+/, "*"), ""].map((wanted) =>
    rules.filter((rule) => (rule.host ?? "") === wanted)
  );
  const paths = ofHost.find((found) => found.length > 0)?.flatMap(({ http }) => http?.paths ?? []) ?? [];
  const path = traffic.path ?? paths[0]?.path ?? "/";
  const plain = path.replace(/\?.*/, "");
  const [longest] = paths.filter(({ path = "/", pathType }) =>
    pathType === "Exact" ? plain === path : `${plain}/`.startsWith(path.replace(/\/*$/, "/"))
  ).toSorted((a, b) =>
    Number(b.pathType === "Exact") - Number(a.pathType === "Exact") || (b.path?.length ?? 0) - (a.path?.length ?? 0)
  );
  return { host, path, backend: longest?.backend ?? spec?.defaultBackend };
}

/** Returns the controller's Service, to which the Ingress's own address leads. */
function controllerOf(view: ClusterView, { namespace, target }: ApplicationTraffic): Readonly<Service> | undefined {
  const ip = view.ingresses.get(`${namespace}/${target}`)?.status?.loadBalancer?.ingress?.[0]?.ip;
  return ip === undefined
    ? undefined
    : view.services.list().find(({ spec, status }) =>
      spec?.clusterIP === ip || status?.loadBalancer?.ingress?.some((each) => each.ip === ip)
    );
}

/** Whether `retries` applies to a request with this error. A client does not repeat one that the server has refused. */
export function isWorthRetrying(error: string): boolean {
  return error !== "" && error !== requestErrors.notSent && !isClientError(error);
}
