import type { Json } from "../../../../api/json_value.ts";
import {
  claim,
  deployment,
  job,
  object,
  pod,
  podSpec,
  quota,
  replicationController,
  running,
  selector,
  service,
  slowToStop,
  statefulSet,
} from "../manifests.ts";
import {
  condition,
  count,
  create,
  event,
  evict,
  gone,
  has,
  patch,
  remove,
  type Scenario,
  settle,
  status,
  tell,
} from "../scenario.ts";

const pdb = "PodDisruptionBudget/budget";
const budget = (spec: Json) => object("PodDisruptionBudget", "budget", { spec: { selector, ...spec } });
const allows = (disruptionsAllowed: number, more: Json = {}) =>
  status(pdb, { conditions: true, disruptionsAllowed, ...more });

export const budgets: Scenario[] = [
  {
    name: "minAvailable lets one pod go",
    slice: true,
    steps: [
      create(pod("a", podSpec("ready", slowToStop)), pod("b"), pod("c", podSpec("unready"))),
      settle(count("Pod/*", 3, running)),
      create(budget({ minAvailable: 1 })),
      settle(allows(1)),
      evict("Pod/a"),
      settle(allows(0, { disruptedPods: null, currentHealthy: 1 })),
      evict("Pod/b"),
      evict("Pod/c"),
      settle(gone("Pod/c"), allows(0, { expectedPods: 2 })),
    ],
  },
  {
    name: "percentages of a Deployment",
    steps: [
      create(deployment({ replicas: 3 })),
      settle(status("Deployment/web", { availableReplicas: 3 })),
      create(budget({ maxUnavailable: "50%" })),
      settle(allows(2)),
      patch(pdb, { spec: { maxUnavailable: null, minAvailable: "50%" } }),
      settle(allows(1)),
      patch("Deployment/web", { spec: { replicas: 6 } }),
      settle(allows(3), status("Deployment/web", { availableReplicas: 6 })),
    ],
  },
  { name: "no pods", steps: [create(budget({ minAvailable: 1 })), settle(allows(0), event("NoPods"))] },
  {
    name: "unmanaged pods",
    steps: [
      create(pod("a")),
      settle(has("Pod/a", running)),
      create(budget({ maxUnavailable: 1, selector: {} })),
      settle(allows(0), event("UnmanagedPods")),
    ],
  },
  {
    name: "a controller without a scale",
    steps: [
      create(job("ready")),
      settle(status("Job/work", { ready: 1 })),
      create(budget({ maxUnavailable: 1 })),
      settle(condition(pdb, "DisruptionAllowed", { status: "False", reason: "SyncFailed" })),
    ],
  },
  {
    name: "a pod that is not deleted after all loses its DisruptionTarget",
    steps: [
      create(pod("a", podSpec("ready", { schedulerName: "other" }))),
      patch("Pod/a", {
        status: {
          conditions: [{ type: "DisruptionTarget", status: "True", lastTransitionTime: "2020-01-01T00:00:00Z" }],
        },
      }, "status"),
      settle(condition("Pod/a", "DisruptionTarget", { status: "False" })),
    ],
  },
  {
    name: "neither bound",
    steps: [create(pod("a")), settle(has("Pod/a", running)), create(budget({})), settle(allows(0))],
  },
  {
    name: "a StatefulSet and a ReplicationController together",
    steps: [
      create(statefulSet({ replicas: 2 }), replicationController({ replicas: 2 })),
      settle(count("Pod/*", 4, running)),
      create(budget({ maxUnavailable: 1 })),
      settle(allows(1, { expectedPods: 4 })),
    ],
  },
  {
    name: "no selector",
    steps: [
      create(pod("a")),
      settle(has("Pod/a", running)),
      create(budget({ selector: null, minAvailable: 0 })),
      settle(allows(0)),
    ],
  },
];

const uses = (used: Json, name = "quota") => status(`ResourceQuota/${name}`, { used });
const sized = (cpu: string, fields: Json = {}) =>
  podSpec("ready", fields, { resources: { requests: { cpu, memory: "64Mi" }, limits: { memory: "1Gi" } } });

export const quotas: Scenario[] = [
  {
    name: "counts what is there, and gives back what ends",
    slice: true,
    steps: [
      create(pod("a", sized("250m", { restartPolicy: "Never" })), pod("b", sized("1500m"))),
      settle(count("Pod/*", 2, running)),
      create(quota({ pods: "5", "count/pods": "5", cpu: "4", "requests.memory": "1Gi", "limits.memory": "4Gi" })),
      settle(uses({ cpu: "1750m" })),
      tell("Pod/a", "exit-0"),
      settle(uses({ pods: "1" })),
      remove("Pod/b"),
      settle(uses({ "count/pods": "1" })),
    ],
  },
  {
    name: "scopes",
    steps: [
      create(pod("idle"), pod("sized", sized("1")), pod("timed", sized("2", { activeDeadlineSeconds: 3_600 }))),
      settle(count("Pod/*", 3, running)),
      create(
        quota({ pods: "5" }, { scopes: ["BestEffort"] }, "idle"),
        quota({ cpu: "5" }, { scopes: ["NotBestEffort", "NotTerminating"] }, "sized"),
        quota({ pods: "5" }, {
          scopeSelector: { matchExpressions: [{ scopeName: "PriorityClass", operator: "Exists" }] },
        }),
      ),
      settle(uses({ pods: "1" }, "idle"), uses({ cpu: "1" }, "sized"), uses({ pods: "0" })),
    ],
  },
  {
    name: "objects, storage and resources that nothing counts",
    steps: [
      create(service({ selector: null, type: "NodePort" }), claim("data", { storageClassName: "gold" })),
      settle(event("ProvisioningFailed")),
      create(quota({
        configmaps: "5",
        secrets: "5",
        resourcequotas: "5",
        "services.nodeports": "5",
        "services.loadbalancers": "5",
        "requests.storage": "5Gi",
        "gold.storageclass.storage.k8s.io/requests.storage": "5Gi",
        "requests.example.com/gpu": "1",
        "count/roles.rbac.authorization.k8s.io": "1",
        "count/things.example.com": "1",
        "example.com/unknown": "1",
      })),
      settle(uses({ "services.nodeports": "1" })),
      remove("Service/web"),
      settle(uses({ "services.nodeports": "0" })),
    ],
  },
  {
    name: "ephemeral storage",
    steps: [
      create(pod("a", podSpec("ready", {}, { resources: { limits: { "ephemeral-storage": "1Gi" } } }))),
      settle(has("Pod/a", running)),
      create(quota({ "ephemeral-storage": "2Gi", "limits.ephemeral-storage": "2G" })),
      settle(uses({ "ephemeral-storage": "1Gi" })),
    ],
  },
  {
    name: "limits change and go",
    steps: [
      create(quota({ pods: "1", secrets: "1" })),
      settle(uses({ pods: "0" })),
      patch("ResourceQuota/quota", { spec: { hard: { pods: null, configmaps: "0" } } }),
      settle(uses({ configmaps: "1", pods: null })),
      patch("ResourceQuota/quota", { spec: { hard: null } }),
      settle(uses({ configmaps: null })),
    ],
  },
];
