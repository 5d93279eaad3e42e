/** Keeps the logs of a run: those of its pods, and the output of its commands. */
import type { Pod } from "../../../api/gen/types.ts";
import { hollowNodeLabel } from "../../../api/simulated.ts";
import { objectText } from "../../objects/objects.ts";
import type { Doubt } from "../../report/doubts.ts";
import { SecretMask } from "../../report/secret_mask.ts";
import * as limits from "../limits.ts";
import type { LogLine, LogRecording } from "../recording/rows.ts";
import type { Subject } from "../subjects/subject.ts";
import { type ClusterView, isClientPod } from "./cluster_view.ts";
import { LogFollower } from "./log_follower.ts";

/** The end of one log. */
export class KeptLog {
  #lines: LogLine[] = [];
  #first = 0;
  #length = 0;
  dropped = 0;
  /** Masks a line that is about to be shortened, after which a value in it could no longer be recognised. */
  readonly mask: (text: string) => string;

  constructor(secrets = new SecretMask()) {
    this.mask = (text) => secrets.mask(text);
  }

  add(line: LogLine): void {
    this.#lines.push(line);
    this.#length += lengthOf(line);
    while (this.#length > limits.maxLogLength) {
      this.#length -= lengthOf(this.#lines[this.#first++] ?? line);
      this.dropped++;
    }
    if (this.#first > this.#lines.length / 2) {
      this.#lines = this.lines;
      this.#first = 0;
    }
  }

  get lines(): LogLine[] {
    return this.#lines.slice(this.#first);
  }

  /** Returns the last lines that are not blank as the end of a message, or "" if there are none. */
  tailText(): string {
    const last = this.lines.map(({ text }) => text.trim()).filter((text) => text !== "").slice(-3);
    return last.length === 0 ? "" : `: ${this.mask(last.join(" | ")).slice(-300)}`;
  }
}

/** A line also counts for its time, so that the limit holds for empty lines too. */
function lengthOf({ text }: LogLine): number {
  return text.length + 16;
}

export class RunLogs {
  readonly #subject: Subject;
  readonly #view: ClusterView;
  readonly #secrets: SecretMask;
  readonly #logs = new Map<string, Pick<LogRecording, "kind" | "source"> & { readonly log: KeptLog }>();
  /** The followed containers, by their pod's UID and their name. */
  readonly #followed = new Map<string, { readonly follower: LogFollower; containerID: string }>();
  readonly #stopping: Promise<void>[] = [];
  readonly #unfollowed = new Set<string>();
  #isEnded = false;

  constructor(subject: Subject, view: ClusterView, secrets = new SecretMask()) {
    this.#secrets = secrets;
    this.#subject = subject;
    this.#view = view;
  }

  /** Returns the log of a source. The pods of one name, such as those of a StatefulSet, share theirs. */
  of(kind: LogRecording["kind"], source: string): KeptLog {
    return this.#logs.getOrInsertComputed(`${kind} ${source}`, () => ({ kind, source, log: this.unlisted() })).log;
  }

  /** Returns a new log that is not part of the recording. */
  unlisted(): KeptLog {
    return new KeptLog(this.#secrets);
  }

  /** Follows every real pod outside kube-system from now on. */
  followPods(): void {
    if (this.#subject.dial === null || this.#subject.cluster.spec.storeOnly) return;
    for (const pod of this.#view.pods.list()) this.#follow(pod);
    this.#view.pods.subscribe({
      added: (pod) => this.#follow(pod),
      updated: (_, pod) => this.#follow(pod),
      deleted: (pod) => this.#forget(pod),
    });
  }

  #follow(pod: Readonly<Pod>): void {
    const { metadata, spec, status } = pod;
    const isSimulated = this.#view.nodes.get(spec?.nodeName ?? "")?.metadata?.labels?.[hollowNodeLabel] !== undefined;
    if (this.#isEnded || isSimulated || metadata?.namespace === "kube-system" || isClientPod(pod)) return;
    const statuses = [...status?.initContainerStatuses ?? [], ...status?.containerStatuses ?? []];
    for (const { name, containerID } of statuses) {
      if (!containerID) continue;
      const key = `${metadata?.uid}/${name}`;
      const source = objectText("pod", metadata) + (statuses.length > 1 ? ` ${name}` : "");
      const known = this.#followed.get(key);
      if (known !== undefined) {
        if (known.containerID !== containerID) known.follower.noteRestart();
        known.containerID = containerID;
      } else if (this.#followed.size >= limits.maxFollowedContainers) this.#unfollowed.add(source);
      else {
        const log = this.of("pod", source);
        const follower = new LogFollower(this.#subject, pod, name, (line) => log.add(line));
        this.#followed.set(key, { follower, containerID });
      }
    }
  }

  /** A follower must not go on to the next pod of the same name, which gets its own. */
  #forget({ metadata }: Readonly<Pod>): void {
    for (const [key, { follower }] of this.#followed) {
      if (!key.startsWith(`${metadata?.uid}/`)) continue;
      this.#followed.delete(key);
      this.#stopping.push(follower.stop());
    }
  }

  /** Stops following. @param readsRest also reads the lines that a fault has held back */
  async end({ readsRest }: { readonly readsRest: boolean }): Promise<void> {
    if (this.#isEnded) return;
    this.#isEnded = true;
    const followers = [...this.#followed.values()].map(({ follower }) => follower);
    await Promise.all([...this.#stopping, ...followers.map((each) => readsRest ? each.readRest() : each.stop())]);
  }

  /** Returns the logs with times that count from `originMs`. */
  recordings(originMs: number): LogRecording[] {
    return [...this.#logs.values()].map(({ kind, source, log }) => ({
      kind,
      source,
      dropped: log.dropped,
      lines: log.lines.map(({ atMs, text }) => ({ atMs: atMs - originMs, text })),
    })).filter(({ lines }) => lines.length > 0);
  }

  caveats(): Doubt[] {
    const { size } = this.#unfollowed;
    return size === 0 ? [] : [{
      code: "record-incomplete",
      text:
        `The logs of ${size} containers were not kept, because a run follows at most ${limits.maxFollowedContainers}.`,
    }];
  }
}
