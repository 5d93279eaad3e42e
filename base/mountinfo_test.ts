import assert from "node:assert/strict";
import fc from "fast-check";
import { rootUpperDirectory } from "./mountinfo.ts";

function overlayLine(mountPoint: string, upper: string): string {
  const option = upper.replace(/[\\:,]/g, "\\$&")
    .replace(/[ \t\n\\,]/g, (each) => `\\${each.charCodeAt(0).toString(8).padStart(3, "0")}`);
  return `81 60 0:52 / ${mountPoint} rw,nodev master:1 - overlay overlay rw,lowerdir=a:b,upperdir=${option},workdir=/w`;
}

Deno.test("rootUpperDirectory() returns the upper directory of the root's overlay, whatever characters it has", () => {
  const names = fc.array(fc.constantFrom("a", "é", " ", "\n", ",", ":", "\\", "040", " - ", "upperdir="));
  fc.assert(
    fc.property(names, (parts) => {
      const upper = `/${parts.join("")}/upper`;
      assert.equal(rootUpperDirectory(`${overlayLine("/other", "/x")}\n${overlayLine("/", upper)}\n`), upper);
    }),
    { seed: 1 },
  );
});

Deno.test("rootUpperDirectory() returns null for a process that only sees a container's overlay", () => {
  const host = `22 1 8:1 / / rw - ext4 /dev/sda1 rw\n${overlayLine("/c/merged", "/c/upper")}`;
  assert.equal(rootUpperDirectory(host), null);
  assert.equal(rootUpperDirectory(""), null);
});
