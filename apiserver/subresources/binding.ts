import { podTopologyLabels, withTopologyLabels } from "../admission/pod_topology.ts";
import type { ServerConfig } from "../config.ts";
import type { PodTimer } from "../pod_timer.ts";
import { decodeRequest } from "../request_body.ts";
import { joinFieldErrors, notSupported, required } from "../../api/field_errors.ts";
import type { KubeObject } from "../../api/meta.ts";
import { pods } from "../../api/resources.ts";
import { badRequest, conflict, errorWithoutReason, notFound } from "../../api/status.ts";
import { formatTime } from "../../api/time.ts";
import { asRecord, getPath, items, type Json, text } from "../../api/json_value.ts";
import type { Exchange } from "../exchange.ts";
import type { WriteDeps } from "../registry/writing.ts";
import { checkNamespace } from "../registry/create.ts";
import { checkWritePreconditions } from "../registry/preconditions.ts";
import { modifyWithRetry, type WriteIntent } from "../registry/write.ts";
import type { ResourceRequest } from "../request_info.ts";
import { fieldValidation, negotiateResponse, writeContext } from "../resource_handler.ts";
import { respondValue } from "../registry/output.ts";
import type { Features } from "../../api/versions/mod.ts";
import { admitPosted } from "../admission/unstored.ts";

const bindingKind = { group: "", version: "v1", kind: "Binding" };

/** Handles POST to pods/NAME/binding or bindings: sets spec.nodeName and the PodScheduled condition. */
export async function handleBinding(
  registry: WriteDeps & { readonly config: ServerConfig; readonly podTimer: PodTimer },
  exchange: Exchange,
  request: ResourceRequest,
): Promise<Response> {
  const negotiated = negotiateResponse(exchange, { shapes: false });
  const contentType = exchange.request.headers.get("content-type") ?? "";
  const { object: binding, warnings } = decodeRequest<KubeObject>(
    exchange.body,
    contentType,
    "io.k8s.api.core.v1.Binding",
    {
      fieldValidation: fieldValidation(exchange),
    },
  );
  exchange.warnings.push(...warnings);
  const strategy = registry.strategy(pods);
  const context = writeContext(exchange);
  checkNamespace(strategy, binding, request.namespace);
  const { name = "" } = binding.metadata ?? {};
  await admitPosted(registry.admission, request, context, bindingKind, binding, () => {
    if (request.name !== "" && name !== request.name) {
      throw badRequest("name in URL does not match name in Binding object");
    }
    targetOf(binding);
    if (name === "") throw badRequest("Name parameter required.");
  });
  const node = targetOf(binding);
  const { uid, resourceVersion } = binding.metadata ?? {};
  let boundUid = "";
  await modifyWithRetry(registry, context, {
    strategy,
    namespace: request.namespace,
    name,
    next: ({ object }): WriteIntent => {
      if (object === null) throw notFound(pods, name);
      checkWritePreconditions(strategy, context, {
        uid: uid || undefined,
        resourceVersion: resourceVersion || undefined,
      }, object);
      const pod = bindPod(object, binding, node, formatTime(registry.clock.now()), registry.features);
      if (registry.config.admissionPlugins?.disable?.includes(podTopologyLabels.name) !== true) {
        pod.metadata = withTopologyLabels(registry, pod.metadata ?? {}, node);
      }
      boundUid = pod.metadata?.uid ?? "";
      return { kind: "put", object: pod };
    },
  });
  if (!context.dryRun) registry.podTimer.bound(boundUid, exchange);
  return respondValue(
    201,
    { kind: "Status", apiVersion: "v1", metadata: {}, status: "Success", code: 201 },
    negotiated,
  );
}

/** Returns the target node's name. @throws ApiError 500 for an invalid target, as upstream does */
function targetOf(binding: KubeObject): string {
  const kind = text(getPath(binding, "target", "kind"));
  const name = text(getPath(binding, "target", "name"));
  const problems = [
    ...(kind === "" || kind === "Node" ? [] : [notSupported("target.kind", kind, ["Node", "<empty>"])]),
    ...(name === "" ? [required("target.name")] : []),
  ];
  if (problems.length > 0) throw errorWithoutReason(joinFieldErrors(problems));
  return name;
}

export function bindPod(
  pod: KubeObject,
  binding: KubeObject,
  node: string,
  now: string,
  features: Features,
): KubeObject {
  const meta = pod.metadata ?? {};
  const name = meta.name ?? "";
  const spec = asRecord(getPath(pod, "spec"));
  if (meta.deletionTimestamp !== undefined) {
    throw conflict(bindings, name, `pod ${name} is being deleted, cannot be assigned to a host`);
  }
  const currentNode = text(spec["nodeName"]);
  if (currentNode !== "") throw conflict(bindings, name, `pod ${name} is already assigned to node "${currentNode}"`);
  if (items(spec["schedulingGates"]).length > 0) {
    throw conflict(bindings, name, `pod ${name} has non-empty .spec.schedulingGates`);
  }
  const status = { ...asRecord(getPath(pod, "status")) };
  if (features.has("ClearingNominatedNodeNameAfterBinding")) delete status["nominatedNodeName"];
  // Build a shallow copy, leaving the current object unmodified.
  return {
    ...pod,
    metadata: withMetadataOf(binding, pod, features),
    spec: { ...spec, nodeName: node },
    status: { ...status, conditions: withScheduledCondition(items(status["conditions"]).map(asRecord), now) },
  } as KubeObject;
}

const bindings = { group: "", resource: "pods/binding" };

function withMetadataOf(binding: KubeObject, pod: KubeObject, features: Features): KubeObject["metadata"] {
  const meta = { ...pod.metadata };
  for (const field of ["annotations", "labels"] as const) {
    if (field === "labels" && !features.has("PodTopologyLabelsAdmission")) continue;
    const more = binding.metadata?.[field];
    if (more !== undefined) meta[field] = { ...meta[field], ...more };
  }
  return meta;
}

function withScheduledCondition(conditions: readonly Json[], now: string): Json[] {
  const others = conditions.filter((it) => it["type"] !== "PodScheduled");
  const before = conditions.find((it) => it["type"] === "PodScheduled");
  const since = before?.["status"] === "True" ? before["lastTransitionTime"] : now;
  return [...others, { type: "PodScheduled", status: "True", lastProbeTime: null, lastTransitionTime: since }];
}
