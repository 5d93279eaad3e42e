import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import type { Platform } from "../../../platform/mod.ts";

/** Returns the platform for short-lived commands, which logs only errors. */
export function cliPlatform(): Platform {
  return createDenoPlatform({ component: "cluster", logLevel: "error" });
}
