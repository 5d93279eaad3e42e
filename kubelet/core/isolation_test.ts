import assert from "node:assert/strict";
import type { Container, Pod } from "../../api/gen/types.ts";
import { hostNetworkHostsFile, podHostsFile, podNames } from "./host_names.ts";
import { containerIsolation, sandboxIsolation } from "./isolation.ts";
import { runAsNonRootError } from "./security.ts";

const gibibyte = 2 ** 30;
const node = { seccompDirectory: "/k/seccomp", memoryBytes: 4 * gibibyte };
const noDns = { servers: [], searches: [], options: [] };

function podOf(spec: Partial<NonNullable<Pod["spec"]>>, container: Partial<Container> = {}): Pod {
  return {
    metadata: { name: "p", namespace: "ns", uid: "u" },
    spec: { containers: [{ name: "c", image: "i", ...container }], ...spec },
  };
}

function isolationOf(pod: Pod, at = 0) {
  const container = pod.spec?.containers[at];
  assert.ok(container !== undefined);
  return containerIsolation(pod, container, node);
}

Deno.test("containerIsolation() lets the container's securityContext override the pod's, and adds the pod's groups", () => {
  const pod = podOf({
    securityContext: { runAsUser: 1000, runAsGroup: 3000, fsGroup: 2000, supplementalGroups: [4, 5] },
  }, {
    securityContext: {
      runAsUser: 7,
      capabilities: { add: ["CAP_NET_ADMIN"], drop: ["all"] },
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
    },
  });
  const found = isolationOf(pod);
  assert.deepEqual(found.user, { uid: 7, gid: 3000, groups: [2000, 4, 5], groupsPolicy: "Merge" });
  assert.deepEqual(found.capabilities, { add: ["NET_ADMIN"], drop: ["ALL"] });
  assert.equal(found.allowPrivilegeEscalation, false);
  assert.equal(found.readOnlyRoot, true);
  assert.deepEqual(isolationOf(podOf({})).user, { groups: [], groupsPolicy: "Merge" });
  assert.equal(isolationOf(podOf({})).allowPrivilegeEscalation, true);
});

Deno.test("containerIsolation() resolves Localhost seccomp profile paths, and leaves privileged containers unconfined", () => {
  const profile = { type: "Localhost", localhostProfile: "profiles/audit.json" };
  const own = podOf({ securityContext: { seccompProfile: { type: "RuntimeDefault" } } }, {
    securityContext: { seccompProfile: profile },
  });
  assert.deepEqual(isolationOf(own).seccomp, { type: "Localhost", path: "/k/seccomp/profiles/audit.json" });
  assert.deepEqual(isolationOf(podOf({ securityContext: { seccompProfile: { type: "RuntimeDefault" } } })).seccomp, {
    type: "RuntimeDefault",
  });
  assert.deepEqual(
    isolationOf(podOf({ securityContext: { seccompProfile: profile } }, {
      securityContext: { privileged: true },
    })).seccomp,
    { type: "Unconfined" },
  );
  assert.throws(() => isolationOf(podOf({ securityContext: { seccompProfile: { type: "Localhost" } } })), RangeError);
});

Deno.test("containerIsolation() derives cgroup limits from resources, and oom_score_adj from QoS class and memory request", () => {
  const burstable = isolationOf(podOf({}, {
    resources: {
      requests: { cpu: "250m", memory: "1Gi" },
      limits: { cpu: "1", memory: "2Gi", "hugepages-2Mi": "4Mi" },
    },
    lifecycle: { stopSignal: "SIGUSR1" },
  }));
  assert.deepEqual(burstable.resources, {
    cpuRequestMillis: 250,
    cpuLimitMillis: 1000,
    memoryRequestBytes: gibibyte,
    memoryLimitBytes: 2 * gibibyte,
    hugePages: { "2Mi": 4 * 2 ** 20 },
  });
  assert.equal(burstable.oomScoreAdj, 750);
  assert.equal(burstable.stopSignal, "SIGUSR1");
  const scoreOf = (memory: string, more = {}) =>
    isolationOf(podOf(more, { resources: { requests: { memory } } })).oomScoreAdj;
  assert.equal(scoreOf("1Mi"), 999, "never as a pod that asks for nothing");
  assert.equal(scoreOf("4Gi"), 3, "never as a guaranteed one");
  assert.equal(scoreOf("1Mi", { priorityClassName: "system-node-critical" }), -997);
  assert.equal(isolationOf(podOf({})).oomScoreAdj, 1000);
  const limits = { cpu: "1", memory: "1Gi" };
  assert.equal(isolationOf(podOf({}, { resources: { limits, requests: limits } })).oomScoreAdj, -997);
});

Deno.test("containerIsolation() splits pod-level memory requests for oom_score_adj, and scores sidecars like app containers", () => {
  const containers = [
    { name: "a", resources: { requests: { memory: "1Gi" } } },
    { name: "b", resources: { requests: { memory: "1Gi" } } },
  ];
  const shared = podOf({ resources: { requests: { memory: "3Gi" }, limits: { memory: "3Gi", cpu: "2" } }, containers });
  assert.equal(isolationOf(shared).oomScoreAdj, 1000 - 375, "(1 + 0.5) of 4 GiB");
  assert.equal(isolationOf(shared).resources.memoryLimitBytes, 3 * gibibyte, "the pod's limit is each one's");
  const sidecar: Container = { name: "s", restartPolicy: "Always" };
  const pod = podOf({ containers, initContainers: [sidecar] });
  assert.equal(containerIsolation(pod, sidecar, node).oomScoreAdj, 750);
});

Deno.test("sandboxIsolation() sets a pod-level CPU or memory limit only if every container has that limit", () => {
  const limits = { cpu: "1", memory: "1Gi" };
  const both = podOf({ containers: [{ name: "a", resources: { limits, requests: limits } }, { name: "b" }] });
  assert.deepEqual(sandboxIsolation(both, noDns, 100).resources, {
    cpuRequestMillis: 1000,
    memoryRequestBytes: gibibyte,
    pidsLimit: 100,
  });
  const one = sandboxIsolation(podOf({}, { resources: { limits, requests: limits } }), noDns);
  assert.deepEqual([one.resources.cpuLimitMillis, one.resources.memoryLimitBytes], [1000, gibibyte]);
  assert.equal(one.qosClass, "Guaranteed");
});

Deno.test("sandboxIsolation() maps hostPID, hostUsers and host ports, and accepts sysctl names with dots or slashes", () => {
  const found = sandboxIsolation(
    podOf({
      hostPID: true,
      shareProcessNamespace: true,
      hostUsers: false,
      securityContext: {
        sysctls: [
          { name: "kernel.shm_rmid_forced", value: "1" },
          { name: "net/ipv4/conf/eno2.100/rp_filter", value: "2" },
        ],
      },
    }, { ports: [{ containerPort: 80, hostPort: 8080 }, { containerPort: 81 }] }),
    noDns,
  );
  assert.deepEqual([found.hostPid, found.hostIpc, found.sharePid, found.hostUsers], [true, false, true, false]);
  assert.deepEqual(found.sysctls, { "kernel.shm_rmid_forced": "1", "net.ipv4.conf.eno2/100.rp_filter": "2" });
  assert.deepEqual(found.hostPorts, [{ protocol: "TCP", hostIP: "", hostPort: 8080, containerPort: 80 }]);
});

Deno.test("runAsNonRootError() returns upstream's error when a runAsNonRoot container has a root or non-numeric user", () => {
  const pod = podOf({ securityContext: { runAsNonRoot: true } });
  const refusal = (user: string | undefined, more: Container["securityContext"] = {}) =>
    runAsNonRootError(pod, { name: "c", securityContext: more }, user);
  const where = '(pod: "p_ns(u)", container: c)';
  assert.equal(refusal(""), `container has runAsNonRoot and image will run as root ${where}`);
  assert.equal(refusal("0:0"), `container has runAsNonRoot and image will run as root ${where}`);
  assert.equal(
    refusal("nginx"),
    `container has runAsNonRoot and image has non-numeric user (nginx), cannot verify user is non-root ${where}`,
  );
  assert.equal(refusal("", { runAsUser: 0 }), `container's runAsUser breaks non-root policy ${where}`);
  assert.deepEqual([refusal("1000:0"), refusal("", { runAsUser: 1 }), refusal(undefined)], [null, null, null]);
  assert.equal(refusal("", { runAsNonRoot: false }), null);
});

Deno.test("podNames() and podHostsFile() produce the same hostname, FQDN and /etc/hosts as the upstream kubelet", () => {
  const pod = podOf({ hostname: "web-0", subdomain: "web" });
  const names = podNames(pod, "cluster.local");
  assert.deepEqual(names, { hostname: "web-0", short: "web-0", domain: "web.ns.svc.cluster.local" });
  assert.equal(
    podHostsFile(["10.0.0.3"], names, [{ ip: "127.0.0.1", hostnames: ["foo.local", "bar.local"] }]),
    "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n" +
      "fe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n" +
      "10.0.0.3\tweb-0.web.ns.svc.cluster.local\tweb-0\n\n# Entries added by HostAliases.\n127.0.0.1\tfoo.local\tbar.local\n",
  );
  assert.equal(
    hostNetworkHostsFile("127.0.0.1 x\n", []),
    "# Kubernetes-managed hosts file (host network).\n127.0.0.1 x\n",
  );
  assert.equal(podNames(podOf({ subdomain: "s", setHostnameAsFQDN: true }), "c.l").hostname, "p.s.ns.svc.c.l");
  assert.equal(podNames(podOf({ subdomain: "s", hostnameOverride: "mine" }), "c.l").hostname, "mine");
  const long = podOf({ hostname: "h".repeat(40), subdomain: "s".repeat(20), setHostnameAsFQDN: true });
  assert.throws(() => podNames(long, "cluster.local"), /is too long \(64 characters is the max, \d+ characters/);
});
