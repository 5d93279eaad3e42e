/** Seeds what crash-test volumes lose with their power, and names the files in the timeline. */
import { utf8 } from "../../../base/bytes.ts";
import { crc32c } from "../../../base/crc32c.ts";
import type { Fault, VolumeLoss } from "../../../cluster/host/faults/mod.ts";
import { objectText } from "../../objects/objects.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import type { Timeline } from "../observers/timeline.ts";
import type { Subject } from "../subjects/subject.ts";

const namedFilesMax = 20;

interface PowerLossContext {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly timeline: Timeline;
  readonly seed?: number;
}

/** @returns a function for when the faults are in effect, which adds the losses to the timeline */
export async function preparePowerLoss(
  faults: readonly Fault[],
  stepIndex: number,
  { subject, view, timeline, seed = 1 }: PowerLossContext,
): Promise<() => Promise<void>> {
  const nodes = faults.flatMap(({ outages = [] }) => outages).filter(({ scope, state }) =>
    scope === "node" && state === "off"
  );
  const seeds = new Map(nodes.map(({ name }) => [name, crc32c(utf8(`${seed} ${stepIndex} ${name}`))]));
  const readLosses = seeds.size === 0 ? undefined : await subject.cluster.volumePower?.prepareLoss(seeds);
  return async () => {
    const losses = await readLosses?.() ?? [];
    for (const { name, podUids, files } of losses) {
      if (files.length === 0) continue;
      const pod = view.pods.list().find(({ metadata }) => podUids.includes(metadata?.uid ?? ""));
      const object = pod === undefined ? `persistentvolume/${name}` : objectText("pod", pod.metadata);
      timeline.add("affected", object, lossText(files));
    }
  };
}

function lossText(files: VolumeLoss["files"]): string {
  const named = files.toSorted((a, b) => b.bytes - a.bytes).slice(0, namedFilesMax).map(({ path, bytes, ageMs }) =>
    `${JSON.stringify(path)} (${bytes} B, up to ${(ageMs / 1_000).toFixed(1)} s old)`
  );
  const rest = files.length > named.length ? `, and ${files.length - named.length} more` : "";
  return `lost unsynced data in ${named.join(", ")}${rest}`;
}
