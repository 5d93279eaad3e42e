/** Small programs for the tests of `bench --scheduler-file`. The argument chooses one. */
import type { Job, Pod } from "../../api/gen/types.ts";
import { defineResource, jobs, nodes, pods } from "../../api/resources.ts";
import { createRestClient, createTransport } from "../../client/mod.ts";
import { readKubeconfig } from "../../client/read_kubeconfig.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import { hasTerminated } from "../../experiments/bench/live/simulated_nodes.ts";

const platform = cliPlatform();
const { KUBECONFIG = "", RUN_DIR, PORT } = Deno.env.toObject();
const access = { ...readKubeconfig(await Deno.readTextFile(KUBECONFIG)), remote: false };
const client = createRestClient(createTransport(access, platform), { encoding: "json", userAgent: "small-scheduler" });
const queues = defineResource("example.com", "v1", "Queue", "queues");

function targetOf({ metadata: { name = "", namespace = "" } = {} }: Pod | Job) {
  return { name, namespace };
}

/** Suspends every new Job. */
function serveWebhook(): void {
  const [cert = "", key = ""] = ["crt", "key"].map((each) => Deno.readTextFileSync(`${RUN_DIR}/tls.${each}`));
  Deno.serve({ hostname: "127.0.0.1", port: Number(PORT), cert, key }, async (call) => {
    const { request, ...review } = await call.json();
    const patch = btoa(JSON.stringify([{ op: "add", path: "/spec/suspend", value: true }]));
    return Response.json({ ...review, response: { uid: request.uid, allowed: true, patchType: "JSONPatch", patch } });
  });
}

/** Admits one Job at a time, if its queue exists. */
async function admit(): Promise<void> {
  const open = (await client.list<Job>(jobs)).items.filter(({ status }) => !status?.completionTime);
  const [next] = open;
  if (next === undefined || open.some(({ spec }) => !spec?.suspend)) return;
  await client.get(queues, next.metadata?.labels?.queue ?? "", next.metadata?.namespace);
  await client.patch(jobs, targetOf(next), "merge", { spec: { suspend: false } });
  console.log(`admitted ${next.metadata?.name}`);
}

let hasEndedEarly = false;

/** Gives one waiting pod an empty node, whatever its gang. It cheats on the pods whose user says so. */
async function schedule(): Promise<void> {
  const active = (await client.list<Pod>(pods)).items.filter((pod) => !hasTerminated(pod));
  const ofUser = (user: string) => active.filter(({ metadata }) => metadata?.labels?.user === user);
  const [dropped] = ofUser("drop");
  const next = active.find((pod) => !pod.spec?.nodeName && !ofUser("drop").includes(pod));
  if (next !== undefined) {
    const names = (await client.list(nodes)).items.map(({ metadata }) => metadata?.name);
    const node = names.find((name) =>
      ofUser("overfill").includes(next) || active.every(({ spec }) => spec?.nodeName !== name)
    );
    const { namespace, name } = targetOf(next);
    if (node !== undefined) await client.bind(namespace, name, next.metadata?.uid ?? "", node);
    return;
  }
  const [first, second] = ofUser("end-early").filter(({ status }) => status?.phase === "Running");
  if (first === undefined || second === undefined || dropped === undefined) return;
  if (hasEndedEarly) return await client.delete(pods, targetOf(dropped).name, targetOf(dropped).namespace);
  await client.patch(pods, { ...targetOf(first), subresource: "status" }, "merge", { status: { phase: "Succeeded" } });
  hasEndedEarly = true;
}

const admits = Deno.args[0] === "admit";
if (admits) serveWebhook();
while (true) {
  await (admits ? admit() : schedule()).catch(console.error);
  await platform.timers.sleep(30);
}
