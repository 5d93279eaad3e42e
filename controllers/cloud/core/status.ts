/** The ConfigMap that reports why each node is kept, and stores the node template for when the pool is empty. */
import type { ConfigMap } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import { tryParseQuantity } from "../../../api/quantity.ts";
import { configMaps } from "../../../api/resources.ts";
import type { Action } from "../../core/action.ts";
import type { NodeTemplate } from "./layout.ts";
import type { PoolView } from "./scale_up.ts";

export const statusConfigMap = { namespace: "kube-system", name: "cluster-autoscaler-status" } as const;

type Fields = Readonly<Record<string, string>>;

export function writeStatus(present: Readonly<ConfigMap> | undefined, pool: PoolView, states: Fields): Action[] {
  const data = {
    status: toLines({ size: `${pool.instances.length} (min: ${pool.min}, max: ${pool.max})`, ...states }),
    labels: toLines(pool.template.labels),
    allocatable: toLines(pool.template.allocatable),
  };
  if (present === undefined) {
    return [{ kind: "create", info: configMaps, object: { metadata: statusConfigMap, data } as ConfigMap }];
  }
  if (equalJson(present.data, { ...present.data, ...data })) return [];
  return [{ kind: "patch", info: configMaps, object: present, patch: { data } }];
}

export function savedNodeTemplate(status: Readonly<ConfigMap> | undefined): NodeTemplate | undefined {
  const allocatable = fromLines(status?.data?.["allocatable"]);
  const isComplete = "pods" in allocatable && Object.values(allocatable).every(tryParseQuantity);
  return isComplete ? { allocatable, labels: fromLines(status?.data?.["labels"]) } : undefined;
}

function toLines(fields: Fields): string {
  return Object.entries(fields).map(([key, value]) => `${key}: ${value}\n`).sort().join("");
}

function fromLines(text = ""): Fields {
  return Object.fromEntries([...text.matchAll(/^(\S+): (.*)$/gm)].map(([, key = "", value = ""]) => [key, value]));
}
