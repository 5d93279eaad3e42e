import assert from "node:assert/strict";
import { utf8 } from "../../base/bytes.ts";
import { maxStalledDownloads } from "./limits.ts";
import { plainHttp, push, simRegistry, simStore, simTest } from "./test_registry.ts";
import { digestOfBytes, tarOf } from "./testing.ts";

const layers = [tarOf([{ path: "a", text: "a".repeat(300_000) }]), tarOf([{ path: "b", text: "b" }])];

simTest("ImageStore.pull follows the registry's auth challenge, trying each credential in turn", async (world) => {
  const asked: string[] = [];
  const registry = await simRegistry(world, "hub", async (request, answer) => {
    const url = new URL(request.url);
    const authorization = request.headers.get("authorization");
    if (url.pathname === "/token") {
      asked.push(`${url.searchParams.get("scope")} ${authorization}`);
      if (authorization !== `Basic ${btoa("me:right")}`) return new Response("", { status: 401 });
      return Response.json({ token: "t0ken" });
    }
    if (authorization === "Bearer t0ken") return await answer(request);
    const challenge = `Bearer realm="http://hub:5000/token",service="hub",scope="repository:team/app:pull"`;
    return new Response("", { status: 401, headers: { "www-authenticate": challenge } });
  });
  const digest = await push(registry, { name: "team/app:1", layers, config: { Cmd: ["run"] } });
  const store = await simStore(world.host("node"), plainHttp("hub"));
  const progress: number[] = [];
  const image = await store.pull("hub:5000/team/app:1", {
    credentials: [{ username: "me", password: "wrong" }, { username: "me", password: "right" }],
    onProgress: ({ doneBytes, totalBytes }) => progress.push(doneBytes / totalBytes),
  });
  assert.deepEqual(image.names, ["hub:5000/team/app:1", `hub:5000/team/app@${digest}`]);
  assert.deepEqual([image.config.cmd, image.layers.length, progress.at(-1)], [["run"], 2, 1]);
  const scope = "repository:team/app:pull";
  assert.deepEqual(asked, [`${scope} Basic ${btoa("me:wrong")}`, `${scope} Basic ${btoa("me:right")}`]);
  await assert.rejects(store.pull("hub:5000/team/app:1"), { name: "ImageError", kind: "unauthorized" });
});

simTest(
  "ImageStore.pull follows a blob redirect without sending the registry's password",
  async (world) => {
    const seen: (string | null)[] = [];
    const storage = await simRegistry(world, "storage", async (request, answer) => {
      seen.push(request.headers.get("authorization"));
      return await answer(request);
    });
    const registry = await simRegistry(world, "hub", async (request, answer) => {
      if (request.headers.get("authorization") === null) {
        return new Response("", { status: 401, headers: { "www-authenticate": "Basic realm=hub" } });
      }
      const { pathname } = new URL(request.url);
      return pathname.includes("/blobs/")
        ? Response.redirect(`http://storage:5000${pathname}`, 307)
        : await answer(request);
    });
    for (const handler of [registry, storage]) await push(handler, { name: "app", layers });
    const store = await simStore(world.host("node"), plainHttp("hub"));
    await store.pull("hub:5000/app", { credentials: [{ username: "me", password: "secret" }] });
    assert.deepEqual(seen, [null, null, null]);
  },
);

simTest(
  "ImageStore.pull resumes an interrupted download, and retries when the registry is busy",
  async (world) => {
    const ranges: (string | null)[] = [];
    let busy = 2;
    const registry = await simRegistry(world, "hub", async (request, answer) => {
      const response = await answer(request);
      if (busy > 0) return new Response("", { status: --busy === 0 ? 503 : 429, headers: { "retry-after": "2" } });
      if (!request.url.endsWith(digestOfBytes(layers[0] ?? new Uint8Array()))) return response;
      ranges.push(request.headers.get("range"));
      if (ranges.length > 2) return response;
      const half = (await response.bytes()).subarray(0, 100_000);
      const body = ReadableStream.from((async function* () {
        yield half;
        throw new Error("gone");
      })());
      return new Response(body, { status: response.status });
    });
    await push(registry, { name: "app", layers });
    const store = await simStore(world.host("node"), plainHttp("hub"));
    await store.pull("hub:5000/app");
    const starts = ranges.map((range) => Number(/^bytes=([0-9]+)-$/.exec(range ?? "bytes=0-")?.[1]));
    const [first = -1, second = -1, third = -1] = starts;
    assert.ok(first === 0 && second > first && third > second && starts.length === 3, `${starts}`);
  },
);

simTest("ImageStore.pull retries a download that makes no progress up to the limit, and then fails", async (world) => {
  let emptyResponses = maxStalledDownloads;
  const registry = await simRegistry(world, "hub", async (request, answer) => {
    const isLayer = request.url.endsWith(digestOfBytes(layers[0] ?? new Uint8Array()));
    return isLayer && emptyResponses-- > 0 ? new Response("") : await answer(request);
  });
  await push(registry, { name: "app", layers });
  const store = await simStore(world.host("node"), plainHttp("hub"));
  await assert.rejects(store.pull("hub:5000/app"), /broke off at byte 0/);
  emptyResponses = maxStalledDownloads - 1;
  assert.equal((await store.pull("hub:5000/app")).layers.length, 2);
});

simTest(
  "an aborted ImageStore.pull rejects with the signal's reason, and blocks no later pull",
  async (world) => {
    let isStuck = true;
    const registry = await simRegistry(world, "hub", async (request, answer) => {
      if (isStuck && request.url.includes("/blobs/")) await new Promise(() => {});
      return await answer(request);
    });
    await push(registry, { name: "app", layers });
    const node = world.host("node");
    const store = await simStore(node, plainHttp("hub"));
    const abort = new AbortController();
    const reason = new Error("the pod has gone");
    node.platform.timers.schedule(500, () => abort.abort(reason));
    await assert.rejects(store.pull("hub:5000/app", { signal: abort.signal }), reason);
    isStuck = false;
    assert.equal((await store.pull("hub:5000/app")).layers.length, 2);
  },
);

simTest("two processes that pull one image at once fetch each of its parts once", async (world) => {
  const fetched: string[] = [];
  const registry = await simRegistry(world, "hub", async (request, answer) => {
    if (request.url.includes("/blobs/")) fetched.push(request.url.slice(-64));
    return await answer(request);
  });
  await push(registry, { name: "app", layers });
  const node = world.host("node");
  const stores = [await simStore(node, plainHttp("hub")), await simStore(node, plainHttp("hub"))];
  const images = await Promise.all(stores.map((store) => store.pull("hub:5000/app")));
  assert.equal(images[0]?.id, images[1]?.id);
  assert.equal(fetched.length, 3);
  assert.equal(new Set(fetched).size, 3);
});

simTest(
  "a crash during an image pull leaves no partial image, and the next pull completes",
  async (world) => {
    let wait = true;
    const registry = await simRegistry(world, "hub", async (request, answer) => {
      if (wait && request.url.endsWith(digestOfBytes(layers[1] ?? new Uint8Array()))) await new Promise(() => {});
      return await answer(request);
    });
    await push(registry, { name: "app", layers });
    const node = world.host("node");
    void (await simStore(node, plainHttp("hub"))).pull("hub:5000/app");
    await world.host("hub").platform.timers.sleep(1000);
    node.crash();
    wait = false;
    node.restart();
    const store = await simStore(node, plainHttp("hub"));
    assert.deepEqual(await store.list(), []);
    assert.equal((await store.pull("hub:5000/app")).layers.length, 2);
  },
);

simTest("ImageStore.pull uses a mirror if it has the image, and otherwise the registry", async (world) => {
  const mirror = await simRegistry(world, "mirror");
  const registry = await simRegistry(world, "hub");
  await push(mirror, { name: "library/old", layers });
  await push(registry, { name: "library/fresh", layers });
  const host = (url: string) => `[host."${url}"]\n  capabilities = ["pull", "resolve"]\n`;
  const file = `server = "http://hub:5000"\n${host("http://nobody:5000")}${host("http://mirror:5000")}`;
  const store = await simStore(world.host("node"), { "docker.io": file });
  assert.equal((await store.pull("old")).layers.length, 2);
  assert.equal((await store.pull("fresh")).layers.length, 2);
  await assert.rejects(store.pull("none"), {
    kind: "notFound",
    message: /^failed to pull .*none:latest": not found: hub:5000 has no such .*; mirror http:..mirror:5000: not found/,
  });
});

simTest("ImageStore.pull explains why it rejects an image", async (world) => {
  let damage = false;
  const registry = await simRegistry(world, "hub", async (request, answer) => {
    if (request.url.endsWith("/manifests/first")) {
      return Response.json({ schemaVersion: 1 }, {
        headers: { "docker-content-digest": digestOfBytes(utf8('{"schemaVersion":1}')) },
      });
    }
    if (request.url.includes(digestOfBytes(utf8('{"schemaVersion":1}')))) return Response.json({ schemaVersion: 1 });
    const response = await answer(request);
    if (!damage || !request.url.endsWith(digestOfBytes(layers[1] ?? new Uint8Array()))) return response;
    return new Response((await response.bytes()).fill(7));
  });
  await push(registry, { name: "arm", layers, architecture: "arm64" });
  await push(registry, { name: "app", layers });
  const store = await simStore(world.host("node"), plainHttp("hub"));
  await assert.rejects(store.pull("hub:5000/arm"), {
    kind: "noMatch",
    message: /is for linux\/arm64, not for linux\/amd64/,
  });
  await assert.rejects(store.pull("hub:5000/first:first"), {
    kind: "invalid",
    message: /schema 1, which is no longer supported/,
  });
  await assert.rejects(store.pull("hub:5000/App"), { kind: "invalidName", message: /couldn't parse image name/ });
  await assert.rejects(store.pull("nobody:5000/app"), { kind: "unreachable" });
  damage = true;
  await assert.rejects(store.pull("hub:5000/app"), { kind: "damaged", message: /unexpected commit digest/ });
  damage = false;
  assert.equal((await store.pull("hub:5000/app")).layers.length, 2);
});
