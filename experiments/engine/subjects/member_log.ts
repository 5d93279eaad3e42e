import { dataDirectory } from "../../../cluster/directory/home.ts";
import { clusterPaths } from "../../../cluster/directory/paths.ts";
import { readTextIfPresent } from "../../../cluster/system/files.ts";
import { processesOf } from "../../../cluster/model/topology.ts";
import type { ClusterSpec } from "../../../cluster/model/spec.ts";
import * as limits from "../clients/limits.ts";
import { leadsText, type MemberLogEvent } from "../recording/rows.ts";

const roles: Readonly<Record<string, string>> = {
  preCandidate: "suspects the leader, asks for pre-votes",
  candidate: "asks for votes",
  leader: leadsText,
  follower: "follows",
};

/** Reads the members' log lines since `sinceWall` (milliseconds since the epoch), in order. */
export async function readMemberLogEvents(
  spec: ClusterSpec,
  sinceWall: number,
  directory = dataDirectory(spec.name),
): Promise<MemberLogEvent[]> {
  const notes: MemberLogEvent[] = [];
  for (const { name, kind } of processesOf(spec)) {
    if (kind !== "store") continue;
    for (const line of await readLogTail(directory, name)) {
      const note = parseRoleChange(line);
      if (note === null) continue;
      const atMs = note.wallMs - sinceWall;
      // Allow 1 ms, because log timestamps are truncated to milliseconds and the fault's time is not.
      if (atMs >= -1) notes.push({ member: name, atMs: Math.max(0, atMs), what: note.what });
    }
  }
  return notes.sort((a, b) => a.atMs - b.atMs);
}

/** Returns the last lines of a component's log, of which the first may be truncated. */
export async function readLogTail(directory: string, component: string): Promise<string[]> {
  const text = await readTextIfPresent(`${directory}/${clusterPaths.logs}/${component}.log`) ?? "";
  return text.slice(-limits.maxLogTailBytes).split("\n");
}

/** Parses a "role changed" log line, or returns null for any other line. Exported for its test. */
export function parseRoleChange(line: string): { readonly wallMs: number; readonly what: string } | null {
  if (!line.includes('"role changed"')) return null;
  try {
    const { time, role, term } = JSON.parse(line) as Record<string, unknown>;
    const words = roles[String(role)];
    const wallMs = Date.parse(String(time));
    return words === undefined || Number.isNaN(wallMs) ? null : { wallMs, what: `${words} (term ${term})` };
  } catch {
    return null; // The first line may be truncated.
  }
}
