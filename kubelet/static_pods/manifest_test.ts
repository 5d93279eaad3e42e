import assert from "node:assert/strict";
import fc from "fast-check";
import { utf8 } from "../../base/bytes.ts";
import { ManifestError, parseStaticPod, withoutDuplicates } from "./manifest.ts";

const place = {
  path: "/etc/kubernetes/manifests/web.yaml",
  nodeName: "worker-1",
  now: Date.parse("2026-01-01T00:00:00Z"),
};
const yaml = `apiVersion: v1
kind: Pod
metadata:
  name: web
  labels: { app: web }
spec:
  containers:
  - name: c
    image: nginx:1.27
`;
const json = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "web" },
  spec: { containers: [{ name: "c", image: "i" }] },
};

function read(text: string, over: Partial<typeof place> = {}) {
  return parseStaticPod(utf8(text), { ...place, ...over });
}

function utf16(text: string, order: "le" | "be", isMarked: boolean): Uint8Array {
  const units = isMarked ? `\ufeff${text}` : text;
  const bytes = new Uint8Array(units.length * 2);
  const view = new DataView(bytes.buffer);
  for (let i = 0; i < units.length; i++) view.setUint16(i * 2, units.charCodeAt(i), order === "le");
  return bytes;
}

Deno.test("parseStaticPod() adds the node name suffix, upstream's config annotations and API defaults to a manifest", () => {
  const { metadata, spec, status } = read(yaml);
  assert.equal(metadata?.name, "web-worker-1");
  assert.equal(metadata?.namespace, "default");
  assert.match(metadata?.uid ?? "", /^[0-9a-f]{32}$/);
  assert.deepEqual(metadata?.annotations, {
    "kubernetes.io/config.hash": metadata?.uid,
    "kubernetes.io/config.seen": "2026-01-01T00:00:00.000000Z",
    "kubernetes.io/config.source": "file",
  });
  assert.equal(spec?.nodeName, "worker-1");
  assert.deepEqual(spec?.tolerations, [{ operator: "Exists", effect: "NoExecute" }]);
  assert.equal(spec?.restartPolicy, "Always", "defaults are the API's");
  assert.equal(status?.phase, "Pending");
});

Deno.test("parseStaticPod() returns the same pod UID for JSON and YAML, with a BOM, CRLF or UTF-16", () => {
  const uid = read(JSON.stringify(json)).metadata?.uid;
  const texts = [
    JSON.stringify(json, null, "\t"),
    `\ufeff${JSON.stringify(json)}`,
    "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: c, image: i}]}}",
    "---\r\napiVersion: v1\r\nkind: Pod\r\nmetadata:\r\n  name: web\r\nspec:\r\n  containers:\r\n  - {name: c, image: i}\r\n",
  ];
  for (const text of texts) assert.equal(read(text).metadata?.uid, uid, text);
  for (const order of ["le", "be"] as const) {
    for (const isMarked of [true, false]) {
      assert.equal(
        parseStaticPod(utf16(JSON.stringify(json), order, isMarked), place).metadata?.uid,
        uid,
        `${order} ${isMarked}`,
      );
    }
  }
});

Deno.test("parseStaticPod() changes the pod's UID with its content, file path or node, but not with comments or the time", () => {
  const uid = read(yaml).metadata?.uid;
  assert.equal(read(yaml, { now: 0 }).metadata?.uid, uid);
  assert.equal(read(`# a comment\n${yaml}`).metadata?.uid, uid);
  const others = [read(yaml.replace("1.27", "1.28")), read(yaml, { path: "/x" }), read(yaml, { nodeName: "worker-2" })];
  assert.equal(new Set([uid, ...others.map(({ metadata }) => metadata?.uid)]).size, 4);
});

Deno.test("parseStaticPod() rejects a malformed manifest, or one that references API objects, with a specific message", () => {
  const withSpec = (spec: object) => JSON.stringify({ ...json, spec: { ...json.spec, ...spec } });
  const cases: readonly [text: string, message: RegExp][] = [
    ["a: [", /^couldn't parse as pod\(yaml: line 1: .*\), please check config file$/],
    ["", /^couldn't parse as pod\(Object 'Kind' is missing\)/],
    [JSON.stringify({ ...json, kind: "ConfigMap" }), /invalid pod: it is a ConfigMap/],
    [JSON.stringify({ ...json, metadata: {} }), /^invalid pod: name is needed for the pod$/],
    [withSpec({ containers: [] }), /^invalid pod: spec\.containers: Required value$/],
    [withSpec({ serviceAccountName: "x" }), /^static pods may not reference serviceaccounts$/],
    [withSpec({ imagePullSecrets: [{ name: "x" }] }), /^static pods may not reference secrets$/],
    [withSpec({ volumes: [{ name: "v", configMap: { name: "x" } }] }), /^static pods may not reference configmaps$/],
    [
      withSpec({ volumes: [{ name: "v", persistentVolumeClaim: { claimName: "x" } }] }),
      /^static pods may not reference persistentvolumeclaims$/,
    ],
  ];
  for (const [text, message] of cases) {
    assert.throws(() => read(text), (error) => error instanceof ManifestError && message.test(error.message), text);
  }
});

Deno.test("parseStaticPod() returns a pod or throws ManifestError for random bytes", () => {
  const anything = fc.oneof(
    fc.uint8Array({ maxLength: 64 }),
    fc.json().map(utf8),
    fc.string().map((text) => utf8(yaml + text)),
  );
  fc.assert(
    fc.property(anything, (bytes) => {
      try {
        assert.match(parseStaticPod(bytes, place).metadata?.name ?? "", /-worker-1$/);
      } catch (error) {
        assert.ok(error instanceof ManifestError, String(error));
      }
    }),
    { numRuns: 500, seed: 7 },
  );
});

Deno.test("withoutDuplicates() keeps the first of two static pod manifests with the same pod name, and reports the second", () => {
  const [first, second] = ["/a", "/b"].map((path) => ({ path, pod: read(yaml, { path }) }));
  assert.ok(first !== undefined && second !== undefined);
  const { pods, refused } = withoutDuplicates([first, second]);
  assert.deepEqual(pods, [first]);
  assert.deepEqual(refused, [{ path: "/b", reason: 'duplicate pod name "web-worker-1"' }]);
});
