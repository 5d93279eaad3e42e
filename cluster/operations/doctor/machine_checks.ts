import { defaultKubernetesVersion, type KubernetesVersion, minorOf } from "../../../api/versions/mod.ts";
import { oldestTestedKernel, type RuntimeChoice } from "../../host/runtime/mod.ts";
import { logoutProblem } from "../control/mod.ts";
import { hasPodNetwork, runtimeOf } from "../../model/mod.ts";
import { type Check, limitedFinding, missingFinding, ok } from "./finding.ts";
import { installCommand } from "./packages.ts";

export interface MachineFacts {
  readonly os: string;
  /** The kernel release, such as `6.1.0-18-amd64`. */
  readonly kernel: string;
  readonly isRoot: boolean;
  readonly choice: RuntimeChoice;
  /** Why containerd or CRI-O is unusable, with the fix, or null if one is listening. */
  readonly criProblem: { readonly says: string; readonly way: string } | null;
  /** One sentence, with the remedy, for each container limit that would not be enforced. */
  readonly limitProblems: readonly string[];
  /** Whether a rootless cluster would stop when its user logs out. */
  readonly endsAtLogout: boolean;
  /** The programs of interest to the checks that are on the PATH. */
  readonly programs: ReadonlySet<string>;
  /** Why rootless containers are limited to one user ID, with the fix, or null if they are not. */
  readonly idsProblem: string | null;
  /** Why crash-test volumes cannot be served, with the fix, or null if they can. */
  readonly fuseProblem: { readonly says: string; readonly way: string } | null;
  /** The per-user limit on inotify instances, or null if there is none. */
  readonly inotifyInstances: number | null;
  readonly openFiles: number | null;
  readonly disk: { readonly path: string; readonly freeBytes: number };
  /** Null where unknown. */
  readonly availableMemoryBytes: number | null;
  /** Milliseconds since 1970. */
  readonly now: number;
  /** When this program's newest file was written. */
  readonly programWrittenAt: number;
  readonly env: Readonly<Record<string, string>>;
  /** The ports that some program has bound on all addresses. */
  readonly takenPorts: readonly number[];
  /** The PIDs of cluster processes whose directory was deleted. */
  readonly strays: readonly number[];
  /** kubectl's version, such as `v1.35.1`, or null if it is not installed. */
  readonly kubectl: string | null;
  /** The versions of this user's clusters. */
  readonly kubernetesVersions?: readonly KubernetesVersion[];
}

const gigabyte = 1e9;
/** Images, logs and the stores' files soon take this much space. */
const recommendedDiskBytes = 2 * gigabyte;
/** Enough for three control planes, three workers and some pods. */
const recommendedMemoryBytes = 2.5 * gigabyte;
/** The balancer takes 4,096 clients, and has two sockets for each. */
const openFilesWanted = 10_000;
/** Each pod that watches files needs one. Distributions allow 128 per user, and all pods count as one user. */
const recommendedInotifyInstances = 512;
const proxyVariables = ["HTTP_PROXY", "http_proxy", "HTTPS_PROXY", "https_proxy"];
const podRange = "10.0.0.0/8";

const cannotIsolate = "Containers of any image cannot be isolated";

/** The checks of a machine, in the order in which they are reported. */
export const machineChecks: readonly Check<MachineFacts>[] = [
  {
    name: "runtime",
    judge({ choice }) {
      const { runtime, obstacles, isRootless } = choice;
      const { summary, managesContainers, usesCriSocket } = runtimeOf(choice);
      const where = managesContainers && isRootless ? ", rootless" : "";
      const message = `${runtime}: ${summary}${where}`;
      if (usesCriSocket && isRootless) {
        return missingFinding("Only root can set up pod networks for a CRI runtime", "use sudo");
      }
      if (hasPodNetwork(choice)) {
        return obstacles.length === 0 ? ok(message) : obstacles.flatMap((each) => missingFinding(cannotIsolate, each));
      }
      if (obstacles.length === 0) return ok(`${message}, as asked for; container would isolate any image here`);
      if (choice.isFallback && runtimeOf(choice).images !== "none") {
        return obstacles.flatMap((each) => missingFinding(`${cannotIsolate}; only built-in ones run`, each));
      }
      return [...ok(message), ...obstacles.flatMap((each) => limitedFinding(cannotIsolate, each))];
    },
  },
  {
    name: "containerd",
    judge({ choice, criProblem }) {
      if (!runtimeOf(choice).usesCriSocket) return [];
      return criProblem === null ? ok("a CRI runtime is listening") : missingFinding(criProblem.says, criProblem.way);
    },
  },
  {
    name: "kernel",
    judge({ os, kernel }) {
      if (os !== "linux" || kernel === "") return [];
      const [major = 0, minor = 0] = kernel.split(".").map((part) => parseInt(part, 10));
      const [testedMajor, testedMinor] = oldestTestedKernel;
      if (major > testedMajor || (major === testedMajor && minor >= testedMinor)) return ok(`Linux ${kernel}`);
      const tested = oldestTestedKernel.join(".");
      return limitedFinding(
        `Linux ${kernel} is older than any that was tested`,
        `if containers fail, upgrade to ${tested} or later`,
      );
    },
  },
  {
    name: "limits",
    judge({ limitProblems, choice }) {
      if (!runtimeOf(choice).managesContainers) return [];
      if (limitProblems.length === 0) return ok("cgroups limit cpu, memory, pids");
      return limitProblems.flatMap((each) => limitedFinding("Some container limits are not enforced", each));
    },
  },
  {
    name: "logout",
    judge({ choice, endsAtLogout }) {
      if (!runtimeOf(choice).managesContainers || !choice.isRootless) return [];
      return endsAtLogout
        ? limitedFinding(logoutProblem.says, logoutProblem.way)
        : ok("clusters keep running after logout");
    },
  },
  {
    name: "way out",
    judge({ choice, programs, isRoot }) {
      if (!runtimeOf(choice).managesContainers || !choice.isRootless) return [];
      const found = ["pasta", "slirp4netns"].find((each) => programs.has(each));
      if (found !== undefined) return ok(`${found} is installed, for UDP; up says if it does not work`);
      const remedy = installCommand("slirp4netns", { found: programs, isRoot });
      return limitedFinding("Pods reach other networks by TCP alone, not by UDP", remedy);
    },
  },
  {
    name: "users",
    judge({ choice, idsProblem }) {
      if (!runtimeOf(choice).managesContainers || !choice.isRootless) return [];
      if (idsProblem === null) return ok("containers can run as any user that their images name");
      const [says = "", way = ""] = idsProblem.split(". More users: ");
      return limitedFinding(says, way);
    },
  },
  {
    name: "FUSE",
    judge({ choice, fuseProblem }) {
      if (!runtimeOf(choice).managesContainers) return [];
      if (fuseProblem === null) return ok("crash-test volumes may open /dev/fuse");
      return limitedFinding(`Pods with crash-test volumes cannot start: ${fuseProblem.says}`, fuseProblem.way);
    },
  },
  {
    name: "ports",
    judge({ takenPorts }) {
      if (takenPorts.length === 0) return ok("free");
      const ports = takenPorts.join(", ");
      const says = `Another program listens at port ${ports} of all addresses: another Kubernetes, perhaps`;
      return missingFinding(says, `ss -ltnp 'sport = :${takenPorts[0]}' shows which; end it`);
    },
  },
  {
    name: "leftovers",
    judge({ strays }) {
      if (strays.length === 0) return [];
      const says = `${strays.length} processes belong to clusters whose files were removed`;
      return limitedFinding(says, `kill ${strays.join(" ")}`);
    },
  },
  {
    name: "disk",
    judge({ disk: { path, freeBytes } }) {
      const free = `${(freeBytes / gigabyte).toFixed(1)} GB are free at ${path}`;
      if (freeBytes >= recommendedDiskBytes) return ok(free);
      return limitedFinding(
        `Only ${free}`,
        "make room: deno task cluster image rm; or set SAUROPOD_HOME to another disk",
      );
    },
  },
  {
    name: "memory",
    judge({ availableMemoryBytes: bytes }) {
      if (bytes === null) return [];
      const free = `${(bytes / gigabyte).toFixed(1)} GB are free`;
      if (bytes >= recommendedMemoryBytes) return ok(free);
      return limitedFinding(
        `Only ${free}: that is little for three control planes`,
        "deno task cluster up --all-in-one",
      );
    },
  },
  {
    name: "open files",
    judge({ openFiles }) {
      if (openFiles === null) return [];
      if (openFiles >= openFilesWanted) return ok(`${openFiles} a process`);
      return limitedFinding(
        `A process may open ${openFiles} files: too few for many clients`,
        "ulimit -Hn 65536, as root",
      );
    },
  },
  {
    name: "inotify",
    judge({ inotifyInstances: instances, choice, isRoot }) {
      if (instances === null || runtimeOf(choice).images === "none") return [];
      if (instances >= recommendedInotifyInstances) return ok(`${instances} programs may watch files`);
      return limitedFinding(
        `Only ${instances} programs of one user may watch files: with many pods some end with "too many open files"`,
        `${isRoot ? "" : "sudo "}sysctl -w fs.inotify.max_user_instances=${recommendedInotifyInstances}`,
      );
    },
  },
  {
    name: "clock",
    judge({ now, programWrittenAt }) {
      const time = new Date(now).toISOString().replace(/\..*/, "Z");
      if (now >= programWrittenAt) return ok(time);
      return missingFinding(
        `The clock says ${time}, which is before this program was written: registries' certificates are not valid yet`,
        "set it: timedatectl set-ntp true",
      );
    },
  },
  {
    name: "proxy",
    judge({ env, choice }) {
      const [name, url] = Object.entries(env).find(([each, value]) => proxyVariables.includes(each) && value !== "") ??
        [];
      if (name === undefined || url === undefined) return [];
      if (!URL.canParse(url)) {
        return missingFinding(`${name}=${url} is no URL: images cannot be pulled`, `unset ${name}`);
      }
      const noProxy = env["no_proxy"] ?? env["NO_PROXY"] ?? "";
      const hasAddresses = hasPodNetwork(choice) && !choice.isRootless;
      if (!hasAddresses || noProxy === "*" || noProxy.split(",").includes(podRange)) {
        return ok(`images are pulled through ${new URL(url).host}`);
      }
      return limitedFinding(
        "Requests to pods and Services from this machine go to the HTTP proxy, which cannot reach them",
        `export NO_PROXY=${noProxy === "" ? "" : `${noProxy},`}${podRange}`,
      );
    },
  },
  {
    name: "kubectl",
    judge({ kubectl, kubernetesVersions = [] }) {
      if (kubectl === null) return ok("deno task cluster kubectl fetches one");
      const distant = (kubernetesVersions.length > 0 ? kubernetesVersions : [defaultKubernetesVersion])
        .find((version) => !(Math.abs(minorOf(kubectl) - minorOf(version)) <= 1));
      if (distant === undefined) return ok(kubectl);
      const says = `kubectl ${kubectl} is more than one minor version from this Kubernetes, v${distant}.0`;
      return limitedFinding(says, `install one from 1.${minorOf(distant) - 1} to 1.${minorOf(distant) + 1}`);
    },
  },
];
