/** Tells whether the volumes of a StatefulSet keep all its replicas in one zone. */
import type { PersistentVolume, StatefulSet } from "../../../api/gen/types.ts";
import { isAccessibleFromNode } from "../../../api/volume_binding.ts";
import { namedOfKind, type Workload } from "../input/application.ts";
import { zonesOf } from "../input/nodes.ts";
import type { Scene } from "../scene.ts";

interface Volumes {
  readonly byClaim: ReadonlyMap<string, PersistentVolume>;
  readonly zones: Map<Workload, string | undefined>;
}

/** Each loss that a workload suffers from asks again. */
const volumesByScene = new WeakMap<Scene, Volumes>();

/** Returns the only zone in which each replica can reach its bound volumes, if the cluster has other zones too. */
export function onlyVolumeZoneOf(workload: Workload, scene: Scene): string | undefined {
  // The cast is safe, because the other kinds lack these fields.
  const { metadata, spec } = workload.object as StatefulSet;
  const { volumeClaimTemplates: templates = [], ordinals } = spec ?? {};
  if (templates.length === 0) return undefined;
  const { byClaim, zones } = volumesByScene.getOrInsertComputed(scene, () => ({
    byClaim: new Map(
      namedOfKind<PersistentVolume>(scene.subject.given, "PersistentVolume")
        .map(({ object }) => [`${object.spec?.claimRef?.namespace}/${object.spec?.claimRef?.name}`, object]),
    ),
    zones: new Map(),
  }));
  return zones.getOrInsertComputed(workload, () => {
    const replicas = Array.from({ length: workload.replicas ?? 0 }, (_, i) => {
      const pod = `${metadata?.name}-${(ordinals?.start ?? 0) + i}`;
      return templates.flatMap((each) => byClaim.get(`${workload.namespace}/${each.metadata?.name}-${pod}`) ?? []);
    });
    const usable = scene.nodes.filter(({ object }) =>
      replicas.some((volumes) => volumes.every((each) => isAccessibleFromNode(each, object)))
    );
    const [zone, ...others] = zonesOf(usable);
    return others.length === 0 && zonesOf(scene.nodes).length > 1 ? zone : undefined;
  });
}
