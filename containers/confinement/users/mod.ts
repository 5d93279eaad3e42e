import { fromUtf8 } from "../../../base/bytes.ts";
import { maxAccountsBytes } from "../limits.ts";
import { type Account, type Group, idIn, maxId, parseGroups, parsePasswd } from "./accounts.ts";
import { type LayerFiles, readInLayers } from "./layers.ts";

export { parseGroups, parsePasswd } from "./accounts.ts";
export { type LayerFiles, readInLayers } from "./layers.ts";

/** Whom a pod wants its container to run as. */
export interface UserRequest {
  /** Absent: the image's. */
  readonly uid?: number;
  readonly gid?: number;
  /** Added to all others. */
  readonly groups: readonly number[];
  /** `Merge`: also those that the container's /etc/group has the user in. */
  readonly groupsPolicy: "Merge" | "Strict";
}

export interface ContainerUser {
  readonly uid: number;
  readonly gid: number;
  /** With `gid`. */
  readonly groups: readonly number[];
  /** For HOME, where nobody has set it. */
  readonly home: string;
}

export class UserError extends Error {
  override readonly name = "UserError";
}

/**
 * Who a container's first process is. Names are those of its own files, which need not be there for numbers.
 * @param imageUser `USER` of the image: "", `nginx`, `nginx:www`, `1000:1000`
 * @param layers what the container's root is made of, the uppermost first
 * @throws {UserError} for a name that is in no file
 */
export function resolveUser(imageUser: string, requested: UserRequest, layers: readonly LayerFiles[]): ContainerUser {
  const read = (path: string) => fromUtf8(readInLayers(layers, path, maxAccountsBytes) ?? new Uint8Array(0));
  const accounts = parsePasswd(read("/etc/passwd"));
  const groups = parseGroups(read("/etc/group"));

  const [userPart = "", groupPart = ""] = requested.uid === undefined
    ? imageUser.split(":", 2)
    : [String(requested.uid)];
  const account = accountOf(userPart === "" ? "0" : userPart, accounts);
  const gid = requested.gid ?? (groupPart === "" ? account.gid : groupOf(groupPart, groups));
  // An image that names the group means that one alone; so do those who ask for `Strict`.
  const isMember = ({ members }: Group) => members.includes(account.name);
  const own = groupPart !== "" || requested.groupsPolicy === "Strict" || account.name === ""
    ? []
    : groups.filter(isMember);
  return {
    uid: account.uid,
    gid,
    groups: [...new Set([gid, ...own.map((each) => each.gid), ...requested.groups])],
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
  const id = idIn(text);
  if (id !== null) return id;
  throw new UserError(`${text.slice(0, 32)} is not a valid user or group ID: they range from 0 to ${maxId}`);
}
