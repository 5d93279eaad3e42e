/** Finds the nodes on which a volume's CSI driver is not registered. */
import type { CSINode, Node, PersistentVolume, StorageClass } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { bestVolume, isAccessibleFromNode, storageClassNameOf } from "../../api/volume_binding.ts";
import { keyOf } from "../../client/cache.ts";
import type { Simulation } from "../model/placement/simulation.ts";
import { byKey, isStandIn, originalClassName } from "../model/volumes.ts";
import { driverOf, migratedDriverOf } from "../objects/csi_drivers.ts";
import { ofKind } from "../objects/objects.ts";
import type { ClaimStorage } from "./claim_storage.ts";

type Nodes = readonly Readonly<Node>[];
type VolumesByNode = ReadonlyMap<Readonly<Node>, readonly PersistentVolume[]>;

/** Many claims share a driver or a class, so the nodes are searched once for each of those. */
export class NodeDrivers {
  /** A node without a CSINode has no drivers here. */
  readonly #drivers: ReadonlyMap<Readonly<Node>, readonly string[]>;
  /** The CSI drivers that the input shows, also on the nodes that a question removes. */
  readonly #known: ReadonlySet<string>;
  readonly #volumesByClass: ReadonlyMap<string | undefined, readonly PersistentVolume[]>;
  readonly #byDriver = new Map<string, Nodes>();
  readonly #doubtedByClass = new Map<string, VolumesByNode>();

  constructor(objects: readonly KubeObject[], simulation: Simulation) {
    const driversOf = (csiNode?: Readonly<CSINode>) => csiNode?.spec?.drivers?.map(({ name }) => name) ?? [];
    this.#drivers = new Map(
      simulation.nodes.values().map((node) => [node, driversOf(simulation.csiNodeOf(keyOf(node)))]),
    );
    const volumes = [...byKey(ofKind<PersistentVolume>(objects, "PersistentVolume")).values()].filter((each) =>
      !isStandIn(each)
    );
    this.#volumesByClass = Map.groupBy(volumes, storageClassNameOf);
    this.#known = new Set([
      ...ofKind<CSINode>(objects, "CSINode").flatMap(driversOf),
      ...ofKind(objects, "CSIDriver").map(keyOf),
      ...volumes.flatMap(({ spec }) => driverOf(spec) ?? []),
    ]);
  }

  nodesWithout(driver: string | undefined): Nodes {
    if (driver === undefined) return [];
    return this.#byDriver.getOrInsertComputed(
      driver,
      () => [...this.#drivers].filter(([_node, drivers]) => !drivers.includes(driver)).map(([node]) => node),
    );
  }

  /** Returns whether such a node lacks the driver of a claim's volume, or of a new or available one that it may get. */
  isMissingOn(
    { claim, volume, hasStandIn, storageClass }: ClaimStorage,
    counts: (node: Readonly<Node>) => boolean,
  ): boolean {
    if (volume !== undefined) return this.nodesWithout(driverOf(volume.spec)).some(counts);
    if (storageClass === undefined) return false;
    if (this.nodesWithout(this.#driverOfClass(storageClass)).some(counts)) return true;
    return !hasStandIn && this.#doubtedVolumesOf(originalClassName(storageClass)).entries()
      .some(([node, volumes]) => counts(node) && bestVolume(claim, volumes, null) !== undefined);
  }

  /** A provisioner need not be a CSI driver. Its name decides only if its class has no volume that shows what it is. */
  #driverOfClass(storageClass: Readonly<StorageClass>): string | undefined {
    const { provisioner } = storageClass;
    const isNamedCsi = /\bcsi\b/.test(provisioner) && !this.#volumesByClass.has(originalClassName(storageClass));
    return this.#known.has(provisioner) || isNamedCsi ? provisioner : migratedDriverOf(provisioner);
  }

  /** Returns for each node the unbound volumes of a class that it reaches, and whose driver it lacks. */
  #doubtedVolumesOf(className: string): VolumesByNode {
    return this.#doubtedByClass.getOrInsertComputed(className, () => {
      const byNode = new Map<Readonly<Node>, PersistentVolume[]>();
      for (const each of this.#volumesByClass.get(className) ?? []) {
        if (each.status?.phase === "Bound") continue;
        // A volume of the manifests has no status yet.
        const volume = { ...each, status: { phase: "Available", ...each.status } };
        for (const node of this.nodesWithout(driverOf(volume.spec))) {
          if (isAccessibleFromNode(volume, node)) byNode.getOrInsert(node, []).push(volume);
        }
      }
      return byNode;
    });
  }
}
