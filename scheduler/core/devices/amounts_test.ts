import assert from "node:assert/strict";
import type { CapacityRequestPolicy, Device } from "../../../api/gen/types.ts";
import { consumption, countersSuffice, hasCapacityFor } from "./amounts.ts";
import type { AvailableDevice } from "./inventory.ts";

const counters = (memory: number, cores: number) => ({ memory: { value: `${memory}` }, cores: { value: `${cores}` } });

/** Returns the first device of a pool that has two counter sets. */
function offerOf(...devices: Device[]): AvailableDevice {
  const sharedCounters = [{ name: "small", counters: counters(1, 1) }, { name: "large", counters: counters(8, 4) }];
  const slice = { driver: "example.com", pool: { name: "p", generation: 1, resourceSliceCount: 1 }, sharedCounters };
  const offers: AvailableDevice[] = [];
  const pool = { id: "p", slices: [slice], offers, isWhole: true };
  offers.push(...devices.map((device) => ({ id: device.name, device, slice, pool, reach: {} })));
  return offers[0] ?? assert.fail();
}

Deno.test("a request for capacity takes the smallest valid amount that covers it", () => {
  const policies: [CapacityRequestPolicy, number[]][] = [
    [{}, [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]],
    [{ validValues: ["2", "7", "12"] }, [2, 7, 12]],
    [{ validRange: { min: "3", max: "6" } }, [3, 4, 5, 6]],
    [{ validRange: { min: "2", step: "3" } }, [2, 5, 8, 11]],
    [{ validRange: { min: "1", step: "4", max: "9" } }, [1, 5, 9]],
  ];
  for (const [requestPolicy, valid] of policies) {
    const offer = offerOf({ name: "d", capacity: { memory: { value: "12", requestPolicy } } });
    for (let asked = 1; asked <= 13; asked++) {
      const taken = consumption(offer, { "example.com/memory": `${asked}` })?.["memory"];
      assert.equal(taken, valid.find((each) => each >= asked)?.toString(), `${asked} of ${valid}`);
    }
  }
});

Deno.test("a capacity that is not requested takes its default or all of it, and an unknown one fits no device", () => {
  const capacity = { memory: { value: "8", requestPolicy: { default: "2" } }, cores: { value: "4" } };
  const offer = offerOf({ name: "d", capacity });
  assert.deepEqual(consumption(offer), { memory: "2", cores: "4" });
  assert.equal(consumption(offer, { cores: "1", "other.com/memory": "1" }), null);
});

Deno.test("the shares of a device may fill each of its capacities exactly", () => {
  const offer = offerOf({ name: "d", capacity: counters(8, 4) });
  assert.ok(hasCapacityFor(offer, [{ memory: "5", cores: "4" }, { memory: "3" }]));
  assert.ok(!hasCapacityFor(offer, [{ memory: "5", cores: "1" }, { memory: "4" }]));
});

Deno.test("a partition fits if each of its counters covers it and the partitions in use of the same set", () => {
  const drawOn = (counterSet: string, memory: number, cores: number) => ({
    counterSet,
    counters: counters(memory, cores),
  });
  const offer = offerOf(
    { name: "wanted", consumesCounters: [drawOn("large", 4, 2), drawOn("small", 1, 1)] },
    { name: "half", consumesCounters: [drawOn("large", 4, 2)] },
    { name: "cores", consumesCounters: [drawOn("large", 1, 3)] },
    { name: "small", consumesCounters: [drawOn("small", 1, 0)] },
  );
  const fitting = ["none", "half", "cores", "small"].filter((used) => countersSuffice(offer, ({ id }) => id === used));
  assert.deepEqual(fitting, ["none", "half"]);
});
