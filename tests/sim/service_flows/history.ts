/** Plays a generated history of one Service to a proxy, with flows that stay open, and compares each answer with the model. */
import type { EndpointSlice, Service } from "../../../api/gen/types.ts";
import { endpointSlices, services } from "../../../api/resources.ts";
import { type Objects, serviceAt, sliceAt } from "../../../proxy/testing/objects.ts";
import { type Choose, chooser } from "../../kit/random.ts";
import { type EndpointStory, type Frontend, type ServiceState, staysOpen, targetsOf } from "./model.ts";

/** The clients of the cluster IP are pods of this node, and the node port is this node's. */
export const place = { nodeName: "n1", zone: "east" };
export const endpointPort = 9090;
const steps = 6;
/** After this many connections, one of four endpoints has had none with a chance of 1 in 10^12. */
const maxSamples = 100;

export interface Flow {
  /**
   * Sends a message, and returns the address of the endpoint that answers, or null.
   * @param isAnswerDue false lets a real network give up early
   */
  ask(isAnswerDue: boolean): Promise<string | null>;
  close(): void;
}

/** A proxy, its clients and four endpoints, which answer each message with their address. */
export interface FlowNetwork {
  readonly objects: Objects;
  readonly endpoints: readonly Pick<EndpointStory, "ip" | "nodeName">[];
  /** Whether flows outlive the proxy. */
  readonly keepsFlows: boolean;
  /** Whether all endpoints are in one slice. kube-proxy may act between two writes, while an endpoint is in neither. */
  readonly hasOneSlice?: boolean;
  clusterIPOf(seed: number): string;
  /** Resolves once the proxy has applied all changes. */
  settle(): Promise<void>;
  restartProxy(): Promise<void>;
  /** Connects to the Service at its cluster IP and port 80, or at this node port. */
  open(protocol: "TCP" | "UDP", at: { readonly clusterIP: string } | { readonly nodePort: number }): Promise<Flow>;
}

interface OpenFlow {
  readonly protocol: "TCP" | "UDP";
  readonly frontend: Frontend;
  readonly flow: Flow;
  /** The endpoints that the flow may have, where null is none. */
  endpoints: readonly (string | null)[];
}

/** Returns the number of flows that were judged. @throws Error at the first difference from the model */
export async function compareHistory(seed: number, network: FlowNetwork): Promise<number> {
  const pick = chooser(seed);
  const clusterIP = network.clusterIPOf(seed);
  const nodePort = 31_000 + seed % 1_700;
  const open = (protocol: "TCP" | "UDP", frontend: Frontend) =>
    network.open(protocol, frontend === "clusterIP" ? { clusterIP } : { nodePort });
  using opened = new DisposableStack();
  opened.defer(() => [services, endpointSlices].forEach((info) => network.objects.clear(info)));
  let flows: OpenFlow[] = [];
  let count = 0;
  let state = generateState(pick, network, null);
  for (let step = 0; step <= steps; step++) {
    const fail = (what: string) => new Error(`seed ${seed}, step ${step}: ${what} in ${JSON.stringify(state)}`);
    // The last step changes nothing but the process, and a fresh proxy must find the same routes.
    if (step === steps) {
      await network.restartProxy();
      if (!network.keepsFlows) flows = [];
    } else {
      state = generateState(pick, network, state);
      network.objects.put(services, serviceOf(state, clusterIP, nodePort));
      const slices = network.hasOneSlice ? [state.slices.flat()] : state.slices;
      network.objects.put(endpointSlices, ...slicesOf({ ...state, slices }, clusterIP));
    }
    await network.settle();
    for (const frontend of ["clusterIP", "nodePort"] as const) {
      for (const protocol of ["TCP", "UDP"] as const) {
        const flow = opened.adopt(await open(protocol, frontend), (each) => each.close());
        flows.push({ protocol, frontend, flow, endpoints: [null] });
        count++;
      }
      const targets = targetsOf(state, frontend, place);
      const reached = await sample(() => open("TCP", frontend), targets.length);
      if (String(reached) !== String(targets)) throw fail(`the ${frontend} leads to [${reached}], not [${targets}]`);
    }
    for (const each of flows) {
      const allowed = each.endpoints.flatMap((ip) => nextEndpoints(state, each, ip));
      const answer = await each.flow.ask(!allowed.includes(null));
      if (!allowed.includes(answer)) {
        throw fail(
          `a ${each.protocol} flow by the ${each.frontend} to ${each.endpoints} went to ${answer}, not [${allowed}]`,
        );
      }
      // Silence does not prove that a flow which may have kept its endpoint has lost it.
      each.endpoints = answer === null ? allowed : [answer];
    }
    flows = flows.filter(({ protocol, endpoints }) => protocol === "UDP" || endpoints[0] !== null);
  }
  return count;
}

function nextEndpoints(state: ServiceState, { protocol, frontend }: OpenFlow, ip: string | null): (string | null)[] {
  const stays = ip !== null && staysOpen(state, protocol, ip);
  if (stays) return [ip];
  const targets = targetsOf(state, frontend, place);
  return [...targets.length === 0 ? [null] : targets, ...stays === null ? [ip] : []];
}

/** Opens connections until they have reached this many endpoints, and returns those. */
async function sample(open: () => Promise<Flow>, wanted: number): Promise<string[]> {
  const reached = new Set<string>();
  for (let i = 0; i < maxSamples && reached.size < wanted; i++) {
    const flow = await open();
    const answer = await flow.ask(true).finally(() => flow.close());
    if (answer === null) break;
    reached.add(answer);
  }
  return [...reached].sort();
}

/** About half of the endpoints and policies stay as they were. */
function generateState(pick: Choose, { endpoints }: FlowNetwork, before: ServiceState | null): ServiceState {
  const hints = pick("none", "none", "zones", "nodes");
  const slices: [EndpointStory[], EndpointStory[]] = [[], []];
  for (const endpoint of endpoints) {
    const old = before?.slices.flat().find(({ ip }) => ip === endpoint.ip);
    const fresh = pick<Partial<EndpointStory> | undefined>(
      undefined,
      {},
      { ready: true, serving: true, terminating: false },
      { ready: false, serving: false, terminating: false },
      { ready: false, serving: true, terminating: true },
      { ready: false, serving: false, terminating: true },
      { ready: pick(true, false), serving: pick(true, false) },
      { ready: false, terminating: true },
    );
    const kept = pick(old, fresh);
    if (kept === undefined) continue;
    const { zoneHint: _, nodeHint: __, ...conditions } = kept;
    const hint = (kind: string, values: Partial<EndpointStory>) =>
      kind === "none" || pick(0, 1, 2, 3, 4, 5) === 0 ? {} : values;
    pick(...slices).push({
      ...conditions,
      ...endpoint,
      ...hint(hints, { zoneHint: pick("east", "west") }),
      ...hint(hints === "nodes" ? hints : "none", { nodeHint: pick("n1", "n2") }),
    });
  }
  return {
    internalTrafficPolicy: pick(before?.internalTrafficPolicy ?? "Cluster", "Cluster", "Local"),
    externalTrafficPolicy: pick(before?.externalTrafficPolicy ?? "Cluster", "Cluster", "Local"),
    publishNotReadyAddresses: pick(false, false, true),
    slices,
  };
}

function serviceOf({ slices: _, ...spec }: ServiceState, clusterIP: string, nodePort: number): Service {
  return serviceAt(clusterIP, spec, nodePort);
}

function slicesOf({ slices }: ServiceState, clusterIP: string): EndpointSlice[] {
  return slices.map((stories, i) => {
    const endpoints = stories.map(({ ip, nodeName = "", zoneHint, nodeHint, ...conditions }) => {
      const hints = {
        ...zoneHint && { forZones: [{ name: zoneHint }] },
        ...nodeHint && { forNodes: [{ name: nodeHint }] },
      };
      return { addresses: [ip], nodeName, conditions, ...(zoneHint ?? nodeHint) && { hints } };
    });
    const { metadata, ports = [], ...slice } = sliceAt(clusterIP, endpoints);
    const name = `${clusterIP}-${i}`;
    return { ...slice, metadata: { ...metadata, name }, ports: ports.map((each) => ({ ...each, port: endpointPort })) };
  });
}
