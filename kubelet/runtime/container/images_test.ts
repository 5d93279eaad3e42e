import { deepEqual } from "node:assert/strict";
import type { StoredImage } from "../../../containers/mod.ts";
import { infoOf } from "./images.ts";

Deno.test("infoOf() pins an image that no registry has, so that a full disk does not delete it", () => {
  const isPinned = (...names: string[]) => infoOf({ names, config: {} } as unknown as StoredImage).pinned === true;
  const [built, pulled] = ["docker.io/library/app:1", "docker.io/library/app@sha256:0"];
  deepEqual([isPinned(built), isPinned(built, pulled), isPinned()], [true, false, false]);
});
