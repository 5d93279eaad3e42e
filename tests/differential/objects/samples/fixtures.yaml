{apiVersion: v1, kind: Namespace, metadata: {name: objects}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: objects-limited}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: objects-admin, labels: {resource.kubernetes.io/admin-access: "true"}}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: default}, automountServiceAccountToken: false}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: objects-high}, value: 100}
---
{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: objects-runc}, handler: runc, overhead: {podFixed: {cpu: 10m}}}
