import assert from "node:assert/strict";
import { findImage } from "./images.ts";

Deno.test("an image lacks the programs that neither its base nor its own packages have", () => {
  const cases: [image: string, present: string[], absent: string[]][] = [
    ["alpine", ["ls", "apk", "/usr/lib/a"], ["httpd", "bash"]],
    ["nginx", ["bash", "envsubst", "/usr/lib/a"], ["vim"]],
    ["redis", ["bash", "redis-benchmark"], ["vim"]],
  ];
  for (const [image, present, absent] of cases) {
    assert.deepEqual([...present, ...absent].filter((name) => findImage(image)?.lacks(name)), absent, image);
  }
});

Deno.test("nginx has curl and an entrypoint from 1.18 on, and the nslookup of BusyBox 1.29 is not modelled", () => {
  const has = (image: string, program: string) => program in (findImage(image)?.programs ?? {});
  assert.deepEqual(["nginx:1.17", "nginx:1.18"].map((image) => [has(image, "curl"), findImage(image)?.entrypoint]), [[
    false,
    undefined,
  ], [true, "/docker-entrypoint.sh"]]);
  assert.deepEqual([28, 29, 30].map((minor) => has(`busybox:1.${minor}`, "nslookup")), [true, false, true]);
});
