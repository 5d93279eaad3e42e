/** The sentences of the running account. The page translates them, and a terminal prints them as they are. */
export const sentences = {
  off: "{0} loses power",
  cutOff: "{0} is cut off",
  fault: "Fault: {0}",
  healed: "{0} is healed",
  silent: "{0} has been silent for {1} s; at {2} s it is NotReady",
  overdue: "{0} has been silent for {1} s, and no controller has marked it NotReady yet",
  stuck: "{0}: a container does not run: {1}",
  notReady: "{0} is NotReady",
  nodeReady: "{0} is Ready again",
  command: "$ {0}",
  evicted: "{0}: a pod is evicted",
  evictedMany: "{0}: {1} pods are evicted",
  terminating: "{0}: a pod is ending",
  terminatingMany: "{0}: {1} pods are ending",
  scheduled: "{0}: a new pod is placed",
  scheduledMany: "{0}: {1} new pods are placed",
  podReady: "{0}: a pod is ready",
  podReadyMany: "{0}: {1} pods are ready",
  unready: "{0}: a pod gets no more requests",
  unreadyMany: "{0}: {1} pods get no more requests",
  unschedulable: "{0}: a pod finds no node",
  unschedulableMany: "{0}: {1} pods find no node",
  refused: "An eviction is refused: {0}",
  storeLeader: "{0} is elected to lead the store",
  majority: "{0} of {1} stores run: a majority, so the API works",
  minority: "{0} of {1} stores runs: no majority, so the API stops",
  failing: "Requests to {0} begin to fail",
  recovered: "Requests to {0} succeed again",
  noAnswer: "{0} does not answer, and is not counted: {1}",
  stepFailed: "This step failed: {0}",
  summary: "Pods moved: {0}. Requests failed: {1}.",
} as const;

export interface AccountLine {
  readonly id: number;
  /** Seconds since the account began. */
  readonly atSeconds: number;
  readonly sentence: keyof typeof sentences;
  readonly values: readonly (string | number)[];
  readonly tone: "good" | "warn" | "bad" | "plain";
}

export function englishOf({ sentence, values }: AccountLine): string {
  return sentences[sentence].replace(/\{(\d)\}/g, (_, i) => `${values[Number(i)] ?? ""}`);
}
