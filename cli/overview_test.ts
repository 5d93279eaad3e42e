import assert from "node:assert/strict";
import { overviewOf, topics, verbsByTopic } from "./overview.ts";
import { verbs } from "./verbs/mod.ts";

Deno.test("the program's help fits a terminal of 80 by 24, and begins with the three uses", () => {
  const lines = overviewOf("sauropod").split("\n");
  assert.ok(lines.length < 24 && lines.every(({ length }) => length <= 80), lines.join("\n"));
  const named = lines.flatMap((line) => /^ {2}((?:[a-z]+, )?[a-z]+) {2}/.exec(line)?.[1]?.split(", ") ?? []);
  assert.deepEqual(named.slice(0, 3), ["demo", "chaos", "bench"]);
});

Deno.test("help all lists each verb under exactly one topic", () => {
  assert.deepEqual(Object.values(topics).flat().sort(), verbs.map(({ name }) => name).sort());
  for (const { summary } of verbs) assert.ok(verbsByTopic(verbs).includes(summary), summary);
});
