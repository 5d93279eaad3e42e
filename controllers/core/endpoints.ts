import { equalJson } from "../../api/json_value.ts";
import type {
  CoreV1EndpointPort,
  EndpointAddress,
  Endpoints,
  EndpointSubset,
  Pod,
  Service,
} from "../../api/gen/types.ts";
import { isPodReady, isPodTerminal } from "../../api/pods.ts";
import { endpoints as endpointsInfo } from "../../api/resources.ts";
import { maxEndpointAddresses } from "../limits.ts";
import { type Decision, makeDecision } from "./action.ts";
import { addressOf, headlessLabel, podIdentityFields, portsOf } from "./endpoint_slice.ts";
import { triggerTimeAnnotation } from "./trigger_time.ts";

const managedByLabel = "endpoints.kubernetes.io/managed-by";
const managedByUs = "endpoint-controller";
const overCapacity = "endpoints.kubernetes.io/over-capacity";

export interface EndpointsView {
  /** The Service, or undefined if it was deleted. */
  readonly service: Readonly<Service> | undefined;
  readonly pods: readonly Readonly<Pod>[];
  readonly current: Readonly<Endpoints> | undefined;
  /** `current` existed when the Service was deleted, so it is deleted too, even if a user created it. */
  readonly isLeft?: boolean;
  readonly triggerTime?: string | undefined;
}

/** The legacy Endpoints object is deleted with its Service. That of a Service without a selector is not modified. */
export function reconcileEndpoints(view: EndpointsView): Decision {
  const { service, current, triggerTime } = view;
  if (service === undefined) {
    const shouldDelete = view.isLeft === true || current?.metadata?.labels?.[managedByLabel] === managedByUs;
    return makeDecision(
      shouldDelete && current !== undefined ? [{ kind: "delete", info: endpointsInfo, objects: [current] }] : [],
    );
  }
  if (Object.keys(service.spec?.selector ?? {}).length === 0 || service.spec?.type === "ExternalName") {
    return makeDecision([]);
  }
  const { subsets, truncated } = truncateSubsets(subsetsOf(service, view.pods));
  const labels = labelsOf(service);
  if (current === undefined) {
    const { name = "", namespace } = service.metadata ?? {};
    const annotations = {
      ...(truncated ? { [overCapacity]: "truncated" } : {}),
      ...(triggerTime === undefined ? {} : { [triggerTimeAnnotation]: triggerTime }),
    };
    const object: Endpoints = {
      metadata: {
        name,
        ...(namespace === undefined ? {} : { namespace }),
        labels,
        ...(Object.keys(annotations).length === 0 ? {} : { annotations }),
      },
      ...(subsets.length === 0 ? {} : { subsets }),
    };
    return makeDecision([{ kind: "create", info: endpointsInfo, object }]);
  }
  const before = current.metadata?.labels ?? {};
  const sameCapacityAnnotation = (current.metadata?.annotations?.[overCapacity] !== undefined) === truncated;
  if (equalJson(current.subsets ?? [], subsets) && equalJson(before, labels) && sameCapacityAnnotation) {
    return makeDecision([]);
  }
  const removedLabels = Object.keys(before).filter((key) => !(key in labels)).map((key) => [key, null]);
  const patch = {
    metadata: {
      labels: { ...Object.fromEntries(removedLabels), ...labels },
      annotations: { [overCapacity]: truncated ? "truncated" : null, [triggerTimeAnnotation]: triggerTime ?? null },
    },
    subsets: subsets.length === 0 ? null : subsets,
  };
  return makeDecision([{ kind: "patch", info: endpointsInfo, object: current, patch }]);
}

function labelsOf(service: Readonly<Service>): Record<string, string> {
  return {
    ...service.metadata?.labels,
    ...(service.spec?.clusterIP === "None" ? { [headlessLabel]: "" } : {}),
    [managedByLabel]: managedByUs,
  };
}

interface Member {
  readonly address: EndpointAddress;
  readonly isReady: boolean;
}

/** Groups ports that the same pods serve into subsets. A named port may differ or be missing between pods. */
function subsetsOf(service: Readonly<Service>, pods: readonly Readonly<Pod>[]): EndpointSubset[] {
  const publishesNotReady = service.spec?.publishNotReadyAddresses === true;
  const byPort = new Map<string, { readonly ports: CoreV1EndpointPort[]; readonly members: Member[] }>();
  for (const pod of pods) {
    const ip = addressOf(pod, service.spec?.ipFamilies?.[0] ?? "IPv4");
    if (ip === undefined || isPodTerminal(pod)) continue;
    if (pod.metadata?.deletionTimestamp !== undefined && !publishesNotReady) continue;
    const member = {
      address: { ip, ...podIdentityFields(service, pod) },
      isReady: publishesNotReady || isPodReady(pod),
    };
    // Only a headless Service may have endpoints without ports.
    const lists = service.spec?.ports?.length ? portsOf(service, pod).map((port) => [oldPort(port)]) : [[]];
    for (const ports of lists) {
      const key = JSON.stringify(ports);
      const served = byPort.getOrInsertComputed(key, () => ({ ports, members: [] }));
      served.members.push(member);
    }
  }
  const merged: { readonly ports: CoreV1EndpointPort[]; readonly members: Member[] }[] = [];
  for (const [, served] of [...byPort].sort(([a], [b]) => a < b ? -1 : 1)) {
    const same = merged.find(({ members }) =>
      members.length === served.members.length && members.every((member, i) => member === served.members[i])
    );
    if (same === undefined) merged.push(served);
    else same.ports.push(...served.ports);
  }
  return merged.map(({ ports, members }) => {
    const addresses = (wanted: boolean) =>
      members.filter(({ isReady }) => isReady === wanted).map(({ address }) => address).sort(byAddress);
    return {
      addresses: addresses(true),
      notReadyAddresses: addresses(false),
      ...(ports.length === 0 ? {} : { ports }),
    };
  });
}

/** Converts a slice port to an Endpoints port, which omits an empty name. */
function oldPort({ name, port, protocol, appProtocol }: ReturnType<typeof portsOf>[number]): CoreV1EndpointPort {
  return {
    ...(name === undefined || name === "" ? {} : { name }),
    port: port ?? 0,
    ...(protocol === undefined ? {} : { protocol }),
    ...(appProtocol === undefined ? {} : { appProtocol }),
  };
}

function byAddress(a: EndpointAddress, b: EndpointAddress): number {
  const key = ({ ip, targetRef }: EndpointAddress) => `${ip} ${targetRef?.uid ?? ""}`;
  return key(a) < key(b) ? -1 : key(a) > key(b) ? 1 : 0;
}

/** Truncates the subsets to {@linkcode maxEndpointAddresses} addresses, preferring ready ones. */
function truncateSubsets(subsets: readonly EndpointSubset[]): { subsets: EndpointSubset[]; truncated: boolean } {
  let addressesLeft = maxEndpointAddresses;
  let truncated = false;
  function take(addresses: readonly EndpointAddress[]): EndpointAddress[] {
    const taken = addresses.slice(0, addressesLeft);
    addressesLeft -= taken.length;
    if (taken.length < addresses.length) truncated = true;
    return taken;
  }
  const ready = subsets.map((subset) => take(subset.addresses ?? []));
  const notReady = subsets.map((subset) => take(subset.notReadyAddresses ?? []));
  const kept = subsets.map(({ ports }, i) => ({
    ...(ready[i]?.length ? { addresses: ready[i] } : {}),
    ...(notReady[i]?.length ? { notReadyAddresses: notReady[i] } : {}),
    ...(ports === undefined ? {} : { ports }),
  }));
  return {
    subsets: kept.filter((each) => each.addresses !== undefined || each.notReadyAddresses !== undefined),
    truncated,
  };
}
