import assert from "node:assert/strict";
import type { PodSpec, Toleration } from "../../api/gen/types.ts";
import { podNodeSelector, podTolerationRestriction } from "./namespace_placement.ts";
import { alwaysPullImages, extendedResourceToleration, limitAntiAffinityTopology } from "./optional_pod_rules.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";
import { pluginWith } from "./testing.ts";

/** Returns the plug-in's two phases, in a namespace with the given scheduler annotations. */
function phasesOf(plugin: AdmissionPluginDefinition, settings: Record<string, string> = {}) {
  const annotations = Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [`scheduler.alpha.kubernetes.io/${key}`, value]),
  );
  const chain = pluginWith(plugin, { namespaces: [{ metadata: { name: "n", annotations } }] });
  const phase =
    (name: "admit" | "review") => async (spec: Partial<PodSpec>, before?: Partial<PodSpec>, subresource = "") => {
      const object = { metadata: {}, spec: { containers: [], ...structuredClone(spec) } };
      const old = before === undefined ? null : { metadata: {}, spec: before };
      await chain[name]({ subresource, object, old });
      return object.spec;
    };
  return { admit: phase("admit"), review: phase("review") };
}

Deno.test("AlwaysPullImages covers containers and image volumes, whenever a pod gets a new image", async () => {
  const { admit, review } = phasesOf(alwaysPullImages);
  const containers = [{ name: "a", image: "a" }, { name: "b", image: "b" }];
  const volumes = [{ name: "plain" }, { name: "image", image: {} }];
  await review(await admit({ containers, volumes }));
  await review({ containers }, { containers });
  await review({ containers }, {}, "status");
  await assert.rejects(review({ containers }, { containers: containers.slice(1) }), /containers\[0\].imagePullPolicy/);
  await assert.rejects(review({ volumes }), /volumes\[1\].image.pullPolicy/);
});

Deno.test("ExtendedResourceToleration adds its toleration unless exactly that one is present", async () => {
  const { admit } = phasesOf(extendedResourceToleration);
  const wanted = { key: "example.com/gpu", operator: "Exists", effect: "NoSchedule" };
  const tolerations = [{ ...wanted, key: "a" }, { ...wanted, operator: "Equal" }, { ...wanted, effect: "NoExecute" }];
  const spec = await admit({
    containers: [{ name: "c", resources: { requests: { cpu: "1", [wanted.key]: "1" } } }],
    tolerations,
  });
  assert.deepEqual(spec.tolerations, [...tolerations, wanted]);
  assert.deepEqual(await admit(spec), spec);
});

Deno.test("LimitPodHardAntiAffinityTopology names the first key that is not the host name", async () => {
  const terms = [{ topologyKey: "kubernetes.io/hostname" }, { topologyKey: "zone" }];
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
  await assert.rejects(phasesOf(limitAntiAffinityTopology).review({ affinity }), /TopologyKey zone/);
});

Deno.test("PodNodeSelector merges the namespace's selector into new pods, and refuses a conflict", async () => {
  const { admit, review } = phasesOf(podNodeSelector, { "node-selector": "a=1, b=2" });
  assert.deepEqual((await admit({ nodeSelector: { a: "1", c: "3" } })).nodeSelector, { a: "1", b: "2", c: "3" });
  assert.equal((await admit({}, {})).nodeSelector, undefined);
  assert.equal((await phasesOf(podNodeSelector).admit({})).nodeSelector, undefined);
  await assert.rejects(review({ nodeSelector: { a: "2" } }), /conflicts/);
  await assert.rejects(phasesOf(podNodeSelector, { "node-selector": "a=1=2" }).admit({}), /invalid selector/);
});

Deno.test("PodTolerationRestriction allows a toleration only if a listed one covers it", async () => {
  const exact = { key: "a", operator: "Equal", value: "1", effect: "NoExecute", tolerationSeconds: 5 };
  const cases: [Toleration, boolean][] = [
    [exact, true],
    [{ operator: "Exists" }, true],
    [{ key: "a", operator: "Exists" }, true],
    [{ key: "b", operator: "Exists" }, false],
    [{ ...exact, key: "" }, false],
    [{ ...exact, value: "2" }, false],
    [{ ...exact, effect: "NoSchedule" }, false],
    [{ ...exact, operator: "Exists" }, true],
    [{ ...exact, tolerationSeconds: 4 }, false],
    [{ ...exact, tolerationSeconds: 6 }, true],
  ];
  for (const [listed, isAllowed] of cases) {
    const tolerationsWhitelist = JSON.stringify([{ key: "other" }, listed]);
    const done = phasesOf(podTolerationRestriction, { tolerationsWhitelist }).review({
      tolerations: [{ key: "other" }, exact],
    });
    await (isAllowed ? done : assert.rejects(done, /whitelist/, tolerationsWhitelist));
  }
});

Deno.test("PodTolerationRestriction adds defaults to new pods and drops redundant tolerations", async () => {
  const wide = { key: "a", operator: "Exists" };
  const { admit } = phasesOf(podTolerationRestriction, { defaultTolerations: JSON.stringify([wide]) });
  const tolerations = [{ key: "a" }, wide, { key: "b" }];
  assert.deepEqual((await admit({ tolerations })).tolerations, [wide, { key: "b" }]);
  assert.deepEqual((await admit({ tolerations }, {})).tolerations, tolerations);
});
