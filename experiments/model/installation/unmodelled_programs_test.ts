import { deepStrictEqual as equal } from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { contentsOf } from "../contents.ts";
import type { Remark } from "../remark.ts";
import { schedulerRemarks, storageRemarks } from "./unmodelled_programs.ts";

const rbac = "rbac.authorization.k8s.io/v1";

function summaryOf(remarks: readonly Remark[]): string[] {
  return remarks.map(({ verdict, code }) => `${verdict}: ${code}`);
}

Deno.test("another scheduler is in doubt unless it is asked, has bound a pod, or comes with the application", () => {
  const spec = requesting(1, { schedulerName: "other" });
  const web = workload("Deployment", "web", 1, spec);
  const binding = (name: string) => objectOf(rbac, "ClusterRoleBinding", name, { roleRef: { name } });
  const role = objectOf(rbac, "Role", "a", {
    rules: [{ apiGroups: [""], verbs: ["create"], resources: ["bindings"] }],
  });
  const unseen = ["unknown: scheduler-unseen"];
  const seen = ["fits: scheduler-not-run"];
  const cases: [given: KubeObject[], podsOn: string[], expected: string[]][] = [
    [[workload("Deployment", "web", 1, requesting(1))], [], []],
    [[workload("Deployment", "web", 1, requesting(1, { schedulerName: "asked" }))], [], []],
    [[workload("Deployment", "web", 0, spec)], [], []],
    [[web], [""], unseen],
    [[web], ["n"], seen],
    [[web, binding("view")], [], unseen],
    [[web, binding("view"), binding("system:kube-scheduler")], [], seen],
    [[web, role], [], seen],
    [[workload("Deployment", "web", 1, requesting(1, { schedulingGates: [{ name: "a" }] }))], [], [
      "unknown: scheduling-gates",
    ]],
  ];
  for (const [i, [given, podsOn, expected]] of cases.entries()) {
    const contents = contentsOf(uncheckedInput([node("n"), ...podsOf("Pod", "old", podsOn, spec)]));
    equal(summaryOf(schedulerRemarks(given, contents, ["asked"])), expected, `case ${i}`);
  }
});

Deno.test("a new claim lacks a class or a volume if the input lists none, which is a doubt in a thorough dump", () => {
  const claim = (spec: object = {}) => objectOf("v1", "PersistentVolumeClaim", "data", { spec });
  const disks = objectOf("storage.k8s.io/v1", "StorageClass", "a", { provisioner: "example.org/disks" });
  const noClass = ["fits: storage-class-lacking"];
  const noVolume = ["fits: volume-lacking"];
  const cases: [given: KubeObject[], listedKinds: string[], expected: string[]][] = [
    [[claim()], [], noClass],
    [[claim()], ["StorageClass"], noVolume],
    [[claim()], ["StorageClass", "PersistentVolume"], []],
    [[claim()], ["StorageClass", "PriorityClass", "ServiceAccount"], []],
    [[claim({ storageClassName: "a" }), disks], [], ["fits: taken-as-new"]],
    [[claim()], ["PriorityClass"], noClass],
    [[claim()], ["PriorityClass", "ServiceAccount"], ["unknown: storage-class-lacking"]],
    [[claim({ volumeName: "a" })], [], noVolume],
    [[claim({ volumeName: "a" })], ["PersistentVolume"], []],
    [[claim({ volumeName: "a" }), objectOf("v1", "PersistentVolume", "a")], [], ["fits: taken-as-new"]],
    [[claim({ selector: {} })], ["StorageClass"], noVolume],
    [[claim({ storageClassName: "" })], ["StorageClass"], noVolume],
  ];
  for (const [i, [given, listedKinds, expected]] of cases.entries()) {
    const contents = { ...contentsOf(uncheckedInput([])), listedKinds: new Set(listedKinds) };
    equal(summaryOf(storageRemarks(given, [], contents, given)), expected, `case ${i}`);
    const withGiven = {
      ...contents,
      objects: given,
      listedKinds: new Set([...listedKinds, ...given.map(({ kind = "" }) => kind)]),
    };
    equal(storageRemarks(given, [], withGiven, given), [], `case ${i} with an existing claim`);
  }
});
