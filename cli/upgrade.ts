/** Implements `cluster upgrade`, of the program and of the Kubernetes version. */
import { checkGates } from "../api/feature_gates.ts";
import { apiVersionOf } from "../api/resources.ts";
import { featuresOf, type KubernetesVersion } from "../api/versions/mod.ts";
import { ownVersion } from "../cluster/directory/mod.ts";
import { type ClusterSpec, isWorkerOnly } from "../cluster/model/mod.ts";
import {
  checkVersionSkew,
  checkVersionStep,
  findRemovedApiUses,
  reconfigureCluster,
  type ReconfigureContext,
  upgrade,
  upgradeKubernetes,
} from "../cluster/operations/reshape/mod.ts";
import { failedError, usageError } from "../cluster/system/mod.ts";
import { ok, print, printNote, printProgress, table } from "./output.ts";

interface UpgradeFlags {
  readonly all: boolean;
  readonly kubernetesVersion: KubernetesVersion | undefined;
  readonly dryRun: boolean;
  readonly wait: number;
}

const maxNamesShown = 5;

export async function upgradeCluster({ name, allInOne }: ClusterSpec, flags: UpgradeFlags): Promise<void> {
  const { all, kubernetesVersion: target, dryRun } = flags;
  if (dryRun && target === undefined) throw usageError("--dry-run goes with --kubernetes-version");
  await reconfigureCluster(name, { waitMs: flags.wait, report: ok }, async (context) => {
    if (target !== undefined) return await changeKubernetesVersion(context, target, flags);
    noteOutage(context.spec);
    await upgradeProgram(context, all);
    printProgress(`Cluster "${name}" runs this version`);
    if (all || allInOne) return;
    printNote("The balancer was left running to keep connections open; the next start, or --all, upgrades it");
  });
}

function noteOutage({ joined, roster, controlPlanes, allInOne }: ClusterSpec): void {
  if (joined === undefined && (roster?.machines.length ?? 1) === 1 && (controlPlanes === 1 || allInOne)) {
    printNote("There is only one apiserver, so the API will be briefly unavailable");
  }
}

async function upgradeProgram(context: ReconfigureContext, all: boolean): Promise<void> {
  const running = (await context.status()).versions?.sauropod ?? "an older version";
  // The supervisor is replaced first, so its version does not prove that an interrupted upgrade was completed.
  if (running === ownVersion()) printNote(`The supervisor already runs ${running}; restarting the components anyway`);
  else printProgress(`Upgrading from ${running} to ${ownVersion()}`);
  await upgrade(context, { all });
}

async function changeKubernetesVersion(
  context: ReconfigureContext,
  target: KubernetesVersion,
  { all, dryRun }: UpgradeFlags,
): Promise<void> {
  const { spec } = context;
  const { version } = featuresOf(spec);
  checkVersionStep(spec, target);
  await checkVersionSkew(context, target);
  if (spec.upgradingFrom !== undefined) {
    printNote(`The upgrade to Kubernetes ${target} was interrupted, and is repeated`);
  } else if (version === target) {
    printNote(`The cluster is set to Kubernetes ${target} already, so an upgrade only restarts it`);
  } else if (!isWorkerOnly(spec)) await reportRemovals(context, target);
  if (dryRun) return printProgress("Nothing was changed");
  noteOutage(spec);
  const { versions, components } = await context.status();
  // A process of an earlier release cannot read a spec with another version, so none may remain, not even the balancer.
  if (versions?.sauropod !== ownVersion() || components.some(({ inherited }) => inherited)) {
    printNote("Some processes may be of an earlier release, so all are replaced first, the balancer too");
    await upgradeProgram(context, true);
  }
  printProgress(`Upgrading from Kubernetes ${spec.upgradingFrom ?? version} to ${target}`);
  await upgradeKubernetes(context, target, all);
  printProgress(`Cluster "${spec.name}" runs Kubernetes ${target}`);
}

/** Prints the gates and APIs that the upgrade removes. @throws CliError if stored objects would become unreadable */
async function reportRemovals(context: ReconfigureContext, target: KubernetesVersion): Promise<void> {
  const { spec } = context;
  const { problems, warnings } = checkGates(target, spec.featureGates ?? []);
  for (const problem of problems) print(`A setting becomes obsolete: ${problem}`);
  for (const warning of warnings) print(`After the upgrade, ${warning}`);
  const uses = await findRemovedApiUses(context, featuresOf(spec), featuresOf({ ...spec, kubernetesVersion: target }));
  if (uses.length === 0) return print(`Kubernetes ${target} removes no API that this cluster serves`);
  print(`Kubernetes ${target} removes these APIs:`);
  print(table(
    ["API", "KIND", "SERVED THEN AS", "OBJECTS", "WRITTEN BY", "RECENT REQUESTS"],
    uses.map(({ info, replacement, objects, writers, verbs }) => [
      apiVersionOf(info),
      info.kind,
      replacement === null ? "-" : apiVersionOf(replacement),
      ...[objects, writers, verbs].map(shortList),
    ]),
  ));
  printNote("The cluster's own components, which list and watch every API, need no change");
  const lost = uses.filter(({ replacement, objects }) => replacement === null && objects.length > 0);
  if (lost.length === 0) return;
  throw failedError(
    `Kubernetes ${target} could not read the stored ${lost.map(({ info }) => info.resource).join(", ")}`,
    {
      hint: "delete them first; nothing was changed",
    },
  );
}

function shortList(names: readonly string[]): string {
  const more = names.length > maxNamesShown ? ` and ${names.length - maxNamesShown} more` : "";
  return names.slice(0, maxNamesShown).join(",") + more || "-";
}
