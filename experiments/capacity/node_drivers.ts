/** Finds the nodes on which a volume's CSI driver is not registered. */
import type { CSINode, Node, PersistentVolume, StorageClass } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { bestVolume, isAccessibleFromNode, storageClassNameOf } from "../../api/volume_binding.ts";
import { keyOf } from "../../client/cache.ts";
import type { Simulation } from "../model/placement/simulation.ts";
import { byKey, isStandIn, originalClassName, standInClass } from "../model/volumes.ts";
import { driverOf, migratedDriverOf } from "../objects/csi_drivers.ts";
import { ofKind } from "../objects/objects.ts";
import type { ClaimStorage } from "./claim_storage.ts";

type Nodes = readonly Readonly<Node>[];

/** Many claims share a driver or a class, so the nodes are searched once for each of those. */
export class NodeDrivers {
  /** A node without a CSINode has no drivers here. */
  readonly #drivers: ReadonlyMap<Readonly<Node>, readonly string[]>;
  /** The CSI drivers that the input shows, also on the nodes that a question removes. */
  readonly #known: ReadonlySet<string>;
  readonly #volumesByClass: ReadonlyMap<string | undefined, readonly PersistentVolume[]>;
  readonly #byDriver = new Map<string, Nodes>();
  readonly #doubtedByClass = new Map<string, readonly { volume: PersistentVolume; nodes: Nodes }[]>();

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

  /** Yields them for each volume that a claim has or may get: a new one, or an available one that satisfies it. */
  *nodesWithoutDriverOf({ claim, volume, hasStandIn, storageClass }: ClaimStorage): Generator<Nodes> {
    if (volume !== undefined) yield this.nodesWithout(driverOf(volume.spec));
    if (volume !== undefined || storageClass === undefined) return;
    yield this.nodesWithout(this.#driverOfClass(storageClass));
    if (hasStandIn) return;
    for (const each of this.#doubtedVolumesOf(originalClassName(storageClass))) {
      if (bestVolume(claim, [each.volume], null) !== undefined) yield each.nodes;
    }
  }

  /** Returns whether neither a volume nor a class shows which driver a claim needs. */
  isUnknown({ volume, hasStandIn, storageClass }: ClaimStorage): boolean {
    if (volume !== undefined) return false;
    if (!hasStandIn) return storageClass?.provisioner === standInClass.provisioner;
    return storageClass === undefined || this.#driverOfClass(storageClass) === undefined;
  }

  /** A provisioner need not be a CSI driver. Its name decides only if its class has no volume that shows what it is. */
  #driverOfClass(storageClass: Readonly<StorageClass>): string | undefined {
    const { provisioner } = storageClass;
    const isNamedCsi = /\bcsi\b/.test(provisioner) && !this.#volumesByClass.has(originalClassName(storageClass));
    return this.#known.has(provisioner) || isNamedCsi ? provisioner : migratedDriverOf(provisioner);
  }

  /** Returns the unbound volumes of a class that a node without their driver reaches, each with those nodes. */
  #doubtedVolumesOf(className: string): readonly { volume: PersistentVolume; nodes: Nodes }[] {
    return this.#doubtedByClass.getOrInsertComputed(
      className,
      () =>
        (this.#volumesByClass.get(className) ?? []).filter(({ status }) => status?.phase !== "Bound").flatMap(
          (volume) => {
            const nodes = this.nodesWithout(driverOf(volume.spec)).filter((node) => isAccessibleFromNode(volume, node));
            // A volume of the manifests has no status yet.
            return nodes.length === 0
              ? []
              : { volume: { ...volume, status: { phase: "Available", ...volume.status } }, nodes };
          },
        ),
    );
  }
}
