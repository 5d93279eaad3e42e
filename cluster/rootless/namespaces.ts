import type { Command } from "../host/command.ts";
import type { IdMappings } from "./ids.ts";

/**
 * What an ordinary user's containers stand on: namespaces in which that user is root (ADR 36). `unshare` is a part of
 * util-linux and of busybox, so every Linux has it.
 */

export type { Command };

/**
 * The user is root there of its own files, whatever their modes say, and of nothing else; the network is the machine's.
 * @param ids null: no others than the user's own
 * @param options.mounts it may mount, which nobody outside sees
 */
export function inUserNamespace(command: Command, ids: IdMappings | null, { mounts = false } = {}): Command {
  return inNamespaces(mounts ? ["--mount"] : [], command, ids);
}

/** With a network of its own, too, and mounts that nobody outside sees. All of it goes with its last process. */
export function inOwnNetwork(command: Command, ids: IdMappings | null): Command {
  return inNamespaces(["--net", "--mount"], command, ids);
}

/** In the namespaces that {@linkcode inOwnNetwork} has made for another process. */
export function inNamespacesOf({ program, args }: Command, pid: number): Command {
  const enter = ["--target", String(pid), "--user", "--net", "--mount", "--preserve-credentials"];
  return { program: "nsenter", args: [...enter, program, ...args] };
}

function inNamespaces(more: readonly string[], { program, args }: Command, ids: IdMappings | null): Command {
  if (ids === null) return { program: "unshare", args: ["--user", "--map-root-user", ...more, program, ...args] };
  const [uids, gids] = [ids.uids.join(" "), ids.gids.join(" ")];
  return { program: "sh", args: ["-c", enterWithIds, "sh", uids, gids, more.join(" "), program, ...args] };
}

/**
 * Ids are given from outside to a process that is inside already. So one process stays behind for a moment, does that, and
 * goes; the other keeps its number, its input and its output, and waits for its group ids, which come last. What
 * newuidmap refuses is said, and the user's own id is taken, as without ranges.
 */
const enterWithIds = `
uids=$1 gids=$2 kinds=$3; shift 3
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
exec unshare --user $kinds sh -c '
  tries=0
  until read -r _ </proc/self/gid_map; do
    tries=$((tries + 1))
    [ $tries -lt 500 ] || { echo "nobody gives ids to this namespace" >&2; exit 1; }
    sleep 0.01
  done
  exec "$@"' sh "$@"
`;
