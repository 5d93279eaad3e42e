/** The limits and fixed times of `bench`. docs/bench.md and docs/traces.md state those that users meet. */
export const maxVirtualPods = 2_000_000;
export const maxLivePods = 200_000;
export const maxTraceBytes = 256 * 2 ** 20;
/** A table's header must be among this many lines, not counting empty ones and comments, and at most this long. */
export const maxTitleLines = 50;
export const maxHeaderLength = 2 ** 16;
/** The cells of free text in one row of sacct may hold this many delimiters. */
export const maxDelimitersInText = 64;
/** The report tells this many reasons for leaving out rows apart. */
export const maxLeftOutReasons = 12;
export const maxRuns = 1_000;
/** A live run whose last pod would arrive later than this is refused. */
export const maxLiveMs = 12 * 3_600_000;

/** One call of a user's queue policy may start thousands of jobs, so it gets longer than other calls of a plug-in. */
export const admitCallMs = 60_000;
/** Bounded slowdown counts a shorter job as this long. @see Feitelson et al., "Theory and Practice in Parallel Job Scheduling" */
export const slowdownBoundMs = 10_000;
/** A table of the text report shows this many users, sizes or priorities, and one of the page ten times as many. */
export const shownGroups = 10;

/** The pods of a live gang are bound one by one, so a gang counts as split only if a part waits longer than this. */
export const splitGangMs = 1_000;
/** A pod is no longer submitted again once it was removed this often while no other pod arrived or finished. */
export const maxFruitlessRestarts = 20;

/** The calls in flight of a closed loop, and the bound of an open one. */
export const concurrency = 64;
export const maxInFlight = 2_000;
/** A live run stops waiting when no pod was bound or has ended for this long. */
export const stalledMs = 60_000;
/** It stops sooner if the scheduler has called every waiting pod unschedulable. This exceeds the longest back-off. */
export const unschedulableMs = 12_000;
/** When every job of a live run has started, the run waits only for the ends that come within this time. */
export const lastEndsMs = 60_000;
/** The default time that the scheduler of a file gets for each step of its start. */
export const schedulerStartMs = 120_000;
export const maxSchedulerPorts = 100;
/** A run keeps this many characters of each command's output, and a failure quotes the last lines of it. */
export const keptLogLength = 2 ** 20;
export const logExcerpt = { lines: 5, lineLength: 500 };
/** The time that a scheduler gets to see new nodes, since they reach it by another watch than pods. */
export const nodeSettleMs = 500;

/** A backlog grows if it gains more than this share of all pods, and more than `pods`. A run's end is at least `endMs` long. */
export const backlogGrowth = { share: 0.01, pods: 2, endMs: 1_000 };
/** Nodes count as full from this allocated share of a resource. */
export const fullShare = 0.95;
/** If a pod has waited this long at the last arrival, this many waiting pods are read, to see whether they lack room. */
export const inspectedAfterMs = 100;
export const inspectedPods = 20;
/** A process is saturated from this share of a core, and the machine from this share of all. Below `idle`, CPU time is not its limit. */
export const cpuUse = { saturated: 0.9, idle: 0.25 };
/** Without `--pods`, a point of a curve has `pods`, or more to last `seconds`, or fewer to end after `longestSeconds` or fit the nodes. */
export const point = { pods: 1_000, seconds: 10, longestSeconds: 40, fewestPods: 40, filledShare: 0.8 };
/**
 * The search of `--slo` ends when a rate that misses the limit is within `resolution` of one that meets it. It gives up
 * after `fruitlessRuns` rates that kept up and missed it.
 */
export const rateSearch = { resolution: 0.08, lowestRate: 1, shortestRunMs: 1_000, fruitlessRuns: 3, maxSteps: 20 };

/** The warm-up schedules batches until two in a row are not this much cheaper than the cheapest before. */
export const warmUp = { batchPods: 500, gain: 0.05, maxPods: 6_000, maxMs: 25_000 };

/** A pod is slow if it takes this many times the median. A pause explains it by covering this share of the excess. */
export const slowFactor = 3;
export const explainedShare = 1 / 3;

/** The timeline has a row for each instant with a change, and is thinned evenly to stay below this many. */
export const maxTimelineRows = 100_000;
export const plotPoints = 400;
/** Pods of one shape share an object. The cache of them is emptied at this size. */
export const maxCachedShapes = 20_000;
/** A rate or a factor beyond this, or below its inverse, would make times too long or too short to be exact. */
export const maxFactor = 1_000_000;
