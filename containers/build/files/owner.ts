import { fromUtf8 } from "../../../base/bytes.ts";
import { maxAccountFileBytes } from "../../confinement/limits.ts";
import { type LayerFiles, parseGroups, parsePasswd, readFileFromLayers } from "../../confinement/mod.ts";
import { parseNumericId } from "../../confinement/users/accounts.ts";

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/**
 * Resolves the owner of new files as BuildKit does. `root` needs no entry, a lone UID is also the GID, an unknown user
 * counts as root, and an unknown group as the user's own.
 * @param layers the stage's layers, uppermost first
 * @returns also the names that were not found, such as `user nobody`
 */
export function resolveOwner(
  text: string,
  layers: readonly LayerFiles[],
): { readonly owner: Owner; readonly unknown: readonly string[] } {
  const read = (path: string) => fromUtf8(readFileFromLayers(layers, path, maxAccountFileBytes) ?? new Uint8Array(0));
  const idOf = (name: string) => name === "root" ? 0 : parseNumericId(name);
  const [user = "", group = ""] = text.split(":", 2);
  const uid = idOf(user || "root");
  const account = uid === null ? parsePasswd(read("/etc/passwd")).find(({ name }) => name === user) : { uid, gid: uid };
  const gid = idOf(group) ?? parseGroups(read("/etc/group")).find(({ name }) => name === group)?.gid;
  return {
    owner: { uid: account?.uid ?? 0, gid: gid ?? account?.gid ?? 0 },
    unknown: [
      ...account === undefined ? [`user ${user}`] : [],
      ...gid === undefined && group !== "" ? [`group ${group}`] : [],
    ],
  };
}
