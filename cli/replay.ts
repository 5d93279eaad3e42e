import type { Node } from "../api/gen/types.ts";
import { asRecord, getPath } from "../api/json_value.ts";
import { tryParseQuantity } from "../api/quantity.ts";
import { isExpired } from "../client/mod.ts";
import { usageError } from "../cluster/system/mod.ts";
import { loadUserModules } from "../platform/deno/mod.ts";
import { replay, type ReplayResult } from "../scheduler/replay/mod.ts";
import { adminClient, cliPlatform } from "../cluster/host/access/mod.ts";
import { readManifests } from "../cluster/operations/lifecycle/mod.ts";
import { requireRunning } from "../cluster/operations/control/mod.ts";
import { schedulerSettingsOf } from "../cluster/wiring/mod.ts";
import type { ClusterSpec } from "../cluster/model/mod.ts";
import { print, printNote, table } from "./output.ts";
import { readSchedulerProfiles } from "../cluster/compat/scheduler/mod.ts";

interface ReplayFlags {
  readonly from: number;
  readonly schedulerConfig: string | undefined;
  readonly withNodes: string | undefined;
  readonly withoutNodes: readonly string[] | undefined;
  readonly seed: number | undefined;
  readonly output: "text" | "json";
}

export async function replayPods(spec: ClusterSpec, given: ReplayFlags): Promise<void> {
  const platform = cliPlatform();
  await requireRunning(spec.name, platform);
  const currentScheduling = schedulerSettingsOf(spec);
  const request = {
    from: Math.max(given.from, 1),
    features: currentScheduling.features,
    seed: given.seed ?? currentScheduling.seed,
    profiles: given.schedulerConfig === undefined
      ? currentScheduling.profiles
      : await readSchedulerProfiles(given.schedulerConfig, printNote),
    withNodes: given.withNodes === undefined ? [] : await readNodes(given.withNodes),
    withoutNodes: given.withoutNodes ?? [],
  };
  if (request.profiles.some(({ extenders }) => extenders?.length)) printNote("a replay does not call extenders");
  const deps = {
    modules: await loadUserModules(),
    clock: platform.clock,
    onFailure: (message: string) => printNote(message),
  };
  const replayed = await replay(request, adminClient(spec, platform), deps).catch((cause) => {
    if (cause instanceof RangeError) throw usageError(`Cannot replay: ${cause.message}`, { cause });
    if (!isExpired(cause)) throw cause;
    throw usageError(`The store no longer has revision ${request.from}`, {
      hint: "--from takes the resourceVersion of any object that was written shortly before the pods",
    });
  });
  print(given.output === "json" ? JSON.stringify(replayed, null, 2) : textOf(replayed));
}

async function readNodes(path: string): Promise<Node[]> {
  return (await readManifests([{ path }])).map(({ object, file }) => {
    const allocatable = getPath(object, "status", "allocatable") ?? getPath(object, "status", "capacity");
    const amounts = Object.entries(asRecord(allocatable)).map(([name, amount]) => [name, String(amount)] as const);
    const isReadable = amounts.length > 0 && amounts.every(([, amount]) => tryParseQuantity(amount) !== undefined);
    if (object.kind !== "Node" || !object.metadata?.name || !isReadable) {
      throw usageError(`Cannot use ${file}: each object is a Node with a name and quantities in status.allocatable`);
    }
    return { ...object, status: { allocatable: { pods: "110", ...Object.fromEntries(amounts) } } };
  });
}

function textOf({ from, to, pods }: ReplayResult): string {
  const moved = pods.filter(({ was, would }) => was !== would);
  const sumOf = (nodes: readonly (string | null)[]) => {
    const placed = nodes.filter((node) => node !== null);
    return `${placed.length} on ${new Set(placed).size} nodes, ${nodes.length - placed.length} Pending`;
  };
  const head = `Revisions ${from} to ${to}: ${moved.length} of ${pods.length} pods would go elsewhere.`;
  if (moved.length === 0) return head;
  const rows = moved.map(({ pod, was, would, reason }) => [pod, was ?? "Pending", would ?? `Pending: ${reason}`]);
  const sums = `As it was: ${sumOf(pods.map(({ was }) => was))}. Replayed: ${sumOf(pods.map(({ would }) => would))}.`;
  return [head, table(["POD", "WAS", "WOULD BE"], rows), sums].join("\n\n");
}
