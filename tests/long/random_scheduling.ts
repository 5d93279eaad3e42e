/** Random pods, devices and claims that a real apiserver takes. */
import type { Device, DeviceClaim, ExactDeviceRequest, Pod } from "../../api/gen/types.ts";
import type { Prng } from "../../base/prng.ts";
import { randomPod, withRandomTerms } from "../../scheduler/testing.ts";

export const driver = "gpu.example.com";

export function validPod(random: Prng, name: string): Pod {
  const { metadata: { namespace = "", labels = {} } = {}, spec = { containers: [] } } = withRandomTerms(
    random,
    randomPod(random, name),
  );
  delete spec.priority;
  for (const { resources = {} } of spec.containers) resources.limits = resources.requests ?? {};
  const distinct = new Map(spec.topologySpreadConstraints?.map((each) => [each.topologyKey, each]));
  for (const each of distinct.values()) if (each.whenUnsatisfiable === "ScheduleAnyway") delete each.minDomains;
  if (random.int(5) === 0) {
    const iscsi = {
      targetPortal: "127.0.0.1",
      iqn: "iqn.2001-04.com.example:disk",
      lun: 0,
      readOnly: random.int(2) === 0,
    };
    spec.volumes = [{ name: "disk", iscsi }];
  }
  return {
    metadata: { name, namespace, labels },
    spec: { ...spec, topologySpreadConstraints: [...distinct.values()] },
  };
}

const requestPolicy = { default: "2Gi", validRange: { min: "2Gi", step: "2Gi" } };

/**
 * Shared devices come last, after at least one other. For the nth device of a request, 1.34.3 also checks the capacity
 * of the slice's nth device, so a shared device that is used up would block the whole node from the front of its slice.
 */
export function randomDevices(random: Prng): Device[] {
  const devices = Array.from({ length: 4 + random.int(12) }, (_, i): Device => {
    const sorts = {
      whole: random.int(6) === 0 ? { taints: [{ key: "hot", effect: "NoSchedule" }] } : {},
      shared: { allowMultipleAllocations: true, capacity: { memory: { value: "8Gi", requestPolicy } } },
      partition: { consumesCounters: [{ counterSet: "chip", counters: { cores: { value: `${1 + random.int(3)}` } } }] },
    };
    const drawn = randomSort(random);
    const sort = i === 0 && drawn === "shared" ? "whole" : drawn;
    const version = `1.${random.int(12)}.0`;
    const attributes = { sort: { string: sort }, bus: { int: random.int(3) }, [`${driver}/version`]: { version } };
    return { name: `d${i}`, attributes, capacity: { memory: { value: `${8 << random.int(2)}Gi` } }, ...sorts[sort] };
  });
  return devices.sort((a, b) => Number(a.allowMultipleAllocations ?? 0) - Number(b.allowMultipleAllocations ?? 0));
}

function randomSort(random: Prng) {
  return (["shared", "partition"] as const)[random.int(4)] ?? "whole";
}

/**
 * Shared devices and partitions are alpha in 1.34, which misses allocations that exist when they meet constraints, or a
 * device is too small for the capacity that is asked for; unlike later versions it gives one request the same shared
 * device twice. So only whole devices are asked for in intricate ways.
 */
export function randomClaim(random: Prng): DeviceClaim {
  const sort = randomSort(random);
  // Where all devices are wanted and those of one node break a constraint, upstream tries no other node.
  // As a second choice, 1.34 does not find "all" where that is one device which the first choice has tried.
  const isConstrained = random.int(3) === 0;
  const expressions = [
    `device.attributes["${driver}"].sort == "${sort}"`,
    `device.attributes["${driver}"].bus != 1`,
    `device.attributes["${driver}"].version.isGreaterThan(semver("1.3.0"))`,
    `device.capacity["${driver}"].memory.compareTo(quantity("16Gi")) >= 0`,
    `!("bus" in device.attributes["other.example.com"])`,
  ];
  const way = (isAlone = true): ExactDeviceRequest => ({
    deviceClassName: "gpu",
    selectors: expressions.filter((_, i) => i === 0 || random.int(4) === 0).map((expression) => ({
      cel: { expression },
    })),
    ...sort === "whole" && isAlone && !isConstrained && random.int(8) === 0
      ? { allocationMode: "All" }
      : { count: sort === "shared" ? 1 : 1 + random.int(2) },
    ...sort === "shared" && random.int(3) > 0 && { capacity: { requests: { memory: `${1 + random.int(6)}Gi` } } },
    ...random.int(3) === 0 && { tolerations: [{ key: "hot", operator: "Exists" }] },
  });
  if (sort !== "whole") return { requests: [{ name: "a", exactly: way() }] };
  return {
    requests: ["a", "b"].slice(random.int(2)).map((name) =>
      random.int(3) === 0
        ? { name, firstAvailable: ["x", "y"].map((name) => ({ name, ...way(false) })) }
        : { name, exactly: way() }
    ),
    constraints: isConstrained ? [{ matchAttribute: `${driver}/bus` }] : [],
  };
}
