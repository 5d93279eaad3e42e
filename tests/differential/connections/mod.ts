/** The proxy subresources and WebSocket handshakes, against a backend that the suite starts. */
import { fileURLToPath } from "node:url";
import type { Result, SuiteOptions } from "../suite.ts";

/** kube-apiserver refuses to proxy to a loopback address. This one exists only in the suite's network namespace. */
export const backendAddress = "198.18.0.1";

/** Runs `main.ts` in a network namespace without a way out, and so on two servers of its own. */
export async function connectionsSuite({ only, target }: SuiteOptions): Promise<Result[]> {
  const script = `PATH=$PATH:/usr/sbin; ip link set lo up && ip address add ${backendAddress}/32 dev lo && exec "$@"`;
  const { success, stdout } = await new Deno.Command("unshare", {
    args: [
      ...Deno.uid() === 0 ? [] : ["--map-root-user"],
      ...["--net", "sh", "-c", script, "sh", Deno.execPath(), "run", "--allow-all", "--quiet", "--no-check"],
      ...["--unstable-net", fileURLToPath(new URL("main.ts", import.meta.url)), only.source, JSON.stringify(target)],
    ],
    stderr: "inherit",
  }).output();
  if (!success) throw new Error("The suite `connections` has failed to run. It needs a network namespace, and ip.");
  return JSON.parse(new TextDecoder().decode(stdout));
}
