/** Stands in for the storage drivers: it makes the volumes of the pods that the scheduler places. */
import type {
  CSIStorageCapacity,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  StorageClass,
} from "../../../api/gen/types.ts";
import { type Labels, matchesLabelSelector } from "../../../api/labels.ts";
import { parseQuantity } from "../../../api/quantity.ts";
import { localProvisioner, requestedSize, storageClassNameOf, zonalParameter } from "../../../api/volume_binding.ts";
import { keyOf } from "../../../client/cache.ts";
import { labelOf, type PodInfo } from "../../../scheduler/core/node_info.ts";
import { matchVolumes } from "../../../scheduler/core/volumes.ts";
import { hostProvisioners, sharedProvisioners } from "../../objects/attachment.ts";
import { migratedDriverOf } from "../../objects/csi_drivers.ts";
import { objectText } from "../../objects/objects.ts";
import { hostLabel, zoneLabel } from "../../objects/shapes.ts";
import { type Mention, type Remark, remarkOn } from "../remark.ts";
import { bound, isShared, newVolume, originalClassName, standInClass } from "../volumes.ts";
import type { StaticListers } from "./static_listers.ts";

type Claim = Readonly<PersistentVolumeClaim>;

/** The drivers of clouds' disks, whose file systems only one node mounts. */
const diskProvisioners = /^(ebs|disk|pd|cinder)\.csi\./;

type Doubt = "driver-full" | "capacity-unreported" | "claim-has-selector" | "disk-not-shareable" | "zone-assumed";

export class Provisioner {
  readonly #store: StaticListers;
  /** The drivers that report their capacity, although the input has no report. */
  readonly #unreported = new Set<string>();
  readonly #topologyKeysByDriver = new Map<string, readonly string[]>();
  /** The input's volumes, which show what the driver of their class makes. */
  readonly #volumesByClass: ReadonlyMap<string | undefined, readonly PersistentVolume[]>;
  readonly #doubts: { readonly name: Doubt; readonly claim: Mention; readonly keys: readonly string[] }[] = [];

  /** Adapts the store's classes and drivers to what the input shows. */
  constructor(store: StaticListers, listedKinds: ReadonlySet<string>) {
    this.#store = store;
    const { classes, drivers, capacities, csiNodes, volumes } = store.listers.storage;
    this.#volumesByClass = Map.groupBy(volumes.list(), storageClassNameOf);
    for (const { name, topologyKeys = [] } of csiNodes.list().flatMap(({ spec }) => spec?.drivers ?? [])) {
      this.#topologyKeysByDriver.set(name, topologyKeys);
    }
    for (const each of classes.list()) {
      const provisioner = migratedDriverOf(each.provisioner) ?? each.provisioner;
      const migrated = { ...each, provisioner };
      store.set(migrated);
      const reports = capacities.byIndex("class", originalClassName(each));
      for (const report of keyOf(each) === originalClassName(each) ? [] : reports) {
        const metadata = { ...report.metadata, name: `${report.metadata?.name}.${keyOf(each)}` };
        this.#setCapacity({ ...report, metadata, storageClassName: keyOf(each) });
      }
      const reportsCapacity = drivers.get(provisioner)?.spec?.storageCapacity;
      if (reportsCapacity && !listedKinds.has("CSIStorageCapacity")) this.#unreported.add(provisioner);
      if (reports.length > 0 && !listedKinds.has("CSIDriver")) this.#setDriver(provisioner, true);
    }
    for (const name of this.#unreported) this.#setDriver(name, false);
  }

  /** Says what keeps the new volumes from being certain. */
  remarksOn(nodes: readonly Readonly<Node>[]): Remark[] {
    // A driver has no choice of zone if all nodes are in the same one.
    const haveChoice = (keys: readonly string[]) =>
      new Set(nodes.map((node) => `${keys.map((key) => labelOf(node, key))}`)).size > 1;
    const choices = new Map<string, boolean>();
    const doubts = this.#doubts.filter(({ name, keys }) =>
      name !== "zone-assumed" || choices.getOrInsertComputed(keys.join(), () => haveChoice(keys))
    );
    return [...Map.groupBy(doubts, ({ name }) => name)].flatMap(([name, own]) =>
      remarkOn(name, own.map(({ claim }) => claim))
    );
  }

  /** Returns a function that forgets the doubts about the volumes that are made from now on. */
  save(): () => void {
    const { length } = this.#doubts;
    return () => this.#doubts.splice(length);
  }

  /** Binds the claims that waited for a pod which the scheduler has just placed. */
  bindClaims({ volumes }: PodInfo, node: Readonly<Node>): void {
    if (volumes === null) return;
    for (const [{ claim, storageClass }, free] of matchVolumes(volumes, node)) {
      bound(claim, free ?? this.#provision(claim, storageClass, node)).forEach(this.#store.set);
    }
  }

  #provision(claim: Claim, storageClass: Readonly<StorageClass>, node: Readonly<Node>) {
    const { provisioner } = storageClass;
    const siblings = this.#volumesByClass.get(originalClassName(storageClass)) ?? [];
    const keys = this.#topologyKeysOf(claim, storageClass, siblings[0]);
    const needsSharing = isShared(claim) && claim.spec?.volumeMode !== "Block" && provisioner !== localProvisioner &&
      provisioner !== standInClass.provisioner && !sharedProvisioners.test(provisioner) && !siblings.some(isShared);
    const isForOneNode = hostProvisioners.test(provisioner) || diskProvisioners.test(provisioner);
    const found: Record<Doubt, boolean> = {
      "driver-full": !this.#takeRoom(claim, storageClass, node),
      "capacity-unreported": this.#unreported.has(provisioner),
      "claim-has-selector": claim.spec?.selector !== undefined && provisioner !== standInClass.provisioner,
      "disk-not-shareable": needsSharing && isForOneNode,
      "zone-assumed": keyOf(storageClass) !== originalClassName(storageClass) && keys.length > 0,
    };
    // The cast is safe, because the record has exactly those keys.
    for (const name of Object.keys(found) as Doubt[]) {
      if (found[name]) {
        this.#doubts.push({
          name,
          keys,
          claim: { object: objectText("persistentvolumeclaim", claim.metadata), item: keyOf(claim) },
        });
      }
    }
    return newVolume(claim, labelsNamed(node, keys), provisioner);
  }

  /** Returns the labels in which a node must equal the first one to use a new volume. */
  #topologyKeysOf(claim: Claim, { provisioner, parameters }: Readonly<StorageClass>, sibling?: PersistentVolume) {
    if (provisioner === localProvisioner) return parameters?.[zonalParameter] === "true" ? [zoneLabel] : [];
    const reported = this.#topologyKeysByDriver.get(provisioner);
    if (reported !== undefined) return reported;
    if (sibling !== undefined) {
      return sibling.spec?.nodeAffinity?.required?.nodeSelectorTerms[0]?.matchExpressions?.map(({ key }) => key) ?? [];
    }
    if (hostProvisioners.test(provisioner)) return [hostLabel];
    return isShared(claim) || sharedProvisioners.test(provisioner) ? [] : [zoneLabel];
  }

  /** Lowers the capacity that the driver reports for the node. Returns false if that had too little. */
  #takeRoom(claim: Claim, storageClass: Readonly<StorageClass>, node: Readonly<Node>): boolean {
    const { capacities, drivers } = this.#store.listers.storage;
    if (!drivers.get(storageClass.provisioner)?.spec?.storageCapacity) return true;
    const size = requestedSize(claim);
    const nanosOf = (text = "0") => parseQuantity(text).nanos;
    const report = capacities.byIndex("class", keyOf(storageClass)).find(({ nodeTopology, ...amounts }) =>
      nodeTopology !== undefined && matchesLabelSelector(nodeTopology, node.metadata?.labels) &&
      nanosOf(amounts.capacity ?? amounts.maximumVolumeSize) >= size
    );
    if (report?.capacity === undefined) return report !== undefined;
    const left = nanosOf(report.capacity) - size;
    const capacity = `${left / 1_000_000_000n}`;
    const isLimited = report.maximumVolumeSize !== undefined && nanosOf(report.maximumVolumeSize) > left;
    this.#setCapacity({ ...report, capacity, ...isLimited && { maximumVolumeSize: capacity } });
    return true;
  }

  #setCapacity(capacity: CSIStorageCapacity): void {
    this.#store.set(capacity);
  }

  #setDriver(name: string, storageCapacity: boolean): void {
    const driver = { kind: "CSIDriver", metadata: { name }, spec: { storageCapacity } };
    this.#store.set(driver);
  }
}

function labelsNamed(node: Readonly<Node>, keys: readonly string[]): Labels {
  return Object.fromEntries(Object.entries(node.metadata?.labels ?? {}).filter(([key]) => keys.includes(key)));
}
