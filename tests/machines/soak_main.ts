/** Runs `soak.ts` in a network namespace of its own. The arguments go to `deno test`. */
import { ownNetworkVariable, unshareArgs } from "../../containers/testing/own_network.ts";

const file = new URL("soak.ts", import.meta.url).pathname;
const args = unshareArgs(Deno.execPath(), "test", "--allow-all", "--no-check", "--unstable-net", file, ...Deno.args);
const child = new Deno.Command("unshare", { args, env: { [ownNetworkVariable]: "own" } }).spawn();
Deno.exit((await child.status).code);
