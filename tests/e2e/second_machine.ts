import assert from "node:assert/strict";
import { run, TestHome } from "./harness.ts";
import { programPath } from "../../platform/deno/test_tools.ts";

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
  /** Returns the response that a pod of this name gets from a URL. */
  readonly ask: (pod: string, url: string) => Promise<string>;
  /** Two pods on the cluster's first machine: a client, and one that answers at port 80 of a Service. */
  readonly client: string;
  readonly clusterIP: string;
}

/** The machine joins by the printed command, and leaves again. */
export async function tryMachine(machine: Deno.ChildProcess, { home, ask, client, clusterIP }: Cluster): Promise<void> {
  await using away = await TestHome.make({}, machine.pid);
  const created = await home.cluster(["token", "create"]);
  assert.equal(created.code, 0, created.stderr);
  const [, printed = ""] = /^(?:npx -y deno@[\d.]+|deno) task cluster (join .*)\n$/.exec(created.stdout) ?? [];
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

  await tryVolumesAndImages(home, away);

  const left = await away.cluster(["leave", "--name", "elsewhere"]);
  assert.equal(left.code, 0, left.stderr);
  await home.until("the node has gone", async () => (await home.kubectl(["get", "node", "away"])).code !== 0);
}

/** Each machine builds an image, and the other runs it. A volume and its clone lie on the joined machine. */
async function tryVolumesAndImages(home: TestHome, away: TestHome): Promise<void> {
  for (const [machine, name] of [[home, "from-home:1"], [away, "from-away:1"]] as const) {
    const context = `${machine.home}/context`;
    await Deno.mkdir(context);
    await Deno.copyFile(programPath("busybox"), `${context}/busybox`);
    await Deno.writeTextFile(`${context}/Dockerfile`, `FROM scratch\nCOPY busybox /\nENV NAME=${name}`);
    const built = await machine.cluster(["image", "build", context, "-t", name]);
    assert.equal(built.code, 0, built.stderr);
  }
  const apply = (...objects: object[]) => home.apply(objects.map((each) => JSON.stringify(each)).join("\n"));
  const claim = (name: string, more: object = {}) => ({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name },
    spec: {
      storageClassName: "near",
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Mi" } },
      ...more,
    },
  });
  /** Runs a script with the claim of the same name at /data, where the scheduler puts it. */
  async function output(name: string, image: string, script: string, placement: object): Promise<string> {
    const command = ["/busybox", "sh", "-c", script];
    const container = { name, image, imagePullPolicy: "Never", command, volumeMounts: [{ name, mountPath: "/data" }] };
    const volumes = [{ name, persistentVolumeClaim: { claimName: name } }];
    const spec = { restartPolicy: "Never", containers: [container], volumes, ...placement };
    await apply({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec });
    await home.ok("wait", "--for=jsonpath={.status.phase}=Succeeded", `pod/${name}`, "--timeout=60s");
    return await home.ok("logs", name);
  }
  const on = (node: string) => ({ nodeSelector: { "kubernetes.io/hostname": node } });
  const preference = { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "NotIn", values: ["away"] }] };
  const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] };
  await apply(
    {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "near" },
      provisioner: "sauropod.dev/local",
      volumeBindingMode: "WaitForFirstConsumer",
    },
    claim("there"),
    claim("here"),
    claim("clone", { dataSource: { kind: "PersistentVolumeClaim", name: "there" } }),
  );
  await output("there", "from-home:1", "echo $NAME >/data/file", on("away"));
  assert.equal(await output("here", "from-away:1", "echo $NAME", on("worker-1")), "from-away:1\n");
  assert.equal(
    await output("clone", "from-home:1", "/busybox cat /data/file", { affinity: { nodeAffinity } }),
    "from-home:1\n",
  );
  const directories = async () =>
    (await Array.fromAsync(Deno.readDir(`${away.home}/clusters/elsewhere/volumes`))).filter(({ name }) =>
      name[0] !== "."
    );
  assert.equal((await directories()).length, 2);
  assert.match(
    (await away.cluster(["leave", "--name", "elsewhere"])).stderr,
    /data of local volumes are on this machine/,
  );
  await home.ok("delete", "pod,pvc", "there", "here", "clone");
  await home.until("the volumes are deleted where they lie", async () => (await directories()).length === 0);
}
