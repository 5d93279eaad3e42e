/**
 * Without arguments, this program echoes TCP and UDP on port 7000. With hosts, it prints the shortest of several round
 * trips to each, in milliseconds, because a busy machine can lengthen a round trip but never shorten one.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";

const port = 7000;
const byte = Uint8Array.of(1);

async function serve(): Promise<void> {
  Deno.addSignalListener("SIGTERM", () => Deno.exit(0));
  const udp = createSocket("udp4").bind(port);
  udp.on("message", (data, from) => udp.send(data, from.port, from.address));
  for await (const { readable, writable } of Deno.listen({ port })) readable.pipeTo(writable).catch(() => {});
}

async function shortestMs(roundTrip: () => Promise<unknown>): Promise<number> {
  const times: number[] = [];
  while (times.length < 4) {
    const startedAt = performance.now();
    await roundTrip();
    times.push(performance.now() - startedAt);
  }
  return Math.min(...times);
}

async function measure(hostname: string): Promise<number[]> {
  using tcp = await Deno.connect({ hostname, port });
  const udp = createSocket("udp4");
  return await Promise.all([
    shortestMs(() => tcp.write(byte).then(() => tcp.read(new Uint8Array(1)))),
    shortestMs(() => {
      udp.send(byte, port, hostname);
      return once(udp, "message", { signal: AbortSignal.timeout(5_000) });
    }),
  ]).finally(() => udp.close());
}

if (Deno.args.length === 0) await serve();
else console.log(JSON.stringify((await Promise.all(Deno.args.map(measure))).flat()));
