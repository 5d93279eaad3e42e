/** Draws admission policies and chains of webhooks. All of them select the story's namespace. */
import type { Json } from "../../../api/json_value.ts";
import type { Draw } from "./draw.ts";
import { post } from "./fixtures.ts";
import type { Call } from "./sides.ts";
import { failing, harmless, patching } from "./webhook.ts";

export const admission = "/apis/admissionregistration.k8s.io/v1";

/** The kinds of configuration, bindings first, which is the order of their deletion. */
export const configurations = [
  "validatingadmissionpolicybindings",
  "validatingadmissionpolicies",
  "mutatingwebhookconfigurations",
  "validatingwebhookconfigurations",
];

/** Each is true, false or in error, depending on the request. */
const conditions = [
  "true",
  "false",
  "object.spec.absent == 1",
  "object.metadata.name != 'old'",
  "object != null && has(object.metadata) && has(object.metadata.labels)",
  "object == null || object.?metadata.?labels[?'m0'].orValue('') == ''",
  "object == null || object.apiVersion.endsWith('v1')",
  "oldObject == null",
  "string(request.dryRun ? object.metadata : dyn([1])) != ''",
  "string(request.dryRun ? 12345678.0 : 0.00001).contains('e')",
  "request.dryRun ? [object.metadata].isSorted() : [9223372036854775807, 1].sum() > 0",
  "uint(request.dryRun ? dyn('+1') : dyn(-0.5)) < 2u",
  "!object.metadata[?oldObject].hasValue()",
  "!authorizer.group('').resource(request.?subResource.orValue('')).check('get').errored()",
  "!authorizer.serviceAccount('$NS', request.userInfo.username).path('/').check('get').errored()",
  "!has(oldObject.metadata.deletionTimestamp)",
  "string(double(request.dryRun ? '1e999' : '-inf')) == '-Inf'",
  `'%s'.format([{'b': [1.5], 'a': []}]) == '{"a":[], "b":[1.500000]}'`,
  "['1.5Gi', '1000m', '2.0', '1Pi'].all(q, !quantity(q).isInteger()) && quantity('1.5k').isInteger()",
  "!quantity('500m').add(quantity('500m')).isInteger() && quantity('700m').asApproximateFloat() > 0.7",
  "url('HTTPS://A.b:443/').getHost() == 'A.b:443' && url('HTTPS://u@[::1]:443').getHostname() == '::1'",
  "url('https://a/b/../c%2f#d').getEscapedPath() == '/b/../c%2f' && url('/b c%2f').getEscapedPath() == '/b%20c/'",
  "url('/?a=1;b=2&c=+&d=%zz').getQuery() == {'c': [' ']} && isURL('a:b') && !isURL('http://a/%zz')",
  "has(object.metadata.__namespace__)",
  "double(request.dryRun ? '0x10' : '1 ') > 0.0",
  "timestamp(request.dryRun ? '2030-02-30T00:00:00Z' : '2030-02-03T24:00:00Z') > timestamp(0)",
  "object.kind.orValue('') == object.?kind.orValue(object.absent)",
  "request.kind.kind != 'Role' || has(object.rules)",
  "!has(object.rules) || object.rules.all(r, !('*' in r.verbs))",
  "has(dyn(namespaceObject).kind) || has(dyn(namespaceObject.metadata).managedFields)",
  "quantity('0m').add(quantity('1')).isInteger() && url('https://a/b') == url('HTTPS://a/b')",
  "has(object.spec.template.metadata.creationTimestamp)",
  "has(oldObject.spec) || has(object.kind.absent)",
  "oldObject.?metadata.hasValue() && object[?'kind'].hasValue()",
  "oldObject['kind'] != ''",
  "request.operation != 'UPDATE'",
  "request.dryRun",
  "request.subResource == 'status'",
  "request.name.startsWith('old')",
  "request.resource.version == request.requestResource.version",
  "request.userInfo.username.startsWith('user')",
  "request.options.?gracePeriodSeconds.orValue(1) > 0",
  "!has(request.options.fieldManager) && !has(request.options.propagationPolicy)",
  "namespaceObject != null",
  "authorizer.requestResource.check('delete').allowed()",
  "authorizer.serviceAccount('$NS', 'robot').group('').resource('pods').namespace('$NS').check('create').allowed()",
];

/** Exceeds the cost limit of an expression, except in a dry run. It avoids `lists.range`, which 1.34 lacks. */
const costlySearch = `'${"i".repeat(110)}'.substring(request.dryRun ? 20 : 0).split('').all(i, !'${
  "a".repeat(999)
}'.matches('${"b".repeat(400)}'))`;

function drawRule(draw: Draw): Json {
  const [group, version, ...resources] = draw.one(
    ["*", "*", "*"],
    // A rule for every status would also match Kubernetes's own updates of its quotas.
    ["decisions.example.com", "*", "*/*"],
    ["*", "v1", "pods/status", "persistentvolumeclaims/status", "*/scale"],
    ["", "v1", "pods"],
    ["", "v1", "pods", "configmaps", "persistentvolumeclaims"],
    ["", "v1", "pods/*", "serviceaccounts/token"],
    ["", "v1", "namespaces"],
    ["batch", "v1", "jobs"],
    ["rbac.authorization.k8s.io", "v1", "roles", "rolebindings"],
    ["autoscaling", draw.one("v1", "v2"), "horizontalpodautoscalers/*"],
    ["decisions.example.com", draw.one("v1", "v2"), "widgets/*"],
  );
  return {
    apiGroups: [group],
    apiVersions: [version],
    resources,
    operations: draw.chance(0.6) ? ["*"] : draw.some(1, 3, ["CREATE", "UPDATE", "DELETE", "CONNECT"]),
    // A wildcard would otherwise match the cluster-scoped requests of other stories.
    scope: group === "*" ? "Namespaced" : draw.one("*", "*", "*", "Namespaced", "Cluster"),
  };
}

function drawSelectors(draw: Draw): Json {
  const key = draw.one("tier", "m0");
  return {
    namespaceSelector: { matchLabels: { story: "$NS" } },
    ...draw.maybe(0.25, { matchPolicy: "Exact" }),
    ...draw.maybe(
      0.3,
      { objectSelector: { matchLabels: { tier: "a" } } },
      { objectSelector: { matchExpressions: [{ key, operator: draw.one("Exists", "DoesNotExist") }] } },
    ),
  };
}

function drawMatchConditions(draw: Draw, pool: readonly string[]): Json {
  const matchConditions = draw.some(1, 2, pool).map((expression, i) => ({ name: `c${i}`, expression }));
  return draw.maybe(0.3, { matchConditions });
}

function drawMatch(draw: Draw): Json {
  const rules = () => draw.times(1, 3, () => ({ ...drawRule(draw), ...draw.maybe(0.15, { resourceNames: ["old"] }) }));
  const excludeResourceRules = rules().slice(0, 1);
  return { ...drawSelectors(draw), resourceRules: rules(), ...draw.maybe(0.25, { excludeResourceRules }) };
}

export function configuration(resource: string, name: string, fields: Json): Call {
  return post(`${admission}/${resource}`, { metadata: { name: `$NS-${name}`, labels: { story: "$NS" } }, ...fields });
}

/** Only a story's first policy may deny, because Kubernetes reports a random one of several denials. */
function drawPolicy(draw: Draw, index: number): Call[] {
  const paramKind = draw.maybe(
    0.4,
    ...["ConfigMap", "ConfigMap", "ConfigMap", "Node", "Misspelt"].map((kind) => (
      { paramKind: { apiVersion: "v1", kind } }
    )),
  );
  const direct = "paramKind" in paramKind
    ? [...conditions, "params == null", "!has(params.data)", "params.data.limit == '1'", "params.kind == 'Node'"]
    : conditions;
  const pool = [...direct, "variables.first", "variables.second", costlySearch];
  const ofParams = "paramKind" in paramKind && draw.chance(0.4) ? ["has(params.metadata.managedFields)"] : [];
  const validations = [...ofParams, ...draw.some(1, 2, pool)].map((expression) => ({
    expression: draw.chance(0.3) ? `${expression} || request.operation == 'CREATE'` : expression,
    ...draw.maybe(0.4, { message: " refused " }),
    ...draw.maybe(
      0.3,
      ...["'in ' + request.operation", "string(object.absent)", "string(variables.may)", "' '", "'a\\n'"].map((
        each,
      ) => (
        { messageExpression: each }
      )),
    ),
    ...draw.maybe(0.3, ...["Forbidden", "Invalid", "RequestEntityTooLarge"].map((reason) => ({ reason }))),
  }));
  const valueExpression = draw.one("'a'", "null", "string(object.absent)", "string(variables.may)");
  const spec = {
    matchConstraints: drawMatch(draw),
    failurePolicy: index === 0 ? draw.one("Fail", "Fail", "Ignore") : "Ignore",
    variables: [
      { name: "first", expression: draw.one(...direct) },
      { name: "second", expression: "!variables.first" },
      { name: "may", expression: "authorizer.requestResource.check('get').allowed()" },
    ],
    validations,
    ...paramKind,
    ...drawMatchConditions(draw, direct),
    ...draw.maybe(0.2, { auditAnnotations: [{ key: "a", valueExpression }] }),
  };
  const paramRef = {
    ...draw.one<Json>({ name: draw.one("settings", "node-a", "absent") }, {
      selector: { matchLabels: { role: "params" } },
    }),
    ...draw.maybe(0.3, { namespace: "$NS" }),
    parameterNotFoundAction: draw.one("Allow", "Deny"),
  };
  const binding = {
    policyName: `$NS-p${index}`,
    validationActions: index === 0 ? draw.one(["Deny"], ["Deny", "Audit"], ["Warn"], ["Audit"]) : ["Warn"],
    ...draw.maybe(0.8, { paramRef }),
    ...draw.maybe(0.3, { matchResources: drawMatch(draw) }, { matchResources: drawSelectors(draw) }),
  };
  return [
    configuration("validatingadmissionpolicies", `p${index}`, { spec }),
    configuration("validatingadmissionpolicybindings", `p${index}`, { spec: binding }),
  ];
}

/** `$HOOK(NAME/BEHAVIOUR)` stands for the webhook's client configuration, which differs between the sides. */
export function webhook(name: string, behaviour: string, fields: Json): Json {
  const head = { name: `${name}.example.com`, clientConfig: `$HOOK(${name}/${behaviour})`, sideEffects: "None" };
  return { ...head, admissionReviewVersions: ["v1"], ...fields };
}

function drawWebhook(draw: Draw, name: string, behaviours: readonly string[], more: Json = {}): Json {
  return webhook(name, draw.one(...behaviours), {
    rules: draw.times(1, 3, () => drawRule(draw)),
    failurePolicy: draw.one("Fail", "Fail", "Ignore"),
    admissionReviewVersions: draw.one(["v1"], ["v1"], ["v1beta1", "v1"]),
    ...drawSelectors(draw),
    ...drawMatchConditions(draw, conditions),
    ...more,
  });
}

/** Only the first validating webhook may fail, because Kubernetes reports whichever failure arrives first. */
export function drawPoliciesAndWebhooks(draw: Draw): Call[] {
  const mayFail = (behaviours: readonly string[]) => draw.chance(0.25) ? Object.keys(failing) : behaviours;
  const changes = ["label", "label", "label", "sidecar", ...Object.keys({ ...patching, ...harmless })];
  const mutating = draw.times(
    0,
    4,
    (i) => drawWebhook(draw, `m${i}`, mayFail(changes), { reinvocationPolicy: draw.one("Never", "IfNeeded") }),
  );
  const validating = draw.times(
    0,
    2,
    (i) => drawWebhook(draw, `v${i}`, i === 0 ? mayFail(Object.keys(harmless)) : Object.keys(harmless)),
  );
  return [
    ...draw.times(0, 3, (i) => drawPolicy(draw, i)).flat(),
    // Configurations run in the order of their names, and not of their creation.
    configuration("mutatingwebhookconfigurations", "b", { webhooks: mutating.slice(2) }),
    configuration("mutatingwebhookconfigurations", "a", { webhooks: mutating.slice(0, 2) }),
    configuration("validatingwebhookconfigurations", "a", { webhooks: validating }),
  ];
}
