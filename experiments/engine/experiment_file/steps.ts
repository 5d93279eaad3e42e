import { parseSelector, SelectorError } from "../../../api/labels.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { parseChoice, trimSpaceAndQuotes, ValueError } from "../../../base/values/mod.ts";
import {
  type ConfigBuilder,
  type DocumentNode,
  ignoreField,
  taintOfText,
} from "../../../cluster/compat/config/portable.ts";
import {
  defaultGracePeriodMs,
  faultKinds,
  type FaultRequest,
  type FaultVerb,
  faultVerbs,
  parseFaultDuration,
  parseGracePeriod,
} from "../../../cluster/host/faults/mod.ts";
import type { Flag, Flags } from "../../../cluster/model/mod.ts";
import { duration, parseWholeNumber } from "../../../cluster/options/portable.ts";
import * as limits from "../limits.ts";
import { readCommand } from "./commands.ts";
import { namespaceField, readFields } from "./fields.ts";
import { parseAnyReference, parseObjectReference, workloadResources } from "./references.ts";
import type { Action, NemesisAim, ObjectName, PodSelection, Step, Variant } from "./types.ts";

const timeout = {
  value: "<duration>",
  help: "the run fails if the step takes longer",
  parse: parseFaultDuration,
  default: limits.stepTimeoutMs,
} as const satisfies Flag;

function text(help: string) {
  return { value: "<text>", help, parse: trimSpaceAndQuotes, required: true } as const satisfies Flag;
}

function parseCondition(text: string): { type: string; status: string } {
  const [, type, status = "True"] = /^([\w./-]+)(?:=(true|false|unknown))?$/i.exec(trimSpaceAndQuotes(text)) ?? [];
  if (type === undefined) throw new ValueError("Not a condition such as Ready or Degraded=False.");
  return { type, status };
}

export const nemesisFaults = ["kill", "pause", "partition"] as const;

/** The fields of the steps that are not faults of `sauropod chaos`. */
export const stepFields = {
  heal: { heal: { value: "<target>", help: "end the run's faults of a target, or all", parse: trimSpaceAndQuotes } },
  resume: { resume: { value: "<target>", help: "end the pause of a target, or all", parse: trimSpaceAndQuotes } },
  sleep: { sleep: { value: "<duration>", help: "let time pass", parse: parseFaultDuration, required: true } },
  settle: {
    settle: {
      value: "<duration>",
      help: "wait until every component is ready and the store has a leader, and then for this long",
      parse: parseFaultDuration,
      required: true,
    },
  },
  nemesis: {
    nemesis: {
      value: "<duration>",
      help: "inject random faults for this long",
      parse: duration,
      required: true,
    },
    on: {
      value: "<target>",
      help: "pods or nodes to strike, as after one-of/; by default the members of the store",
      parse: trimSpaceAndQuotes,
    },
    namespace: namespaceField,
  },
  wait: {
    wait: text("wait until a workload, Service, pod or node is ready, or a Job has succeeded"),
    condition: { value: "<type>", help: "or until an object of any kind has this condition", parse: parseCondition },
    replicas: { value: "<n>", help: "and has at least this many pods", parse: parseWholeNumber },
    namespace: namespaceField,
    timeout,
  },
  terminate: {
    terminate: text("cut the power of nodes or a zone for good, and delete each Node once it is not Ready"),
  },
  drain: { drain: text("cordon nodes and evict their pods"), timeout },
  uncordon: { uncordon: text("make nodes schedulable again") },
  taint: {
    taint: text("add a taint to nodes"),
    with: { value: "<taint>", help: "the taint, such as a=b:NoExecute", parse: taintOfText, required: true },
  },
  apply: { apply: text("apply a file or directory of manifests") },
  scale: {
    scale: text("change the replicas of a workload"),
    replicas: { value: "<n>", help: "new number of replicas", parse: parseWholeNumber, required: true },
    namespace: namespaceField,
  },
  restart: {
    restart: text("begin a rolling restart of a workload, or shut down and start components one by one"),
    namespace: namespaceField,
  },
  rollback: { rollback: text("return a Deployment to its previous revision"), namespace: namespaceField },
  delete: {
    delete: text("delete pod/NAME, pod-of/OBJECT, all pods of pod/SELECTOR, or one-of/pod/SELECTOR"),
    gracePeriod: {
      value: "<duration>",
      help: "replaces the pods' own; 0s deletes them by force",
      parse: parseGracePeriod,
    },
    namespace: namespaceField,
  },
} as const satisfies Record<string, Flags>;

const verbs = [...faultVerbs, ...Object.keys(stepFields) as (keyof typeof stepFields)[], "run", "exec"] as const;

/** Reads the list of steps. The objects of `apply` are left empty, because reading them is asynchronous. */
export function readSteps(reader: ConfigBuilder, tree: DocumentNode): Step[] {
  const items = reader.items(tree);
  if (items.length > limits.maxSteps) reader.refuse(tree, `too many: the limit is ${limits.maxSteps}`);
  return items.slice(0, limits.maxSteps).flatMap((given) => {
    // `- heal` is short for `- heal: all`.
    const item: DocumentNode = given.kind === "scalar" && ["heal", "resume"].includes(given.text)
      ? { ...given, kind: "mapping", entries: new Map([[given.text, { ...given, text: "" }]]) }
      : given;
    const verb = reader.kindOf(item, verbs);
    const value = item.kind === "mapping" ? item.entries.get(verb ?? "") : undefined;
    if (verb === undefined || value === undefined) return [];
    const action = isFaultVerb(verb)
      ? readFault(reader, item, verb, value)
      : verb === "run" || verb === "exec"
      ? readCommand(reader, item, verb)
      : readAction(reader, item, verb, value);
    const words = reader.items(value).map((each) => each.kind === "scalar" ? each.text : "");
    if (action?.kind === "exec") words.push("--", ...action.command);
    return action === undefined ? [] : [{ ...action, line: item.line, text: [verb, ...words].join(" ") }];
  });
}

/** Returns the steps of `setup` and of `steps`, in the order in which a run takes them. */
export function allStepsOf({ setup = [], steps }: Pick<Variant, "setup" | "steps">): Step[] {
  return [...setup, ...steps];
}

export function namespaceOfRequest({ options }: FaultRequest): string {
  return typeof options.namespace === "string" ? options.namespace : "default";
}

export function isStoreNemesis(step: Step): boolean {
  return step.kind === "nemesis" && step.aim === undefined;
}

function isFaultVerb(verb: string): verb is FaultVerb {
  return Object.hasOwn(faultKinds, verb);
}

function readFault(
  reader: ConfigBuilder,
  item: DocumentNode,
  verb: FaultVerb,
  value: DocumentNode,
): Action | undefined {
  const options = readFields(reader, item, faultKinds[verb].options, { [verb]: ignoreField });
  // A side may itself be a list.
  const targets = reader.items(value).map((side) => reader.items(side).map((each) => reader.text(each)).join(","));
  if (targets.length === 0 || targets.includes("")) {
    return void reader.refuse(value, "needs a target, such as worker-2");
  }
  return options && { kind: "fault", request: { verb, targets, options } };
}

/** @throws ValueError */
function parseDeleted(words: string, namespace: string): { object: ObjectName } | { pods: PodSelection } {
  const [, one, labelSelector] = /^(one-of\/)?(?:(?:pods?|po)\/)?(.*[=(].*)$/s.exec(words) ?? [];
  if (labelSelector === undefined) {
    const [, owner] = words.split(/^pod-of\//);
    const allowed = owner === undefined ? ["pods" as const] : [...workloadResources, "services" as const];
    return {
      object: parseObjectReference(owner ?? words, namespace, allowed, " A selector such as pod/app=web works too."),
    };
  }
  try {
    parseSelector(labelSelector);
  } catch (error) {
    throw error instanceof SelectorError ? new ValueError(`Not a label selector: ${error.message}`) : error;
  }
  return { pods: { namespace, labelSelector, isOne: one !== undefined } };
}

function readAction(
  reader: ConfigBuilder,
  item: DocumentNode,
  kind: keyof typeof stepFields,
  value: DocumentNode,
): Action | undefined {
  function objectOf(given: { namespace: string } | undefined, ...allowed: ObjectName["resource"][]) {
    return given && reader.value(value, (text) => parseObjectReference(text.trim(), given.namespace, allowed));
  }
  switch (kind) {
    case "heal":
    case "resume": {
      const target = readFields(reader, item, stepFields[kind]) && reader.text(value);
      return target === undefined
        ? undefined
        : { kind, target: ["", "all", "true"].includes(target) ? undefined : target };
    }
    case "sleep": {
      const given = readFields(reader, item, stepFields.sleep);
      return given && { kind, ms: given.sleep };
    }
    case "settle": {
      const given = readFields(reader, item, stepFields.settle);
      return given && { kind, ms: given.settle };
    }
    case "nemesis": {
      let faults: NemesisAim["faults"];
      const given = readFields(reader, item, stepFields.nemesis, {
        faults: (list) =>
          faults = reader.items(list).flatMap((each) =>
            reader.value(each, (text) => parseChoice(nemesisFaults, text)) ?? []
          ),
      });
      if (given === undefined) return undefined;
      const { nemesis: ms, on, namespace } = given;
      if (faults?.length === 0) return void reader.refuse(item, `faults needs some of ${nemesisFaults.join(", ")}`);
      if (on !== undefined) return { kind, ms, aim: { on, namespace, faults } };
      return faults === undefined
        ? { kind, ms }
        : void reader.refuse(item, "faults needs on, such as on: statefulset/db");
    }
    case "wait": {
      const given = readFields(reader, item, stepFields.wait);
      if (given?.condition !== undefined) {
        if (given.replicas !== undefined) return void reader.refuse(item, "takes condition or replicas, not both");
        const named = reader.value(value, () => parseAnyReference(given.wait, given.namespace));
        return named &&
          { kind, object: named.object, timeoutMs: given.timeout, condition: { ...given.condition, kind: named.kind } };
      }
      const allowed = [...workloadResources, "replicasets", "services", "pods", "nodes", "jobs"] as const;
      const hint = " Other kinds need condition, such as condition: Ready.";
      const object = given &&
        reader.value(value, (text) => parseObjectReference(text.trim(), given.namespace, allowed, hint));
      if (object?.resource === "jobs" && given?.replicas !== undefined) {
        return void reader.refuse(item, "a Job is awaited until it has succeeded: leave out replicas");
      }
      return given && object &&
        { kind, object, timeoutMs: given.timeout, ...omitUndefined({ replicas: given.replicas }) };
    }
    case "terminate": {
      const given = readFields(reader, item, stepFields.terminate);
      return given &&
        { kind: "fault", request: { verb: "kill", targets: [given.terminate], options: {} }, terminates: true };
    }
    case "drain": {
      const given = readFields(reader, item, stepFields.drain);
      return given && { kind, target: given.drain, timeoutMs: given.timeout };
    }
    case "uncordon": {
      const given = readFields(reader, item, stepFields.uncordon);
      return given && { kind, target: given.uncordon };
    }
    case "taint": {
      const given = readFields(reader, item, stepFields.taint);
      return given && { kind, target: given.taint, taint: given.with };
    }
    case "apply": {
      const path = readFields(reader, item, stepFields.apply) && reader.value(value, (text) => reader.pathOf(text));
      return path === undefined ? undefined : { kind, path, objects: [], assumptions: [] };
    }
    case "scale": {
      const given = readFields(reader, item, stepFields.scale);
      const object = objectOf(given, "deployments", "statefulsets", "replicasets");
      return given && object && { kind, object, replicas: given.replicas };
    }
    case "rollback": {
      const object = objectOf(readFields(reader, item, stepFields.rollback), "deployments");
      return object && { kind, object };
    }
    case "delete": {
      const given = readFields(reader, item, stepFields.delete);
      const deleted = given && reader.value(value, (text) => parseDeleted(text.trim(), given.namespace));
      const graceMs = given?.gracePeriod;
      return deleted && { kind, ...deleted, ...graceMs !== undefined && { gracePeriodSeconds: graceMs / 1_000 } };
    }
    case "restart": {
      const given = readFields(reader, item, stepFields.restart);
      if (given !== undefined && !/^(?!(one|leader|follower|machine)-of\/).*\//.test(given.restart)) {
        const options = { gracePeriod: defaultGracePeriodMs };
        return { kind: "fault", request: { verb: "shutdown", targets: [given.restart], options }, isRolling: true };
      }
      const object = objectOf(given, ...workloadResources);
      return object && { kind, object };
    }
  }
}
