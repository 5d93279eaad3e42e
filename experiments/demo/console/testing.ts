import { ClusterView } from "../../engine/driver/cluster_view.ts";
import type { Subject } from "../../engine/subjects/subject.ts";
import { runCommand } from "./mod.ts";

export interface Outcome {
  readonly code: number;
  readonly text: string;
}

/** A console on a subject, with files that a test can edit. */
export class TestConsole implements Disposable {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly files = new Map<string, string>();

  constructor(subject: Subject) {
    this.subject = subject;
    this.view = new ClusterView(subject);
  }

  async run(line: string, signal = new AbortController().signal): Promise<Outcome> {
    const lines: string[] = [];
    const { subject, view, files } = this;
    const code = await runCommand(line, { subject, view, files, signal, print: (text) => lines.push(text) });
    return { code, text: lines.join("\n") };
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
