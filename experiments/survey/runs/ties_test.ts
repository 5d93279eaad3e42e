import assert from "node:assert/strict";
import { apart } from "../../../tests/kit/objects.ts";
import { hostLabel } from "../../objects/shapes.ts";
import type { Evidence } from "../evidence.ts";
import { app, type AppShape, blocked, fixture, lossOf, updateInputOf } from "../testing.ts";
import { acrossInstallations, attemptsFor } from "./ties.ts";

Deno.test("a cluster gets two installations, or eight if a Deployment's old pods count in its spread", async () => {
  const pod = apart("web", hostLabel);
  const cases: [before: AppShape, after: AppShape, number][] = [
    [{}, { pod }, 8],
    [{ pod }, { pod }, 2],
    [{}, { cpu: 2 }, 2],
    [{ name: "old" }, { pod }, 2],
    [{ kind: "StatefulSet" }, { kind: "StatefulSet", pod }, 2],
  ];
  for (const [before, after, expected] of cases) {
    assert.equal(attemptsFor(await updateInputOf([app(before)], [app(after), app({ name: "other" })])), expected);
  }
});

Deno.test("a further installation adds only new damage, and damage that one lacks is uncertain", async () => {
  const web = await fixture();
  const refused = (reason: "unknown" | "uncountable") => ({
    loss: lossOf("drain"),
    refusals: [web.refusal(reason).refusal],
  });
  const cases: [Partial<Evidence>[], uncertain: string[][]][] = [
    [[{}, {}], [[]]],
    [[blocked("room"), blocked("room")], [[]]],
    [[{}, blocked("room"), blocked("room")], [[], ["short"]]],
    [[blocked("room"), blocked("quota")], [["short"], ["short"]]],
    [[refused("unknown"), refused("uncountable")], [["not evicted"], ["not evicted"]]],
    [[blocked("room", "drain"), { ...blocked("room"), ...refused("unknown") }], [[], ["not evicted"]]],
  ];
  for (const [facts, expected] of cases) {
    assert.deepEqual(
      acrossInstallations(facts.map((each) => [web.evidence(each)])).map(({ uncertain }) => uncertain),
      expected,
    );
  }
});
