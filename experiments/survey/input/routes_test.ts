import assert from "node:assert/strict";
import { objectOf } from "../../../tests/kit/objects.ts";
import { app, fixture, ingress, service, webhook } from "../testing.ts";
import { podWebhooksOf, routesOf, webhooksOf } from "./routes.ts";

Deno.test("routesOf() follows only the backends that are Services", () => {
  const backendRefs = [{ name: "a", port: 80 }, { name: "b", namespace: "x" }, { kind: "Bucket" }, { group: "other" }];
  const routeOf = (group: string) => objectOf(`${group}/v1`, "HTTPRoute", "r", { spec: { rules: [{ backendRefs }] } });
  const objects = [
    routeOf("gateway.networking.k8s.io"),
    routeOf("a.example"),
    ingress("c", { name: "use-annotation" }),
  ];
  const routes = routesOf(objects.map((object) => ({ object, file: "" })));
  assert.deepEqual(routes.map(({ service, port }) => [service, port]), [["service/a", 80], ["service/x/b", undefined]]);
});

Deno.test("podWebhooksOf() needs one rule whose operation, group and resource all match a new pod", async () => {
  const { workload, input } = await fixture([app(), service(), service({}, "other"), webhook()]);
  const rule = { operations: ["CREATE"], apiGroups: [""], resources: ["pods"] };
  const misses = [{ operations: ["DELETE"] }, { apiGroups: ["apps"] }, { resources: ["secrets"] }].map((each) => ({
    ...rule,
    ...each,
  }));
  const countFor = (rules: typeof misses) =>
    podWebhooksOf(workload, webhooksOf(input.given).map((each) => ({ ...each, hook: { ...each.hook, rules } }))).length;
  assert.deepEqual([countFor(misses), countFor([...misses, rule])], [0, 1]);
});

Deno.test("routesOf() ignores an HTTPRoute of another API group", () => {
  const object = objectOf("a.example/v1", "HTTPRoute", "r", { spec: { rules: [{ backendRefs: [{ name: "a" }] }] } });
  assert.deepEqual(routesOf([{ object, file: "" }]), []);
});
