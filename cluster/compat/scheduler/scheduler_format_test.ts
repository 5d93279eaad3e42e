import assert from "node:assert/strict";
import fc from "fast-check";
import { ConfigReader } from "../../../base/validation/reader.ts";
import { readSchedulerFormat } from "./scheduler_format.ts";

const example = Deno.readTextFileSync(new URL("../../../examples/scheduler.yaml", import.meta.url));

function read(profile: string) {
  const reading = new ConfigReader();
  const [settings] = readSchedulerFormat(`kind: KubeSchedulerConfiguration\nprofiles:\n- ${profile}`, reading);
  return { settings, ...reading };
}

Deno.test("the KubeSchedulerConfiguration parser reads an example file's profiles, disabled plugins, weights and arguments", () => {
  assert.deepEqual(readSchedulerFormat(example, new ConfigReader()), [{ schedulerName: "default-scheduler" }, {
    schedulerName: "packing",
    off: { preEnqueue: [], filter: [], postFilter: [], score: ["PodTopologySpread"] },
    weights: { NodeResourcesFit: 5 },
    args: { scoringStrategy: { type: "MostAllocated", resources: [], shape: [] } },
  }]);
});

Deno.test("in a KubeSchedulerConfiguration, an extension point overrides multiPoint, and enabled overrides disabled", () => {
  const { settings } = read(`plugins: {
    multiPoint: { disabled: [name: TaintToleration, name: DefaultPreemption], enabled: [{ name: NodeAffinity, weight: 7 }] },
    filter: { enabled: [name: TaintToleration] },
    score: { disabled: [name: "*"], enabled: [name: NodeAffinity] } }`);
  const { filter, postFilter, score = [] } = settings?.off ?? {};
  assert.deepEqual([filter, postFilter, settings?.weights], [[], ["DefaultPreemption"], { NodeAffinity: 1 }]);
  assert.deepEqual([score.includes("NodeAffinity"), score.includes("ImageLocality")], [false, true]);
});

Deno.test("the KubeSchedulerConfiguration parser reports each error with its line and path", () => {
  const cases: [string, RegExp][] = [
    [
      "plugins: { score: { enabled: [name: NodeAfinity] } }",
      /^line 3: profiles\[0\].plugins.score.enabled\[0\]: .*did you mean NodeAffinity/,
    ],
    ["plugins: { score: { enabled: [{ name: NodeAffinity, weight: -1 }] } }", /weight: "-1"/],
    ["plugins: { score: { enabled: [name: NodePorts] } }", /does not take part in score/],
    ['plugins: { filter: { disabled: [name: "*"] } }', /always filters/],
    [
      "pluginConfig: [{ name: NodeResourcesFit, args: { scoringStrategy: { type: RequestedToCapacityRatio } } }]",
      /needs .*shape/,
    ],
    ["pluginConfig: [{ name: PodTopologySpread, args: { defaultConstraints: [maxSkew: 1] } }]", /needs topologyKey/],
    ["pluginConfig: [{ name: NodePorts, args: { module: a.ts } }]", /a name of its own/],
    ["{}\nextenders: [urlPrefix: localhost]", /urlPrefix.*http:/],
    ["{}\nextenders: [{ urlPrefix: 'http://localhost', prioritizeVerb: p }]", /positive weight/],
    ["{}\n- {}", /default-scheduler already/],
  ];
  for (const [profile, problem] of cases) assert.match(read(profile).problems.join("\n"), problem);
  assert.match(read("percentageOfNodesToScore: 50").notes.join(), /all nodes are scored/);
});

Deno.test("the KubeSchedulerConfiguration parser returns profiles or errors, and never crashes, for randomly mutated files", () => {
  fc.assert(
    fc.property(fc.nat(example.length), fc.nat(30), fc.oneof(fc.string(), fc.json()), (at, cut, put) => {
      const profiles = readSchedulerFormat(example.slice(0, at) + put + example.slice(at + cut), new ConfigReader());
      assert.deepEqual(JSON.parse(JSON.stringify(profiles)), profiles);
    }),
    { seed: 1, numRuns: 300 },
  );
});
