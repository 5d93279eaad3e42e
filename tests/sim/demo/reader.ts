/** A reader of the static demo, who types commands and looks at what the page would show. */
import assert from "node:assert/strict";
import { englishOf, type Script, type StoryView } from "../../../addons/dashboard/mod.ts";
import { must } from "../../../base/assert.ts";
import type { SitePlan } from "../../../experiments/demo/plan.ts";
import { DemoSession } from "../../../experiments/demo/virtual/session.ts";

export class Reader {
  readonly session: DemoSession;

  private constructor(session: DemoSession) {
    this.session = session;
  }

  static async open(plan: SitePlan, place: Pick<Script, "step" | "isCourse">): Promise<Reader> {
    const reader = new Reader(await DemoSession.start(plan, { seed: 1, actions: [], ...place }));
    await reader.wait(1);
    return reader;
  }

  get story(): StoryView {
    return must(this.session.view().story, "a session has a story");
  }

  /** The page's words for what the task still lacks. */
  get missing(): string {
    const { lesson, missing } = this.story.tour ?? {};
    return (lesson?.missing ?? (missing ? [missing] : [])).map(englishOf).join(" ");
  }

  wait(seconds: number, isOver?: () => boolean): Promise<void> {
    return this.session.advance(this.session.atMs + 1_000 * seconds, isOver);
  }

  /** Runs a command that must succeed, and returns its output. */
  async type(line: string): Promise<string> {
    this.session.add({ kind: "command", line });
    await this.wait(0.01);
    await this.wait(60, () => !this.session.isCommandRunning);
    const { output = "", exitCode } = this.session.terminal.at(-1) ?? {};
    assert.equal(exitCode, 0, `${line}\n${output}`);
    return output;
  }
}
