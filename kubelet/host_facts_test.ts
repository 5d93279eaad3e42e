import assert from "node:assert/strict";
import { utf8 } from "../base/bytes.ts";
import { createDisk } from "../platform/deno/mod.ts";
import { type Disk, DiskError } from "../platform/mod.ts";
import { readHostFacts } from "./host_facts.ts";

/** A machine without /proc that has two pages of each given size. */
function diskWith(pageSizes: readonly string[]): Disk {
  return {
    ...createDisk(),
    list: async () => pageSizes.map((size) => `hugepages-${size}`),
    async readFile(path) {
      if (path.endsWith("/nr_hugepages")) return utf8("2\n");
      throw new DiskError("notFound", path);
    },
  };
}

Deno.test("readHostFacts() reports arm64 huge page sizes under Kubernetes resource names such as hugepages-64Ki", async () => {
  const { capacity } = await readHostFacts(diskWith(["64kB", "2048kB", "32768kB", "1048576kB"]), "/");
  const names = Object.keys(capacity).filter((name) => name.startsWith("hugepages-"));
  assert.deepEqual(names, ["hugepages-64Ki", "hugepages-2Mi", "hugepages-32Mi", "hugepages-1Gi"]);
  assert.equal(capacity["hugepages-64Ki"], "128Ki");
});

Deno.test("readHostFacts() falls back to the supplied CPU count, memory and architecture on a host without /proc", async () => {
  const { capacity, info } = await readHostFacts(diskWith([]), "/", { cpus: 8, memoryBytes: 2 ** 34, isArm: true });
  assert.deepEqual([capacity.cpu, capacity.memory, info.architecture], ["8", "16777216Ki", "arm64"]);
});
