/** Draws the instructions of generated Dockerfiles. No instruction names an image that would have to be pulled. */
import type { Choose } from "../kit/random.ts";
import { oneOf, rarely } from "./choices.ts";
import { downloadChecksum, downloadsOrigin } from "./context.ts";

export interface Scope {
  readonly seed: number;
  readonly pick: Choose;
  /** A number that no other instruction of the file has. */
  readonly id: number;
  /** Whether the stage has the files of a base image. */
  readonly hasShell: boolean;
  /** The names of the earlier stages that have the files of {@linkcode artifacts}. */
  readonly sources: readonly string[];
}

const variable = (pick: Choose) => pick("MODE", "MODE", "VERSION", "VERSION", "NAME", "DIR", "EMPTY");

function reference(pick: Choose): string {
  const name = variable(pick);
  const modifier = oneOf(
    pick,
    () => pick(":-fallback", "-fallback", ":+set", "+set", `:-$${variable(pick)}`, `:-\${${variable(pick)}:-deep}`),
    () => pick("#v", "#*.", "##*.", "%.*", "%%.*", "%?", "/./_", "//./-", "//[/x", "/e*/E", "//\\//_", ':-"a"'),
    () => "",
  );
  return pick(`$${name}`, `\${${name}${modifier}}`, `\${${name}${modifier}}`);
}

function value(pick: Choose): string {
  return oneOf(
    pick,
    () => pick("v1.2.3", "production", "opt/my.app", "1", "é", "a=b", '""'),
    () => reference(pick),
    () => `${pick("pre-", "", "/")}${reference(pick)}${pick(".post", "/bin", reference(pick))}`,
    () => `"${pick("two words", "it's", '\\"q\\"', "\\$MODE", "\\n", "#")} $${variable(pick)}"`,
    () => pick("'$MODE'", "a\\ b", "\\$MODE", "$", "cost$", "$$", "$$MODE", "$1", "a\\\\b", "'a'\"b\"c", "$MODEé"),
  );
}

export function argInstruction(pick: Choose): string {
  const one = () => oneOf(pick, () => variable(pick), () => `${variable(pick)}=${value(pick)}`);
  const predefined = ["TARGETOS", "BUILDOS", "TARGETVARIANT", "TARGETOS=plan9", "TARGETSTAGE", "HTTP_PROXY", "EMPTY="];
  return `ARG ${oneOf(pick, one, one, one, () => `${one()} ${one()}`, () => pick(...predefined))}`;
}

function pairs(pick: Choose, name: () => string): string {
  const pair = () => `${name()}=${value(pick)}`;
  return oneOf(pick, pair, pair, () => `${pair()} \\\n  ${pair()}`, () => `${name()} ${value(pick)}  and more`);
}

function command(pick: Choose): string {
  return pick(
    '["app", "--flag", "$MODE"]',
    "app --flag $MODE",
    "[]",
    '[ "a\\u0062" ]',
    "['app']",
    '[""]',
    'echo "a  b"',
  );
}

export function configInstruction({ pick }: Scope): string {
  const env = () => `ENV ${pairs(pick, () => rarely(pick, 12, "no_proxy", variable(pick)))}`;
  const arg = () => argInstruction(pick);
  return oneOf(
    pick,
    ...[env, env, env, arg, arg, arg, arg],
    () => `LABEL ${pairs(pick, () => pick("version", '"com.example.key"', "origin", "key-$MODE"))}`,
    () => `LABEL seen="$MODE,$VERSION,$NAME,$DIR,\${EMPTY-unset},$TARGETOS,$PATH"`,
    () => `CMD ${command(pick)}`,
    () => `ENTRYPOINT ${command(pick)}`,
    () => `EXPOSE ${pick("80", "53/udp 53/TCP", "8000-8002", "${PORT:-8080}", '"443"', "8080:80", "0", "9/sctp")}`,
    () => `VOLUME ${pick("/data", '["/a", "/b c"]', "/a /b/", "/v/${MODE:-x}", "relative", '[ "/padded " ]')}`,
    () => `STOPSIGNAL ${pick("SIGINT", "9", "TERM", "sigterm", "SIGRTMIN+3", "${SIGNAL:-SIGHUP}")}`,
    () => {
      const flags = pick(
        "",
        "--interval=1m30s --retries=3 ",
        "--timeout=0 ",
        "--start-period=1.5s --start-interval=2s ",
      );
      return `HEALTHCHECK ${pick(`${flags}CMD check  $MODE || exit 1`, `${flags}cmd ["check", "-q"]`, "NONE")}`;
    },
    () => pick("MAINTAINER A B <a@example.com>", 'SHELL ["/bin/sh", "-ec"]', 'SHELL ["/bin/busybox", "sh", "-c"]'),
    () => "ENV PATH=/opt/bin:$PATH",
  );
}

export function placeInstruction({ pick, hasShell }: Scope): string {
  const users = ["app", "app", "root", "root", "1000", "4242", "app:staff", "33:50", "www:0", "${ACCOUNT:-www}"];
  const directories = [
    "/app",
    "/app",
    "/app/",
    "sub/dir",
    "..",
    "/",
    "/var/www/site",
    "/lib/x",
    "/var/run/app",
    "/tmp",
  ];
  const workdir = () => `WORKDIR ${pick(...directories, '"/with space"', "/opt/${DIR}", "/a//b", "/home/app", ".")}`;
  return oneOf(pick, workdir, workdir, () => `USER ${hasShell ? pick(...users) : pick("65532:65532", "7", "root")}`);
}

/** Makes the files that later stages copy and mount. */
export const artifacts = "RUN mkdir -p /out/bin /out/share/doc && echo $VERSION >/out/bin/app && cd /out && " +
  "chmod 4755 bin/app && ln bin/app bin/alias && ln -s bin/app link && ln -s /out/share/doc docs && mkfifo pipe && " +
  "echo doc >share/doc/a.md && chown -R 33:50 share && chmod 2750 share";

function copyFlags({ pick, hasShell }: Scope): string {
  const names = hasShell ? ["app", "app:staff", "www:0", "0:staff", "${ACCOUNT:-www}", "nobody", "app:nogroup"] : [];
  return [
    rarely(pick, 3, `--chown=${pick("7", "7:8", "root:root", "root", '"1000:1000"', "0:0", ...names)} `, ""),
    rarely(pick, 4, `--chmod=${pick("755", "0644", "4750", "u+x,go-r", "a=rX", "+x", "g=u", "${BITS:-700}")} `, ""),
    rarely(pick, 12, "--link ", ""),
  ].join("");
}

function destination(pick: Choose): string {
  return oneOf(
    pick,
    () => pick(".", "./", "/app/", "/app", "/", "new/deep/", "/new/deep/name", "../up/", "/opt/${DIR}/", "/app/."),
    () => pick(".", "/tmp/", "/tmp", "/home/app/", "/var/www/", "/var/www/html/", "/lib/", "/var/run/x/", "/usr/lib"),
  );
}

const files = ["a.txt", "b.txt", "run.sh", "secret.key", "src/lib/util.go", "filelink", "./a.txt", "/b.txt", "ünï.txt"];
const folders = ["src", "src/", "src/.", "conf", ".", "dirlink", "src/empty", "packages", "src/lib", "../conf"];
const wildcards = [
  ...["*.txt", "package*.json", "src/*.go", "packages/*/package.json", "?.txt", "[ab].txt", "conf/*", "nothing*"],
  ...["arr[[]0].txt", "*/lib", "*/main.go", "src/**/*.go", "packages/*"],
];

function excludes(pick: Choose): string {
  return pick(
    ...[["*.md"], ["**/*.md"], ["lib"], ["**/*_test.go", "node_modules"], ["*", "!*.go"], ["lib", "!lib/deep"]],
    ...[["*/*.go"], ["src"], ["conf"], ["app.conf"]],
  ).map((pattern) => `--exclude=${pattern} `).join("");
}

export function copyInstruction(scope: Scope): string {
  const { pick, sources, hasShell } = scope;
  const start = `${rarely(pick, 6, "ADD", "COPY")} ${copyFlags(scope)}`;
  const copy = `COPY ${copyFlags(scope)}`;
  const to = destination(pick);
  const source = () => pick(...pick(files, folders, wildcards));
  const staged = () => {
    if (sources.length === 0) {
      return `${copy}--from=base:1 ${pick("/etc/passwd", "/home", "/var/www", "/etc/g*")} ${to}`;
    }
    const paths = [
      "/out",
      "/out/",
      "out/bin",
      "/out/bin/app",
      "/out/link",
      "/out/docs",
      "/out/bin/*",
      "/out/docs/*.md",
    ];
    const what = pick(...paths, "/out/share", "/out/bin/app /out/bin/alias", "--parents /out/./share/doc", "/out/s*");
    return `${copy}--from=${pick(...sources, ...sources[0] === "deps" ? ["0", "DEPS"] : [])} ${what} ${to}`;
  };
  return oneOf(
    pick,
    ...[staged, staged, staged],
    () => `${start}${source()} ${to}`,
    () => `${start}${source()} ${to}`,
    () => `${start}${source()} ${source()} ${to}`,
    () => `${start}${pick("a.txt /etc/motd", "rootfs /", "rootfs/ /", "src conf /merged", "a.txt /var/run")}`,
    () => `${start}["with space.txt", "\${FILE:-a.txt}", "${to}"]`,
    () => `${start}${excludes(pick)}${pick(...folders)} ${to}`,
    () => `${start}${rarely(pick, 4, pick("--exclude=src/lib src", "--exclude=b.txt ?.txt"), "conf")} ${to}`,
    () => {
      const deep = ["packages/*/package.json", "src/./lib/util.go", "**/*.md", "src/lib", "./src/./**/*.go", "conf/*"];
      return `${copy}--parents ${pick(...deep, "a.txt src/main.go", "filelink", "packages/b/", "src/**")} ${to}`;
    },
    () => {
      const text = pick("mode=$MODE \"${VERSION:-none}\" '$NAME'", "\tindented \\$MODE \\n\n\n# kept", "a \\\nb");
      const marker = pick("<<EOF", "<<-EOF", '<<"EOF"', "<<'EOF'", "<<EOF a.txt");
      return `${start}${marker} ${pick(to, "/etc/made.conf")}\n${text}\nEOF`;
    },
    () => {
      const what = pick("app.tar", "app.tar.gz", "text.gz", "*.tar", "app.tar a.txt", "--unpack=false app.tar");
      return `ADD ${copyFlags(scope)}${pick(`${what} ${to}`, `${what} ${to}`, `overlay.tgz ${hasShell ? "/" : to}`)}`;
    },
    () => {
      const url = pick("/files/tool", "/moved", "/files/a%20b?v=1", "/files/app.tar", "/");
      const flag = url.endsWith(".tar") ? pick("--unpack=true ", "") : pick(`--checksum=${downloadChecksum} `, "");
      return `ADD ${copyFlags(scope)}${flag}${downloadsOrigin}${url} ${to}`;
    },
  );
}

/** Returns a command that prints what a mount shows. */
function listing(path: string): string {
  return `find ${path} -maxdepth 2 | sort | xargs stat -c '%n %a %u:%g %F'; touch ${path}/written && echo writable`;
}

function mountedRun({ pick, sources, seed, id }: Scope): string {
  const target = pick("/mnt", "/mnt/deep/er", "relative", "/var/run/m", "/var/www", "/m/${MODE:+x}y");
  const key = pick("target", "target", "dst", "destination");
  const report = (mount: string, script: string) => `RUN --mount=${mount} (${script}) >/tmp/${id} 2>/dev/null; true`;
  return oneOf(
    pick,
    () => {
      const what = pick("source=conf", "type=bind,src=src/lib", "source=dirlink/lib", "source=/packages/", "src=conf");
      return report(`${what},${key}=${target}${pick("", "", ",rw", ",ro=false", ",readonly")}`, listing(target));
    },
    () => report(`type=bind,source=${pick("a.txt", "filelink", "run.sh")},target=one`, "stat -c %a one; cat one"),
    () => {
      const from = sources.length === 0 ? "base:1,source=/home" : `${pick(...sources)},source=/out`;
      return pick(report(`from=${from},target=${target}`, listing(target)), report(`from=${from}`, "ls"));
    },
    () => report(`type=tmpfs,${key}=${target}${pick("", ",size=1m")}`, listing(target)),
    () => {
      // BuildKit keeps its caches for all cases, so each has a name of its own.
      const name = `${seed}-${id}`;
      const options = () => pick("", "", ",sharing=locked", ",uid=1000,gid=1001", ",mode=0777");
      const first = options();
      const mount = `type=cache,${pick(`target=/cache/${name}`, `id=${name},target=/cache/${name}`)}`;
      return `RUN --mount=${mount}${first} touch /cache/${name}/kept; true\n` +
        report(`${mount}${pick(first, first, options())}`, `stat -c '%a %u:%g' /cache/*; ls /cache/*`);
    },
    () => {
      const mount = pick(
        ...["id=token", "id=token,required=true", "id=absent", "id=token,mode=0444", "id=token,uid=1000,gid=50"],
        ...["id=token,env=TOKEN", "id=absent,env=TOKEN", "target=/run/secrets/token", "id=token,readonly"],
        ...["id=token,env=TOKEN,target=/run/secrets/other", "id=token,required"],
      );
      const script = "stat -c '%n %a %u:%g' /run/secrets/*; cat /run/secrets/*; echo ${TOKEN-unset}";
      return report(`type=secret,${mount}`, script);
    },
  );
}

export function runInstruction(scope: Scope): string {
  const { pick, id } = scope;
  const out = `/tmp/${id}`;
  const change = () =>
    pick(
      ...["rm -rf /app", "rm /etc/motd", "chmod +x /etc/motd", "chown -R app /app", "mv /home/app /home/moved"],
      ...[
        "rm -r /var/www && mkdir /var/www && touch /var/www/new",
        "mkdir -m 700 /app",
        "ln -s /tmp /app",
        "touch here",
      ],
      ...["ln /etc/motd /etc/same", "echo more >>/etc/motd", "chmod 700 /usr", "rm /lib && mkdir /lib", "rmdir $PWD"],
      ...["mkdir /app && chown www /app", "rm /etc/motd && mkdir /etc/motd", "echo x >/etc/hosts"],
    );
  // BuildKit adds variables for tracing.
  const surroundings = () => `RUN (env | grep -v ^OTEL_ | grep -v ^TRACE | sort; id; pwd; umask) >${out}`;
  return oneOf(
    pick,
    ...[surroundings, surroundings, () => mountedRun(scope), () => mountedRun(scope), () => mountedRun(scope)],
    () => `RUN ${change()}; \\\n  # a comment\n  ${change()}; true`,
    () => `RUN ${pick("", "--network=none ", "--network=default ")}${change()}; true`,
    () => `RUN ["/bin/sh", "-c", "echo \\"$0 $MODE\\" >${out}", "$MODE"]`,
    () =>
      pick(
        `RUN <<EOF\necho "$MODE" >${out}\n# a comment\necho two >>${out}\nEOF`,
        `RUN <<-'EOF'\n\t#!/bin/sh\n\techo "$VERSION" >${out}\n\tEOF`,
        `RUN cat ${pick("<<EOF", "<< EOF", "<<'EOF'", '<< "EOF"', "<<-EOF")} >${out}\n\t$MODE\nEOF`,
        `RUN cat >${out} <<A && cat >>${out} <<B\none\nA\n$NAME\nB`,
        `RUN echo "<<EOF" $((1<<2)) >${out}`,
      ),
  );
}

/** Returns a mistake that people make. Some are only found in a stage that is built. */
export function mistake({ pick }: Scope): string {
  return pick(
    ...["COPY missing /", "COPY a.txt", "COPY --chmod=abc a.txt /", "COPY --chown a.txt b.txt /x/", "RUN false"],
    ...["COPY --link=yes a.txt /", "COPY --from=9 a /", "COPY --from=final /etc/motd /", "COPY --parents missing /"],
    ...["ENV A", "ENV A=${UNSET:?needed}", 'ENV A="open', "LABEL a=${MODE:1}", "EXPOSE http", "EXPOSE 70000"],
    ...['CMD ["sleep", 1]', "SHELL sh -c", "STOPSIGNAL SIGNOTHING", "VOLUME $UNSET", "VOLUME []", "FORM base:1"],
    ...["HEALTHCHECK --interval=5 CMD a", "HEALTHCHECK CMD []", "USER nobody\nRUN true", "ONBUILD FROM base:1"],
    ...["RUN --mount=type=secret,id=absent,required true", "RUN --mount=type=cache,target=/c,nothing=1 true"],
    ...["RUN --mount=type=ssh,required true", "RUN --security=insecure true", "RUN <<EOF", "COPY <<EOF\nEOF"],
    ...["COPY a.txt /f\nWORKDIR /f", "COPY a.txt /f\nCOPY src /f", `ADD ${downloadsOrigin}/missing /`],
    ...[`ADD --checksum=sha256:${"0".repeat(64)} ${downloadsOrigin}/files/tool /`, "COPY --chmod=17777 a.txt /"],
    ...["COPY missing/* /x/", 'COPY "with space.txt" /', "COPY src/* /x/", "ONBUILD COPY a.txt"],
  );
}
