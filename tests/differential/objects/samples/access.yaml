apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: reader}
rules: [{apiGroups: [""], resources: [pods], resourceNames: [web], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: objects-reader}
rules: [{apiGroups: [apps], resources: [deployments], verbs: [list]}, {nonResourceURLs: [/healthz], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: objects-aggregate}
aggregationRule: {clusterRoleSelectors: [{matchExpressions: [{key: example.com/aggregate, operator: In, values: ["true"]}]}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: readers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
subjects: [{kind: User, name: alice, apiGroup: rbac.authorization.k8s.io}, {kind: ServiceAccount, name: robot}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: objects-readers}
roleRef: {kind: ClusterRole, name: objects-reader}
subjects: [{kind: Group, name: readers}, {kind: ServiceAccount, name: robot, namespace: objects}]
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: objects-request}
spec:
  signerName: example.com/signer
  expirationSeconds: 3600
  usages: [client auth, digital signature]
  request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlISk1IQUNBUUF3RGpFTU1Bb0dBMVVFQXd3RFpUSmxNRmt3RXdZSEtvWkl6ajBDQVFZSUtvWkl6ajBEQVFjRApRZ0FFNkgrUC8rdmtUTEloSnh6S1hCVTliMk5SU3V5S2lIN1JTekJrRjZVK1JxcFJ2N1pXYlQzRTJUd2k5d0xNCnF4TmsvalFYY3NyNStBUEZwRkNlVmRLdXU2QUFNQW9HQ0NxR1NNNDlCQU1DQTBrQU1FWUNJUUNxejBGemVrQmEKNEQ2Q0p1WFpNSHpOVTRWbzBEL1NnL0ZnL2ovYXNiM0pBUUloQUlURFZ6YktFY2NTM2ptdU5mYTRmWVpGMEllTApMNzBHM1lpNEUzdlVMK0hvCi0tLS0tRU5EIENFUlRJRklDQVRFIFJFUVVFU1QtLS0tLQo=
status:
  conditions: [{type: Failed, status: "True", reason: Example, lastUpdateTime: 2020-01-01T00:00:00Z}]
---
{apiVersion: authentication.k8s.io/v1, kind: TokenReview, spec: {token: unknown, audiences: [vault]}}
---
{apiVersion: authentication.k8s.io/v1, kind: SelfSubjectReview}
---
apiVersion: authorization.k8s.io/v1
kind: SubjectAccessReview
spec:
  user: alice
  groups: [readers]
  extra: {scopes: [read]}
  resourceAttributes:
    verb: list
    resource: pods
    namespace: objects
    labelSelector: {requirements: [{key: app, operator: In, values: [web]}]}
    fieldSelector: {requirements: [{key: spec.nodeName, operator: In, values: [node-1]}]}
---
apiVersion: authorization.k8s.io/v1
kind: LocalSubjectAccessReview
metadata: {namespace: objects}
spec: {user: alice, resourceAttributes: {verb: list, resource: pods, namespace: objects, labelSelector: {rawSelector: app=web}}}
---
{apiVersion: authorization.k8s.io/v1, kind: SelfSubjectAccessReview, spec: {nonResourceAttributes: {verb: get, path: /healthz}}}
---
{apiVersion: authorization.k8s.io/v1, kind: SelfSubjectRulesReview, spec: {namespace: objects}}
