/** A survey's verdict and findings do not depend on names, order, unrelated objects or the layout of the files. */
import assert from "node:assert/strict";
import { stringify } from "yaml";
import type { KubeObject } from "../../../../api/meta.ts";
import { must } from "../../../../base/assert.ts";
import { type Prng, prng } from "../../../../base/prng.ts";
import { variedDump } from "../../../../bench/virtual/varied_dump.ts";
import { kubectlGet, Scratch } from "../../../../experiments/input/dumps/test_layouts.ts";
import { shuffled } from "../../../kit/random.ts";
import { numberVariable, seedsOfVariable } from "../../../kit/seeds.ts";
import type { Report } from "../../../long/capacity/survey_comparison.ts";
import { inNamespace, surveyOf } from "../../../sim/survey/manifests.ts";
import { planted } from "../../../sim/survey/planted.ts";

const firstSeed = numberVariable("INVARIANCE_SEED", 1);
/** Each seed gives a dump, and each but the first also one of the planted applications. */
const seeds = seedsOfVariable("INVARIANCE_SEEDS", 1, firstSeed);

interface Variant {
  readonly objects: readonly KubeObject[];
  /** The new names by the original ones. */
  readonly names?: ReadonlyMap<string, string>;
  /** Whether each kind has a file of its own, with a JSON List or YAML documents. */
  readonly isSplit?: boolean;
}

interface Input {
  readonly objects: readonly KubeObject[];
  readonly isDump: boolean;
  readonly only?: readonly string[];
}

function letters(random: Prng, length: number): string {
  return Array.from({ length }, () => "bcdfghjklmnpqrstvwxz".charAt(random.int(20))).join("");
}

/** Replaces the matching words everywhere, and so also in labels, references and the names that derive from them. */
function renamed(objects: readonly KubeObject[], pattern: RegExp, nameFor: (old: string) => string): Variant {
  const names = new Map<string, string>();
  const text = JSON.stringify(objects).replace(pattern, (old) => names.getOrInsertComputed(old, nameFor));
  assert.ok(names.size > 0, "something is renamed");
  return { objects: JSON.parse(text), names };
}

const ownNames = /\b(web|app-\d+|node-\d+)\b/g;

/** The names differ only in their ends, which the API cuts from the names that it generates. */
function withLongNames(objects: readonly KubeObject[], random: Prng): Variant {
  const variant = renamed(objects, /\b(web(?!-)|app-\d+|node-\d+)\b/g, (old) => {
    // A StatefulSet's name must leave room for a hash in the label of its revision.
    const isStateful = objects.some(({ kind, metadata }) => kind === "StatefulSet" && metadata?.name === old);
    return letters(random, 5).padStart(isStateful ? 52 : 63, "a");
  });
  for (const { metadata } of variant.objects) {
    if (metadata?.generateName !== undefined && metadata.generateName.length > 58) {
      metadata.name = metadata.generateName.slice(0, 58) + letters(random, 5);
    }
  }
  return variant;
}

const unrelated = [
  { apiVersion: "v1", kind: "ConfigMap", metadata: { namespace: "team-0", name: "notes" }, data: { a: "b" } },
  { apiVersion: "v1", kind: "Namespace", metadata: { name: "other" } },
  {
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata: { namespace: "other", name: "web" },
    spec: { hard: { pods: "0" } },
  },
  { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name: "unused" }, value: 7 },
  {
    apiVersion: "grafana.integreatly.org/v1beta1",
    kind: "GrafanaDashboard",
    metadata: { namespace: "other", name: "web" },
    spec: { json: "{}" },
  },
];

const changes: Readonly<Record<string, (objects: readonly KubeObject[], random: Prng) => Variant>> = {
  "other names": (objects, random) => renamed(objects, ownNames, () => letters(random, 8)),
  "names of 63 characters": withLongNames,
  "another order": (objects, random) => ({ objects: shuffled(random, objects) }),
  "another namespace": (objects, random) => renamed(objects, /\bteam-\d+\b/g, () => letters(random, 8)),
  "unrelated objects": (objects) => ({ objects: [...unrelated, ...objects] }),
  "another file layout": (objects) => ({ objects, isSplit: true }),
};

async function reportOf({ isDump, only }: Input, { objects, isSplit }: Variant): Promise<Report> {
  using scratch = new Scratch();
  const files = [...Map.groupBy(objects, ({ kind }) => kind)].map(([kind, own], i) => {
    const documents = own.map((each) =>
      stringify(each, { version: "1.1", directives: false, aliasDuplicateObjects: false })
    );
    return i % 2 === 0
      ? [`${kind}.json`, kubectlGet(own, "json")] as const
      : [`${kind}.yaml`, documents.join("---\n")] as const;
  });
  const path = scratch.write(isSplit ? new Map(files) : kubectlGet(objects, "json"));
  return await surveyOf([], { only, ...isDump ? { cluster: { file: path } } : { paths: [path] } });
}

/** Returns what must stay the same, under the original names. */
async function verdictOf(input: Input, variant: Variant) {
  let text = JSON.stringify(await reportOf(input, variant));
  for (const [old, name] of variant.names ?? []) text = text.replaceAll(name, old);
  const { green, findings, nodes, coverage }: Report = JSON.parse(text);
  return {
    green,
    findings: findings.map(({ severity, cause, object, workload }) => `${severity}: ${cause}, ${object}, ${workload}`)
      .sort(),
    nodes: nodes?.map(({ name, canDrain, blockedBy, takesDown }) =>
      JSON.stringify([name, canDrain, blockedBy.toSorted(), takesDown.toSorted()])
    ).sort(),
    judged: coverage.judged?.toSorted(),
  };
}

function testInvariance(what: string, seed: number, input: Input): void {
  Deno.test(`the survey of ${what} keeps its verdict and findings`, async (t) => {
    const expected = await verdictOf(input, input);
    assert.notDeepEqual(expected.findings, [], "the input has a weakness");
    for (const [name, change] of Object.entries(changes)) {
      await t.step(`with ${name}`, async () => {
        assert.deepEqual(await verdictOf(input, change(input.objects, prng(seed))), expected);
      });
    }
  });
}

const applications = planted.filter(({ dump, weak, findings }) =>
  dump === undefined && findings.length > 0 && JSON.stringify(weak).includes('"web"')
);

for (const [name, loss] of [["no-probe", "rollout"], ["selector", "installation"], ["two-budgets", "drain"]] as const) {
  const { weak } = must(applications.find((each) => each.name === name), "it is planted");
  testInvariance(`the ${loss} of ${name}`, firstSeed, {
    objects: inNamespace("team-0", weak),
    isDump: false,
    only: [loss],
  });
}

for (const seed of seeds) {
  const nodes = 3 + seed % 4;
  testInvariance(`dump ${seed}`, seed, {
    objects: variedDump({ nodes, pods: 6 * nodes }, { seed, weakPeriod: 2 }),
    isDump: true,
  });
  if (seed === 1) continue;
  const { name, weak } = must(applications[seed % applications.length], "the index is in range");
  testInvariance(`${name} with seed ${seed}`, seed, { objects: inNamespace("team-0", weak), isDump: false });
}
