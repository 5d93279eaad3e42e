/** Compares what one request did on two sides. */
import { asRecord, getPath, text } from "../../../api/json_value.ts";
import { compareResponses, compareValues, type Difference, separator } from "../compare.ts";
import type { Outcome } from "./player.ts";

/** Removes what each side or run picks for itself, and `managedFields`, which other suites compare. */
function normalized(outcome: Outcome): Outcome {
  const json = JSON.stringify(outcome, (key, value) => {
    if (key === "managedFields") return undefined;
    if (key === "token" && value !== "") return "TOKEN";
    if (key === "resourceVersion" && value !== "") return "VERSION";
    // Kubernetes lists the violations of a LimitRange in the order of a Go map.
    const [, head, list] = key === "message" && /^(.*is forbidden: )\[(.* per .*)\]$/.exec(value) || [];
    return list === undefined ? value : head + list.split(/, (?!but)/).sort().join(", ");
  });
  return JSON.parse(json.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, "TIME").replace(/story-\d+/g, "STORY"));
}

function refusingQuota({ response }: Outcome): string | undefined {
  return /(?:exceeded|failed|status unknown for) quota: ([\w-]+)/.exec(text(getPath(response.body, "message")))?.[1];
}

/**
 * Returns the reviews of mutating webhooks in their order, and then those of validating ones, which run concurrently.
 * Kubernetes admits an update or a deletion again if its cache was stale, and a deletion once for each of its writes, so
 * only the first pass counts.
 */
function firstPass({ reviews }: Outcome, mutatingCalls: number) {
  const mutating = reviews.filter(({ hook }) => hook.startsWith("m"));
  const validating = Map.groupBy(reviews.filter(({ hook }) => hook.startsWith("v")), ({ hook }) => hook);
  const names = mutating.map(({ hook }) => hook);
  const isRepeated = getPath(reviews[0]?.request, "operation") !== "CREATE" && names.length % mutatingCalls === 0 &&
    names.every((name, i) => name === names[i % mutatingCalls]);
  return [
    ...isRepeated ? mutating.slice(0, mutatingCalls) : mutating,
    ...[...validating.keys()].sort().flatMap((hook) => validating.get(hook)?.slice(0, 1) ?? []),
  ];
}

/** Other suites compare whether an empty value is `null`, `[]` or left out, and msgpack has no Go nulls at all. */
function isAboutContent({ category }: Difference): boolean {
  return category !== "zeros";
}

function compareReviews(theirs: Outcome, ours: Outcome): Difference[] {
  const our = firstPass(ours, Infinity);
  const their = firstPass(theirs, our.filter(({ hook }) => hook.startsWith("m")).length);
  const theirHooks = their.map(({ hook }) => hook).join();
  const ourHooks = our.map(({ hook }) => hook).join();
  if (theirHooks !== ourHooks) return [{ category: "reviews", detail: `called: ${theirHooks}${separator}${ourHooks}` }];
  return their.flatMap(({ hook, request }, i) => compareValues(request, asRecord(our[i]?.request), hook[0]))
    .filter(isAboutContent)
    .map(({ detail }) => ({ category: "reviews", detail }));
}

export function compareOutcomes(theirOutcome: Outcome, ourOutcome: Outcome): Difference[] {
  const theirs = normalized(theirOutcome);
  const ours = normalized(ourOutcome);
  const quotas = new Set([theirs, ours].map(refusingQuota));
  // If several quotas refuse a request, Kubernetes names a random one.
  const body = quotas.size === 2 && !quotas.has(undefined) ? theirs.response.body : ours.response.body;
  const differences = compareResponses(theirs.response, { ...ours.response, body });
  if (theirs.response.code !== ours.response.code) return differences;
  return [...differences, ...compareValues(theirs.state, ours.state, "state"), ...compareReviews(theirs, ours)].filter(
    isAboutContent,
  );
}
