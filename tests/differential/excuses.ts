/** Decides which differences the known ones excuse. */
import { deviations } from "./deviations.ts";
import type { KnownDifference } from "./known_difference.ts";
import { type Observation, type Recorded, recordedText, sidesOf } from "./recorded.ts";
import type { Result } from "./suite.ts";
import type { Target } from "./target.ts";

type Version = Target["kubernetesVersion"] | undefined;

/** Returns the entries that cover the difference, and whether they have also compared all of its content. */
function coverOf({ group, name, category, detail }: Observation, version: Version) {
  const entries = deviations.filter((entry) =>
    (entry.kubernetesVersion ?? version) === version && (entry.categories?.includes(category) ?? true) &&
    (entry.cases?.test(`${group}: ${name}`) ?? true) && entry.detail.test(detail)
  );
  const [theirs = "", ours = ""] = sidesOf(detail);
  const normalized = (side: string) =>
    entries.reduce((text, { normalize }) => normalize?.(text) ?? text, side).split("; ").sort().join();
  const normalizing = entries.filter(({ normalize }) => normalize !== undefined);
  const others = entries.filter(({ normalize }) => normalize === undefined);
  if (normalizing.length === 0 || normalized(theirs) !== normalized(ours)) {
    return { entries: others, isCompared: false };
  }
  const hasEffect = ({ normalize }: KnownDifference) => [theirs, ours].some((side) => normalize?.(side) !== side);
  const doubtful = normalizing.filter((entry) => hasEffect(entry) && entry.hasSameContent?.(theirs, ours) === false);
  return doubtful.length > 0
    ? { entries: [...others, ...doubtful], isCompared: false }
    : { entries: normalizing.filter(hasEffect), isCompared: true };
}

export function isExcused(observation: Observation, recorded: Recorded, version: Version): boolean {
  const { entries, isCompared } = coverOf(observation, version);
  return isCompared || entries.some(({ reason }) => recorded[reason]?.texts.includes(recordedText(observation)));
}

/** Adds the differences that an entry covers to `recorded`. */
export function record(results: readonly Result[], recorded: Recorded, version: Version): void {
  for (const { group, name, differences } of results) {
    for (const difference of differences) {
      const example = { group, name, ...difference };
      for (const { reason } of coverOf(example, version).entries) {
        const own = recorded[reason] ??= { example, texts: [] };
        if (example.detail.length < own.example.detail.length) own.example = example;
        if (!isExcused(example, recorded, version)) own.texts.push(recordedText(example));
      }
    }
  }
}
