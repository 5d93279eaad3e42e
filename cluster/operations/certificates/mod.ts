/**
 * Replaces the CAs and the ServiceAccount key of a running cluster. Every component trusts a key before any uses it, and
 * a key is dropped only when none does. A rotation can therefore be interrupted at any point and simply rerun.
 */
import type { Node } from "../../../api/gen/types.ts";
import { nodes } from "../../../api/resources.ts";
import { machineAddressAnnotation } from "../../../api/volume_binding.ts";
import { forgetUnfinished, recordUnfinished } from "../../directory/mod.ts";
import { adminClient } from "../../host/access/mod.ts";
import {
  beginOverlap,
  dropFormerKeys,
  endRotation,
  findUnusablePkiFiles,
  readRotationStep,
  readSwitchTime,
  requireIntactPki,
  rollRotationForward,
  switchToNewKeys,
  trustNewKeys,
} from "../../host/pki/mod.ts";
import { ownVersions } from "../../host/supervisor/mod.ts";
import { definitionOf, runtimeOf } from "../../model/mod.ts";
import { failedError } from "../../system/mod.ts";
import { storeAlarmProblems } from "../control/mod.ts";
import {
  corefileHint,
  findCorefileProblem,
  type ReconfigureContext,
  replaceComponents,
  rollAddOns,
} from "../reshape/mod.ts";
import { waitForCachedTokens } from "./cached_tokens.ts";
import { publishTrust } from "./published.ts";

const verb = "certificates rotate";

/** @returns whether the former keys are still trusted @throws CliError */
export async function rotateCertificates(
  context: ReconfigureContext,
  { dropsOldKeys, warn }: { readonly dropsOldKeys: boolean; readonly warn: (line: string) => void },
): Promise<boolean> {
  const { spec, directory: root, platform, platform: { disk }, report } = context;
  const site = { root, disk, warn };
  // The administrator's certificate changes, so each step has a client of its own.
  const current = () => ({ ...context, client: adminClient(spec, platform) });
  await rollRotationForward(site);
  let step = await readRotationStep(root, disk);
  await requireRotatable(current());
  // A rotation without the flag goes through the same steps up to the overlap, so only a record tells that more was asked for.
  if (dropsOldKeys && step !== "overlap") {
    const repetition = `${verb} --drop-old-keys --name ${spec.name}`;
    await recordUnfinished(root, { verb, repetition, isMandatory: true }, disk);
  }
  if (step === null || (step === "overlap" && !dropsOldKeys)) {
    await trustNewKeys(site, spec.name);
    step = "trust";
  }
  if (step === "trust") {
    await restartComponents(current());
    await publishTrust(current(), warn);
    report("every component trusts the new CAs and the new ServiceAccount key");
    await switchToNewKeys(site);
    step = "switch";
  }
  if (step === "switch") {
    await restartComponents(current());
    const switchedAtMs = platform.clock.now();
    await publishTrust(current(), warn);
    // Add-ons read the CAs only when they start.
    if (spec.storeOnly !== true) await rollAddOns(current());
    if (!dropsOldKeys) await forgetUnfinished(root, verb, disk);
    await beginOverlap(site, switchedAtMs);
    report("components, kubeconfigs and tokens use the new keys");
    step = "overlap";
  }
  if (step === "overlap") {
    if (!dropsOldKeys) return true;
    if (spec.storeOnly !== true && runtimeOf(spec).images !== "none") {
      await waitForCachedTokens(current(), await readSwitchTime(site), warn);
    }
    await dropFormerKeys(site);
  }
  await restartComponents(current());
  await publishTrust(current(), warn);
  if (spec.storeOnly !== true) await rollAddOns(current());
  await forgetUnfinished(root, verb, disk);
  await endRotation(site);
  report("the former keys, and all that they signed, are refused");
  return false;
}

/** The store's members use no certificates on a single machine, and keep running. */
async function restartComponents(context: ReconfigureContext): Promise<void> {
  const components = (await context.status()).components.filter((each) => !definitionOf(each).isRaftMember);
  await replaceComponents({ ...context, report() {} }, components, true);
}

async function requireRotatable({ spec, platform, client, status }: ReconfigureContext): Promise<void> {
  const refusal = (reason: string, hint: string) =>
    failedError(`Cannot replace the keys of cluster "${spec.name}": ${reason}`, { hint });
  const anew = `move its objects to a new cluster: snapshot save --name ${spec.name}, then snapshot restore --name NEW`;
  if (spec.roster !== undefined || spec.joined !== undefined) {
    throw refusal("it is set up for several machines, to which new keys cannot be distributed", anew);
  }
  if (spec.federation !== undefined) {
    throw refusal("it is part of a federation, whose hub holds its members' CAs and tokens", anew);
  }
  if ((await status()).versions?.sauropod !== ownVersions.sauropod) {
    throw refusal("it runs another version", `deno task cluster upgrade --name ${spec.name}`);
  }
  await requireIntactPki(spec.name, platform.disk);
  const [unusable] = await findUnusablePkiFiles(spec, [], platform.disk);
  if (unusable !== undefined) throw refusal(unusable, "put a copy back, or restore a backup");
  // An apiserver that cannot publish the new CAs does not become ready.
  const [alarm] = await storeAlarmProblems(spec, platform);
  if (alarm !== undefined) throw refusal(alarm.cause, alarm.cure);
  // The DNS would keep its old pods, which cannot reach the apiservers once these have new certificates.
  const corefileProblem = spec.storeOnly === true ? undefined : await findCorefileProblem(client);
  if (corefileProblem !== undefined) throw refusal(`new DNS pods would refuse the ${corefileProblem}`, corefileHint);
  if (spec.listen === undefined) return;
  const joined = (await client.list<Node>(nodes)).items
    .filter(({ metadata }) => metadata?.annotations?.[machineAddressAnnotation] !== undefined);
  if (joined.length === 0) return;
  throw refusal(
    `the nodes of other machines would lose access: ${joined.map(({ metadata }) => metadata?.name).join(", ")}`,
    "run leave there or delete their Nodes, and let them join again afterwards",
  );
}
