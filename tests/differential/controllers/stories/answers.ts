import { existsSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import type { Outcome } from "./outcome.ts";
import { digestOf, type Story } from "./story.ts";

/** The answers that CI replays. */
export const recordedAnswersPath = fileURLToPath(new URL("recorded.json", import.meta.url));

/** A file with the outcome of each play of a story on Kubernetes. */
export class Answers {
  readonly #path: string;
  readonly #bySeed: Record<string, { readonly digest: string; readonly outcomes: Outcome[] }>;

  constructor(path: string) {
    this.#path = path;
    this.#bySeed = existsSync(path) ? JSON.parse(Deno.readTextFileSync(path)) : {};
  }

  get seeds(): number[] {
    return Object.keys(this.#bySeed).map(Number);
  }

  /** Returns none if the generator has changed the story since. */
  of(story: Story): Outcome[] {
    const known = this.#bySeed[story.seed];
    return known?.digest === digestOf(story) ? known.outcomes : [];
  }

  add(story: Story, outcome: Outcome): void {
    this.#bySeed[story.seed] = { digest: digestOf(story), outcomes: [...this.of(story), outcome] };
  }

  save(): void {
    mkdirSync(dirname(this.#path), { recursive: true });
    Deno.writeTextFileSync(this.#path, `${JSON.stringify(this.#bySeed, null, 2)}\n`);
  }
}
