import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { grpcCode, GrpcError, grpcHandler, type GrpcMethod } from "../../../platform/grpc/mod.ts";
import { connectedPair } from "../../../platform/http2/testing.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import type { CriMethod } from "./client.ts";
import { pairsOf, podUidLabel, sandboxConfigAnnotation, stdinAnnotation } from "./labels.ts";
import { criCallMs, eventsRetryMs, relistMs } from "./limits.ts";
import { containerStates, criCodec, type CriInput, type CriMessage, type CriName, sandboxStates } from "./messages.ts";
import { createCriRuntime } from "./runtime.ts";

type ResponseName<M extends CriMethod> = `${M}Response` extends CriName ? `${M}Response` : "Empty";

const pod = { podUid: "u", namespace: "n", name: "p", attempt: 0, hostname: "p", hostNetwork: false };

function fail(code: number, message = "failed"): never {
  throw new GrpcError(code, message);
}

/** A runtime whose CRI server is in memory, and lists the given containers and sandboxes. */
function setUp() {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("node");
  const methods = new Map<string, GrpcMethod>();
  function serve<M extends CriMethod>(
    method: M,
    respond: (request: CriMessage<`${M}Request`>) => CriInput<ResponseName<M>> | Promise<void> | void,
  ): void {
    methods.set(`/runtime.v1.${method.includes("Image") ? "Image" : "Runtime"}Service/${method}`, {
      kind: "unary",
      async handle(bytes) {
        const response = await respond(criCodec.decode(`${method}Request`, bytes));
        return response
          ? criCodec.encode(`${method}Response` as ResponseName<M>, response as CriInput<ResponseName<M>>)
          : new Uint8Array(0);
      },
    });
  }
  const containers: (CriInput<"Container"> & CriInput<"ContainerStatus">)[] = [];
  const sandboxes: (CriInput<"PodSandbox"> & CriInput<"PodSandboxStatus">)[] = [];
  serve("Version", () => {});
  serve("UpdateRuntimeConfig", () => {});
  serve("Status", () => ({ info: pairsOf({ other: "", config: '{"SystemdCgroup": true}' }) }));
  serve("ListContainers", () => ({ containers }));
  serve("ListPodSandbox", () => ({ items: sandboxes }));
  serve(
    "ContainerStatus",
    (it) => ({ status: containers.find(({ id }) => id === it.container_id) ?? fail(grpcCode.notFound) }),
  );
  serve(
    "PodSandboxStatus",
    (it) => ({ status: sandboxes.find(({ id }) => id === it.pod_sandbox_id) ?? fail(grpcCode.notFound) }),
  );
  const warnings: string[] = [];
  const log = { debug() {}, info() {}, error() {}, warn: (text: string) => void warnings.push(text), with: () => log };
  const runtime = createCriRuntime({ dataDirectory: "/k", podCidr: "", nodeAddress: "10.1.0.1", node: "node" }, {
    address: "unix:/in-memory",
    cluster: "c",
    dialHttp2: async () =>
      connectedPair({
        onStream: (stream, fields, ended) => grpcHandler(methods, platform)(stream, fields, ended, null),
      }).client,
  }, { ...platform, log });
  return { ...platform, world, runtime, methods, serve, containers, sandboxes, warnings };
}

function test(name: string, body: (fixture: ReturnType<typeof setUp>) => Promise<void>): void {
  Deno.test(name, async () => {
    const fixture = setUp();
    await fixture.world.complete(body(fixture).finally(() => fixture.runtime.stop()), 600_000);
  });
}

test("the CRI runtime lists containers newest first, and an unknown state as an exit", async ({ runtime, containers, serve }) => {
  for (const [id, state] of Object.entries(containerStates)) {
    const annotations = pairsOf({ [stdinAnnotation]: `${id === "running"}` });
    containers.push({
      id,
      state,
      annotations,
      metadata: { attempt: state },
      exit_code: 1,
      image: { image: "i" },
      image_ref: "ref",
    });
  }
  const listed = await runtime.listContainers();
  assert.deepEqual(listed.map((it) => `${it.state} ${it.exitCode}`), [
    "exited 137",
    "exited 1",
    "running 1",
    "created 1",
  ]);
  assert.partialDeepStrictEqual(listed[0], { image: "i", imageId: "ref", tty: false });
  assert.deepEqual(["created", "running"].filter((id) => runtime.attachStdin(id)), ["running"]);
  serve("ContainerStatus", () => fail(grpcCode.notFound));
  containers.push({ id: "removed after the listing" });
  assert.deepEqual(await runtime.listContainers(), listed, "unchanged containers need no status call");
  containers.length = 0;
  await runtime.listContainers();
  assert.equal(runtime.attachStdin("running"), null);
});

test("the CRI runtime reports only the pods that changed, and warns once of an outage", async ({ runtime, containers, serve, timers, warnings }) => {
  const container = (id: string, state: number) => ({ id, state, labels: pairsOf({ [podUidLabel]: id }) });
  const changed: string[] = [];
  runtime.onChange = (uid) => changed.push(uid);
  containers.push(container("same", 1), container("exits", 1), container("gone", 1));
  await runtime.start();
  containers.splice(1, 2, container("exits", 2), container("new", 0));
  await timers.sleep(2.5 * relistMs);
  assert.deepEqual(changed.sort(), ["exits", "gone", "new"]);
  serve("ListContainers", () => fail(grpcCode.unavailable));
  await timers.sleep(3 * relistMs);
  assert.equal(warnings.length, 1);
});

test("the CRI runtime keeps a pod's logs until its last sandbox is removed", async ({ runtime, sandboxes, serve, disk }) => {
  let logs = "";
  serve("RunPodSandbox", ({ config }) => {
    assert(config?.metadata);
    assert.equal(config.linux?.cgroup_parent, "/sauropod.slice");
    logs = config.log_directory;
    const id = `s${sandboxes.length}`;
    sandboxes.push({ id, metadata: config.metadata, annotations: config.annotations, network: { ip: "10.0.0.2" } });
    return { pod_sandbox_id: id };
  });
  serve("StopPodSandbox", () => fail(grpcCode.notFound));
  serve("RemovePodSandbox", () => void sandboxes.shift());
  await runtime.start();
  await runtime.runPodSandbox(pod);
  await runtime.runPodSandbox({ ...pod, attempt: 1, hostNetwork: true });
  serve("PodSandboxStatus", () => fail(grpcCode.notFound));
  assert.deepEqual((await runtime.listPodSandboxes()).map((it) => `${it.id} ${it.state} ${it.ip}`), [
    "s1 ready 10.1.0.1",
    "s0 ready 10.0.0.2",
  ]);
  await runtime.removePodSandbox("s0");
  assert.notEqual(await disk.inspect(logs), null);
  await runtime.removePodSandbox("s1");
  assert.equal(await disk.inspect(logs), null);
  await runtime.removePodSandbox("unknown");
});

test("the CRI runtime adopts the sandboxes and logs of an earlier kubelet", async ({ runtime, sandboxes, containers, serve, disk }) => {
  const line = utf8("1970-01-01T00:00:00Z stdout F hello\n");
  await disk.mkdir("/k/pod-logs");
  await disk.writeFileAtomic("/k/pod-logs/0.log", line);
  containers.push({ id: "c", log_path: "/k/var-log/pods/0.log" });
  sandboxes.push({
    id: "s",
    state: sandboxStates.notready,
    annotations: pairsOf({ [sandboxConfigAnnotation]: JSON.stringify(pod) }),
  });
  await runtime.start();
  assert.equal((await disk.inspect("/k/pod-logs"))?.kind, "link");
  assert.deepEqual((await runtime.readLog("c", null)).bytes, line);
  await assert.rejects(runtime.readLog("other", null), { kind: "notFound" });
  await assert.rejects(runtime.dialPort("u", 80), /is not running/);
  serve("CreateContainer", (it) => ({ container_id: `${it.sandbox_config?.hostname}-${it.config?.metadata?.name}` }));
  const config = {
    name: "d",
    attempt: 0,
    image: "i",
    command: [],
    args: [],
    env: {},
    workingDir: "",
    mounts: [],
    stdin: false,
    tty: false,
    terminationMessagePath: "",
  };
  assert.equal(await runtime.createContainer("s", config), "p-d");
  await assert.rejects(runtime.createContainer("other", config), { kind: "notFound" });
});

test("the CRI runtime classifies errors, and waits beyond a long grace period", async ({ runtime, serve, timers }) => {
  const cases = [
    [grpcCode.notFound, "notFound"],
    [grpcCode.unimplemented, "unsupported"],
    [grpcCode.internal, "start"],
  ] as const;
  for (const [code, kind] of cases) {
    serve("StartContainer", () => fail(code));
    await assert.rejects(runtime.startContainer("c"), { kind });
  }
  serve("StopContainer", ({ timeout }) => timers.sleep(Number(timeout) * 1_000 + 1));
  await runtime.stopContainer("c", 2 * criCallMs);
  await assert.rejects(runtime.removeImage("i"), { kind: "unsupported" });
  serve("RuntimeConfig", () => fail(grpcCode.internal, "broken"));
  await assert.rejects(runtime.start(), /broken/);
});

test("a CRI pull tries each credential and then none, and returns the pulled image", async ({ runtime, serve }) => {
  const tried: unknown[] = [];
  serve("PullImage", ({ auth }) => {
    tried.push(auth && [auth.username, auth.identity_token]);
    return auth ? fail(grpcCode.internal) : { image_ref: "ref" };
  });
  serve(
    "ImageStatus",
    ({ image }) => image?.image === "ref" ? { image: { id: "id", size: 3n, uid: { value: 7 } } } : {},
  );
  const login = { username: "a", password: "b" };
  assert.deepEqual(await runtime.pullImage("i", [login, { ...login, identityToken: "t" }]), {
    id: "id",
    sizeBytes: 3,
    names: [],
    user: "7",
  });
  assert.deepEqual(tried, [["a", ""], ["", "t"], undefined]);
  assert.equal(await runtime.imageStatus("other"), null);
});

test("CRI statistics have only the counters that the runtime reports", async ({ runtime, serve }) => {
  const writable_layer = { used_bytes: { value: 1n }, inodes_used: { value: 2n } };
  serve(
    "ListContainerStats",
    () => ({ stats: [{}, { cpu: { usage_core_nano_seconds: { value: 3_000n } }, writable_layer }] }),
  );
  const network = { default_interface: { name: "eth0" }, interfaces: [{ name: "eth1" }] };
  const linux = { network, process: { process_count: { value: 4n } }, memory: { working_set_bytes: { value: 5n } } };
  serve("ListPodSandboxStats", () => ({ stats: [{}, { linux }] }));
  const { containers, sandboxes: [empty, full] } = await runtime.stats();
  assert.deepEqual(containers, [{ id: "" }, { id: "", cpuMicros: 3, writableBytes: 1, writableInodes: 2 }]);
  assert.deepEqual(empty, { id: "" });
  assert.deepEqual([full?.processes, full?.memory?.usageBytes, full?.interfaces?.map(({ name }) => name)], [4, 5, [
    "eth0",
    "eth1",
  ]]);
});

test("the CRI runtime subscribes to events again after the stream fails", async ({ runtime, methods, timers }) => {
  let subscriptions = 0;
  methods.set("/runtime.v1.RuntimeService/GetContainerEvents", {
    kind: "unary",
    async handle() {
      subscriptions++;
      return fail(subscriptions === 1 ? grpcCode.unavailable : grpcCode.unimplemented);
    },
  });
  await runtime.start();
  await timers.sleep(3 * eventsRetryMs);
  assert.equal(subscriptions, 2);
});

test("a CRI exec asks for stderr only without a terminal", async ({ runtime, serve }) => {
  serve("Exec", ({ stderr }) => fail(grpcCode.internal, `stderr ${stderr}`));
  await assert.rejects(runtime.exec("c", { command: [], stdin: false, tty: true }), /stderr false/);
  await assert.rejects(runtime.exec("c", { command: [], stdin: false, tty: false }), /stderr true/);
});

test("a sandbox's address is cached until a list of all pods lacks the sandbox", async ({ runtime, sandboxes }) => {
  const annotations = pairsOf({ [sandboxConfigAnnotation]: JSON.stringify(pod) });
  const listOnceWith = async (ip: string) => {
    sandboxes.push({ id: "s", annotations, network: { ip } });
    const [listed] = await runtime.listPodSandboxes("u");
    sandboxes.pop();
    return listed?.ip;
  };
  assert.equal(await listOnceWith(""), "");
  assert.equal(await listOnceWith("10.0.0.2"), "10.0.0.2");
  await runtime.listPodSandboxes("other");
  assert.equal(await listOnceWith("10.0.0.3"), "10.0.0.2");
  await runtime.listPodSandboxes();
  assert.equal(await listOnceWith("10.0.0.3"), "10.0.0.3");
});
