import { persistentVolumeClaims } from "../../api/resources.ts";
import { bindingMarks } from "../../api/volume_binding.ts";
import type { RestClient } from "../../client/mod.ts";
import type { UnboundClaim, VolumeSources } from "../core/volumes.ts";
import * as limits from "../limits.ts";
import type { Binding, BindPlugin } from "./plugin.ts";

/** Tells who makes volumes where the pod will run, and waits until all of its claims have theirs. */
export function volumeBinder(client: RestClient, { claims }: VolumeSources): BindPlugin {
  async function bind({ key, claim }: UnboundClaim, { node, until }: Binding): Promise<void> {
    const { name = "", namespace = "", uid } = claim.metadata ?? {};
    const metadata = { uid, annotations: { [bindingMarks.selectedNode]: node } };
    await client.patch(persistentVolumeClaims, { name, namespace }, "merge", { metadata });
    const isBound = () => claims.get(key)?.status?.phase === "Bound";
    const isMarked = () => claims.get(key)?.metadata?.annotations?.[bindingMarks.selectedNode] === node;
    await until(() => isBound() || isMarked(), limits.volumeBindMs);
    // A provisioner takes the mark away to ask for another node.
    await until(() => isBound() || !isMarked(), limits.volumeBindMs);
    if (!isBound()) throw new Error(`binding volumes: provisioning failed for PVC "${name}"`);
  }
  return {
    name: "VolumeBinding",
    preBind(binding) {
      const unbound = binding.pod.volumes?.unbound;
      return unbound?.length ? Promise.all(unbound.map((each) => bind(each, binding))) : undefined;
    },
  };
}
