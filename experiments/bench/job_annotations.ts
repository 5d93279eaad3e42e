import { jobAnnotation } from "../../scheduler/extension/context.ts";
import { type BenchWorkload, estimateMsOf, type PodList } from "./input/workload.ts";

function annotated(list: PodList): PodList {
  if (list.rowAt === undefined && list.lifetimeAt === undefined) return list;
  function podAt(i: number) {
    const pod = list.podAt(i);
    const row = list.rowAt?.(i);
    // JSON has no Infinity, and writes null for it, which a reader takes for no estimate.
    const facts = JSON.stringify({ user: row?.user, estimateMs: estimateMsOf(list, i, row), columns: row?.columns() });
    const annotations = { ...pod.metadata?.annotations, [jobAnnotation]: facts };
    return { ...pod, metadata: { ...pod.metadata, annotations } };
  }
  return { ...list, podAt };
}

/** Writes each job's user, estimate and columns into its pods, where a plug-in or another scheduler can read them. */
export function withJobAnnotations(workload: BenchWorkload): BenchWorkload {
  const operations = workload.operations
    .map((each) => each.opcode === "createPods" ? { ...each, pods: annotated(each.pods) } : each);
  return { ...workload, operations };
}
