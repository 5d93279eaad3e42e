/** Runs tests in a separate network namespace, so that their traffic cannot leave and nothing is left behind. */
import { requires, skipIf } from "../../platform/deno/test_tools.ts";

/** Set to "own" in a process that already runs in its own network namespace. */
export const ownNetworkVariable = "SAUROPOD_TEST_NETWORK";

const isRoot = Deno.uid() === 0;

/** Returns the `unshare` arguments to run a command in a new network namespace, plus a user namespace if not root. */
export function unshareArgs(...command: readonly string[]): string[] {
  const user = isRoot ? [] : ["--map-root-user", "--mount"];
  return [...user, "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh", ...command];
}

/** Returns why this process cannot make a network namespace, or null if it can. */
export function skipReason(): string | null {
  if (Deno.build.os !== "linux") return "network namespaces need Linux";
  const missing = requires("unshare", "ip");
  if (missing !== null || isRoot) return missing;
  const { success } = new Deno.Command("unshare", { args: unshareArgs("true") }).outputSync();
  return success ? null : "this user cannot create user namespaces";
}

/** Runs `define`'s tests in another process. @param file the caller's `import.meta.url`, with no other tests */
export function inOwnNetwork(file: string, define: () => void): void {
  if (Deno.env.get(ownNetworkVariable) === "own") define();
  else testInChild(file, skipReason());
}

/** Like {@linkcode inOwnNetwork}, for tests that need more than a user namespace gives: cgroups, devices, other user IDs. */
export function asRootInOwnNetwork(file: string, define: () => void): void {
  if (isRoot) inOwnNetwork(file, define);
  else testInChild(file, "this test runs as root");
}

function testInChild(file: string, reason: string | null): void {
  Deno.test(skipIf(reason, `${file.slice(file.lastIndexOf("/") + 1)}, in a network of its own`), async (t) => {
    const flags = ["--allow-all", "--no-check", "--quiet", "--unstable-net"];
    const { success, stdout, stderr } = await new Deno.Command("unshare", {
      args: unshareArgs(Deno.execPath(), "test", ...flags, new URL(file).pathname),
      // D-Bus crosses network namespaces, so firewall-cmd would change the host's firewall.
      env: { [ownNetworkVariable]: "own", NO_COLOR: "1", DBUS_SYSTEM_BUS_ADDRESS: "unix:path=/nonexistent" },
    }).output();
    const output = [stdout, stderr].map((bytes) => new TextDecoder().decode(bytes)).join("\n");
    if (!success || !ranToItsEnd(output)) throw new Error(output);
    console.log(output.trim().split("\n").slice(0, -1).join("\n"));
    for (const name of ignoredTests(output)) await t.step({ name, ignore: true, fn() {} });
  });
}

/** Returns whether `deno test` ran all tests. Exit code 0 is not proof, since a test may call `Deno.exit(0)`. */
export function ranToItsEnd(output: string): boolean {
  return /^ok \| \d+ passed/m.test(output) && !/^(note|warning) .*called `?Deno\.exit\(/m.test(output);
}

export function ignoredTests(output: string): string[] {
  return [...output.matchAll(/^\s*(.+) \.\.\. ignored/gm)].map(([, name = ""]) => name);
}
