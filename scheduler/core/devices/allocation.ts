import type { AllocationResult, DeviceRequestAllocationResult, NodeSelectorTerm } from "../../../api/gen/types.ts";
import type { Claim } from "./inventory.ts";
import type { DeviceChoice } from "./search.ts";
import { appliesToSubrequest } from "./requests.ts";

/** Builds a claim's `status.allocation`. @param all the device choices for all of the pod's claims */
export function allocationOf(claim: Claim, all: readonly DeviceChoice[], nodeName: string): AllocationResult {
  const choices = all.filter(({ subrequest }) => subrequest.claim === claim);
  const subrequests = [...new Set(choices.map(({ subrequest }) => subrequest))];
  const config = [
    ...subrequests.flatMap(({ deviceClass, name }) =>
      (deviceClass.spec?.config ?? []).map((each) => ({ ...each, source: "FromClass", requests: [name] }))
    ),
    ...(claim.spec?.devices?.config ?? []).filter((each) =>
      subrequests.some((subrequest) => appliesToSubrequest(each, subrequest))
    )
      .map((each) => ({ ...each, source: "FromClaim" })),
  ];
  const term = termOf(choices, nodeName);
  return {
    devices: { results: choices.map(resultOf), ...config.length > 0 && { config } },
    ...term && { nodeSelector: { nodeSelectorTerms: [term] } },
  };
}

function resultOf(
  { subrequest, offer: { device, slice }, consumes }: DeviceChoice,
  index: number,
): DeviceRequestAllocationResult {
  const { adminAccess, tolerations, claim } = subrequest;
  const { bindingConditions, bindingFailureConditions } = device;
  // Derive the share ID from the claim's UID, so that it is unique and the same on a retry.
  const shareID = `${claim.metadata?.uid?.slice(0, -2)}${index.toString(16).padStart(2, "0")}`;
  return {
    request: subrequest.name,
    driver: slice.driver,
    pool: slice.pool.name,
    device: device.name,
    ...adminAccess && { adminAccess },
    ...tolerations && { tolerations },
    ...bindingConditions && { bindingConditions },
    ...bindingFailureConditions && { bindingFailureConditions },
    ...device.allowMultipleAllocations && { shareID, consumedCapacity: consumes },
  };
}

/** Returns the term for nodes that can use all the devices, or null for any node. Each device has at most one term. */
function termOf(choices: readonly DeviceChoice[], nodeName: string): NodeSelectorTerm | null {
  if (choices.some(({ offer }) => offer.reach.nodeName || offer.device.bindsToNode)) {
    return { matchFields: [{ key: "metadata.name", operator: "In", values: [nodeName] }] };
  }
  const terms = choices.flatMap(({ offer }) => offer.reach.nodeSelector?.nodeSelectorTerms ?? []);
  const joined: NodeSelectorTerm = {};
  for (const part of ["matchExpressions", "matchFields"] as const) {
    const distinct = new Map(terms.flatMap((term) => term[part] ?? []).map((each) => [JSON.stringify(each), each]));
    if (distinct.size > 0) joined[part] = [...distinct.values()];
  }
  return terms.length === 0 ? null : joined;
}
