import { join } from "node:path";
import { exists, productDirectory } from "../cluster/system/mod.ts";

/** The line that follows help which names a file of the examples. */
export const examplesHint = "deno task cluster examples writes the examples/ directory here";

/**
 * Returns whether a failed command named a file under examples/ that does not exist. The file must be one of our
 * examples or be named by the error, because a path that the command was to create is missing too.
 */
export function lacksExample(args: readonly string[], errorMessage = ""): boolean {
  return args.some((arg) => {
    const path = /(?:^|=|^-f)(?:\.[\\/])?(examples(?:[\\/].*)?)$/.exec(arg)?.[1];
    if (path === undefined || exists(path) || arg === "examples" && arg === args[0]) return false;
    return errorMessage.includes(path) || exists(join(productDirectory(), path));
  });
}
