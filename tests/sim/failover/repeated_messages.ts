import type { Prng } from "../../../base/prng.ts";
import { delegateTo } from "../../../store/bugs.ts";
import type { Message } from "../../../store/raft/messages.ts";
import { Raft, type RaftConfig, type RaftCore } from "../../../store/raft/mod.ts";
import type { CoreObserver } from "../cluster.ts";

/** The number of messages of one kind that are kept for a member. The older half stays: a new process counts anew. */
const keptMax = 48;
/** Responses to repeated messages cause steps too, so without a pause the repeats would multiply. */
const pauseMs = 10;

/**
 * Delivers old Raft messages again, also to a member's later processes. Raft must tolerate that (paper §2), and the
 * simulated connections, which are reliable and ordered, would bring it about only by rare accidents.
 */
export class RepeatedMessages implements CoreObserver {
  /** The share of a member's steps after which it gets kept messages of one kind again. */
  rate = 0;
  readonly #random: Prng;
  readonly #keptByMember = new Map<string, Map<Message["kind"], Message[]>>();
  readonly #now: () => number;

  constructor(random: Prng, now: () => number) {
    this.#now = now;
    this.#random = random;
  }

  createRaft(config: RaftConfig, core: RaftCore = new Raft(config)): RaftCore {
    const keptByKind = this.#keptByMember.getOrInsertComputed(config.id, () => new Map());
    let pausedUntilMs = 0;
    return {
      ...delegateTo(core),
      step: (message) => {
        const kept = keptByKind.getOrInsertComputed(message.kind, () => []);
        const slot = kept.length < keptMax ? kept.length : keptMax - 1 - this.#random.int(keptMax / 2);
        kept[slot] = message;
        core.step(message);
      },
      // An old response does most harm while a request waits for its own.
      readIndex: (context) => {
        const isSent = core.readIndex(context);
        if (this.#random.next() < this.rate) {
          keptByKind.get("readIndexAnswer")?.forEach((message) => core.step(message));
        }
        return isSent;
      },
      ready: () => {
        if (this.#now() >= pausedUntilMs && this.#random.next() < this.rate) {
          pausedUntilMs = this.#now() + pauseMs;
          const kinds = [...keptByKind.values()];
          const kept = kinds[Math.floor(this.#random.next() * kinds.length)] ?? [];
          // A request causes a response, and costs much more to repeat.
          const requestIndex = Math.floor(this.#random.next() * kept.length);
          for (const [index, message] of kept.entries()) {
            if (message.kind.endsWith("Answer") || index === requestIndex) core.step(message);
          }
        }
        return core.ready();
      },
    };
  }

  /** A restored store has another cluster ID, so its members refuse the connections of the earlier one. */
  forget(): void {
    this.#keptByMember.clear();
  }

  died(): void {}

  sawState(): void {}
}
