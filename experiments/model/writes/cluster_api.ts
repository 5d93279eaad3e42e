/** Gives an in-memory apiserver those objects of a cluster that its admission plug-ins read. */
import type { Namespace, ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding } from "../../../api/gen/types.ts";
import { systemPriorities } from "../../../api/kinds/priority_class.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { keyOf } from "../../../client/cache.ts";
import { systemNamespaces } from "../../input/dumps/gaps.ts";
import { isBuiltIn, nameOf, namespaceOf, objectText, ofKind, podPartOf } from "../../objects/objects.ts";
import { releaseSecretName } from "../helm/releases.ts";
import { byKey } from "../volumes.ts";
import type { InMemoryApiServer } from "./in_memory_apiserver.ts";
import { withUpstreamSelector } from "./namespace_selectors.ts";
import { firstInputRead, unknownInputsOf } from "./policy_inputs.ts";

const clusterWideKinds: readonly string[] = ["PriorityClass", "RuntimeClass", "StorageClass", "IngressClass"];
const namespacedKinds: readonly string[] = ["LimitRange", "ServiceAccount"];

export class ClusterApi implements AsyncDisposable {
  readonly server: InMemoryApiServer;
  /** The cluster's bindings whose policies the server evaluates for each new object. */
  readonly bindings = new Set<KubeObject>();
  /** Says why each of the cluster's other bindings is not evaluated, unless its policy is absent. */
  readonly skippedBindings = new Map<KubeObject, string>();
  /** The namespaces of the manifests. The objects of others do not matter. */
  readonly #namespaces: ReadonlySet<string>;
  /** The server has these unless the cluster's objects replace them. */
  readonly #lasting: KubeObject[];

  /** @param cluster its objects, without the pods @param given the manifests */
  static async start(
    features: Features,
    cluster: readonly KubeObject[],
    given: readonly KubeObject[],
  ): Promise<ClusterApi> {
    // Only a question with manifests pays for loading the apiserver.
    const { InMemoryApiServer } = await import("./in_memory_apiserver.ts");
    const api = new ClusterApi(await InMemoryApiServer.start(features), cluster, given);
    await api.#addPolicies(cluster, given);
    return api;
  }

  private constructor(server: InMemoryApiServer, cluster: readonly KubeObject[], given: readonly KubeObject[]) {
    this.server = server;
    this.#namespaces = new Set(given.map(namespaceOf));
    this.#lasting = [
      ...this.#namespaces.values().map((name) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } })),
      ...Object.entries(systemPriorities).map(([name, value]) => (
        { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name }, value }
      )),
      ...assumedAccountsOf(given, cluster),
    ];
  }

  /** Makes these the cluster's objects. */
  async setObjects(objects: readonly KubeObject[]): Promise<void> {
    await this.server.holdOnly([...this.#lasting, ...objects.flatMap((each) => this.#heldFormOf(each))]);
  }

  /** Adds an object to the cluster's, or replaces the one of its name. */
  async add(object: KubeObject): Promise<void> {
    const held = this.#heldFormOf(object);
    if (held.length > 0) await this.server.hold(held);
  }

  #heldFormOf(object: KubeObject): KubeObject[] {
    const { kind = "" } = object;
    if (!isBuiltIn(object)) return [];
    // The cast follows a check of the kind.
    if (kind === "Namespace") {
      return this.#namespaces.has(keyOf(object)) ? [withUpstreamSelector(object as Namespace)] : [];
    }
    const isRead = clusterWideKinds.includes(kind) ||
      namespacedKinds.includes(kind) && this.#namespaces.has(namespaceOf(object));
    return isRead ? [object] : [];
  }

  /** A policy is left out if its answer may differ from the cluster's. @param given the manifests */
  async #addPolicies(cluster: readonly KubeObject[], given: readonly KubeObject[]): Promise<void> {
    const changed = new Set(given.map(nameOf));
    const unknownInputs = unknownInputsOf(given, cluster);
    const policies = byKey(ofKind<ValidatingAdmissionPolicy>(cluster, "ValidatingAdmissionPolicy"));
    const obstacleOf = async (binding: ValidatingAdmissionPolicyBinding, policy: ValidatingAdmissionPolicy) => {
      const both = [binding, policy];
      if (both.some((each) => changed.has(nameOf(each)))) return "the application changes it or its policy";
      if (both.some(({ apiVersion }) => !apiVersion?.endsWith("/v1"))) return "it has an earlier version than v1";
      if (policy.spec?.paramKind) return "its policy has parameters";
      const input = firstInputRead(unknownInputs, policy, binding);
      if (input !== undefined) return `its policy reads ${input}`;
      // An expression that this version cannot compile would deny every request.
      return (await this.server.create(policy)).stored === undefined ? "its policy does not compile" : undefined;
    };
    for (const binding of ofKind<ValidatingAdmissionPolicyBinding>(cluster, "ValidatingAdmissionPolicyBinding")) {
      const policy = policies.get(binding.spec?.policyName ?? "");
      if (policy === undefined) continue;
      const obstacle = await obstacleOf(binding, policy);
      if (obstacle !== undefined) {
        this.skippedBindings.set(binding, obstacle);
        continue;
      }
      this.#lasting.push(policy, withoutPlaceholders(binding));
      this.bindings.add(binding);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.server[Symbol.asyncDispose]();
  }
}

/** Updates and Helm's Secret are sent with placeholders for their values, which no policy must see. */
function withoutPlaceholders(binding: ValidatingAdmissionPolicyBinding): ValidatingAdmissionPolicyBinding {
  const { excludeResourceRules = [], ...match } = binding.spec?.matchResources ?? {};
  const updates = { operations: ["UPDATE"], apiGroups: ["*"], apiVersions: ["*"], resources: ["*"], scope: "*" };
  const revision = { ...updates, operations: ["CREATE"], resources: ["secrets"], resourceNames: [releaseSecretName] };
  const matchResources = { ...match, excludeResourceRules: [...excludeResourceRules, updates, revision] };
  return { ...binding, spec: { ...binding.spec, matchResources } };
}

/**
 * Returns the account `default` of each namespace, and those that pods name if the input may lack them. Every
 * namespace has the account `default`, and every cluster `kube-system`, so these show that a list is whole.
 */
function assumedAccountsOf(given: readonly KubeObject[], cluster: readonly KubeObject[]): KubeObject[] {
  const present = new Set([...ofKind(cluster, "Namespace"), ...ofKind(cluster, "ServiceAccount")].map(nameOf));
  const hasNamespace = (name: string) => present.has(objectText("namespace", { name }));
  const knowsAccountsOf = (namespace: string) =>
    present.has(objectText("serviceaccount", { namespace, name: "default" })) ||
    systemNamespaces.every(hasNamespace) && !hasNamespace(namespace);
  return given.flatMap((object) => {
    const spec = podPartOf(object)?.pod.spec;
    if (spec === undefined) return [];
    const namespace = namespaceOf(object);
    const names = ["default", ...knowsAccountsOf(namespace) ? [] : [spec.serviceAccountName || "default"]];
    return names.map((name) => ({ apiVersion: "v1", kind: "ServiceAccount", metadata: { namespace, name } }));
  });
}
