import assert from "node:assert/strict";
import type { KubeObject } from "../../api/meta.ts";
import { endpointSlices, events, leases, nodes, pods, services } from "../../api/resources.ts";
import type { CoreV1Event, EndpointSlice, Lease, Node, Service } from "../../api/gen/types.ts";
import type { RestClient } from "../../client/mod.ts";
import { type SimulatedFaults, startHollowNodes } from "../../kubelet/mod.ts";
import { checkMetrics } from "../../platform/deno/test_metrics.ts";
import { startProxy } from "../../proxy/mod.ts";
import {
  condition,
  getPod,
  kubeletIn,
  nodeAddress,
  nodePeer,
  type PodObject,
  podOf,
  until,
  untilGone,
  withWorld,
} from "./kubelet_world.ts";

Deno.test("startKubelet() registers its node and renews its lease", () =>
  withWorld(async (world) => {
    const kubelet = kubeletIn(world);
    await kubelet.ready;
    const node = await world.client.get<Node & KubeObject>(nodes, "worker-1");
    assert.equal(
      node.status?.conditions?.find((each) => each.type === "Ready")?.message,
      "kubelet is posting ready status",
    );
    assert.deepEqual(node.status?.addresses?.[0], { type: "InternalIP", address: nodeAddress });
    assert.equal(node.status?.nodeInfo?.kubeletVersion, "v1.36.0");
    const lease = () => world.client.get<Lease & KubeObject>(leases, "worker-1", "kube-node-lease");
    const first = (await until(() => lease().catch(() => null), (found) => found !== null))?.spec?.renewTime;
    await until(lease, (found) => found.spec?.renewTime !== first);

    const status = { conditions: [{ type: "Ready", status: "Unknown", reason: "NodeStatusUnknown" }] };
    await world.client.patch(nodes, { name: "worker-1", subresource: "status" }, "strategic", { status });
    await until(
      () => world.client.get<Node & KubeObject>(nodes, "worker-1"),
      (found) => found.status?.conditions?.find((each) => each.type === "Ready")?.status === "True",
    );
    await kubelet.stop();
  }));

Deno.test("a pod of the echo image becomes Ready, responds on its IP, serves its log, and is removed when deleted", () =>
  withWorld(async (world) => {
    const kubelet = kubeletIn(world);
    await kubelet.ready;
    await world.client.create(
      pods,
      podOf("echo", {
        containers: [{
          name: "main",
          image: "sauropod.dev/echo:1",
          ports: [{ name: "http", containerPort: 8080 }],
          readinessProbe: { httpGet: { path: "/healthz", port: "http" }, periodSeconds: 1 },
        }],
      }),
    );
    const ready = await until(() => getPod(world, "echo"), (pod) => condition(pod, "Ready") === "True");
    assert.equal(ready.status?.phase, "Running");
    assert.equal(ready.status?.qosClass, "BestEffort");
    assert.match(ready.status?.containerStatuses?.[0]?.containerID ?? "", /^process:\/\/[0-9a-f]{64}$/);
    const http = world.platform.network.http.client({});
    const answer = await http.fetch(`http://${ready.status?.podIP}:8080/hello`);
    assert.match(await answer.text(), /pod: echo\n/);
    http.close();
    const log = await world.call("/api/v1/namespaces/default/pods/echo/log", { method: "GET", headers: {} });
    const text = await log.text();
    assert.match(text, /GET \/hello from 127\./);
    const said = (await world.client.list<CoreV1Event & KubeObject>(events, { namespace: "default" })).items;
    for (const reason of ["Pulled", "Created", "Started"]) {
      assert.ok(said.some((event) => event.reason === reason && event.involvedObject.name === "echo"), reason);
    }
    const scrape = await world.call("/api/v1/nodes/worker-1/proxy/metrics", { method: "GET", headers: {} });
    const samples = await checkMetrics(await scrape.text());
    const of = (name: string, labels = "") => samples.get(`kubelet_${name}`)?.get(labels);
    assert.deepEqual([of("running_pods"), of("node_name", 'node="worker-1"')], [1, 1]);
    assert.equal(of("running_containers", 'container_state="running"'), 1);
    assert.equal(of("started_containers_total", 'container_type="container"'), 1);
    assert.deepEqual([of("started_pods_total"), of("started_pods_errors_total")], [1, 0]);
    assert.equal(of("pod_start_duration_seconds_count"), 1);
    assert.ok((of("pod_status_sync_duration_seconds_count") ?? 0) > 0);
    assert.equal(of("pod_worker_duration_seconds_count", 'operation_type="create"'), 1);
    const stats = await world.call("/api/v1/nodes/worker-1/proxy/stats/summary", { method: "GET", headers: {} });
    const summary = await stats.text();
    assert.equal(stats.status, 200, summary);
    const [{ podRef, containers: [main] }] = JSON.parse(summary).pods;
    assert.deepEqual([podRef.name, main.name, main.memory.workingSetBytes > 0], ["echo", "main", true]);
    await world.client.delete(pods, "echo", "default");
    await untilGone(world, "echo");
    await kubelet.stop();
  }));

Deno.test("a crashing container restarts with back-off; a missing image's error suggests alternatives; init containers run first", () =>
  withWorld(async (world) => {
    const kubelet = kubeletIn(world);
    await kubelet.ready;
    const image = "sauropod.dev/host:1";
    await world.client.create(
      pods,
      podOf("crash", {
        containers: [{ name: "main", image, command: ["sh", "-c", "echo failing; exit 3"] }],
      }),
    );
    await world.client.create(pods, podOf("foreign", { containers: [{ name: "main", image: "nginx:1.27" }] }));
    await world.client.create(
      pods,
      podOf("steps", {
        restartPolicy: "Never",
        volumes: [{ name: "shared", emptyDir: {} }],
        initContainers: [{
          name: "first",
          image,
          command: ["sh", "-c", "echo $(WHO) >data/name"],
          env: [{ name: "WHO", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }],
          volumeMounts: [{ name: "shared", mountPath: "/data" }],
        }],
        containers: [{
          name: "main",
          image,
          command: ["cat", "data/name"],
          volumeMounts: [{ name: "shared", mountPath: "/data" }],
        }],
      }),
    );

    const crashed = await until(
      () => getPod(world, "crash"),
      (pod) => {
        const status = pod.status?.containerStatuses?.[0];
        return (status?.restartCount ?? 0) >= 2 && status?.state?.waiting?.reason === "CrashLoopBackOff";
      },
    );
    const status = crashed.status?.containerStatuses?.[0];
    assert.match(
      status?.state?.waiting?.message ?? "",
      /^back-off \S+ restarting failed container=main pod=crash_default\(/,
    );
    assert.equal(status?.lastState?.terminated?.exitCode, 3);
    assert.equal(status?.lastState?.terminated?.reason, "Error");

    const foreign = await until(
      () => getPod(world, "foreign"),
      (pod) => pod.status?.containerStatuses?.[0]?.state?.waiting?.reason === "ImagePullBackOff",
    );
    assert.match(foreign.status?.containerStatuses?.[0]?.state?.waiting?.message ?? "", /use sauropod\.dev\/echo:1/);

    const done = await until(() => getPod(world, "steps"), (pod) => pod.status?.phase === "Succeeded");
    assert.equal(done.status?.containerStatuses?.[0]?.state?.terminated?.reason, "Completed");
    assert.equal(done.status?.conditions?.find((each) => each.type === "Ready")?.reason, "PodCompleted");
    const log = await world.call("/api/v1/namespaces/default/pods/steps/log?container=main", {
      method: "GET",
      headers: {},
    });
    assert.equal(await log.text(), "steps\n");

    for (const name of ["crash", "foreign", "steps"]) await world.client.delete(pods, name, "default");
    for (const name of ["crash", "foreign", "steps"]) await untilGone(world, name);
    await kubelet.stop();
  }));

Deno.test("containers outlive their kubelet, and the next one takes them over", () =>
  withWorld(async (world) => {
    const first = kubeletIn(world);
    await first.ready;
    const containers = [{ name: "main", image: "sauropod.dev/host:1", command: ["sleep", "1000"] }];
    for (const name of ["stays", "goes"]) await world.client.create(pods, podOf(name, { containers }));
    const before = await until(() => getPod(world, "stays"), (pod) => condition(pod, "Ready") === "True");
    await until(() => getPod(world, "goes"), (pod) => condition(pod, "Ready") === "True");
    await first.stop();
    await world.client.delete(pods, "goes", "default", { gracePeriodSeconds: 0 });
    await untilGone(world, "goes");

    const second = kubeletIn(world);
    await second.ready;
    const after = await until(() => getPod(world, "stays"), (pod) => condition(pod, "Ready") === "True");
    assert.deepEqual(after.status?.containerStatuses, before.status?.containerStatuses);
    assert.equal(after.status?.podIP, before.status?.podIP);
    assert.deepEqual(
      [...Deno.readDirSync(`${world.directory}/kubelet/pods`)].map((entry) => entry.name),
      [before.metadata?.uid],
      "the pod that was deleted meanwhile is swept away",
    );
    await world.client.delete(pods, "stays", "default");
    await untilGone(world, "stays");
    await second.stop();
  }));

Deno.test("a kubelet that starts during a shutdown reports its end only after its pods' admission", () =>
  withWorld(async (world) => {
    // The Node lacks this label, so the kubelet reads it once more before it rejects the pod.
    const spec = { nodeSelector: { zone: "c" }, containers: [{ name: "main", image: "sauropod.dev/pause:1" }] };
    await world.client.create(pods, podOf("waiting", spec));
    const client = world.clientOf(nodePeer);
    const get: RestClient["get"] = async (resource, ...rest) => {
      if (resource === nodes) await world.platform.timers.sleep(300);
      return await client.get(resource, ...rest);
    };
    const reports: Promise<PodObject>[] = [];
    kubeletIn(world, {
      client: { ...client, get },
      shutdownRequests: {
        follow(follower) {
          void follower(new Map([["worker-1", { regularMs: 10_000, criticalMs: 0 }]]));
          return () => {};
        },
        reportShutDown: () => void reports.push(getPod(world, "waiting")),
      },
    });
    const atReport = await until(async () => await reports[0], (pod) => pod !== undefined);
    assert.equal(atReport?.status?.phase, "Failed");
  }));

Deno.test("startHollowNodes() runs pods of any image on many nodes; their logs say that nothing runs", () =>
  withWorld(async (world) => {
    const hollow = world.run(startHollowNodes({
      count: 20,
      prefix: "hollow",
      address: nodeAddress,
      port: 0,
      tls: world.nodeTls,
      timers: { heartbeatMs: 1000, monitorGraceMs: 4000 },
      podCidrOf: (i) => `127.249.${100 + i}.0/24`,
      startDelayMs: 1,
    }, { ...world.platform, client: world.client }));
    await hollow.ready;
    assert.equal((await world.client.list(nodes)).items.length, 20);
    for (let i = 0; i < 40; i++) {
      const pod = podOf(`p-${i}`, { containers: [{ name: "main", image: "nginx:1.27" }] });
      await world.client.create(
        pods,
        { ...pod, spec: { ...pod.spec, nodeName: `hollow-${(i % 20) + 1}` } } as PodObject,
      );
    }
    await until(
      () => world.client.list<PodObject>(pods, { namespace: "default" }),
      (list) => list.items.filter((pod) => condition(pod, "Ready") === "True").length === 40,
    );
    const log = await world.call("/api/v1/namespaces/default/pods/p-7/log", { method: "GET", headers: {} });
    assert.match(await log.text(), /simulated container main of image nginx:1\.27/);
    await world.client.delete(pods, "p-7", "default");
    await untilGone(world, "p-7");
    await hollow.stop();
  }));

Deno.test("a simulated node that lost power records its reboot, gets a new boot ID and admits its pods again, and one that was paused does not", () =>
  withWorld(async (world) => {
    const healthy = {
      silentNodes: new Set<string>(),
      nodesWithoutPower: new Set<string>(),
      killedPods: new Set<string>(),
    };
    const powerLostAtMs = new Map<string, number>();
    let publish: Parameters<SimulatedFaults["follow"]>[0] = () => {};
    const simulatedFaults: SimulatedFaults = {
      powerLostAtMs: (node) => powerLostAtMs.get(node),
      follow(follower) {
        publish = follower;
        follower(healthy);
        return () => {};
      },
    };
    const hollow = world.run(startHollowNodes({
      count: 2,
      prefix: "hollow",
      address: nodeAddress,
      port: 0,
      tls: world.nodeTls,
      timers: { heartbeatMs: 1000, monitorGraceMs: 4000 },
      podCidrOf: (i) => `127.249.${100 + i}.0/24`,
      startDelayMs: 1,
    }, { ...world.platform, client: world.client, simulatedFaults }));
    await hollow.ready;
    await world.client.create(pods, podOf("p", { nodeName: "hollow-1", containers: [{ name: "c", image: "pause" }] }));
    await until(() => getPod(world, "p"), (pod) => condition(pod, "Ready") === "True");
    const bootIds = async () =>
      (await world.client.list<Node>(nodes)).items.map(({ status }) => status?.nodeInfo?.bootID);
    const before = await bootIds();
    for (const name of ["hollow-1", "hollow-2"]) {
      const containers = [{ name: "c", image: "pause" }];
      await world.client.create(pods, podOf(name, { nodeName: name, containers }));
      await until(() => getPod(world, name), (pod) => condition(pod, "Ready") === "True");
      // This label makes the pod inadmissible, which only a kubelet that starts again notices.
      const labels = { "kubernetes.io/os": "windows" };
      await world.client.patch(pods, { name, namespace: "default" }, "merge", { metadata: { labels } });
    }
    await world.client.create(
      pods,
      podOf("last", { nodeName: "hollow-2", containers: [{ name: "c", image: "pause" }] }),
    );
    await until(() => getPod(world, "last"), (pod) => condition(pod, "Ready") === "True");

    powerLostAtMs.set("hollow-1", world.platform.clock.now());
    publish({ ...healthy, silentNodes: new Set(["hollow-1", "hollow-2"]), nodesWithoutPower: new Set(["hollow-1"]) });
    publish(healthy);
    const recorded = async () =>
      (await world.client.list<CoreV1Event>(events)).items
        .filter(({ reason = "" }) => ["Starting", "Rebooted", "SandboxChanged"].includes(reason))
        .map(({ involvedObject, reason, count }) => `${involvedObject.name} ${reason} ${count}`).sort();
    assert.deepEqual(await until(recorded, (all) => all.length >= 5), [
      "hollow-1 Rebooted 1",
      "hollow-1 Starting 1",
      "hollow-1 Starting 1",
      "hollow-2 Starting 1",
      "p SandboxChanged 1",
    ]);
    assert.deepEqual((await bootIds()).map((id, i) => id === before[i]), [false, true]);
    await until(() => getPod(world, "hollow-1"), ({ status }) => status?.phase === "Failed");
    assert.equal((await getPod(world, "hollow-2")).status?.phase, "Running");
    await hollow.stop();
  }));

Deno.test("startProxy() routes a ClusterIP to a ready endpoint, skipping a dead one", () =>
  withWorld(async (world) => {
    const backend = Deno.serve({ hostname: "127.249.16.9", port: 8080, onListen() {} }, () => new Response("hello"));
    const service = await world.client.create<Service & KubeObject>(services, {
      metadata: { name: "web", namespace: "default" },
      spec: { ports: [{ port: 8080, targetPort: 8080, protocol: "TCP" }], sessionAffinity: "None", type: "ClusterIP" },
    });
    await world.client.create<EndpointSlice & KubeObject>(endpointSlices, {
      metadata: { name: "web-1", namespace: "default", labels: { "kubernetes.io/service-name": "web" } },
      addressType: "IPv4",
      ports: [{ name: "", port: 8080, protocol: "TCP" }],
      endpoints: [
        { addresses: ["127.249.16.8"], conditions: { ready: true } },
        { addresses: ["127.249.16.9"], conditions: { ready: true } },
      ],
    });
    const peer = { commonName: "system:kube-proxy", organizations: [] };
    const start = () =>
      world.run(
        startProxy({ nodeName: "worker-1", timers: {} }, { ...world.platform, client: world.clientOf(peer) }),
      );
    const proxies = [start(), start()];
    for (const proxy of proxies) await proxy.ready;
    for (let i = 0; i < 20; i++) {
      const http = world.platform.network.http.client({});
      const answer = await http.fetch(`http://${service.spec?.clusterIP}:8080/`);
      assert.equal(await answer.text(), "hello");
      http.close();
    }
    const samples = await checkMetrics(world.platform.metrics.text());
    const of = (name: string, labels = "") => samples.get(`kubeproxy_sync_proxy_rules_${name}`)?.get(labels) ?? NaN;
    const family = 'ip_family="IPv4"';
    assert.ok(of("duration_seconds_count", family) >= 2);
    assert.ok(Math.abs(of("last_timestamp_seconds", family) - Date.now() / 1000) < 60);
    // Both proxies of this process see the Service, its slice, and what the apiserver made of its own.
    assert.ok(of("service_changes_total") >= 2 && of("endpoint_changes_total") >= 2);
    assert.deepEqual([of("service_changes_pending"), of("endpoint_changes_pending")], [0, 0]);
    for (const proxy of proxies) await proxy.stop();
    await backend.shutdown();
  }));
