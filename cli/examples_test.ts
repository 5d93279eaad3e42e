import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { join } from "node:path";
import { productDirectory } from "../cluster/system/mod.ts";
import { copyExamples } from "./examples.ts";

const product = productDirectory();

function scratchDirectory(): { readonly path: string } & Disposable {
  const path = Deno.makeTempDirSync();
  return { path, [Symbol.dispose]: () => Deno.removeSync(path, { recursive: true }) };
}

Deno.test("copyExamples() writes every example, and a second run writes nothing", async () => {
  using scratch = scratchDirectory();
  const target = `${scratch.path}/new/my examples`;
  const first = await copyExamples(product, target);
  for (const name of globSync("**/*.{yaml,csv,go,ts}", { cwd: `${product}/examples` })) {
    assert.deepEqual(Deno.readFileSync(`${target}/${name}`), Deno.readFileSync(`${product}/examples/${name}`));
  }
  assert.ok(first.written.includes(`${target}/experiments/zone.yaml`));
  assert.deepEqual(await copyExamples(product, target), { written: [], identical: first.written, kept: [] });
});

Deno.test("the links of the README that copyExamples() writes lead to files", async () => {
  using scratch = scratchDirectory();
  await copyExamples(product, scratch.path);
  const links = [...Deno.readTextFileSync(`${scratch.path}/README.md`).matchAll(/\]\(([^)#]+)/g)];
  assert.ok(links.some(([, link]) => link?.endsWith("docs/demo.md")));
  for (const [, link = ""] of links) Deno.statSync(link.startsWith("/") ? decodeURI(link) : join(scratch.path, link));
});

Deno.test("copyExamples() overwrites no file, and writes through no symbolic link", async () => {
  using scratch = scratchDirectory();
  const target = `${scratch.path}/examples`;
  const outside = `${scratch.path}/outside`;
  for (const directory of [target, outside, `${target}/postgres.yaml`]) Deno.mkdirSync(directory);
  for (const file of [`${target}/hello.yaml`, `${target}/tilt`, `${outside}/own`]) Deno.writeTextFileSync(file, "mine");
  Deno.symlinkSync(`${outside}/own`, `${target}/jobs.csv`);
  Deno.symlinkSync(`${outside}/absent`, `${target}/nginx.yaml`);
  Deno.symlinkSync(outside, `${target}/experiments`);

  const { written, kept } = await copyExamples(product, target);
  assert.deepEqual(kept.map(({ path, reason }) => `${path.slice(target.length + 1)} ${reason}`), [
    "experiments is a symbolic link, so the examples below it were not written",
    "hello.yaml differs from the example",
    "jobs.csv is a symbolic link",
    "nginx.yaml is a symbolic link",
    "postgres.yaml is not a regular file",
    "tilt is not a directory, so the examples below it were not written",
  ]);
  assert.ok(written.includes(`${target}/demo/app.yaml`));
  assert.deepEqual([...Deno.readDirSync(outside)].map(({ name }) => name), ["own"]);
  for (const name of ["hello.yaml", "tilt", "jobs.csv"]) {
    assert.equal(Deno.readTextFileSync(`${target}/${name}`), "mine");
  }
  await assert.rejects(copyExamples(product, `${outside}/own`), /own is not a directory/);
});

Deno.test("a command that names a missing example says which verb writes it, and other failures do not", async () => {
  using scratch = scratchDirectory();
  async function errorOf(...args: string[]): Promise<string> {
    const { code, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["run", "--allow-all", "--no-check", `${product}/cluster/main.ts`, ...args],
      cwd: scratch.path,
      env: { SAUROPOD_HOME: `${scratch.path}/home`, SAUROPOD_COMMAND: "sauropod" },
    }).output();
    assert.equal(code, 2);
    return new TextDecoder().decode(stderr);
  }
  assert.match(await errorOf("config", "view", "--file=./examples/cluster.yaml"), /sauropod examples writes/);
  assert.doesNotMatch(await errorOf("config", "view", "--file=cluster.yaml"), /sauropod examples/);
});
