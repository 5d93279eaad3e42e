/** Finds what the input shows of each claim's storage, for the checks of what the scheduler ignores. */
import type { PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { claimKeysOf, storageClassNameOf } from "../../api/volume_binding.ts";
import { keyOf } from "../../client/cache.ts";
import type { ClusterPod } from "../model/contents.ts";
import { ephemeralClaimsOf } from "../model/new_pods.ts";
import { byKey, classDefaulterOf, isStandIn } from "../model/volumes.ts";
import { ofKind } from "../objects/objects.ts";

export interface ClaimStorage {
  readonly claim: PersistentVolumeClaim;
  /** A volume that is new, or that the dump lacks, is undefined. It may span zones, so any node may reach it. */
  readonly volume: PersistentVolume | undefined;
  /** Whether the claim is bound to a volume that the dump lacks. */
  readonly hasStandIn: boolean;
  readonly storageClass: StorageClass | undefined;
}

export interface MountingPod extends Pick<ClusterPod, "pod" | "owner"> {
  readonly claims: readonly ClaimStorage[];
}

export class Claims {
  readonly #byKey: ReadonlyMap<string, ClaimStorage>;
  readonly #classes: ReadonlyMap<string, StorageClass>;
  readonly #withClass: (claim: PersistentVolumeClaim) => PersistentVolumeClaim;

  constructor(objects: readonly KubeObject[]) {
    this.#classes = byKey(ofKind<StorageClass>(objects, "StorageClass"));
    this.#withClass = classDefaulterOf(objects);
    const volumes = byKey(ofKind<PersistentVolume>(objects, "PersistentVolume"));
    this.#byKey = new Map(
      ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim")
        .map((claim) => [keyOf(claim), this.#storageOf(claim, volumes.get(claim.spec?.volumeName ?? ""))]),
    );
  }

  all(): ClaimStorage[] {
    return [...this.#byKey.values()];
  }

  of(pod: Readonly<Pod>): ClaimStorage[] {
    return claimKeysOf(pod).flatMap((key) => this.#byKey.get(key) ?? []);
  }

  /** The pod that replaces another one keeps that pod's claims, except the ephemeral ones. */
  ofReplacement(pod: Readonly<Pod>): { readonly kept: ClaimStorage[]; readonly created: ClaimStorage[] } {
    const ephemeral = ephemeralClaimsOf(pod);
    const renewed = new Set(ephemeral.map(keyOf));
    return {
      kept: this.of(pod).filter(({ claim }) => !renewed.has(keyOf(claim))),
      created: ephemeral.map((each) => this.#storageOf(this.#withClass(each))),
    };
  }

  #storageOf(claim: PersistentVolumeClaim, found?: PersistentVolume): ClaimStorage {
    const hasStandIn = found !== undefined && isStandIn(found);
    const storageClass = this.#classes.get(storageClassNameOf(claim) ?? "");
    return { claim, volume: hasStandIn ? undefined : found, hasStandIn, storageClass };
  }
}
