/**
 * `deno task soak:counters [--faults N]`: twenty clients increment counters in a live cluster, while its store's leader
 * and its apiservers are killed and paused. Each counter must end between the increments that got 200, and those plus
 * the ones of unknown outcome.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { ConfigMap } from "../../api/gen/types.ts";
import { configMaps } from "../../api/resources.ts";
import { ApiError, createRestClient, createTransport, type RestClient, wasNotSent } from "../../client/mod.ts";
import { openKubeconfig } from "../../client/read_kubeconfig.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { kubeconfigHost } from "../../platform/node/mod.ts";
import { TestHome } from "../e2e/harness.ts";
import { CommandLine } from "../kit/task.ts";

interface Tally {
  readonly name: string;
  acknowledged: number;
  unknown: number;
  refused: number;
}

const counters = 4;
const clientsPerCounter = 5;
const thinkMsMax = 400;
/** These responses promise that nothing was changed. */
const refusals = [409, 429, 503];

/** Reads the counter and writes the next count, as its other clients do with equal bytes. Returns whether it got 200. */
async function increment(client: RestClient, tally: Tally): Promise<boolean> {
  const read = await client.get<ConfigMap>(configMaps, tally.name, "default").catch(() => null);
  if (read === null) return false;
  try {
    await client.update<ConfigMap>(configMaps, { ...read, data: { count: String(Number(read.data?.["count"]) + 1) } });
    tally.acknowledged++;
    return true;
  } catch (error) {
    if (wasNotSent(error) || (error instanceof ApiError && refusals.includes(error.code))) tally.refused++;
    else tally.unknown++;
    return false;
  }
}

/** Returns the arguments of `chaos` for the fault of that number: kills and pauses take turns, as do their targets. */
function faultArguments(number: number): string[] {
  const target = number % 4 < 2 ? ["store", "--leader"] : [`apiserver-${Math.floor(number / 4) % 3}`];
  return number % 2 === 0 ? ["kill", ...target] : ["pause", ...target, "--for", "700ms"];
}

async function soak(faults: number): Promise<number> {
  await using test = await TestHome.make();
  await test.clusterOk("up", "--workers", "0");
  const access = await openKubeconfig(kubeconfigHost, { paths: [test.kubeconfig] });
  const platform = createDenoPlatform({ component: "counters", logLevel: "error" });
  const connect = () => createTransport(access, platform);
  const transports = Array.from({ length: counters * clientsPerCounter + 1 }, connect);
  using _closing = { [Symbol.dispose]: () => transports.forEach((transport) => transport.close()) };
  const [judge, ...clients] = transports.map((each) =>
    createRestClient(each, { encoding: "json", userAgent: "counter" })
  );
  if (judge === undefined) throw new Error("there is no client");
  const tallies = Array.from(
    { length: counters },
    (_, i): Tally => ({ name: `c${i}`, acknowledged: 0, unknown: 0, refused: 0 }),
  );
  for (const { name } of tallies) {
    await judge.create<ConfigMap>(configMaps, { metadata: { name, namespace: "default" }, data: { count: "0" } });
  }

  let isDone = false;
  /** The clients that have not got a 200 since this set was last filled. */
  const waiting = new Set<RestClient>();
  const working = Promise.all(
    tallies.flatMap((tally, i) =>
      clients.slice(i * clientsPerCounter, (i + 1) * clientsPerCounter).map(async (client) => {
        while (!isDone) {
          if (await increment(client, tally)) waiting.delete(client);
          await delay(platform.random.next() * thinkMsMax);
        }
      })
    ),
  );
  const acknowledged = () => tallies.reduce((sum, tally) => sum + tally.acknowledged, 0);
  try {
    for (let number = 0; number < faults; number++) {
      const args = ["chaos", ...faultArguments(number)];
      // The command is refused while its target has not come back from an earlier fault.
      await test.until(args.join(" "), async () => (await test.cluster(args)).code === 0);
      const goals = tallies.map((tally) => ({ tally, wanted: tally.acknowledged + clientsPerCounter }));
      for (const { tally, wanted } of goals) {
        const description = `increments of ${tally.name} after ${args.join(" ")}`;
        await until(() => tally.acknowledged >= wanted, { description, timeoutMs: 60_000 });
      }
      // Waiting for the slowest client after every fault would keep the faults from overlapping.
      if ((number + 1) % 20 !== 0 && number + 1 < faults) continue;
      for (const client of clients) waiting.add(client);
      await until(() => waiting.size === 0, { description: "an increment by every client", timeoutMs: 60_000 });
      console.log(`${number + 1} faults, ${acknowledged()} increments`);
    }
  } finally {
    isDone = true;
    await working;
  }

  let failed = 0;
  for (const { name, acknowledged, unknown, refused } of tallies) {
    const read = () => judge.get<ConfigMap>(configMaps, name, "default").catch(() => undefined);
    const count = Number((await until(read, { description: `a read of ${name}`, timeoutMs: 60_000 })).data?.["count"]);
    const isRight = acknowledged <= count && count <= acknowledged + unknown;
    if (!isRight) failed++;
    const verdict = isRight ? "ok" : "WRONG";
    console.log(`${name} is ${count}: ${acknowledged} got 200, ${unknown} unknown, ${refused} refused: ${verdict}`);
  }
  console.log(`${counters - failed} passed, ${failed} failed`);
  return failed === 0 ? 0 : 1;
}

if (import.meta.main) {
  const commandLine = new CommandLine("deno task soak:counters [--faults N]");
  const { faults } = commandLine.flags({ faults: { type: "string", default: "200" } });
  Deno.exitCode = await soak(commandLine.wholeNumber("--faults", faults, 1));
}
