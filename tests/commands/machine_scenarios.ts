/** The verbs that add, remove and move a second machine. They need {@linkcode canEmulateMachines}. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { machineAddressAnnotation } from "../../api/volume_binding.ts";
import { clusterPaths } from "../../cluster/directory/mod.ts";
import { exists } from "../../cluster/system/files.ts";
import { type Machine, subnet } from "../../experiments/engine/subjects/machines.ts";
import { run, succeeded } from "../e2e/harness.ts";
import { makeNetwork } from "../machines/network.ts";
import type { Scenario, Site } from "./interruptions.ts";
import { TestMachine } from "./machine.ts";

/** The second machine, its Node and its copy of the cluster have this name. */
const name = "second";
const named = ["--name", name];

export function machineScenarios(site: Site): Scenario[] {
  const { test } = site.machine;
  let link: Machine | undefined;
  let second: TestMachine | undefined;
  const machine = () => second ?? site.machine;
  const fixture = {
    flags: ["--listen", `${subnet}.254`],
    /** The fixture's machine has the switch's address, so the network comes before its first command. */
    async cli(...args: string[]) {
      if (link === undefined) {
        link = await site.resources.use(await makeNetwork()).add(name);
        second = site.resources.use(await TestMachine.make(link.networkOf));
      }
      await test.clusterOk(...args);
    },
  };
  /** A kill just before the end of a removal leaves a directory with at most the empty lock file, which is no cluster. */
  function isPresent(): boolean {
    const directory = `${machine().test.home}/clusters/${name}`;
    return exists(directory) &&
      [...Deno.readDirSync(directory)].some((entry) => entry.name !== clusterPaths.lifecycleLock);
  }
  const nodes = () => test.ok("get", "nodes", "--no-headers");
  const memberCount = async () => JSON.parse((await test.cluster(["member", "list", "-o", "json"])).stdout).length;

  async function invitation(role: readonly string[]): Promise<string[]> {
    const printed = /join \S+ --token .*/.exec(await test.clusterOk("token", "create", ...role))?.[0] ?? "";
    return [...printed.split(" "), "--node-name", name, ...named];
  }
  async function joined(role: readonly string[]): Promise<void> {
    if (!isPresent()) await machine().test.clusterOk(...await invitation(role));
  }
  async function assertMember(members: number): Promise<void> {
    await test.until("the second machine is Ready", async () =>
      /^second +Ready /m.test(await nodes()) && (await machine().test.cluster(["status", ...named])).code === 0);
    assert.equal(await memberCount(), members);
  }
  async function assertGone(): Promise<void> {
    await test.until("the second machine is gone", async () => !/^second /m.test(await nodes()));
    assert.equal(await memberCount(), 1);
  }

  const ofRole = (what: string, role: readonly string[], members: number): Scenario[] => {
    const common = { fixture, machine, cluster: name };
    const join: string[] = [];
    const move = ["machine", "address", "", ...named];
    return [{
      title: `join as ${what}`,
      ...common,
      async before() {
        if (isPresent()) await machine().test.clusterOk("leave", ...named);
        await assertGone();
        join.splice(0, Infinity, ...await invitation(role));
      },
      command: join,
      check: () => assertMember(members),
    }, {
      title: `leave as ${what}`,
      ...common,
      before: () => joined(role),
      command: ["leave", ...named],
      async check() {
        assert.ok(!isPresent(), "its data are left");
        await assertGone();
      },
    }, {
      title: `machine address of ${what}`,
      ...common,
      async before() {
        await joined(role);
        move[2] = `${subnet}.${link?.address.endsWith(".1") ? 2 : 1}`;
        await link?.setAddress(move[2]);
      },
      command: move,
      async check() {
        await assertMember(members);
        await test.until("the cluster knows the address", async () =>
          (await test.ok("get", "node", name, "-o", "json")).includes(`"${machineAddressAnnotation}": "${move[2]}"`));
      },
    }];
  };

  const firstDirectory = `${test.home}/clusters/default`;
  const firstAddress = (): string => JSON.parse(Deno.readTextFileSync(`${firstDirectory}/cluster.json`)).listen;
  async function assertServesItsAddress(): Promise<void> {
    const certificate = new X509Certificate(await Deno.readTextFile(`${firstDirectory}/pki/apiserver.crt`));
    assert.ok(certificate.checkIP(firstAddress()), "the apiserver's certificate is for another address");
  }
  const moveFirst = ["machine", "address", ""];

  return [...ofRole("a worker", [], 1), ...ofRole("a control plane", ["--control-plane"], 2), {
    title: "machine address of a machine that keeps its former one",
    fixture,
    async before() {
      succeeded(await run("ip", ["address", "replace", `${subnet}.253/24`, "dev", "switch"]));
      moveFirst[2] = `${subnet}.${firstAddress().endsWith(".254") ? 253 : 254}`;
    },
    command: moveFirst,
    afterStart: assertServesItsAddress,
    async check() {
      assert.equal(firstAddress(), moveFirst[2]);
      await assertServesItsAddress();
    },
  }, {
    title: "machine remove",
    fixture,
    async before() {
      if (isPresent()) await machine().test.clusterOk("down", ...named);
      await joined(["--control-plane"]);
      await machine().losePower(false);
    },
    command: ["machine", "remove", name],
    cures: "machines",
    check: assertGone,
  }];
}
