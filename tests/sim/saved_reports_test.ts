import assert from "node:assert/strict";
import { runCli } from "../recorded/run.ts";

const header = "apiVersion: sauropod.dev/v1alpha1\nkind: Experiment\ncluster: { workers: 2, controlPlanes: 1 }\n";
const commands = {
  experiment: ["chaos", "run", "a.yaml", "--virtual"],
  survey: ["chaos", "survey", "-f", `${Deno.cwd()}/examples/hello.yaml`, "--only", "worker-1"],
  bench: ["bench", "--virtual", "--pods", "20", "--nodes", "2"],
};

async function workplace() {
  const directory = await Deno.makeTempDir();
  await Deno.writeTextFile(`${directory}/a.yaml`, `${header}steps: [{ kill: worker-1, for: 10s }]\n`);
  return {
    directory,
    cli: (...args: string[]) => runCli(args, directory),
    read: (name: string) => Deno.readTextFileSync(`${directory}/${name}`),
    [Symbol.asyncDispose]: () => Deno.remove(directory, { recursive: true }),
  };
}

Deno.test("a refused command leaves none of the reports that an earlier one wrote", async () => {
  await using place = await workplace();
  for (const [name, args] of Object.entries(commands)) {
    const files = name === "experiment" ? ["--json", `${name}/a.json`, `--report=${name}/a.html`] : [];
    await Deno.mkdir(`${place.directory}/${name}`);
    await place.cli(...args, "--out", name, ...files);
    const reports = [...Deno.readDirSync(`${place.directory}/${name}`)].map((each) => `${name}/${each.name}`)
      .filter((path) => /\.(json|html|xml|sarif|md)$/.test(path));
    assert.ok(reports.length >= 4 && reports.every(place.read), name);
    assert.equal((await place.cli(...args, "--out", name, "--help")).exitCode, 0);
    assert.ok(reports.every(place.read), name);
    assert.equal((await place.cli(...args, "--seed", "x", "--out", name, ...files)).exitCode, 2);
    assert.deepEqual(reports.filter(place.read), [], name);
  }
});

Deno.test("a refused command leaves the files of other programs, and a report that is its input", async () => {
  await using place = await workplace();
  const files = { "report.json": '{\n  "green": true\n}\n', "junit.xml": "<testsuites/>", "summary.md": "# Mine" };
  for (const [name, text] of Object.entries(files)) await Deno.writeTextFile(`${place.directory}/${name}`, text);
  for (const input of [["--accept", "report.json"], ["--accept=./report.json"]]) {
    assert.equal((await place.cli("chaos", "survey", ...input, "--out", ".")).exitCode, 2);
    for (const [name, text] of Object.entries(files)) assert.equal(place.read(name), text);
  }
});

Deno.test(
  "a result that cannot be saved is printed, and the exit code is 1",
  { ignore: Deno.build.os !== "linux" },
  async () => {
    await using place = await workplace();
    await Deno.mkdir(`${place.directory}/out`);
    await Deno.symlink("/dev/full", `${place.directory}/out/report.html`);
    const cases = [
      ...Object.values(commands).map((args) => [...args, "--out", "out"]),
      [...commands.experiment, "--report", "out/report.html"],
      [...commands.experiment, "--json", "out/report.html"],
    ];
    for (const args of cases) {
      const { exitCode, stdout, stderr } = await place.cli(...args, "-o", "json");
      assert.deepEqual([exitCode, typeof JSON.parse(stdout).green], [1, "boolean"], args.join(" "));
      assert.match(stderr, /No space left/);
    }
  },
);

Deno.test("sizes that no run can have are refused before one starts", async () => {
  await using place = await workplace();
  const files = {
    "long.yaml": "steps: [{ sleep: 100h }]\nrounds: 2",
    "deep.yaml": `steps: [{ sleep: 1s }]\nvary:\n  ? cluster${".a".repeat(8_000)}\n  : [1, 2]`,
  };
  for (const [name, text] of Object.entries(files)) {
    await Deno.writeTextFile(`${place.directory}/${name}`, header + text);
  }
  const cases = {
    "chaos run control-plane --cases store-leader/kill --load 2000rps --for 10m": /limit of 1000000 requests/,
    "chaos run a.yaml --seed 9007199254740991 --repeat 3": /a seed is at most/,
    "chaos run long.yaml": /longer than 7 days/,
    "chaos run deep.yaml": /at most 16 parts/,
    "bench --load-factor 0.0000000000000000000001": /Not between/,
  };
  for (const [command, message] of Object.entries(cases)) {
    const { exitCode, stderr } = await place.cli(...command.split(" "), "--virtual");
    assert.equal(exitCode, 2, command);
    assert.match(stderr, message);
  }
});
