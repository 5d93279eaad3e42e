/** Draws the rules of the built-in plug-ins: quotas, LimitRanges and Pod Security's labels. */
import type { Json } from "../../../api/json_value.ts";
import type { Draw } from "./draw.ts";
import { core, patch, post } from "./fixtures.ts";
import type { Call } from "./sides.ts";

type Limits = readonly (readonly [name: string, amount: string])[];

const podCount: Limits = [["pods", "2"]];
const compute: Limits = [
  ...podCount,
  ["cpu", "2"],
  ["requests.cpu", "3"],
  ["limits.cpu", "4"],
  ["requests.memory", "1Gi"],
  ["limits.memory", "2Gi"],
];
const claims: Limits = [["persistentvolumeclaims", "2"], ["requests.storage", "6Gi"]];
const others: Limits = [
  ["count/pods", "3"],
  ["requests.example.com/gpu", "1"],
  ["hugepages-2Mi", "4Mi"],
  ["limits.ephemeral-storage", "1Gi"],
  ["configmaps", "1"],
  ["services", "2"],
  ["services.nodeports", "1"],
  ["services.loadbalancers", "1"],
  ["gold.storageclass.storage.k8s.io/requests.storage", "3Gi"],
  ["gold.storageclass.storage.k8s.io/persistentvolumeclaims", "1"],
  ["gpu.deviceclass.resource.k8s.io/devices", "5"],
  ["count/resourceclaims.resource.k8s.io", "2"],
  ["count/deployments.apps", "1"],
  ["count/horizontalpodautoscalers.autoscaling", "1"],
  ["count/widgets.decisions.example.com", "1"],
  ["count/roles.rbac.authorization.k8s.io", "1"],
];

function selecting(draw: Draw, scopeName: string, value: string): Json {
  const operator = draw.one("In", "In", "NotIn", "Exists", "DoesNotExist");
  const values = operator.endsWith("In") ? { values: [value] } : {};
  return { scopeSelector: { matchExpressions: [{ scopeName, operator, ...values }] } };
}

/** Creates a quota, and gives it a status as its controller would. */
export function quota(name: string, spec: Json, status?: Json): Call[] {
  const created = post(`${core}/resourcequotas`, { metadata: { name }, spec });
  return status === undefined ? [created] : [created, patch(`${core}/resourcequotas/${name}/status`, { status })];
}

function drawQuota(draw: Draw, name: string): Call[] {
  const [scope, limits] = draw.one<readonly [Json, Limits]>(
    [{}, draw.some(2, 4, [...compute, ...claims])],
    [{}, draw.some(4, 8, [...claims, ...others])],
    [{}, draw.some(4, 8, [...claims, ...others])],
    [{ scopes: ["BestEffort"] }, podCount],
    [
      {
        scopes: [
          draw.one("Terminating", "Terminating", "NotTerminating", "NotBestEffort", "CrossNamespacePodAffinity"),
        ],
      },
      draw.some(1, 2, compute),
    ],
    [selecting(draw, "PriorityClass", "high"), draw.some(1, 2, compute)],
    [selecting(draw, "VolumeAttributesClass", "fast"), draw.some(1, 2, claims)],
  );
  const hard = Object.fromEntries(limits);
  const counted = draw.chance(0.08) ? limits.slice(1) : limits;
  const used = Object.fromEntries(counted.map(([name, amount]) => [name, draw.chance(0.2) ? amount : "0"]));
  // The status of a quota that was just edited has other limits than its spec.
  const spec = { hard: draw.chance(0.1) ? Object.fromEntries(limits.slice(1)) : hard, ...scope };
  return quota(name, spec, draw.chance(0.1) ? undefined : { hard, used });
}

function drawLimitRange(draw: Draw): Call {
  const bounds = () => ({
    ...draw.maybe(0.4, { min: { cpu: "200m" } }, { min: { memory: "32Mi" } }),
    ...draw.maybe(0.5, { max: { cpu: "1" } }, { max: { cpu: "3", memory: "2Gi" } }),
    ...draw.maybe(0.2, { maxLimitRequestRatio: { cpu: "2" } }),
  });
  const limits = draw.some(1, 3, [
    {
      type: "Container",
      ...bounds(),
      ...draw.maybe(0.6, { default: { cpu: "500m", memory: "512Mi" } }),
      ...draw.maybe(0.4, { defaultRequest: { cpu: "250m" } }),
    },
    { type: "Pod", ...bounds() },
    { type: "PersistentVolumeClaim", ...draw.one({ min: { storage: "3Gi" } }, { max: { storage: "4Gi" } }) },
  ]);
  return post(`${core}/limitranges`, { metadata: { name: "range" }, spec: { limits } });
}

export function podSecurityLabels(draw: Draw): Json {
  return Object.fromEntries(
    draw.some(1, 2, ["enforce", "enforce", "warn", "audit"]).flatMap((mode) => {
      const label = `pod-security.kubernetes.io/${mode}`;
      const version = draw.one("latest", "v1.0", "v1.18", "v1.24", "v1.30", "v1.34", "v1.99");
      const level = draw.one("baseline", "baseline", "restricted", "privileged");
      return [[label, level], ...draw.chance(0.4) ? [[`${label}-version`, version]] : []];
    }),
  );
}

/** There is at most one LimitRange, because Kubernetes applies several in a random order. */
export function drawLimits(draw: Draw): Call[] {
  return [
    ...draw.chance(0.4) ? [patch(core, { metadata: { labels: podSecurityLabels(draw) } })] : [],
    ...draw.chance(0.4) ? [drawLimitRange(draw)] : [],
    ...draw.times(0, 3, (i) => drawQuota(draw, `quota-${i}`)).flat(),
  ];
}
