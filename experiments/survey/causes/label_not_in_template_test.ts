import assert from "node:assert/strict";
import { withMetadata } from "../../model/helm/testing.ts";
import { damagesOf } from "../damage.ts";
import { explain } from "../explain.ts";
import { named } from "../input/application.ts";
import { app, budget, fixture, service } from "../testing.ts";
import { labelNotInTemplate } from "./label_not_in_template.ts";

async function blamedFor(matchLabels: Record<string, string>): Promise<string[]> {
  const labelled = [...app().slice(0, 1), ...app({ labels: { live: "true" } }).slice(1)];
  const web = await fixture([
    labelled,
    service({ selector: matchLabels }),
    budget({ maxUnavailable: 1, selector: { matchLabels } }),
  ]);
  return damagesOf(web.evidence()).flatMap((each) => explain(each, web.scene, [labelNotInTemplate]))
    .map(({ severity, blamed }) => `${severity} ${blamed.name}`);
}

Deno.test("a selector of a label that only the pods have is a warning, unless their controller sets it", async () => {
  assert.deepEqual(await blamedFor({ live: "true" }), ["warning service/web", "warning poddisruptionbudget/web"]);
  assert.deepEqual(await blamedFor({ "app": "web", "pod-template-hash": "abc" }), []);
});

Deno.test("a Service is sure to lose its pods only if none of them has the StatefulSet's latest revision", async () => {
  const [set = {}, ...pods] = app({ kind: "StatefulSet" });
  const updating = { ...set, status: { updateRevision: "new" } };
  for (const [second, expected] of [["old", /^error/], ["new", /^warning/]] as const) {
    const labelled = pods.map((pod, i) =>
      withMetadata(pod, { labels: { app: "web", live: "true", "controller-revision-hash": i === 0 ? "old" : second } })
    );
    const object = service({ selector: { live: "true" } });
    const web = await fixture([updating, labelled, object]);
    assert.match(web.claim(labelNotInTemplate, "deselected", {}, { by: named({ object, file: "a" }) }), expected);
  }
});
