/** Keeps the values of the cluster's Secrets out of a run's recording. */
import type { Secret } from "../../../api/gen/types.ts";
import { secrets as secretResource } from "../../../api/resources.ts";
import { createInformer, type Informer } from "../../../client/mod.ts";
import { CliError } from "../../../cluster/system/portable.ts";
import type { Doubt } from "../../report/doubts.ts";
import { SecretMask } from "../../report/secret_mask.ts";
import * as limits from "../limits.ts";
import {
  type RegisterLine,
  requestErrors,
  type RequestRow,
  type RunRecording,
  type TimelineEvent,
  type TrafficRecording,
} from "../recording/rows.ts";
import type { Subject } from "../subjects/subject.ts";

/** The analysis compares errors with these, and they hold nothing that a program has printed. */
const ownErrors: ReadonlySet<string> = new Set(Object.values(requestErrors));
/** A pod's line is cut before its timestamp is removed, so it ends up to this much short of the limit. */
const timestampLengthMax = 40;

/** Follows the Secrets of a live cluster, including those that an operator or a command creates during the run. */
export class SeenSecrets extends SecretMask implements Disposable {
  readonly #informer: Informer<Secret> | null;

  constructor({ system, cluster, client, platform }: Subject) {
    super();
    const transform = (secret: Secret): Secret => {
      this.add(secret);
      const { data: _data, ...rest } = secret;
      return rest;
    };
    // A simulation runs no program that could print a value.
    // The Secrets of somebody's cluster are none of a run's business.
    const isNeeded = system !== "virtual" && system !== "context" && !cluster.spec.storeOnly;
    this.#informer = isNeeded ? createInformer<Secret>(client, secretResource, { transform }, platform) : null;
  }

  async start(): Promise<void> {
    this.#informer?.start();
    await this.#informer?.synced;
  }

  [Symbol.dispose](): void {
    this.#informer?.stop();
  }

  maskEvent(event: TimelineEvent): TimelineEvent {
    return { ...event, cause: this.mask(event.cause) };
  }

  maskError(error: unknown): unknown {
    if (!(error instanceof CliError) || this.mask(error.message) === error.message) return error;
    return new CliError(error.code, this.mask(error.message), { hint: error.hint });
  }

  /**
   * Masks each text that can quote a program or the API. The names of objects stay, because the analysis looks them up.
   * This happens at the end, since a program may print a value before the watch has delivered its Secret.
   */
  maskRecording(recording: RunRecording): RunRecording {
    if (this.#informer === null) return recording;
    const { logs, caveats, problems, steps, timeline, traffic } = recording;
    const maskLine = (text: string) => this.mask(text, text.length >= limits.maxLineLength - timestampLengthMax);
    return {
      ...recording,
      ...logs && {
        logs: logs.map((log) => ({ ...log, lines: log.lines.map((line) => ({ ...line, text: maskLine(line.text) })) })),
      },
      ...caveats && { caveats: this.#maskDoubts(caveats) },
      problems: problems.map((each) => this.mask(each)),
      steps: steps.map((step) => step.missed === undefined ? step : { ...step, missed: this.mask(step.missed) }),
      timeline: timeline.map((event) => this.maskEvent(event)),
      traffic: traffic.map((each) => this.#maskTraffic(each)),
    };
  }

  #maskDoubts(doubts: readonly Doubt[]): Doubt[] {
    return doubts.map((doubt) => ({ ...doubt, text: this.mask(doubt.text) }));
  }

  #maskTraffic(traffic: TrafficRecording): TrafficRecording {
    const { kind, requests, lostWrites, problem, caveats, client, registers } = traffic;
    const maskRow = (row: RequestRow): RequestRow => ({
      ...row,
      error: ownErrors.has(row.error) ? row.error : this.mask(row.error),
      // Only a client pod names its server itself.
      ...kind === "pod" && { pod: this.mask(row.pod) },
      ...row.lostId !== undefined && { lostId: this.mask(row.lostId) },
    });
    const maskRegister = (line: RegisterLine): RegisterLine => ({
      ...line,
      key: this.mask(line.key),
      ...line.value !== null && { value: this.mask(line.value) },
    });
    return {
      ...traffic,
      requests: requests.map(maskRow),
      ...lostWrites && { lostWrites: lostWrites.map(maskRow) },
      ...problem && { problem: this.mask(problem) },
      ...caveats && { caveats: this.#maskDoubts(caveats) },
      ...client?.failure && { client: { ...client, failure: this.mask(client.failure) } },
      ...registers && { registers: { ...registers, lines: registers.lines.map(maskRegister) } },
    };
  }
}
