/**
 * The sentences of the running account. The page translates them, and a terminal prints them as they are. Each states
 * something that was observed, and none predicts.
 */
export const sentences = {
  off: "{0} loses power",
  cutOff: "{0} is cut off",
  fault: "Fault: {0}",
  healed: "{0} is healed",
  partlyHealed: "One fault of {0} has ended, but another still affects {1}",
  silent: "{0} has been silent for {1} s; the limit is {2} s",
  silentShortened: "{0} has been silent for {1} s; the limit is {2} s here, and {3} s in Kubernetes",
  overdue: "{0} has been silent for {1} s, and no controller has marked it NotReady yet",
  stuck: "{0}: a container does not run: {1}",
  notReady: "{0} is NotReady",
  notReadyAfter: "{0} is NotReady, after {1} s without a heartbeat",
  tookOver: "{0} takes over the controllers, whose timers start anew",
  nodeReady: "{0} is Ready again",
  command: "$ {0}",
  preparing: "Before this step, the demo ends all faults and spreads the pods again",
  created: "{0}: a new pod is created",
  createdMany: "{0}: {1} new pods are created",
  evicted: "{0}: a pod is evicted",
  evictedMany: "{0}: {1} pods are evicted",
  terminating: "{0}: a pod is ending",
  terminatingMany: "{0}: {1} pods are ending",
  scheduled: "{0}: a new pod is placed",
  scheduledMany: "{0}: {1} new pods are placed",
  podReady: "{0}: a pod is ready",
  podReadyMany: "{0}: {1} pods are ready",
  unready: "{0}: a pod is no longer ready",
  unreadyMany: "{0}: {1} pods are no longer ready",
  unschedulable: "{0}: a pod finds no node",
  unschedulableMany: "{0}: {1} pods find no node",
  listsLostPod: "The Service {0} still lists a pod on {1}",
  dropsLostPod: "The Service {0} no longer lists a pod on {1}",
  scaled: "{0}: the desired number of pods is now {1}",
  refused: "An eviction is refused: {0}",
  storeLeader: "{0} is elected to lead the store, in term {1}",
  noLeader: "The store has no leader",
  members: "Members of the store that run: {0} of {1}",
  majority: "The API works: it has accepted a write with {0} of {1} members running",
  failing: "Requests to {0} begin to fail",
  recovered: "Requests to {0} succeed again: the last to fail was sent {1} s ago",
  noAnswer: "{0} does not answer, and is not counted: {1}",
  stepFailed: "This step failed: {0}",
  someFailed: "{0}: {1} of {2} requests failed, within {3} s.",
  stillFailing: "{0}: {1} of {2} requests have failed, and the failures have not ended after {3} s.",
  moreFailed: "{0}: {1} more requests failed, and the failures ended after {3} s in all.",
  failedSeveralTimes: "{0}: {1} of {2} requests failed, in {3} outages of {4} s together.",
  noneFailed: "{0}: all {1} requests succeeded.",
  neverAnswered: "{0} has not answered a request yet, and is not counted.",
  listedLostPod: "The Service {0} listed a pod on a lost node for {1} s.",
  wasNotReady: "{0} was NotReady {1} s after its last heartbeat.",
  wasNotReadyShortened: "{0} was NotReady {1} s after its last heartbeat (Kubernetes waits {2} s).",
  wasEvicted: "The eviction of its pods began {0} s later.",
  wasEvictedShortened: "The eviction of its pods began {0} s later (Kubernetes waits {1} s).",
  moreNotReady: "Other nodes that became NotReady: {0}.",
  wasTakenOver: "A new controller manager started the timers anew.",
  wasElected: "{0} became the store's leader, in term {1}.",
  wasScaled: "The autoscaler took {0} from {1} to {2} pods.",
  becameReady: "New pods that became ready: {0}.",
  neverReady: "New pods that did not become ready: {0}.",
  lacksPods: "At the end, {0} had {1} of {2} pods ready.",
  moreLackPods: "Other workloads that lacked pods: {0}.",
  wasLimited: "The load of {0} stays above its target, because its autoscaler allows at most {1} pods.",
} as const;

/** The sentences that say what a task still lacks, and why the requests to a Service fail. */
export const diagnoses = {
  needsSameCommand: "This part waits for the command exactly as it is shown.",
  needsCommand: "The command failed. If you have changed the cluster, Start over restores it.",
  needsObject: "{0} does not exist.",
  needsModel: "A part of {0} is not modelled, so it cannot count. Open its pod to see which.",
  needsPods: "{0} has {1} of the {2} ready pods that it needs.",
  needsRollout: "The rollout of {0} is not complete.",
  needsEndpoints: "The Service {0} lists no ready pod.",
  needsProbe: "The pods of {0} must keep a readiness probe.",
  needsZones: "{0} has ready pods in {1} of the {2} zones that it needs.",
  needsOwnPods: "The Service {0} lists pods that do not belong to {1}.",
  needsResponse: "A request to {0} gets no response.",
  needsSuccess: "A request to {0} gets the status {1}.",
  needsContent: "The response of {0} does not contain “{1}”.",
  needsTime: "That looks right. It must stay so for {0} s.",
  needsComponent: "No new Deployment has reached {0} yet.",
  needsEvent: "Watch how the cluster reacts… If you have undone the cause, use Start over.",
  serviceIsAbsent: "it does not exist",
  selectsNothing: "no pod has the labels {0}",
  noneIsReady: "none of its pods is ready",
  lacksPort: "its pods have no port named {0}",
  portRefuses: "a pod refuses connections on port {0}",
  timesOut: "a listed pod does not answer",
  answersWith: "a pod answers with the status {0}",
  failsWith: "error: {0}",
  getsNoRequests: "the page sends it no requests",
  responsesNotModelled: "its responses are not modelled",
} as const;

export const templates = { ...sentences, ...diagnoses } as const;

/** The parts of Kubernetes that a line may name as the one that acted. */
export const actors = {
  scheduler: "scheduler",
  kubelet: "kubelet",
  nodes: "node controller",
  taints: "taint eviction controller",
  eviction: "Eviction API",
  endpoints: "EndpointSlice controller",
  autoscaler: "autoscaler",
  ReplicaSet: "ReplicaSet controller",
  StatefulSet: "StatefulSet controller",
  DaemonSet: "DaemonSet controller",
  Job: "Job controller",
} as const;

export type Actor = keyof typeof actors;

export interface Statement {
  readonly sentence: keyof typeof templates;
  readonly values: readonly (string | number)[];
  readonly tone: "good" | "warn" | "bad" | "plain";
  readonly actor?: Actor | undefined;
}

export interface AccountLine extends Statement {
  readonly id: number;
  /** Seconds since the account began. */
  readonly atSeconds: number;
  /** Whether it is part of the summary of a step or an incident. */
  readonly isSummary?: boolean;
}

/** The note of a demo whose timers are not Kubernetes's. Its values are those of {@linkcode timerValuesOf}. */
export const shortenedTimersNote =
  "The timers are shortened: NotReady after {0} s (Kubernetes: {1} s), eviction {2} s later ({3} s), election {4} s ({5} s).";

export interface DemoTimers {
  readonly graceMs: number;
  readonly evictionMs: number;
  readonly electionMs: number;
}

export function timerValuesOf(own: DemoTimers, upstream: DemoTimers): string[] {
  const names = ["graceMs", "evictionMs", "electionMs"] as const;
  return names.flatMap((name) => [`${own[name] / 1_000}`, `${upstream[name] / 1_000}`]);
}

export function fillIn(template: string, values: Statement["values"]): string {
  return template.replace(/\{(\d)\}/g, (_, i) => `${values[Number(i)] ?? ""}`);
}

export function englishOf({ sentence, values, actor }: Statement): string {
  return fillIn(templates[sentence], values) + (actor === undefined ? "" : ` (${actors[actor]})`);
}
