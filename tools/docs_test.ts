import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { oldestDeno, pinnedDeno } from "../cluster/system/deno_version.ts";
import { repositoryRoot } from "./files.ts";
import { capacityFile, withCodes } from "./gen_capacity_codes.ts";
import { codesFile, codesPage } from "./gen_codes.ts";
import { referenceFile, referencePage } from "./gen_reference.ts";

const root = repositoryRoot();

function pagesIn(directory: string): string[] {
  return [...Deno.readDirSync(join(root, directory))].filter(({ name }) => name.endsWith(".md"))
    .map(({ name }) => join(root, directory, name));
}

const topFolders = [...Deno.readDirSync(root)].filter(({ isDirectory, name }) => isDirectory && !name.startsWith("."))
  .map(({ name }) => name);
const pages = [".", "docs/adr", "docs/development", "tests/differential", ...topFolders].flatMap(pagesIn);

function exists(path: string): boolean {
  try {
    return Deno.statSync(path) !== undefined;
  } catch {
    return false;
  }
}

function anchorsOf(page: string): string[] {
  return [...Deno.readTextFileSync(page).matchAll(/^#+ (.*)/gm)]
    .map(([, title = ""]) => title.toLowerCase().replace(/[^\w -]/g, "").replaceAll(" ", "-"));
}

Deno.test("the generated docs/reference.md and docs/codes.md are up to date with `deno task gen`", () => {
  assert.equal(Deno.readTextFileSync(referenceFile), referencePage());
  assert.equal(Deno.readTextFileSync(codesFile), codesPage());
});

Deno.test("every relative link in the docs points to an existing file and heading", () => {
  const broken = [...pages, join(root, "tools/site/search_keywords.md")].flatMap((page) =>
    [...Deno.readTextFileSync(page).matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)]*))?\)/g)]
      .filter(([, file = "", anchor]) => {
        const target = file === "" ? page : join(dirname(page), file);
        return !exists(target) || (anchor !== undefined && !anchorsOf(target).includes(anchor));
      })
      .map(([link]) => `${page}: ${link}`)
  );
  assert.deepEqual(broken, []);
});

Deno.test("every link of a page that the npm package ships leads to a file that it ships", () => {
  const { files }: { files: string[] } = JSON.parse(Deno.readTextFileSync(join(root, "package.json")));
  const shipped = ["README.md", "LICENSE", ...files].map((each) => join(root, each));
  const isShipped = (path: string) => shipped.some((each) => path === each || path.startsWith(`${each}/`));
  const unshipped = pages.filter(isShipped).flatMap((page) =>
    [...Deno.readTextFileSync(page).matchAll(/\]\((?!https?:)([^)#\s]+)/g)]
      .filter(([, file = ""]) => !isShipped(join(dirname(page), file)))
      .map(([, file]) => `${page}: ${file}`)
  );
  assert.deepEqual(unshipped, [], "add a page to `files` in package.json, and name a source file without a link");
  assert.deepEqual(shipped.filter((path) => path !== join(root, "dist") && !exists(path)), []);
});

Deno.test("the npm package ships NOTICE, and lists no source file or workflow", () => {
  const { files }: { files: string[] } = JSON.parse(Deno.readTextFileSync(join(root, "package.json")));
  assert.ok(files.includes("NOTICE"));
  assert.deepEqual(files.filter((file) => /\.tsx?$|^\.github/.test(file)), []);
});

Deno.test("every source file path mentioned in the docs exists", () => {
  const missing = pages.flatMap((page) =>
    [...Deno.readTextFileSync(page).matchAll(/`(([a-z]+)\/[a-z\d_/]+\.ts)`/g)]
      .filter(([, path = "", top = ""]) => exists(join(root, top)) && !exists(join(root, path)))
      .map(([, path]) => `${page}: ${path}`)
  );
  assert.deepEqual(missing, []);
});

Deno.test("the docs refer to the npm tarball by the name and version in package.json", () => {
  const { name, version } = JSON.parse(Deno.readTextFileSync(join(root, "package.json")));
  const named = pages.flatMap((page) => Deno.readTextFileSync(page).match(/sauropod-[\d.]+\.tgz/g) ?? []);
  assert.deepEqual([...new Set(named)], [`${name}-${version}.tgz`]);
});

Deno.test("the docs, CI and the package name one version of Deno to run, and one page states the oldest", () => {
  const files = [
    ...pages,
    ...[
      ".ci/run",
      ".github/workflows/test.yml",
      ".github/workflows/pages.yml",
      "package.json",
      "examples/lima/sauropod.yaml",
    ].map((file) => join(root, file)),
  ];
  const named = files.flatMap((file) => Deno.readTextFileSync(file).match(/npx -y deno\S*|deno@[\d.]+/g) ?? []);
  assert.deepEqual([...new Set(named.map((text) => /@([\d.]+)/.exec(text)?.[1]))], [pinnedDeno]);
  assert.equal(JSON.parse(Deno.readTextFileSync(join(root, "package.json"))).optionalDependencies.deno, pinnedDeno);
  const stated = pages.flatMap((page) => Deno.readTextFileSync(page).match(/Deno [\d.]+ or later/g) ?? []);
  assert.deepEqual(stated, [`Deno ${oldestDeno} or later`]);
});

Deno.test("the manual uses `sauropod` rather than `deno task cluster`, and never tells users to run `npx sauropod`", () => {
  const manual = ["docs", "examples"].flatMap(pagesIn).filter((page) => !page.endsWith("/getting-started.md"));
  const matching = (among: string[], pattern: RegExp) =>
    among.filter((page) => pattern.test(Deno.readTextFileSync(page)));
  assert.deepEqual(matching(manual, /deno task (-\S+ )?cluster\b/), []);
  assert.deepEqual(matching(pages, /npx (-y )?sauropod|npm:sauropod/), []);
});

Deno.test("docs/capacity.md lists the present codes", () => {
  const page = Deno.readTextFileSync(capacityFile);
  assert.equal(page, withCodes(page), "run deno task gen");
});
