import assert from "node:assert/strict";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { TestHome } from "../e2e/harness.ts";
import { connectMachine, homeAddress, tryMachine } from "../e2e/second_machine.ts";
import { testWith } from "../../platform/deno/test_tools.ts";

const echo = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "echo" },
  spec: {
    replicas: 2,
    selector: { matchLabels: { app: "echo" } },
    template: {
      metadata: { labels: { app: "echo" } },
      spec: {
        terminationGracePeriodSeconds: 1,
        topologySpreadConstraints: [{
          maxSkew: 1,
          topologyKey: "kubernetes.io/hostname",
          whenUnsatisfiable: "DoNotSchedule",
          labelSelector: { matchLabels: { app: "echo" } },
        }],
        containers: [{
          name: "echo",
          image: "sauropod.dev/echo:1",
          ports: [{ containerPort: 8080, hostPort: 8088 }],
          readinessProbe: { httpGet: { path: "/healthz", port: 8080 }, periodSeconds: 1 },
        }],
      },
    },
  },
};
const service = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "echo" },
  spec: { selector: { app: "echo" }, ports: [{ port: 80, targetPort: 8080 }] },
};
const client = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "client" },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [{ name: "client", image: "sauropod.dev/host:1", command: ["sleep", "infinity"] }],
  },
};

/** Prints what a URL answers, or why it does not. Trusts the cluster's authority alone. */
const ask =
  `const options = { caCerts: [Deno.readTextFileSync("/var/run/secrets/kubernetes.io/serviceaccount/ca.crt")] };
const headers = { accept: "application/json" };
const signal = AbortSignal.timeout(10_000);
const answer = await fetch(Deno.args[0], { headers, signal, client: Deno.createHttpClient(options) }).then((r) => r.text(), String);
console.log(answer);`;

async function isHealthy(url: string): Promise<boolean> {
  return await fetch(`${url}/healthz`).then((response) => response.text(), String) === "ok";
}

async function refuses(hostname: string, port: number): Promise<boolean> {
  try {
    (await Deno.connect({ hostname, port })).close();
    return false;
  } catch (error) {
    return error instanceof Deno.errors.ConnectionRefused;
  }
}

asRootInOwnNetwork(import.meta.url, () => {
  testWith(
    ["busybox"],
    "isolated pods reach each other, Services and the API, from other machines too, and down leaves no trace of their network",
    async () => {
      const machine = await connectMachine();
      try {
        await using test = await TestHome.make();
        const flags = ["--runtime", "container", "--control-planes", "1", "--workers", "2", "--listen", homeAddress];
        const up = await test.cluster(["up", ...flags, "--wait", "90s"], { timeoutMs: 120_000 });
        assert.equal(up.code, 0, up.stderr);
        await test.apply([echo, service, client].map((each) => JSON.stringify(each)).join("\n"));
        await test.ok("rollout", "status", "deploy/echo", "--timeout=60s");
        await test.ok("wait", "--for=condition=Ready", "pod/client", "--timeout=30s");
        const field = async (...args: string[]) => (await test.ok("get", ...args)).trim();
        const askFrom = (pod: string, url: string) =>
          test.ok("exec", pod, "--", "/sauropod/deno", "eval", "--no-config", ask, url);
        const fromPod = (url: string) => askFrom("client", url);

        const [one = "", two = ""] = await test.podFields("app=echo", ".status.podIP");
        const own = await field("pod", "client", "-o", "jsonpath={.status.podIP}");
        for (const address of [one, two]) {
          const { request } = JSON.parse(await fromPod(`http://${address}:8080/`));
          assert.equal(request.remote, own, "pods see each other's own addresses");
        }
        const clusterIP = await field("service", "echo", "-o", "jsonpath={.spec.clusterIP}");
        assert.match(await fromPod(`http://${clusterIP}/`), /"pod":"echo-/);
        const api = await field("service", "kubernetes", "-o", "jsonpath={.spec.clusterIP}");
        assert.match(await fromPod(`https://${api}/livez`), /^ok/, "with a certificate for this address");
        for (const node of await test.podFields("app=echo", ".status.hostIP")) {
          await test.until(`the hostPort of ${node} answers`, () => isHealthy(`http://${node}:8088`));
        }

        const stop = await test.cluster(["stop"]);
        assert.equal(stop.code, 0, stop.stderr);
        assert.doesNotMatch(await Deno.readTextFile("/proc/net/dev"), /sp-/);
        const start = await test.cluster(["start", "--wait", "90s"], { timeoutMs: 120_000 });
        assert.equal(start.code, 0, start.stderr);
        await test.until("the Service answers again", () => isHealthy(`http://${clusterIP}`));
        await tryMachine(machine, { home: test, ask: askFrom, client: "client", clusterIP });
        await test.ok("scale", "deploy/echo", "--replicas=0");
        await test.until("a Service without pods refuses", () => refuses(clusterIP, 80));
      } finally {
        machine.kill("SIGKILL");
        await machine.status;
      }
      assert.doesNotMatch(await Deno.readTextFile("/proc/net/dev"), /sp-/);
      assert.doesNotMatch(await Deno.readTextFile("/proc/net/fib_trie"), /-- 10\./);
    },
  );
});
