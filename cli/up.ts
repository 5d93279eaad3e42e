import { exitCode, failedError, notReadyError, onSignals, requireLinux, requireUnix } from "../cluster/system/mod.ts";
import {
  type BringUpOptions,
  createCluster,
  type CreateOptions,
  getsKubeconfigContext,
  isLastingProblem,
  type Progress,
  readManifests,
  resumeCluster,
  type UpRequest,
} from "../cluster/operations/lifecycle/mod.ts";
import {
  balancerUrl,
  type ClusterExtras,
  type ClusterSpec,
  hasOtherMachines,
  hasPodNetwork,
  type ImageSource,
  noExtras,
} from "../cluster/model/mod.ts";
import { contextName } from "../cluster/host/kubeconfig/mod.ts";
import { runtimeFallbackNotice } from "../cluster/operations/control/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { checkClusterName, readSpec } from "../cluster/directory/mod.ts";
import { ok, print, printFailure, printNote, printProgress } from "./output.ts";
import { statusJson, statusTable } from "./status.ts";

export interface UpOptions extends UpRequest {
  readonly waitMs: number;
  readonly output: "text" | "json";
  /** Whether to keep a cluster that failed to start, for debugging. */
  readonly retain: boolean;
  /** See {@linkcode BringUpOptions}. Do not set it for restored data, where a standby may hold a Lease. */
  readonly defersStandbys?: boolean;
  readonly seed?: (spec: ClusterSpec) => Promise<void>;
  /** The settings of a configuration file that have no flags. */
  readonly extras?: ClusterExtras;
}

/** Implements `cluster up`: prints one progress line per component, then the status table. */
export async function up(options: UpOptions): Promise<void> {
  requireUnix("A cluster");
  const startedAt = performance.now();
  const platform = cliPlatform();
  const { nodes, images, manifests } = options.extras ?? noExtras;
  // Files are read first, so that a mistake in one is reported before anything is created.
  const objects = await readManifests(manifests);
  if (await readSpec(checkClusterName(options.name)) === null) await fetchImages(images);
  const interrupt = undoOnInterrupt(options.retain, "Interrupted: removing the cluster");
  const spec = await createCluster(
    options,
    {
      ...options,
      bootstrap: { nodes, objects },
      mergeKubeconfig: true,
      onProgress: printProgressEvent,
      onClaimed: interrupt.onClaimed,
    },
    platform,
  ).finally(interrupt.disarm);
  await report(spec, options.output, performance.now() - startedAt);
}

/** Loads and pulls images, in a user namespace where that is needed. */
export async function fetchImages(images: readonly ImageSource[]): Promise<void> {
  if (images.length === 0) return;
  requireLinux("Loading an image");
  const [{ reexecInUserNamespace }, { openImageSource, withImageStore }] = await Promise.all([
    import("../cluster/host/rootless/mod.ts"),
    import("./image.ts"),
  ]);
  for (const image of images) {
    const [verb, name] = "path" in image ? ["load", image.path] : ["pull", image.name];
    const code = await reexecInUserNamespace(["image", verb, name], "null");
    if (code !== null && code !== exitCode.ok) throw failedError(`There is no image ${name}`);
    if (code !== null) continue;
    await withImageStore(async (store) => {
      if ("path" in image) await store.load(await openImageSource(name));
      else if (await store.find(name) === null) await store.pull(name);
    });
    ok(`image ${name}`);
  }
}

export async function start(
  name: string,
  options: Pick<BringUpOptions, "waitMs"> & { output: "text" | "json" },
): Promise<void> {
  const startedAt = performance.now();
  let hasProblems = false;
  const printer = new StartPrinter();
  const onProgress = (event: Progress) => {
    hasProblems ||= event.kind === "notReady";
    printer.onProgress(event);
  };
  const spec = await resumeCluster(checkClusterName(name), { ...options, onProgress }, cliPlatform());
  if (hasProblems && options.output === "text") print((await statusTable(spec, cliPlatform())).text);
  else await report(spec, options.output, performance.now() - startedAt);
  printer.requireUnblocked(name);
  if (hasProblems) printProgress(startedWithProblem(name));
}

function startedWithProblem(name: string): string {
  return `Started, with the problem above. deno task cluster status --name ${name} checks again`;
}

/** Prints the progress of a command that starts an existing cluster, which stays up even if a firewall blocks its pods. */
export class StartPrinter {
  #isBlocked = false;

  readonly onProgress = (event: Progress): void => {
    this.#isBlocked ||= isLastingProblem(event);
    printProgressEvent(event);
  };

  /** @throws CliError with the exit code 3 */
  requireUnblocked(name: string): void {
    if (this.#isBlocked) throw notReadyError(startedWithProblem(name));
  }
}

export function printProgressEvent(event: Progress): void {
  if (event.kind === "ready") {
    ok(`${event.name.padEnd(22)} ${event.detail.padEnd(34)} ${Math.round(event.elapsedMs)} ms`);
  } else if (event.kind === "notReady") printFailure(`${event.name} ${event.detail}`);
  else printNote(event.line);
}

async function report(spec: ClusterSpec, output: "text" | "json", tookMs: number): Promise<void> {
  if (output === "json") print(JSON.stringify(await statusJson(spec, cliPlatform()), null, 2));
  else await reportText(spec, tookMs);
  // Print the notice last, so that the user sees it.
  for (const line of runtimeFallbackNotice(spec)) printProgress(line);
}

async function reportText(spec: ClusterSpec, tookMs: number): Promise<void> {
  const platform = cliPlatform();
  const { text, memory } = await statusTable(spec, platform);
  print(text);
  if (!getsKubeconfigContext(spec)) return printProgress(`Ready in ${(tookMs / 1000).toFixed(2)} s, ${memory}`);
  printProgress(
    `Ready in ${(tookMs / 1000).toFixed(2)} s, ${memory}. kubectl context: ${contextName(spec)} (${balancerUrl(spec)})`,
  );
  if (spec.workers > 0 && hasPodNetwork(spec)) printProgress(`Runtime ${spec.runtime}: pods run any image`);
  if (hasOtherMachines(spec)) printProgress("deno task cluster token create lets other machines join");
  printProgress(
    "Next: kubectl get nodes -o wide   or, without kubectl: deno task cluster kubectl -- get nodes -o wide",
  );
}

/** Removes the cluster on Ctrl-C, but only if this command created it. */
export function undoOnInterrupt(
  retain: boolean,
  message: string,
): Required<Pick<CreateOptions, "onClaimed">> & { disarm(): void } {
  let undo: (() => Promise<void>) | undefined;
  const removeInterruptHandler = onInterrupt(async () => {
    if (undo === undefined || retain) return;
    printProgress(message);
    await undo();
  });
  return { onClaimed: (given) => undo = given, disarm: removeInterruptHandler };
}

/** Runs `body` on Ctrl-C, then exits with 130. Call the result to disarm. */
export function onInterrupt(body: () => Promise<void>): () => void {
  let running: Promise<void> | undefined;
  return onSignals(() => {
    running ??= body().catch((error) => printProgress(String(error))).finally(() => Deno.exit(exitCode.interrupted));
  })[Symbol.dispose];
}
