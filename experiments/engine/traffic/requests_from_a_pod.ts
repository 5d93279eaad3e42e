/** Traffic to a Service or an Ingress with `from`, which a pod of a built-in image sends by name. */
import { utf8 } from "../../../base/bytes.ts";
import { notReadyError, parseObjectOrEmpty } from "../../../cluster/system/portable.ts";
import type { RequestPlan } from "../../../kubelet/images/requests.ts";
import { failureOf } from "../client_pods/client_outcome.ts";
import { type ClientPodContext, RunningClient } from "../client_pods/client_pod.ts";
import type { ApplicationTraffic } from "../experiment_file/types.ts";
import * as limits from "../limits.ts";
import type { KeptLog } from "../observers/run_logs.ts";
import { describeFailure, headersOf, methodOf } from "../subjects/http_messages.ts";
import { RequestLog } from "./request_log.ts";
import type { ServiceModel } from "./service_model.ts";
import { hidesLostPods, routeOf, servicesBehind } from "./service_requests.ts";
import type { TrafficSource } from "./traffic_source.ts";

const exitMarginMs = 5_000;

/** @param output gets what the sender prints besides its results @throws CliError or ApiError if it cannot start */
export async function startInsideTraffic(
  traffic: ApplicationTraffic,
  context: ClientPodContext,
  { model, output }: { readonly model: ServiceModel; readonly output: KeptLog },
): Promise<TrafficSource> {
  const { clock } = context.subject.platform;
  const pod = {
    image: "sauropod.dev/requests:1",
    command: [],
    files: [{ path: "", name: "requests.json", bytes: utf8(JSON.stringify(planOf(traffic, context, model))) }],
    env: {},
    labels: {},
    graceMs: traffic.timeoutMs * (1 + (traffic.retries ?? 0)) + exitMarginMs,
  };
  const log = new RequestLog();
  const client = await RunningClient.start({ ...traffic, from: traffic.from, pod }, context, (line) => {
    const { dueMs, latencyMs, pod, error } = parseObjectOrEmpty(line.text);
    if (typeof dueMs !== "number" || typeof latencyMs !== "number") return output.add(line);
    const why = error === "" ? "" : describeFailure(error);
    log.add({ dueMs: dueMs - clock.now() + clock.monotonic(), latencyMs, pod: String(pod), error: why });
  });
  const source = log.asSource(traffic.name, {
    // A fault may hold the results back, so the sender is only ended when that is healed.
    stop: async () => {},
    async finish() {
      const end = await client.terminate().finally(() => client.remove());
      const failure = failureOf(end, { pod }, { hasOperations: false, hasReadBack: false, tail: output.tailText() });
      return {
        requests: log.rows,
        isInside: true,
        senderNode: client.node,
        hidesLostPods: hidesLostPods(traffic, context),
        notes: [`${traffic.name} was sent from a pod on ${client.node}.`],
        ...failure !== undefined && { problem: `its sender on ${client.node} failed: ${failure}` },
      };
    },
  });
  const { troubleSince } = source;
  const isHeard = () => context.stepTimes.beganAtMs === Infinity || !client.isOutOfSight;
  return Object.assign(source, { troubleSince: (atMs: number) => isHeard() ? troubleSince(atMs) : null });
}

function planOf(traffic: ApplicationTraffic, { view, subject }: ClientPodContext, model: ServiceModel): RequestPlan {
  const route = routeOf(traffic, view, model);
  if (typeof route === "string") throw notReadyError(route);
  const { frontend, path } = route;
  if (frontend.backends.some(({ ip }) => subject.isSimulated(ip))) {
    throw notReadyError(`${traffic.name} has simulated pods, which from cannot send requests to`);
  }
  const { controller } = servicesBehind(traffic, view);
  if (traffic.kind === "ingress" && controller === undefined) {
    throw notReadyError("the Ingress has no address; addons: [ingress] gives it one");
  }
  const name = controller === undefined ? traffic.target : `${controller.name}.${controller.namespace}`;
  const servicePort = frontend.clusterIP === null ? frontend.backends[0]?.port ?? frontend.port : frontend.port;
  return {
    name,
    port: controller === undefined ? servicePort : traffic.protocol === "https" ? 443 : 80,
    protocol: traffic.protocol,
    method: methodOf(traffic),
    path,
    headers: headersOf(traffic, route.host || name),
    body: traffic.body,
    ca: traffic.ca?.pem,
    rate: traffic.rate,
    timeoutMs: traffic.timeoutMs,
    retries: traffic.retries ?? 0,
    keptConnections: traffic.keepAlive ? limits.keptConnections : 0,
    maxInFlight: limits.maxInFlight,
  };
}
