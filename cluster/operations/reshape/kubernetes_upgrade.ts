/** Moves one machine of a running cluster to the next minor version of Kubernetes (docs/versions.md). */
import type { Node } from "../../../api/gen/types.ts";
import { asRecord, text } from "../../../api/json_value.ts";
import { nodes } from "../../../api/resources.ts";
import { featuresOf, type KubernetesVersion, minorOf } from "../../../api/versions/mod.ts";
import { otherMachineLabel } from "../../../api/volume_binding.ts";
import { adminTls } from "../../host/access/mod.ts";
import { applyNewAddOnObjects } from "../../host/addons/mod.ts";
import { apiAddressOf, type ClusterSpec, definitionOf, isWorkerOnly, otherMachines } from "../../model/mod.ts";
import { failedError, notReadyError, usageError } from "../../system/mod.ts";
import { controlPlaneAddresses, directClient, lockRestarts, refreshJoinSettings } from "../machines/mod.ts";
import type { ReconfigureContext } from "./reshaping.ts";
import { replaceComponents } from "./upgrade.ts";

/** Kubernetes's skew policy lets a kubelet be this many minor versions older than the apiservers. */
const maxKubeletSkew = 3;

/** Refuses a downgrade and a skipped version. The same version is allowed, and finishes an upgrade. @throws CliError */
export function checkVersionStep(spec: ClusterSpec, target: KubernetesVersion): void {
  const { version } = featuresOf(spec);
  const step = minorOf(target) - minorOf(version);
  if (step < 0) {
    throw usageError(`Cluster "${spec.name}" runs Kubernetes ${version}, and cannot go down to ${target}`, {
      hint: "restore a backup from before the upgrade, or create another cluster",
    });
  }
  if (step > 0 && spec.upgradingFrom !== undefined) {
    throw failedError(`The upgrade of cluster "${spec.name}" to Kubernetes ${version} has not finished`, {
      hint: `upgrade to ${version} again first`,
    });
  }
  if (step <= 1) return;
  throw usageError(
    `Cluster "${spec.name}" runs Kubernetes ${version}, and cannot skip a version on the way to ${target}`,
    {
      hint: `upgrade to 1.${minorOf(version) + 1} first`,
    },
  );
}

/** Checks that the other machines stay within Kubernetes's skew policy. @throws CliError */
export async function checkVersionSkew(context: ReconfigureContext, target: KubernetesVersion): Promise<void> {
  const { spec, client, platform } = context;
  const isWorker = isWorkerOnly(spec);
  const servers = isWorker
    ? controlPlaneAddresses(spec)
    : otherMachines(spec).filter(({ state }) => state === "ready").map(apiAddressOf);
  const refuse = (who: string, version: string) =>
    failedError(`This machine cannot go to Kubernetes ${target} while ${who} runs ${version}`, {
      hint: "upgrade that one first",
    });
  for (const server of servers) {
    using other = directClient([server], { tls: adminTls(spec) }, platform);
    const document = await other.raw("/version").then((response) => response.json()).catch((cause) => {
      throw notReadyError(`Cannot read the version of the control plane at ${server}`, { cause });
    });
    const version = text(asRecord(document)["gitVersion"]);
    if (minorOf(version) < minorOf(target) - (isWorker ? 0 : 1)) {
      throw refuse(`the control plane at ${server}`, version);
    }
  }
  if (isWorker) return;
  for (const { metadata, status } of (await client.list<Node>(nodes, { labelSelector: otherMachineLabel })).items) {
    const version = status?.nodeInfo?.kubeletVersion ?? "";
    if (minorOf(version) < minorOf(target) - maxKubeletSkew) throw refuse(`node ${metadata?.name}`, version);
  }
}

/**
 * Records the new version and restarts the components, apiservers first. The spec is the only state, so a rerun after an
 * interruption restarts them all again. The supervisor must run this program. @param all also restarts the balancer
 */
export async function upgradeKubernetes(
  context: ReconfigureContext,
  kubernetesVersion: KubernetesVersion,
  all = false,
): Promise<void> {
  await using _lock = await lockRestarts(context, context.waitMs);
  const spec = await context.changeSpec((current) => {
    const { version } = featuresOf(current);
    return { ...current, kubernetesVersion, ...version !== kubernetesVersion && { upgradingFrom: version } };
  });
  // The store knows nothing of Kubernetes, so it keeps running and keeps its leader.
  const components = (await context.status()).components.filter((each) => !definitionOf(each).isRaftMember);
  await replaceComponents(context, components, all);
  if (!isWorkerOnly(spec)) {
    await refreshJoinSettings(context.client, spec);
    const former = spec.upgradingFrom ?? kubernetesVersion;
    await applyNewAddOnObjects({ ...spec, kubernetesVersion: former }, spec, context.client);
  }
  await context.changeSpec(({ upgradingFrom: _, ...finished }) => finished);
}
