import type { Decoded } from "../../api/codec/mod.ts";
import type { PodDisruptionBudget } from "../../api/gen/types.ts";
import { matchesLabelSelector } from "../../api/labels.ts";
import type { KubeObject } from "../../api/meta.ts";
import { podDisruptionBudgets, pods } from "../../api/resources.ts";
import { ApiError, badRequest, errorWithoutReason, failure, forbidden, notFound, timeout } from "../../api/status.ts";
import { formatTime } from "../../api/time.ts";
import { asRecord, asStrings, getPath, items, numberOrZero, text } from "../../api/json_value.ts";
import { evictionType } from "../discovery/resources.ts";
import type { Exchange } from "../exchange.ts";
import { limits } from "../limits.ts";
import type { ReadDeps, WriteContext } from "../registry/context.ts";
import { checkNamespace } from "../registry/create.ts";
import { checkPreconditions, removeAdmitted } from "../registry/delete.ts";
import { validatedDeleteOptions } from "../registry/delete_options.ts";
import type { DeleteOptions } from "../registry/deletion.ts";
import { list } from "../registry/list.ts";
import { parseListOptions } from "../registry/list_options.ts";
import { respondValue } from "../registry/output.ts";
import { selectionOf } from "../registry/selection.ts";
import { keyOf, modifyWithRetry, readCurrent } from "../registry/write.ts";
import type { WriteDeps } from "../registry/writing.ts";
import { decodeRequest } from "../request_body.ts";
import type { ResourceRequest } from "../request_info.ts";
import { fieldValidation, negotiateResponse, writeContext } from "../resource_handler.ts";
import { parseCachedJson } from "../table/table.ts";
import { parseCached } from "../watchcache/cached.ts";
import { admitPosted } from "../admission/unstored.ts";

/**
 * POST pods/NAME/eviction: deletes the pod if its disruption budget allows, and counts it against the budget.
 * @see kubernetes pkg/registry/core/pod/storage/eviction.go
 */
export async function handleEviction(
  registry: WriteDeps & ReadDeps,
  exchange: Exchange,
  request: ResourceRequest,
): Promise<Response> {
  const negotiated = negotiateResponse(exchange, { shapes: false });
  const { object: eviction, warnings } = readEviction(exchange);
  exchange.warnings.push(...warnings);
  const { namespace, name } = request;
  checkNamespace(registry.strategy(pods), eviction, namespace);
  const kind = { group: "policy", version: "v1", kind: "Eviction" };
  await admitPosted(registry.admission, request, writeContext(exchange), kind, eviction, () => {
    if (eviction.metadata?.name !== name) throw badRequest("name in URL does not match name in Eviction object");
  });
  const inQuery = request.query.getAll("dryRun");
  const inBody = asStrings(getPath(eviction, "deleteOptions", "dryRun"));
  if (inQuery.length > 0 && inBody.length > 0 && inQuery.join() !== inBody.join()) {
    throw errorWithoutReason(
      `Non-matching dry-run options in request and content: [${inQuery.join(" ")}] and [${inBody.join(" ")}]`,
    );
  }
  const options = validatedDeleteOptions(getPath(eviction, "deleteOptions"), inQuery);
  const context = { ...writeContext(exchange), dryRun: options.dryRun };
  await evict(registry, context, { namespace, name }, options);
  const success = { kind: "Status", apiVersion: "v1", metadata: {}, status: "Success", code: 201 };
  return respondValue(201, success, negotiated);
}

/** Decodes a policy/v1 or policy/v1beta1 Eviction. The fields are identical, and old clients send the latter. */
function readEviction(exchange: Exchange): Decoded<KubeObject> {
  const contentType = exchange.request.headers.get("content-type") ?? "";
  const read = (version: string) =>
    decodeRequest<KubeObject>(exchange.body, contentType, evictionType, {
      fieldValidation: fieldValidation(exchange),
      expect: { group: "policy", version, kind: "Eviction" },
    });
  try {
    return read("v1");
  } catch (error) {
    try {
      return read("v1beta1");
    } catch {
      throw error;
    }
  }
}

interface Target {
  readonly namespace: string;
  readonly name: string;
}

async function evict(
  registry: WriteDeps & ReadDeps,
  context: WriteContext,
  target: Target,
  options: DeleteOptions,
): Promise<void> {
  const strategy = registry.strategy(pods);
  const attempts = options.resourceVersion === undefined ? limits.evictionAttempts : 1;
  const deletePod = async (resourceVersion: string | undefined) => {
    const wanted = { ...options, resourceVersion: options.resourceVersion ?? resourceVersion };
    const markedPod = await markDisruptionTarget(registry, context, target, wanted);
    // Adding the condition changed the resourceVersion, so use the new one as the precondition.
    const version = wanted.resourceVersion === undefined ? undefined : markedPod.metadata?.resourceVersion;
    await removeAdmitted(registry, context, strategy, target.namespace, target.name, {
      ...wanted,
      resourceVersion: version,
    });
  };
  for (let attempt = 1;; attempt++) {
    const { object: pod } = await readCurrent(registry, keyOf(strategy, target.namespace, target.name));
    if (pod === null) throw notFound(pods, target.name);
    const version = pod.metadata?.resourceVersion;
    const budget = isExemptFromBudgets(pod) ? null : await budgetOf(registry, pod);
    // When bypassing the budget, delete only the observed version, in case the pod becomes ready meanwhile.
    const isGuarded = isExemptFromBudgets(pod) ? !isTerminal(pod) : budget !== null && needsNoBudget(pod, budget);
    if (budget !== null && !isGuarded) await consumeBudget(registry, context, budget, target.name);
    try {
      await deletePod(isGuarded ? version : undefined);
      return;
    } catch (error) {
      if (!isConflict(error) || options.resourceVersion !== undefined || !isGuarded) throw error;
      if (budget !== null) throw budgetPendingError(nameOf(budget));
      if (attempt >= attempts) throw error;
    }
  }
}

/** Adds the DisruptionTarget condition, which lets Jobs avoid counting the eviction as a failure. */
async function markDisruptionTarget(
  registry: WriteDeps,
  context: WriteContext,
  { namespace, name }: Target,
  options: DeleteOptions,
): Promise<KubeObject> {
  const strategy = registry.strategy(pods);
  const writeResult = await modifyWithRetry(registry, context, {
    strategy,
    namespace,
    name,
    next: ({ object }) => {
      if (object === null) throw notFound(pods, name);
      checkPreconditions(strategy, object, options);
      const status = asRecord(getPath(object, "status"));
      const before = items(status["conditions"]).map(asRecord);
      const existing = before.find((it) => it["type"] === desired.type);
      if (existing?.["status"] === "True" && existing["reason"] === desired.reason) return { kind: "keep" };
      const lastTransitionTime = formatTime(registry.clock.now());
      const conditions = [...before.filter((it) => it !== existing), {
        ...desired,
        lastTransitionTime,
      }];
      return { kind: "put", object: { ...object, status: { ...status, conditions } } as KubeObject };
    },
  });
  return parseCachedJson(writeResult);
}

const desired = {
  type: "DisruptionTarget",
  status: "True",
  reason: "EvictionByEvictionAPI",
  message: "Eviction API: evicting",
};

function isConflict(error: unknown): boolean {
  return error instanceof ApiError && error.reason === "Conflict";
}

/** Returns whether disruption budgets ignore the pod because it is pending, finished or terminating. */
function isExemptFromBudgets(pod: KubeObject): boolean {
  return isTerminal(pod) || getPath(pod, "status", "phase") === "Pending";
}

function isTerminal(pod: KubeObject): boolean {
  const phase = getPath(pod, "status", "phase");
  return phase === "Succeeded" || phase === "Failed" || pod.metadata?.deletionTimestamp !== undefined;
}

/** Returns the PodDisruptionBudget that selects the pod, or null. @throws ApiError 500 if several do */
async function budgetOf(registry: WriteDeps & ReadDeps, pod: KubeObject): Promise<PodDisruptionBudget | null> {
  const { cache } = registry.strategy(podDisruptionBudgets);
  const emptyQuery = new URLSearchParams();
  const all = selectionOf(cache.resource, emptyQuery);
  const page = await list(registry, cache, pod.metadata?.namespace ?? "", all, parseListOptions(emptyQuery, false));
  const [budget, ...more] = page.objects.map((cached) => parseCached(cached) as PodDisruptionBudget)
    .filter((it) => matchesLabelSelector(it.spec?.selector, pod.metadata?.labels));
  if (more.length === 0) return budget ?? null;
  throw new ApiError({
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message: "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.",
    code: 500,
  });
}

/** Returns whether an unready pod may be evicted without consuming the budget. */
function needsNoBudget(pod: KubeObject, budget: PodDisruptionBudget): boolean {
  const isReady = items(getPath(pod, "status", "conditions")).map(asRecord)
    .some((it) => it["type"] === "Ready" && it["status"] === "True");
  if (isReady) return false;
  if (budget.spec?.unhealthyPodEvictionPolicy === "AlwaysAllow") return true;
  const { currentHealthy = 0, desiredHealthy = 0 } = budget.status ?? {};
  return currentHealthy >= desiredHealthy && desiredHealthy > 0;
}

/** Decrements `disruptionsAllowed` and records the pod in `disruptedPods` for the disruption controller. */
async function consumeBudget(
  registry: WriteDeps & ReadDeps,
  context: WriteContext,
  budget: PodDisruptionBudget,
  pod: string,
) {
  const name = nameOf(budget);
  try {
    await modifyWithRetry(registry, context, {
      strategy: registry.strategy(podDisruptionBudgets),
      namespace: budget.metadata?.namespace ?? "",
      name,
      attempts: limits.evictionAttempts,
      next: ({ object }) => {
        if (object === null) throw notFound(podDisruptionBudgets, name);
        return {
          kind: "put",
          object: decrementBudget(object as PodDisruptionBudget, pod, formatTime(registry.clock.now())),
        };
      },
    });
  } catch (error) {
    if (!isConflict(error)) throw error;
    throw timeout(`couldn't update PodDisruptionBudget ${JSON.stringify(name)} due to conflicts`, 10);
  }
}

const budgetResource = { group: "policy", resource: "poddisruptionbudget" };

function decrementBudget(budget: PodDisruptionBudget, pod: string, now: string): KubeObject {
  const name = nameOf(budget);
  const status = asRecord(budget.status);
  if (numberOrZero(status["observedGeneration"]) < (budget.metadata?.generation ?? 0)) throw budgetPendingError(name);
  const allowed = numberOrZero(status["disruptionsAllowed"]);
  if (allowed < 0) throw forbidden(budgetResource, name, "pdb disruptions allowed is negative");
  const disrupted = asRecord(status["disruptedPods"]);
  if (Object.keys(disrupted).length > limits.disruptedPods) {
    const why = "DisruptedPods map too big - too many evictions not confirmed by PDB controller";
    throw forbidden(budgetResource, name, why);
  }
  if (allowed === 0) throw budgetViolationError(name, budget);
  const changed = {
    ...status,
    disruptionsAllowed: allowed - 1,
    disruptedPods: { ...disrupted, [pod]: now },
    ...(allowed === 1 ? { conditions: withoutAllowance(budget, now) } : {}),
  };
  return { ...budget, status: changed } as KubeObject;
}

function withoutAllowance(budget: PodDisruptionBudget, now: string): unknown[] {
  const conditions = items(budget.status?.conditions).map(asRecord);
  const before = conditions.find((it) => it["type"] === "DisruptionAllowed");
  const condition = {
    type: "DisruptionAllowed",
    status: "False",
    observedGeneration: numberOrZero(asRecord(budget.status)["observedGeneration"]),
    lastTransitionTime: before?.["status"] === "False" ? before["lastTransitionTime"] : now,
    reason: "InsufficientPods",
    message: "",
  };
  return [...conditions.filter((it) => it !== before), condition];
}

function nameOf(budget: PodDisruptionBudget): string {
  return budget.metadata?.name ?? "";
}

/** Builds the 429 for a budget whose controller has not yet processed its latest change. */
function budgetPendingError(name: string): ApiError {
  return evictionDeniedError(`The disruption budget ${name} is still being processed by the server.`, 10);
}

function budgetViolationError(name: string, budget: PodDisruptionBudget): ApiError {
  const failed = items(budget.status?.conditions).map(asRecord).find((it) =>
    it["type"] === "DisruptionAllowed" && it["status"] === "False" && it["reason"] === "SyncFailed" &&
    text(it["message"]) !== ""
  );
  if (failed !== undefined) {
    const why = `does not allow evicting pods currently because it failed sync: ${text(failed["message"])}`;
    return evictionDeniedError(`The disruption budget ${name} ${why}`, 0);
  }
  const { desiredHealthy = 0, currentHealthy = 0 } = budget.status ?? {};
  return evictionDeniedError(
    `The disruption budget ${name} needs ${desiredHealthy} healthy pods and has ${currentHealthy} currently`,
    0,
  );
}

function evictionDeniedError(message: string, retryAfterSeconds: number): ApiError {
  return new ApiError(failure("TooManyRequests", "Cannot evict pod as it would violate the pod's disruption budget.", {
    causes: [{ reason: "DisruptionBudget", message }],
    ...(retryAfterSeconds > 0 ? { retryAfterSeconds } : {}),
  }));
}
