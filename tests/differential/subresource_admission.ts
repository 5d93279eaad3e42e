/** Admission policies on the subresources that store no object of their own. */
import { until } from "../../platform/deno/test_wait.ts";
import { type Case, request, single } from "./requests/case.ts";
import { pod } from "./requests/fixtures.ts";
import type { Server } from "./servers.ts";

const policies = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic";
const denied = "/api/v1/namespaces/denied";
const undeletable = "/api/v1/namespaces/undeletable";
/** The denial's message shows what the policy was given. */
const messageExpression = `[request.operation, request.resource.resource, request.?subResource.orValue(""),
  request.kind.group, request.kind.kind, request.name, string(object.kind), string(object.?path.orValue("")),
  string(object.?ports.orValue([]).size()), string(object.?metadata.?name.orValue(""))].join("|")`;

async function deny(server: Server, namespace: string, operations: string[], resources: string[]): Promise<void> {
  const metadata = { name: namespace };
  const matchConstraints = {
    namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
    resourceRules: [{ apiGroups: [""], apiVersions: ["v1"], operations, resources, scope: "Namespaced" }],
  };
  const validations = [{ expression: "false", messageExpression }];
  await server.send(request("POST", "/api/v1/namespaces", { metadata }));
  await server.send(request("POST", `/api/v1/namespaces/${namespace}/pods`, pod("a")));
  await server.send(request("POST", `/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata: { name: "a" } }));
  await server.send(request("POST", `${policies}ies`, { metadata, spec: { matchConstraints, validations } }));
  const spec = { policyName: namespace, validationActions: ["Deny"] };
  await server.send(request("POST", `${policies}ybindings`, { metadata, spec }));
  const deletion = request("DELETE", `/api/v1/namespaces/${namespace}/pods/a?dryRun=All`);
  await until(async () => (await server.send(deletion)).code === 422, { intervalMs: 50 });
}

export async function createDenyingPolicies(server: Server): Promise<void> {
  await deny(server, "denied", ["*"], ["pods/*", "bindings", "serviceaccounts/*", "services/*"]);
  await deny(server, "undeletable", ["DELETE"], ["pods"]);
}

const binding = { metadata: { name: "a" }, target: { name: "n" } };
const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name: "a" } };

export const subresourceAdmission: readonly Case[] = [
  single("POST", `${denied}/pods/a/binding?dryRun=All`, binding),
  single("POST", `${denied}/pods/a/binding?dryRun=All`, { ...binding, target: {} }),
  single("POST", `${denied}/bindings?dryRun=All`, binding),
  single("POST", `${denied}/pods/a/eviction?dryRun=All`, eviction),
  single("POST", `${undeletable}/pods/a/eviction?dryRun=All`, eviction),
  ...["a", "absent"].map((name) => single("POST", `${denied}/serviceaccounts/${name}/token?dryRun=All`, { spec: {} })),
  ...[
    "exec?command=a&stdout=1",
    "attach?stdout=1",
    "portforward?ports=1,2",
    "proxy/some/path",
    "proxy/%61dmin%2F%C3%A4",
  ]
    .map((rest) => single("POST", `${denied}/pods/a/${rest}`)),
  single("GET", `${denied}/services/a:http/proxy/`),
];
