import assert from "node:assert/strict";
import { nodes, pods } from "../../api/resources.ts";
import type { RequestInfo } from "../request_info.ts";
import { matchesRequest, rulesForUser } from "./classify.ts";

Deno.test("a FlowSchema's non-resource URL matches the paths below it, with or without a wildcard", () => {
  const matched = (pattern: string, method = "GET") =>
    ["/a", "/a/b", "/ab"].filter((path) =>
      matchesRequest(
        [{ subjects: [], nonResourceRules: [{ verbs: ["get"], nonResourceURLs: ["/other", pattern] }] }],
        { method, path } as RequestInfo,
      )
    ).join(" ");
  assert.deepEqual(["*", "/a", "/a/", "/a/*"].map((it) => matched(it)), ["/a /a/b /ab", "/a /a/b", "/a/b", "/a/b"]);
  assert.equal(matched("*", "POST"), "");
});

Deno.test("a FlowSchema's resource rule needs the verb, resource and scope to match", () => {
  const rules = [{
    subjects: [],
    resourceRules: [{ verbs: ["get"], apiGroups: [""], resources: ["pods", "nodes"], namespaces: ["n"] }],
  }];
  const request = { kind: "resource", verb: "get", info: pods, subresource: "", namespace: "n" };
  const changes = [{}, { verb: "list" }, { subresource: "log" }, { namespace: "m" }, { info: nodes }];
  assert.deepEqual(changes.filter((it) => matchesRequest(rules, { ...request, ...it } as RequestInfo)), [{}]);
});

Deno.test("a FlowSchema's ServiceAccount subject matches one whole name, or all of a namespace", () => {
  function matched(name: string): string[] {
    const rules = [{ subjects: [{ kind: "ServiceAccount", serviceAccount: { namespace: "n", name } }] }];
    const schema = { name: "s", uid: "", spec: { priorityLevelConfiguration: { name: "p" }, rules } };
    return ["n:a", "n:b", "n:ba", "m:a"].filter((it) =>
      rulesForUser(schema, { name: `system:serviceaccount:${it}`, uid: "", groups: [] }).length > 0
    );
  }
  assert.deepEqual([matched("a"), matched("*")], [["n:a"], ["n:a", "n:b", "n:ba"]]);
});
