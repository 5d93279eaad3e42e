/** For tests: runs an operation in the simulator, against real store members, a fake API and a fake supervisor. */
import assert from "node:assert/strict";
import type { Node } from "../../api/gen/types.ts";
import {
  clusterRoleBindings,
  clusterRoles,
  configMaps,
  daemonSets,
  deployments,
  leases,
  namespaces,
  nodes,
  secrets,
  serviceAccounts,
} from "../../api/resources.ts";
import { machineAddressAnnotation } from "../../api/volume_binding.ts";
import { must } from "../../base/assert.ts";
import { utf8 } from "../../base/bytes.ts";
import { ApiError } from "../../client/mod.ts";
import { createFakeApi, type FakeApi } from "../../client/testing.ts";
import { clusters } from "../../federation/mod.ts";
import { writeText } from "../../platform/files.ts";
import { NetworkError, type Platform } from "../../platform/mod.ts";
import { createSimAuthority, createWorld } from "../../platform/sim/mod.ts";
import { type Member, startMember } from "../../store/mod.ts";
import { clusterPaths, dataDirectory } from "../directory/mod.ts";
import { noFaults } from "../host/faults/mod.ts";
import { memberOptions } from "../host/store/mod.ts";
import { storeClientConfig, watermarkConfigOf } from "../host/store_client/mod.ts";
import { decodeRequest } from "../host/supervisor/control.ts";
import { type ComponentStatus, type ControlRequest, ownVersions } from "../host/supervisor/mod.ts";
import {
  certificatesOf,
  type ClusterSpec,
  localMemberAddresses,
  type MachineRoster,
  processesOf,
  raftMembersOf,
  rosterFormat,
  type RosterMachine,
  storeMemberName,
  storeMembers,
  timersOf,
  withMachine,
} from "../model/mod.ts";
import { confinedTest, machine, rosterOf, ScratchHome, specOf, specText } from "../testing.ts";
import type { SupervisorStatus } from "./control/mod.ts";
import {
  changeRoster,
  ensureRosterPublished,
  type PublishedRoster,
  readRoster,
  runMembershipController,
} from "./machines/mod.ts";
import { type ReconfigureContext, withStore } from "./reshape/mod.ts";

const servedResources = [
  clusterRoleBindings,
  clusterRoles,
  clusters,
  configMaps,
  daemonSets,
  deployments,
  leases,
  namespaces,
  nodes,
  secrets,
  serviceAccounts,
];
const resourcePath = /^\/(?:api|apis\/[^/]+)\/[^/]+(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+))?$/;
const authority = createSimAuthority("test");
/** An operation counts as hung after this many rounds, each of a virtual second or a turn of the real event loop. */
const roundsMax = 20_000;

export function componentOf(name: string, fields: Partial<ComponentStatus> = {}): ComponentStatus {
  const unused = { node: null, pid: null, address: "", role: "", detail: "", restarts: 0, readyAfterMs: 0 };
  return { name, kind: name.replace(/-\d+$/, ""), ready: true, state: "ready", ...unused, ...fields };
}

/** Returns the fields of the spec of the first of these machines. */
export function onMachines(own: RosterMachine, ...others: RosterMachine[]): Partial<ClusterSpec> {
  return { version: 2, roster: rosterOf(own, ...others), machineId: own.id, listen: own.address };
}

export const threeMachines = onMachines(machine("a", [0]), machine("b", [1]), machine("c", [2]));
export const joinedWorker = { joined: { node: "w", number: 200, server: "a:6443", address: "w" } };

/** Returns a Node of the first machine, or with an address one of a machine that has joined. */
export function nodeOf(name: string, address?: string, labels: Record<string, string> = {}): Node {
  return {
    metadata: { name, labels, annotations: address === undefined ? {} : { [machineAddressAnnotation]: address } },
  };
}

async function callApi({ client }: FakeApi, request: Request): Promise<unknown> {
  const { pathname, searchParams } = new URL(request.url);
  const [, namespace, resource, name] = resourcePath.exec(pathname) ?? [];
  const info = servedResources.find((each) => each.resource === resource);
  if (info === undefined) return { items: [], metadata: {} };
  const scope = namespace === undefined ? {} : { namespace };
  if (request.method === "POST") return await client.create(info, await request.json());
  if (name === undefined) return await client.list(info, { ...Object.fromEntries(searchParams), ...scope });
  if (request.method === "PUT") return await client.update(info, await request.json());
  if (request.method === "PATCH") return await client.patch(info, { name, ...scope }, "merge", await request.json());
  return await (request.method === "DELETE" ? client.delete(info, name, namespace) : client.get(info, name, namespace));
}

export class FakeCluster implements Disposable {
  readonly #world = createWorld({ seed: 1 });
  readonly #members = new Map<number, Member>();
  readonly home: ScratchHome;
  readonly directory: string;
  readonly platform = this.#withFakeNetwork(this.#world.host("command").platform);
  readonly api = createFakeApi(this.platform);
  /** The APIs of other clusters, by host name. Every other host serves {@linkcode api}. */
  readonly otherApis = new Map<string, FakeApi>();
  /** The hosts, and the single `HOST:PORT` addresses, that refuse requests and probes. */
  readonly unreachable = new Set<string>();
  /** The supervisor's reloads, and the names of the components that it has replaced. */
  readonly actions: string[] = [];
  readonly reports: string[] = [];
  readonly #ended = new AbortController();
  readonly signal = this.#ended.signal;
  spec: ClusterSpec;
  gitVersion = "v1.36.0";
  status: SupervisorStatus = { op: "status", supervisorPid: 0, versions: ownVersions, rosterFormat, components: [] };

  constructor(fields: Partial<ClusterSpec>) {
    this.spec = specOf(fields);
    const identities = ["admin", "etcd-client", "w"].flatMap((name) => {
      const { cert, key } = this.#identity(name, this.spec);
      return [[`a/pki/${name}.crt`, cert], [`a/pki/${name}.key`, key]];
    });
    this.home = new ScratchHome({
      "a/cluster.json": specText("a", fields),
      "a/run/.keep": "",
      "a/pki/ca.crt": authority.ca,
      "a/pki/etcd-ca.crt": authority.ca,
      ...Object.fromEntries(identities),
    });
    this.directory = dataDirectory("a");
  }

  get context(): ReconfigureContext {
    return {
      platform: this.platform,
      directory: this.directory,
      spec: this.spec,
      client: this.api.client,
      waitMs: 10_000,
      processesOf,
      report: (line) => this.reports.push(line),
      readSpec: async () => this.spec,
      changeSpec: async (change) => this.spec = change(this.spec),
      issueCertificates: async () => {},
      status: async () => this.status,
      faults: async () => noFaults,
      reload: async () => void this.actions.push("reload"),
      replace: async (name) => void this.actions.push(name),
      inDirectory: (work) => work(),
    };
  }

  setComponents(...all: ComponentStatus[]): void {
    this.status = { ...this.status, components: all };
  }

  sleep(ms: number): Promise<void> {
    return this.platform.timers.sleep(ms);
  }

  namesOf(info: typeof nodes): (string | undefined)[] {
    return this.api.objects(info).map(({ metadata }) => metadata?.name);
  }

  /** Writes a file in the cluster's directory on the simulated disk. */
  async write(file: string, text: string): Promise<void> {
    await this.platform.disk.mkdir(`${this.directory}/${file}`.replace(/\/[^/]*$/, ""));
    await writeText(this.platform.disk, `${this.directory}/${file}`, text);
  }

  async publishedRoster(): Promise<MachineRoster> {
    return must(await readRoster(this.api.client), "it is published").roster;
  }

  /** Changes a machine in the published roster, and not in the spec. */
  publishMachine(id: string, fields: Partial<RosterMachine>): Promise<PublishedRoster> {
    return changeRoster(this.api.client, ({ roster }) => ({ roster: withMachine(roster, id, fields) }));
  }

  /** Starts the members of all machines as voters, and waits until they serve. */
  async startStore(): Promise<void> {
    for (const { id } of raftMembersOf(this.spec)) await this.startMember(Number(id.replace("store-", "")), false);
    await withStore(this.context, (store) => store.membership.list());
  }

  async startMember(number: number, join: boolean): Promise<void> {
    const id = storeMemberName(number);
    const owner = this.spec.roster?.machines.find(({ members }) => members.some((each) => each.number === number));
    const spec = { ...this.spec, ...owner && { machineId: owner.id } };
    const member = await startMember({
      id,
      join,
      clusterId: spec.clusterId,
      members: raftMembersOf(this.spec),
      ...owner && { tls: this.#identity(id, spec), localAddresses: localMemberAddresses(spec) },
      dataDirectory: `${this.directory}/data/${id}`,
      watermark: await watermarkConfigOf(this.platform.disk, this.directory, spec, id),
      ...memberOptions(spec.storeOptions ?? {}),
      timers: timersOf("network").store,
      segmentBytes: 64 * 1024,
      isAllRemote: true,
    }, { ...this.#world.host(id).platform, disk: this.platform.disk });
    this.#members.set(number, member);
  }

  async stopMembers(...numbers: number[]): Promise<void> {
    for (const number of numbers) await this.#members.get(number)?.stop();
  }

  async stopMachine(name: string): Promise<void> {
    this.unreachable.add(name);
    await this.stopMembers(...storeMembers({ ...this.spec, machineId: name }));
  }

  startMembershipController(): void {
    const access = storeClientConfig(this.spec, (name) => this.#identity(name, this.spec));
    void runMembershipController({ ...this.context, access, currentSpec: () => this.spec }, this.signal);
  }

  /** Serves the supervisor's socket. @param respond answers all requests but those for the status */
  async startSupervisor(respond = (_: ControlRequest | null): object => ({ op: "done" })): Promise<void> {
    await this.platform.network.frames.listen(`unix:${clusterPaths.control}`, {}, (connection) => {
      connection.onFrame = (frame) => {
        const request = decodeRequest(frame);
        connection.send(utf8(JSON.stringify(request?.op === "status" ? this.status : respond(request))));
      };
    });
  }

  /** Unlike `World.complete`, this also waits for real work, such as cryptography and the files of the scratch home. */
  async complete(work: Promise<void>): Promise<void> {
    let isSettled = false;
    void Promise.allSettled([work]).then(() => isSettled = true);
    for (let round = 0; !isSettled; round++) {
      assert.ok(round < roundsMax, "the operation hangs");
      const untilMs = this.#world.nowMs + 1_000;
      const isBusy = await this.#world.runUntil(() => isSettled || this.#world.nowMs >= untilMs, Infinity);
      if (!isBusy) await new Promise((resolve) => setTimeout(resolve));
    }
    await work;
  }

  [Symbol.dispose](): void {
    this.#ended.abort();
    this.home[Symbol.dispose]();
  }

  #identity(name: string, spec: ClusterSpec): ReturnType<typeof authority.issue> {
    const defined = certificatesOf(spec).find(({ file }) => file === name);
    return authority.issue(defined?.commonName ?? name, defined?.organizations);
  }

  #requireReachable(address: string): void {
    if (this.unreachable.has(address) || this.unreachable.has(address.replace(/:\d+$/, ""))) {
      throw new NetworkError(`Cannot connect to ${address}`);
    }
  }

  async #respond(url: string, init?: RequestInit): Promise<Response> {
    const { host, hostname, pathname } = new URL(url);
    this.#requireReachable(host);
    if (pathname === "/version") return Response.json({ gitVersion: this.gitVersion });
    try {
      return Response.json(await callApi(this.otherApis.get(hostname) ?? this.api, new Request(url, init)) ?? {});
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      const { code, reason, message } = error;
      return Response.json({ kind: "Status", status: "Failure", code, reason, message }, { status: code });
    }
  }

  #withFakeNetwork(platform: Platform): Platform {
    const { frames, http, streams } = platform.network;
    const unused = () => assert.fail("the fake network does not support this");
    const network: Platform["network"] = {
      ...platform.network,
      // Components listen at paths that are relative to the cluster's directory.
      frames: {
        ...frames,
        dial: (address, options) => frames.dial(address.replace(`${this.directory}/`, ""), options),
      },
      http: {
        ...http,
        client: () => ({ fetch: (url, init) => this.#respond(url, init), webSocket: unused, close() {} }),
      },
      streams: {
        ...streams,
        dial: async (remote) => {
          this.#requireReachable(remote.replace("tcp:", ""));
          return { remote, read: unused, write: unused, closeWrite: unused, close() {} };
        },
      },
    };
    return { ...platform, network };
  }
}

/** Defines a confined test on a cluster named "a", whose roster, if it has one, is published. */
export function operationTest(
  name: string,
  fields: Partial<ClusterSpec>,
  body: (cluster: FakeCluster) => Promise<void>,
): void {
  confinedTest(name, async () => {
    using cluster = new FakeCluster(fields);
    if (cluster.spec.roster !== undefined) await ensureRosterPublished(cluster.api.client, cluster.spec);
    await cluster.complete(cluster.platform.disk.mkdir(`${cluster.directory}/run`).then(() => body(cluster)));
  });
}
