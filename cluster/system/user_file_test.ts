import assert from "node:assert/strict";
import { utf8 } from "../../base/bytes.ts";
import { ScratchHome } from "../testing.ts";
import { readBounded, requireWritableFile, writeUserFile } from "./user_file.ts";

Deno.test("readBounded() rejects an endless input", async () => {
  const endless = new ReadableStream<Uint8Array>({ pull: (into) => into.enqueue(new Uint8Array(2 ** 20)) });
  await assert.rejects(readBounded(endless, "it"), /Cannot read it: it is larger than 64 MiB/);
});

Deno.test("writeUserFile() keeps the former content when the write is interrupted", async () => {
  using home = new ScratchHome({ archive: "former" });
  async function* breaksOff() {
    yield utf8("half");
    throw new Error("broken");
  }
  await assert.rejects(writeUserFile(`${home.path}/archive`, ReadableStream.from(breaksOff())), /broken/);
  assert.deepEqual(home.files(), { archive: "former" });
  await writeUserFile(`${home.path}/archive`, ReadableStream.from([utf8("whole")]));
  assert.deepEqual(home.files(), { archive: "whole" });
});

Deno.test("requireWritableFile() never makes the file itself, which a kill would leave behind", async () => {
  const directory = await Deno.makeTempDir();
  try {
    using watcher = Deno.watchFs(directory);
    await requireWritableFile(`${directory}/out`);
    for await (const { paths } of watcher) {
      assert.doesNotMatch(paths.join(), /\/out$/);
      break;
    }
    assert.deepEqual([...Deno.readDirSync(directory)], []);
    await Deno.symlink("nowhere", `${directory}/link`);
    await assert.rejects(requireWritableFile(`${directory}/link`), /link to nothing/);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
