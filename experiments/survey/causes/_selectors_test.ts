import assert from "node:assert/strict";
import type { Labels } from "../../../api/labels.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { named } from "../input/application.ts";
import { app, fixture, type Objects, service } from "../testing.ts";
import { mayGetPods, meantBy } from "./_selectors.ts";

/** Gives an account one right on pods, beside a rule, a subject and a binding that do not matter. */
function right(verb: string, subject: object = {}): Objects {
  const apiGroup = "rbac.authorization.k8s.io";
  const rules = ["get", verb].map((each) => ({ apiGroups: [""], resources: ["pods"], verbs: [each] }));
  const subjects = [{ name: "other" }, { name: "default", ...subject }].map((each) => ({
    kind: "ServiceAccount",
    ...each,
  }));
  return [
    objectOf(`${apiGroup}/v1`, "Role", "own", { rules }),
    ["own", "absent"].map((name) =>
      objectOf(`${apiGroup}/v1`, "RoleBinding", name, { subjects, roleRef: { apiGroup, kind: "Role", name } })
    ),
  ];
}

const database = objectOf("example.com/v1", "Database", "pg", { spec: { replicas: 1 } });
const primary = { app: "web", role: "primary" };
const cases: [string, Labels, Objects, boolean][] = [
  ["nothing makes pods", primary, [], false],
  ["a workload may label its own pods", primary, right("patch"), true],
  ["that right is another account's", primary, right("patch", { name: "x" }), false],
  ["that right is in another namespace", primary, right("patch", { namespace: "x" }), false],
  ["the labelled pods contradict it", { ...primary, app: "x" }, right("patch"), false],
  ["the labelled pods share no key with it", { role: "x" }, right("patch"), false],
  ["a workload may create pods", { role: "x" }, right("create"), true],
  ["it has the name of an operator's resource", { app: "pg", tier: "x" }, [database], true],
  ["it has the kind of an operator's resource", { app: "database" }, [database], true],
  ["it resembles no workload beside an operator", primary, [database], true],
  ["it has a workload's keys", { tier: "x" }, [database], false],
  ["it has a workload's values", { name: "web" }, [database], false],
];

for (const [situation, selector, objects, expected] of cases) {
  Deno.test(`an empty selector ${expected ? "may get" : "gets no"} pods if ${situation}`, async () => {
    const { scene, model } = await fixture([
      app({ labels: { tier: "front" } }),
      app({ name: "b", pod: { serviceAccountName: "b" } }),
      ...objects,
    ]);
    const owner = named({ object: service({ selector }, "empty"), file: "" });
    assert.equal(mayGetPods(owner, selector, model.workloads, scene), expected);
  });
}

Deno.test("an empty selector is meant for the workload of its name, or else for the closest", async () => {
  const { model } = await fixture([app(), app({ name: "shop" })]);
  for (
    const [name, value, expected] of [["web", "shop", "deployment/web"], ["front", "shop", "deployment/shop"], [
      "front",
      "none",
      undefined,
    ]] as const
  ) {
    assert.equal(
      meantBy(named({ object: service({}, name), file: "" }), { name: value }, model.workloads)?.name,
      expected,
    );
  }
});
