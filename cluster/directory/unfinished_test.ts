import assert from "node:assert/strict";
import { shownWord } from "../../base/shell.ts";
import { DiskError } from "../../platform/mod.ts";
import { failedError, hostPlatform, notReadyError } from "../system/mod.ts";
import { ScratchHome } from "../testing.ts";
import {
  describeUnfinished,
  forgetUnfinished,
  listUnfinished,
  ownArguments,
  withUnfinishedRecord,
} from "./unfinished.ts";

const { disk } = hostPlatform;
const scale = { verb: "scale", repetition: "scale workers 3" };
const upgrade = { verb: "upgrade", repetition: "upgrade", isMandatory: true };
const refuse = () => Promise.reject(failedError("refused"));

Deno.test("the record of a killed command outlasts a refused run of its verb, and ends with one that succeeds", async () => {
  const process = { pid: Deno.pid, startTime: "of another process" };
  using home = new ScratchHome({ "unfinished/scale.json": JSON.stringify({ ...scale, process }) });
  const site = { directory: home.path, disk };
  const other = { ...scale, repetition: "scale workers 99" };
  await assert.rejects(withUnfinishedRecord(site, other, refuse), /refused/);
  assert.deepEqual(await listUnfinished(home.path, disk), [scale]);
  assert.deepEqual(await withUnfinishedRecord(site, other, () => listUnfinished(home.path, disk)), []);
  assert.deepEqual(home.files(), {});
});

Deno.test("the record of a killed command outlasts a failed repetition, unless that finds its target gone", async () => {
  using home = new ScratchHome({ "unfinished/scale.json": JSON.stringify(scale) });
  const site = { directory: home.path, disk };
  await assert.rejects(withUnfinishedRecord(site, scale, () => Promise.reject(notReadyError("stopped"))), /stopped/);
  assert.deepEqual(await listUnfinished(home.path, disk), [scale]);
  await assert.rejects(withUnfinishedRecord(site, scale, refuse), /refused/);
  assert.deepEqual(await listUnfinished(home.path, disk), [scale]);
  const gone = failedError("no such node", { isTargetAbsent: true });
  await assert.rejects(withUnfinishedRecord(site, scale, () => Promise.reject(gone)), /no such node/);
  assert.deepEqual(await listUnfinished(home.path, disk), []);
});

Deno.test("a repetition names its cluster once, and has absolute paths", () => {
  assert.equal(ownArguments("b", [], ["node", "remove", "--", "a"]), "node remove --name b -- a");
  assert.equal(ownArguments("b", [], ["leave", "--name=b"]), "leave --name=b");
  const args = ["config", "scheduler", "scheduler", "--name", "scheduler"];
  const file = shownWord(`${Deno.cwd()}/scheduler`);
  assert.equal(ownArguments("scheduler", ["scheduler"], args), `config scheduler ${file} --name scheduler`);
});

Deno.test("the cure of an unfinished command names a home that a variable has chosen", () => {
  using home = new ScratchHome({});
  const command = `SAUROPOD_HOME=${shownWord(home.path)} deno task cluster scale workers 3`;
  assert.ok(describeUnfinished("default", scale).cure.includes(command));
});

Deno.test("a refused command leaves the record of one of the same verb that still runs", async () => {
  using home = new ScratchHome({});
  const site = { directory: home.path, disk };
  await withUnfinishedRecord(site, scale, async () => {
    const before = home.files();
    await assert.rejects(withUnfinishedRecord(site, scale, refuse), /refused/);
    assert.deepEqual(home.files(), before);
  });
});

Deno.test("a command's own failure leaves no record, but a mandatory one outlasts it", async () => {
  using home = new ScratchHome({});
  for (const command of [scale, upgrade]) {
    await assert.rejects(withUnfinishedRecord({ directory: home.path, disk }, command, refuse), /refused/);
  }
  assert.deepEqual(await listUnfinished(home.path, disk), [upgrade]);
});

Deno.test("a full disk stops a mandatory command before it begins, and no other", async () => {
  using home = new ScratchHome({});
  const full = { ...disk, writeFileAtomic: () => Promise.reject(new DiskError("noSpace", "No space left on device")) };
  const site = { directory: home.path, disk: full };
  assert.equal(await withUnfinishedRecord(site, scale, async () => "ran"), "ran");
  await assert.rejects(withUnfinishedRecord(site, upgrade, () => assert.fail("it has begun")), /No space/);
});

Deno.test("a damaged record still says that its command has not finished, until it is forgotten", async () => {
  using home = new ScratchHome({ "unfinished/node-remove.json": '{"verb": "node rem' });
  assert.deepEqual(await listUnfinished(home.path, disk), [{ verb: "node remove", repetition: null, isDamaged: true }]);
  await forgetUnfinished(home.path, "node remove", disk);
  assert.deepEqual(await listUnfinished(home.path, disk), []);
});
