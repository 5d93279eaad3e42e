import assert from "node:assert/strict";
import { dockerArchive, tarOf } from "../containers/images/testing.ts";

const main = new URL("../cluster/main.ts", import.meta.url).pathname;

Deno.test("the `image` command loads `docker save` output from stdin, lists the image and its history, and removes it", async () => {
  const home = await Deno.makeTempDir({ prefix: "home-" });
  async function cluster(
    args: readonly string[],
    input?: Uint8Array,
  ): Promise<{ code: number; out: string; err: string }> {
    const child = new Deno.Command(Deno.execPath(), {
      args: ["run", "--allow-all", "--quiet", "--no-check", main, "image", ...args],
      // As `deno task` starts it, typed in the home directory.
      cwd: new URL("..", import.meta.url).pathname,
      env: { SAUROPOD_HOME: home, NO_COLOR: "1", INIT_CWD: home },
      stdin: input === undefined ? "null" : "piped",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    if (input !== undefined) await ReadableStream.from([input]).pipeTo(child.stdin);
    const { code, stdout, stderr } = await child.output();
    const [out = "", err = ""] = [stdout, stderr].map((bytes) => new TextDecoder().decode(bytes));
    return { code, out, err };
  }
  try {
    const archive = dockerArchive({ name: "app:1", layers: [tarOf([{ path: "etc/motd", text: "hello" }])] });
    const loaded = await cluster(["load", "-"], archive);
    assert.match(loaded.err, /Loaded app:1/);
    const [listed] = JSON.parse((await cluster(["ls", "-o", "json"])).out);
    assert.deepEqual([listed.id, listed.names], [loaded.out.trim(), ["docker.io/library/app:1"]]);
    assert.match((await cluster(["history", "app:1"])).out, /^CREATED +SIZE +STEP\n.+ step 0\n$/);
    await Deno.writeFile(`${home}/app.tar`, archive);
    assert.equal((await cluster(["load", "app.tar"])).out, loaded.out);
    assert.equal((await cluster(["rm", "app:1"])).code, 0);
    const again = await cluster(["rm", "app:1"]);
    assert.deepEqual([again.code, again.err.includes(`there is no image "app:1" here`)], [3, true]);
  } finally {
    await Deno.remove(home, { recursive: true });
  }
});
