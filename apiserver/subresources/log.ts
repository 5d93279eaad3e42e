import { type FieldError, forbidden, invalid as invalidField } from "../../api/field_errors.ts";
import { quote } from "../../api/go_text.ts";
import { parseTimeExact } from "../../api/time.ts";
import { ApiError, badRequest, internalServerError, invalid } from "../../api/status.ts";
import { onStreamEnd } from "../../platform/async/mod.ts";
import type { ServerDeps } from "../config.ts";
import type { ObjectDeps } from "../registry/context.ts";
import type { LongRunningDeps } from "../long_running.ts";
import { reserveLongRunningSlot } from "../long_running.ts";
import { integerParameter, parseBooleanParameter } from "../query.ts";
import type { ResourceRequest } from "../request_info.ts";
import {
  type ContainerLocation,
  findContainer,
  findKubelet,
  kubeletClient,
  kubeletDeadline,
  kubeletFailure,
} from "./kubelet.ts";

export async function handleLog(
  registry: ObjectDeps & LongRunningDeps,
  deps: ServerDeps,
  request: ResourceRequest,
): Promise<Response> {
  const query = logQuery(request);
  const location = await locate(registry, request);
  // An unscheduled pod has no log, which is not an error.
  if (location.kubelet === null) return new Response(null, { status: 204 });
  const path = ["containerLogs", request.namespace, request.name, location.container].map(encodeURIComponent).join("/");
  const slot = reserveLongRunningSlot(registry);
  using deadline = kubeletDeadline(registry.timers);
  try {
    const kubeletResponse = await kubeletClient(deps).fetch(`https://${location.kubelet.address}/${path}?${query}`, {
      redirect: "error",
      signal: deadline.signal,
    });
    if (!kubeletResponse.ok) throw await kubeletFailure(kubeletResponse);
    const body = kubeletResponse.body === null ? null : onStreamEnd(kubeletResponse.body, slot.release);
    if (body === null) slot.release();
    return new Response(body, { headers: { "content-type": "text/plain" } });
  } catch (error) {
    slot.release();
    throw error instanceof ApiError ? error : internalServerError(error);
  }
}

/**
 * With `deletedUid` and `node`, the log collector asks for a log that a kubelet has kept of a deleted pod. The request is
 * authorized by the pod's namespace and name as any other, and the kubelet checks that the UID belongs to them.
 */
async function locate(
  registry: ObjectDeps,
  { namespace, name, query }: ResourceRequest,
): Promise<Omit<ContainerLocation, "pod">> {
  const container = query.get("container") ?? "";
  if (!query.get("deletedUid")) return await findContainer(registry, namespace, name, container);
  if (!/^[a-z0-9-]+$/.test(container)) throw badRequest(`container ${container} is not valid for pod ${name}`);
  return { container, kubelet: await findKubelet(registry, query.get("node") ?? "") };
}

/** `rotated` is Sauropod's own, for the log collector. */
const flags = ["follow", "previous", "timestamps", "rotated"] as const;
const numbers = ["sinceSeconds", "tailLines", "limitBytes"] as const;

/** Validates the PodLogOptions and converts them to the kubelet's query parameters. */
function logQuery({ query: given, name: pod }: ResourceRequest): URLSearchParams {
  const query = new URLSearchParams();
  const problems: FieldError[] = [];
  for (const name of flags) if (parseBooleanParameter(given.get(name))) query.set(name, "true");
  for (const name of numbers) {
    const value = given.get(name) === "" ? undefined : integerParameter(given, name);
    if (value === undefined) continue;
    const minimum = name === "tailLines" ? 0 : 1;
    const detail = `must be greater than ${minimum === 0 ? "or equal to 0" : "0"}`;
    if (value < minimum) problems.push(invalidField(name, value, detail));
    query.set(name, String(Math.min(value, Number.MAX_SAFE_INTEGER)));
  }
  const since = given.get("sinceTime") ?? "";
  if (since !== "") {
    if (parseTimeExact(since) === undefined) {
      const layout = "2006-01-02T15:04:05Z07:00";
      throw badRequest(`parsing time ${quote(since)} as "${layout}": cannot parse ${quote(since)} as "2006"`);
    }
    const detail = "at most one of `sinceTime` or `sinceSeconds` may be specified";
    if (query.has("sinceSeconds")) problems.push(forbidden("[]", detail));
    query.set("sinceTime", since);
  }
  if (problems.length > 0) throw invalid({ group: "", kind: "PodLogOptions" }, pod, problems);
  const deletedUid = given.get("deletedUid");
  if (deletedUid) query.set("deletedUid", deletedUid);
  const stream = given.get("stream");
  if (stream !== null && stream !== "" && stream !== "All") query.set("stream", stream);
  return query;
}
