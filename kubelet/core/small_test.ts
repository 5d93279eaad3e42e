import assert from "node:assert/strict";
import { concatBytes, fromUtf8, utf8 } from "../../base/bytes.ts";
import type { Pod } from "../../api/gen/types.ts";
import { createAddressPool } from "./address_pool.ts";
import { formatGoDuration } from "./backoff.ts";
import { formatLog, parseLogLine } from "./cri_log.ts";
import { buildEnv, type EnvSources, expand } from "./env.ts";
import { parseImage, pullPolicyOf, shouldPull } from "./image.ts";
import { createProbe, recordProbeResult, scheduleFirstRun } from "./probes.ts";
import { resourceFieldText } from "./resources.ts";
import { statusPatch } from "./status_patch.ts";

Deno.test("parseImage() splits an image reference into repository, tag and digest, and defaults the tag to latest", () => {
  assert.deepEqual(parseImage("nginx"), { reference: "nginx:latest", repository: "nginx", tag: "latest", digest: "" });
  assert.equal(parseImage("registry.k8s.io/pause:3.10")?.repository, "registry.k8s.io/pause");
  assert.equal(parseImage("localhost:5000/a/b:c")?.repository, "localhost:5000/a/b");
  assert.equal(parseImage(`a@sha256:${"0".repeat(64)}`)?.reference, `a@sha256:${"0".repeat(64)}`);
  for (const bad of ["", "UPPER", "a:b:c", "a b", "-a", "a".repeat(600)]) assert.equal(parseImage(bad), null, bad);
});

Deno.test("pullPolicyOf() defaults to Always for :latest and IfNotPresent for other tags, unless the pod sets a policy", () => {
  const latest = parseImage("nginx");
  const fixed = parseImage("nginx:1");
  assert.ok(latest !== null && fixed !== null);
  assert.equal(pullPolicyOf(latest, undefined), "Always");
  assert.equal(pullPolicyOf(fixed, undefined), "IfNotPresent");
  assert.equal(pullPolicyOf(latest, "Never"), "Never");
  assert.deepEqual([shouldPull("Always", true), shouldPull("IfNotPresent", true), shouldPull("Never", false)], [
    true,
    false,
    false,
  ]);
});

Deno.test("formatGoDuration() formats durations like Go's Duration.String(), such as 1m20s", () => {
  const texts = [0, 200, 1500, 10_000, 80_000, 300_000, 3_601_000].map(formatGoDuration);
  assert.deepEqual(texts, ["0s", "200ms", "1.5s", "10s", "1m20s", "5m0s", "1h0m1s"]);
});

Deno.test("a readiness probe's result changes only after successThreshold or failureThreshold consecutive results", () => {
  const probe = createProbe("readiness", { periodSeconds: 2, failureThreshold: 2, successThreshold: 2 }, 1000);
  assert.equal(recordProbeResult(probe, true), false);
  assert.equal(recordProbeResult(probe, false), false);
  assert.equal(recordProbeResult(probe, true), false);
  assert.equal(recordProbeResult(probe, true), true);
  assert.equal(probe.result, true);
  assert.equal(recordProbeResult(probe, false), false);
  assert.equal(recordProbeResult(probe, false), true);
  assert.equal(probe.result, false);
});

// In pkg/kubelet/prober/worker.go, the initial delay only makes doProbe() skip the ticks that come before its end.
Deno.test("a probe first runs at a tick of its period, and only a readiness probe runs as its container starts", () => {
  const firstRuns = (["startup", "liveness", "readiness"] as const).map((kind) =>
    [0, 5, 10].map((initialDelaySeconds) => {
      const probe = createProbe(kind, { initialDelaySeconds, periodSeconds: 10 }, 0);
      scheduleFirstRun(probe, 0);
      return probe.nextAtMs / 1000;
    })
  );
  assert.deepEqual(firstRuns, [[10, 10, 20], [10, 10, 20], [0, 10, 10]]);
});

const pod: Pod = {
  metadata: { name: "p", namespace: "ns", uid: "u", labels: { app: "web" } },
  spec: { containers: [{ name: "c" }], serviceAccountName: "robot" },
};
const sources: EnvSources = {
  configMaps: new Map([["settings", { color: "green", "not.a.name": "x" }]]),
  secrets: new Map([["keys", { token: "t" }]]),
  services: [
    {
      metadata: { name: "my-db", namespace: "ns" },
      spec: { clusterIP: "127.9.0.2", ports: [{ port: 5432, name: "sql" }] },
    },
    { metadata: { name: "other", namespace: "elsewhere" }, spec: { clusterIP: "127.9.0.3", ports: [{ port: 1 }] } },
    { metadata: { name: "headless", namespace: "ns" }, spec: { clusterIP: "None", ports: [{ port: 1 }] } },
    {
      metadata: { name: "kubernetes", namespace: "default" },
      spec: { clusterIP: "127.9.0.1", ports: [{ port: 443 }] },
    },
  ],
  podIP: "127.1.2.3",
  hostIP: "127.1.1.1",
  nodeName: "n",
  resource: () => "2",
};

Deno.test("buildEnv() resolves env, envFrom and Service variables, and expands $(VAR) references to earlier ones", () => {
  const result = buildEnv(pod, {
    name: "c",
    envFrom: [{ prefix: "CFG_", configMapRef: { name: "settings" } }],
    env: [
      { name: "POD", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
      { name: "APP", valueFrom: { fieldRef: { fieldPath: "metadata.labels['app']" } } },
      { name: "TOKEN", valueFrom: { secretKeyRef: { name: "keys", key: "token" } } },
      { name: "CPUS", valueFrom: { resourceFieldRef: { resource: "limits.cpu" } } },
      { name: "CFG_color", value: "blue" },
      { name: "SENTENCE", value: "$(POD) is $(CFG_color), $$(POD), $(NOBODY)" },
      { name: "MAYBE", valueFrom: { configMapKeyRef: { name: "none", key: "k", optional: true } } },
    ],
  }, sources);
  assert.ok(result.ok);
  const { env } = result;
  assert.equal(env.SENTENCE, "p is blue, $(POD), $(NOBODY)");
  assert.deepEqual([env.APP, env.TOKEN, env.CPUS, env["CFG_not.a.name"], env.MAYBE], ["web", "t", "2", "x", undefined]);
  assert.equal(env.MY_DB_SERVICE_HOST, "127.9.0.2");
  assert.equal(env.MY_DB_SERVICE_PORT_SQL, "5432");
  assert.equal(env.MY_DB_PORT_5432_TCP_ADDR, "127.9.0.2");
  assert.equal(env.KUBERNETES_SERVICE_HOST, "127.9.0.1");
  assert.equal(env.OTHER_SERVICE_HOST, undefined);
  assert.equal(env.HEADLESS_SERVICE_HOST, undefined);
});

Deno.test("buildEnv() sets KUBERNETES_SERVICE_* even without service links, and names a missing key or Secret in its error", () => {
  const quiet = buildEnv({ ...pod, spec: { containers: [], enableServiceLinks: false } }, { name: "c" }, sources);
  assert.ok(quiet.ok);
  assert.deepEqual([quiet.env.MY_DB_SERVICE_HOST, quiet.env.KUBERNETES_SERVICE_PORT], [undefined, "443"]);
  const from = { configMapKeyRef: { name: "settings", key: "size" } };
  const failed = buildEnv(pod, { name: "c", env: [{ name: "A", valueFrom: from }] }, sources);
  assert.deepEqual(failed, { ok: false, message: "couldn't find key size in ConfigMap ns/settings" });
  const absent = buildEnv(pod, { name: "c", envFrom: [{ secretRef: { name: "nope" } }] }, sources);
  assert.deepEqual(absent, { ok: false, message: 'secret "nope" not found' });
});

Deno.test("expand() substitutes $(VAR), and leaves unknown variables, $VAR and nested references unexpanded", () => {
  assert.equal(
    expand("$A $(A) $$(A) $(B) $($(A)) $", { A: "1" }),
    "$A 1 $(A) $(B) $($(A)) $",
  );
});

Deno.test("resourceFieldText() rounds a resourceFieldRef up to its divisor, and uses node allocatable for an unset limit", () => {
  const container = { name: "c", resources: { limits: { cpu: "1500m" }, requests: { memory: "64Mi" } } };
  assert.equal(resourceFieldText(container, "limits.cpu", "0", {}), "2");
  assert.equal(resourceFieldText(container, "limits.cpu", "1m", {}), "1500");
  assert.equal(resourceFieldText(container, "requests.memory", "1Mi", {}), "64");
  assert.equal(resourceFieldText(container, "limits.memory", "1Gi", { memory: "8Gi" }), "8");
  assert.equal(resourceFieldText(container, "limits.gpu", "0", {}), null);
});

Deno.test("formatLog() and parseLogLine() round-trip container output, wherever it is split into chunks", () => {
  const text = `one\n${"x".repeat(50)}\n\nlast`;
  for (let cut = 0; cut <= text.length; cut++) {
    const back: Uint8Array[] = [];
    let rest = utf8(text.slice(0, cut));
    for (const more of [utf8(text.slice(cut)), new Uint8Array(0)]) {
      const final = more.length === 0;
      const { lines, consumed } = formatLog(rest, "stdout", 0, { final, maxLineBytes: 20 });
      rest = concatBytes([rest.subarray(consumed), more]);
      for (const line of fromUtf8(concatBytes(lines)).split(/(?<=\n)/)) {
        const parsed = parseLogLine(utf8(line));
        if (parsed !== null) back.push(parsed.text);
      }
    }
    const { lines } = formatLog(rest, "stdout", 0, { final: true, maxLineBytes: 20 });
    for (const line of fromUtf8(concatBytes(lines)).split(/(?<=\n)/)) {
      const parsed = parseLogLine(utf8(line));
      if (parsed !== null) back.push(parsed.text);
    }
    assert.equal(fromUtf8(concatBytes(back)), text, `cut at ${cut}`);
  }
  assert.equal(parseLogLine(utf8("nonsense\n")), null);
});

Deno.test("statusPatch() includes only changed pod status fields, deletes removed ones, and keeps others' conditions", () => {
  const before = {
    phase: "Pending",
    reason: "Old",
    podIPs: [{ ip: "127.0.0.2" }],
    conditions: [
      { type: "Ready", status: "False", reason: "R", lastTransitionTime: "a" },
      { type: "Theirs", status: "True" },
    ],
  };
  const after = {
    phase: "Running",
    podIPs: [{ ip: "127.0.0.3" }],
    conditions: [{ type: "Ready", status: "True", lastTransitionTime: "b" }],
  };
  assert.deepEqual(statusPatch(before, after), {
    phase: "Running",
    reason: null,
    podIPs: [{ ip: "127.0.0.3" }, { $patch: "delete", ip: "127.0.0.2" }],
    conditions: [{ type: "Ready", status: "True", reason: null, lastTransitionTime: "b" }],
  });
  assert.equal(statusPatch(after, after), null);
});

Deno.test("createAddressPool() allocates each pod IP once, honours a requested IP, and reuses freed ones", () => {
  const pool = createAddressPool("127.9.1.0/29");
  assert.equal(pool.take("127.9.1.4"), "127.9.1.4");
  const rest = [pool.take(), pool.take(), pool.take("127.9.1.4"), pool.take()];
  assert.deepEqual(rest, ["127.9.1.2", "127.9.1.3", "127.9.1.5", "127.9.1.6"]);
  assert.equal(pool.take(), null);
  pool.free("127.9.1.3");
  pool.free("127.9.1.3");
  assert.equal(pool.take(), "127.9.1.3");
  assert.equal(pool.taken, 5);
  for (const bad of ["127.0.0.0", "a/24", "127.0.0.0/31", "300.0.0.0/24"]) {
    assert.throws(() => createAddressPool(bad), RangeError, bad);
  }
});
