/** Reads the conditions of objects of any kind, and carries out the step `wait` with `condition`. */
import type { CustomResourceDefinition } from "../../../api/gen/types.ts";
import { asRecord, getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { customResourceDefinitions, defineResource, type ResourceInfo, resources } from "../../../api/resources.ts";
import { findAll } from "../../../apiserver/crd/json_path.ts";
import { ApiError, type RestClient, TransportError } from "../../../client/mod.ts";
import { notReadyError } from "../../../cluster/system/portable.ts";
import { poll } from "../../../platform/async/mod.ts";
import { timerText } from "../analysis/causes.ts";
import type { AwaitedCondition, Step } from "../experiment_file/types.ts";
import type { WaitCondition } from "../experiment_file/wait_condition.ts";
import type { Subject } from "../subjects/subject.ts";

const pollMs = 500;

/** @throws CliError at the timeout, with what was last seen */
export async function awaitCondition(
  { object: { name, namespace }, timeoutMs }: Step & { kind: "wait" },
  condition: AwaitedCondition,
  { subject: { client, platform }, signal }: { readonly subject: Subject; readonly signal: AbortSignal },
): Promise<void> {
  let info = resources.find((each) => isNamedBy(each, condition.kind));
  async function look(): Promise<string | null> {
    info ??= (await customKindsOf(client)).find((each) => isNamedBy(each.info, condition.kind))?.info;
    if (info === undefined) return `the cluster has no kind ${condition.kind}`;
    return whyUnmet(await client.get(info, name, info.namespaced ? namespace : undefined), condition);
  }
  let why: string | null = null;
  const isMet = await poll(platform, { timeoutMs, intervalMs: pollMs, signal }, async () => {
    // The object or its CRD may not exist yet, and a fault may keep the API from answering for a while.
    why = await look().catch(messageOfApiFailure);
    return why === null;
  });
  if (!isMet) throw notReadyError(`the condition does not hold after ${timerText(timeoutMs)}: ${why}`);
}

/** @throws the error, unless a request to the API has caused it */
export function messageOfApiFailure(error: unknown): string {
  if (error instanceof ApiError || error instanceof TransportError) return error.message;
  throw error;
}

/** Returns the resource of each CRD, with the schema of the version in which it is read. */
export async function customKindsOf(client: RestClient): Promise<{ info: ResourceInfo; schema: unknown }[]> {
  const { items } = await client.list<CustomResourceDefinition>(customResourceDefinitions);
  return items.flatMap(({ spec: { group, names, scope, versions } }) => {
    // The stored version needs no conversion webhook.
    const version = versions.find(({ served, storage }) => served && storage) ?? versions.find(({ served }) => served);
    if (version === undefined) return [];
    const options = { namespaced: scope === "Namespaced", shortNames: names.shortNames ?? [] };
    const info = defineResource(group, version.name, names.kind, names.plural, options);
    return [{ info: { ...info, singular: names.singular ?? info.singular }, schema: version.schema?.openAPIV3Schema }];
  });
}

function isNamedBy({ group, resource, singular, kind, shortNames }: ResourceInfo, word: string): boolean {
  return [resource, singular, kind, ...shortNames].some((name) =>
    isSame(name, word) || isSame(`${name}.${group}`, word)
  );
}

function isSame(value: unknown, word: string): boolean {
  return String(value).toLowerCase() === word.toLowerCase();
}

export function conditionOf(object: KubeObject, type: string): unknown {
  const conditions = getPath(object, "status", "conditions");
  return Array.isArray(conditions) ? conditions.find((each) => isSame(getPath(each, "type"), type)) : undefined;
}

/** Returns null if the object has the condition, and that does not describe an earlier generation. */
export function whyUnmet(object: KubeObject, wanted: Omit<AwaitedCondition, "kind">): string | null {
  const found = conditionOf(object, wanted.type);
  if (found === undefined) return `it has no condition ${wanted.type}`;
  const { status, reason, message = reason, observedGeneration } = asRecord(found);
  if (!isSame(status, wanted.status)) return `${wanted.type} is ${status}${message ? `: ${message}` : ""}`;
  const observed = observedGeneration ?? getPath(object, "status", "observedGeneration");
  const isOutdated = typeof observed === "number" && observed < (object.metadata?.generation ?? 0);
  return isOutdated ? "its controller has not seen its last change" : null;
}

/** Returns null if the object meets a condition of `kubectl wait`. */
export function whyNotMet(object: KubeObject, condition: WaitCondition): string | null {
  if (condition.kind === "condition") return whyUnmet(object, condition);
  const { text, path, value } = condition;
  const [found, ...others] = findAll(path, object);
  if (found === undefined) return `it has no ${text}`;
  if (others.length > 0) return `${text} matches more than one value`;
  if (value === undefined || typeof found !== "object" && String(found).trim() === value.trim()) return null;
  return `${text} is ${JSON.stringify(found)}`;
}
