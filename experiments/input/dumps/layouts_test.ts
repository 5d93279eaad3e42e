import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import type { KubeObject } from "../../../api/meta.ts";
import { must } from "../../../base/assert.ts";
import { prng } from "../../../base/prng.ts";
import { CliError, exitCode } from "../../../cluster/system/mod.ts";
import { shuffled } from "../../../tests/kit/random.ts";
import { seedsOfVariable } from "../../../tests/kit/seeds.ts";
import type { BenchReport } from "../../bench/report/types.ts";
import type { BenchOptions } from "../../bench/setup.ts";
import { runBench } from "../../bench_command.ts";
import { dumpText, readCluster } from "../mod.ts";
import { generateCluster, type GeneratedCluster } from "./test_cluster.ts";
import * as layouts from "./test_layouts.ts";
import { type Files, Scratch } from "./test_layouts.ts";

/** `DUMP_SEEDS=100` tries more clusters. */
const seeds = seedsOfVariable("DUMP_SEEDS", 1);
const formats = ["json", "yaml"] as const;

/** Most layouts lack some kinds, which must not hide whether they lack pods. */
function bench(input: string, options: BenchOptions = { withoutNodes: ["node-0"] }): Promise<BenchReport> {
  return runBench({ input, accept: ["dump-incomplete"], ...options }, {
    signal: new AbortController().signal,
    onStatus() {},
    onFinished() {},
  });
}

async function answerAt(path: string): Promise<{ objects: KubeObject[]; answer: object }> {
  const whole = must((await bench(path)).capacity[0], "there is an answer");
  const { workload: _file, summary: _summary, sentences: _sentences, remarks: _remarks, ...answer } = whole;
  return { objects: (await readCluster({ file: path })).objects.map(({ object }) => object), answer };
}

/** Returns the verdict with its summary, or the refusal. */
async function outcomeAt(path: string, options?: BenchOptions): Promise<string> {
  try {
    const { capacity: [answer], green } = await bench(path, options);
    assert.equal(green, answer?.verdict === "fits");
    return `${answer?.verdict}: ${answer?.summary}`;
  } catch (error) {
    if (!(error instanceof CliError && error.code === exitCode.usage)) throw error;
    return `refused: ${error.message} (${error.hint})`;
  }
}

/** The reference is a List of the objects, whose numbers of nodes and pods are checked against the generator's. */
async function assertSame(scratch: Scratch, objects: readonly KubeObject[], paths: Record<string, string>) {
  const expected = await answerAt(scratch.write(layouts.kubectlGet(objects, "json"), "list.json"));
  const pods = objects.filter(({ kind }) => kind === "Pod").length;
  assert.equal(expected.objects.length, objects.length);
  assert.match(JSON.stringify(expected.answer), /"verdict":"fits"/);
  assert.equal(expected.objects.filter(({ kind }) => kind === "Pod").length, pods);
  for (const [name, path] of Object.entries(paths)) {
    assert.deepEqual({ name, ...await answerAt(path) }, { name, ...expected });
  }
}

function inBothForms(scratch: Scratch, name: string, files: Files, seed: number): Record<string, string> {
  const packed = layouts.tarGzOf(new Map(shuffled(prng(seed), [...files])), ["./", "a/", "tmp/b/"][seed % 3]);
  return { [name]: scratch.write(files), [`${name} as an archive`]: scratch.write(packed, "dump.tar.gz") };
}

function without(files: Files, pattern: RegExp): Files {
  const kept = new Map([...files].filter(([path]) => !pattern.test(path)));
  assert.ok(kept.size < files.size, `${pattern} matches a file`);
  return kept;
}

function clusterInfoObjects({ objects }: GeneratedCluster): KubeObject[] {
  const types = ["v1 Node", ...Object.values(layouts.clusterInfoTypes)];
  return objects.filter(({ apiVersion, kind }) => types.includes(`${apiVersion} ${kind}`));
}

Deno.test("a List, a support bundle and a must-gather of one cluster give the same objects and answers", async () => {
  using scratch = new Scratch();
  for (const seed of seeds) {
    const cluster = generateCluster(seed);
    const yaml = layouts.kubectlGet(shuffled(prng(seed), cluster.objects), "yaml");
    const byKind = [...Map.groupBy(cluster.objects, ({ kind }) => kind).values()];
    await assertSame(scratch, cluster.objects, {
      "reordered YAML": scratch.write(yaml, "dump.yaml"),
      "compressed YAML": scratch.write(gzipSync(yaml), "dump.yaml.gz"),
      "YAML in an archive": scratch.write(layouts.tarGzOf(new Map([["dump.yaml", yaml], ["README", "a"]])), "a.tgz"),
      "appended YAML": scratch.write(byKind.map((each) => layouts.kubectlGet(each, "yaml")).join("")),
      "appended JSON": scratch.write(byKind.map((each) => layouts.kubectlGet(each, "json")).join("")),
      ...inBothForms(scratch, "bundle", layouts.supportBundle(cluster, "lists"), seed),
      ...inBothForms(scratch, "old bundle", layouts.supportBundle(cluster, "arrays"), seed),
      ...inBothForms(scratch, "must-gather", layouts.mustGather(cluster), seed),
      "must-gather without gzip": scratch.write(layouts.tarOf(layouts.mustGather(cluster))),
    });
  }
});

Deno.test("every form of cluster-info dump -A gives the objects and answers of a List of the same kinds", async () => {
  using scratch = new Scratch();
  for (const seed of seeds) {
    const cluster = generateCluster(seed);
    for (const format of formats) {
      const files = layouts.clusterInfoDirectory(cluster, format);
      const stream = layouts.streamOf(files);
      const onWindows = `\ufeff${new TextDecoder().decode(stream).replaceAll("\n", "\r\n")}`;
      await assertSame(scratch, clusterInfoObjects(cluster), {
        ...inBothForms(scratch, `${format} directory`, files, seed),
        "stream": scratch.write(stream, "dump.txt"),
        "stream without logs": scratch.write(layouts.streamOf(without(files, /logs\.txt$/))),
        "stream with trailing spaces": scratch.write(new TextDecoder().decode(stream).replaceAll("\n", " \n")),
        "compressed stream": scratch.write(gzipSync(stream), "dump.gz"),
        "stream in an archive": scratch.write(layouts.tarGzOf(new Map([["dump.log", stream]])), "dump.tar.gz"),
        "stream from PowerShell": scratch.write(Buffer.from(onWindows, "utf16le")),
      });
    }
  }
});

Deno.test("the answer names the kinds that its source lacks, and counts the files without objects", async () => {
  using scratch = new Scratch();
  const cluster = generateCluster(1);
  const files = layouts.clusterInfoDirectory(cluster, "json");
  for (const path of [scratch.write(files), scratch.write(layouts.streamOf(files))]) {
    assert.match(
      await outcomeAt(path, { withoutNodes: ["node-0"], accept: [] }),
      /^unknown: .*no StatefulSets, PodDisruptionBudgets, .*PersistentVolumes, Jobs/,
    );
  }
  const budgets = layouts.kubectlGet(cluster.objects.filter(({ kind }) => kind === "PodDisruptionBudget"), "yaml");
  const { capacity, assumptions } = await bench(scratch.write(new Map([...files, ["budgets.yaml", budgets]])));
  assert.match(capacity[0]?.summary ?? "", /no StatefulSets, PersistentVolumeClaims/);
  const logs = cluster.objects.filter(({ kind }) => kind === "Pod").length;
  assert.match(JSON.stringify(assumptions), new RegExp(`Files without objects, which are skipped: ${logs}\\.`));
  const bundle = await bench(scratch.write(layouts.supportBundle(cluster, "lists")));
  assert.match(JSON.stringify([bundle.notes, bundle.capacity]), /pvs-errors\.json/);
});

Deno.test("a dump in which pods may be missing never fits, and the answer says what is missing", async () => {
  using scratch = new Scratch();
  const cluster = generateCluster(1);
  const directory = layouts.clusterInfoDirectory(cluster, "json");
  const bundle = layouts.supportBundle(cluster, "lists");
  const list = (keep: (object: KubeObject) => boolean) => layouts.kubectlGet(cluster.objects.filter(keep), "yaml");
  const inZoo = ({ kind, metadata }: KubeObject) => metadata?.namespace === "zoo" && kind === "Pod";
  const zooPods = "cluster-resources/pods/zoo.json";
  const restricted = new Map([...without(bundle, /\/zoo\.json$/), ["cluster-resources/namespaces.json", "[]"]]);
  const selections = [["kube-system", "default"], ["default", "kube-system", "zoo"], [
    "kube-system",
    "default",
    "zoo",
    "kube-public",
  ]];
  const partial = formats.flatMap((format) =>
    selections.map((each) => layouts.clusterInfoDirectory(cluster, format, each))
  );
  const cases: (readonly [content: string | Uint8Array | Files, expected: RegExp])[] = [
    ...partial.flatMap((files) => [files, layouts.streamOf(files)]).map((each) => [each, /^unknown: .* -A/] as const),
    [without(directory, /^zoo\/pods/), /^unknown: .*zoo/],
    [new Map([...directory, ["zoo/pods.json", ""]]), /^unknown: .*zoo/],
    [without(directory, /pods\.json$/), /^refused: .*no list of pods/],
    [without(directory, /\//), /^refused: .*no list of pods/],
    [without(directory, /^nodes\.json/), /^refused: .*no Node/],
    [without(bundle, /\/zoo\.json$/), /^unknown: .*zoo/],
    [new Map([...bundle, ["cluster-resources/pods-errors.json", '{"a": "forbidden"}']]), /^unknown: .*pods-errors/],
    [without(restricted, /kube-public/), /^unknown: .*only some namespaces/],
    [new Map([...bundle, [zooPods, String(bundle.get(zooPods)).replace('"Pod"', '"pod"')]]), /^refused: .*not Pod/],
    [without(bundle, /^cluster-resources\/pods\//), /^refused: .*no list of pods/],
    [layouts.mustGather(cluster, ["default", "kube-system"]), /^unknown: .*only some namespaces/],
    [without(layouts.mustGather(cluster), /zoo\/(core\/)?pods/), /^unknown: .*zoo/],
    [list((each) => !inZoo(each)), /^unknown: .*zoo/],
    [new Map([["a.yaml", list(({ kind }) => kind !== "Pod")], ["more/b.yaml", list(inZoo)]]), /^unknown: .*-R/],
    [list(({ kind }) => kind === "Node"), /^unknown: .*no pod/],
  ];
  for (const [i, [content, expected]] of cases.entries()) {
    const file = scratch.write(content);
    const outcome = await outcomeAt(file);
    assert.match(`${outcome} (case ${i})`, expected);
    if (outcome.startsWith("refused")) continue;
    const read = await readCluster({ file });
    const copy = await readCluster({ file, text: dumpText(read.objects.map(({ object }) => object), read) });
    assert.deepEqual(copy.gaps, read.gaps, `the written copy of case ${i}`);
  }
  const some = scratch.write(must(partial[0], "there is one"));
  assert.match(await outcomeAt(some, { fewestNodes: true }), /^unknown/);
  assert.match(await outcomeAt(some, { virtual: true }), /^unknown/);
  const nodes = cluster.objects.filter(({ kind }) => kind === "Node").map(({ metadata }) => metadata?.name ?? "");
  assert.match(await outcomeAt(some, { withoutNodes: [...new Set(nodes)] }), /^(does not fit|refused)/);
});

Deno.test("a dump that is cut off at a random byte never fits, unless all of its pods were read", async () => {
  using scratch = new Scratch();
  for (const seed of seeds) {
    const cluster = generateCluster(seed);
    const random = prng(seed);
    const cut = (content: string | Uint8Array = "") => {
      const bytes = layouts.bytesOf(content);
      return bytes.subarray(0, random.int(bytes.length));
    };
    const cutFile = (files: Files, path: string) => new Map([...files, [path, cut(must(files.get(path), path))]]);
    const gathered = layouts.mustGather(cluster);
    const dumps = Array.from({ length: 4 }, () => [
      ...formats.flatMap((format) => {
        const files = layouts.clusterInfoDirectory(cluster, format);
        return [cut(layouts.streamOf(files)), cutFile(files, `zoo/pods.${format}`), cut(layouts.tarGzOf(files))];
      }),
      cutFile(layouts.supportBundle(cluster, "lists"), "cluster-resources/pods/zoo.json"),
      cutFile(gathered, "image/namespaces/zoo/core/pods.yaml"),
    ]).flat();
    for (const [i, dump] of dumps.entries()) {
      const path = scratch.write(dump);
      if (!(await outcomeAt(path)).startsWith("fits")) continue;
      const count = (objects: readonly KubeObject[]) => objects.filter(({ kind }) => kind === "Pod").length;
      assert.equal(count((await answerAt(path)).objects), count(cluster.objects), `seed ${seed}, dump ${i}`);
    }
  }
});

Deno.test("a dump is read although its anonymizer has left values without quotes", async () => {
  using scratch = new Scratch();
  const cluster = generateCluster(1);
  const node = "apiVersion: v1\nkind: Node\nmetadata: { name: a }\nstatus: { nodeInfo: { machineID: 0000 } }\n";
  const custom = "- { apiVersion: a.test/v1, kind: A, metadata: { name: a }, ip: ***HIDDEN*** }\n";
  const dumps = [
    new Map([...layouts.mustGather(cluster), ["image/cluster-scoped-resources/core/nodes/a.yaml", node]]),
    new Map([...layouts.supportBundle(cluster, "lists"), ["cluster-resources/custom-resources/a.yaml", custom]]),
  ];
  for (const files of dumps) {
    assert.equal((await readCluster({ file: scratch.write(files) })).objects.length, cluster.objects.length + 1);
  }
});

Deno.test("a directory with its own manifests is read without the dump in its subdirectory", async () => {
  using scratch = new Scratch();
  const cluster = generateCluster(1);
  const nested = (prefix: string) =>
    [...layouts.supportBundle(cluster, "lists")].map(([path, text]) => [prefix + path, text] as const);
  const own = layouts.kubectlGet(generateCluster(2).objects, "yaml");
  const { objects } = await readCluster({ file: scratch.write(new Map([["own.yaml", own], ...nested("old/")])) });
  assert.equal(objects.length, generateCluster(2).objects.length);
  assert.match(
    await outcomeAt(scratch.write(new Map([...nested("a/"), ...nested("b/")]))),
    /^refused: .*several dumps/,
  );
});

Deno.test("a symbolic link in the place of a directory of objects is a gap in the pods, unlike that of a log", async () => {
  using scratch = new Scratch();
  const cluster = generateCluster(1);
  const cases = [
    [layouts.clusterInfoDirectory(cluster, "json"), "linked", /^unknown: .*links.*linked/],
    [layouts.mustGather(cluster), "image/namespaces/linked", /^unknown: .*links.*linked/],
    [layouts.supportBundle(cluster, "lists"), "cluster-resources/jobs", /^unknown: .*links.*jobs/],
    [layouts.supportBundle(cluster, "lists"), "cluster-resources/pods/logs/a.log", /^fits/],
    [new Map([["a.yaml", layouts.kubectlGet(cluster.objects, "yaml")]]), "more", /^unknown: .*links.*more/],
  ] as const;
  const target = scratch.write(new Map([["pods.yaml", layouts.kubectlGet(cluster.objects, "yaml")]]));
  for (const [files, link, expected] of cases) {
    const directory = scratch.write(files);
    Deno.symlinkSync(target, `${directory}/${link}`);
    assert.match(await outcomeAt(directory), expected);
    assert.match(await outcomeAt(scratch.write(layouts.tarOf(files, "a/", [link]))), expected);
    if (link !== "more") continue;
    const { assumptions } = await readCluster({ file: directory }, { recursive: true });
    assert.ok(assumptions.some(({ object }) => object === `${directory}/more`));
  }
});

Deno.test("the refusal of a zip archive says to give the directory of its dump", async () => {
  using scratch = new Scratch();
  assert.match(await outcomeAt(scratch.write("PK\x03\x04", "dump.zip")), /unpack it, and give the dump's directory/);
});

Deno.test("an added application meets the CRDs of a support bundle and of a must-gather", async () => {
  using scratch = new Scratch();
  const cluster = generateCluster(1);
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
  const spec = { group: "example.com", scope: "Namespaced", names: { plural: "widgets", kind: "Widget" }, versions };
  const definition = { metadata: { name: "widgets.example.com" }, spec };
  const type = { apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition" };
  const items = [
    { apiVersion: "v1", kind: "Pod", metadata: { name: "a" }, spec: { containers: [{ name: "a", image: "a" }] } },
    { apiVersion: "example.com/v2", kind: "Widget", metadata: { name: "a" } },
  ];
  const add = [scratch.write(JSON.stringify({ apiVersion: "v1", kind: "List", items }), "application.json")];
  const gathered = "image/cluster-scoped-resources/apiextensions.k8s.io/customresourcedefinitions";
  // Earlier releases skipped these files, so one that is damaged must not make the dump unusable.
  const damaged = { metadata: { name: "b.example.com" }, spec: { versions: 1 } };
  const cutOff = { metadata: { name: "c.example.com" }, spec: { group: "example.com" } };
  const dumps: Files[] = [
    new Map([
      ...layouts.supportBundle(cluster, "arrays"),
      ["cluster-resources/custom-resource-definitions.json", JSON.stringify([definition, damaged, cutOff])],
    ]),
    new Map([
      ...layouts.mustGather(cluster),
      [`${gathered}/widgets.example.com.yaml`, JSON.stringify({ ...type, ...definition })],
      [`${gathered}/b.example.com.yaml`, "kind: ["],
    ]),
  ];
  const rendered = [items[0], { ...type, ...definition }]
    .map((each) => `---\n# Source: a/templates/a.yaml\n${JSON.stringify(each)}\n`).join("");
  const chart = { add: [scratch.write(rendered, "chart.yaml")] };
  for (const files of dumps) {
    assert.doesNotMatch(await outcomeAt(scratch.write(files), chart), /may lack some of the cluster's CRDs/);
    assert.match(await outcomeAt(scratch.write(files), { add }), /^does not fit.*does not serve example.com\/v2/);
  }
});

Deno.test("a Node's own file that ends before its status is refused", async () => {
  using scratch = new Scratch();
  const files = new Map(layouts.mustGather(generateCluster(1)));
  const path = must(files.keys().find((each) => each.includes("/nodes/")), "each Node has a file");
  files.set(path, String(files.get(path)).replace(/^status:[^]*/m, ""));
  await assert.rejects(readCluster({ file: scratch.write(files) }), /the Node has no status/);
});
