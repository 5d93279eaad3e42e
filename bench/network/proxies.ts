import { networkPolicies, pods } from "../../api/resources.ts";
import { percentile } from "../../experiments/report/statistics.ts";
import type { Host } from "../../proxy/testing/hosts.ts";
import { type Plane, World } from "../../proxy/testing/world.ts";
import { cpuSeconds } from "../machine.ts";
import type { NetworkInput, RecordFigure } from "./types.ts";

const timeoutMs = 30_000;

export async function benchServices(
  plane: Plane,
  slice: number,
  input: NetworkInput,
  note: RecordFigure,
): Promise<void> {
  await using world = await World.make(plane, slice);
  const [a, b, c, client] = await Promise.all([
    world.addPod(1, 2),
    world.addPod(2, 2),
    world.addPod(2, 3),
    world.addPod(1, 3),
  ]);
  const ports = [{ name: "TCP", protocol: "TCP", port: 80 }];
  const addresses = Array.from({ length: input.services }, () => world.addService([a, b], { ports }));
  const last = addresses.at(-1) ?? "";
  const cpuBefore = cpuSeconds(Deno.pid);
  note(`${plane}: cold sync`, "ms", await timed(() => world.startProxy(1).then(() => until(client, last, [a, b]))));
  note(`${plane}: cold sync, CPU`, "ms", 1000 * (cpuSeconds(Deno.pid) - cpuBefore));

  const connects = new Map<string, number[]>([[a.ip, []], [last, []]]);
  for (let i = 0; i < 10 * input.samples; i++) {
    for (const [hostname, samples] of connects) {
      samples.push(await connectMs(client, hostname, hostname === last ? 80 : 8080));
    }
  }
  const [direct = NaN, served = NaN] = [...connects.values()].map((samples) => 1000 * (percentile(samples, 50) ?? NaN));
  note(`${plane}: connect to a pod, p50`, "us", direct);
  note(`${plane}: connect to a ClusterIP, p50 more`, "us", served - direct);

  const changes: number[] = [];
  for (let i = 0; i < input.samples; i++) {
    const ip = addresses[(i >> 1) * 7_919 % addresses.length] ?? "";
    const next = i % 2 === 0 ? [c] : [a, b];
    changes.push(
      await timed(() => {
        world.setEndpoints(ip, next);
        return until(client, ip, next);
      }),
    );
  }
  for (const p of [50, 99]) note(`${plane}: endpoint change, p${p}`, "ms", percentile(changes, p));
}

/** Measures NetworkPolicies that each let one pod reach one other. Only the last policy has real pods. */
export async function benchPolicies(
  slice: number,
  { policies, samples }: NetworkInput,
  note: RecordFigure,
): Promise<void> {
  await using world = await World.make("nft", slice);
  const [server, client] = await Promise.all([world.addPod(1, 2), world.addPod(2, 2)]);
  const metadata = (name: string) => ({ name, namespace: "x", labels: { name } });
  const pod = (name: string, podIP: string) => ({ metadata: metadata(name), status: { podIP } });
  const named = (name: string) => ({ podSelector: { matchLabels: { name } } });
  for (let i = policies - 1; i >= 0; i--) {
    const ingress = [{ from: [named(`client-${i}`)], ports: [{ port: 8080 }] }];
    const policy = { metadata: metadata(`${i}`), spec: { ...named(`server-${i}`), policyTypes: ["Ingress"], ingress } };
    const at = (real: Host, block: number) => i === 0 ? real.ip : world.at(`${block + (i >> 8)}.${i & 255}`);
    world.objects.put(networkPolicies, policy);
    world.objects.put(pods, pod(`server-${i}`, at(server, 10)), pod(`client-${i}`, at(client, 60)));
  }
  const connectUs = async () => {
    const all: number[] = [];
    for (let i = 0; i < 10 * samples; i++) all.push(1000 * await connectMs(client, server.ip, 8080));
    return percentile(all, 50) ?? NaN;
  };
  const baselineUs = await connectUs();
  note("policies: cold sync", "ms", await timed(() => world.startProxy(1)));
  note("policies: connect, p50 more", "us", await connectUs() - baselineUs);
  const changes: number[] = [];
  for (let i = 0; i < Math.min(samples, 10); i++) {
    const next = await world.addPod(2, 3 + i);
    const passes = async () => (await next.ask(server.ip, 8080, "TCP", AbortSignal.timeout(2))).by === server.ip;
    if (await passes()) throw new Error(`The policies are not in force: ${world.problems}`);
    world.objects.put(pods, pod("client-0", next.ip));
    changes.push(await timed(() => poll(passes)));
  }
  note("policies: a new pod is let in, p50", "ms", percentile(changes, 50));
}

async function timed(act: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await act();
  return performance.now() - startedAt;
}

function until(client: Host, ip: string, anyOf: readonly Host[]): Promise<void> {
  return poll(() => client.ask(ip).then(({ by }) => anyOf.some((pod) => pod.ip === by)));
}

async function poll(condition: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (!await condition()) if (performance.now() > deadline) throw new Error("A change never came into force");
}

/** Measures the time from connecting until the endpoint's first byte arrives. */
function connectMs(client: Host, hostname: string, port: number): Promise<number> {
  return client.within(() =>
    timed(async () => {
      using connection = await Deno.connect({ hostname, port });
      if (await connection.read(new Uint8Array(64)) === null) throw new Error(`${hostname}:${port} says nothing`);
    })
  );
}
