import { nodes } from "../../../api/resources.ts";
import { nullIfNotFound, type RestClient } from "../../../client/mod.ts";

/**
 * Deletes the Node of a worker or machine that is being removed. Its kubelet can report no unmount after that, so a
 * volume that the Node still listed as in use would stay attached for six minutes.
 */
export async function deleteRemovedNode(client: RestClient, name: string): Promise<void> {
  const status = { volumesInUse: null };
  await client.patch(nodes, { name, subresource: "status" }, "merge", { status }).catch(nullIfNotFound);
  await client.delete(nodes, name).catch(nullIfNotFound);
}
