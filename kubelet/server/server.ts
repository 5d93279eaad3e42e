import type { Pod } from "../../api/gen/types.ts";
import { allContainers } from "../../api/pods.ts";
import { parseTime } from "../../api/time.ts";
import { errorMessage } from "../../base/errors.ts";
import type { DelegatedAuth } from "../../client/mod.ts";
import {
  type HttpHandler,
  metricsContentType,
  type Platform,
  type RequestContext,
  type Streams,
} from "../../platform/mod.ts";
import { measureChecks } from "../../platform/health_metrics.ts";
import * as limits from "../limits.ts";
import type { ContainerRuntime, RuntimeContainer } from "../runtime/types.ts";
import type { LogTimeRange } from "../static_pods/component_log.ts";
import type { UsageReporter } from "../usage.ts";
import { serveAttach, serveExec, type StreamOptions } from "./exec.ts";
import { containerLog, isTrue, logBody, type LogOptions, type LogSource, parseLogOptions } from "./logs.ts";
import { openPortForward, openSession } from "./sessions.ts";
import type { UnreadLogs } from "./unread_logs.ts";

/** The pod lookup of the request handler. One server may serve many hollow nodes. */
export interface PodLookup {
  find(namespace: string, name: string): { pod: Readonly<Pod>; runtime: ContainerRuntime } | undefined;
  /** Finds the mirror pod of a component, which has a log and an address, but no container. */
  findComponent?(namespace: string, name: string): ComponentPod | undefined;
  list(): readonly Readonly<Pod>[];
}

interface ComponentPod {
  readonly pod: Readonly<Pod>;
  readonly openLog: (span: LogTimeRange) => LogSource;
}

export interface KubeletServerDeps extends Pick<Platform, "clock" | "timers" | "metrics"> {
  /** The node that {@linkcode auth} authorizes requests for metrics against; "" stands for all nodes. */
  readonly nodeName: string;
  /** Authorizes metrics requests from clients other than the allowed peers. */
  readonly auth: DelegatedAuth;
  /** Dials pods for port forwarding. */
  readonly streams: Streams;
  readonly view: PodLookup;
  /** Null if container usage is unavailable. */
  readonly usage: UsageReporter | null;
  /** Refreshes the metrics that need I/O to read. */
  readonly beforeScrape?: () => Promise<void>;
  /** Returns the text of /metrics/probes. It is absent where no probes run. */
  readonly probeMetrics?: () => string;
  readonly configz?: () => unknown;
  /** The common names of the client certificates that have full access. */
  readonly allowedPeers: readonly string[];
  readonly machineHandler?: HttpHandler | undefined;
  readonly unreadLogs?: UnreadLogs | undefined;
}

/** The node subresource on which each path requires the `get` permission. */
const subresourceByPath: Readonly<Record<string, "metrics" | "stats" | "configz">> = {
  "/configz": "configz",
  "/metrics": "metrics",
  "/metrics/cadvisor": "metrics",
  "/metrics/node": "metrics",
  "/metrics/probes": "metrics",
  "/metrics/resource": "metrics",
  "/metrics/slis": "metrics",
  "/stats/summary": "stats",
};

/**
 * Creates the kubelet's API handler. Health checks are public, and the paths above need `get` on their
 * subresource. Everything else is restricted to the API server, which authorizes its own clients.
 */
export function createKubeletHandler(deps: KubeletServerDeps): HttpHandler {
  const sessions: Sessions = { open: 0, seen: new Map() };
  const isAllowedPeer = ({ peer }: RequestContext) => peer !== null && deps.allowedPeers.includes(peer.commonName);
  const health = measureChecks({ healthz: { ping: () => true } });
  const serveRead = (path: string) =>
    path === "/metrics/slis" ? metricsResponse(health.slis()) : serveMetrics(path, deps);
  return async (request, context) => {
    const url = new URL(request.url);
    if (url.pathname === "/healthz") return textResponse(200, "ok");
    if (url.pathname.startsWith("/machine/") && deps.machineHandler) return await deps.machineHandler(request, context);
    const subresource = Object.hasOwn(subresourceByPath, url.pathname) ? subresourceByPath[url.pathname] : undefined;
    if (subresource !== undefined) {
      if (isAllowedPeer(context)) return await serveRead(url.pathname);
      const attributes = { verb: "get", resource: "nodes", subresource, name: deps.nodeName };
      const access = await deps.auth.check(
        { request, peer: context.peer },
        { resourceAttributes: attributes },
        `get nodes/${subresource} ${deps.nodeName}`.trimEnd(),
      );
      return access.allowed ? await serveRead(url.pathname) : textResponse(access.status, access.message);
    }
    if (context.peer === null) return textResponse(401, "Unauthorized");
    if (!isAllowedPeer(context)) return textResponse(403, "Forbidden");
    const [verb, ...rest] = url.pathname.slice(1).split("/").map(decodeSegment);
    switch (verb) {
      case "pods":
        return Response.json({ kind: "PodList", apiVersion: "v1", metadata: {}, items: deps.view.list() });
      case "containerLogs":
        return await containerLogs(url, rest, deps, sessions);
      case "exec":
      case "attach":
        return await stream(verb, request, context, url, rest, deps, sessions);
      case "portForward":
        return await portForward(request, context, rest, deps, sessions);
      default:
        return textResponse(404, "404 page not found");
    }
  };
}

function metricsResponse(text: string): Response {
  return new Response(text, { headers: { "content-type": metricsContentType } });
}

async function serveMetrics(path: string, deps: KubeletServerDeps): Promise<Response> {
  const { metrics, usage, configz } = deps;
  if (path === "/configz") return configz ? Response.json(configz()) : textResponse(404, "404 page not found");
  if (path === "/metrics/probes") return metricsResponse(deps.probeMetrics?.() ?? "");
  if (path === "/metrics") {
    await deps.beforeScrape?.();
    return metricsResponse(metrics.text());
  }
  if (usage === null) return textResponse(501, "the runtime of this node reports no container stats");
  try {
    if (path === "/stats/summary") return Response.json(await usage.summary());
    if (path === "/metrics/node") return metricsResponse(await usage.nodeMetrics());
    return metricsResponse(await (path === "/metrics/resource" ? usage.resourceMetrics() : usage.cadvisorMetrics()));
  } catch (error) {
    return textResponse(500, `failed to read container stats: ${errorMessage(error)}`);
  }
}

/** Decodes a path segment. Invalid percent-encoding gives "", which matches no pod. */
function decodeSegment(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return "";
  }
}

function textResponse(status: number, text: string): Response {
  return new Response(text, { status, headers: { "content-type": "text/plain; charset=utf-8" } });
}

interface Sessions {
  open: number;
  /** Maps the ID of each recently started `stdinOnce` container whose output was requested to its start time. */
  readonly seen: Map<string, number>;
}

/**
 * Records a request for the output of a `stdinOnce` container that has just started, and returns whether it is the first. Such an
 * attach begins at the start of the log, because `kubectl run -i` would otherwise lose what was written before it. A
 * newer kubectl reads the log first, and must not get it twice.
 */
function claimFirstOutput(
  { pod, container }: Target,
  instance: RuntimeContainer,
  { seen }: Sessions,
  now: number,
): boolean {
  const isYoung = (startedAtMs: number) => now - startedAtMs < limits.attachReplayMs;
  for (const [id, startedAtMs] of seen) if (!isYoung(startedAtMs)) seen.delete(id);
  const { stdinOnce } = allContainers(pod.spec).find(({ name }) => name === container) ?? {};
  if (stdinOnce !== true || !isYoung(instance.startedAtMs) || seen.has(instance.id)) return false;
  seen.set(instance.id, instance.startedAtMs);
  return true;
}

interface Target {
  readonly pod: Readonly<Pod>;
  readonly runtime: ContainerRuntime;
  readonly container: string;
  /** Newest first. */
  readonly instances: readonly RuntimeContainer[];
}

async function findTarget(path: readonly string[], view: PodLookup): Promise<Target | Response> {
  const [namespace = "", name = "", container = ""] = path;
  if (view.findComponent?.(namespace, name) !== undefined) {
    return textResponse(400, `pod "${name}" shows a process of the host, and has no container to run a command in`);
  }
  const found = view.find(namespace, name);
  if (path.length !== 3 || found === undefined) return textResponse(404, `pod "${name}" not found`);
  const names = allContainers(found.pod.spec).map((each) => each.name);
  if (!names.includes(container)) return textResponse(404, `container "${container}" not found in pod "${name}"`);
  const all = await found.runtime.listContainers(found.pod.metadata?.uid ?? "");
  const instances = all.filter((each) => each.name === container).sort((a, b) => b.attempt - a.attempt);
  return { ...found, container, instances };
}

async function containerLogs(
  url: URL,
  path: readonly string[],
  deps: KubeletServerDeps,
  sessions: Sessions,
): Promise<Response> {
  const options = parseLogOptions(url.searchParams, deps.clock.now());
  if (options === null) return textResponse(400, "invalid log options");
  const previous = isTrue(url.searchParams.get("previous"));
  const uid = url.searchParams.get("deletedUid");
  if (uid !== null) {
    const [namespace = "", pod = "", container = ""] = path;
    const kept = deps.unreadLogs?.find({ namespace, pod, uid, container, previous });
    if (kept !== undefined) return serveLog(kept, options, deps, sessions);
    // The pod may still be waiting for its removal, or its name may belong to another pod by now.
    if (deps.view.find(namespace, pod)?.pod.metadata?.uid !== uid) return textResponse(404, `pod "${pod}" not found`);
  }
  const onFound = (target: Target, instance: RuntimeContainer) => {
    if (!options.follow) claimFirstOutput(target, instance, sessions, deps.clock.now());
    else if (options.rotated) deps.unreadLogs?.noteFollowed(instance.id);
  };
  const component = deps.view.findComponent?.(path[0] ?? "", path[1] ?? "");
  const log = component
    ? componentLog(component, path[2] ?? "", previous, deps.view)
    : await findLog(path, previous, deps.view, onFound);
  return log instanceof Response ? log : serveLog(log, options, deps, sessions);
}

/** Returns a component's current or previous log. Both are in one file, and are told apart by time. */
function componentLog(
  { pod, openLog }: ComponentPod,
  container: string,
  previous: boolean,
  view: PodLookup,
): LogSource | Response {
  const name = pod.metadata?.name;
  if (container !== pod.spec?.containers[0]?.name) {
    return textResponse(404, `container "${container}" not found in pod "${name}"`);
  }
  const { state, lastState, containerID } = pod.status?.containerStatuses?.[0] ?? {};
  const isRunning = () => {
    const now = view.findComponent?.(pod.metadata?.namespace ?? "", name ?? "")?.pod.status?.containerStatuses?.[0];
    return !previous && now?.state?.running !== undefined && now.containerID === containerID;
  };
  const [startedMs, previousMs] = [state?.running, lastState?.terminated].map((each) =>
    parseTime(each?.startedAt ?? "")
  );
  if (!previous) return openLog({ fromMs: startedMs ?? previousMs ?? 0, untilMs: Infinity, isRunning });
  if (lastState?.terminated === undefined) {
    return textResponse(400, `previous terminated container "${container}" in pod "${name}" not found`);
  }
  // Times in a status are whole seconds, so the last second belongs to both logs, and no line of a crash is lost.
  const finishedMs = parseTime(lastState.terminated.finishedAt ?? "") ?? 0;
  return openLog({ fromMs: previousMs ?? 0, untilMs: finishedMs + 1000, isRunning });
}

async function findLog(
  path: readonly string[],
  previous: boolean,
  view: PodLookup,
  onFound: (target: Target, instance: RuntimeContainer) => void,
): Promise<LogSource | Response> {
  const target = await findTarget(path, view);
  if (target instanceof Response) return target;
  const { container, pod } = target;
  const name = pod.metadata?.name;
  let instance = target.instances[0];
  if (previous) {
    instance = instance?.state === "exited" && isWaiting(pod, container) ? instance : target.instances[1];
    if (instance === undefined) {
      return textResponse(400, `previous terminated container "${container}" in pod "${name}" not found`);
    }
  }
  if (instance === undefined && stateOf(pod, container)?.terminated !== undefined) {
    return textResponse(400, `container "${container}" in pod "${name}" is terminated`);
  }
  if (instance === undefined || instance.state === "created") {
    const reason = waitingReason(pod, container);
    return textResponse(400, `container "${container}" in pod "${name}" is waiting to start: ${reason}`);
  }
  onFound(target, instance);
  return containerLog(target.runtime, instance.id);
}

function serveLog(log: LogSource, options: LogOptions, deps: KubeletServerDeps, sessions: Sessions): Response {
  if (sessions.open >= limits.maxSessions) return textResponse(429, "too many open logs and sessions");
  sessions.open++;
  const body = logBody(log, options, {
    timers: deps.timers,
    onEnd: () => void sessions.open--,
  });
  return new Response(body, { headers: { "content-type": "text/plain" } });
}

function stateOf(pod: Readonly<Pod>, container: string) {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  const statuses = [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses];
  return statuses.find((each) => each.name === container)?.state;
}

function isWaiting(pod: Readonly<Pod>, container: string): boolean {
  return stateOf(pod, container)?.waiting !== undefined;
}

function waitingReason(pod: Readonly<Pod>, container: string): string {
  const { reason = "ContainerCreating", message } = stateOf(pod, container)?.waiting ?? {};
  const bad = reason === "ImagePullBackOff" || reason === "ErrImagePull";
  return bad && message === undefined ? "trying and failing to pull image" : reason;
}

async function stream(
  verb: "exec" | "attach",
  request: Request,
  context: RequestContext,
  url: URL,
  path: readonly string[],
  deps: KubeletServerDeps,
  sessions: Sessions,
): Promise<Response> {
  const target = await findTarget(path, deps.view);
  if (target instanceof Response) return target;
  const running = target.instances.find((each) => each.state === "running");
  if (running === undefined) return textResponse(404, `container not found ("${target.container}")`);
  if (sessions.open >= limits.maxSessions) return textResponse(429, "too many open logs and sessions");
  const { searchParams: query } = url;
  // The fallback names are sent by API servers of the previous release.
  const options: StreamOptions = {
    stdin: isTrue(query.get("input") ?? query.get("stdin")),
    stdout: isTrue(query.get("output") ?? query.get("stdout")),
    stderr: isTrue(query.get("error") ?? query.get("stderr")),
    tty: isTrue(query.get("tty")),
  };
  const opened = openSession(request, context, options, deps.timers);
  if ("refusal" in opened) return textResponse(400, opened.refusal);
  sessions.open++;
  const streamDeps = { timers: deps.timers, runtime: target.runtime };
  const served = opened.link.then(async (link) => {
    if (link === null) return;
    if (verb === "exec") await serveExec(link, running.id, query.getAll("command"), options, streamDeps);
    else {
      const fromStart = claimFirstOutput(target, running, sessions, deps.clock.now());
      await serveAttach(link, running.id, { ...options, fromStart }, streamDeps);
    }
  });
  void served.finally(() => sessions.open--);
  return opened.response;
}

async function portForward(
  request: Request,
  context: RequestContext,
  path: readonly string[],
  deps: KubeletServerDeps,
  sessions: Sessions,
): Promise<Response> {
  const [namespace = "", name = ""] = path;
  const found: { pod: Readonly<Pod>; runtime?: ContainerRuntime } | undefined = deps.view.find(namespace, name) ??
    deps.view.findComponent?.(namespace, name);
  if (path.length !== 2 || found === undefined) return textResponse(404, `pod "${name}" not found`);
  const { pod, runtime } = found;
  const ip = pod.status?.podIP ?? "";
  if (runtime?.reachable === false || ip === "") {
    return textResponse(500, `pod ${name} cannot be reached over the network`);
  }
  if (sessions.open >= limits.maxSessions) return textResponse(429, "too many open logs and sessions");
  const uid = pod.metadata?.uid ?? "";
  const dial = async (port: number) => {
    // Allow only a component's declared ports, because it shares its address with the store's gateway and with pods.
    if (runtime === undefined && !pod.spec?.containers[0]?.ports?.some((each) => each.containerPort === port)) {
      throw new Error(`pod ${name} has no port ${port}`);
    }
    return await (runtime?.dialPort?.(uid, port) ?? deps.streams.dial(`tcp:${ip}:${port}`));
  };
  const opened = openPortForward(request, context, { name, uid, ip, dial });
  if ("refusal" in opened) return textResponse(400, opened.refusal);
  sessions.open++;
  void opened.done.finally(() => sessions.open--);
  return opened.response;
}
