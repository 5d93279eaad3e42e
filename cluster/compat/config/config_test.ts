import { deepStrictEqual as equal, match, ok, throws } from "node:assert/strict";
import { prng } from "../../../base/prng.ts";
import { utf8 } from "../../../base/bytes.ts";
import { CliError } from "../../system/errors.ts";
import { parseNameList, parsePortNumber, parseWholeNumber } from "../../../base/values/mod.ts";
import type { Flags } from "../../model/flag_types.ts";
import { duration, path } from "../../options/value_types.ts";
import { readConfiguration } from "./read.ts";
import { resizeNodeList, resolveSettings, settingsByNodeName } from "../../model/resolve_flags.ts";
import { configJsonSchema } from "./schema.ts";
import { effectiveValues, renderConfigView } from "./view.ts";

/** A flag of every type. */
const fields: Flags = {
  name: { value: "<name>", help: "which", default: "default", variable: "SAUROPOD_NAME" },
  controlPlanes: { value: "<n>", help: "how many", parse: parseWholeNumber },
  workers: { value: "<n>", help: "how many", parse: parseWholeNumber, default: 3 },
  hollowNodes: { value: "<n>", help: "how many", parse: parseWholeNumber, default: 0 },
  port: { value: "<port>", help: "of the API", parse: parsePortNumber },
  runtime: { value: "<runtime>", help: "what runs", choices: ["auto", "process"], default: "auto" },
  wait: { value: "<duration>", help: "how long", parse: duration, default: 60_000 },
  auditPolicy: { value: "<file>", help: "a policy", parse: path },
  enableAdmissionPlugins: { value: "<names>", help: "more", parse: parseNameList },
  allInOne: { help: "one process" },
};
const head = "apiVersion: sauropod.dev/v1alpha1\nkind: Cluster\n";
const read = (text: string, file = "cluster.yaml") => readConfiguration(utf8(text), file, fields);
const valuesOf = (text: string, file?: string) =>
  Object.fromEntries([...read(text, file).values].map(([name, { value }]) => [name, value]));

Deno.test("a cluster config file accepts the same values as the CLI flags, and resolves paths relative to itself", () => {
  const text = `${head}name: demo
workers: " 5 "
port: 080
runtime: Process
wait: 1m 30s
allInOne: yes
auditPolicy: ./policy.yaml
enableAdmissionPlugins: [A, B]
`;
  equal(valuesOf(text, "/etc/clusters/a.yaml"), {
    name: "demo",
    workers: 5,
    port: 80,
    runtime: "process",
    wait: 90_000,
    allInOne: true,
    auditPolicy: "/etc/clusters/policy.yaml",
    enableAdmissionPlugins: ["A", "B"],
  });
  equal(valuesOf(`\`\`\`yaml\n${head}workers:\u00a02\n\`\`\`\n`), { workers: 2 });
  equal(valuesOf('{"apiVersion":"sauropod.dev/v1alpha1","kind":"Cluster","workers":2,}'), { workers: 2 });
});

Deno.test("all errors of a config file are reported together, with line, path and a suggestion", () => {
  const text = `${head}wrokers: 3\nport: 0x50\nnodes:\n  - lables: {a: b}\n  - taints: [gpu]\nworkers: 2\n`;
  throws(() => read(text), (error) => {
    ok(error instanceof CliError);
    for (
      const line of [
        "line 3: wrokers: there is no such field; did you mean workers?",
        'line 4: port: "0x50": Not a whole number: write 80.',
        "line 6: nodes[0].lables: there is no such field; did you mean labels?",
        'line 7: nodes[1].taints[0]: "gpu": Not a taint such as gpu=true:NoSchedule.',
        "nodes says how many there are: leave out workers",
      ]
    ) ok(error.message.includes(line), `${line}\n${error.message}`);
    return true;
  });
  const cases: [string, RegExp][] = [
    ["", /says nothing: begin with apiVersion: sauropod\.dev\/v1alpha1/],
    ["workers: 3", /apiVersion and kind are missing/],
    ["apiVersion: sauropod.dev/v1\nkind: Cluster", /did you mean sauropod\.dev\/v1alpha1 Cluster/],
    [`${head}name: a\nname: b`, /line 4: Map keys must be unique/],
    [`${head}nodes:\n\t- {}`, /line 4: /],
    [`${head}---\n${head}`, /one file is one cluster/],
    [`${head}ports: [{hostPort: 80}]`, /a port mapping has a nodePort/],
  ];
  for (const [wrong, says] of cases) throws(() => read(wrong), says, wrong);
});

Deno.test("configuration precedence is flags, then environment, then file, then defaults", () => {
  const configuration = read(`${head}name: of-file\ncontrolPlanes: 5\nport: 7000\nnodes: [{count: 2}, {hollow: true}]`);
  const given = { name: "of-env", controlPlanes: 1, workers: 3, hollowNodes: 0, wait: 60_000, runtime: "auto" };
  const sources = new Map([["controlPlanes", "flag"], ["name", "environment"]] as const);
  const resolved = resolveSettings(fields, given, sources, { file: "a.yaml", configuration });
  const { name, controlPlanes, workers, hollowNodes, port, wait } = resolved.values;
  equal([name, controlPlanes, workers, hollowNodes, port, wait], ["of-env", 1, 2, 1, 7000, 60_000]);
  const { origins } = resolved;
  equal([origins.name, origins.controlPlanes, origins.workers, origins.port, origins.wait], [
    "SAUROPOD_NAME",
    "--control-planes",
    "a.yaml, nodes",
    "a.yaml, line 5",
    "default",
  ]);
});

Deno.test("per-node settings apply to nodes by position, also after the node count changes", () => {
  const { nodes } = read(`${head}nodes:
  - labels: {tier: front}
  - count: 2
  - {hollow: true, taints: [{key: sim, effect: NoExecute}]}`);
  const names = (workers: number, hollowNodes: number) => [
    ...settingsByNodeName(resizeNodeList(nodes, { workers, hollowNodes })).keys(),
  ];
  equal(names(3, 1), ["worker-1", "hollow-1"]);
  equal(names(5, 0), ["worker-1"]);
  equal(resizeNodeList(nodes, { workers: 5, hollowNodes: 0 }).length, 5);
});

Deno.test("`config view` prints an equivalent configuration, annotated with the source of each value", () => {
  const text = `${head}name: demo\nport: 7000\nwait: 500ms\nenableAdmissionPlugins: [A]
nodes: [{labels: {a: "1"}}, {}, {}]\nports: [{hostPort: 8080, nodePort: 30080}]\nimages: ["nginx:1.27"]`;
  const configuration = read(text);
  const given = { name: "default", workers: 3, hollowNodes: 0, runtime: "auto", wait: 60_000, allInOne: false };
  const resolved = resolveSettings(fields, given, new Map(), { file: "a.yaml", configuration });
  const shown = effectiveValues(fields, resolved, { runtime: "process", port: 7001 });
  const view = renderConfigView(shown, configuration);
  match(view, /^name: demo +# a\.yaml, line 3$/m);
  match(view, /^runtime: process +# chosen by up$/m);
  match(view, /^port: 7001 +# changed since$/m);
  ok(!view.includes("allInOne"));
  const again = read(view);
  const { nodes, ports, images } = configuration;
  equal([again.nodes, again.ports, again.images], [nodes, ports, images]);
  equal([again.values.get("wait")?.value, again.values.get("enableAdmissionPlugins")?.value], [500, ["A"]]);
});

Deno.test("the config file schema lists every field with its type and default", () => {
  const { properties } = configJsonSchema(fields) as { properties: Record<string, Record<string, unknown>> };
  equal(Object.keys(fields).filter((name) => !(name in properties)), []);
  equal(properties.workers, { description: "how many", type: "integer", minimum: 0, default: 3 });
  equal([properties.wait?.default, properties.runtime?.enum, properties.allInOne?.type], [
    "60s",
    ["auto", "process"],
    "boolean",
  ]);
});

Deno.test("readConfiguration() returns a configuration or throws CliError for any file content", () => {
  const random = prng(5);
  const words = [
    ..."apiVersion kind name nodes networking role labels ports hostPort servers agents options k3s volumes".split(" "),
    ..."kind.x-k8s.io/v1alpha4 k3d.io/v1alpha5 Simple Cluster sauropod.dev/v1alpha1 control-plane & *a <<: : - , [ ] { }"
      .split(" "),
    ..."\n \t' \" | # --- 80 8080:80 true ~ ! % @ ` \u00a0 “".split(" "),
    "\n",
    "\n  ",
    "\n- ",
    ": ",
  ];
  const heads = [
    "",
    head,
    "apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\n",
    "apiVersion: k3d.io/v1alpha5\nkind: Simple\n",
  ];
  for (let run = 0; run < 2_000; run++) {
    const text = Array.from({ length: random.int(15) }, () => words[random.int(words.length)] ?? "").join("");
    try {
      read((heads[random.int(heads.length)] ?? "") + text);
    } catch (error) {
      ok(error instanceof CliError, `${JSON.stringify(text)}: ${error}`);
    }
  }
});
