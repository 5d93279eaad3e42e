/** Runs the live cluster's balancer in front of Kubernetes's apiservers. argv: its {@linkcode BalancerArguments} as JSON. */
import { cliPlatform } from "../../../cluster/host/access/mod.ts";
import { startBalancer } from "../../../cluster/host/balancer/mod.ts";
import type { BalancerChange } from "../subjects/subject.ts";
import { type BalancerArguments, balancerReadyLine } from "./program_log.ts";

const { listen, backends, timers }: BalancerArguments = JSON.parse(Deno.args[0] ?? "");
const platform = cliPlatform();
await startBalancer({
  listen: [listen],
  backends,
  timers,
  ca: await Deno.readTextFile("ca.crt"),
  onChange(address, change) {
    const apiServer = backends.find((each) => each.address === address)?.name ?? address;
    console.error(JSON.stringify({ wallMs: platform.clock.now(), apiServer, change } satisfies BalancerChange));
  },
}, platform).ready;
console.error(balancerReadyLine);
