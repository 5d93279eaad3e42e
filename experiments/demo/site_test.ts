import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { readSitePlan, writeSite } from "./site.ts";

async function temporaryDirectory(): Promise<AsyncDisposable & { readonly path: string }> {
  const path = await Deno.makeTempDir({ prefix: "sauropod-site-" });
  return { path, [Symbol.asyncDispose]: () => Deno.remove(path, { recursive: true }) };
}

const application = `
apiVersion: v1
kind: Secret
metadata: { name: db }
stringData: { password: hunter2 }
data: { key: ${btoa("hunter2")} }
---
apiVersion: v1
kind: Service
metadata: { name: shop, annotations: { url: "https://u:hunter2@example.com" } }
spec: { selector: { app: shop }, ports: [{ port: 80 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: shop }
spec:
  selector: { matchLabels: { app: shop } }
  template:
    metadata: { labels: { app: shop }, annotations: { token: hunter2 } }
    spec:
      volumes: [{ name: a, hostPath: { path: /home/hunter2 } }]
      containers:
        - name: server
          image: shop:1
          args: [--password=hunter2]
          env: [{ name: PASSWORD, value: hunter2 }]
          readinessProbe: { httpGet: { path: "/hunter2?token=hunter2", port: 80, httpHeaders: [{ name: a, value: hunter2 }] } }
`;

const tour = `
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
traffic:
  - { service: shop, body: hunter2, headers: { authorization: hunter2 } }
steps:
  - { apply: ./my app.yaml }
`;

Deno.test("the plan of an exported site holds no password of the application or the tour, and no path of this machine", async () => {
  await using directory = await temporaryDirectory();
  await Deno.writeTextFile(`${directory.path}/my app.yaml`, application);
  await Deno.writeTextFile(`${directory.path}/tour.yaml`, tour);
  for (const tour of [undefined, `${directory.path}/tour.yaml`]) {
    const plan = await readSitePlan({ file: [`${directory.path}/my app.yaml`], tour, workers: 3 }, () => {});
    assert.deepEqual(plan.traffic.map(({ rate }) => rate), [tour === undefined ? 20 : 50]);
    const json = JSON.stringify(plan);
    for (const text of ["hunter2", btoa("hunter2"), directory.path]) assert.ok(!json.includes(text), text);
    assert.deepEqual(plan.files.map(([name]) => name), ["my-app.yaml"]);
    assert.match(plan.files[0]?.[1] ?? "", /image: "?shop:1/);
  }
});

Deno.test("the built-in site offers each of its manifests once, unredacted", async () => {
  const { files } = await readSitePlan({ file: undefined, tour: undefined, workers: 3 }, () => {});
  assert.deepEqual(files.map(([name]) => name), ["app.yaml", "web-broken.yaml", "thumbs.yaml"]);
  assert.doesNotMatch(`${files}`, /redacted/);
});

Deno.test("an export refuses a tour that names what its cluster will not have, and a Service that is not there", async () => {
  await using directory = await temporaryDirectory();
  const options = { file: undefined, tour: `${directory.path}/tour.yaml`, workers: 3 };
  const mistakes = {
    "node-of/deployment/shop/web": /no deployment web in namespace shop, but there is one in namespace default/,
    "worker-9": /step 1 of the tour.*worker-9/,
  };
  for (const [target, message] of Object.entries(mistakes)) {
    await Deno.writeTextFile(
      options.tour,
      `{ apiVersion: sauropod.dev/v1alpha1, kind: Experiment, steps: [{ kill: ${target} }] }`,
    );
    await assert.rejects(readSitePlan(options, () => {}), message);
  }
  await assert.rejects(readSitePlan({ ...options, service: ["shop"] }, () => {}), /No Service .* named "shop"/);
});

Deno.test("an export replaces and removes only the files of an earlier export", async () => {
  await using directory = await temporaryDirectory();
  const site = (...names: string[]) => new Map(names.map((name) => [name, new Uint8Array(gzipSync(name))]));
  const list = () => [...Deno.readDirSync(directory.path)].map(({ name }) => name).sort();
  await Deno.writeTextFile(`${directory.path}/notes.html`, "mine");
  await writeSite(directory.path, site("index.html", "old.js"));
  await writeSite(directory.path, site("index.html", "new.js"));
  assert.deepEqual(list(), ["index.html", "new.js", "notes.html", "sauropod-site.json"]);
  await assert.rejects(writeSite(directory.path, site("notes.html")), /notes.html exists, and would be replaced/);
  assert.equal(await Deno.readTextFile(`${directory.path}/notes.html`), "mine");
});

Deno.test("a lesson publishes its marked manifest with values and comments, and redacts the other", async () => {
  await using directory = await temporaryDirectory();
  const marked = "# Read me.\n{ apiVersion: v1, kind: ConfigMap, metadata: { name: page }, data: { text: 你好 } }\n";
  const tour = `${directory.path}/lesson.yaml`;
  const head =
    "apiVersion: sauropod.dev/v1alpha1\nkind: Lesson\ntitle: A\nmanifests: [marked.yaml]\nfiles: [private.yaml]\n";
  await Deno.writeTextFile(`${directory.path}/marked.yaml`, `\ufeff# sauropod: publish\r\n${marked}`);
  await Deno.writeTextFile(`${directory.path}/private.yaml`, `${application}# sauropod: publish\n`);
  await Deno.writeTextFile(tour, `${head}parts: [{ text: B }]`);
  const plan = await readSitePlan({ file: undefined, tour, workers: 3 }, () => {});
  assert.deepEqual(plan.steps[0]?.lesson?.files[0], ["marked.yaml", marked]);
  assert.partialDeepStrictEqual(plan.steps[0]?.objects, [{ object: { data: { text: "你好" } } }]);
  for (const text of ["hunter2", directory.path]) assert.ok(!JSON.stringify(plan).includes(text), text);

  const mistakes = {
    "[]": /at least one/,
    "[{ text: B, hint: C }]": /line 6.*did you mean hints/,
    "[{ text: B, until: [{ ready: deployment/a, replicas: 0 }] }]": /line 6.*replicas/,
    "[{ text: B, until: [{ answers: deployment/a }] }]": /needs port/,
    "[{ text: B, until: [{ ready: service/a }] }]": /line 6.*service\/a/,
  };
  for (const [parts, message] of Object.entries(mistakes)) {
    await Deno.writeTextFile(tour, `${head}parts: ${parts}`);
    await assert.rejects(readSitePlan({ file: undefined, tour, workers: 3 }, () => {}), message);
  }
});

Deno.test("each lesson has its files under their own names", async () => {
  await using directory = await temporaryDirectory();
  for (const name of ["a", "b"]) {
    await Deno.mkdir(`${directory.path}/${name}`);
    await Deno.writeTextFile(`${directory.path}/${name}/部署.yml`, application);
    await Deno.writeTextFile(
      `${directory.path}/${name}.yaml`,
      `{ apiVersion: sauropod.dev/v1alpha1, kind: Lesson, title: ${name}, files: [${name}/部署.yml], parts: [{ text: B }] }`,
    );
  }
  const { steps } = await readSitePlan({ file: undefined, tour: directory.path, workers: 3 }, () => {});
  assert.deepEqual(steps.map(({ lesson }) => lesson?.files[0]?.[0]), ["部署.yml", "部署.yml"]);
});
