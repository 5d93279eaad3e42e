import assert from "node:assert/strict";
import { verifyBackup } from "../../cluster/operations/backup/archive.ts";
import { exists } from "../../cluster/system/files.ts";
import { readTree } from "../../cluster/testing.ts";
import { createDisk } from "../../platform/deno/mod.ts";
import { type Ran, succeeded, type TestHome } from "../e2e/harness.ts";
import { assertIntact, inputs, shape } from "./fixture.ts";

/** Every verb that changes something in several steps, killed before each of them; then repeated, or followed by `start`. */

export interface Scenario {
  readonly title: string;
  readonly command: readonly string[];
  /** Brings about the state that the command starts from; also after it has run. */
  readonly before?: () => Promise<unknown>;
  /** It adds one more each time: `start` alone follows it, and the result is whole, with the change or without. */
  readonly isCumulative?: true;
  /** The cluster that `start` is for; by default `other` if the command names it, else `default`. */
  readonly cluster?: string;
  /** Asserts that the command has had its whole effect. */
  readonly check: () => Promise<unknown>;
  /** Back to the fixture's state. */
  readonly after?: () => Promise<unknown>;
}

export function scenarios(test: TestHome): Scenario[] {
  const files = inputs(test);
  const does = (...commands: string[][]) => async () => {
    for (const command of commands) await test.clusterOk(...command);
  };
  const spec = async () => JSON.parse(await Deno.readTextFile(`${test.home}/clusters/default/cluster.json`));
  const other = ["--name", "other"];
  const inOther = (...args: string[]) => test.ok("--context=sauropod-other", ...args);
  const removeOther = does(["down", ...other], ["kubeconfig", "--merge"]);
  const configuration = `${test.home}/inputs/other.yaml`;

  /** The processes, the Nodes and the store's members are those of the spec, and all are ready. */
  async function assertWhole(expected: Readonly<Record<string, unknown>> = {}): Promise<void> {
    const now = await spec();
    assert.partialDeepStrictEqual(now, expected);
    await test.until("every component is ready", async () =>
      (await test.status()).components.every((each) => each.ready));
    const kinds = Map.groupBy((await test.status()).components, ({ kind }) => kind);
    assert.equal(kinds.get("kubelet")?.length, now.workers);
    assert.equal(kinds.get("apiserver")?.length, now.controlPlanes);
    const members: unknown[] = JSON.parse((await test.cluster(["member", "list", "-o", "json"])).stdout);
    assert.equal(members.length, kinds.get("store")?.length);
    await test.until("the Nodes are those of the spec", async () => {
      const lines = (await test.ok("get", "nodes", "--no-headers")).trim().split("\n");
      return lines.length === now.workers + now.hollowNodes && lines.every((line) => / Ready /.test(line));
    });
  }
  const scale = (what: string, field: string, from: number, to: number, usual: number): Scenario => ({
    title: `scale ${what} from ${from} to ${to}`,
    before: does(["scale", what, String(from)]),
    command: ["scale", what, String(to)],
    check: () => assertWhole({ [field]: to }),
    after: does(["scale", what, String(usual)]),
  });
  const classes = () => test.ok("get", "storageclass", "-o", "name");
  const hasImage = async (name: string) => (await test.clusterOk("image", "ls")).includes(name);
  const withoutImage = () => test.cluster(["image", "rm", "app:2"]);
  const makesImage = (title: string, ...args: string[]): Scenario => ({
    title,
    before: withoutImage,
    command: [...title.split(" "), ...args],
    check: does(["image", "save", `${test.home}/saved`, "app:2"]),
    after: withoutImage,
  });
  const firstMember = async () => `store-${(await spec()).storeMembers?.numbers[0] ?? 0}`;
  /** The command's last word becomes the name of a member, since a name is never used twice. */
  const onMember = (verb: string, members: number): Scenario => {
    const command = ["member", verb, ""];
    return {
      title: `member ${verb}`,
      command,
      async before() {
        await test.clusterOk("scale", "control-planes", "3");
        command[2] = await firstMember();
      },
      async check() {
        await assertWhole();
        const listed = await test.clusterOk("member", "list");
        assert.doesNotMatch(listed, new RegExp(`^${command[2]} `, "m"));
        assert.equal(listed.match(/^store-/gm)?.length, members);
      },
      after: does(["scale", "control-planes", "1"]),
    };
  };
  const laterFile = `${test.home}/clusters/default/volumes/later`;
  const federationUp = ["federation", "up", "--members", "2", "--runtime", "hollow"];
  const recover = ["recover", "--from", ""];

  return [
    {
      title: "up",
      async before() {
        await removeOther();
        const manifests = `manifests: [${JSON.stringify(files.manifest)}]`;
        await Deno.writeTextFile(configuration, `apiVersion: sauropod.dev/v1alpha1\nkind: Cluster\n${manifests}\n`);
      },
      command: ["up", ...shape, "--all-in-one", "-f", configuration, ...other],
      check: () => inOther("get", "storageclass/standard", "deployment/precious"),
      after: removeOther,
    },
    {
      title: "snapshot restore",
      before: removeOther,
      command: ["snapshot", "restore", files.snapshot, ...shape, ...other],
      check: () => inOther("get", "configmap/precious"),
      after: removeOther,
    },
    {
      title: "down",
      before: does(["up", ...shape, "--all-in-one", ...other]),
      command: ["down", ...other],
      async check() {
        assert.deepEqual(await Deno.stat(`${test.home}/clusters/other`).catch(() => null), null);
        for (const file of ["kubeconfig", "clusters/slices.json"]) {
          assert.doesNotMatch(await Deno.readTextFile(`${test.home}/${file}`), /-other|"other"/);
        }
      },
    },
    {
      title: "stop",
      before: does(["start"]),
      command: ["stop"],
      async check() {
        assert.match(await test.clusterOk("list"), /default +Stopped/);
        await test.clusterOk("start");
      },
    },
    { title: "start", before: does(["stop"]), command: ["start"], check: assertWhole },
    { title: "upgrade", command: ["upgrade"], check: assertWhole },
    scale("workers", "workers", 1, 2, 1),
    scale("workers", "workers", 2, 1, 1),
    scale("hollow-nodes", "hollowNodes", 1, 3, 0),
    scale("hollow-nodes", "hollowNodes", 3, 1, 0),
    scale("control-planes", "controlPlanes", 1, 3, 1),
    scale("control-planes", "controlPlanes", 3, 1, 1),
    {
      ...scale("workers", "workers", 1, 2, 1),
      title: "node add",
      command: ["node", "add"],
      isCumulative: true,
      check: assertWhole,
    },
    { ...scale("workers", "workers", 2, 1, 1), title: "node remove", command: ["node", "remove", "worker-2"] },
    {
      title: "node drain",
      before: () => test.ok("uncordon", "worker-1"),
      command: ["node", "drain", "worker-1"],
      check: async () => assert.equal(await test.ok("get", "pods", "--field-selector=spec.nodeName=worker-1"), ""),
      after: () => test.ok("uncordon", "worker-1"),
    },
    {
      title: "addons enable",
      before: does(["addons", "disable", "storage"]),
      command: ["addons", "enable", "storage"],
      check: async () => assert.match(await classes(), /standard/),
    },
    {
      title: "addons disable",
      before: does(["addons", "enable", "storage"]),
      command: ["addons", "disable", "storage"],
      check: async () => assert.equal(await classes(), ""),
      after: does(["addons", "enable", "storage"]),
    },
    {
      title: "config scheduler",
      command: ["config", "scheduler", files.scheduler],
      check: async () => assert.equal((await spec()).schedulerProfiles.length, 2),
    },
    {
      title: "kubeconfig --merge",
      command: ["kubeconfig", "--merge"],
      check: () => test.ok("get", "nodes"),
    },
    {
      title: "snapshot save",
      before: () => Deno.remove(`${test.home}/saved`).catch(() => {}),
      command: ["snapshot", "save", `${test.home}/saved`],
      check: does(["snapshot", "status", `${test.home}/saved`]),
    },
    {
      title: "snapshot restore --replace",
      async before() {
        await test.ok("create", "configmap", "later");
        await test.clusterOk("stop");
      },
      command: ["snapshot", "restore", "--replace", files.snapshot],
      async check() {
        await test.clusterOk("start");
        assert.doesNotMatch(await test.ok("get", "configmaps"), /later/);
      },
    },
    {
      title: "backup save",
      before: () => Deno.copyFile(files.backup, `${test.home}/saved`),
      command: ["backup", "save", `${test.home}/saved`, "--with-images"],
      check: async () => assert.ok((await verifyBackup(createDisk(), `${test.home}/saved`)).manifest.withImages),
      after: () => Deno.remove(`${test.home}/saved`),
    },
    {
      title: "backup restore",
      before: () => test.ok("create", "configmap", "later"),
      command: ["backup", "restore", files.backup],
      check: async () => assert.doesNotMatch(await test.ok("get", "configmaps"), /later/),
    },
    {
      title: "backup restore, then start",
      async before() {
        await test.ok("create", "configmap", "later");
        await Deno.writeTextFile(laterFile, "");
      },
      command: ["backup", "restore", files.backup],
      isCumulative: true,
      async check() {
        const hasObject = /later/.test(await test.ok("get", "configmaps"));
        assert.equal(exists(laterFile), hasObject, "the store and the volumes are of different times");
        await test.ok("delete", "configmap", "later", "--ignore-not-found");
      },
      after: () => Deno.remove(laterFile).catch(() => {}),
    },
    {
      title: "backup restore when empty",
      before: does(["down"]),
      command: ["backup", "restore", files.backup],
      check: assertWhole,
    },
    {
      title: "kind create cluster",
      before: does(["kind", "delete", "cluster", ...other]),
      command: ["kind", "create", "cluster", ...other],
      cluster: "kind-other",
      check: () => test.ok("--context=kind-other", "get", "node/other-control-plane"),
      after: does(["kind", "delete", "cluster", ...other], ["kubeconfig", "--merge"]),
    },
    {
      title: "kind delete cluster",
      before: does(["kind", "create", "cluster", ...other]),
      command: ["kind", "delete", "cluster", ...other],
      async check() {
        assert.doesNotMatch(await test.clusterOk("kind", "get", "clusters"), /other/);
        for (const file of ["kubeconfig", "clusters/slices.json"]) {
          assert.doesNotMatch(await Deno.readTextFile(`${test.home}/${file}`), /-other/);
        }
      },
    },
    {
      title: "federation up",
      before: does(["federation", "down"]),
      command: federationUp,
      check: async () => assert.match(await test.clusterOk("federation", "status"), /member2 +Ready/),
      after: does(["federation", "down"], ["kubeconfig", "--merge"]),
    },
    {
      title: "federation down",
      before: does(federationUp),
      command: ["federation", "down"],
      async check() {
        assert.doesNotMatch(await test.clusterOk("list"), /hub|member/);
        for (const file of ["kubeconfig", "clusters/slices.json"]) {
          assert.doesNotMatch(await Deno.readTextFile(`${test.home}/${file}`), /-hub|"hub"|"member\d"/);
        }
      },
    },
    {
      title: "member add",
      before: does(["scale", "control-planes", "1"]),
      command: ["member", "add"],
      check: assertWhole,
      after: does(["scale", "control-planes", "1"]),
    },
    onMember("remove", 2),
    onMember("replace", 3),
    { title: "recover", before: async () => recover[2] = await firstMember(), command: recover, check: assertWhole },
    makesImage("image tag", "app:1", "app:2"),
    makesImage("image load", files.archive, "--tag", "app:2"),
    makesImage("image build", files.context, "--no-cache", "--tag", "app:2"),
    {
      title: "image rm",
      before: does(["image", "build", files.context, "--tag", "app:2"]),
      command: ["image", "rm", "app:2"],
      check: async () => assert.deepEqual([await hasImage("app:1"), await hasImage("app:2")], [true, false]),
    },
  ];
}

/** @param step from 1 @returns false: the command has fewer steps, and ran to its end */
export async function interrupt(test: TestHome, scenario: Scenario, step: number): Promise<boolean> {
  const { command, before, isCumulative, check, cluster = command.includes("other") ? "other" : "default" } = scenario;
  const run = (args: readonly string[], env = {}): Promise<Ran> => test.cluster(args, { env, timeoutMs: 180_000 });
  await before?.();
  const preload = ["--preload", new URL("kill_at.ts", import.meta.url).pathname];
  const first = await test.cluster(command, { denoFlags: preload, env: { KILL_AT: String(step) }, timeoutMs: 180_000 });
  const wasKilled = first.code === 137;
  const said: string[] = [];
  try {
    if (!wasKilled) succeeded(first);
    const again = wasKilled && isCumulative !== true ? await run(command) : first;
    said.push(again.stderr);
    assert.doesNotMatch(again.stderr, /\n\s+at /, "a stack trace");
    if (again.code !== 0) await test.clusterOk("start", "--name", cluster);
    await check();
    await test.clusterOk("kubeconfig", "--merge", "--name", "default");
    await assertIntact(test);
  } catch (cause) {
    const logs = Object.entries(readTree(`${test.home}/clusters/default/logs`, /^(?!supervisor)/)).flat().join("\n");
    throw new Error(`${scenario.title}, killed at step ${step}:\n${said.join("\n")}\n${logs.slice(-1_500)}`, { cause });
  }
  return wasKilled;
}
