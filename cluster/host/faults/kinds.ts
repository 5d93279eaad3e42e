/**
 * The kinds of faults. One entry here is a verb of `chaos`, a step of experiment files and a part of their schema
 * (docs/development/add-a-fault.md).
 */
import { normalizeToAscii, ValueError } from "../../../base/values/mod.ts";
import type { LinkCondition } from "../../../platform/faults/mod.ts";
import { CliError, exitCode, usageError } from "../../system/portable.ts";
import { controlPlaneWorkersOf, type Flag, type Flags, type Instance, type ParsedValue } from "../../model/mod.ts";
import { duration, parseFraction, parseObjectName } from "../../options/portable.ts";
import {
  type FaultDraft,
  networkFaultOf,
  outagesOfTarget,
  powerLossOf,
  processesOfTarget,
  requireEffect,
} from "./effects.ts";
import { withControlPlaneNotes } from "./control_plane_nodes.ts";
import { type DiskFaultContext, diskFaultOf } from "./disks.ts";
import {
  defaultGracePeriodMs,
  parseGracePeriod,
  shutdownOf,
  shutdownPeriodsOf,
  type ShutdownStage,
} from "./shutdown.ts";
import type { Fault, FaultIntent } from "./table.ts";
import {
  type FaultableCluster,
  isPodSelector,
  placeholderOf,
  resolveSides,
  resolveTargets,
  standingWordsOf,
  type Target,
} from "./targets.ts";

type Values<F> = {
  readonly [Name in keyof F]: F[Name] extends { value: string }
    ? ParsedValue<F[Name]> | (F[Name] extends { default: number } | { required: true } ? never : undefined)
    : boolean;
};

/** A request for a fault, from the command line or from a step of an experiment. */
export interface FaultRequest {
  readonly verb: FaultVerb;
  /** A list of targets, or for a fault of the network a list for each side. */
  readonly targets: readonly string[];
  /** The parsed values of the kind's options. */
  readonly options: Readonly<Record<string, unknown>>;
}

export interface FaultKind {
  readonly summary: string;
  /** Whether the fault lies between sides, or hits each of its targets. */
  readonly takes: "sides" | "targets";
  readonly options: Flags;
  readonly examples: readonly string[];
  readonly needsFaultyDisks?: boolean;
  /** @param isStanding whether the request is the intent of a fault that was injected earlier */
  plan(request: FaultIntent, cluster: FaultableCluster, isStanding: boolean): Promise<FaultDraft[]>;
}

/** Timers of `--for` are limited, so that a typing error does not make a fault look temporary. */
const longestMs = 7 * 24 * 3_600_000;

export function parseFaultDuration(text: string): number {
  const ms = duration(text);
  if (ms <= 0 || ms > longestMs) throw new ValueError("Must be from 1ms to 168h.");
  return ms;
}

/** Returns a parser that also takes a sign. */
function signed(parse: (text: string) => number): (text: string) => number {
  return (text) => {
    const [, sign, rest = ""] = /^([-+]?)(.*)$/s.exec(normalizeToAscii(text)) ?? [];
    return sign === "-" ? -parse(rest) : parse(rest);
  };
}

export const namespaceOption = {
  value: "<name>",
  short: "-n",
  help: "namespace of pod/NAME and of a selector's pods",
  parse: parseObjectName,
  defaultText: "default",
} as const satisfies Flag;

const commonOptions = {
  for: {
    value: "<duration>",
    help: "heal the fault after this time",
    parse: parseFaultDuration,
    defaultText: "it lasts until chaos heal",
  },
  namespace: namespaceOption,
} as const satisfies Flags;

const leader = { help: "if the target is a kind such as store, choose its current leader" } as const satisfies Flag;
const oneWay = { help: "affect only the traffic from the first side to the second" } as const satisfies Flag;

interface Definition<F> {
  readonly summary: string;
  readonly options: F;
  readonly examples?: readonly string[];
}

/** Defines a fault that hits each target by itself. With the option `leader`, a kind of component stands for one instance. */
function onTargets<const F extends Flags>(
  { summary, options, examples = [], needsFaultyDisks = false, effects }: Definition<F> & {
    /** The simulator wraps its disks only for such faults, because that slows every write. */
    readonly needsFaultyDisks?: boolean;
    effects(
      target: Target,
      values: Values<F & typeof commonOptions>,
      cluster: FaultableCluster,
      context: DiskFaultContext & { readonly stage: ShutdownStage },
    ): Omit<FaultDraft, "targets">;
  },
): FaultKind {
  return {
    summary,
    examples,
    needsFaultyDisks,
    takes: "targets",
    options: { ...options, ...commonOptions },
    async plan({ targets, options: given, healed = [], withoutPods = [], shutDown = [] }, cluster, isStanding) {
      const kindMeans = isStanding || !("leader" in options) ? "all" : given.leader === true ? "leader" : "one";
      const namespace = namespaceOf(given);
      const found = await resolveTargets(targets.join(","), cluster, { namespace, kindMeans, isStanding });
      const remaining = found.filter(({ name }) => !healed.includes(name));
      if (remaining.length === 0) remaining.push(placeholderOf(targets.join(",")));
      // Each value was parsed with its option's definition.
      const values = given as Values<F & typeof commonOptions>;
      const volumes = needsFaultyDisks ? await cluster.crashTestVolumes?.() ?? [] : [];
      function effectsOn(target: Target): Omit<FaultDraft, "targets"> {
        const all = effects(target, values, cluster, {
          volumes,
          isStanding,
          stage: shutDown.includes(target.name) ? "over" : withoutPods.includes(target.name) ? "components" : "pods",
        });
        return { ...all, lines: withControlPlaneNotes(all.lines, [target], cluster) };
      }
      return remaining.map((target) => ({
        // The words of a selector do not name their namespace.
        targets: [
          isPodSelector(target.name) && namespace !== "default" ? `${target.name} in ${namespace}` : target.name,
        ],
        podUids: target.pods.map(({ uid }) => uid),
        ...target.kind === "absent"
          ? { lines: [`${target.name} selects nothing now; its fault applies again when it does`] }
          : effectsOn(target),
        intent: {
          targets: [standingWordsOf([target])],
          options: given,
          ...healed.length > 0 && { healed },
          ...withoutPods.length > 0 && { withoutPods },
          ...shutDown.length > 0 && { shutDown },
        },
      }));
    },
  };
}

function betweenSides<const F extends Flags>(
  { summary, options, examples = [], condition }: Definition<F> & {
    condition(values: Values<F>): Partial<LinkCondition>;
  },
): FaultKind {
  return {
    summary,
    examples,
    takes: "sides",
    options: { oneWay, ...options, ...commonOptions },
    async plan({ targets, options: given }, cluster, isStanding) {
      const namespace = namespaceOf(given);
      const sides = await resolveSides(targets, cluster, { namespace, kindMeans: "all", isStanding });
      // Each value was parsed with its option's definition.
      const whole = { cut: false, delayMs: 0, jitterMs: 0, lossRate: 0, ...condition(given as Values<F>) };
      if (!whole.cut && whole.delayMs + whole.jitterMs + whole.lossRate === 0) {
        throw usageError("A delay of 0 is no fault");
      }
      const draft = networkFaultOf(sides, { condition: whole, oneWay: given.oneWay === true, namespace }, cluster);
      if (!isStanding) requireEffect(draft, sides);
      const words = isStanding ? targets : sides.map(standingWordsOf).map((side) => side || "nobody");
      const podUids = sides.flat().flatMap(({ pods }) => pods.map(({ uid }) => uid));
      const lines = withControlPlaneNotes(draft.lines, sides.flat(), cluster);
      return [{ ...draft, lines, podUids, intent: { targets: words, options: given } }];
    },
  };
}

function namespaceOf({ namespace }: FaultRequest["options"]): string {
  return typeof namespace === "string" ? namespace : "default";
}

/** Returns the components whose clock is to be broken. Pods use the machine's own, which stays as it is. */
function componentsOf(target: Target, cluster: FaultableCluster): Instance[] {
  const instances = processesOfTarget(target, cluster);
  if (instances.length > 0) return instances;
  throw usageError(`${target.name} has no clock of its own`, {
    hint: "name a component, a worker or a control plane",
  });
}

function withoutPods({ name, nodes }: Target): string {
  return nodes.length === 0 ? name : `${name} (without its pods)`;
}

function unaffectedPodsOf({ name, nodes }: Target): string[] {
  return nodes.length === 0 ? [] : [`The clocks of the pods on ${name} are not affected`];
}

export const faultKinds = {
  kill: onTargets({
    summary: "cut the power of a node or a zone, or SIGKILL a component or a pod's containers",
    options: { leader },
    examples: ["kill worker-2 --for 30s", "kill zone=zone-b", "kill store --leader"],
    effects(target, values, cluster) {
      if (target.kind === "machines") return { lines: [`${target.name} is off`], ...powerLossOf(target, cluster) };
      if (values.for === undefined) {
        return {
          lines: [`${target.name} was killed`],
          outages: outagesOfTarget(target, { state: "killed" }, cluster),
          forMs: 0,
        };
      }
      if (target.kind === "pod") {
        throw usageError(`${target.name} cannot stay down, because its kubelet restarts it`, {
          hint: "pause or partition it for a time, or kill its node",
        });
      }
      return { lines: [`${target.name} is down`], outages: outagesOfTarget(target, { state: "down" }, cluster) };
    },
  }),
  shutdown: onTargets({
    summary: "stop a component, a control plane, a node or a zone gracefully: pods end, and components get SIGTERM",
    options: {
      leader,
      gracePeriod: {
        value: "<duration>",
        help: "time in which components must exit, and all pods must end, as the kubelet's shutdownGracePeriod",
        parse: parseGracePeriod,
        default: defaultGracePeriodMs,
        defaultText: "30s",
      },
      criticalGracePeriod: {
        value: "<duration>",
        help: "last part of that time, which is kept for critical pods",
        parse: parseGracePeriod,
        defaultText: "a third of it",
      },
    },
    examples: [
      "shutdown apiserver-0 --for 10s",
      "shutdown worker-2 --for 30s",
      "shutdown zone=zone-b --grace-period 2m",
    ],
    effects(target, { gracePeriod, criticalGracePeriod }, cluster, { stage }) {
      const periods = shutdownPeriodsOf(gracePeriod, criticalGracePeriod);
      return shutdownOf(target, { periods, stage }, cluster);
    },
  }),
  pause: onTargets({
    summary: "SIGSTOP a component, a pod, or a node with its pods; connections stay open but idle",
    options: { leader },
    effects: (target, _, cluster) => ({
      lines: [`${target.name} is paused`],
      outages: outagesOfTarget(target, { state: "paused" }, cluster),
    }),
  }),
  partition: betweenSides({
    summary: "partition components, nodes or pods from each other: their traffic is silently dropped",
    options: {},
    examples: [
      "partition worker-2 --for 1m",
      "partition leader store",
      "partition 'store-0|store-1,store-2'",
      "partition apiserver-0 store --one-way",
    ],
    condition: () => ({ cut: true }),
  }),
  delay: betweenSides({
    summary: "add latency to the traffic between components, nodes or pods",
    options: {
      by: { value: "<duration>", help: "latency to add in each direction, e.g. 75ms", parse: duration, required: true },
      jitter: {
        value: "<duration>",
        help: "maximum random latency to add on top of --by",
        parse: duration,
        default: 0,
        defaultText: "none",
      },
    },
    condition: ({ by, jitter }) => ({ delayMs: by, jitterMs: jitter }),
  }),
  drop: betweenSides({
    summary: "drop a share of the traffic between components, nodes or pods; streams retransmit after 200 ms",
    options: {
      share: { value: "<share>", help: "share of the traffic to drop, e.g. 50%", parse: parseFraction, required: true },
    },
    condition: ({ share }) => ({ lossRate: share }),
  }),
  "disk-full": onTargets({
    summary: "fill the disk of a component, or the crash-test volumes of a node or a pod",
    needsFaultyDisks: true,
    options: {},
    effects: (target, _, cluster, context) => diskFaultOf(target, { full: true }, cluster, context),
  }),
  "slow-disk": onTargets({
    summary: "delay or stall each fsync of a component, or on the crash-test volumes of a node or a pod",
    needsFaultyDisks: true,
    options: {
      by: { value: "<duration>", help: "time to add to each fsync, e.g. 100ms", parse: parseFaultDuration },
      stall: { help: "let no fsync finish until the fault is healed" },
    },
    examples: ["slow-disk leader --by 200ms --for 1m", "slow-disk pod/db-0 --stall"],
    effects(target, { by, stall }, cluster, context) {
      if ((by === undefined) !== stall) throw usageError("A slow disk needs either a time (by) or a stall");
      return diskFaultOf(target, { full: false, stalled: stall, delayMs: by ?? 0 }, cluster, context);
    },
  }),
  clock: onTargets({
    summary: "shift the wall clock of a component, or let its clocks drift",
    options: {
      by: {
        value: "<duration>",
        help: "amount by which to shift the wall clock, e.g. 5m or -90s",
        parse: signed(duration),
      },
      drift: {
        value: "<share>",
        help: "share by which clocks and timers run fast, e.g. 10% or -10%",
        parse: signed(parseFraction),
      },
    },
    examples: ["clock worker-1 --by 10m", "clock scheduler --drift -20%"],
    effects(target, { by = 0, drift = 0 }, cluster) {
      if (by === 0 && drift === 0) throw usageError("A wrong clock needs a step (by), a drift or both");
      if (drift <= -1) throw usageError("A clock cannot stand still", { hint: "chaos pause stops a component" });
      if (Math.abs(by) > 100 * 365 * 24 * 3_600_000) throw usageError("A clock's step is limited to 100 years");
      const words = [
        ...by === 0 ? [] : [`${Math.abs(by) / 1_000} s ${by > 0 ? "ahead" : "behind"}`],
        ...drift === 0 ? [] : [`${Math.round(Math.abs(drift) * 1e4) / 100} % ${drift > 0 ? "fast" : "slow"}`],
      ];
      return {
        lines: [`${withoutPods(target)} clock ${words.join(", ")}`],
        unaffected: unaffectedPodsOf(target),
        clocks: componentsOf(target, cluster).map(({ name }) => ({ component: name, offsetMs: by, drift })),
      };
    },
  }),
  starve: onTargets({
    summary: "starve a component, a pod or a node of CPU: it runs for only a share of each 100 ms",
    options: {
      share: {
        value: "<share>",
        help: "share of the time in which the target may run",
        parse: parseFraction,
        default: 0.1,
        defaultText: "10%",
      },
    },
    examples: ["starve apiserver --share 5% --for 30s"],
    effects(target, { share }, cluster) {
      if (share === 1) throw usageError("A share of 100% is no fault");
      return {
        lines: [`${target.name} runs ${Math.round(share * 1_000) / 10} % of the time`],
        outages: outagesOfTarget(target, { state: "starved", share }, cluster),
      };
    },
  }),
} satisfies Record<string, FaultKind>;

export type FaultVerb = keyof typeof faultKinds;
export const faultVerbs = Object.keys(faultKinds) as readonly FaultVerb[];

function planIntent(
  verb: FaultVerb,
  intent: FaultIntent,
  cluster: FaultableCluster,
  isStanding: boolean,
): Promise<FaultDraft[]> {
  const isSeparate = intent.options.separatesControlPlanes === true;
  return faultKinds[verb].plan(intent, isSeparate ? { ...cluster, separatesControlPlanes: true } : cluster, isStanding);
}

/** Returns the faults that a request stands for in this cluster. @throws CliError if it cannot have them */
export async function planFaults(
  { verb, ...request }: FaultRequest,
  owner: string,
  cluster: FaultableCluster,
): Promise<Fault[]> {
  const forMs = request.options.for;
  // Each fault keeps the options in its intent, and the command line passes all its targets among them.
  const options = Object.fromEntries(
    Object.entries(request.options).filter(([name]) => name in faultKinds[verb].options),
  );
  const plan = (options: FaultRequest["options"]) =>
    planIntent(verb, { targets: request.targets, options }, cluster, false);
  const drafts = await plan(options).catch((error) => {
    // A control plane can have a fault that the runtime refuses for its node, and can be cut off from that node.
    const isRefused = error instanceof CliError && error.code === exitCode.usage;
    if (!isRefused || controlPlaneWorkersOf(cluster.spec).length === 0) throw error;
    return plan({ ...options, separatesControlPlanes: true });
  });
  return drafts.map((draft) => ({ ...typeof forMs === "number" && { forMs }, ...draft, verb, owner }));
}

/** Returns the faults that an injected fault's intent stands for now. @throws CliError if it cannot have them */
export async function replanFaults(fault: Fault, intent: FaultIntent, cluster: FaultableCluster): Promise<Fault[]> {
  const { verb, owner, forMs, endsAtMs } = fault;
  const kind = faultVerbs.find((each) => each === verb);
  if (kind === undefined) throw usageError(`This release has no fault "${verb}"`);
  const drafts = await planIntent(kind, intent, cluster, true);
  return drafts.map((draft) => ({
    ...forMs !== undefined && { forMs },
    ...draft,
    verb,
    owner,
    ...endsAtMs !== undefined && { endsAtMs },
  }));
}
