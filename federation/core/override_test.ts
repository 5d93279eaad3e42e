import { deepStrictEqual as deepEqual, strictEqual as equal, throws } from "node:assert/strict";
import { getPath } from "../../api/json_value.ts";
import type { ImageOverrider, Overriders, Template } from "../types.ts";
import { podSpecOf } from "./kinds.ts";
import { applyOverrides } from "./override.ts";
import { cluster } from "./testing.ts";

function overridden(overriders: Overriders, image = "nginx"): Template {
  const containers = [{ name: "main", image, args: ["a", "b"] }];
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "p", labels: { kept: "1", gone: "1" } },
    spec: { containers },
  };
  return applyOverrides(pod, [{ kind: "OverridePolicy", metadata: { name: "o" }, spec: { overriders } }], cluster("a"));
}

Deno.test("applyOverrides() adds, replaces or removes the registry, repository or tag of a container image", () => {
  const digest = `sha256:${"0".repeat(64)}`;
  const cases: [string, ImageOverrider["component"], ImageOverrider["operator"], string, string][] = [
    ["nginx", "Registry", "replace", "example.com", "example.com/nginx"],
    ["localhost:5000/team/app:1", "Registry", "remove", "", "team/app:1"],
    ["team/app:1", "Repository", "add", "-eu", "team/app-eu:1"],
    ["localhost:5000/app", "Tag", "replace", "2", "localhost:5000/app:2"],
    ["app:1", "Tag", "replace", digest, `app@${digest}`],
    [`app:1@${digest}`, "Repository", "replace", "other", `other:1@${digest}`],
    [`app@${digest}`, "Tag", "remove", "", "app"],
  ];
  for (const [image, component, operator, value, expected] of cases) {
    for (const where of [{}, { predicate: { path: "/spec/containers/0/image" } }]) {
      const pod = overridden({ imageOverrider: [{ ...where, component, operator, value }] }, image);
      deepEqual(podSpecOf(pod)?.["containers"], [{ name: "main", image: expected, args: ["a", "b"] }]);
    }
  }
});

Deno.test("applyOverrides() adds and removes container args and labels, and replace does not create a missing label", () => {
  const pod = overridden({
    argsOverrider: [{ containerName: "main", operator: "remove", value: ["a"] }, {
      containerName: "main",
      operator: "add",
      value: ["c"],
    }],
    labelsOverrider: [{ operator: "replace", value: { kept: "2", absent: "2" } }, {
      operator: "remove",
      value: { gone: "" },
    }],
    plaintext: [{ operator: "add", path: "/spec/hostname", value: "h" }],
  });
  deepEqual(podSpecOf(pod)?.["containers"], [{ name: "main", image: "nginx", args: ["b", "c"] }]);
  deepEqual(pod.metadata?.labels, { kept: "2" });
  equal(getPath(pod, "spec", "hostname"), "h");
});

Deno.test("applyOverrides() throws if an OverridePolicy's patch fails, or would change the kind, name or namespace", () => {
  throws(
    () => overridden({ plaintext: [{ operator: "remove", path: "/spec/none" }] }),
    /OverridePolicy o does not apply/,
  );
  for (const path of ["/kind", "/apiVersion", "/metadata/name", "/metadata/namespace"]) {
    throws(() => overridden({ plaintext: [{ operator: "add", path, value: "v2" }] }), /may not change/);
  }
});
