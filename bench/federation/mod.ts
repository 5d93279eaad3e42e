/** Measures a federation created by `federation up`. This process must be alone in its own PID namespace. */
import { adminClient } from "../../cluster/host/access/api_access.ts";
import { federationDown } from "../../cluster/operations/federation/lifecycle.ts";
import { defaultHubName, memberNames } from "../../cluster/directory/federation_names.ts";
import { residentBytes } from "../../cluster/system/processes.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { engineFlags } from "../../cluster/model/engine_flags.ts";
import { denoRunCommand, ownProgram } from "../../cluster/directory/program.ts";
import { requireSpec } from "../../cluster/directory/spec_file.ts";
import { fetchDependencies } from "../../cluster/operations/control/dependencies.ts";
import { failedError } from "../../cluster/system/errors.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import { describeMachine } from "../machine.ts";
import { measureFailovers } from "./failover.ts";
import { measurePropagation } from "./propagation.ts";
import { type Clusters, secondsSince } from "./clusters.ts";

/** The wait for the DNS pods to start and for the processes to free their start-up memory. */
const settleMs = 15_000;

export async function benchFederation(
  { objects, rounds, log }: { readonly objects: number; readonly rounds: number; readonly log: (line: string) => void },
) {
  const machine = await describeMachine();
  const home = await Deno.makeTempDir({ prefix: "sauropod-bench-" });
  Deno.env.set("SAUROPOD_HOME", home);
  Deno.env.set("KUBECONFIG", `${home}/kubeconfig`);
  const platform = cliPlatform();
  try {
    await fetchDependencies(ownProgram);
    const upSeconds = await up();
    log(`up in ${upSeconds} s`);
    await platform.timers.sleep(settleMs);
    const memoryMb = Math.round(otherPids().reduce((sum, pid) => sum + residentBytes(pid), 0) / 1e6);
    const hub = await requireSpec(defaultHubName);
    const specs = await Promise.all(memberNames(3).map((name) => requireSpec(name)));
    const members = new Map(specs.map((spec) => [spec.name, adminClient(spec, platform)]));
    const clusters: Clusters = { hub, members, platform, log };
    const failovers = await measureFailovers(clusters, rounds);
    const { latency, batches } = await measurePropagation(clusters, [objects, 10 * objects]);
    const propagationMs = latency.summary("ms");
    return {
      result: { benchmark: "federation", machine, upSeconds, memoryMb, propagationMs, batches, failovers },
      latency,
    };
  } finally {
    await federationDown(defaultHubName, { waitMs: 60_000, onRemoved: () => {}, onNote: log }, platform);
    await Deno.remove(home, { recursive: true });
  }
}

/** Runs `federation up` and returns the seconds that it took. */
async function up(): Promise<number> {
  const words = ["federation", "up", "--members", "3", "--runtime", "container"];
  const { program, args } = denoRunCommand(ownProgram, [engineFlags], ownProgram.file("cluster/main.ts"), ...words);
  const startedAt = performance.now();
  const { success, stderr } = await new Deno.Command(program, { args: [...args] }).output();
  if (!success) throw failedError(fromUtf8(stderr));
  return secondsSince(startedAt);
}

function otherPids(): number[] {
  return [...Deno.readDirSync("/proc")].map(({ name }) => Number(name)).filter((pid) => pid > 1 && pid !== Deno.pid);
}
