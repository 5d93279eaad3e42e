import assert from "node:assert/strict";
import { kubeconfigFlagOf, kubeconfigNameOf } from "./kubeconfig_source.ts";
import { parseAssignments, parseNamespace, redactedAssignments } from "./option_values.ts";

Deno.test("a namespace has no dot and at most 63 characters, and an assignment has a key", () => {
  assert.equal(parseNamespace("a".repeat(63)).length, 63);
  for (const text of ["a.b", "a".repeat(64)]) assert.throws(() => parseNamespace(text), /Not a namespace/);
  assert.equal(parseAssignments("a="), "a=");
  assert.throws(() => parseAssignments("=1"), /Expected a key/);
});

Deno.test("redactedAssignments() keeps only switches, counts and quantities that have a key", () => {
  assert.equal(redactedAssignments("a=3,b=x\\,y,c={1,2},d=1Gi,7"), "a=3,b=redacted,c=redacted,d=1Gi,redacted");
});

Deno.test("a running cluster is named after its kubeconfig, or else its context", () => {
  const sources = [{ kubeconfig: "file", context: "a" }, { context: "a" }, {}];
  assert.deepEqual(sources.map(kubeconfigFlagOf), ["--kubeconfig", "--context", undefined]);
  assert.deepEqual(sources.map(kubeconfigNameOf), ["file", "context a", "the current context"]);
});
