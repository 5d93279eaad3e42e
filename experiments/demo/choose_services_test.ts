import assert from "node:assert/strict";
import { objectOf } from "../../tests/kit/objects.ts";
import type { SurveyedService } from "../survey/mod.ts";
import { chooseServices, namedServices } from "./choose_services.ts";
import type { TourStep } from "./plan.ts";

function serviceOf(key: string, { type = "ClusterIP", isHeadless = false, workload = key } = {}): SurveyedService {
  const [name = "", namespace = "default"] = key.split("/").reverse();
  const object = objectOf("v1", "Service", name, { spec: { type } });
  // The cast is safe, because the choice only compares workloads with each other.
  return { name: key, namespace, object, isHeadless, workloads: [workload] } as unknown as SurveyedService;
}

const namesOf = (services: readonly SurveyedService[]) => services.map(({ name }) => name);

Deno.test("--service takes two unambiguous names, and a mistake lists the choices", () => {
  const services = ["a/web", "b/web", "a/db"].map((key) => serviceOf(key));
  assert.deepEqual(namesOf(namedServices(services, ["db", "b/web"])), ["a/db", "b/web"]);
  assert.throws(() => namedServices(services, namesOf(services)), /2 times at most/);
  assert.throws(() => namedServices(services, ["web"]), {
    message: /^Several/,
    hint: "choose from a/web, b/web, a/db",
  });
  assert.throws(() => namedServices([], ["web"]), { message: /^No Service/, hint: "choose from none" });
});

Deno.test("the demo prefers an exposed Service, then a front end's name, then one with an address", () => {
  const object = objectOf("networking.k8s.io/v1", "Ingress", "i", {
    spec: { defaultBackend: { service: { name: "routed" } } },
  });
  const pairs = [
    [serviceOf("open", { type: "NodePort" }), serviceOf("web")],
    [serviceOf("routed"), serviceOf("web")],
    [serviceOf("web"), serviceOf("api")],
    [serviceOf("api"), serviceOf("db", { isHeadless: true })],
  ];
  for (const pair of pairs) assert.deepEqual(chooseServices(pair.toReversed(), [{ object, file: "a" }], []), pair);
});

Deno.test("the demo takes the Services of the tour, and otherwise one for each of two workloads", () => {
  const services = [serviceOf("a"), serviceOf("alias", { workload: "a" }), serviceOf("b"), serviceOf("c")];
  // The cast is safe, because the choice reads only the targets of a step's traffic.
  const step = {
    traffic: [{ kind: "api" }, { kind: "service", namespace: "default", target: "c" }],
  } as unknown as TourStep;
  assert.deepEqual(namesOf(chooseServices(services, [], [])), ["a", "b"]);
  assert.deepEqual(namesOf(chooseServices(services, [], [step])), ["c"]);
});
