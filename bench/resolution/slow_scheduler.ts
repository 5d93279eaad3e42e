/** A scheduler for `--scheduler-command`. It waits as many milliseconds as its argument says, and takes the next node. */
import type { Node, Pod } from "../../api/gen/types.ts";
import { nodes, pods } from "../../api/resources.ts";
import { createInformer, createRestClient, createTransport } from "../../client/mod.ts";
import { readKubeconfig } from "../../client/read_kubeconfig.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import { block } from "./delay.ts";

const platform = cliPlatform();
const access = { ...readKubeconfig(await Deno.readTextFile(Deno.env.get("KUBECONFIG") ?? "")), remote: false };
const client = createRestClient(createTransport(access, platform), { encoding: "json", userAgent: "slow-scheduler" });
const knownNodes = createInformer<Node>(client, nodes, {}, platform);
const waitingPods = createInformer<Pod>(client, pods, { fieldSelector: "spec.nodeName=", gatherMs: 0 }, platform);
let placed = 0;

async function schedule({ metadata: { name = "", namespace = "", uid = "" } = {} }: Readonly<Pod>): Promise<void> {
  block(Number(Deno.args[0]));
  // The first pod of a run may be seen before the first node.
  while (knownNodes.list().length === 0) await platform.timers.sleep(10);
  const candidates = knownNodes.list();
  const node = candidates[placed++ % candidates.length]?.metadata?.name ?? "";
  await client.bind(namespace, name, uid, node);
}

waitingPods.subscribe({ added: (pod) => void schedule(pod) });
knownNodes.start();
waitingPods.start();
