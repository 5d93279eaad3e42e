import type { Platform } from "../../platform/mod.ts";
import { AnswerCache } from "./core/cache.ts";
import { answerClusterQuery, answerReverseQuery, type LookupResult } from "./core/cluster.ts";
import { answerFromHosts, hostMachineNames, type HostsTable, readHostsTable } from "./core/hosts.ts";
import {
  internetClass,
  type Message,
  type Question,
  rcodes,
  recordTypes,
  type ResourceRecord,
} from "./core/message.ts";
import { closestZone, isInAnyZone, labelsBeforeZone, type Name, nameKey, nameText } from "./core/names.ts";
import { soaRecord } from "./core/records.ts";
import { restoreQueriedName, rewriteName } from "./core/rewrite.ts";
import type { ClusterSettings, Fallthrough, ServerBlock } from "./core/settings.ts";
import type { Forwarder, QueryOptions } from "./forwarder.ts";
import * as limits from "./limits.ts";
import type { DnsMetrics } from "./metrics.ts";
import type { ClusterView } from "./types.ts";

export interface ResolverBlock extends ServerBlock {
  readonly table: HostsTable | null;
  readonly forwarders: readonly Forwarder[];
}

export interface ResolverDeps extends Pick<Platform, "clock" | "random" | "log"> {
  readonly metrics: DnsMetrics;
  readonly view: ClusterView & { readonly hasSynced: boolean };
  readonly ownAddress: string;
  /** The address of {@linkcode hostMachineNames}. Without it, they are names like any other. */
  readonly hostAddress?: string | undefined;
}

export type Answer = Pick<
  Message,
  "rcode" | "isAuthoritative" | "isTruncated" | "answers" | "authorities" | "additionals"
>;

const emptySections = { isTruncated: false, answers: [], authorities: [], additionals: [] };
const serverFailure: Answer = { ...emptySections, rcode: rcodes.serverFailure, isAuthoritative: false };
const refused: Answer = { ...emptySections, rcode: rcodes.refused, isAuthoritative: false };

const machineTtlSeconds = 30;

const clusterSetZone: Name = ["clusterset", "local"];

/** Resolves queries according to one Corefile. A reload creates a new Resolver; in-flight queries finish on the old. */
export class Resolver {
  readonly #blocks: readonly (ResolverBlock & { readonly kept: AnswerCache | null })[];
  readonly #deps: ResolverDeps;
  readonly #machine: HostsTable;
  readonly #loopingZones = new Set<string>();

  constructor(blocks: readonly ResolverBlock[], deps: ResolverDeps) {
    this.#blocks = blocks.map((block) => {
      const bounds = { maxBytes: limits.maxCachedBytes / blocks.length };
      return { ...block, kept: block.cache === null ? null : new AnswerCache(block.cache, bounds) };
    });
    this.#deps = deps;
    this.#machine = readHostsTable(deps.hostAddress ? [[deps.hostAddress, ...hostMachineNames].join(" ")] : []);
  }

  get blocks(): readonly ResolverBlock[] {
    return this.#blocks;
  }

  stopForwarding({ zone }: ServerBlock): void {
    this.#loopingZones.add(nameKey(zone));
  }

  async answer(question: Question, options: QueryOptions): Promise<Answer> {
    return await this.#answer(question, options, 0);
  }

  async #answer(question: Question, options: QueryOptions, aliases: number): Promise<Answer> {
    const block = closestZone(question.name, this.#blocks);
    if (block === null || question.class !== internetClass) return refused;
    const name = rewriteName(question.name, block.rewrites);
    const rewrittenQuestion = name === question.name ? question : { ...question, name };
    const answer = this.#fromHosts(rewrittenQuestion, block) ?? this.#fromMachine(rewrittenQuestion) ??
      await this.#fromCluster(rewrittenQuestion, block, options, aliases) ??
      await this.#fromUpstream(rewrittenQuestion, block, options);
    const restored = name === question.name ? answer : restoreQueriedName(answer, question.name, name);
    return block.loadbalance && aliases === 0 ? this.#shuffle(restored) : restored;
  }

  #fromHosts(question: Question, { hosts, table }: ResolverBlock): Answer | null {
    if (hosts === null || table === null || !isInAnyZone(question.name, hosts.zones)) return null;
    const answers = answerFromHosts(question, table, hosts);
    if (answers !== null) return { ...emptySections, rcode: rcodes.noError, isAuthoritative: true, answers };
    if (fallsThrough(question.name, hosts.fallthrough)) return null;
    return { ...emptySections, rcode: rcodes.nameError, isAuthoritative: true };
  }

  /** Resolves the host machine's names. This is built in because users may replace the Corefile. */
  #fromMachine(question: Question): Answer | null {
    const answers = answerFromHosts(question, this.#machine, { ttlSeconds: machineTtlSeconds, reverse: false });
    return answers && { ...emptySections, rcode: rcodes.noError, isAuthoritative: true, answers };
  }

  /** Resolves a cluster name. Returns null if the name is outside the cluster's zones or falls through. */
  async #fromCluster(
    question: Question,
    { cluster }: ResolverBlock,
    options: QueryOptions,
    aliases: number,
  ): Promise<Answer | null> {
    if (cluster === null) return null;
    const { view } = this.#deps;
    // Serve clusterset.local implicitly, so that the Corefile needs no change when the cluster joins a federation.
    const isImplied = view.hasImports && cluster.clusterSetZones.length === 0;
    const at = closestZone(question.name, [
      ...cluster.zones.map((zone) => ({ zone, isClusterSet: isInAnyZone(zone, cluster.clusterSetZones) })),
      ...isImplied ? [{ zone: clusterSetZone, isClusterSet: true }] : [],
    ]);
    if (at === null) return null;
    if (!view.hasSynced) return serverFailure;
    const outcome = this.#ask(question, at, cluster);
    const soa = () => [soaRecord(at.zone, view.serial, cluster.ttlSeconds)];
    if (outcome.kind === "nameError") {
      if (fallsThrough(question.name, cluster.fallthrough)) return null;
      return { ...emptySections, rcode: rcodes.nameError, isAuthoritative: true, authorities: soa() };
    }
    if (outcome.kind === "found") {
      const authorities = outcome.answers.length === 0 ? soa() : [];
      return { ...emptySections, ...outcome, rcode: rcodes.noError, isAuthoritative: true, authorities };
    }
    const alias = { ...emptySections, rcode: rcodes.noError, isAuthoritative: true, answers: [outcome.alias] };
    if (question.type === recordTypes.CNAME || aliases >= limits.maxCnameHops) return alias;
    const target = await this.#answer({ ...question, name: outcome.target }, options, aliases + 1);
    return { ...target, isAuthoritative: true, answers: [outcome.alias, ...target.answers] };
  }

  #ask(
    question: Question,
    { zone, isClusterSet }: { zone: Name; isClusterSet: boolean },
    cluster: ClusterSettings,
  ): LookupResult {
    const { view, ownAddress } = this.#deps;
    const filteredView = cluster.namespaces.length === 0 ? view : {
      ...view,
      serial: view.serial,
      hasNamespace: (name: string) => cluster.namespaces.includes(name) && view.hasNamespace(name),
    };
    const settings = { ...cluster, ownAddress, isClusterSet };
    if (zone.at(-1)?.toLowerCase() === "arpa") {
      // PTR targets belong to the first zone that is not a reverse zone.
      const forward = cluster.zones.find((each) => each.at(-1)?.toLowerCase() !== "arpa");
      return forward === undefined
        ? { kind: "nameError" }
        : answerReverseQuery(question, forward, filteredView, settings);
    }
    return answerClusterQuery(question, labelsBeforeZone(question.name, zone) ?? [], zone, filteredView, settings);
  }

  async #fromUpstream(
    question: Question,
    block: ResolverBlock & { readonly kept: AnswerCache | null },
    options: QueryOptions,
  ): Promise<Answer> {
    const { clock, log, metrics } = this.#deps;
    const forwarder = block.forwarders.find((each) => each.takes(question));
    if (forwarder === undefined) return refused;
    const { dnssecOk } = options;
    const cached = block.kept?.get(question, { now: clock.monotonic(), dnssecOk }) ?? null;
    metrics.cached(cached !== null);
    if (cached !== null) return answerOf(cached);
    if (this.#loopingZones.has(nameKey(block.zone))) return serverFailure;
    try {
      const { message, bytes } = await forwarder.ask(question, options);
      block.kept?.put(question, message, { now: clock.monotonic(), dnssecOk, bytes });
      return answerOf(message);
    } catch (error) {
      if (block.errors) {
        const servers = forwarder.servers.map(({ host }) => host).join(" ");
        log.warn("failed to forward a query: no upstream responded", {
          name: nameText(question.name),
          servers,
          error: String(error),
        });
      }
      const stale = block.kept?.get(question, { now: clock.monotonic(), dnssecOk, stale: true }) ?? null;
      return stale === null ? serverFailure : answerOf(stale);
    }
  }

  /** Rotates the address records randomly to spread load, because clients use the first. CNAMEs stay in front. */
  #shuffle(answer: Answer): Answer {
    const isAddress = ({ type }: ResourceRecord) => type === recordTypes.A || type === recordTypes.AAAA;
    const addresses = answer.answers.filter(isAddress);
    if (addresses.length < 2) return answer;
    const from = this.#deps.random.int(addresses.length);
    const rotated = [...addresses.slice(from), ...addresses.slice(0, from)];
    return { ...answer, answers: [...answer.answers.filter((each) => !isAddress(each)), ...rotated] };
  }
}

/** Takes the answer from another server's response, without that message's ID and flags. */
function answerOf({ rcode, isTruncated, answers, authorities, additionals }: Message): Answer {
  return { rcode, isAuthoritative: false, isTruncated, answers, authorities, additionals };
}

function fallsThrough(name: Name, fallthrough: Fallthrough): boolean {
  return fallthrough !== null && isInAnyZone(name, fallthrough);
}
