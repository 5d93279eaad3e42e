import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { simTest } from "../test_registry.ts";
import { savedCredentials } from "./credentials.ts";

simTest(
  "savedCredentials() skips a broken config.json or credential helper, and reports it",
  async (world) => {
    const { platform, programs } = world.host("node");
    async function read(config: string): Promise<unknown[]> {
      await platform.disk.writeFileAtomic("/config.json", utf8(config));
      const notes: string[] = [];
      const found = await savedCredentials(platform, { path: "/config.json", env: {} }, "hub", (it) => notes.push(it));
      return [found, ...notes];
    }
    programs.set("docker-credential-good", async ({ writeStdout }) => {
      writeStdout(utf8('{"Username":"me","Secret":"s"}'));
      return 0;
    });
    programs.set("docker-credential-failing", async ({ writeStdout }) => {
      writeStdout(utf8("no profile\n"));
      return 1;
    });
    programs.set("docker-credential-waiting", () => new Promise(() => {}));
    assert.deepEqual(await read(""), [null]);
    assert.match(String(await read("{")), /config.json is not JSON/);
    assert.deepEqual(await read('{"credsStore":"good"}'), [{ username: "me", password: "s" }]);
    assert.deepEqual(await read('{"credsStore":"failing"}'), [null, "docker-credential-failing: no profile"]);
    assert.deepEqual(await read('{"credsStore":"waiting"}'), [
      null,
      "docker-credential-waiting: no answer within 15 s",
    ]);
  },
);
