import assert from "node:assert/strict";
import { ImageError, type ImageStore, type PullOptions, type StoredImage } from "../../../containers/mod.ts";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { forwardPort } from "./port_forward.ts";
import { servePulls, withRemotePulls } from "./pulls.ts";

const { network } = createDenoPlatform({ component: "test", logLevel: "error" });

async function withDirectory(use: (directory: string) => Promise<void>): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "rootless-" });
  try {
    await use(directory);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

Deno.test("forwardPort() connects a client to a unix socket, and closes the connection if the socket has no listener", async () => {
  await withDirectory(async (directory) => {
    const door = await forwardPort({ from: `unix:${directory}/outside`, to: `unix:${directory}/inside` }, network);
    const nobody = await Deno.connect({ transport: "unix", path: `${directory}/outside` });
    assert.equal(await nobody.read(new Uint8Array(1)), null);
    nobody.close();
    const server = await network.streams.listen(`unix:${directory}/inside`, {}, async (client) => {
      const bytes = new Uint8Array(8);
      const count = await client.read(bytes) ?? 0;
      await client.write(bytes.subarray(0, count).reverse());
      client.close();
    });
    const client = await Deno.connect({ transport: "unix", path: `${directory}/outside` });
    await client.write(new TextEncoder().encode("abc"));
    assert.equal(await new Response(client.readable).text(), "cba");
    await server.close();
    await door.close();
  });
});

Deno.test("image pulls delegated out of a rootless namespace return images, progress and errors, and can be cancelled", async () => {
  const image: StoredImage = {
    id: "sha256:1",
    names: ["docker.io/library/web:1"],
    sizeBytes: 7,
    config: {
      env: [],
      entrypoint: [],
      cmd: [],
      workingDir: "",
      user: "",
      stopSignal: "",
      exposedPorts: [],
      volumes: [],
      labels: {},
    },
    isLocal: false,
    layers: ["/layers/1"],
    createdAtMs: 1,
    lastUsedAtMs: 2,
  };
  const calledOff = Promise.withResolvers<void>();
  const begun = Promise.withResolvers<void>();
  const pull = (name: string, { credentials, onProgress, signal }: PullOptions = {}): Promise<StoredImage> => {
    if (name === "slow") {
      begun.resolve();
      return new Promise((_, reject) =>
        signal?.addEventListener("abort", () => {
          calledOff.resolve();
          reject(signal.reason);
        })
      );
    }
    if (credentials?.[0]?.username !== "me") {
      return Promise.reject(new ImageError("unauthorized", `no ${name} for you`));
    }
    onProgress?.({ doneBytes: 3, totalBytes: 7 });
    return Promise.resolve(image);
  };
  await withDirectory(async (directory) => {
    const address = `unix:${directory}/pulls`;
    const store = withRemotePulls({ pull } as unknown as ImageStore, address, network.frames);
    await assert.rejects(store.pull("web"), { kind: "unreachable", message: /cluster start/ });
    const listener = await servePulls(address, { pull }, network.frames);
    const seen: number[] = [];
    const onProgress = ({ doneBytes }: { doneBytes: number }) => void seen.push(doneBytes);
    assert.deepEqual(await store.pull("web", { credentials: [{ username: "me", password: "" }], onProgress }), image);
    assert.deepEqual(seen, [3]);
    await assert.rejects(store.pull("web"), { name: "ImageError", kind: "unauthorized", message: "no web for you" });
    const controller = new AbortController();
    const slow = store.pull("slow", { signal: controller.signal });
    await begun.promise;
    controller.abort(new Error("enough"));
    await assert.rejects(slow, /enough/);
    await calledOff.promise;
    await listener.close();
  });
});
