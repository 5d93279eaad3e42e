/** Carries out `updateAny`. */
import type { Pod } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import { isConflict, type RestClient } from "../../../client/mod.ts";
import type { OperationOf } from "../input/workload.ts";
import type { ObjectFactory } from "./object_factory.ts";

/** The scheduler writes a waiting pod's status, so an update may meet a newer version this often. */
const maxConflicts = 10;

/** Replaces an object's labels and content by the template's, and then its status if the template has one. */
export async function updateObject(
  { template: templateAt, namespace, subresource }: OperationOf<"updateAny">,
  index: number,
  client: RestClient,
  factory: ObjectFactory,
): Promise<void> {
  const template = factory.named(templateAt(index));
  const { labels = {}, annotations } = template.metadata ?? {};
  const write = async (part: string | undefined) => {
    for (let conflicts = 0;; conflicts++) {
      const [info, current] = await factory.find(template, namespace);
      const { metadata } = current;
      const object = {
        ...template.kind === "Pod" ? updatedPod(current, template) : template,
        apiVersion: current.apiVersion ?? "",
        metadata: { ...metadata, labels, annotations: { ...metadata?.annotations, ...annotations } },
      };
      try {
        return await client.update(info, object, part);
      } catch (error) {
        if (!isConflict(error) || conflicts === maxConflicts) throw error;
      }
    }
  };
  await write(subresource);
  if (Object.keys(getPath(template, "status") ?? {}).length > 0 && subresource !== "status") await write("status");
}

/** Keeps what admission added to a pod, which scheduler_perf's apiserver does not add, and no update may remove. */
function updatedPod({ spec: before = { containers: [] } }: Pod, template: Pod): Pod {
  const { schedulingGates: _gates, ...kept } = before;
  const { containers = [], tolerations = [], ...changed } = template.spec ?? {};
  const byContent = [...before.tolerations ?? [], ...tolerations]
    .map((each) => [`${each.key} ${each.operator ?? "Equal"} ${each.value} ${each.effect}`, each] as const);
  return {
    ...template,
    spec: {
      ...kept,
      ...changed,
      tolerations: [...new Map(byContent).values()],
      containers: before.containers.map((each) => ({ ...each, ...containers.find(({ name }) => name === each.name) })),
    },
  };
}
