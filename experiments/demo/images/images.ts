/** The table of modelled images (docs/demo-images.md). The texts of their files are Sauropod's own. */
import { parseImage } from "../../../base/image_name.ts";
import { closestSpelling } from "../../../base/values/names.ts";
import type { ModelLaunch } from "../../../kubelet/portable.ts";
import type { Dialect } from "../shell/types.ts";
import { alpinePrograms, busyboxPrograms, debianPrograms } from "./installed.ts";
import { curl } from "./programs/curl.ts";
import { echoServer } from "./programs/echo.ts";
import { httpd } from "./programs/httpd.ts";
import { hostname, id, whoami } from "./programs/identity.ts";
import { nc, nslookup, oldNslookup } from "./programs/lookups.ts";
import { nginx } from "./programs/nginx.ts";
import { nginxFiles } from "./programs/nginx_files.ts";
import { redisServer } from "./programs/redis.ts";
import { redisCli } from "./programs/redis_cli.ts";
import type { ModelProgram, ProgramSystem } from "./programs/system.ts";
import { agnhost, bootcamp, bootcampSource, pause } from "./programs/tutorials.ts";
import { wget } from "./programs/wget.ts";
import { alpineReleases, busyboxReleases, nginxReleases, redisReleases } from "./releases.ts";
import { releaseOf, type Releases } from "./tags.ts";

export interface Image {
  readonly version: string;
  readonly sh: Dialect;
  readonly workingDir: string;
  /** The programs besides the shell's utilities, by their names or, outside the search path, their paths. */
  readonly programs: Readonly<Record<string, ModelProgram>>;
  readonly files: Readonly<Record<string, string>>;
  readonly links: Readonly<Record<string, string>>;
  readonly directories: readonly string[];
  /** The real image has more files in these directories. */
  readonly partialDirectories: readonly string[];
  readonly rootGroups: ProgramSystem["rootGroups"];
  /** A lower memory limit may kill the real container. */
  readonly safeMebibytes: number;
  /** Whether it stands for any application, and so takes as long to start as the tour says. */
  readonly takesPlannedTimes?: boolean;
  /** The script that starts the `args`. It exits with 127 for a missing program, which is then no StartError. */
  readonly entrypoint?: string;
  /** Returns what a container runs that has these `args` and no `command`. */
  commandOf(args: readonly string[]): readonly string[];
  envOf(launch: ModelLaunch): Readonly<Record<string, string>>;
  /** Whether the real image is known to lack a program. */
  readonly lacks: (name: string) => boolean;
}

export const terminalPrograms = { curl, wget, nslookup, nc };

const byDefault = (...command: string[]) => (args: readonly string[]) => args.length > 0 ? args : command;
const mayBeInstalled = (path: string) => /^\/(usr|lib|etc\/init\.d)\//.test(path);
/** An image with many packages is known to lack only a command line that was given as one word. */
const isCommandLine = (name: string) => name.includes(" ");

const busyboxAccounts = [
  ["root", 0, 0, "/root", "sh"],
  ["daemon", 1, 1, "/usr/sbin"],
  ["bin", 2, 2, "/bin"],
  ["sys", 3, 3, "/dev"],
  ["sync", 4, 100, "/bin", "sync"],
  ["mail", 8, 8, "/var/spool/mail"],
  ["www-data", 33, 33, "/var/www"],
  ["Operator", 37, 37, "/var"],
  ["nobody", 65534, 65534, "/home"],
] as const;

const busybox: Image = {
  version: "",
  sh: "ash",
  workingDir: "/",
  programs: { hostname, id, whoami, wget, nc, httpd },
  files: {
    "/etc/passwd": busyboxAccounts.map(([name, uid, gid, home, shell = "false"]) =>
      `${name.toLowerCase()}:x:${uid}:${gid}:${name}:${home}:/bin/${shell}\n`
    ).join(""),
  },
  links: { "/lib64": "lib" },
  directories: ["/var/www", "/var/spool"],
  partialDirectories: [],
  rootGroups: { 10: "wheel" },
  safeMebibytes: 16,
  commandOf: byDefault("sh"),
  envOf: () => ({}),
  lacks: (name) => !busyboxPrograms.has(name),
};

const alpine: Image = {
  ...busybox,
  programs: { hostname, id, whoami, wget, nslookup, nc },
  rootGroups: null,
  files: {},
  links: { "/var/run": "/run" },
  directories: ["/media", "/mnt", "/opt", "/run", "/srv", "/var/tmp"],
  partialDirectories: ["/sbin", "/usr/local", "/usr/share", "/var/lib", "/var/log"],
  lacks: (name) => name === "httpd" || busybox.lacks(name) && !alpinePrograms.has(name) && !mayBeInstalled(name),
};

const debian: Image = {
  ...alpine,
  sh: "dash",
  rootGroups: {},
  programs: { hostname, id, whoami },
  links: { ...alpine.links, ...busybox.links },
  directories: [...alpine.directories, "/boot"],
  lacks: (name) => !debianPrograms.has(name) && !mayBeInstalled(name),
};

/** Ubuntu's base has more programs than Debian's, and recent releases have an account with the ID 1000. */
const ubuntu: Image = { ...debian, programs: { hostname }, commandOf: byDefault("/bin/bash"), lacks: isCommandLine };

/** The first versions of the rewritten nslookup differ from the modelled one, even in their exit code. */
function busyboxImage(version: string): Image {
  const minor = Number(version.split(".")[1]);
  return {
    ...busybox,
    programs: { ...busybox.programs, ...minor !== 29 && { nslookup: minor < 29 ? oldNslookup : nslookup } },
  };
}

function nginxImage(version: string, base: Image): Image {
  // Older images have neither curl nor an entrypoint.
  const isRecent = Number(version.split(".")[1]) >= 18;
  return {
    ...base,
    version,
    programs: { ...base.programs, nginx, ...isRecent && { curl } },
    ...isRecent && { entrypoint: "/docker-entrypoint.sh" },
    files: { ...base.files, ...nginxFiles },
    links: { ...base.links, "/var/log/nginx/access.log": "/proc/1/fd/1", "/var/log/nginx/error.log": "/proc/1/fd/2" },
    directories: [...base.directories, "/var/cache/nginx"],
    partialDirectories: [...base.partialDirectories, "/etc/nginx", "/docker-entrypoint.d"],
    commandOf: byDefault("nginx", "-g", "daemon off;"),
    envOf: () => ({ NGINX_VERSION: version }),
    lacks: (name) =>
      base.lacks(name) && !/^(curl|envsubst|n?gettext|nginx-debug|njs|\/docker-entrypoint\.d\/.*)$/.test(name),
  };
}

function redisImage(version: string, base: Image): Image {
  return {
    ...base,
    version,
    workingDir: "/data",
    entrypoint: "/usr/local/bin/docker-entrypoint.sh",
    programs: { ...base.programs, "redis-server": redisServer, "redis-cli": redisCli },
    safeMebibytes: 32,
    commandOf: (args) => /^-|\.conf$/.test(args[0] ?? "-") ? ["redis-server", ...args] : args,
    envOf: () => ({ REDIS_VERSION: version }),
    lacks: (name) =>
      base.lacks(name) && !/^(redis-(benchmark|check-\w+|sentinel)|gosu|docker-entrypoint\.sh)$/.test(name),
  };
}

function bootcampImage(tag: string): Image {
  const version = tag.slice(1);
  return {
    ...debian,
    version,
    programs: { ...debian.programs, curl, node: bootcamp },
    files: { ...debian.files, "/server.js": bootcampSource(version) },
    safeMebibytes: 48,
    commandOf: byDefault("node", "server.js"),
    envOf: () => ({ NPM_CONFIG_LOGLEVEL: "info", NODE_VERSION: "6.3.1" }),
    lacks: isCommandLine,
  };
}

const agnhostImage: Image = {
  ...alpine,
  programs: { hostname, id, whoami, wget, curl, agnhost, "/agnhost": agnhost },
  safeMebibytes: 32,
  commandOf: (args) => ["/agnhost", ...byDefault("pause")(args)],
  lacks: isCommandLine,
};

const pauseImage: Image = { ...busybox, programs: { "/pause": pause }, commandOf: () => ["/pause"], lacks: () => true };

/** The real image has the programs of its machine. */
const echoImage: Image = {
  ...debian,
  programs: { ...debian.programs, ...terminalPrograms, "/echo": echoServer },
  safeMebibytes: 64,
  takesPlannedTimes: true,
  commandOf: () => ["/echo"],
  envOf: ({ podIP, pod: { metadata, spec } }) => ({
    POD_IP: podIP,
    POD_NAME: metadata?.name ?? "",
    POD_NAMESPACE: metadata?.namespace ?? "",
    NODE_NAME: spec?.nodeName ?? "",
  }),
  lacks: isCommandLine,
};

type Repository = (tag: string) => Image | null | undefined;

function official(releases: Releases, imageOf: (version: string, base: Image) => Image): Repository {
  return (tag) => {
    const release = releaseOf(tag, releases);
    return release && imageOf(release.version, release.variant === "alpine" ? alpine : debian);
  };
}

function bootcampRepository(...tags: string[]): Repository {
  return (tag) => tags.includes(tag) ? bootcampImage(tag) : /^v\d\d+$/.test(tag) ? null : undefined;
}

const repositories = new Map<string, Repository>([
  ["sauropod.dev/echo", () => echoImage],
  ["nginx", official(nginxReleases, nginxImage)],
  ["redis", official(redisReleases, redisImage)],
  ["busybox", official(busyboxReleases, busyboxImage)],
  ["alpine", official(alpineReleases, () => alpine)],
  ["ubuntu", (tag) => /^(latest|2[246]\.04|jammy|noble)$/.test(tag) ? ubuntu : undefined],
  ["gcr.io/google-samples/kubernetes-bootcamp", bootcampRepository("v1")],
  ["jocatalin/kubernetes-bootcamp", bootcampRepository("v1", "v2")],
  [
    "registry.k8s.io/e2e-test-images/agnhost",
    (tag) => /^2\.(39|5[23])$/.test(tag) ? { ...agnhostImage, version: tag } : undefined,
  ],
  ["registry.k8s.io/pause", (tag) => /^3\.([1256789]|10)$/.test(tag) ? pauseImage : undefined],
]);

/** Whether a name is on a host that cannot exist, or would be an official image but is a typo or says that it is none. */
function isMistaken(repository: string): boolean {
  if (repository.includes("/")) return /^[^/]*\.invalid(:\d+)?\//.test(repository);
  if (/exist|no-?such|invalid|missing|wrong/.test(repository)) return true;
  return !repositories.has(repository) && closestSpelling(repository, repositories.keys()) !== null;
}

/** Returns null for an image that is known not to exist, and undefined for one that is not modelled. */
export function findImage(reference: string): Image | null | undefined {
  const name = parseImage(reference);
  if (name === null) return null;
  const repository = name.repository.replace(/^((index\.)?docker\.io\/)?(library\/)?/, "");
  if (isMistaken(repository)) return null;
  return name.digest === "" ? repositories.get(repository)?.(name.tag) : undefined;
}
