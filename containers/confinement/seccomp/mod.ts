import { decodeTextFile, TextFileError } from "../../../base/text_file.ts";
import { type Disk, DiskError } from "../../../platform/mod.ts";
import { maxSeccompProfileBytes } from "../limits.ts";
import { compileSeccomp } from "./compile.ts";
import { SeccompError } from "./profile.ts";
import { readSeccompProfile } from "./read_profile.ts";
import type { SeccompContext } from "./resolve.ts";
import { runtimeDefault } from "./runtime_default.ts";

export { compileSeccomp } from "./compile.ts";
export { SeccompError, type SeccompProfile } from "./profile.ts";
export { readSeccompProfile } from "./read_profile.ts";
export type { SeccompContext } from "./resolve.ts";
export { runtimeDefault } from "./runtime_default.ts";

/** A container's `seccompProfile`. For `Localhost`, `path` is absolute. */
export type SeccompSetting = { readonly type: "RuntimeDefault" | "Unconfined" } | {
  readonly type: "Localhost";
  readonly path: string;
};

/** Returns the compiled filter, or null for `Unconfined`. @throws {SeccompError} naming the profile's file */
export async function seccompFilter(
  setting: SeccompSetting,
  disk: Disk,
  context: SeccompContext,
): Promise<Uint8Array | null> {
  if (!("path" in setting)) return setting.type === "Unconfined" ? null : compileSeccomp(runtimeDefault, context);
  try {
    const found = await disk.stat(setting.path);
    if (found === null) throw new SeccompError("there is no such file on this node");
    if (found.size > maxSeccompProfileBytes) {
      throw new SeccompError(`it is longer than ${maxSeccompProfileBytes} bytes`);
    }
    return compileSeccomp(readSeccompProfile(decodeTextFile(await disk.readFile(setting.path))), context);
  } catch (error) {
    if (!(error instanceof SeccompError || error instanceof DiskError || error instanceof TextFileError)) throw error;
    throw new SeccompError(`Cannot load the seccomp profile ${setting.path}: ${error.message}`, { cause: error });
  }
}
