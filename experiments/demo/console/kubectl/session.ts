import { parseWithBigints } from "../../../../api/codec/json.ts";
import { stringifyWithBigints } from "../../../../api/go_text.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import type { ResourceInfo } from "../../../../api/resources.ts";
import { ApiError, errorFromBody } from "../../../../api/status.ts";
import { goDurationNanos } from "../../../../api/string_formats.ts";
import { fromLatin1, fromUtf8, utf8 } from "../../../../base/bytes.ts";
import { nullIfNotFound, TransportError } from "../../../../client/errors.ts";
import { createRestClient } from "../../../../client/rest.ts";
import type { RestClient, Transport } from "../../../../client/types.ts";
import { poll } from "../../../../platform/async/poll.ts";
import type { ShellStreams } from "../../shell/types.ts";
import { type Arguments, type FlagForms, seeHelp } from "../arguments.ts";
import { withDeadline } from "../deadline.ts";
import { pollMs } from "../limits.ts";
import { CommandError, type ConsoleContext, needsInstalledVersion } from "../types.ts";
import { failureText, kubectlError } from "./errors.ts";

export interface KubectlCommand {
  readonly summary: string;
  /** The first one is shown by `help`. */
  readonly examples: readonly string[];
  /** Every command also takes `--namespace` and `--help`. */
  readonly flags: FlagForms;
  /** The flags that must be given. */
  readonly required?: readonly string[];
  /** The default is true. */
  readonly hasOperands?: boolean;
  run(session: KubectlSession): void | Promise<void>;
}

/** Only a command that sends the same requests as kubectl may have this flag, since it needs the same rights. */
export const impersonationFlag = { as: { value: "<user>" } } as const;

const userAgent = "kubectl";

/** The state of one run of kubectl: its arguments, its connection, and the failures after which it goes on. */
export class KubectlSession {
  /** The command's name, such as `kubectl rollout undo`. */
  readonly name: string;
  readonly given: Arguments;
  readonly context: ConsoleContext;
  readonly client: RestClient;
  readonly failures: string[] = [];
  /** Sends a request with a deadline, and prints the server's warnings. */
  readonly transport: Transport;
  readonly #warnings = new Set<string>();

  constructor(name: string, given: Arguments, context: ConsoleContext) {
    this.name = name;
    this.given = given;
    this.context = context;
    const timeoutError = () => new TransportError("unknown", "context deadline exceeded");
    this.transport = async (path, init) => {
      const response = await withDeadline(
        context,
        timeoutError,
        (signal) =>
          context.subject.transport(path, { ...init, headers: { ...init.headers, ...this.identityHeaders }, signal }),
      );
      for (const [, warning = ""] of response.headers.get("warning")?.matchAll(/299 - "((?:[^"\\]|\\.)*)"/g) ?? []) {
        this.warn(fromUtf8(fromLatin1(warning)).replace(/\\(.)/g, "$1"));
      }
      return response;
    };
    this.client = createRestClient(this.transport, { encoding: "json", userAgent });
  }

  get namespace(): string {
    return this.given.text("namespace") || this.context.kubeconfig.namespace || "default";
  }

  get identityHeaders(): Record<string, string> {
    const user = this.given.text("as") ?? "";
    if (/[^ -~]/.test(user)) throw needsInstalledVersion("A user whose name is not printable ASCII");
    return user === "" ? {} : { "impersonate-user": user };
  }

  get now(): number {
    return this.context.subject.platform.clock.now();
  }

  /** Returns a session for what this command does during a later line of the terminal, or after Ctrl-C. */
  withStreams(streams: ShellStreams): KubectlSession {
    return new KubectlSession(this.name, this.given, {
      ...this.context,
      signal: streams.signal,
      write: (text) => streams.stdout(text),
      print: (text) => streams.stdout(`${text}\n`),
      printError: (text) => streams.stderr(`${text}\n`),
    });
  }

  print(text: string): void {
    this.context.print(text);
  }

  write(text: string): void {
    this.context.write(text);
  }

  printError(text: string): void {
    this.context.printError(text);
  }

  /** Prints each warning once. */
  warn(text: string): void {
    if (!this.#warnings.has(text)) this.printError(`Warning: ${text}`);
    this.#warnings.add(text);
  }

  /** Sends a request that the typed client has no method for. @throws ApiError */
  async request<T>(
    method: string,
    path: string,
    { accept = "application/json", contentType = "application/json", body }: {
      readonly accept?: string;
      readonly contentType?: string;
      readonly body?: object;
    } = {},
  ): Promise<T> {
    const response = await this.transport(path, {
      method,
      headers: { accept, "user-agent": userAgent, ...body && { "content-type": contentType } },
      ...body && { body: utf8(stringifyWithBigints(body)) },
    });
    if (!response.ok) throw errorFromBody(response.status, await response.json().catch(() => null));
    // The response is not validated: the cast trusts the server to follow the API.
    return parseWithBigints(await response.text()) as T;
  }

  /** Runs the work for one object. If the server refuses it, the command goes on and fails at its end. */
  async attempt(work: () => void | Promise<void>, during = ""): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!(error instanceof ApiError || error instanceof CommandError)) throw error;
      this.failures.push(failureText(error, during));
    }
  }

  /** Ends the command if an attempt has failed. */
  requireNoFailures(): void {
    const last = this.failures.pop();
    if (last !== undefined) throw new CommandError(last);
  }

  /** Returns the value of `--timeout`. Zero and no flag both mean that there is none. */
  get timeoutMs(): number {
    return this.durationMs("timeout") || Infinity;
  }

  durationMs(name: string): number | undefined {
    const text = this.given.text(name);
    if (text === undefined) return undefined;
    const nanos = goDurationNanos(text);
    if (nanos !== undefined) return Number(nanos) / 1e6;
    const problem = /^\d+$/.test(text) ? "missing unit in duration" : "invalid duration";
    throw this.#invalidFlag(name, `time: ${problem} "${text}"`);
  }

  integer(name: string): number | undefined {
    const text = this.given.text(name);
    if (text === undefined) return undefined;
    if (/^[-+]?\d{1,15}$/.test(text)) return Number(text);
    throw this.#invalidFlag(name, `strconv.ParseInt: parsing "${text}": invalid syntax`);
  }

  usageError(message: string): CommandError {
    return kubectlError(`${message}\nSee '${this.name} -h' for help and examples`);
  }

  #invalidFlag(name: string, problem: string): CommandError {
    const value = this.given.text(name);
    return kubectlError(
      `invalid argument "${value}" for "${this.given.spellings(name)}" flag: ${problem}\n${seeHelp(this.name)}`,
    );
  }

  /** Waits until `check` holds. @returns false at the timeout */
  async until(timeoutMs: number, check: () => Promise<boolean>): Promise<boolean> {
    const { subject: { platform }, signal } = this.context;
    return await poll(platform, { timeoutMs, intervalMs: pollMs, signal }, check) === true;
  }

  /** Whether the object no longer exists. One of the same name may have replaced it. */
  async isGone(info: ResourceInfo, { metadata }: KubeObject): Promise<boolean> {
    const current = await this.client.get(info, metadata?.name ?? "", metadata?.namespace).catch(nullIfNotFound);
    return current === null || current.metadata?.uid !== metadata?.uid;
  }
}
