import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { parseWholeNumber } from "../../../base/values/mod.ts";
import { leafVerbs } from "../../../cli/verbs/testing.ts";
import { configurableFlags } from "../../options/mod.ts";
import type { Flag } from "../../model/flag_types.ts";
import { readConfiguration } from "./read.ts";

Deno.test("readConfiguration() refuses every count above its limit, in every format", () => {
  const own = "apiVersion: sauropod.dev/v1alpha1\nkind: Cluster\n";
  const k3d = "apiVersion: k3d.io/v1alpha5\nkind: Simple\n";
  const kind = "apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\nnodes:\n";
  const files: readonly [string, number][] = [
    [`${own}workers: 4000000000`, 224],
    [`${own}hollowNodes: 5001`, 5000],
    [`${own}controlPlanes: 9`, 7],
    [`${own}nodes:\n- count: 225`, 224],
    [`${own}nodes:\n${"- {count: 5000, hollow: true}\n".repeat(5_000)}`, 5000],
    [`${k3d}agents: 4000000000`, 224],
    [`${k3d}servers: 4000000001`, 7],
    [`${kind}${"- role: control-plane\n".repeat(9)}`, 7],
    [`${kind}- role: control-plane\n${"- role: worker\n".repeat(225)}`, 224],
  ];
  for (const [text, limit] of files) {
    assert.throws(
      () => readConfiguration(utf8(text), "file", configurableFlags),
      new RegExp(`the limit is ${limit}\\b`),
    );
  }
});

Deno.test("every CLI flag that takes a count declares a maximum", () => {
  const isCount = (name: string, { parse }: Flag) => parse === parseWholeNumber && !["seed", "from"].includes(name);
  const unlimited = leafVerbs().flatMap(({ words, verb }) =>
    Object.entries(verb.flags).filter(([name, flag]) => isCount(name, flag) && flag.max === undefined)
      .map(([name]) => `${words.join(" ")} ${name}`)
  );
  assert.deepEqual(unlimited, []);
});
