/**
 * For tests that make bridges, pods and clusters of them: they run in a network namespace of their own, so that nothing
 * they send can leave the machine, and nothing that they make is left on it.
 */
import { requires, skipIf } from "../../platform/deno/test_tools.ts";

/** Set to "own" in a process that has its network namespace already. */
export const ownNetworkVariable = "SAUROPOD_TEST_NETWORK";

function reason(): string | null {
  if (Deno.build.os !== "linux") return "network namespaces need Linux";
  if (Deno.uid() !== 0) return "this test runs as root";
  return requires("unshare", "ip");
}

/**
 * The tests that `define` makes, run by a Deno of their own.
 * @param file `import.meta.url` of the caller, whose other tests belong into another file
 */
export function inOwnNetwork(file: string, define: () => void): void {
  if (Deno.env.get(ownNetworkVariable) === "own") return define();
  const missing = reason();
  const name = `${file.slice(file.lastIndexOf("/") + 1)}, in a network of its own`;
  Deno.test({
    ...skipIf(missing, name),
    async fn() {
      const test = [
        Deno.execPath(),
        "test",
        "--allow-all",
        "--no-check",
        "--quiet",
        "--unstable-net",
        new URL(file).pathname,
      ];
      const { success, stdout, stderr } = await new Deno.Command("unshare", {
        args: ["--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh", ...test],
        env: { [ownNetworkVariable]: "own", NO_COLOR: "1" },
      }).output();
      const said = [stdout, stderr].map((bytes) => new TextDecoder().decode(bytes)).join("\n");
      if (!success) throw new Error(said);
      console.log(said.trim().split("\n").slice(0, -1).join("\n"));
    },
  });
}
