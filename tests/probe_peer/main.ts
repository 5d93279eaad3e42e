/**
 * `deno task soak:probe-peer [CASES]`: a client that is written with client-go measures each case of `control-plane`
 * beside the scenario's own probes. A cell in which the two differ by more than both resolutions fails the task.
 */
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { caseName, failureCases, parseCases } from "../../experiments/chaos/failure_cases.ts";
import { resolutionOf } from "../../experiments/engine/clients/probe_paces.ts";
import { probeNames } from "../../experiments/engine/clients/probes.ts";
import type { Span } from "../../experiments/engine/recording/rows.ts";
import type { ExperimentReport } from "../../experiments/mod.ts";
import { root, run, succeeded, TestHome } from "../e2e/harness.ts";
import { refuse } from "../kit/task.ts";

interface PeerProbe {
  readonly downMs: number;
  readonly resolutionMs: number;
  /** The series of failed operations, on a clock that is up to a second ahead of the run's. */
  readonly spans: readonly Span[];
}

type PeerFigures = Readonly<Record<string, PeerProbe>>;

function spansText(spans: readonly Span[] = []): string {
  return spans.map(({ fromMs, toMs }) => `${fromMs}-${toMs}`).join(" ");
}

/** Starts the peer in a new namespace and Node, so that its connections are spread over the apiservers anew. */
async function startPeer(program: string, kubeconfig: string, name: string) {
  const peer = new Deno.Command(program, { args: [kubeconfig, name], stdin: "piped", stdout: "piped" }).spawn();
  const lines = createInterface({ input: Readable.from(peer.stdout) })[Symbol.asyncIterator]();
  const input = peer.stdin.getWriter();
  if ((await lines.next()).value !== "ready") throw new Error("The peer did not start");
  return {
    async figuresOf(durationMs: number): Promise<PeerFigures> {
      await input.write(new TextEncoder().encode(`${durationMs}\n`));
      return JSON.parse((await lines.next()).value ?? "");
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await input.close();
      await peer.status;
    },
  };
}

async function compare(cases: typeof failureCases): Promise<number> {
  await using test = await TestHome.make();
  const program = `${test.home}/peer`;
  // The example operator's module has client-go.
  const build = ["build", "-o", program, `${root}/tests/probe_peer/probes.go`];
  succeeded(await run(`${root}/.ci/go`, build, { cwd: `${root}/examples/operator`, timeoutMs: 900_000 }));
  // With the intervals of `fast`, two sets of probes would saturate two cores, and each would measure the other.
  await test.clusterOk("up", "--runtime", "hollow", "--timers", "network");
  let differing = 0;
  for (const [i, each] of cases.entries()) {
    await using stack = new AsyncDisposableStack();
    // The controllers would otherwise have more of the peers' pods to look after with each case.
    stack.defer(async () =>
      void await test.clusterOk("kubectl", "--", "delete", `namespace/peer-${i}`, `node/peer-${i}`)
    );
    const peer = stack.use(await startPeer(program, test.kubeconfig, `peer-${i}`));
    const scenario = ["chaos", "run", "control-plane", "--name", "default", "--cases", caseName(each), "--load", "1"];
    const ran = await test.cluster([...scenario, "--for", "9s", "-o", "json"], { timeoutMs: 300_000 });
    const { runs: [result] }: ExperimentReport = JSON.parse(ran.stdout);
    const theirs = await peer.figuresOf(result?.durationMs ?? 0);
    const cells = probeNames.map((name) => {
      const ours = result?.availability?.[name];
      const peers = theirs[name];
      const agrees = ours !== undefined && peers !== undefined &&
        Math.abs(ours.downMs - peers.downMs) <= resolutionOf(ours) + peers.resolutionMs;
      if (!agrees) differing++;
      const difference = ` DIFFER (ours ${spansText(ours?.outages)}; the peer's ${spansText(peers?.spans)})`;
      return `${name} ${ours?.downMs} and ${peers?.downMs} ms${agrees ? "" : difference}`;
    });
    console.log(`${caseName(each)}: ${[...cells, ...result?.problems ?? []].join(", ")}`);
  }
  console.log(`${cases.length * probeNames.length} cells: ${differing} differ`);
  return differing === 0 ? 0 : 1;
}

if (Deno.args.length > 1 || Deno.args[0]?.startsWith("-")) {
  refuse("Usage: deno task soak:probe-peer [CASES]");
}
Deno.exit(await compare(Deno.args[0] === undefined ? failureCases : parseCases(Deno.args[0])));
