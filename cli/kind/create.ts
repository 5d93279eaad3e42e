/** Implements `kind create cluster`, which is `up` with kind's defaults, names and messages. */
import { directoryState, readCreationProgress } from "../../cluster/directory/mod.ts";
import { createCluster, readManifests } from "../../cluster/operations/lifecycle/mod.ts";
import { controlPlaneRole } from "../../cluster/compat/config/mod.ts";
import { defaultOrigin, hasOwnPodNetwork, resizeNodeList } from "../../cluster/model/mod.ts";
import { CliError, failedError } from "../../cluster/system/mod.ts";
import { checkKindName, findKindCluster, nodeNamesOf, sauropodClusterName } from "../../cluster/compat/kind/mod.ts";
import { contextName } from "../../cluster/host/kubeconfig/mod.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import { configurableFlags, type UpFlags, versionNamedBy } from "../../cluster/options/mod.ts";
import { type ResolvedConfiguration, upRequestOf } from "../../cluster/request/mod.ts";
import { resolveWithFile, saveConfigurationRecord } from "../config.ts";
import { defaultsOf } from "../frame.ts";
import { ok, printNote, printProgress } from "../output.ts";
import { fetchImages, printProgressEvent, undoOnInterrupt } from "../up.ts";
import { flagsToEnvVariables } from "./advice.ts";
import { useKubeconfig } from "./clusters.ts";

export interface CreateFlags {
  /** Defaults to the name in the configuration file, then to `kind`. */
  readonly name: string | undefined;
  readonly config: string | undefined;
  readonly image: string | undefined;
  readonly retain: boolean;
  readonly wait: number | undefined;
  readonly kubeconfig: string | undefined;
}

/** The minimum timeout. Scripts may pass a short `--wait` or none, because kind does not fail when it expires. */
const minWaitMs = 120_000;

export async function create(flags: CreateFlags): Promise<void> {
  try {
    await createAsKind(flags);
  } catch (cause) {
    if (!(cause instanceof CliError)) throw cause;
    throw failedError(`failed to create cluster: ${flagsToEnvVariables(cause.message)}`, {
      hint: cause.hint && flagsToEnvVariables(cause.hint),
      cause,
    });
  }
}

/** Refuses in kind's words. What an interrupted creation left before it started anything is no obstacle. */
async function requireNoCluster(kindName: string): Promise<void> {
  const existing = await findKindCluster(kindName);
  if (existing === null) return;
  const { disk } = cliPlatform();
  if (await directoryState(existing.name, disk) === "discardable") return;
  const isUnfinished = await readCreationProgress(existing.name, disk) !== null;
  throw failedError(`node(s) already exist for a cluster with the name "${kindName}"`, {
    hint: isUnfinished
      ? `its creation has not finished: deno task cluster start --name ${existing.name} finishes it`
      : undefined,
  });
}

async function createAsKind(flags: CreateFlags): Promise<void> {
  useKubeconfig(flags.kubeconfig);
  const { record, kindName } = await configure(flags);
  await requireNoCluster(kindName);
  printProgress(`Creating cluster "${kindName}" ...`);
  // The cast is safe, because each value came from its flag's parser.
  const given = record.values as UpFlags;
  const { nodes, images, manifests } = record.extras;
  const objects = await readManifests(manifests);
  await fetchImages(images);
  const request = await upRequestOf(record, printNote);
  const interrupt = undoOnInterrupt(flags.retain, "Interrupted: removing the cluster");
  const spec = await createCluster(
    { ...request, kindName, workerNames: nodeNamesOf(kindName, nodes) },
    {
      waitMs: Math.max(flags.wait ?? 0, given.wait, minWaitMs),
      retain: flags.retain,
      bootstrap: { nodes, objects },
      mergeKubeconfig: true,
      seed: () => saveConfigurationRecord(given.name, record),
      onProgress: (event) =>
        event.kind === "ready"
          ? undefined
          : printProgressEvent(event.kind === "log" ? { ...event, line: flagsToEnvVariables(event.line) } : event),
      onClaimed: interrupt.onClaimed,
    },
    cliPlatform(),
  ).finally(interrupt.disarm);
  ok(`Ready after ${(performance.now() / 1000).toFixed(1)}s`);
  const file = !flags.kubeconfig ? "" : ` --kubeconfig ${flags.kubeconfig}`;
  printProgress(`Set kubectl context to "${contextName(spec)}"\nYou can now use your cluster with:\n`);
  printProgress(`kubectl cluster-info --context ${contextName(spec)}${file}`);
}

/** Resolves the settings from the file and the environment as `up` does, then applies kind's defaults. */
async function configure(
  flags: CreateFlags,
): Promise<{ record: ResolvedConfiguration; kindName: string }> {
  const { given, sources } = defaultsOf(configurableFlags);
  // SAUROPOD_NAME does not apply to kind commands.
  const others = new Map([...sources].filter(([name]) => name !== "name"));
  const kubernetesVersion = flags.image ? versionNamedBy(flags.image) : null;
  if (kubernetesVersion !== null) others.set("kubernetesVersion", "flag");
  else if (flags.image) printNote(`The tag of ${flags.image} names no version of Kubernetes, so the image is ignored`);
  // The profile is known this early, because the file's timers must fit it.
  const timers = sources.has("timers") ? given.timers : "upstream";
  const { values, origins, extras, optionalRanges } = await resolveWithFile(
    { given: { ...given, timers, ...kubernetesVersion !== null && { kubernetesVersion } }, sources: others },
    flags.config || undefined,
  );
  const isUnset = (name: string) => origins[name] === defaultOrigin;
  const kindName = checkKindName(flags.name ?? (isUnset("name") ? "kind" : String(values.name)));
  // Never fall back to the process runtime, which cannot run a test suite's images.
  const runtime = values.runtime === "auto" ? "container" : (values as UpFlags).runtime;
  const isIsolable = runtime !== "auto" && hasOwnPodNetwork({ runtime }) && values.cniConfDir === undefined;
  if (isIsolable && values.isolateNodes === false && !isUnset("isolateNodes")) {
    printNote(`Nodes share this machine's files and ports (${origins.isolateNodes})`);
  }
  const defaults = {
    controlPlanes: 1,
    workers: 1,
    allInOne: (values.controlPlanes ?? 1) === 1,
    isolateNodes: isIsolable,
  };
  const unsetDefaults = Object.entries(defaults).filter(([name]) => isUnset(name));
  const all: Record<string, unknown> = {
    ...values,
    ...Object.fromEntries(unsetDefaults),
    runtime,
    name: sauropodClusterName(kindName),
  };
  const single = [{ isHollow: false, labels: { [controlPlaneRole]: "" }, taints: [] }];
  const nodes = resizeNodeList(extras.nodes.length > 0 ? extras.nodes : single, all as UpFlags);
  return { kindName, record: { values: all, origins, optionalRanges, extras: { ...extras, nodes } } };
}
