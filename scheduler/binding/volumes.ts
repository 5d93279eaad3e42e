import type { Node, PersistentVolume } from "../../api/gen/types.ts";
import { nodes, persistentVolumeClaims, persistentVolumes } from "../../api/resources.ts";
import { bindingAnnotations, isAccessibleFromNode, isReservedFor } from "../../api/volume_binding.ts";
import type { RestClient } from "../../client/mod.ts";
import type { UnboundClaim } from "../core/volume_needs.ts";
import type { VolumeSources } from "../core/volumes.ts";
import * as limits from "../limits.ts";
import type { Binding, BindPlugin } from "./plugin.ts";

/**
 * Returns a plugin that pre-binds the chosen volumes, sets the selected node on claims that need provisioning, and
 * waits until all of the pod's claims are bound.
 */
export function volumeBinder(client: RestClient, { claims, volumes, promised }: VolumeSources): BindPlugin {
  async function reserve(volume: Readonly<PersistentVolume>, { claim }: UnboundClaim): Promise<void> {
    const { name, namespace, uid, resourceVersion } = claim.metadata ?? {};
    await client.patch(persistentVolumes, { name: volume.metadata?.name ?? "" }, "merge", {
      metadata: {
        resourceVersion: volume.metadata?.resourceVersion,
        annotations: { [bindingAnnotations.byController]: "yes" },
      },
      spec: { claimRef: { apiVersion: "v1", kind: "PersistentVolumeClaim", namespace, name, uid, resourceVersion } },
    });
  }

  async function bindFree(name: string, unbound: UnboundClaim, { until }: Binding): Promise<void> {
    const isBound = () => claims.get(unbound.key)?.status?.phase === "Bound";
    const isLost = () => {
      const volume = volumes.get(name);
      return volume === undefined || (volume.spec?.claimRef !== undefined && !isReservedFor(volume, unbound.claim));
    };
    const volume = volumes.get(name);
    if (volume !== undefined && volume.spec?.claimRef === undefined) await reserve(volume, unbound);
    await until(() => isBound() || isLost(), limits.volumeBindMs);
    if (claims.get(unbound.key)?.spec?.volumeName !== name) {
      throw new Error(`binding volumes: PV "${name}" was not bound to PVC "${unbound.claim.metadata?.name}"`);
    }
  }

  async function provision({ key, claim }: UnboundClaim, { node, until }: Binding): Promise<void> {
    const { name = "", namespace = "", uid } = claim.metadata ?? {};
    const metadata = { uid, annotations: { [bindingAnnotations.selectedNode]: node } };
    await client.patch(persistentVolumeClaims, { name, namespace }, "merge", { metadata });
    const isBound = () => claims.get(key)?.status?.phase === "Bound";
    const hasSelectedNode = () => claims.get(key)?.metadata?.annotations?.[bindingAnnotations.selectedNode] === node;
    await until(() => isBound() || hasSelectedNode(), limits.volumeBindMs);
    // A provisioner removes the selected-node annotation to request a different node.
    await until(() => isBound() || !hasSelectedNode(), limits.volumeBindMs);
    if (!isBound()) throw new Error(`binding volumes: provisioning failed for PVC "${name}"`);
    // Check the volume's node affinity, since a clone may have been created on its source's node.
    const provisionedVolume = () => volumes.get(claims.get(key)?.spec?.volumeName ?? "");
    await until(() => provisionedVolume() !== undefined, limits.volumeBindMs);
    const volume = provisionedVolume();
    if (
      volume?.spec?.nodeAffinity !== undefined && !isAccessibleFromNode(volume, await client.get<Node>(nodes, node))
    ) {
      throw new Error(`binding volumes: pv "${volume.metadata?.name}" node affinity doesn't match node "${node}"`);
    }
  }

  function bind(unbound: UnboundClaim, binding: Binding): Promise<void> {
    const free = promised.get(unbound.key)?.volume;
    return free === undefined ? provision(unbound, binding) : bindFree(free, unbound, binding);
  }

  return {
    name: "VolumeBinding",
    preBind(binding) {
      const unbound = binding.pod.volumes?.unbound;
      return unbound?.length ? Promise.all(unbound.map((each) => bind(each, binding))) : undefined;
    },
  };
}
