import type { Platform } from "../../platform/mod.ts";
import { addressKeyOfReverseName, isReverseName } from "./core/addresses.ts";
import { AnswerCache } from "./core/cache.ts";
import { answerClusterQuery, answerReverseQuery, type LookupResult } from "./core/cluster.ts";
import { answerFromHosts, hostMachineNames, type HostsTable, readHostsTable } from "./core/hosts.ts";
import {
  internetClass,
  type Message,
  type Question,
  rcodes,
  rcodeText,
  recordTypes,
  type ResourceRecord,
  typeText,
} from "./core/message.ts";
import { closestZone, isInAnyZone, labelsBeforeZone, type Name, nameKey, nameText } from "./core/names.ts";
import { soaRecord } from "./core/records.ts";
import { rewriteName, rewriteResponse } from "./core/rewrite.ts";
import type { ClusterSettings, Fallthrough, ServerBlock } from "./core/settings.ts";
import { type Forwarder, type QueryOptions, TooManyQueriesError } from "./forwarder.ts";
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

export type Answer =
  & Pick<
    Message,
    "rcode" | "isAuthoritative" | "isTruncated" | "answers" | "authorities" | "additionals"
  >
  & {
    readonly authenticData?: boolean;
    /** The same query may get this answer without the resolver, until the cluster or the Corefile changes. */
    readonly isReusable?: boolean;
  };

type CachingBlock = ResolverBlock & { readonly kept: AnswerCache | null };

const emptySections = { isTruncated: false, answers: [], authorities: [], additionals: [] };
const serverFailure: Answer = { ...emptySections, rcode: rcodes.serverFailure, isAuthoritative: false };
const refused: Answer = { ...emptySections, rcode: rcodes.refused, isAuthoritative: false };
const own: Answer = { ...emptySections, rcode: rcodes.noError, isAuthoritative: true, isReusable: true };

const machineTtlSeconds = 30;

const clusterSetZone: Name = ["clusterset", "local"];

/** Resolves queries according to one Corefile. A reload creates a new Resolver; in-flight queries finish on the old. */
export class Resolver {
  readonly #blocks: readonly CachingBlock[];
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

  /** @param client the sender's address, for the log */
  async answer(question: Question, options: QueryOptions, client: string): Promise<Answer> {
    const answer = await this.#answer(question, options, 0);
    const rule = closestZone(question.name, this.#blocks)?.logs.find(({ zones }) => isInAnyZone(question.name, zones));
    if (rule === undefined) return answer;
    if (rule.classes.length === 0 || rule.classes.includes("all") || rule.classes.includes(classOf(answer))) {
      this.#deps.log.info("query", {
        client,
        type: typeText(question.type),
        name: nameText(question.name),
        proto: options.overTcp ? "tcp" : "udp",
        rcode: rcodeText(answer.rcode),
      });
    }
    return { ...answer, isReusable: false };
  }

  /** Runs a block's plug-ins in CoreDNS's order, except that the cache keeps only forwarded answers. */
  async #answer(question: Question, options: QueryOptions, aliases: number): Promise<Answer> {
    const block = closestZone(question.name, this.#blocks);
    if (block === null || question.class !== internetClass) return refused;
    const rewriting = rewriteName(question.name, block.rewrites);
    if (rewriting === null) return serverFailure;
    const rewritten = { ...question, name: rewriting.name };
    const local = this.#fromHosts(rewritten, block) ?? await this.#fromCluster(rewritten, block, options, aliases);
    const answer = local === null
      ? await this.#fromUpstream(question, rewritten, block, options)
      : block.kept?.limit(question, local) ?? local;
    const restored = rewriteResponse(answer, question.name, rewriting);
    return block.loadbalance && aliases === 0 ? this.#shuffle(restored) : restored;
  }

  /** Resolves the names of `hosts`, and those of the host machine, which no Corefile has to mention. */
  #fromHosts(question: Question, { hosts, table }: ResolverBlock): Answer | null {
    const answers = (hosts && table && answerFromHosts(question, table, hosts)) ??
      answerFromHosts(question, this.#machine, { ttlSeconds: machineTtlSeconds, reverse: false });
    if (answers !== null) return { ...own, answers };
    if (hosts === null || question.type === recordTypes.PTR || !isInAnyZone(question.name, hosts.zones)) return null;
    // CoreDNS does not answer NXDOMAIN here, because a hosts file has no SOA record.
    return fallsThrough(question.name, hosts.fallthrough) ? null : serverFailure;
  }

  /** Resolves a cluster name. Returns null if the name is outside the cluster's zones or falls through. */
  async #fromCluster(
    question: Question,
    block: ResolverBlock,
    options: QueryOptions,
    aliases: number,
  ): Promise<Answer | null> {
    const { cluster } = block;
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
      return { ...own, rcode: rcodes.nameError, authorities: soa() };
    }
    if (outcome.kind === "found") {
      const authorities = outcome.answers.length === 0 ? soa() : [];
      return { ...own, ...outcome, authorities };
    }
    const alias = { ...own, answers: [outcome.alias] };
    if (question.type === recordTypes.CNAME || aliases >= limits.maxCnameHops) return alias;
    const next = { ...question, name: outcome.target };
    // As in CoreDNS, neither `hosts` nor `rewrite` applies to a target in the same zone.
    const inZone = isInAnyZone(next.name, [at.zone])
      ? await this.#fromCluster(next, block, options, aliases + 1)
      : null;
    const target = inZone ?? await this.#answer(next, options, aliases + 1);
    return { ...target, isAuthoritative: true, authenticData: false, answers: [outcome.alias, ...target.answers] };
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
    if (isReverseName(question.name) && question.name.length > zone.length || addressKeyOfReverseName(question.name)) {
      // PTR targets belong to the first zone that is not a reverse zone.
      const forward = cluster.zones.find((each) => !isReverseName(each));
      return forward === undefined
        ? { kind: "nameError" }
        : answerReverseQuery(question, forward, filteredView, settings);
    }
    return answerClusterQuery(question, labelsBeforeZone(question.name, zone) ?? [], zone, filteredView, settings);
  }

  /** @param asked the question before its rewriting, by which the cache's zones are chosen */
  async #fromUpstream(
    asked: Question,
    question: Question,
    block: CachingBlock,
    options: QueryOptions,
  ): Promise<Answer> {
    const { clock, metrics } = this.#deps;
    const forwarder = block.forwarders.find((each) => each.takes(question));
    if (forwarder === undefined) return serverFailure;
    const cached = block.kept?.get(asked, { ...options, now: clock.monotonic() }) ?? null;
    metrics.cached(cached !== null);
    // CoreDNS calls every cached answer authoritative, because some old resolvers accept no others.
    const fromCache = cached && { ...answerOf(cached.message), isAuthoritative: true };
    if (fromCache !== null && !cached?.isStale) return fromCache;
    const fresh = this.#forward(asked, question, { block, forwarder }, options);
    if (fromCache === null) return await fresh;
    if (!block.cache?.verifiesStale) return fromCache;
    return classOf(await fresh) === "error" ? fromCache : await fresh;
  }

  /** Asks the upstream servers, and caches their response. It never rejects, so it may run in the background. */
  async #forward(
    asked: Question,
    question: Question,
    { block, forwarder }: { block: CachingBlock; forwarder: Forwarder },
    options: QueryOptions,
  ): Promise<Answer> {
    const { clock, log } = this.#deps;
    if (this.#loopingZones.has(nameKey(block.zone))) return serverFailure;
    try {
      const { message, bytes } = await forwarder.ask(question, options);
      block.kept?.put(asked, message, { ...options, now: clock.monotonic(), bytes });
      return answerOf(block.kept?.limit(asked, message) ?? message);
    } catch (error) {
      if (block.errors) {
        const servers = forwarder.servers.map(({ host }) => host).join(" ");
        log.warn("failed to forward a query: no upstream responded", {
          name: nameText(question.name),
          servers,
          error: String(error),
        });
      }
      return error instanceof TooManyQueriesError ? refused : serverFailure;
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

/** Takes the answer from another server's response, without that message's ID and question. */
function answerOf(message: Message): Answer {
  const { rcode, isAuthoritative, isTruncated, authenticData, answers, authorities, additionals } = message;
  return { rcode, isAuthoritative, isTruncated, authenticData, answers, authorities, additionals };
}

function classOf({ rcode, answers }: Answer): "success" | "denial" | "error" {
  if (rcode === rcodes.noError && answers.length > 0) return "success";
  return rcode === rcodes.noError || rcode === rcodes.nameError ? "denial" : "error";
}

function fallsThrough(name: Name, fallthrough: Fallthrough): boolean {
  return fallthrough !== null && isInAnyZone(name, fallthrough);
}
