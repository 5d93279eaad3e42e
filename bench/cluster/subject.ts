import { errorMessage } from "../../base/errors.ts";
import { type ClosableTransport, createRestClient, createTransport, type RestClient } from "../../client/mod.ts";
import { readKubeconfig } from "../../client/read_kubeconfig.ts";
import type { ClusterStatus } from "../../cli/status.ts";
import { onInterrupt } from "../../cli/up.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { exists } from "../../cluster/system/files.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { readUserFile } from "../../cluster/system/user_file.ts";
import { startUpstream } from "../../tests/long/upstream.ts";
import type { OpenWatch } from "../apiserver/steps.ts";
import { rawHttp2WatchOpener } from "./bare_watches.ts";

export interface RunningCluster extends AsyncDisposable {
  readonly transport: ClosableTransport;
  readonly client: RestClient;
  readonly openWatch: OpenWatch;
  /** The cluster's processes. Empty for an external cluster. */
  readonly pids: readonly number[];
  readonly upMs: number;
  /** The time until `up` and a following `status`, which waits for the standbys, have finished. */
  readonly allReadyMs: number;
}

export interface Subject {
  readonly name: string;
  /** Whether `start` uses the flags of `cluster up`. Other subjects ignore them. */
  readonly isSauropod: boolean;
  start(flags: readonly string[]): Promise<RunningCluster>;
}

/** A long timeout, so that a peer that is slow under load is still measured. */
const requestTimeoutMs = 120_000;

/** The file that the command `sauropod` runs, in the directory of an installed package. */
const packageLauncher = "dist/cluster/npm/launcher.js";

/** The command line of a checkout or of an installed package, and the directory to run it in. */
export interface Cli {
  readonly program: string;
  readonly args: readonly string[];
  readonly directory: string;
}

/** Returns null if the directory is neither a checkout nor an installed package. */
export function cliIn(directory: string): Cli | null {
  if (exists(`${directory}/cluster/main.ts`)) {
    return { program: Deno.execPath(), args: ["task", "--quiet", "cluster"], directory };
  }
  return exists(`${directory}/${packageLauncher}`) ? { program: "node", args: [packageLauncher], directory } : null;
}

/** Returns a subject that starts a checkout or an installed package through its own CLI. */
export function sauropodSubject(name: string, command: Cli, controlPlanes: number): Subject {
  // All runs have one home, as a user's do. A package runs from a copy in it, and Deno caches compiled code by its path.
  let home: string | undefined;
  return {
    name,
    isSauropod: true,
    async start(flags) {
      await using stack = new AsyncDisposableStack();
      const directory = home ??= await Deno.makeTempDir({ prefix: "sauropod-bench-" });
      await Deno.mkdir(directory, { recursive: true, mode: 0o700 });
      const cli = (...args: string[]) => runCli(command, directory, args);
      const remove = () => cli("down").then(() => Deno.remove(directory, { recursive: true }));
      stack.defer(onInterrupt(remove));
      stack.defer(remove);
      const startedAt = performance.now();
      await cli("up", `--control-planes=${controlPlanes}`, "--wait=120s", ...flags);
      const upMs = performance.now() - startedAt;
      const statusOutput = await cli("status", "--output=json");
      const allReadyMs = performance.now() - startedAt;
      // This output is the same in every release.
      const { components, kubeconfig } = JSON.parse(statusOutput) as ClusterStatus;
      const access = await connect(kubeconfig, stack, components.find(({ kind }) => kind === "apiserver")?.address);
      const supervisor: { pid: number } = JSON.parse(
        await Deno.readTextFile(`${directory}/default/run/supervisor.pid`),
      );
      const pids = [...new Set([supervisor.pid, ...components.flatMap(({ pid }) => pid ?? [])])];
      return { ...access, pids, upMs, allReadyMs, ...moveOwnership(stack) };
    },
  };
}

/** Returns a subject that runs kube-apiserver and kube-scheduler from the PATH, with `members` etcd members. */
export function kubernetesSubject(members: number): Subject {
  return {
    name: "Kubernetes",
    isSauropod: false,
    async start() {
      await using stack = new AsyncDisposableStack();
      const upstream = stack.use(await startUpstream({ members }));
      stack.defer(onInterrupt(async () => await upstream[Symbol.asyncDispose]()));
      await upstream.startScheduler();
      return {
        ...await connect(upstream.kubeconfig, stack),
        pids: upstream.pids,
        upMs: NaN,
        allReadyMs: NaN,
        ...moveOwnership(stack),
      };
    },
  };
}

export function kubeconfigSubject(kubeconfig: string): Subject {
  return {
    name: "kubeconfig",
    isSauropod: false,
    async start() {
      await using stack = new AsyncDisposableStack();
      return { ...await connect(kubeconfig, stack), pids: [], upMs: NaN, allReadyMs: NaN, ...moveOwnership(stack) };
    },
  };
}

function moveOwnership(stack: AsyncDisposableStack): AsyncDisposable {
  const movedStack = stack.move();
  return { [Symbol.asyncDispose]: () => movedStack.disposeAsync() };
}

/** @param server overrides the server in the kubeconfig */
async function connect(kubeconfig: string, stack: AsyncDisposableStack, server?: string) {
  const text = await readUserFile(kubeconfig);
  try {
    const options = { ...readKubeconfig(text), ...server === undefined ? {} : { endpoints: [server] } };
    const transport = createTransport({ ...options, remote: false, http2: "only", requestTimeoutMs }, cliPlatform());
    stack.defer(transport.close);
    const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-bench" });
    await client.raw("/version");
    return { transport, client, openWatch: rawHttp2WatchOpener(options, stack) };
  } catch (cause) {
    const reason = errorMessage(cause);
    throw new CliError(exitCode.usage, `Cannot use ${kubeconfig}: ${reason}`, { cause });
  }
}

async function runCli({ program, directory, ...cli }: Cli, home: string, args: readonly string[]): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command(program, {
    args: [...cli.args, ...args],
    cwd: directory,
    env: { SAUROPOD_HOME: home, KUBECONFIG: `${home}/kubeconfig` },
    stdin: "null",
  }).output();
  if (success) return new TextDecoder().decode(stdout);
  const stderrTail = new TextDecoder().decode(stderr).trim().split("\n").slice(-3).join("\n");
  throw new CliError(exitCode.failed, `cluster ${args[0]} failed in ${directory}:\n${stderrTail}`);
}
