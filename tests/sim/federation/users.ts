/** The random users of a simulated federation. Each action tells the ledger what it asks for before it asks. */
import type { KubeObject } from "../../../api/meta.ts";
import {
  configMaps,
  customResourceDefinitions,
  deployments,
  leases,
  namespaces,
  persistentVolumeClaims,
  type ResourceInfo,
} from "../../../api/resources.ts";
import { omitUndefined } from "../../../base/objects.ts";
import type { Prng } from "../../../base/prng.ts";
import { ApiError, nullIfNotFound, type RestClient } from "../../../client/mod.ts";
import * as federation from "../../../federation/mod.ts";
import { pick } from "../../kit/random.ts";
import { type Ledger, titleOf } from "./ledger.ts";
import { claim, volumes, widgetDefinition, widgetDefinitionName, widgets, workload } from "./objects.ts";
import { type FederationWorld, selecting } from "./world.ts";

export const namespace = "shop";

export interface Slot {
  readonly info: ResourceInfo;
  readonly name: string;
  readonly make: () => KubeObject;
  /** False for what reaches members without a policy of its own. */
  readonly hasPolicy: boolean;
}

function plain(name: string): () => KubeObject {
  return () => ({ metadata: { namespace, name } });
}

export const slots: readonly Slot[] = [
  { info: namespaces, name: namespace, make: () => ({ metadata: { name: namespace } }), hasPolicy: false },
  { info: customResourceDefinitions, name: widgetDefinitionName, make: widgetDefinition, hasPolicy: true },
  { info: configMaps, name: "settings", make: plain("settings"), hasPolicy: false },
  { info: persistentVolumeClaims, name: "data", make: () => claim(namespace, "data"), hasPolicy: false },
  { info: deployments, name: "web", make: () => workload(namespace, "web"), hasPolicy: true },
  { info: deployments, name: "api", make: () => workload(namespace, "api"), hasPolicy: true },
  { info: configMaps, name: "notes", make: plain("notes"), hasPolicy: true },
  { info: configMaps, name: "preserved", make: plain("preserved"), hasPolicy: true },
  { info: widgets, name: "w", make: plain("w"), hasPolicy: true },
];

const derivedKinds = [federation.resourceBindings, federation.clusterResourceBindings, federation.works];

export function titleOfSlot({ info, name }: Slot): string {
  return titleOf({ kind: info.kind, metadata: placeOf(info, name) });
}

export function placeOf(info: ResourceInfo, name: string): { namespace?: string; name: string } {
  return info.namespaced ? { namespace, name } : { name };
}

export function policyKindOf({ info }: Slot): ResourceInfo {
  return info.namespaced ? federation.propagationPolicies : federation.clusterPropagationPolicies;
}

/** Users do not mind that an object is missing, exists already or is in a terminating namespace. */
export async function attempt<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof ApiError && [403, 404, 405, 409].includes(error.code)) return undefined;
    throw error;
  }
}

export type Actions = Readonly<Record<string, () => Promise<string>>>;

export class Users {
  readonly #world: FederationWorld;
  readonly #hub: RestClient;
  readonly #ledger: Ledger;
  readonly #random: Prng;

  constructor(world: FederationWorld, ledger: Ledger, random: Prng) {
    this.#world = world;
    this.#hub = world.hub.client;
    this.#ledger = ledger;
    this.#random = random;
  }

  pick<T>(choices: readonly T[]): T {
    return pick(this.#random, choices);
  }

  async deploy(): Promise<string> {
    for (const slot of slots) {
      await attempt(this.#hub.create(slot.info, slot.make()));
      const { namespace } = placeOf(slot.info, slot.name);
      if (
        slot.hasPolicy && await this.#hub.get(policyKindOf(slot), slot.name, namespace).catch(nullIfNotFound) === null
      ) {
        await this.#writePolicy(slot, this.#ledger.placements.get(titleOfSlot(slot)) ?? this.#world.names);
      }
    }
    return "";
  }

  /** Gives a member the namespace before the hub has it, with objects whose names may collide with templates. */
  async settleInMember(): Promise<void> {
    const member = this.pick(this.#world.names);
    await this.#world.member(member).client.create(namespaces, {
      metadata: { name: namespace, annotations: { owner: "member" } },
    });
    for (let count = 0; count < 3; count++) await this.#createInMember(member);
  }

  /** After these, the hub has to carry out every deletion. */
  readonly ordinary: Actions = {
    "deploy": () => this.deploy(),
    "delete": () => this.#delete(this.pick(slots), this.pick(["Background", "Background", "Foreground"] as const)),
    "orphan": () => this.#delete(this.pick(slots), "Orphan"),
    "replace": async () => {
      const slot = this.pick(slots.slice(2));
      await this.#delete(slot, this.pick(["Background", "Orphan"] as const));
      await attempt(this.#hub.create(slot.info, slot.make()));
      return slot.name;
    },
    "edit the volumes of": async () => {
      const name = this.pick(["web", "api"]);
      const spec = { template: { spec: { volumes: this.pick([volumes, []]) } } };
      await attempt(this.#hub.patch(deployments, { namespace, name }, "merge", { spec }));
      return name;
    },
    "place": () => {
      const { names } = this.#world;
      return this.#writePolicy(
        this.pick(slots.filter((each) => each.hasPolicy)),
        this.pick([names, [this.pick(names)]]),
      );
    },
    "delete the policy": async () => {
      const slot = this.pick(slots.filter((each) => each.hasPolicy));
      await attempt(this.#hub.delete(policyKindOf(slot), slot.name, placeOf(slot.info, slot.name).namespace));
      return slot.name;
    },
    "override": async () => {
      const overriders = { labelsOverrider: [{ operator: "add", value: { n: String(this.#random.int(9)) } }] };
      const policy = { metadata: { namespace, name: "labels" }, spec: { overriders } };
      if (await attempt(this.#hub.create(federation.overridePolicies, policy)) !== undefined) return "";
      await attempt(this.#hub.delete(federation.overridePolicies, "labels", namespace));
      return "no more";
    },
    "rebalance": async () => {
      const workloads = [{ apiVersion: "apps/v1", kind: "Deployment", namespace, name: this.pick(["web", "api"]) }];
      const rebalancer = { metadata: { name: "again" }, spec: { workloads, ttlSecondsAfterFinished: 0 } };
      await attempt(this.#hub.create(federation.workloadRebalancers, rebalancer));
      return "";
    },
    "create in a member": () => this.#createInMember(this.pick(this.#world.names)),
  };

  /** These destroy what the hub has derived. Afterwards a deletion may be left undone, but has to be reported. */
  readonly destructive: Actions = {
    "delete all": async () => {
      const info = this.pick(derivedKinds);
      const namespaceOfKind = info === federation.works ? `karmada-es-${this.pick(this.#world.names)}` : namespace;
      const options = omitUndefined({ namespace: info.namespaced ? namespaceOfKind : undefined });
      await attempt(this.#hub.deleteCollection(info, options));
      return info.resource;
    },
    "force the deletion of": () =>
      this.#withDerived(async (info, { namespace, name }) => {
        await this.#hub.patch(info, omitUndefined({ namespace, name }), "merge", { metadata: { finalizers: null } });
        await this.#hub.delete(info, name, namespace, {
          propagationPolicy: this.pick(["Background", "Orphan", "Foreground"] as const),
        });
      }),
    "edit": () =>
      this.#withDerived(async (info, target) => {
        const spec = info === federation.works ? { suspendDispatching: true } : { clusters: null, requiredBy: null };
        const patch = this.pick([{ spec }, { metadata: { ownerReferences: null } }, {
          metadata: { annotations: null },
        }]);
        await this.#hub.patch(info, omitUndefined(target), "merge", patch);
      }),
    "delete the execution namespace of": async () => {
      const member = this.pick(this.#world.names);
      await attempt(this.#hub.delete(namespaces, `karmada-es-${member}`));
      return member;
    },
    "delete the CRD of": async () => {
      const { resource, group } = this.pick([...derivedKinds, federation.propagationPolicies]);
      await attempt(this.#hub.delete(customResourceDefinitions, `${resource}.${group}`));
      return resource;
    },
    "delete or register the Cluster": async () => {
      const member = this.pick(this.#world.names);
      const propagationPolicy = this.pick(["Background", "Orphan", "Foreground"] as const);
      if (await this.#hub.get(federation.clusters, member).catch(nullIfNotFound) === null) {
        await this.#world.federation.register(member);
      } else await attempt(this.#hub.delete(federation.clusters, member, undefined, { propagationPolicy }));
      return member;
    },
  };

  async #delete(slot: Slot, propagationPolicy: "Background" | "Foreground" | "Orphan"): Promise<string> {
    const isContent = (each: Slot) =>
      slot.info === namespaces
        ? each.info.namespaced
        : slot.info === customResourceDefinitions && each.info === widgets;
    const asked = propagationPolicy === "Orphan" ? [] : slots.filter((each) => each === slot || isContent(each));
    for (const { info, name } of asked.filter((each) => each.name !== "preserved")) {
      const found = await attempt(this.#hub.get(info, name, placeOf(info, name).namespace));
      if (found?.metadata?.uid !== undefined) this.#ledger.deleted.add(found.metadata.uid);
    }
    await attempt(
      this.#hub.delete(slot.info, slot.name, placeOf(slot.info, slot.name).namespace, { propagationPolicy }),
    );
    return slot.name;
  }

  async #writePolicy(slot: Slot, clusterNames: readonly string[]): Promise<string> {
    const info = policyKindOf(slot);
    const title = titleOfSlot(slot);
    const overwrites = slot.name === "notes" && this.#random.int(2) === 0;
    const spec = {
      resourceSelectors: [selecting(slot.info, slot.name)],
      placement: { clusterAffinity: { clusterNames } },
      propagateDeps: this.#random.int(8) > 0,
      conflictResolution: overwrites ? "Overwrite" : "Abort",
      preserveResourcesOnDeletion: slot.name === "preserved",
    };
    if (overwrites) this.#ledger.overwriting.add(title);
    const before = this.#ledger.placements.get(title);
    if (slot.name !== "preserved") this.#ledger.place(title, clusterNames);
    const metadata = placeOf(info, slot.name);
    const policy = { metadata, spec };
    const written = await attempt(this.#hub.patch(info, metadata, "merge", { spec })) ??
      await attempt(this.#hub.create(info, policy));
    if (written === undefined && before !== undefined) this.#ledger.place(title, before);
    return `${slot.name} on ${clusterNames}`;
  }

  /** The names `notes` and `settings` collide with templates. */
  async #createInMember(member: string): Promise<string> {
    const { client } = this.#world.member(member);
    const [info, name] = this.pick(
      [[configMaps, "notes"], [configMaps, "settings"], [configMaps, "own"], [widgets, "own"]] as const,
    );
    const owner = this.pick(["member", "another hub", "another program"]);
    const labels = {
      ...(owner === "another hub" && { "karmada.io/managed": "true", "sauropod.dev/hub": "other" }),
      ...(owner === "another program" && { "app.kubernetes.io/managed-by": "other" }),
    };
    const annotations = { owner, ...(owner === "another hub" && { "resourcetemplate.karmada.io/uid": "other" }) };
    await attempt(client.create(leases, { metadata: { namespace: "kube-system", name: "sauropod-hub-other" } }));
    await attempt(client.create(info, { metadata: { namespace, name, labels, annotations } }));
    return `${member}: ${info.kind} ${name} of ${owner}`;
  }

  async #withDerived(
    act: (info: ResourceInfo, target: { namespace: string | undefined; name: string }) => Promise<void>,
  ): Promise<string> {
    const info = this.pick(derivedKinds);
    const { items = [] } = await attempt(this.#hub.list(info)) ?? {};
    if (items.length === 0) return "nothing";
    const { namespace, name = "" } = this.pick(items).metadata ?? {};
    await attempt(act(info, { namespace, name }));
    return `${info.kind} ${namespace}/${name}`;
  }
}
