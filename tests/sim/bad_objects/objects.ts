import { asRecord, getPath, items, type Json } from "../../../api/json_value.ts";
import { type Kind, kinds } from "../../../api/kinds/mod.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { apiVersionOf, isReview } from "../../../api/resources.ts";
import type { Prng } from "../../../base/prng.ts";
import { mutate, names } from "./mutate.ts";
import { featuresOf } from "../../../api/versions/mod.ts";

export const badNamespace = "bad";

export interface BadObject {
  readonly kind: Kind;
  readonly name: string;
  /** Undefined for a kind without namespaces. */
  readonly namespace: string | undefined;
  /** Before the mutations: what a repair writes. */
  readonly original: KubeObject;
  readonly mutated: KubeObject;
}

const everything = { apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"] };
const webhooks = [{
  name: "a.example.com",
  admissionReviewVersions: ["v1"],
  sideEffects: "None",
  clientConfig: { service: { name: "a", namespace: badNamespace } },
  rules: [{ ...everything, resources: ["deployments", "pods"] }],
}];
const selector = { matchExpressions: [{ key: "a", operator: "In", values: ["b"] }] };
const backend = { service: { name: "a", port: { number: 80 } } };
const policy = { matchConstraints: { resourceRules: [everything], namespaceSelector: selector } };

/** Over the kinds' minimal examples: what makes them refer to each other, and meet the canary's requests. */
const richer: Readonly<Record<string, Json>> = {
  ValidatingWebhookConfiguration: { webhooks },
  MutatingWebhookConfiguration: { webhooks },
  ValidatingAdmissionPolicy: { spec: policy },
  MutatingAdmissionPolicy: { spec: policy },
  ValidatingAdmissionPolicyBinding: { spec: { policyName: "a" } },
  MutatingAdmissionPolicyBinding: { spec: { policyName: "a" } },
  ClusterRole: { aggregationRule: { clusterRoleSelectors: [selector] } },
  FlowSchema: {
    spec: {
      priorityLevelConfiguration: { name: "a" },
      rules: [{
        subjects: [{ kind: "Group", group: { name: "*" } }],
        resourceRules: [{ verbs: ["*"], apiGroups: ["*"], resources: ["configmaps"], namespaces: ["*"] }],
      }],
    },
  },
  IngressClass: { spec: { controller: "sauropod.dev/ingress" } },
  Ingress: {
    spec: { ingressClassName: "a", rules: [{ http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }] },
  },
  Service: { spec: { selector: { a: "b" } } },
  PodDisruptionBudget: { spec: { selector, minAvailable: 1 } },
  HorizontalPodAutoscaler: { spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "a" } } },
  Job: { spec: { activeDeadlineSeconds: 2 } },
  PersistentVolumeClaim: { spec: { storageClassName: "a" } },
  PersistentVolume: { spec: { storageClassName: "a" } },
  ResourceQuota: { spec: { hard: { pods: "100" } } },
};

/** One object of each stored kind under each name, with a few mutations each. */
export function drawObjects(random: Prng, now: number): BadObject[] {
  const stored = kinds.filter(({ info, storedAs }) => !isReview(info) && storedAs === undefined);
  return stored.flatMap((kind) =>
    names.map((name): BadObject => {
      const { info, rules, example } = kind;
      const namespace = info.namespaced ? badNamespace : undefined;
      const metadata = {
        name,
        ...(namespace === undefined ? {} : { namespace }),
        uid: `${info.kind}-${name}`,
        creationTimestamp: "2026-01-01T00:00:00Z",
        labels: { a: "b" },
      };
      const more = richer[info.kind] ?? {};
      const spec = more["spec"] === undefined
        ? {}
        : { spec: { ...asRecord(example["spec"]), ...asRecord(more["spec"]) } };
      const original: KubeObject = JSON.parse(
        JSON.stringify({ apiVersion: apiVersionOf(info), kind: info.kind, ...example, ...more, ...spec, metadata }),
      );
      rules.setDefaults(original, featuresOf());
      rules.prepareForCreate(original, { now, allowLoopbackEndpoints: false, features: featuresOf() });
      const mutated = structuredClone(original);
      for (let left = 1 + random.int(6); left > 0; left--) mutate(asRecord(mutated), info.type, random);
      failOpen(info.kind, mutated);
      return { kind, name, namespace, original: failOpen(info.kind, original), mutated };
    })
  );
}

/** With `Fail`, a valid webhook or policy that cannot be evaluated blocks the canary too, and is meant to. */
function failOpen(kind: string, object: KubeObject): KubeObject {
  const guards = kind.endsWith("AdmissionPolicy") ? [getPath(object, "spec")] : items(getPath(object, "webhooks"));
  for (const guard of guards) if (guard !== undefined) asRecord(guard)["failurePolicy"] = "Ignore";
  return object;
}
