import assert from "node:assert/strict";
import { logCharsMax, logLinesMax } from "../limits.ts";
import { conditionalUpdateBody, threeWayMerge, withoutServerFields } from "./edit.ts";
import { rejectionReason } from "./guard.ts";
import { mergeSchemaOf } from "./list_keys.ts";
import { appendToLogTail, stripAnsi } from "./log_tail.ts";
import { rolloutHistory } from "./rollout.ts";

Deno.test("threeWayMerge() keeps both sides' changes and removals, and reports conflicts", () => {
  const { value, clashes } = threeWayMerge({
    base: { spec: { a: 1, b: 1, c: 1, d: 1, list: [1] } },
    mine: { spec: { a: 2, b: 1, d: 1, list: [2] }, labels: { mine: "" } },
    theirs: { spec: { a: 1, b: 3, c: 1, list: [3] }, labels: { constructor: "" } },
  }, mergeSchemaOf(null, "v1", "Unknown"));
  assert.deepEqual(value, { spec: { a: 2, b: 3, list: [2] }, labels: { mine: "", constructor: "" } });
  assert.deepEqual(clashes, ["spec.list"]);
});

Deno.test("conditionalUpdateBody() restores the status and resourceVersion that withoutServerFields() hides from the editor", () => {
  const current = { metadata: { name: "a", resourceVersion: "7" }, status: { ready: true } };
  assert.deepEqual(withoutServerFields(current), { metadata: { name: "a" } });
  assert.deepEqual(conditionalUpdateBody(withoutServerFields(current), current), current);
});

Deno.test("the dashboard accepts requests from its own origin, and rejects other hosts, ports and the null origin", () => {
  const passes = (host: string, origin: string | null, isLocal = true) =>
    rejectionReason({ host, origin }, isLocal) === null;
  assert.ok(passes("127.0.0.1:8801", null) && passes("localhost:9", "http://localhost:9"));
  assert.ok(passes("dash.example", "https://dash.example", false));
  assert.ok(!passes("dash.example", "https://other.example", false));
  for (const host of ["other.example", "127.0.0.1.example", "localhost.example:80"]) assert.ok(!passes(host, null));
  for (const origin of ["null", "http://127.0.0.1:8802"]) assert.ok(!passes("127.0.0.1:8801", origin));
});

Deno.test("appendToLogTail() truncates a log to its newest lines, and to a maximum number of characters", () => {
  assert.equal(appendToLogTail("\na", "b\n"), "\nab\n");
  assert.equal(appendToLogTail("old\n", "new\n".repeat(logLinesMax)), "new\n".repeat(logLinesMax));
  assert.equal(appendToLogTail("", "x".repeat(2 * logCharsMax)).length, logCharsMax);
  assert.equal(stripAnsi("\x1b[1;31mred\x1b[0m [0m"), "red [0m");
});

Deno.test("rolloutHistory() lists only the given owner's ControllerRevisions, newest first", () => {
  const template = { metadata: { labels: { app: "db" } }, spec: { containers: [{ image: "db:1" }] } };
  const record = (uid: string, revision: number) => ({
    metadata: { ownerReferences: [{ apiVersion: "apps/v1", kind: "StatefulSet", name: "db", uid, controller: true }] },
    revision,
    data: { spec: { template: { $patch: "replace", ...template } } },
  });
  const rollouts = rolloutHistory("own", [record("own", 2), record("other", 3), record("own", 10)]);
  assert.deepEqual(rollouts.map(({ revision, images }) => [revision, ...images]), [[10, "db:1"], [2, "db:1"]]);
  assert.deepEqual(rollouts[0]?.patch.at(-1), { op: "replace", path: "/spec/template", value: template });
});
