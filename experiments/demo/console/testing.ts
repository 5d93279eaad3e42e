import { ClusterView } from "../../engine/observers/cluster_view.ts";
import type { Subject } from "../../engine/subjects/subject.ts";
import type { Model } from "../images/types.ts";
import { Terminal } from "./mod.ts";

export interface Outcome {
  readonly code: number;
  readonly text: string;
}

/** A console on a subject, with files that a test can edit. */
export class TestConsole implements Disposable {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly files = new Map<string, string>();
  readonly terminal: Terminal;

  constructor(subject: Subject, model?: Model) {
    this.subject = subject;
    this.view = new ClusterView(subject);
    this.terminal = new Terminal({ subject, view: this.view, model }, this.files);
  }

  async run(line: string, signal = new AbortController().signal): Promise<Outcome> {
    let text = "";
    const code = await this.terminal.run(line, { signal, write: (more) => text += more });
    return { code, text: text.replace(/\n$/, "") };
  }

  /** Returns the output of a command. @throws Error if it fails */
  async ok(line: string): Promise<string> {
    const { code, text } = await this.run(line);
    if (code !== 0) throw new Error(`${line} exited with ${code}: ${text}`);
    return text;
  }

  [Symbol.dispose](): void {
    this.view[Symbol.dispose]();
  }
}

/** Returns the manifest of a workload whose pods have the label `app: NAME`. */
export function workload(kind: string, name: string, spec: object = {}, podSpec: object = {}): object {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: "server", image: "a:1" }], ...podSpec } };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template, ...spec },
  };
}

export function manifest(...objects: readonly object[]): string {
  return objects.map((each) => `---\n${JSON.stringify(each)}\n`).join("");
}
