import { deepStrictEqual as deepEqual } from "node:assert/strict";
import type { StoredImage } from "../../../containers/mod.ts";
import { toImageInfo } from "./images.ts";

Deno.test("toImageInfo() pins an image that no registry has, so that a full disk does not delete it", () => {
  const isPinned = (...names: string[]) => toImageInfo({ names, config: {} } as unknown as StoredImage).pinned === true;
  const built = "docker.io/library/app:1";
  const pulled = "docker.io/library/app@sha256:0";
  deepEqual([isPinned(built), isPinned(built, pulled), isPinned()], [true, false, false]);
});
