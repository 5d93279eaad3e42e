/** Accounts for the capacity of a device that claims share (KEP-5075), and its partitions' counters (KEP-4815). */
import type { DeviceCapacity } from "../../../api/gen/types.ts";
import { bigintValue, formatQuantity, parseQuantity, quantityFromInteger } from "../../../api/quantity.ts";
import type { AvailableDevice } from "./inventory.ts";

export type Amounts = Readonly<Record<string, string>>;

function nanos(text = "0"): bigint {
  return parseQuantity(text).nanos;
}

/** Looks up an attribute or capacity by name. Names without a domain default to the driver's domain. */
export function lookUpQualified<T>(
  { slice }: AvailableDevice,
  values: Readonly<Record<string, T>> = {},
  name: string,
): T | undefined {
  const qualifiedName = (each: string) => each.includes("/") ? each : `${slice.driver}/${each}`;
  return Object.entries(values).find(([key]) => qualifiedName(key) === qualifiedName(name))?.[1];
}

/** Returns the amount that a request takes of each capacity of the device, or null if the device cannot give that. */
export function consumption(offer: AvailableDevice, requests: Amounts = {}): Amounts | null {
  const { capacity = {} } = offer.device;
  if (Object.keys(requests).some((name) => lookUpQualified(offer, capacity, name) === undefined)) return null;
  const taken: [string, string][] = [];
  for (const [name, each] of Object.entries(capacity)) {
    const amount = roundedUp(lookUpQualified(offer, requests, name), each);
    if (amount === undefined || nanos(amount) > nanos(each.value)) return null;
    taken.push([name, amount]);
  }
  return Object.fromEntries(taken);
}

function roundedUp(
  asked: string | undefined,
  { value = "0", requestPolicy: policy = {} }: DeviceCapacity,
): string | undefined {
  if (asked === undefined) return policy.default ?? value;
  if (policy.validValues?.length) return policy.validValues.find((each) => nanos(each) >= nanos(asked));
  if (policy.validRange === undefined) return asked;
  const { min = "0", max = value, step = "0" } = policy.validRange;
  if (nanos(asked) <= nanos(min)) return min;
  const [least = 0n, size = 0n, wanted = 0n] = [min, step, asked].map((each) => bigintValue(parseQuantity(each)));
  const amount = size <= 0n ? asked : formatQuantity(
    quantityFromInteger(least + (wanted - least + size - 1n) / size * size, parseQuantity(step).format),
  );
  return nanos(amount) > nanos(max) ? undefined : amount;
}

export function hasCapacityFor({ device }: AvailableDevice, shares: readonly Amounts[]): boolean {
  return Object.entries(device.capacity ?? {}).every(([name, { value }]) =>
    shares.reduce((sum, share) => sum + (Object.hasOwn(share, name) ? nanos(share[name]) : 0n), 0n) <= nanos(value)
  );
}

/** Returns whether the pool's shared counters can cover this device in addition to those in use. */
export function countersSuffice(offer: AvailableDevice, isUsed: (other: AvailableDevice) => boolean): boolean {
  const { device: { consumesCounters = [] }, pool } = offer;
  if (consumesCounters.length === 0) return true;
  const counterConsumptions = pool.offers.filter((other) => other === offer || isUsed(other))
    .flatMap(({ device }) => device.consumesCounters ?? []);
  return consumesCounters.every(({ counterSet, counters = {} }) => {
    const set = pool.slices.flatMap(({ sharedCounters = [] }) => sharedCounters).find(({ name }) =>
      name === counterSet
    );
    const consumptionsOfSet = counterConsumptions.filter((draw) => draw.counterSet === counterSet);
    return Object.keys(counters).every((name) =>
      consumptionsOfSet.reduce((sum, draw) => sum + nanos(draw.counters?.[name]?.value), 0n) <=
        nanos(set?.counters?.[name]?.value)
    );
  });
}
