import { dns1123LabelProblems, labelValueProblems, qualifiedNameProblems } from "../../api/names.ts";
import { normalizeToAscii, trimSpaceAndQuotes, ValueError } from "../../base/values/mod.ts";
import { defaultHubName, hubContext, hubNames, maxManagedMembers, requireHub } from "../../cluster/directory/mod.ts";
import type { ClusterSpec, Flag, Flags } from "../../cluster/model/mod.ts";
import { clusterOptions, configurableFlags, parseKubernetesVersions } from "../../cluster/options/mod.ts";
import {
  names,
  namespaceFlag,
  outputFlag,
  parseObjectName,
  parseWholeNumber,
  path,
  timeoutScalingWaitFlag,
  waitFlag,
} from "../flags.ts";
import { type Arguments, defineVerb, type ExitStatus, type ParsedInput, type Verb, type VerbGroup } from "../verb.ts";

const hubFlag = {
  value: "<name>",
  help: "name of the federation, which is the name of its hub's cluster",
  parse: trimSpaceAndQuotes,
  variable: "SAUROPOD_FEDERATION",
  default: defaultHubName,
} as const satisfies Flag;

const memberFlag = { value: "<member>", help: "only this member", parse: memberName } as const satisfies Flag;
const selectorFlag = { value: "<selector>", short: "-l", help: "label selector, e.g. app=web" } as const satisfies Flag;
const containerFlag = {
  value: "<name>",
  short: "-c",
  help: "container (default: the pod's default container)",
  parse: parseObjectName,
} as const satisfies Flag;
const podsHelp = "pod name, or a workload or Service such as deployment/web";

/** Karmada's limit, which leaves room for the prefix of the member's namespace in the hub. */
const maxMemberNameLength = 48;

function memberName(text: string): string {
  const name = normalizeToAscii(text);
  if (name === hubContext) throw new ValueError(`"${hubContext}" is the name of the hub's context.`);
  if (dns1123LabelProblems(name).length === 0 && name.length <= maxMemberNameLength) return name;
  throw new ValueError(`Use up to ${maxMemberNameLength} lower-case letters, digits and inner dashes.`);
}

function placeName(text: string): string {
  const name = normalizeToAscii(text);
  if (name !== "" && labelValueProblems(name).length === 0) return name;
  throw new ValueError("Use up to 63 letters, digits and inner dashes, dots and underscores.");
}

function zoneNames(text: string, before: readonly string[] = []): string[] {
  return [...before, ...names(text).map(placeName)];
}

function labelPairs(text: string, before: Readonly<Record<string, string>> = {}): Record<string, string> {
  const pairs = names(text.replace(/\s*=\s*/g, "=")).map((pair) => {
    const [, key = "", value = ""] = /^([^=]*)=(.*)$/.exec(pair) ?? [];
    if (qualifiedNameProblems(key).length + labelValueProblems(value).length === 0) return [key, value];
    throw new ValueError("Use KEY=VALUE with a valid label, such as tier=edge.");
  });
  return { ...before, ...Object.fromEntries(pairs) };
}

/** Defines a verb that acts on an existing federation: the one in `--name`, else the only one, else the default. */
function hubVerb<const F extends Flags, const A extends Arguments = Record<never, never>>(
  { run, flags, destroys, ...rest }: Pick<Verb, "name" | "summary"> & {
    readonly flags: F;
    readonly takes?: A;
    readonly examples?: readonly string[];
    readonly notes?: string;
    /** Marks a destructive verb, which never guesses the federation. */
    readonly destroys?: true;
    run(hub: ClusterSpec, given: ParsedInput<F, A>): Promise<ExitStatus>;
  },
): Verb {
  return {
    ...defineVerb({ ...rest, run: async () => {} }),
    flags: { name: hubFlag, ...flags },
    async run(given, sources) {
      const [only, ...others] = sources.has("name") || destroys ? [] : await hubNames();
      const hub = await requireHub(only !== undefined && others.length === 0 ? only : String(given.name));
      // The cast is safe, because `frame.ts` parsed each value with its flag's or argument's definition.
      return await run(hub, given as ParsedInput<F, A>);
    },
  };
}

const up = defineVerb({
  name: "up",
  summary: "create a hub and its members, or start those that are stopped",
  flags: {
    name: hubFlag,
    members: {
      value: "<n>",
      help: "number of member clusters to run on this machine; a smaller number removes none",
      parse: parseWholeNumber,
      max: maxManagedMembers,
      defaultText: "3",
    },
    kubernetesVersion: {
      ...clusterOptions.kubernetesVersion,
      value: "<versions>",
      help: "version of Kubernetes, or a comma-separated list with one for each member; the hub gets the newest",
      parse: parseKubernetesVersions,
    },
    ha: { help: "give every cluster three control planes and a process per component, instead of one process" },
    workers: { ...clusterOptions.workers, help: "number of worker nodes of each member", default: 1 },
    hollowNodes: { ...clusterOptions.hollowNodes, help: "number of simulated (hollow) nodes of each member" },
    runtime: configurableFlags.runtime,
    addons: { ...configurableFlags.addons, help: "add-ons of each member, as for up" },
    timers: configurableFlags.timers,
    port: { ...clusterOptions.port, help: "port of the hub's API on 127.0.0.1 (default: a free port)" },
    wait: waitFlag,
    output: outputFlag,
  },
  examples: ["deno task cluster federation up --members 3"],
  notes: "Flags apply to the clusters that do not exist yet. If the command is interrupted, run it again.",
  run: async (given, sources) => (await import("../federation/lifecycle.ts")).up(given, sources),
});

const down = defineVerb({
  name: "down",
  summary: "delete the hub and the members that `federation up` created; all other clusters stay (idempotent)",
  flags: { name: hubFlag, wait: timeoutScalingWaitFlag },
  run: async ({ name, wait }) => (await import("../federation/lifecycle.ts")).down(name, wait),
});

const join = hubVerb({
  name: "join",
  summary: "add any Kubernetes cluster as a member",
  takes: { member: { help: "name of the new member", parse: memberName } },
  flags: {
    kubeconfig: { value: "<file>", help: "kubeconfig of an administrator of the cluster", parse: path, required: true },
    context: {
      value: "<name>",
      help: "context of that kubeconfig (default: its current one)",
      parse: trimSpaceAndQuotes,
    },
    zone: { value: "<zones>", help: "comma-separated zones of the member", parse: zoneNames },
    region: { value: "<name>", help: "region of the member", parse: placeName },
    provider: { value: "<name>", help: "cloud provider of the member", parse: placeName },
    label: { value: "<key=value>", help: "label for policies to select the member by; repeatable", parse: labelPairs },
    wait: waitFlag,
  },
  examples: ["deno task cluster federation join edge --kubeconfig edge.yaml --zone zone-d --label tier=edge"],
  notes: "The hub gets a ServiceAccount of its own in the cluster; the kubeconfig's credentials are not stored.",
  run: async (hub, given) => (await import("../federation/membership.ts")).join(hub, given),
});

const leave = hubVerb({
  name: "leave",
  summary: "remove a member from the federation; the cluster and its objects stay",
  destroys: true,
  takes: { member: { help: "member name, e.g. member3", parse: memberName } },
  flags: { wait: waitFlag },
  run: async (hub, { member, wait }) => (await import("../federation/membership.ts")).leave(hub, member, wait),
});

const status = hubVerb({
  name: "status",
  summary: "show the members, and where the workloads are placed",
  flags: { output: outputFlag, watch: { short: "-w", help: "refresh the display until Ctrl-C" } },
  run: async (hub, given) => (await import("../federation/status.ts")).status(hub, given),
});

const kubeconfig = hubVerb({
  name: "kubeconfig",
  summary: "print one kubeconfig with the context `hub` and a context for each member",
  flags: { path: { help: "write it to a file in the hub's directory, and print the path" }, member: memberFlag },
  examples: ["export KUBECONFIG=$(deno task --quiet cluster federation kubeconfig --path)"],
  run: async (hub, given) => (await import("../federation/membership.ts")).kubeconfig(hub, given),
});

const why = hubVerb({
  name: "why",
  summary: "explain which policy selects an object of the hub, and why it is placed in its members",
  takes: { object: { help: "KIND/NAME, e.g. deployment/web", parse: trimSpaceAndQuotes } },
  flags: { namespace: { ...namespaceFlag, help: "namespace of the object" } },
  run: async (hub, { object, namespace }) =>
    (await import("../federation/why.ts")).explainPlacement(hub, object, namespace),
});

const get = hubVerb({
  name: "get",
  summary: "list a resource in all members, with a CLUSTER column",
  takes: {
    resource: { help: "resource as for kubectl, e.g. pods, deploy or deployment/web", parse: trimSpaceAndQuotes },
    object: { help: "only the object of this name", parse: trimSpaceAndQuotes, optional: true },
  },
  flags: {
    namespace: { ...namespaceFlag, help: "namespace of the objects" },
    allNamespaces: { short: "-A", help: "list the objects of all namespaces" },
    selector: selectorFlag,
    member: memberFlag,
    output: { ...outputFlag, choices: ["text", "wide", "json", "yaml"] },
  },
  examples: ["deno task cluster federation get pods -l app=web -o wide"],
  notes: "A member that does not answer is named on stderr, and the exit code is then 3.",
  run: async (hub, given) => (await import("../federation/get.ts")).get(hub, given),
});

const logs = hubVerb({
  name: "logs",
  summary: "print the logs of pods in whichever members have them",
  takes: { pod: { help: podsHelp, parse: trimSpaceAndQuotes, optional: true } },
  flags: {
    namespace: namespaceFlag,
    selector: selectorFlag,
    member: memberFlag,
    container: containerFlag,
    follow: { short: "-f", help: "keep printing new lines" },
    tail: {
      value: "<n>",
      help: "number of most recent lines of each pod to print",
      parse: parseWholeNumber,
      max: 1_000_000_000,
      defaultText: "all",
    },
  },
  examples: ["deno task cluster federation logs deployment/web --tail 5"],
  run: async (hub, given) => (await import("../federation/pods.ts")).logs(hub, given),
});

const exec = hubVerb({
  name: "exec",
  summary: "run a command in a pod of whichever member has it",
  takes: { pod: { help: podsHelp, parse: trimSpaceAndQuotes }, command: { help: "the command, after --", many: true } },
  flags: {
    namespace: namespaceFlag,
    member: memberFlag,
    container: containerFlag,
    stdin: { short: "-i", help: "pass standard input to the command" },
    tty: { short: "-t", help: "give the command a terminal" },
  },
  examples: ["deno task cluster federation exec -it deployment/web --member member2 -- sh"],
  run: async (hub, given) => (await import("../federation/pods.ts")).exec(hub, given),
});

export const federationVerbs: VerbGroup = {
  name: "federation",
  summary: "run applications over several clusters",
  verbs: [up, down, join, leave, status, kubeconfig, why, get, logs, exec],
};
