/** Turns the flags that name schedulers into contenders, and refuses those that the kind of run cannot have. */
import { basename, resolve } from "node:path";
import { kebabCase } from "../../base/values/mod.ts";
import { requireUnix, usageError } from "../../cluster/system/mod.ts";
import { createClock } from "../../platform/deno/clock.ts";
import { createUserModules } from "../../platform/deno/user_modules.ts";
import type { UserPluginSettings } from "../../scheduler/mod.ts";
import { loadPlugins } from "../../scheduler/replay/evaluator.ts";
import type { SubjectChoice } from "../engine/subjects/choice.ts";
import { type Contender, hasQueue, hasUserPlugins } from "./contenders.ts";
import type { InputOptions } from "./input/options.ts";
import type { LiveOptions } from "./live/run.ts";
import { needsVirtualArrivals, parsePolicy } from "./policy_names.ts";
import { isQueuePolicy } from "./queue/policies.ts";
import { kubernetesContender, subjectContender } from "./subject_contender.ts";

export interface ContenderOptions
  extends
    Pick<InputOptions, "virtual" | "policy">,
    Omit<LiveOptions, "signal" | "onStatus" | "followsJobs" | "concurrency" | "namespace" | "createsNodes"> {
  readonly subject?: SubjectChoice | undefined;
  readonly against?: "kubernetes" | undefined;
  readonly schedulerConfig?: readonly string[] | undefined;
  readonly schedulerCommand?: readonly string[] | undefined;
  readonly schedulerFile?: readonly string[] | undefined;
  readonly schedulerName?: string | readonly string[] | undefined;
}

/** @throws CliError if a plug-in does not load, or several are queue policies */
async function includesQueuePolicy(userPlugins: readonly UserPluginSettings[]): Promise<boolean> {
  const deps = { modules: createUserModules(), clock: createClock(), onFailure: () => {} };
  const loaded = await loadPlugins({ userPlugins }, deps).catch((cause) => {
    throw cause instanceof RangeError ? usageError(`The ${cause.message}`, { cause }) : cause;
  });
  const queues = new Set(loaded.filter(isQueuePolicy).map(({ settings }) => settings.module));
  if (queues.size > 1) throw usageError(`A scheduler has one queue policy, but ${[...queues].join(" and ")} are two`);
  return queues.size > 0;
}

/** A queue packs its jobs unless it is told otherwise, as batch systems do, so that whole nodes stay free for large jobs. */
async function policyContender(label: string): Promise<Contender> {
  const { name, placement, queue, module } = parsePolicy(label);
  const plugin = module === undefined ? undefined : { name: basename(module), module: resolve(module), args: {} };
  const hasQueuePlugin = plugin !== undefined && await includesQueuePolicy([plugin]);
  const own = { name, label, ...queue && { queue }, ...plugin && { plugin, hasQueuePlugin } };
  return { ...own, policy: placement ?? (hasQueue(own) ? "most-allocated" : "default") };
}

/** @param virtualFlag the flag that implies `--virtual`, if one does */
export async function contendersOf(
  options: ContenderOptions,
  virtualFlag: string | undefined,
  notes: string[],
): Promise<Contender[]> {
  const { virtual, policy = [], schedulerConfig = [], schedulerCommand = [], schedulerFile = [] } = options;
  if ((options.subject ?? "sauropod") !== "sauropod") return [await subjectContender(options, virtualFlag)];
  const liveOnly = (["schedulerCommand", "schedulerFile", "against", "controlPlanes", "allInOne", "warmUp"] as const)
    .find((name) => options[name] !== undefined && options[name] !== false);
  if (virtual && liveOnly) {
    throw usageError(`--${kebabCase(liveOnly)} needs a live cluster: leave out ${virtualFlag ?? "--virtual"}`);
  }
  if (!virtual) requireUnix("A live benchmark");
  // Beside somebody's scheduler, which can only run live, a policy that needs virtual time is simulated.
  const maySimulate = virtual || schedulerCommand.length + schedulerFile.length > 0;
  const unfit = policy.find((each) => !maySimulate && needsVirtualArrivals(each));
  if (unfit !== undefined) throw usageError(`--policy ${unfit} needs --virtual`);
  const schedulerNames = schedulerNamesOf(options);
  const contenders = await Promise.all(policy.map(policyContender));
  for (const [i, file] of schedulerConfig.entries()) {
    const { readSchedulerProfiles } = await import("../../cluster/compat/scheduler/mod.ts");
    const profiles = await readSchedulerProfiles(file, (line) => notes.push(line));
    if (virtual && profiles.some(({ extenders }) => extenders?.length)) {
      throw usageError(`${file} has extenders, which need a live cluster: leave out ${virtualFlag ?? "--virtual"}`);
    }
    const hasQueuePlugin = await includesQueuePolicy(profiles.flatMap(({ userPlugins = [] }) => userPlugins));
    const schedulerName = schedulerCommand.length === 0 ? schedulerNames[i] : undefined;
    if (schedulerName !== undefined && profiles.every((each) => each.schedulerName !== schedulerName)) {
      throw usageError(`--scheduler-name ${schedulerName}: ${file} has no such profile`);
    }
    contenders.push({
      name: file,
      profiles,
      ...schedulerName && { schedulerName },
      ...hasQueuePlugin && { hasQueuePlugin },
    });
  }
  const queued = contenders.find(hasQueue);
  if (!maySimulate && queued !== undefined) throw usageError(`${queued.name} is a queue policy, which needs --virtual`);
  if (virtual && contenders.some((each) => hasUserPlugins(each) && !hasQueue(each))) {
    notes.push("Virtual time does not call a plug-in's permit, preBind, bind and postBind.");
  }
  for (const [i, each] of virtual ? [] : contenders.entries()) {
    if (!hasQueue(each) && !needsVirtualArrivals(policy[i] ?? "default")) continue;
    contenders[i] = { ...each, isSimulated: true };
    notes.push(`${each.label ?? each.name} is simulated: its decisions take no time, whereas the live schedulers' do.`);
  }
  for (const [i, command] of schedulerCommand.entries()) {
    // The variables that a command begins with may hold a password, and the name is published.
    const program = /^\s*(?:\w+=(?:"[^"]*"|'[^']*'|[^\s"'])*\s+)*([^\s=]+)(\s|$)/.exec(command)?.[1];
    contenders.push({ name: program?.split("/").at(-1) || "scheduler", command, schedulerName: schedulerNames[i] });
  }
  for (const file of schedulerFile) {
    const definition = await (await import("./scheduler_file/read.ts")).readSchedulerFile(file, notes);
    const { name, schedulerName, periodMs, kubernetesVersion } = definition;
    if (kubernetesVersion !== undefined && options.kubernetesVersion === undefined) {
      notes.push(`${name} runs on Kubernetes ${kubernetesVersion}, as its file says.`);
    }
    contenders.push({ name, file, definition, schedulerName, ...periodMs !== undefined && { periodMs } });
  }
  if (contenders.length === 0) contenders.push({ name: "default", policy: "default" });
  if (options.against !== undefined) contenders.push(await kubernetesContender());
  const names = numberRepeats(contenders.map(({ name }) => name));
  const labels = numberRepeats(contenders.map(({ name, label }) => label ?? name));
  return contenders.map(({ label: _label, ...each }, i) => {
    const name = names[i] ?? each.name;
    const label = labels[i] ?? name;
    return label === name ? { ...each, name } : { ...each, name, label };
  });
}

/** Returns a name for each command, or without commands for each configuration. A single name goes to all of them. */
function schedulerNamesOf(
  { schedulerName = [], schedulerCommand = [], schedulerConfig = [] }: ContenderOptions,
): string[] {
  const names = [schedulerName].flat();
  const count = schedulerCommand.length || schedulerConfig.length;
  if (names.length === 0 || names.length === count) return names;
  if (count === 0) throw usageError("--scheduler-name goes with --scheduler-command or --scheduler-config");
  if (names.length === 1) return new Array(count).fill(names[0]);
  const flag = schedulerCommand.length > 0 ? "--scheduler-command" : "--scheduler-config";
  throw usageError(`There are ${names.length} of --scheduler-name and ${count} of ${flag}`, {
    hint: "give one name for all, or one for each, in the same order",
  });
}

/** Tells equal words apart: the second `a` becomes `a (2)`. */
function numberRepeats(words: readonly string[]): string[] {
  return words.map((word, i) => {
    const before = words.slice(0, i).filter((each) => each === word).length;
    return before === 0 ? word : `${word} (${before + 1})`;
  });
}
