import type { Command } from "../../system/mod.ts";
import { findExemptUnshare, unshareProgram } from "../runtime/mod.ts";
import type { IdMappings } from "./ids.ts";

/**
 * Commands that enter the namespaces of rootless mode, in which an ordinary user is root (ADR 36). `unshare` is part
 * of util-linux and of busybox, so every Linux has it.
 */

/**
 * Runs a command in a new user namespace, on the host's network. It has full access to the user's files and to no
 * others.
 * @param ids null maps only the user's own ID
 * @param options.mounts also create a mount namespace
 */
export function inUserNamespace(command: Command, ids: IdMappings | null, { mounts = false } = {}): Command {
  return inNamespaces(mounts ? ["--mount"] : [], command, ids);
}

/** Runs a command in new user, network and mount namespaces, which last as long as a process is in them. */
export function inOwnNetwork(command: Command, ids: IdMappings | null): Command {
  return inNamespaces(["--net", "--mount"], command, ids);
}

/** Runs a command in the namespaces that {@linkcode inOwnNetwork} created for process `pid`. */
export function wrapInNamespacesOf({ program, args }: Command, pid: number): Command {
  const enter = ["--target", String(pid), "--user", "--net", "--mount", "--preserve-credentials"];
  const exempt = findExemptUnshare();
  if (exempt === null) return { program: "nsenter", args: [...enter, program, ...args] };
  // Without options, unshare only passes on its AppArmor profile, which the processes already there have too.
  return { program: exempt, args: ["nsenter", ...enter, program, ...args] };
}

function inNamespaces(more: readonly string[], { program, args }: Command, ids: IdMappings | null): Command {
  const unshare = unshareProgram();
  if (ids === null) return { program: unshare, args: ["--user", "--map-root-user", ...more, program, ...args] };
  const uids = ids.uids.join(" ");
  const gids = ids.gids.join(" ");
  return { program: "sh", args: ["-c", enterWithIds, "sh", unshare, uids, gids, more.join(" "), program, ...args] };
}

/**
 * ID mappings must be written from outside, after the process has entered the namespace. A short-lived background
 * process does that. The main process keeps its pid, input and output, and waits for the GID map, which is written
 * last. If newuidmap fails, its error is printed and only the user's own ID is mapped.
 */
const enterWithIds = `
unshare=$1 uids=$2 gids=$3 kinds=$4; shift 4
outside=$(readlink /proc/self/ns/user)
giveIds() {
  while kill -0 $$ 2>/dev/null; do
    inside=$(readlink /proc/$$/ns/user 2>/dev/null)
    if [ -n "$inside" ] && [ "$inside" != "$outside" ]; then
      newuidmap $$ $uids && newgidmap $$ $gids && return
      echo "0 $(id -u) 1" >/proc/$$/uid_map
      echo deny >/proc/$$/setgroups
      echo "0 $(id -g) 1" >/proc/$$/gid_map
      return
    fi
    sleep 0.01
  done
}
(giveIds </dev/null >/dev/null &)
exec "$unshare" --user $kinds sh -c '
  tries=0
  until read -r _ </proc/self/gid_map; do
    tries=$((tries + 1))
    [ $tries -lt 500 ] || { echo "timed out waiting for the ID mappings of the user namespace" >&2; exit 1; }
    sleep 0.01
  done
  exec "$@"' sh "$@"
`;
