import type { Pod } from "../api/gen/types.ts";
import { getPath, numberOrZero, text } from "../api/json_value.ts";
import { controllerOf } from "../api/pods.ts";
import { pathOf } from "../api/resources.ts";
import type { RestClient } from "../client/mod.ts";
import type { ControllerScale } from "./core/disruption.ts";
import { index, type Informers } from "./informers.ts";
import { apiGroupOf } from "./look_up.ts";

/**
 * Returns the desired replica count of each controller of `pods`. Built-in kinds come from the informers and others
 * from `/scale`, as in upstream's disruption controller.
 */
export async function readOwnerScales(
  pods: readonly Readonly<Pod>[],
  namespace: string,
  informers: Informers,
  client: RestClient,
): Promise<Map<string, ControllerScale>> {
  const { deployments, replicaSets, replicationControllers, statefulSets } = informers;
  const scales = new Map<string, ControllerScale>();
  for (const { metadata, spec } of replicaSets.byIndex(index.namespace, namespace)) {
    const owner = controllerOf(metadata);
    const deployment = owner?.kind === "Deployment" ? deployments.get(`${namespace}/${owner.name}`) : undefined;
    const by = deployment?.metadata?.uid === owner?.uid ? deployment : undefined;
    scales.set(metadata?.uid ?? "", {
      by: by?.metadata?.uid ?? metadata?.uid ?? "",
      replicas: (by ?? { spec }).spec?.replicas ?? 1,
    });
  }
  for (const sets of [replicationControllers, statefulSets]) {
    for (const { metadata, spec } of sets.byIndex(index.namespace, namespace)) {
      scales.set(metadata?.uid ?? "", { by: metadata?.uid ?? "", replicas: spec?.replicas ?? 1 });
    }
  }
  for (const owner of pods.flatMap(({ metadata }) => controllerOf(metadata) ?? [])) {
    if (scales.has(owner.uid)) continue;
    const group = apiGroupOf(owner.apiVersion);
    const info = informers.all.find((each) => each.info.kind === owner.kind && each.info.group === group)?.info;
    if (info === undefined) continue;
    if (!info.subresources.includes("scale")) {
      const resource = group === "" ? info.resource : `${info.resource}.${group}`;
      scales.set(owner.uid, { problem: `${resource} does not implement the scale subresource` });
      continue;
    }
    const response = await client.raw(pathOf(info, namespace, owner.name, "scale"));
    const scale: unknown = await response.json();
    if (response.status === 404) continue;
    if (!response.ok) {
      throw new Error(`Cannot read the scale of ${info.resource} ${owner.name}: ${text(getPath(scale, "message"))}`);
    }
    if (getPath(scale, "metadata", "uid") !== owner.uid) continue;
    scales.set(owner.uid, { by: owner.uid, replicas: numberOrZero(getPath(scale, "spec", "replicas")) });
  }
  return scales;
}
