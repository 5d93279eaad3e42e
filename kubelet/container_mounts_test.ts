import assert from "node:assert/strict";
import type { Container, VolumeMount } from "../api/gen/types.ts";
import { mountsOf } from "./container_mounts.ts";
import type { NodeContext, StartRequest } from "./node_context.ts";
import type { Mount } from "./runtime/types.ts";
import type { ReadyVolume } from "./volumes/types.ts";

const volumes = new Map<string, ReadyVolume>([
  ["plain", { kind: "path", path: "/v", readOnly: false }],
  ["root", {
    kind: "path",
    path: "/r",
    readOnly: false,
    submounts: [{ hostPath: "/h", nodePath: "/sub", readOnly: true }],
  }],
  ["image", { kind: "image", reference: "i" }],
  ["block", { kind: "device", path: "/b", readOnly: false, withoutLinks: true }],
]);

function mounts(container: Partial<Container>, { isolates = false, podIP = "" } = {}): Promise<Mount[]> {
  const node = {
    runtime: { reachable: true, isolates },
    files: { hosts: async () => "/hosts", terminationMessageFile: async () => "/message" },
    volumes: { subPath: async () => "/resolved" },
  } as unknown as NodeContext;
  return mountsOf(node, { pod: {}, container, podIP } as StartRequest, volumes, { A: "a" });
}

Deno.test("a mount combines the options of the volumeMount and of its volume", async () => {
  const immutable = { hostPath: "/h", readOnly: true, recursiveReadOnly: true, withoutLinks: true };
  const cases: [Partial<VolumeMount>, ...Partial<Mount>[]][] = [
    [{ recursiveReadOnly: "Enabled", mountPropagation: "None" }, {}],
    [{ readOnly: true }, { readOnly: true }],
    [{ readOnly: true, recursiveReadOnly: "IfPossible" }, { readOnly: true, recursiveReadOnly: true }],
    [{ subPathExpr: "$(A)" }, { hostPath: "/v/a" }],
    [{ name: "image", subPath: "s" }, { hostPath: "", readOnly: true, image: { reference: "i", subPath: "s" } }],
    [{ name: "root" }, { hostPath: "/r" }, { ...immutable, containerPath: "/m/sub" }],
    [{ name: "root", subPath: "sub" }, immutable],
    [{ name: "root", mountPropagation: "Bidirectional" }, { hostPath: "/r", propagation: "Bidirectional" }],
  ];
  for (const [mount, ...expected] of cases) {
    assert.deepEqual(
      await mounts({ volumeMounts: [{ name: "plain", mountPath: "/m", ...mount }] }),
      expected.map((it) => ({ hostPath: "/v", containerPath: "/m", readOnly: false, ...it })),
    );
  }
});

Deno.test("only a block volume can be a device, and it cannot be mounted", async () => {
  assert.deepEqual(await mounts({ volumeDevices: [{ name: "block", devicePath: "/d" }] }), [{
    hostPath: "/b",
    containerPath: "/d",
    readOnly: false,
    isDevice: true,
    withoutLinks: true,
  }]);
  await assert.rejects(mounts({ volumeDevices: [{ name: "plain", devicePath: "/d" }] }), /volumeMode Filesystem/);
  await assert.rejects(mounts({ volumeMounts: [{ name: "block", mountPath: "/m" }] }), /volumeMode Block/);
});

Deno.test("an isolated container gets the kubelet's files where it mounts nothing itself", async () => {
  const paths = async (container: Partial<Container>, podIP: string) =>
    (await mounts(container, { isolates: true, podIP })).map((it) => `${it.hostPath}:${it.containerPath}`);
  assert.deepEqual(await paths({}, ""), ["/message:/dev/termination-log"]);
  const volumeMounts = [{ name: "plain", mountPath: "/m", subPath: "s" }];
  assert.deepEqual(await paths({ volumeMounts, terminationMessagePath: "/m" }, "10.0.0.2"), [
    "/resolved:/m",
    "/hosts:/etc/hosts",
  ]);
});
