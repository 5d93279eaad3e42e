import { deepStrictEqual as deepEqual, match } from "node:assert/strict";
import { Prober } from "../../../kubelet/prober.ts";
import { seedRange } from "../../kit/seeds.ts";
import { replace } from "../planted_fault.ts";
import { compareAdmission } from "./admission.ts";
import { comparePodLife, differencesOf } from "./compare.ts";

Deno.test("the lives of generated pods are those that the model of Kubernetes's kubelet predicts", async () => {
  deepEqual(await differencesOf(comparePodLife, seedRange(1, 200)), []);
});

Deno.test("the kubelet admits and preempts the generated pods that the model of Kubernetes's does", async () => {
  deepEqual(await differencesOf(compareAdmission, seedRange(1, 60)), []);
});

Deno.test("the model of a pod's life detects a kubelet that goes on probing a pod that ends", async () => {
  using _ = replace(Prober.prototype, "halt", () => {});
  match((await differencesOf(comparePodLife, seedRange(1, 25))).join(), /unexpected \w+ probe/);
});
