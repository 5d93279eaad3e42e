/** CEL in admission policies, webhook configurations and device selectors. */
import type { Json } from "../../../api/json_value.ts";
import { type Case, dryRun, lines } from "./case.ts";

const admissionExpressions = lines(`
  true
  null
  'a'
  object.spec.enabled
  object.spec.replicas + 1
  object.a ? 'a' : null
  object.metadata.name == oldObject.metadata.name && object.spec.containers.all(c, c.image.contains(':'))
  [object.a, 'b'].size() == 2
  object.?a.orValue(false)
  params.data.a == 'b'
  request.userInfo.groups.exists(g, g == 'a') && request.kind.kind == 'Pod' && request.namespace != ''
  request.userinfo.username == ''
  request.uid == ''
  request.dryRun == 'false'
  request.name
  namespaceObject.metadata.labels['a'] == 'b' && namespaceObject != null
  namespaceObject.metadata.uid == ''
  authorizer.group('').resource('pods').namespace('a').labelSelector('a=b').check('get').allowed()
  authorizer.serviceAccount('a', 'b').path('/').check('get').reason()
  authorizer.requestResource.check('get').allowed()
  authorizer.path('/').allowed()
  variables.count > 1
  variables.count == '1'
  variables.names[0]
  variables.user.anything == 1
  variables.absent
  cel.bind(x, true, x)
  int('x') == 1
  object.a.matches('(')
`);

const selectors = lines(`
  device.driver == 'a' && device.allowMultipleAllocations
  device.driver
  device.name == 'a'
  driver == 'a'
  device.attributes['a.b'].fast
  device.attributes['a.b'].fast.inner
  device.attributes['a.b'].?fast.orValue(false)
  device.attributes['a.b'].model.matches('^a') && device.attributes['a.b'].version.isGreaterThan(semver('1.0.0'))
  device.attributes['a.b'].models.exists(m, m == 'a')
  device.attributes['a.b'] == 'a'
  device.capacity['a.b'].memory.compareTo(quantity('1Gi')) >= 0
  device.capacity['a.b'].memory == quantity('1Gi')
  device.capacity['a.b'].memory != quantity('1Gi')
  device.capacity['a.b'].memory > 1
  cel.bind(it, device.attributes['a.b'], it.fast && it.model.contains('a'))
  device.attributes.all(a, device.attributes[a].all(b, b.contains(a)))
  device.attributes.all(a, device.attributes.all(b, device.attributes.all(c, device.attributes.all(d, true))))
  int('x') == 1
  1 +
`);

const admission = "admissionregistration.k8s.io/v1";
const rule = { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] };

function create(name: string, apiVersion: string, kind: string, resource: string, fields: Json): Case {
  const body = { apiVersion, kind, metadata: { name: "expressions" }, ...fields };
  return dryRun("other expressions", name, `/apis/${apiVersion}/${resource}`, body);
}

export function expressionCases(): Case[] {
  const variables = Object.entries({ count: "1", names: "['a']", user: "request.userInfo" })
    .map(([name, expression]) => ({ name, expression }));
  const withAll = { variables, paramKind: { apiVersion: "v1", kind: "ConfigMap" } };
  const policy = (name: string, spec: Json) =>
    create(name, admission, "ValidatingAdmissionPolicy", "validatingadmissionpolicies", {
      spec: { matchConstraints: { resourceRules: [rule] }, validations: [{ expression: "true" }], ...spec },
    });
  return [
    ...[" ", " other ", ...admissionExpressions].flatMap((expression) => [
      policy(`bare policy ${expression}`, { validations: [{ expression }] }),
      policy(`policy ${expression}`, {
        ...withAll,
        variables: [...variables, { name: "last", expression }],
        matchConditions: [{ name: "a", expression }],
        validations: [{ expression, messageExpression: expression }],
        auditAnnotations: [{ key: "a", valueExpression: expression }],
      }),
      create(`webhook ${expression}`, admission, "ValidatingWebhookConfiguration", "validatingwebhookconfigurations", {
        webhooks: [{
          name: "a.example.com",
          clientConfig: { service: { namespace: "a", name: "absent" } },
          sideEffects: "None",
          admissionReviewVersions: ["v1"],
          matchConditions: [{ name: "a", expression }],
        }],
      }),
    ]),
    ...selectors.map((expression) =>
      create(`selector ${expression}`, "resource.k8s.io/v1", "DeviceClass", "deviceclasses", {
        spec: { selectors: [{ cel: { expression } }] },
      })
    ),
  ];
}
