/** Runs the known scheduler for `--scheduler-command`. Its argument is its behaviour as JSON. */
import { createRestClient, createTransport } from "../../client/mod.ts";
import { readKubeconfig } from "../../client/read_kubeconfig.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import { block } from "./delay.ts";
import { startKnownScheduler } from "./known_scheduler.ts";

const platform = cliPlatform();
const access = { ...readKubeconfig(await Deno.readTextFile(Deno.env.get("KUBECONFIG") ?? "")), remote: false };
const client = createRestClient(createTransport(access, platform), { encoding: "json", userAgent: "slow-scheduler" });
startKnownScheduler(JSON.parse(Deno.args[0] ?? "{}"), { client, platform, block });
