import assert from "node:assert/strict";
import { CliError } from "../../../cluster/system/mod.ts";
import { nameOf, readObjects } from "./mod.ts";
import { deployment, manifestText } from "./testing.ts";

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

Deno.test("a directory's subdirectories are listed as unread", () =>
  withFiles({ "app/web.yaml": web, "app/jobs/a.yaml": web }, async (root) => {
    const { objects, assumptions } = await readObjects([{ path: `${root}/app` }]);
    assert.deepEqual([objects.length, assumptions.map(({ object }) => object)], [1, [`${root}/app/jobs`]]);
    await assert.rejects(readObjects([{ path: root }]), /subdirectories are not read/);
  }));
