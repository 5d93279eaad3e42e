import { fromUtf8 } from "../../../base/bytes.ts";
import { maxAccountFileBytes } from "../limits.ts";
import { type Account, type Group, maxId, parseGroups, parseNumericId, parsePasswd } from "./accounts.ts";
import { type LayerFiles, readFileFromLayers } from "./layers.ts";

export { parseGroups, parsePasswd } from "./accounts.ts";
export { type LayerFiles, readFileFromLayers } from "./layers.ts";

export interface UserRequest {
  /** `runAsUser`. It defaults to the image's user. */
  readonly uid?: number;
  readonly gid?: number;
  readonly groups: readonly number[];
  /** `supplementalGroupsPolicy`. `Merge` adds the groups that list the user in the image's /etc/group. */
  readonly groupsPolicy: "Merge" | "Strict";
}

export interface ContainerUser {
  readonly uid: number;
  readonly gid: number;
  /** The supplementary groups, including `gid`. */
  readonly groups: readonly number[];
  /** The default value of HOME. */
  readonly home: string;
}

export class UserError extends Error {
  override readonly name = "UserError";
}

/**
 * Resolves the user of a container's process (OCI `process.user`). Names are looked up in the image's /etc/passwd and
 * /etc/group; numeric IDs need no entry there.
 * @param imageUser the image's `USER`, such as "", `nginx`, `nginx:www` or `1000:1000`
 * @param layers the layers of the rootfs, uppermost first
 * @throws {UserError} for an unknown name
 */
export function resolveUser(imageUser: string, requested: UserRequest, layers: readonly LayerFiles[]): ContainerUser {
  const read = (path: string) => fromUtf8(readFileFromLayers(layers, path, maxAccountFileBytes) ?? new Uint8Array(0));
  const accounts = parsePasswd(read("/etc/passwd"));
  const groups = parseGroups(read("/etc/group"));

  const [userPart = "", groupPart = ""] = requested.uid === undefined
    ? imageUser.split(":", 2)
    : [String(requested.uid)];
  const account = accountOf(userPart === "" ? "0" : userPart, accounts);
  const gid = requested.gid ?? (groupPart === "" ? account.gid : groupOf(groupPart, groups));
  // Memberships from /etc/group are ignored if the image names a group or the policy is `Strict`.
  const isMember = ({ members }: Group) => members.includes(account.name);
  const imageGroups = groupPart !== "" || requested.groupsPolicy === "Strict" || account.name === ""
    ? []
    : groups.filter(isMember);
  return {
    uid: account.uid,
    gid,
    groups: [...new Set([gid, ...imageGroups.map((each) => each.gid), ...requested.groups])],
    home: account.home === "" ? "/" : account.home,
  };
}

function accountOf(user: string, accounts: readonly Account[]): Account {
  if (!/^\d+$/.test(user)) {
    const found = accounts.find(({ name }) => name === user);
    if (found !== undefined) return found;
    throw new UserError(`unable to find user ${user}: no matching entries in passwd file`);
  }
  const uid = checkedId(user);
  return accounts.find((each) => each.uid === uid) ?? { name: "", uid, gid: 0, home: "" };
}

function groupOf(group: string, groups: readonly Group[]): number {
  if (/^\d+$/.test(group)) return checkedId(group);
  const found = groups.find(({ name }) => name === group);
  if (found !== undefined) return found.gid;
  throw new UserError(`unable to find group ${group}: no matching entries in group file`);
}

function checkedId(text: string): number {
  const id = parseNumericId(text);
  if (id !== null) return id;
  throw new UserError(`${text.slice(0, 32)} is not a valid user or group ID: they range from 0 to ${maxId}`);
}
