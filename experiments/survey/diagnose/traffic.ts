/** Explains requests that failed although the Service had a pod that served, and containers that were cut short. */
import type { Container } from "../../../api/gen/types.ts";
import { allContainers } from "../../../api/pods.ts";
import { simulatedStopMs, unlessInvalid } from "../../../kubelet/portable.ts";
import * as limits from "../../engine/limits.ts";
import { requestErrors, type RequestRow } from "../../engine/recording/rows.ts";
import { isMetricsPort, type SurveyedService, type Workload } from "../application.ts";
import { losesControlPlane } from "../losses.ts";
import * as remedies from "../remedies.ts";
import { type Diagnosis, type Weakness, weaknessOf } from "../weakness.ts";
import type { Evidence } from "./evidence.ts";

/** Endpoints have followed a node's change by then. */
const reactionMs = 5_000;
/** A preStop hook of this length outlasts the proxies, and that of a headless Service's pod outlasts DNS caches. */
const hookSeconds = { proxied: 5, headless: 10 };

export function diagnoseTraffic(evidence: Evidence): Weakness[] {
  const { subject, loss, run, workload, own } = evidence;
  // Without a control plane no endpoint changes, whatever the manifests say.
  if (losesControlPlane(loss, subject)) return [];
  const ofServices = own.flatMap((service) => {
    const failed = run.traffic.find(({ name }) => name === service.name)?.requests.filter(({ error }) => error) ?? [];
    const context = { workload, traffic: service.name };
    return [
      ...refusals(evidence, service, failed).map((each) => weaknessOf(each, workload, context)),
      ...[...publishedUnready(evidence, service, failed), ...droppedByNode(evidence, service, failed)]
        .map((each) => weaknessOf(each, service, context)),
    ];
  });
  return [...ofServices, ...shortGrace(evidence).map((each) => weaknessOf(each, workload, { workload }))];
}

/** Explains requests that reached a pod of the workload before it served, or after it had stopped. */
function refusals(
  { loss, run, workload, lowest }: Evidence,
  service: SurveyedService,
  failed: readonly RequestRow[],
): Diagnosis[] {
  // A pod's name begins with that of its workload, and `web-canary-1` does not belong to `web`.
  const prefixes = service.workloads.map(({ object }) => `${object.metadata?.name}-`).toSorted((a, b) =>
    b.length - a.length
  );
  const isOwn = (pod: string) =>
    prefixes.find((prefix) => pod.startsWith(prefix)) === `${workload.object.metadata?.name}-`;
  const errors = new Set(failed.filter(({ pod }) => isOwn(pod)).map(({ error }) => error));
  const hasHook = remedies.servingContainer(workload, service.port)?.lifecycle?.preStop !== undefined;
  const wasTerminated = run.timeline.some(({ event }) => event === "terminating" || event === "evicted");
  // While a workload has no ready pod, its requests fail with or without a probe or a hook.
  if (lowest === 0) return [];
  const found: Diagnosis[] = [];
  // Such requests have other causes if there is a probe: the Service publishes unready pods, or the run saw the
  // container's start late because a control plane was lost.
  if (errors.has(requestErrors.starting) && !hasProbe(workload)) {
    const isScraped = isMetricsPort(service.port);
    found.push({
      cause: "no readiness probe",
      severity: isScraped ? "warning" : "error",
      explanation: `A new pod gets ${
        isScraped ? "scraped" : "requests"
      } through ${service.name} before its container serves.`,
      remedy: remedies.addProbe(workload, service),
    });
  }
  // The last pod keeps its endpoint until it has stopped, which no hook can change.
  const wasLast = failed.some(({ error }) => error === requestErrors.noEndpoints);
  // Endpoints do not change until a lost control plane has a successor, which takes longer than any usual hook.
  const wasUnattended = loss.kind === "control-plane" || loss.kind === "zone";
  // With a Local policy, each node's last pod is such a pod.
  const { internalTrafficPolicy, externalTrafficPolicy } = service.object.spec ?? {};
  const isLocal = internalTrafficPolicy === "Local" || externalTrafficPolicy === "Local";
  const isExcused = hasHook && (wasLast || wasUnattended || isLocal || service.publishesUnready);
  // A scraper that misses one sample has lost nothing that a hook is worth.
  const matters = !isMetricsPort(service.port) && cutContainerOf(workload) === undefined;
  if (errors.has(requestErrors.stopped) && wasTerminated && !isExcused && matters) {
    found.push({
      cause: "no preStop",
      severity: "warning",
      explanation: service.isHeadless
        ? "If it exits at SIGTERM, a pod stops while clients still have its address in their DNS caches."
        : "If it exits at SIGTERM, a pod stops before the proxies have removed its endpoint.",
      remedy: remedies.addPreStop(
        workload,
        service.port,
        service.isHeadless ? hookSeconds.headless : hookSeconds.proxied,
      ),
    });
  }
  return found;
}

function hasProbe({ template }: Workload): boolean {
  return template.spec?.containers.some(({ readinessProbe, startupProbe }) => readinessProbe ?? startupProbe) ?? false;
}

/** Explains requests that a Service sent to a pod which was starting, or whose node was known to be lost. */
function publishedUnready(
  { run, workload }: Evidence,
  service: SurveyedService,
  failed: readonly RequestRow[],
): Diagnosis[] {
  const knownLostAtMs = run.timeline.findLast(({ event }) => event === "NotReady")?.atMs ?? Infinity;
  const reachedUnready = ({ error, pod, dueMs }: RequestRow) =>
    error === requestErrors.starting ? hasProbe(workload) : pod !== "" && dueMs > knownLostAtMs + reactionMs;
  if (!service.publishesUnready || !failed.some(reachedUnready)) return [];
  return [{
    cause: "unready pods published",
    severity: isMetricsPort(service.port) ? "warning" : "error",
    explanation: "With publishNotReadyAddresses, a pod gets its share of the requests while it starts, and for as " +
      "long as it exists on a lost node.",
    remedy: remedies.changeService(service, "Remove that field, or give clients a Service without it.", {
      publishNotReadyAddresses: false,
    }),
  }];
}

/** Explains requests that arrived on a node without a pod, which a Local traffic policy does not pass on. */
function droppedByNode(
  { loss, workload, lowest }: Evidence,
  service: SurveyedService,
  failed: readonly RequestRow[],
): Diagnosis[] {
  const isPlanned = loss.kind === "rollout" || loss.kind === "drain" && !loss.isInRollout;
  if (!isPlanned || lowest === 0 || !failed.some(({ error }) => error === requestErrors.noLocalEndpoints)) return [];
  const common = { cause: "local traffic policy", severity: "warning" } as const;
  if (service.object.spec?.internalTrafficPolicy === "Local") {
    return [{
      ...common,
      explanation:
        "With internalTrafficPolicy Local, the clients on a node have no endpoint while its pod is replaced.",
      remedy: remedies.preferSameNode(service),
    }];
  }
  const seconds = limits.healthCheckLagMs / 1_000;
  return [{
    ...common,
    explanation: "With externalTrafficPolicy Local, a load balancer sends requests to a node whose last pod has " +
      `stopped, until its health check notices. That is taken to need ${seconds} s.`,
    remedy: remedies.addPreStop(workload, service.port, seconds + hookSeconds.proxied),
  }];
}

function stopMsOf({ template }: Workload, { name }: Container): number {
  const annotations = { "sauropod.dev/stop-time": "0s", ...template.metadata?.annotations };
  return unlessInvalid(() => simulatedStopMs({ ...template, metadata: { annotations } }, name), 0);
}

/** Returns a container whose preStop hook and shutdown do not end within the grace period. */
function cutContainerOf(workload: Workload): Container | undefined {
  const { terminationGracePeriodSeconds: grace = 30 } = workload.template.spec ?? {};
  // The kubelet gives a container two more seconds after SIGTERM, so a hook may use up the period exactly.
  return allContainers(workload.template.spec).find((each) => stopMsOf(workload, each) > Math.max(1, grace) * 1_000);
}

function shortGrace({ loss, run, workload }: Evidence): Diagnosis[] {
  const container = cutContainerOf(workload);
  if (container === undefined || loss.kind !== "rollout" && loss.kind !== "drain") return [];
  const prefix = `${workload.name.replace(/^[^/]*/, "pod")}-`;
  if (!run.timeline.some(({ event, object }) => event === "deleted" && object.startsWith(prefix))) return [];
  const seconds = Math.ceil(stopMsOf(workload, container) / 1_000);
  return [{
    cause: "grace period too short",
    severity: "error",
    explanation:
      `Its container ${container.name} needs ${seconds} s for its preStop hook and shutdown, and is killed ` +
      `after terminationGracePeriodSeconds ${workload.template.spec?.terminationGracePeriodSeconds ?? 30}.`,
    remedy: remedies.lengthenGrace(workload, seconds + 30),
  }];
}
