import assert from "node:assert/strict";
import { makeBusyboxRoot } from "../../containers/launch/testing.ts";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { programPath, stepWith, testWith } from "../../platform/deno/test_tools.ts";
import { run, TestHome } from "../e2e/harness.ts";

/** From a root file system to a pod, as docs/images.md says it, with no registry. */

const base = `FROM scratch
ADD root.tar /
CMD ["sh"]
`;
const app = `# syntax=docker/dockerfile:1
ARG BASE=shop/busybox:1
FROM \${BASE} AS build
WORKDIR /src
COPY package.json ./
RUN --mount=type=cache,target=/root/.npm mkdir modules && cp package.json modules/
COPY . .
RUN sed "s/NAME/sauropod/" page.html >index.html

FROM \${BASE}
ENV PORT=8080
WORKDIR /app
COPY --from=build --chown=web:web /src/index.html /src/modules ./
USER web
EXPOSE $PORT
CMD httpd -f -p $PORT -h /app
`;

asRootInOwnNetwork(import.meta.url, () => {
  testWith(
    ["busybox"],
    "`image build` builds a two-stage Dockerfile into an image that runs in a pod, and that skopeo and umoci read",
    async (t) => {
      await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
      const root = `${test.home}/base`;
      const context = `${test.home}/app`;
      await makeBusyboxRoot(`${root}/root`);
      await Deno.writeTextFile(`${root}/root/etc/passwd`, "root:x:0:0::/root:/bin/sh\nweb:x:101:102::/app:/bin/sh\n");
      await Deno.writeTextFile(`${root}/root/etc/group`, "root:x:0:\nweb:x:102:\n");
      assert.equal(
        (await run(programPath("busybox"), ["tar", "-c", "-C", `${root}/root`, "-f", `${root}/root.tar`, "."])).code,
        0,
      );
      await Deno.mkdir(`${context}/node_modules`, { recursive: true });
      await Deno.writeTextFile(`${root}/Dockerfile`, base);
      await Deno.writeTextFile(`${context}/Dockerfile`, app);
      await Deno.writeTextFile(`${context}/.dockerignore`, "node_modules\n");
      await Deno.writeTextFile(`${context}/package.json`, "{}");
      await Deno.writeTextFile(`${context}/page.html`, "made by NAME\n");

      await t.step("the two-stage Dockerfile builds", async () => {
        for (const [directory, name] of [[root, "shop/busybox:1"], [context, "shop/app:1"]] as const) {
          const built = await test.cluster(["image", "build", directory, "-t", name]);
          assert.equal(built.code, 0, built.stderr);
        }
      });
      await t.step("the built image runs in a pod and responds", async () => {
        const flags = ["--control-planes", "1", "--workers", "1", "--registry", "5000", "--wait", "90s"];
        const up = await test.cluster(["up", ...flags], { timeoutMs: 120_000 });
        assert.equal(up.code, 0, up.stderr);
        await test.ok("run", "app", "--image=shop/app:1");
        await test.ok("wait", "--for=condition=Ready", "pod/app", "--timeout=60s");
        const address = await test.ok("get", "pod", "app", "-o", "jsonpath={.status.podIP}");
        await test.until("the pod answers", async () => {
          const answer = await fetch(`http://${address}:8080/`).then((answer) => answer.text(), () => "");
          return answer === "made by sauropod\n";
        });
        assert.equal(await test.ok("exec", "app", "--", "id", "-u"), "101\n");
      });
      await t.step("the image is pushed, then pulled by name as a pod's image volume", async () => {
        const name = "localhost:5000/app:1";
        for (const args of [["tag", "shop/app:1", name], ["push", name], ["rm", name]]) {
          const ran = await test.cluster(["image", ...args]);
          assert.equal(ran.code, 0, ran.stderr);
        }
        const command = ["sh", "-c", "cat /files/index.html; exec sleep 1000"];
        const volumeMounts = [{ name: "app", mountPath: "/files", subPath: "app" }];
        const containers = [{ name: "c", image: "shop/busybox:1", command, volumeMounts }];
        const spec = { containers, volumes: [{ name: "app", image: { reference: name } }] };
        await test.apply(JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name: "reader" }, spec }));
        await test.ok("wait", "--for=condition=Ready", "pod/reader", "--timeout=60s");
        assert.equal(await test.ok("logs", "reader"), "made by sauropod\n");
      });
      await stepWith(t, ["skopeo", "umoci"], "skopeo and umoci read the built image", async () => {
        const archive = `${test.home}/app.tar`;
        assert.equal((await test.cluster(["image", "save", archive, "shop/app:1"])).code, 0);
        const layout = `oci:${test.home}/layout:app`;
        const copied = await run("skopeo", ["copy", "--insecure-policy", `oci-archive:${archive}`, layout]);
        assert.equal(copied.code, 0, copied.stderr);
        const bundle = `${test.home}/bundle`;
        const unpacked = await run("umoci", ["unpack", "--image", `${test.home}/layout:app`, bundle]);
        assert.equal(unpacked.code, 0, unpacked.stderr);
        assert.equal(await Deno.readTextFile(`${bundle}/rootfs/app/index.html`), "made by sauropod\n");
        assert.equal((await Deno.stat(`${bundle}/rootfs/app/index.html`)).uid, 101);
      });
    },
  );
});
