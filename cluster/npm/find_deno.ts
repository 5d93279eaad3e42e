import { createRequire } from "node:module";
import process from "node:process";

/** Returns the running Deno, or else the one that npm installed with the package. @throws Error with advice */
export function findDeno(): string {
  if (process.versions["deno"] !== undefined) return process.execPath;
  try {
    // This works even if npm skipped install scripts or the filesystem is read-only.
    return createRequire(import.meta.url)("deno/install_api.cjs").runInstall();
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message.split("\n")[0] : String(cause);
    const hint = "install it without --omit=optional; it is made for Linux with glibc, macOS and Windows";
    throw new Error(`Cannot find the Deno that sauropod runs on: ${reason}\n   ${hint}`, { cause });
  }
}
