/**
 * Repeats a kind of connection or a retry loop under each fault, and prints a {@linkcode Measured} for each, as a line of
 * JSON. Arguments: the attempts in a round, and the name; without a name it prints all names. It needs `--expose-gc`, and a
 * network namespace and a working directory of its own.
 */
import { parseAddress } from "../../platform/address.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { createTestAuthority } from "../../platform/deno/test_certificates.ts";
import { type ConnectionKind, connectionKinds } from "./connections.ts";
import { faults, hangingFaults, type Place, startPeer } from "./peers.ts";
import { hastened, type RetryLoop, retryLoops } from "./retry_loops.ts";
import { repeat, type Repetition } from "./usage.ts";

export interface Measured extends Repetition {
  readonly fault: string;
  readonly succeeded: number;
}

const [perRound = "", name = ""] = Deno.args;
const tls = await (await createTestAuthority("ours")).issue("peer");
const stranger = await (await createTestAuthority("theirs")).issue("stranger");
const platform = createDenoPlatform({ component: "leaks", logSink() {} });
const kinds = connectionKinds(platform.network, tls);

function print(measured: Measured): void {
  console.log(JSON.stringify(measured));
}

async function measure(kind: ConnectionKind, fault: string, place: Place): Promise<void> {
  const givesUp = hangingFaults.includes(fault) || fault === "abandoned";
  if (givesUp && kind.hasOwnTimeout) return;
  let succeeded = 0;
  const repetition = await repeat(async (index, lasting) => {
    const giveUp = new AbortController();
    // Giving up at different moments reaches each step of a dial.
    const timer = givesUp ? setTimeout(() => giveUp.abort(), 4 * (index % 8)) : undefined;
    await kind.attempt(place, givesUp ? giveUp.signal : lasting).then(() => succeeded++, () => {});
    clearTimeout(timer);
  }, Number(perRound));
  print({ fault, ...repetition, succeeded });
}

async function measureKind(kind: ConnectionKind): Promise<void> {
  const served = parseAddress((await kind.serve()).address);
  const server = served.kind === "tcp" ? served : { host: "", port: 0 };
  for (const fault of served.kind === "tcp" ? faults : ["refused" as const]) {
    await measure(kind, fault, await startPeer(fault, stranger));
  }
  // These come last: what a server frees later would hide the growth of a following measurement.
  await measure(kind, "succeeding", server);
  await measure(kind, "abandoned", server);
  if (served.kind === "tcp") await measure(kinds["a stream"], "a client that sends garbage", server);
}

async function measureLoop(start: RetryLoop): Promise<void> {
  for (const fault of ["refused", "dropped", "silent"] as const) {
    const waiting: (() => void)[] = [];
    const stop = start(await startPeer(fault, stranger), tls, hastened(platform, () => waiting.shift()?.()));
    const repetition = await repeat(() => new Promise<void>((resolve) => waiting.push(resolve)), Number(perRound));
    print({ fault, ...repetition, succeeded: 0 });
    await stop();
  }
}

const kind = new Map<string, ConnectionKind>(Object.entries(kinds)).get(name);
const loop = new Map<string, RetryLoop>(Object.entries(retryLoops)).get(name);
if (kind !== undefined) await measureKind(kind);
else if (loop !== undefined) await measureLoop(loop);
else console.log(Object.keys({ ...kinds, ...retryLoops }).join("\n"));
Deno.exit(0);
