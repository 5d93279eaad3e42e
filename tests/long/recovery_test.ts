import assert from "node:assert/strict";
import { until } from "../../platform/deno/test_wait.ts";
import { run, succeeded, TestHome } from "../e2e/harness.ts";
import { releasedCli } from "./released.ts";

/** Members lose their data in clusters that a release has made; `member replace` and `recover` are killed and repeated. */

const shape = ["--control-planes", "3", "--workers", "1", "--runtime", "hollow", "--wait", "150s"];

/** A stopped cluster with one ConfigMap, made by that commit where the clone has it. @returns its directory */
async function madeBy(test: TestHome, release: string): Promise<string> {
  const released = await releasedCli(test, release);
  await released("up", ...shape, ...release === "45ffbc4" ? [] : ["--addons", "none"]);
  await test.ok("create", "configmap", "precious");
  await released("stop");
  return `${test.home}/clusters/default`;
}

function exists(path: string): boolean {
  try {
    return Deno.statSync(path) !== null;
  } catch {
    return false;
  }
}

/** Runs a verb and kills it as soon as `reached` holds. */
async function killWhen(test: TestHome, args: string[], reached: () => boolean): Promise<void> {
  const child = test.start(args);
  let hasEnded = false;
  const ended = child.status.then(() => hasEnded = true);
  await until(() => hasEnded || reached(), { timeoutMs: 180_000, intervalMs: 1 });
  assert.ok(!hasEnded, `${args.join(" ")} ended before it could be killed`);
  child.kill("SIGKILL");
  await ended;
}

/** Returns the error output of a `start` that fails. */
async function refusal(test: TestHome): Promise<string> {
  const { code, stderr } = await test.cluster(["start", "--wait", "150s"], { timeoutMs: 180_000 });
  assert.notEqual(code, 0);
  assert.doesNotMatch(stderr, /--retain|^\s+at /m);
  return stderr;
}

Deno.test("an old (45ffbc4) cluster with two of three store members wiped refuses to start, and `recover` restores its data", async () => {
  await using test = await TestHome.make();
  const directory = await madeBy(test, "45ffbc4");
  const data = `${directory}/data`;
  const entries = (prefix: string) =>
    [...Deno.readDirSync(data)].map(({ name }) => name).filter((it) => it.startsWith(prefix));
  for (const member of ["store-1", "store-2"]) await Deno.remove(`${data}/${member}`, { recursive: true });
  assert.match(await refusal(test), /is missing.*cluster recover/s);
  assert.match((await test.cluster(["recover", "--from", "store-1"])).stderr, /no data to recover from/);

  await killWhen(test, ["recover"], () => entries("staged-").length > 0);
  await killWhen(test, ["recover"], () => Deno.readTextFileSync(`${directory}/cluster.json`).includes("storeId"));
  await test.clusterOk("recover", "--wait", "150s");
  await test.ok("get", "configmap", "precious");
  await test.ok("create", "configmap", "newer");
  assert.match(await test.clusterOk("recover"), /nothing to recover/);

  await test.clusterOk("stop");
  const [aside = ""] = entries("store-0.before-");
  await Deno.remove(`${data}/store-0`, { recursive: true });
  await Deno.rename(`${data}/${aside}`, `${data}/store-0`);
  assert.match(await refusal(test), /belongs to member store-0 of cluster/);
  await test.until("the others serve", async () => (await test.kubectl(["get", "configmap", "newer"])).code === 0);
});

Deno.test("an old (9da5d0b) cluster detects a store member restored from a stale copy, and its members can all be replaced", async () => {
  await using test = await TestHome.make();
  const directory = await madeBy(test, "9da5d0b");
  succeeded(await run("cp", ["-a", `${directory}/data/store-1`, `${test.home}/backup`]));
  await test.clusterOk("start", "--wait", "150s");
  await test.clusterOk("stop");
  await Deno.remove(`${directory}/data/store-1`, { recursive: true });
  await Deno.rename(`${test.home}/backup`, `${directory}/data/store-1`);
  assert.match(await refusal(test), /rolled back.*member replace store-1/s);
  assert.match((await test.cluster(["status"])).stdout, /rolled back.*member replace store-1/s);
  const log = await Deno.readTextFile(`${directory}/logs/store-1.log`);
  assert.match(log, /member replace store-1/);
  assert.doesNotMatch(log, /^\s+at /m);
  assert.match((await test.cluster(["recover"])).stderr, /member replace store-1/);
  assert.match((await test.cluster(["member", "replace", "store-9"])).stderr, /no member "store-9"/);

  const replace = ["member", "replace", "store-1"];
  await killWhen(test, replace, () => exists(`${directory}/members/store-1.successor`));
  await killWhen(test, replace, () => ["store-3", "store-4"].some((it) => exists(`${directory}/logs/${it}.log`)));
  for (let i = 0; i < 2; i++) assert.match(await test.clusterOk(...replace), /store-[34] has replaced store-1/);
  assert.ok(exists(`${directory}/data/store-1`));

  const { next } = JSON.parse(await Deno.readTextFile(`${directory}/cluster.json`)).storeMembers;
  await killWhen(test, ["member", "add"], () => exists(`${directory}/logs/store-${next}.log`));
  const [, added = ""] = /added (store-\d+)/.exec(await test.clusterOk("member", "add")) ?? [];
  await test.clusterOk("member", "remove", added);

  // The apiservers were started with none of the members that are left after this.
  for (const member of ["store-0", "store-2"]) await test.clusterOk("member", "replace", member);
  const members: { isLearner: boolean }[] = JSON.parse((await test.cluster(["member", "list", "-o", "json"])).stdout);
  assert.deepEqual(members.map(({ isLearner }) => isLearner), [false, false, false]);
  await test.clusterOk("start", "--wait", "150s");
  await test.ok("get", "configmap", "precious");
  await test.ok("create", "configmap", "newer");
});
