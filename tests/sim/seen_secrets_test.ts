import assert from "node:assert/strict";
import type { Secret } from "../../api/gen/types.ts";
import { secrets } from "../../api/resources.ts";
import type { RestClient } from "../../client/mod.ts";
import { maxLineLength } from "../../experiments/engine/limits.ts";
import { experimentHtml } from "../../experiments/engine/report/html.ts";
import { run, trafficOf } from "./scripted_client.ts";

function createSecret(client: RestClient, name: string, value: string): Promise<Secret> {
  return client.create<Secret>(secrets, { metadata: { name, namespace: "default" }, stringData: { value } });
}

Deno.test("what a live run records holds no value of a Secret, also where a line is cut or the Secret came later", async () => {
  const password = "madeup-0123456789-password";
  const later = "madeup-of-a-later-secret";
  let client: RestClient | undefined;
  const lines: Record<number, string[]> = {
    30: [`fail f1 cannot log in with ${password}`, `fail f2 ${"x".repeat(65)} ${password}`],
    31: [`ok: ${"x".repeat(100)} ${password}`, `ok 31 db;${password}`, `ok ${password}`],
    32: [`${"x".repeat(maxLineLength - 40)}${password}`, btoa(password), later],
  };
  const outcome = await run(
    {
      tick(n) {
        if (n === 40 && client !== undefined) void createSecret(client, "later", later);
        return lines[n] ?? [`ok ${n}`];
      },
      readBack: () => [password, "x".repeat(285)],
    },
    {},
    {
      replace: () => ({ system: "live" }),
      prepare: (own) => createSecret(client = own, "db", password),
    },
  );
  const all = [JSON.stringify(outcome), experimentHtml(outcome.report)].join();
  assert.deepEqual(all.match(new RegExp(`.{0,30}(madeup|-password|${btoa("madeup")})`, "g")), null);
  assert.match(all, /cannot log in with \*{3}\(\d\)/);
  assert.ok(trafficOf(outcome).failed > 0);
});
