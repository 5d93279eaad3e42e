import assert from "node:assert/strict";
import { requesting, workload } from "../../../tests/kit/objects.ts";
import type { BenchOptions } from "../setup.ts";
import { benchOn } from "../test_cluster.ts";

const files = {
  "nodes.csv": "name,cpu,memory\nnode-1,2,4Gi\n",
  "nodes.yaml": [{
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: "n", labels: { "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64" } },
    status: { allocatable: { cpu: "2", memory: "4Gi" } },
  }],
};

const sourcesOfNodes: Readonly<Record<string, (directory: string) => BenchOptions>> = {
  "generated for a run": () => ({ nodes: 1, pods: 1 }),
  "generated for a question": () => ({ fewestNodes: true, nodeShape: { cpu: 2_000 } }),
  "of a manifest in a run": (directory) => ({ nodesFile: `${directory}/nodes.yaml`, pods: 1 }),
  "of a manifest in a question": (directory) => ({ nodesFile: `${directory}/nodes.yaml`, fewestNodes: true }),
  "of a table in a run": (directory) => ({ nodesFile: `${directory}/nodes.csv`, pods: 1 }),
  "of a table in a question": (directory) => ({ nodesFile: `${directory}/nodes.csv`, fewestNodes: true }),
};

for (const [source, options] of Object.entries(sourcesOfNodes)) {
  Deno.test(`nodes ${source} match each spelling of a selector for Linux on amd64, and no other`, async () => {
    const selections = [["os", "linux", true], ["arch", "amd64", true], ["os", "windows", false]] as const;
    for (const domain of ["kubernetes.io", "beta.kubernetes.io"]) {
      for (const [name, value, fits] of selections) {
        const web = workload("Deployment", "web", 1, requesting(1, { nodeSelector: { [`${domain}/${name}`]: value } }));
        const { placed } = await benchOn([web], options, files);
        assert.deepEqual(placed.map(([, node]) => node !== ""), [fits], `${domain}/${name}=${value}`);
      }
    }
  });
}
