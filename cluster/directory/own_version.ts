import { isCompiled } from "../../platform/program/mod.ts";
import { ownBundle } from "./own_bundle.ts";
import { ownProgram } from "./program.ts";
import { declaredVersion, sourceVersion, versionFile } from "./sources.ts";

// deno-lint-ignore sauropod/no-module-state -- a process keeps its version when the checkout changes under it
let version: string | undefined;

/** Returns this process's version. Only a process that runs from the sources has to read all of them for it. */
export function ownVersion(): string {
  if (isCompiled()) return version ??= declaredVersion(ownProgram);
  if (ownBundle !== null) return version ??= Deno.readTextFileSync(`${ownBundle}/${versionFile}`);
  try {
    return version ??= sourceVersion(ownProgram);
  } catch {
    // A dangling link or a checkout in progress must not fail every status response.
    return version = declaredVersion(ownProgram);
  }
}
