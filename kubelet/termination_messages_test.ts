import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../base/bytes.ts";
import type { Pod } from "../api/gen/types.ts";
import { createWorld } from "../platform/sim/mod.ts";
import { createPodFiles } from "./pod_files.ts";
import type { ContainerRuntime, RuntimeContainer } from "./runtime/types.ts";
import { TerminationMessages } from "./termination_messages.ts";

/** Returns a runtime whose log is 100 numbered lines, and whose containers have files of their own. */
function talking(onRead: () => void): ContainerRuntime {
  const runtime: Pick<ContainerRuntime, "isolates" | "reachable" | "flushLog" | "readLog"> = {
    isolates: true,
    reachable: true,
    flushLog: async () => {},
    async readLog(_, cursor) {
      onRead();
      const lines = Array.from({ length: 100 }, (_, i) => `2026-01-01T00:00:00.000000000Z stderr F line ${i}\n`);
      const bytes = cursor === null ? utf8(lines.join("")) : new Uint8Array(0);
      return { bytes, cursor: { generation: 0, offset: 1 } };
    },
  };
  return runtime as ContainerRuntime;
}

const ended: RuntimeContainer = {
  id: "c1",
  sandboxId: "s",
  podUid: "u",
  name: "c",
  attempt: 0,
  state: "exited",
  createdAtMs: 0,
  startedAtMs: 0,
  finishedAtMs: 1,
  exitCode: 1,
  reason: "",
  message: "",
  image: "i",
  imageId: "i",
};

function podOf(terminationMessagePolicy: string): Pod {
  return { metadata: { uid: "u" }, spec: { containers: [{ name: "c", terminationMessagePolicy }] } };
}

Deno.test("a termination message is the tail of the message file, or of the log with FallbackToLogsOnError, and is cached", async () => {
  const world = createWorld({ seed: 1 });
  const { disk, log } = world.host("node").platform;
  let reads = 0;
  const runtime = talking(() => void reads++);
  const files = createPodFiles({ dataDirectory: "/k", clusterDns: [], clusterDomain: "cluster.local" }, disk);
  const said = async (
    pod: Pod,
    container: RuntimeContainer,
    words = new TerminationMessages({ runtime, files, log }),
  ) => (await words.addTo(pod, [container]))[0]?.message;
  await world.complete((async () => {
    const path = await files.terminationMessageFile("u", "c", 0);
    assert.equal((await disk.inspect(path))?.mode, 0o666);
    assert.equal(await said(podOf("File"), ended), "");
    const words = new TerminationMessages({ runtime, files, log });
    const tail = await said(podOf("FallbackToLogsOnError"), ended, words) ?? "";
    assert.deepEqual([tail.split("\n")[0], tail.split("\n").length], ["line 20", 81]);
    const before = reads;
    await said(podOf("FallbackToLogsOnError"), ended, words);
    assert.equal(reads, before);
    assert.equal(await said(podOf("FallbackToLogsOnError"), { ...ended, exitCode: 0 }), "");
    await disk.writeFileAtomic(path, utf8(`${"x".repeat(4096)}the end`));
    const message = await said(podOf("FallbackToLogsOnError"), ended) ?? "";
    assert.deepEqual([message.length, message.slice(-7)], [4096, "the end"]);
  })());
});

Deno.test("PodFiles rewrites the bind-mounted /etc/hosts in place, and appends the node's DNS search domains", async () => {
  const world = createWorld({ seed: 1 });
  const { disk } = world.host("node").platform;
  const files = createPodFiles({ dataDirectory: "/k", clusterDns: ["10.96.0.10"], clusterDomain: "c.l" }, disk);
  const pod: Pod = { metadata: { name: "p", namespace: "ns", uid: "u" }, spec: { containers: [] } };
  await world.complete((async () => {
    await disk.mkdir("/etc");
    await disk.writeFileAtomic("/etc/resolv.conf", utf8("search corp\nnameserver 9.9.9.9\n"));
    const { dns } = await files.dns(pod);
    assert.deepEqual(dns.searches, ["ns.svc.c.l", "svc.c.l", "c.l", "corp"]);
    const path = await files.hosts(pod, "10.0.0.2");
    const open = await disk.open(path, {});
    await files.hosts(pod, "10.0.0.3");
    assert.match(fromUtf8(await open.readAt(0, 1000)), /^# Kubernetes-managed hosts file\.\n[^]*\n10\.0\.0\.3\tp\n$/);
    open.close();
    assert.equal((await disk.inspect(path))?.mode, 0o644);
  })());
});
