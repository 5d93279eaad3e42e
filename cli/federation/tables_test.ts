import assert from "node:assert/strict";
import { mergedTable } from "./get.ts";
import { splitReference } from "./resources.ts";
import { statusText } from "./status.ts";

const resource = { apiVersion: "v1", kind: "Pod", plural: "pods", namespaced: true };

function words(text: string): string[] {
  return text.split("\n").map((line) => line.replace(/ +/g, " "));
}

Deno.test("mergedTable matches the columns of different versions by name, and escapes cells", () => {
  const listing = (member: string, columns: string[], cells: unknown[]) => {
    const columnDefinitions = columns.map((name) => ({ name, priority: name === "IP" ? 1 : 0 }));
    return {
      member,
      value: { resource, columnDefinitions, rows: [{ cells, object: { metadata: { namespace: "n" } } }] },
    };
  };
  const found = [
    listing("old", ["Name", "Age"], ["a", "1s"]),
    listing("new", ["Age", "IP", "Name"], ["2s", 7, "b\nc"]),
  ];
  assert.deepEqual(words(mergedTable(found, { allNamespaces: false, output: "text" })).length, 3);
  assert.match(
    words(mergedTable(found, { allNamespaces: true, output: "wide" })).join("|"),
    /^CLUSTER NAMESPACE NAME AGE IP\|old n a 1s\|new n b\\\S+c 2s 7$/,
  );
});

Deno.test("federation status lists problems and workloads first, and truncates the remaining placements", () => {
  const plain = { namespace: "n", kind: "ConfigMap", name: "c", replicas: null, members: [], detail: "" };
  const members = [{ name: "m1", replicas: 2, ready: 1 }, { name: "m2", replicas: 1, ready: null }];
  const placements = [
    ...Array.from({ length: 100 }, () => plain),
    { ...plain, kind: "Deployment", replicas: 3, members },
    { ...plain, detail: "no member fits" },
  ];
  const lines = words(statusText({ members: [], placements }));
  assert.deepEqual(lines.slice(3, 5), ["n configmap/c no member fits", "n deployment/c m1 1/2, m2 ?/1"]);
  assert.equal(lines.at(-1), "and 62 more, which -o json shows");
});

Deno.test("splitReference rejects a reference that would resolve to another API path", () => {
  assert.deepEqual(splitReference("deployments.apps/web.v1"), ["deployments.apps", "web.v1"]);
  assert.deepEqual(splitReference("pods"), ["pods", undefined]);
  for (const text of ["", "pod/", "/web", "pod/..", "../x", "pod/web/exec"]) {
    assert.throws(() => splitReference(text), /Invalid object/, text);
  }
});
