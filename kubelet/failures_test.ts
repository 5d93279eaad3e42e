/** These tests cover the failures that the model in tests/sim/pod_life does not generate. */
import { deepStrictEqual as deepEqual, strictEqual as equal } from "node:assert/strict";
import type { Probe } from "../api/gen/types.ts";
import { mirrorAnnotation } from "../api/pods.ts";
import { bindingAnnotations, crashTestParameter, localProvisioner } from "../api/volume_binding.ts";
import { prng } from "../base/prng.ts";
import { simulatedProbeKill, simulatedReadyAfterMs } from "./core/simulation.ts";
import * as limits from "./limits.ts";
import { podOf, TestNode } from "./testing.ts";
import { createSimulatedVolumes } from "./volumes/simulated.ts";
import { readingClient } from "./volumes/testing.ts";
import { createVolumes } from "./volumes/volumes.ts";

const tcpSocket = { port: 80 };

function containerOf(node: TestNode, name = "p") {
  return node.pods.get(name)?.status?.containerStatuses?.[0];
}

for (const failure of ["is refused", "hangs"]) {
  Deno.test(`a container restarts with the volumes and variables that it had when a read of the API ${failure}`, async () => {
    using node = new TestNode();
    const { disk, clock } = node.platform;
    const working = readingClient({ "configmaps/settings": { data: { key: "value" } } });
    node.get = working.get;
    node.volumes = createVolumes("/node", {
      client: { ...working, get: (...args) => node.get(...args) },
      disk,
      clock,
      hasOwners: false,
    });
    node.restartKubelet();
    const container = { name: "c", image: "i", envFrom: [{ configMapRef: { name: "settings" } }] };
    const volumes = [{ name: "v", configMap: { name: "settings" } }];
    node.put(podOf("p", { volumes, containers: [{ ...container, volumeMounts: [{ name: "v", mountPath: "/v" }] }] }));
    await node.pass(60_000);
    node.get = () => failure === "hangs" ? new Promise(() => {}) : Promise.reject(new Error("connection refused"));
    node.runtime.killContainers("p");
    await node.pass(3_000);
    deepEqual([containerOf(node)?.restartCount, containerOf(node)?.ready], [1, true]);
  });
}

Deno.test("a container that a restarted kubelet has adopted restarts with its variables while the API is away", async () => {
  using node = new TestNode();
  node.get = readingClient({ "configmaps/settings": { data: { key: "value" } } }).get;
  node.put(podOf("p", { containers: [{ name: "c", image: "i", envFrom: [{ configMapRef: { name: "settings" } }] }] }));
  await node.pass(1_000);
  node.restartKubelet();
  await node.pass(1_000);
  node.get = () => Promise.reject(new Error("connection refused"));
  node.runtime.killContainers("p");
  await node.pass(3_000);
  deepEqual([containerOf(node)?.restartCount, containerOf(node)?.ready], [1, true]);
});

Deno.test("a first start waits for a slow read of a Secret that changed during the pod's initialization", async () => {
  using node = new TestNode();
  const maps = ["a", "b", "c", "d", "e", "f"];
  const objects = {
    ...Object.fromEntries(maps.map((name) => [`configmaps/${name}`, { data: {} }])),
    "secrets/s": { data: { KEY: btoa("placeholder") } },
  };
  const { get } = readingClient(objects);
  node.get = async (...args) => {
    await node.platform.timers.sleep(2 * limits.restartRefreshMs);
    return await get(...args);
  };
  const values: (string | undefined)[] = [];
  const create = node.runtime.createContainer.bind(node.runtime);
  node.runtime.createContainer = (sandboxId, config) => {
    values.push(config.env.KEY);
    return create(sandboxId, config);
  };
  const start = node.runtime.startContainer.bind(node.runtime);
  node.runtime.startContainer = async (id) => {
    await node.platform.timers.sleep(20_000);
    objects["secrets/s"] = { data: { KEY: btoa("real") } };
    await start(id);
  };
  const envFrom = [...maps.map((name) => ({ configMapRef: { name } })), { secretRef: { name: "s" } }];
  const containers = [{ name: "c", image: "i", envFrom }];
  node.put(podOf("p", { initContainers: [{ name: "init", image: "i" }], containers }));
  await node.pass(60_000);
  deepEqual(values, [undefined, "real"]);
});

for (const isTerminating of [false, true]) {
  Deno.test(`after a kubelet's restart, a second pod's fsGroup spares the files of a ${isTerminating ? "terminating" : "running"} pod`, async () => {
    using node = new TestNode();
    const { disk, clock } = node.platform;
    const claimRef = { uid: "claim", namespace: "n", name: "data" };
    const client = readingClient({
      "persistentvolumeclaims/data": { metadata: claimRef, spec: { volumeName: "pv" }, status: { phase: "Bound" } },
      "persistentvolumes/pv": { metadata: { name: "pv" }, spec: { claimRef, local: { path: "/disk" } } },
    });
    const settled = async <T>(work: Promise<T>) => (await Promise.all([work, node.pass(1_000)]))[0];
    async function restartWith(name: string): Promise<void> {
      node.volumes = createVolumes("/kubelet", { client, disk, clock, hasOwners: true });
      const volumes = [{ name: "v", persistentVolumeClaim: { claimName: "data" } }];
      const spec = { securityContext: { fsGroup: 7 }, volumes, containers: [{ name: "c", image: "stubborn" }] };
      node.restartKubelet(() => node.pods.set(name, podOf(name, spec)));
      await node.pass(2_000);
    }
    const mode = async () => (await settled(disk.inspect("/disk/data")))?.mode.toString(8);
    await settled(disk.mkdir("/disk/data"));
    await restartWith("database");
    equal((await mode())?.slice(0, 3), "277");
    await settled(disk.setMode("/disk/data", 0o700));
    if (isTerminating) node.delete("database", 300);
    await restartWith("backup");
    deepEqual([await node.running("database"), await node.running("backup"), await mode()], [["c"], ["c"], "700"]);
  });
}

Deno.test("a container that may not run as root still gets its subPath made, which other containers see", async () => {
  using node = new TestNode();
  const made: string[] = [];
  const simulated = createSimulatedVolumes(readingClient({}));
  node.volumes = {
    ...simulated,
    subPath: (volume, subPath) => (made.push(subPath), simulated.subPath(volume, subPath)),
  };
  node.restartKubelet();
  const container = {
    name: "c",
    image: "i",
    securityContext: { runAsNonRoot: true, runAsUser: 0 },
    volumeMounts: [{ name: "v", mountPath: "/v", subPath: "dir" }],
  };
  node.put(podOf("p", { volumes: [{ name: "v", emptyDir: {} }], containers: [container] }));
  await node.pass(1_000);
  deepEqual([containerOf(node)?.state?.waiting?.reason, made[0]], ["CreateContainerConfigError", "dir"]);
});

Deno.test("a refresh that a restart did not wait for leaves no Secret of a deleted pod on the disk", async () => {
  using node = new TestNode();
  const { disk, clock, timers } = node.platform;
  const working = readingClient({ "secrets/s": { data: { key: "c2VjcmV0" } } });
  node.get = working.get;
  const client: typeof working = { ...working, get: (...args) => node.get(...args) };
  node.volumes = createVolumes("/node", { client, disk, clock, hasOwners: false });
  node.restartKubelet();
  const volumes = ["a", "b"].map((name) => ({ name, secret: { secretName: "s" } }));
  const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
  node.put(podOf("p", { volumes, containers: [{ name: "c", image: "i", volumeMounts }] }));
  await node.pass(20_000);
  const podDirectories = async () => (await Promise.all([disk.list("/node/pods"), node.pass(1_000)]))[0];
  deepEqual(await podDirectories(), ["p"]);
  node.get = (...args) => timers.sleep(10_000).then(() => working.get(...args));
  node.runtime.killContainers("p");
  await node.pass(3_000);
  node.delete("p", 0);
  await node.pass(60_000);
  deepEqual(await podDirectories(), []);
});

Deno.test("however slow its volumes are, a pod runs only on served ones, and leaves no file when it is deleted", async () => {
  const annotations = { [bindingAnnotations.provisionedBy]: localProvisioner, [crashTestParameter]: "true" };
  const working = readingClient({
    "secrets/s": { data: { key: "c2VjcmV0" } },
    "persistentvolumeclaims/data": { metadata: { uid: "u" }, spec: { volumeName: "pv" }, status: { phase: "Bound" } },
    "persistentvolumes/pv": {
      metadata: { name: "pv", annotations },
      spec: { hostPath: { path: "/volumes/pv" }, claimRef: { uid: "u" } },
    },
  });
  for (let seed = 1; seed <= 40; seed++) {
    const random = prng(seed);
    using node = new TestNode();
    const { disk, clock, timers } = node.platform;
    const delay = () => timers.sleep(random.int(2) * random.int(12_000));
    const client: typeof working = { ...working, get: (...args) => delay().then(() => working.get(...args)) };
    let isServed = false;
    const setUp = async () => {
      await delay();
      isServed = true;
      return "/mount";
    };
    const deps = { client, disk, clock, hasOwners: false, localVolumesDirectory: "/volumes" };
    await Promise.all([disk.mkdir("/volumes/pv"), node.pass(1_000)]);
    node.volumes = createVolumes("/node", {
      ...deps,
      disks: { setUp, isServed: async () => isServed, release: async () => {} },
    });
    node.restartKubelet();
    const hasClaim = random.int(2) === 0;
    let unservedStarts = 0;
    node.runtime.onStart = () => void (hasClaim && !isServed && unservedStarts++);
    const volumes = [
      ...["a", "b"].map((name) => ({ name, secret: { secretName: "s" } })),
      ...hasClaim ? [{ name: "v", persistentVolumeClaim: { claimName: "data" } }] : [],
    ];
    const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
    node.put(podOf("p", { volumes, containers: [{ name: "c", image: "i", volumeMounts }] }));
    await node.pass(80_000);
    deepEqual(await node.running("p"), ["c"], `seed ${seed}`);
    isServed = false;
    node.runtime.killContainers("p");
    await node.pass(random.int(8_000));
    node.delete("p", random.int(2));
    await node.pass(90_000);
    const [left] = await Promise.all([disk.list("/node/pods"), node.pass(1_000)]);
    deepEqual({ unservedStarts, left }, { unservedStarts: 0, left: [] }, `seed ${seed}`);
  }
});

Deno.test("a container restarts without the API on a served crash-test volume, and waits for one that is not served", async () => {
  using node = new TestNode();
  const { disk, clock, timers } = node.platform;
  const annotations = { [bindingAnnotations.provisionedBy]: localProvisioner, [crashTestParameter]: "true" };
  const client = readingClient({
    "persistentvolumeclaims/data": { metadata: { uid: "u" }, spec: { volumeName: "pv" }, status: { phase: "Bound" } },
    "persistentvolumes/pv": {
      metadata: { name: "pv", annotations },
      spec: { hostPath: { path: "/volumes/pv" }, claimRef: { uid: "u" } },
    },
  });
  let isServed = false;
  const disks = {
    setUp: () => timers.sleep(5_000).then(() => "/mount"),
    isServed: async () => isServed,
    release: async () => {},
  };
  await Promise.all([disk.mkdir("/volumes/pv"), node.pass(1_000)]);
  const deps = { client, disk, clock, disks, hasOwners: false, localVolumesDirectory: "/volumes" };
  node.volumes = createVolumes("/node", deps);
  node.restartKubelet();
  const volumes = [{ name: "v", persistentVolumeClaim: { claimName: "data" } }];
  const volumeMounts = [{ name: "v", mountPath: "/v" }];
  node.put(podOf("p", { volumes, containers: [{ name: "c", image: "i", volumeMounts }] }));
  await node.pass(30_000);
  deepEqual(await node.running("p"), ["c"]);
  node.runtime.killContainers("p");
  await node.pass(4_000);
  deepEqual(await node.running("p"), []);
  await node.pass(4_000);
  deepEqual(await node.running("p"), ["c"]);
  isServed = true;
  client.get = () => Promise.reject(new Error("connection refused"));
  node.runtime.killContainers("p");
  await node.pass(30_000);
  deepEqual(await node.running("p"), ["c"]);
});

Deno.test("postStart hooks that hang do not keep other pods from starting", async () => {
  using node = new TestNode();
  const containers = [{ name: "c", image: "i", lifecycle: { postStart: { sleep: { seconds: 3_600 } } } }];
  for (let i = 0; i < limits.maxStartsAtOnce; i++) node.put(podOf(`hanging-${i}`, { containers }));
  await node.pass(1_000);
  node.put(podOf("p"));
  await node.pass(1_000);
  equal(containerOf(node)?.ready, true);
});

Deno.test("a restarted kubelet still restarts a container that exited with 0 after it had failed its liveness probe", async () => {
  using node = new TestNode();
  const list = node.runtime.listContainers.bind(node.runtime);
  node.runtime.listContainers = async (uid) => (await list(uid)).map((each) => ({ ...each, exitCode: 0 }));
  node.accepts = () => false;
  const livenessProbe = { tcpSocket, periodSeconds: 1, failureThreshold: 1 };
  node.put(podOf("p", { restartPolicy: "OnFailure", containers: [{ name: "c", image: "i", livenessProbe }] }));
  await node.pass(5_000);
  equal(containerOf(node)?.state?.waiting?.reason, "CrashLoopBackOff");
  node.restartKubelet(() => node.accepts = () => true);
  await node.pass(20_000);
  deepEqual([node.pods.get("p")?.status?.phase, containerOf(node)?.ready], ["Running", true]);
});

Deno.test("a probe's command has its variables expanded, and fails at its timeout if the runtime never begins it", async () => {
  using node = new TestNode();
  const commands: unknown[] = [];
  node.runtime.exec = (...[, options]: unknown[]) => new Promise(() => commands.push(options));
  const livenessProbe = { exec: { command: ["check", "$(PORT)"] }, failureThreshold: 1 };
  node.put(
    podOf("p", { containers: [{ name: "c", image: "i", env: [{ name: "PORT", value: "80" }], livenessProbe }] }),
  );
  await node.pass(12_000);
  deepEqual(commands, [{ command: ["check", "80"], stdin: false, tty: false }]);
  equal(containerOf(node)?.restartCount, 1);
});

Deno.test("a lost sandbox is stopped before the pod gets a new one, so that its address is free", async () => {
  using node = new TestNode();
  node.put(podOf("p"));
  await node.pass(1_000);
  const list = node.runtime.listPodSandboxes.bind(node.runtime);
  node.runtime.listPodSandboxes = async (uid) =>
    (await list(uid)).map((each) => each.attempt === 0 ? { ...each, state: "notReady" } : each);
  node.runtime.onChange("p");
  await node.pass(1_000);
  deepEqual((await list("p")).map(({ state }) => state), ["ready", "notReady"]);
});

Deno.test("a shutdown ends the critical pods only once the volumes of the others are released", async () => {
  using node = new TestNode();
  const simulated = createSimulatedVolumes(readingClient({}));
  node.volumes = { ...simulated, release: (uid) => node.platform.timers.sleep(uid === "p" ? 5_000 : 0) };
  node.restartKubelet();
  node.put(podOf("p", { volumes: [{ name: "v", csi: { driver: "d" } }] }));
  node.put(podOf("driver", { priority: 2_000_001_000 }));
  await node.pass(1_000);
  node.agent.shutdown.set({ regularMs: 20_000, criticalMs: 10_000 }, () => {});
  await node.pass(4_000);
  deepEqual([await node.running("p"), await node.running("driver")], [[], ["c"]]);
  await node.pass(2_000);
  deepEqual(await node.running("driver"), []);
});

Deno.test("a static pod runs on when something else marks its mirror pod as failed", async () => {
  using node = new TestNode();
  const pod = podOf("p");
  const metadata = { ...pod.metadata, annotations: { "kubernetes.io/config.source": "file" } };
  node.agent.staticPodsChanged([{ ...pod, metadata }]);
  await node.pass(1_000);
  const annotations = { ...metadata.annotations, [mirrorAnnotation]: "p" };
  node.put({ ...pod, metadata: { ...metadata, uid: "mirror", annotations }, status: { phase: "Failed" } });
  await node.pass(5_000);
  deepEqual([await node.running("p"), node.pods.has("p")], [["c"], false]);
});

/** Returns when a container that serves from `startMs` on is ready, or is first restarted, under real probes. */
async function probedTimes(probes: object, startMs: number): Promise<{ readyMs: number; killedMs?: number }> {
  using node = new TestNode();
  const { clock } = node.platform;
  const zeroMs = clock.monotonic();
  const elapsedMs = () => Math.round((clock.monotonic() - zeroMs) / 1000) * 1000;
  const times: { readyMs: number; killedMs?: number } = { readyMs: Infinity };
  node.accepts = () => times.killedMs === undefined && elapsedMs() >= startMs;
  node.runtime.onStart = ({ attempt }) => attempt === 1 && (times.killedMs = elapsedMs());
  node.onStatus = () => containerOf(node)?.ready && (times.readyMs = Math.min(times.readyMs, elapsedMs()));
  node.put(podOf("p", { containers: [{ name: "c", image: "i", ...probes }] }));
  await node.pass(60_000);
  return times;
}

Deno.test("a simulated container is ready, or is restarted, when real probes would make it so", async () => {
  const probes: Probe[] = [{ tcpSocket }, { tcpSocket, initialDelaySeconds: 5 }, {
    tcpSocket,
    initialDelaySeconds: 8,
    periodSeconds: 4,
  }];
  for (const startMs of [0, 7_000, 25_000, 33_000]) {
    for (const readinessProbe of probes) {
      for (const other of probes.flatMap((probe) => [{ startupProbe: probe }, { livenessProbe: probe }])) {
        const container = { name: "c", readinessProbe, ...other };
        const pod = {
          metadata: { annotations: { "sauropod.dev/start-time": `${startMs}ms` } },
          spec: { containers: [container] },
        };
        const { readyMs, killedMs } = await probedTimes(container, startMs);
        const simulated = [simulatedReadyAfterMs(pod, "c"), simulatedProbeKill(pod, "c")?.afterMs];
        deepEqual(simulated, [readyMs, killedMs], JSON.stringify(pod));
      }
    }
  }
});

Deno.test("a simulated probe of sauropod.dev/echo fails on any port but its own", () => {
  const podWith = (fields: object) => ({
    spec: { containers: [{ name: "c", image: "sauropod.dev/echo:1", ...fields }] },
  });
  const readyAfterMs = (fields: object) =>
    simulatedReadyAfterMs(podWith({ readinessProbe: { tcpSocket }, ...fields }), "c");
  equal(readyAfterMs({}), Infinity);
  equal(readyAfterMs({ image: "another" }), 0);
  for (const value of ["80", "redacted-1"]) equal(readyAfterMs({ env: [{ name: "PORT", value }] }), 0);
  equal(simulatedProbeKill(podWith({ livenessProbe: { tcpSocket } }), "c")?.kind, "liveness");
  equal(simulatedProbeKill(podWith({ livenessProbe: { tcpSocket: { port: 8080 } } }), "c"), undefined);
});
