import type { KubeObject } from "../../api/meta.ts";
import { asRecord, getPath, items } from "../../api/json_value.ts";
import { pods } from "../../api/resources.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";

const taints = ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"] as const;

/** Adds default tolerations for the not-ready and unreachable taints, unless the pod has its own. */
export const defaultTolerations: AdmissionPluginDefinition = {
  name: "DefaultTolerationSeconds",
  takesPart: "by default",
  make: ({ podTolerationSeconds }) => ({
    mutate({ info, subresource, object }) {
      if (info !== pods || subresource !== "" || object === null) return;
      if (podTolerationSeconds > 0) addTolerations(object, podTolerationSeconds);
    },
  }),
};

function addTolerations(pod: KubeObject, seconds: number): void {
  const spec = asRecord(getPath(pod, "spec"));
  const tolerations = [...items(spec["tolerations"])];
  for (const key of taints) {
    const tolerated = tolerations.map(asRecord).some((it) =>
      (it["key"] === key || (it["key"] ?? "") === "") &&
      (it["effect"] === "NoExecute" || (it["effect"] ?? "") === "")
    );
    if (!tolerated) tolerations.push({ key, operator: "Exists", effect: "NoExecute", tolerationSeconds: seconds });
  }
  spec["tolerations"] = tolerations;
}
