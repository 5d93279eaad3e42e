import type { Node } from "../../api/gen/types.ts";
import { platformLabels } from "../../api/node_selector.ts";
import { optionsOfWorker, overriddenCapacity, zoneLabelsAt } from "../../cluster/model/mod.ts";
import type { UpRequest } from "../../cluster/operations/lifecycle/mod.ts";
import { storedOptions } from "../../cluster/options/portable.ts";
import { simulatedNodeSize } from "./limits.ts";

/** Returns the Nodes that a request describes, with the size of simulated nodes where it gives none. */
export function nodesOf(request: UpRequest): Node[] {
  return [false, true].flatMap((isHollow) => {
    const listed = request.nodes?.filter((each) => each.isHollow === isHollow) ?? [];
    return Array.from({ length: isHollow ? request.hollowNodes : request.workers }, (_, i): Node => {
      const name = isHollow ? `hollow-${i + 1}` : request.workerNames?.[i] ?? `worker-${i + 1}`;
      const { labels = {}, taints = [], options: own } = listed[i] ?? {};
      const options = { ...simulatedNodeSize, ...optionsOfWorker(storedOptions(request), i + 1), ...own };
      const { cpuMillis, memoryBytes, reservedCpuMillis = 0, reservedMemoryBytes = 0, zone } = options;
      const amounts = (cpu: number, memory: number) => ({
        cpu: `${cpu}m`,
        memory: `${memory}`,
        pods: "110",
        ...overriddenCapacity(options),
      });
      const builtIn = { "kubernetes.io/hostname": name, ...platformLabels() };
      return {
        apiVersion: "v1",
        kind: "Node",
        metadata: { name, labels: { ...builtIn, ...zoneLabelsAt(storedOptions(request), i, zone), ...labels } },
        spec: taints.length === 0 ? {} : { taints: [...taints] },
        status: {
          capacity: amounts(cpuMillis, memoryBytes),
          allocatable: amounts(cpuMillis - reservedCpuMillis, memoryBytes - reservedMemoryBytes),
          conditions: [{ type: "Ready", status: "True" }],
        },
      };
    });
  });
}
