import assert from "node:assert/strict";
import { dirname } from "node:path";
import { EntryFileResolver, lockEnvtestBundle, makeBundle } from "./bundle.ts";
import { denoRunCommand, ownProgram, type Program } from "./program.ts";
import { sourceVersion } from "./sources.ts";

/** A checkout with this one's packages and entry files, each of which prints a word of `base/word.ts`. */
function smallCheckout(): Program & Disposable & { say(source: string): void } {
  const root = Deno.makeTempDirSync({ prefix: "sauropod bundle-" });
  const file = (name: string) => `${root}/${name}`;
  for (const { name, isDirectory } of Deno.readDirSync(ownProgram.file(""))) {
    if (isDirectory && name !== ".cache") Deno.mkdirSync(file(name));
  }
  Deno.mkdirSync(file("cluster/entry"));
  for (const { name } of Deno.readDirSync(ownProgram.file("cluster/entry"))) {
    const real = Deno.readTextFileSync(ownProgram.file(`cluster/entry/${name}`));
    const start = /await runEntry\((\w+)\)/.exec(real)?.[1];
    const body = `${start === undefined ? "" : `export const ${start} = () => `}console.log(word);`;
    const main = start === undefined ? "" : `if (import.meta.main) ${start}();`;
    const hosted = name === "all_in_one.ts" ? 'export * from "./store.ts";' : "";
    const text = `import word from "../../base/word.ts"; ${hosted} ${body} ${main}`;
    Deno.writeTextFileSync(file(`cluster/entry/${name}`), text);
  }
  Deno.writeTextFileSync(file("cluster/entry/_entry.ts"), "export const runEntry = (start) => start();");
  Deno.writeTextFileSync(file("deno.lock"), "");
  Deno.writeTextFileSync(file("deno.json"), '{ "version": "1.2.3", "lock": false }');
  return {
    deno: Deno.execPath(),
    file,
    say: (source) => Deno.writeTextFileSync(file("base/word.ts"), `export default ${source};`),
    [Symbol.dispose]: () => Deno.removeSync(root, { recursive: true }),
  };
}

function bundledEntry(program: Program, name: string): string | null {
  using entries = new EntryFileResolver(program);
  return entries.bundled(name);
}

function started(program: Program): string {
  using entries = new EntryFileResolver(program);
  const file = entries.of("store");
  const { stdout } = new Deno.Command(program.deno, { args: ["run", "--no-config", file] }).outputSync();
  return `${new TextDecoder().decode(stdout).trim()} from ${file.endsWith(".js") ? "a bundle" : "the sources"}`;
}

Deno.test("the cached JavaScript bundle is reused while the sources are unchanged, and is not pruned while in use", async () => {
  using program = smallCheckout();
  const bundles = () => [...Deno.readDirSync(program.file(".cache"))].map(({ name }) => program.file(`.cache/${name}`));
  program.say('"one"');
  const lines: string[] = [];
  for (let i = 0; i < 2; i++) assert.equal(await makeBundle(program, (line) => lines.push(line)), true);
  assert.deepEqual(lines, [1, 2].map((part) => `Bundled the components: part ${part} of 2`));
  assert.equal(started(program), "one from a bundle");
  using supervisor = new EntryFileResolver(program);
  const held = supervisor.of("store");
  assert.equal(bundledEntry(program, "store"), held);
  assert.match(Deno.readTextFileSync(held.replace("store.js", "dns.bundle.js")), /"one"/);
  assert.equal(Deno.readTextFileSync(held.replace("store.js", "version.txt")), sourceVersion(program));

  program.say('"two"');
  assert.equal(started(program), "two from the sources");
  assert.equal(bundledEntry(program, "up"), null);
  await makeBundle(program);
  assert.equal(started(program), "two from a bundle");

  for (const each of bundles()) Deno.utimeSync(each, 0, 0);
  program.say("no TypeScript");
  await assert.rejects(makeBundle(program), /the bundler exited with 1\n.*word\.ts/s);
  assert.deepEqual(bundles().map((each) => `${each}/store.js`), [held]);
});

Deno.test("making the bundle for envtest keeps the components' bundle of the same sources, however old", async () => {
  using program = smallCheckout();
  program.say('"one"');
  await makeBundle(program);
  for (const { name } of Deno.readDirSync(program.file(".cache"))) Deno.utimeSync(program.file(`.cache/${name}`), 0, 0);
  using envtest = await lockEnvtestBundle(program);
  assert.ok(envtest !== null);
  assert.equal(started(program), "one from a bundle");
});

Deno.test("a cache that cannot be opened is no bundle, and the sources run", () => {
  using program = smallCheckout();
  program.say('"one"');
  Deno.writeTextFileSync(program.file(".cache"), "");
  assert.equal(started(program), "one from the sources");
});

Deno.test("sources that cannot be listed are a failure to bundle, and not a choice to run without one", async () => {
  using program = smallCheckout();
  Deno.symlinkSync("absent.ts", program.file("cli/dangling.ts"));
  await assert.rejects(makeBundle(program), /dangling\.ts/);
});

Deno.test("a bundle is minified and ASCII only, and a stack trace still names its functions", async () => {
  using program = smallCheckout();
  program.say(`describeStack();
    // This comment is dropped.
    function describeStack() {
      const innerArrow = () => new Error("5 µs 🦕".replace(/[µ🦕]/gu, (found) => found.codePointAt(0))).stack;
      class Outer {
        method() {
          return innerArrow();
        }
      }
      return new Outer().method();
    }`);
  await makeBundle(program);
  assert.match(
    started(program),
    /^Error: 5 181s 129429\n +at innerArrow .*\n +at Outer\.method .*\n +at describeStack .* from a bundle$/s,
  );
  const directory = dirname(bundledEntry(program, "store") ?? "");
  for (const { name } of Deno.readDirSync(directory)) {
    assert.doesNotMatch(Deno.readTextFileSync(`${directory}/${name}`), /[^\n -~]|\n {2}|comment/, name);
  }
});

Deno.test("Deno's lazy dynamic imports are enabled only for bundled entry points, not for source files", () => {
  const program = { ...ownProgram, file: (name: string) => `/a/program/1/${name}` };
  const isLazy = (entry: string) => denoRunCommand(program, [], entry).args.includes("--unstable-lazy-dynamic-imports");
  const entries = ["/a/.cache/1f.entry/store.js", "/a/cluster/entry/store.ts", "/a/program/1/cluster/entry/store.js"];
  assert.deepEqual(entries.map(isLazy), [true, false, false]);
  assert.ok(isLazy("/a/program/1/cluster/bundle/store.js"));
});

Deno.test("sourceVersion() is the same for two clones, and changes with the code but not with tests or docs", () => {
  using one = smallCheckout();
  using other = smallCheckout();
  one.say('"one"');
  other.say('"one"');
  for (const name of ["README.md", "word_test.ts", "word.ts~"]) Deno.writeTextFileSync(other.file(`base/${name}`), "x");
  assert.match(sourceVersion(one), /^1\.2\.3\+[0-9a-f]{8}$/);
  assert.equal(sourceVersion(other), sourceVersion(one));
  other.say('"two"');
  assert.notEqual(sourceVersion(other), sourceVersion(one));
});
