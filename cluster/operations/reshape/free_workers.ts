import type { Node } from "../../../api/gen/types.ts";
import { type ClusterSpec, maxWorkers, workerName, workerNumbers, workerOf } from "../../model/mod.ts";

/** Returns the unused worker numbers in ascending order, skipping the names and ranges of joined machines. */
export function freeWorkerNumbers(spec: ClusterSpec, all: readonly Readonly<Node>[]): number[] {
  const usedNames = new Set(all.flatMap((node) => [node.metadata?.name, node.spec?.podCIDR]));
  for (const number of workerNumbers(spec)) usedNames.add(workerName(spec, number));
  return Array.from({ length: maxWorkers }, (_, i) => i + 1)
    .filter((number) => !usedNames.has(workerName(spec, number)) && !usedNames.has(workerOf(spec, number).podCidr));
}
