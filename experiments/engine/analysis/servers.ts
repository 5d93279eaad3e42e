/** Finds which server acknowledged the writes of a client pod, and when that changed. */
import type { RequestRow, TimelineEvent, TrafficRecording } from "../recording/rows.ts";
import { plainText } from "./log_excerpts.ts";

const namedMax = 12;
/** A client that spreads its writes over several servers would otherwise fill the timeline. */
const changesMax = 20;

function namedWritesOf(requests: readonly RequestRow[]): RequestRow[] {
  return requests.filter(({ error, pod }) => error === "" && pod !== "");
}

/** Returns the servers in the order of their first writes. Those beyond a limit share the last entry. */
export function writesByServer(requests: readonly RequestRow[]): [server: string, writes: RequestRow[]][] {
  const all = [...Map.groupBy(namedWritesOf(requests), ({ pod }) => pod)];
  const others = all.slice(namedMax).flatMap(([, writes]) => writes);
  return others.length === 0 ? all : [...all.slice(0, namedMax), ["other servers", others]];
}

export function serverChanges({ name, kind, requests }: TrafficRecording): TimelineEvent[] {
  if (kind !== "pod") return [];
  const endOf = ({ dueMs, latencyMs }: RequestRow) => dueMs + latencyMs;
  const writes = namedWritesOf(requests).sort((a, b) => endOf(a) - endOf(b));
  const changes = writes.flatMap((write, i) => {
    const before = writes[i - 1]?.pod ?? write.pod;
    return before === write.pod ? [] : { write, before };
  });
  const leftOut = changes.length - changesMax;
  return changes.slice(0, changesMax).map(({ write, before }, i) => ({
    atMs: endOf(write),
    event: "server changed",
    object: name,
    cause: plainText(`${write.pod} acknowledges its writes, after ${before}`) +
      (i === changesMax - 1 && leftOut > 0 ? `; later changes are left out (${leftOut})` : ""),
  }));
}
