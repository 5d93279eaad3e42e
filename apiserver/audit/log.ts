import { stringifyWithBigints } from "../../api/codec/json.ts";
import { concatBytes, utf8 } from "../../base/bytes.ts";
import type { Platform } from "../../platform/mod.ts";
import { RotatingFile } from "../../platform/rotating_file.ts";
import type { Json } from "../../api/json_value.ts";
import { limits } from "../limits.ts";

/** A non-blocking sink for audit events. Events are dropped and counted when the disk falls behind. */
export interface AuditLog {
  write(event: Json): void;
}

export interface AuditFile extends AuditLog {
  /** Resolves when all accepted events have been written. */
  flush(): Promise<void>;
  close(): Promise<void>;
}

/** Opens `path` for appending. At the size limit it is rotated to `path.1`, replacing the previous backup. */
export function openAuditFile(
  path: string,
  { disk, metrics, log }: Pick<Platform, "disk" | "metrics" | "log">,
): AuditFile {
  const total = metrics.counter("apiserver_audit_event_total", "Audit events that were written.");
  const failures = metrics.counter("apiserver_audit_error_total", "Audit events that were lost, by plugin.");
  let pendingLines: Uint8Array[] = [];
  let pendingBytes = 0;
  const file = new RotatingFile(disk, path, limits.auditFileBytes);
  let writing: Promise<void> | null = null;

  const countDropped = (count: number) => failures.add(count, { plugin: "log" });

  async function drain(): Promise<void> {
    while (pendingLines.length > 0) {
      const lines = pendingLines;
      const bytes = concatBytes(lines);
      pendingLines = [];
      pendingBytes = 0;
      try {
        await file.append(bytes);
        total.add(lines.length);
      } catch (error) {
        countDropped(lines.length);
        log.error("Cannot write the audit log", { path, events: lines.length, error: String(error) });
      }
    }
    // Reset synchronously after the last queue check, so that the next event starts a new drain.
    writing = null;
  }

  const flush = async () => {
    while (writing !== null) await writing;
  };

  return {
    write(event) {
      const line = utf8(`${stringifyWithBigints(event)}\n`);
      if (pendingLines.length >= limits.auditEvents || pendingBytes + line.length > limits.auditBytes) {
        return countDropped(1);
      }
      pendingLines.push(line);
      pendingBytes += line.length;
      writing ??= drain();
    },
    flush,
    async close() {
      await flush();
      file.close();
    },
  };
}
