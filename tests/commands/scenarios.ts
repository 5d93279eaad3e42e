/** Every verb that changes a cluster of one machine in several steps. */
import assert from "node:assert/strict";
import { relative } from "node:path";
import { verifyBackup } from "../../cluster/operations/backup/archive.ts";
import { exists, tryRead } from "../../cluster/system/files.ts";
import { createDisk } from "../../platform/deno/mod.ts";
import { writeText } from "../../platform/files.ts";
import { root } from "../e2e/harness.ts";
import { releasedCli } from "../long/released.ts";
import { inputs, ownKubeconfig, shape } from "./fixture.ts";
import type { Scenario, Site } from "./interruptions.ts";

const previousRelease = "acf87eb6";

export function scenarios(site: Site): Scenario[] {
  const { test } = site.machine;
  const disk = createDisk();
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
  const previous = async (...args: string[]) => await (await releasedCli(test, previousRelease))(...args);
  /** The components whose processes run the previous release. `upgrade` leaves the balancer to the next start. */
  const formerComponents = async () =>
    (await test.status()).components
      .filter(({ kind, pid }) => kind !== "balancer" && tryRead(`/proc/${pid}/cmdline`)?.includes(previousRelease))
      .map(({ name }) => name);
  async function runPrevious(): Promise<void> {
    await test.clusterOk("stop");
    await previous("start", "--wait", "3m");
    await site.assertRunsVersion("v1");
  }
  async function assertUpgraded(): Promise<void> {
    await assertWhole();
    assert.deepEqual(await formerComponents(), []);
  }
  /** Asserts that the spec's last profile binds a pod. @returns the number of profiles */
  async function assertProfilesRun(): Promise<number> {
    const profiles: { schedulerName: string }[] = (await spec()).schedulerProfiles;
    const overrides = { spec: { schedulerName: profiles.at(-1)?.schedulerName, terminationGracePeriodSeconds: 0 } };
    await test.ok("run", "probe", "--image=app:1", `--overrides=${JSON.stringify(overrides)}`, "--", "sleep", "600");
    await test.ok("wait", "--for=condition=PodScheduled", "pod/probe", "--timeout=50s");
    await test.ok("delete", "pod/probe");
    return profiles.length;
  }
  const hostPort = 18_080;
  /** Asserts that the port is open exactly if the spec maps it. @returns whether it is */
  async function isPortMapped(): Promise<boolean> {
    const connected = Deno.connect({ hostname: "127.0.0.1", port: hostPort });
    const isOpen = await connected.then((connection) => (connection.close(), true), () => false);
    assert.equal(isOpen, (await spec()).ports?.length === 1, "the port and the spec differ");
    return isOpen;
  }
  const portAdd = ["port", "add", `${hostPort}:30080`];
  const portRemove = ["port", "remove", String(hostPort)];
  /** Only a cluster with real containers maps ports, and it has a network of its own. */
  const portScenarios: Scenario[] = !site.hasContainers ? [] : [{
    title: "port add",
    before: () => test.cluster(portRemove),
    command: portAdd,
    afterStart: isPortMapped,
    check: async () => assert.ok(await isPortMapped()),
  }, {
    title: "port remove",
    before: does(portAdd),
    command: portRemove,
    afterStart: isPortMapped,
    check: async () => assert.ok(!await isPortMapped()),
  }];
  let formerKeys: string[] = [];
  const pkiFile = (name: string) => Deno.readTextFileSync(`${test.home}/clusters/default/pki/${name}`);
  const signingKeys = () => ["ca.key", "sa.key"].map(pkiFile);
  const encryptionKeys = () =>
    Deno.readTextFileSync(`${test.home}/clusters/default/config/encryption.yaml`).match(/secret.: \S+|secret: \S+/g) ??
      [];
  /** Gives the cluster an object, a file and a build of its image that the backup lacks. */
  async function goOnAfterBackup(): Promise<void> {
    await test.kubectl(["create", "configmap", "later"]);
    await writeText(disk, laterFile, "");
    await test.clusterOk("image", "load", files.laterArchive);
    await test.ok("delete", "pods", "-l", "app=precious");
  }
  /** Asserts that the store, the volumes and the image are of one time. @returns whether that is the backup's */
  async function isRestored(): Promise<boolean> {
    const isLater = /later/.test(await test.ok("get", "configmaps"));
    assert.equal(exists(laterFile), isLater, "the store and the volumes are of different times");
    await site.assertRunsVersion(isLater ? "v2" : "v1");
    return !isLater;
  }
  const formerSnapshot = `${test.home}/inputs/former.snap`;
  /** Saves a snapshot with a volume whose directory is then deleted, so that a restore has to make it again. */
  async function saveWithFormerVolume(): Promise<void> {
    const manifest = `${test.home}/inputs/former.json`;
    const metadata = { name: "former", annotations: { "volume.kubernetes.io/selected-node": "worker-1" } };
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } };
    await writeText(
      disk,
      manifest,
      JSON.stringify({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: claim }),
    );
    await test.ok("apply", "-f", manifest);
    await test.ok("wait", "--for=jsonpath={.status.phase}=Bound", "pvc/former");
    await disk.remove(formerSnapshot);
    await test.clusterOk("snapshot", "save", formerSnapshot);
    await test.ok("delete", "pvc/former");
    await test.until("its volume is gone", async () => !/former/.test(await test.ok("get", "persistentvolumes")));
  }
  const restoring = { before: goOnAfterBackup, progress: async () => exists(laterFile), goesBack: true } as const;
  let execWriter: Promise<unknown> = Promise.resolve();
  const outsiderKubeconfig = `${test.home}/clusters/other/kubeconfig`;
  const federationJoin = ["federation", "join", "outsider", "--kubeconfig", outsiderKubeconfig];
  const federationLeave = ["federation", "leave", "outsider"];
  async function withOutsider(command: string[]): Promise<void> {
    if (!exists(outsiderKubeconfig)) {
      await does(["up", ...shape, "--all-in-one", ...other], federationUp.with(3, "1"), ["kubeconfig", "--merge"])();
    }
    await test.cluster(command);
  }
  const hasHubAccount = async () =>
    /karmada-outsider/.test(await inOther("get", "serviceaccounts,clusterrolebindings", "-A"));
  const federated = { cluster: "hub", status: ["federation", "status"] } as const;

  return [
    {
      title: "up",
      async before() {
        await removeOther();
        const manifests = `manifests: [${JSON.stringify(files.manifest)}]`;
        await writeText(disk, configuration, `apiVersion: sauropod.dev/v1alpha1\nkind: Cluster\n${manifests}\n`);
      },
      command: ["up", ...shape, "--all-in-one", "-f", configuration, ...other],
      cluster: "other",
      check: () => inOther("get", "storageclass/standard", "deployment/precious"),
      after: removeOther,
    },
    {
      title: "snapshot restore",
      before: removeOther,
      command: ["snapshot", "restore", files.snapshot, ...shape, ...other],
      cluster: "other",
      check: () => inOther("get", "configmap/precious"),
      after: removeOther,
    },
    {
      title: "down",
      before: does(["up", ...shape, "--all-in-one", ...other]),
      command: ["down", ...other],
      cluster: "other",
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
    {
      title: "start after the supervisor's death",
      before: () => site.machine.killSupervisor("default"),
      command: ["start"],
      keepsContainers: true,
      check: assertWhole,
    },
    {
      title: "start after the death of the previous release's supervisor",
      fixture: { cli: previous },
      async before() {
        await runPrevious();
        await site.machine.killSupervisor("default");
      },
      command: ["start"],
      keepsContainers: true,
      check: assertUpgraded,
    },
    {
      title: "upgrade",
      fixture: { cli: previous },
      before: runPrevious,
      command: ["upgrade"],
      progress: formerComponents,
      keepsContainers: true,
      check: assertUpgraded,
    },
    {
      title: "certificates rotate",
      async before() {
        formerKeys = signingKeys();
      },
      command: ["certificates", "rotate", "--drop-old-keys"],
      keepsContainers: true,
      async check() {
        await assertWhole();
        assert.deepEqual(signingKeys().filter((key) => formerKeys.includes(key)), []);
        assert.equal(pkiFile("ca.crt").match(/BEGIN/g)?.length, 1, "a former CA is trusted");
      },
    },
    {
      title: "encryption rotate",
      fixture: { flags: ["--encrypt-secrets"] },
      async before() {
        formerKeys = encryptionKeys();
      },
      command: ["encryption", "rotate", "--drop-old-keys"],
      keepsContainers: true,
      async check() {
        await assertWhole();
        assert.equal(encryptionKeys().length, 1);
        assert.notDeepEqual(encryptionKeys(), formerKeys);
      },
    },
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
      ifUndisturbed: () => assertWhole({ workers: 2 }),
      check: assertWhole,
    },
    { ...scale("workers", "workers", 2, 1, 1), title: "node remove", command: ["node", "remove", "worker-2"] },
    {
      title: "node drain",
      command: ["node", "drain", "worker-1"],
      async check() {
        assert.equal(await test.ok("get", "pods", "--field-selector=spec.nodeName=worker-1"), "");
        await test.ok("uncordon", "worker-1");
      },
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
      async before() {
        const oneProfile = `${test.home}/inputs/one-profile.yaml`;
        await writeText(
          disk,
          oneProfile,
          (await Deno.readTextFile(files.scheduler)).replace(", {schedulerName: second}", ""),
        );
        await test.clusterOk("config", "scheduler", oneProfile);
      },
      command: ["config", "scheduler", relative(root, files.scheduler)],
      afterStart: assertProfilesRun,
      check: async () => assert.equal(await assertProfilesRun(), 2),
    },
    ...portScenarios,
    {
      title: "kubeconfig --merge",
      before: () => writeText(disk, test.kubeconfig, ownKubeconfig),
      command: ["kubeconfig", "--merge"],
      progress: async () => tryRead(test.kubeconfig),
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
        await saveWithFormerVolume();
        await test.kubectl(["create", "configmap", "later"]);
        await test.clusterOk("stop");
      },
      command: ["snapshot", "restore", "--replace", relative(root, formerSnapshot)],
      goesBack: true,
      afterStart: async () => assert.doesNotMatch((await test.cluster(["status"])).stdout, /claim default\/former/),
      async check() {
        await test.clusterOk("start");
        assert.doesNotMatch(await test.ok("get", "configmaps"), /later/);
      },
    },
    {
      title: "backup save",
      async before() {
        await disk.writeFileAtomic(`${test.home}/saved`, await disk.readFile(files.backup));
        const script = "for i in $(seq 100); do echo >>/d/import; sleep 0.05; done";
        execWriter = test.kubectl(["exec", "deployment/precious", "--", "sh", "-c", script]);
      },
      command: ["backup", "save", `${test.home}/saved`, "--with-images"],
      keepsContainers: true,
      meanwhile: () => verifyBackup(disk, `${test.home}/saved`),
      async check() {
        await execWriter;
        const [before, now] = await Promise.all(
          [files.backup, `${test.home}/saved`].map((it) => verifyBackup(disk, it)),
        );
        assert.ok(now?.manifest.withImages && now.manifest.savedAt !== before?.manifest.savedAt);
      },
      after: () => Deno.remove(`${test.home}/saved`),
    },
    {
      title: "backup restore",
      ...restoring,
      command: ["backup", "restore", files.backup],
      check: async () => assert.ok(await isRestored()),
    },
    {
      title: "backup restore, then start",
      ...restoring,
      command: ["backup", "restore", files.backup],
      isCumulative: true,
      check: isRestored,
    },
    {
      title: "backup restore that fails, then start",
      ...restoring,
      command: ["backup", "restore", files.backup, "--wait", "1ms"],
      fails: true,
      isCumulative: true,
      ifUndisturbed: async () => assert.ok(!await isRestored(), "the failed restore was not rolled back"),
      check: isRestored,
    },
    {
      title: "backup restore when empty",
      before: does(["down"]),
      creates: true,
      command: ["backup", "restore", files.backup],
      goesBack: true,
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
      cluster: "kind-other",
      async check() {
        assert.doesNotMatch(await test.clusterOk("kind", "get", "clusters"), /other/);
        for (const file of ["kubeconfig", "clusters/slices.json"]) {
          assert.doesNotMatch(await Deno.readTextFile(`${test.home}/${file}`), /-other/);
        }
      },
    },
    {
      title: "federation up",
      ...federated,
      before: does(["federation", "down"]),
      command: federationUp,
      check: async () => assert.match(await test.clusterOk("federation", "status"), /member2 +Ready/),
      after: does(["federation", "down"], ["kubeconfig", "--merge"]),
    },
    {
      title: "federation down",
      ...federated,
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
      title: "federation join",
      ...federated,
      before: () => withOutsider(federationLeave),
      command: federationJoin,
      async check() {
        assert.match(await test.clusterOk("federation", "status"), /outsider +Ready/);
        assert.ok(await hasHubAccount());
      },
    },
    {
      title: "federation leave",
      ...federated,
      before: () => withOutsider(federationJoin),
      command: federationLeave,
      async check() {
        assert.doesNotMatch(await test.clusterOk("federation", "status"), /outsider/);
        await test.until("the hub's account is gone", async () => !await hasHubAccount());
      },
    },
    {
      title: "member add",
      before: does(["scale", "control-planes", "1"]),
      command: ["member", "add"],
      async check() {
        await assertWhole();
        assert.match(await test.clusterOk("member", "list"), /^store-.*^store-/ms);
      },
      after: does(["scale", "control-planes", "1"]),
    },
    onMember("remove", 2),
    onMember("replace", 3),
    { title: "recover", before: async () => recover[2] = await firstMember(), command: recover, check: assertWhole },
    {
      title: "recover when stopped",
      async before() {
        recover[2] = await firstMember();
        await test.clusterOk("stop");
      },
      command: recover,
      check: assertWhole,
    },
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
