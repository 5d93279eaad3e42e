import type { Node } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import { tolerates } from "../../../api/pods.ts";
import * as limits from "../../limits.ts";
import { type Amounts, consumption, countersSuffice, holdsAll, named } from "./amounts.ts";
import { type Offer, type Pool, reaches } from "./inventory.ts";
import { concerns, type DeviceSources, type Way } from "./wishes.ts";

/** A device for a request. */
export interface Choice {
  readonly way: Way;
  readonly offer: Offer;
  readonly consumes: Amounts;
}

/** What the API takes in one allocation. */
const devicesOfClaimMax = 32;

/**
 * Finds devices for all requests of one pod together, node by node: depth first, taking back what leads nowhere. The
 * problem is hard, so steps are counted: a few for each node, and a reserve for all of them. @see KEP-4381
 */
export class DeviceSearch {
  readonly #wishes: readonly (readonly Way[])[];
  readonly #sources: DeviceSources;
  #steps = limits.deviceStepsPerPod;
  #chosen: Choice[] = [];
  #candidates = new Map<Way, readonly Choice[]>();
  #obstacle: string | null = null;

  constructor(wishes: readonly (readonly Way[])[], sources: DeviceSources) {
    this.#wishes = wishes;
    this.#sources = sources;
  }

  /** @returns or why there are none */
  on(node: Readonly<Node>): readonly Choice[] | string {
    const pools = this.#sources.inventory.poolsNear(node);
    this.#steps = Math.max(this.#steps, limits.deviceStepsPerNode);
    this.#chosen = [];
    this.#obstacle = null;
    this.#candidates = new Map(this.#wishes.flat().map((way) => [way, this.#candidatesOf(way, pools, node)]));
    if (this.#obstacle !== null) return this.#obstacle;
    if (this.#serve(0)) return this.#chosen;
    return this.#steps < 0 ? "timed out trying to allocate devices" : "cannot allocate all claims";
  }

  #candidatesOf(way: Way, pools: readonly Pool[], node: Readonly<Node>): Choice[] {
    const wantsAll = way.allocationMode === "All";
    if (wantsAll && !pools.every(({ isWhole }) => isWhole)) return [];
    const found: Choice[] = [];
    for (const offer of pools.flatMap(({ isWhole, offers }) => isWhole ? offers : [])) {
      if (!reaches(offer.reach, node) || !this.#isSelected(way, offer)) continue;
      const consumes = way.capacity || offer.device.allowMultipleAllocations
        ? consumption(offer, way.capacity?.requests)
        : {};
      if (consumes === null) continue;
      const choice = { way, offer, consumes };
      if (isTolerated(choice) && this.#isFree(choice)) found.push(choice);
      else if (wantsAll) return [];
    }
    // Devices that are ready at once come first.
    const waits = ({ offer }: Choice) => offer.device.bindingConditions?.length ? 1 : 0;
    return found.sort((a, b) => waits(a) - waits(b));
  }

  #isSelected({ deviceClass, selectors = [], claim, name }: Way, offer: Offer): boolean {
    return [...deviceClass.spec?.selectors ?? [], ...selectors].every(({ cel }) => {
      const answer = cel === undefined || this.#sources.selects?.(cel.expression, offer);
      if (typeof answer === "string") this.#obstacle ??= `claim ${claim.metadata?.name}, request ${name}: ${answer}`;
      return answer === true;
    });
  }

  /** Whether this request and all after it get their devices. */
  #serve(wish: number): boolean {
    return this.#wishes[wish]?.some((way) => {
      const candidates = this.#candidates.get(way) ?? [];
      const count = way.allocationMode === "All" ? candidates.length : way.count ?? 1;
      const before = this.#chosen.filter((other) => other.way.claim === way.claim).length;
      return count > 0 && before + count <= devicesOfClaimMax && this.#take(candidates, count, wish);
    }) ?? true;
  }

  #take(candidates: readonly Choice[], count: number, wish: number): boolean {
    if (count === 0) return this.#serve(wish + 1);
    for (const [at, choice] of candidates.entries()) {
      if (candidates.length - at < count || --this.#steps < 0) return false;
      if (!this.#isFree(choice) || !this.#keepsConstraints(choice)) continue;
      this.#chosen.push(choice);
      if (this.#take(candidates.slice(at + 1), count - 1, wish)) return true;
      this.#chosen.pop();
    }
    return false;
  }

  #isFree({ way, offer, consumes }: Choice): boolean {
    if (way.adminAccess) return !this.#chosen.some((other) => other.offer === offer && other.way.claim === way.claim);
    const shares = this.#sharesOf(offer);
    const hasRoom = offer.device.allowMultipleAllocations
      ? holdsAll(offer, [...shares, consumes])
      : shares.length === 0;
    return hasRoom && countersSuffice(offer, (other) => this.#sharesOf(other).length > 0);
  }

  #sharesOf(offer: Offer): Amounts[] {
    return [
      ...this.#sources.inventory.usesOf(offer).map(({ consumedCapacity = {} }) => consumedCapacity),
      ...this.#chosen.filter((other) => other.offer === offer && !other.way.adminAccess).map(({ consumes }) =>
        consumes
      ),
    ];
  }

  #keepsConstraints(choice: Choice): boolean {
    const { claim } = choice.way;
    return (claim.spec?.devices?.constraints ?? []).every((constraint) => {
      if (!concerns(constraint, choice.way)) return true;
      const { matchAttribute, distinctAttribute = "" } = constraint;
      const valueOf = ({ offer }: Choice) => named(offer, offer.device.attributes, matchAttribute ?? distinctAttribute);
      const value = valueOf(choice);
      return value !== undefined && this.#chosen.filter(({ way }) => way.claim === claim && concerns(constraint, way))
        .every((other) => equalJson(valueOf(other), value) === (matchAttribute !== undefined));
    });
  }
}

function isTolerated({ way: { tolerations = [] }, offer: { device: { taints = [] } } }: Choice): boolean {
  return taints.filter(({ effect }) => effect === "NoSchedule" || effect === "NoExecute")
    .every((taint) => tolerations.some((toleration) => tolerates(toleration, taint)));
}
