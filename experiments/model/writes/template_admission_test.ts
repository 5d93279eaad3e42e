import assert from "node:assert/strict";
import type { Toleration } from "../../../api/gen/types.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { objectOf, podsOf, requesting } from "../../../tests/kit/objects.ts";
import { ClusterApi } from "./cluster_api.ts";
import { admissionOfTemplates } from "./template_admission.ts";

Deno.test("an admitted pod keeps its own tolerations of a failed node, and does not get the default ones", async () => {
  const objects = [objectOf("v1", "Namespace", "default")];
  await using api = await ClusterApi.start(defaultFeatures, objects, []);
  await api.setObjects(objects);
  const key = "node.kubernetes.io/unreachable";
  const own = { key, operator: "Exists", effect: "NoExecute", tolerationSeconds: 5 };
  const cases: Toleration[][] = [[], [own, { ...own, key: "other" }], [{
    key,
    operator: "Exists",
    effect: "NoSchedule",
  }]];
  const owner = { kind: "Pod", namespace: "default", name: "a-0", managedBy: "nobody", object: undefined } as const;
  for (const tolerations of cases) {
    const missing = podsOf("Pod", "a", [""], requesting(1, { tolerations }));
    const change = {
      owner,
      missing,
      changed: undefined,
      renewed: new Map(),
      dependents: [],
      isBrief: false,
      expires: false,
      superseded: [],
    };
    const { pod, refusal } = (await admissionOfTemplates(api, [change], [], new Map())).prepare(
      missing[0] ?? {},
      owner,
    );
    assert.deepEqual([refusal, pod.spec?.tolerations], [undefined, tolerations]);
  }
});
