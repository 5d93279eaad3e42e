/** Takes every flag of every program from its definition, and checks that the verb gets its value and no other change. */
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { kebabCase } from "../../base/values/mod.ts";
import { benchmarks } from "../../bench/verbs/mod.ts";
import type { Flag } from "../../cluster/model/mod.ts";
import { parseFlagValue } from "../../cluster/options/mod.ts";
import { runVerb } from "../../cli/frame.ts";
import { kindVerbs } from "../../cli/kind/verbs.ts";
import type { Verb, VerbGroup } from "../../cli/verb.ts";
import { verbs } from "../../cli/verbs/mod.ts";

/** Every parser must accept one of these, or a word of its help. */
const samples = [
  ...[
    "3",
    "1",
    "70",
    "700",
    "0.5",
    "7s",
    "word",
    "a=3",
    "cpu=3",
    "1.35",
    "3Gi",
    "1-3",
    "192.0.2.1",
    "10.9.0.0/16",
    "/a:/b",
  ],
  ...["https://example.com", "etcd://127.0.0.1:1", "abcdef.0123456789abcdef", `sha256:${"0".repeat(64)}`],
  ...["ingress", "nodeHeartbeat=3s", "a.io/gpu=3", "a=b:NoSchedule", "AlwaysPullImages", "deployment", "0 3 * * *"],
  "old-etcd",
];

/** Returns a text that the flag accepts, with a value other than its default. */
function sampleOf(title: string, flag: Flag): { text: string; value: unknown } {
  for (
    const text of flag.choices ?? [...samples, ...flag.help.split(/[\s;:]+/).map((word) => word.replace(/,$/, ""))]
  ) {
    try {
      const value = parseFlagValue(flag, text, flag.default);
      if (!isDeepStrictEqual(value, flag.default) || flag.choices?.length === 1) return { text, value };
    } catch {
      continue;
    }
  }
  assert.fail(`${title} accepts none of the samples: add one`);
}

/** Parses a command line, and returns what the verb would get. */
async function valuesFor(verb: Verb, flags: readonly string[]): Promise<Readonly<Record<string, unknown>>> {
  const required = Object.entries(verb.flags).filter(([, flag]) => flag.required === true)
    .map(([name, flag]) => `--${kebabCase(name)}=${sampleOf(name, flag).text}`);
  const positionals = Object.entries(verb.takes).filter(([, { optional }]) => optional !== true)
    .map(([name, argument]) => sampleOf(`${verb.name} ${name}`, { ...argument, value: name }).text);
  let values: Readonly<Record<string, unknown>> = {};
  const recording: Verb = { ...verb, run: async (given) => void (values = { ...given }) };
  const args = [verb.name, ...required, ...flags, ...positionals];
  assert.equal(await runVerb([recording], args), 0, `${args}`);
  return values;
}

async function valuesWithVariable(verb: Verb, variable: string, text: string): ReturnType<typeof valuesFor> {
  const before = Deno.env.get(variable);
  Deno.env.set(variable, text);
  try {
    return await valuesFor(verb, []);
  } finally {
    if (before === undefined) Deno.env.delete(variable);
    else Deno.env.set(variable, before);
  }
}

/** Returns a sentence for each way of setting a flag that changes anything but that flag's value. */
async function faultsOf(title: string, verb: Verb): Promise<string[]> {
  const faults: string[] = [];
  const usual = await valuesFor(verb, []);
  for (const [name, flag] of Object.entries(verb.flags)) {
    if (flag.required === true) {
      if (usual[name] === undefined) faults.push(`${title}: --${kebabCase(name)} does not reach the verb`);
      continue;
    }
    const isSwitch = flag.value === undefined;
    const { text, value } = isSwitch ? { text: "true", value: true } : sampleOf(`${title} ${name}`, flag);
    const ways = new Map<string, Readonly<Record<string, unknown>>>();
    for (const form of [`--${kebabCase(name)}`, ...flag.short === undefined ? [] : [flag.short]]) {
      ways.set(form, await valuesFor(verb, isSwitch ? [form] : [form, text]));
    }
    if (flag.variable !== undefined) ways.set(flag.variable, await valuesWithVariable(verb, flag.variable, text));
    for (const [way, values] of ways) {
      if (!isDeepStrictEqual(values, { ...usual, [name]: value })) {
        faults.push(`${title}: ${way} does not reach the verb`);
      }
    }
  }
  return faults;
}

const programs: Readonly<Record<string, readonly (Verb | VerbGroup)[]>> = {
  sauropod: verbs,
  kind: kindVerbs,
  bench: benchmarks,
};

for (const [program, all] of Object.entries(programs)) {
  Deno.test(`every flag of ${program} reaches its verb, by its long form, its short form and its variable`, async () => {
    const faults: string[] = [];
    for (const each of all) {
      if (!("verbs" in each)) faults.push(...await faultsOf(each.name, each));
      else for (const verb of each.verbs) faults.push(...await faultsOf(`${each.name} ${verb.name}`, verb));
    }
    assert.deepEqual(faults, []);
  });
}
