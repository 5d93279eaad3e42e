import assert from "node:assert/strict";
import fc from "fast-check";
import { fullName, fullRepository, parseImage, repositoryLocation } from "./image_name.ts";

function full(image: string): string | null {
  const name = parseImage(image);
  return name === null ? null : fullName(name);
}

Deno.test("fullName() normalizes every spelling of an image reference to the same name", () => {
  const digest = `sha256:${"a".repeat(64)}`;
  const cases: Readonly<Record<string, string>> = {
    "nginx": "docker.io/library/nginx:latest",
    "docker.io/nginx": "docker.io/library/nginx:latest",
    "index.docker.io/library/nginx:1": "docker.io/library/nginx:1",
    "grafana/grafana": "docker.io/grafana/grafana:latest",
    "localhost/app:1": "localhost/app:1",
    "localhost:5000/app": "localhost:5000/app:latest",
    "[::1]:5000/app": "[::1]:5000/app:latest",
    "Registry/app": "Registry/app:latest",
    "ghcr.io/a/b/c:v1": "ghcr.io/a/b/c:v1",
    [`nginx:1@${digest}`]: `docker.io/library/nginx@${digest}`,
  };
  for (const [image, expected] of Object.entries(cases)) assert.equal(full(image), expected, image);
});

Deno.test("parseImage() rejects references outside the distribution reference grammar", () => {
  for (
    const bad of ["", "a//b", "a/", "/a", "a:b:c", "a..b", "a@sha256:12", "a:-b", "https://a/b", "A", "a b", "a\n"]
  ) {
    assert.equal(parseImage(bad), null, JSON.stringify(bad));
  }
});

Deno.test("fullName() is idempotent", () => {
  const word = fc.stringMatching(/^[a-z0-9]{1,8}([._-][a-z0-9]{1,4})?$/);
  const image = fc.tuple(fc.array(word, { minLength: 1, maxLength: 4 }), fc.option(word, { nil: null }))
    .map(([parts, tag]) => parts.join("/") + (tag === null ? "" : `:${tag}`));
  fc.assert(
    fc.property(image, (input) => {
      const name = parseImage(input);
      assert.ok(name !== null, input);
      assert.equal(full(fullName(name)), fullName(name));
      assert.equal(`${repositoryLocation(name).registry}/${repositoryLocation(name).path}`, fullRepository(name));
    }),
    { seed: 11 },
  );
});
