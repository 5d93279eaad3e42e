/** On a cluster's own nodes, ties decide where an installation or an update leaves the pods, so several are judged. */
import type { ClusterContents } from "../../model/contents.ts";
import { nameOf } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import { type Damage, damagesOf } from "../damage.ts";
import type { Evidence } from "../evidence.ts";
import type { SurveySubject } from "../input/input.ts";
import { surveyNodesOf } from "../input/nodes.ts";
import { changesTemplate } from "../input/updates.ts";
import { mayBunchInRollout } from "../preferences.ts";
import { install, type VirtualInstallation } from "./installation.ts";

/** A rollout in which the old pods count against the new ones has many more outcomes than an installation. */
const attempts = { bunching: 8, other: 2 };

/**
 * Returns the installations that have ended differently. On real nodes their seeds are fixed, so that `--seed` cannot
 * choose a lucky one.
 * @returns null if the signal ends them @throws CliError if any of them does not start
 */
export async function installationsOf(
  subject: SurveySubject,
  { seed, signal }: { readonly seed: number; readonly signal: AbortSignal },
): Promise<VirtualInstallation[] | null> {
  const found = new Map<string, VirtualInstallation>();
  for (let i = 1; i <= attemptsFor(subject); i++) {
    const installed = await install(subject, { seed: subject.hasRealNodes ? i : seed, signal });
    if (installed === null) return null;
    found.getOrInsert(placementOf(installed.contents), installed);
  }
  return [...found.values()];
}

export function attemptsFor(subject: SurveySubject): number {
  if (!subject.hasRealNodes) return 1;
  const nodes = surveyNodesOf(subject);
  const mayBunch = subject.application.workloads.some((each) => {
    const update = subject.updates?.get(nameOf(each.object));
    // The worst placement, which no tie decides, is tried for a workload that has no preference and no rule.
    const countsOldPods = mayBunchInRollout(each, nodes) ||
      each.object.kind === "Deployment" && each.template.spec?.affinity?.podAntiAffinity !== undefined;
    return update !== undefined && changesTemplate(each.object, update) && countsOldPods;
  });
  return mayBunch ? attempts.bunching : attempts.other;
}

function placementOf({ pods }: ClusterContents): string {
  return pods.map(({ owner, from }) => `${ownerText(owner)} ${from}`).sort().join();
}

/**
 * Returns the evidence of the first installation, and that of the others which shows further damage. Damage that some
 * installation lacks is marked as uncertain.
 */
export function acrossInstallations(all: readonly (readonly Evidence[])[]): Evidence[] {
  const shown = all.map((own) => new Set(own.flatMap(damagesOf).map(keyOf)));
  return all.flatMap((own, i) =>
    own.flatMap((evidence) => {
      const damages = damagesOf(evidence);
      if (i > 0 && !damages.some((each) => shown.findIndex((keys) => keys.has(keyOf(each))) === i)) return [];
      const rare = damages.filter((each) => !shown.every((keys) => keys.has(keyOf(each)))).map(({ kind }) => kind);
      return { ...evidence, uncertain: [...evidence.uncertain ?? [], ...rare] };
    })
  );
}

/** The place is left out, since the same weakness shows on another node in each installation. */
function keyOf(damage: Damage): string {
  const { kind, object, evidence } = damage;
  const detail = damage.kind === "short"
    ? damage.obstacle?.kind
    : damage.kind === "not evicted"
    ? damage.refusal.reason
    : evidence?.isServed;
  return [object.name, evidence?.loss.kind, kind, detail].join();
}
