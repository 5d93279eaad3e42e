import type { DeviceClass, ExactDeviceRequest, Pod } from "../../../api/gen/types.ts";
import { controllerOf } from "../../../api/pods.ts";
import type { AvailableDevice, Claim, Inventory } from "./inventory.ts";

/** Evaluates a CEL selector for a device. Returns an error message if evaluation fails. */
export type SelectorEvaluator = (expression: string, offer: AvailableDevice) => boolean | string;

export interface DeviceSources {
  readonly claims: { get(key: string): Claim | undefined };
  readonly classes: { get(name: string): Readonly<DeviceClass> | undefined };
  readonly inventory: Inventory;
  /** Null until CEL is loaded, which happens only if the cluster has claims. */
  readonly selects: SelectorEvaluator | null;
}

/** A request's `exactly`, or one entry of its `firstAvailable`. */
export interface Subrequest extends Readonly<ExactDeviceRequest> {
  readonly claim: Claim;
  readonly request: string;
  /** `request`, or `request/subrequest`. */
  readonly name: string;
  /** The subrequest's index in `firstAvailable`; null if it is the only one. */
  readonly rank: number | null;
  readonly deviceClass: Readonly<DeviceClass>;
}

/** The claims that a pod needs, or why it has to wait for them. */
export function claimsOf({ metadata, spec, status }: Readonly<Pod>, { claims }: DeviceSources): Claim[] | string {
  const pod = `${metadata?.namespace}/${metadata?.name}`;
  const found = new Set<Claim>();
  for (const entry of spec?.resourceClaims ?? []) {
    const naming = entry.resourceClaimName
      ? entry
      : status?.resourceClaimStatuses?.find(({ name }) => name === entry.name);
    if (naming === undefined) return `pod "${pod}": ResourceClaim not created yet`;
    if (naming.resourceClaimName === undefined) continue; // The claim's controller has found that no claim is needed.
    const key = `${metadata?.namespace}/${naming.resourceClaimName}`;
    const claim = claims.get(key);
    if (claim === undefined) return `could not find ResourceClaim "${key}"`;
    if (claim.metadata?.deletionTimestamp !== undefined) {
      return `resourceclaim "${naming.resourceClaimName}" is being deleted`;
    }
    if (naming !== entry && controllerOf(claim.metadata)?.uid !== metadata?.uid) {
      return `ResourceClaim ${key} was not created for pod ${pod} (pod is not owner)`;
    }
    found.add(claim);
  }
  return [...found];
}

/** Returns the subrequests of each of the claims' requests in order of preference, or an error message. */
export function deviceRequestsOf(claims: readonly Claim[], { classes }: DeviceSources): Subrequest[][] | string {
  const deviceRequests: Subrequest[][] = [];
  for (const claim of claims) {
    for (const { name: request, exactly, firstAvailable = [] } of claim.spec?.devices?.requests ?? []) {
      const asked = exactly === undefined
        ? firstAvailable.map((each, rank) => ({ ...each, name: `${request}/${each.name}`, rank }))
        : [{ ...exactly, name: request, rank: null }];
      const subrequests: Subrequest[] = [];
      for (const each of asked) {
        const deviceClass = classes.get(each.deviceClassName);
        if (deviceClass === undefined) {
          return `request ${each.name}: device class ${each.deviceClassName} does not exist`;
        }
        subrequests.push({ ...each, claim, request, deviceClass });
      }
      deviceRequests.push(subrequests);
    }
  }
  return deviceRequests;
}

/** Whether a constraint or a configuration that names these requests applies to the subrequest. */
export function appliesToSubrequest(
  { requests = [] }: { readonly requests?: readonly string[] },
  subrequest: Subrequest,
): boolean {
  return requests.length === 0 || requests.includes(subrequest.request) || requests.includes(subrequest.name);
}
