import assert from "node:assert/strict";
import { run, TestHome } from "./harness.ts";

export const homeAddress = "192.168.77.1";
const awayAddress = "192.168.77.2";

/** A second machine: a network namespace, with a cable to this one. Its process is its life, and the way to enter it. */
export async function connectMachine(): Promise<Deno.ChildProcess> {
  const machine = new Deno.Command("unshare", { args: ["--net", "sleep", "infinity"], stdin: "null" }).spawn();
  const own = await Deno.readLink("/proc/self/ns/net");
  while (await Deno.readLink(`/proc/${machine.pid}/ns/net`) === own) {
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  const there = `nsenter --target ${machine.pid} --net`;
  const made = await run("sh", [
    "-c",
    `set -e
    ip link add cable type veth peer name cable netns ${machine.pid}
    ip address add ${homeAddress}/24 dev cable
    ip link set cable up
    ${there} ip address add ${awayAddress}/24 dev cable
    ${there} ip link set cable up
    ${there} ip link set lo up`,
  ]);
  assert.equal(made.code, 0, made.stderr);
  return machine;
}

function pod(name: string, container: Record<string, unknown>) {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name },
    spec: { nodeName: "away", terminationGracePeriodSeconds: 0, containers: [{ name, ...container }] },
  };
}

const manifests = [
  pod("away", { image: "sauropod.dev/echo:1" }),
  pod("away-client", { image: "sauropod.dev/host:1", command: ["sleep", "infinity"] }),
];

export interface Cluster {
  readonly home: TestHome;
  /** What a URL answers to a pod of this name. */
  readonly ask: (pod: string, url: string) => Promise<string>;
  /** Of the cluster's first machine: a pod that asks, and one that answers at port 80 of a Service. */
  readonly client: string;
  readonly clusterIP: string;
}

/** The machine joins by the printed command, and leaves again. */
export async function tryMachine(machine: Deno.ChildProcess, { home, ask, client, clusterIP }: Cluster): Promise<void> {
  await using away = await TestHome.make({}, machine.pid);
  const created = await home.cluster(["token", "create"]);
  assert.equal(created.code, 0, created.stderr);
  const [, printed = ""] = /^(?:npx -y )?deno task cluster (join .*)\n$/.exec(created.stdout) ?? [];
  const join = (node: string) =>
    away.cluster([...printed.split(" "), "--name", "elsewhere", "--node-name", node], { timeoutMs: 90_000 });
  assert.match((await join("worker-1")).stderr, /The cluster has a node named "worker-1" already/);
  const joined = await join("away");
  assert.equal(joined.code, 0, joined.stderr);

  await home.apply(manifests.map((each) => JSON.stringify(each)).join("\n"));
  await home.ok("wait", "--for=condition=Ready", "pod/away", "pod/away-client", "--timeout=60s");
  const address = (await home.ok("get", "pod", "away", "-o", "jsonpath={.status.podIP}")).trim();
  assert.match(await ask(client, `http://${address}:8080/`), /"pod":"away"/);
  assert.match(
    await ask("away-client", `http://${clusterIP}/`),
    /"pod":"echo-/,
    "a Service's pods on the first machine",
  );
  const api = (await home.ok("get", "service", "kubernetes", "-o", "jsonpath={.spec.clusterIP}")).trim();
  assert.match(await ask("away-client", `https://${api}/livez`), /^ok/);
  assert.notEqual(await home.ok("logs", "away"), "");

  const byName = () => ask("away-client", "http://echo/");
  await home.until("the first machine's DNS answers", async () => /"pod":"echo-/.test(await byName()));

  const admit = async (...from: object[]) => {
    const spec = { podSelector: { matchLabels: { app: "echo" } }, ingress: [{ from }] };
    await home.apply(
      JSON.stringify({ apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata: { name: "echo" }, spec }),
    );
  };
  await admit({ podSelector: { matchLabels: { app: "nobody" } } });
  await home.until("a policy holds across machines", async () => !/"pod"/.test(await byName()));
  await admit({ podSelector: {} });
  await home.until("and lets through whom it names", async () => /"pod":"echo-/.test(await byName()));

  const left = await away.cluster(["leave", "--name", "elsewhere"]);
  assert.equal(left.code, 0, left.stderr);
  await home.until("the node has gone", async () => (await home.kubectl(["get", "node", "away"])).code !== 0);
}
