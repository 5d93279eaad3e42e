import assert from "node:assert/strict";
import { causeNamed, causes } from "./mod.ts";

Deno.test("each cause's file is in the list, and has a test beside it", () => {
  const files = [...Deno.readDirSync(new URL(".", import.meta.url))].map(({ name }) => name);
  const own = files.filter((name) => !/^_|^mod\.ts$|_test\.ts$/.test(name));
  const fileOf = (name: string) => `${name.replace(/ |(?=[A-Z])/g, "_").toLowerCase()}.ts`;
  assert.deepEqual(causes.map(({ name }) => fileOf(name)).sort(), own.sort());
  assert.deepEqual(own.filter((name) => !files.includes(name.replace(/\.ts$/, "_test.ts"))), []);
});

Deno.test("causeNamed() takes any case and hyphens, but no part of a name", () => {
  assert.equal(causeNamed(" No-Prestop ")?.name, "no preStop");
  assert.equal(causeNamed("no"), undefined);
});
