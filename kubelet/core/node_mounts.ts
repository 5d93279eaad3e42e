/** The host's directories and files that appear in a node under paths of their own. */
import { pathParts } from "../../base/paths.ts";

export interface NodeMount {
  readonly hostPath: string;
  /** An absolute path. In a submount of a volume, the volume is its root. */
  readonly nodePath: string;
  readonly readOnly: boolean;
}

/** Returns the rest of `path` below `directory`, such as `/b` or "" for the directory itself, or null if it is elsewhere. */
function below(directory: string, path: string): string | null {
  const outer = pathParts(directory);
  const inner = pathParts(path);
  if (!outer.every((part, i) => inner[i] === part)) return null;
  return inner.slice(outer.length).map((part) => `/${part}`).join("");
}

/** Returns the innermost mount that contains a path, with the rest of the path, or null. */
export function mountAt(mounts: readonly NodeMount[], path: string): (NodeMount & { readonly rest: string }) | null {
  const containing = mounts.flatMap((mount) => {
    const rest = below(mount.nodePath, path);
    return rest === null ? [] : [{ ...mount, rest }];
  });
  return containing.sort((a, b) => a.rest.length - b.rest.length)[0] ?? null;
}

/** Returns the mounts strictly below a directory, with that directory as their root. */
export function mountsBelow(mounts: readonly NodeMount[], directory: string): NodeMount[] {
  return mounts.flatMap((mount) => {
    const nodePath = below(directory, mount.nodePath);
    return nodePath ? [{ ...mount, nodePath }] : [];
  });
}
