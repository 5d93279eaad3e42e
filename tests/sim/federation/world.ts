/** A simulated federation, with what tests do to it and ask of it. */
import { findCondition } from "../../../api/conditions.ts";
import type { Deployment } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { apiVersionOf, deployments, type ResourceInfo } from "../../../api/resources.ts";
import { must } from "../../../base/assert.ts";
import { nullIfNotFound } from "../../../client/mod.ts";
import {
  type SimCluster,
  type SimFederation,
  type SimFederationOptions,
  startSimFederation,
} from "../../../cluster/sim/mod.ts";
import {
  type Cluster,
  clusters,
  type Placement,
  propagationPolicies,
  type PropagationPolicy,
  type ResourceBinding,
  resourceBindings,
} from "../../../federation/mod.ts";

export const namespace = "default";
export const divided: Placement = { replicaScheduling: { replicaSchedulingType: "Divided" } };

export function selecting(info: ResourceInfo, name: string): PropagationPolicy["spec"]["resourceSelectors"][number] {
  return { apiVersion: apiVersionOf(info), kind: info.kind, name };
}

export class FederationWorld implements AsyncDisposable {
  readonly hub: SimCluster;
  readonly names: readonly string[];
  readonly federation: SimFederation;

  static async start(options: SimFederationOptions): Promise<FederationWorld> {
    return new FederationWorld(await startSimFederation(options));
  }

  private constructor(federation: SimFederation) {
    this.federation = federation;
    this.hub = federation.hub;
    this.names = [...federation.members.keys()];
  }

  member(name: string): SimCluster {
    return must(this.federation.members.get(name), `${name} is a member`);
  }

  /** Creates a policy. Unless the spec has selectors, it selects the Deployment of the same name. */
  async policy(name: string, spec: Partial<PropagationPolicy["spec"]>): Promise<void> {
    await this.hub.client.create<PropagationPolicy>(propagationPolicies, {
      metadata: { name, namespace },
      spec: { resourceSelectors: [selecting(deployments, name)], ...spec },
    });
  }

  async change(info: ResourceInfo, name: string, patch: object, cluster: SimCluster = this.hub): Promise<void> {
    await cluster.client.patch(info, info.namespaced ? { name, namespace } : { name }, "merge", patch);
  }

  /** Undefined if the member has no such object. */
  async find<T extends KubeObject>(member: string, info: ResourceInfo, name: string): Promise<T | undefined> {
    return await this.member(member).client.get<T>(info, name, info.namespaced ? namespace : undefined)
      .catch(nullIfNotFound) ?? undefined;
  }

  binding(name: string): Promise<ResourceBinding> {
    return this.hub.client.get<ResourceBinding>(resourceBindings, name, namespace);
  }

  /** For each member the workload's replicas, or those that have been ready for its `minReadySeconds`; null where it is absent. */
  replicas(
    name: string,
    which: "spec" | "ready" = "spec",
    info = deployments,
    members = this.names,
  ): Promise<(number | null)[]> {
    return Promise.all(members.map(async (member) => {
      const found = await this.find<Deployment>(member, info, name);
      return found === undefined
        ? null
        : (which === "spec" ? found.spec?.replicas : found.status?.availableReplicas) ?? 0;
    }));
  }

  /** Waits until the members have these replicas of a workload, all ready. */
  async settles(
    name: string,
    expected: readonly (number | null)[],
    info = deployments,
    members = this.names,
  ): Promise<void> {
    let seen: unknown;
    const matches = async () => {
      seen = [await this.replicas(name, "spec", info, members), await this.replicas(name, "ready", info, members)];
      return JSON.stringify(seen) === JSON.stringify([expected, expected]);
    };
    await this.hub.until(matches, { within: "30s" }).catch((cause) => {
      throw new Error(`${name} has [wanted, ready] ${JSON.stringify(seen)}, not ${JSON.stringify(expected)}`, {
        cause,
      });
    });
  }

  /** Waits for a condition of an object on the hub, and resolves with its message. */
  async condition(info: ResourceInfo, name: string, type: string, reason: string): Promise<string> {
    let found: { reason?: string; message?: string } | undefined;
    const matches = async () => {
      found = findCondition(
        await this.hub.client.get<Cluster>(info, name, info.namespaced ? namespace : undefined),
        type,
      );
      return found?.reason === reason;
    };
    await this.hub.until(matches, { within: "30s" }).catch((cause) => {
      throw new Error(`${type} of ${name} is ${JSON.stringify(found)}, not ${reason}`, { cause });
    });
    return found?.message ?? "";
  }

  /** All of the cluster's machines lose power. */
  async powerOff({ machines, chaos }: SimCluster): Promise<void> {
    for (const { name } of machines) await chaos.kill(name, { silent: true });
  }

  /** Ends every fault, and waits until the hub finds each member Ready. */
  async heal(): Promise<void> {
    this.hub.chaos.heal();
    for (const cluster of [this.hub, ...this.federation.members.values()]) {
      for (const { name } of cluster.machines) await cluster.chaos.restart(name);
      await cluster.until(() => cluster.machines.every(({ ready }) => ready));
    }
    for (const name of this.names) await this.condition(clusters, name, "Ready", "ClusterReady");
  }

  [Symbol.asyncDispose](): PromiseLike<void> {
    return this.federation[Symbol.asyncDispose]();
  }
}
