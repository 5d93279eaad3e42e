import assert from "node:assert/strict";
import { createDisk } from "./disk.ts";
import { skipIf } from "./test_tools.ts";

Deno.test("writeFileAtomic() succeeds for every writer of one path, and leaves one whole content", async () => {
  const directory = await Deno.makeTempDir();
  try {
    // Disks of their own do not queue behind each other, just as processes do not.
    const contents = Array.from({ length: 8 }, (_, i) => new Uint8Array(100_000).fill(i));
    await Promise.all(contents.map((bytes) => createDisk().writeFileAtomic(`${directory}/file`, bytes)));
    const written = await Deno.readFile(`${directory}/file`);
    assert.deepEqual(written, contents[written[0] ?? -1]);
    assert.deepEqual(await createDisk().list(directory), ["file"]);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

const unshare = ["--map-root-user", "--mount"];
const canMount = await new Deno.Command("unshare", { args: [...unshare, "true"] }).output()
  .then(({ success }) => success, () => false);

Deno.test(
  skipIf(
    canMount ? null : "this user cannot mount",
    "remove() does not descend into a mounted volume (needs a mount namespace)",
  ),
  async () => {
    const directory = await Deno.makeTempDir();
    try {
      for (const name of ["volume", "pod/mount point"]) await Deno.mkdir(`${directory}/${name}`, { recursive: true });
      await Deno.writeTextFile(`${directory}/volume/data`, "precious");
      const program = `import { createDisk } from "${import.meta.resolve("./disk.ts")}";
      await createDisk().remove("pod", { recursive: true });`;
      const script = 'mount --bind volume "pod/mount point" && exec "$0" eval "$1"';
      const args = [...unshare, "sh", "-c", script, Deno.execPath(), program];
      const { stderr } = await new Deno.Command("unshare", { args, cwd: directory }).output();
      assert.equal(await Deno.readTextFile(`${directory}/volume/data`), "precious");
      assert.match(new TextDecoder().decode(stderr), /a file system is mounted at .*pod\/mount point/);
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  },
);
