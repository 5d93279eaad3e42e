import { deepStrictEqual as deepEqual } from "node:assert/strict";
import type { Pod } from "../api/gen/types.ts";
import { fromUtf8, utf8 } from "../base/bytes.ts";
import { createWorld } from "../platform/sim/mod.ts";
import { formatResolvConf } from "./core/dns.ts";
import { createPodFiles } from "./pod_files.ts";

Deno.test("followHostDns() updates running pods' resolv.conf when the host's changes, unless they have edited their file", async () => {
  const world = createWorld({ seed: 1 });
  const { disk } = world.host("node").platform;
  const files = createPodFiles({ dataDirectory: "/k", clusterDns: ["10.0.0.10"], clusterDomain: "c" }, disk);
  const pathOf = ({ metadata }: Pod) => `/k/pods/${metadata?.uid}/sandbox-0/resolv.conf`;
  async function write(path: string, text: string): Promise<void> {
    await disk.mkdir(path.slice(0, path.lastIndexOf("/")));
    await disk.writeFileAtomic(path, utf8(text));
  }
  const pods = [["host", "Default"], ["edited", "Default"], ["cluster", "ClusterFirst"]]
    .map(([uid = "", dnsPolicy = ""]): Pod => ({ metadata: { uid }, spec: { dnsPolicy, containers: [] } }));
  const servers = await world.complete((async () => {
    await write("/etc/resolv.conf", "nameserver 192.0.2.1\n");
    for (const pod of pods) await write(pathOf(pod), formatResolvConf((await files.dns(pod)).dns));
    await write("/k/pods/edited/sandbox-0/resolv.conf", "nameserver 192.0.2.9\n");
    await write("/etc/resolv.conf", "nameserver 192.0.2.2\n");
    await files.followHostDns(() => pods.map((pod) => [pod, 0]));
    return await Promise.all(
      pods.map(async (pod) => /nameserver (\S+)/.exec(fromUtf8(await disk.readFile(pathOf(pod))))?.[1]),
    );
  })());
  deepEqual(servers, ["192.0.2.2", "192.0.2.9", "10.0.0.10"]);
});
