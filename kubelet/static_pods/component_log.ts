import { fromUtf8, utf8 } from "../../base/bytes.ts";
import type { Disk } from "../../platform/mod.ts";
import { formatLogTime } from "../core/cri_log.ts";
import { readLogChunk } from "../files.ts";
import * as limits from "../limits.ts";
import type { LogSource } from "../server/logs.ts";

/** The file to which a component's processes have appended, one after the other. */
export interface ComponentLog {
  readonly path: string;
  /** If several components share the file, only records whose `component` field is in this list are shown. */
  readonly components?: readonly string[] | undefined;
}

/** The time in which one process wrote to the log. */
export interface LogTimeRange {
  readonly fromMs: number;
  readonly untilMs: number;
  /** Whether that process still runs. A follower stops when it has ended, as with a container. */
  readonly isRunning: () => boolean;
}

const lineFeed = 10;
const recordStart = /^\{"time":"([^"]+)","level":"\w+","component":"([^"]*)"/;

/**
 * Presents the part of a component's log that was written in a span of time as a container's log. Lines that are not
 * records, such as the stack of a crash, have the time of the record before them. Each source has a single reader.
 */
export function componentLogSource(
  { path, components }: ComponentLog,
  { fromMs, untilMs, isRunning }: LogTimeRange,
  disk: Disk,
): LogSource {
  let timeMs = 0;
  function convert(line: string): string {
    const [, time, component] = recordStart.exec(line) ?? [];
    if (time !== undefined) timeMs = Date.parse(time) || timeMs;
    const isOwn = component === undefined || components === undefined || components.includes(component);
    const at = timeMs || fromMs;
    return isOwn && at >= fromMs && at < untilMs ? `${formatLogTime(at)} stderr F ${line}\n` : "";
  }
  return {
    isRunning: () => Promise.resolve(isRunning()),
    flush: () => Promise.resolve(),
    async read(cursor) {
      let offset = cursor?.offset ?? 0;
      // The supervisor truncates a large log.
      if (offset > ((await disk.stat(path))?.size ?? 0)) offset = 0;
      for (;;) {
        const chunk = await readLogChunk(disk, path, offset);
        const end = chunk.lastIndexOf(lineFeed) + 1 || (chunk.length >= limits.logChunkBytes ? chunk.length : 0);
        offset += end;
        const text = end === 0
          ? ""
          : fromUtf8(chunk.subarray(0, end)).replace(/\n$/, "").split("\n").map(convert).join("");
        if (end === 0 || text !== "") return { bytes: utf8(text), cursor: { generation: 0, offset } };
      }
    },
  };
}
