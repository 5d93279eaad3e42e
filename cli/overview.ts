/** The program's own help: a first screen with the three uses and the everyday verbs, and the whole list by topic. */
import type { Verb, VerbGroup } from "./verb.ts";

const uses = [
  ["demo", "show how a cluster heals, with a guided tour in the browser"],
  ["chaos", "break the control plane or a node, and measure the outage"],
  ["bench", "measure a scheduler's latency, or compare placement policies"],
] as const;

const everydayVerbs = [
  ["up, down", "create a cluster; delete it"],
  ["stop, start", "stop it and keep its data; start it again"],
  ["status", "show its components and any injected faults"],
  ["kubectl", "run kubectl against it, even if none is installed"],
  ["dashboard", "open its map, objects and logs in the browser"],
  ["doctor", "find out why it does not start"],
  ["examples", "write the example files here, and say where the manual is"],
] as const;

/** The other verbs, of which the first screen shows only the names. */
const otherVerbs: Readonly<Record<string, readonly string[]>> = {
  "Look inside": ["logs", "events", "top", "why", "replay", "trace", "dns", "open"],
  "Change it": ["scale", "node", "addons", "port", "image", "container", "upgrade"],
  "Test with it": ["envtest", "kind", "explore"],
  "Add machines": ["join", "leave", "token", "machine", "federation"],
  "Keep it": ["backup", "snapshot", "member", "recover", "encryption", "certificates", "service"],
  "Set up": ["list", "config", "kubeconfig", "completion", "version"],
};

/** Every verb belongs to one topic, which a test checks. */
export const topics: Readonly<Record<string, readonly string[]>> = {
  "The three uses": uses.map(([name]) => name),
  "Every day": everydayVerbs.flatMap(([names]) => names.split(", ")),
  ...otherVerbs,
};

/** Returns the help that fits a terminal of 80 by 24 characters. */
export function overviewOf(program: string): string {
  const row = ([name, text]: readonly [string, string]) => `  ${name.padEnd(13)} ${text}`;
  return [
    `Usage: ${program} VERB [flags]`,
    "",
    "A Kubernetes-compatible cluster on this machine. It is made for three things:",
    ...uses.map(row),
    "Every day:",
    ...everydayVerbs.map(row),
    "More verbs, by topic:",
    ...Object.entries(otherVerbs).map(([topic, names]) => row([topic, names.join(" ")])),
    "",
    `"${program} help all" explains every verb, and "${program} VERB --help" its flags.`,
  ].join("\n");
}

/** Returns every verb with its summary, by topic. */
export function verbsByTopic(verbs: readonly (Verb | VerbGroup)[]): string {
  const width = Math.max(...verbs.map(({ name }) => name.length));
  const lineOf = (name: string) =>
    verbs.filter((verb) => verb.name === name).map(({ summary }) => `  ${name.padEnd(width)}  ${summary}`);
  return Object.entries(topics).map(([topic, names]) => [`${topic}:`, ...names.flatMap(lineOf)].join("\n")).join(
    "\n\n",
  );
}
