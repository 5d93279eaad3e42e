import assert from "node:assert/strict";
import { pinnedDeno } from "./deno_version.ts";
import { cliInvocation, withOwnCommand } from "./own_name.ts";

const hint = "deno task cluster stop && deno task cluster start";

const throughNpx = `npx -y deno@${pinnedDeno} task cluster`;

Deno.test("CLI hints spell the command the way it was invoked: through deno task, npx or the npm binary", () => {
  const started = (env: Record<string, string>, module = "file:///cluster/system/own_name.ts") =>
    withOwnCommand(hint, cliInvocation({ get: (name) => env[name] }, module));
  assert.equal(started({}), hint);
  assert.equal(started({ npm_command: "exec" }), `${throughNpx} stop && ${throughNpx} start`);
  assert.equal(
    started({ npm_command: "exec" }, "file:///cluster/system/own_name.js"),
    "sauropod stop && sauropod start",
  );
  assert.equal(started({ SAUROPOD_COMMAND: "npx ./a.tgz" }), "npx ./a.tgz stop && npx ./a.tgz start");
});

Deno.test("a hint that suggests a shell eval line names the CLI as it was invoked, and keeps deno task's --quiet flag", () => {
  const line = 'eval "$(deno task --quiet cluster completion bash)"';
  assert.equal(
    withOwnCommand(line, "npx -y deno@2.9.0 task cluster"),
    'eval "$(npx -y deno@2.9.0 task --quiet cluster completion bash)"',
  );
  assert.equal(withOwnCommand(line, "sauropod"), 'eval "$(sauropod completion bash)"');
  assert.equal(withOwnCommand("deno task clusters", "sauropod"), "deno task clusters");
});
