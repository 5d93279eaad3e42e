import assert from "node:assert/strict";
import type { LimitRangeItem, PodSpec } from "../../api/gen/types.ts";
import { ingresses, nodes, persistentVolumeClaims, pods, priorityClasses } from "../../api/resources.ts";
import { claimResize } from "./claim_resize.ts";
import { defaultIngressClass, defaultStorageClass } from "./default_classes.ts";
import { limitRanger } from "./limit_ranger.ts";
import { restrictSecrets } from "./mountable_secrets.ts";
import { namespaceAutoProvision } from "./namespace_lifecycle.ts";
import { priority } from "./priority.ts";
import { runtimeClass } from "./runtime_class.ts";
import { pluginWith } from "./testing.ts";

const claim = (storage: string, storageClassName = "") => ({
  spec: { storageClassName, resources: { requests: { storage } } },
});

Deno.test("only a new claim or Ingress without a class gets the newest default class", async () => {
  const kinds = [
    [defaultStorageClass, persistentVolumeClaims, "storage"],
    [defaultIngressClass, ingresses, "ingress"],
  ] as const;
  for (const [plugin, info, kind] of kinds) {
    const classOf = (name: string, creationTimestamp: string, mark = "true") => ({
      metadata: { name, creationTimestamp, annotations: { [`${kind}class.kubernetes.io/is-default-class`]: mark } },
    });
    const { admit } = pluginWith(plugin, {
      [`${kind}classes`]: [classOf("a", "1"), classOf("c", "2"), classOf("b", "2"), classOf("d", "3", "false")],
    });
    const assigned = async (write: object, spec = {}, annotations = {}) => {
      await admit({ info, object: { metadata: { annotations }, spec }, ...write });
      return Object.values(spec);
    };
    assert.deepEqual(await assigned({}), ["b"]);
    assert.deepEqual(await assigned({ old: {} }), []);
    assert.deepEqual(await assigned({ info: pods }), []);
    assert.deepEqual(await assigned({}, { [`${kind}ClassName`]: "" }), [""]);
    assert.deepEqual(
      await assigned({}, {}, { "kubernetes.io/ingress.class": "a", "volume.beta.kubernetes.io/storage-class": "a" }),
      [],
    );
  }
});

Deno.test("a pod gets the lowest default priority, and may only repeat it", async () => {
  const priorityclasses = [2, 1, 3].map((value) => ({ metadata: { name: `p${value}` }, value, globalDefault: true }));
  const { outcome } = pluginWith(priority, { priorityclasses });
  const spec = { priority: 1, preemptionPolicy: "PreemptLowerPriority" };
  assert.equal(await outcome({ object: { spec } }), "allowed");
  assert.partialDeepStrictEqual(spec, { priorityClassName: "p1" });
  assert.match(await outcome({ object: { spec: { priority: 2 } } }), /computed 1/);
  assert.match(await outcome({ object: { spec: { preemptionPolicy: "Never" } } }), /PreemptionPolicy/);
  assert.match(await outcome({ info: priorityClasses, object: { globalDefault: true } }), /already marked/);
});

Deno.test("a LimitRange's bounds are inclusive, and apply to new or resized pods and to claims", async () => {
  const limited = (item: LimitRangeItem) =>
    pluginWith(limitRanger, { limitranges: [{ spec: { limits: [item] } }] }).outcome;
  const pod = (request: number, limit: number) => ({
    spec: { containers: [{ resources: { requests: { cpu: `${request}` }, limits: { cpu: `${limit}` } } }] },
  });
  for (const type of ["Container", "Pod"]) {
    const outcome = limited({ type, min: { cpu: "2" }, max: { cpu: "6" }, maxLimitRequestRatio: { cpu: "2" } });
    for (const object of [pod(2, 2), pod(6, 6), pod(2, 4)]) assert.equal(await outcome({ object }), "allowed");
    assert.match(await outcome({ object: pod(1, 2) }), /minimum.*request is 1$/);
    assert.match(await outcome({ object: pod(2, 5) }), /ratio is 2.500000$/);
    assert.match(await outcome({ object: pod(6, 7), old: {}, subresource: "resize" }), /maximum.*limit is 7$/);
    assert.equal(await outcome({ object: pod(6, 7), old: {} }), "allowed");
  }
  const outcome = limited({ type: "PersistentVolumeClaim", max: { storage: "2" } });
  const info = persistentVolumeClaims;
  assert.equal(await outcome({ info, object: claim("2") }), "allowed");
  assert.match(await outcome({ info, object: claim("3"), old: {} }), /maximum/);
  assert.equal(await outcome({ info, object: claim("3"), old: {}, subresource: "status" }), "allowed");
});

Deno.test("a claim grows only if its class allows expansion", async () => {
  const { outcome } = pluginWith(claimResize, {
    storageclasses: [{ metadata: { name: "a" }, allowVolumeExpansion: true }],
  });
  const resize = (size: string, name: string, subresource = "") =>
    outcome({ info: persistentVolumeClaims, subresource, old: claim("1", name), object: claim(size, name) });
  assert.deepEqual([await resize("2", "a"), await resize("1", "b"), await resize("2", "b", "status")], [
    "allowed",
    "allowed",
    "allowed",
  ]);
  assert.match(await resize("2", "b"), /must support resize/);
});

Deno.test("a RuntimeClass adds its overhead and scheduling to a new pod, unless they conflict", async () => {
  const scheduling = { nodeSelector: { a: "1" }, tolerations: [{ key: "a" }, { key: "b" }] };
  const podFixed = { cpu: "1", memory: "1" };
  const { outcome } = pluginWith(runtimeClass, {
    runtimeclasses: [{ metadata: { name: "r" }, overhead: { podFixed }, scheduling }],
  });
  const spec = {
    runtimeClassName: "r",
    overhead: { ...podFixed, cpu: "1000m" },
    tolerations: [{ key: "c" }, { key: "a" }],
  };
  assert.equal(await outcome({ object: { spec } }), "allowed");
  assert.deepEqual(spec, {
    runtimeClassName: "r",
    overhead: podFixed,
    nodeSelector: { a: "1" },
    tolerations: [{ key: "c" }, ...scheduling.tolerations],
  });
  for (
    const change of [
      { overhead: { cpu: "1" } },
      { overhead: { ...podFixed, cpu: "2" } },
      { nodeSelector: { a: "2" } },
      { runtimeClassName: undefined },
    ]
  ) {
    const object: object = { spec: { ...spec, ...change } };
    assert.match(await outcome({ object }), /Overhead|conflict/);
    assert.equal(await outcome({ object, old: {} }), "allowed");
  }
});

Deno.test("NamespaceAutoProvision creates a namespace only for a new namespaced object", async () => {
  const created: string[] = [];
  const { admit } = pluginWith(namespaceAutoProvision, {}, {
    createNamespace: async (name) => void created.push(name),
  });
  for (const write of [{ namespace: "new" }, { old: {} }, { info: nodes }]) await admit({ object: {}, ...write });
  assert.deepEqual(created, ["new"]);
});

Deno.test("a ServiceAccount that enforces mountable Secrets limits every kind of reference", () => {
  const secrets = [{ name: "a" }, { name: "b" }];
  const check = (setting: string, spec: Partial<PodSpec>) =>
    restrictSecrets({
      metadata: { annotations: { "kubernetes.io/enforce-mountable-secrets": setting } },
      secrets,
      imagePullSecrets: secrets,
    }, { spec: { containers: [], ...spec } });
  const uses = (name: string) => [
    { volumes: [{ name: "v" }, { name: "w", secret: { secretName: name } }] },
    { imagePullSecrets: [{ name }] },
    { ephemeralContainers: [{ name: "c", envFrom: [{ secretRef: { name } }] }] },
  ];
  for (const spec of uses("a")) check("true", spec);
  for (const spec of uses("c")) {
    check("false", spec);
    assert.throws(() => check("true", spec), { code: "ephemeralContainers" in spec ? 500 : 403 });
  }
});
