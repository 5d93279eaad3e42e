import { deepStrictEqual as equal } from "node:assert/strict";
import type { MatchResources } from "../../../api/gen/types.ts";
import { namespaces, pods } from "../../../api/resources.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import type { ApiRequest } from "./api_requests.ts";
import { RequestMatcher } from "./request_matching.ts";

const nameLabel = "kubernetes.io/metadata.name";
const rule = { operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] };
const request: ApiRequest = {
  operation: "CREATE",
  info: pods,
  subresource: "",
  namespace: "shop",
  name: "web",
  forms: [{ metadata: { labels: { app: "web" } } }, { metadata: { labels: { app: "canary" } } }],
};
/** The cluster and the manifests each give the namespace a label. */
const shop = [{ old: "1" }, { new: "1" }].map((labels) =>
  objectOf("v1", "Namespace", "shop", { metadata: { labels } })
);

Deno.test("a policy may match a request unless what is known of the request rules that out", () => {
  const named = (name: string) => [{ ...rule, resourceNames: [name] }];
  const labelled = (matchLabels: Record<string, string>) => ({ objectSelector: { matchLabels } });
  const inNamespace = (matchLabels: Record<string, string>) => ({ namespaceSelector: { matchLabels } });
  const unnamed = { name: undefined };
  const newNamespace = { info: namespaces, namespace: "" };
  const cases: [MatchResources, Partial<ApiRequest>, boolean][] = [
    [{}, {}, true],
    [{ resourceRules: [rule] }, {}, true],
    [{ resourceRules: [rule] }, { operation: "DELETE" }, false],
    [{ resourceRules: [{ ...rule, apiVersions: ["v2"] }] }, {}, true],
    [{ resourceRules: named("web") }, {}, true],
    [{ resourceRules: named("db") }, {}, false],
    [{ resourceRules: named("db") }, unnamed, true],
    [{ excludeResourceRules: [rule] }, {}, false],
    [{ excludeResourceRules: named("web") }, {}, false],
    [{ excludeResourceRules: named("db") }, {}, true],
    [{ excludeResourceRules: named("web") }, unnamed, true],
    [labelled({ app: "canary" }), {}, true],
    [labelled({ app: "db" }), {}, false],
    [labelled({ app: "db" }), unnamed, false],
    [labelled({ app: "db" }), { forms: [] }, true],
    [labelled({ "pod-template-hash": "x" }), {}, false],
    [labelled({ "pod-template-hash": "x" }), unnamed, true],
    [inNamespace({ old: "1", new: "1" }), {}, true],
    [inNamespace({ other: "1" }), {}, false],
    [inNamespace({ [nameLabel]: "shop" }), {}, true],
    [inNamespace({ [nameLabel]: "web", app: "web" }), newNamespace, true],
    [inNamespace({ [nameLabel]: "shop" }), newNamespace, false],
  ];
  for (const [match, fields, expected] of cases) {
    const message = JSON.stringify([match, Object.keys(fields)]);
    equal(new RequestMatcher(shop, true).mayMatch(match, { ...request, ...fields }), expected, message);
  }
});

Deno.test("without the labels of namespaces, only a namespace's name can rule a policy out", () => {
  const matcher = new RequestMatcher([], false);
  for (const [key, isUnknown] of [["team", true], [nameLabel, false]] as const) {
    for (
      const namespaceSelector of [{ matchLabels: { [key]: "x" } }, {
        matchExpressions: [{ key, operator: "In", values: ["x"] }],
      }]
    ) {
      equal(matcher.mayMatch({ namespaceSelector }, request), isUnknown);
      equal(matcher.readsUnknownLabels({ namespaceSelector }), isUnknown);
      equal(new RequestMatcher([], true).readsUnknownLabels({ namespaceSelector }), false);
    }
  }
  equal(matcher.readsUnknownLabels(), false);
});

Deno.test("a webhook sees the requests of another version unless its matchPolicy is Exact", () => {
  const matches = (matchPolicy: string, version: string) => {
    const webhook = { name: "a", admissionReviewVersions: [], clientConfig: {}, sideEffects: "None", matchPolicy };
    const rules = [{ ...rule, apiVersions: [version] }];
    return new RequestMatcher([], true).matchesWebhook({ ...webhook, rules }, request);
  };
  equal([matches("Exact", "v1"), matches("Exact", "v2"), matches("Equivalent", "v2")], [true, false, true]);
});
