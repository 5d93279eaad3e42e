import { requires } from "../../platform/deno/test_tools.ts";
import { run } from "../e2e/harness.ts";

const [library = ""] = (await run("sh", ["-c", "ls /usr/lib/*/faketime/libfaketimeMT.so.1"])).stdout.split("\n");

export const noFaketime: string | null = requires(library || "libfaketimeMT.so.1");

/** Fakes the wall clock alone. Add `FAKETIME`, or `FAKETIME_TIMESTAMP_FILE` for a clock that steps. */
export const faketimeEnv = {
  LD_PRELOAD: library,
  FAKETIME_DONT_FAKE_MONOTONIC: "1",
  FAKETIME_CACHE_DURATION: "1",
  FAKETIME_DISABLE_SHM: "1",
  NO_FAKE_STAT: "1",
} as const;
