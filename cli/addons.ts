import { managedByLabel, type Manifest } from "../addons/common/mod.ts";
import { getPath, items, numberOrZero } from "../api/json_value.ts";
import type { KubeObject } from "../api/meta.ts";
import { nullIfNotFound } from "../client/mod.ts";
import type { RestClient } from "../client/types.ts";
import {
  addOnDefinitions,
  addOnManifests,
  applyAddOns,
  canRunAddOn,
  requireRunnable,
} from "../cluster/host/addons/mod.ts";
import { adminClient, cliPlatform } from "../cluster/host/access/mod.ts";
import { failedError, notReadyError, usageError } from "../cluster/system/mod.ts";
import { createLiveControl, queryStatus } from "../cluster/operations/control/mod.ts";
import { type AddOn, addOns, type ClusterSpec, isWorkerOnly } from "../cluster/model/mod.ts";
import { changeSettings } from "../cluster/operations/machines/mod.ts";
import { ok, print, printNote, printProgress, table } from "./output.ts";

const pollMs = 250;

/** Returns an administrator's API client. @throws {CliError} if no API server runs on this machine */
export async function adminApiClient(spec: ClusterSpec): Promise<RestClient> {
  if (spec.storeOnly === true) throw usageError(`Cluster "${spec.name}" is a store without an API`);
  if (isWorkerOnly(spec)) {
    throw usageError(`This machine has only joined cluster "${spec.name}"`, {
      hint: "run this on a machine with a control plane",
    });
  }
  const platform = cliPlatform();
  if (await queryStatus(spec.name, platform) !== null) return adminClient(spec, platform);
  throw notReadyError(`Cluster "${spec.name}" is not running`, { hint: `deno task cluster start --name ${spec.name}` });
}

export async function listAddOns(spec: ClusterSpec, output: "text" | "json"): Promise<void> {
  const client = await adminApiClient(spec);
  const rows = await Promise.all(addOns.map(async (name) => {
    const enabled = spec.addOns?.includes(name) ?? false;
    const inactiveState = canRunAddOn(name, spec) ? "disabled" : "cannot run here";
    const state = enabled
      ? await firstUnreadyReason(await addOnManifests(name, spec, client), client) ?? "ready"
      : inactiveState;
    return { name, enabled, state, summary: addOnDefinitions[name].summary };
  }));
  if (output === "json") return print(JSON.stringify(rows, null, 2));
  print(table(["ADD-ON", "STATE", "FOR"], rows.map(({ name, state, summary }) => [name, state, summary])));
}

export async function enableAddOn(
  spec: ClusterSpec,
  name: AddOn,
  waitMs: number,
  { isQuiet = false } = {},
): Promise<void> {
  requireRunnable(name, spec, "The add-on");
  const client = await adminApiClient(spec);
  const objects = await addOnManifests(name, spec, client);
  for (const manifest of objects.filter(([{ kind }]) => kind === "Deployment" || kind === "Service")) {
    const found = await find(manifest, client);
    if (found === null || isManagedByAddOn(found, manifest)) continue;
    throw failedError(`Cannot enable ${name}: kube-system has a ${nameOf(manifest)} that the add-on did not create`, {
      hint: "delete that object first, or keep using it instead of the add-on",
    });
  }
  await saveEnabledState(spec, name, true);
  await applyAddOns({ ...spec, addOns: [name] }, client);
  if (spec.scheduler === "none" && addOnDefinitions[name].program !== undefined) {
    return ok(`${name} is enabled, and starts when a scheduler of your own has placed its pods`);
  }
  if (!isQuiet) printProgress(`waiting for ${name}`);
  const { clock, timers } = cliPlatform();
  const deadline = clock.monotonic() + waitMs;
  for (const object of objects) {
    for (let reason; (reason = await firstUnreadyReason([object], client)) !== null; await timers.sleep(pollMs)) {
      // An object deleted by a recent `disable`, such as a PVC, may disappear late, so it is applied again.
      if (await find(object, client) === null) await applyAddOns({ ...spec, addOns: [name] }, client);
      if (clock.monotonic() < deadline) continue;
      throw notReadyError(`${name} is enabled but not ready: ${reason}`, {
        hint: "its pods: deno task cluster kubectl -- -n kube-system get pods",
      });
    }
  }
  if (!isQuiet) ok(`${name} is enabled`);
}

export async function disableAddOn(spec: ClusterSpec, name: AddOn): Promise<void> {
  // If the add-on is not enabled, objects with its names belong to the user, such as their own CoreDNS.
  if (!spec.addOns?.includes(name)) return ok(`${name} is not enabled`);
  const client = await adminApiClient(spec);
  for (const wanted of (await addOnManifests(name, spec, client)).toReversed()) {
    const [info, { metadata }] = wanted;
    // CRDs are kept, because deleting one would also delete the user's custom resources.
    const found = info.kind === "CustomResourceDefinition" ? null : await find(wanted, client);
    if (found === null || !isManagedByAddOn(found, wanted)) continue;
    await client.delete(info, metadata?.name ?? "", metadata?.namespace).catch(nullIfNotFound);
  }
  await saveEnabledState(spec, name, false);
  ok(`${name} is disabled`);
}

async function saveEnabledState(spec: ClusterSpec, name: AddOn, enabled: boolean): Promise<void> {
  if ((spec.addOns?.includes(name) ?? false) === enabled) return;
  await changeSettings(createLiveControl(spec.name), (now) => ({
    addOns: addOns.filter((each) => each === name ? enabled : now.addOns?.includes(each)),
  }));
  const { afterChange } = addOnDefinitions[name];
  if (afterChange !== undefined) printNote(afterChange);
}

/** Compares the managed-by label and also the provisioner, because the default StorageClass lacks that label. */
function isManagedByAddOn(found: KubeObject, [, wanted]: Manifest): boolean {
  return found.metadata?.labels?.[managedByLabel] === wanted.metadata?.labels?.[managedByLabel] &&
    getPath(found, "provisioner") === getPath(wanted, "provisioner");
}

function nameOf([{ kind }, { metadata }]: Manifest): string {
  return `${kind} ${metadata?.name}`;
}

function find([info, { metadata }]: Manifest, client: RestClient): Promise<KubeObject | null> {
  return client.get(info, metadata?.name ?? "", metadata?.namespace).catch(nullIfNotFound);
}

async function firstUnreadyReason(objects: readonly Manifest[], client: RestClient): Promise<string | null> {
  for (const wanted of objects) {
    const reason = unreadyReason(await find(wanted, client));
    if (reason !== null) return `${nameOf(wanted)} ${reason}`;
  }
  return null;
}

function unreadyReason(object: KubeObject | null): string | null {
  if (object === null) return "is missing";
  if (object.metadata?.deletionTimestamp !== undefined) return "is being deleted";
  const status = getPath(object, "status");
  if (object.kind === "Deployment") {
    return numberOrZero(getPath(status, "readyReplicas")) > 0 ? null : "has no pod that is ready";
  }
  if (object.kind === "DaemonSet") {
    return numberOrZero(getPath(status, "numberReady")) > 0 ? null : "has no pod that is ready";
  }
  if (object.kind === "APIService") {
    return items(getPath(status, "conditions")).some((each) => getPath(each, "status") === "True")
      ? null
      : "is not available";
  }
  const waits = getPath(object, "spec", "type") === "LoadBalancer" &&
    !items(getPath(status, "loadBalancer", "ingress")).length;
  return waits ? "has no address" : null;
}
