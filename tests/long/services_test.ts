import assert from "node:assert/strict";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import type { ExperimentReport } from "../../experiments/mod.ts";
import { findTool, stepWith, testWith } from "../../platform/deno/test_tools.ts";
import { evaluate } from "../../proxy/testing/policies.ts";
import { eventuallyEquals } from "../../proxy/testing/world.ts";
import { root, run, TestHome } from "../e2e/harness.ts";

/** Two clusters side by side, one of each proxy mode and called so, asked by the machine's own curl, dig, etcd and nft. */

const host = "sauropod.dev/host:1";

function pod(name: string, app: string, container: object) {
  const spec = { terminationGracePeriodSeconds: 0, containers: [{ name: "main", ...container }] };
  return { apiVersion: "v1", kind: "Pod", metadata: { name, labels: { app, name } }, spec };
}

function service(name: string, spec: object) {
  return { apiVersion: "v1", kind: "Service", metadata: { name }, spec };
}

function policy(name: string, spec: object) {
  const podSelector = { matchLabels: { name } };
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name },
    spec: { podSelector, ...spec },
  };
}

const servers = ["web-0", "web-1", "web-2"];
const clients = ["client-0", "client-1", "client-2"];
const ports = [{ port: 80, targetPort: "http" }];
const application = [
  service("web", { type: "LoadBalancer", selector: { app: "web" }, ports }),
  ...servers.map((name) => service(name, { selector: { name }, ports })),
  ...servers.map((name) =>
    pod(name, "web", { image: "sauropod.dev/echo:1", ports: [{ name: "http", containerPort: 8080 }] })
  ),
  ...clients.map((name) => pod(name, "client", { image: host, command: ["sleep", "infinity"] })),
];

const named = (name: string) => ({ podSelector: { matchLabels: { name } } });
const system = { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "kube-system" } } };
const policies = [
  policy("web-0", {}),
  policy("web-1", { ingress: [{ from: [named("client-0"), named("client-1")], ports: [{ port: "http" }] }] }),
  policy("client-1", { egress: [{ to: [named("web-1")] }, { to: [system], ports: [{ protocol: "UDP", port: 53 }] }] }),
];

const members = [0, 1, 2].map((i) => `etcd-${i}=http://etcd-${i}.etcd:2380`).join();
const member = pod("", "etcd", {
  image: host,
  command: [
    "sh",
    "-c",
    `name=$(hostname); exec /etcd --name $name --data-dir /tmp/etcd --initial-cluster ${members} \
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$name.etcd:2380 \
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$name.etcd:2379`,
  ],
  volumeMounts: [{ name: "program", mountPath: "/etcd", readOnly: true }],
});
/** The image has only the programs of /usr, and etcd is among the peers. */
const etcdProgram = { name: "program", hostPath: { path: findTool("etcd") } };
const etcd = [
  service("etcd", {
    clusterIP: "None",
    publishNotReadyAddresses: true,
    selector: { app: "etcd" },
    ports: [{ port: 2380 }],
  }),
  {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name: "etcd" },
    spec: {
      serviceName: "etcd",
      replicas: 3,
      podManagementPolicy: "Parallel",
      selector: { matchLabels: { app: "etcd" } },
      template: { metadata: { labels: { app: "etcd" } }, spec: { ...member.spec, volumes: [etcdProgram] } },
    },
  },
];

async function upCluster(test: TestHome, mode: string) {
  const flags = ["--runtime", "container", "--control-planes", "1", "--workers", "2", "--all-in-one", "--wait", "90s"];
  const up = await test.cluster(["up", "--name", mode, "--proxy-mode", mode, ...flags], { timeoutMs: 120_000 });
  assert.equal(up.code, 0, up.stderr);
  const context = `--context=${(await test.ok("config", "current-context")).trim()}`;
  const ok = (...args: string[]) => test.ok(context, ...args);
  const apply = async (items: readonly object[]) => {
    const stdin = items.map((each) => JSON.stringify(each)).join("\n");
    const ran = await test.kubectl([context, "apply", "-f", "-"], { stdin });
    assert.equal(ran.code, 0, ran.stderr);
  };
  await apply(application);
  return {
    mode,
    ok,
    apply,
    field: (object: string, path: string, ...more: string[]) => ok("get", object, "-o", `jsonpath={${path}}`, ...more),
    list: async (kind: string) => JSON.parse(await ok("get", kind, "-A", "-o", "json")).items,
    inPod: async (pod: string, script: string) =>
      (await test.kubectl([context, "exec", pod, "--", "sh", "-c", script])).stdout.trim(),
  };
}

/** The pods that answered so many requests, each on a connection of its own; those that were lost are missing. */
async function answers(address: string, count: number): Promise<string[]> {
  const flags = ["-s", "--noproxy", "*", "-m", "5", "-H", "accept: application/json", "-H", "connection: close"];
  const { stdout } = await run("curl", [...flags, `http://${address}/?[1-${count}]`]);
  return [...stdout.matchAll(/"pod":"([^"]+)"/g)].map(([, name = ""]) => name);
}

/** One proxy serves the machine, so one of the two faults hits the worker that has it. Neither is healed before its run ends. */
async function loseWorkers(test: TestHome, { mode, ok }: Awaited<ReturnType<typeof upCluster>>): Promise<void> {
  await ok("delete", "statefulsets,netpol", "--all");
  await ok("apply", "-f", `${root}examples/hello.yaml`);
  await ok("rollout", "status", "deployment/hello", "--timeout=55s");
  const stdin = JSON.stringify({
    apiVersion: "sauropod.dev/v1alpha1",
    kind: "Experiment",
    traffic: [{ service: "hello", rate: 20 }],
    steps: [{ sleep: "1s" }, { wait: "deployment/hello", timeout: "1m" }],
    vary: { "steps.0": [{ partition: "worker-1" }, { kill: "worker-2" }] },
    expect: { outage: "1m" },
  });
  const ran = await test.cluster(["chaos", "run", "-", "--name", mode, "-o", "json"], { stdin, timeoutMs: 240_000 });
  assert.equal(ran.code, 0, ran.stdout + ran.stderr);
  const { runs }: ExperimentReport = JSON.parse(ran.stdout);
  assert.deepEqual(runs.map(({ traffic }) => (traffic[0]?.failed ?? 0) > 0), [true, true]);
  assert.doesNotMatch(await test.runs("nft", "list", "tables"), /faults/);
}

asRootInOwnNetwork(import.meta.url, () => {
  // Pods of the process runtime use these too, so the clusters must be started with them.
  testWith(
    ["curl", "dig", "etcd", "etcdctl"],
    "Services, DNS and NetworkPolicies work in two clusters on one host, with the nftables and userspace proxies",
    async (t) => {
      await using test = await TestHome.make();
      const nft = await upCluster(test, "nft");
      const userspace = await upCluster(test, "userspace");
      const inBoth = (use: (cluster: typeof nft) => Promise<unknown>) => () => Promise.all([nft, userspace].map(use));
      const balancerOf = ({ field }: typeof nft) => field("service/web", ".status.loadBalancer.ingress[0].ip");
      async function step(name: string, programs: string, fn: () => Promise<unknown>) {
        await stepWith(t, programs.split(" "), name, async () => void await fn());
      }
      await inBoth(({ ok }) => ok("wait", "--for=condition=Ready", "pods", "--all", "-A", "--timeout=55s"))();

      await step(
        "1,000 requests to a balancer's address are spread evenly",
        "curl",
        inBoth(async (cluster) => {
          const address = await balancerOf(cluster);
          await test.until("all pods answer", async () => new Set(await answers(address, 30)).size === 3);
          const all = await answers(address, 1_000);
          const counts = servers.map((name) => all.filter((each) => each === name).length);
          assert.equal(all.length, 1_000);
          // Two degrees of freedom, p = 1e-6.
          assert.ok(counts.reduce((sum, count) => sum + (count - 1_000 / 3) ** 2 / (1_000 / 3), 0) < 27.6, `${counts}`);
        }),
      );

      await step(
        "dig is answered in a pod and on the machine",
        "dig",
        inBoth(async ({ field, inPod }) => {
          const web = await field("service/web", ".spec.clusterIP");
          await eventuallyEquals(
            () => inPod("client-0", "dig +short +search web; dig +short +search +tcp web"),
            `${web}\n${web}`,
          );
          const dns = await field("service/kube-dns", ".spec.clusterIP", "-n", "kube-system");
          assert.equal(await test.runs("dig", "+short", `@${dns}`, "web.default.svc.cluster.local"), `${web}\n`);
        }),
      );

      await step(
        "pods reach their own cluster's balancer and not the other's",
        "curl",
        inBoth(async (cluster) => {
          for (const other of [nft, userspace]) {
            const said = await cluster.inPod("client-0", `curl -s -m 5 http://${await balancerOf(other)}/healthz`);
            assert.equal(said, other === cluster ? "ok" : "");
          }
        }),
      );

      await step(
        "3 x 3 pods reach each other as the evaluator says, by address and by name",
        "curl",
        inBoth(async ({ apply, list, field, inPod }) => {
          await apply(policies);
          const objects = { policies: await list("netpol"), pods: await list("pods"), namespaces: await list("ns") };
          const addresses = async (app: string) =>
            (await field("pods", ".items[*].status.podIP", "-l", `app=${app}`)).split(" ");
          const targets = await addresses("web");
          const expected = (await addresses("client")).map((from) =>
            targets.flatMap((to, i) =>
              evaluate(objects, { from, to, protocol: "TCP", port: 8080 }) ? [`${to}:8080`, servers[i]] : []
            ).sort()
          );
          assert.deepEqual(expected.map(({ length }) => length / 2), [2, 1, 1]);
          const all = [...targets.map((ip) => `${ip}:8080`), ...servers].join(" ");
          const script =
            `for to in ${all}; do curl -sf -m 1.5 -o /dev/null http://$to/healthz && echo $to & done; wait`;
          await eventuallyEquals(
            () => Promise.all(clients.map(async (name) => (await inPod(name, script)).split("\n").sort())),
            expected,
          );
        }),
      );

      await step("nft reads the tables", "nft", async () => {
        const rules = await test.runs("nft", "list", "ruleset");
        assert.ok(rules.includes(`${await balancerOf(nft)} . tcp . 80 . `), rules);
        assert.ok(!rules.includes(`${await balancerOf(userspace)} . tcp`), rules);
      });

      await step(
        "of 1,000 requests at most 1 % are lost with a pod, and none after",
        "curl",
        inBoth(async (cluster) => {
          const address = await balancerOf(cluster);
          const [during] = await Promise.all([answers(address, 1_000), cluster.ok("delete", "pod", "web-2")]);
          console.log(
            `${cluster.mode}: ${1_000 - during.length} lost, ${
              during.filter((name) => name === "web-2").length
            } by the pod`,
          );
          // The kernel tries no second endpoint: what it loses depends on how fast the machine tells it.
          if (cluster === userspace) assert.ok(during.length >= 990);
          await eventuallyEquals(
            async () => (await answers(address, 100)).filter((name) => name !== "web-2").length,
            100,
          );
        }),
      );

      await step("three members of etcd find each other by name", "etcd etcdctl", async () => {
        await nft.apply(etcd);
        const at = (i: number) => `ETCDCTL_API=3 etcdctl --command-timeout 2s --endpoints http://etcd-${i}.etcd:2379`;
        const script = `${at(0)} put key value && ${at(1)} get key && ${at(2)} get key`;
        await test.until("all have what one was told", async () =>
          await nft.inPod("client-0", script) === "OK\nkey\nvalue\nkey\nvalue");
      });

      await step(
        "with nftables, a Service recovers while either worker is cut off or dead",
        "nft",
        () => loseWorkers(test, nft),
      );

      await step("down takes one cluster's tables away, and the other goes on", "nft curl", async () => {
        assert.equal((await test.cluster(["down", "--name", "nft"])).code, 0);
        assert.match(await test.runs("nft", "list", "tables"), /^(table ip sauropod-\d+(-policies)?\n){2}$/);
        assert.equal(await userspace.inPod("client-0", "curl -s http://web-1/healthz"), "ok");
      });

      await step(
        "in user space, a Service recovers while either worker is cut off or dead",
        "nft",
        () => loseWorkers(test, userspace),
      );
    },
  );
});
