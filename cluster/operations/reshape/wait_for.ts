import { poll } from "../../../platform/async/mod.ts";
import { notReadyError } from "../../system/portable.ts";
import type { Platform } from "../../../platform/mod.ts";

export interface Waiting {
  readonly platform: Platform;
  readonly waitMs: number;
  readonly intervalMs?: number;
  readonly signal?: AbortSignal;
}

const pollMs = 100;

/** Polls until `missing` returns null. @throws CliError with its last message on timeout */
export async function waitFor(
  { platform, waitMs, ...options }: Waiting,
  missing: () => Promise<string | null>,
  hint = "more time: --wait 120s",
): Promise<void> {
  let what: string | null = null;
  const { signal, intervalMs = pollMs } = options;
  await poll(
    platform,
    { timeoutMs: waitMs, intervalMs, ...signal && { signal } },
    async () => (what = await missing()) === null,
  );
  if (what !== null) throw notReadyError(what, { hint });
}
