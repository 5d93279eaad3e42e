/** Replaces `found/NAME` by the pod or node that a command of the file's `targets` prints. */
import type { Pod } from "../../../api/gen/types.ts";
import { isPodTerminal } from "../../../api/pods.ts";
import { must } from "../../../base/assert.ts";
import { CliError, notReadyError } from "../../../cluster/system/portable.ts";
import { foundTarget } from "../experiment_file/references.ts";
import type { Step, UserCommand } from "../experiment_file/types.ts";
import * as limits from "../limits.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import type { CommandContext, UserCommands } from "./user_commands.ts";

/** These steps undo an earlier one, so their words mean what they meant there. */
const undoing: readonly Step["kind"][] = ["heal", "resume", "uncordon"];

const retryPauseMs = 1_000;

export class FoundTargets {
  readonly #finders: ReadonlyMap<string, UserCommand>;
  readonly #commands: UserCommands;
  readonly #view: ClusterView;
  readonly #context: CommandContext;
  /** The meaning of each name in the last fault or drain. */
  readonly #meant = new Map<string, string>();

  constructor(finders: ReadonlyMap<string, UserCommand>, commands: UserCommands, context: CommandContext) {
    this.#finders = finders;
    this.#commands = commands;
    this.#view = context.view;
    this.#context = context;
  }

  /** @throws CliError if a command fails, or prints no pod or node */
  async inStep(step: Step): Promise<Step> {
    const found = new Map(undoing.includes(step.kind) ? this.#meant : []);
    const replaced = await this.#replacedIn(step, found);
    if (step.kind === "fault" || step.kind === "drain") { for (const entry of found) this.#meant.set(...entry); }
    return replaced;
  }

  async #replacedIn(step: Step, found: Map<string, string>): Promise<Step> {
    if (step.kind === "fault") {
      const targets: string[] = [];
      for (const each of step.request.targets) targets.push(await this.inWords(each, found));
      return { ...step, request: { ...step.request, targets } };
    }
    if ("target" in step && step.target !== undefined) {
      return { ...step, target: await this.inWords(step.target, found) };
    }
    if (!("object" in step) || !step.object.name.startsWith("found/")) return step;
    const [kind, namespace = "", name = ""] = (await this.inWords(step.object.name, found)).split("/");
    if (kind !== "pod") throw notReadyError(`${step.object.name} is a node, and the step needs a pod`);
    return { ...step, object: { resource: "pods", namespace, name } };
  }

  /** @param found the targets that are known already, to which the new ones are added */
  async inWords(words: string, found = new Map<string, string>()): Promise<string> {
    for (const [, name = ""] of words.matchAll(foundTarget)) {
      if (!found.has(name)) found.set(name, await this.#find(name));
    }
    return words.replace(foundTarget, (_, name: string) => found.get(name) ?? "")
      .replace(/\bnode-of\/node\//g, "node/")
      .replace(/\bzone-of\/node\/([^,|\s]+)/g, (_, node: string) => `zone=${this.#view.zoneOf(node)}`);
  }

  async #find(name: string): Promise<string> {
    const command = must(this.#finders.get(name), "the plan has checked the names");
    const { subject: { platform: { clock, timers } }, signal } = this.#context;
    const deadlineMs = clock.monotonic() + Math.min(command.timeoutMs, limits.findRetryMs);
    for (;;) {
      try {
        return await this.#findOnce(name, command);
      } catch (error) {
        if (!(error instanceof CliError) || clock.monotonic() >= deadlineMs) throw error;
      }
      await timers.sleep(retryPauseMs, signal);
    }
  }

  async #findOnce(name: string, command: UserCommand): Promise<string> {
    const lines = await this.#commands.run(command, `found/${name}`).catch((cause) => {
      throw cause instanceof CliError ? notReadyError(`found/${name}: ${cause.message}`, { cause }) : cause;
    });
    const [word = ""] = lines.join(" ").trim().split(/\s+/);
    const target = this.#targetOf(word.replace(/^"|"$/g, "").replace(/:\d+$/, ""), command);
    if (target !== undefined) return target;
    throw notReadyError(`found/${name}: its command printed "${word.slice(0, 80)}", which is no pod or node`);
  }

  /** Takes a pod's name, address or DNS name, or a node's name, each also as `kubectl get -o name` prints it. */
  #targetOf(word: string, command: UserCommand): string | undefined {
    const { pods, nodes } = this.#view;
    const node = word.replace(/^node\//, "");
    if (nodes.get(node) !== undefined) return `node/${node}`;
    const path = word.replace(/^pod\//, "");
    const [host, , domainNamespace] = path.split(".");
    const namespace = domainNamespace ?? (command.kind === "exec" ? command.object.namespace : "default");
    const named = pods.list().filter((pod) => pod.metadata?.name === host && !isPodTerminal(pod));
    const pod: Readonly<Pod> | undefined = pods.byIndex("ip", path)[0] ?? pods.get(path) ??
      pods.get(`${namespace}/${host}`) ?? (named.length === 1 ? named[0] : undefined);
    return pod && `pod/${pod.metadata?.namespace}/${pod.metadata?.name}`;
  }
}
