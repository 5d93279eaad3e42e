/** `tests/soak/installation_test.ts` compares such choices with Kubernetes's. */
import assert from "node:assert/strict";
import { node, objectOf, podsOf, requesting, workload } from "../../tests/kit/objects.ts";
import { chooser } from "../../tests/kit/random.ts";
import { seedRange } from "../../tests/kit/seeds.ts";
import { answerIn, benchOn, type BenchOutcome } from "../bench/test_cluster.ts";
import { hostLabel } from "../objects/shapes.ts";

const common = { accessModes: ["ReadWriteOnce"], storageClassName: "own" };
const claim = (name: string, spec: object = {}) =>
  objectOf("v1", "PersistentVolumeClaim", name, {
    spec: { ...common, resources: { requests: { storage: "1Gi" } }, ...spec },
  });
const volume = (name: string, spec: object = {}) =>
  objectOf("v1", "PersistentVolume", name, {
    spec: { ...common, capacity: { storage: "1Gi" }, hostPath: { path: `/${name}` }, ...spec },
    status: { phase: "Available" },
  });
const on = (name: string) => ({
  nodeAffinity: {
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key: hostLabel, operator: "In", values: [name] }] }] },
  },
});
const classOf = (volumeBindingMode: string) =>
  objectOf("storage.k8s.io/v1", "StorageClass", "own", {
    provisioner: "kubernetes.io/no-provisioner",
    volumeBindingMode,
  });
const atOnce = classOf("Immediate");
const waiting = classOf("WaitForFirstConsumer");
const mounting = (name: string) => requesting(1, { volumes: [{ name, persistentVolumeClaim: { claimName: name } }] });
const waitingPod = objectOf("v1", "Pod", "old", { spec: mounting("old"), status: { phase: "Pending" } });
/** A dump with these kinds is taken to have asked for the volumes too. */
const inEveryCluster = [
  objectOf("v1", "ServiceAccount", "default"),
  objectOf("scheduling.k8s.io/v1", "PriorityClass", "low", { value: 1 }),
];

function outcomeFor(cluster: readonly object[], manifests: readonly object[]): Promise<BenchOutcome> {
  const files = { "app.yaml": [...manifests, workload("Deployment", "a", 1, mounting("a"))] };
  const objects = [node("n0"), node("n1"), ...cluster];
  return benchOn(objects, (at) => ({ add: [`${at}/app.yaml`] }), files);
}

async function verdictFor(cluster: readonly object[], manifests: readonly object[]): Promise<string> {
  return answerIn(await outcomeFor(cluster, manifests)).verdict;
}

Deno.test("a claim that binds at once is doubted if it matters which of several volumes it gets", async () => {
  const apart = [volume("v", on("n0")), volume("w", on("n1"))];
  assert.equal(await verdictFor([atOnce, ...apart], [claim("a")]), "unknown");
  assert.equal(await verdictFor([atOnce], [...apart, claim("a")]), "unknown");
  assert.equal(await verdictFor([atOnce, volume("v", on("gone")), volume("w", on("n1"))], [claim("a")]), "unknown");
  assert.equal(await verdictFor([waiting, ...apart], [claim("a")]), "fits");
  assert.equal(await verdictFor([atOnce, volume("v"), volume("w")], [claim("a"), claim("b")]), "fits");
  const large = [volume("v"), volume("w", { capacity: { storage: "5Gi" } })];
  assert.equal(await verdictFor([atOnce, ...large], [claim("a")]), "fits");
  const needsLarge = claim("b", { resources: { requests: { storage: "5Gi" } } });
  assert.equal(await verdictFor([atOnce], [...large, claim("a"), needsLarge]), "unknown");
});

Deno.test("a claim is doubted if it could get a volume that another claim names", async () => {
  const claims = [claim("a"), claim("b", { volumeName: "w" })];
  for (const each of [atOnce, waiting]) {
    assert.equal(await verdictFor([each], [volume("v"), volume("w"), ...claims]), "unknown");
  }
  const reserved = volume("w", { claimRef: { namespace: "default", name: "b" } });
  assert.equal(await verdictFor([atOnce], [volume("v"), reserved, ...claims]), "fits");
  const own = volume("v", { claimRef: { namespace: "default", name: "a" } });
  assert.equal(await verdictFor([atOnce], [own, volume("w"), ...claims]), "fits");
});

Deno.test("a claim is doubted if another workload's pending claim could get its volume", async () => {
  const unused = { ...claim("old"), status: { phase: "Pending" } };
  const cluster = [waiting, unused, waitingPod];
  assert.equal(await verdictFor(cluster, [volume("v"), claim("a")]), "unknown");
  assert.equal(await verdictFor(cluster, [volume("v"), claim("a", { volumeName: "v" })]), "unknown");
  assert.equal(await verdictFor([...cluster, volume("v")], [claim("a")]), "unknown");
  assert.equal(await verdictFor([...cluster, volume("v"), { ...unused, metadata: { name: "a" } }], []), "unknown");
  const reserved = volume("v", { claimRef: { namespace: "default", name: "a" } });
  assert.equal(await verdictFor(cluster, [reserved, claim("a", { volumeName: "v" })]), "fits");
  assert.equal(await verdictFor([waiting, unused, volume("v")], [claim("a")]), "fits");
  assert.equal(await verdictFor([...cluster, ...inEveryCluster], [claim("a")]), "does not fit");
});

Deno.test("a claim is doubted if its provisioner may be faster than a new volume", async () => {
  const dynamic = { ...atOnce, provisioner: "example.org/files" };
  assert.equal(await verdictFor([dynamic], [claim("a"), volume("v", on("gone"))]), "unknown");
  assert.equal(await verdictFor([dynamic], [claim("a", { volumeName: "v" }), volume("v")]), "fits");
  assert.equal(await verdictFor([dynamic, volume("v")], [claim("a")]), "fits");
  assert.equal(await verdictFor([atOnce], [claim("a"), volume("v")]), "fits");
});

Deno.test("two claims that name one volume are doubted, whether they are pending or new", async () => {
  const [a = {}, b = {}] = ["a", "b"].map((name) => claim(name, { volumeName: "v" }));
  const pending = (each: object) => ({ ...each, status: { phase: "Pending" } });
  // The dump has some volume, because its claims are otherwise taken to be bound.
  const cluster = [atOnce, volume("other", { storageClassName: "other" })];
  assert.equal(await verdictFor(cluster, [a, b, volume("v")]), "unknown");
  assert.equal(await verdictFor([...cluster, pending(b)], [a, volume("v")]), "unknown");
  assert.equal(await verdictFor([...cluster, pending(a), pending(b)], [volume("v")]), "unknown");
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  const classless = claim("a", { storageClassName: undefined });
  const byDefault = { ...atOnce, metadata: { name: "own", annotations } };
  assert.equal(await verdictFor([byDefault], [classless, b, volume("v")]), "unknown");
});

Deno.test("a claim that waits for its pod is doubted if another claim needs one of its equal volumes", async () => {
  const fast = { ...volume("v"), metadata: { name: "v", labels: { speed: "fast" } } };
  const selecting = claim("b", { selector: { matchLabels: { speed: "fast" } } });
  assert.equal(await verdictFor([waiting, volume("w"), fast], [claim("a"), selecting]), "unknown");
  assert.equal(await verdictFor([waiting, volume("w"), fast], [claim("a"), claim("b")]), "fits");
});

Deno.test("two pending claims that wait for their pods are doubted if the manifests bring a volume", async () => {
  const pending = ["a", "old"].map((name) => ({ ...claim(name), status: { phase: "Pending" } }));
  assert.equal(await verdictFor([waiting, ...pending, waitingPod], [volume("v")]), "unknown");
});

Deno.test("a pending claim without a class chooses among the volumes without one, despite a new default class", async () => {
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  const pending = { ...claim("a", { storageClassName: undefined }), status: { phase: "Pending" } };
  const volumes = ["n0", "n1"].map((name) => volume(name, { ...on(name), storageClassName: "" }));
  assert.equal(
    await verdictFor([{ ...atOnce, metadata: { name: "other" } }, pending], [{
      ...waiting,
      metadata: { name: "own", annotations },
    }, ...volumes]),
    "unknown",
  );
});

Deno.test("a pending claim without a class chooses among the default class's volumes if a new claim takes its own", async () => {
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  const pending = { ...claim("a", { storageClassName: undefined }), status: { phase: "Pending" } };
  const manifests = [
    { ...atOnce, metadata: { name: "own", annotations } },
    volume("classless", { storageClassName: "" }),
    ...["n0", "n1"].map((name) => volume(name, on(name))),
    claim("b", { storageClassName: "" }),
  ];
  assert.equal(await verdictFor([{ ...atOnce, metadata: { name: "other" } }, pending], manifests), "unknown");
});

Deno.test("a pending claim that binds at once competes for a volume without having a pod", async () => {
  const cluster = [{ ...atOnce, metadata: { name: "other" } }, { ...claim("old"), status: { phase: "Pending" } }];
  assert.equal(await verdictFor(cluster, [volume("v"), claim("a", { volumeName: "v" })]), "unknown");
});

Deno.test("a claim that waits for its pod may get a larger volume, if another claim takes the smaller one first", async () => {
  const fast = { ...volume("v"), metadata: { name: "v", labels: { speed: "fast" } } };
  const selecting = claim("b", { selector: { matchLabels: { speed: "fast" } } });
  const large = volume("w", { capacity: { storage: "2Gi" } });
  assert.equal(await verdictFor([waiting, fast, large], [claim("a"), selecting]), "unknown");
});

Deno.test("the answer is doubted if another workload's pending pod is about to get its volume", async () => {
  const pending = [{ ...claim("old"), status: { phase: "Pending" } }, waitingPod];
  const own = [volume("w", { storageClassName: "" }), claim("a", { storageClassName: "", volumeName: "w" })];
  assert.equal(await verdictFor([atOnce, ...pending, volume("v")], own), "unknown");
  assert.equal(await verdictFor([waiting, ...pending], [volume("v"), ...own]), "unknown");
  assert.equal(await verdictFor([atOnce, ...pending], own), "fits");
  const halfBound = { ...volume("v", { claimRef: { namespace: "default", name: "old" } }), status: { phase: "Bound" } };
  assert.equal(await verdictFor([atOnce, ...pending, halfBound], own), "unknown");
  // The simulation places this pod before the added one.
  assert.equal(await verdictFor([waiting, ...pending, volume("v")], own), "fits");
});

Deno.test("a volume that the controller has not looked at yet counts as available", async () => {
  const fresh = { ...volume("v"), status: { phase: "Pending" } };
  assert.equal(await verdictFor([atOnce, fresh], [claim("a")]), "fits");
  const pending = [{ ...claim("old"), status: { phase: "Pending" } }, waitingPod];
  const own = [volume("w", { storageClassName: "" }), claim("a", { storageClassName: "", volumeName: "w" })];
  assert.equal(await verdictFor([atOnce, ...pending, fresh], own), "unknown");
});

Deno.test("a refusal is doubted if another workload's unschedulable pods with claims are placed first", async () => {
  const status = { phase: "Pending", conditions: [{ type: "PodScheduled", status: "False" }] };
  const filling = ["n0", "n1"].flatMap((name) => [
    volume(name, on(name)),
    { ...claim(name), status: { phase: "Pending" } },
    objectOf("v1", "Pod", name, { spec: { ...mounting(name), ...requesting(8) }, status }),
  ]);
  const own = [volume("w", { storageClassName: "" }), claim("a", { storageClassName: "", volumeName: "w" })];
  assert.equal(await verdictFor([waiting, ...filling], own), "unknown");
  assert.equal(await verdictFor([waiting, ...filling.slice(0, 3)], own), "fits");
});

Deno.test("a refusal is doubted if another workload's pods take the room only because the dump lacks their class", async () => {
  const filling = ["n0", "n1"].flatMap((name) => [
    { ...claim(name), status: { phase: "Pending" } },
    objectOf("v1", "Pod", name, { spec: { ...mounting(name), ...requesting(8) }, status: { phase: "Pending" } }),
  ]);
  const own = [volume("w", { storageClassName: "" }), claim("a", { storageClassName: "", volumeName: "w" })];
  assert.equal(await verdictFor([atOnce, ...filling], own), "fits");
  const { verdict, remarks = [] } = answerIn(await outcomeFor(filling, own));
  assert.equal(verdict, "unknown");
  assert.deepEqual(remarks.find(({ code }) => code === "neighbour-storage-lacking")?.objects, ["pod/n0", "pod/n1"]);
  // With their volumes, the scheduler places these pods as soon as it sees them.
  assert.equal(await verdictFor([waiting, volume("u"), volume("v"), ...filling], own), "does not fit");
});

Deno.test("a hand-written claim that a running pod uses has taken a volume that satisfies it", async () => {
  const running = objectOf("v1", "Pod", "old", { spec: { ...mounting("old"), nodeName: "n0" } });
  const cluster = [atOnce, claim("old"), running, { ...volume("v"), status: {} }];
  assert.equal(await verdictFor(cluster, [claim("a")]), "unknown");
  const outcome = await outcomeFor([...cluster, volume("w")], [claim("a")]);
  assert.equal(answerIn(outcome).verdict, "unknown");
  const assumed = outcome.report.assumptions.find(({ object }) => object === "persistentvolumeclaim/old")?.assumed;
  assert.match(assumed ?? "", /taken to have the volume v\./);
});

Deno.test("a hand-written claim that a running pod uses keeps the volume that is bound to it", async () => {
  const running = objectOf("v1", "Pod", "old", { spec: { ...mounting("old"), nodeName: "n0" } });
  const own = { ...volume("v", { claimRef: { namespace: "default", name: "old" } }), status: { phase: "Bound" } };
  assert.equal(await verdictFor([atOnce, claim("old"), running, volume("w"), own], [claim("a")]), "fits");
  assert.equal(await verdictFor([atOnce, claim("old"), running, own], [claim("a")]), "does not fit");
});

Deno.test("a running pod's claim that no volume satisfies is not said to lack its class", async () => {
  const running = objectOf("v1", "Pod", "old", { spec: { ...mounting("old"), nodeName: "n0" } });
  const { report } = await outcomeFor([atOnce, claim("old"), running, volume("v", on("n1"))], [claim("a")]);
  const assumed = report.assumptions.find(({ object }) => object === "persistentvolumeclaim/old")?.assumed;
  assert.match(assumed ?? "", /^The input lacks a free volume for it, /);
});

Deno.test("a hand-written volume is not taken to be free if a claim without a running pod may have it", async () => {
  const handWritten = { ...volume("v"), status: {} };
  const outcome = await outcomeFor([atOnce, claim("old"), handWritten], [claim("a")]);
  assert.equal(answerIn(outcome).verdict, "unknown");
  assert.match(JSON.stringify(answerIn(outcome)), /which volumes these claims have.*persistentvolumeclaim\/old/);
  assert.equal(
    await verdictFor([atOnce, claim("old", { storageClassName: "other" }), handWritten], [claim("a")]),
    "fits",
  );
});

Deno.test("a dump whose volumes have no class does not say that a new claim gets a new volume", async () => {
  const classless = { storageClassName: undefined };
  const used = [claim("old", { ...classless, volumeName: "v" }), volume("v", classless)];
  assert.equal(await verdictFor(used, [claim("a", classless)]), "unknown");
  assert.equal(await verdictFor(used, [claim("a", { storageClassName: "" })]), "does not fit");
});

Deno.test("a pending claim with an empty class gets no made-up volume if the dump has volumes", async () => {
  const pending = { ...claim("a", { storageClassName: "" }), status: { phase: "Pending" } };
  assert.equal(await verdictFor([volume("v"), pending], []), "does not fit");
  assert.equal(await verdictFor([volume("v", { storageClassName: "" }), pending], []), "unknown");
  const pod = objectOf("v1", "Pod", "old", { spec: mounting("a"), status: { phase: "Pending" } });
  assert.equal(await verdictFor([volume("v", { storageClassName: "" }), pending, pod], []), "fits");
});

Deno.test("a hand-written volume is not taken to be free if a running pod's claim is missing", async () => {
  const running = objectOf("v1", "Pod", "old", { spec: { ...mounting("old"), nodeName: "n0" } });
  assert.equal(await verdictFor([atOnce, running, { ...volume("v"), status: {} }], [claim("a")]), "unknown");
  assert.equal(await verdictFor([atOnce, running, volume("v")], [claim("a")]), "fits");
});

Deno.test("a firm verdict holds whichever volumes the claims of a hand-written dump have", async () => {
  const sized = (size: number) => ({ storage: `${size}Gi` });
  const seen = { fits: 0, dependent: 0 };
  for (const seed of seedRange(1, 100)) {
    const choose = chooser(seed);
    const volumes = ["u", "v", "w"].slice(choose(0, 0, 1))
      .map((name) => ({ name, size: choose(1, 5), host: choose(undefined, undefined, "n0", "n1") }));
    const users = ["old", "older"].slice(choose(0, 1)).map((name) => ({
      name,
      size: choose(1, 1, 5),
      host: choose("n0", "n1"),
      omitted: choose("nothing", "nothing", "pod", "claim"),
    }));
    const storageClass = choose(atOnce, waiting);
    const added = claim("a", { resources: { requests: sized(choose(1, 5)) } });
    const reserved = choose([], [], [
      volume("own", { capacity: sized(5), claimRef: { namespace: "default", name: "a" } }),
    ]);
    // The phase is believed, unless the dump has a claim that must have taken a volume.
    const mustBind = users.every(({ omitted }) =>
      omitted === "nothing" || omitted === "pod" && storageClass === atOnce
    );
    const status = mustBind ? choose({}, { phase: "Available" }) : {};
    /** @param volumeNames has the volume of each user, or is empty for the dump as it was written */
    const verdictWith = (volumeNames: readonly string[]) =>
      verdictFor([
        storageClass,
        ...reserved,
        ...volumes.map(({ name, size, host }) => ({
          ...volume(name, { capacity: sized(size), ...host && on(host) }),
          status,
        })),
        ...users.flatMap(({ name, size, host, omitted }, i) => [
          ...omitted === "claim" && volumeNames.length === 0
            ? []
            : [claim(name, { resources: { requests: sized(size) }, volumeName: volumeNames[i] })],
          ...omitted === "pod" ? [] : [objectOf("v1", "Pod", name, { spec: { ...mounting(name), nodeName: host } })],
        ]),
      ], [added]);

    let assignments: string[][] = [[]];
    for (const user of users) {
      const suitable = volumes.filter(({ size, host = user.host }) => size >= user.size && host === user.host);
      assignments = assignments.flatMap((taken) =>
        suitable.filter(({ name }) => !taken.includes(name)).map(({ name }) => [...taken, name])
      );
    }
    const possible = new Set<string>();
    for (const each of assignments) possible.add(await verdictWith(each));
    if (possible.has("fits") && possible.has("does not fit")) seen.dependent++;
    const verdict = await verdictWith([]);
    if (verdict === "unknown" || possible.size === 0) continue;
    assert.deepEqual([...possible], [verdict], `seed ${seed}`);
    if (verdict === "fits") seen.fits++;
  }
  assert.ok(seen.fits >= 3 && seen.dependent >= 3, JSON.stringify(seen));
});

Deno.test("an added pod is doubted if it mounts a hand-written claim whose volume was guessed", async () => {
  const shared = { accessModes: ["ReadWriteMany"] };
  const running = objectOf("v1", "Pod", "old", { spec: { ...mounting("a"), nodeName: "n0" } });
  const cluster = [atOnce, running, volume("v", { ...shared, ...on("n0") }), volume("w", shared)];
  assert.equal(await verdictFor([...cluster, claim("a", shared)], []), "unknown");
  assert.equal(await verdictFor([...cluster, claim("a", { ...shared, volumeName: "w" })], []), "fits");
});

Deno.test("a claim that no pod mounts may take an available volume first if it binds at once", async () => {
  assert.equal(await verdictFor([atOnce, claim("old"), volume("v")], [claim("a")]), "unknown");
  assert.equal(await verdictFor([claim("old"), volume("v")], [claim("a")]), "unknown");
  assert.equal(await verdictFor([waiting, claim("old"), volume("v")], [claim("a")]), "fits");
});

Deno.test("a class that the dump lacks is not taken to have a provisioner if it has static volumes", async () => {
  const user = claim("old", { volumeName: "v" });
  assert.equal(await verdictFor([user, volume("v")], [claim("a")]), "unknown");
  const metadata = { name: "v", annotations: { "pv.kubernetes.io/provisioned-by": "example.com/disks" } };
  assert.equal(await verdictFor([user, { ...volume("v"), metadata }], [claim("a")]), "fits");
});

Deno.test("a pending claim is doubted if the dump has static volumes, but no class", async () => {
  const pending = (name: string) => ({ ...claim(name), status: { phase: "Pending" } });
  assert.equal(await verdictFor([pending("old"), waitingPod, volume("v")], [claim("a")]), "unknown");
  assert.equal(await verdictFor([claim("old", { volumeName: "v" }), volume("v"), pending("a")], []), "unknown");
  assert.equal(await verdictFor([pending("old"), waitingPod], [volume("v"), claim("a")]), "unknown");
  assert.equal(await verdictFor([pending("old"), waitingPod], [atOnce, volume("v"), claim("a")]), "unknown");
  // Without a pending claim, nothing competes for the volume.
  const used = { ...claim("old", { volumeName: "absent" }), status: { phase: "Bound" } };
  assert.equal(await verdictFor([atOnce, used], [volume("v"), claim("a")]), "fits");
  assert.equal(await verdictFor([volume("v")], [claim("a")]), "fits");
});

Deno.test("a dump that may have left out its static volumes gives no firm refusal", async () => {
  for (const storageClassName of ["own", "", "without-object"]) {
    for (const added of [claim("a", { storageClassName }), claim("a", { storageClassName, volumeName: "v" })]) {
      const verdicts = [];
      for (const others of [[volume("v", { storageClassName })], inEveryCluster, []]) {
        verdicts.push(await verdictFor([waiting, ...others], [added]));
      }
      assert.deepEqual(verdicts, ["fits", "does not fit", "unknown"], JSON.stringify(added));
    }
  }
});

Deno.test("a StatefulSet that grows gets no firm refusal if the dump may have left out its static volumes", async () => {
  for (const storageClassName of ["own", ""]) {
    const volumeClaimTemplates = [claim("data", { storageClassName })];
    const sized = (replicas: number) =>
      workload("StatefulSet", "db", replicas, requesting(1), { volumeClaimTemplates });
    const cluster = [node("n0"), waiting, sized(1), ...podsOf("StatefulSet", "db", ["n0"], mounting("data-db-0"))];
    const verdicts = [];
    for (const others of [[volume("v", { storageClassName })], []]) {
      const files = { "app.yaml": [sized(2)] };
      const outcome = await benchOn([...cluster, ...others], (at) => ({ add: [`${at}/app.yaml`] }), files);
      verdicts.push(answerIn(outcome).verdict);
    }
    assert.deepEqual(verdicts, ["fits", "unknown"], `class "${storageClassName}"`);
  }
});

Deno.test("a claim whose volume the dump may have left out is not refused for its class's topology", async () => {
  const allowedTopologies = [{ matchLabelExpressions: [{ key: hostLabel, values: ["gone"] }] }];
  const elsewhere = { ...waiting, provisioner: "example.org/disks", allowedTopologies };
  const added = [claim("a", { volumeName: "v" })];
  assert.equal(await verdictFor([elsewhere, volume("v")], added), "fits");
  assert.equal(await verdictFor([elsewhere], added), "unknown");
});
