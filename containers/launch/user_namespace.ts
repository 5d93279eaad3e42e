/** The user namespace of a sandbox (`hostUsers: false`), whose root is an unprivileged user on the host. */
import { MOUNT_ATTR, O } from "../syscalls/constants.ts";
import { type WordArray, wordArray } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import { openFile } from "./files.ts";

/** Maps a container's IDs to host IDs. An unmapped ID gives null. */
export interface IdMapping {
  uid(inside: number): number | null;
  gid(inside: number): number | null;
}

export const identityMapping: IdMapping = { uid: (id) => id, gid: (id) => id };

/** @param maps the contents of `/proc/PID/uid_map` and `/proc/PID/gid_map` */
export function parseIdMapping(maps: { readonly uids: string; readonly gids: string }): IdMapping {
  const uids = parseMap(maps.uids);
  const gids = parseMap(maps.gids);
  return { uid: (id) => toHostId(uids, id), gid: (id) => toHostId(gids, id) };
}

type Range = readonly [inside: number, outside: number, count: number];

function parseMap(text: string): Range[] {
  return text.trim().split("\n").map((line) => {
    const [inside = 0, outside = 0, count = 0] = line.trim().split(/\s+/).map(Number);
    return [inside, outside, count];
  });
}

function toHostId(ranges: readonly Range[], id: number): number | null {
  const range = ranges.find(([inside, , count]) => id >= inside && id < inside + count);
  return range === undefined ? null : range[1] + id - range[0];
}

/** Switches to UID and GID 0 of the user namespace. Until then the process has host IDs that are not mapped there. */
export function becomeRoot(steps: SyscallListBuilder): void {
  steps.must("become the sandbox's root", "setresgid", 0, 0, 0);
  steps.must("become the sandbox's root", "setresuid", 0, 0, 0);
}

/** The descriptor of the sandbox's user namespace. It is fixed because {@linkcode idmapAttr} contains it. */
const userNamespaceFd = 101;

export function openUserNamespace(steps: SyscallListBuilder, sandboxPid: number): void {
  const users = openFile(steps, `/proc/${sandboxPid}/ns/user`, O.RDONLY);
  steps.must("open the sandbox's user namespace", "dup3", users, userNamespaceFd, O.CLOEXEC);
  steps.may("close", users);
}

export function closeUserNamespace(steps: SyscallListBuilder): void {
  steps.may("close", userNamespaceFd);
}

/** The struct mount_attr of an ID-mapped mount, which shows files of host UID n as the sandbox's UID n. */
export const idmapAttr: WordArray = wordArray(MOUNT_ATTR.IDMAP, 0, 0, userNamespaceFd);
