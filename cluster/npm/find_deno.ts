import { createRequire } from "node:module";
import process from "node:process";

/** The Deno that runs this, or else the one that npm installed with the package. @throws Error that says what to do */
export function findDeno(): string {
  if (process.versions["deno"] !== undefined) return process.execPath;
  try {
    // This also works where npm ran no install scripts, and where nothing can be written.
    return createRequire(import.meta.url)("deno/install_api.cjs").runInstall();
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message.split("\n")[0] : String(cause);
    const hint = "install it without --omit=optional; it is made for Linux with glibc, macOS and Windows";
    throw new Error(`Cannot find the Deno that sauropod runs on: ${reason}\n   ${hint}`, { cause });
  }
}
