import assert from "node:assert/strict";
import { shellWord } from "../../base/shell.ts";
import { CliError } from "../../cluster/system/mod.ts";
import { programPath, testWith } from "../../platform/deno/test_tools.ts";
import { deployment, manifestText } from "../../tests/kit/objects.ts";
import { type ManifestOptions, nameOf, readCluster, readObjects, requireChartForValues } from "./mod.ts";
import { redactedAssignments } from "./option_values.ts";
import { isPackagedChart, joined } from "./sources.ts";

/** Creates the files, and makes their `bin` the PATH while `work` runs. */
async function withFiles(
  files: Readonly<Record<string, string>>,
  work: (root: string) => Promise<void>,
): Promise<void> {
  const root = await Deno.makeTempDir();
  const path = Deno.env.get("PATH") ?? "";
  try {
    for (const [name, text] of Object.entries(files)) {
      await Deno.mkdir(`${root}/${name}`.replace(/\/[^/]*$/, ""), { recursive: true });
      await Deno.writeTextFile(`${root}/${name}`, text, { mode: 0o755 });
    }
    Deno.env.set("PATH", `${root}/bin`);
    await work(root);
  } finally {
    Deno.env.set("PATH", path);
    await Deno.remove(root, { recursive: true });
  }
}

const web = manifestText([deployment("web")]);

Deno.test("a chart or a kustomization is refused with the command to type if its program is missing", () =>
  withFiles({ "chart/Chart.yaml": "", "overlay/kustomization.yaml": "", "overlay/web.yaml": web }, async (root) => {
    const refusals = {
      chart: /helm template release/,
      overlay: /kubectl kustomize/,
      "overlay/kustomization.yaml": /kubectl/,
    };
    for (const [name, hint] of Object.entries(refusals)) {
      await assert.rejects(
        readObjects([{ path: `${root}/${name}` }]),
        (error) => error instanceof CliError && hint.test(error.hint ?? ""),
      );
    }
  }));

Deno.test("a chart's objects come from helm, and name their templates", () => {
  const helm = `#!/bin/sh\nprintf '%s' '---\n# Source: shop/templates/web.yaml\n${web}'\n`;
  return withFiles({ "chart/Chart.yaml": "", "bin/helm": helm }, async (root) => {
    const { objects } = await readObjects([{ path: `${root}/chart` }]);
    assert.deepEqual(objects.map(({ object, file }) => [nameOf(object), file]), [
      ["deployment/web", `${root}/chart/templates/web.yaml`],
    ]);
  });
});

Deno.test("a chart is rendered for the cluster's version, and an old one must only meet its kubeVersion", () => {
  const helm = `#!/bin/sh
while [ "$1" != --kube-version ]; do shift; done
[ "$2" = v1.19.0 ] && echo "chart requires kubeVersion" >&2 && exit 1
echo "{ apiVersion: v1, kind: ConfigMap, metadata: { name: '$2' } }"`;
  return withFiles({ "chart/Chart.yaml": "", "bin/helm": helm }, async (root) => {
    const nameFor = async (clusterVersion?: string) =>
      (await readObjects([{ path: `${root}/chart` }], {}, { clusterVersion })).objects[0]?.object.metadata?.name;
    assert.equal(await nameFor("v1.29.3-eks-1"), "v1.29.3-eks-1");
    assert.equal(await nameFor("v1.22.0"), await nameFor());
    await assert.rejects(nameFor("v1.19.0"), /kubelets run v1\.19\.0.*requires kubeVersion/);
  });
});

Deno.test("a directory's subdirectories are listed as unread", () =>
  withFiles({ "app/web.yaml": web, "app/jobs/a.yaml": web }, async (root) => {
    const { objects, assumptions } = await readObjects([{ path: `${root}/app` }]);
    assert.deepEqual([objects.length, assumptions.map(({ object }) => object)], [1, [`${root}/app/jobs`]]);
    await assert.rejects(readObjects([{ path: root }]), /subdirectories are not read/);
  }));

async function namesOf(text: string, options: ManifestOptions = {}): Promise<string[]> {
  const names = (await readObjects([{ name: "a.yaml", text }], {}, options)).objects.map(({ object }) =>
    nameOf(object)
  );
  const asCluster = await readCluster({ file: "a.yaml", text }, options);
  assert.deepEqual(asCluster.objects.map(({ object }) => nameOf(object)), names);
  return names;
}

Deno.test("-R reads subdirectories, counts files without objects, and refuses what it would have to render", () => {
  const files = { "app/a/b/web.yaml": web, "app/values.yaml": "image:\n  kind: a\n", "app/README.md": "" };
  return withFiles({ ...files, "repo/base/kustomization.yaml": "", "bad/a/b.yaml": "kind: Pod\n" }, async (root) => {
    const read = (name: string) => readObjects([{ path: `${root}/${name}` }], {}, { recursive: true });
    const { objects, assumptions } = await read("app");
    assert.deepEqual(objects.map(({ file }) => file), [`${root}/app/a/b/web.yaml`]);
    assert.match(assumptions[0]?.assumed ?? "", /skipped: 2\. They include values\.yaml/);
    await assert.rejects(read("repo"), /base is a kustomization/);
    await assert.rejects(read("bad"), /not a Kubernetes object/);
  });
});

Deno.test("helm gets the namespace and the values, and none of the user's settings", () => {
  const helm = '#!/bin/sh\necho "$* [$HELM_NAMESPACE$HELM_KUBECONTEXT] $KUBECONFIG" >&2; exit 1\n';
  return withFiles({ "chart/Chart.yaml": "", "bin/helm": helm, "a,b.yaml": "" }, async (root) => {
    const before = { ...Deno.env.toObject() };
    const settings = ["HELM_NAMESPACE", "HELM_KUBECONTEXT", "KUBECONFIG"];
    using stack = new DisposableStack();
    for (const name of settings) {
      stack.adopt(before[name], (value) => value === undefined ? Deno.env.delete(name) : Deno.env.set(name, value));
      Deno.env.set(name, "team");
    }
    const read = (options: ManifestOptions) => readObjects([{ path: `${root}/chart` }], {}, options);
    await assert.rejects(read({}), / --namespace=default .* \[\] \/dev\/null$/);
    const options = { namespace: "shop", values: [`${root}/a,b.yaml`], set: ["a=1"] };
    await assert.rejects(read(options), / --namespace=shop --values=".*a,b\.yaml" --set=a=1 /);
    await assert.rejects(read({ values: ["https://example.test/values.yaml"] }), /Cannot read https/);
    await assert.rejects(requireChartForValues(["-", `${root}/bin`], options), /--values needs a chart/);
  });
});

Deno.test("an object without a namespace goes to --namespace, to its chart's only namespace, or to default", async () => {
  const from = (chart: string, name: string, namespace?: string) =>
    `---\n# Source: ${chart}/templates/a.yaml\n${manifestText([deployment(name, {}, namespace ? { namespace } : {})])}`;
  const one = from("shop", "a", "prod") + from("shop/charts/db", "b");
  assert.deepEqual(await namesOf(one), ["deployment/prod/a", "deployment/prod/b"]);
  const { assumptions } = await readObjects([{ name: "a.yaml", text: one }]);
  assert.deepEqual(assumptions.map(({ object, field }) => [object, field]), [[
    "deployment/prod/b",
    "metadata.namespace",
  ]]);
  assert.equal((await namesOf(one, { namespace: "team" })).join(), "deployment/prod/a,deployment/team/b");
  const unchanged = [one + from("other", "c"), one + from("shop", "c", "test"), one.replaceAll("# Source", "# From")];
  for (const text of unchanged) assert.equal((await namesOf(text))[1], "deployment/b");
  assert.equal((await namesOf(one, { namespace: "default" }))[1], "deployment/b");
  const kinds = "{ apiVersion: v1, kind: Namespace, metadata: { name: a } }\n---\n" +
    "{ apiVersion: example.test/v1, kind: Cache, metadata: { name: b } }";
  assert.deepEqual(await namesOf(kinds, { namespace: "team" }), ["namespace/a", "cache/team/b"]);
});

Deno.test("each object with generateName gets a name of its own", async () => {
  const named = (metadata: object) => ({ ...deployment("web"), metadata });
  const generated = named({ generateName: "web-" });
  const taken = named({ name: "web-2" });
  const names = await namesOf(manifestText([generated, generated, taken]));
  assert.deepEqual(names, ["deployment/web-2", "deployment/web-1", "deployment/web-3"]);
});

Deno.test("redactedAssignments() keeps only switches, counts and quantities", () => {
  assert.equal(redactedAssignments("a=3,b.c=true,d=512Mi"), "a=3,b.c=true,d=512Mi");
  assert.equal(redactedAssignments("a=x\\,y=1,b={p,q=1},c=123456,d=2"), "a=redacted,b=redacted,c=redacted,d=2");
});

testWith(["mkfifo", "/bin/cat"], "helm gets the values of pipes, which are read once for all charts", async () => {
  const helm = `#!/bin/sh\necho "$*" >&2; /bin/cat >&2; exit 1\n`;
  const mkfifo = programPath("mkfifo");
  await withFiles({ "chart/Chart.yaml": "", "bin/helm": helm, "c.yaml": "a: { c: 3 }" }, async (root) => {
    const a = `${root}/a`;
    const b = `${root}/b`;
    const c = `${root}/c.yaml`;
    await new Deno.Command(mkfifo, { args: [a, b] }).output();
    const written = Promise.all([Deno.writeTextFile(a, "a: { b: 1, c: 1 }"), Deno.writeTextFile(b, "a: { b: null }")]);
    const read = (...values: string[]) => readObjects([{ path: `${root}/chart` }], {}, { values });
    await assert.rejects(read(a, c, b), /--values=- .*\n\{"a":\{"b":null,"c":3\}\}$/);
    await written;
    await assert.rejects(read(c, a), /c\.yaml --values=- .*\na: \{ b: 1, c: 1 \}$/);
  });
});

Deno.test("Helm's output that shows no namespace of its release lists one assumption about default", async () => {
  const text = `# Source: shop/templates/a.yaml\n${manifestText([deployment("a"), deployment("b")])}`;
  const assumed = async (options: ManifestOptions) =>
    (await readObjects([{ name: "a.yaml", text }], {}, options)).assumptions.map(({ assumed }) => assumed);
  assert.match((await assumed({})).join("\n"), /^.* go to default\. --namespace chooses another\.$/);
  assert.deepEqual(await assumed({ namespace: "default" }), []);
});

Deno.test("helm's error is passed on without the part of a value that it quotes", async () => {
  const yaml = "error converting YAML to JSON:";
  const errors: readonly (readonly [said: string, kept: RegExp])[] = [
    [`${yaml} yaml: unknown anchor 'marker' referenced`, /need quotes/],
    [`${yaml} yaml: invalid map key: map[interface {}]interface {}{"marker":interface {}(nil)}`, /need quotes/],
    [`${yaml} yaml: cannot decode !!str \`marker\` as a !!int`, /need quotes/],
    [`${yaml} yaml: line 2: did not find expected key`, /line 2: did not find/],
    [`failed parsing --set data: key "marker" has no value`, /backslash/],
    [`failed parsing --set data: error parsing index: strconv.Atoi: parsing "marker": invalid syntax`, /backslash/],
  ];
  for (const [said, kept] of errors) {
    const helm = `#!/bin/sh\necho ${shellWord(said)} >&2; exit 1\n`;
    await withFiles({ "chart/Chart.yaml": "", "bin/helm": helm }, async (root) => {
      const error = await readObjects([{ path: `${root}/chart` }]).then(() => "", String);
      assert.match(error, kept);
      assert.doesNotMatch(error, /marker/);
    });
  }
});

Deno.test("joined files are from Helm, or listed, if one of them is", () => {
  const part = (isSo: boolean) => ({
    objects: [],
    assumptions: [],
    isFromHelm: isSo,
    finish: () => ({ assumptions: [], gaps: [], isListed: isSo }),
  });
  for (const expected of [true, false]) {
    const { isFromHelm, finish } = joined([part(false), part(expected)], []);
    assert.deepEqual([isFromHelm, finish?.().isListed], [expected, expected]);
  }
});

Deno.test("a packaged chart has its Chart.yaml in the top directory", () => {
  for (const [chart, expected] of [["a/Chart.yaml", true], ["a/b/Chart.yaml", false]] as const) {
    const files = [chart, "a/values.yaml"].map((path) => ({ path, read: async () => new Uint8Array() }));
    assert.equal(isPackagedChart({ name: "a.tgz", files, unreadable: [], links: [] }), expected);
  }
});

Deno.test("the refusal of values without a chart names the paths that were given", async () => {
  await assert.rejects(requireChartForValues([], { set: ["a=1"] }), /--set needs a chart$/);
  await assert.rejects(requireChartForValues(["a.yaml"], { set: ["a=1"] }), /there is none in a.yaml$/);
});

Deno.test("joined files list the policies if one of them does", () => {
  const part = (arePoliciesListed: boolean) => ({
    objects: [],
    assumptions: [],
    finish: () => ({ assumptions: [], gaps: [], arePoliciesListed }),
  });
  assert.deepEqual(
    [[false, true], [false], []].map((each) => joined(each.map(part), []).finish?.().arePoliciesListed),
    [true, false, false],
  );
});
