import type { Command } from "../../cluster/system/mod.ts";

/** Starts a shell in its own session that runs the command if its input ends without a line, as when we are killed. */
export function runIfKilled({ program, args }: Command): AsyncDisposable {
  const child = new Deno.Command("/bin/sh", {
    args: ["-c", 'read -r _ || exec "$@"', "sh", program, ...args],
    stdin: "piped",
    stdout: "null",
    stderr: "null",
    detached: true,
  }).spawn();
  return {
    async [Symbol.asyncDispose]() {
      await ReadableStream.from([Uint8Array.of(10)]).pipeTo(child.stdin).catch(() => {});
      await child.status;
    },
  };
}
