import assert from "node:assert/strict";
import { nodes } from "../../../api/resources.ts";
import { diskLabel } from "../../../api/volume_binding.ts";
import { createFakeApi, VirtualTime } from "../../../client/testing.ts";
import { nodeOf } from "../testing.ts";
import { createImageCopier, type ImageCopierDeps, serveImages } from "./images.ts";

type Images = ImageCopierDeps["images"];
type Image = NonNullable<Awaited<ReturnType<Images["find"]>>>;

/** The copier reads no other fields of an image. */
function built(id: string, createdAtMs: number, names: readonly string[] = []): Image {
  return { id, createdAtMs, names } as Image;
}

const pulled = built("pulled", 9, ["docker.io/library/app:latest", "docker.io/library/app@sha256:0"]);

/** Returns whether the image was found, and then the IDs of those that were loaded. */
async function copy(local: Image | null, remote: readonly (Image | null)[], reference = "app"): Promise<unknown[]> {
  const timers = new VirtualTime();
  const { client } = createFakeApi({ clock: timers });
  for (const i of remote.keys()) {
    await client.create(nodes, {
      ...nodeOf(`w${i}`, `w${i}`, { [diskLabel]: `w${i}` }),
      spec: { podCIDR: `10.64.${i + 1}.0/24` },
      status: { conditions: [{ type: "Ready", status: "True" }] },
    });
  }
  function serve(url: string): Promise<Response> {
    const { hostname, searchParams } = new URL(url);
    const image = remote[Number(hostname.split(".")[2]) - 1] ?? null;
    return serveImages(
      { find: async () => image, save: async () => new Blob([image?.id ?? ""]).stream() },
      searchParams,
    );
  }
  const loaded: string[] = [];
  const isFound = await createImageCopier({
    client,
    timers,
    images: {
      find: async () => local,
      async load(archive) {
        assert.ok(archive instanceof ReadableStream);
        loaded.push(await new Response(archive).text());
        return [];
      },
    },
    connect: () => ({ fetch: serve, webSocket: () => assert.fail("unused"), close() {} }),
    sources: () => ({ machine: "", podPrefix: "10.64", controlPlanes: [] }),
  })(reference, "workers");
  return [isFound, ...loaded];
}

Deno.test("the newest build of an image is copied, unless this machine has it", async () => {
  assert.deepEqual(await copy(null, [built("a", 1), null, built("c", 3), built("b", 2)]), [true, "c"]);
  assert.deepEqual(await copy(built("own", 1), [built("b", 2)]), [true, "b"]);
  assert.deepEqual(await copy(built("own", 3), [built("b", 2)]), [true]);
  assert.deepEqual(await copy(built("own", 1), [built("own", 2)]), [true]);
  assert.deepEqual(await copy(built("own", 1), []), [true]);
  assert.deepEqual(await copy(null, []), [false]);
});

Deno.test("an image from a registry is neither copied nor replaced by a worker's build", async () => {
  assert.deepEqual(await copy(null, [pulled]), [false]);
  assert.deepEqual(await copy(pulled, [built("b", 10)]), [false]);
  assert.deepEqual(await copy(null, [built("b", 1)], `app@sha256:${"0".repeat(64)}`), [false]);
});
