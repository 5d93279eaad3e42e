import assert from "node:assert/strict";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { checkMetrics } from "../../platform/deno/test_metrics.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { TestHome } from "../e2e/harness.ts";

const objects = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: client }
spec:
  terminationGracePeriodSeconds: 0
  volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
  containers:
    - name: client
      image: sauropod.dev/host:1
      command: [tail, -f, /dev/null]
      resources: { limits: { cpu: "1" } }
      readinessProbe: { exec: { command: ["true"] }, periodSeconds: 1, timeoutSeconds: 10 }
      volumeMounts: [{ name: data, mountPath: /data }]
`;

const denyEgress = `
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: only-api }
spec:
  podSelector: {}
  policyTypes: [Egress]
  egress: [{ to: [{ ipBlock: { cidr: ADDRESS/32 } }], ports: [{ port: 6443 }] }]
`;

asRootInOwnNetwork(import.meta.url, () => {
  testWith(["curl"], "the control plane appears as kube-system pods, as in kind", async (t) => {
    await using test = await TestHome.make({ SAUROPOD_RUNTIME: "" });
    const shape = ["--control-planes", "1", "--workers", "1", "--runtime", "container", "--addons", "storage"];
    const up = await test.cluster(["up", ...shape, "--wait", "120s"], { timeoutMs: 180_000 });
    assert.equal(up.code, 0, up.stderr);
    const system = (...args: string[]) => test.ok("-n", "kube-system", ...args);
    const field = (pod: string, path: string) => system("get", "pod", `${pod}-worker-1`, "-o", `jsonpath={${path}}`);
    const endpoint = () => test.ok("get", "endpointslice/kubernetes", "-o", "jsonpath={.endpoints[*].addresses[0]}");
    async function apply(text: string): Promise<void> {
      await Deno.writeTextFile(`${test.home}/objects.yaml`, text);
      await test.ok("apply", "-f", `${test.home}/objects.yaml`);
    }
    /** Returns the status code with which a URL answers the pod, which verifies certificates. "000" is no answer. */
    async function status(url: string, token = ""): Promise<string> {
      const ca = "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt";
      const header = token === "" ? [] : ["-H", `Authorization: Bearer ${token}`];
      const curl = ["curl", "-s", "-m", "10", "--cacert", ca, "-o", "/dev/null", "-w", "%{http_code}", ...header, url];
      return await test.ok("exec", "client", "--", "sh", "-c", '"$@"; true', "sh", ...curl);
    }
    await apply(objects);
    await test.ok("apply", "-f", "examples/prometheus/rbac.yaml");
    await test.ok("wait", "--for=condition=Ready", "pod/client", "--timeout=55s");
    await system("wait", "--for=condition=Ready", "pods", "--all", "--timeout=55s");

    await t.step("each component serves at its pod's IP, and requires the same authorization as upstream", async () => {
      const token = (await test.ok("create", "token", "prometheus", "--namespace", "monitoring")).trim();
      const anonymous = { "kube-apiserver": "401", "kube-scheduler": "403", "kube-controller-manager": "403" };
      for (const [pod, refusal] of [...Object.entries(anonymous), ["etcd", ""], ["kube-proxy", ""]] as const) {
        const address = await field(pod, ".status.podIP}:{.spec.containers[0].ports[0].containerPort");
        const url = `${refusal === "" ? "http" : "https"}://${address}/metrics`;
        assert.deepEqual([await status(url), await status(url, token)], [refusal || "200", "200"], pod);
      }
      assert.equal(await endpoint(), await field("kube-apiserver", ".status.podIP"));
      assert.equal(await status(`https://${await field("etcd", ".status.podIP")}:2379/`), "000");
    });

    await t.step("the kubelet measures the pod's limit, packets, probes and volumes", async () => {
      const raw = (path: string) => test.ok("get", "--raw", `/api/v1/nodes/worker-1/proxy${path}`);
      const wanted = {
        "/metrics": [
          "kubelet_volume_stats_available_bytes",
          "volume_manager_total_volumes",
          "storage_operation_duration_seconds_count",
          "kubelet_runtime_operations_total",
          "kubelet_cgroup_manager_duration_seconds_count",
        ],
        "/metrics/cadvisor": [
          "container_cpu_cfs_throttled_periods_total",
          "container_memory_cache",
          "container_network_receive_packets_total",
        ],
        "/metrics/probes": ["prober_probe_total", "prober_probe_duration_seconds_count"],
        "/metrics/slis": ["kubernetes_healthcheck"],
      };
      for (const [path, names] of Object.entries(wanted)) {
        const text = await raw(path);
        for (const name of names) assert.match(text, new RegExp(`^${name}\\{.*\\} \\d`, "m"));
      }
      assert.ok((await checkMetrics(await raw("/metrics/probes"))).has("prober_probe_total"));
      assert.equal(JSON.parse(await raw("/configz")).kubeletconfig.maxPods, 110);
    });

    await t.step("a component that is killed has a restart, an exit code and a previous log", async () => {
      const { pid } = (await test.status()).components.find(({ name }) => name === "scheduler-0") ?? {};
      assert.ok(typeof pid === "number");
      const following = system("logs", "--follow", "kube-scheduler-worker-1");
      await system("logs", "kube-scheduler-worker-1");
      Deno.kill(pid, "SIGKILL");
      assert.match(await following, /became leader/);
      const shown = ["restartCount", "lastState.terminated.exitCode", "ready"]
        .map((path) => `.status.containerStatuses[0].${path}`).join("} {");
      await test.until("the restart shows", async () => await field("kube-scheduler", shown) === "1 137 true", 60_000);
      assert.match(await system("logs", "--previous", "kube-scheduler-worker-1"), /became leader/);
      assert.equal(await field("etcd", ".status.containerStatuses[0].restartCount"), "0");
    });

    await t.step("an egress policy is evaluated against the address that the API shows", async () => {
      const address = await endpoint();
      await apply(denyEgress.replace("ADDRESS", address));
      const isDenied = async () => await status(`https://${address}:10259/healthz`) === "000";
      await test.until("the scheduler is out of reach", isDenied, 30_000);
      const clusterIP = await test.ok("get", "service/kubernetes", "-o", "jsonpath={.spec.clusterIP}");
      for (const host of [`${address}:6443`, clusterIP]) assert.equal(await status(`https://${host}/readyz`), "200");
    });

    await t.step("a cluster whose spec predates those addresses advertises them after a start", async () => {
      const address = await endpoint();
      const path = `${test.home}/clusters/default/cluster.json`;
      await test.clusterOk("stop");
      const { advertisesToPods, ...former } = JSON.parse(await Deno.readTextFile(path));
      assert.equal(advertisesToPods, true);
      await Deno.writeTextFile(path, JSON.stringify(former));
      assert.equal((await test.cluster(["start", "--wait", "120s"], { timeoutMs: 180_000 })).code, 0);
      assert.equal(await endpoint(), address);
    });
  });
});
