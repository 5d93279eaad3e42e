import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import type { Platform } from "../../../platform/mod.ts";

/** The platform of a short-lived program: it logs nothing below errors. */
export function toolPlatform(): Platform {
  return createDenoPlatform({ component: "cluster", logLevel: "error" });
}
