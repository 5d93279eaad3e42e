/** Chooses ports of 127.0.0.1 for programs that a test or an experiment starts, and that cannot be given port 0. */
import { createRandom } from "./random.ts";

/**
 * The range lies below the ports of clusters' APIs and the kernel's ephemeral ports. Any socket may be given an
 * ephemeral port before the program listens at it, or while the program restarts.
 */
const firstPort = 21_100;
const portCount = 3_000;

/** The search starts at random, so that two processes in one network namespace seldom try the same ports. */
// deno-lint-ignore sauropod/no-module-state -- no two callers in a process may get the same port
let nextOffset: number | undefined;

/** Returns free ports. A process gets none of them again until it has gone through the whole range. */
export function freePorts(count: number): number[] {
  const ports: number[] = [];
  nextOffset ??= createRandom().int(portCount);
  for (let tried = 0; ports.length < count; tried++) {
    if (tried === portCount) throw new Error(`127.0.0.1 has fewer than ${count} free ports from ${firstPort} on`);
    const port = firstPort + nextOffset++ % portCount;
    try {
      Deno.listen({ hostname: "127.0.0.1", port }).close();
      ports.push(port);
    } catch (error) {
      if (!(error instanceof Deno.errors.AddrInUse)) throw error;
    }
  }
  return ports;
}
