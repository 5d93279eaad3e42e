import {
  deepStrictEqual as deepEqual,
  match,
  notStrictEqual as notEqual,
  rejects,
  strictEqual as equal,
} from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { digestOfBytes, tarOf } from "../images/testing.ts";
import { filesOf, withBuilds } from "./testing.ts";

const isRoot = Deno.uid() === 0;

function rootTest(name: string, fn: () => Promise<void>): void {
  Deno.test({ name: isRoot ? name : `${name} (skipped: only root gives files to others)`, ignore: !isRoot, fn });
}

rootTest("COPY resolves destinations, wildcards, --chown and --chmod like Docker", () =>
  withBuilds(async (builds) => {
    await builds.write({ "a.txt": "a", "b.txt": "b", "src/x/y": "y", "src/.env": "-", "etc/passwd": "w:x:7:8::/:\n" });
    await Deno.symlink("../a.txt", `${builds.directory}/src/link`);
    const { image } = await builds.build(`FROM scratch
COPY etc /etc
COPY a.txt /one
COPY *.txt /two/
COPY --exclude=src/.env src /three
WORKDIR /four
COPY --chown=w --chmod=600 a.txt .
COPY src/link five/six
COPY <<END /seven
$PATH "quoted"
END
`);
    deepEqual(await filesOf(image), {
      "etc/": "755 0:0",
      "etc/passwd": "644 0:0 w:x:7:8::/:\n",
      "four/": "755 0:0",
      "four/a.txt": "600 7:8 a",
      "four/five/": "755 0:0",
      "four/five/six": "644 0:0 a",
      "one": "644 0:0 a",
      "seven": '644 0:0 /usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "quoted"\n',
      "three/": "755 0:0",
      "three/link": "-> ../a.txt",
      "three/x/": "755 0:0",
      "three/x/y": "644 0:0 y",
      "two/": "755 0:0",
      "two/a.txt": "644 0:0 a",
      "two/b.txt": "644 0:0 b",
    });
  }));

rootTest(
  "ADD unpacks tar archives with their file owners, and follows the image's directory symlinks",
  () =>
    withBuilds(async (builds) => {
      const base = tarOf([{ path: "usr/bin/sh", text: "sh", uid: 5 }, { path: "bin", kind: "link", link: "usr/bin" }]);
      const more = tarOf([{ path: "./bin/a", text: "more" }, { path: "./bin/b", kind: "name", link: "./bin/a" }]);
      await builds.write({ "base.tar.gz": gzipSync(base), "more.tar": more, "text.gz": gzipSync("no archive") });
      const { image } = await builds.build(
        "FROM scratch\nADD base.tar.gz /\nADD more.tar text.gz /\nCOPY more.tar /bin/\n",
      );
      const files = await filesOf(image);
      const names = ["a", "b", "more.tar", "sh"].map((name) => `usr/bin/${name}`);
      deepEqual(Object.keys(files), ["bin", "text.gz", "usr/", "usr/bin/", ...names]);
      deepEqual([files["bin"], files["usr/bin/sh"], files["usr/bin/b"]], ["-> usr/bin", "644 5:0 sh", "644 0:0 more"]);
      await builds.write({ "a.tar.xz": new Uint8Array([0xfd, 0x37, 0x7a, 0x58, 0x5a, 0]) });
      await rejects(builds.build("FROM scratch\nADD a.tar.xz /"), /line 2: ADD: a.tar.xz is compressed by xz.*xz -d/);
    }),
);

rootTest(
  "ADD downloads URLs, caches only those with a checksum, and rejects a mismatch",
  () =>
    withBuilds(async (builds) => {
      const asked: string[] = [];
      const packed = tarOf([{ path: "in/it", text: "unpacked" }]);
      const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
        const { pathname } = new URL(request.url);
        asked.push(pathname);
        if (pathname === "/moved") return new Response(null, { status: 302, headers: { location: "/files/a%20b" } });
        if (pathname === "/packed.tar") return new Response(packed);
        const headers = { "last-modified": "Thu, 01 Jan 1970 00:01:00 GMT" };
        return pathname === "/gone" ? new Response(null, { status: 404 }) : new Response("fetched", { headers });
      });
      const url = `http://127.0.0.1:${server.addr.port}`;
      const sum = digestOfBytes(new TextEncoder().encode("fetched"));
      const dockerfile = `FROM scratch
ARG SUM
ADD ${url}/files/a%20b ${url}/packed.tar /x/
ADD --unpack ${url}/packed.tar /
ADD --chmod=755 --checksum=$SUM ${url}/moved /run
`;
      const { image } = await builds.build(dockerfile, { args: new Map([["SUM", sum]]) });
      const files = await filesOf(image);
      deepEqual([files["x/a b"], files.run, files["in/it"]], [
        "600 0:0 fetched",
        "755 0:0 fetched",
        "644 0:0 unpacked",
      ]);
      equal(files["x/packed.tar"]?.slice(0, 13), "600 0:0 in/it");
      asked.length = 0;
      const again = await builds.build(dockerfile, { args: new Map([["SUM", sum]]) });
      deepEqual([again.image.id, asked.toSorted()], [image.id, ["/files/a%20b", "/packed.tar", "/packed.tar"]]);
      const other = new Map([["SUM", sum.replace(/.$/, (digit) => digit === "0" ? "1" : "0")]]);
      await rejects(
        builds.build(dockerfile, { args: other }),
        /line 5: .*\/moved has the checksum sha256:.*, not sha256:/,
      );
      const { notes } = await builds.build(`FROM scratch\nADD ${url}/files/a%20b ${url}/packed.tar /one`);
      deepEqual(notes, ["line 2: each file replaces the one before: to keep them all, write /one/"]);
      await rejects(builds.build(`FROM scratch\nADD ${url}/gone /`), /line 2: ADD: .*\/gone: 404/);
      await server.shutdown();
    }),
);

Deno.test("ONBUILD triggers run in the direct child stage or image, and in no later descendant", () =>
  withBuilds(async (builds) => {
    await builds.write({ a: "a", b: "b" });
    const base = await builds.build(`FROM scratch AS made
COPY b /from-made
FROM scratch
ONBUILD ARG NAME=a
ONBUILD COPY $NAME /
ONBUILD COPY <<END /said
$NAME
END
ONBUILD LABEL built=yes
`);
    deepEqual(await filesOf(base.image), {});
    const next = await builds.build("FROM test:1\nCOPY b /\n", { args: new Map([["NAME", "b"]]) });
    deepEqual([Object.keys(await filesOf(next.image)), next.image.config.labels], [["b", "said"], { built: "yes" }]);
    equal(next.notes.length, 0);
    deepEqual(next.steps.slice(0, 3).map((step) => step.replace(/: \w+$/, "")), [
      "FROM test:1",
      "ARG NAME=a",
      "COPY $NAME /",
    ]);
    deepEqual((await builds.build("FROM test:2")).steps, ["FROM test:2: cached"]);
    const stages = `FROM scratch AS first
COPY a /
FROM scratch AS second
ONBUILD COPY --from=first /a /copied
FROM second
`;
    deepEqual(Object.keys(await filesOf((await builds.build(stages)).image)), ["copied"]);
  }));

Deno.test("build stages can be based on and copied from each other, and are built only when needed", () =>
  withBuilds(async (builds) => {
    await builds.write({ a: "a" });
    const dockerfile = `ARG FIRST=base
FROM scratch AS base
ENV A=1
CMD ["from base"]
FROM scratch AS unused
COPY missing /
FROM \${FIRST} AS made
ARG B=b
ARG FIRST
LABEL said="$A $B \${FIRST}"
COPY a /
FROM made
COPY --from=made /a /b
COPY --from=2 /a /c
ENTRYPOINT ["run"]
`;
    const args = new Map([["B", "given"], ["C", "no"]]);
    const { image: { config, ...image }, notes } = await builds.build(dockerfile, { args });
    deepEqual(Object.keys(await filesOf(image)), ["a", "b", "c"]);
    deepEqual([config.labels, config.entrypoint, config.cmd], [{ said: "1 given base" }, ["run"], []]);
    equal(notes.length, 1, "nobody asks for C");
    equal((await builds.build(dockerfile, { target: "made" })).image.config.cmd[0], "from base");
    await rejects(builds.build(dockerfile, { target: "nothing" }), /no stage nothing: .*base, unused, made, 3/);
  }));

Deno.test("an unchanged rebuild creates no layer, and gives the same image", () =>
  withBuilds(async (builds) => {
    await builds.write({ a: "a", b: "b" });
    const dockerfile = "FROM scratch\nCOPY a /\nCOPY b /\n";
    const first = await builds.build(dockerfile);
    deepEqual(first.steps, ["FROM scratch: cached", "COPY a /: made", "COPY b /: made"]);
    await Deno.utime(`${builds.directory}/a`, 1, 1);
    const second = await builds.build(dockerfile);
    deepEqual(second.steps.slice(1), ["COPY a /: cached", "COPY b /: cached"]);
    equal(second.image.id, first.image.id);
    await builds.write({ b: "c" });
    const third = await builds.build(dockerfile);
    deepEqual(third.steps.slice(1), ["COPY a /: cached", "COPY b /: made"]);
    notEqual(third.image.id, first.image.id);
    const args = new Map([["SOURCE_DATE_EPOCH", "1"]]);
    const fourth = await builds.build(dockerfile, { args });
    await Deno.utime(`${builds.directory}/a`, 1000, 1000);
    const fifth = await builds.build(dockerfile, { args, noCache: true });
    deepEqual([fifth.image.id, fifth.steps[1]], [fourth.image.id, "COPY a /: made"]);
  }));

Deno.test("build errors name the Dockerfile line and a fix", () =>
  withBuilds(async (builds) => {
    await builds.write({ a: "a", "hidden/a": "a", ".wh.a": "" });
    const cases: Readonly<Record<string, RegExp>> = {
      "COPY b /": /line 2: COPY: there is no b/,
      "COPY hidden/a /": /line 2: COPY: there is no hidden\/a/,
      "COPY ../../../etc/hostname /": /line 2: COPY: there is no etc\/hostname/,
      "COPY --from=1 a /": /line 2: there is no stage 1 before this one/,
      "COPY a /\nWORKDIR /a/b": /line 3: WORKDIR \/a\/b: a file is in the way/,
      "RUN --mount=type=ssh id": /line 2: RUN --mount=type=ssh is not supported/,
      "RUN --mount=type=cache,target=/c,from=a id": /line 2: RUN --mount=type=cache does not support from/,
      "STOPSIGNAL SIGNO": /line 2: STOPSIGNAL SIGNO: a signal is/,
      "COPY .wh.a /x/": /line 2: COPY: .wh.a: names that begin with .wh. are whiteouts/,
      "COPY --chown=nobody a /": /line 2: unable to find user nobody/,
      "COPY --chmod=u+q a /": /line 2: --chmod=u\+q is not understood/,
      "COPY http://127.0.0.1/a /": /line 2: COPY takes files: write ADD/,
      "ADD git@127.0.0.1:a /": /line 2: ADD fetches files, not repositories: RUN git clone/,
      "ADD --checksum=sha256:1 http://127.0.0.1/a /": /line 2: --checksum=sha256:1: it is sha256: and 64 digits/,
      "ADD --checksum=sha256:1 a /": /line 2: --checksum is that of one file/,
      "EXPOSE http": /line 2: EXPOSE http: a port is 80/,
      "USER ${X": /line 2: \$\{X: a \} is missing/,
      "RUN id": /line 2: RUN needs Linux, and either root or user namespaces/,
    };
    for (const [line, message] of Object.entries(cases)) {
      const error = await builds.build(`FROM scratch\n${line}`, { ignore: "hidden" }).then(() => "", String);
      match(error, message, line);
    }
  }));

rootTest(
  "COPY supports wildcards that match nothing, --parents, symbolic --chmod modes and --exclude",
  () =>
    withBuilds(async (builds) => {
      await builds.write({ "p/a/package.json": "a", "p/b/c/package.json": "c", "p/a/notes.md": "n", "lock.json": "l" });
      await Deno.chmod(`${builds.directory}/lock.json`, 0o644);
      const { image } = await builds.build(
        `FROM scratch
COPY lock.json* yarn.lock* /optional/
COPY nothing* /none/
COPY --parents p/*/package.json /one
COPY --parents p/./**/package.json /deep/
COPY --chmod=u+x,go-r lock.json /run
COPY --exclude=*.md p/a /lean
EXPOSE 80-81
`,
        { platform: "linux/" + Deno.build.arch },
      );
      const files = await filesOf(image);
      deepEqual(Object.keys(files).filter((name) => !name.endsWith("/")), [
        "deep/a/package.json",
        "deep/b/c/package.json",
        "lean/package.json",
        "one/p/a/package.json",
        "optional/lock.json",
        "run",
      ]);
      deepEqual(files["run"], "700 0:0 l");
      await rejects(builds.build("FROM scratch", { platform: "linux/s390x" }), /this machine builds for linux/);
    }),
);

Deno.test("concurrent image builds all keep their steps in the build cache, and each layer's root directory is readable", () =>
  withBuilds(async (builds) => {
    const names = ["a", "b", "c", "d"];
    for (const name of names) await builds.write({ [name]: name });
    const all = () => Promise.all(names.map((name) => builds.build(`FROM scratch\nCOPY ${name} /1\nCOPY ${name} /2`)));
    await all();
    for (const { steps, image } of await all()) {
      deepEqual(steps.filter((step) => !step.endsWith("cached")), []);
      deepEqual((await Deno.stat(image.layers[0] ?? "")).mode, 0o40755);
    }
  }));

rootTest(
  "a stage inherits the ARGs of the stage that it is based on, and no others",
  () =>
    withBuilds(async (builds) => {
      const { image } = await builds.build(`FROM scratch AS other
ARG OTHER=1
FROM scratch AS base
ARG VERSION=v1.2.3
FROM base
COPY <<END /version
\${VERSION#v} \${OTHER-unset}
END
`);
      deepEqual(await filesOf(image), { version: "644 0:0 1.2.3 unset\n" });
    }),
);

rootTest(
  "COPY of several files uses an existing directory, also without a trailing slash",
  () =>
    withBuilds(async (builds) => {
      await builds.write({ "a.json": "a", "b.json": "b" });
      const { image } = await builds.build("FROM scratch\nWORKDIR /app\nCOPY *.json /app\nEXPOSE 8080:80");
      deepEqual(Object.keys(await filesOf(image)), ["app/", "app/a.json", "app/b.json"]);
    }),
);

Deno.test("the later of ARG and ENV wins within a stage, and the image's ENV in the next", () =>
  withBuilds(async (builds) => {
    const dockerfile = `FROM scratch AS first
ENV MODE=development
ARG MODE TARGETOS=own
LABEL first=$MODE,$TARGETOS
FROM first
LABEL second=$MODE
ARG MODE
LABEL third=$MODE
`;
    const { image } = await builds.build(dockerfile, { args: new Map([["MODE", "given"]]) });
    deepEqual(image.config.labels, { first: "given,own", second: "development", third: "given" });
  }));

Deno.test("a stage that is not built may use what is unsupported, and may share its name with a later one", () =>
  withBuilds(async (builds) => {
    await builds.write({ a: "a", b: "b" });
    const { image, notes } = await builds.build(`FROM scratch AS files
RUN --mount=type=ssh --device=gpu true
ADD --keep-git-dir a /
FROM scratch AS files
COPY --chown=root:root a b /x
FROM scratch
COPY --from=files / /
`);
    deepEqual(Object.keys(await filesOf(image)), ["x"]);
    deepEqual(notes, ["line 5: each file replaces the one before: to keep them all, write /x/"]);
  }));

rootTest(
  "equal copies into directories of different owners keep each image's owner",
  () =>
    withBuilds(async (builds) => {
      await builds.write({ a: "a" });
      for (const uid of [7, 8]) {
        const { image } = await builds.build(`FROM scratch\nUSER ${uid}\nWORKDIR /app\nCOPY a .`);
        equal((await filesOf(image))["app/"], `755 ${uid}:${uid}`);
      }
    }),
);

Deno.test("a build removes what a killed one has left, but no partial download", () =>
  withBuilds(async (builds) => {
    const scratch = builds.directory.replace(/context$/, "scratch");
    await Deno.mkdir(`${scratch}/killed`);
    await Deno.writeTextFile(`${scratch}/killed/secret`, "");
    await Deno.writeTextFile(`${scratch}/blob.part`, "");
    await builds.build("FROM scratch");
    deepEqual((await Array.fromAsync(Deno.readDir(scratch))).map(({ name }) => name), ["blob.part"]);
  }));
