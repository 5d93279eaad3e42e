import { deepStrictEqual as deepEqual, match, rejects, strictEqual as equal } from "node:assert/strict";
import { asRootInOwnNetwork } from "../testing/own_network.ts";
import { filesOf, type TestBuilds, withBuilds } from "./testing.ts";
import { programPath, testWith } from "../../platform/deno/test_tools.ts";

const base = `FROM scratch AS base
COPY busybox /bin/
COPY passwd /etc/
SHELL ["/bin/busybox", "sh", "-ec"]
RUN /bin/busybox --install -s /bin
`;

async function prepare(builds: TestBuilds): Promise<void> {
  const passwd = "root:x:0:0::/root:/bin/sh\nweb:x:7:8::/home:/bin/sh\n";
  await builds.write({ busybox: await Deno.readFile(programPath("busybox")), passwd });
  await Deno.chmod(`${builds.directory}/busybox`, 0o755);
}

const isOwn = (name: string) => !/^(bin|etc)\//.test(name);

asRootInOwnNetwork(import.meta.url, () => {
  testWith(
    ["busybox"],
    "RUN gets its resolv.conf even if the image has a dangling symlink there",
    () =>
      withBuilds(async (builds) => {
        await prepare(builds);
        await Deno.mkdir(`${builds.directory}/etc`);
        await Deno.symlink("../run/resolve/stub.conf", `${builds.directory}/etc/resolv.conf`);
        const { output } = await builds.build(`${base}COPY etc /etc\nRUN realpath /etc/resolv.conf`, { run: true });
        equal(output, "/run/resolve/stub.conf\n");
      }),
  );

  testWith(
    ["busybox"],
    "RUN records its file changes in the layer, with owners, links and deletions",
    () =>
      withBuilds(async (builds) => {
        await prepare(builds);
        const { image, output } = await builds.build(
          `${base}
RUN mkdir /d /gone; echo a >/d/a; echo b >/d/b; echo c >/gone/c; mkfifo /d/pipe
FROM base AS made
COPY --from=base /d /d
COPY --from=base /gone /gone
RUN rm /d/a; rm -r /gone; mkdir /gone; echo new >/gone/new; ln /d/b /d/same; chown 7:8 /d/b; chmod 4755 /d/b; ls /gone
RUN <<END
id -u; pwd; echo $HOME; hostname; cat /etc/passwd | wc -l
END
RUN <<END
#!/bin/sed 1d
said
END
USER web
WORKDIR /work
RUN id -u; touch mine; echo $HOME
`,
          { run: true },
        );
        deepEqual(Object.fromEntries(Object.entries(await filesOf(image)).filter(([name]) => isOwn(name))), {
          "d/": "755 0:0",
          "d/b": "4755 7:8 b\n",
          "d/pipe": "644 0:0 fifo",
          "d/same": "4755 7:8 b\n",
          "gone/": "755 0:0",
          "gone/new": "644 0:0 new\n",
          "work/": "755 7:8",
          "work/mine": "644 7:8 ",
        });
        equal(output, "new\n0\n/\n/root\nbuild\n2\nsaid\n7\n/home\n");
      }),
  );

  testWith(
    ["busybox"],
    "a failing RUN ends the build with its exit code, and the earlier steps stay cached",
    () =>
      withBuilds(async (builds) => {
        await prepare(builds);
        const steps = `${base}RUN --mount=type=cache,target=/cache echo x >>/cache/runs; cat /cache/runs\n`;
        await rejects(builds.build(`${steps}RUN exit 7`, { run: true }), /line 7: RUN exit 7: exited with 7/);
        await rejects(builds.build(`${steps}RUN ["no"]`, { run: true }), /line 7: .*"no": executable file not found/);
        const again = await builds.build(`${steps}RUN true`, { run: true });
        deepEqual(again.steps.filter((step) => step.endsWith("made")), ["RUN true: made"]);
        const changed = await builds.build(steps.replace("echo x", "echo y"), { run: true });
        equal(changed.output, "x\ny\n", "the cache outlives its build");
        const anew = await builds.build(steps, { run: true, noCache: true });
        equal(anew.output, "x\n", "a build without the cache runs again, and empties it");
        deepEqual(Object.keys(await filesOf(anew.image)).filter(isOwn), []);
      }),
  );

  testWith(
    ["busybox"],
    "RUN is in a cgroup of its own, which restricts its devices",
    () =>
      withBuilds(async (builds) => {
        await prepare(builds);
        const show = "cat /sys/fs/cgroup/devices/devices.list 2>/dev/null || cat /sys/fs/cgroup/cgroup.type";
        const { output } = await builds.build(`${base}RUN ${show}`, { run: true });
        match(output, /^(b \*:\* m\nc \*:\* m\n(c \d+:\S+ rwm\n)+|domain\n)$/);
      }),
  );

  testWith(["busybox"], "RUN is killed when the build is cancelled", () =>
    withBuilds(async (builds) => {
      await prepare(builds);
      const stop = new AbortController();
      const build = builds.build(`${base}RUN echo $$; sleep 1000`, {
        run: true,
        signal: stop.signal,
        onOutput: () => stop.abort(new Error("called off")),
      });
      match(await build.then(() => "", String), /called off/);
    }));

  testWith(
    ["busybox"],
    "RUN --mount exposes the build context, other stages and secrets, and none of them ends up in the layer",
    () =>
      withBuilds(async (builds) => {
        await prepare(builds);
        await builds.write({ "src/a": "1\n", "src/hidden": "h" });
        const dockerfile = `${base}RUN echo staged >/staged
FROM base AS other
RUN echo other >/other
FROM base
WORKDIR /work
ARG FILE=src/a
RUN --mount=source=$FILE,target=/in/a cat /in/a; ! echo x 2>/dev/null >/in/a
RUN --mount=type=bind,source=src,target=.,rw --mount=type=tmpfs,target=/work/tmp echo x >new; ls
RUN --mount=from=other,source=/other,target=/o cat /o
USER web
RUN --mount=type=secret,id=key,uid=7 --mount=type=secret,id=key,env=KEY --mount=type=secret,id=absent \\
    --mount=type=cache,target=/c,uid=7,sharing=locked touch /c/x; cat /run/secrets/*; echo $KEY
`;
        const secrets = new Map([["key", new TextEncoder().encode("s3cret\n")]]);
        const request = { run: true, ignore: "src/hidden", secrets };
        const { image, output } = await builds.build(dockerfile, request);
        equal(output, "1\na\nnew\ntmp\nother\ns3cret\ns3cret\n");
        deepEqual(Object.keys(await filesOf(image)).filter(isOwn), ["staged", "work/"]);
        equal((await builds.build(dockerfile, request)).output, "");
        await builds.write({ "src/a": "2\n" });
        match((await builds.build(dockerfile, request)).output, /^2\n/);
        await rejects(
          builds.build(`${base}RUN --mount=type=secret,id=x,required true`, request),
          /secret x is required/,
        );
        await rejects(builds.build(`${base}RUN --mount=source=none,target=/x true`, request), /there is no none/);
      }),
  );

  testWith(
    ["busybox"],
    "a secret has no name on the disk while its RUN lasts",
    () =>
      withBuilds(async (builds) => {
        await prepare(builds);
        // The kernel marks a mount's source once it is unlinked.
        const secret = "until grep -q '/deleted /run/secrets/key' /proc/self/mountinfo; do sleep 0.1; done";
        const script = `timeout 60 sh -c "${secret}"; cat /run/secrets/key`;
        const secrets = new Map([["key", new TextEncoder().encode("s3cret")]]);
        const { output } = await builds.build(`${base}RUN --mount=type=secret,id=key ${script}`, {
          run: true,
          secrets,
        });
        equal(output, "s3cret");
      }),
  );

  testWith(
    ["busybox"],
    "a file that RUN names .wh.NAME is refused, and never deletes NAME",
    () =>
      withBuilds(async (builds) => {
        await prepare(builds);
        await rejects(builds.build(`${base}RUN touch /bin/.wh.ls`, { run: true }), /bin\/.wh.ls cannot be kept/);
      }),
  );
});
