import type { KubeObject } from "../../api/meta.ts";
import { asRecord, getPath, items } from "../../api/json_value.ts";
import { nodes } from "../../api/resources.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";

const notReady = "node.kubernetes.io/not-ready";

/** Adds the not-ready taint to a new Node. The node lifecycle controller removes it when the Node is ready. */
export const taintNodes: AdmissionPluginDefinition = {
  name: "TaintNodesByCondition",
  takesPart: "by default",
  make: () => ({
    mutate({ operation, info, object }) {
      if (operation === "CREATE" && info === nodes && object !== null) taintNewNode(object);
    },
  }),
};

function taintNewNode(node: KubeObject): void {
  const spec = asRecord(getPath(node, "spec"));
  const taints = items(spec["taints"]);
  if (taints.some((taint) => getPath(taint, "key") === notReady && getPath(taint, "effect") === "NoSchedule")) return;
  Object.assign(node, { spec: { ...spec, taints: [...taints, { key: notReady, effect: "NoSchedule" }] } });
}
