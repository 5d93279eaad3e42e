import assert from "node:assert/strict";
import fc from "fast-check";
import { stringify } from "yaml";
import { experimentFormat } from "./fields.ts";
import { readExperiment } from "./read.ts";
import type { Experiment } from "./types.ts";

const header = stringify(experimentFormat);

/** Returns all of an experiment that its reports show. */
function shownText({ source, variants }: Experiment): string {
  return [source, ...variants.flatMap(({ name, steps }) => [name, ...steps.map(({ text }) => text)])].join("\n");
}

Deno.test("readExperiment() shows no password, in any style of YAML, and the run still gets each one", async () => {
  const password = fc.string({ unit: fc.constantFrom(..."ab1 #:-'\"{},&*|\\"), maxLength: 40 })
    .map((text) => `marker${text}marker`);
  const style = fc.record({
    collectionStyle: fc.constantFrom("block", "flow"),
    defaultStringType: fc.constantFrom("PLAIN", "QUOTE_DOUBLE", "QUOTE_SINGLE", "BLOCK_LITERAL", "BLOCK_FOLDED"),
    defaultKeyType: fc.constant("PLAIN"),
    lineWidth: fc.constantFrom(0, 30),
    lineEnd: fc.constantFrom("\n", "\r\n"),
  });
  const property = fc.asyncProperty(password, style, fc.boolean(), async (secret, style, isListed) => {
    // The same object in two places becomes an anchor and an alias.
    const env = { PASSWORD: secret };
    const variants = [`${secret}1`, `${secret}2`];
    const text = stringify({
      ...experimentFormat,
      metadata: { name: "a", annotations: env },
      targets: { primary: { exec: "pod/db", command: ["redis-cli", "-a", secret] } },
      traffic: [
        { service: "web", path: "/marker?marker", headers: { authorization: secret }, body: `${secret}\n${secret}\n` },
        { pod: { image: "a", command: ["client", secret], env } },
      ],
      steps: [
        { run: `PASSWORD=${secret} ./check.sh` },
        { run: ["./check.sh", `--password=${secret}`] },
        { exec: "pod/db", command: `psql ${secret}` },
        { exec: "pod/db", command: ["sh", "-c", `psql\n${secret}`] },
        { sleep: "1s" },
      ],
      vary: isListed
        ? variants.map((each) => ({ "steps.1.run.1": each }))
        : { "traffic[1].pod.env": variants.map((A) => ({ A })) },
    }, style).replaceAll("\n", style.lineEnd);
    const experiment = await readExperiment(text, "a.yaml");
    assert.doesNotMatch(shownText(experiment), /marker/);
    assert.equal(new Set(experiment.variants.map(({ name }) => name)).size, 2);
    const [variant] = experiment.variants;
    assert.deepEqual(variant?.finders?.get("primary")?.command, ["redis-cli", "-a", secret]);
    assert.match(variant.steps[2]?.text ?? "", /^exec pod\/db -- sh -c psql redacted-\d+$/);
    const linesOf = ({ variants }: Experiment) => variants[0]?.steps.map(({ line }) => line);
    assert.deepEqual(linesOf(await readExperiment(experiment.source, "a.yaml")), linesOf(experiment));
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});

Deno.test("readExperiment() shows no password of an experiment that follows an empty document", async () => {
  const text = `---\n# A licence.\n---\n${header}steps: [{ run: [login, marker] }]\n`;
  assert.doesNotMatch(shownText(await readExperiment(text, "a.yaml")), /marker/);
});

Deno.test("readExperiment() drops a request's path and a chart's values from comments too", async () => {
  const text =
    `${header}steps: [{ sleep: 1s }]\n# path: /orders?key=marker\n# set: [db.key=marker]\n# The offset: 1s\n`;
  assert.match((await readExperiment(text, "a.yaml")).source, /\n# redacted\n# redacted\n# The offset: 1s\n$/);
});

Deno.test("readExperiment() quotes a file without private values as it is, and drops a setting in a comment", async () => {
  const plain =
    `${header}# Kill a node.\ntraffic: [{ service: web, path: /healthz }]\nsteps: [{ run: [sh, check.sh] }]\n`;
  const experiment = await readExperiment(plain, "a.yaml");
  assert.equal(experiment.source, plain);
  assert.equal(experiment.variants[0]?.steps[0]?.text, "run sh check.sh");
  assert.equal((await readExperiment(`${plain}# env: { A: marker }\n`, "a.yaml")).source, `${plain}# redacted\n`);
});
