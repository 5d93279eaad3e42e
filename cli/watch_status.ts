import type { Node, Pod } from "../api/gen/types.ts";
import { nodes as nodeResource, pods as podResource } from "../api/resources.ts";
import { type ClusterSpec, instancesOfKind, isReady } from "../cluster/model/mod.ts";
import type { Platform } from "../platform/mod.ts";
import type { Store, StoreStatus } from "../store/mod.ts";
import { adminClient } from "../cluster/host/access/mod.ts";
import { dataDirectory, readSpec } from "../cluster/directory/mod.ts";
import { processProblem, unfinishedProblems } from "../cluster/operations/doctor/mod.ts";
import { redraw } from "./output.ts";
import { statusTable } from "./status.ts";

const answerTimeoutMs = 2_000;
const periodMs = 500;

export interface ReadyCounts {
  readonly nodes: readonly [ready: number, all: number];
  readonly pods: readonly [ready: number, all: number];
}

export type StoreMemberStatus =
  | Pick<StoreStatus, "memberId" | "leaderId" | "term" | "commitIndex" | "appliedIndex">
  | null;

/** Redraws the status until Ctrl-C: members, leader, term, commit lag, nodes, pods and processes. */
export async function watchStatus(spec: ClusterSpec, platform: Platform): Promise<never> {
  // Imported lazily, because `status` without -w does not need the store client.
  const { connectStore } = await import("../store/mod.ts");
  // Use relative socket paths, because a Unix socket path is limited to 107 bytes.
  Deno.chdir(dataDirectory(spec.name));
  const instances = instancesOfKind(spec, "store");
  const names = instances.map(({ name }) => name);
  const stores = instances.map(({ address }) =>
    connectStore({ endpoints: [address], only: true, requestTimeoutMs: answerTimeoutMs }, platform)
  );
  const client = adminClient(spec, platform);
  for (;;) {
    const [{ text, memory, supervisor }, members, nodes, pods] = await Promise.all([
      statusTable(spec, platform),
      Promise.all(stores.map((store: Store) => resultOrNull(platform, store.status()))),
      resultOrNull(platform, client.list<Node>(nodeResource)),
      resultOrNull(platform, client.list<Pod>(podResource)),
    ]);
    const counts: ReadyCounts | null = nodes === null || pods === null
      ? null
      : { nodes: readyOf(nodes.items), pods: readyOf(pods.items) };
    const lines = [...headerLines(spec.name, counts, members, memory, names), "", ...text.split("\n")];
    const unfinished = await unfinishedProblems(await readSpec(spec.name) ?? spec, platform);
    const ofProcesses = await processProblem(spec, supervisor);
    const problems = ofProcesses === null ? unfinished : [...unfinished, ofProcesses];
    redraw([...lines, ...problems.flatMap(({ cause, cure }) => ["", cause, `  ${cure}`])]);
    await platform.timers.sleep(periodMs);
  }
}

/**
 * Returns the summary above the table. A member's lag is the highest known commit index minus its applied index.
 * Members are not sampled atomically, so a healthy one shows a small lag under load.
 */
export function headerLines(
  name: string,
  counts: ReadyCounts | null,
  members: readonly StoreMemberStatus[],
  memory: string,
  names: readonly string[],
): string[] {
  const api = counts === null
    ? "the API does not answer"
    : `nodes ${counts.nodes.join("/")} Ready   pods ${counts.pods.join("/")} Ready`;
  const reachableMembers = members.filter((member) => member !== null);
  const term = Math.max(0, ...reachableMembers.map((member) => member.term));
  const commit = Math.max(0, ...reachableMembers.map((member) => member.commitIndex));
  const leader = reachableMembers.find((member) => member.term === term && member.leaderId !== "")?.leaderId;
  const lags = members.map((member, i) =>
    member === null ? `${names[i] ?? ""} does not answer` : `${member.memberId} ${commit - member.appliedIndex}`
  );
  return [
    `${name}   ${api}   ${memory}`,
    `leader ${leader ?? "none"}   term ${term}   commit ${commit}   lag ${lags.join(", ")}`,
  ];
}

async function resultOrNull<T>(platform: Platform, call: Promise<T>): Promise<T | null> {
  return await Promise.race([call.catch(() => null), platform.timers.sleep(answerTimeoutMs).then(() => null)]);
}

function readyOf(objects: readonly Readonly<Node | Pod>[]): [number, number] {
  return [objects.filter(isReady).length, objects.length];
}
