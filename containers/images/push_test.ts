import assert from "node:assert/strict";
import { plainHttp, simRegistry, simStore, simTest } from "./test_registry.ts";
import { dockerArchive, streamOf, tarOf } from "./testing.ts";

const layers = [tarOf([{ path: "a", text: "a".repeat(300_000) }]), tarOf([{ path: "b", text: "b" }])];
const archive = dockerArchive({ name: "hub:5000/team/app:1", layers, architecture: "amd64" });

simTest("ImageStore.push uploads only the blobs that the registry lacks, and then the manifest", async (world) => {
  const sent: string[] = [];
  let failures = 1;
  await simRegistry(world, "hub", async (request, answer) => {
    const { pathname } = new URL(request.url);
    if (request.headers.get("authorization") !== "Bearer push") {
      const scope = `repository:team/app:${request.method === "HEAD" ? "pull" : "pull,push"}`;
      if (pathname === "/token") {
        return Response.json({
          token: new URL(request.url).searchParams.get("scope")?.split(":").at(-1)?.split(",").at(-1),
        });
      }
      if (request.headers.get("authorization") === "Bearer pull" && request.method === "HEAD") {
        return await answer(request);
      }
      const challenge = `Bearer realm="http://hub:5000/token",service="hub",scope="${scope}"`;
      return new Response("", { status: 401, headers: { "www-authenticate": challenge } });
    }
    if (request.method === "PATCH" && failures-- > 0) return new Response("", { status: 500 });
    if (["PATCH", "PUT"].includes(request.method)) sent.push(request.method);
    return await answer(request);
  });
  const store = await simStore(world.host("node"), plainHttp("hub"));
  await store.load(streamOf(archive));
  const digest = await store.push("hub:5000/team/app:1");
  assert.equal(sent.filter((method) => method === "PATCH").length, 3, "two layers and a configuration");
  sent.length = 0;
  assert.equal(await store.push("hub:5000/team/app:1"), digest);
  assert.deepEqual(sent, ["PUT"], "the manifest alone");
  const other = await simStore(world.host("other"), plainHttp("hub"));
  const pulled = await other.pull("hub:5000/team/app:1");
  assert.deepEqual(pulled.names, ["hub:5000/team/app:1", `hub:5000/team/app@${digest}`]);
  await assert.rejects(store.push("none:1"), { name: "ImageError", kind: "notFound" });
});
