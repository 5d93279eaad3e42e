import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { until } from "../../platform/deno/test_wait.ts";
import type { PeerIdentity, WebSocketChannel } from "../../platform/mod.ts";
import { settle } from "../../platform/testing.ts";
import { concatBytes, fromUtf8, utf8 } from "../../base/bytes.ts";
import { containerConfig, sandboxConfig } from "../runtime/contract.ts";
import type { LocalRuntime } from "../runtime/local/runtime.ts";
import { createProcessRuntime } from "../runtime/process/driver.ts";
import { createKubeletHandler } from "./server.ts";
import { UnreadLogs } from "./unread_logs.ts";

const platform = createDenoPlatform({ component: "test", logLevel: "error" });
const apiserver: PeerIdentity = { commonName: "kube-apiserver", organizations: [] };

/** The other end of a WebSocket, in memory. */
class FakeClient {
  readonly received: Uint8Array[] = [];
  readonly closed = Promise.withResolvers<number>();
  readonly channel: WebSocketChannel;

  constructor() {
    this.channel = {
      protocol: "v5.channel.k8s.io",
      onMessage: () => {},
      onClose: () => {},
      bufferedBytes: 0,
      send: (data) => {
        this.received.push(typeof data === "string" ? utf8(data) : data);
      },
      close: (code = 1000) => {
        this.channel.onClose(code, "");
        this.closed.resolve(code);
      },
    };
  }

  send(channel: number, data: Uint8Array | string): void {
    this.channel.onMessage(concatBytes([Uint8Array.of(channel), typeof data === "string" ? utf8(data) : data]));
  }

  text(channel: number): string {
    return fromUtf8(concatBytes(this.received.filter((each) => each[0] === channel).map((each) => each.subarray(1))));
  }

  async until(channel: number, pattern: RegExp): Promise<void> {
    await until(() => pattern.test(this.text(channel)), { description: () => `${pattern} in ${this.text(channel)}` });
  }
}

interface Setup {
  /** The permissions that the server has asked about. */
  readonly asked: readonly string[];
  readonly ask: (
    path: string,
    peer?: PeerIdentity | null,
    headers?: Record<string, string>,
  ) => Promise<Response>;
  readonly open: (path: string) => Promise<FakeClient>;
  readonly runtime: LocalRuntime;
  readonly id: string;
  readonly remove: () => Promise<void>;
  readonly setStatus: (status: Pod["status"]) => void;
}

async function withPod(
  command: string[],
  body: (setup: Setup) => Promise<void>,
  stdin = false,
  stdinOnce = false,
): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "sauropod-server-" });
  const runtime = createProcessRuntime({
    dataDirectory: directory,
    denoPath: Deno.execPath(),
    podCidr: "127.248.1.0/24",
    nodeAddress: "127.248.0.1",
    owner: directory,
  }, platform);
  await runtime.start();
  const sandbox = await runtime.runPodSandbox(sandboxConfig());
  const under = { image: "sauropod.dev/host:1", longCommand: command };
  const id = await runtime.createContainer(sandbox.id, containerConfig(under, { stdin }));
  await runtime.startContainer(id);
  let pod: Pod = {
    metadata: { name: "web", namespace: "default", uid: sandbox.podUid },
    spec: { containers: [{ name: "main", stdinOnce }, { name: "absent" }] },
  };
  const asked: string[] = [];
  const unreadLogs = new UnreadLogs({ ...platform, runtime, hasCollector: () => true });
  let isRemoved = false;
  const handler = createKubeletHandler({
    unreadLogs,
    ...platform,
    streams: platform.network.streams,
    allowedPeers: ["kube-apiserver"],
    usage: null,
    nodeName: "node-1",
    auth: {
      async check({ request, peer }, { resourceAttributes }, what) {
        asked.push(what);
        assert.deepEqual(resourceAttributes, {
          verb: "get",
          resource: "nodes",
          subresource: "metrics",
          name: "node-1",
        });
        if (request.headers.get("authorization") === "Bearer prometheus") return { allowed: true };
        return { allowed: false, status: peer === null ? 401 : 403, message: "no" };
      },
    },
    view: {
      find: (namespace, name) => namespace === "default" && name === "web" && !isRemoved ? { pod, runtime } : undefined,
      list: () => [pod],
    },
  });
  const context = (peer: PeerIdentity | null, client?: FakeClient) => ({
    peer,
    remoteAddress: "127.0.0.1",
    upgradeWebSocket() {
      assert.ok(client !== undefined);
      return { response: new Response(null), channel: client.channel };
    },
  });
  try {
    await body({
      runtime,
      id,
      setStatus: (status) => void (pod = { ...pod, ...(status === undefined ? {} : { status }) }),
      async remove() {
        await runtime.stopPodSandbox(sandbox.id);
        await unreadLogs.keep(pod);
        await runtime.removePodSandbox(sandbox.id);
        isRemoved = true;
      },
      asked,
      ask: async (path, peer = apiserver, headers = {}) =>
        await handler(new Request(`https://node${path}`, { headers }), context(peer)),
      async open(path) {
        const client = new FakeClient();
        const headers = { upgrade: "websocket", "sec-websocket-protocol": "v5.channel.k8s.io" };
        const response = await handler(new Request(`https://node${path}`, { headers }), context(apiserver, client));
        assert.equal(response.status, 200, await response.text());
        return client;
      },
    });
  } finally {
    await runtime.removePodSandbox(sandbox.id);
    await runtime.stop();
    await Deno.remove(directory, { recursive: true });
  }
}

const sleep = ["sleep", "1000"];

Deno.test("the kubelet serves /healthz to anyone, and answers 401 or 403 on other paths unless the caller is the apiserver", () =>
  withPod(sleep, async ({ ask }) => {
    assert.equal((await ask("/healthz", null)).status, 200);
    for (const path of ["/pods", "/metrics", "/containerLogs/default/web/main", "/exec/default/web/main"]) {
      assert.equal((await ask(path, null)).status, 401, path);
      assert.equal((await ask(path, { commonName: "system:node:other", organizations: [] })).status, 403, path);
    }
    assert.equal((await (await ask("/pods")).json()).items[0].metadata.name, "web");
    assert.equal((await ask("/run/default/web/main")).status, 404);
    assert.equal((await ask("/containerLogs/default/%E0%A4%A/main")).status, 404);
  }));

Deno.test("the kubelet serves /metrics to the apiserver, and to users who are authorized to get nodes/metrics", () =>
  withPod(sleep, async ({ ask, asked }) => {
    assert.equal((await ask("/metrics")).status, 200);
    assert.deepEqual(asked, [], "the apiserver has asked on its own");
    const bearer = { authorization: "Bearer prometheus" };
    assert.equal((await ask("/metrics", null, bearer)).status, 200);
    assert.deepEqual(asked, ["get nodes/metrics node-1"]);
    assert.equal((await ask("/pods", null, bearer)).status, 401, "and for nothing else");
  }));

Deno.test("containerLogs honours tailLines, sinceTime, sinceSeconds, limitBytes and timestamps", () =>
  withPod(["sh", "-c", "for i in 1 2 3 4 5; do echo line $i; done"], async ({ ask, setStatus }) => {
    const logs = async (query: string) => await (await ask(`/containerLogs/default/web/main?${query}`)).text();
    assert.equal(await logs("follow=true"), "line 1\nline 2\nline 3\nline 4\nline 5\n");
    assert.equal(await logs("tailLines=2"), "line 4\nline 5\n");
    assert.equal(await logs("tailLines=0"), "");
    assert.equal(await logs("tailLines=99&limitBytes=9"), "line 1\nli");
    assert.match(await logs("tailLines=1&timestamps=true"), /^\d{4}-\d\d-\d\dT\S+Z line 5\n$/);
    assert.equal(await logs("sinceTime=2100-01-01T00:00:00Z"), "");
    assert.equal(await logs("sinceSeconds=3600&tailLines=1"), "line 5\n");
    assert.equal((await ask("/containerLogs/default/web/main?tailLines=x")).status, 400);
    assert.equal((await ask("/containerLogs/default/web/none")).status, 404);
    assert.equal((await ask("/containerLogs/default/none/main")).status, 404);
    assert.match(await logs("previous=true"), /previous terminated container "main" in pod "web" not found/);
    const waiting = await ask("/containerLogs/default/web/absent");
    assert.equal(waiting.status, 400);
    assert.equal(await waiting.text(), 'container "absent" in pod "web" is waiting to start: ContainerCreating');
    const removed = { name: "absent", image: "i", imageID: "", ready: false, restartCount: 0 };
    setStatus({ containerStatuses: [{ ...removed, state: { terminated: { exitCode: 137 } } }] });
    assert.match(await (await ask("/containerLogs/default/web/absent")).text(), /is terminated/);
  }));

Deno.test("containerLogs prefixes one timestamp to a long line that is stored as several partial records", () =>
  withPod(["sh", "-c", "printf '%040000d\\nnext\\n' 0"], async ({ ask }) => {
    const text = await (await ask("/containerLogs/default/web/main?follow=true&timestamps=true")).text();
    assert.ok(/^\S+Z 0{40000}\n\S+Z next\n$/.test(text));
  }));

Deno.test("containerLogs?follow delivers the final output of a container that is removed right after it exits", () =>
  withPod(
    ["sh", "-c", "trap 'echo goodbye; exit' TERM; echo hello; sleep 600 & wait"],
    async ({ ask, runtime, id }) => {
      let text = "";
      let removing = Promise.resolve();
      for await (const bytes of (await ask("/containerLogs/default/web/main?follow=true")).body ?? []) {
        if ((text += fromUtf8(bytes)) !== "hello\n") continue;
        await runtime.stopContainer(id, 60_000);
        removing = runtime.removeContainer(id);
        await settle();
      }
      await removing;
      assert.equal(text, "hello\ngoodbye\n");
    },
  ));

Deno.test("containerLogs?follow streams new lines as they are written, until the client disconnects", () =>
  withPod([
    "sh",
    "-c",
    'echo first; while [ ! -e "$SAUROPOD_ROOT/go" ]; do sleep 0.01; done; echo second; exec sleep 1000',
  ], async (
    { ask, runtime, id },
  ) => {
    const body = (await ask("/containerLogs/default/web/main?follow=true&tailLines=10")).body;
    assert.ok(body !== null);
    const reader = body.getReader();
    let text = "";
    while (!text.includes("first\n")) text += fromUtf8((await reader.read()).value ?? new Uint8Array(0));
    const touch = await runtime.exec(id, { command: ["touch", "go"], stdin: false, tty: false });
    await Promise.all([touch.stdout.cancel(), touch.stderr.cancel(), touch.exitCode]);
    while (!text.includes("second\n")) text += fromUtf8((await reader.read()).value ?? new Uint8Array(0));
    assert.equal(text, "first\nsecond\n");
    await reader.cancel();
  }));

Deno.test("containerLogs?follow ends the response cleanly when the pod is removed", () =>
  withPod(["sh", "-c", "echo first; exec sleep 1000"], async ({ ask, runtime, id }) => {
    const body = (await ask("/containerLogs/default/web/main?follow=true")).body;
    assert.ok(body !== null);
    const reader = body.getReader();
    assert.equal(fromUtf8((await reader.read()).value ?? new Uint8Array(0)), "first\n");
    const container = (await runtime.listContainers()).find((each) => each.id === id);
    await runtime.removePodSandbox(container?.sandboxId ?? "");
    assert.equal((await reader.read()).done, true);
  }));

Deno.test("exec streams stdin, stdout and stderr, and returns the command's exit code", () =>
  withPod(sleep, async ({ open }) => {
    const command = ["sh", "-c", "cat; echo err >&2; exit 7"].map((word) => `command=${encodeURIComponent(word)}`);
    const client = await open(`/exec/default/web/main?stdin=true&stdout=true&stderr=true&${command.join("&")}`);
    client.send(0, "hello ");
    client.send(0, "there");
    client.send(255, Uint8Array.of(0));
    assert.equal(await client.closed.promise, 1000);
    assert.equal(client.text(1), "hello there");
    assert.equal(client.text(2), "err\n");
    const status = JSON.parse(client.text(3));
    assert.equal(status.reason, "NonZeroExitCode");
    assert.deepEqual(status.details.causes, [{ reason: "ExitCode", message: "7" }]);
  }));

Deno.test("exec returns a Success status for exit code 0, and an error message for a command that is not found", () =>
  withPod(sleep, async ({ open, ask }) => {
    const good = await open("/exec/default/web/main?stdout=true&command=true");
    await good.closed.promise;
    assert.equal(JSON.parse(good.text(3)).status, "Success");
    const bad = await open("/exec/default/web/main?stdout=true&command=no-such-program");
    await bad.closed.promise;
    assert.match(JSON.parse(bad.text(3)).message, /executable file not found in \$PATH/);
    assert.equal((await ask("/exec/default/web/main?command=true")).status, 400);
  }));

Deno.test("exec with tty=true gives the command a terminal of the client's window size", () =>
  withPod(sleep, async ({ open }) => {
    const command = ["sh", "-c", "test -t 0 && stty size"].map((word) => `command=${encodeURIComponent(word)}`);
    const client = await open(`/exec/default/web/main?stdin=true&stdout=true&tty=true&${command.join("&")}`);
    client.send(4, JSON.stringify({ Width: 100, Height: 30 }));
    await client.closed.promise;
    assert.equal(client.text(1).trim(), "30 100");
    assert.equal(JSON.parse(client.text(3)).status, "Success");
  }));

Deno.test("exec kills its command when the client disconnects", () =>
  withPod(sleep, async ({ open }) => {
    const command = ["sh", "-c", "echo $$; exec sleep 1000"].map((word) => `command=${encodeURIComponent(word)}`);
    const client = await open(`/exec/default/web/main?stdout=true&${command.join("&")}`);
    await client.until(1, /\d+\n/);
    const pid = client.text(1).trim();
    client.channel.onClose(1006, "");
    const alive = () => Deno.readTextFile(`/proc/${pid}/stat`).then((text) => text.split(" ")[2] !== "Z", () => false);
    await until(async () => !await alive());
  }));

Deno.test("attach streams only the container's new output, and forwards the client's input to its stdin", () =>
  withPod(["sh", "-c", "echo before; while read line; do echo got $line; done"], async ({ open, runtime, id }) => {
    await until(async () => {
      await runtime.flushLog(id);
      return fromUtf8((await runtime.readLog(id, null)).bytes).includes("before");
    });
    const client = await open("/attach/default/web/main?stdin=true&stdout=true&stderr=true");
    client.send(0, "one\n");
    await client.until(1, /got one\n/);
    client.send(255, Uint8Array.of(0));
    await client.closed.promise;
    assert.equal(client.text(1), "got one\n");
    assert.equal(JSON.parse(client.text(3)).status, "Success");
  }, true));

for (const readsLogFirst of [false, true]) {
  Deno.test(`a stdinOnce container's early output arrives once, ${readsLogFirst ? "with" : "without"} a read of its log`, () =>
    withPod(
      ["sh", "-c", "echo before; cat"],
      async ({ ask, open, runtime, id }) => {
        await until(async () => {
          await runtime.flushLog(id);
          return fromUtf8((await runtime.readLog(id, null)).bytes).includes("before");
        });
        const log = readsLogFirst ? await (await ask("/containerLogs/default/web/main")).text() : "";
        const client = await open("/attach/default/web/main?stdin=true&stdout=true&stderr=true");
        client.send(0, "after\n");
        await client.until(1, /after\n/);
        client.send(255, Uint8Array.of(0));
        await client.closed.promise;
        assert.equal(log + client.text(1), "before\nafter\n");
      },
      true,
      true,
    ));
}

for (const isFollowed of [false, true]) {
  Deno.test(`a removed pod's log is ${isFollowed ? "not kept if" : "served by its UID unless"} the collector has followed it`, () =>
    withPod(["echo", "done"], async ({ ask, remove }) => {
      const path = "/containerLogs/default/web/main";
      await until(async () => await (await ask(path)).text() === "done\n");
      if (isFollowed) await (await ask(`${path}?follow=true&rotated=true`)).text();
      const deleted = `?follow=true&rotated=true&deletedUid=${sandboxConfig().podUid}`;
      await remove();
      assert.equal(await (await ask(path + deleted)).text(), isFollowed ? 'pod "web" not found' : "done\n");
      for (const other of [path, `${path}?deletedUid=other`, `/containerLogs/other/web/main${deleted}`]) {
        assert.equal((await ask(other)).status, 404, other);
      }
    }));
}
