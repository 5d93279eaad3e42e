import assert from "node:assert/strict";
import { clusterChecks, type ClusterFacts } from "./cluster_checks.ts";
import { type Check, type Finding, runChecks } from "./finding.ts";
import { machineChecks, type MachineFacts } from "./machine_checks.ts";
import { installCommand } from "./packages.ts";
import { parseOpenFilesLimit } from "./read_machine.ts";

const day = 86_400_000;
const now = Date.UTC(2026, 11, 1);
const free = { obstacles: [], isRootless: false, hasNftables: true, isFallback: false };

/** Lacks nothing. */
const machine: MachineFacts = {
  os: "linux",
  kernel: "6.1.0-18-amd64",
  isRoot: false,
  choice: { runtime: "container", ...free, isRootless: true },
  criProblem: null,
  limitProblems: [],
  endsAtLogout: false,
  programs: new Set(["apt-get", "pasta"]),
  idsProblem: null,
  fuseProblem: null,
  inotifyInstances: 8_192,
  openFiles: 1_048_576,
  disk: { path: "/home/me", freeBytes: 50e9 },
  availableMemoryBytes: 16e9,
  now,
  programWrittenAt: now - day,
  env: { HTTPS_PROXY: "http://proxy:3128" },
  takenPorts: [],
  strays: [],
  kubectl: "v1.35.1",
};
const cluster: ClusterFacts = {
  name: "demo",
  state: "running",
  notReady: [],
  certificate: { file: "pki/admin.crt", endsAt: now + 200 * day },
  now,
};

interface Case<Facts> {
  readonly check: string;
  readonly lacks: Partial<Facts>;
  readonly state: Finding["state"];
  /** In what is said and the way out. */
  readonly says: RegExp;
}

const process = { runtime: "process", ...free } as const;
const machineCases: readonly Case<MachineFacts>[] = [
  {
    check: "FUSE",
    lacks: { fuseProblem: { says: "this user may not open /dev/fuse", way: "chmod 666 /dev/fuse" } },
    state: "limited",
    says: /crash-test volumes cannot start/,
  },
  {
    check: "runtime",
    lacks: { choice: { ...process, obstacles: ["modprobe overlay"] } },
    state: "limited",
    says: /modprobe/,
  },
  {
    check: "runtime",
    lacks: { choice: { runtime: "container", ...free, obstacles: ["use sudo"] } },
    state: "missing",
    says: /cannot be isolated.*sudo/,
  },
  {
    check: "runtime",
    lacks: { choice: { runtime: "cri", ...free, isRootless: true } },
    state: "missing",
    says: /Only root .* sudo/,
  },
  { check: "runtime", lacks: { choice: process }, state: "ok", says: /as asked for; container would/ },
  {
    check: "containerd",
    lacks: { choice: { runtime: "cri", ...free }, criProblem: { says: "No runtime", way: "start it" } },
    state: "missing",
    says: /start it/,
  },
  {
    check: "runtime",
    lacks: { choice: { ...process, isFallback: true, obstacles: ["doctor --fix"] } },
    state: "missing",
    says: /only built-in ones run doctor --fix/,
  },
  { check: "kernel", lacks: { kernel: "5.15.0-200-generic" }, state: "limited", says: /was tested .* 6\.1 or later/ },
  { check: "limits", lacks: { limitProblems: ["Delegate=yes"] }, state: "limited", says: /Delegate=yes/ },
  { check: "logout", lacks: { endsAtLogout: true }, state: "limited", says: /log out.*enable-linger/ },
  {
    check: "way out",
    lacks: { programs: new Set(["apt-get"]) },
    state: "limited",
    says: /sudo apt-get install -y slirp4netns/,
  },
  {
    check: "users",
    lacks: { idsProblem: "Containers have one user. More users: sudo apt install uidmap" },
    state: "limited",
    says: /one user sudo apt install uidmap$/,
  },
  { check: "ports", lacks: { takenPorts: [6443, 10250] }, state: "missing", says: /6443, 10250 .*sport = :6443/ },
  { check: "leftovers", lacks: { strays: [71, 72] }, state: "limited", says: /2 processes .* kill 71 72$/ },
  { check: "disk", lacks: { disk: { path: "/", freeBytes: 1.2e9 } }, state: "limited", says: /Only 1\.2 GB .*\// },
  { check: "memory", lacks: { availableMemoryBytes: 1e9 }, state: "limited", says: /--all-in-one/ },
  { check: "open files", lacks: { openFiles: 1_024 }, state: "limited", says: /1024 files.*ulimit/ },
  { check: "inotify", lacks: { inotifyInstances: 128 }, state: "limited", says: /max_user_instances=512/ },
  { check: "clock", lacks: { now: 0 }, state: "missing", says: /1970-01-01T00:00:00Z/ },
  { check: "proxy", lacks: { env: { http_proxy: "proxy" } }, state: "missing", says: /unset http_proxy/ },
  {
    check: "proxy",
    lacks: { env: { HTTP_PROXY: "http://p", NO_PROXY: "x" }, choice: { runtime: "container", ...free } },
    state: "limited",
    says: /NO_PROXY=x,10\.0\.0\.0\/8/,
  },
  { check: "kubectl", lacks: { kubectl: "v1.30.2" }, state: "limited", says: /from 1\.35 to 1\.37/ },
];
const clusterCases: readonly Case<ClusterFacts>[] = [
  ...([
    "clock",
    "address",
    "disk",
    "store",
    "files",
    "certificates",
    "backups",
    "firewall",
    "machines",
    "creation",
    "unfinished",
  ] as const).map(
    (check) => {
      const problems = [{ check, cause: "the cause", cure: "the cure" }];
      return { check, lacks: { problems }, state: "missing", says: /the cause the cure/ } as const;
    },
  ),
  { check: "health", lacks: { state: "broken" }, state: "missing", says: /down --name demo/ },
  { check: "health", lacks: { state: "orphaned" }, state: "missing", says: /start --name demo/ },
  { check: "health", lacks: { state: "unresponsive" }, state: "missing", says: /stop --name demo/ },
  { check: "health", lacks: { state: "stopped" }, state: "ok", says: /stopped/ },
  { check: "health", lacks: { notReady: ["store-1"] }, state: "missing", says: /logs --name demo store-1/ },
  {
    check: "certificates",
    lacks: { certificate: { file: "pki/etcd.crt", endsAt: now + 9 * day } },
    state: "limited",
    says: /pki\/etcd\.crt ends in 9 days/,
  },
  {
    check: "certificates",
    lacks: { certificate: { file: "pki/etcd.crt", endsAt: now - 1 } },
    state: "missing",
    says: /has ended/,
  },
];

function wordsOf(finding: Finding): string {
  return finding.state === "ok" ? finding.says : `${finding.says} ${finding.way}`;
}

function judges<Facts>(checks: readonly Check<Facts>[], healthy: Facts, cases: readonly Case<Facts>[]): void {
  for (const { check, finding } of runChecks(checks, healthy)) assert.equal(finding.state, "ok", `${check}: healthy`);
  for (const { check, lacks, state, says } of cases) {
    const found = runChecks(checks, { ...healthy, ...lacks }).filter((each) => each.check === check);
    const hit = found.find(({ finding }) => finding.state === state && says.test(wordsOf(finding)));
    assert.ok(hit, `${check}: ${state} ${says}, not ${JSON.stringify(found)}`);
  }
  assert.deepEqual(
    new Set(cases.map(({ check }) => check)),
    new Set(checks.map(({ name }) => name)),
    "each has a case",
  );
}

Deno.test("the `doctor` command's host checks pass on a healthy machine, and report each problem with its fix", () => {
  judges(machineChecks, machine, machineCases);
});

Deno.test("the `doctor` command's cluster checks pass on a healthy cluster, and report each problem with its fix", () => {
  judges(clusterChecks, cluster, clusterCases);
});

Deno.test("installCommand() uses the machine's package manager, and only names the package if there is none", () => {
  const having = (...found: string[]) => ({ found: new Set(found), isRoot: true });
  assert.equal(installCommand("pasta", having("apk")), "apk add passt");
  assert.equal(installCommand("slirp4netns", having("pacman")), "pacman -S --needed slirp4netns");
  assert.equal(installCommand("pasta", having()), "install passt");
});

Deno.test("parseOpenFilesLimit() returns the hard limit on open files from /proc's limits, not the soft limit", () => {
  assert.equal(
    parseOpenFilesLimit("Max open files            1024                 524288               files     \n"),
    524_288,
  );
  assert.equal(
    parseOpenFilesLimit("Max open files            1024                 unlimited            files     \n"),
    Infinity,
  );
  assert.equal(parseOpenFilesLimit(""), null);
});

Deno.test("the logout check applies only to rootless containers", () => {
  const logout = machineChecks.filter(({ name }) => name === "logout");
  const states = (facts: Partial<MachineFacts>) =>
    logout.flatMap((check) => check.judge({ ...machine, ...facts })).map(({ state }) => state);
  assert.deepEqual(states({}), ["ok"]);
  assert.deepEqual(states({ endsAtLogout: true }), ["limited"]);
  for (const choice of [process, { ...process, isRootless: true }, { ...machine.choice, isRootless: false }]) {
    assert.deepEqual(states({ choice, endsAtLogout: true }), []);
  }
});
