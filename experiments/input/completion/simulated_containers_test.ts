import assert from "node:assert/strict";
import { deployment, objectOf } from "../../../tests/kit/objects.ts";
import { containerAssumptionsOf } from "./simulated_containers.ts";

Deno.test("the owner of an undeclared port is assumed only among several containers that a Service selects", () => {
  const cases = [["ab", { app: "web" }, ["port 81"]], ["a", { app: "web" }, null], ["ab", {}, null], ["ab", {
    app: "web",
    tier: "x",
  }, null]] as const;
  for (const [names, selector, expected] of cases) {
    const web = deployment("web", { containers: [...names].map((name) => ({ name, image: name })) });
    const service = objectOf("v1", "Service", "web", { spec: { selector, ports: [{ port: 80, targetPort: 81 }] } });
    assert.deepEqual(JSON.stringify(containerAssumptionsOf([web, service])).match(/port \d+/g), expected);
  }
});
