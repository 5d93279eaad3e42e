# Webhooks and policies match a resource that does not exist, so none of them is ever called.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: objects-validate}
webhooks:
- name: validate.example.com
  admissionReviewVersions: [v1, v1beta1]
  clientConfig: {service: {namespace: objects, name: hook, path: /validate, port: 8443}, caBundle: YQ==}
  failurePolicy: Ignore
  matchPolicy: Exact
  sideEffects: None
  timeoutSeconds: 5
  namespaceSelector: {matchExpressions: [{key: team, operator: In, values: [a]}]}
  objectSelector: {matchLabels: {app: web}}
  matchConditions: [{name: not-nodes, expression: '!("system:nodes" in request.userInfo.groups)'}]
  rules: [{apiGroups: [unused.example.com], apiVersions: [v1], operations: [CREATE], resources: [widgets, widgets/status], scope: Namespaced}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: objects-mutate}
webhooks:
- name: mutate.example.com
  admissionReviewVersions: [v1]
  clientConfig: {url: "https://127.0.0.1:1/mutate"}
  sideEffects: NoneOnDryRun
  reinvocationPolicy: IfNeeded
  rules: [{apiGroups: [unused.example.com], apiVersions: ["*"], operations: ["*"], resources: ["*/scale", "widgets/*"]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: objects-policy}
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: v1, kind: ConfigMap}
  matchConstraints:
    matchPolicy: Exact
    resourceRules: [{apiGroups: [unused.example.com], apiVersions: [v1], operations: [UPDATE], resources: [widgets], resourceNames: [main]}]
    excludeResourceRules: [{apiGroups: [unused.example.com], apiVersions: [v1], operations: [DELETE], resources: [widgets], scope: Cluster}]
  matchConditions: [{name: example.com/named, expression: has(object.metadata.name)}]
  variables: [{name: size, expression: object.spec.size}]
  validations:
  - {expression: variables.size < 5, message: too large, messageExpression: '"size is " + string(variables.size)', reason: Forbidden}
  auditAnnotations: [{key: size, valueExpression: string(variables.size)}]
status:
  observedGeneration: 1
  typeChecking: {expressionWarnings: [{fieldRef: "spec.validations[0].expression", warning: no such field}]}
  conditions: [{type: Ready, status: "True", reason: Ready, message: "", lastTransitionTime: 2020-01-01T00:00:00Z}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: objects-binding}
spec:
  policyName: objects-policy
  validationActions: [Deny, Audit]
  paramRef: {name: limits, namespace: objects, parameterNotFoundAction: Allow}
  matchResources: {namespaceSelector: {matchLabels: {team: a}}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: objects-selecting}
spec:
  policyName: objects-policy
  validationActions: [Warn]
  paramRef: {selector: {matchLabels: {app: web}}, parameterNotFoundAction: Deny}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata: {name: objects-flow}
spec:
  matchingPrecedence: 900
  priorityLevelConfiguration: {name: workload-low}
  distinguisherMethod: {type: ByUser}
  rules:
  - subjects:
    - {kind: User, user: {name: alice}}
    - {kind: Group, group: {name: readers}}
    - {kind: ServiceAccount, serviceAccount: {name: robot, namespace: objects}}
    resourceRules: [{verbs: [get], apiGroups: [""], resources: [pods], namespaces: [objects], clusterScope: false}]
    nonResourceRules: [{verbs: [get], nonResourceURLs: [/healthz/*]}]
status:
  conditions: [{type: Example, status: "True"}]
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: objects-queue}
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 5
    lendablePercent: 10
    borrowingLimitPercent: 20
    limitResponse: {type: Queue, queuing: {queues: 16, handSize: 4, queueLengthLimit: 20}}
status:
  conditions: [{type: Example, status: "True"}]
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: objects-reject}
spec: {type: Limited, limited: {limitResponse: {type: Reject}}}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.objects.example.com}
spec:
  group: objects.example.com
  version: v1
  groupPriorityMinimum: 100
  versionPriority: 10
  insecureSkipTLSVerify: true
  service: {namespace: objects, name: missing, port: 8443}
status:
  conditions: [{type: Available, status: "False", reason: Example}]
