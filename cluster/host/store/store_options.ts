import { omitUndefined } from "../../../base/objects.ts";
import { normalizeToAscii, parseByteCount, parseDurationMs, ValueError } from "../../../base/values/mod.ts";
import type { CompactionPolicy, MemberConfig } from "../../../store/mod.ts";
import { CliError, usageError } from "../../system/portable.ts";
import type { StoreOptions } from "../../model/mod.ts";
import type { OptionValues, storeOptions } from "../../options/mod.ts";

export type StoreFlags = Pick<OptionValues, keyof typeof storeOptions>;

/** With a shorter interval, the corruption checks would run continuously. */
const corruptCheckMsMin = 1_000;
/** The shortest retention period. The store samples it ten times, and each sample may trigger a compaction. */
const retentionMsMin = 1_000;

/** Parses the store flags. @throws CliError naming the invalid flag */
export function parseStoreFlags(request: StoreFlags): StoreOptions {
  const { quotaBackendBytes, corruptCheckTime } = request;
  return omitUndefined({
    compaction: compactionOf(request),
    ...(quotaBackendBytes === undefined ? {} : quotaOf(quotaBackendBytes)),
    corruptCheckMs: corruptCheckTime === undefined ? undefined : corruptCheckOf(corruptCheckTime),
  });
}

export function memberOptions(
  { compaction, quotaBytes, corruptCheckMs }: StoreOptions,
): Pick<MemberConfig, "compaction" | "quotaBytes" | "hashCheckIntervalMs"> {
  return omitUndefined({
    compaction,
    quotaBytes: quotaBytes === null ? Infinity : quotaBytes,
    hashCheckIntervalMs: corruptCheckMs,
  });
}

/** As in etcd, a bare number means hours in `periodic` mode and revisions in `revision` mode, and 0 disables it. */
function compactionOf({ autoCompactionMode, autoCompactionRetention }: StoreFlags): CompactionPolicy | undefined {
  const mode = autoCompactionMode ?? "periodic";
  if (mode !== "periodic" && mode !== "revision") {
    throw invalid("--auto-compaction-mode", mode, "must be periodic or revision");
  }
  if (autoCompactionRetention === undefined) {
    if (autoCompactionMode === undefined) return undefined;
    // etcd would silently disable compaction here, which is unlikely to be what the user wants.
    throw usageError("--auto-compaction-mode needs --auto-compaction-retention", {
      hint: `say how much history is kept, such as ${mode === "periodic" ? "1h" : "100000"}; 0 turns it off`,
    });
  }
  const flag = "--auto-compaction-retention";
  const count = wholeNumber(autoCompactionRetention);
  if (count === 0) return { mode: "off" };
  if (mode === "revision") {
    if (count !== null) return { mode, keepRevisions: count };
    throw invalid(flag, autoCompactionRetention, "must be a number of revisions in mode revision");
  }
  const keepMs = count === null ? durationMs(flag, autoCompactionRetention) : count * hourMs;
  if (keepMs === 0) return { mode: "off" };
  if (keepMs < retentionMsMin || !Number.isSafeInteger(keepMs)) {
    throw invalid(flag, autoCompactionRetention, "must be 0 or at least 1s");
  }
  return { mode, keepMs };
}

/** As in etcd, 0 selects the default quota and a negative number disables it. */
function quotaOf(text: string): StoreOptions {
  if (/^-\d+$/.test(normalizeToAscii(text)) && Number(normalizeToAscii(text)) !== 0) return { quotaBytes: null };
  const value = withFlagErrors("--quota-backend-bytes", text, () => parseByteCount(text.replace(/^-(?=0+$)/, "")));
  return value === 0 ? {} : { quotaBytes: value };
}

function corruptCheckOf(text: string): number {
  const flag = "--corrupt-check-time";
  const value = durationMs(flag, text);
  if (value !== 0 && value < corruptCheckMsMin) throw invalid(flag, text, "must be 0 or at least 1s");
  return value;
}

function wholeNumber(text: string): number | null {
  const value = /^\+?\d+$/.test(normalizeToAscii(text)) ? Number(normalizeToAscii(text)) : NaN;
  return Number.isSafeInteger(value) ? value : null;
}

const hourMs = 3_600_000;

function durationMs(flag: string, text: string): number {
  return withFlagErrors(flag, text, () => parseDurationMs(text));
}

function withFlagErrors<T>(flag: string, text: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof ValueError) throw invalid(flag, text, error.message);
    throw error;
  }
}

function invalid(flag: string, value: string, why: string): CliError {
  return usageError(`Invalid ${flag} "${value}": ${why}`);
}
