import assert from "node:assert/strict";
import { defaultFeatures } from "../../api/versions/mod.ts";
import { authorizeNodeRequest, type NodeView } from "./node.ts";

const verbs = ["get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"];

/** Returns the verbs that the node `own` has on `RESOURCE[/SUBRESOURCE] [GROUP]`. Its pods use the objects named `own`. */
function allowed(target: string, more: object, hasFeatures = true): string {
  const [path = "", group = ""] = target.split(" ");
  const [resource = "", subresource = ""] = path.split("/");
  const view: NodeView = {
    features: { ...defaultFeatures, has: () => hasFeatures },
    nodeUses: (node, _resource, _namespace, name) => name === node,
  };
  const request = { group, resource, subresource, namespace: "kube-node-lease", name: "own", fields: {}, ...more };
  return verbs.filter((verb) => authorizeNodeRequest("own", { kind: "resource", verb, ...request }, view).allowed).join(
    " ",
  );
}

Deno.test("a node has exactly these verbs on its own objects and on those of others", () => {
  const manage = "get create update patch delete";
  const cases = {
    "nodes": ["get list watch create update patch", "create update patch"],
    "nodes/status": ["update patch", "update patch"],
    "nodes/proxy": ["", ""],
    "pods": ["get list watch create delete", "create delete"],
    "pods example.com": ["", ""],
    "pods/status": ["update patch", "update patch"],
    "pods/eviction": ["create", "create"],
    "pods/exec": ["", ""],
    "secrets": ["get list watch", ""],
    "persistentvolumeclaims": ["get", ""],
    "persistentvolumeclaims/status": ["update patch", ""],
    "persistentvolumes/status": ["", ""],
    "serviceaccounts": ["get", ""],
    "serviceaccounts/token": ["create", ""],
    "services": ["get list watch", "get list watch"],
    "services/proxy": ["", ""],
    "leases coordination.k8s.io": [manage, "create"],
    "csinodes storage.k8s.io": [manage, "create"],
    "resourceslices resource.k8s.io": [manage, "create"],
    "podcertificaterequests certificates.k8s.io": ["get create", "create"],
  };
  for (const [target, expected] of Object.entries(cases)) {
    assert.deepEqual([allowed(target, {}), allowed(target, { name: "other" })], expected, target);
  }
});

Deno.test("a node lists a collection by selecting its own name", () => {
  const own = { name: "", fields: { "spec.nodeName": "own" } };
  assert.equal(allowed("pods", own), "list watch create delete");
  assert.equal(allowed("resourceslices resource.k8s.io", own), "list watch create deletecollection");
  assert.equal(allowed("podcertificaterequests certificates.k8s.io", own), "list watch create");
});

Deno.test("a node has no access to the resources of disabled features", () => {
  for (const target of ["clustertrustbundles certificates.k8s.io", "events events.k8s.io", "serviceaccounts"]) {
    assert.notEqual(allowed(target, {}), "", target);
    assert.equal(allowed(target, {}, false), "", target);
  }
  assert.equal(allowed("events", {}, false), "create update patch");
});
