import type { Node } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import { tolerates } from "../../../api/pods.ts";
import * as limits from "../../limits.ts";
import { rejections } from "../reasons.ts";
import { type Amounts, consumption, countersSuffice, hasCapacityFor, lookUpQualified } from "./amounts.ts";
import { type AvailableDevice, isAvailableOnNode, type Pool } from "./inventory.ts";
import { appliesToSubrequest, type DeviceSources, type Subrequest } from "./requests.ts";

export interface DeviceChoice {
  readonly subrequest: Subrequest;
  readonly offer: AvailableDevice;
  readonly consumes: Amounts;
}

/** The API's limit on devices in one allocation. */
const devicesOfClaimMax = 32;

/**
 * Allocates devices for all of a pod's requests on a node by backtracking search. The search can be exponential, so it
 * has a step budget: one shared across all nodes, plus a small minimum for each node. @see KEP-4381
 */
export class DeviceSearch {
  readonly #deviceRequests: readonly (readonly Subrequest[])[];
  readonly #sources: DeviceSources;
  #stepsLeft = limits.deviceStepsPerPod;
  #chosen: DeviceChoice[] = [];
  #candidates = new Map<Subrequest, readonly DeviceChoice[]>();
  #failureReason: string | null = null;

  constructor(deviceRequests: readonly (readonly Subrequest[])[], sources: DeviceSources) {
    this.#deviceRequests = deviceRequests;
    this.#sources = sources;
  }

  /** Returns an allocation for the node, or a message that explains why there is none. */
  on(node: Readonly<Node>): readonly DeviceChoice[] | string {
    const pools = this.#sources.inventory.poolsNear(node);
    this.#stepsLeft = Math.max(this.#stepsLeft, limits.deviceStepsPerNode);
    this.#chosen = [];
    this.#failureReason = null;
    this.#candidates = new Map(
      this.#deviceRequests.flat().map((subrequest) => [subrequest, this.#candidatesOf(subrequest, pools, node)]),
    );
    if (this.#failureReason !== null) return this.#failureReason;
    if (this.#allocateRequest(0)) return this.#chosen;
    return this.#stepsLeft < 0 ? "timed out trying to allocate devices" : rejections.devices;
  }

  #candidatesOf(subrequest: Subrequest, pools: readonly Pool[], node: Readonly<Node>): DeviceChoice[] {
    const wantsAll = subrequest.allocationMode === "All";
    if (wantsAll && !pools.every(({ isWhole }) => isWhole)) return [];
    const found: DeviceChoice[] = [];
    for (const offer of pools.flatMap(({ isWhole, offers }) => isWhole ? offers : [])) {
      if (!isAvailableOnNode(offer.reach, node) || !this.#isSelected(subrequest, offer)) continue;
      const consumes = subrequest.capacity || offer.device.allowMultipleAllocations
        ? consumption(offer, subrequest.capacity?.requests)
        : {};
      if (consumes === null) continue;
      const choice = { subrequest, offer, consumes };
      if (isTolerated(choice) && this.#isFree(choice)) found.push(choice);
      else if (wantsAll) return [];
    }
    // Prefer devices without binding conditions, which are ready immediately.
    const hasBindingConditions = ({ offer }: DeviceChoice) => offer.device.bindingConditions?.length ? 1 : 0;
    return found.sort((a, b) => hasBindingConditions(a) - hasBindingConditions(b));
  }

  #isSelected({ deviceClass, selectors = [], claim, name }: Subrequest, offer: AvailableDevice): boolean {
    return [...deviceClass.spec?.selectors ?? [], ...selectors].every(({ cel }) => {
      const result = cel === undefined || this.#sources.selects?.(cel.expression, offer);
      if (typeof result === "string") {
        this.#failureReason ??= `claim ${claim.metadata?.name}, request ${name}: ${result}`;
      }
      return result === true;
    });
  }

  #allocateRequest(requestIndex: number): boolean {
    return this.#deviceRequests[requestIndex]?.some((subrequest) => {
      const candidates = this.#candidates.get(subrequest) ?? [];
      const count = subrequest.allocationMode === "All" ? candidates.length : subrequest.count ?? 1;
      const before = this.#chosen.filter((other) => other.subrequest.claim === subrequest.claim).length;
      return count > 0 && before + count <= devicesOfClaimMax && this.#take(candidates, count, requestIndex);
    }) ?? true;
  }

  #take(candidates: readonly DeviceChoice[], count: number, requestIndex: number): boolean {
    if (count === 0) return this.#allocateRequest(requestIndex + 1);
    for (const [at, choice] of candidates.entries()) {
      if (candidates.length - at < count || --this.#stepsLeft < 0) return false;
      if (!this.#isFree(choice) || !this.#satisfiesConstraints(choice)) continue;
      this.#chosen.push(choice);
      if (this.#take(candidates.slice(at + 1), count - 1, requestIndex)) return true;
      this.#chosen.pop();
    }
    return false;
  }

  #isFree({ subrequest, offer, consumes }: DeviceChoice): boolean {
    if (subrequest.adminAccess) {
      return !this.#chosen.some((other) => other.offer === offer && other.subrequest.claim === subrequest.claim);
    }
    const shares = this.#sharesOf(offer);
    const hasCapacity = offer.device.allowMultipleAllocations
      ? hasCapacityFor(offer, [...shares, consumes])
      : shares.length === 0;
    return hasCapacity && countersSuffice(offer, (other) => this.#sharesOf(other).length > 0);
  }

  #sharesOf(offer: AvailableDevice): Amounts[] {
    return [
      ...this.#sources.inventory.usesOf(offer).map(({ consumedCapacity = {} }) => consumedCapacity),
      ...this.#chosen.filter((other) => other.offer === offer && !other.subrequest.adminAccess).map(({ consumes }) =>
        consumes
      ),
    ];
  }

  #satisfiesConstraints(choice: DeviceChoice): boolean {
    const { claim } = choice.subrequest;
    return (claim.spec?.devices?.constraints ?? []).every((constraint) => {
      if (!appliesToSubrequest(constraint, choice.subrequest)) return true;
      const { matchAttribute, distinctAttribute = "" } = constraint;
      const valueOf = ({ offer }: DeviceChoice) =>
        lookUpQualified(offer, offer.device.attributes, matchAttribute ?? distinctAttribute);
      const value = valueOf(choice);
      return value !== undefined &&
        this.#chosen.filter(({ subrequest }) =>
          subrequest.claim === claim && appliesToSubrequest(constraint, subrequest)
        )
          .every((other) => equalJson(valueOf(other), value) === (matchAttribute !== undefined));
    });
  }
}

function isTolerated({ subrequest: { tolerations = [] }, offer: { device: { taints = [] } } }: DeviceChoice): boolean {
  return taints.filter(({ effect }) => effect === "NoSchedule" || effect === "NoExecute")
    .every((taint) => tolerations.some((toleration) => tolerates(toleration, taint)));
}
